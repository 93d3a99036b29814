// What the streams of one connection know about its speed (spec/client.md §15). Over TCP they share
// one queue, so a response is not overdue while a large frame arrives on another stream.

/** From this round trip on, the client spends streams and requests to save round trips. */
const DISTANT_MS = 10;
/** A transfer is slow if it takes this much longer than a round trip. */
export const SLOW_MS = 250;

export class ConnectionProgress {
  /** When anything last arrived on a stream, on the monotonic clock. */
  readMs = -Infinity;
  /** When a part of a frame last arrived, at either end, on the monotonic clock. */
  partMs = -Infinity;
  /** When the latest incoming frame that is still incomplete began to arrive; else `Infinity`. */
  downloadSinceMs = Infinity;
  /** When a request was last found waiting for a slow transfer. */
  #heldUpMs = -Infinity;
  /** The shortest time in which a request got a response, and at most a second. */
  roundTripMs = 1000;

  get isDistant(): boolean {
    return this.roundTripMs >= DISTANT_MS;
  }

  /** Whether a frame has been arriving slowly, and still is. */
  #isDownloading(nowMs: number): boolean {
    return this.partMs - this.downloadSinceMs > this.roundTripMs + SLOW_MS &&
      nowMs - this.partMs < 4 * SLOW_MS;
  }

  /** Whether a slow transfer is using the connection. */
  isCongested(nowMs: number): boolean {
    return this.#isDownloading(nowMs) || nowMs - this.#heldUpMs < 4 * SLOW_MS;
  }

  /** Records that a response has been awaited since `sinceMs`. */
  awaits(sinceMs: number, nowMs: number): void {
    if (this.partMs - sinceMs > this.roundTripMs + SLOW_MS) this.#heldUpMs = nowMs;
  }

  /** Records that a response took `elapsedMs`. */
  answeredIn(elapsedMs: number): void {
    if (elapsedMs < this.roundTripMs) this.roundTripMs = elapsedMs;
  }
}
