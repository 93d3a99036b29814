// `withLock` and `tryLock` of one client (spec/client.md §9.1). Rule: of the callers that wait for
// one lock only the first asks the broker, and whatever a caller that gave up may hold is released.

import { CallGuard } from "../call/call_guard.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { CallOptions } from "../types.ts";
import { idOf, Lock, type LockCache, pollDelayMs } from "./lock.ts";

/** Settings of `withLock` and `tryLock`. `timeoutMs` limits the wait, not the hold. */
export interface LockOptions extends CallOptions {
  /** Milliseconds that the lock outlives a crashed holder; at least 100, default 15,000. */
  readonly leaseMs?: number;
}

/** What the holder of a lock works with. */
export interface LockContext {
  /** Higher than that of every earlier holder. Pass it to the resource that the lock guards. */
  readonly fence: bigint;
  /** Fires with a `LockLostError` when the lock is lost; in `withLock` also with its `signal`. */
  readonly signal: AbortSignal;
}

/** A lock that is renewed until it is released or lost. */
export interface HeldLock extends LockContext, AsyncDisposable {
  /** Releases the lock. Never rejects: a lock that cannot be released expires. */
  release(): Promise<void>;
}

/** The validated arguments of a call. */
export interface LockRequest {
  readonly operation: string;
  readonly cache: LockCache;
  readonly key: string;
  readonly leaseMs: number;
}

/** The locks that one client holds or waits for. */
export class Locks {
  readonly #core: ClientCore;
  /** By lock, the `withLock` calls in order of arrival, each with the function that starts it. */
  readonly #queues = new Map<string, Map<CallGuard, () => void>>();
  readonly #waiting = new Set<CallGuard>();
  readonly #held = new Set<Lock>();
  /** The puts and releases in flight. */
  readonly #pending = new Set<Promise<void>>();

  constructor(core: ClientCore) {
    this.#core = core;
  }

  async try(request: LockRequest, options: CallOptions): Promise<HeldLock | null> {
    const guard = this.#begin(request, options, this.#core.settings.requestTimeoutMs);
    const lock = await this.#take(request, guard).finally(() => this.#end(guard));
    if (lock === null) return null;
    const release = () => this.#release(lock);
    return {
      fence: lock.fence,
      get signal() {
        return lock.signal;
      },
      release,
      [Symbol.asyncDispose]: release,
    };
  }

  async with<Result>(
    request: LockRequest,
    run: (lock: LockContext) => Result | Promise<Result>,
    options: CallOptions,
  ): Promise<Result> {
    const guard = this.#begin(request, options, Infinity);
    const id = idOf(request.cache, request.key);
    const queue = this.#queues.get(id) ?? new Map<CallGuard, () => void>();
    this.#queues.set(id, queue);
    const turn = new Promise<void>((resolve) => queue.set(guard, resolve));
    const leave = (): void => {
      if (!queue.delete(guard)) return;
      if (queue.size === 0) this.#queues.delete(id);
      else queue.values().next().value!();
    };
    let lock: Lock | null;
    try {
      if (queue.size > 1) await guard.wait(turn);
      for (let polls = 0; (lock = await this.#take(request, guard)) === null; polls++) {
        await guard.delay(pollDelayMs(polls));
      }
    } catch (error) {
      // In an outage the others would otherwise fail one after another, each after its retries.
      if (!guard.signal.aborted) { for (const other of queue.keys()) other.cancel(error); }
      leave();
      throw error;
    } finally {
      this.#end(guard);
    }
    return await this.#hold(lock, run, options.signal, leave);
  }

  /** Ends all waits and holds. A held lock is left to expire, since its holder may still work. */
  close(): void {
    for (const guard of this.#waiting) guard.cancel(clientClosed("cache"));
    for (const lock of this.#held) lock.lose("the client is closed");
  }

  /** Resolves once the puts and releases in flight have ended. */
  async drained(): Promise<void> {
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }

  async #hold<Result>(
    lock: Lock,
    run: (lock: LockContext) => Result | Promise<Result>,
    outer: AbortSignal | undefined,
    leave: () => void,
  ): Promise<Result> {
    const abort = new AbortController();
    const cancel = (): void => abort.abort(outer!.reason);
    outer?.addEventListener("abort", cancel);
    lock.signal.addEventListener("abort", () => {
      abort.abort(lock.signal.reason);
      // A function that ignores its signal must not block this client's other callers.
      leave();
    });
    try {
      outer?.throwIfAborted();
      lock.signal.throwIfAborted();
      return await run({
        fence: lock.fence,
        get signal() {
          void lock.signal;
          return abort.signal;
        },
      });
    } finally {
      outer?.removeEventListener("abort", cancel);
      await this.#release(lock);
      leave();
      // Replaces the function's outcome: its result is unprotected, and its error a consequence.
      lock.signal.throwIfAborted();
    }
  }

  /** Takes the lock if it is free. */
  async #take(request: LockRequest, guard: CallGuard): Promise<Lock | null> {
    for (;;) {
      guard.check();
      const lock = new Lock(request.cache, request.key, request.leaseMs, request.operation);
      // The put is not cancelled with the call, because the release must come after it.
      const taking = lock.acquire();
      const settled = this.#track(taking);
      try {
        if (!await guard.wait(taking)) return null;
        guard.check();
      } catch (error) {
        void this.#track(settled.then(() => lock.release()));
        throw error;
      }
      if (!lock.signal.aborted) {
        this.#held.add(lock);
        lock.signal.addEventListener("abort", () => this.#held.delete(lock));
        return lock;
      }
      // The answer took longer than the lease.
      await guard.wait(this.#release(lock));
    }
  }

  #release(lock: Lock): Promise<void> {
    this.#held.delete(lock);
    return this.#track(lock.release());
  }

  #track(work: Promise<unknown>): Promise<void> {
    const forget = (): void => void this.#pending.delete(settled);
    const settled = work.then(forget, forget);
    this.#pending.add(settled);
    return settled;
  }

  #begin({ operation }: LockRequest, options: CallOptions, defaultMs: number): CallGuard {
    if (this.#core.closed) throw clientClosed(operation);
    const guard = new CallGuard(operation, options, defaultMs);
    this.#waiting.add(guard);
    return guard;
  }

  #end(guard: CallGuard): void {
    guard.dispose();
    this.#waiting.delete(guard);
  }
}
