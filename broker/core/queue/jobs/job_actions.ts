// What an application or operator does to jobs that are not running: cancel, discard, drain and
// promote (spec/jobs.md §4). Rule: the id of a cancelled job is free when the cancel is answered.

import { TrimmedError } from "@felix/storage";
import type { Group } from "../group/group.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { blockAt } from "../shared/record_pages.ts";
import type { JobQueries, JobReference } from "./job_queries.ts";
import { kindIn, stampIn, StampKind } from "../journal/job_stamp.ts";
import type { ShardJobs } from "./shard_jobs.ts";

/** Jobs that one step of a drain cancels. */
const DRAIN_JOBS = 8192;

/** The result of one step of a drain. */
export interface Drained {
  readonly count: number;
  /** Whether another step may find more. */
  readonly hasMore: boolean;
}

/** Changes the jobs of one shard. All methods may throw a `StorageError`. */
export class JobActions {
  readonly #on: GroupShard;
  readonly #jobs: ShardJobs;
  readonly #queries: JobQueries;

  constructor(on: GroupShard, jobs: ShardJobs, queries: JobQueries) {
    this.#on = on;
    this.#jobs = jobs;
    this.#queries = queries;
  }

  /** Resolves to whether the job is cancelled now; `force`: even if it is running. */
  async cancel(group: Group, job: JobReference, force = false): Promise<boolean> {
    if (typeof job !== "number") await this.#jobs.cancelTimer(job.id, job.request);
    const place = await this.#queries.locate(job);
    if (typeof place !== "number") return place === "cancelled";
    await this.#jobs.enable();
    const ids = await this.#idsOf([place]);
    const isCancelled = await group.cancel(place, force);
    if (isCancelled) await this.#jobs.releaseIds(ids);
    return isCancelled;
  }

  /** Forgets a dead letter. @throws {GroupRefused} */
  async discard(group: Group, offset: number): Promise<void> {
    const ids = await this.#idsOf([offset]);
    await group.discard(offset);
    await this.#jobs.releaseIds(ids);
  }

  /** Cancels some waiting and retrying jobs below `before`, or else some delayed ones. */
  async drain(group: Group, before: number, withDelayed: boolean): Promise<Drained> {
    await this.#jobs.enable();
    const { jobs } = group;
    const offsets = (["retrying", "waiting"] as const).flatMap((state) =>
      jobs.candidates(state, 0).take(DRAIN_JOBS).filter((at) => at < before).toArray()
    ).sort((one, other) => one - other);
    const ids = await this.#idsOf(offsets);
    const cancelled = new Set(await group.cancelAll(offsets));
    await this.#jobs.releaseIds(new Map([...ids].filter(([, offset]) => cancelled.has(offset))));
    if (cancelled.size > 0) return { count: cancelled.size, hasMore: true };
    const count = withDelayed ? await this.#jobs.cancelTimers() : 0;
    return { count, hasMore: count > 0 };
  }

  /** Makes a delayed or retrying job due now; resolves to whether it was one. */
  async promote(group: Group, job: JobReference): Promise<boolean> {
    if (typeof job !== "number" && await this.#jobs.promoteTimer(job.id, job.request)) return true;
    const place = await this.#queries.locate(job);
    return typeof place === "number" && await group.promote(place);
  }

  /**
   * The ids of the jobs at `offsets`. Call before cancelling: retention may then remove the
   * records.
   */
  async #idsOf(offsets: readonly number[]): Promise<Map<string, number>> {
    const { journal, pages, shard } = this.#on;
    const ids = new Map<string, number>();
    for (const offset of journal.jobs.entries.size === 0 ? [] : offsets) {
      if (!pages.has(offset) || offset >= shard.tail) continue;
      try {
        const found = pages.at(offset);
        const block = blockAt(found instanceof Promise ? await found : found, offset);
        if (kindIn(block) === StampKind.id) ids.set(stampIn(block)!.name, offset);
      } catch (error) {
        if (!(error instanceof TrimmedError)) throw error;
      }
    }
    return ids;
  }
}
