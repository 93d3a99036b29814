// Exponential back-off for every retry in the broker. Pure: callers add their own jitter.

/** Delay before retry `retry` (0-based): `firstMs`, doubled each time, up to `maxMs`. */
export function backoffMs(firstMs: number, maxMs: number, retry: number): number {
  return Math.min(maxMs, firstMs * 2 ** retry);
}
