// A member's in-memory log and the memberships in it. Indexes are consecutive, entries up to
// `before` were committed and compacted, and a truncation lowers the durable index (Raft §5.3;
// spec/raft.md §5.3, §5.9).

import { invariant, RaftError } from "../raft_error.ts";
import { decodeConfiguration, NO_CONFIGURATION } from "./configuration.ts";
import type { Configuration } from "./configuration.ts";
import { EntryKind } from "./entry.ts";
import type { Entry, Position } from "./entry.ts";
import type { Restored, Snapshot } from "./journal_record.ts";

/** A group membership and the index of the log entry that holds it. */
interface Placed {
  readonly index: number;
  readonly configuration: Configuration;
}

export interface BatchLimits {
  readonly entries: number;
  /** Maximum total entry data; a batch always includes at least one entry. */
  readonly bytes: number;
}

export class MemberLog {
  /** Position just before the first retained entry. */
  before: Position;
  /** The newest snapshot. */
  snapshot: Snapshot | null;
  /** Highest index fsynced on this member. */
  durable: number;
  /** Last index of the write in flight; `null` if there is none. */
  #writing: number | null = null;
  #entries: Entry[];
  /** Total data size of the retained entries. */
  #bytes = 0;
  /** The memberships in the log, oldest first; the first is no newer than the snapshot. */
  #memberships: Placed[] = [];

  constructor({ before, entries, snapshot }: Pick<Restored, "before" | "entries" | "snapshot">) {
    this.before = before;
    this.snapshot = snapshot;
    this.#entries = [...entries];
    this.durable = this.last;
    if (snapshot !== null) this.#memberships.push(snapshot);
    for (const entry of entries) this.#note(entry);
  }

  /** Index of the last entry; 0 when there has never been one. */
  get last(): number {
    return this.before.index + this.#entries.length;
  }

  /** Position of the last entry. */
  get end(): Position {
    return this.#entries.at(-1) ?? this.before;
  }

  /** The membership in effect: the newest in the log, committed or not. */
  get configuration(): Configuration {
    return this.#memberships.at(-1)?.configuration ?? NO_CONFIGURATION;
  }

  /** Index at which the current membership took effect; 0 if there is none. */
  get configurationIndex(): number {
    return this.#memberships.at(-1)?.index ?? 0;
  }

  /** The membership that was in effect at `index`. */
  configurationAt(index: number): Configuration {
    return this.#memberships.findLast((placed) => placed.index <= index)?.configuration ??
      NO_CONFIGURATION;
  }

  /** Term of the entry at `index`; `null` when it is not known here. */
  termAt(index: number): number | null {
    if (index === this.before.index) return this.before.term;
    return this.#entries[index - this.before.index - 1]?.term ?? null;
  }

  /** The entry at `index`, which must still be retained. */
  at(index: number): Entry {
    const entry = this.#entries[index - this.before.index - 1];
    if (entry === undefined) throw new RaftError("out_of_range", `no entry ${index} is held`);
    return entry;
  }

  /** Entries from `index` on, at least one if there is one, within `limits`. */
  from(index: number, limits: BatchLimits): Entry[] {
    const start = index - this.before.index - 1;
    let end = start;
    let bytes = 0;
    while (end < this.#entries.length && end - start < limits.entries) {
      bytes += this.#entries[end]!.data.length;
      if (end > start && bytes > limits.bytes) break;
      end++;
    }
    return this.#entries.slice(start, end);
  }

  /** Total data size of the retained entries. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Bytes of the entries after `index`. */
  bytesAfter(index: number): number {
    let bytes = 0;
    for (let at = Math.max(0, index - this.before.index); at < this.#entries.length; at++) {
      bytes += this.#entries[at]!.data.length;
    }
    return bytes;
  }

  /** First retained index with the same term as the entry at `index`. */
  firstOfTerm(index: number): number {
    const term = this.termAt(index);
    let first = index;
    while (first - 1 > this.before.index && this.termAt(first - 1) === term) first--;
    return first;
  }

  /** Last index at or below `index` whose entry is of `term` or older. */
  lastUpToTerm(index: number, term: number): number {
    let last = Math.min(index, this.last);
    while (last > this.before.index && this.termAt(last)! > term) last--;
    return last;
  }

  append(entry: Entry): void {
    if (entry.index !== this.last + 1) {
      throw new RaftError(
        "out_of_range",
        `entry ${entry.index} does not follow ${this.last} (invariant 2)`,
      );
    }
    this.#entries.push(entry);
    this.#note(entry);
  }

  /** Drops every entry from `index` on, including membership entries. */
  truncateFrom(index: number): void {
    this.#forget(this.#entries.splice(index - this.before.index - 1));
    this.durable = Math.min(this.durable, index - 1);
    if (this.#writing !== null) this.#writing = Math.min(this.#writing, index - 1);
    while (this.configurationIndex >= index) this.#memberships.pop();
  }

  /** Installs `snapshot`; clears the log unless it contains the snapshot's last entry. */
  install(snapshot: Snapshot): void {
    const { index, term, configuration } = snapshot;
    this.snapshot = snapshot;
    if (this.termAt(index) === term) return;
    this.#entries = [];
    this.#bytes = 0;
    this.before = { index, term };
    this.durable = index;
    this.#writing = null;
    this.#memberships = [{ index, configuration }];
  }

  /** Compacts the entries up to `index`, which a snapshot must cover. */
  purge(index: number): void {
    invariant(index <= (this.snapshot?.index ?? 0), "5: only entries in a snapshot are purged");
    const term = this.termAt(index)!;
    this.#forget(this.#entries.splice(0, index - this.before.index));
    this.before = { index, term };
    while ((this.#memberships[1]?.index ?? Infinity) <= index) this.#memberships.shift();
  }

  /** Records that a journal write of all current entries has started. */
  beginWrite(): void {
    this.#writing = this.last;
  }

  /** Records that the write in flight has been fsynced. */
  endWrite(): void {
    if (this.#writing !== null) this.durable = Math.max(this.durable, this.#writing);
    this.#writing = null;
  }

  #forget(entries: readonly Entry[]): void {
    for (const { data } of entries) this.#bytes -= data.length;
  }

  #note({ kind, index, data }: Entry): void {
    this.#bytes += data.length;
    if (kind !== EntryKind.configuration || index <= this.configurationIndex) return;
    this.#memberships.push({ index, configuration: decodeConfiguration(data) });
  }
}
