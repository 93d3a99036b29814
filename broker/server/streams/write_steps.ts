// What every protocol does with a write of records (spec/semantics.md §3, §10.1): charge it to the
// quotas, submit it to the publish pipeline, and count it. Rule: the same records cost the same,
// whether they are published, added as jobs or produced by a Kafka client.

import type { Grants } from "../../auth/grants.ts";
import { RECORD_PREFIX_BYTES } from "../../core/mod.ts";
import type { PublishJob, RecordBatch, StreamShard, Submitted } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import type { Refusal } from "../refusal.ts";

/** The bytes of a batch's payloads, keys and headers, without the length in front of each. */
export function quotaBytes({ count, payloadBytes, blocks }: RecordBatch): number {
  return payloadBytes + (blocks ? blocks.length - RECORD_PREFIX_BYTES * count : 0);
}

/**
 * Charges a write to the quotas of its principal and tenant, or refuses it. The stored bytes are
 * charged only if this broker writes `shard` to its disk.
 */
export function chargeWrite(
  { quotas }: BrokerContext,
  grants: Grants,
  { served, log }: StreamShard,
  records: number,
  bytes: number,
  isAcked = true,
): Refusal | null {
  return quotas?.of(grants)?.write(records, bytes, served && log !== null, isAcked) ?? null;
}

/** Submits a write that is not part of a read of publish frames, and runs the pipeline. */
export function submitWrite(context: BrokerContext, job: PublishJob): Submitted {
  const submitted = context.pipeline.submit(job, context.nowMs());
  context.pump();
  context.pipeline.ownPending();
  return submitted;
}

/** Counts a committed write request that was received at `startedMs`. */
export function countWrite(
  { metrics: { publish, tenants }, nowMs }: BrokerContext,
  tenant: string,
  records: number,
  payloadBytes: number,
  startedMs: number,
): void {
  publish.result("ok", payloadBytes);
  publish.latency(nowMs() - startedMs);
  const row = tenants.row(tenant);
  row.publishedMessages += records;
  row.publishedBytes += payloadBytes;
}
