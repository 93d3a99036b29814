// What a replicated log knows beside its records, in small files: which leadership generation wrote
// which of them (`epochs`), and what this replica has promised (`ballot`, `replica`;
// spec/storage.md §5.2, §5.3, §5.6, §11). Rules: a promise is on the device before what relies on
// it; the commit offset never falls and never leads the durable records; no generation is known to
// begin at or behind the tail once a log was opened.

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

/** Name of the generation history. */
export const EPOCHS_FILE = "epochs";
/** Name of the file of promises. */
export const REPLICA_FILE = "replica";

/** Name of the file that says who is obeyed. */
export const BALLOT_FILE = "ballot";

/** Time between two writes of a commit offset. */
const SAVE_MICROS = 1_000_000;

/** What a replica has promised: the ballot is at the generation that was accepted. */
export interface Promises extends Ballot {
  /** One past the last record known to be committed. */
  readonly commit: number;
}

/**
 * What the replica of a directory has promised, for a log whose records end at `tail`. Refused with
 * `corruption` when a file cannot be believed, or when records below its commit are missing.
 */
export async function readPromises(
  disk: Disk,
  directory: string,
  tail: number,
  label: string,
): Promise<Promises> {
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
  // The ballot is written first: one that is behind names nobody at the newer generation.
  if (ballot.generation >= replica.generation) return { ...ballot, commit };
  return { ...ballot, generation: replica.generation, leader: null, commit };
}

/** The log that generations and promises are about. */
export interface PromisedLog {
  readonly label: string;
  readonly directory: string;
  readonly environment: LogEnvironment;
  readonly commits: Pick<GroupCommit, "durable" | "wait">;
  /** The oldest offset that can be read. */
  readonly base: number;
  /** Offset of the next record. */
  readonly tail: number;
  /** Refuses when the log was closed or has failed. */
  check(): void;
  /** Fails the log for good. */
  poison(what: string, cause: unknown): StorageError;
}

/** The generations and promises of an open log. */
export class Generations {
  /** Oldest first. */
  #history: readonly Epoch[];
  /** Whether the file of the history names a generation that never came about. */
  #isStale = false;
  #isLost = false;
  #promises: Promises;
  /** What the files say. */
  #saved: Promises;
  #savedMicros = -Infinity;
  /** Writes of the files, one after the other. */
  #writing: Promise<void> = Promise.resolve();

  private constructor(readonly state: PromisedLog, history: readonly Epoch[], promises: Promises) {
    this.#history = history;
    this.#promises = this.#saved = promises;
  }

