// What becomes of a batch that is appended only under a condition. Rule: an answer about records
// that are there already waits until they are kept, like one about new records (B13).

import type { CommitFailure } from "../committer.ts";
import type { ShardLog } from "../stream/shard_log.ts";

/** Why a batch of an idempotent producer was not appended. */
export type SequenceRefusal =
  /** Batches between are missing; `expected` is the next. */
  | {
    readonly kind: "sequence_refused";
    readonly reason: "sequence_gap";
    readonly expected: bigint;
  }
  /** Its number was used for other payloads; `offset` is where those begin, and they are kept. */
  | {
    readonly kind: "sequence_refused";
    readonly reason: "sequence_reused";
    readonly offset: number;
    readonly durable: boolean;
  }
  /** It is older than what is remembered, or nothing is remembered of its producer. */
  | {
    readonly kind: "sequence_refused";
    readonly reason: "sequence_expired" | "unknown_producer";
  };

/** A batch was not appended because its shard ends elsewhere. */
export interface OffsetRefusal {
  readonly kind: "offset_refused";
  /** Where the shard ends. */
  readonly tail: number;
}

/** A trim was not appended: it would hide nothing more, or would take the state of commits. */
export interface TrimRefusal {
  readonly kind: "trim_refused";
  readonly reason: "hides_nothing" | "has_commits";
}

/** What became of a batch. */
export type BatchVerdict =
  /** It is there, now or since before; `offset` = its first record. */
  | { readonly kind: "written"; readonly offset: number; readonly durable: boolean }
  | SequenceRefusal
  | OffsetRefusal
  | TrimRefusal;

/** Called once, with what became of a batch or why the log did not take it or may have lost it. */
export type BatchDone = (verdict: BatchVerdict | CommitFailure) => void;

/**
 * Gives a verdict that rests on everything below `next`; on a stream in memory at once. A refusal
 * also waits for a leadership round, because a newer leader might accept the batch.
 */
export function answerWhenCommitted(
  log: ShardLog | null,
  next: number,
  verdict: BatchVerdict,
  done: BatchDone,
): void {
  if (log === null) return done(verdict);
  log.whenCommitted(next, (failure) => {
    if (failure !== null || verdict.kind === "written" || !log.isQuorum) done(failure ?? verdict);
    else log.confirm()!.then(() => done(verdict), done);
  });
}
