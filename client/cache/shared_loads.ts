// `getOrSet`: one loader per key across processes (spec/client.md §9). The callers of one client
// share a load, and clients compete for a lock entry that its holder renews. Rule: a loaded value
// is stored only while the lock is held, and never replaces another value.

import { watchCall } from "../call/call_guard.ts";
import { TimeoutError } from "../errors/classes.ts";
import { toBytes } from "../internal/bytes.ts";
import type { BytesLike, CallOptions } from "../types.ts";
import type { FailFast } from "./fail_fast.ts";
import { idOf, Lock, type LockCache, pollDelayMs } from "./lock.ts";

const OPERATION = "cache.getOrSet";
/** The lock key is the key plus a suffix, so a permission on a key prefix covers the lock too. */
const LOCK_SUFFIX = "\u001flock";

/** The cache methods that a load uses. */
interface LoadCache extends LockCache {
  get(key: string): Promise<Uint8Array | null>;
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

function failingFast({ cache, failFast }: LoadRequest): LoadCache {
  return {
    namespace: cache.namespace,
    name: cache.name,
    get: (key) => failFast.run(OPERATION, () => cache.get(key)),
    entry: (...args) => failFast.run(OPERATION, () => cache.entry(...args)),
    putVersioned: (...args) => failFast.run(OPERATION, () => cache.putVersioned(...args)),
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
  const lock = new Lock(cache, key + LOCK_SUFFIX, lockMs, OPERATION);
  try {
    for (let polls = 0;; polls++) {
      const cached = await cache.get(key);
      if (cached !== null) return cached;
      signal.throwIfAborted();
      if (await lock.acquire()) break;
      await unlessAborted(
        new Promise((resolve) => setTimeout(resolve, pollDelayMs(polls))),
        signal,
      );
    }
    // Check the cache again: the lock's previous holder may have stored a value just before it
    // released the lock.
    const cached = await cache.get(key);
    if (cached !== null) return cached;
    signal.throwIfAborted();
    const value = toBytes(await unlessAborted(load(signal), signal), OPERATION);
    if (await lock.read() === null || !isWanted()) return value;
    const stored = await cache.putVersioned(key, value, "absent", ttlMs === null ? {} : { ttlMs });
    return stored === null ? await cache.get(key) ?? value : value;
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