  /**
   * What the files of a log say. A history that does not verify is none; of one that does, what
   * begins at or behind the tail never came about and is dropped durably.
   */
  static async open(state: PromisedLog, promises: Promises): Promise<Generations> {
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
      warn?.(`${label}: the file of its generations does not verify; its history is not known`);
      // It stays until a leader has written: without it the next start would find nothing amiss.
      if (!isLost) await remove(disk, directory, `${directory}/${EPOCHS_FILE}`);
    }
    // What retention took while it waited for the commit was committed, whatever a crash took back.
    const commit = promises.holds ? Math.max(promises.commit, state.base) : promises.commit;
    const known = { ...promises, commit };
    const generations = new Generations(state, pruneEpochs(found, state.base), known);
    generations.#isLost = isLost;
    await generations.cut(state.tail);
    return generations;
  }

  /** The generation that began last, with or without a record. */
  get latest(): Epoch | undefined {
    return this.#history.at(-1);
  }

  /** Generations that wrote what is held, oldest first. */
  get history(): readonly Epoch[] {
    const { base, tail } = this.state;
    const history = pruneEpochs(this.#history, base);
    const newest = history.at(-1);
    // One that has begun without a record yet is known to nobody.
    return newest === undefined || newest.start < tail ? history : cutEpochs(history, tail);
  }

  /**
   * Whether nobody knows who wrote the newest records, because the file was damaged: how far this
   * log is cannot be compared with another until a leader has written to it.
   */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Whether `settle` has to come before the next append. */
  get isStale(): boolean {
    return this.#isStale;
  }

  /** The highest generation accepted. */
  get accepted(): number {
    return this.#promises.generation;
  }

  /** Node id of the leader that is obeyed at that generation; `null`: of nobody yet. */
  get leader(): string | null {
    return this.#promises.leader;
  }

  /** One past the last record known to be committed. */
  get commit(): number {
    return this.#promises.commit;
  }

  /** Nothing from here on may be removed by retention or compaction. */
  get floor(): number {
    return this.#promises.holds ? this.#promises.commit : Infinity;
  }

  /** The generation that wrote the record at `offset`; `null` when the history does not say. */
  of(offset: number): number | null {
    if (offset < this.state.base || offset >= this.state.tail) return null;
    return this.history.findLast(({ start }) => start <= offset)?.generation ?? null;
  }

  /** Whether a leader of this generation is still to be obeyed. */
  accepts(generation: number, leader: string | null = null): boolean {
    if (generation !== this.accepted) return generation > this.accepted;
    return leader === null || this.leader === null || this.leader === leader;
  }

  /**
   * Promises to take nothing of a generation below, nor of this one from anybody but `leader`;
   * durable on return, and never taken back. `stale_generation` where that was promised before.
   */
  async accept(generation: number, leader: string | null = null): Promise<void> {
    this.state.check();
    if (!this.accepts(generation, leader)) {
      const whose = this.leader === null ? "" : ` of ${this.leader}`;
      const accepted = `generation ${this.accepted}${whose} was accepted`;
      throw new StorageError("stale_generation", `${this.state.label}: ${accepted}`);
    }
    const saved = this.#saved;
    // Every batch of a leader asks for this again.
    const isKept = generation === saved.generation && generation === this.accepted &&
      (leader === null || leader === saved.leader);
    if (isKept) return;
    const known = generation === this.accepted ? this.leader : null;
    this.#promises = { ...this.#promises, generation, leader: leader ?? known };
    await this.#serially(() => this.#save());
  }

  /** Keeps retention and compaction from what is not committed, or does not; durable on return. */
  async hold(holds: boolean): Promise<void> {
    this.state.check();
    if (this.#promises.holds === holds && this.#saved.holds === holds) return;
    this.#promises = { ...this.#promises, holds };
    await this.#serially(() => this.#save());
  }

  /**
   * Raises the commit offset, to the tail at most; what is below is ignored. It is written once in
   * a while and when the log is closed: what a crash takes back only weakens a guard.
   */
  async advance(commit: number): Promise<void> {
    const { tail, environment: { nowMicros } } = this.state;
    this.state.check();
    const raised = Math.min(commit, tail);
    if (raised <= this.commit) return;
    this.#promises = { ...this.#promises, commit: raised };
    const now = nowMicros();
    if (now - this.#savedMicros < SAVE_MICROS) return;
    this.#savedMicros = now;
    await this.#serially(() => this.#save());
  }

  /**
   * Notes who wrote the records from offset `from` on: what was known of those is forgotten, and of
   * `epochs`, oldest first, what is not newer than the rest is ignored. Durable on return.
   */
  async label(from: number, epochs: readonly Epoch[]): Promise<void> {
    this.state.check();
    await this.#serially(async () => {
      const kept = cutEpochs(this.history, from);
      const history = epochs.reduce(addEpoch, kept);
      if (this.#isStale || !isSame(history, this.#history)) await this.#saveHistory(history);
      if (epochs.length > 0) this.#isLost = false;
    });
  }

  /** Forgets generations that begin at the tail: opening the log would not find them either. */
  forget(): void {
    this.#history = cutEpochs(this.#history, this.state.tail);
    this.#isStale = true;
  }

  /** Writes down what was forgotten, before a record could be taken for that generation's. */
  async settle(): Promise<void> {
    await this.#serially(() => this.#saveHistory(this.#history));
  }

  /** Forgets the generations that begin at `offset` or behind it, durably. */
  async cut(offset: number): Promise<void> {
    await this.#serially(async () => {
      const history = cutEpochs(this.#history, offset);
      if (history.length < this.#history.length) await this.#saveHistory(history);
    });
  }

  /** Writes what was promised and is not on the device yet. */
  async close(): Promise<void> {
    await this.#serially(() => this.#save());
  }

  /** Refuses a removal of every record from `offset` on that would take a committed one. */
  checkCut(offset: number): void {
    if (offset >= this.commit) return;
    const committed = `everything below ${this.commit} is committed`;
    const message = `${this.state.label}: cannot truncate at ${offset}: ${committed}`;
    throw new StorageError("below_commit", message);
  }

  async #saveHistory(history: readonly Epoch[]): Promise<void> {
    if (history.length > 0) await this.#write(EPOCHS_FILE, encodeEpochs(history));
    // A damaged file stays until there is a history: without one nobody would know that it is lost.
    else if (!this.#isLost) await this.#removeHistory();
    this.#history = history;
    this.#isStale = false;
  }

  /** A commit offset on the device vouches for records that are there too. */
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
      // Which file a restart finds is not known any more.
      throw this.state.poison("replication state could not be made durable", error);
    }
  }

  #serially(work: () => Promise<void>): Promise<void> {
    const result = this.#writing.then(work);
    this.#writing = result.catch(() => {});
    return result;
  }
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
