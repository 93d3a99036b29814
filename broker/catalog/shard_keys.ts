// Storage keys and identities of streams and caches. Both include the incarnation, because a name
// can be reused after a deletion.

import type { LogKind, ShardKey } from "@felix/storage";
import type { CacheDefinition, StreamDefinition } from "../core/mod.ts";

/**
 * The kinds of log that a shard may have, in the order in which they are removed or installed: the
 * main log comes last.
 */
export const LOGS_ON_DISK: Readonly<Record<"stream" | "cache", readonly LogKind[]>> = {
  stream: ["groups", "dead-letters", "streams"],
  cache: ["counters", "caches"],
};

export function streamShardKey(definition: StreamDefinition, shard: number): ShardKey {
  const { tenant, namespace, stream: name, incarnation } = definition;
  return keyOf({ tenant, namespace, name, shard }, incarnation);
}

function cacheShardKey(definition: CacheDefinition, shard: number): ShardKey {
  const { tenant, namespace, cache: name, incarnation } = definition;
  return keyOf({ tenant, namespace, name, shard }, incarnation);
}

export function shardKeysOf(definition: StreamDefinition | CacheDefinition): ShardKey[] {
  return Array.from(
    { length: definition.shards },
    (_, shard) =>
      "stream" in definition ? streamShardKey(definition, shard) : cacheShardKey(definition, shard),
  );
}

/** A string that uniquely identifies one incarnation of a stream or cache. */
export function identityOf(definition: StreamDefinition | CacheDefinition): string {
  const { tenant, namespace, incarnation = 0 } = definition;
  const name = "stream" in definition ? ["stream", definition.stream] : ["cache", definition.cache];
  return JSON.stringify([tenant, namespace, ...name, incarnation]);
}

function keyOf(key: ShardKey, incarnation: number | undefined): ShardKey {
  return incarnation === undefined ? key : { ...key, incarnation };
}
