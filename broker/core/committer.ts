// What says when the records of a durable shard are kept (spec/semantics.md §3.3): its log, when it
// has the only copy, or whoever counts the copies. Rule: acks, duplicates, readers and groups all
// wait for the same word.

import type { StagedAppend, StorageError } from "@felix/storage";

/** Keeps the promise behind an ack. An open log does for itself. */
export interface Keeper {
  /** Resolves once everything below `next` is kept. @throws {StorageError | UnkeptError} */
  commit(staged: Pick<StagedAppend, "next">): Promise<void>;
  /** Everything below is kept. */
  readonly durable: number;
}

/**
 * Keeps records by what others hold as well. When their answers take too long, `commit` rejects
 * with `quorum_timeout` and a verdict to come.
 */
export interface SharedKeeper extends Keeper {
  /** Whether a majority has to have a record before it is acknowledged. */
  readonly isQuorum: boolean;
  /** The others do not answer: nothing is to be written until they do. */
  readonly isStalled: boolean;
  /**
   * Resolves when no other broker led the shard at the time of the call. A quorum's timeout covers
   * `work` too, which waits for the same followers. @throws {UnkeptError} one may have
   */
  confirm(work?: Promise<unknown>): Promise<void>;
  /** Called when `isStalled` is something else; the shard's. */
  onStalled: (() => void) | null;
}

/** Records were written, and nobody can say whether they are kept. */
export class UnkeptError extends Error {
  override readonly name = "UnkeptError";

  /** `leadership_lost`: another broker leads by now; `quorum_timeout`: too few copies answered. */
  constructor(
    readonly code: "leadership_lost" | "quorum_timeout",
    /** Says later whether they are kept after all; `null`: nobody will. */
    readonly verdict: Promise<void> | null = null,
  ) {
    super(
      code === "leadership_lost"
        ? "this broker lost leadership before a quorum had the records"
        : "timed out waiting for a quorum",
    );
  }
}

/** Nothing was written, or a read has no answer: this broker may not lead, or nobody follows. */
export class NotReadyError extends Error {
  override readonly name = "NotReadyError";

  constructor() {
    super("too few replicas respond, or another broker leads the shard");
  }
}

/** Why records are not known to be kept. */
export type KeepFailure = StorageError | UnkeptError;
