// The features that this client offers in `auth`, and their names in `supports()` (spec/wire.md
// §3.5, spec/client.md §2). It offers only bits whose messages it implements.

import {
  DENO_FEATURE_JSON_BLOCKS,
  EXTENSION_RECORD_HEADERS,
  FEATURE_ACK_ON_COMMIT,
  FEATURE_ATOMIC_COMMIT,
  FEATURE_CACHE_CONDITIONAL,
  FEATURE_CACHE_DELETE,
  FEATURE_CACHE_SHARDS,
  FEATURE_CACHE_WATCH,
  FEATURE_CACHE_WATCH_RETAINED,
  FEATURE_CONSUMER_GROUP,
  FEATURE_COUNTERS,
  FEATURE_ERROR_CODES,
  FEATURE_EXTENDED,
  FEATURE_GROUP_ADMIN,
  FEATURE_GROUP_CLAIM_CONTROL,
  FEATURE_GROUP_CONSUMER,
  FEATURE_GROUP_DEAD_LETTERS,
  FEATURE_GROUP_PUBLISHER,
  FEATURE_GROUP_SKIPPED,
  FEATURE_HI_ACK_DURABILITY,
  FEATURE_HI_EXPLICIT_SHARD,
  FEATURE_HI_HEAD_TRIM,
  FEATURE_HI_INSPECT,
  FEATURE_HI_PUBLISH_WIDTH,
  FEATURE_HI_STREAM_DELETED,
  FEATURE_HI_SUBSCRIBE_END,
  FEATURE_IDEMPOTENT_PRODUCER,
  FEATURE_PUBLISH_CONDITIONAL,
  FEATURE_PUBLISH_PIPELINE,
  FEATURE_RECORD_TIMESTAMPS,
  FEATURE_REDIRECT,
  FEATURE_SEQUENCE_REUSED,
  FEATURE_SHARD_MOVED,
  FEATURE_SHARD_OWNERS,
  FEATURE_STREAM_PUBLISH_WINDOW,
  FEATURE_STREAM_READ,
  FEATURE_STREAM_SHARDS,
  FEATURE_SUBSCRIBE_QUEUE,
  FEATURE_SUBSCRIPTION_LAGGED,
  FEATURE_TOPOLOGY,
  FEATURE_UNSUPPORTED,
  FLAG_BINARY_EVENT_BATCH,
  FLAG_BINARY_EVENT_BATCH_SHARED,
  FLAG_BINARY_PUBLISH_ACK,
  FLAG_BINARY_PUBLISH_ACK_CODE,
  FLAG_BINARY_PUBLISH_ACK_DETAIL,
  FLAG_BINARY_PUBLISH_ACK_OFFSET,
  FLAG_BINARY_PUBLISH_ACK_OWNER,
  FLAG_BINARY_PUBLISH_ACKED,
  FLAG_BINARY_PUBLISH_BATCH,
  FLAG_BINARY_PUBLISH_IDEMPOTENT,
  FLAG_BINARY_PUBLISH_KEYED,
  FLAG_EVENT_BATCH_OFFSETS,
  FLAG_EVENT_BATCH_PUBLISHER,
  FLAG_EVENT_BATCH_SKIPPED,
  FLAG_EVENT_BATCH_TIMESTAMPS,
  FLAG_EXTENDED,
} from "@felix/wire";

/** An optional broker feature; see `FelixClient.supports`. */
export type FeatureName =
  | "ackDurability"
  | "ackOffset"
  | "ackOnCommit"
  | "atomicCommit"
  | "binaryIdempotent"
  | "cacheConditional"
  | "cacheDelete"
  | "cacheShards"
  | "cacheWatch"
  | "cacheWatchRetained"
  | "consumerGroup"
  | "counters"
  | "errorCodes"
  | "eventOffsets"
  | "eventSkipped"
  | "explicitShard"
  | "groupAdmin"
  | "groupClaimControl"
  | "groupConsumer"
  | "groupDeadLetters"
  | "groupSkipped"
  | "headTrim"
  | "idempotentProducer"
  | "inspect"
  | "jsonHeaders"
  | "publishConditional"
  | "publishers"
  | "publishPipeline"
  | "publishWidth"
  | "recordHeaders"
  | "recordTimes"
  | "redirect"
  | "sequenceReused"
  | "shardMoved"
  | "shardOwners"
  | "streamDeleted"
  | "streamPublishWindow"
  | "streamRead"
  | "streamShards"
  | "subscribeEnd"
  | "subscribeQueue"
  | "subscriptionLagged"
  | "topology"
  | "unsupported";

