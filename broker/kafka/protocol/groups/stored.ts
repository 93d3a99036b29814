// Storage formats of a coordinator: a group's snapshot and its committed offsets. Each is a 16-bit
// format version followed by a structure in the protocol's flexible encoding.

import { ErrorCode, KafkaError } from "../errors.ts";
import { type Field, parseFields } from "../messages/fields.ts";
import { MessageReader } from "../messages/reader.ts";
import { concatenate, MessageWriter } from "../messages/writer.ts";

/** An assignment strategy that a member supports. */
export interface GroupProtocol {
  /** The strategy's name, such as `range`. */
  readonly name: string;
  /** Opaque to the coordinator; a consumer's subscription. */
  readonly metadata: Uint8Array;
}

/** A member in a {@linkcode GroupSnapshot}. */
export interface MemberSnapshot {
  /** The member id that the coordinator assigned. */
  readonly memberId: string;
  /** The instance id that a static member chose; null for a dynamic member. */
  readonly groupInstanceId: string | null;
  /** The client id from the header of the member's JoinGroup request. */
  readonly clientId: string;
  /** The address that the member joined from. */
  readonly clientHost: string;
  /** How long the member may go without a heartbeat before it is removed. */
  readonly sessionTimeoutMs: number;
  /** How long the member may take to rejoin or to sync during a rebalance. */
  readonly rebalanceTimeoutMs: number;
  /** The protocols that the member supports, in its order of preference. */
  readonly protocols: readonly GroupProtocol[];
  /** The member's assignment: opaque bytes from the group leader. */
  readonly assignment: Uint8Array;
}

/** A stable or empty group, as a new coordinator restores it. */
export interface GroupSnapshot {
  /** The generation that the assignments belong to. */
  readonly generationId: number;
  /** The group's protocol type, such as `consumer`; empty if no member ever joined. */
  readonly protocolType: string;
  /** The selected protocol; null in an empty group. */
  readonly protocolName: string | null;
  /** The leader's member id; null in an empty group. */
  readonly leaderId: string | null;
  /** The members of the generation. */
  readonly members: readonly MemberSnapshot[];
}

/** A group's position in one partition. */
export interface CommittedOffset {
  /** The next offset to read. */
  readonly offset: number;
  /** The leader epoch as the client committed it; -1 if unknown. */
  readonly leaderEpoch: number;
  /** Arbitrary text that the client committed with the offset. */
  readonly metadata: string;
  /** Distinguishes the offset's stream from a deleted stream that had the same name. */
  readonly incarnation: string;
  /** The time of the commit, in milliseconds since the epoch. */
  readonly committedAtMs: number;
}

const FORMAT_VERSION = 1;

const SNAPSHOT = parseFields({
  generationId: "int32",
  protocolType: "string",
  protocolName: "string?",
  leaderId: "string?",
  members: [{
    memberId: "string",
    groupInstanceId: "string?",
    clientId: "string",
    clientHost: "string",
    sessionTimeoutMs: "int32",
    rebalanceTimeoutMs: "int32",
    protocols: [{ name: "string", metadata: "bytes" }],
    assignment: "bytes",
  }],
});

const OFFSET = parseFields({
  offset: "int64",
  leaderEpoch: "int32",
  metadata: "string",
  incarnation: "string",
  committedAtMs: "int64",
});

/** Encodes a snapshot for storage. */
export function encodeGroupSnapshot(snapshot: GroupSnapshot): Uint8Array {
  return encode(SNAPSHOT, snapshot);
}

/** Decodes a stored snapshot. Throws `KafkaError` if it is malformed or of an unknown version. */
export function decodeGroupSnapshot(bytes: Uint8Array): GroupSnapshot {
  return decode(SNAPSHOT, bytes) as GroupSnapshot;
}

/** Encodes a committed offset for storage. */
export function encodeCommittedOffset(committed: CommittedOffset): Uint8Array {
  return encode(OFFSET, committed);
}

/** Decodes a stored offset. Throws `KafkaError` if it is malformed or of an unknown version. */
export function decodeCommittedOffset(bytes: Uint8Array): CommittedOffset {
  return decode(OFFSET, bytes) as CommittedOffset;
}

function encode(fields: readonly Field[], value: object): Uint8Array {
  const writer = new MessageWriter(FORMAT_VERSION, true);
  writer.int16(FORMAT_VERSION);
  writer.structure(fields, value);
  return concatenate(writer.finish());
}

function decode(fields: readonly Field[], bytes: Uint8Array): unknown {
  const reader = new MessageReader(bytes, FORMAT_VERSION, true);
  const version = reader.int16();
  if (version === FORMAT_VERSION) return reader.structure(fields);
  throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `stored format ${version} is unknown`);
}
