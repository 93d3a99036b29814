// Holds back the timers that wait for the previous job with their id (spec/jobs.md §3). A timer
// is released only once the journal has committed the end of that job. Nothing here is stored: a
// new leader holds the timer again when it comes due.

import type { TimerSlot } from "../journal/timer_queue.ts";
import type { GroupShard } from "../shared/group_types.ts";
import type { JobLedger } from "./job_ledger.ts";

/** Maximum jobs that one `sweep` call examines. */
const SWEEP_JOBS = 16_384;

/** What `HeldTimers` needs from the rest of its shard. */
export interface HoldHost {
  /** Resolves when the groups with `keep` have committed the ends of their jobs so far. */
  committed(): Promise<unknown>;
  onRelease(): void;
  onFailure(error: unknown): void;
}

/** The held timers of one shard. */
export class HeldTimers {
  readonly #on: GroupShard;
  readonly #ledger: JobLedger;
  readonly #host: HoldHost;
  /** By the offset that they wait for. Several share one only if a failover has lost its job. */
  readonly #timers = new Map<number, TimerSlot[]>();
  /** The awaited jobs that may have finished, and that the next commit will decide. */
  #changed = new Set<number>();
  #pass: MapIterator<number> | null = null;

  constructor(on: GroupShard, ledger: JobLedger, host: HoldHost) {
    this.#on = on;
    this.#ledger = ledger;
    this.#host = host;
    ledger.holdTimer = (timer, after) => this.hold(timer, after);
    on.watchers.onOffset = (offset) => {
      if (this.#timers.has(offset)) this.#checkAfterCommit(offset);
    };
  }

  /** Holds a timer that is not in the queue, until the job at `offset` has finished. */
  hold(timer: TimerSlot, offset: number): void {
    const others = this.#timers.get(offset)?.filter((other) => this.#ledger.entryOf(other)) ?? [];
    this.#timers.set(offset, [...others, timer]);
    this.#on.journal.jobs.timers.hold(timer);
    this.#checkAfterCommit(offset);
  }

  /** Finds the jobs that have ended without a notice: by a seek, or because their group is gone. */
  sweep(): void {
    if (this.#timers.size === 0) return;
    this.#pass ??= this.#timers.keys();
    const offsets = this.#pass.take(SWEEP_JOBS).toArray();
    if (offsets.length < SWEEP_JOBS) this.#pass = null;
    this.#releaseFinished(offsets);
  }

  #checkAfterCommit(offset: number): void {
    const isPlanned = this.#changed.size > 0;
    this.#changed.add(offset);
    if (isPlanned) return;
    // A group gives notice in the middle of its change, so start the commit afterwards.
    Promise.resolve().then(() => this.#checkChanged()).catch(this.#host.onFailure);
  }

  async #checkChanged(): Promise<void> {
    const offsets = this.#changed;
    this.#changed = new Set();
    if (this.#ledger.appender.failure !== null) return;
    await this.#host.committed();
    this.#releaseFinished(offsets);
  }

  #releaseFinished(offsets: Iterable<number>): void {
    const { journal, environment } = this.#on;
    const nowMs = Math.floor(environment.wallMs());
    const before = this.#timers.size;
    for (const offset of offsets) {
      const timers = this.#timers.get(offset);
      if (timers === undefined || this.#ledger.isUnfinished(offset)) continue;
      this.#timers.delete(offset);
      for (const timer of timers) journal.jobs.timers.release(timer, nowMs);
    }
    if (this.#timers.size < before) this.#host.onRelease();
  }
}
