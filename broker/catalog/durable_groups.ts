// The consumer groups of durable streams: their logs are opened when a shard is first asked for a
// group, and closed when its stream is removed. Without storage there are none.

import { StorageError } from "@felix/storage";
import type { CacheEnvironment, LogStore, ShardKey } from "@felix/storage";
import { GroupJournal, ShardGroups } from "../core/mod.ts";
import type { GroupEnvironment, StreamShard } from "../core/mod.ts";
import { streamShardKey } from "./shard_keys.ts";

/** What groups are kept by. */
export interface DurableGroupsOptions {
  readonly store: LogStore;
  /** For the logs of cursors and dead letters. */
  readonly logs: CacheEnvironment;
  readonly groups: GroupEnvironment;
  /** Whether somebody else closes the logs of a shard. */
  readonly isCopied: (shard: ShardKey) => boolean;
}

/** Requests wait while their shard is handed over. */
interface Hold {
  readonly waited: Promise<void>;
  end(): void;
}

/** The groups of every shard of one broker. */
export class DurableGroups {
  /** Told of a shard whose groups have just been opened: their logs are there now. */
  onOpened: ((shard: ShardKey) => void) | null = null;
  readonly #options: DurableGroupsOptions;
  readonly #shards = new Map<StreamShard, ShardGroups | Promise<ShardGroups>>();
  /** What is being closed: its logs may be another life's of the same shard soon. */
  readonly #closing = new Set<Promise<void>>();
  readonly #holds = new Map<StreamShard, Hold>();
  #draining = false;

  constructor(options: DurableGroupsOptions) {
    this.#options = options;
  }

  /** Records in flight, over all groups. */
  get inFlight(): number {
    let sum = 0;
    for (const groups of this.#shards.values()) {
      if (groups instanceof ShardGroups) sum += groups.inFlight;
    }
    return sum;
  }

  /** The groups of a shard of a durable stream; opened at the first call. @throws {StorageError} */
  of(shard: StreamShard): ShardGroups | Promise<ShardGroups> {
    const known = this.#shards.get(shard);
    if (known !== undefined) return known;
    const opening = this.#open(shard);
    this.#shards.set(shard, opening);
    opening.then((groups) => {
      if (this.#shards.get(shard) === opening) this.#shards.set(shard, groups);
      if (this.#draining) groups.endWaits();
    }, () => this.#shards.delete(shard));
    return opening;
  }

  /** The same, or `null` when the shard never had a group: nothing is made on disk for it. */
  existing(shard: StreamShard): ShardGroups | Promise<ShardGroups> | null {
    const known = this.#shards.has(shard) || this.#options.store.has("groups", keyOf(shard));
    return known ? this.of(shard) : null;
  }

  /** A shard is handed over: its next leader would not know what its groups did from now on. */
  hold(shard: StreamShard, mostMs: number): void {
    this.release(shard);
    const { promise: waited, resolve } = Promise.withResolvers<void>();
    const callOff = this.#options.groups.after(mostMs, resolve);
    const end = (): void => {
      callOff();
      resolve();
    };
    this.#holds.set(shard, { waited, end });
  }

  /** Resolves when that is over or has lasted too long to wait; `null`: the shard is not held. */
  holdOf(shard: StreamShard): Promise<void> | null {
    return this.#holds.get(shard)?.waited ?? null;
  }

  /** The shard stays after all, or is gone. */
  release(shard: StreamShard): void {
    this.#holds.get(shard)?.end();
    this.#holds.delete(shard);
  }

  /** Answers every poll that waits with nothing, now and from now on. */
  drain(): void {
    this.#draining = true;
    for (const groups of this.#shards.values()) {
      if (groups instanceof ShardGroups) groups.endWaits();
    }
  }

  /** Closes the groups of a shard and their logs; what they hold stays on disk. */
  async close(shard: StreamShard): Promise<void> {
    this.release(shard);
    const opening = this.#shards.get(shard);
    if (opening === undefined) return;
    this.#shards.delete(shard);
    const closing = this.#close(shard, opening);
    this.#closing.add(closing);
    await closing.finally(() => this.#closing.delete(closing));
  }

  async #close(shard: StreamShard, opening: ShardGroups | Promise<ShardGroups>): Promise<void> {
    try {
      await (await opening).close();
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
    await this.#closeLogs(keyOf(shard));
  }

  /** Closes all of them. */
  async stop(): Promise<void> {
    for (const shard of [...this.#shards.keys(), ...this.#holds.keys()]) await this.close(shard);
  }

  async #open(shard: StreamShard): Promise<ShardGroups> {
    const { store, logs, groups } = this.#options;
    const key = keyOf(shard);
    await Promise.allSettled(this.#closing);
    try {
      const log = await store.openLog("streams", key);
      const cursors = await store.openLog("groups", key);
      const journal = await GroupJournal.open(
        cursors,
        await store.openLog("dead-letters", key),
        logs,
      );
      const opened = await ShardGroups.open(shard, log, journal, groups);
      this.onOpened?.(key);
      return opened;
    } catch (error) {
      await this.#closeLogs(key);
      throw error;
    }
  }

  async #closeLogs(key: ShardKey): Promise<void> {
    if (this.#options.isCopied(key)) return;
    await this.#options.store.closeLog("groups", key);
    await this.#options.store.closeLog("dead-letters", key);
  }
}

function keyOf({ stream, index }: StreamShard): ShardKey {
  return streamShardKey(stream.definition, index);
}
