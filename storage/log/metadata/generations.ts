// A replicated log's metadata files: which leader generation wrote which records (`epochs`), and
// this replica's ballot and commit offset (`ballot`, `replica`; spec/storage.md §5.2, §5.3, §5.6,
// §11). A ballot is fsynced before anything relies on it. The commit offset never decreases and is
// never saved ahead of the durable records. Opening a log drops generations that start at or after
// the tail.

import type { Disk } from "../../disk/disk.ts";
import { readWhole } from "../../disk/whole_file.ts";
import { decodeBallot, encodeBallot, NO_BALLOT } from "../../format/ballot.ts";
import type { Ballot } from "../../format/ballot.ts";
import {
  addEpoch,
  cutEpochs,
  decodeEpochs,
  encodeEpochs,
  pruneEpochs,
} from "../../format/epochs.ts";
import type { Epoch } from "../../format/epochs.ts";
import { decodeReplica, encodeReplica } from "../../format/replica.ts";
import type { ReplicaState } from "../../format/replica.ts";
import { StorageError } from "../../storage_error.ts";
import type { GroupCommit } from "../group_commit.ts";
import { writeFileSynced } from "../segment.ts";
import type { LogEnvironment } from "../settings.ts";

export const EPOCHS_FILE = "epochs";
export const REPLICA_FILE = "replica";

export const BALLOT_FILE = "ballot";

/** Minimum interval between writes of the commit offset; each costs a rename and two fsyncs. */
const SAVE_MICROS = 5_000_000;
/** Interval between those writes across a store, so that many busy logs save less often. */
const STORE_SAVE_MICROS = 100_000;

/** A replica's ballot for its highest accepted generation, and its commit offset. */
export interface BallotAndCommit extends Ballot {
  /** One past the last record known to be committed. */
  readonly commit: number;
}

/**
 * Reads the ballot and commit offset of a log whose records end at `tail`. Throws `corruption` if a
 * file is invalid or committed records are missing.
 */
export async function readBallotAndCommit(
  disk: Disk,
  directory: string,
  tail: number,
  label: string,
): Promise<BallotAndCommit> {
  const read = async <T>(
    name: string,
    decode: (bytes: Uint8Array) => T | null,
    absent: T,
  ): Promise<T> => {
    const bytes = await readWhole(disk, `${directory}/${name}`);
    const found = bytes === null ? absent : decode(bytes);
    if (found !== null) return found;
    throw new StorageError("corruption", `${label}: the file ${name} is corrupt`);
  };
  const replica = await read<ReplicaState>(REPLICA_FILE, decodeReplica, {
    generation: 0,
    commit: 0,
  });
  const ballot = await read(BALLOT_FILE, decodeBallot, NO_BALLOT);
  const { commit } = replica;
  if (commit > tail) {
    const held = `the log ends at ${tail}, offset ${commit} was committed`;
    throw new StorageError("corruption", `${label}: records are missing: ${held}`);
  }
  // The `ballot` file is always written before the `replica` file. If its generation is older
  // anyway, use the `replica` file's generation, whose leader is unknown.
  if (ballot.generation >= replica.generation) return { ...ballot, commit };
  return { ...ballot, generation: replica.generation, leader: null, commit };
}

/** The parts of an open log that `Generations` uses. */
export interface GenerationsLog {
  readonly label: string;
  readonly directory: string;
  readonly environment: LogEnvironment;
  readonly commits: Pick<GroupCommit, "durable" | "wait">;
  /** The oldest offset that can be read. */
  readonly base: number;
  /** Offset of the next record. */
  readonly tail: number;
  readonly failure: StorageError | null;
  readonly closed: boolean;
  /** Throws if the log is closed or has failed. */
  check(): void;
  /** Permanently fails the log. */
  poison(what: string, cause: unknown): StorageError;
}

