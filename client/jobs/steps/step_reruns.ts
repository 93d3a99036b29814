// Which failed steps run again after `retryAfter` (spec/jobs.md §8). Rule: unless the pause names
// it, a step does not run again if a stored call depends on its failure, because that call may have
// compensated it. A replay that withholds the failure shows which calls depend on it.

import { FelixError } from "../../errors/felix_error.ts";
import type { Call } from "./call_order.ts";
import type { Failure, StepFailures } from "./step_failures.ts";
import type { Entry, StepStore } from "./step_store.ts";

/** The final failures of a step that a pause has taken back, before the step runs again. */
export interface TakenBack {
  readonly call: Call;
  readonly entries: readonly Entry[];
  /** The position of the `retried` entry. */
  readonly position: number;
}

export class StepReruns {
  readonly #store: StepStore;
  readonly #failures: StepFailures;
  /** The failures that the next run takes back, unless a stored call depends on them. */
  readonly #doubtful = new Set<Failure>();
  /** The steps that run again, whatever depends on their failures. */
  readonly #named = new Set<string>();
  /** The steps whose failures were taken back, and yet stay final. */
  readonly #standing = new Set<string>();

  constructor(store: StepStore, failures: StepFailures) {
    this.#store = store;
    this.#failures = failures;
  }

  /**
   * The failure that a pause of the handler, or of `step`, responds to. In the failure's own turn,
   * a call that it has led to may be the next one of a limited fan-out.
   */
  causeOf(step: Call | undefined, turn: number | undefined): Failure | undefined {
    const latest = this.#failures.latestOf(step);
    return latest?.hasLedToCall && latest.turn !== turn ? undefined : latest;
  }

  /** Takes back the failure that a pause responds to. */
  respond(cause: Failure, turn: number | undefined): void {
    // A step that has passed on the failure of a call inside it would only meet that again.
    const taken = [cause, ...this.#failures.passedOnBy(cause)];
    for (const each of taken) this.#doubtful.add(each);
    if (cause.turn !== turn) return;
    // The calls that follow a pause in the failure's turn belong to other branches.
    cause.hasPaused = true;
    const { call, entry, hasLedToCall } = cause;
    if (hasLedToCall && !this.#hasDependent({ call, entries: [entry], position: Infinity })) {
      this.#named.add(entry.name);
    }
    this.#note(taken);
  }

  /** Takes back the failures of the handler's calls, or of those in `step`, that led to no call. */
  takeUnanswered(step: Call | undefined): void {
    for (const failure of this.#failures.received) {
      if (failure.call.outer !== step || failure.hasLedToCall) continue;
      for (const each of [failure, ...this.#failures.passedOnBy(failure)]) this.#doubtful.add(each);
    }
  }

  /** Takes back the failures of the steps that a pause names. */
  takeNamed(names: readonly string[]): void {
    for (const name of names) this.#named.add(name);
    for (const failure of this.#failures.received) {
      if (!names.includes(failure.entry.name)) continue;
      for (const { entry } of this.#failures.passedOnBy(failure)) this.#named.add(entry.name);
    }
  }

  /** A warning if the handler, or the function of `step`, has got a failure that no pause clears. */
  warningFor(step: Call | undefined): string | undefined {
    const failures = this.#failures;
    const isCleared = (failure: Failure) =>
      this.#named.has(failure.entry.name) ||
      (this.#doubtful.has(failure) && !this.#standing.has(failure.entry.name) &&
        !failures.passedOnBy(failure).some(({ entry }) => this.#standing.has(entry.name)));
    const own = failures.received.filter(({ call }) => call.outer === step);
    if (own.length === 0 || own.some(isCleared)) return undefined;
    return `retryAfter does not run the failed step "${own.at(-1)!.entry.name}" again, because a ` +
      "later call may have compensated it: list the steps to run again, or none, as its `steps`";
  }

  /** Notes what the run's pauses have taken back, after all calls that may depend on that. */
  end(): void {
    this.#note(this.#doubtful);
  }

  /** What a pause has taken back of the step `call`, if a stored call may still depend on that. */
  inDoubt(call: Call): TakenBack | undefined {
    const takenBack = this.#takenBack(call.name);
    return takenBack && this.#hasDependent({ ...takenBack, call })
      ? { ...takenBack, call }
      : undefined;
  }

  /** Whether the failure stays final. Call it once the entries before `position` have settled. */
  stands(takenBack: TakenBack): boolean {
    if (!this.#hasDependent(takenBack)) return false;
    this.#standing.add(takenBack.call.name);
    return true;
  }

  /** Notes the `retried` entries, unless it is too late to store anything. */
  #note(failures: Iterable<Failure>): void {
    const store = this.#store;
    if (store.interruption !== undefined) return;
    try {
      for (const { entry } of failures) store.forget(entry);
      for (const name of this.#named) {
        const last = store.current(name, "failed").at(-1);
        if (store.first(name, "step") || last?.until !== undefined) continue;
        if (last !== undefined) store.forget(last);
        // A second entry leaves no failure to check.
        if (this.#takenBack(name) !== undefined) store.note({ kind: "retried", name });
      }
    } catch (error) {
      if (!(error instanceof FelixError)) throw error;
    }
  }

  /** The final failures that the last entry of the step `name` has cleared for a pause. */
  #takenBack(name: string): Omit<TakenBack, "call"> | undefined {
    const all = this.#store.entriesOf(name);
    const at = all.findLastIndex(({ kind }) => kind !== "uncaught");
    const last = all[at];
    if (last?.kind !== "retried") return undefined;
    const before = all.slice(0, at);
    const cleared = before.slice(before.findLastIndex(({ kind }) => kind === "retried") + 1);
    // The retry of a dead job runs the step again, whatever has followed its failure.
    if (cleared.some(({ kind }) => kind === "uncaught")) return undefined;
    const entries = cleared.filter(({ kind, until }) => kind === "failed" && until === undefined);
    return entries.length > 0 ? { entries, position: last.position } : undefined;
  }

  /**
   * Whether the same function made a call between the failure and the pause that this run has not
   * made. A step that has not ended has only the entries of the calls inside it.
   */
  #hasDependent({ call, entries, position }: TakenBack): boolean {
    const isUnmade = (step: string) =>
      !this.#failures.wasCalled(step) && this.#store.entriesOf(step).length === 0;
    return this.#standing.has(call.name) ||
      this.#failures.missedAfter(entries.at(-1)!).some((each) =>
        each.position < position &&
        (each.in === (call.outer?.name ?? "") || (each.in && isUnmade(each.in)))
      );
  }
}
