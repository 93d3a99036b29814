// The envelope around a command: client id and sequence number for deduplication, the leader's
// clock, and the required compatibility level (spec/raft.md §8.2, §8.3, §9.5). Big-endian:
// version 1 | kind 1 | level 2 | member 4 | start 8 | born 8 | sequence 8 | done 8 | clock, ms 8
// | command

import { RaftError } from "../raft_error.ts";
import type { MemberId } from "../core/entry.ts";

const VERSION = 1;
/** Size in bytes of the header (envelope) that precedes each command in the log. */
export const ENVELOPE_BYTES = 48;
const CLOCK_AT = 40;

/** Identifies a client session of a proposing process; its commands are numbered from 1. */
export interface ClientId {
  readonly member: MemberId;
  /** Random id chosen when the session starts: 0 to 2^53 - 1. */
  readonly start: number;
  /** The member's applied index when the session started; all its commands come later. */
  readonly born: number;
}

/** A command with its replication metadata. */
export interface Envelope {
  /** `raise_level` raises the group's compatibility level to `level` and carries no command. */
  readonly kind: "command" | "raise_level";
  /** The compatibility level that a member must support to apply the command. */
  readonly level: number;
  readonly client: ClientId;
  readonly sequence: number;
  /** The client has all responses up to this sequence number, so the group may discard them. */
  readonly done: number;
  /** The leader's wall clock, in Unix milliseconds. */
  readonly nowMs: number;
  readonly command: Uint8Array;
}

/**
 * Encodes a command with its header. Throws `out_of_range` unless the numbers are non-negative safe
 * integers.
 */
export function sealEnvelope(envelope: Envelope): Uint8Array {
  const bytes = new Uint8Array(ENVELOPE_BYTES + envelope.command.length);
  const view = new DataView(bytes.buffer);
  view.setUint8(0, VERSION);
  view.setUint8(1, envelope.kind === "command" ? 0 : 1);
  view.setUint16(2, envelope.level);
  view.setUint32(4, envelope.client.member);
  writeNumber(view, 8, envelope.client.start);
  writeNumber(view, 16, envelope.client.born);
  writeNumber(view, 24, envelope.sequence);
  writeNumber(view, 32, envelope.done);
  writeNumber(view, CLOCK_AT, envelope.nowMs);
  bytes.set(envelope.command, ENVELOPE_BYTES);
  return bytes;
}

/** Copies an encoded command and sets its timestamp; throws `out_of_range` for one before 1970. */
export function stampEnvelope(sealed: Uint8Array, nowMs: number): Uint8Array {
  const bytes = sealed.slice();
  writeNumber(new DataView(bytes.buffer), CLOCK_AT, nowMs);
  return bytes;
}

/** Decodes a command (a view of `bytes`) and its header. Throws `corrupt` if malformed. */
export function openEnvelope(bytes: Uint8Array): Envelope {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes.length < ENVELOPE_BYTES || view.getUint8(0) !== VERSION || view.getUint8(1) > 1) {
    throw new RaftError("corrupt", "an entry holds no envelope that this build knows");
  }
  return {
    kind: view.getUint8(1) === 0 ? "command" : "raise_level",
    level: view.getUint16(2),
    client: {
      member: view.getUint32(4),
      start: readNumber(view, 8),
      born: readNumber(view, 16),
    },
    sequence: readNumber(view, 24),
    done: readNumber(view, 32),
    nowMs: readNumber(view, CLOCK_AT),
    command: bytes.subarray(ENVELOPE_BYTES),
  };
}

function writeNumber(view: DataView, at: number, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RaftError("out_of_range", `an envelope cannot hold ${value}`);
  }
  view.setBigUint64(at, BigInt(value));
}

function readNumber(view: DataView, at: number): number {
  const value = Number(view.getBigUint64(at));
  if (!Number.isSafeInteger(value)) {
    throw new RaftError("corrupt", "an envelope holds a number beyond 2^53");
  }
  return value;
}
