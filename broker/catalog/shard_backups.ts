// Takes snapshots of the shards that a broker serves, and installs logs from a backup
// (spec/backup.md §3, §4). Rules: all logs of a shard are snapshotted in one event-loop turn, so
// the snapshot is a state that a crash could have left; a restore never replaces a record.

import type { IncomingLog, LogKind, LogSnapshot, LogStore, ShardKey } from "@felix/storage";
import type { RetentionPolicy } from "@felix/storage";
import type { CatalogShard, ServedShards } from "./served_shards.ts";
import { LOGS_ON_DISK } from "./shard_keys.ts";

/** Backups of the shards of one broker. Every method may throw `StorageError`. */
export class ShardBackups {
  readonly #shards: ServedShards;
  readonly #store: LogStore;
  /** By shard, the last step of a restore that is running or waiting. */
  readonly #steps = new Map<string, Promise<unknown>>();

  constructor(shards: ServedShards, store: LogStore) {
    this.#shards = shards;
    this.#store = store;
  }

  isServed(shard: CatalogShard): boolean {
    return this.#shards.isServed(shard);
  }

  /** How many bytes a restore may write without stopping other writes. */
  spareBytes(): number {
    return this.#store.reserve.spareBytes();
  }

  /** The time that this broker would give to a record now. */
  nowMicros(): number {
    return this.#store.nowMicros();
  }

  /** For how long the times that this broker gives to records have not run back. */
  steadyMs(): number {
    return this.#store.steadyMs;
  }

  /** A stream's effective retention, including the broker's defaults. */
  retentionOf(shard: Omit<ShardKey, "shard">): RetentionPolicy {
    return this.#shards.retentionOf(shard);
  }

  /**
   * Snapshots a shard's logs, including everything acknowledged before the call. Returns `null` if
   * the shard is not served here. @throws {CommitUnknownError} another broker may be the leader
   */
  async snapshot(shard: CatalogShard): Promise<Map<LogKind, LogSnapshot> | null> {
    const shards = this.#shards;
    const store = this.#store;
    if (!shards.isServed(shard)) return null;
    await this.#confirmLeadership(shard);
    const kinds = LOGS_ON_DISK[shard.kind];
    // Journals and counter logs are opened lazily, so they may exist on disk without being open.
    for (const kind of kinds) {
      if (shards.isServed(shard) && store.has(kind, shard)) await store.openLog(kind, shard);
    }
    if (!shards.isServed(shard) || store.find(kinds.at(-1)!, shard) === null) return null;
    const snapshots = new Map<LogKind, LogSnapshot>();
    try {
      for (const kind of kinds) {
        const log = store.find(kind, shard);
        if (log !== null && log.tail > 0) snapshots.set(kind, log.snapshot());
      }
    } catch (error) {
      for (const snapshot of snapshots.values()) snapshot.release();
      throw error;
    }
    return snapshots;
  }

  async #confirmLeadership({ kind, tenant, namespace, name, shard }: CatalogShard): Promise<void> {
    const { streams, caches } = this.#shards;
    if (kind === "stream") {
      await streams.find(tenant, namespace, name)?.shards[shard]?.log?.confirm();
    } else {
      const served = caches.find(tenant, namespace, name)?.logs?.[shard]?.served;
      if (served && "quorum" in served) await served.quorum.confirm();
    }
  }

  /** Whether none of a shard's logs has ever had a record. */
  isEmpty(shard: CatalogShard): Promise<boolean> {
    return this.#inTurn(shard, () => this.#isEmpty(shard));
  }

  async #isEmpty(shard: CatalogShard): Promise<boolean> {
    const store = this.#store;
    for (const kind of LOGS_ON_DISK[shard.kind]) {
      if (store.has(kind, shard) && (await store.openLog(kind, shard)).tail > 0) return false;
    }
    return true;
  }

  /** Starts restoring one log of a shard. `base` is the offset of the log's oldest record. */
  receive(shard: CatalogShard, kind: LogKind, base: number): Promise<IncomingLog> {
    const retention = kind === "streams" ? this.retentionOf(shard) : {};
    return this.#store.receiveLog(kind, shard, base, retention);
  }

  /**
   * Installs complete logs for a shard. Returns `false` if the shard is served and not empty. For a
   * shard that is not served, this replaces what an earlier attempt installed.
   */
  install(shard: CatalogShard, logs: ReadonlyMap<LogKind, IncomingLog>): Promise<boolean> {
    return this.#inTurn(shard, () => this.#install(shard, logs));
  }

  async #install(shard: CatalogShard, logs: ReadonlyMap<LogKind, IncomingLog>): Promise<boolean> {
    const wasServed = this.#shards.isServed(shard);
    if (wasServed) await this.#shards.leave(shard);
    try {
      if (wasServed && !await this.#isEmpty(shard)) return false;
      const kinds = LOGS_ON_DISK[shard.kind];
      // The layout is recorded in a directory that may be replaced here.
      const layout = this.#store.layoutOf(kinds, shard);
      const recorded = shard.shard === 0 ? layout.recorded() : null;
      for (const kind of kinds) await this.#store.removeLog(kind, shard);
      for (const kind of kinds) await logs.get(kind)?.install();
      if (recorded !== null) await layout.record(recorded);
      return true;
    } finally {
      if (wasServed) await this.#shards.place(shard);
    }
  }

  /** Runs one step at a time on a shard, so that no restore sees or removes half of another. */
  #inTurn<T>(shard: CatalogShard, step: () => Promise<T>): Promise<T> {
    const key = this.#store.directoryOf(LOGS_ON_DISK[shard.kind].at(-1)!, shard);
    const last = this.#steps.get(key) ?? Promise.resolve();
    const next: Promise<T> = last.then(step, step).finally(() => {
      if (this.#steps.get(key) === next) this.#steps.delete(key);
    });
    this.#steps.set(key, next);
    return next;
  }
}
