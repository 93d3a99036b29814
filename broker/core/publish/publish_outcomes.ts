// The constant outcomes of a publish, and the outcome of a failed log. They are shared and frozen,
// so that a refusal under load allocates nothing.

import { CommitUnknownError } from "../committer.ts";
import type { CommitFailure } from "../committer.ts";
import type { PublishOutcome } from "./publish_job.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

/** Capacity was unavailable, or the wait for it timed out. */
export const OVERLOADED: PublishOutcome = Object.freeze({
  kind: "refused",
  code: "overloaded",
  reason: "publish_queue_full",
  retryAfterMs: 10,
});
/** The stream has been removed. */
const NOT_FOUND: PublishOutcome = Object.freeze({ kind: "refused", code: "not_found" });
/** Another broker serves the shard. */
const NOT_SERVED: PublishOutcome = Object.freeze({ kind: "refused", code: "not_served" });
/** Too few replicas of the shard respond; nothing was written. */
export const STALLED: PublishOutcome = Object.freeze({ kind: "refused", code: "stalled" });
/** The shard is still moving to another broker: nothing was written. */
export const MOVING: PublishOutcome = Object.freeze({ kind: "refused", code: "moving" });
/** A fire-and-forget publish was dropped for lack of capacity. */
export const SHED: PublishOutcome = Object.freeze({ kind: "shed" });
/** The outcome is unknown: the records may have been appended, or may be later. */
export const UNKNOWN: PublishOutcome = Object.freeze({ kind: "unknown", code: "unacknowledged" });
/** The append threw before any offset was assigned. */
export const APPEND_FAILED: PublishOutcome = Object.freeze({
  kind: "failed",
  code: "internal",
  message: "the append failed",
});

/** The error message for a write that was refused because the disk is full. */
export const DISK_FULL_MESSAGE: string =
  "the broker's disk is full and nothing was written; retry when an operator has freed space";
const DISK_FULL: PublishOutcome = Object.freeze({
  kind: "failed",
  code: "storage",
  message: DISK_FULL_MESSAGE,
  unsure: false,
  reason: "disk_full",
});

/** The refusal that any publish to this shard would get now; `null` if it accepts publishes. */
export function refusalBy({ stream, active, log }: StreamShard): PublishOutcome | null {
  if (!active) return stream.active ? NOT_SERVED : NOT_FOUND;
  if (!log?.isStalled) return null;
  return log.areReplicasFull ? DISK_FULL : STALLED;
}

/** The outcome of a failed commit. It omits the error's message, which names files. */
export function refused(failure: CommitFailure): PublishOutcome {
  if (failure instanceof CommitUnknownError) return { kind: "unknown", code: failure.code };
  const { code } = failure;
  if (code === "full") return DISK_FULL;
  // After a failed fsync the records may be stored; every other error wrote nothing.
  const unsure = code === "sync_failed";
  const message = unsure
    ? "the log failed; whether the records were stored is known after a restart"
    : `the log rejected the records: ${code}`;
  return { kind: "failed", code: "storage", message, unsure };
}
