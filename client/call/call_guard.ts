// The timeout and abort signal of one call. A call awaits everything through its guard, so the
// timeout and the signal apply to every step, and no timer or listener outlives the call
// (spec/client.md §15).

import { InvalidArgumentError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { backgroundTimeout, monotonicMs } from "../runtime/runtime.ts";
import { asOwnMembers, checkOptions, type Known } from "../internal/option_names.ts";
import type { StartTimeout } from "../internal/shared_timer.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { CallOptions } from "../types.ts";
import { type StatusSource, timedOut } from "./timed_out.ts";

/** Checks `timeoutMs`. @throws {InvalidArgumentError} */
export function checkTimeout(timeoutMs: number | undefined, operation: string): void {
  if (timeoutMs === undefined || (Number.isFinite(timeoutMs) && timeoutMs > 0)) return;
  throw new InvalidArgumentError({
    message: `timeoutMs must be a positive number, not ${timeoutMs}`,
    operation,
  });
}

/** The key of the hidden option that says when a call with a `timeoutMs` began. */
const STARTED_MS = Symbol("startedMs");

type Timed = CallOptions & { readonly [STARTED_MS]?: number };

/**
 * The checked options of a call, in a form that can be copied. Their `timeoutMs` counts from now,
 * for every wait and request that gets them or a copy of them. Options that have a deadline keep
 * it. @throws {InvalidArgumentError}
 */
export function callOptions<Options extends CallOptions>(
  operation: string,
  given: Options | undefined,
  known: NoInfer<Known<Options>> | null,
): Options {
  const options = asOwnMembers(checkOptions(operation, given, known), known);
  if (options.timeoutMs === undefined || STARTED_MS in options) return options;
  checkTimeout(options.timeoutMs, operation);
  return { ...options, [STARTED_MS]: monotonicMs() };
}

/** Only the signal and the deadline of `options`. */
export function callOf({ signal, timeoutMs, [STARTED_MS]: startedMs }: Timed): CallOptions {
  return {
    ...signal && { signal },
    ...timeoutMs !== undefined && { timeoutMs },
    ...startedMs !== undefined && { [STARTED_MS]: startedMs },
  };
}

/** When the call with these options began, on the monotonic clock; `nowMs` without a deadline. */
export function startOf(options: Timed, nowMs: number): number {
  return options[STARTED_MS] ?? nowMs;
}

/** What is left of `timeoutMs`; `Infinity` without one. */
export function timeLeftMs(options: Timed): number {
  const { timeoutMs = Infinity, [STARTED_MS]: startedMs } = options;
  if (startedMs === undefined) return timeoutMs;
  return Math.max(0, Math.ceil(startedMs + timeoutMs - monotonicMs()));
}

/**
 * Lightweight guard for hot paths: watches a call's signal and explicit timeout, and returns a
 * cleanup function. Returns `null`, allocating nothing, if the call has neither.
 */
export function watchCall(
  options: CallOptions,
  cancel: (reason: unknown) => void,
  expire: () => void,
  start: StartTimeout = startTimeout,
): (() => void) | null {
  const { signal, timeoutMs } = options;
  if (signal === undefined && timeoutMs === undefined) return null;
  const onAbort = (): void => cancel(signal?.reason);
  signal?.addEventListener("abort", onAbort, { once: true });
  const stopTimer = timeoutMs === undefined ? undefined : start(expire, timeLeftMs(options));
  return () => {
    signal?.removeEventListener("abort", onAbort);
    stopTimer?.();
  };
}

/** The timeout and abort signal of one call; `dispose` it when the call ends. */
export class CallGuard {
  /** When the call began, on the monotonic clock. */
  readonly startedMs: number;
  /** Whether the call changes nothing, which makes its timeout retryable. */
  isRead = false;
  /** If set, the timeout counts from when this transfer last received a part of a frame. */
  transfer: { readonly partMs: number } | null = null;
  /** The failure of the call's latest attempt, which a timeout names. */
  lastError: FelixError | null = null;
  /** Supplies the failure for a timeout if no attempt has failed yet. */
  client: StatusSource | undefined;
  readonly #operation: string;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal | undefined;
  #abort: AbortController | undefined;
  readonly #cancelled: Promise<never>;
  #stopTimer: (() => void) | undefined;
  #reject!: (reason: unknown) => void;

  /** Starts the timeout. @throws the signal's reason if it is already aborted */
  constructor(
    operation: string,
    options: CallOptions,
    defaultTimeoutMs: number,
    client?: StatusSource,
  ) {
    checkTimeout(options.timeoutMs, operation);
    options.signal?.throwIfAborted();
    this.startedMs = startOf(options, monotonicMs());
    this.client = client;
    this.#operation = operation;
    this.#timeoutMs = options.timeoutMs ?? defaultTimeoutMs;
    this.#signal = options.signal;
    this.#cancelled = new Promise<never>((_, reject) => {
      this.#reject = reject;
    });
    this.#cancelled.catch(() => undefined);
    this.#signal?.addEventListener("abort", this.#onAbort, { once: true });
    if (this.#timeoutMs !== Infinity) {
      const leftMs = Math.min(this.#timeoutMs, timeLeftMs(options));
      this.#stopTimer = startTimeout(() => this.#onTimeout(), leftMs);
    }
  }

  /** Aborts when the call is cancelled or times out. */
  get signal(): AbortSignal {
    return (this.#abort ??= new AbortController()).signal;
  }

  /** When the call times out, on the monotonic clock. */
  get deadlineMs(): number {
    return this.startedMs + this.#timeoutMs;
  }

  /** Milliseconds since the call began. */
  get elapsedMs(): number {
    return monotonicMs() - this.startedMs;
  }

  /** Awaits `promise`; rejects if the call is cancelled first. */
  wait<T>(promise: Promise<T>): Promise<T> {
    return Promise.race([promise, this.#cancelled]);
  }

  /** Sleeps; rejects if the call is cancelled first. */
  async delay(delayMs: number): Promise<void> {
    let stopTimer: (() => void) | undefined;
    try {
      await this.wait(
        new Promise<void>((resolve) => {
          stopTimer = startTimeout(resolve, delayMs);
        }),
      );
    } finally {
      stopTimer?.();
    }
  }

  /** Throws if the call has been cancelled. */
  check(): void {
    this.#abort?.signal.throwIfAborted();
  }

  cancel(reason: unknown): void {
    this.#reject(reason);
    if (!this.signal.aborted) this.#abort!.abort(reason);
    this.dispose();
  }

  /** Removes the timer and listener; the guard stays usable but no longer cancels the call. */
  dispose(): void {
    this.#stopTimer?.();
    this.#signal?.removeEventListener("abort", this.#onAbort);
  }

  readonly #onAbort = (): void => this.cancel(this.#signal?.reason);

  #onTimeout(): void {
    const lastPartMs = this.transfer?.partMs ?? -Infinity;
    const leftMs = lastPartMs + this.#timeoutMs - monotonicMs();
    if (leftMs > 0) {
      this.#stopTimer = startTimeout(() => this.#onTimeout(), leftMs);
      return;
    }
    const waitedMs = Math.max(0, lastPartMs - this.startedMs) + this.#timeoutMs;
    const about = { operation: this.#operation, retryable: this.isRead };
    this.cancel(timedOut(about, waitedMs, this.lastError ?? this.client?.status.error));
  }
}

/** Runs `call` under a new guard, which ends with it. */
export async function guarded<Result>(
  operation: string,
  options: CallOptions,
  defaultTimeoutMs: number,
  call: (guard: CallGuard) => Promise<Result>,
): Promise<Result> {
  const guard = new CallGuard(operation, options, defaultTimeoutMs);
  return await call(guard).finally(() => guard.dispose());
}

/** Runs a call of the client under a new guard; its default timeout is that of a request. */
export function guardedRequest<Result>(
  core: { readonly settings: { readonly requestTimeoutMs: number }; readonly hooks: StatusSource },
  operation: string,
  options: CallOptions,
  call: (guard: CallGuard) => Promise<Result>,
): Promise<Result> {
  return guarded(operation, options, core.settings.requestTimeoutMs, (guard) => {
    guard.client = core.hooks;
    return call(guard);
  });
}

/**
 * Repeats `attempt` until it succeeds. `pauseAfter` returns the milliseconds to wait after a
 * failure, or `null` if that is final. Without a guard, a pause does not keep the process alive.
 */
export async function outlast<Result>(
  guard: CallGuard | null,
  attempt: () => Promise<Result>,
  pauseAfter: (error: unknown) => number | null,
): Promise<Result> {
  for (;;) {
    try {
      return await (guard?.wait(attempt()) ?? attempt());
    } catch (error) {
      guard?.check();
      const pauseMs = pauseAfter(error);
      if (pauseMs === null) throw error;
      if (pauseMs === 0) continue;
      await (guard?.delay(pauseMs) ?? new Promise<void>((end) => backgroundTimeout(end, pauseMs)));
    }
  }
}
