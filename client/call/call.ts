// The one record of a call that sends requests. Senders report facts: sent, not applied, answered,
// failed. Only this file turns them into an unknown outcome (spec/client.md §4.1, which also has
// the invariants C1 to C3).

import { OutcomeUnknownError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { microtask } from "../internal/microtask.ts";
import { isError } from "../internal/realm.ts";
import type { StartTimeout } from "../internal/shared_timer.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { CallOptions } from "../types.ts";
import { startOf, watchCall } from "./call_guard.ts";
import { type Effect, isRefusal, type RetryState } from "./retry_policy.ts";
import { type StatusSource, timedOut, withMessage } from "./timed_out.ts";

/** What a call asks of a broker. */
export interface CallWork {
  /** Operation name in errors and hooks. */
  readonly operation: string;
  /** The stream or cache of the call as `namespace/name`, with the shard where that matters. */
  readonly resource: string;
  readonly effect: Effect;
  /** Whether a `once` request may be retried after a refusal; default true. */
  readonly retrySafe?: boolean;
  /** Whether the broker stores the request in one write, so that a full disk leaves no part. */
  readonly isOneWrite?: boolean;
  /**
   * When an error in doubt keeps the class and code of its cause; by default never. Programs catch
   * these classes from the calls that set it.
   */
  readonly keepsClass?: "always" | "unlessCancelled" | undefined;
}

/** A call, which settles once. Its request is one object, `work`, to keep allocations low. */
export class Call<Work extends CallWork = CallWork, Answer = unknown> implements RetryState {
  readonly work: Work;
  readonly startedMs: number;
  readonly promise: Promise<Answer>;
  /** Attempts so far, including those that failed before the request was sent. */
  attempts = 0;
  /** Attempts that a broker may have applied: sent, and not refused. */
  inDoubt = 0;
  notFoundSinceMs = 0;
  lastError: FelixError | null = null;
  state: "waiting" | "sent" | "backoff" | "done" = "waiting";
  /** Whether the sender keeps sending the request after the call has failed. */
  isRetained = false;
  /** When the call's frame was appended, on the monotonic clock. */
  sentMs = 0;
  /** The call's request id on the stream that carried it. */
  requestId = 0;
  /** While an attempt is in flight, the deadline is no earlier than the time that this returns. */
  inFlightUntilMs: (() => number) | null = null;
  readonly #deadlineMs: number;
  readonly #client: StatusSource | undefined;
  readonly #settled: (call: never, answer: never) => void;
  readonly #stopWatching: (() => void) | null;
  #resolve!: (answer: never) => void;
  #reject!: (error: unknown) => void;
  #stopTimer: (() => void) | undefined;

  /** `settled` is called once, with the response if there is one. */
  constructor(
    work: Work,
    options: CallOptions,
    defaultTimeoutMs: number,
    nowMs: number,
    settled: (call: Call<Work, Answer>, answer: Answer | undefined) => void,
    client?: StatusSource,
    start?: StartTimeout,
  ) {
    this.work = work;
    this.#client = client;
    this.startedMs = startOf(options, nowMs);
    this.#deadlineMs = this.startedMs + (options.timeoutMs ?? defaultTimeoutMs);
    this.#settled = settled;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#stopWatching = options.signal === undefined && options.timeoutMs === undefined
      ? null
      : watchCall(options, (reason) => this.cancel(reason), () => this.expire(Infinity), start);
  }

  /** When the call times out, on the monotonic clock. */
  get deadlineMs(): number {
    if (this.inFlightUntilMs === null || this.state !== "sent") return this.#deadlineMs;
    return Math.max(this.#deadlineMs, this.inFlightUntilMs());
  }

  get operation(): string {
    return this.work.operation;
  }

  get resource(): string {
    return this.work.resource;
  }

  get effect(): Effect {
    return this.work.effect;
  }

  get retrySafe(): boolean {
    return this.work.retrySafe ?? true;
  }

  get isDone(): boolean {
    return this.state === "done";
  }

  /** Whether the current attempt may hand the request to a broker. */
  get maySend(): boolean {
    return this.inDoubt < (this.work.effect === "once" ? 1 : Infinity) &&
      this.inDoubt < this.attempts;
  }

  /** The request was handed to the transport. */
  sent(): void {
    if (this.state === "done") return;
    if (!this.maySend) throw new RangeError(`C2: ${this.operation} must not be sent now`);
    this.inDoubt++;
    this.state = "sent";
  }

  /** The broker redirected the attempt in flight, or never read it. */
  notApplied(): void {
    if (this.state === "done") return;
    if (this.state !== "sent") throw new RangeError(`C2: ${this.operation} is not in flight`);
    this.inDoubt--;
    this.state = "waiting";
  }

  /** The broker's answer proves that no attempt was applied, not even an unanswered one. */
  noneApplied(): void {
    this.inDoubt = 0;
  }

  /** The attempt in flight ended with `error`; it stays in doubt unless that is a refusal. */
  attemptFailed(error: unknown): void {
    if (this.state !== "sent") return;
    if (isRefusal(error, this.work)) this.notApplied();
    else this.state = "waiting";
  }

  succeed(answer: Answer): void {
    if (this.state === "done") return;
    this.#done();
    this.#resolve(answer as never);
    this.#settled(this as never, answer as never);
  }

  /** Rejects with `cause`, or as outcome unknown if the call is a write in doubt (C3). */
  fail(cause: unknown, keepsClass = this.work.keepsClass !== undefined): void {
    if (this.state === "done") return;
    this.#done();
    const isInDoubt = this.effect !== "read" && (this.inDoubt > 0 || this.isRetained);
    this.#reject(isInDoubt ? unknownOutcome(cause, this, keepsClass) : cause);
    this.#settled(this as never, undefined as never);
  }

  /** Fails the call because its caller has stopped waiting. */
  cancel(reason: unknown): void {
    this.fail(reason, this.work.keepsClass === "always");
  }

  /** Cancels the call if its deadline has passed. */
  expire(nowMs: number): void {
    if (this.state === "done" || nowMs < this.deadlineMs) return;
    const { operation, resource, attempts } = this;
    const about = { operation, resource, attempts, retryable: this.effect === "read" };
    const cause = this.lastError ?? this.#client?.status.error;
    this.cancel(timedOut(about, this.deadlineMs - this.startedMs, cause));
  }

  /** Calls `run` after `delayMs`, or in a microtask for `null`, unless the call settles first. */
  later(delayMs: number | null, run: () => void): void {
    if (this.state === "done") return;
    const resume = (): void => {
      if (this.state === "done") return;
      this.state = "waiting";
      run();
    };
    this.state = "backoff";
    if (delayMs === null) microtask(resume);
    else this.#stopTimer = startTimeout(resume, delayMs);
  }

  #done(): void {
    this.state = "done";
    this.#stopWatching?.();
    this.#stopTimer?.();
  }
}

/** The call that an error is about. */
interface About {
  readonly operation: string;
  readonly resource?: string | undefined;
  readonly attempts?: number;
}

/**
 * The error of a write that failed with `cause` and may have been applied. With `keepsClass`, a
 * `FelixError` is copied instead of wrapped; `outcomeUnknown` makes it an `OutcomeUnknownError`.
 */
export function unknownOutcome(cause: unknown, about: About, keepsClass: boolean): FelixError {
  const known = cause instanceof FelixError ? cause : undefined;
  if (known?.outcomeUnknown) return known;
  const { operation, resource, attempts } = about;
  const message = `${operation} may have been applied: ${isError(cause) ? cause.message : cause}`;
  if (known === undefined || !keepsClass) {
    const broker = known?.broker;
    return new OutcomeUnknownError({ message, operation, resource, broker, attempts, cause });
  }
  // Copy it, because all calls that waited for one connection share its error.
  return Object.assign(withMessage(known, message), { outcomeUnknown: true });
}

/** Awaits the rest of an operation that has already written, so that no failure is a refusal. */
export function afterWrite<Result>(operation: string, rest: Promise<Result>): Promise<Result> {
  return rest.catch((cause) => Promise.reject(unknownOutcome(cause, { operation }, true)));
}

/** Awaits the writes of one operation. It fails as a refusal only if all of them do. */
export async function allWrites<Result>(
  operation: string,
  writes: readonly Promise<Result>[],
): Promise<Result[]> {
  const isRefused = (await Promise.allSettled(writes)).every((each) =>
    each.status === "rejected" && !(each.reason instanceof OutcomeUnknownError)
  );
  return await (isRefused ? Promise.all(writes) : afterWrite(operation, Promise.all(writes)));
}
