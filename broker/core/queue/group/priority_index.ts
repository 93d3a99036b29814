// Orders a group's waiting jobs by priority, for counts and lists (spec/jobs.md §4). The subqueues
// cannot answer those: only polls fill them, and they keep cancelled jobs. Rule: a job's record is
// read once, and its changes of state are followed in memory.

import { TrimmedError } from "@felix/storage";
import { SortedRows } from "../../sorted_rows.ts";
import { priorityIn } from "../journal/job_stamp.ts";
import { OffsetSet } from "../journal/offset_set.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { CHARGES } from "../shared/job_memory.ts";
import { blockAt } from "../shared/record_pages.ts";
import type { GroupTracker } from "./group_tracker.ts";
import { reportedStateOf } from "./job_state.ts";

/** The priorities from `min` to `max`, inclusive. */
export interface PriorityRange {
  readonly min: number;
  readonly max: number;
}

/** A job's place in a list by priority. */
export interface PriorityPlace {
  readonly priority: number;
  readonly offset: number;
}

export class PriorityIndex {
  readonly #on: GroupShard;
  readonly #tracker: GroupTracker;
  readonly #unfinished = new SortedRows<readonly [offset: number, priority: number]>(2);
  readonly #waiting = new SortedRows<readonly [negatedPriority: number, offset: number]>(2, 2);
  /** The jobs below `#tail` whose priorities have yet to be read. */
  readonly #unread = new OffsetSet();
  /** The log's bounds at the last update. */
  #base = 0;
  #tail = 0;

  constructor(on: GroupShard, tracker: GroupTracker) {
    this.#on = on;
    this.#tracker = tracker;
  }

  /** The bytes that the index counts against the job memory. */
  get bytes(): number {
    return this.#unfinished.size * CHARGES.jobByPriority;
  }

  /** Reads the jobs that are new, oldest first, while the memory allows. @throws {StorageError} */
  async update(unfinishedFrom: (first: number) => OffsetSet): Promise<void> {
    const { shard, pages, memory } = this.#on;
    const unread = this.#unread;
    const { tail } = shard;
    for (const run of unfinishedFrom(this.#tail).runs(this.#tail)) unread.add(...run);
    this.#tail = tail;
    while ((unread.first ?? tail) < tail && this.bytes < memory.indexBytes) {
      const first = unread.first!;
      try {
        if (pages.has(first)) await this.#readPage(first);
        else unread.delete(first);
      } catch (error) {
        if (!(error instanceof TrimmedError) || first >= shard.base) throw error;
      }
    }
    if (this.#base === shard.base) return;
    this.#base = shard.base;
    for (const offset of OffsetSet.of(this.#unfinished.runs(0, shard.base)).members(0)) {
      if (!pages.has(offset)) this.#forget(offset);
    }
  }

  /** Reports that a job's state in the tracker has changed. */
  changed(offset: number): void {
    if (offset >= this.#tail) return;
    if (this.#tracker.stateOf(offset) === "finished") return this.#forget(offset);
    const priority = this.#unfinished.get(offset)?.[1];
    if (priority === undefined) this.#unread.add(offset);
    else if (reportedStateOf(this.#tracker.held.get(offset)) === "waiting") {
      this.#waiting.set([0 - priority, offset]);
    } else this.#waiting.delete(0 - priority, offset);
  }

  count({ min, max }: PriorityRange): number {
    return Math.max(0, this.#waiting.rankOf(1 - min) - this.#waiting.rankOf(-max));
  }

  /** The waiting jobs from `start` on, highest priority first. Do not await meanwhile. */
  *from(
    { min, max }: PriorityRange,
    start: PriorityPlace,
    isDescending: boolean,
  ): Generator<PriorityPlace, undefined> {
    for (
      const [negated, offset] of this.#waiting.from(-start.priority, start.offset, isDescending)
    ) {
      if (-negated < min || -negated > max) return;
      yield { priority: -negated, offset };
    }
  }

  async #readPage(first: number): Promise<void> {
    const page = await this.#on.pages.at(first);
    const end = page.first + page.payloads.length;
    for (let offset = first; offset < end; offset++) {
      if (!this.#unread.has(offset) || page.payloads[offset - page.first] === null) continue;
      this.#unfinished.set([offset, priorityIn(blockAt(page, offset))]);
      this.changed(offset);
    }
    this.#unread.delete(first, end);
  }

  #forget(offset: number): void {
    const priority = this.#unfinished.delete(offset)?.[1];
    if (priority === undefined) this.#unread.delete(offset);
    else this.#waiting.delete(0 - priority, offset);
  }
}
