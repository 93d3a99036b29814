// The failures that one run's calls have thrown (spec/jobs.md §8). Rule: a failure that the handler
// has gone past stands, and every later run gets it again. Any other is forgotten when the run
// fails, so that the next attempt runs its step again.

import { InvalidArgumentError } from "../../errors/classes.ts";
import { type Call, isInside } from "./call_order.ts";
import type { Entry, StepStore } from "./step_store.ts";
import { isError } from "../../internal/realm.ts";

/** Levels of `cause` that are searched for a call's error. */
const MAX_CAUSES = 8;

export interface Failure {
  readonly call: Call;
  readonly entry: Entry;
  readonly error: unknown;
  /** `exact` or `partial` if an earlier run stored it: how well its error could be rebuilt. */
  readonly replayed?: "exact" | "partial";
  /** How many calls the handler had made when it got the error; absent until then. */
  callsBefore?: number;
  /** Whether the handler made a call before anything else had settled. */
  isAnswered?: boolean;
  /** Whether it was answered, and another step or children have been called since. */
  isCompensated?: boolean;
}

export class StepFailures {
  readonly #store: StepStore;
  readonly #all = new Set<Failure>();
  #calls = 0;
  /** The failure that the handler got last, unless another call has settled since. */
  #latest: Failure | undefined;

  constructor(store: StepStore) {
    this.#store = store;
  }

  add(failure: Failure): Failure {
    this.#all.add(failure);
    return failure;
  }

  /** Notes that the handler has made a call; `hasEffect` unless it only waits. */
  called(name: string, hasEffect: boolean): void {
    this.#calls++;
    if (this.#latest !== undefined) this.#latest.isAnswered = true;
    if (!hasEffect) return;
    for (const failure of this.#all) {
      if (failure.isAnswered && failure.entry.name !== name) failure.isCompensated = true;
    }
  }

  /** Notes that a call has settled, with `failure` if it threw. */
  settled(failure: Failure | undefined): void {
    if ((this.#latest = failure) !== undefined) failure!.callsBefore = this.#calls;
  }

  /** Whether `error` is a failure that no further attempt of the job may undo. */
  isFinal(error: unknown): boolean {
    return this.#causing(error).some(isSpent);
  }

  /**
   * The error that ends a run whose handler rethrew a failure that it had gone past before, because
   * it did not recognize the rebuilt error. To run the step again might repeat a side effect. That
   * it went past shows in a later entry whose name is not among the `called`, or is assumed if its
   * worker `wasLost`.
   */
  unrecognized(
    error: unknown,
    called: ReadonlySet<string>,
    wasLost = false,
  ): InvalidArgumentError | undefined {
    const store = this.#store;
    const wentPast = ({ entry }: Failure): boolean =>
      wasLost ||
      [...store.names].some((name) =>
        !called.has(name) && store.entriesOf(name).some(({ position }) => position > entry.position)
      );
    const failure = this.#causing(error).find((each) =>
      each.replayed === "partial" && !this.#isPassed(each) && !isSpent(each) && wentPast(each)
    );
    if (failure === undefined) return undefined;
    const message = `the handler caught the error of the step "${failure.entry.name}" in an ` +
      "earlier run, but not its stored copy: list its class in the worker's `errors`, or test " +
      "only a short member such as `code`; then retry the job";
    const detail = { reason: "step_error" };
    return new InvalidArgumentError({ message, operation: "job.step", detail, cause: error });
  }

  /** Forgets the failures that end with `error`: all, or those inside the step `scope`. */
  forgetWith(error: unknown, scope?: Call): void {
    const causing = this.#causing(error);
    for (const failure of this.#all) {
      if (scope !== undefined && !isInside(failure.call, scope)) continue;
      const isCause = causing.includes(failure) && !isSpent(failure);
      if (isCause || this.#isOpen(failure)) this.#forget(failure);
    }
  }

  /**
   * Forgets the failures that a `retryAfter` may respond to. If the run has only replayed, those
   * include all that the handler did not answer at once: else it would ask again without end.
   */
  forgetForRetry(hasOnlyReplayed: boolean): void {
    const latest = this.#latest?.isAnswered ? undefined : this.#latest;
    for (const failure of this.#all) {
      const isOpen = this.#isOpen(failure);
      const isStuck = hasOnlyReplayed && latest === undefined && !failure.isAnswered;
      if (failure === latest || isOpen || isStuck) this.#forget(failure);
    }
  }

  /** The calls that a retry of the job, which is dead because of `error`, must run again. */
  namesToRetry(error: unknown): string[] {
    const causing = this.#causing(error);
    return [...this.#all]
      .filter((each) => isSpent(each) && (causing.includes(each) || !this.#isPassed(each)))
      .map(({ entry }) => entry.name);
  }

  #forget(failure: Failure): void {
    this.#store.forget(failure.entry);
  }

  /** Whether a failure is this run's, has led to no call, and is not a step's last attempt. */
  #isOpen(failure: Failure): boolean {
    // A child's failure that is forgotten is only read again, so it gives no further attempt.
    return !failure.replayed && !this.#isPassed(failure) && failure.entry.attempt === undefined;
  }

  #isPassed({ callsBefore = Infinity }: Failure): boolean {
    return this.#calls > callsBefore;
  }

  /** The failures whose error is `thrown`, or one of its causes. */
  #causing(thrown: unknown): Failure[] {
    const errors = new Set([thrown]);
    for (let [level, depth] = [[thrown], 0]; depth < MAX_CAUSES; depth++) {
      level = level.flatMap((error) => isError(error) ? causesOf(error) : []);
      for (const error of level) errors.add(error);
    }
    return [...this.#all].filter(({ error }) => errors.has(error));
  }
}

function causesOf(error: Error): unknown[] {
  const errors = "errors" in error && Array.isArray(error.errors) ? error.errors : [];
  return error.cause === undefined ? errors : [error.cause, ...errors];
}

/**
 * Whether a failure is that of a child, the last of a step with its own attempts, or one that the
 * handler may have compensated for.
 */
function isSpent({ entry: { failure, attempt }, isCompensated = false }: Failure): boolean {
  return isCompensated || (failure ?? attempt) !== undefined;
}
