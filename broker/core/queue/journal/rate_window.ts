// A sliding-window rate limit: no interval of `perMs` holds more than `max` deliveries. Deliveries
// that are close together share a bucket, which counts until its last one has left the window.

/** A window as the journal holds it. */
export interface StoredRate {
  /** Unix time of the write. */
  readonly at: number;
  readonly buckets: readonly (readonly [ageMs: number, count: number])[];
}

/** Deliveries between two monotonic times. Decrease `count` to refund deliveries. */
export interface RateBucket {
  readonly firstMs: number;
  lastMs: number;
  count: number;
}

/** Buckets per window. Bucketing wastes at most 1/`BUCKETS` of the allowed rate. */
const BUCKETS = 32;
/** A new leader waits out a window up to this long rather than trust another broker's clock. */
const SHORT_MS = 60_000;

/** The recent deliveries of one group. */
export class RateWindow {
  readonly #max: number;
  readonly #perMs: number;
  readonly #buckets: RateBucket[] = [];

  constructor(max: number, perMs: number) {
    this.#max = max;
    this.#perMs = perMs;
  }

  /** If the last `allowance` was 0, when it may rise; otherwise `Infinity`. */
  get opensMs(): number {
    return this.#used < this.#max ? Infinity : this.#buckets[0]!.lastMs + this.#perMs;
  }

  get #used(): number {
    return this.#buckets.reduce((sum, { count }) => sum + count, 0);
  }

  /** Deliveries that are allowed now. */
  allowance(nowMs: number): number {
    while ((this.#buckets[0]?.lastMs ?? Infinity) + this.#perMs <= nowMs) this.#buckets.shift();
    return Math.max(0, this.#max - this.#used);
  }

  /** Counts deliveries. */
  spend(count: number, nowMs: number): RateBucket {
    let bucket = this.#buckets.at(-1);
    if (bucket === undefined || nowMs - bucket.firstMs >= this.#perMs / BUCKETS) {
      this.#buckets.push(bucket = { firstMs: nowMs, lastMs: nowMs, count: 0 });
    }
    bucket.lastMs = nowMs;
    bucket.count += count;
    return bucket;
  }

  store(nowMs: number, wallMs: number): StoredRate {
    return {
      at: wallMs,
      buckets: this.#buckets.map(({ lastMs, count }) => [Math.floor(nowMs - lastMs), count]),
    };
  }

  /** Loads a journaled window into this one, which must be empty. */
  restore({ at, buckets }: StoredRate, nowMs: number, wallMs: number): void {
    const elapsedMs = this.#perMs <= SHORT_MS ? 0 : Math.max(0, wallMs - at);
    for (const [ageMs, count] of buckets) this.spend(count, nowMs - elapsedMs - ageMs);
  }
}
