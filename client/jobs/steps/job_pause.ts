// The pause that `job.retryAfter` asks for (spec/jobs.md §8). Rule: a value for an open wait
// reaches the handler during the pause, but only the steps that the handler calls after it has
// received that value start before the pause is over.

import type { HeldClaim } from "../../groups/claim_types.ts";
import type { Pause } from "../step_format.ts";
import type { Call, CallOrder } from "./call_order.ts";
import type { Entry, StepStore } from "./step_store.ts";

/** The most open waits that a pause stores, which leaves the progress entry room for its log. */
const MAX_AWAITED = 16;

/** How long a handler has to act on a value before a step that has paused its job starts again. */
const HEAD_START_MS = 1000;

/** The options of `job.retryAfter`. */
export interface PauseOptions {
  readonly wholeKey?: boolean | undefined;
  readonly wholeQueue?: boolean | undefined;
  readonly steps?: readonly string[] | undefined;
}

/** What `info` reports of a `retryAfter` that `step` has called, or that follows a failure. */
export function causeOfPause(
  step: Call | undefined,
  failed: Entry | undefined,
): string | undefined {
  if (failed?.reason !== undefined) return `after "${failed.name}" had failed: ${failed.reason}`;
  return step && `in the step "${step.name}"`;
}

/** The pause of one run's job. */
export class JobPause {
  readonly #store: StepStore;
  readonly #order: CallOrder;
  /** The waits that this run has stored with a pause. */
  #awaited: readonly string[] = [];
  /** Whether a wait that was open at the stored pause has returned to the handler. */
  #isAnswered = false;

  constructor(store: StepStore, order: CallOrder) {
    this.#store = store;
    this.#order = order;
  }

  /** The handler's own waits that have not returned. A step's waits end with its function. */
  get openWaits(): string[] {
    const { awaited, outers } = this.#store;
    return [...awaited].filter((name) => !outers.has(name)).slice(0, MAX_AWAITED);
  }

  /** Whether a step that is called now must wait. Needs a load. */
  get isInForce(): boolean {
    return this.#store.nowMs < this.#untilMs;
  }

  /**
   * The end of a pause during which the job was woken, while the handler has no value yet. A value
   * that it gets only after the pause extends that, or the step could pause the job again at once.
   */
  get #untilMs(): number {
    const store = this.#store;
    const { nowMs, progress: { pause } } = store;
    if (pause === undefined) return 0;
    const isNew = (name: string) =>
      store.first(name, "wait") && store.first(name, "received") && !store.first(name, "woke");
    const untilMs = pause.awaited !== undefined && !this.#isAnswered ? pause.until : 0;
    return this.openWaits.some(isNew) ? Math.max(untilMs, nowMs + HEAD_START_MS) : untilMs;
  }

  /** Notes that the wait `name` returns to the handler. */
  answered(name: string): void {
    this.#isAnswered ||= this.#store.progress.pause?.awaited?.includes(name) ?? false;
  }

  /** Makes a call wait until the pause that is in force has ended. */
  async wait(call: Call): Promise<void> {
    const untilMs = this.#untilMs;
    while (this.#store.nowMs < untilMs) await this.#order.wait(call, { untilMs });
  }

  /**
   * Stores a pause. It is left out for a job without entries or waits, which would take job memory
   * only for that. Needs a load. Never rejects: without the entry, no value wakes the job.
   */
  async save(until: number, awaited: readonly string[], why: string | undefined): Promise<void> {
    const store = this.#store;
    const [firstName] = store.names;
    if (firstName === undefined && awaited.length === 0) return;
    const count = (store.progress.pause?.count ?? 0) + 1;
    const pause: Pause = {
      at: store.nowMs,
      until,
      count,
      ...why !== undefined && { why },
      ...awaited.length > 0 && { awaited },
    };
    try {
      await store.saveProgress((entry) => entry.pause = pause);
      this.#awaited = awaited;
    } catch {
      // If the claim is lost, parking the job reports that.
    }
  }

  /** Returns the job to the broker until `untilMs`, or until one of the stored waits ends. */
  park(claim: HeldClaim, untilMs: number, wholeKey: boolean): Promise<unknown> {
    const store = this.#store;
    if (this.#awaited.length === 0) return store.park(claim, untilMs, { whole_key: wholeKey });
    const endsMs = this.#awaited.map((name) =>
      store.first(name, "received") ? 0 : store.first(name, "wait")?.until ?? Infinity
    );
    return store.park(claim, Math.min(untilMs, ...endsMs), { wakes: 1 });
  }
}
