// The entry point of the storage package.

export type { IncomingLog } from "./backup/incoming_log.ts";
export type { LogSnapshot } from "./backup/log_snapshot.ts";
export type { Disk, DiskFile, DiskLock } from "./disk/disk.ts";
export type { DiskReserve, ReserveSettings, ReserveStatus } from "./disk_reserve.ts";
export { RealDisk } from "./disk/real_disk.ts";
export { CRASH_SHAPES, SimulatedCrash, SimulatedDisk } from "./disk/simulated_disk.ts";
export type { CrashShape, DiskOperation, Fault } from "./disk/simulated_disk.ts";
export { readWhole } from "./disk/whole_file.ts";
export { decodeCommitEvent, encodeCommitBody } from "./format/commit_body.ts";
export { crc32 } from "./format/crc32.ts";
export type { Epoch } from "./format/epochs.ts";
export { decodeExtension, encodeExtensions, MAX_PUBLISHER_BYTES } from "./format/extension.ts";
export { getU64, setU64 } from "./format/integers.ts";
export {
  anonymousTag,
  BODY_HEADROOM_BYTES,
  bodyOf,
  EXTENDED_VERSION,
  holdsEvent,
  RecordKind,
} from "./format/record.ts";
export type { BatchTag, LogRecord, NewRecord } from "./format/record.ts";
export { type RecordColumns, RecordRun } from "./format/record_run.ts";
export { shardDirectoryName, shardLabel } from "./format/shard_directory.ts";
export type { ShardKey } from "./format/shard_directory.ts";
export { encodeTrimBody } from "./format/trim_body.ts";
export type { Trim } from "./log/metadata/landmarks.ts";
export { EncodeBuffer } from "./log/encode_buffer.ts";
export type { BodyShape } from "./log/log_bodies.ts";
export type { LogPage, ReadLimits } from "./log/log_read.ts";
export { OpenSegments } from "./log/open_segments.ts";
export type { RetentionGuard, RetentionLeader, RetentionPolicy } from "./log/retention.ts";
export { writeFileSynced } from "./log/segment.ts";
export { SegmentLog } from "./log/segment_log.ts";
export type { StagedAppend } from "./log/segment_log.ts";
export { DEFAULT_LOG_SETTINGS } from "./log/settings.ts";
export type { FsyncMode, LogSettings } from "./log/settings.ts";
export { StorageCounters } from "./log/storage_counters.ts";
export { decodeUtf8 } from "./format/utf8.ts";
export { decodeChange } from "./projections/cache/cache_change.ts";
export { CacheEntry } from "./projections/cache/cache_entry.ts";
export { HeldValues, MAX_SLAB_VALUE_BYTES } from "./projections/cache/held_values.ts";
export { keyHash } from "./projections/cache/key_bytes.ts";
export type { KeyRange } from "./projections/cache/key_bytes.ts";
export { KeyTable } from "./projections/cache/key_table.ts";
export { CacheLog } from "./projections/cache/cache_log.ts";
export type { CacheEnvironment, VersionedValue } from "./projections/cache/cache_log.ts";
export type {
  CacheChange,
  CacheWatch,
  KeyFilter,
  WatchResult,
  WatchStart,
} from "./projections/cache/cache_watchers.ts";
export type { CacheCondition, WriteResult } from "./projections/cache/cache_writes.ts";
export { CommitState } from "./projections/commit_state.ts";
export type { StateValue } from "./projections/commit_state.ts";
export { CounterLog } from "./projections/counter_log.ts";
export type { CounterState } from "./projections/counter_log.ts";
export type { KeyMemory } from "./projections/key_memory.ts";
export { localCommitter } from "./projections/ordered_writes.ts";
export type { LogCommitter } from "./projections/ordered_writes.ts";
export { Throttle } from "./projections/throttle.ts";
export type { CacheLimit } from "./projections/cache/evictor.ts";
export { ValueMemory } from "./projections/cache/value_memory.ts";
export { packSequence } from "./producers/record_sequence.ts";
export { ProducerTable } from "./producers/producer_table.ts";
export {
  CorruptionError,
  OffsetMismatchError,
  StorageError,
  TrimmedError,
} from "./storage_error.ts";
export { LogStore } from "./store.ts";
export type { LogKind } from "./store.ts";
export type { ShardLayout } from "./stored_layout.ts";
