// The size of a page of any list.

/** Rows per page. */
export const PAGE_ROWS = 25;
/** Records and cache values can only be fetched whole, so their pages end after this many bytes. */
export const PAGE_BYTES = 2 * 1024 * 1024;
/** A filter that the browser applies examines at most this many jobs or records for one page. */
export const MAX_SCANNED = 2000;
/** A stream with more shards is read only when the user asks, as each shard costs requests. */
export const MAX_SHARDS = 32;
