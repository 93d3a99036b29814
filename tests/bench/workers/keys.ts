// Routing keys that let each client of a benchmark write to a shard of its own.

import { shardForKey } from "@felix/wire";

/** Returns a routing key that hashes to `shard` out of `shards`. */
export function keyFor(shard: number, shards: number): string {
  const encoder = new TextEncoder();
  for (let at = 0;; at++) {
    if (shardForKey(encoder.encode(`key ${at}`), shards) === shard) return `key ${at}`;
  }
}
