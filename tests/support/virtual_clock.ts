// A clock for tests without real I/O. It replaces the global timers and clocks, and jumps to the
// next timer whenever nothing else can run, so a busy machine causes no timeout and a wait costs no
// time. It waits for WebCrypto, but not for files or sockets.

import { assertEquals } from "@std/assert";
import { setImmediate } from "node:timers/promises";

/** Turns of the event loop that pass before the clock moves; the client nests two immediates. */
const QUIET_TURNS = 3;
/** The clock stops after this much time, so that Deno reports a stuck test. */
const LIMIT_MS = 3 * 3_600_000;
const CRYPTO_CALLS = ["digest", "exportKey", "generateKey", "importKey", "sign", "verify"] as const;

class Timer {
  dueMs = 0;
  /** Orders timers that are due at the same time. */
  sequence = 0;
  hasRef = true;

  constructor(readonly task: () => void, readonly delayMs: number, readonly repeats: boolean) {}

  unref(): this {
    this.hasRef = false;
    return this;
  }
}

function isBefore(a: Timer, b: Timer): boolean {
  return a.dueMs === b.dueMs ? a.sequence < b.sequence : a.dueMs < b.dueMs;
}

/** The pending timers in a binary heap, because a test under load has tens of thousands. */
class TimerQueue {
  readonly pending = new Set<Timer>();
  /** Also holds cancelled timers, until they reach the top. */
  readonly #heap: Timer[] = [];
  #sequence = 0;

  add(timer: Timer): void {
    timer.sequence = this.#sequence++;
    this.pending.add(timer);
    let at = this.#heap.length;
    for (;;) {
      const parentAt = (at - 1) >> 1;
      const parent = at === 0 ? undefined : this.#heap[parentAt];
      if (parent === undefined || isBefore(parent, timer)) break;
      this.#heap[at] = parent;
      at = parentAt;
    }
    this.#heap[at] = timer;
  }

  /** The timer that is due first. */
  first(): Timer | undefined {
    while (this.#heap[0] !== undefined && !this.pending.has(this.#heap[0])) this.removeFirst();
    return this.#heap[0];
  }

  removeFirst(): void {
    const first = this.#heap[0];
    const last = this.#heap.pop();
    if (first === undefined || last === undefined) return;
    this.pending.delete(first);
    if (first === last) return;
    let at = 0;
    for (;;) {
      const left = this.#heap[2 * at + 1];
      if (left === undefined) break;
      const right = this.#heap[2 * at + 2];
      const child = right !== undefined && isBefore(right, left) ? right : left;
      if (isBefore(last, child)) break;
      this.#heap[at] = child;
      at = 2 * at + (child === left ? 1 : 2);
    }
    this.#heap[at] = last;
  }
}

/** The clock that has replaced the globals. */
let installed: VirtualClock | null = null;

/** Lets time pass while no timer runs, as in a process that is blocked. */
export function stall(durationMs: number): void {
  if (installed !== null) return installed.skip(durationMs);
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;);
}

/** Virtual time, from construction until disposal. */
export class VirtualClock implements Disposable {
  /** Undoes the replacements of globals. */
  readonly #restore = new DisposableStack();
  readonly #timers = new TimerQueue();
  readonly #crypto = new Set<Promise<unknown>>();
  #nowMs = Math.ceil(performance.now());
  readonly #endMs = this.#nowMs + LIMIT_MS;
  #isRunning = false;

  constructor() {
    installed = this;
    const starter =
      (repeats: boolean) => (task: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) =>
        this.#start(new Timer(() => task(...args), ms >= 1 && ms < 2 ** 31 ? ms : 1, repeats));
    const cancel = (timer: Timer): void => {
      this.#timers.pending.delete(timer);
    };
    const epochMs = Date.now() - this.#nowMs;
    this.#replace(Date, { now: () => Math.floor(epochMs + this.#nowMs) });
    this.#replace(performance, { now: () => this.#nowMs });
    this.#replace(Deno, { unrefTimer: (timer: Timer) => timer.unref() });
    this.#replace(globalThis, {
      setTimeout: starter(false),
      setInterval: starter(true),
      clearTimeout: cancel,
      clearInterval: cancel,
      Date: new Proxy(Date, {
        construct: (real, args) => Reflect.construct(real, args.length > 0 ? args : [Date.now()]),
      }),
    });
    this.#replace(AbortSignal, {
      timeout: (delayMs: number) => {
        const abort = new AbortController();
        this.after(delayMs, () => abort.abort(new DOMException("timed out", "TimeoutError")));
        return abort.signal;
      },
    });
    for (const name of CRYPTO_CALLS) {
      const real = crypto.subtle[name];
      const awaited = (...args: unknown[]) => {
        const result = Reflect.apply(real, crypto.subtle, args);
        const settled: Promise<unknown> = Promise.allSettled([result])
          .then(() => this.#crypto.delete(settled));
        this.#crypto.add(settled);
        return result;
      };
      this.#replace(crypto.subtle, { [name]: awaited });
    }
  }

  /** Starts a timer that may be pending at disposal, such as one of a simulated network. */
  after(delayMs: number, task: () => void): void {
    this.#start(new Timer(task, delayMs, false).unref());
  }

  /** Advances the time without running timers. */
  skip(durationMs: number): void {
    this.#nowMs += durationMs;
  }

  /** Resolves when what is due now has run. */
  settled(): Promise<void> {
    return new Promise((resolve) => this.after(0, resolve));
  }

  /** Fails if a timer is pending, as Deno's sanitizer does for real timers. */
  assertNoTimers(): void {
    const leaked = [...this.#timers.pending].filter(({ hasRef }) => hasRef);
    assertEquals(leaked.map(({ delayMs }) => `${delayMs} ms`), [], "leaked timers");
  }

  [Symbol.dispose](): void {
    installed = null;
    this.#timers.pending.clear();
    this.#restore.dispose();
  }

  #replace<T extends object>(target: T, members: object): void {
    const real = Object.keys(members).map((name) => [name, target[name as keyof T]]);
    this.#restore.defer(() => void Object.assign(target, Object.fromEntries(real)));
    Object.assign(target, members);
  }

  #start(timer: Timer): Timer {
    timer.dueMs = this.#nowMs + timer.delayMs;
    this.#timers.add(timer);
    if (!this.#isRunning) void this.#run();
    return timer;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (;;) {
      await this.#quiet();
      const timer = this.#timers.first();
      if (timer === undefined || timer.dueMs > this.#endMs) break;
      this.#timers.removeFirst();
      this.#nowMs = Math.max(this.#nowMs, timer.dueMs);
      if (timer.repeats) this.#start(timer);
      timer.task();
    }
    this.#isRunning = false;
  }

  /** Resolves when the next timer is due, or nothing but a timer can make progress. */
  async #quiet(): Promise<void> {
    for (let turn = 0; turn < QUIET_TURNS; turn++) {
      await setImmediate();
      if ((this.#timers.first()?.dueMs ?? Infinity) <= this.#nowMs) return;
      if (this.#crypto.size === 0) continue;
      await Promise.all(this.#crypto);
      turn = -1;
    }
  }
}
