// Applies `removeOnComplete` and `removeOnFail` (spec/jobs.md §11). The removals of a quarter of a
// second share their requests, and a read in this process sends them first.

import { JOB_LIMITS } from "@felix/wire";
import type { FelixClaim } from "../../groups/claim.ts";
import { logField } from "../../groups/settle_request.ts";
import type { QueueLink } from "../../jobs/queue_link.ts";
import type { KeepRule } from "./bullmq_types.ts";

const DELAY_MS = 250;

export type Finished = "completed" | "dead";

/** What the finished jobs since the last flush ask for. */
class Due {
  readonly offsets: bigint[] = [];
  readonly keep = { completed: Infinity, dead: Infinity };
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
    if (this.#due === null && count < 0 && age === undefined) return false;
    if (this.#due !== null && this.#due.logId !== claim.logId) void this.flush();
    this.#timer ??= setTimeout(() => void this.flush(), DELAY_MS);
    const { offsets, keep, ageMs } = this.#due ??= new Due(claim.logId, failed);
    if (count === 0) return offsets.push(claim.offset) > 0;
    // An earlier job's count does not cover the jobs that finish after it.
    keep[state] = Math.min(keep[state] + 1, count > 0 ? Math.min(count, 2 ** 31) : Infinity);
    ageMs[state] = Math.min(ageMs[state], 1000 * (age ?? Infinity));
    return false;
  }

  /** Sends what is due, and waits for it; resolves to whether there was any. Never rejects. */
  async flush(): Promise<boolean> {
    const [due, before] = [this.#due, this.#sending];
    clearTimeout(this.#timer);
    [this.#due, this.#timer] = [null, undefined];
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

  /** Removes the jobs in `state` that ended first, up to `max`; returns their offsets. */
  async prune(state: Finished, keep: number, ageMs: number, max = Infinity): Promise<bigint[]> {
    let removed: bigint[] = [];
    const min_age_ms = BigInt(Math.round(Math.min(Math.max(0, ageMs), JOB_LIMITS.timeMs)));
    for (;;) {
      const limit = Math.min(max - removed.length, JOB_LIMITS.batch);
      const body = { state, limit, keep: Math.floor(keep), min_age_ms };
      const { offsets } = await this.#queue.ask("deno.job_prune", body);
      if (max < Infinity) removed = removed.concat(offsets);
      if (offsets.length < limit || removed.length === max) return removed;
    }
  }

  async #send({ offsets, logId, keep, ageMs }: Due): Promise<void> {
    while (offsets.length > 0) {
      const body = { offsets: offsets.splice(0, JOB_LIMITS.batch), ...logField(logId) };
      await this.#queue.ask("deno.job_remove", body);
    }
    for (const state of ["completed", "dead"] as const) {
      if (ageMs[state] < Infinity) await this.prune(state, 0, ageMs[state]);
      if (keep[state] < Infinity) await this.prune(state, keep[state], 0);
    }
  }
}
