// What the groups of one shard keep on disk (spec/storage.md §13.3, §13.4): how far each has
// finished, and the records that were set aside. Rules: what is answered here is kept as the log's
// mode promises, and on the device after `sync`; no cursor is there before what it has passed.

import { CacheLog, getU64, setU64, StorageError, ValueMemory } from "@felix/storage";
import type { CacheEnvironment, LogKeeper, SegmentLog } from "@felix/storage";

/** What became of a record that was set aside: `redriven` by an operator and not finished yet. */
export type DeadLetterState = "dead" | "redriven";

/** How a record came to be set aside. */
export interface DeadLetterCause {
  /** Deliveries until then; 0 = not known. */
  readonly attempts: number;
  /** Empty = not known. */
  readonly reason: string;
}

/** The logs of a journal. */
export type JournalLogName = "group_cursors" | "group_dead_letters";

/** The leader of a replicated shard, as its journal uses it. */
export interface JournalLeader {
  /** Opens a log, creating it on every replica if necessary. @throws {StorageError} */
  open(name: JournalLogName): Promise<SegmentLog>;
  /** Commit writes at the shard's consistency. */
  readonly keepers: Readonly<Record<JournalLogName, LogKeeper>>;
}

/** A reason is part of a key, and keys stay in memory. */
const MAX_REASON_LENGTH = 256;
/** Stands between a group's name and an offset in a key. */
const SEPARATOR = "\u001f";
const DEAD = new Uint8Array(0);
const REDRIVEN = new TextEncoder().encode("redriven");
const NONE: ReadonlyMap<number, DeadLetterState> = new Map();

/** Whether a group may have this name: keys must stay readable. */
export function isGroupName(name: string): boolean {
  return name !== "" && !name.includes(SEPARATOR);
}

/** The groups' logs of one shard of a stream; made by `GroupJournal.open`. */
export class GroupJournal {
  readonly #cursors = new Map<string, number>();
  readonly #deadLetters = new Map<string, Map<number, DeadLetterState>>();
  /** `attempts:reason` by key of dead letter. Stored as keys: old brokers refuse new values. */
  readonly #causes = new Map<string, string>();
  #cursorLog!: CacheLog;
  #deadLetterLog!: CacheLog;
  /** Dead letters first: a cursor may have passed them. */
  readonly #logs: readonly SegmentLog[];

  private constructor(...logs: readonly SegmentLog[]) {
    this.#logs = logs;
  }

