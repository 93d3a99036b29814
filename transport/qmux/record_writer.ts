// Encodes outgoing QMux frames, one per record, into one buffer for the next socket write. Two
// buffers alternate, so a busy connection allocates none. An idle one passes its large buffers on.

import { FRAME, MAX_RECORD_BYTES, PARAMETER, STREAM_FLAG } from "./frames.ts";
import type { TransportParameters } from "./frames.ts";

/** Upper bound for a size prefix and the integer fields of a frame. */
const HEADER_BYTES = 32;
const EMPTY: Uint8Array = new Uint8Array(0);
/** The largest buffer that an idle connection keeps. No budget counts these buffers. */
const KEPT_BYTES = 256 * 1024;
const MAX_UNUSED = 4;
/** Large buffers for the next connection that needs one. */
const unused: Uint8Array[] = [];

/** Maximum bytes of stream data in one frame. */
export const MAX_DATA_BYTES = MAX_RECORD_BYTES - HEADER_BYTES;

/** Collects size-prefixed records. */
export class RecordWriter {
  #buffer = EMPTY;
  #spare = EMPTY;
  #length = 0;

  /** Bytes collected since the last `take`. */
  get length(): number {
    return this.#length;
  }

  /** Adds a frame of up to four integers, the first of them its type, followed by `tail`. */
  frame(fields: readonly (number | bigint)[], tail: Uint8Array = EMPTY): void {
    const start = this.#length;
    this.#reserve(start + HEADER_BYTES + tail.length);
    const buffer = this.#buffer;
    let at = start + 2;
    for (const field of fields) at = putVarint(buffer, at, field);
    buffer.set(tail, at);
    this.#length = at + tail.length;
    const size = this.#length - start - 2;
    buffer[start] = 0x40 | size >> 8;
    buffer[start + 1] = size;
  }

  /** Adds a STREAM frame. */
  stream(id: number, offset: number, data: Uint8Array, fin: boolean): void {
    const flags = STREAM_FLAG.offset | STREAM_FLAG.length | (fin ? STREAM_FLAG.fin : 0);
    this.frame([FRAME.stream | flags, id, offset, data.length], data);
  }

  /** Adds a QX_TRANSPORT_PARAMETERS frame. */
  parameters(parameters: TransportParameters): void {
    const entries = Object.entries(PARAMETER);
    const body = new Uint8Array(entries.length * 10);
    let at = 0;
    for (const [name, id] of entries) {
      const end = putVarint(body, at + 2, parameters[name as keyof TransportParameters]);
      body.set([id, end - at - 2], at);
      at = end;
    }
    this.frame([FRAME.parameters, at], body.subarray(0, at));
  }

  /** The collected records; valid until the next `take`. */
  take(): Uint8Array {
    const records = this.#buffer.subarray(0, this.#length);
    [this.#buffer, this.#spare] = [this.#spare, this.#buffer];
    this.#length = 0;
    return records;
  }

  /** Gives up large buffers. Other connections may overwrite the bytes of the last `take`. */
  release(): void {
    this.#spare = keptOf(this.#spare);
    if (this.#length === 0) this.#buffer = keptOf(this.#buffer);
  }

  /** Frees unused memory. */
  shrink(): void {
    this.#spare = EMPTY;
    if (this.#length === 0) this.#buffer = EMPTY;
  }

  #reserve(capacity: number): void {
    if (capacity <= this.#buffer.length) return;
    let grown = unused.pop() ?? EMPTY;
    if (grown.length < capacity) grown = new Uint8Array(Math.max(256, 2 * capacity));
    grown.set(this.#buffer.subarray(0, this.#length));
    this.#buffer = grown;
  }
}

/** Returns a small buffer. Leaves a large one to other connections, and returns an empty one. */
function keptOf(buffer: Uint8Array): Uint8Array {
  if (buffer.length <= KEPT_BYTES) return buffer;
  if (unused.length < MAX_UNUSED) unused.push(buffer);
  return EMPTY;
}

/** Writes a variable-length integer and returns the position after it. */
function putVarint(into: Uint8Array, at: number, value: number | bigint): number {
  let rest = Number(value);
  const sizeBits = rest < 2 ** 6 ? 0 : rest < 2 ** 14 ? 1 : rest < 2 ** 30 ? 2 : 3;
  const end = at + (1 << sizeBits);
  if (typeof value === "bigint" && sizeBits === 3) {
    new DataView(into.buffer, into.byteOffset).setBigUint64(at, value);
  } else {
    for (let index = end - 1; index >= at; index--) {
      into[index] = rest;
      rest = Math.floor(rest / 256);
    }
  }
  into[at] = into[at]! & 0x3f | sizeBits << 6;
  return end;
}
