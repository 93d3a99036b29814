// One class per kind of failure (the table in spec/client.md §4). Each adds the fields that a
// caller acts on, and a default for `retryable` when the broker sends no retry class.

import type { PublishResult } from "../types.ts";
import { brand, FelixError } from "./felix_error.ts";
import type { FelixErrorCode, FelixErrorInit } from "./felix_error.ts";

/** Where a {@link ConnectionError} happened. */
export type ConnectionPhase = "dial" | "handshake" | "auth" | "request";

/**
 * The connection failed or was lost (see `phase`), or the broker is shutting down. Nothing was
 * applied, unless `outcomeUnknown` is set.
 */
export class ConnectionError extends FelixError {
  /** Name of the class. */
  override readonly name = "ConnectionError";
  /** The phase in which the connection failed; also in `detail.phase`. */
  readonly phase: ConnectionPhase;
  /** Creates the error for one phase. */
  constructor(phase: ConnectionPhase, init: FelixErrorInit) {
    super("connection", {
      ...init,
      retryable: init.retryable ?? true,
      detail: { ...init.detail, phase },
    });
    this.phase = phase;
  }
}

/** A time limit has passed. Nothing was applied, unless `outcomeUnknown` is set. */
export class TimeoutError extends FelixError {
  /** Name of the class. */
  override readonly name = "TimeoutError";
  /** The timeout in milliseconds. */
  readonly timeoutMs: number;
  /** Creates the error for a timeout in milliseconds. */
  constructor(timeoutMs: number, init: FelixErrorInit) {
    super("timeout", init);
    this.timeoutMs = timeoutMs;
  }
}

/** No broker can serve the shard at the moment; see `reason`. */
export class ShardUnavailableError extends FelixError {
  /** Name of the class. */
  override readonly name: string = "ShardUnavailableError";
  /** `not_assigned`, `owner_unavailable`, `not_ready`, `moving`, …; empty if not reported. */
  readonly reason: string;
  /** Creates the error; `code` is `not_leader` for the subclass. */
  constructor(
    init: FelixErrorInit,
    code: "shard_unavailable" | "not_leader" = "shard_unavailable",
  ) {
    super(code, { ...init, retryable: init.retryable ?? true });
    this.reason = String(init.detail?.reason ?? "");
  }
}

/** A redirect that could not be followed: too many hops, a loop, or no reachable address. */
export class NotLeaderError extends ShardUnavailableError {
  /** Name of the class. */
  override readonly name = "NotLeaderError";
  /** The shard's owner according to the last broker; empty if not reported. */
  readonly nodeId: string;
  /** The owner's client address; `null` if not reported. */
  readonly addr: string | null;
  /** Generation of the assignment in the redirect. */
  readonly generation: bigint;
  /** Creates the error from the redirect that ended the attempt. */
  constructor(
    init: FelixErrorInit & { nodeId?: string; addr?: string | null; generation?: bigint },
  ) {
    super(init, "not_leader");
    this.nodeId = init.nodeId ?? "";
    this.addr = init.addr ?? null;
    this.generation = init.generation ?? 0n;
  }
}

/** The broker sheds load; nothing was applied. */
export class OverloadedError extends FelixError {
  /** Name of the class. */
  override readonly name = "OverloadedError";
  /** `publish_queue_full`, `tenant_quota`, …; empty if not reported. */
  readonly reason: string;
  /** Milliseconds to wait before retrying; 0 if not reported. */
  readonly retryAfterMs: number;
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("overloaded", { ...init, retryable: init.retryable ?? true });
    this.reason = String(init.detail?.reason ?? "");
    this.retryAfterMs = Number(init.detail?.retry_after_ms ?? 0);
  }
}

/**
 * The write may or may not have been applied. `cause` holds the trigger: a lost connection, an
 * abort reason, a time-out. `instanceof` also matches any other error with `outcomeUnknown`.
 */
export class OutcomeUnknownError extends FelixError {
  /** Name of the class. */
  override readonly name = "OutcomeUnknownError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("outcome_unknown", { ...init, retryable: false });
  }
}

/** The token was refused (`unauthenticated`) or lacks a permission (`forbidden`). */
export class AuthError extends FelixError {
  /** Name of the class. */
  override readonly name = "AuthError";
  /**
   * Creates an error that a token function can throw to stop retries, for example when the user has
   * signed out.
   */
  constructor(message: string);
  /** Creates the error. */
  constructor(code: "unauthenticated" | "forbidden" | "revoked", init: FelixErrorInit);
  constructor(codeOrMessage: string, init?: FelixErrorInit) {
    const code = init === undefined ? "unauthenticated" : codeOrMessage as "forbidden";
    super(code, init ?? { message: codeOrMessage, operation: "token" });
  }
}

/** Tenant, namespace, stream or cache is not known. May be transient right after a change. */
export class NotFoundError extends FelixError {
  /** Name of the class. */
  override readonly name = "NotFoundError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("not_found", init);
  }
}

/** The requested start offset cannot be read. */
export class CursorError extends FelixError {
  /** Name of the class. */
  override readonly name = "CursorError";
  /** Offset that was asked for. */
  readonly requested: bigint;
  /** Oldest readable offset (`cursor_too_old`) or the tail (`cursor_in_future`). */
  readonly available: bigint;
  /** The headers attached to the stream trim that removed the offset, if any. */
  readonly trimHeaders?: Uint8Array | undefined;
  /** Creates the error. */
  constructor(
    code: "cursor_too_old" | "cursor_in_future",
    init: FelixErrorInit & {
      requested: bigint;
      available: bigint;
      trimHeaders?: Uint8Array | undefined;
    },
  ) {
    super(code, init);
    this.requested = init.requested;
    this.available = init.available;
    this.trimHeaders = init.trimHeaders;
  }
}

