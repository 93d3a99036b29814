// Conditional appends (spec/semantics.md §5). Rule: the condition is checked in the same event-loop
// turn as the append, so that no other write can intervene.

import { decodeCommitEvent } from "@felix/storage";
import { answerWhenCommitted } from "./sequence_check.ts";
import type { BatchDone } from "./sequence_check.ts";
import { invariant } from "../core_error.ts";
import { publishOnce } from "./idempotent_publish.ts";
import type { ProducerStamp } from "./idempotent_publish.ts";
import { PublishChecks } from "./publish_checks.ts";
import { RECORD_PREFIX_BYTES, recordBatchOf } from "../stream/record_batch.ts";
import type { RecordBatch } from "../stream/record_batch.ts";
import type { AppendDone } from "../stream/shard_log.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

/**
 * The condition that a write to a durable shard begins at offset `expected`. The write is a batch,
 * an atomic commit (an event with state changes), or a trim, which hides the records below `before`
 * (at most `expected`). For the last two, the batch holds that one record's payload.
 */
export type LogCondition =
  | { readonly kind: "batch"; readonly expected: number }
  | { readonly kind: "commit"; readonly expected: number | null }
  | { readonly kind: "trim"; readonly expected: number | null; readonly before: number };

/** The condition of a publish: a producer's next sequence number, an offset, or other checks. */
export type PublishCondition = ProducerStamp | LogCondition | PublishChecks;

/** The ids of a publish that has no other condition; otherwise `null`. */
export function onlyIdsOf(condition: PublishCondition | null): PublishChecks["once"] {
  return condition instanceof PublishChecks && condition.search === null ? condition.once : null;
}

/** Whether `condition` can be checked now. If not, the shard's `onCapacity` will be called. */
export function mayCheck(shard: StreamShard, condition: PublishCondition): boolean {
  return !(condition instanceof PublishChecks) || condition.catchUp(shard);
}

/**
 * Appends a non-empty batch if `condition` holds. Requires `mayAppend()` and `mayCheck`. Returns
 * `null` if the next append may start at once, otherwise a promise that resolves when it may, and
 * never rejects.
 */
export function publishUnder(
  shard: StreamShard,
  batch: RecordBatch,
  condition: PublishCondition,
  done: BatchDone,
): Promise<void> | null {
  if ("producerId" in condition) return publishOnce(shard, batch, condition, done);
  if (condition instanceof PublishChecks) return condition.publish(shard, batch, done);
  const { log } = shard;
  invariant(log !== null, "B12: a durable stream has a log");
  const { tail } = log;
  if (tail !== (condition.expected ?? tail)) {
    answerWhenCommitted(log, tail, { kind: "offset_refused", tail }, done);
    return null;
  }
  const written: AppendDone = (failure) => {
    done({ kind: "written", offset: tail, durable: true }, failure);
  };
  if (condition.kind === "batch") return shard.stage([batch], written);
  const payload = batch.body.subarray(RECORD_PREFIX_BYTES);
  if (condition.kind === "commit") {
    const event = decodeCommitEvent(payload);
    invariant(typeof event !== "string", "B2: a commit holds its event");
    const seen = { ...recordBatchOf([event]), publisher: batch.publisher ?? null };
    return shard.stage([seen], written, { commit: payload });
  }
  const { trim, commit } = log.landmarks;
  const hidesMore = condition.before > Math.max(log.base, trim?.before ?? 0);
  if (hidesMore && commit < 0) return log.stageTrim(payload, written);
  const reason = commit < 0 ? "hides_nothing" : "has_commits";
  answerWhenCommitted(log, tail, { kind: "trim_refused", reason }, done);
  return null;
}
