// A member's write-ahead log, stored in its own segment log (spec/storage.md §22, spec/raft.md §3).
// A write is one append and one flush, and is durable when it resolves. A write rejected for a full
// disk or invalid records leaves no trace; after any other failure all writes fail.

import {
  DEFAULT_LOG_SETTINGS,
  EncodeBuffer,
  OpenSegments,
  SegmentLog,
  StorageCounters,
  StorageError,
} from "@felix/storage";
import type { Disk, DiskLock } from "@felix/storage";
import type { MemberId } from "../core/entry.ts";
import type { JournalRecord, Restored, Snapshot } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";
import { checkWhole, fold, lastIndex } from "./fold.ts";
import type { JournalState } from "./fold.ts";
import { RecordBatch } from "./record_codec.ts";
import type { StoredRecord } from "./record_codec.ts";
import { beginLog, replayLog } from "./replay.ts";
import type { Mark, Replay } from "./replay.ts";
import { referenceTo, SnapshotFiles } from "./snapshot_files.ts";

/** Location and owner of a journal. */
export interface JournalOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** Opens the journal of any member of any cluster, to recover its state. */
  readonly acceptsAnyOwner?: boolean;
  /** Wall clock, microseconds since 1970. */
  readonly nowMicros: () => number;
  /** Makes the random id of a new journal. */
  readonly newJournalId: () => string;
  /** Maximum segment size; default 64 MiB. */
  readonly segmentBytes?: number;
}

const SEGMENT_BYTES = 64 * 1024 * 1024;
/** Fraction of a segment by which the log must grow between trims, which cost several fsyncs. */
const GROWTH = 1 / 64;

/** An open journal; made by `Journal.open`. */
export class Journal {
  readonly #lock: DiskLock;
  readonly #log: SegmentLog;
  readonly #snapshots: SnapshotFiles;
  readonly #growthBytes: number;
  readonly #batch = new RecordBatch();
  readonly #marks: Mark[];
  #state: JournalState;
  #restored: Restored;
  /** Size of the log when segments were last removed. */
  #trimmedBytes = 0;
  #writing = false;
  /** The snapshot whose file is already stored; its record may not be written yet. */
  #stored: Snapshot | null = null;
  #failure: RaftError | null = null;
  #closing: Promise<void> | null = null;

  private constructor(
    lock: DiskLock,
    log: SegmentLog,
    snapshots: SnapshotFiles,
    segmentBytes: number,
    { state, snapshot, marks }: Replay,
  ) {
    this.#lock = lock;
    this.#log = log;
    this.#snapshots = snapshots;
    this.#growthBytes = segmentBytes * GROWTH;
    this.#state = state;
    this.#marks = marks;
    const { meta, term, vote, voteWithheld, commitHint, before } = state;
    const { journalId, genesis } = meta!;
    const entries = state.entries.slice();
    const promised = { term, vote, voteWithheld, commitHint };
    this.#restored = { journalId, genesis, ...promised, snapshot, before, entries };
  }

  /**
   * Locks the directory, then recovers and replays the journal, or creates one that records its
   * owner. Errors: `StorageError` `locked` and `corruption`, `RaftError` `wrong_directory`,
   * `lost_records`, `corrupt` and `log_matching`.
   */
  static async open(options: JournalOptions): Promise<Journal> {
    const { disk, directory, clusterId, memberId, segmentBytes = SEGMENT_BYTES } = options;
    await disk.makeDirectory(directory);
    // Restrict the directories: they may hold secrets, and earlier releases left them
    // world-readable.
    for (const path of [directory, `${directory}/log`, `${directory}/snapshots`]) {
      disk.keepPrivate?.(path);
    }
    const path = `${directory}/LOCK`;
    const lock = disk.lock(path, `member ${memberId} of ${clusterId}`);
    if (lock === null) {
      const holder = disk.holder(path).trim();
      throw new StorageError("locked", `${directory} is in use by another process (${holder})`);
    }
    let log: SegmentLog | null = null;
    try {
      log = await openLog(options, segmentBytes);
      const snapshots = new SnapshotFiles(disk, `${directory}/snapshots`);
      snapshots.removeUnfinished();
      if (log.tail === 0) {
        const journalId = options.newJournalId();
        await beginLog(log, snapshots, { clusterId, memberId, genesis: null, journalId });
      }
      const replay = await replayLog(log, snapshots);
      if (!options.acceptsAnyOwner) checkOwner(replay.state, options);
      return new Journal(lock, log, snapshots, segmentBytes, replay);
    } catch (error) {
      // Report the original error, not a failure to close.
      await log?.close().catch(() => {});
      lock.release();
      throw error;
    }
  }

  /** The id of the cluster that owns the journal. */
  get clusterId(): string {
    return this.#state.meta!.clusterId;
  }

  /** The state recovered when the journal was opened. */
  get restored(): Restored {
    return this.#restored;
  }

  /** Frees the snapshot and entries of `restored`, once the caller has taken them. */
  dropRestored(): void {
    this.#restored = { ...this.#restored, snapshot: null, entries: [] };
  }

  /**
   * Writes a snapshot's file before `write` journals it, so that other writes are not blocked. A
   * `StorageError` leaves the journal unchanged.
   */
  async store(snapshot: Snapshot): Promise<void> {
    await this.#snapshots.store(snapshot);
    this.#stored = snapshot;
  }

