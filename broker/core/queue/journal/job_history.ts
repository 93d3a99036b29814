// Writes and reads what has happened to the jobs of a shard: outcomes, times and errors
// (spec/jobs.md §1). Each commit writes journal entries (parts), and `HistorySweeper` merges and
// removes them.

import type { GroupJournal } from "./group_journal.ts";
import { pageOf } from "./journal_format.ts";
import { decodePart, encodePart, EventKind } from "./history_format.ts";
import type { JobEvent, Part } from "./history_format.ts";

/** A history entry (part) takes no more events at this size; one event may be larger. */
export const PART_BYTES = 256 * 1024;
/** Maximum number of failed attempts retained per job. */
export const MAX_ERRORS = 5;
/** Number of decoded history entries to cache, which speeds up listing jobs. */
const CACHED_PARTS = 4;

/** A history entry below both limits is rewritten with the next events, to avoid a later merge. */
const OPEN = { events: 16, bytes: 256 };

/** A group's newest history entry (part), while it is small enough to be extended. */
interface OpenPart {
  readonly page: number;
  readonly key: string;
  readonly events: JobEvent[];
}

/** What is stored about one job. */
export interface JobRecord {
  /** The event that last finished the job. */
  readonly outcome: JobEvent | undefined;
  /** The job's failed attempts, oldest first. */
  readonly failures: readonly JobEvent[];
}

/** The history of all groups of one shard. */
export class JobHistory {
  readonly #journal: GroupJournal;
  readonly #cached = new Map<Part, readonly JobEvent[]>();
  /** Reads in flight, which the jobs of one request share. */
  readonly #reading = new Map<Part, Promise<readonly JobEvent[]>>();
  /** By group, the small history entry that may be extended. Its last write is committed. */
  readonly #open = new Map<string, OpenPart>();
  /** Keys of the small history entries that are being written. */
  readonly #writing = new Set<string>();

  constructor(journal: GroupJournal) {
    this.#journal = journal;
  }

  /** Starts writing `events`, oldest first, before it returns. @throws {StorageError} */
  append(owner: string, events: readonly JobEvent[]): Promise<unknown> {
    const first = pageOf(events[0]!.offset);
    if (isSmall(events) && events.every(({ offset }) => pageOf(offset) === first)) {
      return this.#extend(owner, first, events);
    }
    this.#open.delete(owner);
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

  /** Stops `append` from extending a history entry. Returns false if it is being written. */
  seal(owner: string, { key }: Part): boolean {
    if (this.#open.get(owner)?.key === key) this.#open.delete(owner);
    return !this.#writing.has(key);
  }

  /** The committed events of one job. @throws {StorageError} */
  async recordOf(owner: string, offset: number): Promise<JobRecord> {
    const parts = this.#journal.jobs.history.partsAt(owner, offset)
      .filter(({ from, to }) => from <= offset && offset < to);
    const events = (await this.read(parts)).flatMap((all) =>
      all.filter((event) => event.offset === offset)
    );
    // A crash during a merge leaves some events in two entries, so deduplicate them.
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

  /**
   * Reads the events of history entries. Call it without an `await` after looking `parts` up.
   * @throws {StorageError}
   */
  read(parts: readonly Part[]): Promise<(readonly JobEvent[])[]> {
    const missing = parts.filter((part) => !this.#cached.has(part) && !this.#reading.has(part));
    let read: Promise<Map<string, Uint8Array>> | undefined;
    for (const part of missing) {
      read ??= this.#journal.cache.valuesOf(missing.map(({ key }) => key));
      const decoded = read.then((values) => {
        const events = decodePart(values.get(part.key)!);
        this.#cached.set(part, events);
        if (this.#cached.size > CACHED_PARTS) {
          this.#cached.delete(this.#cached.keys().next().value!);
        }
        return events;
      });
      this.#reading.set(part, decoded.finally(() => this.#reading.delete(part)));
    }
    return Promise.all(parts.map((part) => this.#cached.get(part) ?? this.#reading.get(part)!));
  }

  #extend(owner: string, page: number, events: readonly JobEvent[]): Promise<unknown> {
    const last = this.#open.get(owner);
    const part = last?.page === page
      ? last
      : { page, key: this.#journal.jobs.history.nextKey(owner, page), events: [] };
    part.events.push(...events);
    this.#open.delete(owner);
    this.#writing.add(part.key);
    const sequence = this.#journal.jobs.history.lastSequence;
    const written = this.#journal.write(part.key, encodePart(part.events));
    written.then(() => {
      this.#writing.delete(part.key);
      // Only the newest history entry may be extended, since entry order is event order.
      const isNewest = sequence === this.#journal.jobs.history.lastSequence;
      if (isNewest && isSmall(part.events)) this.#open.set(owner, part);
    }, () => this.#writing.delete(part.key));
    return written;
  }
}

function isSmall(events: readonly JobEvent[]): boolean {
  return events.length < OPEN.events &&
    events.reduce((bytes, { data }) => bytes + data.length, 0) < OPEN.bytes;
}
