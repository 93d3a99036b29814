// The state of one call, which settles exactly once. After its frame is sent, a failure is reported
// as "nothing applied" only if the broker confirmed that (spec/client.md §5.3, §15).

import { watchCall } from "../call/call_guard.ts";
import { OutcomeUnknownError, TimeoutError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { afterRetries } from "./retrier.ts";
import type { RetryState } from "./retrier.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { CallOptions } from "../types.ts";

export interface CallWork {
  /** Operation name in errors and hooks. */
  readonly operation: string;
  /** The stream or cache of the call as `namespace/name`, with the shard where that matters. */
  readonly resource: string;
  /** The request is read-only. */
  readonly reads: boolean;
  /** The request is safe to send twice. */
  readonly idempotent: boolean;
  /** The request may be retried once the broker confirms that nothing was applied. */
  readonly retrySafe: boolean;
}

/** A pending call. Its request is one object, `work`, to keep allocations low. */
export class PendingCall<Work extends CallWork, Answer> implements RetryState {
  readonly work: Work;
  readonly startedMs: number;
  readonly deadlineMs: number;
  readonly promise: Promise<Answer>;
  attempts = 0;
  notFoundSinceMs = 0;
  state: "waiting" | "sent" | "backoff" | "done" = "waiting";
  /** Whether an earlier attempt's outcome is unknown. */
  ambiguous = false;
  /** When the call's frame was appended, on the monotonic clock. */
  sentMs = 0;
  /** The call's request id on the stream that carried it. */
  requestId = 0;
  readonly #settled: (call: PendingCall<Work, Answer>, answer: Answer | undefined) => void;
  readonly #stopWatching: (() => void) | null;
  #resolve!: (answer: Answer) => void;
  #reject!: (error: unknown) => void;
  #stopTimer: (() => void) | undefined;

  /** `settled` is called once, with the response if there is one. */
  constructor(
    work: Work,
    options: CallOptions,
    defaultTimeoutMs: number,
    nowMs: number,
    settled: (call: PendingCall<Work, Answer>, answer: Answer | undefined) => void,
  ) {
    this.work = work;
    this.startedMs = nowMs;
    this.deadlineMs = nowMs + (options.timeoutMs ?? defaultTimeoutMs);
    this.#settled = settled;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#stopWatching = options.signal === undefined && options.timeoutMs === undefined
      ? null
      : watchCall(options, (reason) => this.cancel(reason), () => this.cancel(this.#expired()));
  }

  get operation(): string {
    return this.work.operation;
  }

  get resource(): string {
    return this.work.resource;
  }

  get idempotent(): boolean {
    return this.work.idempotent;
  }

  get retrySafe(): boolean {
    return this.work.retrySafe;
  }

  succeed(answer: Answer): void {
    if (this.state === "done") return;
    this.#done();
    this.#resolve(answer);
    this.#settled(this, answer);
  }

  fail(error: unknown): void {
    if (this.state === "done") return;
    this.#done();
    this.#reject(error);
    this.#settled(this, undefined);
  }

  /** Rejects with `error`, or as outcome unknown if an earlier attempt may have been applied. */
  giveUp(error: FelixError): void {
    if (!this.ambiguous || error.outcomeUnknown) return this.fail(afterRetries(error, this));
    this.fail(this.unknown(error, error.broker, "an earlier attempt may have been applied"));
  }

  /** Rejects with `reason`, or as outcome unknown if the write may have been applied. */
  cancel(reason: unknown): void {
    if (this.state === "done") return;
    const isCertain = this.work.reads || (this.state !== "sent" && !this.ambiguous);
    if (isCertain) return this.fail(reason);
    this.fail(this.unknown(reason, undefined, "cancelled before the response arrived"));
  }

  /** Cancels the call if its deadline has passed. */
  expire(nowMs: number): void {
    if (this.state !== "done" && nowMs >= this.deadlineMs) this.cancel(this.#expired());
  }

  /** Builds the call's `OutcomeUnknownError`. */
  unknown(cause: unknown, broker: string | undefined, message: string): OutcomeUnknownError {
    return new OutcomeUnknownError({
      message,
      operation: this.operation,
      resource: this.resource,
      broker: broker ?? (cause instanceof FelixError ? cause.broker : undefined),
      attempts: this.attempts,
      cause,
    });
  }

  /** Calls `run` after `delayMs`, unless the call settles first. */
  later(delayMs: number, run: () => void): void {
    this.state = "backoff";
    this.#stopTimer = startTimeout(() => {
      this.state = "waiting";
      run();
    }, delayMs);
  }

  #expired(): TimeoutError {
    const limit = Math.round(this.deadlineMs - this.startedMs);
    return new TimeoutError(limit, {
      message: `${this.operation} took longer than ${limit} ms`,
      operation: this.operation,
      resource: this.resource,
      attempts: this.attempts,
      retryable: this.work.reads,
    });
  }

  #done(): void {
    this.state = "done";
    this.#stopWatching?.();
    this.#stopTimer?.();
  }
}
