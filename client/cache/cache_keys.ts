// One page of a cache's keys: the first keys of every shard, merged. Keys are spread by hash, so
// each shard is asked for little more than its share of the page.

import { requireText } from "../internal/bytes.ts";
import { checkNumber } from "../internal/arguments.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";

/** Options of `cache.keys`. */
export interface KeysOptions extends CallOptions {
  /** Only keys that start with this; default all. */
  readonly prefix?: string | undefined;
  /** Only keys after this one: `next` of the previous page. */
  readonly after?: string | undefined;
  /** Maximum number of keys per page, 1 to 10,000; default 1,000. */
  readonly limit?: number | undefined;
}

/** Keys without their values. */
export interface KeyPage {
  /** The keys in ascending order, as JavaScript's `sort()` gives it. */
  readonly keys: string[];
  /** Pass this as `after` to get the next page; `undefined` on the last page. */
  readonly next: string | undefined;
}

/** Queries all `shardCount` shards and merges their keys. */
export async function listKeys(
  context: LeaderContext,
  route: Route,
  shardCount: number,
  options: KeysOptions,
): Promise<KeyPage> {
  const operation = "cache.keys";
  const range = { least: 1, most: 10_000, whole: true };
  const wanted = {
    prefix: requireText(options.prefix ?? "", "prefix", operation),
    ...options.after !== undefined && { after: requireText(options.after, "after", operation) },
    limit: checkNumber(options.limit, "limit", 1000, range, operation),
  };
  return await mergePages(shardCount, wanted.limit, async (shard, limit) => {
    const { answer } = await askShard(context, route, shard, {
      operation,
      feature: "unsupported",
      answers: ["deno.cache_key_page"],
      effect: "read",
      message: ({ stream: cache, ...fields }) => ({
        type: "deno.cache_keys",
        cache,
        ...fields,
        ...wanted,
        limit,
      }),
    }, options);
    return answer;
  });
}

interface ShardPage {
  readonly keys: readonly string[];
  readonly more: boolean;
}

/** The first `limit` keys of all shards. `ask` is repeated for a shard with an unusual share. */
export async function mergePages(
  shardCount: number,
  limit: number,
  ask: (shard: number, limit: number) => Promise<ShardPage>,
): Promise<KeyPage> {
  const mean = limit / shardCount;
  // Four standard deviations, and a margin for small means, make a repeat rare.
  const share = Math.min(limit, Math.ceil(mean + 4 * Math.sqrt(mean)) + 4);
  const shares = await Promise.all(
    Array.from({ length: shardCount }, (_, shard) => ask(shard, share)),
  );
  const last = shares.flatMap(({ keys }) => keys).sort()[limit - 1];
  const isShort = ({ keys, more }: ShardPage): boolean =>
    more && keys.length === share && (last === undefined || keys.at(-1)! < last);
  const pages = await Promise.all(
    shares.map((page, shard) => isShort(page) ? ask(shard, limit) : page),
  );
  // If a shard returned a partial page, cut the merged list at that shard's last key, because later
  // keys could be missing.
  const [end] = pages.flatMap(({ keys, more }) => more ? keys.slice(-1) : []).sort();
  const all = pages.flatMap(({ keys }) => keys).filter((key) => end === undefined || key <= end);
  const keys = all.sort().slice(0, limit);
  return { keys, next: end !== undefined || keys.length < all.length ? keys.at(-1) : undefined };
}
