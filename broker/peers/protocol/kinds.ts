// Constants of the inter-broker protocol (spec/replication.md §2, §3). They never change; a new
// feature gets a new kind.

/** The first four bytes of every frame: "FLXI" in ASCII. */
export const MAGIC = 0x464c5849;
/** Framing version; never incremented. */
export const VERSION = 1;
export const HEADER_BYTES = 12;
/** Maximum size of a frame body. */
export const MAX_BODY_BYTES: number = 64 * 1024 * 1024;
/** Size of the envelope: the optional header that names a stream's or cache's incarnation. */
export const ENVELOPE_BYTES = 18;

/** Message kinds and their wire numbers. */
export const Kind = {
  forwardPublish: 1,
  forwardPublishOk: 2,
  forwardPublishError: 3,
  notLeader: 4,
  hello: 5,
  helloOk: 6,
  replicateRecords: 7,
  replicateOk: 8,
  replicateError: 9,
  replicateBootstrap: 10,
  forwardCacheOp: 11,
  forwardCacheOk: 12,
  forwardCacheError: 13,
  replicateCacheRecords: 14,
  replicateCacheBootstrap: 15,
  replicateGroupRecords: 16,
  replicateGroupBootstrap: 17,
  replicateDeadLetterRecords: 18,
  replicateDeadLetterBootstrap: 19,
  replicateCounterRecords: 20,
  replicateCounterBootstrap: 21,
  authorizedForwardPublish: 22,
  authorizedForwardCacheOp: 23,
  replicateRebuild: 24,
  replicateMarkedRecords: 25,
  replicateCommittedRecords: 26,
  helloCapable: 27,
  helloCapableOk: 28,
  fence: 29,
  fenceOk: 30,
  replicateFetch: 31,
  replicateLabelledRecords: 32,
  replicateLabelledFetch: 33,
  conditionalForwardCacheOp: 34,
  conditionalForwardCacheOk: 35,
  replicateTimedRecords: 36,
  replicateTimedFetch: 37,
  ping: 38,
  pong: 39,
  incarnated: 40,
  introduce: 1000,
  challenge: 1001,
  proof: 1002,
  proven: 1003,
  extendedForwardPublish: 1004,
  replicateExtendedRecords: 1005,
  inSync: 1006,
  leaseRequest: 1010,
  leaseGranted: 1011,
  leaseRelease: 1012,
  streamFence: 1013,
  streamFenceOk: 1014,
} as const;

/** One of `Kind`. */
export type Kind = typeof Kind[keyof typeof Kind];

/** The logs of a shard; a log's wire number is its index plus one. */
export const LOG_NAMES = [
  "stream",
  "cache",
  "group_cursors",
  "group_dead_letters",
  "counters",
] as const;

/** Identifies one of a shard's logs. */
export type LogName = typeof LOG_NAMES[number];

/** Error codes; a code's wire number is its index plus one (§3.2). */
export const ERROR_NAMES = [
  "stale_route",
  "unavailable",
  "unauthorized",
  "overload",
  "protocol_version",
  "malformed",
  "storage_failed",
  "log_gap",
  "log_conflict",
  "fenced_epoch",
  "unsupported_kind",
] as const;

/** Why a request was refused. */
export type ErrorName = typeof ERROR_NAMES[number];
