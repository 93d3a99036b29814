// Dials a broker that may be restarting. QUIC retransmits its first packet after 1, 2 and 4
// seconds, so a parallel new attempt connects sooner. One connection wins; the other attempts are
// cancelled.

import type { Connection } from "@felix/transport/browser";
import { isError } from "../internal/realm.ts";

/** Delay before another attempt starts in parallel. */
const STAGGER_MS = 500;
const MAX_STAGGER_MS = 2000;

/**
 * The delay between attempts for a broker whose dials have failed for `failingMs`. It grows in a
 * long outage, so that a process with many clients does not spend all its time dialling.
 */
export function staggerAfter(failingMs: number): number {
  return Math.min(Math.max(STAGGER_MS, failingMs / 10), MAX_STAGGER_MS);
}

/** Whether a dial failed on a closed or unreachable TCP port, where QUIC would time out. */
export function isUnreachable(error: unknown): error is Error {
  if (!isError(error)) return false;
  // A WebSocket dial reports this code when a proxy or the browser hides the TCP error.
  if ("code" in error && error.code === "server_unavailable") return true;
  return ("syscall" in error && error.syscall === "connect") || isUnreachable(error.cause);
}

/**
 * Calls `dial` until one attempt succeeds, all have failed, or `signal` fires. Rejects with the
 * last attempt's error. A closed TCP port is retried like a silent peer, so calls survive a broker
 * restart on any transport. Without `mayOverlap`, an attempt begins only after the previous one has
 * failed.
 */
export function hedgedDial(
  dial: (signal: AbortSignal) => Promise<Connection>,
  signal: AbortSignal,
  staggerMs: number = STAGGER_MS,
  mayOverlap = true,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const losers = new AbortController();
    const either = AbortSignal.any([signal, losers.signal]);
    let inflight = 0;
    let settled = false;
    let lastError: unknown;
    const giveUp = (): void => {
      if (inflight > 0) return;
      settle();
      reject(lastError);
    };
    const settle = (): void => {
      signal.removeEventListener("abort", giveUp);
      settled = true;
      clearInterval(timer);
    };
    const attempt = (): void => {
      if (inflight > 0 && !mayOverlap) return;
      inflight++;
      dial(either).then((connection) => {
        if (settled) return connection.close(0, "another attempt was faster");
        settle();
        losers.abort();
        resolve(connection);
      }, (error) => {
        inflight--;
        if (!signal.aborted || !isUnreachable(lastError)) lastError = error;
        // An explicit rejection is final; only an unreachable broker is dialled again.
        if (signal.aborted || !isUnreachable(error)) giveUp();
      });
    };
    const timer = setInterval(attempt, staggerMs);
    signal.addEventListener("abort", giveUp);
    attempt();
  });
}
