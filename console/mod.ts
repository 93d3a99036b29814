// The server-side API of the web console. The page itself, in `app/`, is bundled, not imported.

export { BUILD_PERMISSIONS, buildConsole, ConsoleUnavailable } from "./server/files.ts";
export { SignInLinks } from "./server/links.ts";
export { serveLocalConsole } from "./server/local_console.ts";
export { consoleSite } from "./server/site.ts";
