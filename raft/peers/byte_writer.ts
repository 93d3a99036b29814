// Writes big-endian fields in sequence into a growing buffer.

import { setU64 } from "@felix/storage";

const FIRST_BYTES = 4096;

/** A growable write buffer; `take` returns its contents. */
export class ByteWriter {
  #bytes = new Uint8Array(FIRST_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  /** Bytes written since the last `take`. */
  get length(): number {
    return this.#length;
  }

  u8(value: number): void {
    const at = this.#reserve(1);
    this.#view.setUint8(at, value);
  }

  u16(value: number): void {
    const at = this.#reserve(2);
    this.#view.setUint16(at, value);
  }

  u32(value: number): void {
    const at = this.#reserve(4);
    this.#view.setUint32(at, value);
  }

  /** Writes a safe integer as eight bytes. */
  u64(value: number): void {
    const at = this.#reserve(8);
    setU64(this.#view, at, value);
  }

  /** Writes bytes without a length prefix. */
  raw(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
  }

  /** Writes length-prefixed bytes. */
  sized(bytes: Uint8Array): void {
    this.u32(bytes.length);
    this.raw(bytes);
  }

  /** Sets the 4-byte length reserved at `at` to the number of bytes after `at + headBytes`. */
  closeLength(at: number, headBytes: number): void {
    this.#view.setUint32(at, this.#length - at - headBytes);
  }

  /** Returns a copy of the written bytes and resets the writer. */
  take(): Uint8Array {
    const bytes = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    if (this.#bytes.length > 1024 * 1024) this.#grow(FIRST_BYTES);
    return bytes;
  }

  /** Reserves `size` bytes and returns their offset; may replace the buffer and its view. */
  #reserve(size: number): number {
    const at = this.#length;
    this.#length += size;
    if (this.#length > this.#bytes.length) {
      this.#grow(Math.max(this.#length, 2 * this.#bytes.length));
    }
    return at;
  }

  #grow(size: number): void {
    const old = this.#bytes;
    this.#bytes = new Uint8Array(size);
    this.#bytes.set(old.subarray(0, Math.min(old.length, size)));
    this.#view = new DataView(this.#bytes.buffer);
  }
}
