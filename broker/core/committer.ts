// Decides when the records of a durable shard are committed (spec/semantics.md §3.3): the log
// itself if it is the only replica, otherwise the shard's leader. Rule: acks, duplicate checks,
// readers and groups all wait for the same committer.

import type { StorageError } from "@felix/storage";
import type { Done } from "@felix/storage/internal";

/** Commits the records of one log. A `SegmentLog` is its own committer. */
export interface Committer {
  /** Calls `done` once every offset below `next` is committed, never before it returns. */
  whenCommitted(next: number, done: Done<CommitFailure>): void;
  /** Every offset below this is committed. */
  readonly durable: number;
}

/**
 * Whether a majority has stored a record that was appended after this check was created. That
 * confirms the leadership at that time, as asking the followers would.
 */
export type Witness = () => boolean;

/** The committer of a replicated log. Every wait for the followers has a timeout. */
export interface QuorumCommitter extends Committer {
  /** Whether a majority must have a record before it is acknowledged. */
  readonly isQuorum: boolean;
  /** Whether the followers have stopped responding. New writes are refused until they respond. */
  readonly isStalled: boolean;
  /** A majority of the replicas has every offset below this, even with `leader` consistency. */
  readonly replicated?: number;
  /** Resolves when `replicated` reaches `next`, without a timeout. @throws {CommitUnknownError} */
  replicate?(next: number): Promise<void>;
  /** Called when `isStalled` changes. Set by the shard. */
  onStalled: (() => void) | null;
  /**
   * Applies the quorum timeout to `work`, which waits for a commit. @throws {CommitUnknownError}
   */
  within<Result>(work: Promise<Result>): Promise<Result>;
  /**
   * Resolves once `work` has ended, and it is certain that no other broker led the shard at the
   * time of the call. The followers are asked only if no new record has been committed by then. The
   * timeout covers `work` too, whose own outcome is ignored. @throws {CommitUnknownError}
   */
  confirm(work?: Promise<unknown>, witness?: Witness): Promise<void>;
  /** For `confirm`, if `work` will append before that is called. Take it in the same turn. */
  witness?(): Witness | undefined;
  /**
   * Whether a value just read from the cache may be returned without `confirm`: true under a read
   * lease, or if the shard does not require a quorum.
   */
  tryConfirm?(): boolean;
}

/** Records were written, but it is unknown whether they will be committed. */
export class CommitUnknownError extends Error {
  override readonly name = "CommitUnknownError";

  /** `leadership_lost`: another broker leads now; `quorum_timeout`: too few replicas responded. */
  constructor(
    readonly code: "leadership_lost" | "quorum_timeout",
    /** Resolves if the records are committed later; `null` if the outcome will never be known. */
    readonly verdict: Promise<void> | null = null,
  ) {
    super(
      code === "leadership_lost"
        ? "this broker lost leadership before a quorum had the records"
        : "timed out waiting for a quorum",
    );
  }
}

/** A read or write was refused without effect, because the leader cannot reach a quorum. */
export class NotReadyError extends Error {
  override readonly name = "NotReadyError";

  constructor() {
    super("too few replicas respond, or another broker leads the shard");
  }
}

export type CommitFailure = StorageError | CommitUnknownError;
