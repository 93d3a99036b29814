// `getOrSet`: one loader per key across processes (spec/client.md §9). The callers of one client
// share a load, and clients compete for a lock entry that its holder renews. Rule: a loaded value
// is stored only while the lock is held, and only if its key was not written or deleted meanwhile.

import { LOAD_SUFFIX } from "@felix/wire/internal";
import { CallGuard, watchCall } from "../call/call_guard.ts";
import { lastFailure } from "../call/timed_out.ts";
import { ConnectionError, InvalidArgumentError, TimeoutError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { toBytes } from "../internal/bytes.ts";
import { isArrayBuffer, isBytes } from "../internal/realm.ts";
import type { BytesLike, CallOptions } from "../types.ts";
import { type FailFast, STORE_TIMEOUT_MS } from "./fail_fast.ts";
import { idOf, Lock, type LockCache, pollDelayMs } from "./lock.ts";

const OPERATION = "cache.getOrSet";
/** After this many loads of other clients without a value, a waiter runs its own loader. */
const MAX_AWAITED_LOADS = 2;

/** The cache methods that a load uses. */
interface LoadCache extends LockCache {
  get(key: string, options?: CallOptions): Promise<Uint8Array | null>;
  getOrMiss(key: string, options: CallOptions): Promise<Uint8Array | bigint | "absent">;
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
  /** Aborts the loader function; fired when the last `getOrSet` caller stops waiting. */
  readonly abort: AbortController;
  result?: Promise<Uint8Array>;
  callers: number;
  /** `outdated`: the key was written or deleted while the loader ran. */
  state: "waiting" | "loading" | "outdated";
}

/** The loads in flight of one client. */
export class SharedLoads {
  readonly #loads = new Map<string, Load>();

  /** Joins the load of a key, or starts one. `options` end only this caller's wait. */
  async join(request: LoadRequest, options: CallOptions): Promise<Uint8Array> {
    options.signal?.throwIfAborted();
    const id = idOf(request.cache, request.key);
    let reject!: (reason: unknown) => void;
    const ended = new Promise<never>((_, fail) => reject = fail);
    const { timeoutMs = 0 } = options;
    const expire = (): void => {
      const cause = request.failFast.status.error ?? undefined;
      const message = `the value was not loaded within ${timeoutMs} ms${lastFailure(cause)}`;
      reject(new TimeoutError(timeoutMs, { message, operation: OPERATION, cause }));
    };
    const unwatch = watchCall(options, reject, expire);
    for (;;) {
      const running = this.#loads.get(id);
      const load = running ?? this.#start(id, request);
      const isLate = load.state !== "waiting";
      load.callers++;
      try {
        // The running load may be waiting for a request that it sent before an outage was noticed.
        const result = running ? request.failFast.run(OPERATION, () => load.result!) : load.result!;
        const value = await Promise.race([result, ended]);
        // A caller that came after the loader began may also have come after the change.
        if (isLate && load.state === "outdated") continue;
        unwatch?.();
        return new Uint8Array(value);
      } catch (error) {
        unwatch?.();
        throw error;
      } finally {
        if (--load.callers === 0 || load.state === "outdated") {
          if (this.#loads.get(id) === load) this.#loads.delete(id);
        }
        if (load.callers === 0) load.abort.abort();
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

  /** Does what `invalidate` does for every key that begins with `prefix`. */
  invalidateAll(cache: LoadCache, prefix: string): void {
    const start = idOf(cache, prefix);
    for (const id of this.#loads.keys()) if (id.startsWith(start)) this.#loads.delete(id);
  }

  #start(id: string, request: LoadRequest): Load {
    const load: Load = { abort: new AbortController(), callers: 0, state: "waiting" };
    this.#loads.set(id, load);
    load.result = getOrLoad(request, load, () => this.#loads.get(id) === load);
    return load;
  }
}

function failingFast({ cache, failFast }: LoadRequest): LoadCache {
  return {
    namespace: cache.namespace,
    name: cache.name,
    get: (...args) => failFast.run(OPERATION, () => cache.get(...args)),
    getOrMiss: (...args) => failFast.run(OPERATION, () => cache.getOrMiss(...args)),
    entry: (...args) => failFast.run(OPERATION, () => cache.entry(...args)),
    putVersioned: (...args) => failFast.run(OPERATION, () => cache.putVersioned(...args)),
    deleteIf: (...args) => failFast.run(OPERATION, () => cache.deleteIf(...args)),
  };
}

async function getOrLoad(
  request: LoadRequest,
  load: Load,
  isWanted: () => boolean,
): Promise<Uint8Array> {
  const { key, ttlMs, lockMs } = request;
  const { signal } = load.abort;
  const cache = failingFast(request);
  const lock = new Lock(cache, key + LOAD_SUFFIX, lockMs, OPERATION);
  const holders = new Set<string>();
  // The requests of one poll share a deadline, and so do all that follow the loader.
  let round: CallGuard | undefined;
  const nextRound = (): CallOptions => {
    round?.dispose();
    round = new CallGuard(OPERATION, {}, STORE_TIMEOUT_MS, request.failFast);
    round.isRead = true;
    return { signal: round.signal };
  };
  let limit = nextRound();
  try {
    for (let polls = 0; holders.size <= MAX_AWAITED_LOADS; polls++) {
      if (polls > 0) {
        const pause = new Promise((resolve) => setTimeout(resolve, pollDelayMs(polls - 1)));
        await unlessAborted(pause, signal);
        limit = nextRound();
      }
      const cached = await cache.get(key, limit);
      if (cached !== null) return cached;
      signal.throwIfAborted();
      if (await lock.acquire(null, limit)) break;
      const holder = await cache.entry(key + LOAD_SUFFIX, limit);
      if (holder !== null) holders.add(holder.text());
    }
    // Check the cache again: the lock's previous holder may have stored a value just before it
    // released the lock.
    const miss = await cache.getOrMiss(key, limit);
    if (typeof miss === "object") return miss;
    signal.throwIfAborted();
    load.state = "loading";
    const value = await runLoader(request, signal).finally(() => limit = nextRound());
    try {
      if (await lock.read(limit) === null || !isWanted()) return value;
      const options = ttlMs === null ? limit : { ...limit, ttlMs };
      if (await cache.putVersioned(key, value, miss, options) !== null) return value;
      load.state = "outdated";
      return await cache.get(key, limit) ?? value;
    } catch (error) {
      if (isOutage(error)) return value;
      throw error;
    }
  } finally {
    await round!.wait(lock.release()).catch(() => {});
    round!.dispose();
  }
}

async function runLoader({ load }: LoadRequest, signal: AbortSignal): Promise<Uint8Array> {
  const value = await unlessAborted(load(signal), signal);
  if (typeof value === "string" || isBytes(value) || isArrayBuffer(value)) {
    return toBytes(value, OPERATION);
  }
  const message = `the loader returned ${value === null ? value : typeof value}: ` +
    "return a string, such as JSON.stringify(value), a Uint8Array or an ArrayBuffer";
  throw new InvalidArgumentError({ message, operation: OPERATION });
}

/** Whether the broker cannot store a value for now, which is no reason to withhold it. */
function isOutage(error: unknown): boolean {
  return error instanceof ConnectionError || error instanceof TimeoutError ||
    (error instanceof FelixError &&
      (error.retryable || error.outcomeUnknown || error.detail?.reason === "key_memory"));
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
