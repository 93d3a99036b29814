// The durable caches of one broker. They share one memory budget for values and one compaction
// budget.

import type { CacheDefinition, CacheOnLogs } from "../core/mod.ts";
import { CacheShardLogs } from "./cache_shard_logs.ts";
import type { DurableCachesOptions } from "./cache_shard_logs.ts";
import { cacheName, unlessDamaged } from "./list_change.ts";
import type { Change } from "./list_change.ts";
import { shardKeysOf } from "./shard_keys.ts";

/** The shards of a cache, by index. */
export type OpenCache = readonly CacheOnLogs[];

export class DurableCaches {
  readonly #options: DurableCachesOptions;
  readonly #open = new Set<OpenCache>();

  constructor(options: DurableCachesOptions) {
    this.#options = options;
  }

  /**
   * Opens the shards selected by `serves` and builds their indexes. Damaged shards are not served,
   * and are reported in `change`.
   * @throws {StorageError} after closing what it opened
   */
  async open(
    definition: CacheDefinition,
    serves: (shard: number) => boolean,
    change: Change,
  ): Promise<OpenCache> {
    const cache = shardKeysOf(definition).map((key) => new CacheShardLogs(this.#options, key));
    this.#open.add(cache);
    try {
      for (const [index, shard] of cache.entries()) {
        const name = `shard ${index} of ${cacheName(definition)}`;
        if (serves(index)) await unlessDamaged(shard.take(), name, change);
      }
    } catch (error) {
      await this.close(cache);
      throw error;
    }
    return cache;
  }

  /** Closes a cache without deleting its files. */
  async close(cache: OpenCache): Promise<void> {
    if (!this.#open.delete(cache)) return;
    for (const shard of cache) await shard.leave(true);
  }

  /** Ends watches and compactions, so that the logs can be closed. */
  async stop(): Promise<void> {
    for (const cache of this.#open) for (const shard of cache) await shard.leave(false);
    this.#open.clear();
  }
}
