// The network and timer interfaces of replication. This folder has no clock, timer or socket of its
// own, so that a simulation can provide them.

import type { LogAnswer, LogRequest } from "./messages.ts";

/** Sends a request to a replica. Never rejects; `null`: no response, though it may have arrived. */
export interface AskReplica {
  (node: string, request: LogRequest): Promise<LogAnswer | null>;
  /** Sends a request without a promise. The write path uses it if present. */
  readonly send?: SendToReplica;
}

/** Sends a request to a replica, and calls `done` once with the response or `null`. */
export type SendToReplica = (
  node: string,
  request: LogRequest,
  done: (answer: LogAnswer | null) => void,
) => void;

/** The `AskReplica` that sends with `send`. */
export function askingWith(send: SendToReplica): AskReplica {
  const ask: AskReplica = (node, request) => new Promise((done) => send(node, request, done));
  return Object.assign(ask, { send });
}

/** The callback form of `ask`. */
export function senderOf(ask: AskReplica): SendToReplica {
  return ask.send ?? ((node, request, done) => void ask(node, request).then(done));
}

/** Runs `run` after a delay; returns a function that cancels it. */
export type Later = (delayMs: number, run: () => void) => () => void;

/** The clocks of a broker, in milliseconds. */
export interface Clocks {
  /** Monotonic time; it may stand still while the host is suspended. */
  readonly nowMs: () => number;
  /** Unix time; it may be stepped. */
  readonly wallMs: () => number;
}
