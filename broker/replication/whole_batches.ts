// Records on their way to another copy. Rule: they do not end within a producer's batch. The next
// leader would begin its generation behind the part, and store that twice when it is sent again.

import { RecordKind, RecordRun } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";

/** What is sure to fit a frame between brokers (spec/replication.md §2). */
export const MAX_RECORDS = 65_536;
const MAX_BYTES = 32 * 1024 * 1024;

/** About `maxBytes` from `from` on and before `until`, and the rest of a batch that they begin. */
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
