// Schedules publishes (jobs) by deficit round robin over tenants (spec/semantics.md §3.2). A lane
// is the FIFO queue of one shard. This file decides which job runs next and whether a tenant may
// queue another; it runs nothing itself. At most one executor works on a lane at a time (B8).

import { invariant } from "../core_error.ts";
import { Ring } from "../ring.ts";

/** Credit, in cost units (about bytes), that a tenant earns per round-robin turn. */
export const QUANTUM = 65_536;

export interface QueuedJob {
  /** The credit that running the job uses up, in the units of `QUANTUM`; 1 or more. */
  readonly cost: number;
}

/** The states of a lane. */
const IDLE = 0; // no jobs
const READY = 1; // has jobs and is in its tenant's ready list
const BUSY = 2; // an executor is running its jobs
const PARKED = 3; // has jobs, but they cannot run until `unpark`

/** A lane: the FIFO queue of one shard's jobs. */
export class Lane<Job extends QueuedJob> {
  /** Made by `FairQueue.lane`. */
  constructor(readonly tenant: TenantQueue<Job>) {}

  /** The queued jobs, oldest first; only `FairQueue` changes them. */
  readonly jobs: Ring<Job> = new Ring<Job>();
  /** Idle, ready, busy or parked; only `FairQueue` changes it. */
  state: 0 | 1 | 2 | 3 = IDLE;
}

/** The queue's state for one tenant; opaque to other code. */
export class TenantQueue<Job extends QueuedJob> {
  /** The tenant's lanes (per-shard queues) that have a runnable job, next one first. */
  readonly ready: Ring<Lane<Job>> = new Ring<Lane<Job>>();
  /** Number of jobs that the tenant has queued, over all shards. */
  queued = 0;
  /** The tenant's remaining round-robin credit, in about bytes; negative if it has overspent. */
  deficit = 0;
  /** Whether the tenant has received its credit (`QUANTUM`) for the current round-robin turn. */
  granted = false;
  /** How many of the tenant's publishes wait to enter the queue; maintained by `Admission`. */
  waiting = 0;

  /** Made by `FairQueue.lane`. */
  constructor(readonly name: string) {}
}

export class FairQueue<Job extends QueuedJob> {
  /** Number of jobs queued for all shards. */
  queued = 0;
  readonly #share: number;
  readonly #capacity: number;
  readonly #tenants = new Map<string, TenantQueue<Job>>();
  /** The round robin of tenants that have a runnable job; the current tenant is first. */
  readonly #rotation = new Ring<TenantQueue<Job>>();

  /** `share`: slots guaranteed to each tenant. The capacity is `executors` times that. */
  constructor(options: { readonly share: number; readonly executors: number }) {
    invariant(options.share >= 1 && options.executors >= 1, "B9: a queue has a slot or more");
    this.#share = options.share;
    this.#capacity = options.share * options.executors;
  }

  /** Creates a lane (the FIFO queue of one shard) for `tenant`. */
  lane(tenant: string): Lane<Job> {
    let queue = this.#tenants.get(tenant);
    if (queue === undefined) {
      queue = new TenantQueue<Job>(tenant);
      this.#tenants.set(tenant, queue);
    }
    return new Lane<Job>(queue);
  }

  /**
   * Whether `tenant` may queue another job. It may exceed its guaranteed slots as long as one
   * tenant's worth of slots stays free for the others.
   */
  admits(tenant: TenantQueue<Job>): boolean {
    if (this.queued >= this.#capacity) return false;
    return tenant.queued < this.#share || this.queued + this.#share < this.#capacity;
  }

  /** Queues a job. The caller must have checked `admits`. */
  push(lane: Lane<Job>, job: Job): void {
    lane.jobs.push(job);
    lane.tenant.queued++;
    this.queued++;
    if (lane.state === IDLE) this.#ready(lane);
  }

  /** The lane (shard queue) to run next, or `null`. The caller must `take` from it or `park` it. */
  next(): Lane<Job> | null {
    const rotation = this.#rotation;
    for (let tenant = rotation.front; tenant !== undefined; tenant = rotation.front) {
      const lane = tenant.ready.front!;
      if (!tenant.granted) {
        tenant.granted = true;
        tenant.deficit += QUANTUM;
      }
      if (tenant.deficit >= lane.jobs.front!.cost) return lane;
      tenant.granted = false;
      rotation.push(rotation.shift()!);
    }
    return null;
  }

  /** Takes the first job of the lane that `next` returned; the lane is busy until `complete`. */
  take(lane: Lane<Job>): Job {
    this.#leaveReady(lane);
    lane.state = BUSY;
    return this.#shift(lane);
  }

  /** The next job of a lane that the caller is running, without removing it. */
  peek(lane: Lane<Job>): Job | undefined {
    return lane.jobs.front;
  }

  /**
   * Takes another job from the lane that the caller is running, even if that overspends the
   * tenant's round-robin credit.
   */
  takeMore(lane: Lane<Job>): Job {
    invariant(lane.state === BUSY, "B8: more is taken only from a lane that is held");
    return this.#shift(lane);
  }

  /** Ends the caller's work on a lane (shard queue), so that `next` may return it again. */
  complete(lane: Lane<Job>): void {
    invariant(lane.state === BUSY, "B8: a lane is given back by its holder");
    lane.state = IDLE;
    if (lane.jobs.length > 0) this.#ready(lane);
    else this.#endTurnIfIdle(lane.tenant);
  }

  /** Parks the lane that `next` returned: its jobs cannot run before `unpark`. */
  park(lane: Lane<Job>): void {
    this.#leaveReady(lane);
    lane.state = PARKED;
    this.#endTurnIfIdle(lane.tenant);
  }

  /** Lets a parked lane's jobs run again. Returns whether it was parked. */
  unpark(lane: Lane<Job>): boolean {
    if (lane.state !== PARKED) return false;
    this.#ready(lane);
    return true;
  }

  #shift(lane: Lane<Job>): Job {
    const job = lane.jobs.shift();
    invariant(job !== undefined, "B8: a job is taken from a lane that has one");
    const { tenant } = lane;
    tenant.queued--;
    tenant.deficit -= job.cost;
    this.queued--;
    return job;
  }

  /**
   * Appends a lane to its tenant's ready list. A tenant that had no ready lane joins the back of
   * the rotation, unless its turn was interrupted only because its lane was busy. Otherwise a
   * tenant with one lane would get one job per turn, however small.
   */
  #ready(lane: Lane<Job>): void {
    const { tenant } = lane;
    lane.state = READY;
    tenant.ready.push(lane);
    if (tenant.ready.length > 1) return;
    if (tenant.granted) this.#rotation.unshift(tenant);
    else this.#rotation.push(tenant);
  }

  #leaveReady(lane: Lane<Job>): void {
    const { tenant } = lane;
    invariant(
      this.#rotation.front === tenant && tenant.ready.front === lane,
      "B8: only the lane that is next leaves the rotation",
    );
    tenant.ready.shift();
    if (tenant.ready.length === 0) this.#rotation.shift();
  }

  /**
   * Ends the round-robin turn of a tenant that has nothing to run. Its debt is forgiven only if it
   * has no queued job. Unused credit is dropped, or a parked lane would let it grow without bound.
   */
  #endTurnIfIdle(tenant: TenantQueue<Job>): void {
    if (tenant.ready.length > 0) return;
    tenant.granted = false;
    tenant.deficit = tenant.queued === 0 ? 0 : Math.min(tenant.deficit, 0);
  }
}
