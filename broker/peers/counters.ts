// What happened between brokers, as plain numbers (spec/replication.md §18).

/** What became of a request to another broker. */
export type RequestOutcome = "answered" | PeerFailure;

/** Why a request has no answer. */
export type PeerFailure =
  /** Too much is under way; nothing was sent. */
  | "shed"
  /** There is no connection, and nothing was sent. */
  | "unreachable"
  /** No peer would read it; nothing was sent. */
  | "not_sendable"
  /** The connection was lost; nobody can say whether it was heard. */
  | "disconnected"
  /** No answer in time; nobody can say whether it was heard. */
  | "timed_out";

/** Counted since the broker started, but for those that say how many there are. */
export class PeerCounters {
  /** Connections to others that are open. */
  dialled = 0;
  /** Connections of others that are open. */
  inbound = 0;
  /** Open connections over TCP, in either direction. */
  overTcp = 0;
  /** Attempts to connect. */
  readonly attempts = { connected: 0, unreachable: 0, handshake: 0 };
  readonly requests: Record<RequestOutcome, number> = {
    answered: 0,
    shed: 0,
    unreachable: 0,
    not_sendable: 0,
    disconnected: 0,
    timed_out: 0,
  };
  /** Requests of clients that were handed on, by how they ended. */
  readonly forwards = { ok: 0, refused: 0, exhausted: 0, indeterminate: 0 };
  /** Further attempts at them. */
  forwardRetries = 0;
  /** Requests of others. */
  readonly served = { ok: 0, refused: 0, error: 0, unsupported_kind: 0 };
  /** Connections of others that were turned away. */
  readonly rejected = { handshake: 0, total: 0, per_source: 0, unproven: 0 };
}
