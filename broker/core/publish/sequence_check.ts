// The outcomes of an idempotent or conditional publish. Rule: an outcome that depends on existing
// records is reported only once those are committed (B13).

import type { CommitFailure } from "../committer.ts";
import type { ShardLog } from "../stream/shard_log.ts";
import type { Change } from "./change_search.ts";

/** Why a batch of an idempotent producer was not appended. */
export type SequenceRefusal =
  /** Earlier batches are missing; `expected` is the next sequence number. */
  | {
    readonly kind: "sequence_refused";
    readonly reason: "sequence_gap";
    readonly expected: bigint;
  }
  /** The batch's sequence number was already used for other records, committed at `offset`. */
  | {
    readonly kind: "sequence_refused";
    readonly reason: "sequence_reused";
    readonly offset: number;
    readonly durable: boolean;
  }
  /** The batch's sequence number is too old to be remembered, or its producer is unknown. */
  | {
    readonly kind: "sequence_refused";
    readonly reason: "sequence_expired" | "unknown_producer";
  };

/** A conditional publish was refused because the shard does not end at the expected offset. */
export interface OffsetRefusal {
  readonly kind: "offset_refused";
  /** The shard's actual tail offset. */
  readonly tail: number;
}

/** A trim was refused: it hides no further record, or would lose state set by atomic commits. */
export interface TrimRefusal {
  readonly kind: "trim_refused";
  readonly reason: "hides_nothing" | "has_commits";
}

/** A publish with ids or unchanged subjects was refused. */
export interface CheckRefusal {
  readonly kind: "check_refused";
  /** `interrupted`: the subjects have changed after an earlier attempt stored part of the batch. */
  readonly reason: Change | "interrupted" | "id_memory";
  /** For `id_memory`, what holds the memory and what to do; otherwise empty. */
  readonly message: string;
  readonly tail: number;
}

/** An id that was taken: its index among the ids of its publish, and the offset that has it. */
export interface Duplicate {
  readonly index: number;
  readonly offset: number;
}

/** The batch was written, now or earlier. */
export interface Written {
  readonly kind: "written";
  /** The offset of its first record, not counting the `duplicates`. */
  readonly offset: number;
  readonly durable: boolean;
  readonly duplicates?: readonly Duplicate[] | undefined;
}

export type BatchVerdict =
  | Written
  | CheckRefusal
  | SequenceRefusal
  | OffsetRefusal
  | TrimRefusal;

/** Called once. `verdict` holds if `failure` is `null`, or if the commit succeeds after it. */
export type BatchDone = (verdict: BatchVerdict, failure: CommitFailure | null) => void;

/**
 * Reports `verdict` once everything below `next` is committed; for an in-memory stream at once. A
 * refusal also waits until a majority confirms leadership, because a newer leader might accept the
 * batch.
 */
export function answerWhenCommitted(
  log: ShardLog | null,
  next: number,
  verdict: BatchVerdict,
  done: BatchDone,
): void {
  if (log === null) return done(verdict, null);
  log.whenCommitted(next, (failure) => {
    if (failure !== null || verdict.kind === "written" || !log.isQuorum) done(verdict, failure);
    else log.confirm()!.then(() => done(verdict, null), (error) => done(verdict, error));
  });
}
