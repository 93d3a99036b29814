// Counts and selects a group's completed or dead jobs by the time at which they ended
// (spec/jobs.md §10). The history is read one page at a time, and only a summary of each stays in
// memory.

import type { Group } from "../group/group.ts";
import { EventKind, ownerKey, type Part } from "../journal/history_format.ts";
import { pageOf } from "../journal/journal_format.ts";
import { invalid } from "../shared/group_refused.ts";
import type { GroupShard } from "../shared/group_types.ts";

/** Maximum completed jobs that a request reads and sorts only to pass over them. */
const MAX_SORTED = 100_000;

/** A finished job. */
interface Ended {
  readonly offset: number;
  readonly endedMs: number;
  readonly attempts: number;
}

interface Summary {
  readonly count: number;
  readonly oldestMs: number;
  readonly newestMs: number;
}

/** Jobs that are read together. */
interface Page extends Summary {
  read(): Promise<readonly Ended[]>;
}

export interface Selection {
  readonly state: "completed" | "dead";
  readonly limit: number;
  readonly skip?: number | undefined;
  readonly isDescending?: boolean | undefined;
  /** Leaves out this many jobs at the far end. */
  readonly keep?: number | undefined;
  /** The offset of a job. Those that ended after it are left out too, and do not use up `keep`. */
  readonly asOf?: number | undefined;
  readonly minAgeMs?: number | undefined;
}

export interface Selected {
  /** All jobs in the state, selected or not. */
  readonly count: number;
  readonly offsets: number[];
}

/** The finished jobs of one shard. All methods may throw a `StorageError`. */
export class FinishedJobs {
  readonly #on: GroupShard;
  /** By the newest history entry of a page, which every change of its jobs replaces. */
  readonly #summaries = new WeakMap<Part, Summary>();

  constructor(on: GroupShard) {
    this.#on = on;
  }

  async select(name: string, group: Group, selection: Selection): Promise<Selected> {
    const { state, isDescending, keep = 0, asOf, minAgeMs } = selection;
    await group.committed();
    const untilMs = minAgeMs ? this.#on.environment.wallMs() - minAgeMs : Infinity;
    if (state === "dead") return this.#selectDead(name, selection, untilMs);
    const pages = await this.#completed(name);
    const count = pages.reduce((sum, page) => sum + page.count, 0);
    const counted = asOf === undefined ? count : await this.#countAsOf(name, pages, asOf);
    const limit = Math.min(selection.limit, counted - keep - (selection.skip ?? 0));
    if (limit <= 0) return { count, offsets: [] };
    const sign = isDescending ? -1 : 1;
    const edgeOf = (page: Page): number => isDescending ? -page.newestMs : page.oldestMs;
    const sorted = pages.filter(({ oldestMs }) => oldestMs <= untilMs)
      .sort((one, other) => edgeOf(one) - edgeOf(other));
    // Fewer than `skip` jobs come before the page `first`. Pages that end earlier need no reading.
    let skip = selection.skip ?? 0;
    let passed = 0;
    const first = sorted.find((page) => (passed += page.count) > skip);
    const wanted = sorted.filter((page) => {
      const farMs = isDescending ? -page.oldestMs : page.newestMs;
      const isPassed = page.newestMs <= untilMs && (first === undefined || farMs < edgeOf(first));
      if (isPassed) skip -= page.count;
      return !isPassed;
    });
    if (skip > MAX_SORTED) throw invalid(`cannot pass over ${selection.skip} of these jobs`);
    const end = skip + limit;
    let found: Ended[] = [];
    for (const page of wanted) {
      if (found.length === end && sign * found.at(-1)!.endedMs < edgeOf(page)) break;
      found = found.concat((await page.read()).filter(({ endedMs }) => endedMs <= untilMs))
        .sort((one, other) => sign * (one.endedMs - other.endedMs || one.offset - other.offset))
        .slice(0, end);
    }
    return { count, offsets: found.slice(skip).map(({ offset }) => offset) };
  }

  /** The attempts of the completed jobs in the history pages of `offsets`, by offset. */
  async attemptsOfCompleted(
    name: string,
    offsets: readonly number[],
  ): Promise<Map<number, number>> {
    const attempts = new Map<number, number>();
    for (const page of new Set(offsets.map(pageOf))) {
      for (const job of await this.#completedIn(name, page)) attempts.set(job.offset, job.attempts);
    }
    return attempts;
  }

  /** Counts the jobs that completed no later than the one at `offset`; 0 if that has not. */
  async #countAsOf(name: string, pages: readonly Page[], offset: number): Promise<number> {
    const near = await this.#completedIn(name, pageOf(offset));
    const untilMs = near.find((job) => job.offset === offset)?.endedMs ?? -1;
    let count = 0;
    for (const page of pages.filter(({ oldestMs }) => oldestMs <= untilMs)) {
      count += page.newestMs <= untilMs
        ? page.count
        : (await page.read()).filter(({ endedMs }) => endedMs <= untilMs).length;
    }
    return count;
  }

  #selectDead(name: string, selection: Selection, untilMs: number): Selected {
    const { skip = 0, isDescending, keep = 0, asOf } = selection;
    const { byOffset, byTime } = this.#on.journal.deadLetters(name).dead;
    const asOfMs = asOf === undefined ? Infinity : byOffset.get(asOf)?.[1] ?? -Infinity;
    const end = Math.min(
      skip + selection.limit,
      byTime.rankOf(asOfMs, Infinity) - keep,
      byTime.rankOf(untilMs, Infinity),
    );
    const rows = byTime.from(isDescending ? untilMs : -Infinity, Infinity, isDescending, skip);
    const offsets = rows.take(Math.max(0, end - skip)).map(([, offset]) => offset).toArray();
    return { count: byTime.size, offsets };
  }

  async #completed(name: string): Promise<Page[]> {
    const pages: Page[] = [];
    for (const index of [...this.#historyOf(name)?.keys() ?? []]) {
      const newest = this.#historyOf(name)?.get(index)?.at(-1);
      if (newest === undefined) continue;
      const read = () => this.#completedIn(name, index);
      let summary = this.#summaries.get(newest);
      if (summary === undefined || summary.oldestMs <= this.#horizonMs(name)) {
        this.#summaries.set(newest, summary = summaryOf(await read()));
      }
      if (summary.count > 0) pages.push({ ...summary, read });
    }
    return pages;
  }

  async #completedIn(name: string, page: number): Promise<Ended[]> {
    const parts = await this.#on.history.read(this.#historyOf(name)?.get(page) ?? []);
    const outcomes = parts.flat().filter(({ kind }) => kind !== EventKind.failed);
    const horizonMs = this.#horizonMs(name);
    return [...new Map(outcomes.map((event) => [event.offset, event])).values()]
      .filter(({ kind, endedMs }) => kind & EventKind.completed && endedMs > horizonMs);
  }

  #historyOf(name: string): ReadonlyMap<number, readonly Part[]> | undefined {
    const { groups, jobs } = this.#on.journal;
    return jobs.history.owners.get(ownerKey(name, groups.get(name)?.position?.created ?? -1));
  }

  #horizonMs(name: string): number {
    const { journal, environment } = this.#on;
    return environment.wallMs() - journal.jobs.resultTtlMs(name);
  }
}

function summaryOf(jobs: readonly Ended[]): Summary {
  let oldestMs = Infinity;
  let newestMs = 0;
  for (const { endedMs } of jobs) {
    oldestMs = Math.min(oldestMs, endedMs);
    newestMs = Math.max(newestMs, endedMs);
  }
  return { count: jobs.length, oldestMs, newestMs };
}
