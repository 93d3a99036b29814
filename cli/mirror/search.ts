// Finds records and positions in a shard. A position of the source is translated by a binary
// search of the copies' origin headers, so no table of offsets is kept (spec/mirror.md §5).

import type { StreamRecord } from "@felix/wire";
import { hasCode, type Place, type ShardLog } from "./cluster.ts";
import { originOf } from "./origin.ts";

/** The first record from `at` on; `none` if the log has none, `removed` if `at` is too old. */
export async function recordAt(
  log: ShardLog,
  at: Place,
): Promise<StreamRecord | "none" | "removed"> {
  try {
    return (await log.read(at, { maxRecords: 1, maxBytes: 1 })).records[0] ?? "none";
  } catch (error) {
    if (hasCode(error, "cursor_too_old")) return "removed";
    throw error;
  }
}

/** Fails as a read does unless the log still leads to `at`. Reads no record. */
export async function checkPlace(log: ShardLog, at: Place): Promise<void> {
  try {
    await log.read(at, { maxRecords: 1, maxBytes: 1, end: at.next });
  } catch (error) {
    if (!hasCode(error, "cursor_too_old")) throw error;
  }
}

/**
 * Where a reader of the target continues if, at the Unix time `atMs`, it would have read the source
 * from `offset` on. A later record may have a lower offset, if a failover has lost records.
 */
export async function translate(
  target: ShardLog,
  offset: number,
  atMs = Infinity,
): Promise<number> {
  let low = await target.oldest();
  const { next: end, logId } = await target.tail();
  let high = end;
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2);
    const record = await recordAt(target, { next: middle, logId });
    if (record === "removed") low = await target.oldest();
    else if (record === "none" || !isCopyBefore(record, offset, atMs)) high = middle;
    else low = Number(record.offset) + 1;
  }
  return low;
}

/** A record that is no copy was written after all copies, as after a promotion. */
function isCopyBefore(record: StreamRecord, offset: number, atMs: number): boolean {
  const origin = originOf(record);
  return origin !== null && origin.offset < offset && Math.floor(origin.micros / 1000) <= atMs;
}
