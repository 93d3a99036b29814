// Fetches the keys of every tenant in the catalog before a client needs them, and keeps them fresh
// (spec/auth.md §9.2), so that a tenant's first client can connect while the key server is down.

import type { AuthClock } from "./key_source.ts";
import type { UrlKeySource } from "./url_key_source.ts";

const RENEW_MS = 600_000;
const FIRST_RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;
const MAX_FETCHES = 4;
/** Maximum delay of a broker's start by a key server that does not respond. */
const START_MS = 5000;

type Source = Pick<UrlKeySource, "prefetch" | "forget">;

interface Schedule {
  /** Monotonic time of the next fetch. */
  dueMs: number;
  /** The pause after the next failure. */
  retryMs: number;
}

export class KeyPrefetcher {
  readonly #source: Source;
  readonly #clock: AuthClock;
  readonly #tenants = new Map<string, Schedule>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #fetching: Promise<void> | null = null;
  #isClosed = false;

  constructor(source: Source, clock: AuthClock) {
    this.#source = source;
    this.#clock = clock;
  }

  /** Calls `follow`, but waits at most five seconds for it. */
  async start(tenants: ReadonlySet<string>): Promise<void> {
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, START_MS);
    await Promise.race([this.follow(tenants), late.promise]);
    clearTimeout(timer);
  }

  /** Sets the tenants whose keys are held; resolves when the fetches that were due have ended. */
  follow(tenants: ReadonlySet<string>): Promise<void> {
    for (const tenant of this.#tenants.keys()) {
      if (tenants.has(tenant)) continue;
      this.#tenants.delete(tenant);
      this.#source.forget(tenant);
    }
    for (const tenant of tenants) {
      if (this.#tenants.has(tenant)) continue;
      this.#tenants.set(tenant, { dueMs: -Infinity, retryMs: FIRST_RETRY_MS });
    }
    return this.#wake();
  }

  /** Starts no further fetch. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #wake(): Promise<void> {
    clearTimeout(this.#timer);
    return this.#fetching ??= this.#fetchDue().then(() => {
      this.#fetching = null;
      if (this.#isClosed || this.#tenants.size === 0) return;
      const nextMs = this.#tenants.values().reduce(
        (ms, each) => Math.min(ms, each.dueMs),
        Infinity,
      );
      const waitMs = Math.max(1, Math.ceil(nextMs - this.#clock.monotonicMs()));
      this.#timer = setTimeout(() => this.#wake(), waitMs);
    });
  }

  async #fetchDue(): Promise<void> {
    // The loops share one iterator, so each tenant is fetched by one of them.
    const entries = this.#tenants.entries();
    await Promise.all(Array.from({ length: MAX_FETCHES }, async () => {
      for (const [tenant, schedule] of entries) {
        if (this.#isClosed || schedule.dueMs > this.#clock.monotonicMs()) continue;
        const isHeld = await this.#source.prefetch(tenant);
        schedule.dueMs = this.#clock.monotonicMs() + (isHeld ? RENEW_MS : schedule.retryMs);
        schedule.retryMs = isHeld ? FIRST_RETRY_MS : Math.min(schedule.retryMs * 2, MAX_RETRY_MS);
      }
    }));
  }
}
