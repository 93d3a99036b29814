// Lists and clears the keys of an adapter's prefix.

import type { CacheHandle } from "../cache/cache_handle.ts";
import type { storeCalls } from "../cache/fail_fast.ts";

type StoreCall = ReturnType<typeof storeCalls>;

/** The keys that begin with `prefix`, a page at a time. */
export async function* keyPages(
  cache: CacheHandle,
  prefix: string,
  call: StoreCall,
): AsyncGenerator<readonly string[]> {
  let after: string | undefined;
  do {
    const { keys, next } = await call((limit) => cache.keys({ prefix, after, ...limit }));
    yield keys;
    after = next;
  } while (after !== undefined);
}

/** Deletes the entries whose keys begin with `prefix`. */
export async function clearPrefix(
  cache: CacheHandle,
  prefix: string,
  call: StoreCall,
): Promise<void> {
  // The adapter's timeout is for one request, and `clear` makes as many as it needs.
  await call(() => cache.clear({ prefix }));
}
