// Exports the `felix log` command for the `felix` CLI, and what other commands share with it.

export { runLogCommand } from "./main.ts";
export { ownerWarning } from "./owner_warning.ts";
export { visible } from "./visible_text.ts";
