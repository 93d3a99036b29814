// The records of a shard as the jobs of one group: their states, counts and outcomes (spec/jobs.md
// §1). Changes nothing. Rule: a job is reported as finished only once that is committed.

import { decodeOutcome, outcomeKey } from "../jobs/job_format.ts";
import type { GroupProgress } from "./group_progress.ts";
import type { GroupShard, JobState, JobStatus } from "./group_types.ts";

/** The states of a record that need no read; `finished` is completed, cancelled or expired. */
export type RecordState = "waiting" | "active" | "retrying" | "dead" | "finished";

/** A view of one group; made by `Group.jobs`. */
export class GroupJobs {
  readonly #name: string;
  readonly #on: GroupShard;
  readonly #progress: GroupProgress;

  constructor(name: string, on: GroupShard, progress: GroupProgress) {
    this.#name = name;
    this.#on = on;
    this.#progress = progress;
  }

  stateOf(offset: number): RecordState {
    const state = this.#progress.tracker.stateOf(offset);
    if (state !== "finished") return offset < this.#on.shard.base ? "finished" : state;
    const letter = this.#on.journal.deadLetters(this.#name).get(offset);
    // The ack of a redriven job is committed when its letter is deleted.
    return letter === undefined ? state : letter.state === "dead" ? "dead" : "active";
  }

  /** @throws {StorageError} */
  async statusOf(offset: number): Promise<JobStatus> {
    const { journal, shard, environment: { nowMs, wallMs } } = this.#on;
    const { tracker, epochs } = this.#progress;
    const [state, attempts] = [this.stateOf(offset), tracker.attemptsOf(offset)];
    if (state === "waiting" || state === "active") return { state, attempts };
    if (state === "retrying") {
      const dueMs = Math.ceil(wallMs() + tracker.held.get(offset)!.untilMs - nowMs());
      return { state, attempts, dueMs };
    }
    if (state === "dead") {
      const { attempts, reason } = journal.deadLetters(this.#name).get(offset)!;
      return { state, attempts, reason };
    }
    await this.#progress.commit();
    const key = outcomeKey(this.#name, epochs.epoch, offset);
    const value = (await journal.cache.valuesOf([key])).get(key);
    if (value !== undefined) {
      const result = decodeOutcome(value);
      return result === "cancelled" ? { state: result } : { state: "completed", result };
    }
    const { expiredBelow, settings } = journal.jobs;
    const mayBeTrimmed = offset < shard.base && !settings.get(this.#name)?.keep;
    return { state: offset < expiredBelow || mayBeTrimmed ? "expired" : "completed" };
  }

  /** Unfinished and dead jobs by state. */
  counts(): Record<Exclude<RecordState, "finished">, number> {
    const { shard: { base, tail }, journal } = this.#on;
    const { tracker, tracker: { inFlight, delayed, committed } } = this.#progress;
    let [open, dead] = [tail - base - this.#gaps().size, 0];
    for (const [from, to] of tracker.finishedRuns(base, tail)) open -= Math.max(0, to - from);
    for (const [offset, { state }] of journal.deadLetters(this.#name)) {
      if (state === "dead") dead++;
      else if (offset < committed && tracker.stateOf(offset) !== "finished") open++;
    }
    const waiting = Math.max(0, open - inFlight);
    return { waiting, active: inFlight - delayed, retrying: delayed, dead };
  }

  /** Offsets from `from` on, ascending, among which are all jobs in `state`. */
  *candidates(state: JobState, from: number): Generator<number> {
    const { shard: { base, tail }, journal } = this.#on;
    const { tracker } = this.#progress;
    const letters = journal.deadLetters(this.#name);
    const first = Math.max(from, base);
    const among = (offsets: Iterable<number>, end = tail): number[] =>
      [...offsets].filter((at) => at >= first && at < end && this.stateOf(at) === state)
        .sort((one, other) => one - other);
    if (state === "dead") yield* among(letters.keys());
    else if (state === "active" || state === "retrying") yield* among(tracker.held.keys());
    else if (state === "waiting") {
      yield* among(letters.keys(), tracker.committed);
      const gaps = this.#gaps();
      for (let at = tracker.unfinishedFrom(first); at < tail; at = tracker.unfinishedFrom(at + 1)) {
        if (!tracker.held.has(at) && !gaps.has(at)) yield at;
      }
    } else {
      for (const [start, end] of tracker.finishedRuns(first, tail)) {
        for (let at = start; at < end; at++) yield at;
      }
    }
  }

  /** Waiting offsets that hold a generation start or a trim instead of a job. */
  #gaps(): Set<number> {
    const { shard, log: { generations, landmarks } } = this.#on;
    const offsets = [...generations.history.map(({ start }) => start), landmarks.trim?.offset ?? 0];
    return new Set(
      offsets.filter((at) => at > 0 && at < shard.tail && this.stateOf(at) === "waiting"),
    );
  }
}
