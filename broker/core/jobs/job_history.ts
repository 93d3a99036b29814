// Writes and reads what has happened to the jobs of a shard: outcomes, times and errors
// (spec/jobs.md §1). Each commit appends parts, and `HistorySweeper` merges and removes them.

import type { GroupJournal } from "../groups/group_journal.ts";
import { pageOf } from "../groups/journal_format.ts";
import { decodePart, encodePart, EventKind } from "./history_format.ts";
import type { JobEvent, Part } from "./history_format.ts";

/** A part is closed at this size; one event may be larger. */
export const PART_BYTES = 256 * 1024;
/** Failed attempts that are kept of a job. */
export const MAX_ERRORS = 5;
/** Decoded parts that are cached, for the pages of a list. */
const CACHED_PARTS = 4;

/** What is stored about one job. */
export interface JobRecord {
  /** How it last finished. */
  readonly outcome: JobEvent | undefined;
  /** Oldest first. */
  readonly failures: readonly JobEvent[];
}

/** The history of all groups of one shard. */
export class JobHistory {
  readonly #journal: GroupJournal;
  readonly #cached = new Map<Part, readonly JobEvent[]>();

  constructor(journal: GroupJournal) {
    this.#journal = journal;
  }

  /** Submits `events`, oldest first, in this turn. @throws {StorageError} */
  append(owner: string, events: readonly JobEvent[]): Promise<unknown> {
    const writes: Promise<unknown>[] = [];
    const open = new Map<number, { events: JobEvent[]; bytes: number }>();
    const write = (page: number): void => {
      const key = this.#journal.jobs.history.nextKey(owner, page);
      writes.push(this.#journal.write(key, encodePart(open.get(page)!.events)));
      open.delete(page);
    };
    for (const event of events) {
      const page = pageOf(event.offset);
      let part = open.get(page);
      if (part === undefined) open.set(page, part = { events: [], bytes: 0 });
      part.events.push(event);
      if ((part.bytes += event.data.length) >= PART_BYTES) write(page);
    }
    for (const page of open.keys()) write(page);
    return writes.length === 1 ? writes[0]! : Promise.all(writes);
  }

  /** The committed events of one job. @throws {StorageError} */
  async recordOf(owner: string, offset: number): Promise<JobRecord> {
    const parts = this.#journal.jobs.history.partsAt(owner, offset)
      .filter(({ from, to }) => from <= offset && offset < to);
    const events = (await this.read(parts)).flatMap((all) =>
      all.filter((event) => event.offset === offset)
    );
    // A crash during a merge leaves some events in two parts.
    const failures = new Map<string, JobEvent>();
    for (const event of events) {
      if (event.kind === EventKind.failed) {
        failures.set(`${event.attempts} ${event.endedMs}`, event);
      }
    }
    return {
      outcome: events.findLast(({ kind }) => kind !== EventKind.failed),
      failures: [...failures.values()].slice(-MAX_ERRORS),
    };
  }

  /** The events of each of `parts`, which were looked up in this turn. @throws {StorageError} */
  async read(parts: readonly Part[]): Promise<(readonly JobEvent[])[]> {
    const known = parts.map((part) => this.#cached.get(part));
    const missing = parts.filter((_, at) => known[at] === undefined).map(({ key }) => key);
    const values = missing.length === 0 ? null : await this.#journal.cache.valuesOf(missing);
    return parts.map((part, at) => {
      if (known[at] !== undefined) return known[at];
      const events = decodePart(values!.get(part.key)!);
      this.#cached.set(part, events);
      if (this.#cached.size > CACHED_PARTS) this.#cached.delete(this.#cached.keys().next().value!);
      return events;
    });
  }
}
