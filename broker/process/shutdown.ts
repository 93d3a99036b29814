// The shutdown sequence (spec/operations.md §13): fail readiness, keep serving for the predrain
// time, drain within one deadline, close, and stop metrics last. A second request skips the waits.

import type { Logger } from "@felix/service";
import type { ProcessMetrics } from "../metrics/counters.ts";
import type { ProbeState } from "./readiness.ts";

export interface ShutdownOptions {
  readonly predrainMs: number;
  readonly drainMs: number;
  readonly state: ProbeState;
  readonly metrics: ProcessMetrics;
  readonly log: Logger;
  /** Drains, and returns the subsystems that did not finish in time. */
  drain(budgetMs: number): Promise<{ readonly forced: readonly string[] }>;
  /** Closes everything immediately; makes a running `drain` return. */
  close(): Promise<void>;
  nowMs(): number;
  /** Resolves after `ms`, or at once when `signal` is or gets aborted. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}

export interface Shutdown {
  /** Resolves when everything but the probes is closed. Never rejects. */
  readonly done: Promise<void>;
  /** Skips the remaining waits, which forces the shutdown. */
  abortWaits(): void;
}

/** How long a drain may overrun its timeout before it is abandoned. */
const GRACE_MS = 2000;

/** Starts to shut down. `cause` names the signal or event. */
export function beginShutdown(cause: string, options: ShutdownOptions): Shutdown {
  const aborted = new AbortController();
  return { done: run(cause, options, aborted.signal), abortWaits: () => aborted.abort() };
}

async function run(cause: string, options: ShutdownOptions, aborted: AbortSignal): Promise<void> {
  const { state, metrics, log, predrainMs, drainMs } = options;
  const started = options.nowMs();
  state.ready = "draining";
  metrics.ready = 0;
  log.info("shutdown requested", { reason: cause, predrain_ms: predrainMs, deadline_ms: drainMs });
  if (predrainMs > 0) await options.sleep(predrainMs, aborted);
  const drainStarted = options.nowMs();
  const forced = await drained(options, aborted);
  metrics.drainDurationMs = Math.round(options.nowMs() - drainStarted);
  for (const subsystem of forced) {
    metrics.drainForced[subsystem] = (metrics.drainForced[subsystem] ?? 0) + 1;
  }
  const elapsed = Math.round(options.nowMs() - started);
  if (forced.length === 0) log.info("drain complete", { elapsed_ms: elapsed });
  else {
    log.warn("drain deadline expired; forcing cancellation", {
      elapsed_ms: elapsed,
      deadline_ms: drainMs,
      unfinished: forced,
    });
  }
  try {
    await options.close();
  } catch (error) {
    log.warn("closing failed", { error, code: "close_failed" });
  }
}

/** Drains and returns the subsystems that did not finish, also if the drain fails or hangs. */
async function drained(
  options: ShutdownOptions,
  aborted: AbortSignal,
): Promise<readonly string[]> {
  const over = new AbortController();
  const giveUp = AbortSignal.any([aborted, over.signal]);
  const draining = options.drain(options.drainMs).then(
    ({ forced }) => forced,
    (error) => {
      options.log.error("drain failed", { error, code: "drain_failed" });
      return ["broker"];
    },
  );
  const late = options.sleep(options.drainMs + GRACE_MS, giveUp).then(() => null);
  const forced = await Promise.race([draining, late]);
  over.abort();
  if (forced !== null) return forced;
  await options.close().catch(() => {});
  // Closing should make the drain resolve with its unfinished subsystems; wait up to `GRACE_MS` for
  // that.
  const returned = new AbortController();
  const never = options.sleep(GRACE_MS, returned.signal).then(() => ["connections"]);
  return await Promise.race([draining, never]).finally(() => returned.abort());
}

/** Maximum delay of a runtime timer; a longer one fires immediately. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Resolves after `ms`, however long that is, or at once when `signal` is or gets aborted. */
export async function interruptibleSleep(ms: number, signal: AbortSignal): Promise<void> {
  for (let leftMs = ms;; leftMs -= LONGEST_TIMER_MS) {
    await sleepOnce(Math.min(leftMs, LONGEST_TIMER_MS), signal);
    if (leftMs <= LONGEST_TIMER_MS || signal.aborted) return;
  }
}

function sleepOnce(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const finish = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    signal.addEventListener("abort", finish);
  });
}
