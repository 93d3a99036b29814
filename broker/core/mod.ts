// The broker core: streams, their publish pipeline and subscribers, and caches. It knows plain
// types and the log only: no wire message, no transport, no clock, timer, randomness or file.

export { CacheRegistry } from "./cache_registry.ts";
export type { Cache, CacheDefinition, CacheOnLogs, LedCache, LedLog } from "./cache_registry.ts";
export { CacheMemory, CacheStore, ENTRY_OVERHEAD_BYTES } from "./cache_store.ts";
export { CopiedCache, CopiedCounters } from "./copied_cache.ts";
export type { CopiedLead, ServedCache, ServedCounters } from "./copied_cache.ts";
export { CacheLimitError, CoreError } from "./core_error.ts";
export type { CoreErrorCode } from "./core_error.ts";
export type { Group } from "./groups/group.ts";
export type { GroupRecord, GroupStart, GroupView } from "./groups/group_types.ts";
export { groupCounters } from "./groups/group_environment.ts";
export type { GroupCounters, GroupEnvironment, GroupSettings } from "./groups/group_environment.ts";
export { isGroupName } from "./groups/journal_format.ts";
export { GroupJournal } from "./groups/group_journal.ts";
export { GroupRefused } from "./groups/group_refused.ts";
export { ShardGroups } from "./groups/shard_groups.ts";
export { HEADROOM_BYTES } from "./envelope.ts";
export type { Delivery, EncodeStats, Envelope, FrameEncoder, FrameShape } from "./envelope.ts";
export type { RecordOrigin } from "./event_of.ts";
export { FairQueue, QUANTUM } from "./fair_queue.ts";
export type { Lane, QueuedJob, TenantQueue } from "./fair_queue.ts";
export type { ProducerStamp } from "./idempotent_publish.ts";
export type { SequenceRefusal } from "./batch_verdict.ts";
export { NotReadyError, UnkeptError } from "./keeper.ts";
export type { Keeper, KeepFailure, SharedKeeper } from "./keeper.ts";
export { MAX_APPEND_JOBS, OVERFLOW_TENANT, PublishCounters } from "./publish_counters.ts";
export type { QueueFullRow } from "./publish_counters.ts";
export type {
  ConnectionBudget,
  PipelineSettings,
  PublishJob,
  PublishOutcome,
} from "./publish_job.ts";
export { PublishPipeline } from "./publish_pipeline.ts";
export type { Submitted } from "./publish_pipeline.ts";
export type { LogCondition } from "./publish_condition.ts";
export { publisherBytes } from "./queued_publish.ts";
export { MAX_PAGE_BYTES, offsetForTime, readPage } from "./read_page.ts";
export type { PageRequest, PageResult, ReadRecord } from "./read_page.ts";
export {
  bodyBytes,
  hasRecordOver,
  NO_BLOCK,
  RECORD_PREFIX_BYTES,
  recordBatchOf,
  recordsAt,
  skipRecords,
} from "./record_batch.ts";
export type { RecordBatch } from "./record_batch.ts";
export { MAX_SHARDS } from "./scope.ts";
export { noDeliveries, StreamRegistry } from "./stream_registry.ts";
export type { StreamDefinition } from "./stream_definition.ts";
export type { Stream, StreamRegistryOptions } from "./stream_registry.ts";
export type { StreamShard, SubscribeResult, SubscribeStart } from "./stream_shard.ts";
export { DEFAULT_SUBSCRIBER_BYTES } from "./subscriber.ts";
export type { DeliveryCounters, QueuePolicy, Subscriber, SubscriberOptions } from "./subscriber.ts";
export type { JournalLeader, JournalLogName } from "./groups/group_journal.ts";
export { invariant } from "./core_error.ts";
export type { NewJob } from "./jobs/add_jobs.ts";
export { type JobEnvironment, jobEnvironment } from "./jobs/job_environment.ts";
export { type JobBody, NEVER_MS, type TickRule } from "./jobs/job_format.ts";
export type { JobReference, JobView } from "./jobs/job_queries.ts";
export { kindIn, stampIn, StampKind, withoutStamp } from "./jobs/job_stamp.ts";
export { checkpointIn, firstJobIn, floorIn } from "./jobs/retention_floor.ts";
export { GroupCensus } from "./quotas/group_census.ts";
export { RateTable } from "./quotas/rate_table.ts";
export { Tally } from "./quotas/tally.ts";
export { Smallest } from "./smallest.ts";
export { DISK_FULL_MESSAGE } from "./publish_outcomes.ts";
