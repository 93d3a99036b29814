// All logs below one root directory: who may open them, which are open, and what happens to them on
// a timer. Rules: one process at a time holds a root; one log object at a time stands for a
// directory; what would refuse to open is known before the process serves (spec/storage.md §2,
// §15).

import { INCOMING, IncomingLog } from "./backup/incoming_log.ts";
import { RestingFiles } from "./disk/resting_files.ts";
import type { Disk, DiskLock } from "./disk/disk.ts";
import { DiskReserve } from "./disk_reserve.ts";
import type { ReserveSettings } from "./disk_reserve.ts";
import { shardDirectoryName, shardLabel } from "./format/shard_directory.ts";
import type { ShardKey } from "./format/shard_directory.ts";
import { EncodeBuffer } from "./log/encode_buffer.ts";
import { OpenSegments } from "./log/open_segments.ts";
import { finishRemovals, removeLog } from "./log/remove_log.ts";
import { partBytes } from "./log/retention.ts";
import type { RetentionGuard, RetentionPolicy } from "./log/retention.ts";
import { SegmentLog } from "./log/segment_log.ts";
import { checkLogSettings, DEFAULT_LOG_SETTINGS } from "./log/settings.ts";
import type { FsyncMode, LogEnvironment, LogSettings } from "./log/settings.ts";
import { StorageCounters } from "./log/storage_counters.ts";
import { InlineSyncPolicy } from "./log/inline_sync_policy.ts";
import { readPromises } from "./log/metadata/generations.ts";
import { segmentIds } from "./recovery/directory_view.ts";
import { planDirectory } from "./recovery/recover.ts";
import { ReplicaInventory } from "./replica_inventory.ts";
import { Scrubber } from "./scrubber.ts";
import type { ScrubLimits } from "./scrubber.ts";
import { StorageError } from "./storage_error.ts";

/** What a log is a log of; each but `streams` has a directory of its own below the root. */
export type LogKind = "streams" | "caches" | "counters" | "groups" | "dead-letters";

const KINDS: readonly LogKind[] = ["streams", "caches", "counters", "groups", "dead-letters"];

/** Where and how logs are kept. */
export interface StoreOptions {
  readonly disk: Disk;
  /** Absolute path; made if it is missing. */
  readonly root: string;
  readonly settings?: Partial<LogSettings>;
  /** When the logs of some kinds are flushed, if not as `settings` say. */
  readonly fsyncOf?: Partial<Record<LogKind, FsyncMode>>;
  /** Free space that new data may not use; absent: none. */
  readonly reserve?: ReserveSettings;
  /** Wall clock, microseconds since 1970. */
  readonly nowMicros: () => number;
  /**
   * Written into the lock file, for whoever finds it held: a process id and a time. `null`: another
   * store of this process holds the root and is closed after this one; the two open different logs.
   */
  readonly owner: string | null;
  /** Told what opening a log found wrong and put right. */
  readonly warn?: (what: string) => void;
}

/** A log that would not open. */
export interface UnopenedLog {
  readonly directory: string;
  readonly error: StorageError;
}

interface Slot {
  readonly key: ShardKey;
  readonly opening: Promise<SegmentLog>;
  log: SegmentLog | null;
  retention: RetentionPolicy;
}

/** Ends the lock file's text; earlier releases, which move no recorded base, do not write it. */
const OWNER_SUFFIX = "\nrecords bases\n";

/** Logs that are closed at the same time: each may need its files once more. */
const CLOSED_AT_ONCE = 64;

