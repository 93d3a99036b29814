// Monotonic counters of a store's activity, read by the metrics endpoint (spec/storage.md §19).

import { StorageError } from "../storage_error.ts";

/** Counters of one store. */
export class StorageCounters {
  appendedRecords = 0;
  appendedBytes = 0;
  syncs = 0;
  syncFailures = 0;
  /** Records covered by fsyncs. Divided by `syncs`, it gives the average group commit size. */
  syncedRecords = 0;
  segmentRolls = 0;
  segmentRollFailures = 0;
  indexWriteFailures = 0;
  readRecords = 0;
  readBytes = 0;
  /** Waits that no fsync mode avoids, and that recur: rolls and slow reads. Absent until one. */
  diskWaits?: number;
  retentionSegmentsDeleted = 0;
  retentionBytesReclaimed = 0;
  retentionFailures = 0;
  recoveryTruncatedBytes = 0;
  recoveryAbandonedRolls = 0;
  recoveryIndexRebuilds = 0;
  producerStateRebuilds = 0;
  producerWriteFailures = 0;
  /** Writes that were refused because the disk is full. */
  fullWrites = 0;

  /** Counts a failed write if the cause was a full disk. */
  writeFailed(reason: unknown): void {
    if (reason instanceof StorageError && reason.code === "full") this.fullWrites++;
  }
}
