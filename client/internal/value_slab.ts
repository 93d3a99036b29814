// Allocates small cache values, jobs and events as views of shared buffers, because a separate
// buffer costs more than its bytes. A value that the application retains pins at most one buffer.

const SLAB_BYTES = 8 * 1024;
/** Values of at least this size get their own buffer; applications may rely on `value.buffer`. */
export const OWN_BYTES = 1024;

/** A bump allocator; memory is never reused. */
export class ValueSlab {
  #buffer: Uint8Array<ArrayBuffer> = new Uint8Array(0);
  #used = 0;

  /** Allocates exactly `bytes` bytes. */
  take(bytes: number): Uint8Array<ArrayBuffer> {
    if (bytes >= OWN_BYTES) return new Uint8Array(bytes);
    if (this.#used + bytes > this.#buffer.length) {
      this.#buffer = new Uint8Array(SLAB_BYTES);
      this.#used = 0;
    }
    const view = this.#buffer.subarray(this.#used, this.#used + bytes);
    this.#used += bytes;
    return view;
  }

  copy(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    if (bytes.length >= OWN_BYTES) return new Uint8Array(bytes);
    const view = this.take(bytes.length);
    view.set(bytes);
    return view;
  }
}
