// Reads records for another replica without ending inside a producer's batch, or a batch with one
// id. Otherwise a part of the batch could be committed, and the next leader would have to keep it.

import { RecordRun } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";
import { missingAfter } from "../core/mod.ts";

/** Maximum records in one batch, so that it fits an inter-broker frame (spec/replication.md §2). */
export const MAX_RECORDS = 65_536;
const MAX_BYTES = 32 * 1024 * 1024;

/** Reads about `maxBytes` of [from, until), extended to the end of such a batch. */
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
