/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { checkJson, JsonError, JsonScanner } from "./json_scanner.ts";
