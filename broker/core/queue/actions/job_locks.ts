// Finds jobs and takes their locks for `JobActions`. The lock order is: a group's removals, then
// ids, then jobs. A job's lock also covers its steps. An action takes all its locks of one kind at
// once, and never waits for a worker while it holds any.

import { TrimmedError } from "@felix/storage";
import type { Group } from "../group/group.ts";
import type { JobQueries, JobReference } from "../jobs/job_queries.ts";
import { KeyLocks } from "../jobs/key_locks.ts";
import type { ShardJobs } from "../jobs/shard_jobs.ts";
import { PREFIX, type Timer } from "../journal/job_format.ts";
import { kindIn, stampIn, StampKind } from "../journal/job_stamp.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { blockAt } from "../shared/record_pages.ts";
import type { TimerWrites } from "./timer_writes.ts";

/** The ids that an action has locked, by the offsets of their jobs. */
export type LockedIds = ReadonlyMap<number, string>;

/** What an action does with a job in each of the places where it can be. */
interface ByPlace<Answer> {
  timer(id: string, timer: Timer): Promise<Answer>;
  stream(offset: number, ids: LockedIds): Promise<Answer>;
  /** The job is unknown, or was cancelled as a timer. */
  gone(wasCancelled: boolean): Answer;
}

/** The id in the headers of a job's record, if it has one. */
export function idIn(block: Uint8Array): string | undefined {
  return kindIn(block) === StampKind.id ? stampIn(block)!.name : undefined;
}

export class JobLocks {
  readonly #on: GroupShard;
  readonly #jobs: ShardJobs;
  readonly #queries: JobQueries;
  readonly #timers: TimerWrites;
  readonly #removals = new KeyLocks();

  constructor(on: GroupShard, jobs: ShardJobs, queries: JobQueries, timers: TimerWrites) {
    this.#on = on;
    this.#jobs = jobs;
    this.#queries = queries;
    this.#timers = timers;
  }

  /** Locks one job and its id, so that it neither fires nor is replaced while `action` runs. */
  async one<Answer>(group: Group, job: JobReference, action: ByPlace<Answer>): Promise<Answer> {
    if (typeof job === "number") {
      if (job >= this.#on.shard.tail) return action.gone(false);
      return await this.jobsAndIds(group, [job], (ids) => action.stream(job, ids));
    }
    const { id, request } = job;
    return await group.forActions.operate(() =>
      this.ids([id], async () => {
        const timer = await this.#timers.read(id, request);
        if (timer !== null) return await action.timer(id, timer);
        const place = await this.#queries.locate(job);
        if (typeof place !== "number") return action.gone(place === "cancelled");
        return await this.jobs(group, [place], () => action.stream(place, new Map([[place, id]])));
      })
    );
  }

  /** Locks jobs in the stream, for an action that may free their ids. */
  jobsAndIds<Answer>(
    group: Group,
    offsets: readonly number[],
    action: (ids: LockedIds) => Promise<Answer>,
  ): Promise<Answer> {
    return group.forActions.operate(async () => {
      const ids = await this.#idsOf(offsets);
      return await this.ids([...ids.values()], () => this.jobs(group, offsets, () => action(ids)));
    });
  }

  /** Runs a group's removals one at a time, so that two never both use up the same excess. */
  removals<Answer>(group: Group, action: () => Promise<Answer>): Promise<Answer> {
    return group.forActions.operate(() => this.#removals.run([group.name], action));
  }

  ids<Answer>(ids: readonly string[], action: () => Promise<Answer>): Promise<Answer> {
    if (ids.length === 0) return action();
    return this.#jobs.change(ids.map((id) => PREFIX.id + id), action);
  }

  /** Locks jobs in the stream, for an action that leaves their ids alone. */
  jobs<Answer>(
    group: Group,
    offsets: readonly number[],
    action: () => Promise<Answer>,
  ): Promise<Answer> {
    return group.forActions.operate(() => this.#jobs.locks.run(offsets, action));
  }

  async #idsOf(offsets: readonly number[]): Promise<LockedIds> {
    const { journal, pages, shard } = this.#on;
    const ids = new Map<number, string>();
    for (const offset of journal.jobs.entries.size === 0 ? [] : offsets) {
      if (!pages.has(offset) || offset >= shard.tail) continue;
      try {
        const found = pages.at(offset);
        const id = idIn(blockAt(found instanceof Promise ? await found : found, offset));
        if (id !== undefined) ids.set(offset, id);
      } catch (error) {
        if (!(error instanceof TrimmedError)) throw error;
      }
    }
    return ids;
  }
}
