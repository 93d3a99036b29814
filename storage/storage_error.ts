// Storage errors, with stable codes. A failed operation either had no effect or reports that its
// outcome is unknown (spec/storage.md §6, §8.3).

/** Stable code of a storage failure. */
export type StorageCode =
  | "io"
  | "full"
  | "key_memory"
  | "busy"
  | "sync_failed"
  | "corruption"
  | "newer_release"
  | "trimmed"
  | "below_commit"
  | "stale_generation"
  | "outside_log"
  | "closed"
  | "invalid_range"
  | "invalid_config"
  | "too_large"
  | "offset_mismatch"
  | "locked";

/** Kinds of format error in a segment file (spec/storage.md §3.1, §3.2). */
export type FormatKind =
  | "Truncated"
  | "SegmentMagic"
  | "SegmentVersion"
  | "SegmentFlags"
  | "SegmentHeaderChecksum"
  | "RecordHeaderChecksum"
  | "RecordFlags"
  | "RecordTooLarge"
  | "RecordChecksum"
  | "OffsetOutOfOrder";

/** A storage failure. `code` is stable; the message is human-readable. */
export class StorageError extends Error {
  override readonly name: string = "StorageError";

  constructor(readonly code: StorageCode, message: string, options?: ErrorOptions) {
    super(message, options);
  }
}

/** Invalid data was found in a log's files. Nothing was changed. */
export class CorruptionError extends StorageError {
  override readonly name = "CorruptionError";

  /** `position` is the byte position of the first bad structure in segment `segment`'s file. */
  constructor(
    readonly kind: FormatKind,
    readonly label: string,
    readonly segment: number,
    readonly position: number,
    detail = "",
  ) {
    const where = `${label}: segment ${segment}, byte ${position}`;
    super("corruption", `${where}: ${kind}${detail === "" ? "" : ` (${detail})`}`);
  }
}

/** The error for intact data in a format that this release does not know. Nothing was changed. */
export function newerRelease(what: string): StorageError {
  return new StorageError("newer_release", `${what} was written by a newer release; run that one`);
}

/** The error for a record whose checksum holds, but whose body has this `fault`. */
export function invalidRecord(where: string, kind: string, fault: string): StorageError {
  if (fault === "unknown_version") return newerRelease(where);
  return new StorageError("corruption", `${where} is not a valid ${kind}: ${fault}`);
}

/** Whether `error` concerns one log's contents, so that opening the log again cannot help. */
export function isUnreadable(error: unknown): boolean {
  if (!(error instanceof StorageError)) return false;
  return error.code === "corruption" || error.code === "newer_release";
}

/** The record asked for has been removed by retention, compaction or a purge. */
export class TrimmedError extends StorageError {
  override readonly name = "TrimmedError";

  /** `oldest` is the first offset that the log still holds. */
  constructor(label: string, readonly requested: number, readonly oldest: number) {
    super(
      "trimmed",
      `${label}: offset ${requested} is no longer retained; the oldest is ${oldest}`,
    );
  }
}

/** A conditional append found the log's tail at an unexpected offset; nothing was written. */
export class OffsetMismatchError extends StorageError {
  override readonly name = "OffsetMismatchError";

  constructor(label: string, readonly expected: number, readonly tail: number) {
    super("offset_mismatch", `${label}: expected tail ${expected}, found ${tail}`);
  }
}
