// WebSocket frames (RFC 6455 §5) around QMux records: one binary message is one record without its
// size (spec/wire.md §1.11). A length is checked before its payload is read, and only the latest
// ping is answered, so memory use is one record whatever the peer sends.

import { MAX_RECORD_BYTES } from "../qmux/frames.ts";
import { RecordReader } from "../qmux/record_reader.ts";

const OPCODE = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const;
const STATUS = { normal: 1000, protocolError: 1002, unsupportedData: 1003, tooBig: 1009 } as const;
const FINAL = 0x80;
const MASKED = 0x80;
const MAX_CONTROL_BYTES = 125;
const MAX_HEADER_BYTES = 14;
const MASK_BYTES = 4;
/** Length of the QMux size prefix that is put in front of a received message. */
const PREFIX_BYTES = 2;

/** Receives the records decoded from WebSocket frames. */
export interface RecordSink {
  /** Takes a size-prefixed record, valid only during the call. */
  receive(record: Uint8Array): void;
  /** The peer has closed the WebSocket or violated RFC 6455. */
  lose(reason: string): void;
}

/** The frame layer of one end of a WebSocket. */
export class WebSocketFraming {
  readonly #isClient: boolean;
  readonly #header = new Uint8Array(MAX_HEADER_BYTES);
  readonly #message = new Uint8Array(PREFIX_BYTES + MAX_RECORD_BYTES);
  readonly #control = new Uint8Array(MAX_CONTROL_BYTES);
  #headerBytes = 0;
  /** The buffer for the current frame's payload; `null` while its header is being read. */
  #payload: Uint8Array | null = null;
  #payloadBytes = 0;
  /** Length of the current message's fragments so far; `null` between messages. */
  #messageBytes: number | null = null;
  #pong: Uint8Array | null = null;
  #closeStatus: number | null = null;

  constructor(role: "client" | "server") {
    this.#isClient = role === "client";
  }

  get owesPong(): boolean {
    return this.#pong !== null;
  }

  /** Whether the input has ended in a way that must be answered with a Close frame. */
  get owesClose(): boolean {
    return this.#closeStatus !== null;
  }

