// The committed contents of a group journal, in memory (spec/storage.md §13.3). The state depends
// only on the newest value of each key. It must not depend on the order of keys, which compaction
// changes.

import {
  addPage,
  decodeClaims,
  decodeLetter,
  decodePage,
  decodePosition,
  decodeRetry,
  entryKey,
  NEWEST_VERSION,
  PAGE_OFFSETS,
  pageOf,
  SEPARATOR,
  Version,
  VERSION_KEY,
} from "./journal_format.ts";
import type { ClaimBatch, EntryType, Letter, Page, Position, Retry } from "./journal_format.ts";
import { OffsetSet } from "./offset_set.ts";
import { StoredLetters } from "./stored_letters.ts";

/** A group's entries of one type, by offset or page number. */
interface Entries<Entry> {
  set(index: number, entry: Entry): unknown;
  delete(index: number): boolean;
}

/** The committed journal entries of one group. */
export class StoredGroup {
  position: Position | null = null;
  readonly pages = new Map<number, Page>();
  readonly retries = new Map<number, Retry>();
  readonly letters: StoredLetters = new StoredLetters();
  readonly claims = new Map<number, ClaimBatch>();

  isFinished(offset: number): boolean {
    if (this.letters.stateOf(offset) === "redriven") return false;
    if (offset < (this.position?.cursor ?? 0)) return true;
    const own = pageOf(offset);
    const bit = offset % PAGE_OFFSETS;
    if ((this.pages.get(own)?.bitmap[bit >> 3] ?? 0) & 1 << (bit & 7)) return true;
    for (const [index, { from }] of this.pages) if (index > own && from <= offset) return true;
    return false;
  }

  /** The offsets that the group's bitmap entries mark as finished, as a new set. */
  finished(): OffsetSet {
    return this.#finishedAround(0, Infinity);
  }

  /** The ranges of the offsets in [from, to) that are `isFinished`, ascending. */
  finishedRuns(from: number, to: number): [from: number, to: number][] {
    const finished = this.#finishedAround(from, to);
    const cursor = this.position?.cursor ?? 0;
    if (cursor > from) finished.add(from, cursor);
    for (const run of this.letters.redriven.byOffset.runs(from, to)) finished.delete(...run);
    return finished.runs(from, to).map((
      [start, end],
    ) => [Math.max(start, from), Math.min(end, to)]);
  }

  /** What the bitmaps that reach into [from, to) mark as finished. */
  #finishedAround(from: number, to: number): OffsetSet {
    const finished = new OffsetSet();
    const pages = this.pages.entries()
      .filter(([index, page]) => page.from < to && from < (index + 1) * PAGE_OFFSETS)
      .toArray().sort(([one], [other]) => one - other);
    for (const [index, page] of pages) addPage(finished, index, page);
    return finished;
  }
}

export class JournalState {
  version: number = Version.legacy;
  /** The highest group epoch (version number) seen in any entry, including obsolete entries. */
  lastEpoch = 0;
  readonly groups = new Map<string, StoredGroup>();
  /** Numbers of entries over all groups. */
  readonly counts = { letters: 0, retries: 0 };
  /**
   * Called with the key of each entry that becomes obsolete. It is `null` during replay, when an
   * entry may look obsolete only because its group's cursor entry has not been read yet.
   */
  #onObsolete: ((key: string) => void) | null = null;
  /** Called after each change that may have finished offsets in [from, to) of a group. */
  onFinished: ((name: string, from: number, to: number) => void) | null = null;

  /** Applies a put, or a delete (`null`). Returns false if the record is not understood. */
  apply(key: string, value: Uint8Array | null): boolean {
    if (key === VERSION_KEY) {
      this.version = value?.length === 1 ? value[0]! : Infinity;
      return this.version <= NEWEST_VERSION;
    }
    if (!key.startsWith(SEPARATOR)) return this.#applyPosition(key, value);
    const [, type, name, digits] = key.split(SEPARATOR);
    const index = Number(digits);
    if (name === undefined || !Number.isSafeInteger(index)) return false;
    const group = this.#beginChange(name);
    const pageFrom = type === "page" ? group.pages.get(index)?.from : undefined;
    const isKnown = type === "page"
      ? this.#set(group.pages, index, value, decodePage)
      : type === "retry"
      ? this.#set(group.retries, index, value, decodeRetry)
      : type === "claims"
      ? this.#set(group.claims, index, value, decodeClaims)
      : type === "letter" && this.#set(group.letters, index, value, decodeLetter);
    if (type === "page") this.#dropCovered(name, group, index);
    this.#endChange(name, group);
    if (type === "letter") this.onFinished?.(name, index, index + 1);
    else if (type === "page" && group.pages.has(index)) {
      const { from } = group.pages.get(index)!;
      const start = index * PAGE_OFFSETS;
      this.onFinished?.(name, from === pageFrom ? start : from, start + PAGE_OFFSETS);
    }
    return isKnown;
  }

