// What actions write for a timer: a delayed job that is not in the stream yet (spec/jobs.md §3).
// Only `JobActions` calls these methods (B18). A timer changes only under the lock of its id.

import { withValues } from "../jobs/add_jobs.ts";
import { checkValue, type Sent } from "../jobs/job_steps.ts";
import { allEnded } from "../jobs/key_locks.ts";
import type { ShardJobs } from "../jobs/shard_jobs.ts";
import { decodeTimer, PREFIX, type Timer } from "../journal/job_format.ts";
import { earlyValuesIn } from "../journal/job_terms.ts";
import { headOf, receivedEntry } from "../journal/step_entries.ts";
import type { TimerSlot } from "../journal/timer_queue.ts";
import type { GroupShard } from "../shared/group_types.ts";

/** Maximum timers cancelled, and bytes read, in one batch. */
const BATCH = { timers: 1024, bytes: 4 * 1024 * 1024 };

interface CancelledTimers {
  readonly count: number;
  /** Whether the batch was too small for all timers. */
  readonly hasMore: boolean;
}

export class TimerWrites {
  readonly #on: GroupShard;
  readonly #jobs: ShardJobs;

  constructor(on: GroupShard, jobs: ShardJobs) {
    this.#on = on;
    this.#jobs = jobs;
  }

  /** Reads the timer with this id, if there is one and it has the hash `request`, where given. */
  async read(id: string, request: number | undefined): Promise<Timer | null> {
    const key = PREFIX.id + id;
    if (!this.#jobs.ledger.hasTimer(key)) return null;
    const timer = decodeTimer((await this.#on.journal.cache.valuesOf([key])).get(key)!);
    return timer.request === (request ?? timer.request) ? timer : null;
  }

  /** Cancels a timer for all groups, which frees its id unless the timer waits for a job. */
  cancel(id: string, { request, after }: Timer): Promise<void> {
    const entry = {
      type: "cancelled",
      offset: this.#on.log.tail,
      request,
      takenUntilMs: 0,
      ...after !== undefined && { after },
    } as const;
    this.#on.changes.add(null, "cancelled", id);
    return this.#jobs.ledger.put(PREFIX.id + id, entry);
  }

  promote(id: string, timer: Timer): Promise<void> {
    const dueMs = Math.min(timer.dueMs, Math.floor(this.#on.environment.wallMs()));
    return this.#put(id, { ...timer, dueMs });
  }

  /** Stores a value for `group`, which the timer takes into the stream. @throws {GroupRefused} */
  async send(
    id: string,
    timer: Timer,
    group: string,
    name: string,
    value: Uint8Array,
  ): Promise<Sent> {
    const values = earlyValuesIn(timer.body.block);
    const own = values.filter((each) => each.group === group);
    if (own.some(({ entry }) => headOf(entry).name === name)) return "duplicate";
    const bytes = values.reduce((sum, { entry }) => sum + entry.length, 0);
    checkValue({ count: values.length, bytes }, value);
    const entry = receivedEntry(name, value, Math.floor(this.#on.environment.wallMs()));
    const changed = withValues(timer, [...values, { group, entry }]);
    this.#on.log.checkSpace(changed.body.block.length + timer.body.payload.length);
    await this.#put(id, changed);
    return "stored";
  }

  /**
   * Cancels the timers that are due first, and takes their locks itself. Without `hasMore`, the
   * timers that it did not find have entered the stream.
   */
  async drain(): Promise<CancelledTimers> {
    let count = 0;
    // A timer that is being fired or rewritten is not in the queue. Wait for those writes, and
    // look again for the timers that they have put back.
    for (let pass = 0; pass < 2; pass++) {
      const batch = await this.#cancelBatch();
      count += batch.count;
      if (batch.hasMore) return { count, hasMore: true };
      await this.#jobs.ledger.locks.released();
    }
    return { count, hasMore: false };
  }

  async #cancelBatch(): Promise<CancelledTimers> {
    const { ledger, clock } = this.#jobs;
    const { cache, jobs: { timers } } = this.#on.journal;
    const taken = new Map<string, TimerSlot>();
    for (let bytes = 0; timers.size > 0 && taken.size < BATCH.timers && bytes < BATCH.bytes;) {
      const timer = timers.pop();
      const entry = ledger.entryOf(timer);
      if (entry !== undefined) taken.set(entry.key, timer);
      bytes += entry?.bytes ?? 0;
    }
    const keys = [...taken.keys()];
    const hasMore = timers.size > 0;
    try {
      return await this.#jobs.change(keys, async () => {
        const values = await cache.valuesOf(keys.filter((key) => ledger.hasTimer(key)));
        await allEnded(
          [...values].map(([key, value]) =>
            this.cancel(key.slice(PREFIX.id.length), decodeTimer(value))
          ),
        );
        return { count: values.size, hasMore };
      });
    } catch (error) {
      for (const timer of taken.values()) timers.push(timer);
      clock.wake();
      throw error;
    }
  }

  async #put(id: string, timer: Timer): Promise<void> {
    await this.#jobs.ledger.putTimer(PREFIX.id + id, timer, true);
    this.#jobs.clock.wake();
  }
}