  /** Decodes bytes from the socket, which may split frames anywhere. */
  decode(bytes: Uint8Array, sink: RecordSink): void {
    for (let at = 0; at < bytes.length && this.#closeStatus === null;) {
      if (this.#payload === null) {
        this.#header[this.#headerBytes++] = bytes[at++]!;
        if (this.#headerBytes === headerLength(this.#header)) this.#beginFrame(sink);
      } else {
        const part = bytes.subarray(at, at + this.#payload.length - this.#payloadBytes);
        this.#payload.set(part, this.#payloadBytes);
        this.#payloadBytes += part.length;
        at += part.length;
      }
      if (this.#payload?.length === this.#payloadBytes) this.#endFrame(this.#payload, sink);
    }
  }

  /**
   * Encodes size-prefixed records and any pending pong as WebSocket frames. With `isLast`, appends
   * a Close frame.
   */
  encode(records: Uint8Array, isLast: boolean): Uint8Array {
    const frames: [opcode: number, payload: Uint8Array][] = [];
    if (this.#pong !== null) frames.push([OPCODE.pong, this.#pong]);
    this.#pong = null;
    new RecordReader((record) => frames.push([OPCODE.binary, record])).push(records);
    const status = this.#closeStatus ?? STATUS.normal;
    if (isLast) frames.push([OPCODE.close, Uint8Array.of(status >> 8, status)]);
    const output = new Uint8Array(
      frames.reduce((sum, [, payload]) => sum + MAX_HEADER_BYTES + payload.length, 0),
    );
    let at = 0;
    for (const [opcode, payload] of frames) at = this.#putFrame(output, at, opcode, payload);
    return output.subarray(0, at);
  }

  #putFrame(output: Uint8Array, at: number, opcode: number, payload: Uint8Array): number {
    const { length } = payload;
    output[at++] = FINAL | opcode;
    output[at++] = (this.#isClient ? MASKED : 0) | Math.min(length, 126);
    if (length >= 126) {
      output[at++] = length >> 8;
      output[at++] = length;
    }
    const start = this.#isClient ? at + MASK_BYTES : at;
    output.set(payload, start);
    if (this.#isClient) {
      const mask = crypto.getRandomValues(new Uint8Array(MASK_BYTES));
      output.set(mask, at);
      applyMask(output.subarray(start, start + length), mask);
    }
    return start + length;
  }

  #beginFrame(sink: RecordSink): void {
    const header = this.#header;
    const opcode = header[0]! & 0x7f; // includes the reserved bits: setting one is invalid
    const length = payloadLength(header);
    const violate = (status: number, what: string): void =>
      this.#close(status, `WebSocket protocol violation: ${what}`, sink);
    if ((header[1]! >= MASKED) === this.#isClient) {
      return violate(STATUS.protocolError, "clients must mask frames, and servers must not");
    }
    if (opcode === OPCODE.text) return violate(STATUS.unsupportedData, "text message");
    if (opcode >= OPCODE.close && opcode <= OPCODE.pong) {
      if (header[0]! < FINAL || length > MAX_CONTROL_BYTES) {
        return violate(STATUS.protocolError, "fragmented or oversized control frame");
      }
      this.#payload = this.#control.subarray(0, length);
      return;
    }
    if (opcode !== (this.#messageBytes === null ? OPCODE.binary : OPCODE.continuation)) {
      return violate(STATUS.protocolError, "unexpected opcode");
    }
    const start = this.#messageBytes ?? 0;
    if (start + length > MAX_RECORD_BYTES) return violate(STATUS.tooBig, "oversized message");
    this.#messageBytes = start + length;
    this.#payload = this.#message.subarray(PREFIX_BYTES + start, PREFIX_BYTES + start + length);
  }

  #endFrame(payload: Uint8Array, sink: RecordSink): void {
    if (!this.#isClient) applyMask(payload, this.#header.subarray(this.#headerBytes - MASK_BYTES));
    this.#payload = null;
    this.#headerBytes = this.#payloadBytes = 0;
    const opcode = this.#header[0]! & 0x7f;
    if (opcode === OPCODE.close) this.#close(STATUS.normal, "the peer closed the WebSocket", sink);
    else if (opcode === OPCODE.ping) this.#pong = payload.slice();
    else if (opcode !== OPCODE.pong && this.#header[0]! >= FINAL) {
      const size = this.#messageBytes!;
      this.#messageBytes = null;
      this.#message[0] = 0x40 | size >> 8;
      this.#message[1] = size;
      if (size > 0) sink.receive(this.#message.subarray(0, PREFIX_BYTES + size));
    }
  }

  #close(status: number, reason: string, sink: RecordSink): void {
    this.#closeStatus = status;
    sink.lose(reason);
  }
}

/**
 * Length of the WebSocket frame header that `header` begins. Never below 2, so it is safe to call
 * when only the first byte has arrived.
 */
function headerLength(header: Uint8Array): number {
  return 2 + extendedLengthBytes(header) + (header[1]! >= MASKED ? MASK_BYTES : 0);
}

function extendedLengthBytes(header: Uint8Array): number {
  const length = header[1]! & 0x7f;
  return length === 127 ? 8 : length === 126 ? 2 : 0;
}

function payloadLength(header: Uint8Array): number {
  const count = extendedLengthBytes(header);
  if (count === 0) return header[1]! & 0x7f;
  return header.subarray(2, 2 + count).reduce((length, byte) => length * 256 + byte, 0);
}

function applyMask(bytes: Uint8Array, mask: Uint8Array): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const word = mask[0]! | mask[1]! << 8 | mask[2]! << 16 | mask[3]! << 24;
  let at = 0;
  for (; at + 4 <= bytes.length; at += 4) view.setInt32(at, view.getInt32(at, true) ^ word, true);
  for (; at < bytes.length; at++) bytes[at]! ^= mask[at & 3]!;
}
