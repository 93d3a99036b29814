// Reads records for another replica without ending inside a producer's batch. Otherwise the next
// leader could start its generation after a partial batch, and store that part twice when it is
// resent.

import { RecordKind, RecordRun } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";

/** Maximum records in one batch, so that it fits an inter-broker frame (spec/replication.md §2). */
export const MAX_RECORDS = 65_536;
const MAX_BYTES = 32 * 1024 * 1024;

/** Reads about `maxBytes` of [from, until), extended to the end of a producer's batch. */
export async function readWholeBatches(
  log: SegmentLog,
  from: number,
  maxBytes: number,
  until: number,
): ReturnType<SegmentLog["readRun"]> {
  const page = await log.readRun(from, { maxBytes, until });
  const { kinds, tags } = page.records;
  const last = kinds?.findLastIndex((kind) => kind !== RecordKind.batchContinuation) ?? -1;
  if (kinds?.[last] !== RecordKind.batchStart) return page;
  const end = Math.min(until, from + Math.min(MAX_RECORDS, last + tags.at(-1)!.length));
  const runs = [page.records];
  let { next, records: { size } } = page;
  while (next < Math.min(end, log.tail)) {
    const more = await log.readRun(next, { until: end });
    size += more.records.size;
    if (more.next === next || size > MAX_BYTES) break;
    runs.push(more.records);
    next = more.next;
  }
  return { records: RecordRun.join(runs), next };
}
