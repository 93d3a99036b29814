/**
 * An `express-rate-limit` store on Felix counters: one fixed window per key across processes.
 *
 * @example
 * ```ts ignore
 * app.use(rateLimit({ limit: 100, store: rateLimitStore(client.counters("limits")) }));
 * ```
 * @module
 */

import type { CounterHandle } from "../cache/counter_handle.ts";
import { storeCalls } from "../cache/fail_fast.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import { checkOptions } from "../internal/option_names.ts";

/** A client's current window. */
export interface RateLimitWindow {
  /** Requests counted so far. */
  totalHits: number;
  /** When the window ends, by the local clock. */
  resetTime: Date;
}

/** The store interface that `express-rate-limit` requires. */
export interface RateLimitStore {
  /** Prefix added to every key. */
  readonly prefix: string;
  /** Receives the limiter's window length. */
  init(options: { readonly windowMs: number }): void;
  /** The current window; `undefined` if there is none. */
  get(key: string): Promise<RateLimitWindow | undefined>;
  /** Counts a request. @throws {InvalidArgumentError} the token cannot read the counter */
  increment(key: string): Promise<RateLimitWindow>;
  /** Subtracts one request from the count. */
  decrement(key: string): Promise<void>;
  /** Ends the current window. */
  resetKey(key: string): Promise<void>;
}

/**
 * Creates a store for one limiter. Limiters that share a cache each need their own `prefix`.
 * `timeoutMs` limits each request to a broker; default 5000.
 */
export function rateLimitStore(
  counters: CounterHandle,
  options: { readonly prefix?: string; readonly timeoutMs?: number } = {},
): RateLimitStore {
  options = checkOptions("rateLimitStore", options, { prefix: true, timeoutMs: true });
  const { prefix = "rate-limit:" } = options;
  const call = storeCalls(counters, "rateLimitStore", options.timeoutMs);
  let ttlMs = 60_000;

  async function add(key: string, delta: number): Promise<RateLimitWindow> {
    const { value, remainingMs } = await call((limit) =>
      counters.addWithExpiry(prefix + key, delta, { ttlMs, ...limit })
    );
    // A broker of 0.11.0 serves a token without `cache.read`, and returns the delta as the sum.
    if (remainingMs === null) {
      const message = `a rate limit needs the permission cache.read for ${counters.cache} too`;
      throw new InvalidArgumentError({ message, operation: "rateLimitStore" });
    }
    return { totalHits: Number(value), resetTime: new Date(Date.now() + remainingMs) };
  }

  return {
    prefix,
    init: ({ windowMs }) => void (ttlMs = windowMs),
    get: async (key) =>
      await call((limit) => counters.get(prefix + key, limit)) === null
        ? undefined
        : await add(key, 0),
    increment: (key) => add(key, 1),
    async decrement(key) {
      // Undo a decrement that made the count negative, which happens if the request's window had
      // already ended.
      if ((await add(key, -1)).totalHits < 0) await add(key, 1);
    },
    resetKey: async (key) => void await call((limit) => counters.delete(prefix + key, limit)),
  };
}
