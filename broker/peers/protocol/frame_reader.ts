// Cuts what a stream brings into frames (spec/replication.md §2). It owns the memory that reads go
// into. Rules: what was handed out is never read into again, so a body lives as long as it is held;
// memory follows the bytes that arrived, not a length that was declared.

import { HEADER_BYTES, MAGIC, MAX_BODY_BYTES, VERSION } from "./kinds.ts";
import type { RawFrame } from "./frames.ts";
import { ProtocolError } from "./protocol_error.ts";

/** Memory for frames that fit into it. */
const SMALL_BYTES = 16 * 1024;
/** Less room than this is not worth a read. */
const MIN_READ_BYTES = 2048;
/** What a frame may take with nothing yet to show for it. */
const TRUSTED_BYTES = 64 * 1024;

/** Reads frames off one stream. */
export class PeerFrameReader {
  readonly #readsInPlace: boolean;
  #maxBodyBytes: number;
  #buffer: Uint8Array<ArrayBuffer> = new Uint8Array(SMALL_BYTES);
  /** What has not been cut yet lies from `#start` to `#end`. */
  #start = 0;
  #end = 0;
  /** Whether views of the buffer are out that a read would detach. */
  #isShared = false;
  /** Largest frame that came whole: the next one may take as much at once. */
  #largest = TRUSTED_BYTES;

  /**
   * Refuses bodies above `maxBodyBytes`. `readsInPlace`: no read transfers its buffer, so the rest
   * of one can be filled while bodies in it are held.
   */
  constructor(maxBodyBytes: number = MAX_BODY_BYTES, readsInPlace = false) {
    this.#readsInPlace = readsInPlace;
    this.#maxBodyBytes = maxBodyBytes;
  }

  /** Reads bodies of every size from now on. */
  allowAll(): void {
    this.#maxBodyBytes = MAX_BODY_BYTES;
  }

  /** Room for the next read, one byte at least. */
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

  /** Says what a read brought into the room that `space` gave, perhaps in transferred memory. */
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

  /** Bytes from `#start` on that the buffer should have room for. */
  #wanted(pending: number): number {
    if (pending < HEADER_BYTES) return MIN_READ_BYTES;
    const bytes = this.#frameBytes();
    // Where frames wait to be cut, the next read still needs a byte to go to.
    return Math.max(pending + 1, Math.min(bytes, Math.max(this.#largest, pending * 2)));
  }

  /** Size of the frame that begins at `#start`, whose header is there. */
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
