// A bump allocator for the appended batches (envelopes) of one shard. A full buffer is garbage
// collected with its last view. The first buffer is small, so an idle shard is cheap; each next one
// doubles.

const FIRST_SLAB_BYTES = 4 * 1024;
const LARGEST_SLAB_BYTES = 256 * 1024;
/** An allocation of at least this size gets its own buffer instead of a shared one. */
export const OWN_BUFFER_BYTES: number = 64 * 1024;

/** Allocates views of shared buffers. Memory is never reused. */
export class Slab {
  #buffer = new Uint8Array(0);
  #used = 0;
  #nextBytes = FIRST_SLAB_BYTES;

  /** A zeroed view of exactly `bytes` bytes. */
  allocate(bytes: number): Uint8Array<ArrayBuffer> {
    if (bytes >= OWN_BUFFER_BYTES) return new Uint8Array(bytes);
    let end = this.#used + bytes;
    if (end > this.#buffer.length) {
      while (this.#nextBytes < bytes) this.#nextBytes *= 2;
      this.#buffer = new Uint8Array(this.#nextBytes);
      this.#nextBytes = Math.min(this.#nextBytes * 2, LARGEST_SLAB_BYTES);
      this.#used = 0;
      end = bytes;
    }
    const view = this.#buffer.subarray(this.#used, end);
    this.#used = end;
    return view;
  }
}

const TRANSIENT = new Slab();

/**
 * Returns zeroed memory for short-lived bytes. Do not retain the view: it keeps a whole shared
 * buffer alive.
 */
export function transientBytes(bytes: number): Uint8Array<ArrayBuffer> {
  return TRANSIENT.allocate(bytes);
}
