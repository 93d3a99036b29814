// Raft log entries. An index and a term identify the same entry on every member, permanently (Raft
// §5.3, log matching).

/** A member id, 1 to 2^31 - 1. In protocol fields 0 means none. */
export type MemberId = number;

/** Entry types; each value is the type byte in the journal. */
export const EntryKind = {
  /** A command for the state machine. */
  command: 0,
  /** A membership, in effect from the moment it is in the log (Raft §6). */
  configuration: 1,
  /** A no-op, the first entry of a new leader (Raft §8). */
  blank: 2,
} as const;

/** One of `EntryKind`. */
export type EntryKind = typeof EntryKind[keyof typeof EntryKind];

/** A log position. Index 0, term 0 is the position before the first entry. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/** One entry of the replicated log. `data` is never changed. */
export interface Entry extends Position {
  readonly kind: EntryKind;
  readonly data: Uint8Array;
}
