/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { type Done, promised, WriteLoop } from "./log/write_loop.ts";
