// Measures the free space of the data directory, and logs when the broker starts and stops refusing
// new data (spec/storage.md §16).

import type { Logger } from "@felix/service";
import type { DiskReserve } from "@felix/storage";

/** Returns the disk check, for a timer to call periodically. */
export function watchDisk(reserve: DiskReserve, log: Logger): () => void {
  let wasLow = false;
  return () => {
    const status = reserve.measure();
    const isLow = status?.isLow ?? false;
    if (isLow === wasLow) return;
    const fields = { free_bytes: status?.freeBytes, reserve_bytes: status?.reserveBytes };
    if (isLow) {
      log.error("the disk is full; new data is refused", {
        ...fields,
        code: "disk_full",
        hint: "lower the retention of a stream, trim or delete one, or enlarge the volume",
      });
    } else log.info("the disk has space again; writes resume", fields);
    wasLow = isLow;
  };
}
