// Removes the expired entries and counters of all caches (spec/semantics.md §6.1). Rule: the work
// is done in slices, between which requests are served, and continues while a backlog lasts.

import type { CacheOnLogs, CacheRegistry, CacheStore } from "../../core/mod.ts";

/** How many entries one slice removes, or in an in-memory cache checks. */
const SLICE_ENTRIES = 1000;
/** An in-memory cache has a backlog while a slice finds this many expired entries. */
const BACKLOG_ENTRIES = SLICE_ENTRIES / 20;
/** How many slices of a durable shard may wait for their commit. Each tick can add one. */
const MAX_SLICES = 8;

/** The expiry of one broker's caches. */
export class CacheExpiry {
  readonly #caches: CacheRegistry;
  readonly #wallMs: () => number;
  /** For each shard with a backlog, how many series of slices are running. */
  readonly #running = new Map<object, number>();
  #isStopped = false;

  constructor(caches: CacheRegistry, wallMs: () => number) {
    this.#caches = caches;
    this.#wallMs = wallMs;
  }

  /** Begins with a slice of every shard. Call it only while the clock is trusted. */
  tick(): void {
    for (const { shards, logs } of this.#caches.list()) {
      for (const store of shards) this.#sweepStore(store);
      for (const shard of logs ?? []) this.#sweepLogs(shard);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  #sweepStore(store: CacheStore): void {
    if (this.#running.has(store)) return;
    const slice = () => store.sweep(this.#wallMs(), SLICE_ENTRIES) >= BACKLOG_ENTRIES;
    if (slice()) void this.#continue(store, true, slice);
  }

  #sweepLogs(shard: CacheOnLogs): void {
    if ((this.#running.get(shard) ?? 0) >= MAX_SLICES) return;
    const slice = () => shard.expire?.(this.#wallMs(), SLICE_ENTRIES) ?? false;
    const first = slice();
    if (first !== false) void this.#continue(shard, first, slice);
  }

  async #continue(
    shard: object,
    first: boolean | Promise<boolean>,
    slice: () => boolean | Promise<boolean>,
  ): Promise<void> {
    this.#running.set(shard, (this.#running.get(shard) ?? 0) + 1);
    for (let hasMore = await first; hasMore && !this.#isStopped;) {
      await new Promise((resolve) => setImmediate(resolve));
      hasMore = !this.#isStopped && await slice();
    }
    const others = this.#running.get(shard)! - 1;
    if (others === 0) this.#running.delete(shard);
    else this.#running.set(shard, others);
  }
}
