// The failures that a run's calls have thrown to the handler (spec/jobs.md §8). Rule: such a
// failure is final. Only a `retryAfter`, or a retry of the dead job, makes its call run again.

import { InvalidArgumentError } from "../../errors/classes.ts";
import type { Call } from "./call_order.ts";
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
  /** The calls that its caller made on receiving the error, before another of its calls settled. */
  ledTo?: Call[];
  /** Whether a pause has responded to it directly, so that those calls do not start. */
  hasPaused?: true;
}

/** What the handler, or a step's function, has got and done so far. */
interface CallerState {
  /** How many of its calls have settled. */
  settled: number;
  /** The value of `settled` when it last made a call with an effect. */
  settledAtEffect: number;
  /** The failure that it got last, unless one of its calls has settled since. */
  latest?: Failure | undefined;
  /** The failure in direct response to which the function has thrown, with any error. */
  threwAt?: Failure | undefined;
}

export class StepFailures {
  readonly #store: StepStore;
  /** The names of the calls that this run has made. */
  readonly #called = new Set<string>();
  readonly #all = new Set<Failure>();
  readonly #watches: [name: string, ErrorWatch][] = [];
  #calls = 0;
  /** By step; the key for the handler is `this`. */
  readonly #states = new WeakMap<object, CallerState>();
  /** By call, how many calls of its caller had settled when it was made. */
  readonly #settledBefore = new WeakMap<Call, number>();

  constructor(store: StepStore) {
    this.#store = store;
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  add(failure: Failure): Failure {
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

  /** Notes that the handler has made a call, and returns the failure that has led to it. */
  called(call: Call): Failure | undefined {
    this.#calls++;
    this.#called.add(call.name);
    if (this.#all.size > 0) this.#store.callers.set(call.name, call.outer?.name ?? "");
    const state = this.#stateOf(call.outer);
    const { settled, latest } = state;
    if (settled > 0) this.#settledBefore.set(call, settled);
    if (call.hasEffect) state.settledAtEffect = settled;
    if (latest !== undefined) (latest.ledTo ??= []).push(call);
    return latest;
  }

  /** Whether this run has made the call `name`. */
  wasCalled(name: string): boolean {
    return this.#called.has(name);
  }

  /** Notes that a call has settled, with `failure` if it threw. */
  settled({ outer }: Call, failure: Failure | undefined): void {
    const state = this.#stateOf(outer);
    state.settled++;
    state.latest = failure;
    if (failure !== undefined) failure.callsBefore = this.#calls;
  }

  /** Notes that the function of `step` has thrown; `isDirect` if it comes from a failure. */
  thrown(step: Call, isDirect: boolean): void {
    this.#stateOf(step).threwAt = isDirect ? this.latestIn(step, true) : undefined;
  }

  /** Whether `error` is, or was caused by, the failure of a call. */
  isFinal(error: unknown): boolean {
    return this.#causing(error).length > 0;
  }

  /**
   * A failure whose rebuilt error may have misled the handler, or the function of `outer`: it has
   * looked at what the copy lacks, and an earlier run made a later call that this run has not.
   */
  misleading(outer: Call | undefined): Failure | undefined {
    const partial = [...this.#all].filter(({ replayed, callsBefore, call }) =>
      replayed?.lookedAt && callsBefore !== undefined && call.outer === outer
    ).sort((one, other) => one.entry.position - other.entry.position);
    const missed = partial[0] && this.missedAfter(partial[0].entry)
      .find((each) => each.in === (outer?.name ?? "") && !this.#followsRetried(each));
    return missed && partial.findLast(({ entry }) => entry.position < missed.position);
  }

  /**
   * A failure whose rebuilt error the handler has rethrown as `error`, although an earlier run
   * caught it and continued.
   */
  unrecognized(error: unknown): Failure | undefined {
    return this.#causing(error).find((each) => each === this.misleading(each.call.outer));
  }

  /**
   * The latest failure of the handler's calls, or of those in `step`, unless it has led to a call
   * that has started. One that has not may be the next call of a concurrency limiter. A pause that
   * is not `isDirect` may have another reason, so it does not count a failure that was overtaken.
   */
  latestIn(step: Call | undefined, isDirect: boolean): Failure | undefined {
    const { latest } = this.#stateOf(step);
    if (latest?.ledTo?.some(({ state }) => state.is !== "loading")) return undefined;
    return latest && (isDirect || !this.isOvertaken(latest)) ? latest : undefined;
  }

  /** Whether the caller of the failed call has got an outcome since, and then caused an effect. */
  isOvertaken({ call }: Failure): boolean {
    return this.#stateOf(call.outer).settledAtEffect > (this.#settledBefore.get(call) ?? 0);
  }

  /** The failures that the handler, or the function of `step`, has got from its own calls. */
  receivedIn(step: Call | undefined): Failure[] {
    return [...this.#all].filter((each) => each.call.outer === step && "callsBefore" in each);
  }

  /** The failures inside the step of `failure` that seem to have made its function throw. */
  causesOf(failure: Failure): Failure[] {
    const { threwAt } = this.#stateOf(failure.call);
    const rethrown = this.#rethrownBy(failure);
    return rethrown.length === 0 && threwAt ? [threwAt] : rethrown;
  }

  /** The failures that a step has rethrown and cannot have compensated, and so on inwards. */
  passedOnBy(failure: Failure): Failure[] {
    const { threwAt } = this.#stateOf(failure.call);
    return this.#rethrownBy(failure).filter((each) => each === threwAt || !this.isOvertaken(each))
      .flatMap((each) => [each, ...this.passedOnBy(each)]);
  }

  /** The latest failure of the call `name` in this run. */
  of(name: string): Failure | undefined {
    return [...this.#all].findLast(({ entry }) => entry.name === name);
  }

  /** The entries after `entry` of calls that this run has not made. */
  missedAfter({ position }: Entry): Entry[] {
    return [...this.#store.names].filter((name) => !this.#called.has(name))
      .flatMap((name) => this.#store.entriesOf(name).filter((each) => each.position > position));
  }

  /** The calls that a retry of the job, which is dead because of `error`, must run again. */
  namesToRetry(error: unknown): string[] {
    const causing = this.#causing(error);
    return [...this.#all]
      .filter((each) => causing.includes(each) || !this.#isPassed(each))
      .map(({ entry }) => entry.name);
  }

  #rethrownBy({ call, error }: Failure): Failure[] {
    return this.#causing(error).filter((each) => each.call.outer === call);
  }

  #stateOf(step: Call | undefined): CallerState {
    let state = this.#states.get(step ?? this);
    if (!state) this.#states.set(step ?? this, state = { settled: 0, settledAtEffect: 0 });
    return state;
  }

  /** Whether the handler has made any call since it got the error. */
  #isPassed({ callsBefore = Infinity }: Failure): boolean {
    return this.#calls > callsBefore;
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
      level = level.flatMap((error) => unwatched(() => isError(error) ? wrappedIn(error) : []));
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

function wrappedIn(error: Error): unknown[] {
  const errors = "errors" in error && Array.isArray(error.errors) ? error.errors : [];
  return error.cause === undefined ? errors : [error.cause, ...errors];
}
