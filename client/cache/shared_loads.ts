// `getOrSet`: one loader per key across processes (spec/client.md §9). The callers of one client
// share a load, and clients compete for a lock entry that its holder renews. Rule: a loaded value
// is stored only while the lock is held, and never replaces another value.

import { watchCall } from "../call/call_guard.ts";
import { TimeoutError } from "../errors/classes.ts";
import { fromUtf8, toBytes } from "../internal/bytes.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { BytesLike, CallOptions } from "../types.ts";
import type { FailFast } from "./fail_fast.ts";
import type { CacheEntry } from "./versioned.ts";

const OPERATION = "cache.getOrSet";
/** The lock key is the key plus a suffix, so a permission on a key prefix covers the lock too. */
const LOCK_SUFFIX = "\u001flock";
const FIRST_POLL_MS = 10;
const MAX_POLL_MS = 250;

/** The cache methods that a load uses. */
interface LoadCache {
  readonly namespace: string;
  readonly name: string;
  get(key: string): Promise<Uint8Array | null>;
  entry(key: string): Promise<CacheEntry | null>;
  putIf(
    key: string,
    value: BytesLike,
    condition: bigint | "absent",
    options: { readonly ttlMs?: number },
  ): Promise<bigint | null>;
  deleteIf(key: string, version: bigint): Promise<boolean>;
}

/** The validated arguments of a `getOrSet` call. */
export interface LoadRequest {
  readonly cache: LoadCache;
  readonly failFast: FailFast;
  readonly key: string;
  readonly load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>;
  readonly ttlMs: number | null;
  readonly lockMs: number;
}

interface Load {
  readonly result: Promise<Uint8Array>;
  /** Aborts the loader function; fired when the last `getOrSet` caller stops waiting. */
  readonly abort: AbortController;
  callers: number;
}

/** The loads in flight of one client. */
export class SharedLoads {
  readonly #loads = new Map<string, Load>();

  /** Joins the load of a key, or starts one. `options` end only this caller's wait. */
  async join(request: LoadRequest, options: CallOptions): Promise<Uint8Array> {
    options.signal?.throwIfAborted();
    const id = idOf(request.cache, request.key);
    const running = this.#loads.get(id);
    const load = running ?? this.#start(id, request);
    load.callers++;
    let unwatch: (() => void) | null | undefined;
    try {
      const value = await new Promise<Uint8Array>((resolve, reject) => {
        const { timeoutMs = 0 } = options;
        const message = `the value was not loaded within ${timeoutMs} ms`;
        const expire = () => reject(new TimeoutError(timeoutMs, { message, operation: OPERATION }));
        unwatch = watchCall(options, reject, expire);
        // The running load may be waiting for a request that it sent before an outage was noticed.
        if (running) request.failFast.run(OPERATION, () => load.result).then(resolve, reject);
        else load.result.then(resolve, reject);
      });
      return new Uint8Array(value);
    } finally {
      unwatch?.();
      if (--load.callers === 0) {
        if (this.#loads.get(id) === load) this.#loads.delete(id);
        load.abort.abort();
      }
    }
  }

  /**
   * Called before a key is written: a load in flight for that key will store nothing, and later
   * callers do not join it.
   */
  invalidate(cache: LoadCache, key: string): void {
    if (this.#loads.size > 0) this.#loads.delete(idOf(cache, key));
  }

  #start(id: string, request: LoadRequest): Load {
    const abort = new AbortController();
    const isWanted = (): boolean => this.#loads.get(id) === load;
    const load: Load = { result: getOrLoad(request, abort.signal, isWanted), abort, callers: 0 };
    this.#loads.set(id, load);
    return load;
  }
}

function idOf({ namespace, name }: LoadCache, key: string): string {
  return JSON.stringify([namespace, name, key]);
}

function failingFast({ cache, failFast }: LoadRequest): LoadCache {
  return {
    namespace: cache.namespace,
    name: cache.name,
    get: (key) => failFast.run(OPERATION, () => cache.get(key)),
    entry: (key) => failFast.run(OPERATION, () => cache.entry(key)),
    putIf: (...args) => failFast.run(OPERATION, () => cache.putIf(...args)),
    deleteIf: (...args) => failFast.run(OPERATION, () => cache.deleteIf(...args)),
  };
}

async function getOrLoad(
  request: LoadRequest,
  signal: AbortSignal,
  isWanted: () => boolean,
): Promise<Uint8Array> {
  const { key, load, ttlMs, lockMs } = request;
  const cache = failingFast(request);
  const lock = new Lock(cache, key + LOCK_SUFFIX, lockMs);
  for (let delayMs = FIRST_POLL_MS;; delayMs = Math.min(2 * delayMs, MAX_POLL_MS)) {
    const cached = await cache.get(key);
    if (cached !== null) return cached;
    signal.throwIfAborted();
    if (await lock.acquire()) break;
    await unlessAborted(new Promise((resolve) => setTimeout(resolve, delayMs)), signal);
  }
  try {
    // Check the cache again: the lock's previous holder may have stored a value just before it
    // released the lock.
    const cached = await cache.get(key);
    if (cached !== null) return cached;
    signal.throwIfAborted();
    const value = toBytes(await unlessAborted(load(signal), signal), OPERATION);
    if (!await lock.isHeld() || !isWanted()) return value;
    const version = await cache.putIf(key, value, "absent", ttlMs === null ? {} : { ttlMs });
    return version === null ? await cache.get(key) ?? value : value;
  } finally {
    await lock.release();
  }
}

function unlessAborted<T>(work: T | Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason);
    if (signal.aborted) stop();
    signal.addEventListener("abort", stop);
    Promise.resolve(work).then(resolve, reject)
      .finally(() => signal.removeEventListener("abort", stop));
  });
}

