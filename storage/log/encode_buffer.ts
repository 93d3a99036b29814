// The encode buffer shared by all logs of a store; one is enough, since an append encodes and
// writes synchronously. It grows up to a limit, and larger appends get a temporary buffer.

const FIRST_BYTES = 64 * 1024;
const RETAINED_BYTES = 4 * 1024 * 1024;

export interface EncodeSpace {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Provides a reusable encode buffer, which is valid until the next call to `take`. */
export class EncodeBuffer {
  #cached: EncodeSpace | null = null;

  /** Returns a buffer of at least `size` bytes. */
  take(size: number): EncodeSpace {
    if (size > RETAINED_BYTES) return space(size);
    let cachedBytes = this.#cached?.bytes.length ?? FIRST_BYTES;
    while (cachedBytes < size) cachedBytes *= 2;
    if (this.#cached?.bytes.length !== cachedBytes) this.#cached = space(cachedBytes);
    return this.#cached;
  }
}

function space(size: number): EncodeSpace {
  const bytes = new Uint8Array(size);
  return { bytes, view: new DataView(bytes.buffer) };
}
