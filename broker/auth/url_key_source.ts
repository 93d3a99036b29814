// Fetches each tenant's keys over HTTP and caches them for an hour (spec/auth.md §9.2). Concurrent
// callers share a fetch, at most eight fetches for tokens run at once, and a failure is cached for
// five seconds. Expired keys stay in use while no newer ones can be fetched. All tables are
// bounded.

import { boundedText, reasonOf } from "@felix/service";
import type { Logger } from "@felix/service";
import { AuthRefused } from "./grants.ts";
import type { AuthRefusal } from "./grants.ts";
import { parseKeySet } from "./key_set.ts";
import type { KeySet } from "./key_set.ts";
import type { AuthClock, KeySource } from "./key_source.ts";
import type { AuthMetrics } from "../metrics/counters.ts";

const LIFE_MS = 3_600_000;
const FETCH_TIMEOUT_MS = 5000;
const FAILURE_MS = 5000;
const RETRY_STALE_MS = 30_000;
const REFRESH_MS = 30_000;
const MAX_FETCHES = 8;
const MAX_WAITING = 1024;
const MAX_TENANTS = 4096;
const MAX_BODY_BYTES = 1024 * 1024;
const LOG_EVERY_MS = 10_000;

export interface UrlKeySourceOptions {
  urlOf(tenant: string): string;
  /** How long expired keys may stay in use, in seconds. */
  readonly staleMaxSeconds: number;
  readonly fetch: typeof fetch;
  readonly clock: AuthClock;
  readonly log: Logger;
  readonly metrics: AuthMetrics;
  /** A signal that aborts after `ms`; injected so that tests hold no timer. */
  readonly timeout?: (ms: number) => AbortSignal;
}

interface CachedKeys {
  readonly keys: KeySet;
  readonly fetchedMs: number;
  /** Monotonic time of the last fetch that a token caused; prefetches do not count. */
  attemptedMs: number;
}

interface Failure {
  readonly atMs: number;
  readonly reason: AuthRefusal;
}

export class UrlKeySource implements KeySource {
  readonly #options: UrlKeySourceOptions;
  readonly #cached = new Map<string, CachedKeys>();
  readonly #failures = new Map<string, Failure>();
  readonly #fetching = new Map<string, Promise<KeySet>>();
  readonly #waiting: (() => void)[] = [];
  /** The prefetched tenants. The catalog bounds their number, so they raise the cache's limit. */
  readonly #listed = new Set<string>();
  #fetches = 0;
  #loggedMs = -Infinity;

  constructor(options: UrlKeySourceOptions) {
    this.#options = options;
  }

  current(tenant: string): KeySet | null {
    const cached = this.#cached.get(tenant);
    if (cached === undefined) return null;
    const now = this.#options.clock.monotonicMs();
    if (now - cached.fetchedMs < LIFE_MS) return cached.keys;
    // The keys have expired. The first caller waits for a fetch; if that failed, later ones use the
    // stale keys and retry in the background.
    if (!this.#mayServeStale(cached, now) || cached.attemptedMs <= cached.fetchedMs) return null;
    this.#options.metrics.staleKeySets++;
    if (now - cached.attemptedMs >= RETRY_STALE_MS) this.#fetchShared(tenant).catch(() => {});
    return cached.keys;
  }

  async load(tenant: string): Promise<KeySet> {
    const now = this.#options.clock.monotonicMs();
    const failure = this.#failures.get(tenant);
    const cached = this.#cached.get(tenant);
    const serves = cached !== undefined && this.#mayServeStale(cached, now);
    if (failure !== undefined && !serves && now - failure.atMs < FAILURE_MS) {
      throw new AuthRefused(failure.reason, "the tenant's keys are temporarily unavailable");
    }
    try {
      return await this.#fetchShared(tenant);
    } catch (error) {
      // Look the keys up again: the failed fetch removed them if the server reported that they are
      // gone.
      const cached = this.#cached.get(tenant);
      if (cached === undefined) throw error;
      const later = this.#options.clock.monotonicMs();
      if (later - cached.fetchedMs >= LIFE_MS && !this.#mayServeStale(cached, later)) throw error;
      return cached.keys;
    }
  }

  async refresh(tenant: string, known: KeySet): Promise<KeySet> {
    const cached = this.#cached.get(tenant);
    if (cached !== undefined && cached.keys !== known) return cached.keys;
    const now = this.#options.clock.monotonicMs();
    if (cached !== undefined && now - cached.attemptedMs < REFRESH_MS) {
      return await (this.#fetching.get(tenant)?.catch(() => known) ?? known);
    }
    return await this.#fetchShared(tenant).catch(() => known);
  }

  /**
   * Fetches a tenant's keys before a token needs them; resolves to whether it got them. It neither
   * delays a later fetch for a token nor caches a failure, since the tenant may get a key next.
   */
  async prefetch(tenant: string): Promise<boolean> {
    this.#listed.add(tenant);
    const before = this.#cached.get(tenant);
    try {
      const keys = await this.#request(tenant);
      // A fetch for a token that ended meanwhile may have got newer keys.
      if (this.#listed.has(tenant) && this.#cached.get(tenant) === before) {
        this.#store(tenant, keys, before?.attemptedMs ?? -Infinity);
      }
      return true;
    } catch (error) {
      this.#options.log.debug("tenant keys could not be prefetched", {
        tenant,
        error: reasonOf(error),
      });
      return false;
    }
  }

  /** Drops the keys of a tenant that has left the catalog. */
  forget(tenant: string): void {
    this.#listed.delete(tenant);
    this.#cached.delete(tenant);
  }

  #store(tenant: string, fetched: KeySet, attemptedMs?: number): KeySet {
    const { clock, metrics } = this.#options;
    const known = this.#cached.get(tenant)?.keys;
    // Reuse the key set of an unchanged document, so that tokens verified with it stay cached.
    const keys = known?.fingerprint === fetched.fingerprint ? known : fetched;
    if (keys === fetched) metrics.malformedKeys += keys.malformed;
    metrics.keySetLoads++;
    this.#failures.delete(tenant);
    const fetchedMs = clock.monotonicMs();
    const cached = { keys, fetchedMs, attemptedMs: attemptedMs ?? fetchedMs };
    remember(this.#cached, tenant, cached, MAX_TENANTS + this.#listed.size);
    return keys;
  }

  #mayServeStale(cached: CachedKeys, now: number): boolean {
    return now - cached.fetchedMs < LIFE_MS + this.#options.staleMaxSeconds * 1000;
  }

