// Reads keys and priorities from the log into a group's lanes.

import { TrimmedError } from "@felix/storage";
import { keyIn, priorityIn } from "../jobs/job_stamp.ts";
import type { GroupTracker } from "./group_tracker.ts";
import type { GroupShard } from "./group_types.ts";
import type { Lanes } from "./lanes.ts";
import { blockAt, type RecordPage } from "./record_pages.ts";

/** Reads from disk per call, so that a new leader delivers jobs while it scans a long backlog. */
const MAX_READS = 256;

/** Places the next part of what is not placed yet. One call at a time. @throws {StorageError} */
export async function scanLanes(
  { shard, pages }: GroupShard,
  tracker: GroupTracker,
  lanes: Lanes,
): Promise<void> {
  const place = (page: RecordPage, offset: number): void => {
    const state = tracker.stateOf(offset);
    if (state === "finished") return lanes.finished(offset);
    const block = blockAt(page, offset);
    lanes.place(offset, keyIn(block), priorityIn(block), state !== "waiting");
  };
  try {
    for (const offset of [...lanes.unplaced].sort((one, other) => one - other)) {
      if (offset < shard.base) lanes.finished(offset);
      else place(await pages.at(offset), offset);
    }
    const { tail } = shard;
    for (let reads = 0; reads < MAX_READS && lanes.needsScan(tail);) {
      const from = lanes.scanned = tracker.unfinishedFrom(Math.max(lanes.scanned, shard.base));
      if (from >= tail) break;
      let page = pages.at(from);
      if (page instanceof Promise) [page, reads] = [await page, reads + 1];
      lanes.scanned = Math.min(page.first + page.payloads.length, tail);
      for (let offset = from; offset < lanes.scanned; offset++) place(page, offset);
    }
  } catch (error) {
    // Retention was faster; the next call starts at the new base.
    if (!(error instanceof TrimmedError)) throw error;
  }
}
