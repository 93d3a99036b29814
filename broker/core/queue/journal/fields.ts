// Reads and writes big-endian fields in sequence, for job headers and the journal's job entries.

import { decodeUtf8 } from "@felix/storage";
import { transientBytes } from "../../slab.ts";

const encoder = new TextEncoder();

/** Writes fields into a short-lived buffer of `maxBytes`, which the caller must not retain. */
export class FieldWriter {
  readonly #buffer: Uint8Array;
  #at = 0;

  constructor(maxBytes: number) {
    this.#buffer = transientBytes(maxBytes);
  }

  get written(): Uint8Array {
    return this.#at === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#at);
  }

  uint(width: 1 | 2 | 4 | 6, value: number): this {
    if (width === 6) return this.uint(2, Math.floor(value / 2 ** 32)).uint(4, value >>> 0);
    for (let shift = 8 * width - 8; shift >= 0; shift -= 8) {
      this.#buffer[this.#at++] = value >>> shift;
    }
    return this;
  }

  bytes(bytes: Uint8Array): this {
    this.#buffer.set(bytes, this.#at);
    this.#at += bytes.length;
    return this;
  }

  /** Writes UTF-8: at most three bytes per UTF-16 unit. */
  text(text: string): this {
    for (let index = 0; index < text.length; index++) {
      const unit = text.charCodeAt(index);
      if (unit >= 0x80) return this.bytes(encoder.encode(text.slice(index)));
      this.#buffer[this.#at++] = unit;
    }
    return this;
  }

  /** Reserves a four-byte length prefix. Pass the result to `close` to fill it in. */
  open(): number {
    return this.#at += 4;
  }

  close(start: number): this {
    const end = this.#at;
    this.#at = start - 4;
    this.uint(4, end - start).#at = end;
    return this;
  }
}

/** Reads fields; past the end it reads zeros and empty views. */
export class FieldReader {
  readonly #buffer: Uint8Array;
  #at: number;

  constructor(buffer: Uint8Array, at = 0) {
    this.#buffer = buffer;
    this.#at = at;
  }

  uint(width: 1 | 2 | 4 | 6): number {
    let value = 0;
    for (let left = width; left > 0; left--) value = value * 256 + (this.#buffer[this.#at++] ?? 0);
    return value;
  }

  skip(length: number): this {
    this.#at += length;
    return this;
  }

  bytes(length: number): Uint8Array {
    return this.#buffer.subarray(this.#at, this.#at += length);
  }

  text(length: number): string {
    return length === 0 ? "" : decodeUtf8(this.bytes(length)) ?? "";
  }

  rest(): Uint8Array {
    return this.#buffer.subarray(this.#at);
  }
}
