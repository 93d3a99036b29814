// Finds and lists the jobs of one shard, as a group sees them (spec/jobs.md §1). Writes nothing.

import { TrimmedError } from "@felix/storage";
import type { Group } from "../groups/group.ts";
import { invalid } from "../groups/group_refused.ts";
import type { GroupShard, JobState, JobStatus } from "../groups/group_types.ts";
import { blockAt } from "../groups/record_pages.ts";
import { Smallest } from "../smallest.ts";
import { decodeTimer, PREFIX, type Schedule } from "./job_format.ts";
import type { JobLedger } from "./job_ledger.ts";
import { stampIn, StampKind, withoutStamp } from "./job_stamp.ts";
import { compareTimers, type TimerSlot } from "./timer_heap.ts";

/** A job; what is absent does not apply or is no longer stored. */
export interface JobView extends JobStatus {
  readonly id?: string;
  readonly offset?: number;
  readonly payload?: Uint8Array;
  readonly block?: Uint8Array;
  readonly priority?: number;
}

/** Part of a list. */
export interface ListPage<Item> {
  readonly items: readonly Item[];
  /** Where the list continues; `null`: it has ended. */
  readonly next: string | null;
}

/** A page ends at either bound. */
export const PAGE = { items: 100, bytes: 1024 * 1024 } as const;

const FINAL = [null, "cancelled", "dead", "finished"];

/** Reads the jobs of one shard. */
export class JobQueries {
  readonly #on: GroupShard;
  readonly #ledger: JobLedger;

  constructor(on: GroupShard, ledger: JobLedger) {
    this.#on = on;
    this.#ledger = ledger;
  }

  /** The offset of a job that is named by id or offset; else its state, or `null` if unknown. */
  locate(job: string | number): number | "delayed" | "cancelled" | null {
    if (typeof job === "number") return job < this.#on.shard.tail ? job : null;
    const entry = this.#on.journal.jobs.entries.get(PREFIX.id + job);
    if (entry !== undefined) return entry.type === "placed" ? entry.offset : "cancelled";
    return this.#ledger.hasTimer(PREFIX.id + job) ? "delayed" : null;
  }

  /** A job with its payload. @throws {StorageError} */
  async get(group: Group, job: string | number): Promise<JobView | null> {
    const place = this.locate(job);
    if (typeof place === "number") return await this.#inStream(group, place);
    if (place === "delayed") return (await this.#delayed([PREFIX.id + job]))[0]!;
    return place && { state: place, id: `${job}` };
  }

  /** The status of a job once it has finished, `waitMs` have passed or `hurry` fires. */
  async wait(
    group: Group,
    job: string | number,
    waitMs: number,
    hurry: AbortSignal,
  ): Promise<JobView | null> {
    const { watchers, environment: { nowMs, settings } } = this.#on;
    const endMs = nowMs() + Math.min(waitMs, settings.maxWaitMs);
    for (let mayWait = true;;) {
      const place = this.locate(job);
      const isOffset = typeof place === "number";
      const state = isOffset ? group.jobs.stateOf(place) : place;
      if (!mayWait || FINAL.includes(state)) {
        if (!isOffset) return place && { state: place };
        return { ...await group.jobs.statusOf(place), offset: place };
      }
      mayWait = await watchers.wait(isOffset ? place : PREFIX.id + job, endMs - nowMs(), hurry);
    }
  }

  /** Jobs in one state, by offset or due time. @throws {GroupRefused | StorageError} */
  async list(group: Group, state: JobState, after = "0"): Promise<ListPage<JobView>> {
    if (!/^\d{1,15}(\.\d{1,15})?$/.test(after)) throw invalid("`after` is not a valid cursor");
    const [from = 0, version = -1] = after.split(".").map(Number);
    if (state === "delayed") return await this.#listDelayed({ dueMs: from, version });
    const items: JobView[] = [];
    let bytes = 0;
    const offsets = group.jobs.candidates(state, from).take(PAGE.items + 1).toArray();
    for (const [index, offset] of offsets.entries()) {
      if (index === PAGE.items || bytes >= PAGE.bytes) return { items, next: `${offset}` };
      const job = await this.#inStream(group, offset);
      if (job?.state !== state) continue;
      items.push(job);
      for (const part of [job.payload, job.block, job.result]) bytes += part?.length ?? 0;
    }
    return { items, next: null };
  }

  /** Schedules by name. */
  schedules(after = ""): ListPage<readonly [name: string, Schedule]> {
    const { schedules } = this.#on.journal.jobs;
    const names = [...schedules.keys()].map((key) => key.slice(PREFIX.schedule.length));
    const items: [string, Schedule][] = [];
    let bytes = 0;
    for (const name of names.filter((name) => name > after).sort()) {
      const isFull = items.length === PAGE.items || bytes >= PAGE.bytes;
      if (isFull) return { items, next: items.at(-1)![0] };
      items.push([name, schedules.get(PREFIX.schedule + name)!]);
      bytes += items.at(-1)![1].body.payload.length;
    }
    return { items, next: null };
  }

  async #listDelayed(after: Omit<TimerSlot, "hash">): Promise<ListPage<JobView>> {
    const { timers } = this.#on.journal.jobs;
    const first = new Smallest<TimerSlot>(PAGE.items + 1, compareTimers);
    for (let at = 0; at < timers.size; at++) {
      const timer = timers.at(at);
      const isWanted = compareTimers(timer, after) > 0 && first.wants(timer);
      if (isWanted && this.#ledger.entryOf(timer) !== undefined) first.offer(timer);
    }
    const found = first.sorted();
    const entries = found.map((timer) => this.#ledger.entryOf(timer)!);
    let count = 0;
    for (let bytes = 0; count < Math.min(found.length, PAGE.items) && bytes < PAGE.bytes;) {
      bytes += entries[count++]!.bytes;
    }
    const last = count < found.length ? found[count - 1]! : null;
    const items = await this.#delayed(entries.slice(0, count).map(({ key }) => key));
    return { items, next: last && `${last.dueMs}.${last.version}` };
  }

  async #delayed(keys: readonly string[]): Promise<JobView[]> {
    const values = await this.#on.journal.cache.valuesOf(keys);
    return keys.map((key) => {
      const { dueMs, body: { payload, block, priority } } = decodeTimer(values.get(key)!);
      return { state: "delayed", id: key.slice(PREFIX.id.length), dueMs, payload, block, priority };
    });
  }

  async #inStream(group: Group, offset: number): Promise<JobView | null> {
    const job = { ...await group.jobs.statusOf(offset), offset };
    const { shard, pages } = this.#on;
    if (offset < shard.base || offset >= shard.tail) return job;
    try {
      const page = await pages.at(offset);
      const payload = page.payloads[offset - page.first];
      if (!payload) return null;
      const block = blockAt(page, offset);
      const stamp = stampIn(block);
      const id = stamp?.kind === StampKind.id && { id: stamp.name };
      return { ...job, ...id, payload, block: withoutStamp(block), priority: stamp?.priority ?? 0 };
    } catch (error) {
      if (error instanceof TrimmedError) return job;
      throw error;
    }
  }
}
