// Splits incoming bytes into frames. The reader owns the read buffer: read into `space`, report the
// result to `filled`, then take frames from `next`. Memory grows with the bytes received, never
// with a declared length; between frames only a read-ahead buffer is held.

import { read32 } from "./big_endian.ts";
import { DEFAULT_MAX_PAYLOAD_BYTES, HEADER_BYTES, MAGIC, VERSION } from "./frame.ts";
import type { Frame } from "./frame.ts";
import { WireError } from "./wire_error.ts";

/** Size limits of a `FrameReader`. */
export interface FrameReaderOptions {
  /**
   * Maximum payload size. A larger frame is rejected as soon as its header arrives. Default 16 MiB.
   */
  readonly maxPayloadBytes?: number;
  /** Initial and idle size of the buffer; default 2048. */
  readonly initialBufferBytes?: number;
  /** Size that the buffer may grow to when reads fill it; default 65536. */
  readonly maxBufferBytes?: number;
}

/** Consecutive small reads after which a grown buffer shrinks. */
const SMALL_READS = 16;
/** Below this size, pending bytes are always moved to the front, to maximize read space. */
const MOVED_BYTES = 32768;
/** Memory that may be allocated for a large frame before its bytes have arrived. */
const FREE_BYTES = 65536;

/** Splits a byte stream into frames. */
export class FrameReader {
  /** Maximum payload size of a frame. */
  maxPayloadBytes: number;
  readonly #initialBytes: number;
  readonly #maxBytes: number;
  #buffer: Uint8Array<ArrayBuffer>;
  /** Buffer size, stored separately because the buffer is detached during a read. */
  #capacity: number;
  /** Unread bytes lie from `#start` to `#end`. */
  #start = 0;
  #end = 0;
  /** Target size of the buffer when it holds no partial frame. */
  #wantedBytes: number;
  #smallReads = 0;
  /**
   * Total size of the latest consecutive large frames. The next large frame may allocate this much
   * before its bytes arrive.
   */
  #largeBytes = 0;

  /** Creates an empty reader. */
  constructor(options: FrameReaderOptions = {}) {
    this.maxPayloadBytes = options.maxPayloadBytes ?? DEFAULT_MAX_PAYLOAD_BYTES;
    this.#initialBytes = Math.max(HEADER_BYTES, options.initialBufferBytes ?? 2048);
    this.#maxBytes = Math.max(this.#initialBytes, options.maxBufferBytes ?? 65536);
    this.#wantedBytes = this.#initialBytes;
    this.#capacity = this.#initialBytes;
    this.#buffer = new Uint8Array(this.#capacity);
  }

  /** Bytes received but not yet returned as a frame; 0 at a frame boundary. */
  get pendingBytes(): number {
    return this.#end - this.#start;
  }

  /**
   * Whether fewer bytes than a header are pending, so that an end of stream here is clean
   * (spec/wire.md §2.3).
   */
  get inHeader(): boolean {
    return this.pendingBytes < HEADER_BYTES;
  }

  /** Bytes of memory held. */
  get bufferBytes(): number {
    return this.#capacity;
  }

