// Lists and clears the keys of an adapter's prefix. Rule: a handle or a broker without `clear` is
// served too, key by key.

import type { CacheHandle, FullCacheHandle } from "../cache/cache_handle.ts";
import type { storeCalls } from "../cache/fail_fast.ts";
import { UnsupportedError } from "../errors/classes.ts";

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
  cache: CacheHandle & Partial<Pick<FullCacheHandle, "clear">>,
  prefix: string,
  call: StoreCall,
): Promise<void> {
  try {
    // The adapter's timeout is for one request, and `clear` makes as many as it needs.
    if (await call(async () => await cache.clear?.({ prefix })) !== undefined) return;
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
  }
  const remove = (key: string) =>
    call((limit) => cache.delete(key, { idempotentRetry: true, ...limit }));
  for await (const keys of keyPages(cache, prefix, call)) await Promise.all(keys.map(remove));
}
