// The entry point for repairs that need a server's directory instead of a token.

export { createAdministrator } from "./create_administrator.ts";
export { recoverDirectory, type Recovery } from "./recover_directory.ts";
