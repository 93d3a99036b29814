// Which failed steps run again after `retryAfter` (spec/jobs.md §8). Rule: unless the pause names
// it, a step does not run again if a later call may have compensated it. That is a call that
// depends on the failure, as a replay without the failure shows. It is also any step that has
// overtaken the failed one, unless the pause comes straight from the failure.

import { FelixError } from "../../errors/felix_error.ts";
import type { Call } from "./call_order.ts";
import type { Failure, StepFailures } from "./step_failures.ts";
import type { Entry, StepStore } from "./step_store.ts";

/** The kinds of entry that show a call with an effect, rather than a wait. */
const EFFECTS: readonly Entry["kind"][] = ["step", "failed", "planned"];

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
  /** The calls that run again, unless a stored call depends on their failures. */
  readonly #doubtful = new Set<string>();
  /** The steps that run again, whatever depends on their failures. */
  readonly #named = new Set<string>();
  /** The steps whose failures were taken back, and yet stay final. */
  readonly #standing = new Set<string>();

  constructor(store: StepStore, failures: StepFailures) {
    this.#store = store;
    this.#failures = failures;
  }

  /** Takes back the failure that a pause responds to; `isDirect` if it has awaited no I/O. */
  respond(cause: Failure, isDirect: boolean): void {
    const names = this.#take(cause);
    if (!isDirect) return;
    // The calls that a step's function makes from now on belong to its other branches.
    cause.hasPaused = true;
    this.#note(names);
  }

  /** Takes back the failures of the handler, or of `step`, that no later call may have answered. */
  takeUnanswered(step: Call | undefined): void {
    for (const failure of this.#failures.receivedIn(step)) {
      if (failure.ledTo || this.#failures.isOvertaken(failure)) continue;
      if (!this.#doubtful.has(failure.entry.name)) this.#take(failure);
    }
  }

  /** Takes back the failures of the steps that a pause names. */
  takeNamed(names: readonly string[]): void {
    for (const name of names) this.#named.add(name);
    this.#takeFailuresOfNamed();
  }

  /**
   * Notes that a step's function has thrown. A step that was taken back after only a replay of its
   * failure meets the failure inside it again, which is then taken back too.
   */
  threw(failure: Failure): void {
    const entries = this.#store.entriesOf(failure.entry.name);
    const retried = entries.findLast(({ kind }) => kind === "retried");
    if (retried === undefined) return;
    for (const { entry } of this.#failures.passedOnBy(failure)) {
      if (entry.position < retried.position) this.#doubtful.add(entry.name);
    }
  }

  /** A warning if the handler, or the function of `step`, has got only failures that stay final. */
  warningFor(step: Call | undefined): string | undefined {
    const finals = this.#failures.receivedIn(step).map((failure) => this.#finalIn(failure));
    if (finals.length === 0 || finals.includes(undefined)) return undefined;
    return `retryAfter does not run the failed step "${finals.at(-1)}" again: if the job pauses ` +
      "because of it and has not compensated it, name it in `steps`, and otherwise pass " +
      "`steps: []`";
  }

  /** Notes what the run's pauses have taken back, after all calls that may depend on that. */
  end(): void {
    this.#takeFailuresOfNamed();
    this.#note([...this.#doubtful, ...this.#named]);
  }

  /** What a pause has taken back of the step `call`, if a stored call may still depend on that. */
  inDoubt(call: Call): TakenBack | undefined {
    const cleared = this.#takenBack(call.name);
    const takenBack = cleared && { ...cleared, call };
    return takenBack && this.#hasDependent(takenBack) ? takenBack : undefined;
  }

  /** Whether the failure stays final. Call it once the entries before `position` have settled. */
  stands(takenBack: TakenBack): boolean {
    if (!this.#hasDependent(takenBack)) return false;
    this.#standing.add(takenBack.call.name);
    return true;
  }

  #takeFailuresOfNamed(): void {
    for (const name of this.#named) {
      const failure = this.#failures.of(name);
      if (failure !== undefined) this.#take(failure);
    }
  }

  /** Marks a step, and the failures that it has passed on, which it would only meet again. */
  #take(failure: Failure): string[] {
    const names = [failure, ...this.#failures.passedOnBy(failure)].map(({ entry }) => entry.name);
    for (const name of names) this.#doubtful.add(name);
    return names;
  }

  /** The name of the failed step, or of one that has caused its failure, if that stays final. */
  #finalIn(failure: Failure): string | undefined {
    const { name } = failure.entry;
    const isTaken = this.#doubtful.has(name) && !this.#standing.has(name);
    if (!isTaken && !this.#named.has(name)) return name;
    return this.#failures.causesOf(failure).map((each) => this.#finalIn(each)).find(Boolean);
  }

  /** Notes `retried` entries for the calls whose failure is final, unless it is too late. */
  #note(names: Iterable<string>): void {
    const store = this.#store;
    if (store.interruption !== undefined) return;
    try {
      for (const name of names) {
        const last = store.current(name, "failed").at(-1);
        if (store.first(name, "step") || last?.until !== undefined) continue;
        if (last !== undefined) store.forget(last);
        // A second entry leaves no failure to check.
        if (this.#named.has(name) && this.#takenBack(name)) store.note({ kind: "retried", name });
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
   * Whether the same function made a call with an effect between the failure and the pause, which
   * this run has not made. A step that has not ended has only the entries of the calls inside it.
   */
  #hasDependent({ call, entries, position }: TakenBack): boolean {
    const isUnmade = (step: string) =>
      !this.#failures.wasCalled(step) && this.#store.entriesOf(step).length === 0;
    return this.#standing.has(call.name) ||
      this.#failures.missedAfter(entries.at(-1)!).some((each) =>
        each.position < position && EFFECTS.includes(each.kind) &&
        (each.in === (call.outer?.name ?? "") || (each.in && isUnmade(each.in)))
      );
  }
}
