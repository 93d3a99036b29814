// Cancels, discards, drains and promotes jobs for an application or operator (spec/jobs.md §4). A
// cancelled job's id can be reused as soon as the cancel is acknowledged.

import { TrimmedError } from "@felix/storage";
import type { Group } from "../group/group.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { blockAt } from "../shared/record_pages.ts";
import type { JobQueries, JobReference } from "./job_queries.ts";
import { kindIn, stampIn, StampKind } from "../journal/job_stamp.ts";
import { allEnded } from "./key_locks.ts";
import { cancelWithSteps, type MarkedSteps } from "./marked_steps.ts";
import type { ShardJobs } from "./shard_jobs.ts";

/** Maximum waiting jobs, and maximum retrying jobs, that one `drain` call cancels. */
const DRAIN_JOBS = 8192;

/** The result of one `drain` call, which cancels one batch of jobs. */
export interface Drained {
  readonly count: number;
  /** Whether another `drain` call may find more jobs to cancel. */
  readonly hasMore: boolean;
  /** The marked entries of the cancelled jobs; see `MarkedSteps`. */
  readonly steps?: MarkedSteps["steps"];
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

  /** Cancels a job; resolves to whether it ends up cancelled. A running job requires `force`. */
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

  /** Cancels the first of the jobs with these ids by force; see `cancelWithSteps`. */
  async cancelMany(
    group: Group,
    ids: readonly string[],
    markers: readonly string[],
  ): Promise<MarkedSteps> {
    const places = await Promise.all(ids.map((id) => this.#queries.locate({ id })));
    const offsets = places.map((place) => typeof place === "number" ? place : null);
    const { steps } = this.#jobs;
    return await cancelWithSteps(steps, group.stepOwner, offsets, markers, async (count) => {
      const cancelled = new Set<number>();
      await allEnded(
        offsets.slice(0, count).map(async (offset, at) => {
          const isCancelled = await this.cancel(group, offset ?? { id: ids[at]! }, true);
          if (isCancelled && offset !== null) cancelled.add(offset);
        }),
      );
      return [...cancelled];
    });
  }

  /** Frees the id of an expired job. If that fails, the id stays taken like a completed job's. */
  async expired(offset: number, block: Uint8Array): Promise<void> {
    if (kindIn(block) !== StampKind.id) return;
    await this.#jobs.releaseIds(new Map([[stampIn(block)!.name, offset]])).catch(() => {});
  }

  /** Deletes a dead letter and frees its job's id. @throws {GroupRefused} */
  async discard(group: Group, offset: number): Promise<void> {
    const ids = await this.#idsOf([offset]);
    await group.discard(offset);
    await this.#jobs.releaseIds(ids);
  }

  /**
   * Cancels one batch of the waiting and retrying jobs below offset `before`, except those that
   * resume after parking. With `withDelayed`, the batch includes jobs in the delay of a restart,
   * and if none are left, it cancels one batch of timers instead.
   */
  async drain(
    group: Group,
    before: number,
    withDelayed: boolean,
    markers: readonly string[] = [],
  ): Promise<Drained> {
    await this.#jobs.enable();
    const jobs = group.refreshJobs();
    const restarting = withDelayed
      ? jobs.restarting().map(([at]) => at).filter((at) => at < before)
      : [];
    const offsets = (["retrying", "waiting"] as const).flatMap((state) =>
      jobs.candidates(state, 0).filter((at) => jobs.isDrainable(at)).take(DRAIN_JOBS)
        .filter((at) => at < before).toArray()
    ).concat(restarting.slice(0, DRAIN_JOBS)).sort((one, other) => one - other);
    const cancelled = new Set<number>();
    const cancel = async (count: number): Promise<number[]> => {
      const batch = offsets.splice(0, count);
      const ids = await this.#idsOf(batch);
      for (const offset of await group.drain(batch, withDelayed)) cancelled.add(offset);
      await this.#jobs.releaseIds(new Map([...ids].filter(([, offset]) => cancelled.has(offset))));
      return [...cancelled];
    };
    while (offsets.length > 0) {
      const stored = this.#jobs.steps;
      const { steps } = await cancelWithSteps(stored, group.stepOwner, offsets, markers, cancel);
      if (cancelled.size === 0) continue;
      return { count: cancelled.size, hasMore: true, ...steps.length > 0 && { steps } };
    }
    const count = withDelayed ? await this.#jobs.cancelTimers() : 0;
    return { count, hasMore: count > 0 };
  }

  /** Makes a delayed or retrying job due now. Resolves to false if the job is in another state. */
  async promote(group: Group, job: JobReference): Promise<boolean> {
    if (typeof job !== "number" && await this.#jobs.promoteTimer(job.id, job.request)) return true;
    const place = await this.#queries.locate(job);
    if (typeof place !== "number") return false;
    return await this.#jobs.steps.promote(group, place) || await group.promote(place);
  }

  /**
   * Reads the ids of the jobs at `offsets`. Call it before cancelling them, because retention may
   * remove a cancelled job's record.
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
