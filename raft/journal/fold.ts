// Replays journal records into a state (spec/storage.md §22.3, spec/raft.md §3). A record that is
// inconsistent with earlier ones is rejected, never repaired. States are immutable except that
// `entries` is appended to in place, so truncating it restores an older state.

import type { Entry, MemberId, Position } from "../core/entry.ts";
import { RaftError } from "../raft_error.ts";
import type { JournalMeta, SnapshotReference, StoredRecord } from "./record_codec.ts";

/** A member's persisted state. */
export interface JournalState {
  /** The journal's identity (member, cluster and id); `null` before the first record. */
  readonly meta: JournalMeta | null;
  readonly term: number;
  readonly vote: MemberId;
  readonly voteWithheld: boolean;
  readonly commitHint: number;
  /** The latest snapshot. */
  readonly snapshot: SnapshotReference | null;
  /** Position before the first entry; its term is 0 if only deleted segments recorded it. */
  readonly before: Position;
  /** Consecutive, from `before.index + 1` on. */
  readonly entries: Entry[];
  /**
   * Whether the journal's oldest segments were deleted and replay has not yet found the index of
   * the first remaining Raft entry.
   */
  readonly headless: boolean;
}

/** The state before replay. Pass `headless` if the journal's oldest segments were deleted. */
export function emptyState(headless: boolean): JournalState {
  return {
    meta: null,
    term: 0,
    vote: 0,
    voteWithheld: false,
    commitHint: 0,
    snapshot: null,
    before: { index: 0, term: 0 },
    entries: [],
    headless,
  };
}

/** Index of the last entry, or `before.index` if there is none. */
export function lastIndex({ before, entries }: JournalState): number {
  return before.index + entries.length;
}

/**
 * Returns the state after `record`. Throws `corrupt` if the record is inconsistent with the state,
 * and `log_matching` if it would discard committed entries.
 */
export function fold(state: JournalState, record: StoredRecord): JournalState {
  switch (record.kind) {
    case "entry":
      return foldEntry(state, record.entry);
    case "truncate":
      return foldTruncate(state, record.from);
    case "hard_state":
      return foldHardState(state, record.term, record.vote);
    case "commit_hint":
      return { ...state, commitHint: Math.max(state.commitHint, record.index) };
    case "snapshot":
      return foldSnapshot(state, record.snapshot);
    case "purge":
      return foldPurge(state, record.upTo);
    case "meta":
      return foldMeta(state, record.meta);
    case "vote_withheld":
      return { ...state, voteWithheld: record.withheld };
  }
}

function foldEntry(state: JournalState, entry: Entry): JournalState {
  const { entries, headless } = state;
  const next = lastIndex(state) + 1;
  if (entry.index === next) {
    entries.push(entry);
    return headless ? { ...state, headless: false } : state;
  }
  if (!headless || entry.index < next) {
    throw new RaftError("corrupt", `expected entry ${next}, found ${entry.index}`);
  }
  const before = { index: entry.index - 1, term: 0 };
  return { ...state, before, entries: [entry], headless: false };
}

function foldTruncate(state: JournalState, from: number): JournalState {
  const { before, entries, headless, commitHint, snapshot } = state;
  const committed = Math.max(commitHint, snapshot?.index ?? 0);
  if (from <= committed) {
    const reason = `everything up to ${committed} is committed (invariant 3)`;
    throw new RaftError("log_matching", `cannot truncate from entry ${from}: ${reason}`);
  }
  const retained = from - 1 - before.index;
  if (retained >= 0 && retained <= entries.length) {
    return { ...state, entries: entries.slice(0, retained), headless: false };
  }
  if (retained > 0 && !headless) {
    throw new RaftError(
      "corrupt",
      `truncation at ${from} is past the last entry, ${lastIndex(state)}`,
    );
  }
  return { ...state, before: { index: from - 1, term: 0 }, entries: [], headless: false };
}

function foldHardState(state: JournalState, term: number, vote: MemberId): JournalState {
  const changed = term === state.term && state.vote !== 0 && vote !== state.vote;
  if (term >= state.term && !changed) return { ...state, term, vote };
  const known = `term ${state.term}, vote ${state.vote}`;
  throw new RaftError("corrupt", `term ${term}, vote ${vote} cannot follow ${known}`);
}

function foldSnapshot(state: JournalState, snapshot: SnapshotReference): JournalState {
  const { before, entries } = state;
  const { index, term } = snapshot;
  if (index < (state.snapshot?.index ?? 0)) return state;
  const continues = index <= before.index || entries[index - before.index - 1]?.term === term;
  if (continues) return { ...state, snapshot };
  return { ...state, snapshot, before: { index, term }, entries: [] };
}

function foldPurge(state: JournalState, upTo: Position): JournalState {
  const { before, entries, headless } = state;
  const gone = upTo.index - before.index;
  if (gone < 0) return state;
  if (gone > 0 && !headless && entries[gone - 1]?.term !== upTo.term) {
    throw new RaftError("corrupt", `a purge up to entry ${upTo.index} does not match the log`);
  }
  return { ...state, before: upTo, entries: gone === 0 ? entries : entries.slice(gone) };
}

function foldMeta(state: JournalState, meta: JournalMeta): JournalState {
  if (state.meta !== null && state.meta.journalId !== meta.journalId) {
    throw new RaftError("corrupt", "the journal's id changed");
  }
  return { ...state, meta };
}

/**
 * Checks that a member can start from `state`. Throws `lost_records` if committed entries are
 * missing, and `corrupt` if anything else is.
 */
export function checkWhole(state: JournalState): void {
  const { meta, commitHint, snapshot, before } = state;
  if (meta === null) throw new RaftError("corrupt", "the journal has no metadata record");
  if (before.index > (snapshot?.index ?? 0) || (before.index > 0 && before.term === 0)) {
    const reason = `entries up to ${before.index} are gone, and no snapshot holds them`;
    throw new RaftError("corrupt", reason);
  }
  const last = lastIndex(state);
  if (commitHint <= last) return;
  throw new RaftError(
    "lost_records",
    `entry ${commitHint} was committed and the journal ends at ${last}: synced records are gone. ` +
      "Stop this member, remove everything in its data directory and start it again, so that " +
      "it rejoins the group",
  );
}
