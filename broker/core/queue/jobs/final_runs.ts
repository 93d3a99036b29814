// Gives each ending of a job one final run (spec/jobs.md §13). The run is the delivery of the job's
// record in a second group, which gets it only once the journal shows the job as ended in the
// first. So an ending writes nothing more, and no crash can lose or repeat a run.

import type { Group } from "../group/group.ts";
import { GroupRefused, invalid } from "../shared/group_refused.ts";
import type { GroupShard, GroupStart } from "../shared/group_types.ts";
import { allEnded, KeyLocks } from "./key_locks.ts";
import type { ShardJobs } from "./shard_jobs.ts";

/** The final runs of the group `G` are the jobs of the group `G.end`. */
const SUFFIX = ".end";

/** The group whose final runs a group of this name would have; `null` if it can have none. */
export function followedName(name: string): string | null {
  return name.length > SUFFIX.length && name.endsWith(SUFFIX)
    ? name.slice(0, -SUFFIX.length)
    : null;
}

/** Requeues those of a group's jobs that are finished; see `JobActions.requeueFinalRuns`. */
type RequeueFinished = (final: Group, offsets: readonly number[]) => Promise<void>;

/** All methods may throw a `StorageError`. */
export class FinalRuns {
  readonly #on: GroupShard;
  readonly #jobs: ShardJobs;
  readonly #groupOf: (name: string) => Group;
  readonly #requeueFinished: RequeueFinished;
  /** By the name of a followed group: serializes what moves, creates or deletes the two groups. */
  readonly #locks = new KeyLocks();
  /** The retried jobs whose final runs could not be reopened, because a write has failed. */
  #unopened: (readonly [name: string, offsets: readonly number[]])[] = [];

  constructor(
    on: GroupShard,
    jobs: ShardJobs,
    groupOf: (name: string) => Group,
    requeueFinished: RequeueFinished,
  ) {
    this.#requeueFinished = requeueFinished;
    this.#on = on;
    this.#jobs = jobs;
    this.#groupOf = groupOf;
    const { finals } = on.journal.jobs;
    on.journal.onEnded = (name, from, to) => {
      if (finals.size === 0) return;
      this.#finalOf(name)?.jobsEnded(from, to);
      // The group's new position may open its gate.
      if (this.isFinal(name)) groupOf(name).jobsEnded(0, 0);
    };
  }

  /** Whether a group delivers final runs. */
  isFinal(name: string): boolean {
    return this.followedBy(name) !== undefined;
  }

  /** The group whose final runs a group delivers, if any. */
  followedBy(name: string): string | undefined {
    return this.#on.journal.jobs.settings.get(name)?.follows;
  }

  /** Whether the endings in a group get final runs; for a group `G.end`, those in `G`. */
  isOn(name: string): boolean {
    return this.#on.journal.isFollowed(followedName(name) ?? name);
  }

