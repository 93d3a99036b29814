// A worker on a consumer group as the application sees it (spec/client.md §11.2).

import type { Claim } from "../claim_types.ts";

/** What becomes of a record. */
export type Verdict = "ack" | "nack" | "deadLetter" | {
  readonly nack: { readonly delayMs: number };
};

/** What a handler is told besides the record. */
export interface HandlerContext {
  /** Fires when another member may get the record, or when the worker gives up waiting. */
  readonly signal: AbortSignal;
}

/** Works on one record. Any result but a verdict acks it; throwing gives it back after a while. */
export type ClaimHandler = (
  claim: Claim,
  context: HandlerContext,
) => void | Verdict | Promise<void | Verdict>;

/** How failed records come again. */
export interface WorkerRetry {
  /** Milliseconds that the first delay is drawn below; doubles each time. Default 1000. */
  readonly baseMs?: number;
  /** Milliseconds that no delay exceeds; default 300 000, or `baseMs` if that is more. */
  readonly maxMs?: number;
  /**
   * Deliveries after which a failed record becomes a dead letter; default the broker's. A higher
   * value raises the limit of the whole group, except on brokers of 0.1.0.
   */
  readonly maxAttempts?: number;
}

/** Settings of `consume`. */
export interface GroupWorkerOptions {
  /** Handlers at once, over all shards; default 8. */
  readonly concurrency?: number;
  /**
   * Records held beyond those being handled, for however long that takes. Default: what the
   * handlers were measured to finish in 50 ms, up to 512, and for at most 200 ms.
   */
  readonly prefetch?: number;
  /**
   * Milliseconds that the broker may hold a poll; default 1000. A connection that died without a
   * word is noticed about a second after the poll's time, so a long wait makes that late.
   */
  readonly waitMs?: number;
  /** Milliseconds that claims hold; default the broker's. */
  readonly visibilityMs?: number;
  /** Extend claims while their handler runs; default true where the broker can. */
  readonly heartbeat?: boolean;
  /** How failed records come again. */
  readonly retry?: WorkerRetry;
  /** Told when a handler threw; may decide what becomes of the record. */
  readonly onError?: (error: unknown, claim: Claim) => Verdict | void;
  /** Stops the worker. */
  readonly signal?: AbortSignal;
  /**
   * Milliseconds that a stopping worker waits for running handlers, or `Infinity`; default 25 000.
   * Then their signals fire, and their records are given back without using an attempt.
   */
  readonly drainMs?: number;
}

/** What a worker has done. */
export interface WorkerStats {
  /** Handlers that returned. */
  readonly handled: bigint;
  /** Handlers that threw. */
  readonly failed: bigint;
  /** Records given back. */
  readonly nacked: bigint;
  /** Records set aside. */
  readonly deadLettered: bigint;
  /** Claims that were lost to another member. */
  readonly staleClaims: bigint;
  /** Handlers that run. */
  readonly running: number;
  /** Records held, those being handled included. */
  readonly held: number;
  /** Times that polling went on after connection trouble. */
  readonly reconnects: bigint;
}

/** A worker. */
export interface GroupWorker extends AsyncDisposable {
  /**
   * Resolves once it was stopped. Rejects when it cannot go on: refused, the stream is gone, or
   * the group was removed (`group_removed`). If nobody listens, that ends the program like any
   * rejection, so a worker never stops unnoticed.
   */
  readonly done: Promise<void>;
  /**
   * Takes nothing new, waits for running handlers and gives back what was not finished. Never
   * rejects.
   */
  stop(): Promise<void>;
  /** Counters so far. */
  stats(): WorkerStats;
}
