// Ships and commits whole batches. If a part of a batch were committed, the next leader would have
// to keep that part. A read therefore ends with a batch, and a batch that is too large for one read
// counts towards the high watermark only once a follower has all of it.

import { RecordKind, RecordRun } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";
import { missingAfter } from "../core/mod.ts";

/** Maximum records in one batch, so that it fits an inter-broker frame (spec/replication.md §2). */
export const MAX_RECORDS = 65_536;
const MAX_BYTES = 32 * 1024 * 1024;

/** Reads about `maxBytes` of [from, until), extended to the end of a batch. */
export async function readWholeBatches(
  log: SegmentLog,
  from: number,
  maxBytes: number,
  until: number,
): ReturnType<SegmentLog["readRun"]> {
  const page = await log.readRun(from, { maxBytes, until });
  const limit = Math.min(until, from + MAX_RECORDS);
  const runs = [page.records];
  let { next, records: { size } } = page;
  let end = next + missingAfter(page.records);
  while (next < Math.min(end, limit, log.tail)) {
    const more = await log.readRun(next, { until: Math.min(end, limit) });
    size += more.records.size;
    if (more.next === next || size > MAX_BYTES) break;
    runs.push(more.records);
    next = more.next;
    // After a batch that stayed incomplete, this read may have ended inside another.
    end = Math.max(end, next + missingAfter(more.records));
  }
  return { records: RecordRun.join(runs), next };
}

/**
 * The last offset in `records` at which a batch is known to end; 0 if there is none. The records
 * begin at `first`, in a leader's log that ends at `tail`.
 */
export function wholeUntil(first: number, records: RecordRun, tail: number): number {
  const { kinds, length } = records;
  if (kinds === null || first + length >= tail) return first + length;
  const last = kinds.findLastIndex((kind) => kind !== RecordKind.batchContinuation);
  if (last < 0) return 0;
  return first + (missingAfter(records) > 0 ? last : length);
}
