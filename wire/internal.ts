/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { decodeRequest } from "./json/json_decode.ts";
