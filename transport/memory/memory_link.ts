// The bandwidth of one direction between two simulated hosts. Packets leave one after another, and
// each connection queues one packet at a time, so connections share the rate evenly.

/** Maximum payload of a packet on a link with limited bandwidth. */
export const PACKET_BYTES = 8192;

/** One direction of a link with limited bandwidth. */
export class MemoryLink {
  /** Payload bytes that have entered the link. */
  carriedBytes = 0;
  readonly #bytesPerMs: number;
  #freeAtMs = 0;

  /** Creates an idle link. */
  constructor(bitsPerSecond: number) {
    this.#bytesPerMs = bitsPerSecond / 8000;
  }

  /** Queues a packet, and returns the milliseconds until its last byte has left. */
  enqueue(bytes: number, nowMs: number): number {
    this.carriedBytes += bytes;
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + bytes / this.#bytesPerMs;
    return this.#freeAtMs - nowMs;
  }
}