  /**
   * Makes `records` durable, in order; one call at a time. Entries are retained and must not be
   * modified; a snapshot no newer than the current one is skipped. Errors that leave the journal
   * unchanged: `StorageError` `full` and `too_large`, and `RaftError` `corrupt`, `log_matching` and
   * `lost_records` for inconsistent records. Any other becomes a permanent `journal_failed`.
   */
  async write(records: readonly JournalRecord[]): Promise<void> {
    if (this.#failure !== null) throw this.#failure;
    if (this.#writing) throw new RaftError("journal_failed", "two writes of a journal at once");
    this.#writing = true;
    const state = this.#state;
    const held = state.entries.length;
    try {
      await this.#write(records, state);
    } catch (error) {
      state.entries.length = held;
      this.#state = state;
      throw this.#classify(error);
    } finally {
      this.#writing = false;
    }
  }

  /** Closes the journal and releases the directory lock. Idempotent. */
  close(): Promise<void> {
    return this.#closing ??= this.#log.close().finally(() => this.#lock.release());
  }

  async #write(records: readonly JournalRecord[], old: JournalState): Promise<void> {
    const batch = this.#batch;
    batch.clear();
    for (const record of records) this.#take(record);
    if (batch.count === 0) return;
    const state = this.#state;
    if (state.snapshot !== old.snapshot) await this.#storeSnapshots(records, old);
    const trims = state.before.index > old.before.index &&
      this.#log.bytes >= this.#trimmedBytes + this.#growthBytes;
    let cut = 0;
    if (trims) {
      this.#restate();
      cut = await this.#log.roll();
    }
    const staging = this.#log.stageBody(batch.body, batch.count);
    await this.#log.commit(staging instanceof Promise ? await staging : staging);
    if (state.snapshot !== old.snapshot) {
      this.#snapshots.removeOthers([state.snapshot, old.snapshot, this.#stored]);
    }
    if (trims) this.#trim({ offset: cut, last: Math.min(lastIndex(old), lastIndex(state)) });
  }

  #take(record: JournalRecord): void {
    if (record.kind === "snapshot") {
      if (!isNewer(record.snapshot, this.#state)) return;
      this.#add({ kind: "snapshot", snapshot: referenceTo(record.snapshot) });
    } else if (record.kind === "genesis") {
      this.#add({ kind: "meta", meta: { ...this.#state.meta!, genesis: record.hash } });
    } else {
      this.#add(record);
    }
  }

  #add(record: StoredRecord): void {
    this.#state = fold(this.#state, record);
    // Validate the state after each record: a crash may persist any prefix of the batch.
    if (record.kind !== "entry") checkWhole(this.#state);
    this.#batch.add(record);
  }

  /** Stores snapshot files first, so that no record refers to a missing file. */
  async #storeSnapshots(records: readonly JournalRecord[], old: JournalState): Promise<void> {
    for (const record of records) {
      if (record.kind !== "snapshot" || !isNewer(record.snapshot, old)) continue;
      if (record.snapshot === this.#stored) continue;
      await this.#snapshots.store(record.snapshot);
    }
  }

  /** Appends the term, vote and other non-entry state again, so older segments can be deleted. */
  #restate(): void {
    const { meta, term, vote, voteWithheld, snapshot, before, commitHint } = this.#state;
    this.#add({ kind: "meta", meta: meta! });
    this.#add({ kind: "hard_state", term, vote });
    this.#add({ kind: "vote_withheld", withheld: voteWithheld });
    this.#add({ kind: "snapshot", snapshot: snapshot! });
    this.#add({ kind: "purge", upTo: before });
    this.#add({ kind: "commit_hint", index: commitHint });
  }

  /** Deletes segments with no retained entries; `cut` is the start of the newest segment. */
  #trim(cut: Mark): void {
    const { before } = this.#state;
    this.#marks.push(cut);
    const passed = this.#marks.findLastIndex(({ last }) => last <= before.index);
    const [mark] = this.#marks.splice(0, passed + 1).slice(-1);
    // Delete old segments in the background; if that fails, a later trim deletes them.
    if (mark !== undefined) this.#log.trimBefore(mark.offset).catch(() => {});
    this.#trimmedBytes = this.#log.bytes;
  }

  /** Returns the error to throw. The journal stays usable only if nothing was written. */
  #classify(error: unknown): unknown {
    if (error instanceof RaftError) return error;
    const refused = error instanceof StorageError && this.#log.failure === null &&
      (error.code === "full" || error.code === "too_large");
    if (refused) return error;
    const reason = error instanceof Error ? error.message : String(error);
    this.#failure = new RaftError("journal_failed", `the journal failed: ${reason}`, {
      cause: error,
    });
    return this.#failure;
  }
}

function isNewer({ index }: Snapshot, { snapshot }: JournalState): boolean {
  return index > (snapshot?.index ?? 0);
}

function openLog(
  { disk, directory, nowMicros }: JournalOptions,
  segmentBytes: number,
): Promise<SegmentLog> {
  const environment = {
    disk,
    settings: { ...DEFAULT_LOG_SETTINGS, segmentBytes },
    nowMicros,
    encodeBuffer: new EncodeBuffer(),
    openSegments: new OpenSegments(disk),
    counters: new StorageCounters(),
  };
  return SegmentLog.open(environment, `${directory}/log`, `the journal in ${directory}`);
}

function checkOwner({ meta }: JournalState, { directory, ...options }: JournalOptions): void {
  const { clusterId, memberId } = meta!;
  if (clusterId === options.clusterId && memberId === options.memberId) return;
  const owner = `member ${memberId} of the cluster ${clusterId}`;
  const asked = `member ${options.memberId} of ${options.clusterId}`;
  throw new RaftError("wrong_directory", `${directory} belongs to ${owner}, not to ${asked}`);
}
