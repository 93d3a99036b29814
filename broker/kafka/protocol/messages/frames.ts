// Splits a connection's input into requests, each of which has a four-byte length. Rule: a length
// is checked before anything is allocated for it.

import { OversizedProduce } from "./oversized_produce.ts";

/** Bytes added to each queued request's size, so that tiny requests also count as memory use. */
const OVERHEAD_BYTES = 128;

/** A queue of the request frames that were received but not yet handled. */
export class Frames {
  /** Memory used by the queued complete requests. */
  queuedBytes = 0;
  readonly #complete: Uint8Array[] = [];
  #length = 0;
  #lengthBytes = 0;
  #partial: Uint8Array | null = null;
  #oversized: OversizedProduce | null = null;
  #filled = 0;

  /**
   * Adds received bytes, and may retain views of them. Returns `null`, or the declared length of a
   * frame if that is 0 or exceeds `maxFrameBytes`. A Produce of up to `maxProduceBytes` is queued
   * with null for the batches that exceed `maxFrameBytes`.
   */
  push(bytes: Uint8Array, maxFrameBytes: number, maxProduceBytes = 0): number | null {
    for (let at = 0; at < bytes.length;) {
      if (this.#lengthBytes < 4) {
        this.#length = this.#length * 256 + bytes[at++]!;
        if (++this.#lengthBytes < 4) continue;
        if (this.#length === 0) return 0;
        if (this.#length <= maxFrameBytes) continue;
        if (this.#length > maxProduceBytes) return this.#length;
        this.#oversized = new OversizedProduce(maxFrameBytes);
        continue;
      }
      const part = bytes.subarray(at, at + this.#length - this.#filled);
      at += part.length;
      if (this.#oversized !== null) {
        if (!this.#oversized.push(part)) return this.#length;
        this.#filled += part.length;
        if (this.#filled === this.#length) this.#finish(this.#oversized.frame);
      } else if (part.length === this.#length) this.#finish(part);
      else {
        this.#partial ??= new Uint8Array(this.#length);
        this.#partial.set(part, this.#filled);
        this.#filled += part.length;
        if (this.#filled === this.#length) this.#finish(this.#partial);
      }
    }
    return null;
  }

  /** Removes and returns the oldest complete request, without its length prefix. */
  shift(): Uint8Array | undefined {
    const frame = this.#complete.shift();
    if (frame !== undefined) this.queuedBytes -= frame.length + OVERHEAD_BYTES;
    return frame;
  }

  #finish(frame: Uint8Array): void {
    this.#complete.push(frame);
    this.queuedBytes += frame.length + OVERHEAD_BYTES;
    this.#length = this.#lengthBytes = this.#filled = 0;
    this.#partial = this.#oversized = null;
  }
}
