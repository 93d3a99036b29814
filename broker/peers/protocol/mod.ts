// Entry point of the inter-broker wire protocol.

export type { ShardRef } from "./body_reader.ts";
export { bootstrapKind, bootstrappedLog } from "./replication.ts";
export type { ReplicationMessage } from "./replication.ts";
export type { ForwardCacheOp, ForwardError, ForwardPublish } from "./forwards.ts";
export { PeerFrameReader } from "./frame_reader.ts";
export { correlationOf, decodeFrame, encodeFrame, isKnownKind, refusalOf } from "./frames.ts";
export type { PeerFrame, PeerMessage, RawFrame } from "./frames.ts";
export { CHALLENGE_BYTES, TICKET_BYTES } from "./introductions.ts";
export type { Introduce } from "./introductions.ts";
export { Kind } from "./kinds.ts";
export type { ErrorName, LogName } from "./kinds.ts";
export { ProtocolError } from "./protocol_error.ts";
export type { ReplicateRecords } from "./records.ts";