  /**
   * Reads two open logs, to which nobody else appends. `StorageError` `corruption` when they hold
   * anything but cursors and dead letters.
   */
  static async open(
    cursors: SegmentLog,
    deadLetters: SegmentLog,
    environment: CacheEnvironment,
    keepers?: JournalLeader["keepers"],
  ): Promise<GroupJournal> {
    const journal = new GroupJournal(deadLetters, cursors);
    // Everything is in the maps here: a value need not be held twice.
    const shared = { ...environment, values: new ValueMemory(0) };
    journal.#cursorLog = await CacheLog.open(cursors, shared, (group, value) => {
      if (value === null) journal.#cursors.delete(group);
      else if (value.length === 8) journal.#cursors.set(group, getU64(viewOf(value), 0));
      else throw damaged(cursors, `the cursor of ${group} has ${value.length} bytes`);
    }, keepers?.group_cursors);
    journal.#deadLetterLog = await CacheLog.open(deadLetters, shared, (key, value) => {
      const at = key.lastIndexOf(SEPARATOR);
      const digits = key.slice(at + 1);
      const offset = Number(digits);
      const known = value === null || value.length === 0 || value.length === REDRIVEN.length;
      if (at < 1 || !Number.isSafeInteger(offset) || `${offset}` !== digits || !known) {
        throw damaged(deadLetters, `${JSON.stringify(key)} is no dead letter`);
      }
      const nameEnd = key.indexOf(SEPARATOR);
      if (nameEnd < at) {
        const letter = keyOf(key.slice(0, nameEnd), offset);
        const cause = key.slice(nameEnd + 1, at);
        if (value !== null) journal.#causes.set(letter, cause);
        else if (journal.#causes.get(letter) === cause) journal.#causes.delete(letter);
        return;
      }
      const state = value === null ? null : value.length === 0 ? "dead" : "redriven";
      journal.#note(key.slice(0, at), offset, state);
    }, keepers?.group_dead_letters);
    return journal;
  }

  /** Everything below is finished; `null`: the group has finished nothing and was never moved. */
  cursor(group: string): number | null {
    return this.#cursors.get(group) ?? null;
  }

  /** Names of the groups that have a cursor. */
  groups(): IterableIterator<string> {
    return this.#cursors.keys();
  }

  /** What was set aside, by offset, in no order. */
  deadLetters(group: string): ReadonlyMap<number, DeadLetterState> {
    return this.#deadLetters.get(group) ?? NONE;
  }

  /** What is known of how a dead letter came to be one. */
  causeOf(group: string, offset: number): DeadLetterCause {
    const cause = /^(\d+):(.*)$/s.exec(this.#causes.get(keyOf(group, offset)) ?? "");
    return { attempts: Number(cause?.[1] ?? 0), reason: cause?.[2] ?? "" };
  }

  /** Group and offset of everything that was set aside. */
  *allDeadLetters(): Generator<readonly [group: string, offset: number]> {
    for (const [group, letters] of this.#deadLetters) {
      for (const offset of letters.keys()) yield [group, offset];
    }
  }

  /** Writes a cursor. @throws {StorageError} */
  async moveCursor(group: string, offset: number): Promise<void> {
    const value = new Uint8Array(8);
    setU64(viewOf(value), 0, offset);
    await this.#cursorLog.put(group, value, null, 0);
    this.#cursors.set(group, offset);
  }

  /** Writes what became of a record; `null`: nothing is outstanding. @throws {StorageError} */
  async setAside(
    group: string,
    offset: number,
    state: DeadLetterState | null,
    cause?: DeadLetterCause,
  ): Promise<void> {
    const key = keyOf(group, offset);
    const log = this.#deadLetterLog;
    // In this order no crash leaves a cause without its dead letter.
    const writes: Promise<unknown>[] = [];
    const before = this.#causes.get(key);
    this.#causes.delete(key);
    if (before !== undefined) writes.push(log.delete(keyOf(group, before, offset), 0));
    if (state === null) writes.push(log.delete(key, 0));
    else writes.push(log.put(key, state === "dead" ? DEAD : REDRIVEN, null, 0));
    if (cause !== undefined) {
      // Taken apart, since a slice would keep all of a long reason in memory.
      const reason = [...cause.reason.slice(0, MAX_REASON_LENGTH).toWellFormed()].join("");
      const text = `${cause.attempts}:${reason}`;
      this.#causes.set(key, text);
      writes.push(log.put(keyOf(group, text, offset), DEAD, null, 0));
    }
    await Promise.all(writes);
    this.#note(group, offset, state);
  }

  /** Removes everything of a group; answers whether there was anything. @throws {StorageError} */
  async forget(group: string): Promise<boolean> {
    const existed = this.#cursors.has(group) || this.#deadLetters.has(group);
    const outstanding = [...this.deadLetters(group).keys()];
    await Promise.all(outstanding.map((offset) => this.setAside(group, offset, null)));
    await this.#cursorLog.delete(group, 0);
    this.#cursors.delete(group);
    return existed;
  }

  /** Resolves when all that was written is on the device. @throws {StorageError} */
  async sync(): Promise<void> {
    for (const log of this.#logs) await log.flush();
  }

  /** Resolves when all that was written is fsynced and on a majority. @throws {StorageError} */
  async secure(): Promise<void> {
    for (const log of [this.#deadLetterLog, this.#cursorLog]) await log.projection.writes.secure();
  }

  /** Holds back writes to a log until the result is called, so that a generation can start. */
  pause(name: JournalLogName): () => void {
    return (name === "group_cursors" ? this.#cursorLog : this.#deadLetterLog).projection.pause();
  }

  /** Ends what runs in the background; the logs are closed by whoever opened them. */
  async close(): Promise<void> {
    await this.#cursorLog.close();
    await this.#deadLetterLog.close();
  }

  #note(group: string, offset: number, state: DeadLetterState | null): void {
    const known = this.#deadLetters.get(group);
    if (state === null) {
      known?.delete(offset);
      if (known?.size === 0) this.#deadLetters.delete(group);
    } else if (known === undefined) this.#deadLetters.set(group, new Map([[offset, state]]));
    else known.set(offset, state);
  }
}

function keyOf(...parts: readonly (string | number)[]): string {
  return parts.join(SEPARATOR);
}

function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

function damaged(log: SegmentLog, what: string): StorageError {
  return new StorageError("corruption", `${log.label}: ${what}`);
}
