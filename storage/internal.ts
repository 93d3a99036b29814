/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { type Done, promised, WriteLoop } from "./log/write_loop.ts";
export { heapBytesOf, KEY_MEMORY_FULL } from "./projections/key_memory.ts";
export { decodeChange } from "./projections/cache/cache_change.ts";
export { encodeCacheRecord } from "./format/cache_record.ts";
export { EvictionClock } from "./projections/cache/eviction_clock.ts";
export { EntryTooLargeError } from "./projections/cache/evictor.ts";
export { isUnreadable, newerRelease } from "./storage_error.ts";
export { DEADLINE_SHARES } from "./log/erasure.ts";
