// A replicated cache shard and its counters, as requests use them (spec/replication.md §8.3, §9.6).
// Rules: a write is answered when it is committed or has timed out; a read is answered only once a
// lease or a quorum round has confirmed leadership after the value was read.

import { StorageError } from "@felix/storage";
import type { CacheCondition, CacheLog, CounterLog, CounterState } from "@felix/storage";
import type {
  KeyFilter,
  VersionedValue,
  WatchResult,
  WatchStart,
  WriteResult,
} from "@felix/storage";
import { CommitUnknownError, NotReadyError } from "../committer.ts";
import type { QuorumCommitter } from "../committer.ts";

type Quorum = Pick<QuorumCommitter, "isStalled" | "within" | "confirm" | "tryConfirm">;

/**
 * Runs a cache write under the quorum timeout. If it appended nothing, as when its condition
 * failed, its result rests on local state alone, so leadership is confirmed as for a read.
 */
async function write<Result>(
  quorum: Quorum,
  run: () => Promise<Result>,
  hasAppended: (result: Result) => boolean = (result) => result !== null,
): Promise<Result> {
  if (quorum.isStalled) throw new NotReadyError();
  try {
    const result = await quorum.within(run());
    return hasAppended(result) ? result : await read(quorum, Promise.resolve(result));
  } catch (error) {
    const isLost = error instanceof StorageError && error.code === "stale_generation";
    throw isLost ? new CommitUnknownError("leadership_lost") : error;
  }
}

function isApplied({ applied }: WriteResult): boolean {
  return applied;
}

async function read<Result>(quorum: Quorum, work: Promise<Result>): Promise<Result> {
  try {
    const result = await quorum.within(work);
    if (!quorum.tryConfirm?.()) await quorum.confirm();
    return result;
  } catch (error) {
    const isLost = error instanceof StorageError && error.code === "stale_generation";
    throw isLost || error instanceof CommitUnknownError ? new NotReadyError() : error;
  }
}

/** The values of a shard; for its methods see `CacheLog`. */
export class ReplicatedCache {
  constructor(readonly log: CacheLog, readonly quorum: Quorum) {}

  /** Which leader generation wrote which records. */
  get generations(): CacheLog["generations"] {
    return this.log.generations;
  }

  get(key: string, nowMs: number): Promise<VersionedValue | null> {
    const entry = this.log.find(key, nowMs);
    const isInMemory = entry === null || entry.value !== null;
    const found = this.log.get(key, nowMs);
    return isInMemory && this.quorum.tryConfirm?.() ? found : read(this.quorum, found);
  }

  getInOrder(key: string, nowMs: number): Promise<VersionedValue | null> {
    return read(this.quorum, this.log.getInOrder(key, nowMs));
  }

  missVersion(key: string, nowMs: number): number | null {
    return this.log.missVersion(key, nowMs);
  }

  put(key: string, value: Uint8Array, ttlMs: number | null, nowMs: number): Promise<number> {
    return write(this.quorum, () => this.log.put(key, value, ttlMs, nowMs));
  }

  putIf(
    key: string,
    value: Uint8Array,
    ttlMs: number | null,
    condition: CacheCondition | null,
    nowMs: number,
  ): Promise<WriteResult> {
    return write(this.quorum, () => this.log.putIf(key, value, ttlMs, condition, nowMs), isApplied);
  }

  delete(key: string, nowMs: number): Promise<Uint8Array | null> {
    return write(this.quorum, () => this.log.delete(key, nowMs));
  }

  deleteIf(key: string, version: number, nowMs: number): Promise<WriteResult> {
    return write(this.quorum, () => this.log.deleteIf(key, version, nowMs), isApplied);
  }

  touch(key: string, ttlMs: number | null, nowMs: number): Promise<boolean> {
    return write(this.quorum, () => this.log.touch(key, ttlMs, nowMs), (hasValue) => hasValue);
  }

  beginClear(prefix: string): Promise<void> {
    return read(this.quorum, this.log.beginClear(prefix));
  }

  clear(keys: readonly string[], prefix: string): Promise<number> {
    return write(this.quorum, () => this.log.clear(keys, prefix), (count) => count > 0);
  }

  /** Watchers receive changes once they are committed. */
  watch(filter: KeyFilter, start: WatchStart, budgetBytes: number): WatchResult {
    return this.log.watch(filter, start, budgetBytes);
  }

  sweep(nowMs: number, max: number): number {
    return this.log.sweep(nowMs, max);
  }
}

/** The values of a served shard, replicated or not. */
export type ServedCache = CacheLog | ReplicatedCache;

/** The counters of a replicated cache shard; for its methods see `CounterLog`. */
export class ReplicatedCounters {
  constructor(readonly log: CounterLog, readonly quorum: Quorum) {}

  add(key: string, delta: bigint): Promise<bigint | null> {
    return write(this.quorum, () => this.log.add(key, delta));
  }

  addAt(
    key: string,
    delta: bigint,
    ttlMs: number | null,
    nowMs: number,
  ): Promise<CounterState | null> {
    return write(this.quorum, () => this.log.addAt(key, delta, ttlMs, nowMs));
  }

  delete(key: string, nowMs: number): Promise<bigint | null> {
    return write(this.quorum, () => this.log.delete(key, nowMs));
  }

  getInOrder(key: string, nowMs = 0): Promise<bigint | null> {
    return read(this.quorum, this.log.getInOrder(key, nowMs));
  }
}

/** The counters of a shard that is served. */
export type ServedCounters = CounterLog | ReplicatedCounters;
