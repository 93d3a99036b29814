// Watches on a cache shard (spec/semantics.md §6.4). A watch delivers the requested history, then
// every matching change in offset order. No change is dropped silently: if its queue overflows, the
// watch ends and reports where to resume.

import { StorageError } from "../../storage_error.ts";
import { ChangedKeys, type KeyFilter } from "./changed_keys.ts";

export type { KeyFilter };

/** Maximum number of changes queued for a slow reader (spec/semantics.md §6.4). */
const CAPACITY_CHANGES = 1024;

/** One change of a key. */
export interface CacheChange {
  readonly key: string;
  /** The new value, which must not be modified; `null` for a removal. */
  readonly value: Uint8Array | null;
  readonly offset: number;
  /** Expiry in Unix milliseconds; 0 = never. For a removal, nonzero only if the value expired. */
  readonly expiresAtMs: number;
}

/** The values with which a watch begins, in offset order. */
export interface ValuePages {
  readonly count: number;
  readonly isDone: boolean;
  /** The oldest offset that compaction must retain for the reader; `Infinity` for none. */
  readonly neededFrom: number;
  /**
   * The next page. If it exceeds `limitBytes`, the next call returns the same page.
   * @throws {StorageError} `trimmed` if compaction has not waited
   */
  next(limitBytes?: number): Promise<CacheChange[]>;
}

export interface WatchedCache {
  /** Offset after the newest visible change. */
  readonly frontier: number;
  /** The oldest offset from which all changes can be replayed. */
  readonly base: number;
  /** The matching values that are live at `nowMs`. */
  firstState(filter: KeyFilter, nowMs: number): ValuePages;
  /** One page of the changes in [from, until), and the offset of the next page. */
  changes(
    from: number,
    until: number,
  ): Promise<{ readonly changes: CacheChange[]; readonly next: number }>;
}

/** The history that a watch receives before the live changes. */
export type WatchStart =
  | { readonly kind: "live" }
  /** Start with the values that are live at `nowMs`. */
  | { readonly kind: "retained"; readonly nowMs: number }
  /** Every change from `offset` on or, if those are compacted, the current values at `nowMs`. */
  | { readonly kind: "from"; readonly offset: number; readonly nowMs: number };

/** The result of starting a watch. */
export type WatchResult =
  | { readonly kind: "watching"; readonly watch: CacheWatch }
  /** The requested offset is beyond the newest change. */
  | { readonly kind: "in_future"; readonly available: number };

type Past =
  | { readonly kind: "changes"; from: number }
  | { readonly kind: "values"; readonly pages: ValuePages };

export class CacheWatchers {
  readonly #cache: WatchedCache;
  readonly #byKey = new Map<string, Set<CacheWatch>>();
  readonly #byPrefix = new Map<string, Set<CacheWatch>>();
  /** How many of the watched prefixes have each length. */
  readonly #lengths = new Map<number, number>();
  readonly #changed: ChangedKeys;

  constructor(cache: WatchedCache) {
    this.#cache = cache;
    this.#changed = new ChangedKeys(cache);
  }

  get size(): number {
    return this.#all().length;
  }

  /** Whether a watch has yet to read one of its first values below `offset`. */
  needBelow(offset: number): boolean {
    return this.#all().some((watch) => watch.neededFrom < offset);
  }

  /**
   * Starts a watch that delivers the history selected by `start`, then every matching live change.
   * Its queue holds at most `budgetBytes` of keys and values.
   */
  watch(filter: KeyFilter, start: WatchStart, budgetBytes: number): WatchResult {
    const cache = this.#cache;
    const { frontier } = cache;
    if (start.kind === "from" && start.offset > frontier) {
      return { kind: "in_future", available: frontier };
    }
    const resnapshot = start.kind === "from" && start.offset < cache.base;
    let past: Past | null = null;
    if (start.kind === "from" && !resnapshot) past = { kind: "changes", from: start.offset };
    else if (start.kind !== "live") {
      past = { kind: "values", pages: cache.firstState(filter, start.nowMs) };
    }
    const watch = new CacheWatch(cache, filter, {
      past,
      resnapshot,
      frontier,
      budgetBytes,
      changed: this.#changed,
    });
    const slot = this.#slot(filter);
    slot.add(watch);
    watch.onClose = (): void => {
      slot.delete(watch);
      if (slot.size === 0) this.#dropSlot(filter);
    };
    return { kind: "watching", watch };
  }

