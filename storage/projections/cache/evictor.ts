// Keeps a cache log within its size limit, by writing ordinary deletes (spec/semantics.md §6.2).
// Rule: only the leader evicts, and never an entry that was written after it was chosen.

import type { SegmentLog } from "../../log/segment_log.ts";
import { StorageError } from "../../storage_error.ts";
import { GARBAGE_SHARE } from "../compaction_policy.ts";
import type { CacheEntries } from "./cache_entries.ts";
import type { CacheEntry } from "./cache_entry.ts";

/** How many deletes may be in flight. */
const MAX_PENDING = 4096;
/** How many rows one search may pass, so that it stalls no request. */
const MAX_STEPS = 65_536;

/** The size limit of one cache shard. */
export interface CacheLimit {
  /** Bytes of keys and values above which entries are evicted. */
  readonly maxBytes: number;
  /** Whether an entry must stay, whatever the shard's size. */
  isPinned(key: string): boolean;
}

/** An entry is larger than the limit of its shard, so it was not stored. */
export class EntryTooLargeError extends StorageError {
  override readonly name = "EntryTooLargeError";

  constructor(bytes: number, { maxBytes }: CacheLimit) {
    const message = `an entry of ${bytes} bytes exceeds its shard's part of the cache's maxBytes ` +
      `(${maxBytes}): raise maxBytes`;
    super("too_large", message);
  }
}

/** What an `Evictor` uses of its cache. */
interface Evicting {
  readonly projection: { readonly compactor: { readonly liveBytes: number } };
  /** Deletes `entry` unless it was replaced; resolves to whether it did. */
  evictEntry(entry: CacheEntry): Promise<boolean>;
}

export class Evictor {
  /** The number of entries that were evicted. */
  evicted = 0;
  limit: CacheLimit | null = null;
  /** The key of the last put. It stays, because its writer may read it next. */
  newest: string | null = null;
  readonly #cache: Evicting;
  readonly #entries: CacheEntries;
  #pending = 0;
  #pendingBytes = 0;
  /** How many entries must go because new keys were added while key memory was short. */
  #owed = 0;
  /** The log's part of the volume's `evictableBytes`, and the live bytes for which it has space. */
  #offeredBytes = 0;
  #fittingBytes = Infinity;

  constructor(cache: Evicting, entries: CacheEntries) {
    this.#cache = cache;
    this.#entries = entries;
  }

  /** Notes that a key was added for which key memory has no room. */
  oweKey(): void {
    this.#owed++;
  }

  /**
   * Lowers the limit while the disk is short, so that the caches with a limit free what is missing
   * in equal shares. If all of them could not, none evicts. A log below `floorBytes` frees nothing.
   */
  fitToDisk({ volume, payloadBytes }: SegmentLog, floorBytes: number): void {
    if (volume === undefined) return;
    const bytes = this.limit !== null && payloadBytes > floorBytes ? payloadBytes : 0;
    volume.evictableBytes += bytes - this.#offeredBytes;
    this.#offeredBytes = bytes;
    const share = volume.missingBytes / volume.evictableBytes;
    const mustShrink = bytes > 0 && share > 0 && share < 1;
    this.#fittingBytes = mustShrink ? bytes * (1 - share) / (1 + GARBAGE_SHARE.low) : Infinity;
  }

  /** Starts the deletes that bring the cache within its limit. */
  run(): void {
    const { limit } = this;
    if (limit === null) return;
    while (this.#pending < MAX_PENDING && this.#isOver(limit)) {
      const entry = this.#entries.chooseVictim(this.#mustStay, MAX_STEPS);
      if (entry === null) return;
      this.#evict(entry);
    }
  }

  readonly #mustStay = (key: string): boolean =>
    (key === this.newest && this.#entries.size > 1) || this.limit!.isPinned(key);

  #isOver({ maxBytes }: CacheLimit): boolean {
    const { liveBytes } = this.#cache.projection.compactor;
    return this.#owed > 0 ||
      liveBytes - this.#pendingBytes > Math.min(maxBytes, this.#fittingBytes);
  }

  #evict(entry: CacheEntry): void {
    const wasOwed = this.#owed > 0;
    if (wasOwed) this.#owed--;
    this.#pending++;
    this.#pendingBytes += entry.bytes;
    const ended = (isGone: boolean): void => {
      this.#pending--;
      this.#pendingBytes -= entry.bytes;
      if (isGone) this.evicted++;
      else {
        this.#entries.spare(entry.key);
        if (wasOwed) this.#owed++;
      }
    };
    // After a failure, the next write or sweep tries again.
    this.#cache.evictEntry(entry).then((isGone) => {
      ended(isGone);
      if (this.#pending === 0) this.run();
    }, () => ended(false));
  }
}
