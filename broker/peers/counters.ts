// Counters of inter-broker traffic (spec/replication.md §18).

/** The outcome of a request to another broker. */
export type RequestOutcome = "answered" | PeerFailure;

/** Why a request got no response. */
export type PeerFailure =
  /** Too many requests are in flight; nothing was sent. */
  | "shed"
  /** There is no connection, and nothing was sent. */
  | "unreachable"
  /** The message violates a protocol limit; nothing was sent. */
  | "not_sendable"
  /** The connection was lost; the request may have been received. */
  | "disconnected"
  /** No response in time; the request may have been received. */
  | "timed_out";

/** Totals since the broker started, except for the gauges of open connections. */
export class PeerCounters {
  /** Open outbound connections. */
  dialled = 0;
  /** Open inbound connections. */
  inbound = 0;
  /** Open connections over TCP, in either direction. */
  overTcp = 0;
  /** Connection attempts, by outcome. */
  readonly attempts = { connected: 0, unreachable: 0, handshake: 0 };
  readonly requests: Record<RequestOutcome, number> = {
    answered: 0,
    shed: 0,
    unreachable: 0,
    not_sendable: 0,
    disconnected: 0,
    timed_out: 0,
  };
  /** Forwarded client requests, by outcome. */
  readonly forwards = { ok: 0, refused: 0, exhausted: 0, indeterminate: 0 };
  forwardRetries = 0;
  /** Requests served for other brokers, by outcome. */
  readonly served = { ok: 0, refused: 0, error: 0, unsupported_kind: 0 };
  /** Rejected inbound connections, by reason. */
  readonly rejected = { handshake: 0, total: 0, per_source: 0, unproven: 0 };
}
