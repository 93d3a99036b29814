// Checks and appends the batch of an idempotent producer, in one event-loop turn (spec/semantics.md
// §5.1). Rules: a duplicate is answered only when the original is committed (B13); the producer
// table is updated only by the append, so a failed append changes nothing.

import type { BatchTag } from "@felix/storage";
import { markedRecords } from "../stream/stored_records.ts";
import type { BatchPart } from "../stream/stored_records.ts";
import { answerWhenCommitted } from "./sequence_check.ts";
import type { BatchDone } from "./sequence_check.ts";
import { blocksFrom, RECORD_PREFIX_BYTES, recordsAt, skipRecords } from "../stream/record_batch.ts";
import type { RecordBatch } from "../stream/record_batch.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

/** The producer and sequence number of a batch. */
export interface ProducerStamp {
  /** The producer's id, a u64. */
  readonly producerId: bigint;
  /** The batch's u64 sequence number, counted from 0 per producer and shard. */
  readonly sequence: bigint;
  /** Set for a Kafka producer, whose `sequence` counts records: see `admitRecords`. */
  readonly kafka?: { readonly mayResume: boolean };
}

/**
 * Appends a non-empty batch if its producer's sequence number is the next one. Requires
 * `mayAppend()`. Returns `null` if the next append may start at once, otherwise a promise that
 * resolves when it may, and never rejects.
 */
export function publishOnce(
  shard: StreamShard,
  batch: RecordBatch,
  stamp: ProducerStamp,
  done: BatchDone,
): Promise<void> | null {
  const { log, producers } = shard;
  const durable = log !== null;
  const tail = log?.tail ?? shard.tail;
  const admission = stamp.kafka
    ? producers.admitRecords(tagOf(stamp, batch), tail, stamp.kafka.mayResume)
    : producers.admit({ ...stamp, payloads: recordsAt(batch.body, 0, batch.count) }, tail);
  const { kind } = admission;
  switch (kind) {
    case "append":
      return append(shard, batch, { tag: tagOf(stamp, batch), held: 0 }, done);
    case "resume":
      return append(shard, batch, { tag: tagOf(stamp, batch), held: admission.held }, done);
    case "duplicate": {
      const { first, length } = admission;
      answerWhenCommitted(
        shard.log,
        first + length,
        { kind: "written", offset: first, durable },
        done,
      );
      return null;
    }
    case "sequence_reused": {
      const { first, held } = admission;
      const refusal = { kind: "sequence_refused", reason: kind, offset: first, durable } as const;
      answerWhenCommitted(shard.log, first + held, refusal, done);
      return null;
    }
    case "sequence_gap": {
      const { expected } = admission;
      answerWhenCommitted(log, 0, { kind: "sequence_refused", reason: kind, expected }, done);
      return null;
    }
    default:
      answerWhenCommitted(log, 0, { kind: "sequence_refused", reason: kind }, done);
      return null;
  }
}

function tagOf({ producerId, sequence }: ProducerStamp, batch: RecordBatch): BatchTag {
  return { producerId, sequence, length: batch.count };
}

function append(
  shard: StreamShard,
  batch: RecordBatch,
  part: BatchPart,
  done: BatchDone,
): Promise<void> | null {
  const rest = withoutFirst(batch, part.held);
  if (shard.log !== null) {
    const offset = shard.log.tail - part.held;
    return shard.stage([rest], (failure) => {
      done({ kind: "written", offset, durable: true }, failure);
    }, part);
  }
  const offset = shard.tail;
  try {
    shard.append([rest]);
  } finally {
    // If the tail advanced, the records exist even if the append then threw, so record them in the
    // producer table.
    if (shard.tail !== offset) {
      const records = markedRecords(recordsAt(rest.body, 0, rest.count), part);
      records.forEach((record, at) => shard.producers.observe(offset + at, record));
    }
  }
  done({ kind: "written", offset, durable: false }, null);
  return null;
}

/** Returns `batch` without its first `records` records. */
function withoutFirst(batch: RecordBatch, records: number): RecordBatch {
  if (records === 0) return batch;
  const body = batch.body.subarray(skipRecords(batch.body, 0, records));
  const count = batch.count - records;
  const payloadBytes = body.length - RECORD_PREFIX_BYTES * count;
  const { blocks = null, publisher = null } = batch;
  return { body, count, payloadBytes, blocks: blocksFrom(blocks, records, count), publisher };
}