  /** From now on, each ending in the group gets a final run. @throws {GroupRefused} */
  enable(name: string): Promise<void> {
    const { journal } = this.#on;
    return this.#locks.run([name], async () => {
      if (followedName(name) !== null) {
        throw invalid(`a group whose name ends with ${SUFFIX} cannot have onEnd`);
      }
      if (journal.isFollowed(name)) return;
      if (!journal.jobs.finals.has(name)) {
        const final = this.#groupOf(name + SUFFIX);
        const hasSettings = final.policy.isConfigured || journal.jobs.delivery.has(final.name);
        if (hasSettings || final.hasStarted) {
          throw invalid(`onEnd needs the group ${final.name}, which is in use: delete that group`);
        }
        await this.#jobs.enableOutputs();
        await this.#jobs.configure(final.name, { follows: name });
      }
      await this.#begin(name);
    });
  }

  /**
   * Completes what a crash or a failed write has interrupted. Call it when the shard opens, and
   * then regularly.
   */
  async repair(isOpening: boolean): Promise<void> {
    const { journal } = this.#on;
    for (const name of [...journal.jobs.finals.keys()]) {
      if (this.#locks.has(name)) continue;
      if (!journal.isFollowed(name)) await this.#locks.run([name], () => this.#begin(name));
      else if (isOpening) await this.reopen(name, this.#retried(name));
    }
    const unopened = this.#unopened;
    this.#unopened = [];
    await allEnded(unopened.map(([name, offsets]) => this.reopen(name, offsets)));
  }

  /** Moves a group together with its final runs; see `Group.seek`. @throws {GroupRefused} */
  seek(name: string, start: GroupStart, ifNew: boolean): ReturnType<Group["seek"]> {
    return this.#locks.run([name], async () => {
      const group = this.#groupOf(name);
      if (this.isFinal(name) && !ifNew) {
        throw invalid(`${name} moves with the group ${followedName(name)}: seek that group`);
      }
      const final = this.#finalOf(name);
      if (final === undefined || ifNew) return await group.seek(start, ifNew);
      // Both writes begin in this turn, so no ending comes between them in the journal.
      const offset = group.offsetOf(start);
      const [moved] = await Promise.all([group.seek({ offset }, false), final.beginAfter(offset)]);
      return moved;
    });
  }

  /** Calls `remove` for the group of a group's final runs, if it has one, and then for itself. */
  delete(name: string, remove: (name: string) => Promise<boolean>): Promise<boolean> {
    return this.#locks.run([this.isFinal(name) ? followedName(name)! : name], async () => {
      const final = this.#finalOf(name);
      if (final !== undefined) {
        // A worker that saw only the final runs go would turn them on, and revive both groups.
        this.#groupOf(name).removeWorkers();
        await remove(final.name);
      }
      return await remove(name);
    });
  }

  /** Whether a dead job's final run is still to come or running, so that it cannot be retried. */
  isPending({ name }: Group, offset: number): boolean {
    const state = this.#finalOf(name)?.refreshJobs().stateOf(offset) ?? "finished";
    return state !== "finished" && state !== "dead";
  }

  /** @throws {GroupRefused} if the job `isPending` */
  checkDone(group: Group, offset: number): void {
    if (!this.isPending(group, offset)) return;
    const message = "the job's onEnd has not finished: start a worker that has it, or cancel " +
      `the job in the group ${group.name}${SUFFIX}`;
    throw new GroupRefused("overloaded", "retry", message, "final_run_pending");
  }

  /** Deletes the steps of the final runs of jobs that are about to be retried. */
  async clearSteps(name: string, offsets: readonly number[]): Promise<void> {
    const final = this.#finalOf(name);
    if (final === undefined) return;
    await final.committed();
    await this.#jobs.steps.clear(final.stepOwner, offsets);
  }

  /** Makes the final runs of retried jobs unfinished. */
  async reopen(name: string, offsets: readonly number[]): Promise<void> {
    const final = this.#finalOf(name);
    if (final === undefined) return;
    await this.#requeueFinished(final, offsets).catch((error) => {
      this.#unopened.push([name, offsets]);
      throw error;
    });
  }

  /** Starts the final group after the jobs that have ended so far. */
  async #begin(name: string): Promise<void> {
    const { journal } = this.#on;
    const group = this.#groupOf(name);
    // The final group's epoch must be later than a stored one of this group.
    await group.storedStepOwner();
    await this.#finalOf(name)!.beginAfter(journal.cursor(name) ?? 0, journal.endedRuns(name));
    await this.reopen(name, this.#retried(name));
    await this.#jobs.protect();
  }

  #retried(name: string): number[] {
    return this.#on.journal.deadLetters(name).redriven.byOffset.keys().toArray();
  }

  #finalOf(name: string): Group | undefined {
    const final = this.#on.journal.jobs.finals.get(name);
    return final === undefined ? undefined : this.#groupOf(final);
  }
}
