// Estimates the size of a response before anything is read, so that a large read can wait for
// memory (spec/operations.md §3.15). An estimate has no effects, and is 0 for any other request.

import type { Message, StreamReadMessage } from "@felix/wire";
import { bodyBytes, type Cache, ReplicatedCache, type StreamShard } from "../../core/mod.ts";
import { cacheShardOf } from "../caches/cache_shard.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { findShard } from "../streams/find_shard.ts";
import { readBytes, shortTailBytes } from "../streams/read_requests.ts";

export function expectedBytes(
  context: BrokerContext,
  client: ClientInfo,
  request: Message,
): number {
  if (request.type === "cache_get") {
    const cache = context.catalog.caches.find(client.tenant, request.namespace, request.cache);
    return cache === undefined ? 0 : valueBytes(cache, request.key);
  }
  if (request.type !== "stream_read") return 0;
  const shard = findShard(context, client, null, request);
  if ("code" in shard || shortTailBytes(shard, request) !== null) return 0;
  return Math.min(readBytes(request), rangeBytes(shard, request));
}

/** The size of a key's value; 0 if it has none on this broker. */
export function valueBytes(cache: Cache, key: string): number {
  const shard = cacheShardOf(key, cache.definition.shards);
  if (cache.logs === null) return cache.shards[shard]?.bytesOf(key) ?? 0;
  const served = cache.logs[shard]?.served;
  const log = served instanceof ReplicatedCache ? served.log : served;
  return log?.entryOf(key)?.bytes ?? 0;
}

/** The size of the requested records, if they are all in memory; otherwise `Infinity`. */
function rangeBytes(shard: StreamShard, request: StreamReadMessage): number {
  const from = Number(request.from);
  if (from >= shard.tail) return 0;
  if (from < shard.oldest) return Infinity;
  if (request.subjects || request.newest) return shard.ringBytes;
  const end = Math.min(from + (request.max_records || Infinity), Number(request.end ?? Infinity));
  return shard.recentFrom(from, end).reduce((sum, batch) => sum + bodyBytes(batch), 0);
}