  /** Adds an entry of the legacy dead-letter log. */
  applyLegacy(name: string, offset: number, letter: Letter): void {
    const group = this.#beginChange(name);
    group.letters.set(offset, letter);
    this.#endChange(name, group);
  }

  /** Ends the replay. From now on obsolete entries are dropped, and their keys reported. */
  endReplay(onObsolete: (key: string) => void): void {
    this.#onObsolete = onObsolete;
    for (const name of this.groups.keys()) {
      const group = this.#beginChange(name);
      this.#dropVoided(name, group);
      this.#dropPages(name, group, 0, pageOf(group.position?.cursor ?? 0));
      for (const index of group.pages.keys()) this.#dropCovered(name, group, index);
      this.#endChange(name, group);
    }
  }

  #applyPosition(name: string, value: Uint8Array | null): boolean {
    const position = value === null ? null : decodePosition(value);
    if (value !== null && position === null) return false;
    const group = this.#beginChange(name);
    const before = group.position;
    group.position = position;
    this.lastEpoch = Math.max(this.lastEpoch, position?.epoch ?? 0);
    if (position?.epoch !== before?.epoch) this.#dropVoided(name, group);
    this.#dropPages(name, group, pageOf(before?.cursor ?? 0), pageOf(position?.cursor ?? 0));
    this.#endChange(name, group);
    this.onFinished?.(name, before?.cursor ?? 0, position?.cursor ?? 0);
    return true;
  }

  #set<Entry extends { readonly epoch: number }>(
    entries: Entries<Entry>,
    index: number,
    value: Uint8Array | null,
    decode: (value: Uint8Array) => Entry | null,
  ): boolean {
    const entry = value === null ? null : decode(value);
    if (entry === null) entries.delete(index);
    else entries.set(index, entry);
    this.lastEpoch = Math.max(this.lastEpoch, entry?.epoch ?? 0);
    return value === null || entry !== null;
  }

  /** Returns a group, whose entries are left out of `counts` until `#endChange`. */
  #beginChange(name: string): StoredGroup {
    let group = this.groups.get(name);
    if (group === undefined) this.groups.set(name, group = new StoredGroup());
    this.counts.letters -= group.letters.size;
    this.counts.retries -= group.retries.size;
    return group;
  }

  #endChange(name: string, { position, pages, retries, letters, claims }: StoredGroup): void {
    this.counts.letters += letters.size;
    this.counts.retries += retries.size;
    const entries = pages.size + retries.size + letters.size + claims.size;
    if (position === null && entries === 0) this.groups.delete(name);
  }

  /** Drops the entries that a seek or a deletion of the group has made invalid. */
  #dropVoided(name: string, { position, pages, retries, letters, claims }: StoredGroup): void {
    if (this.#onObsolete === null || this.version < Version.unified) return;
    for (const [index, { epoch }] of pages) {
      if (epoch !== position?.epoch) this.#drop("page", name, pages, index);
    }
    for (const [offset, { epoch }] of retries) {
      if (epoch !== position?.epoch) this.#drop("retry", name, retries, offset);
    }
    for (const [first, { epoch }] of claims) {
      if (epoch !== position?.epoch) this.#drop("claims", name, claims, first);
    }
    for (const offset of letters.before(position?.created ?? Infinity)) {
      this.#drop("letter", name, letters, offset);
    }
  }

  /** Drops the finished-offset bitmaps inside the finished range that bitmap `index` stores. */
  #dropCovered(name: string, group: StoredGroup, index: number): void {
    const page = group.pages.get(index);
    if (page !== undefined) this.#dropPages(name, group, pageOf(page.from - 1) + 1, index);
  }

  #dropPages(name: string, { pages }: StoredGroup, from: number, to: number): void {
    if (this.#onObsolete === null || from >= to) return;
    const candidates = to - from < pages.size
      ? Array.from({ length: to - from }, (_, at) => from + at)
      : pages.keys();
    for (const index of candidates) {
      if (index >= from && index < to) this.#drop("page", name, pages, index);
    }
  }

  #drop(type: EntryType, name: string, entries: Entries<never>, index: number): void {
    if (entries.delete(index)) this.#onObsolete!(entryKey(type, name, index));
  }
}
