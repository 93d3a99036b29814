// Raft errors with stable codes. An error never claims that a write failed if it may have been
// committed; `no_quorum` means that the outcome is unknown (spec/raft.md §8).

/** Stable code of a failure. */
export type RaftCode =
  /** Data on disk or from a peer is malformed. */
  | "corrupt"
  /** A safety invariant would be violated, as by overwriting a committed entry. It is fatal. */
  | "log_matching"
  /** The data directory belongs to another member or group. */
  | "wrong_directory"
  /** Fsynced records are missing; wipe the volume and let the member rejoin. */
  | "lost_records"
  /** The state holds commands of a newer build than this one. */
  | "unsupported"
  /** A command exceeds the size limit. */
  | "too_large"
  /** Not every member supports the command yet. */
  | "upgrade_in_progress"
  /** No majority answered in time. A write may have been applied, or may be yet. */
  | "no_quorum"
  /** The client session expired, so the write may or may not have been applied. */
  | "expired"
  /** A setting is missing or invalid. */
  | "invalid_config"
  /** A number is outside its valid range, for example above 2^53. */
  | "out_of_range"
  /** The journal accepts no more writes; the process must restart. */
  | "journal_failed";

/** A failure of the group or of one member; `code` is stable, the message is human-readable. */
export class RaftError extends Error {
  override readonly name = "RaftError";

  constructor(readonly code: RaftCode, message: string, options?: ErrorOptions) {
    super(message, options);
  }
}

/**
 * Stops the member unless `held`. `rule` starts with the invariant's number in spec/raft.md §17.6.
 * Only for conditions that no input from a peer or a disk can break.
 */
export function invariant(held: boolean, rule: string): asserts held {
  if (!held) throw new RaftError("log_matching", `invariant ${rule}`);
}
