// Decides when a log is worth compacting (spec/storage.md §14.1). Compaction passes through a log
// from its oldest segment, so freeing its garbage costs at most one copy of its live records. The
// garbage that a log may hold therefore bounds both its size and the bytes that are written again.

import type { ReserveStatus } from "../disk_reserve.ts";

/** The garbage that a log may hold, as a share of its live bytes, by the state of the disk. */
export const GARBAGE_SHARE = { ample: 1, low: 1 / 4, full: 1 / 32 } as const;

/** The bytes of garbage above which a log with `liveBytes` is compacted; `disk` may be unknown. */
export function allowedGarbageBytes(liveBytes: number, disk: ReserveStatus | null): number {
  if (disk === null) return liveBytes * GARBAGE_SHARE.ample;
  if (disk.isLow) return liveBytes * GARBAGE_SHARE.full;
  const spareBytes = disk.freeBytes - disk.reserveBytes;
  const isShort = spareBytes < Math.max(disk.reserveBytes, liveBytes);
  return liveBytes * (isShort ? GARBAGE_SHARE.low : GARBAGE_SHARE.ample);
}
