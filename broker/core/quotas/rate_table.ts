// Token buckets for write rates, by key (spec/semantics.md §10.1). Pure: time is an argument.
// Rules: a write is admitted while no bucket is in debt, and is then charged in full, so a batch
// larger than the burst passes; a full bucket equals an absent one, and is removed.

/** A rate limit; a rate of 0 is unlimited. */
export interface RateLimits {
  readonly publishMsgsPerSec: number;
  readonly publishBytesPerSec: number;
  /** The allowed burst: each token bucket holds this many milliseconds' worth of its rate. */
  readonly publishBurstMs: number;
}

/** The rate that is exceeded, and the whole milliseconds until a write is admitted again. */
export interface RateExcess {
  readonly limit: "publishMsgsPerSec" | "publishBytesPerSec";
  readonly waitMs: number;
}

/**
 * For a key's message and byte buckets, the milliseconds that each needed at `atMs` to be full
 * again.
 */
interface Buckets {
  messagesMs: number;
  bytesMs: number;
  atMs: number;
}

/** The buckets of tenants, or of principals. Times are monotonic milliseconds. */
export class RateTable {
  readonly #buckets = new Map<string, Buckets>();
  readonly #maxKeys: number;
  readonly #maxDebtMs: number;

  /**
   * Beyond `maxKeys` keys, the oldest is forgotten. `maxDebtMs` caps how long an oversized write
   * can delay later ones.
   */
  constructor(maxKeys: number, maxDebtMs: number) {
    this.#maxKeys = maxKeys;
    this.#maxDebtMs = maxDebtMs;
  }

  /** Keys that have buckets. */
  get size(): number {
    return this.#buckets.size;
  }

  /** Why `key` may not write now; `null`: it may. */
  excess(key: string, limits: RateLimits, nowMs: number): RateExcess | null {
    const buckets = this.#buckets.get(key);
    if (buckets === undefined) return null;
    const { messagesMs, bytesMs, atMs } = buckets;
    const debtMs = Math.max(messagesMs, bytesMs) - (nowMs - atMs) - limits.publishBurstMs;
    if (debtMs <= 0) return null;
    const limit = messagesMs >= bytesMs ? "publishMsgsPerSec" : "publishBytesPerSec";
    return { limit, waitMs: Math.ceil(debtMs) };
  }

  /** Charges an admitted write. */
  charge(key: string, limits: RateLimits, messages: number, bytes: number, nowMs: number): void {
    const { publishMsgsPerSec, publishBytesPerSec, publishBurstMs } = limits;
    if (publishMsgsPerSec === 0 && publishBytesPerSec === 0) return;
    const buckets = this.#buckets.get(key) ?? this.#add(key, nowMs);
    const elapsedMs = nowMs - buckets.atMs;
    const maxMs = publishBurstMs + this.#maxDebtMs;
    const messagesMs = Math.max(0, buckets.messagesMs - elapsedMs);
    const bytesMs = Math.max(0, buckets.bytesMs - elapsedMs);
    buckets.messagesMs = Math.min(maxMs, messagesMs + costMs(messages, publishMsgsPerSec));
    buckets.bytesMs = Math.min(maxMs, bytesMs + costMs(bytes, publishBytesPerSec));
    buckets.atMs = nowMs;
  }

  /** Removes the buckets that are full again. */
  sweep(nowMs: number): void {
    for (const [key, { messagesMs, bytesMs, atMs }] of this.#buckets) {
      if (nowMs - atMs >= Math.max(messagesMs, bytesMs)) this.#buckets.delete(key);
    }
  }

  #add(key: string, nowMs: number): Buckets {
    if (this.#buckets.size >= this.#maxKeys) {
      this.#buckets.delete(this.#buckets.keys().next().value!);
    }
    const buckets = { messagesMs: 0, bytesMs: 0, atMs: nowMs };
    this.#buckets.set(key, buckets);
    return buckets;
  }
}

function costMs(amount: number, perSecond: number): number {
  return perSecond === 0 ? 0 : amount * 1000 / perSecond;
}
