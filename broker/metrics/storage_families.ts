// The metric families of durable storage (spec/storage.md §19), read from the store's counters and
// open logs at scrape time.

import type { LogStore } from "@felix/storage";
import { counter, gauge, processGauge } from "@felix/service";
import type { Aggregator, Family } from "@felix/service";

export function storageFamilies(store: LogStore): Family[] {
  const { counters } = store;
  const sum = (of: (log: LogStore["logs"][number]) => number) => () =>
    store.logs.reduce((total, log) => total + of(log), 0);
  return [
    counter(
      "felix_storage_append_records_total",
      "Records appended",
      () => counters.appendedRecords,
    ),
    counter(
      "felix_storage_append_bytes_total",
      "Bytes appended, record headers included",
      () => counters.appendedBytes,
    ),
    counter("felix_storage_sync_total", "Completed fsyncs", () => counters.syncs),
    counter(
      "felix_storage_synced_records_total",
      "Records covered by fsyncs",
      () => counters.syncedRecords,
    ),
    counter(
      "felix_storage_sync_failures_total",
      "Failed fsyncs; each takes its log offline",
      () => counters.syncFailures,
    ),
    counter(
      "felix_storage_full_total",
      "Writes refused because the disk is full",
      () => counters.fullWrites,
    ),
    counter(
      "felix_storage_segment_roll_total",
      "Segment rolls",
      () => counters.segmentRolls,
    ),
    counter(
      "felix_storage_segment_roll_failed_total",
      "Failed segment rolls",
      () => counters.segmentRollFailures,
    ),
    counter(
      "felix_storage_index_write_failures_total",
      "Index files that could not be written",
      () => counters.indexWriteFailures,
    ),
    counter("felix_storage_read_records_total", "Records read back", () => counters.readRecords),
    counter("felix_storage_read_bytes_total", "Payload bytes read back", () => counters.readBytes),
    ...upkeepFamilies(store),
    ...spaceFamilies(store),
    erasureFamily(store),
    gauge("felix_storage_logs", "Logs that are open", () => store.logs.length),
    gauge(
      "felix_storage_failed_logs",
      "Open logs that reject writes until a restart",
      () => store.logs.filter((log) => log.failure !== null).length,
    ),
    gauge(
      "felix_storage_damaged_logs",
      "Logs in which corruption was found",
      () => store.damagedLogs,
    ),
    gauge(
      "felix_storage_set_aside_logs",
      "Logs that were replaced from another replica and are kept for an operator",
      () => store.replicas.setAsideLogs,
    ),
    gauge("felix_storage_segment_count", "Segment files of open logs", sum((log) => log.segments)),
    gauge(
      "felix_storage_bytes",
      "Size of the segment files of open logs, in bytes",
      sum((log) => log.bytes),
    ),
    gauge(
      "felix_storage_unsynced_records",
      "Records not known to be fsynced",
      sum((log) => log.tail - log.durable),
    ),
  ];
}

function erasureFamily(store: LogStore): Family {
  const { name, get } = gauge(
    "felix_storage_erase_overdue_seconds",
    "Time since removed data that is still on the disk should have been erased",
    () => (store.lateErasure?.overdueMs ?? 0) / 1000,
  );
  // The library that merges the workers' pages knows "max". Our exported type cannot gain it.
  return { name, get: () => ({ ...get(), aggregator: "max" as Aggregator }) };
}

/** Disk space gauges; omitted if space cannot be measured, so that the disk does not look full. */
function spaceFamilies({ reserve }: LogStore): Family[] {
  const first = reserve.status;
  if (first === null) return [];
  const status = () => reserve.status ?? first;
  return [
    processGauge("felix_storage_disk_bytes", "Size of the data volume", () => status().bytes),
    processGauge(
      "felix_storage_disk_free_bytes",
      "Free space of the data volume",
      () => status().freeBytes,
    ),
    processGauge(
      "felix_storage_disk_reserve_bytes",
      "Free space below which new data is refused",
      () => status().reserveBytes,
    ),
  ];
}

function upkeepFamilies({ counters }: LogStore): Family[] {
  return [
    counter(
      "felix_storage_retention_segments_deleted_total",
      "Segments that retention removed",
      () => counters.retentionSegmentsDeleted,
    ),
    counter(
      "felix_storage_retention_bytes_reclaimed_total",
      "Bytes that retention freed",
      () => counters.retentionBytesReclaimed,
    ),
    counter(
      "felix_storage_retention_failures_total",
      "Retention passes that failed",
      () => counters.retentionFailures,
    ),
    counter(
      "felix_storage_recovery_truncated_bytes",
      "Bytes of incomplete writes truncated during recovery",
      () => counters.recoveryTruncatedBytes,
    ),
    counter(
      "felix_storage_recovery_abandoned_rolls_total",
      "Unfinished segments removed",
      () => counters.recoveryAbandonedRolls,
    ),
    counter(
      "felix_storage_recovery_index_rebuilds_total",
      "Index files rebuilt",
      () => counters.recoveryIndexRebuilds,
    ),
    counter(
      "felix_storage_producer_state_rebuilt_total",
      "Logs whose producer state was rebuilt from sealed segments",
      () => counters.producerStateRebuilds,
    ),
    counter(
      "felix_storage_producer_write_failures_total",
      "Producer state files that could not be written",
      () => counters.producerWriteFailures,
    ),
  ];
}
