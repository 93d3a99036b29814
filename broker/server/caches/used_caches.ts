// The caches that one stream has used, with its token's permissions on them, so that a client can
// alternate between caches on the fast path. Rule: nothing is remembered across a change of the
// catalog's caches, because an added cache can void a permission on another (spec/auth.md §9.2).

import type { Cache } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { QuickCache, type QuickRequest, scopeHashOf } from "./cache_fast_path.ts";
import { type KeyPermissions, keyPermissions } from "./cache_permissions.ts";

/** The caches that a stream remembers, at a few hundred bytes each. One more empties the table. */
export const MAX_USED_CACHES = 128;

/** A token's permissions on a cache's name, and the cache if the catalog has it. */
export interface CacheAccess {
  readonly cache: Cache | undefined;
  readonly readable: KeyPermissions;
  readonly writable: KeyPermissions;
}

/** A cache that a stream remembers. */
export interface UsedCache extends CacheAccess {
  readonly cache: Cache;
  readonly quick: QuickCache;
}

/** The caches of one stream. A lookup costs the same however many there are. */
export class UsedCaches {
  readonly #context: BrokerContext;
  readonly #client: ClientInfo;
  /** The registry's revision at which every entry was made. */
  #revision: number;
  /** `size <= MAX_USED_CACHES`. An unknown name has no entry, since a client chooses its length. */
  readonly #byCache = new Map<Cache, UsedCache>();
  /** A subset of `#byCache`: of two caches with one scope hash, only the newer entry is here. */
  readonly #byScopeHash = new Map<number, UsedCache>();
  /** The entry of `#byCache` that was used last, if any. It saves most streams the lookup. */
  #last: UsedCache | null = null;

  constructor(context: BrokerContext, client: ClientInfo) {
    this.#context = context;
    this.#client = client;
    this.#revision = context.catalog.caches.revision;
  }

  /** The number of remembered caches. */
  get size(): number {
    return this.#byCache.size;
  }

  /**
   * Parses a request to a remembered cache into `into`, and returns that cache. Returns `null` if
   * the request must go through the codec.
   */
  read(payload: Uint8Array, into: QuickRequest): UsedCache | null {
    this.#clearIfOutdated();
    const last = this.#last;
    if (last === null) return null;
    if (last.quick.read(payload, into)) return last;
    if (this.#byCache.size === 1) return null;
    const hash = scopeHashOf(payload);
    const used = hash === null ? undefined : this.#byScopeHash.get(hash);
    if (used === undefined || used === last || !used.quick.read(payload, into)) return null;
    this.#last = used;
    return used;
  }

  /** Looks up a cache of the client's tenant, and remembers the cache if it exists. */
  use(namespace: string, name: string): CacheAccess {
    this.#clearIfOutdated();
    const last = this.#last;
    if (last?.cache.definition.cache === name && last.cache.definition.namespace === namespace) {
      return last;
    }
    const { tenant, grants } = this.#client;
    const cache = this.#context.catalog.caches.find(tenant, namespace, name);
    const known = cache && this.#byCache.get(cache);
    if (known !== undefined) {
      this.#last = known;
      return known;
    }
    const named = { tenant, namespace, name };
    const readable = keyPermissions(this.#context, grants, "cache.read", named);
    const writable = keyPermissions(this.#context, grants, "cache.write", named);
    if (cache === undefined) return { cache, readable, writable };
    const used = { cache, readable, writable, quick: new QuickCache(tenant, namespace, name) };
    this.#remember(used);
    return used;
  }

  #remember(used: UsedCache): void {
    if (this.#byCache.size === MAX_USED_CACHES) this.#clear();
    this.#byCache.set(used.cache, used);
    this.#byScopeHash.set(used.quick.scopeHash, used);
    this.#last = used;
  }

  #clearIfOutdated(): void {
    const { revision } = this.#context.catalog.caches;
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#clear();
  }

  #clear(): void {
    this.#byCache.clear();
    this.#byScopeHash.clear();
    this.#last = null;
  }
}
