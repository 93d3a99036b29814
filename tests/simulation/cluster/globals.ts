// Replaces this thread's timers, clocks, randomness and RSS with those of the calling simulated
// process, so that production code runs unchanged and deterministically. It cannot be undone: only
// the simulation's worker calls it. Imports from `node:timers` and `node:crypto` are not replaced.

import { getActiveResourcesInfo } from "node:process";
import { setImmediate as realTurn } from "node:timers/promises";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { currentProcess } from "./scheduler.ts";

/**
 * Maximum signing keys in the signature cache. Every seed has its own keys, and a worker may run
 * for hours.
 */
const MAX_REMEMBERED_KEYS = 100;

/** Virtualizes time, randomness and memory, and disables the real `fetch`. */
export function virtualizeGlobals(): void {
  virtualizeTimers();
  virtualizeClocks();
  virtualizeCrypto();
  Math.random = () => currentProcess()!.scheduler.random.next();
  Deno.memoryUsage = () => {
    return { rss: currentProcess()!.residentBytes, heapTotal: 0, heapUsed: 0, external: 0 };
  };
  globalThis.fetch = () => Promise.reject(new TypeError("a simulation has no real network"));
  virtualizeStacks();
}

/**
 * Workers send stack traces to the broker, so their length decides a seed's course. They must hold
 * neither the checkout's path nor the runtime's frames, which vary with the real event loop.
 */
function virtualizeStacks(): void {
  const { stackTraceLimit } = Error;
  const prepareStackTrace = (error: Error, frames: object[]): string => {
    const own = frames.map(String).filter((frame) => !/\bext:/.test(frame));
    const lines = [error, ...own.slice(0, stackTraceLimit)];
    return lines.join("\n    at ").replaceAll(REPOSITORY_ROOT.pathname, "");
  };
  // The runtime's frames count towards the limit, and must not displace others.
  Object.assign(Error, { prepareStackTrace, stackTraceLimit: 2 * stackTraceLimit });
}

class Timer {
  isCancelled = false;

  unref(): this {
    return this;
  }
}

function virtualizeTimers(): void {
  const start = (task: () => void, delayMs: number, repeats: boolean): Timer => {
    const [process, timer] = [currentProcess()!, new Timer()];
    const schedule = () =>
      process.after(delayMs, () => {
        if (repeats) schedule();
        task();
      }, () => timer.isCancelled);
    schedule();
    return timer;
  };
  const starter =
    (repeats: boolean) => (task: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) =>
      start(() => task(...args), ms >= 1 && ms < 2 ** 31 ? ms : 1, repeats);
  const cancel = (timer: unknown): void => {
    if (timer instanceof Timer) timer.isCancelled = true;
  };
  Object.assign(globalThis, {
    setTimeout: starter(false),
    setInterval: starter(true),
    setImmediate: (task: () => void) => start(task, 0.01, false),
    clearTimeout: cancel,
    clearInterval: cancel,
    clearImmediate: cancel,
  });
  Object.assign(Deno, { unrefTimer: () => {} });
  AbortSignal.timeout = (delayMs) => {
    const controller = new AbortController();
    start(() => controller.abort(new DOMException("timed out", "TimeoutError")), delayMs, false);
    return controller.signal;
  };
}

function virtualizeClocks(): void {
  performance.now = () => currentProcess()?.monotonicMs() ?? 0;
  Date.now = () => {
    const process = currentProcess();
    if (process === undefined) return 0;
    return Math.floor(process.scheduler.startMs + process.nowMs() + process.wallOffsetMs);
  };
  globalThis.Date = new Proxy(Date, {
    construct: (real, args) => Reflect.construct(real, args.length > 0 ? args : [Date.now()]),
  });
}

function virtualizeCrypto(): void {
  crypto.getRandomValues = (array) => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    for (let at = 0; at < bytes.length; at++) bytes[at] = Math.random() * 256;
    return array;
  };
  crypto.randomUUID = () => {
    const hex = (bytes: number) => crypto.getRandomValues(new Uint8Array(bytes)).toHex();
    return `${hex(4)}-${hex(2)}-${hex(2)}-${hex(2)}-${hex(6)}`;
  };
  rememberSignatures();
  // These calls complete on another thread, so virtual time is paused until they settle.
  for (const name of ["importKey", "sign", "verify", "digest"] as const) {
    const real = crypto.subtle[name];
    const ordered = (...args: unknown[]) => {
      const process = currentProcess()!;
      const result = Reflect.apply(real, crypto.subtle, args);
      const settled = Promise.allSettled([result]);
      return new Promise((resolve) =>
        process.scheduler.events.after(0, async () => {
          await settled;
          // The client's real immediates have run for an unknown number of turns, so let them end.
          while (getActiveResourcesInfo().includes("Immediate")) await realTurn();
          process.after(0.05, () => resolve(result));
        })
      );
    };
    Object.assign(crypto.subtle, { [name]: ordered });
  }
}

/** Caches signature checks, because every request of a run carries one of a few tokens. */
function rememberSignatures(): void {
  const { subtle } = crypto;
  const [importKey, verify] = [subtle.importKey, subtle.verify];
  const keys = new Map<string, Promise<CryptoKey>>();
  const verdicts = new WeakMap<CryptoKey, Map<string, Promise<boolean>>>();
  Object.assign(subtle, {
    importKey(...args: unknown[]): Promise<CryptoKey> {
      if (keys.size >= MAX_REMEMBERED_KEYS) keys.clear();
      const real = () => Reflect.apply(importKey, subtle, args);
      return args[0] === "jwk" ? keys.getOrInsertComputed(JSON.stringify(args), real) : real();
    },
    verify(...args: [AlgorithmIdentifier, CryptoKey, unknown, unknown]): Promise<boolean> {
      const [algorithm, key, signature, data] = args;
      const real = () => Reflect.apply(verify, subtle, args);
      if (!(signature instanceof Uint8Array && data instanceof Uint8Array)) return real();
      const question = `${JSON.stringify(algorithm)} ${signature.toBase64()} ${data.toBase64()}`;
      return verdicts.getOrInsert(key, new Map()).getOrInsertComputed(question, real);
    },
  });
}