/** A conditional write's expected offset is not the shard's next offset. Nothing was written. */
export class OffsetMismatchError extends FelixError {
  /** Name of the class. */
  override readonly name = "OffsetMismatchError";
  /** The shard's next offset. */
  readonly tail: bigint;
  /** Creates the error. */
  constructor(init: FelixErrorInit & { tail: bigint }) {
    super("offset_mismatch", { ...init, retryable: false });
    this.tail = init.tail;
  }
}

/** The subscription missed records and has `onGap: "throw"`. */
export class SubscriptionLaggedError extends FelixError {
  /** Name of the class. */
  override readonly name = "SubscriptionLaggedError";
  /** Offset of the first missed record; resume from here. */
  readonly resumeFrom: bigint | null;
  /** Last offset delivered. */
  readonly lastOffset: bigint | null;
  /** Creates the error. */
  constructor(init: FelixErrorInit & { resumeFrom: bigint | null; lastOffset: bigint | null }) {
    super("subscription_lagged", init);
    this.resumeFrom = init.resumeFrom;
    this.lastOffset = init.lastOffset;
  }
}

/** The subscription's connection died and it could not be resumed in time. */
export class SubscriptionLostError extends FelixError {
  /** Name of the class. */
  override readonly name = "SubscriptionLostError";
  /** Offset to resume from without a gap; `null` on a stream without offsets. */
  readonly resumeFrom: bigint | null;
  /** Creates the error. */
  constructor(init: FelixErrorInit & { resumeFrom: bigint | null }) {
    super("subscription_lost", { ...init, retryable: init.retryable ?? true });
    this.resumeFrom = init.resumeFrom;
  }
}

/** An idempotent producer cannot continue; see `code`. */
export class ProducerError extends FelixError {
  /** Name of the class. */
  override readonly name = "ProducerError";
  /** Creates the error. */
  constructor(
    code:
      | "sequence_gap"
      | "sequence_expired"
      | "sequence_reused"
      | "unknown_producer"
      | "producer_stopped"
      | "producer_in_doubt",
    init: FelixErrorInit,
  ) {
    super(code, { ...init, retryable: false });
  }
}

/** This client no longer holds a record's claim: it expired, or the record was redelivered. */
export class StaleClaimError extends FelixError {
  /** Name of the class. */
  override readonly name = "StaleClaimError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("stale_claim", init);
  }
}

/** A lock's lease ran out, or its entry was removed; another caller may hold the lock. */
export class LockLostError extends FelixError {
  /** Name of the class. */
  override readonly name = "LockLostError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("lock_lost", init);
  }
}

/** An argument or option was refused before anything was sent. */
export class InvalidArgumentError extends FelixError {
  /** Name of the class. */
  override readonly name = "InvalidArgumentError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("invalid_argument", init);
  }
}

/** The broker (`unsupported`) or this runtime (`runtime_unsupported`) lacks a feature. */
export class UnsupportedError extends FelixError {
  /** Name of the class. */
  override readonly name = "UnsupportedError";
  /** The missing feature or runtime API. */
  readonly feature: string;
  /** Creates the error. */
  constructor(
    init: FelixErrorInit & { feature: string },
    code: "unsupported" | "runtime_unsupported" = "unsupported",
  ) {
    super(code, init);
    this.feature = init.feature;
  }
}

/** The broker violated the protocol; the affected stream was closed. */
export class ProtocolError extends FelixError {
  /** Name of the class. */
  override readonly name = "ProtocolError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("protocol", init);
  }
}

/** The client, subscription or batcher was closed. */
export class ClosedError extends FelixError {
  /** Name of the class. */
  override readonly name = "ClosedError";
  /** Creates the error. */
  constructor(init: FelixErrorInit) {
    super("closed", init);
  }
}

/**
 * A job has no result: `job_dead`, `job_cancelled`, `job_expired`, `job_unknown`, or
 * `job_result_unusable` if the job completed but its result could not be stored.
 */
export class JobError extends FelixError {
  /** Name of the class. */
  override readonly name = "JobError";
  /** Creates the error for one job state. */
  constructor(
    state: "dead" | "cancelled" | "expired" | "unknown" | "result_unusable",
    init: FelixErrorInit,
  ) {
    super(`job_${state}`, { ...init, retryable: false });
  }
}

/**
 * `publishMany` did not store every record. If it stored none, `code` is that of the first failure,
 * which is the `cause`. If it stored some or may have, `code` is `outcome_unknown`.
 */
export class PublishManyError extends FelixError {
  /** Name of the class. */
  override readonly name = "PublishManyError";
  /** The outcome of each record, in the order of the call. */
  readonly outcomes: readonly PromiseSettledResult<PublishResult>[];
  /** Creates the error. */
  constructor(
    code: FelixErrorCode,
    init: FelixErrorInit & { outcomes: readonly PromiseSettledResult<PublishResult>[] },
  ) {
    super(code, init);
    this.outcomes = init.outcomes;
  }
}

brand({
  AuthError,
  ClosedError,
  ConnectionError,
  CursorError,
  InvalidArgumentError,
  JobError,
  LockLostError,
  NotFoundError,
  NotLeaderError,
  OffsetMismatchError,
  OutcomeUnknownError,
  OverloadedError,
  ProducerError,
  ProtocolError,
  PublishManyError,
  ShardUnavailableError,
  StaleClaimError,
  SubscriptionLaggedError,
  SubscriptionLostError,
  TimeoutError,
  UnsupportedError,
});
