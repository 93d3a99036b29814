// Decides which failures of a run's calls are final, and which calls run again (spec/jobs.md §8).
// Rule: the failure of a child, or of a step with attempts, is final. Any other is final if the
// handler waited for a later step or children, which may have compensated for it.

import { InvalidArgumentError } from "../../errors/classes.ts";
import { type Call, isInside } from "./call_order.ts";
import { ErrorWatch, unwatched } from "./error_watch.ts";
import type { Entry, StepStore } from "./step_store.ts";
import { isError } from "../../internal/realm.ts";

/** Levels of `cause` that are searched for a call's error. */
const MAX_CAUSES = 8;
const CURE = "list its class in the worker's `errors` and give it a `name`, or catch the error " +
  "inside the step and return what you need";

export interface Failure {
  readonly call: Call;
  readonly entry: Entry;
  readonly error: unknown;
  /** Set if the error was rebuilt from its entry. */
  readonly replayed?: ErrorWatch | undefined;
  /** How many calls the handler had made when it got the error; absent until then. */
  callsBefore?: number;
  /** The call that the handler made on receiving the error, and all calls after it. */
  readonly later: Call[];
}

export class StepFailures {
  readonly #store: StepStore;
  /** The names of the calls that this run has made. */
  readonly #called = new Set<string>();
  readonly #all = new Set<Failure>();
  readonly #watches: [name: string, ErrorWatch][] = [];
  #calls = 0;
  /** The failure that the handler got last, unless another call has settled since. */
  #latest: Failure | undefined;

  constructor(store: StepStore) {
    this.#store = store;
  }

  add(fields: Omit<Failure, "later">): Failure {
    const failure = { ...fields, later: [] };
    this.#all.add(failure);
    return failure;
  }

  /** A watch for the rebuilt error of the call `name`; it lasts until `endWatches`. */
  watch(name: string): ErrorWatch {
    const watch = new ErrorWatch();
    this.#watches.push([name, watch]);
    return watch;
  }

