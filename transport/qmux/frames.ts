// QMux frames (draft-ietf-quic-qmux-02, spec/wire.md §1.10): their types, and the parser of one
// record. Malformed input throws `ProtocolViolation` and nothing else.

/** Largest record in bytes, without its size prefix. */
export const MAX_RECORD_BYTES = 16_382;

/** Frame type codes. The QMux-specific codes exceed 2^53, so they are bigints. */
export const FRAME = {
  padding: 0x00,
  resetStream: 0x04,
  stopSending: 0x05,
  stream: 0x08,
  maxData: 0x10,
  maxStreamData: 0x11,
  maxBidirectional: 0x12,
  maxUnidirectional: 0x13,
  dataBlocked: 0x14,
  streamDataBlocked: 0x15,
  bidirectionalBlocked: 0x16,
  unidirectionalBlocked: 0x17,
  transportClose: 0x1c,
  applicationClose: 0x1d,
  parameters: 0x3f5153300d0a0d0an,
  ping: 0x348c67529ef8c7bdn,
  pong: 0x348c67529ef8c7ben,
} as const;

/** Flags in the type of a STREAM frame. */
export const STREAM_FLAG = { fin: 1, length: 2, offset: 4 } as const;

/** Transport error codes (RFC 9000 §20.1). */
export const VIOLATION = {
  flowControl: 0x03,
  streamLimit: 0x04,
  streamState: 0x05,
  finalSize: 0x06,
  encoding: 0x07,
  parameter: 0x08,
  protocol: 0x0a,
} as const;

/** The peer broke the protocol; the connection closes with `code`. */
export class ProtocolViolation extends Error {
  constructor(readonly code: number, message: string) {
    super(message);
  }
}

/** Ids of the transport parameters. "Local" streams are those that the announcing side opens. */
export const PARAMETER = {
  idleTimeoutMs: 0x01,
  connectionWindowBytes: 0x04,
  localWindowBytes: 0x05,
  remoteWindowBytes: 0x06,
  unidirectionalWindowBytes: 0x07,
  bidirectionalStreams: 0x08,
  unidirectionalStreams: 0x09,
} as const;
const MAX_RECORD_SIZE_ID = 0x0571c59429cd0845n;

/** The limits that one side announces; an absent one is 0. */
export type TransportParameters = Record<keyof typeof PARAMETER, number>;

/** A frame that needs handling. `data` is a view of the record. */
export type Frame =
  | { kind: "stream"; id: number; offset: number; data: Uint8Array; fin: boolean }
  | { kind: "reset"; id: number; code: number; finalSize: number }
  | { kind: "stop"; id: number; code: number }
  | { kind: "maxData"; limit: number }
  | { kind: "maxStreamData" | "streamBlocked"; id: number; limit: number }
  | { kind: "maxStreams"; isUnidirectional: boolean; limit: number }
  | { kind: "close"; isApplication: boolean; code: number; reason: string }
  | { kind: "parameters"; parameters: TransportParameters }
  | { kind: "ping" | "pong"; sequence: bigint };

/** The variable-length integer at `at` (RFC 9000 §16), rounded above 2^53. */
export function varintAt(bytes: Uint8Array, at: number): number {
  const end = at + varintLength(bytes[at]!);
  let value = bytes[at]! & 0x3f;
  while (++at < end) value = value * 256 + bytes[at]!;
  return value;
}

/** Length of the variable-length integer that starts with `firstByte`. */
export function varintLength(firstByte: number): number {
  return 1 << (firstByte >> 6);
}

class Cursor {
  #at = 0;
  constructor(readonly source: Uint8Array) {}

  get remaining(): number {
    return this.source.length - this.#at;
  }

