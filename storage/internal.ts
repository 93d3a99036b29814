/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { type Done, promised, WriteLoop } from "./log/write_loop.ts";
export { KEY_MEMORY_FULL } from "./projections/key_memory.ts";
