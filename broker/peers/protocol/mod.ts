// Entry point of the inter-broker wire protocol.

export type { ShardRef } from "./body_reader.ts";
export { READ_LEASE, readableBy } from "./capabilities.ts";
export { bootstrapKind, bootstrappedLog } from "./replication.ts";
export type {
  Fence,
  FenceOk,
  ReplicateBootstrap,
  ReplicateError,
  ReplicateFetch,
  ReplicateOk,
  ReplicateRebuild,
  ReplicationMessage,
} from "./replication.ts";
export type {
  AckMode,
  CacheOperation,
  ConditionalForwardCacheOk,
  Forward,
  ForwardCacheOk,
  ForwardCacheOp,
  ForwardCondition,
  ForwardError,
  ForwardPublish,
  ForwardPublishOk,
  NotLeader,
} from "./forwards.ts";
export { PeerFrameReader } from "./frame_reader.ts";
export { correlationOf, decodeFrame, encodeFrame, isKnownKind, refusalOf } from "./frames.ts";
export type { PeerFrame, PeerMessage, RawFrame } from "./frames.ts";
export { CHALLENGE_BYTES, TICKET_BYTES } from "./introductions.ts";
export type {
  Challenge,
  Hello,
  HelloCapable,
  HelloCapableOk,
  Introduce,
  Introduction,
  Proof,
  Signal,
} from "./introductions.ts";
export { Kind } from "./kinds.ts";
export type { ErrorName, LogName } from "./kinds.ts";
export type { Publishers } from "./marks.ts";
export type { PayloadRun } from "./payloads.ts";
export { ProtocolError } from "./protocol_error.ts";
export type { ProtocolErrorCode } from "./protocol_error.ts";
export type { ReplicateRecords } from "./records.ts";