  /** The buffer to read into, at least 1 byte. Invalidates all earlier payload views. */
  space(): Uint8Array<ArrayBuffer> {
    const pending = this.pendingBytes;
    const needed = this.#capacityFor(pending);
    if (needed !== this.#capacity) this.#move(needed);
    else if (this.#start > 0 && !this.#fitsInPlace(pending)) {
      if (pending > 0) this.#buffer.copyWithin(0, this.#start, this.#end);
      this.#start = 0;
      this.#end = pending;
    }
    return this.#buffer.subarray(this.#end);
  }

  /**
   * Reports a completed read. `view` must start where `space` pointed, possibly in a transferred
   * buffer.
   * @throws {RangeError} `view` lies anywhere else
   */
  filled(view: Uint8Array<ArrayBuffer>): void {
    const { buffer, byteOffset, length } = view;
    const capacity = this.#capacity - this.#end;
    if (byteOffset !== this.#end || length > capacity || buffer.byteLength !== this.#capacity) {
      throw new RangeError("a read returned a different buffer than it was given");
    }
    if (buffer !== this.#buffer.buffer) this.#buffer = new Uint8Array(buffer);
    this.#adapt(length, capacity);
    this.#end += length;
  }

  /**
   * The next complete frame; `null` if more bytes are needed. Its payload is a view, valid until
   * the next `space` call, or permanently after `keep`.
   * @throws {WireError} `invalid_magic`, `unsupported_version`, `too_large`
   */
  next(): Frame | null {
    const start = this.#start;
    const available = this.#end - start;
    if (available < HEADER_BYTES) return null;
    const length = this.#checkHeader(start);
    if (available < HEADER_BYTES + length) return null;
    const from = start + HEADER_BYTES;
    this.#start = from + length;
    this.#largeBytes = HEADER_BYTES + length > this.#maxBytes
      ? this.#largeBytes + HEADER_BYTES + length
      : 0;
    if ((HEADER_BYTES + length) * 4 > this.#wantedBytes) this.#smallReads = 0;
    if (HEADER_BYTES + length > this.#wantedBytes) this.#grow();
    const flags = (this.#buffer[start + 6]! << 8) | this.#buffer[start + 7]!;
    return { flags, payload: this.#buffer.subarray(from, this.#start) };
  }

  /** Makes the returned payload views permanent by moving the unread bytes to a new buffer. */
  keep(): void {
    this.#move(this.#capacityFor(this.pendingBytes));
  }

  /**
   * Copies `bytes` into the buffer, as an alternative to reading from a socket directly into
   * `space`. Take frames with `next` between calls.
   */
  push(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const space = this.space();
      const part = Math.min(space.length, bytes.length - at);
      space.set(bytes.subarray(at, at + part));
      this.filled(space.subarray(0, part));
      at += part;
    }
  }

  /** Size of the buffer for the next read with `pending` unread bytes in it. */
  #capacityFor(pending: number): number {
    if (pending < HEADER_BYTES) return this.#wantedBytes;
    const frame = HEADER_BYTES + this.#checkHeader(this.#start);
    // A complete frame may be pending while the consumer is paused; still leave space to read.
    if (frame <= pending) return Math.max(this.#wantedBytes, pending * 2);
    if (frame <= this.#wantedBytes) return this.#wantedBytes;
    // For consecutive large frames, leave space to read ahead, so that the next header arrives
    // while the large buffer is still allocated.
    const ahead = this.#largeBytes > 0 ? this.#maxBytes : 0;
    const bytes = Math.min(frame + ahead, Math.max(pending * 2, FREE_BYTES, this.#largeBytes));
    // Keep the current buffer until it is full; otherwise every read from a slow sender would cause
    // a copy.
    const held = this.#capacity;
    return held > pending && held >= FREE_BYTES && held <= bytes * 4 ? held : bytes;
  }

  /** Whether a large partial frame can be completed in place, which avoids moving it. */
  #fitsInPlace(pending: number): boolean {
    if (pending < MOVED_BYTES) return false;
    const frame = HEADER_BYTES + this.#checkHeader(this.#start);
    return frame > pending && this.#start + frame <= this.#capacity;
  }

  #move(bytes: number): void {
    const moved = new Uint8Array(bytes);
    const pending = this.pendingBytes;
    if (pending > 0) moved.set(this.#buffer.subarray(this.#start, this.#end));
    this.#buffer = moved;
    this.#capacity = bytes;
    this.#start = 0;
    this.#end = pending;
  }

  /**
   * Grows the buffer after a read that filled it and shrinks it after a series of small reads.
   * Reads within a frame do not count as small: Node delivers at most 16 KiB at a time.
   */
  #adapt(read: number, capacity: number): void {
    if (read === capacity) {
      this.#smallReads = 0;
      this.#grow();
    } else if (read * 4 <= this.#wantedBytes && this.#wantedBytes > this.#initialBytes) {
      if (this.pendingBytes > 0 || ++this.#smallReads < SMALL_READS) return;
      this.#smallReads = 0;
      this.#wantedBytes = Math.max(this.#initialBytes, this.#wantedBytes >> 2);
    } else this.#smallReads = 0;
  }

  #grow(): void {
    this.#wantedBytes = Math.min(this.#maxBytes, this.#wantedBytes * 4);
  }

  #checkHeader(at: number): number {
    const buffer = this.#buffer;
    if (read32(buffer, at) !== MAGIC) throw new WireError("invalid_magic", "not a Felix frame");
    const version = (buffer[at + 4]! << 8) | buffer[at + 5]!;
    if (version !== VERSION) {
      throw new WireError("unsupported_version", `protocol version ${version}`);
    }
    const length = read32(buffer, at + 8);
    if (length > this.maxPayloadBytes) {
      const message = `a payload of ${length} bytes is above the cap of ${this.maxPayloadBytes}`;
      throw new WireError("too_large", message);
    }
    return length;
  }
}
