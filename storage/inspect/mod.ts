// Exports the `felix log` command for the `felix` CLI, and terminal escaping of untrusted text.

export { runLogCommand } from "./main.ts";
export { visible } from "./visible_text.ts";
