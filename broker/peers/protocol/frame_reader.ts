// Splits a stream into frames (spec/replication.md §2) and owns the read buffers. Memory of a
// returned frame is never reused, so a body stays valid while it is referenced. Allocation follows
// the bytes received, not the declared length.

import { HEADER_BYTES, MAGIC, MAX_BODY_BYTES, VERSION } from "./kinds.ts";
import type { RawFrame } from "./frames.ts";
import { ProtocolError } from "./protocol_error.ts";

/** Default buffer size. */
const SMALL_BYTES = 16 * 1024;
/** Minimum buffer space for a read. */
const MIN_READ_BYTES = 2048;
/** Maximum bytes allocated for a frame based only on its declared length. */
const TRUSTED_BYTES = 64 * 1024;

/** Reads frames off one stream. */
export class PeerFrameReader {
  readonly #readsInPlace: boolean;
  #maxBodyBytes: number;
  #buffer: Uint8Array<ArrayBuffer> = new Uint8Array(SMALL_BYTES);
  /** Unparsed bytes lie between `#start` and `#end`. */
  #start = 0;
  #end = 0;
  /** Whether returned frames still reference the buffer, so that a read must not detach it. */
  #isShared = false;
  /** Largest complete frame so far; later frames may preallocate this much. */
  #largest = TRUSTED_BYTES;

  /**
   * Refuses bodies above `maxBodyBytes`. Set `readsInPlace` if reads never transfer (detach) their
   * buffer, so that the rest of a buffer can be filled while returned frames still reference it.
   */
  constructor(maxBodyBytes: number = MAX_BODY_BYTES, readsInPlace = false) {
    this.#readsInPlace = readsInPlace;
    this.#maxBodyBytes = maxBodyBytes;
  }

  /** Raises the body size limit to the protocol maximum. */
  allowAll(): void {
    this.#maxBodyBytes = MAX_BODY_BYTES;
  }

  /** Returns the buffer for the next read, at least one byte long. */
  space(): Uint8Array<ArrayBuffer> {
    const pending = this.#end - this.#start;
    const wanted = this.#wanted(pending);
    if (this.#isShared || this.#buffer.length - this.#start < wanted) {
      const next = new Uint8Array(Math.max(SMALL_BYTES, wanted));
      next.set(this.#buffer.subarray(this.#start, this.#end));
      this.#buffer = next;
      this.#start = 0;
      this.#end = pending;
      this.#isShared = false;
    }
    return this.#buffer.subarray(this.#end);
  }

  /** Records the bytes read into `space()`; `view` may be backed by a transferred buffer. */
  filled(view: Uint8Array<ArrayBuffer>): void {
    if (view.buffer !== this.#buffer.buffer) this.#buffer = new Uint8Array(view.buffer);
    this.#end += view.length;
  }

  /**
   * The next whole frame; `null` when more has to be read first.
   * @throws {ProtocolError} `not_a_frame`, `too_large`
   */
  next(): RawFrame | null {
    const pending = this.#end - this.#start;
    if (pending < HEADER_BYTES) return null;
    const bytes = this.#frameBytes();
    if (pending < bytes) return null;
    const at = this.#start;
    this.#start += bytes;
    this.#isShared = !this.#readsInPlace;
    this.#largest = Math.max(this.#largest, bytes);
    return {
      kind: (this.#buffer[at + 6]! << 8) | this.#buffer[at + 7]!,
      body: this.#buffer.subarray(at + HEADER_BYTES, this.#start),
    };
  }

  /** The buffer size needed for the `pending` unparsed bytes plus the next read. */
  #wanted(pending: number): number {
    if (pending < HEADER_BYTES) return MIN_READ_BYTES;
    const bytes = this.#frameBytes();
    // Even with complete frames pending, the next read needs at least one free byte.
    return Math.max(pending + 1, Math.min(bytes, Math.max(this.#largest, pending * 2)));
  }

  /** Size of the frame at `#start`, whose header must be complete. */
  #frameBytes(): number {
    const view = new DataView(this.#buffer.buffer, this.#start, HEADER_BYTES);
    if (view.getUint32(0) !== MAGIC || view.getUint16(4) !== VERSION) {
      throw new ProtocolError("not_a_frame", "wrong magic number or peer protocol version");
    }
    const bytes = view.getUint32(8);
    if (bytes > this.#maxBodyBytes) {
      throw new ProtocolError("too_large", `a frame body of ${bytes} bytes is too large`);
    }
    return HEADER_BYTES + bytes;
  }
}
