// Rendezvous hashing of shards to brokers (spec/controlplane.md §9.1), so that adding or removing a
// broker moves only its own shards. Scores must match the specification bit for bit. Shard and
// broker are each hashed once and combined cheaply.

import type { ShardKey } from "../model/records.ts";

const OFFSET_BASIS = 0xcbf29ce484222325n;
const PRIME = 0x100000001b3n;
const GOLDEN = 0x9e3779b97f4a7c15n;

const encoder = new TextEncoder();

// Truncates to 64 bits. Use it on every product: V8 then computes in machine words.
const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);

/** FNV-1a over the fields, each terminated by 0xff so that boundaries affect the hash. */
export function fnv(fields: readonly (string | Uint8Array)[]): bigint {
  let hash = OFFSET_BASIS;
  for (const field of fields) {
    for (const byte of typeof field === "string" ? encoder.encode(field) : field) {
      hash = wrap((hash ^ BigInt(byte)) * PRIME);
    }
    hash = wrap((hash ^ 0xffn) * PRIME);
  }
  return hash;
}

/** Mixes the bits of a 64-bit number (the SplitMix64 finalizer). */
export function mix(value: bigint): bigint {
  let hash = wrap(value);
  hash = wrap((hash ^ (hash >> 30n)) * 0xbf58476d1ce4e5b9n);
  hash = wrap((hash ^ (hash >> 27n)) * 0x94d049bb133111ebn);
  return hash ^ (hash >> 31n);
}

/** Hashes a shard's identity; `score` combines it with a broker's hash to rank brokers. */
export function shardHash(key: ShardKey): bigint {
  const shard = new Uint8Array(4);
  new DataView(shard.buffer).setUint32(0, key.shard);
  const fields = [key.tenant_id, key.namespace, key.stream, shard];
  return mix(fnv(key.kind === "cache" ? [...fields, "cache"] : fields));
}

/** Hashes a broker's id; `score` combines it with a shard's hash to rank brokers. */
export function nodeHash(nodeId: string): bigint {
  return mix(fnv([nodeId]));
}

/** The rendezvous score of a shard and a broker; the highest wins. */
export function score(shard: bigint, node: bigint): bigint {
  return mix(wrap(shard * GOLDEN) ^ wrap((node << 32n) | (node >> 32n)));
}
