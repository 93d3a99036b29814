// The network and timer interfaces of replication. This folder has no clock, timer or socket of its
// own, so that a simulation can provide them.

import type { LogAnswer, LogRequest } from "./messages.ts";

/** Sends a request to a replica. Never rejects; `null`: no response, though it may have arrived. */
export type AskReplica = (node: string, request: LogRequest) => Promise<LogAnswer | null>;

/** Runs `run` after a delay; returns a function that cancels it. */
export type Later = (delayMs: number, run: () => void) => () => void;

/** The clocks of a broker, in milliseconds. */
export interface Clocks {
  /** Monotonic time; it may stand still while the host is suspended. */
  readonly nowMs: () => number;
  /** Unix time; it may be stepped. */
  readonly wallMs: () => number;
}