/** The generation history, ballot and commit offset of an open log. */
export class Generations {
  /** The generation history, oldest first. */
  #history: readonly Epoch[];
  /** Number of history changes that are queued or running. */
  #historyWrites = 0;
  /** Whether the `epochs` file lists a leader generation whose start record was not written. */
  #isStale = false;
  #isLost = false;
  #promises: BallotAndCommit;
  /** The state as last written to disk. */
  #saved: BallotAndCommit;
  /** When the commit offset may be saved again. */
  #saveMicros = -Infinity;
  /** Serializes the file writes. */
  #writing: Promise<void> = Promise.resolve();

  private constructor(
    readonly state: GenerationsLog,
    history: readonly Epoch[],
    promises: BallotAndCommit,
  ) {
    this.#history = history;
    this.#promises = this.#saved = promises;
  }

  /**
   * Loads the generation history, treating an invalid file as empty. Generations that start at or
   * after the tail never wrote a record and are durably dropped.
   */
  static async open(state: GenerationsLog, promises: BallotAndCommit): Promise<Generations> {
    const { environment: { disk, warn }, directory, label } = state;
    const names = [EPOCHS_FILE, REPLICA_FILE, BALLOT_FILE].map((name) =>
      `${directory}/${name}.tmp`
    );
    for (const path of names) await remove(disk, directory, path);
    const bytes = await readWhole(disk, `${directory}/${EPOCHS_FILE}`);
    const found = bytes === null ? [] : decodeEpochs(bytes);
    const isDamaged = bytes !== null && found.length === 0;
    const isLost = isDamaged && state.tail > state.base;
    if (isDamaged) {
      warn?.(`${label}: the generations file is corrupt, so the log's history is unknown`);
      // If existing records have lost their generation history, keep the damaged `epochs` file
      // until a leader writes, so that a restart still detects the loss.
      if (!isLost) await remove(disk, directory, `${directory}/${EPOCHS_FILE}`);
    }
    // If the ballot's `holds` flag is set, retention removes only committed records, so the commit
    // offset is at least the log's base.
    const commit = promises.holds ? Math.max(promises.commit, state.base) : promises.commit;
    const known = { ...promises, commit };
    const generations = new Generations(state, worthKeeping(found, state.base), known);
    generations.#isLost = isLost;
    await generations.cut(state.tail);
    return generations;
  }

  /** The most recently started generation, even if it has no record yet. */
  get latest(): Epoch | undefined {
    return this.#history.at(-1);
  }