/** The broker's flags and feature bits, as negotiated on one stream. */
export interface Negotiated {
  /** Flag bits the broker understands. */
  readonly flags: number;
  /** Low 32 feature bits, unsigned. */
  readonly features: number;
  /** High 32 feature bits. */
  readonly featuresHigh: number;
  /** Frame extensions that the broker understands. */
  readonly extensions?: number;
  /** Feature bits that only the Deno implementation of Felix defines. */
  readonly privateFeatures?: number;
  /** Maximum unacknowledged publishes; 0 if the broker granted no window. */
  readonly publishWindow: number;
  /** The broker's other client ports, besides the one dialled; usually empty. */
  readonly listenerPorts: readonly number[];
}

type Place = "flags" | "features" | "featuresHigh" | "extensions" | "privateFeatures";

const BITS: Readonly<Record<FeatureName, readonly [Place, number]>> = {
  ackDurability: ["featuresHigh", FEATURE_HI_ACK_DURABILITY],
  ackOffset: ["flags", FLAG_BINARY_PUBLISH_ACK_OFFSET],
  ackOnCommit: ["features", FEATURE_ACK_ON_COMMIT],
  atomicCommit: ["features", FEATURE_ATOMIC_COMMIT],
  binaryIdempotent: ["flags", FLAG_BINARY_PUBLISH_IDEMPOTENT],
  cacheConditional: ["features", FEATURE_CACHE_CONDITIONAL],
  cacheDelete: ["features", FEATURE_CACHE_DELETE],
  cacheShards: ["features", FEATURE_CACHE_SHARDS],
  cacheWatch: ["features", FEATURE_CACHE_WATCH],
  cacheWatchRetained: ["features", FEATURE_CACHE_WATCH_RETAINED],
  consumerGroup: ["features", FEATURE_CONSUMER_GROUP],
  counters: ["features", FEATURE_COUNTERS],
  errorCodes: ["features", FEATURE_ERROR_CODES],
  eventOffsets: ["flags", FLAG_EVENT_BATCH_OFFSETS],
  eventSkipped: ["flags", FLAG_EVENT_BATCH_SKIPPED],
  explicitShard: ["featuresHigh", FEATURE_HI_EXPLICIT_SHARD],
  groupAdmin: ["features", FEATURE_GROUP_ADMIN],
  groupClaimControl: ["features", FEATURE_GROUP_CLAIM_CONTROL],
  groupConsumer: ["features", FEATURE_GROUP_CONSUMER],
  groupDeadLetters: ["features", FEATURE_GROUP_DEAD_LETTERS],
  groupSkipped: ["features", FEATURE_GROUP_SKIPPED],
  headTrim: ["featuresHigh", FEATURE_HI_HEAD_TRIM],
  idempotentProducer: ["features", FEATURE_IDEMPOTENT_PRODUCER],
  inspect: ["featuresHigh", FEATURE_HI_INSPECT],
  jsonHeaders: ["privateFeatures", DENO_FEATURE_JSON_BLOCKS],
  publishConditional: ["features", FEATURE_PUBLISH_CONDITIONAL],
  publishers: ["flags", FLAG_EVENT_BATCH_PUBLISHER],
  publishPipeline: ["features", FEATURE_PUBLISH_PIPELINE],
  publishWidth: ["featuresHigh", FEATURE_HI_PUBLISH_WIDTH],
  recordHeaders: ["extensions", EXTENSION_RECORD_HEADERS],
  recordTimes: ["features", FEATURE_RECORD_TIMESTAMPS],
  redirect: ["features", FEATURE_REDIRECT],
  sequenceReused: ["features", FEATURE_SEQUENCE_REUSED],
  shardMoved: ["features", FEATURE_SHARD_MOVED],
  shardOwners: ["features", FEATURE_SHARD_OWNERS],
  streamDeleted: ["featuresHigh", FEATURE_HI_STREAM_DELETED],
  streamPublishWindow: ["features", FEATURE_STREAM_PUBLISH_WINDOW],
  streamRead: ["features", FEATURE_STREAM_READ],
  streamShards: ["features", FEATURE_STREAM_SHARDS],
  subscribeEnd: ["featuresHigh", FEATURE_HI_SUBSCRIBE_END],
  subscribeQueue: ["features", FEATURE_SUBSCRIBE_QUEUE],
  subscriptionLagged: ["features", FEATURE_SUBSCRIPTION_LAGGED],
  topology: ["features", FEATURE_TOPOLOGY],
  unsupported: ["features", FEATURE_UNSUPPORTED],
};

