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

/** The store interface that Keyv 5 requires. */
export interface KeyvStore {
  /** Required by Keyv's store interface; always empty. */
  readonly opts: object;
  /** Set by Keyv. Entries are stored as `NAMESPACE::KEY`. */
  namespace?: string | undefined;
  /** The serialized value; `undefined` if there is none. */
  get<Value>(key: string): Promise<Value | undefined>;
  /** Stores a serialized value. */
  set(key: string, value: string, ttlMs?: number): Promise<void>;
  /** Removes a key; returns whether it had a value. */
  delete(key: string): Promise<boolean>;
  /** Removes the keys of the namespace, page by page. */
  clear(): Promise<void>;
  /** Does nothing: every error rejects the call that caused it. */
  on(): KeyvStore;
}

/** Creates a store for one Keyv instance. Closing the client is up to the caller. */
export function keyvStore(cache: CacheHandle): KeyvStore {
  const keyOf = (key: string): string => `${store.namespace ?? ""}::${key}`;
  const store: KeyvStore = {
    opts: {},
    get: async <Value>(key: string) => (await cache.getText(keyOf(key)) ?? undefined) as Value,
    async set(key, value, ttlMs) {
      if (ttlMs && ttlMs < 0) await cache.delete(keyOf(key));
      else await cache.put(keyOf(key), value, ttlMs && ttlMs < Infinity ? { ttlMs } : {});
    },
    delete: async (key) => await cache.delete(keyOf(key)) !== null,
    async clear() {
      const prefix = keyOf("");
      let after: string | undefined;
      do {
        const { keys, next } = await cache.keys({ prefix, after });
        await Promise.all(keys.map((key) => cache.delete(key, { idempotentRetry: true })));
        after = next;
      } while (after !== undefined);
    },
    on: () => store,
  };
  return store;
}
