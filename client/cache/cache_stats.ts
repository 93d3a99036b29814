// A cache's size and use, summed over the leaders of its shards (spec/wire.md §4.6).

import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";

/** A cache's size and use. The counts start again when a shard's leader starts or changes. */
export interface CacheStats {
  /** The number of entries, including expired ones that are not removed yet. */
  readonly entries: number;
  /** The size of the entries, which `maxBytes` limits. */
  readonly bytes: number;
  /** The size above which entries are evicted; `null` if there is none. */
  readonly maxBytes: number | null;
  /** Reads that found a value. */
  readonly hits: number;
  /** Reads that found none. */
  readonly misses: number;
  /** Entries that were evicted. */
  readonly evictions: number;
}

/** The figures of the first `shardCount` shards. */
export async function statsOf(
  context: LeaderContext,
  route: Route,
  shardCount: number,
  options: CallOptions,
): Promise<CacheStats> {
  // For a missing cache, the request to shard 0 gets the broker's refusal.
  const asked = Array.from(
    { length: Math.max(1, shardCount) },
    (_, shard) =>
      askShard(context, route, shard, {
        operation: "cache.stats",
        feature: "unsupported",
        answers: ["deno.cache_usage"],
        effect: "read",
        message: ({ stream: cache, ...fields }) => ({ type: "deno.cache_stats", cache, ...fields }),
      }, options),
  );
  const shards = (await Promise.all(asked)).map(({ answer }) => answer);
  const sum = (name: Exclude<keyof CacheStats, "maxBytes">): number =>
    shards.reduce((total, shard) => total + Number(shard[name]), 0);
  return {
    entries: sum("entries"),
    bytes: sum("bytes"),
    maxBytes: Number(shards[0]!.max_bytes) || null,
    hits: sum("hits"),
    misses: sum("misses"),
    evictions: sum("evictions"),
  };
}
