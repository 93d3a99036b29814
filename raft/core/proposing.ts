// Appends proposals to the leader's log. The uncommitted tail is bounded in entries and bytes;
// further proposals wait at the proposer (spec/raft.md §8.1).

import { invariant, RaftError } from "../raft_error.ts";
import { EntryKind } from "./entry.ts";
import type { Entry } from "./entry.ts";
import type { MemberState } from "./state.ts";

/** Maximum number of uncommitted entries. */
const MAX_OPEN_ENTRIES = 1024;
/** Maximum size of the uncommitted entries. */
const MAX_OPEN_BYTES = 16 * 1024 * 1024;

/** Why a proposal was refused. */
export type ProposalRefusal =
  /** This member is not the leader; send the proposal to the leader. */
  | "not_leader"
  /** A leadership transfer is in progress. */
  | "transferring"
  /** The limit on uncommitted entries is reached. */
  | "busy";

/** Appends a command; returns its index, or the refusal. */
export function propose(state: MemberState, command: Uint8Array): number | ProposalRefusal {
  const { leadership, log, commit } = state;
  if (leadership === null) return "not_leader";
  if (leadership.transfer !== null) return "transferring";
  const full = log.last - commit >= MAX_OPEN_ENTRIES || log.bytesAfter(commit) >= MAX_OPEN_BYTES;
  return full ? "busy" : appendOwn(state, EntryKind.command, command);
}

/** Appends an entry of the leader's own term; returns its index. */
export function appendOwn(state: MemberState, kind: EntryKind, data: Uint8Array): number {
  invariant(state.role === "leader", "2: only the leader creates entries in its term");
  const index = state.log.last + 1;
  if (!Number.isSafeInteger(index)) throw new RaftError("out_of_range", "the log is full");
  appendEntry(state, { index, term: state.term, kind, data });
  return index;
}

/** Appends an entry to the log and to the next write. */
export function appendEntry({ log, outbox }: MemberState, entry: Entry): void {
  log.append(entry);
  outbox.save({ kind: "entry", entry });
}