/** The logs of one root; made by `LogStore.open`. */
export class LogStore {
  /** Makes the guard that retention asks before it removes records of a log. */
  guardOf: ((key: ShardKey, log: SegmentLog, policy?: RetentionPolicy) => RetentionGuard) | null =
    null;
  /** Gives a log's owner the chance to tighten its policy for one pass of retention. */
  policyOf:
    | ((key: ShardKey, log: SegmentLog, policy: RetentionPolicy) => Promise<RetentionPolicy>)
    | null = null;
  /** Called after each pass of retention. */
  onRetained: (() => void) | null = null;
  /** Evidence of lost data in replicated logs. */
  readonly replicas: ReplicaInventory;
  /** The free space of the volume; its owner calls `measure` regularly. */
  readonly reserve: DiskReserve;
  /** Fsyncs that are running, and those that have returned: a hung disk shows here. */
  readonly syncs: { readonly pending: number; readonly completed: number };
  readonly #scrubber = new Scrubber();
  readonly #environment: LogEnvironment;
  readonly #fsyncOf: Partial<Record<LogKind, FsyncMode>>;
  readonly #root: string;
  readonly #lock: DiskLock | null;
  readonly #slots = new Map<string, Slot>();
  /** Directories of logs that are damaged and do not open. */
  readonly #damaged = new Set<string>();
  #incomingLogs = 0;
  #closed = false;

  private constructor(
    environment: LogEnvironment,
    { disk, root, fsyncOf = {}, reserve = { bytes: 0, writers: 1 } }: StoreOptions,
    lock: DiskLock | null,
    files: RestingFiles,
  ) {
    this.replicas = new ReplicaInventory(files, root);
    this.reserve = new DiskReserve(() => disk.space?.(root), reserve, environment.counters);
    this.syncs = files.syncs;
    this.#environment = environment;
    this.#fsyncOf = fsyncOf;
    this.#root = root;
    this.#lock = lock;
  }

  /** Takes the root for this process; `locked` when another one has it. */
  static async open(options: StoreOptions): Promise<LogStore> {
    const { disk, root, nowMicros, owner, warn } = options;
    const settings = { ...DEFAULT_LOG_SETTINGS, ...options.settings };
    checkLogSettings(settings);
    await disk.makeDirectory(root);
    // Earlier releases left it open to all, and so the directories of its logs.
    disk.keepPrivate?.(root);
    const lastOwner = disk.fileSize(`${root}/LOCK`) ? disk.holder(`${root}/LOCK`) : OWNER_SUFFIX;
    const lock = owner === null ? null : lockRoot(disk, root, owner + OWNER_SUFFIX);
    if (lock !== null) await finishRemovals(disk, KINDS.map((kind) => rootOf(root, kind)));
    const files = new RestingFiles(disk);
    const environment: LogEnvironment = {
      disk: files,
      settings,
      nowMicros,
      encodeBuffer: new EncodeBuffer(),
      openSegments: new OpenSegments(files, () => files.limit >> 1),
      counters: new StorageCounters(),
      pace: new InlineSyncPolicy(),
      plans: new Map(),
      ...(warn === undefined ? {} : { warn }),
    };
    const store = new LogStore(environment, options, lock, files);
    if (lock === null) return store;
    for (const name of disk.list(`${root}/${INCOMING}`) ?? []) {
      await removeLog(disk, `${root}/${INCOMING}/${name}`);
    }
    if (!lastOwner.endsWith(OWNER_SUFFIX)) await store.replicas.forgetBases(store.directories());
    const restored = await store.replicas.detectRestore(store.directories());
    if (restored > 0) warn?.(`${root} was copied or restored: ${restored} logs may lack records`);
    return store;
  }

  /** What the logs of this store have done. */
  get counters(): StorageCounters {
    return this.#environment.counters;
  }

  /** How logs are kept. */
  get settings(): LogSettings {
    return this.#environment.settings;
  }