  /** Delivers a change to the matching watches. */
  notify(change: CacheChange): void {
    const { key } = change;
    offerTo(this.#byKey.get(key), change);
    for (const length of this.#lengths.keys()) {
      if (length <= key.length) offerTo(this.#byPrefix.get(key.slice(0, length)), change);
    }
  }

  /** Frees what replays have left behind, once it is idle. */
  sweep(): void {
    this.#changed.sweep();
  }

  /** Ends every watch, because this broker no longer serves the cache. */
  close(): void {
    for (const watch of this.#all()) watch.end();
  }

  #all(): CacheWatch[] {
    return [...this.#byPrefix.values(), ...this.#byKey.values()].flatMap((slot) => [...slot]);
  }

  #slot(filter: KeyFilter): Set<CacheWatch> {
    const slots = "key" in filter ? this.#byKey : this.#byPrefix;
    const name = "key" in filter ? filter.key : filter.prefix;
    const known = slots.get(name);
    if (known !== undefined) return known;
    const slot = new Set<CacheWatch>();
    slots.set(name, slot);
    if ("prefix" in filter) this.#countLength(name.length, 1);
    return slot;
  }

  #dropSlot(filter: KeyFilter): void {
    if ("key" in filter) this.#byKey.delete(filter.key);
    else if (this.#byPrefix.delete(filter.prefix)) this.#countLength(filter.prefix.length, -1);
  }

  #countLength(length: number, change: number): void {
    const count = (this.#lengths.get(length) ?? 0) + change;
    if (count === 0) this.#lengths.delete(length);
    else this.#lengths.set(length, count);
  }
}

function offerTo(watches: ReadonlySet<CacheWatch> | undefined, change: CacheChange): void {
  if (watches === undefined) return;
  for (const watch of watches) watch.offer(change);
}

interface WatchSettings {
  past: Past | null;
  readonly resnapshot: boolean;
  readonly frontier: number;
  readonly budgetBytes: number;
  /** Lets a replay skip records; without it, all are read. */
  readonly changed?: ChangedKeys;
}

/** One watch. Call `take` until it is empty, `fetch` while `behind`, then wait for `onReady`. */
export class CacheWatch {
  /** Offset at which the live changes start. */
  readonly resumeOffset: number;
  /** Whether the watch starts with current values, as the requested changes were compacted. */
  readonly resnapshot: boolean;
  /** Number of current values delivered before the live changes. */
  readonly currentValues: number;
  /** Called when a change is ready to take or the watch has ended. */
  onReady: (() => void) | null = null;
  /** Unregisters the watch. Set by `CacheWatchers`. */
  onClose: (() => void) | null = null;

  readonly #cache: WatchedCache;
  readonly #filter: KeyFilter;
  readonly #budgetBytes: number;
  readonly #changed: ChangedKeys | undefined;
  #past: Past | null;
  #page: CacheChange[] = [];
  #pageAt = 0;
  #pageBytes = 0;
  #live: CacheChange[] = [];
  #liveAt = 0;
  #liveBytes = 0;
  #missed: number | null = null;
  #ended = false;

  constructor(cache: WatchedCache, filter: KeyFilter, settings: WatchSettings) {
    const { past, resnapshot, frontier, budgetBytes } = settings;
    this.#cache = cache;
    this.#filter = filter;
    this.#budgetBytes = budgetBytes;
    this.#changed = settings.changed;
    this.#past = past;
    this.resumeOffset = frontier;
    this.resnapshot = resnapshot;
    this.currentValues = past?.kind === "values" ? past.pages.count : 0;
  }

  /** The oldest offset that compaction must retain for this watch; `Infinity` for none. */
  get neededFrom(): number {
    return this.#past?.kind === "values" ? this.#past.pages.neededFrom : Infinity;
  }

  /** Whether there is more history to `fetch` before the live changes. */
  get behind(): boolean {
    return this.#past !== null;
  }

  /**
   * Offset of the first change that the watch missed; `null` if it missed none, or until all
   * earlier changes have been taken.
   */
  get missed(): number | null {
    const empty = this.#past === null && this.#pageAt === this.#page.length &&
      this.#liveAt === this.#live.length;
    return empty ? this.#missed : null;
  }

  /** Whether the watch ended because this broker no longer serves the cache. */
  get ended(): boolean {
    return this.#ended;
  }

  /**
   * Resume offset for a new watch, once this one has ended and is drained; `null` if the new watch
   * must start from the current values.
   */
  get restart(): number | null {
    const past = this.#past;
    if (past === null) return this.#missed ?? this.#cache.frontier;
    return past.kind === "changes" ? past.from : null;
  }

  /** The offset below which every matching change has been taken; `null` while some are owed. */
  get progress(): number | null {
    const isCurrent = this.#past === null && this.queued === 0 && this.#missed === null;
    return isCurrent && !this.#ended ? this.#cache.frontier : null;
  }

  /** Number of changes ready to take. */
  get queued(): number {
    return this.#page.length - this.#pageAt + this.#live.length - this.#liveAt;
  }

  /** The memory of the page of history that is being taken, or that `fetch` found too large. */
  get pageBytes(): number {
    return this.#pageBytes;
  }

  /** The next change; `undefined` if none is ready. */
  take(): CacheChange | undefined {
    if (this.#pageAt < this.#page.length) return this.#page[this.#pageAt++];
    if (this.#pageAt > 0) this.#setPage([]);
    if (this.#past !== null || this.#liveAt === this.#live.length) return undefined;
    const change = this.#live[this.#liveAt++]!;
    this.#liveBytes -= bytesOf(change);
    if (this.#liveAt >= Math.min(CAPACITY_CHANGES, this.#live.length)) {
      this.#live = this.#live.slice(this.#liveAt);
      this.#liveAt = 0;
    }
    return change;
  }

  /**
   * Fetches the next page of history. Call only when drained, one call at a time. If the history
   * was compacted, the watch ends with `missed`; other read errors reject. A page that exceeds
   * `limitBytes` is dropped, and the next call reads it again.
   */
  async fetch(limitBytes: number = Infinity): Promise<void> {
    const past = this.#past;
    if (past === null) return;
    this.#setPage([]);
    try {
      const page = past.kind === "changes"
        ? await this.#changes(past, limitBytes)
        : await this.#values(past.pages, limitBytes);
      this.#setPage(page);
      if (this.#pageBytes > limitBytes) this.#page = [];
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== "trimmed") throw error;
      this.#past = null;
      this.#live = [];
      this.#liveAt = 0;
      // Report where to resume: a replay of changes continues at its position, but a listing of
      // current values starts over at 0.
      this.#lose(past.kind === "changes" ? past.from : 0);
    }
  }

  /** Queues a live change. For `CacheWatchers`. */
  offer(change: CacheChange): void {
    if (this.#missed !== null || this.#ended) return;
    const queued = this.#live.length - this.#liveAt;
    const bytes = bytesOf(change);
    if (queued >= CAPACITY_CHANGES || (queued > 0 && this.#liveBytes + bytes > this.#budgetBytes)) {
      return this.#lose(change.offset);
    }
    this.#live.push(change);
    this.#liveBytes += bytes;
    this.onReady?.();
  }

  matches(key: string): boolean {
    const filter = this.#filter;
    return "key" in filter ? key === filter.key : key.startsWith(filter.prefix);
  }

  /** Ends the watch, because this broker no longer serves the cache. */
  end(): void {
    this.close();
    this.#ended = true;
    this.onReady?.();
  }

  close(): void {
    this.onClose?.();
    this.onClose = null;
  }

  #setPage(page: CacheChange[]): void {
    this.#page = page;
    this.#pageAt = 0;
    this.#pageBytes = bytesOfPage(page);
  }

  #lose(from: number): void {
    this.#missed = from;
    // A watch stays registered while it reads its first values, so that compaction waits for it.
    if (this.#past?.kind !== "values") this.close();
    this.onReady?.();
  }

  async #changes(past: { from: number }, limitBytes: number): Promise<CacheChange[]> {
    const isSelective = "key" in this.#filter || this.#filter.prefix !== "";
    const span = isSelective && past.from < this.resumeOffset
      ? await this.#changed?.look(this.#filter, past.from, this.resumeOffset)
      : undefined;
    const { changes, next } = span?.mayMatch === false
      ? { changes: [], next: span.next }
      : await this.#cache.changes(past.from, span?.next ?? this.resumeOffset);
    const page = changes.filter(({ key }) => this.matches(key));
    if (bytesOfPage(page) > limitBytes) return page;
    past.from = next;
    if (next >= this.resumeOffset) this.#past = null;
    return page;
  }

  async #values(pages: ValuePages, limitBytes: number): Promise<CacheChange[]> {
    const page = await pages.next(limitBytes);
    if (!pages.isDone) return page;
    this.#past = null;
    if (this.#missed !== null) this.close();
    return page;
  }
}

function bytesOfPage(page: readonly CacheChange[]): number {
  return page.reduce((sum, change) => sum + bytesOf(change), 0);
}

/** Estimated memory use of a queued change, including object overhead. */
export function bytesOf({ key, value }: CacheChange): number {
  return 64 + 2 * key.length + (value?.length ?? 0);
}