  /** The generations that wrote the retained records, oldest first. */
  get history(): readonly Epoch[] {
    const { base, tail } = this.state;
    const history = pruneEpochs(this.#history, base);
    const newest = history.at(-1);
    // Hide a generation that has started but has no record yet.
    return newest === undefined || newest.start < tail ? history : cutEpochs(history, tail);
  }

  /**
   * Whether the history file was damaged, so that the generation of the newest records is unknown.
   * The log cannot be compared with another replica's until a leader writes to it.
   */
  get isLost(): boolean {
    return this.#isLost;
  }

  /**
   * Whether the history file lists a generation that failed to start; if so, call `settle` before
   * the next append.
   */
  get isStale(): boolean {
    return this.#isStale;
  }

  /** The highest generation accepted. */
  get accepted(): number {
    return this.#promises.generation;
  }

  /** Node id of the leader of the highest accepted generation; `null` if there is none yet. */
  get leader(): string | null {
    return this.#promises.leader;
  }

  /** One past the last record known to be committed. */
  get commit(): number {
    return this.#promises.commit;
  }

  /** Retention and compaction must not remove records at or above this offset. */
  get floor(): number {
    return this.#promises.holds ? this.#promises.commit : Infinity;
  }

  /** The generation that wrote the record at `offset`; `null` if unknown. */
  of(offset: number): number | null {
    if (offset < this.state.base || offset >= this.state.tail) return null;
    return this.history.findLast(({ start }) => start <= offset)?.generation ?? null;
  }

  /** `offset`, less the generation-start records right before it, even if they were removed. */
  skipStartsBefore(offset: number): number {
    return skipStartsBefore(this.#history, offset);
  }

  /** Whether this generation and leader are compatible with what this replica has accepted. */
  accepts(generation: number, leader: string | null = null): boolean {
    if (generation !== this.accepted) return generation > this.accepted;
    return leader === null || this.leader === null || this.leader === leader;
  }

  /** Whether this ballot is the newest one and is saved, so that `accept` has nothing to do. */
  hasAccepted(generation: number, leader: string | null): boolean {
    const saved = this.#saved;
    return generation === saved.generation && generation === this.accepted &&
      (leader === null || leader === saved.leader);
  }

  /**
   * Durably and irrevocably promises to reject older generations, and other leaders of this one.
   * Throws `stale_generation` if that conflicts with an earlier promise.
   */
  async accept(generation: number, leader: string | null = null): Promise<void> {
    this.state.check();
    if (!this.accepts(generation, leader)) {
      const whose = this.leader === null ? "" : ` of ${this.leader}`;
      const accepted = `generation ${this.accepted}${whose} was accepted`;
      throw new StorageError("stale_generation", `${this.state.label}: ${accepted}`);
    }
    if (this.hasAccepted(generation, leader)) return;
    const known = generation === this.accepted ? this.leader : null;
    this.#promises = { ...this.#promises, generation, leader: leader ?? known };
    await this.#serially(() => this.#save());
  }

  /** Durably sets whether retention and compaction must retain uncommitted records. */
  async hold(holds: boolean): Promise<void> {
    this.state.check();
    if (this.#promises.holds === holds && this.#saved.holds === holds) return;
    this.#promises = { ...this.#promises, holds };
    await this.#serially(() => this.#save());
  }

  /**
   * Raises the commit offset, up to the tail; lower values are ignored. It is saved only
   * periodically and on close, since losing an update in a crash merely weakens a safety check.
   */
  async advance(commit: number): Promise<void> {
    this.state.check();
    await this.#raise(commit);
  }

  /** Like `advance`, for the write path: it neither waits for a save nor reports a failed one. */
  noteCommit(commit: number): void {
    if (this.state.failure === null && !this.state.closed) this.#raise(commit)?.catch(() => {});
  }

  #raise(commit: number): Promise<void> | null {
    const raised = Math.min(commit, this.state.tail);
    if (raised <= this.commit) return null;
    this.#promises = { ...this.#promises, commit: raised };
    const { nowMicros, commitSaves = { lastMicros: 0 } } = this.state.environment;
    const now = nowMicros();
    if (now < this.#saveMicros) return null;
    this.#saveMicros = Math.max(now + SAVE_MICROS, commitSaves.lastMicros + STORE_SAVE_MICROS);
    commitSaves.lastMicros = this.#saveMicros;
    return this.#serially(() => this.#save());
  }

  /** Whether the history already has `epochs`, so that `label` has nothing to do. */
  isLabelled(from: number, epochs: readonly Epoch[]): boolean {
    const newest = this.#history.at(-1);
    if (newest === undefined || newest.start >= from) return false;
    for (const { generation } of epochs) if (generation > newest.generation) return false;
    return !this.#isStale && !this.#isLost && this.#historyWrites === 0;
  }

  /**
   * Durably replaces the generation history from offset `from` on with `epochs`, oldest first.
   * Entries that are not newer than the remaining history are ignored.
   */
  async label(from: number, epochs: readonly Epoch[]): Promise<void> {
    this.state.check();
    // Return early, so as not to queue behind a write of the commit offset.
    if (this.isLabelled(from, epochs)) return;
    await this.#changeHistory(async () => {
      const { base, tail } = this.state;
      const retained = cutEpochs(worthKeeping(this.#history, base), Math.min(from, tail));
      const history = epochs.reduce(addEpoch, retained);
      if (this.#isStale || !isSame(history, this.#history)) await this.#saveHistory(history);
      if (epochs.length > 0) this.#isLost = false;
    });
  }

  /** Drops, in memory, the generations that start at the tail, as reopening the log would. */
  forget(): void {
    this.#history = cutEpochs(this.#history, this.state.tail);
    this.#isStale = true;
  }

  /**
   * Saves the generation history after `forget` has dropped a generation in memory, so that new
   * records are not attributed to that generation.
   */
  async settle(): Promise<void> {
    await this.#changeHistory(() => this.#saveHistory(this.#history));
  }

  /** Durably drops the generations that start at or after `offset`. */
  async cut(offset: number): Promise<void> {
    await this.#changeHistory(async () => {
      const history = cutEpochs(this.#history, offset);
      if (history.length < this.#history.length) await this.#saveHistory(history);
    });
  }

  /** Saves any unsaved ballot or commit offset. */
  async close(): Promise<void> {
    await this.#serially(() => this.#save());
  }

  /** Throws `below_commit` if truncating at `offset` would remove a committed record. */
  checkCut(offset: number): void {
    if (offset >= this.commit) return;
    const committed = `everything below ${this.commit} is committed (I19)`;
    const message = `${this.state.label}: cannot truncate at ${offset}: ${committed}`;
    throw new StorageError("below_commit", message);
  }

  async #saveHistory(history: readonly Epoch[]): Promise<void> {
    if (history.length > 0) await this.#write(EPOCHS_FILE, encodeEpochs(history));
    // Do not remove a damaged `epochs` file: it is the only evidence that the history was lost.
    else if (!this.#isLost) await this.#removeHistory();
    this.#history = history;
    this.#isStale = false;
  }

  /** Saves the ballot and the commit offset, which is capped at the durable records. */
  async #save(): Promise<void> {
    const { commit: raised, ...ballot } = this.#promises;
    const { generation, leader, holds } = ballot;
    const saved = this.#saved;
    const commit = Math.max(saved.commit, Math.min(raised, this.state.commits.durable));
    const isNamed = leader !== null &&
      (leader !== saved.leader || generation !== saved.generation);
    if (isNamed || holds !== saved.holds) {
      await this.#write(BALLOT_FILE, encodeBallot(ballot));
    }
    if (generation !== saved.generation || commit !== saved.commit) {
      await this.#write(REPLICA_FILE, encodeReplica({ generation, commit }));
    }
    this.#saved = { ...ballot, commit };
  }

  async #write(name: string, bytes: Uint8Array): Promise<void> {
    const { environment: { disk }, directory } = this.state;
    const path = `${directory}/${name}`;
    await writeFileSynced(disk, `${path}.tmp`, bytes);
    disk.rename(`${path}.tmp`, path);
    await this.#syncNames();
  }

  async #removeHistory(): Promise<void> {
    const { environment: { disk }, directory } = this.state;
    const path = `${directory}/${EPOCHS_FILE}`;
    if (disk.fileSize(path) !== null) disk.unlink(path);
    await this.#syncNames();
  }

  async #syncNames(): Promise<void> {
    const { environment: { disk }, directory } = this.state;
    try {
      await disk.syncDirectory(directory);
    } catch (error) {
      // Fail the log: it is unknown whether a restart would find the old or the new file.
      throw this.state.poison("replication state could not be made durable", error);
    }
  }

  #changeHistory(work: () => Promise<void>): Promise<void> {
    this.#historyWrites++;
    return this.#serially(work).finally(() => this.#historyWrites--);
  }

  #serially(work: () => Promise<void>): Promise<void> {
    const result = this.#writing.then(work);
    this.#writing = result.catch(() => {});
    return result;
  }
}

function skipStartsBefore(history: readonly Epoch[], offset: number): number {
  // A generation that starts an empty log may have no start record.
  for (let at = history.length - 1; at >= 0 && offset > 1; at--) {
    if (history[at]!.start === offset - 1) offset--;
  }
  return offset;
}

/** The generations of the retained records, and those whose start records led up to `base`. */
function worthKeeping(history: readonly Epoch[], base: number): readonly Epoch[] {
  return pruneEpochs(history, skipStartsBefore(history, base));
}

async function remove(disk: Disk, directory: string, path: string): Promise<void> {
  if (disk.fileSize(path) === null) return;
  disk.unlink(path);
  await disk.syncDirectory(directory);
}

function isSame(one: readonly Epoch[], other: readonly Epoch[]): boolean {
  return one.length === other.length && one.every(({ generation, start }, at) => {
    return generation === other[at]!.generation && start === other[at]!.start;
  });
}
