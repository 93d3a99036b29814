// Memory for delivered payloads. A slab is never overwritten, and is garbage-collected once no
// payload refers to it.

const SLAB_BYTES = 256 * 1024;

export class PayloadSlab {
  #slab = new Uint8Array(0);
  #used = 0;
  #slabBytes = 2048;

  /** A copy of `bytes` that is never overwritten. */
  copy(bytes: Uint8Array): Uint8Array {
    const { length } = bytes;
    // Give a large payload its own buffer. Unlike `slice`, the constructor does not zero it first.
    if (length * 4 > SLAB_BYTES) return new Uint8Array(bytes);
    if (this.#used + length > this.#slab.length) {
      // The first slabs are small, so that a low-traffic subscription holds little memory.
      this.#slab = new Uint8Array(Math.max(this.#slabBytes, length));
      this.#slabBytes = Math.min(SLAB_BYTES, this.#slabBytes * 2);
      this.#used = 0;
    }
    const view = this.#slab.subarray(this.#used, this.#used + length);
    view.set(bytes);
    this.#used += length;
    return view;
  }
}