/**
 * A lock stored as a cache entry. Its value identifies the holder, so the holder still recognizes
 * the lock after a renewal with an unknown outcome.
 */
class Lock {
  readonly #cache: LoadCache;
  readonly #key: string;
  readonly #ttlMs: number;
  #holder = "";
  #cancelRenewal: (() => void) | null = null;
  #renewal: Promise<void> | null = null;

  constructor(cache: LoadCache, key: string, ttlMs: number) {
    this.#cache = cache;
    this.#key = key;
    this.#ttlMs = ttlMs;
  }

  /** Takes the lock if it is free, and renews it until `release`. */
  async acquire(): Promise<boolean> {
    this.#holder ||= crypto.getRandomValues(new Uint32Array(4)).join("-");
    if (await this.#put("absent") === null) return false;
    this.#scheduleRenewal();
    return true;
  }

  async isHeld(): Promise<boolean> {
    return await this.#version() !== null;
  }

  /** Releases the lock. Never rejects: if the delete fails, the lock expires on its own. */
  async release(): Promise<void> {
    this.#cancelRenewal?.();
    this.#cancelRenewal = null;
    await this.#renewal;
    await this.#ifHeld((version) => this.#cache.deleteIf(this.#key, version));
  }

  #scheduleRenewal(): void {
    this.#cancelRenewal = startTimeout(() => {
      this.#renewal = this.#ifHeld((version) => this.#put(version)).then(() => {
        if (this.#cancelRenewal !== null) this.#scheduleRenewal();
      });
    }, this.#ttlMs / 3);
  }

  async #ifHeld(write: (version: bigint) => Promise<unknown>): Promise<void> {
    try {
      const version = await this.#version();
      if (version !== null) await write(version);
    } catch {
      // The next renewal tries again, or the lock expires.
    }
  }

  async #version(): Promise<bigint | null> {
    const entry = await this.#cache.entry(this.#key);
    return entry !== null && fromUtf8(entry.value) === this.#holder ? entry.version : null;
  }

  #put(condition: bigint | "absent"): Promise<bigint | null> {
    return this.#cache.putIf(this.#key, this.#holder, condition, { ttlMs: this.#ttlMs });
  }
}
