// The encode buffer shared by all logs of a store; one is enough, since an append encodes and
// writes synchronously. It grows up to a limit, and larger appends get a temporary buffer.

const FIRST_BYTES = 64 * 1024;
const RETAINED_BYTES = 4 * 1024 * 1024;

/** Bytes to encode into. */
export interface EncodeSpace {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Hands out space; the space is valid until the next call. */
export class EncodeBuffer {
  #kept: EncodeSpace | null = null;

  /** Space of at least `size` bytes. */
  take(size: number): EncodeSpace {
    if (size > RETAINED_BYTES) return space(size);
    let kept = this.#kept?.bytes.length ?? FIRST_BYTES;
    while (kept < size) kept *= 2;
    if (this.#kept?.bytes.length !== kept) this.#kept = space(kept);
    return this.#kept;
  }
}

function space(size: number): EncodeSpace {
  const bytes = new Uint8Array(size);
  return { bytes, view: new DataView(bytes.buffer) };
}
