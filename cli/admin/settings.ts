// Flags for stream and cache settings. An omitted flag leaves the control plane's default, or the
// current value.

import type { CacheSpec, StreamPatch, StreamSpec } from "@felix/client/admin";
import { usageError } from "../flags.ts";
import type { FlagTable, FlagValues } from "../flags.ts";

/** Flags for shard count and replication factor. */
export const SPREAD: FlagTable = {
  shards: { takes: "N", summary: "how many shards; default 1" },
  "replication-factor": {
    takes: "N",
    summary: "replicas of each shard, including the leader; default 3, or the cluster's setting",
  },
};

/** The flag that changes the replication factor. */
export const REPLICATION_FLAGS: FlagTable = {
  "replication-factor": {
    takes: "N",
    summary: "replicas of each shard, including the leader; added or removed one at a time",
  },
};

export const CONSISTENCY: FlagTable = {
  consistency: {
    takes: "WORD",
    summary: "leader or quorum; default quorum with 2 or more replicas, also when raised from 1",
  },
};

export const MAX_BYTES: FlagTable = {
  "max-bytes": { takes: "N", summary: "evict entries above this size; 0: never evict" },
};

/** Flags for a stream's mutable settings. */
export const STREAM_SETTINGS: FlagTable = {
  ...CONSISTENCY,
  delivery: { takes: "WORD", summary: "atLeastOnce or atMostOnce: a label, brokers ignore it" },
  durable: { takes: "WORD", summary: "yes (records are written to disk) or no; fixed at creation" },
  "max-age-seconds": { takes: "N", summary: "retention time; 0: the broker's default" },
  "max-size-bytes": { takes: "N", summary: "retention size per shard; 0: the broker's default" },
};

/** Flags that apply only when a stream is created. */
export const STREAM_PLACE: FlagTable = {
  ...SPREAD,
  kind: { takes: "WORD", summary: "stream, or queue to remove finished jobs after 7 days" },
  region: { takes: "NAME", summary: "place it only on brokers of this region" },
  "key-mapping": {
    takes: "WORD",
    summary: "modulo, or jumpHash after feature finalize jump_hash_routing",
  },
};

/** A flag's value, which must be one of `words`; `undefined` if absent. */
function choice<const Word extends string>(
  flags: FlagValues,
  name: string,
  words: readonly Word[],
): Word | undefined {
  const text = flags.text(name);
  const word = words.find((each) => each === text);
  if (text === undefined || word !== undefined) return word;
  return usageError(`--${name} is ${words.join(" or ")}, not ${JSON.stringify(text)}`);
}

/** Returns `members` without its undefined properties. */
function withoutUndefined<Members extends object>(members: Members) {
  const there = Object.entries(members).filter(([, value]) => value !== undefined);
  return Object.fromEntries(there) as {
    [Name in keyof Members]?: Exclude<Members[Name], undefined>;
  };
}

/** The shard count, replication factor and consistency from the flags. */
export function spreadOf(flags: FlagValues): Omit<CacheSpec, "name"> {
  return withoutUndefined({
    shards: flags.count("shards"),
    replicationFactor: flags.count("replication-factor"),
    consistency: consistencyOf(flags),
  });
}

function consistencyOf(flags: FlagValues) {
  return choice(flags, "consistency", ["leader", "quorum"]);
}

export function streamPatch(flags: FlagValues): StreamPatch {
  const age = flags.count("max-age-seconds");
  const size = flags.count("max-size-bytes");
  const durable = choice(flags, "durable", ["yes", "no"]);
  const retention = withoutUndefined({
    maxAgeSeconds: age === undefined ? undefined : age || null,
    maxSizeBytes: size === undefined ? undefined : size || null,
  });
  return withoutUndefined({
    consistency: consistencyOf(flags),
    replicationFactor: flags.count("replication-factor"),
    delivery: choice(flags, "delivery", ["atLeastOnce", "atMostOnce"]),
    durable: durable === undefined ? undefined : durable === "yes",
    retention: age === undefined && size === undefined ? undefined : retention,
  });
}

export function streamSettings(flags: FlagValues): Omit<StreamSpec, "name"> {
  return {
    ...spreadOf(flags),
    ...streamPatch(flags),
    ...withoutUndefined({
      kind: choice(flags, "kind", ["stream", "queue"]),
      region: flags.text("region"),
      keyMapping: choice(flags, "key-mapping", ["modulo", "jumpHash"]),
    }),
  };
}