  /** Ends the watches, and returns a warning for each that has noticed a look. */
  endWatches(): string[] {
    return this.#watches.splice(0).flatMap(([name, watch]) => {
      watch.end();
      return watch.lookedAt
        ? `${lacking(name, watch)}, so it may take another branch: ${CURE}`
        : [];
    });
  }

  /** Notes that the handler has made a call. */
  called(call: Call): void {
    this.#calls++;
    this.#called.add(call.name);
    if (this.#all.size > 0) this.#store.callers.set(call.name, call.outer?.name ?? "");
    for (const failure of this.#all) {
      if (failure.call.outer !== call.outer) continue;
      if (failure === this.#latest || failure.later.length > 0) failure.later.push(call);
    }
  }

  /** Notes that a call has settled, with `failure` if it threw. */
  settled(failure: Failure | undefined): void {
    if ((this.#latest = failure) !== undefined) failure!.callsBefore = this.#calls;
  }

  /** Whether `error` is, or was caused by, a final failure. */
  isFinal(error: unknown): boolean {
    return this.#causing(error).some(isFinal);
  }

  /** Why `error` is final although its step has no attempts; `undefined` for any other error. */
  explain(error: unknown): string | undefined {
    const failure = this.#causing(error).find((each) => !isExhausted(each) && waitedFor(each));
    return failure && `"${failure.entry.name}" is not retried, because the handler then waited ` +
        `for "${waitedFor(failure)!.name}": give it \`attempts\`, or the worker ` +
        "`steps: { attempts }`";
  }

  /**
   * A failure whose rebuilt error may have misled the handler, or the function of `outer`: it has
   * looked at what the copy lacks, and an earlier run made a later call that this run has not.
   */
  misleading(outer: Call | undefined): Failure | undefined {
    const partial = [...this.#all].filter(({ replayed, callsBefore, call }) =>
      replayed?.lookedAt && callsBefore !== undefined && call.outer === outer
    ).sort((one, other) => one.entry.position - other.entry.position);
    const missed = partial[0] && this.#missedAfter(partial[0].entry)
      .find((each) => each.in === (outer?.name ?? "") && !this.#followsRetried(each));
    return missed && partial.findLast(({ entry }) => entry.position < missed.position);
  }

  /**
   * A failure whose rebuilt error the handler has rethrown as `error`, although an earlier run
   * caught it and continued. That is assumed if the earlier run's worker `wasLost`.
   */
  unrecognized(error: unknown, wasLost = false): Failure | undefined {
    return this.#causing(error).find((each) =>
      each.replayed?.lookedAt && (each === this.misleading(each.call.outer) ||
        (!this.#isPassed(each) && !isFinal(each) &&
          (wasLost || this.#missedAfter(each.entry).length > 0)))
    );
  }

  /**
   * Makes calls run again after the handler, or the function of `scope`, has thrown `error`. If it
   * threw in the turn of the latest failure (`isAtOnce`), no call after that failure has started.
   */
  forgetWith(error: unknown, isAtOnce: boolean, scope?: Call): void {
    const causing = this.#causing(error);
    for (const failure of this.#all) {
      if (scope !== undefined && !isInside(failure.call, scope)) continue;
      const isCause = causing.includes(failure) && !isFinal(failure);
      if (isCause || this.#isOpen(failure, isAtOnce)) this.#store.forget(failure.entry);
      if (isCause) this.#all.delete(failure);
    }
  }

  /**
   * Makes the calls run again whose failures a `retryAfter` may respond to. If the run has only
   * replayed, those include all that led to no call; otherwise every run would end the same way.
   */
  forgetForRetry(isAtOnce: boolean, hasOnlyReplayed: boolean): void {
    const latest = this.#latest?.later.length ? undefined : this.#latest;
    for (const failure of this.#all) {
      const isStuck = hasOnlyReplayed && latest === undefined && failure.later.length === 0;
      if (failure === latest || isStuck || this.#isOpen(failure, isAtOnce)) {
        this.#store.forget(failure.entry);
      }
    }
  }

  /** The calls that a retry of the job, which is dead because of `error`, must run again. */
  namesToRetry(error: unknown): string[] {
    const causing = this.#causing(error);
    return [...this.#all]
      .filter((each) => isFinal(each) && (causing.includes(each) || !this.#isPassed(each)))
      .map(({ entry }) => entry.name);
  }

  /** Whether a failure is new in this run, of a call without attempts, and has started no call. */
  #isOpen(failure: Failure, isAtOnce: boolean): boolean {
    // A child's failure that is forgotten is only read again, so it gives no further attempt.
    if (failure.replayed || failure.entry.attempt !== undefined) return false;
    return !this.#isPassed(failure) || (isAtOnce && failure === this.#latest);
  }

  /** Whether the handler has made any call since it got the error. */
  #isPassed({ callsBefore = Infinity }: Failure): boolean {
    return this.#calls > callsBefore;
  }

  /** The entries after `entry` of calls that this run has not made. */
  #missedAfter({ position }: Entry): Entry[] {
    return [...this.#store.names].filter((name) => !this.#called.has(name))
      .flatMap((name) => this.#store.entriesOf(name).filter((each) => each.position > position));
  }

  /** Whether an entry may depend on an outcome that a retry or a rerun has cleared since. */
  #followsRetried({ position }: Entry): boolean {
    return [...this.#store.names].some((name) => {
      const entries = this.#store.entriesOf(name);
      if (entries.some((each) => each.kind === "forgotten" && each.position > position)) {
        return true;
      }
      return entries.some((each) => each.kind === "failed" && each.position <= position) &&
        entries.some((each) => each.kind === "retried" && each.position >= position);
    });
  }

  /** The failures whose error is `thrown`, or one of its causes. */
  #causing(thrown: unknown): Failure[] {
    const errors = new Set([thrown]);
    for (let [level, depth] = [[thrown], 0]; depth < MAX_CAUSES; depth++) {
      level = level.flatMap((error) => unwatched(() => isError(error) ? causesOf(error) : []));
      for (const error of level) errors.add(error);
    }
    return [...this.#all].filter(({ error }) => errors.has(error));
  }
}

/** The error that ends a job whose handler took another branch on the copy of a step's error. */
export function strayed({ entry, replayed, error: cause }: Failure): InvalidArgumentError {
  const message = `${lacking(entry.name, replayed!)}, and has left its stored path: ${CURE}; ` +
    "then retry the job";
  const detail = { reason: "step_error" };
  return new InvalidArgumentError({ message, operation: "job.step", detail, cause });
}

function lacking(name: string, { lookedAt }: ErrorWatch): string {
  return `the handler uses what the stored copy of the error of "${name}" lacks (${lookedAt})`;
}

function causesOf(error: Error): unknown[] {
  const errors = "errors" in error && Array.isArray(error.errors) ? error.errors : [];
  return error.cause === undefined ? errors : [error.cause, ...errors];
}

function isFinal(failure: Failure): boolean {
  return isExhausted(failure) || waitedFor(failure) !== undefined;
}

/** Whether a failure is that of a child, or the last of a step with attempts. */
function isExhausted({ entry }: Failure): boolean {
  return (entry.failure ?? entry.attempt) !== undefined;
}

/** The first other step or `children` call that the handler waited for after a failure. */
function waitedFor({ later, entry }: Failure): Call | undefined {
  return later.find(({ name, hasEffect, state }) =>
    hasEffect && state.is === "settled" && name !== entry.name
  );
}
