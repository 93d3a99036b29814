// Encodes and decodes frames: a message, its correlation id, and an optional envelope with the
// incarnation of the target stream or cache (spec/replication.md §2, §3.3). A failed encode leaves
// the output unchanged.

import type { ByteWriter } from "@felix/wire";
import { BodyReader } from "./body_reader.ts";
import type { BodyCodec } from "./body_writer.ts";
import { REPLICATION } from "./replication.ts";
import type { ReplicationMessage } from "./replication.ts";
import { FORWARDS } from "./forwards.ts";
import type { Forward } from "./forwards.ts";
import { INTRODUCTIONS } from "./introductions.ts";
import type { Introduction } from "./introductions.ts";
import { ENVELOPE_BYTES, HEADER_BYTES, Kind, MAGIC, MAX_BODY_BYTES, VERSION } from "./kinds.ts";
import type { ErrorName } from "./kinds.ts";
import { malformed, ProtocolError } from "./protocol_error.ts";
import { RECORDS } from "./records.ts";
import type { ReplicateRecords } from "./records.ts";

/** Any inter-broker message. */
export type PeerMessage = Introduction | Forward | ReplicationMessage | ReplicateRecords;

export interface PeerFrame {
  /** Chosen by the sender of a request and echoed in its response. */
  readonly correlation: number;
  /** Incarnation of the target stream or cache; `null` if unspecified. */
  readonly incarnation: number | null;
  readonly message: PeerMessage;
}

/** A frame whose body has not been decoded. */
export interface RawFrame {
  readonly kind: number;
  /** The frame's body, as a view of the read buffer. */
  readonly body: Uint8Array;
}

const CODECS: ReadonlyMap<number, BodyCodec<PeerMessage>> = new Map<
  number,
  BodyCodec<PeerMessage>
>([...INTRODUCTIONS, ...FORWARDS, ...REPLICATION, ...RECORDS]);

const REPLICATION_KINDS: ReadonlySet<number> = new Set(
  [...REPLICATION, ...RECORDS].map(([kind]) => kind),
);
const CACHE_KINDS: ReadonlySet<number> = new Set([
  Kind.forwardCacheOp,
  Kind.authorizedForwardCacheOp,
  Kind.conditionalForwardCacheOp,
]);

/** Whether `decodeFrame` can read frames of this kind. */
export function isKnownKind(kind: number): boolean {
  return kind === Kind.incarnated || CODECS.has(kind);
}

/**
 * Appends a frame. Pass `incarnation` only for requests that have a `shard`.
 * @throws {ProtocolError} `not_sendable`
 */
export function encodeFrame(
  out: ByteWriter,
  correlation: number,
  message: PeerMessage,
  incarnation: number | null = null,
): void {
  const start = out.length;
  out.u32(MAGIC);
  out.u16(VERSION);
  out.u16(incarnation === null ? message.kind : Kind.incarnated);
  out.u32(0);
  if (incarnation !== null) {
    out.u64n(correlation);
    out.u64n(incarnation);
    out.u16(message.kind);
  }
  out.u64n(correlation);
  try {
    CODECS.get(message.kind)!.write(out, message);
    const bytes = out.length - start - HEADER_BYTES;
    if (bytes > MAX_BODY_BYTES) {
      throw new ProtocolError("not_sendable", `a frame body of ${bytes} bytes is too large`);
    }
    out.u32At(start + 8, bytes);
  } catch (error) {
    out.length = start;
    throw error;
  }
}

/**
 * Reads a frame of a known kind.
 * @throws {ProtocolError} `malformed`, `checksum`
 */
export function decodeFrame({ kind, body }: RawFrame): PeerFrame {
  const fields = new BodyReader(body);
  const correlation = fields.u64();
  let incarnation: number | null = null;
  let inner = kind;
  if (kind === Kind.incarnated) {
    incarnation = fields.u64();
    inner = fields.u16();
    if (fields.u64() !== correlation) {
      throw malformed("the envelope's correlation id does not match");
    }
  }
  const codec = CODECS.get(inner);
  if (codec === undefined) throw malformed(`message kind ${inner} is not allowed in an envelope`);
  const message = codec.read(fields, inner);
  fields.end();
  if (incarnation !== null && !("shard" in message)) {
    throw malformed(`message kind ${inner} is not allowed in an envelope`);
  }
  return { correlation, incarnation, message };
}

/** The correlation id of a possibly malformed request; `null` if it cannot be read. */
export function correlationOf({ body }: RawFrame): number | null {
  if (body.length < 8) return null;
  try {
    return new BodyReader(body).u64();
  } catch {
    return null;
  }
}

/** The error response that matches the kind of a possibly malformed request (§3.2). */
export function refusalOf({ kind, body }: RawFrame, code: ErrorName, detail: string): PeerMessage {
  const isWrapped = kind === Kind.incarnated && body.length >= ENVELOPE_BYTES;
  const inner = isWrapped ? (body[ENVELOPE_BYTES - 2]! << 8) | body[ENVELOPE_BYTES - 1]! : kind;
  if (CACHE_KINDS.has(inner)) return { kind: Kind.forwardCacheError, code, detail };
  return REPLICATION_KINDS.has(inner)
    ? { kind: Kind.replicateError, code, expected: 0, detail }
    : { kind: Kind.forwardPublishError, code, detail };
}