/** Whether the negotiated features `with_` include `feature`. */
export function serves(with_: Negotiated, feature: FeatureName): boolean {
  const [place, bit] = BITS[feature];
  return ((with_[place] ?? 0) & bit) !== 0;
}

/** Names of all features that a broker supports, in alphabetical order. */
export function servedFeatures(with_: Negotiated): FeatureName[] {
  return (Object.keys(BITS) as FeatureName[]).filter((name) => serves(with_, name));
}

/** The flags and features offered in `auth`. */
export interface Offer {
  readonly client_flags: number;
  readonly client_features: number;
  readonly client_features_hi: number;
  readonly client_flags_ext: number;
  readonly deno_features: number;
}

const OFFERED_FLAGS = FLAG_BINARY_PUBLISH_BATCH | FLAG_BINARY_EVENT_BATCH |
  FLAG_BINARY_EVENT_BATCH_SHARED | FLAG_BINARY_PUBLISH_ACKED | FLAG_BINARY_PUBLISH_ACK |
  FLAG_EVENT_BATCH_OFFSETS | FLAG_BINARY_PUBLISH_KEYED | FLAG_BINARY_PUBLISH_ACK_OWNER |
  FLAG_BINARY_PUBLISH_ACK_CODE | FLAG_BINARY_PUBLISH_ACK_DETAIL | FLAG_EVENT_BATCH_SKIPPED |
  FLAG_BINARY_PUBLISH_ACK_OFFSET | FLAG_BINARY_PUBLISH_IDEMPOTENT | FLAG_EXTENDED;

const OFFERED_FEATURES = FEATURE_TOPOLOGY | FEATURE_REDIRECT | FEATURE_CACHE_DELETE |
  FEATURE_STREAM_SHARDS | FEATURE_CACHE_SHARDS | FEATURE_ERROR_CODES | FEATURE_SHARD_MOVED |
  FEATURE_UNSUPPORTED | FEATURE_PUBLISH_PIPELINE | FEATURE_STREAM_PUBLISH_WINDOW |
  FEATURE_SHARD_OWNERS | FEATURE_SUBSCRIPTION_LAGGED | FEATURE_SUBSCRIBE_QUEUE |
  FEATURE_IDEMPOTENT_PRODUCER | FEATURE_SEQUENCE_REUSED | FEATURE_CACHE_WATCH |
  FEATURE_CACHE_WATCH_RETAINED | FEATURE_COUNTERS | FEATURE_CONSUMER_GROUP |
  FEATURE_GROUP_DEAD_LETTERS | FEATURE_GROUP_CONSUMER | FEATURE_GROUP_SKIPPED |
  FEATURE_GROUP_ADMIN | FEATURE_GROUP_CLAIM_CONTROL | FEATURE_STREAM_READ |
  FEATURE_PUBLISH_CONDITIONAL | FEATURE_ATOMIC_COMMIT | FEATURE_EXTENDED;

const OFFERED_FEATURES_HIGH = FEATURE_HI_STREAM_DELETED | FEATURE_HI_PUBLISH_WIDTH |
  FEATURE_HI_EXPLICIT_SHARD | FEATURE_HI_HEAD_TRIM | FEATURE_HI_SUBSCRIBE_END |
  FEATURE_HI_ACK_DURABILITY;

/** Builds the offer for these options. */
export function offerOf(
  wishes: { ackOnCommit: boolean; publishers: boolean; times: boolean },
): Offer {
  let features = OFFERED_FEATURES;
  if (wishes.ackOnCommit) features |= FEATURE_ACK_ON_COMMIT;
  let flags = OFFERED_FLAGS;
  if (wishes.publishers) {
    features |= FEATURE_GROUP_PUBLISHER;
    flags |= FLAG_EVENT_BATCH_PUBLISHER;
  }
  if (wishes.times) {
    features |= FEATURE_RECORD_TIMESTAMPS;
    flags |= FLAG_EVENT_BATCH_TIMESTAMPS;
  }
  return {
    client_flags: flags,
    client_features: features >>> 0,
    client_features_hi: OFFERED_FEATURES_HIGH,
    client_flags_ext: EXTENSION_RECORD_HEADERS,
    deno_features: DENO_FEATURE_JSON_BLOCKS,
  };
}
