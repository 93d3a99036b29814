// Counts and selects a group's completed or dead jobs by the time at which they ended
// (spec/jobs.md §10). The history is read one page at a time, and only a summary of each stays in
// memory.

import type { Group } from "../group/group.ts";
import { EventKind, ownerKey, type Part } from "../journal/history_format.ts";
import { resultTtlMsOf } from "../journal/job_format.ts";
import { pageOf } from "../journal/journal_format.ts";
import type { GroupShard } from "../shared/group_types.ts";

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
    const { state, skip = 0, isDescending, keep = 0, asOf, minAgeMs } = selection;
    await group.committed();
    const pages = state === "dead" ? [this.#dead(name)] : await this.#completed(name);
    const count = pages.reduce((sum, page) => sum + page.count, 0);
    const counted = asOf === undefined ? count : await this.#countAsOf(name, state, pages, asOf);
    const end = Math.min(skip + selection.limit, counted - keep);
    const untilMs = minAgeMs ? this.#on.environment.wallMs() - minAgeMs : Infinity;
    const sign = isDescending ? -1 : 1;
    const edgeOf = (page: Page): number => isDescending ? -page.newestMs : page.oldestMs;
    const wanted = end <= skip ? [] : pages.filter(({ oldestMs }) => oldestMs <= untilMs);
    let found: Ended[] = [];
    for (const page of wanted.sort((one, other) => edgeOf(one) - edgeOf(other))) {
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

  /** Counts the jobs that ended no later than the one at `offset`; 0 if that is not in `state`. */
  async #countAsOf(
    name: string,
    state: Selection["state"],
    pages: readonly Page[],
    offset: number,
  ): Promise<number> {
    const near =
      await (state === "dead" ? pages[0]!.read() : this.#completedIn(name, pageOf(offset)));
    const untilMs = near.find((job) => job.offset === offset)?.endedMs ?? -1;
    let count = 0;
    for (const page of pages.filter(({ oldestMs }) => oldestMs <= untilMs)) {
      count += page.newestMs <= untilMs
        ? page.count
        : (await page.read()).filter(({ endedMs }) => endedMs <= untilMs).length;
    }
    return count;
  }

  #dead(name: string): Page {
    const jobs: Ended[] = [];
    for (const [offset, { state, attempts, sinceMs = 0 }] of this.#on.journal.deadLetters(name)) {
      if (state === "dead") jobs.push({ offset, attempts, endedMs: sinceMs });
    }
    return { ...summaryOf(jobs), read: () => Promise.resolve(jobs) };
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
    return environment.wallMs() - resultTtlMsOf(journal.jobs.settings.get(name));
  }
}

function summaryOf(jobs: readonly Ended[]): Summary {
  let [oldestMs, newestMs] = [Infinity, 0];
  for (const { endedMs } of jobs) {
    oldestMs = Math.min(oldestMs, endedMs);
    newestMs = Math.max(newestMs, endedMs);
  }
  return { count: jobs.length, oldestMs, newestMs };
}
