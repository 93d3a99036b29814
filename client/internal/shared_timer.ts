// Timeouts that are nearly always cancelled at once, such as those of a call that is answered. They
// share one timer of the runtime, and only those that outlast it get their own. Rule: no timer
// remains once all are cancelled.

import { monotonicMs } from "../runtime/runtime.ts";
import { startTimeout } from "./timeout.ts";

/** How long timeouts share a timer. */
const SHARED_MS = 20;

interface Timeout {
  /** `null` once it is cancelled. */
  run: (() => void) | null;
  readonly dueMs: number;
  /** Cancels its own timer, once it has one. */
  stop: (() => void) | null;
}

/** Calls `run` once after `delayMs`, and returns a cancel function. */
export type StartTimeout = (run: () => void, delayMs: number) => () => void;

/** Returns a `startTimeout` whose timeouts share a timer. */
export function sharedTimer(): StartTimeout {
  let sharing: Timeout[] = [];
  let uncancelled = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const separate = (): void => {
    const nowMs = monotonicMs();
    for (const timeout of sharing) {
      if (timeout.run === null) continue;
      timeout.stop = startTimeout(timeout.run, Math.max(0, Math.ceil(timeout.dueMs - nowMs)));
    }
    sharing = [];
    uncancelled = 0;
  };

  const cancel = (timeout: Timeout): void => {
    if (timeout.run === null) return;
    timeout.run = null;
    if (timeout.stop !== null) return timeout.stop();
    if (--uncancelled > 0) return;
    clearTimeout(timer);
    sharing = [];
  };

  return (run, delayMs) => {
    if (delayMs <= SHARED_MS) return startTimeout(run, delayMs);
    const timeout = { run, dueMs: monotonicMs() + delayMs, stop: null };
    sharing.push(timeout);
    if (uncancelled++ === 0) timer = setTimeout(separate, SHARED_MS);
    return () => cancel(timeout);
  };
}