  /**
   * Reads a varint. Rounding above 2^53 is harmless: sizes, limits and stream ids never get there.
   */
  number(): number {
    return varintAt(this.source, this.#skip(varintLength(this.source[this.#at] ?? 0)));
  }

  /** Reads a varint exactly, as a `bigint` if a `number` would be rounded. */
  exact(): number | bigint {
    const value = this.number();
    if (Number.isSafeInteger(value)) return value;
    const view = new DataView(this.source.buffer, this.source.byteOffset + this.#at - 8);
    return BigInt.asUintN(62, view.getBigUint64(0));
  }

  bytes(length: number): Uint8Array {
    return this.source.subarray(this.#skip(length), this.#at);
  }

  #skip(length: number): number {
    if (length > this.remaining) throw new ProtocolViolation(VIOLATION.encoding, "truncated frame");
    this.#at += length;
    return this.#at - length;
  }
}

/** The frames of a record, without padding and the BLOCKED frames of the connection. */
export function parseRecord(record: Uint8Array): Frame[] {
  const cursor = new Cursor(record);
  const frames: Frame[] = [];
  while (cursor.remaining > 0) {
    const frame = parseFrame(cursor);
    if (frame !== null) frames.push(frame);
  }
  return frames;
}

function parseFrame(from: Cursor): Frame | null {
  const type = from.exact();
  if (typeof type === "number" && type >= FRAME.stream && type < FRAME.maxData) {
    const id = from.number();
    const offset = type & STREAM_FLAG.offset ? from.number() : 0;
    const data = from.bytes(type & STREAM_FLAG.length ? from.number() : from.remaining);
    return { kind: "stream", id, offset, data, fin: (type & STREAM_FLAG.fin) !== 0 };
  }
  switch (type) {
    case FRAME.padding:
      return null;
    case FRAME.resetStream:
      return { kind: "reset", id: from.number(), code: from.number(), finalSize: from.number() };
    case FRAME.stopSending:
      return { kind: "stop", id: from.number(), code: from.number() };
    case FRAME.maxData:
      return { kind: "maxData", limit: from.number() };
    case FRAME.maxStreamData:
      return { kind: "maxStreamData", id: from.number(), limit: from.number() };
    case FRAME.maxBidirectional:
      return { kind: "maxStreams", isUnidirectional: false, limit: from.number() };
    case FRAME.maxUnidirectional:
      return { kind: "maxStreams", isUnidirectional: true, limit: from.number() };
    case FRAME.streamDataBlocked:
      return { kind: "streamBlocked", id: from.number(), limit: from.number() };
    case FRAME.dataBlocked:
    case FRAME.bidirectionalBlocked:
    case FRAME.unidirectionalBlocked:
      from.number();
      return null;
    case FRAME.transportClose:
    case FRAME.applicationClose: {
      const isApplication = type === FRAME.applicationClose;
      const code = from.number();
      if (!isApplication) from.number(); // type of the offending frame
      const reason = new TextDecoder().decode(from.bytes(from.number()));
      return { kind: "close", isApplication, code, reason };
    }
    case FRAME.parameters:
      return { kind: "parameters", parameters: parseParameters(from.bytes(from.number())) };
    case FRAME.ping:
    case FRAME.pong:
      return { kind: type === FRAME.ping ? "ping" : "pong", sequence: BigInt(from.exact()) };
    default:
      throw new ProtocolViolation(VIOLATION.encoding, `unknown frame type 0x${type.toString(16)}`);
  }
}

function parseParameters(bytes: Uint8Array): TransportParameters {
  const invalid = (id: number | bigint) =>
    new ProtocolViolation(VIOLATION.parameter, `invalid transport parameter 0x${id.toString(16)}`);
  const values = new Map<number | bigint, Uint8Array>();
  for (const from = new Cursor(bytes); from.remaining > 0;) {
    const id = from.exact();
    const isQuicOnly = id === 0x00 || id === 0x02 || id === 0x03 || (id >= 0x0a && id <= 0x10);
    if (isQuicOnly || values.has(id)) throw invalid(id);
    values.set(id, from.bytes(from.number()));
  }
  const integer = (id: number | bigint, minimum = 0): number => {
    const value = values.get(id);
    if (value === undefined) return minimum;
    const isInteger = value.length === varintLength(value[0] ?? 0);
    if (!isInteger || varintAt(value, 0) < minimum) throw invalid(id);
    return varintAt(value, 0);
  };
  integer(MAX_RECORD_SIZE_ID, MAX_RECORD_BYTES);
  const entries = Object.entries(PARAMETER).map(([name, id]) => [name, integer(id)]);
  return Object.fromEntries(entries);
}
