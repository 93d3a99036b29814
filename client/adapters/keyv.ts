/**
 * A Keyv store on a Felix cache. cache-manager and NestJS can use it through Keyv.
 *
 * @example
 * ```ts ignore
 * const keyv = new Keyv({ store: keyvStore(client.cache("app")) });
 * ```
 * @module
 */

import type { CacheHandle } from "../cache/cache_handle.ts";
import { storeCalls } from "../cache/fail_fast.ts";
import { clearPrefix, keyPages } from "./prefixed_keys.ts";
import { interruptible } from "../internal/iterators.ts";
import { checkOptions } from "../internal/option_names.ts";

/** The store interface that Keyv 5 and 6 require. */
export interface KeyvStore {
  /** Required by Keyv's store interface. */
  readonly opts: object;
  /** Set by Keyv 5. Entries are stored as `NAMESPACE::KEY`. */
  namespace?: string | undefined;
  /** The serialized value; `undefined` if there is none. */
  get<Value>(key: string): Promise<Value | undefined>;
  /** Stores a serialized value. */
  set(key: string, value: string, ttlMs?: number): Promise<void>;
  /** Removes a key; returns whether it had a value. */
  delete(key: string): Promise<boolean>;
  /** Removes the keys of the namespace. */
  clear(): Promise<void>;
  /** Yields `[key, value]` for each entry. Keyv 6 needs it to clear a namespace. */
  iterator?<Value>(
    namespace?: string,
  ): AsyncGenerator<(string | Awaited<Value> | undefined)[], void>;
  /** Does nothing: every error rejects the call that caused it. */
  on(): KeyvStore;
}

/**
 * Creates a store for one Keyv instance. Closing the client is up to the caller. `timeoutMs` limits
 * each request to a broker; default 5000.
 */
export function keyvStore(
  cache: CacheHandle,
  options: { readonly timeoutMs?: number } = {},
): KeyvStore {
  options = checkOptions("keyvStore", options, { timeoutMs: true });
  const call = storeCalls(cache, "keyvStore", options.timeoutMs);
  const keyOf = (key: string): string => `${store.namespace ?? ""}::${key}`;

  const store: KeyvStore = {
    // Keyv 5 reads `url` from any store that has an iterator.
    opts: { url: "" },
    get: async <Value>(key: string) =>
      (await call((limit) => cache.getText(keyOf(key), limit)) ?? undefined) as Value,
    async set(key, value, ttlMs) {
      if (ttlMs && ttlMs < 0) {
        await store.delete(key);
        return;
      }
      const expiry = ttlMs && ttlMs < Infinity ? { ttlMs } : {};
      await call((limit) => cache.put(keyOf(key), value, { ...expiry, ...limit }));
    },
    delete: async (key) => await call((limit) => cache.delete(keyOf(key), limit)) !== null,
    clear: () => clearPrefix(cache, keyOf(""), call),
    iterator: <Value>(namespace = "") =>
      interruptible(async function* () {
        // Keyv 6 puts its namespace into the keys, and leaves the store's unset.
        const prefix = keyOf(store.namespace === undefined ? namespace : "");
        for await (const page of keyPages(cache, prefix, call)) {
          for (const key of page.map((key) => key.slice(keyOf("").length))) {
            const value = await store.get<Value>(key);
            if (value !== undefined) yield [key, value];
          }
        }
      }),
    on: () => store,
  };
  return store;
}
