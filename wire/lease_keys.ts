// The cache keys with which clients hold locks (spec/client.md §9). Rule: a broker removes such an
// entry only when it expires or is deleted by its key, never by eviction or `clear`.

/** Follows the name of a lock, in the keys of the lock and of its line of waiters. */
export const MUTEX_SUFFIX = "\u001fmutex";
/** Follows the key whose value one client is loading. */
export const LOAD_SUFFIX = "\u001flock";

/** Whether `key` belongs to a lock, or to the load of a value. */
export function isLeaseKey(key: string): boolean {
  return key.includes("\u001f") && (key.includes(MUTEX_SUFFIX) || key.endsWith(LOAD_SUFFIX));
}
