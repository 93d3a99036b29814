// The outcomes of a publish that say the same every time, and what a publisher is told of a failed
// log. They are shared and frozen: a refusal under load costs no memory.

import { CommitUnknownError } from "../committer.ts";
import type { CommitFailure } from "../committer.ts";
import type { PublishOutcome } from "./publish_job.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

/** There was no room, or not in time. */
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
/** Too few copies of the shard answer: it is not written at all. */
const STALLED: PublishOutcome = Object.freeze({ kind: "refused", code: "stalled" });
/** The shard is still moving to another broker: nothing was written. */
export const MOVING: PublishOutcome = Object.freeze({ kind: "refused", code: "moving" });
/** An unacked publish was dropped. */
export const SHED: PublishOutcome = Object.freeze({ kind: "shed" });
/** It may be appended, or may yet be. */
export const UNKNOWN: PublishOutcome = Object.freeze({ kind: "unknown", code: "unacknowledged" });
/** The append threw before it took a sequence. */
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

/** What every publish to a shard gets now; `null`: it takes them. */
export function refusalBy({ stream, active, log }: StreamShard): PublishOutcome | null {
  if (!active) return stream.active ? NOT_SERVED : NOT_FOUND;
  if (!log?.isStalled) return null;
  return log.areReplicasFull ? DISK_FULL : STALLED;
}

/** What a publisher is told: the code. The message names files and is for the operator. */
export function refused(failure: CommitFailure): PublishOutcome {
  if (failure instanceof CommitUnknownError) return { kind: "unknown", code: failure.code };
  const { code } = failure;
  if (code === "full") return DISK_FULL;
  // A failed flush leaves it open whether the records are there; everything else wrote nothing.
  const unsure = code === "sync_failed";
  const message = unsure
    ? "the log failed; whether the records were stored is known after a restart"
    : `the log rejected the records: ${code}`;
  return { kind: "failed", code: "storage", message, unsure };
}
