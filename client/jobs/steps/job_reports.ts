// The progress and log lines of one run (spec/jobs.md §8). Rule: a report that an earlier run has
// made and gone past is not made again, so a log has each line once and progress never moves back.

import type { ProgressEntry } from "../step_format.ts";
import type { StepStore } from "./step_store.ts";

export class JobReports {
  readonly #store: StepStore;
  readonly #pending = new Set<Promise<unknown>>();
  /** Reports are repeats until this many calls have returned; unknown before the first load. */
  #repeatsBelow: number | undefined;
  #hasMarked = false;

  constructor(store: StepStore) {
    this.#store = store;
  }

  /** Resolves when the reports so far are stored or have failed. */
  get stored(): Promise<unknown> {
    return Promise.allSettled(this.#pending);
  }

  /**
   * Makes a report. `place` is the number of calls that have returned to the handler, or
   * `undefined` inside a step. @throws {FelixError}
   */
  report(place: number | undefined, change: (entry: ProgressEntry) => void): Promise<void> {
    return this.#track(this.#report(place, change));
  }

  /** Notes that the handler has got a new result, so that it no longer replays. */
  endReplay(): void {
    this.#repeatsBelow = 0;
  }

  /** Stores that the handler is done with its last report, unless a later entry shows that. */
  markDone(): void {
    const store = this.#store;
    if (!this.#hasMarked || store.progress.mark![1] !== store.advances) return;
    if (store.interruption !== undefined) return;
    void this.#track(store.saveProgress(({ mark }) => mark![1] = -1));
  }

  async #report(place: number | undefined, change: (entry: ProgressEntry) => void): Promise<void> {
    const store = this.#store;
    if (!store.isLoaded) await store.load();
    if (place === undefined) return await store.saveProgress(change);
    const [returned = 0, advances = Infinity] = store.progress.mark ?? [];
    this.#repeatsBelow ??= returned + (store.loadedAdvances > advances ? 1 : 0);
    if (place < this.#repeatsBelow) return;
    this.#hasMarked = true;
    await store.saveProgress((entry) => {
      change(entry);
      entry.mark = [place, store.advances];
    });
  }

  #track(report: Promise<void>): Promise<void> {
    const done = (): boolean => this.#pending.delete(report);
    this.#pending.add(report);
    report.then(done, done);
    return report;
  }
}
