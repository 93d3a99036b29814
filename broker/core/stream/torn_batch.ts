// Finds a batch that is not stored whole, by its record marks (spec/semantics.md §3.4). Releases up
// to 0.11.0 did not mark a batch with one id, so its stamps are read too. Rule: only a batch's
// first records, with nothing between or after them, count as torn.

import { decodeExtension, RecordKind } from "@felix/storage";
import type { RecordRun, SegmentLog } from "@felix/storage";
import { isUnreadable } from "@felix/storage/internal";
import { type Stamp, stampIn, StampKind } from "../queue/journal/job_stamp.ts";

/** How many records of the last record's batch follow `records`. */
export function missingAfter({ kinds, tags, extensions, length }: RecordRun): number {
  const last = kinds?.findLastIndex((kind) => kind !== RecordKind.batchContinuation) ?? -1;
  if (kinds?.[last] === RecordKind.batchStart) return last + tags.at(-1)!.length - length;
  return publishedStamp(extensions?.at(-1))?.request ?? 0;
}

/**
 * The first offset of the incomplete batch that ends a stream's log; `null` if there is none, or if
 * it begins below `committed`.
 * @throws {StorageError}
 */
export async function tornBatchStart(log: SegmentLog, committed: number): Promise<number | null> {
  const { base, tail, producers } = log;
  // Only the logs of streams track producers.
  if (producers === null) return null;
  const open = producers.openBatch(tail);
  if (open !== null) return open.first >= committed ? open.first : null;
  const oldest = Math.max(base, committed);
  if (tail <= oldest) return null;
  const last = await stampAt(log, tail - 1);
  if (last === null || last.request === 0) return null;
  const start = tail - 1 - last.link;
  if (start < oldest) return null;
  // A resend may have continued the batch after other records, which were acknowledged.
  const first = await stampAt(log, start);
  return first?.request === last.request + last.link ? start : null;
}

/** The stamp of a record that was published with an id. A damaged record has none. */
async function stampAt(log: SegmentLog, offset: number): Promise<Stamp | null> {
  try {
    const { records } = await log.read(offset, { until: offset + 1 });
    return publishedStamp(records[0]?.extension);
  } catch (error) {
    if (isUnreadable(error)) return null;
    throw error;
  }
}

function publishedStamp(extension: Uint8Array | null | undefined): Stamp | null {
  const stamp = extension ? stampIn(decodeExtension(extension).block) : null;
  return stamp?.kind === StampKind.published ? stamp : null;
}
