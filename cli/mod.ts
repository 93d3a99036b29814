// The `felix` command, and the table of the programs that it, the tasks and npm's launcher start.

export { runFelix } from "./dispatch.ts";
export { MEMORY_HELPERS, PROGRAMS } from "./programs.ts";
