// Runs a test on a virtual clock, which jumps to the next timer whenever nothing else can run. The
// test must do no real I/O, since the clock would not wait for it. As under Deno's sanitizer, a
// test fails if it leaves a timer running.

import { assert, assertEquals } from "@std/assert";
import { setImmediate } from "node:timers/promises";

/** Turns of the event loop that pass before the clock moves; the client nests two immediates. */
const QUIET_TURNS = 3;
/** A test that is still running after this much virtual time is stuck. */
const LIMIT_MS = 30 * 60_000;

class Timer {
  dueMs = 0;

  constructor(
    readonly task: () => void,
    readonly delayMs: number,
    readonly kind: "timeout" | "interval" | "network",
  ) {}

  unref(): this {
    return this;
  }
}

class Clock {
  nowMs = Math.ceil(performance.now());
  /** The pending timers, latest first. */
  readonly timers: Timer[] = [];

  start(timer: Timer): Timer {
    timer.dueMs = this.nowMs + timer.delayMs;
    const at = this.timers.findLastIndex(({ dueMs }) => dueMs > timer.dueMs);
    this.timers.splice(at + 1, 0, timer);
    return timer;
  }

  cancel(timer: Timer): void {
    const at = this.timers.indexOf(timer);
    if (at >= 0) this.timers.splice(at, 1);
  }

  async runUntil(isOver: () => boolean): Promise<void> {
    for (const endMs = this.nowMs + LIMIT_MS;;) {
      const turns = this.timers.at(-1)?.dueMs === this.nowMs ? 1 : QUIET_TURNS;
      for (let turn = 0; turn < turns; turn++) await setImmediate();
      if (isOver()) return;
      const timer = this.timers.pop();
      assert(timer !== undefined && timer.dueMs < endMs, "the test is stuck");
      this.nowMs = timer.dueMs;
      if (timer.kind === "interval") this.start(timer);
      timer.task();
    }
  }
}

let running: Clock | null = null;

/** Starts a timer of the simulated network, which may outlive the test. */
export function networkTimeout(delayMs: number, task: () => void): void {
  assert(running !== null, "the in-memory network needs the `test` of virtual_time.ts");
  running.start(new Timer(task, delayMs, "network"));
}

/** Waits on the virtual clock, which the timers of `node:timers` do not use. */
export function sleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

/** Replaces members of `target` until `stack` is disposed. */
function replace<T extends object>(stack: DisposableStack, target: T, members: object): void {
  const real = Object.keys(members).map((name) => [name, target[name as keyof T]]);
  stack.defer(() => void Object.assign(target, Object.fromEntries(real)));
  Object.assign(target, members);
}

/** Registers a test that runs on virtual time. */
export function test(name: string, body: () => void | Promise<void>): void {
  Deno.test(name, async () => {
    using stack = new DisposableStack();
    const clock = running = new Clock();
    stack.defer(() => running = null);
    const starter =
      (kind: Timer["kind"]) => (task: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) =>
        clock.start(new Timer(() => task(...args), ms >= 1 && ms < 2 ** 31 ? ms : 1, kind));
    const cancel = (timer: Timer): void => clock.cancel(timer);
    const epochMs = Date.now() - clock.nowMs;
    replace(stack, globalThis, {
      setTimeout: starter("timeout"),
      setInterval: starter("interval"),
      clearTimeout: cancel,
      clearInterval: cancel,
    });
    replace(stack, performance, { now: () => clock.nowMs });
    replace(stack, Date, { now: () => Math.floor(epochMs + clock.nowMs) });
    replace(stack, AbortSignal, {
      timeout(delayMs: number) {
        const abort = new AbortController();
        networkTimeout(delayMs, () => abort.abort(new DOMException("timed out", "TimeoutError")));
        return abort.signal;
      },
    });
    let isOver = false;
    const result = Promise.try(body);
    result.then(() => isOver = true, () => isOver = true);
    await clock.runUntil(() => isOver);
    await result;
    const leaked = clock.timers.filter(({ kind }) => kind !== "network");
    assertEquals(
      leaked.map(({ kind, delayMs }) => `${kind} of ${delayMs} ms`),
      [],
      "leaked timers",
    );
  });
}
