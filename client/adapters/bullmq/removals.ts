// Applies `removeOnComplete` and `removeOnFail` (spec/jobs.md §11). The removals of a quarter of a
// second share their requests, and a read in this process sends them first.

import { JOB_LIMITS, type JobPruneMessage } from "@felix/wire";
import type { FelixClaim } from "../../groups/claim.ts";
import { logField } from "../../groups/settle_request.ts";
import type { QueueLink } from "../../jobs/queue_link.ts";
import type { KeepRule } from "./bullmq_types.ts";

const DELAY_MS = 250;

export type Finished = "completed" | "dead";

type PruneRule = Pick<JobPruneMessage, "state" | "keep" | "as_of" | "min_age_ms">;

/** What the finished jobs since the last flush ask for. */
class Due {
  readonly offsets: bigint[] = [];
  /** For each count, the offset of the last job that has asked for it. */
  readonly counts = { completed: new Map<number, bigint>(), dead: new Map<number, bigint>() };
  readonly ageMs = { completed: Infinity, dead: Infinity };

  constructor(readonly logId: string | undefined, readonly failed: (error: unknown) => void) {}
}

export class Removals {
  readonly #queue: { readonly ask: QueueLink["askFirst"] };
  #due: Due | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #sending: Promise<boolean> | null = null;

  constructor(queue: { readonly ask: QueueLink["askFirst"] }) {
    this.#queue = queue;
  }

  /** Notes that a job has finished; returns whether `rule` removes the job itself. */
  finished(claim: FelixClaim, state: Finished, rule: KeepRule, failed: Due["failed"]): boolean {
    const { count = -1, age }: Exclude<KeepRule, boolean | number> = typeof rule === "object"
      ? rule
      : { count: typeof rule === "number" ? rule : rule ? 0 : -1 };
    if (count < 0 && age === undefined) return false;
    if (this.#due !== null && this.#due.logId !== claim.logId) void this.flush();
    this.#timer ??= setTimeout(() => void this.flush(), DELAY_MS);
    const { offsets, counts, ageMs } = this.#due ??= new Due(claim.logId, failed);
    if (count === 0) return offsets.push(claim.offset) > 0;
    if (count > 0) counts[state].set(Math.floor(Math.min(count, 2 ** 31)), claim.offset);
    ageMs[state] = Math.min(ageMs[state], 1000 * (age ?? Infinity));
    return false;
  }

  /** Sends what is due, and waits for it; resolves to whether there was any. Never rejects. */
  async flush(): Promise<boolean> {
    const due = this.#due;
    const before = this.#sending;
    clearTimeout(this.#timer);
    this.#due = null;
    this.#timer = undefined;
    if (due === null) return await before ?? false;
    const sending = this.#sending = (async () => {
      await before;
      await this.#send(due).catch(due.failed);
      return true;
    })();
    await sending;
    if (this.#sending === sending) this.#sending = null;
    return true;
  }

  /** Removes up to `max` jobs that ended `ageMs` ago or earlier; returns their offsets. */
  pruneOlder(state: Finished, ageMs: number, max = Infinity): Promise<bigint[]> {
    const min_age_ms = BigInt(Math.round(Math.min(Math.max(0, ageMs), JOB_LIMITS.timeMs)));
    return this.#prune({ state, min_age_ms }, max);
  }

  async #prune(rule: PruneRule, max = Infinity): Promise<bigint[]> {
    let removed: bigint[] = [];
    for (;;) {
      const limit = Math.min(max - removed.length, JOB_LIMITS.batch);
      const { offsets } = await this.#queue.ask("deno.job_prune", { ...rule, limit });
      if (max < Infinity) removed = removed.concat(offsets);
      if (offsets.length < limit || removed.length === max) return removed;
    }
  }

  async #send({ offsets, logId, counts, ageMs }: Due): Promise<void> {
    while (offsets.length > 0) {
      const body = { offsets: offsets.splice(0, JOB_LIMITS.batch), ...logField(logId) };
      await this.#queue.ask("deno.job_remove", body);
    }
    for (const state of ["completed", "dead"] as const) {
      if (ageMs[state] < Infinity) await this.pruneOlder(state, ageMs[state]);
      // Jobs that have finished since, here or in another process, must not use up a count.
      for (const [keep, as_of] of counts[state]) await this.#prune({ state, keep, as_of });
    }
  }
}
