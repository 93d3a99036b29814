// Dials a broker that may be coming back this very moment. QUIC repeats a first packet that nobody
// took after 1, 2 and 4 seconds; a fresh attempt beside the old one finds the broker sooner. The
// rule: one connection comes out, every other attempt is given up.

import type { Connection } from "@felix/transport";

/** Milliseconds after which another attempt begins beside those under way. */
const STAGGER_MS = 500;

/** Whether a dial failed because a TCP port was closed or unreachable, where QUIC hears nothing. */
export function isUnreachable(error: unknown): error is Error {
  if (!(error instanceof Error)) return false;
  // A WebSocket dial says so where a proxy or the browser hides the TCP error.
  if ("code" in error && error.code === "server_unavailable") return true;
  return ("syscall" in error && error.syscall === "connect") || isUnreachable(error.cause);
}

/**
 * Calls `dial` until one attempt succeeds, all have failed, or `signal` fires. Rejects as the last
 * attempt did. A closed TCP port counts as silence, so calls outlast a restart on any transport.
 * Without `mayOverlap`, an attempt begins only after the previous one has failed.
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
    let underWay = 0;
    let settled = false;
    let lastError: unknown;
    const giveUp = (): void => {
      if (underWay > 0) return;
      settle();
      reject(lastError);
    };
    const settle = (): void => {
      signal.removeEventListener("abort", giveUp);
      settled = true;
      clearInterval(timer);
    };
    const attempt = (): void => {
      if (underWay > 0 && !mayOverlap) return;
      underWay++;
      dial(either).then((connection) => {
        if (settled) return connection.close(0, "another attempt was faster");
        settle();
        losers.abort();
        resolve(connection);
      }, (error) => {
        underWay--;
        if (!signal.aborted || !isUnreachable(lastError)) lastError = error;
        // A quick refusal is an answer: only silence is worth another attempt.
        if (signal.aborted || !isUnreachable(error)) giveUp();
      });
    };
    const timer = setInterval(attempt, staggerMs);
    signal.addEventListener("abort", giveUp);
    attempt();
  });
}
