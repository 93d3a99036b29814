// How far a leader has shipped one log to one follower (spec/replication.md §8.1). Pure. Rule: the
// cursor moves only on the follower's own responses, given at the leader's generation.

import type { LogRequest, ReplicationRefusal } from "../messages.ts";

/** Why replication to a follower has stopped. */
export type Halt =
  /** The follower's records differ from the leader's at the same offset. */
  | "diverged"
  /** The follower's log ends before the leader's begins. */
  | "needs_bootstrap"
  /** The follower has accepted a newer leader. */
  | "fenced";

/** A follower's replication position, as tracked by its leader. */
export interface Cursor {
  readonly next: number;
  /** The offset below which the follower has confirmed the leader's log. */
  readonly confirmed: number;
  readonly halted: Halt | null;
}

/**
 * A follower's initial replication position in a generation that begins at offset `start`. It is
 * one record earlier, so that the follower checks that record against its own.
 */
export function freshCursor(start: number): Cursor {
  return { next: Math.max(0, start - 1), confirmed: 0, halted: null };
}

/** A follower's position after it confirms offset `durable`, capped at the sent batch's `end`. */
export function afterStored(cursor: Cursor, durable: number, end: number): Cursor {
  const held = Math.min(durable, end);
  return { ...cursor, next: held, confirmed: held };
}

/**
 * The follower's replication position after it was told where the leader's log starts, and either
 * reset its log to that offset or already had it.
 */
export function afterBootstrap(cursor: Cursor, durable: number): Cursor {
  return { ...cursor, next: durable };
}

/** The cursor after a refusal; the same object if the request should simply be retried. */
export function afterRefusal(
  cursor: Cursor,
  asked: LogRequest["kind"],
  { code, expected }: ReplicationRefusal,
): Cursor {
  switch (code) {
    case "log_gap":
      return { ...cursor, next: expected, confirmed: Math.min(cursor.confirmed, expected) };
    case "log_conflict":
      // Stop replicating to the follower. If it refused to restart its log at the leader's first
      // offset (`bootstrap`), mark it as needing a rebuild. After any other conflict, including a
      // refused rebuild, mark its log as diverged from the leader's.
      if (cursor.halted === "diverged") return cursor;
      return { ...cursor, halted: asked === "bootstrap" ? "needs_bootstrap" : "diverged" };
    case "fenced_epoch":
      return { ...cursor, halted: "fenced" };
    default:
      return cursor;
  }
}
