// A shard of a cache, and its counters, of which other brokers have copies, as requests use them
// (spec/replication.md §8.3, §9.2). Rules: what is written is answered when it is kept on enough of
// them, or not in time; what is read is told only once it is sure that nobody else led meanwhile.

import { StorageError } from "@felix/storage";
import type { CacheCondition, CacheLog, CounterLog } from "@felix/storage";
import type {
  KeyFilter,
  VersionedValue,
  WatchResult,
  WatchStart,
  WriteResult,
} from "@felix/storage";
import { CommitUnknownError, NotReadyError } from "../committer.ts";
import type { QuorumCommitter } from "../committer.ts";

type Quorum = Pick<QuorumCommitter, "isStalled" | "within" | "confirm">;

/** A write that appended nothing was decided by local state, so it is confirmed like a read. */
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
    await quorum.confirm();
    return result;
  } catch (error) {
    const isLost = error instanceof StorageError && error.code === "stale_generation";
    throw isLost || error instanceof CommitUnknownError ? new NotReadyError() : error;
  }
}

/** The values of a shard; for its methods see `CacheLog`. */
export class ReplicatedCache {
  /** `log` is led here. */
  constructor(readonly log: CacheLog, readonly quorum: Quorum) {}

  /** Which leader generation wrote which records. */
  get generations(): CacheLog["generations"] {
    return this.log.generations;
  }

  get(key: string, nowMs: number): Promise<VersionedValue | null> {
    return read(this.quorum, this.log.get(key, nowMs));
  }

  getInOrder(key: string, nowMs: number): Promise<VersionedValue | null> {
    return read(this.quorum, this.log.getInOrder(key, nowMs));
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

  /** Changes are told when they are kept. */
  watch(filter: KeyFilter, start: WatchStart, budgetBytes: number): WatchResult {
    return this.log.watch(filter, start, budgetBytes);
  }

  sweep(nowMs: number, max: number): number {
    return this.log.sweep(nowMs, max);
  }
}

/** The values of a shard that is served, with copies or without. */
export type ServedCache = CacheLog | ReplicatedCache;

/** Its counters; see `CounterLog`. */
export class ReplicatedCounters {
  /** `log` is led here. */
  constructor(readonly log: CounterLog, readonly quorum: Quorum) {}

  add(key: string, delta: bigint): Promise<bigint | null> {
    return write(this.quorum, () => this.log.add(key, delta));
  }

  getInOrder(key: string): Promise<bigint | null> {
    return read(this.quorum, this.log.getInOrder(key));
  }
}

/** The counters of a shard that is served. */
export type ServedCounters = CounterLog | ReplicatedCounters;
