// Why a shard of a stream mirror stops, and what the operator can do (spec/mirror.md §4). Rule 5: a
// shard stops instead of guessing, and leaves the target as it is.

import { FelixError } from "@felix/client";

/** Why a shard has stopped: a stable reason, and a message that says what to do. */
export interface Stop {
  readonly reason: string;
  readonly message: string;
}

/** A shard cannot be copied any further. */
export class MirrorStoppedError extends FelixError {
  override readonly name = "MirrorStoppedError";
  readonly stop: Stop;

  constructor(reason: string, message: string) {
    super("mirror_stopped", { message, operation: "mirror", detail: { reason } });
    this.stop = { reason, message };
  }
}

/** The codes of refusals that no retry cures. */
const DEFINITE = ["forbidden", "invalid_argument", "invalid_request", "unsupported"];

/** Whether repeating the request cannot help. Rule 7: everything else is retried. */
export function isDefinite({ code, retryable }: FelixError): boolean {
  return DEFINITE.includes(code) || (code === "limit_exceeded" && !retryable);
}

/** What was removed from the source before it was copied. */
export function gapText(from: number, oldest: number): string {
  return `the source has removed the offsets ${from} to ${oldest - 1}, which were not copied`;
}

/** Why it is unknown which records a target has had. */
export const POSITION_LOST_TEXT = "the target has no record left, and has removed offsets after " +
  "the saved position, which may have held copies";

/** The error for each reason. */
export const STOPS = {
  gap: (from: number, oldest: number) =>
    new MirrorStoppedError(
      "gap",
      `${gapText(from, oldest)}; to continue without them, pass --skip-gaps`,
    ),
  sourceChanged: () =>
    new MirrorStoppedError(
      "source_changed",
      "the source is not the log that was copied: it is in another cluster, was recreated or " +
        "restored, or has lost records. The target is unchanged; check --source, or copy into a " +
        "new stream",
    ),
  targetWritten: (offset: number) =>
    new MirrorStoppedError(
      "target_written",
      `the target's record ${offset} was not written by this mirror; promote the mirror, or copy ` +
        "into a new stream",
    ),
  targetInUse: (name: string) =>
    new MirrorStoppedError(
      "target_written",
      `the target ${name} has records of its own, so nothing was copied; check that --source and ` +
        "the target's cluster are not swapped, or copy into a new stream with --as",
    ),
  targetRecreated: () =>
    new MirrorStoppedError(
      "target_recreated",
      "the target was recreated or restored; run the mirror again to copy into it",
    ),
  positionLost: () =>
    new MirrorStoppedError(
      "position_lost",
      `${POSITION_LOST_TEXT}; to continue from that position, which may copy records again, ` +
        "pass --skip-gaps",
    ),
  job: (offset: number) =>
    new MirrorStoppedError(
      "job",
      `the source's record ${offset} is a job or has a delay, and queues cannot be mirrored; ` +
        "copy this stream with `felix backup`",
    ),
  otherKey: (offset: number) =>
    new MirrorStoppedError(
      "other_key",
      `the source's record ${offset} was not routed by the key that --route-by names; copy into ` +
        "a new stream with another --route-by, or with the source's shard count",
    ),
  refused: (what: string, { code, message }: FelixError) =>
    new MirrorStoppedError(
      code,
      `${what}: ${message}; remove the cause, and run the mirror again`,
    ),
} as const;