  #fetchShared(tenant: string): Promise<KeySet> {
    const running = this.#fetching.get(tenant);
    if (running !== undefined) return running;
    const fetching = this.#fetchKeys(tenant).finally(() => this.#fetching.delete(tenant));
    this.#fetching.set(tenant, fetching);
    return fetching;
  }

  async #fetchKeys(tenant: string): Promise<KeySet> {
    const { clock } = this.#options;
    const cached = this.#cached.get(tenant);
    if (cached !== undefined) cached.attemptedMs = clock.monotonicMs();
    await this.#enter();
    try {
      return this.#store(tenant, await this.#request(tenant));
    } catch (error) {
      throw this.#failed(tenant, error);
    } finally {
      this.#leave();
    }
  }

  async #request(tenant: string): Promise<KeySet> {
    const { fetch, urlOf, timeout = (ms) => AbortSignal.timeout(ms) } = this.#options;
    const response = await fetch(urlOf(tenant), {
      redirect: "error",
      signal: timeout(FETCH_TIMEOUT_MS),
      headers: { accept: "application/json" },
    });
    if (response.status !== 200) {
      await response.body?.cancel();
      if (response.status === 404) throw new AuthRefused("unknown_tenant", "no such tenant");
      throw new AuthRefused("keys_unavailable", `the key server answered ${response.status}`);
    }
    const keys = await parseKeySet(await keySetText(response));
    if (keys.keys.length === 0) {
      this.#options.metrics.malformedKeys += keys.malformed;
      throw new AuthRefused("no_usable_keys", "the tenant has no usable key");
    }
    return keys;
  }

  #failed(tenant: string, error: unknown): AuthRefused {
    const { clock, log, metrics } = this.#options;
    const refused = error instanceof AuthRefused
      ? error
      : new AuthRefused("keys_unavailable", "the tenant's keys could not be fetched", {
        cause: error,
      });
    const now = clock.monotonicMs();
    metrics.keySetFailures++;
    // Drop the cached keys if the server responded that the tenant has no usable key, but not if it
    // was only unreachable.
    if (refused.reason !== "keys_unavailable") this.#cached.delete(tenant);
    remember(this.#failures, tenant, { atMs: now, reason: refused.reason });
    const fields = { tenant, reason: refused.reason, error: reasonOf(refused.cause ?? refused) };
    if (refused.reason === "unknown_tenant" || now - this.#loggedMs < LOG_EVERY_MS) {
      log.debug("tenant keys could not be loaded", fields);
    } else {
      this.#loggedMs = now;
      log.warn("tenant keys could not be loaded", fields);
    }
    return refused;
  }

  async #enter(): Promise<void> {
    if (this.#fetches < MAX_FETCHES) {
      this.#fetches++;
      return;
    }
    if (this.#waiting.length >= MAX_WAITING) {
      throw new AuthRefused("keys_unavailable", "too many tenants are waiting for their keys");
    }
    await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  /** Ends a fetch: passes its concurrency slot to the fetch that has waited longest. */
  #leave(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#fetches--;
    else next();
  }
}

/** Inserts an entry as the newest, and evicts the oldest beyond the limit. */
function remember<V>(table: Map<string, V>, key: string, value: V, limit = MAX_TENANTS): void {
  table.delete(key);
  table.set(key, value);
  for (const oldest of table.keys()) {
    if (table.size <= limit) break;
    table.delete(oldest);
  }
}

async function keySetText(response: Response): Promise<string> {
  const text = await boundedText(response, MAX_BODY_BYTES);
  if (text === null) throw new AuthRefused("keys_unavailable", "the key set is larger than 1 MiB");
  return text;
}
