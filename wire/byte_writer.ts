// The output buffer of all encoders, which grows by doubling. Its owner reuses it (`clear`) or
// hands it off (`take`). Encoders allocate no buffers of their own, and one that rejects its input
// leaves no partial output.

const utf8 = new TextEncoder();
/** For text up to this length, a loop is cheaper than calling `TextEncoder`. */
const SHORT_TEXT_UNITS = 32;

/** An append-only buffer of big-endian fields. */
export class ByteWriter {
  /** The backing buffer; its first `length` bytes are written. */
  buffer: Uint8Array<ArrayBuffer>;
  /** Bytes written. */
  length = 0;
  readonly #initialBytes: number;
  #view: DataView<ArrayBuffer>;

  /** `initialBytes`: first size of the buffer, 1 or more. */
  constructor(initialBytes = 256) {
    this.#initialBytes = initialBytes;
    this.buffer = new Uint8Array(initialBytes);
    this.#view = new DataView(this.buffer.buffer);
  }

  /** Ensures capacity for `bytes` more bytes. */
  ensure(bytes: number): void {
    const needed = this.length + bytes;
    if (needed <= this.buffer.length) return;
    const grown = new Uint8Array(Math.max(needed, this.buffer.length * 2));
    grown.set(this.buffer.subarray(0, this.length));
    this.buffer = grown;
    this.#view = new DataView(grown.buffer);
  }

  /** Appends one byte. */
  u8(value: number): void {
    this.ensure(1);
    this.buffer[this.length++] = value;
  }

  /** Appends 16 bits. */
  u16(value: number): void {
    this.ensure(2);
    this.#view.setUint16(this.length, value);
    this.length += 2;
  }

  /** Appends 32 bits. */
  u32(value: number): void {
    this.ensure(4);
    this.#view.setUint32(this.length, value);
    this.length += 4;
  }

  /** Overwrites 32 bits at `at`, to fill in a length afterwards. */
  u32At(at: number, value: number): void {
    this.#view.setUint32(at, value);
  }

  /** Appends 64 bits. */
  u64(value: bigint): void {
    this.ensure(8);
    this.#view.setBigUint64(this.length, value);
    this.length += 8;
  }

  /** Appends a safe integer as a big-endian u64; cheaper than `u64`, which takes a bigint. */
  u64n(value: number): void {
    this.ensure(8);
    this.#view.setUint32(this.length, Math.floor(value / 0x1_0000_0000));
    this.#view.setUint32(this.length + 4, value >>> 0);
    this.length += 8;
  }

  /** Appends bytes. */
  bytes(value: Uint8Array): void {
    this.ensure(value.length);
    this.buffer.set(value, this.length);
    this.length += value.length;
  }

  /** Appends text of code points below 128; cheaper than `utf8` for short text. */
  ascii(text: string): void {
    const { length } = text;
    this.ensure(length);
    const { buffer } = this;
    let at = this.length;
    for (let index = 0; index < length; index++) buffer[at++] = text.charCodeAt(index);
    this.length = at;
  }

  /** Appends text as UTF-8; lone surrogates become U+FFFD. Returns the bytes written. */
  utf8(text: string): number {
    this.ensure(text.length * 3);
    if (text.length <= SHORT_TEXT_UNITS && isAscii(text)) {
      this.ascii(text);
      return text.length;
    }
    const { written } = utf8.encodeInto(text, this.buffer.subarray(this.length));
    this.length += written;
    return written;
  }

  /** A view of everything written; stays valid until the next append or `clear`. */
  written(): Uint8Array<ArrayBuffer> {
    return this.buffer.subarray(0, this.length);
  }

  /**
   * Hands the written bytes to the caller and switches to a new buffer of twice their size, but at
   * least the initial size and no larger than the previous buffer.
   */
  take(): Uint8Array<ArrayBuffer> {
    const taken = this.written();
    const bytes = Math.min(this.buffer.length, Math.max(this.#initialBytes, taken.length * 2));
    this.buffer = new Uint8Array(bytes);
    this.#view = new DataView(this.buffer.buffer);
    this.length = 0;
    return taken;
  }

  /** Discards the written bytes and reuses the buffer. */
  clear(): void {
    this.length = 0;
  }
}

function isAscii(text: string): boolean {
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) >= 0x80) return false;
  return true;
}