  /** Logs that are open. */
  get logs(): SegmentLog[] {
    return [...this.#slots.values()].flatMap(({ log }) => log === null ? [] : [log]);
  }

  /** Logs that do not open because they are damaged, or in which a read has met corruption. */
  get damagedLogs(): number {
    const unreadable = this.logs.filter(({ readFailure }) => readFailure?.code === "corruption");
    return this.#damaged.size + unreadable.length;
  }

  /** Whether a log does not open because it is damaged. */
  isDamaged(kind: LogKind, key: ShardKey): boolean {
    return this.#damaged.has(this.directoryOf(kind, key));
  }

  /** Directory of a log, whether it exists or not. */
  directoryOf(kind: LogKind, key: ShardKey): string {
    return `${this.#rootOf(kind)}/${shardDirectoryName(key)}`;
  }

  /** Whether there is such a log on disk. */
  has(kind: LogKind, key: ShardKey): boolean {
    return this.#environment.disk.list(this.directoryOf(kind, key)) !== null;
  }

  /** Looks at every log below the root and names those that would not open; changes nothing. */
  async verify(): Promise<UnopenedLog[]> {
    const { disk, settings, plans } = this.#environment;
    const refusals: UnopenedLog[] = [];
    for (const directory of this.directories()) {
      try {
        const plan = await planDirectory(disk, directory, settings, directory);
        await readPromises(disk, directory, plan.newest?.next ?? 0, directory);
        // Whoever opens the log next need not read it again.
        if (!this.#slots.has(directory)) plans!.set(directory, plan);
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        if (error.code === "corruption") this.#damaged.add(directory);
        refusals.push({ directory, error });
      }
    }
    return refusals;
  }

  /** Verifies some more of the open logs; `nowMs` is monotonic. */
  scrub(limits: ScrubLimits, nowMs: number): Promise<void> {
    return this.#scrubber.step(this.logs, limits, nowMs);
  }

  /** Directories of all logs below the root. */
  *directories(): Generator<string> {
    const { disk } = this.#environment;
    for (const root of KINDS.map((kind) => this.#rootOf(kind))) {
      for (const name of disk.list(root) ?? []) {
        if (segmentIds(disk.list(`${root}/${name}`) ?? []).length > 0) yield `${root}/${name}`;
      }
    }
  }

  /**
   * Opens a log that keeps what `retention` says, or answers the open one. Two at once share one
   * recovery.
   */
  openLog(kind: LogKind, key: ShardKey, retention: RetentionPolicy = {}): Promise<SegmentLog> {
    if (this.#closed) return Promise.reject(new StorageError("closed", "the store is closed"));
    const directory = this.directoryOf(kind, key);
    const held = this.#slots.get(directory);
    if (held !== undefined) return held.opening;
    const label = kind === "streams" ? shardLabel(key) : `${kind}/${shardLabel(key)}`;
    const slot: Slot = {
      opening: SegmentLog.open(this.#of(kind), directory, label, 0, kind === "streams"),
      key,
      log: null,
      retention,
    };
    this.#slots.set(directory, slot);
    slot.opening.then(
      (log) => {
        slot.log = log;
        this.#bound(slot);
      },
      () => this.#slots.delete(directory),
    );
    return slot.opening;
  }

  /** Starts to rebuild a log from a backup, apart from the one that it is to replace. */
  async receiveLog(
    kind: LogKind,
    key: ShardKey,
    base: number,
    retention: RetentionPolicy,
  ): Promise<IncomingLog> {
    const name = `${kind}.${shardDirectoryName(key)}.${this.#incomingLogs++}`;
    const directory = `${this.#root}/${INCOMING}/${name}`;
    const label = `${kind}/${shardLabel(key)}`;
    const log = await SegmentLog.open(this.#of(kind), directory, label, base, kind === "streams");
    log.segmentBytes = partBytes(retention, this.settings.segmentBytes);
    return new IncomingLog(this.#environment.disk, log, directory, this.directoryOf(kind, key));
  }

  /** A log, if it is open. */
  find(kind: LogKind, key: ShardKey): SegmentLog | null {
    return this.#slots.get(this.directoryOf(kind, key))?.log ?? null;
  }

  /** What an open log keeps; `null`: it is not open. */
  retentionOf(kind: LogKind, key: ShardKey): RetentionPolicy | null {
    return this.#slots.get(this.directoryOf(kind, key))?.retention ?? null;
  }

  /** Changes what an open log keeps: its segments at once, what goes at the next pass. */
  setRetention(kind: LogKind, key: ShardKey, retention: RetentionPolicy): void {
    const slot = this.#slots.get(this.directoryOf(kind, key));
    if (slot === undefined) return;
    slot.retention = retention;
    this.#bound(slot);
  }

  /** A log that is to keep little has small segments, before the first pass as well. */
  #bound({ log, retention }: Slot): void {
    if (log !== null) log.segmentBytes = partBytes(retention, this.settings.segmentBytes);
  }

  /** Closes a log, if it is open. */
  async closeLog(kind: LogKind, key: ShardKey): Promise<void> {
    const directory = this.directoryOf(kind, key);
    const slot = this.#slots.get(directory);
    if (slot === undefined) return;
    const log = await slot.opening;
    try {
      await log.close();
    } finally {
      this.#slots.delete(directory);
    }
  }

  /** Closes a log and removes its files for good; nothing when there is no such log. */
  async removeLog(kind: LogKind, key: ShardKey): Promise<void> {
    const directory = await this.#release(kind, key);
    await this.replicas.unregister(directory);
    await removeLog(this.#environment.disk, directory);
  }

  /** Closes a log and moves its files to `set-aside/`; resolves to their new directory. */
  async setAside(kind: LogKind, key: ShardKey): Promise<string> {
    return await this.replicas.setAside(await this.#release(kind, key));
  }

  /** Closes and forgets a log; resolves to its directory. */
  async #release(kind: LogKind, key: ShardKey): Promise<string> {
    // What it could not write any more is to go anyway.
    await this.closeLog(kind, key).catch(() => {});
    const directory = this.directoryOf(kind, key);
    this.#environment.plans!.delete(directory);
    this.#damaged.delete(directory);
    return directory;
  }

  /**
   * Flushes every open log that has something to flush; the timer of the `periodic` mode. A log
   * whose flush fails is poisoned and says so at its next use.
   */
  async flush(): Promise<void> {
    const unsynced = this.logs.filter((log) => log.failure === null && log.durable < log.tail);
    await Promise.allSettled(unsynced.map((log) => log.flush()));
  }

  /**
   * Removes what the logs' policies let go; a log for which that fails is tried again next time.
   * Without `byAge`, only size limits and trims apply.
   */
  async retain(byAge = true): Promise<void> {
    const now = byAge ? this.#environment.nowMicros() : 0;
    for (const { key, log, retention } of this.#slots.values()) {
      if (log === null || log.failure !== null) continue;
      try {
        const policy = await this.policyOf?.(key, log, retention) ?? retention;
        await log.retain(policy, now, this.guardOf?.(key, log, policy));
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
      }
    }
    this.onRetained?.();
  }

  /**
   * Closes every log and lets another process in. Throws an `AggregateError` of what failed, after
   * all were tried.
   */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    const failures: unknown[] = [];
    const left = this.#slots.values();
    const closeSome = async (): Promise<void> => {
      for (const { opening } of left) {
        const log = await opening.catch(() => null);
        await log?.close().catch((error) => failures.push(error));
      }
    };
    await Promise.all(Array.from({ length: CLOSED_AT_ONCE }, closeSome));
    this.#slots.clear();
    this.#lock?.release();
    if (failures.length > 0) throw new AggregateError(failures, "some logs did not close cleanly");
  }

  #of(kind: LogKind): LogEnvironment {
    const { settings } = this.#environment;
    const fsync = this.#fsyncOf[kind] ?? settings.fsync;
    // Acks are written to these, and let retention free space.
    const reserve = kind === "groups" || kind === "dead-letters" ? {} : { reserve: this.reserve };
    return { ...this.#environment, ...reserve, settings: { ...settings, fsync } };
  }

  #rootOf(kind: LogKind): string {
    return rootOf(this.#root, kind);
  }
}

function rootOf(root: string, kind: LogKind): string {
  return kind === "streams" ? root : `${root}/${kind}`;
}

function lockRoot(disk: Disk, root: string, owner: string): DiskLock {
  const path = `${root}/LOCK`;
  const lock = disk.lock(path, owner);
  if (lock !== null) return lock;
  const holder = disk.holder(path).split("\n")[0];
  throw new StorageError("locked", `${root} is in use by another process (${holder})`);
}
