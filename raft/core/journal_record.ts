// The state that a member persists across crashes, as an append-only sequence of records. Replaying
// them in order restores the state (spec/raft.md §3, spec/storage.md §22).

import type { Configuration } from "./configuration.ts";
import type { Entry, MemberId, Position } from "./entry.ts";

/** The state machine as of an entry, with the membership in effect there. */
export interface Snapshot extends Position {
  readonly configuration: Configuration;
  /** The snapshot file, whole; see `snapshot/format.ts`. Never changed. */
  readonly bytes: Uint8Array;
}

/** One state change to persist. */
export type JournalRecord =
  /** An entry at the end of the log. */
  | { readonly kind: "entry"; readonly entry: Entry }
  /** Discards entries from index `from` on; `term` is that of the leader that replaced them. */
  | { readonly kind: "truncate"; readonly from: number; readonly term: number }
  /** The current term and this member's vote in it (0 for none). */
  | { readonly kind: "hard_state"; readonly term: number; readonly vote: MemberId }
  /** Entries up to `index` are committed; a hint for the next startup. */
  | { readonly kind: "commit_hint"; readonly index: number }
  /** A snapshot taken here or received from the leader. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot }
  /** Entries up to and including `upTo` are compacted and need not be restored. */
  | { readonly kind: "purge"; readonly upTo: Position }
  /** The hash of the group's initial membership, once known. */
  | { readonly kind: "genesis"; readonly hash: string }
  /** Whether this member lost its volume and may not vote yet. */
  | { readonly kind: "vote_withheld"; readonly withheld: boolean };

/** The state recovered from the journal at startup. */
export interface Restored {
  /** Random id generated with the journal, to detect a replaced volume. */
  readonly journalId: string;
  /** Hash of the group's initial membership; `null` while unknown. */
  readonly genesis: string | null;
  readonly term: number;
  readonly vote: MemberId;
  readonly voteWithheld: boolean;
  /** A lower bound on the commit index; 0 if unknown. */
  readonly commitHint: number;
  readonly snapshot: Snapshot | null;
  /** Position just before the first retained entry. */
  readonly before: Position;
  /** The retained entries, consecutive from `before.index + 1`. */
  readonly entries: readonly Entry[];
}
