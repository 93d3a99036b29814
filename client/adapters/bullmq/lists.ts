// Counts, lists and removes the jobs of a queue by BullMQ's states.

import { JOB_LIMITS, type JobEntry } from "@felix/wire";
import { discard } from "./adds.ts";
import { rangeOf } from "./bullmq_types.ts";
import { headerOf, idOf, jsonOf } from "./job_format.ts";
import type { Finished } from "./removals.ts";
import { mapBounded, referenceOf, type SharedQueue } from "./shared_queue.ts";

const FINISHED: Readonly<Record<string, Finished>> = { completed: "completed", failed: "dead" };
const UNFINISHED = ["wait", "waiting", "active"];

export class Lists {
  readonly #queue: SharedQueue;

  constructor(queue: SharedQueue) {
    this.#queue = queue;
  }

  /** With `beforeMs`, only the delayed jobs that are due before it count. */
  async counts(types: readonly string[], beforeMs?: number): Promise<number[]> {
    const { ask, removals } = this.#queue;
    if (types.some((type) => Object.hasOwn(FINISHED, type))) await removals.flush();
    const { waiting, active, delayed, retrying, parked = 0n, dead } = await ask(
      "deno.queue_describe",
      {},
    );
    const counts = {
      wait: waiting,
      waiting,
      active,
      delayed: delayed + retrying + parked,
      failed: dead,
    };
    return await Promise.all(types.map(async (type) => {
      if (type === "delayed" && beforeMs !== undefined) {
        return (await this.delayed()).filter(({ due_ms }) => due_ms! < beforeMs).length;
      }
      if (type !== "completed") return Number(counts[type as keyof typeof counts] ?? 0);
      return Number((await ask("deno.job_finished", { state: type, limit: 0 })).count);
    }));
  }

  /** The ids from `start` to `end`, in the order in which BullMQ expects them from Redis. */
  async range(type: string, start: number, end: number, isAscending: boolean): Promise<string[]> {
    const skip = start < 0 || end < -1 ? 0 : start;
    const max = start < 0 || end < 0 ? Infinity : end - start + 1;
    const entries = Object.hasOwn(FINISHED, type)
      ? await this.#entriesAt(await this.finished(FINISHED[type]!, isAscending, skip, max))
      : type === "delayed"
      ? (await this.delayed(isAscending, skip + max)).slice(skip)
      : type === "active"
      ? (await this.#active(isAscending)).slice(skip, skip + max)
      : UNFINISHED.includes(type)
      ? await this.list({ state: "waiting" }, isAscending, skip, max)
      : [];
    const ids = (start < 0 || end < -1 ? rangeOf(entries, start, end) : entries).map((at) =>
      idOf(at)
    );
    // BullMQ reverses the states that Redis keeps in lists.
    return isAscending && UNFINISHED.includes(type) ? ids.reverse() : ids;
  }

  /** The offsets of finished jobs, by the time at which they ended. */
  async finished(
    state: Finished,
    isAscending: boolean,
    skip = 0,
    max = Infinity,
    ageMs = 0,
  ): Promise<bigint[]> {
    await this.#queue.removals.flush();
    let found: bigint[] = [];
    while (found.length < max) {
      const limit = Math.min(max - found.length, JOB_LIMITS.selection);
      const { offsets } = await this.#queue.ask("deno.job_finished", {
        ...{ state, limit, skip: skip + found.length, descending: !isAscending },
        min_age_ms: BigInt(Math.max(0, Math.round(ageMs))),
      });
      found = found.concat(offsets);
      if (offsets.length < limit) break;
    }
    return found;
  }

  /** The jobs that wait for a time, by that time. */
  async delayed(isAscending = true, max = Infinity): Promise<JobEntry[]> {
    const lists = await Promise.all([
      this.list({ state: "delayed" }, isAscending, 0, max),
      // These come in the order of their offsets, so any of them may be the first.
      this.list({ state: "retrying" }),
      this.list({ state: "retrying", parked: true }),
    ]);
    const sign = isAscending ? 1 : -1;
    return lists.flat().sort((one, other) => sign * Number(one.due_ms! - other.due_ms!)).slice(
      0,
      max,
    );
  }

  /** Jobs without their payloads. */
  async list(
    which: { readonly state: JobEntry["state"]; readonly parked?: boolean },
    isAscending = true,
    skip = 0,
    max = Infinity,
  ): Promise<JobEntry[]> {
    const found: JobEntry[] = [];
    for (let after: string | undefined = ""; after !== undefined && found.length < max;) {
      const body: typeof which = {
        ...{ ...which, descending: !isAscending, preview_bytes: 0, skip },
        ...after && { after },
      };
      const { jobs, next, skipped = 0 } = await this.#queue.ask("deno.job_list", body);
      found.push(...jobs.slice(skip - skipped));
      [skip, after] = [Math.max(0, skip - skipped - jobs.length), next];
    }
    return found.slice(0, max);
  }

  /** Removes up to `max` jobs from before `timestamp`; resolves to their ids. */
  async clean(type: string, timestamp: number, max: number): Promise<string[]> {
    const { removals } = this.#queue;
    if (Object.hasOwn(FINISHED, type)) {
      await removals.flush();
      const offsets = await removals.pruneOlder(FINISHED[type]!, Date.now() - timestamp, max);
      const entries = await this.#entriesAt(offsets);
      // Unlike a rule, this ends the `ttl` of a job's deduplication.
      await this.cancel(entries.filter(({ block }) => headerOf(block).until! > Date.now()));
      return entries.map((entry) => idOf(entry));
    }
    const entries = type === "delayed"
      ? await this.delayed()
      : type === "wait"
      ? await this.list({ state: "waiting" })
      : [];
    const old = entries.filter((entry) => {
      const { processedOn, timestamp: addedMs } = jsonOf(entry);
      return (processedOn ?? addedMs) <= timestamp;
    }).slice(0, max);
    const gone = await mapBounded(old, (entry) => discard(this.#queue, entry));
    return old.filter((_, at) => gone[at]).map((entry) => idOf(entry));
  }

  async drain(delayed: boolean): Promise<void> {
    const { ask } = this.#queue;
    const { active, retrying } = await ask("deno.queue_describe", {});
    if (!delayed && active + retrying > 0) {
      // The broker's drain would also take the jobs that wait for a retry.
      return await this.cancel(await this.list({ state: "waiting" }));
    }
    for (let from: { before?: bigint } | null = {}; from !== null;) {
      const body: { delayed: boolean } = { delayed, ...from };
      const { next } = await ask("deno.queue_drain", body);
      from = next === undefined ? null : { before: next };
    }
  }

  async cancel(entries: readonly JobEntry[], force = false): Promise<void> {
    const { ask } = this.#queue;
    await mapBounded(entries, (entry) => ask("deno.job_cancel", { ...referenceOf(entry), force }));
  }

  /** The active jobs, by the time at which they started. */
  async #active(isAscending: boolean): Promise<JobEntry[]> {
    const entries = await this.list({ state: "active" });
    entries.sort((one, other) => Number(one.started_ms ?? 0) - Number(other.started_ms ?? 0));
    return isAscending ? entries : entries.reverse();
  }

  async #entriesAt(offsets: readonly bigint[]): Promise<JobEntry[]> {
    const entries = await mapBounded(offsets, async (offset) => {
      const entry = await this.#queue.entry({ offset });
      return entry && { ...entry, payload: new Uint8Array(0) };
    });
    return entries.filter((entry) => entry !== undefined);
  }
}
