// The caches of one broker: found like streams, of a width in shards, each in the one memory that
// they share or on logs of its own. A cache and a stream may share a name; they know nothing of
// each other.

import type { LogCommitter, SegmentLog } from "@felix/storage";
import { CacheMemory, CacheStore } from "./cache_store.ts";
import type { QuorumCommitter } from "../committer.ts";
import type { ServedCache, ServedCounters } from "./replicated_cache.ts";
import { CoreError } from "../core_error.ts";
import { checkScope, checkShards, scopeKey } from "../scope.ts";

/** What a cache is declared to be (spec/semantics.md §6). */
export interface CacheDefinition {
  readonly tenant: string;
  readonly namespace: string;
  readonly cache: string;
  /** Width, 1 to 1024. */
  readonly shards: number;
  /** Tells it from others that had its name before; absent: a catalog file lists it. */
  readonly incarnation?: number;
}

/** A log that this broker leads, and who says what is kept of it. */
export interface LedLog {
  readonly log: SegmentLog;
  readonly committer: LogCommitter;
  readonly lead: Pick<QuorumCommitter, "isStalled" | "within" | "confirm">;
}

/** The logs of a shard of which other brokers have copies. */
export interface LedCache {
  readonly cache: LedLog;
  readonly counters: LedLog;
  /** Whether this broker leads both still. */
  readonly isLed: () => boolean;
}

/** One shard of a cache that is kept on logs. */
export interface CacheOnLogs {
  /** What requests go to; `null`: another broker serves it. */
  readonly served: ServedCache | null;
  /** Bytes of its current values and open counters while it is served; absent: unknown. */
  readonly storedBytes?: number;
  /** Its counters, opened when they are first wanted. @throws {StorageError} */
  counters(): Promise<ServedCounters>;
  /** Serves it, alone. @throws {StorageError} */
  take(): Promise<void>;
  /** Serves it as its leader, if it is that still when all is read. @throws {StorageError} */
  lead(led: LedCache): Promise<void>;
  /** Reads what its leader has written, as far as that is committed. */
  follow(cache: SegmentLog, counters: SegmentLog): void;
  /** Nothing is written to one of its logs until the answer is called. */
  pause(log: "cache" | "counters"): () => void;
  /** Ends watches and compactions; with `isLeft` the logs are closed as well. */
  leave(isLeft: boolean): Promise<void>;
}

/** A registered cache. */
export class Cache {
  /** Its shards by index; none when it is on logs. */
  readonly shards: CacheStore[] = [];
  /** `false` once removed. */
  active = true;
  /** Shards that other brokers serve. */
  readonly elsewhere: Set<number> = new Set();

  /** Made by `CacheRegistry.register`. `logs`: its shards on logs; `null`: it is in memory. */
  constructor(
    readonly definition: CacheDefinition,
    readonly logs: readonly CacheOnLogs[] | null,
  ) {}
}

/** The caches that one broker serves. */
export class CacheRegistry {
  /** The memory of all of them. */
  readonly memory: CacheMemory;
  readonly #caches = new Map<string, Cache>();
  /** Where the next sweep goes on: cache and shard in the order of registration. */
  #sweepCache = 0;
  #sweepShard = 0;

  /** `budgetBytes`: memory of all caches together. */
  constructor(options: { readonly budgetBytes: number }) {
    this.memory = new CacheMemory(options.budgetBytes);
  }

  /**
   * Registers a cache, or answers the one that already has this very definition. `logs`: where it
   * is kept; without them it is in memory.
   *
   * @throws {CoreError} `invalid_definition`, or `definition_changed` for another width.
   */
  register(definition: CacheDefinition, logs: readonly CacheOnLogs[] | null = null): Cache {
    const { tenant, namespace, cache: name, shards } = definition;
    checkScope(tenant, namespace, name);
    checkShards(shards);
    const key = scopeKey(tenant, namespace, name);
    const known = this.#caches.get(key);
    if (known !== undefined) {
      if (known.definition.shards === shards) return known;
      const message = `cache ${tenant}/${namespace}/${name} exists with a different shard count`;
      throw new CoreError("definition_changed", message);
    }
    const cache = new Cache({ ...definition }, logs);
    if (logs === null) {
      for (let index = 0; index < shards; index++) cache.shards.push(new CacheStore(this.memory));
    }
    this.#caches.set(key, cache);
    return cache;
  }

  /** Removes a cache and its entries and answers it; `undefined` if there is none. */
  remove(tenant: string, namespace: string, cache: string): Cache | undefined {
    const key = scopeKey(tenant, namespace, cache);
    const removed = this.#caches.get(key);
    if (removed === undefined) return undefined;
    this.#caches.delete(key);
    removed.active = false;
    for (const store of removed.shards) store.clear();
    return removed;
  }

  /** The cache of this name. */
  find(tenant: string, namespace: string, cache: string): Cache | undefined {
    return this.#caches.get(scopeKey(tenant, namespace, cache));
  }

  /** Every cache, in order of registration. */
  list(): Cache[] {
    return [...this.#caches.values()];
  }

  /** Ends up to `maxEntries` entries of every shard on a log whose time has passed. */
  sweepLogs(wallMs: number, maxEntries: number): void {
    for (const { logs } of this.#caches.values()) {
      for (const { served } of logs ?? []) served?.sweep(wallMs, maxEntries);
    }
  }

  /**
   * Sweeps one shard in memory a call, each in its turn: up to `maxEntries`. Answers how many it
   * removed.
   */
  sweep(wallMs: number, maxEntries: number): number {
    const caches = this.list();
    const cache = caches[this.#sweepCache];
    const store = cache?.shards[this.#sweepShard];
    if (store === undefined) {
      this.#sweepShard = 0;
      this.#sweepCache = this.#sweepCache + 1 < caches.length ? this.#sweepCache + 1 : 0;
      return 0;
    }
    this.#sweepShard++;
    return store.sweep(wallMs, maxEntries);
  }
}
