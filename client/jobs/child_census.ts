// Tracks the states of the children of one `children` call, for the console. Rule: one round asks
// about a bounded number of children, however many there are.

import { JOB_LIMITS } from "@felix/wire";
import type { QueueLink } from "./queue_link.ts";
import type { JobState } from "./queue_types.ts";
import { childId, type ChildSet } from "./step_format.ts";

/** Maximum children that one round asks about. */
const ROUND = 4096;
/** Up to this many unfinished children are asked for their exact state, a request each. */
const MAX_EXACT = 128;

/**
 * A child's state. `unfinished`: one of too many to tell apart. `unknown`: not added yet, or no
 * longer stored. `unchecked`: no round has reached it yet.
 */
export type ChildState = JobState | "unfinished" | "unknown" | "unchecked";

/** The states that a child never leaves. A dead one may be retried. */
const FINAL: readonly ChildState[] = ["completed", "cancelled", "expired"];

/** The children of one call. Run one `round` at a time. */
export interface Census {
  /** Asks about the next children that may have changed; resolves to each child's last state. */
  round(): Promise<readonly ChildState[]>;
}

/** What a `JobHandle` offers to the console besides its public members. */
export interface ParentJob {
  /** A census of the children of the call `name`; `null` if the job has no such call. */
  census(name: string): Promise<Census | null>;
}

export class ChildCensus implements Census {
  readonly #link: QueueLink;
  readonly #set: ChildSet;
  #states: readonly ChildState[];
  /** The child with which the next round begins. */
  #next = 0;

  constructor(link: QueueLink, set: ChildSet) {
    this.#link = link;
    this.#set = set;
    this.#states = Array(set.count).fill("unchecked");
  }

  async round(): Promise<readonly ChildState[]> {
    const link = this.#link;
    const set = this.#set;
    const states = [...this.#states];
    const shardOf = (index: number): number => set.shards?.[index] ?? 0;
    const asked: number[] = [];
    let next = this.#next;
    for (let seen = 0; seen < set.count && asked.length < ROUND; seen++) {
      if (!FINAL.includes(states[next]!)) asked.push(next);
      next = (next + 1) % set.count;
    }
    await Promise.all([...new Set(asked.map(shardOf))].map(async (shard) => {
      const open = asked.filter((index) => shardOf(index) === shard);
      while (open.length > 0) {
        const batch = open.splice(0, JOB_LIMITS.waitBatch);
        const body = { offsets: [], ids: batch.map((index) => childId(set, index)), wait_ms: 0 };
        const { ended, jobs, unknown } = await link.ask(shard, "deno.job_wait", body, {});
        // A response that was cut at 1 MiB leaves out ended children, which a later round finds.
        for (const index of batch) states[index] = "unfinished";
        for (const at of unknown) states[batch[at]!] = "unknown";
        for (const [at, { state }] of jobs.entries()) states[batch[ended[at]!]!] = state;
      }
    }));
    const unfinished = asked.filter((index) => states[index] === "unfinished");
    if (asked.length < ROUND && unfinished.length <= MAX_EXACT) {
      await Promise.all(unfinished.map(async (index) => {
        const body = { id: childId(set, index), wait_ms: 0 };
        const { jobs: [job] } = await link.ask(shardOf(index), "deno.job_get", body, {});
        states[index] = job?.parked ? "parked" : job?.state ?? "unknown";
      }));
    }
    this.#next = next;
    this.#states = states;
    return this.#states;
  }
}
