// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthMessage, BackupCatalogMessage, BackupListMessage, BackupOpenMessage,
  BackupOpenedMessage, BackupReadMessage, BrokerStatsInfoMessage, BrokerStatsMessage,
  CounterAddExpiringMessage, CounterDeleteMessage, CounterValueMessage, GroupAckMessage,
  GroupDeadLetterMessage, GroupNackMessage, JobAckMessage, JobHoldMessage, JobParkMessage,
  JobWakeMessage, KafkaEndsInfoMessage, KafkaEndsMessage, KafkaGroupPageMessage,
  KafkaGroupsMessage, PublishBatchMessage, PublishIdempotentMessage, QueueEntry,
  QueueEventsMessage, QueueListMessage, RestoreCommitMessage, RestoreLogMessage,
  RestoreOpenMessage, ShardInspectInfoMessage } from "../8a08cea/wire.ts";
import type { AuthOkMessage, GroupExtendMessage, JobAddedMessage, JobCancelMessage, JobFailure,
  JobFinishedMessage, JobGetMessage, JobOffsetsMessage, JobPromoteMessage, JobPruneMessage,
  JobRemoveMessage, JobReportedMessage, JobRerunMessage, JobRestartMessage, JobSavedMessage,
  JobSendMessage, JobWaitMessage, QueueEventPageMessage, StreamReadMessage,
  StreamRecordsMessage } from "../9c3673e/wire.ts";
import type { CacheConditionResultMessage, CacheDeleteIfMessage, CachePutIfMessage, CommitMessage,
  JobCancelManyMessage, JobSaveMessage, JobSentMessage, JobTimeOutMessage, JobsCancelledMessage,
  PublishIfMessage, QueueDrainedMessage, SubscribeMessage,
  TrimBeforeMessage } from "../f3f60c3/wire.ts";
import type { CacheDeleteMessage, CacheEventMessage, CacheOkMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheWatchLaggedMessage, CommitOkMessage,
  CounterAddMessage, CounterGetMessage, ErrorMessage, EventBatchMessage, EventMessage,
  EventStreamHelloMessage, ExtensionMessage, GroupDeleteMessage, GroupDeletedMessage,
  GroupDiscardMessage, GroupExtendedMessage, GroupPositionMessage, GroupRedriveMessage,
  GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage, OffsetValueMessage, OkMessage,
  ProducerInitMessage, ProducerInitOkMessage, PublishErrorMessage, PublishMessage,
  PublishOkMessage, PublishRefusedMessage, PublishWidthMessage, ShardInspectMessage,
  ShardMovedMessage, ShardOwnersMessage, ShardOwnersViewMessage, StateGetMessage,
  StateValueMessage, StreamDeletedMessage, StreamShardsMessage, SubscriptionLaggedMessage,
  SubscriptionsListInfoMessage, SubscriptionsListMessage, TopologyMessage, TopologyViewMessage,
  TrimOkMessage, UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheKeyPageMessage, CacheKeysMessage, CacheWatchStartedMessage,
  GroupConfigureMessage, GroupConfiguredMessage, GroupDescribeMessage, JobState,
  ScheduleDeleteMessage, SubscribeCursorErrorMessage, SubscribedMessage } from "../baf0b31/wire.ts";
import type { GroupDeadLetterListMessage, GroupDeadLettersMessage, GroupRecord, JobAddMessage,
  JobAddStrictMessage, JobChangedMessage, JobListMessage, JobReportMessage, JobRetryMessage,
  QueueDescribeMessage, QueueDrainMessage, QueueThrottleMessage, ScheduleListMessage,
  SchedulePageMessage, SchedulePromoteMessage, SchedulePutMessage, ScheduleSetMessage,
  ScheduleSetStrictMessage, ScheduleUpsertMessage } from "../ff2336a/wire.ts";
import type { StreamShardsViewMessage, SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type CacheGetMessage = Named<now.CacheGetMessage, { cache: string; key: string;
  log_id?: string; namespace: string; request_id?: bigint; tell_expiry?: boolean;
  tenant_id: string; type: "cache_get"; version_miss?: boolean }>;
export type AcceptsCacheGetMessage = Kept<CacheGetMessage, now.CacheGetMessage>;
export type CacheValueMessage = Named<now.CacheValueMessage, { cache: string; key: string;
  log_id?: string; namespace: string; remaining_ms?: bigint; request_id?: bigint;
  tenant_id: string; type: "cache_value"; value: Uint8Array<ArrayBufferLike> | null;
  version?: bigint }>;
export type AcceptsCacheValueMessage = Kept<CacheValueMessage, now.CacheValueMessage>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { cache: string; from_offset?: bigint;
  key?: string; log_id?: string; namespace: string; prefix?: string; retained: boolean;
  shard?: number; subscription_id?: bigint; tell_expiry?: boolean; tell_progress?: boolean;
  tenant_id: string; type: "cache_watch" }>;
export type AcceptsCacheWatchMessage = Kept<CacheWatchMessage, now.CacheWatchMessage>;
export type CacheTouchMessage = Named<now.CacheTouchMessage, { cache: string; key: string;
  namespace: string; request_id: bigint; tenant_id: string; ttl_ms?: bigint;
  type: "deno.cache_touch" }>;
export type AcceptsCacheTouchMessage = Kept<CacheTouchMessage, now.CacheTouchMessage>;
export type CacheClearMessage = Named<now.CacheClearMessage, { after?: string; cache: string;
  namespace: string; prefix: string; request_id: bigint; shard: number; tenant_id: string;
  type: "deno.cache_clear" }>;
export type AcceptsCacheClearMessage = Kept<CacheClearMessage, now.CacheClearMessage>;
export type CacheClearedMessage = Named<now.CacheClearedMessage, { count: number; next?: string;
  request_id: bigint; type: "deno.cache_cleared" }>;
export type AcceptsCacheClearedMessage = Kept<CacheClearedMessage, now.CacheClearedMessage>;
export type WatchProgressMessage = Named<now.WatchProgressMessage, { offset: bigint;
  type: "deno.watch_progress" }>;
export type AcceptsWatchProgressMessage = Kept<WatchProgressMessage, now.WatchProgressMessage>;
export type CacheStatsMessage = Named<now.CacheStatsMessage, { cache: string; namespace: string;
  request_id: bigint; shard: number; tenant_id: string; type: "deno.cache_stats" }>;
export type AcceptsCacheStatsMessage = Kept<CacheStatsMessage, now.CacheStatsMessage>;
export type CacheUsageMessage = Named<now.CacheUsageMessage, { bytes: bigint; entries: bigint;
  evictions: bigint; hits: bigint; max_bytes?: bigint; misses: bigint; request_id: bigint;
  type: "deno.cache_usage" }>;
export type AcceptsCacheUsageMessage = Kept<CacheUsageMessage, now.CacheUsageMessage>;
export type GroupDelivery = Named<now.GroupDelivery, { ordered?: boolean;
  subjects?: ReadonlyArray<string> }>;
export type AcceptsGroupDelivery = Kept<GroupDelivery, now.GroupDelivery>;
export type BlockingRecord = Named<now.BlockingRecord, { attempts: number; offset: bigint;
  subject?: string }>;
export type AcceptsBlockingRecord = Kept<BlockingRecord, now.BlockingRecord>;
export type GroupPollMessage = Named<now.GroupPollMessage, { consumer?: string; free?: number;
  group: string; joined?: boolean; max_attempts?: number; max_bytes?: number; max_records: number;
  namespace: string; queue?: boolean; rate_max?: number; rate_per_ms?: number; reclaim: boolean;
  renews?: bigint; request_id: bigint; shard: number; stream: string; tell_claim?: boolean;
  tell_jobs?: boolean; tenant_id: string; type: "group_poll"; visibility_ms: bigint;
  wait_ms: bigint; worker?: number }>;
export type AcceptsGroupPollMessage = Kept<GroupPollMessage, now.GroupPollMessage>;
export type GroupJoinMessage = Named<now.GroupJoinMessage, { dry_run?: boolean; group: string;
  namespace: string; request_id: bigint; settings: GroupDelivery; shard: number; stream: string;
  tenant_id: string; type: "deno.group_join" }>;
export type AcceptsGroupJoinMessage = Kept<GroupJoinMessage, now.GroupJoinMessage>;
export type GroupUpdateMessage = Named<now.GroupUpdateMessage, { group: string; namespace: string;
  request_id: bigint; settings: GroupDelivery; shard: number; stream: string; tenant_id: string;
  type: "deno.group_update" }>;
export type AcceptsGroupUpdateMessage = Kept<GroupUpdateMessage, now.GroupUpdateMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { limited?: boolean;
  log_id?: string; ordered?: boolean; origin?: string; records: ReadonlyArray<GroupRecord>;
  renewed_ms?: bigint; request_id: bigint; token?: number; type: "group_records";
  visible_ms?: bigint }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type GroupInfoMessage = Named<now.GroupInfoMessage, { blocked?: number;
  blocking?: ReadonlyArray<BlockingRecord>; claims?: "durable" | "leader"; committed?: bigint;
  dead_letters: bigint; finished?: bigint; in_flight: bigint; owed: bigint; request_id: bigint;
  settings?: GroupDelivery; tail: bigint; type: "group_info" }>;
export type AcceptsGroupInfoMessage = Kept<GroupInfoMessage, now.GroupInfoMessage>;
export type JobEntry = Named<now.JobEntry, { added_ms?: bigint; attempts: number;
  block?: Uint8Array<ArrayBufferLike>; due_ms?: bigint; errors?: ReadonlyArray<JobFailure>;
  finished_ms?: bigint; has_tick_id?: boolean; held_ms?: bigint; id?: string; next?: string;
  nonce?: number; offset?: bigint; origin?: string; parked?: boolean;
  payload?: Uint8Array<ArrayBufferLike>; priority: number; progress?: Uint8Array<ArrayBufferLike>;
  progress_version?: bigint; reason?: string; removed?: boolean;
  result?: Uint8Array<ArrayBufferLike>; result_error?: string; revision?: string;
  started_ms?: bigint; state: JobState; steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>;
  superseded?: boolean; tick_ms?: bigint; truncated?: boolean; wide_priority?: bigint }>;
export type AcceptsJobEntry = Kept<JobEntry, now.JobEntry>;
export type GroupLimits = Named<now.GroupLimits, { attempts?: number; backoff_ms?: number;
  claims?: "durable" | "leader"; concurrency?: number; dead_retention_ms?: bigint; keep?: boolean;
  key_concurrency?: number; key_rate_max?: number; key_rate_per_ms?: number;
  key_slots?: "running" | "started"; max_backoff_ms?: number; paused?: boolean; rate_max?: number;
  rate_per_ms?: number; result_ttl_ms?: number; retention_ms?: bigint }>;
export type AcceptsGroupLimits = Kept<GroupLimits, now.GroupLimits>;
export type JobPageMessage = Named<now.JobPageMessage, { by_priority?: boolean;
  descending?: boolean; jobs: ReadonlyArray<JobEntry>; next?: string; request_id: bigint;
  skipped?: number; type: "deno.job_page"; with_retrying?: boolean }>;
export type AcceptsJobPageMessage = Kept<JobPageMessage, now.JobPageMessage>;
export type QueueConfigureMessage = Named<now.QueueConfigureMessage, { group: string;
  if_unset?: boolean; namespace: string; request_id: bigint; settings: GroupLimits; shard: number;
  stream: string; tenant_id: string; type: "deno.queue_configure" }>;
export type AcceptsQueueConfigureMessage = Kept<QueueConfigureMessage, now.QueueConfigureMessage>;
export type QueueInfoMessage = Named<now.QueueInfoMessage, { active: bigint;
  by_priority?: ReadonlyArray<bigint>; dead: bigint; delayed: bigint; has_dependencies?: boolean;
  has_options?: boolean; parked?: bigint; rate_left_ms?: number; rate_used?: number;
  request_id: bigint; retrying: bigint; revision?: bigint; settings: GroupLimits;
  stores_runs?: boolean; throttled_ms?: number; type: "deno.queue_info"; waiting: bigint }>;
export type AcceptsQueueInfoMessage = Kept<QueueInfoMessage, now.QueueInfoMessage>;
export type UnreadableStream = Named<now.UnreadableStream, { message: string; stream: string }>;
export type AcceptsUnreadableStream = Kept<UnreadableStream, now.UnreadableStream>;
export type QueuePageMessage = Named<now.QueuePageMessage, { leaders: ReadonlyArray<string>;
  next?: string; queues: ReadonlyArray<QueueEntry>; request_id: bigint; type: "deno.queue_page";
  unreadable?: ReadonlyArray<UnreadableStream> }>;
export type AcceptsQueuePageMessage = Kept<QueuePageMessage, now.QueuePageMessage>;
export type DependencyState = Grown<now.DependencyState,
  "completed" | "drained" | "dropped" | "failed" | "ignored" | "pending" | "removed">;
export type AcceptsDependencyState = Kept<DependencyState, now.DependencyState>;
export type ReplacedState = Grown<now.ReplacedState, "absent" | DependencyState>;
export type AcceptsReplacedState = Kept<ReplacedState, now.ReplacedState>;
export type Dependency = Named<now.Dependency, { id: string; source: string;
  state: DependencyState; tag: number; value?: Uint8Array<ArrayBufferLike> }>;
export type DependencyChange = Named<now.DependencyChange, { ends_wait?: boolean;
  from: ReadonlyArray<ReplacedState>; id: string; source: string; state: DependencyState;
  tag: number; value?: Uint8Array<ArrayBufferLike> }>;
export type AcceptsDependencyChange = Kept<DependencyChange, now.DependencyChange>;
export type DependencyEntry = Named<now.DependencyEntry, { id: string; index: number;
  source: string; state: DependencyState; table: string; tag: number;
  value?: Uint8Array<ArrayBufferLike>; version: bigint }>;
export type AcceptsDependencyEntry = Kept<DependencyEntry, now.DependencyEntry>;
export type DependencyCount = Named<now.DependencyCount, { count: number; state: DependencyState }>;
export type AcceptsDependencyCount = Kept<DependencyCount, now.DependencyCount>;
export type DependencySource = Named<now.DependencySource, { revision: string; source: string }>;
export type AcceptsDependencySource = Kept<DependencySource, now.DependencySource>;
export type DependencyWriteMessage = Named<now.DependencyWriteMessage, {
  action?: "delete" | "release" | "wait"; changes: ReadonlyArray<DependencyChange>; group: string;
  id?: string; namespace: string; offset?: bigint; request_id: bigint; shard: number;
  stream: string; table: string; tenant_id: string; type: "deno.dependency_write" }>;
export type AcceptsDependencyWriteMessage = Kept<DependencyWriteMessage,
  now.DependencyWriteMessage>;
export type DependencyReadMessage = Named<now.DependencyReadMessage, { group: string;
  limit: number; namespace: string; request_id: bigint; shard: number; start: number;
  state?: DependencyState; stream: string; table: string; tenant_id: string;
  type: "deno.dependency_read"; with_values?: boolean }>;
export type AcceptsDependencyReadMessage = Kept<DependencyReadMessage, now.DependencyReadMessage>;
export type DependencyPageMessage = Named<now.DependencyPageMessage, {
  counts: ReadonlyArray<DependencyCount>; entries: ReadonlyArray<DependencyEntry>; next?: number;
  request_id: bigint; status: "idle" | "missing" | "ready" | "waiting";
  type: "deno.dependency_page" }>;
export type AcceptsDependencyPageMessage = Kept<DependencyPageMessage, now.DependencyPageMessage>;
export type DependencyScanMessage = Named<now.DependencyScanMessage, { after?: bigint;
  group: string; namespace: string; request_id: bigint; shard: number; source?: string;
  stream: string; tenant_id: string; type: "deno.dependency_scan" }>;
export type AcceptsDependencyScanMessage = Kept<DependencyScanMessage, now.DependencyScanMessage>;
export type DependencySurveyMessage = Named<now.DependencySurveyMessage, {
  entries: ReadonlyArray<DependencyEntry>; next?: bigint; ready: ReadonlyArray<string>;
  request_id: bigint; sources: ReadonlyArray<DependencySource>; type: "deno.dependency_survey" }>;
export type AcceptsDependencySurveyMessage = Kept<DependencySurveyMessage,
  now.DependencySurveyMessage>;
export type JobWaitedMessage = Named<now.JobWaitedMessage, { ended: ReadonlyArray<number>;
  jobs: ReadonlyArray<JobEntry>; request_id: bigint; type: "deno.job_waited";
  unknown: ReadonlyArray<number> }>;
export type AcceptsJobWaitedMessage = Kept<JobWaitedMessage, now.JobWaitedMessage>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | BackupCatalogMessage | BackupListMessage | BackupOpenMessage |
  BackupOpenedMessage | BackupReadMessage | BrokerStatsInfoMessage | BrokerStatsMessage |
  CacheClearMessage | CacheClearedMessage | CacheConditionResultMessage | CacheDeleteIfMessage |
  CacheDeleteMessage | CacheEventMessage | CacheGetMessage | CacheKeyPageMessage |
  CacheKeysMessage | CacheOkMessage | CachePutIfMessage | CachePutMessage | CacheShardsMessage |
  CacheShardsViewMessage | CacheStatsMessage | CacheTouchMessage | CacheUsageMessage |
  CacheValueMessage | CacheWatchLaggedMessage | CacheWatchMessage | CacheWatchStartedMessage |
  CommitMessage | CommitOkMessage | CounterAddExpiringMessage | CounterAddMessage |
  CounterDeleteMessage | CounterGetMessage | CounterValueMessage | DependencyPageMessage |
  DependencyReadMessage | DependencyScanMessage | DependencySurveyMessage |
  DependencyWriteMessage | ErrorMessage | EventBatchMessage | EventMessage |
  EventStreamHelloMessage | ExtensionMessage | GroupAckMessage | GroupConfigureMessage |
  GroupConfiguredMessage | GroupDeadLetterListMessage | GroupDeadLetterMessage |
  GroupDeadLettersMessage | GroupDeleteMessage | GroupDeletedMessage | GroupDescribeMessage |
  GroupDiscardMessage | GroupExtendMessage | GroupExtendedMessage | GroupInfoMessage |
  GroupJoinMessage | GroupNackMessage | GroupPollMessage | GroupPositionMessage |
  GroupRecordsMessage | GroupRedriveMessage | GroupSeekMessage | GroupUpdateMessage |
  JobAckMessage | JobAddMessage | JobAddStrictMessage | JobAddedMessage | JobCancelManyMessage |
  JobCancelMessage | JobChangedMessage | JobFinishedMessage | JobGetMessage | JobHoldMessage |
  JobListMessage | JobOffsetsMessage | JobPageMessage | JobParkMessage | JobPromoteMessage |
  JobPruneMessage | JobRemoveMessage | JobReportMessage | JobReportedMessage | JobRerunMessage |
  JobRestartMessage | JobRetryMessage | JobSaveMessage | JobSavedMessage | JobSendMessage |
  JobSentMessage | JobTimeOutMessage | JobWaitMessage | JobWaitedMessage | JobWakeMessage |
  JobsCancelledMessage | KafkaEndsInfoMessage | KafkaEndsMessage | KafkaGroupPageMessage |
  KafkaGroupsMessage | NotLeaderMessage | OffsetForTimeMessage | OffsetValueMessage | OkMessage |
  ProducerInitMessage | ProducerInitOkMessage | PublishBatchMessage | PublishErrorMessage |
  PublishIdempotentMessage | PublishIfMessage | PublishMessage | PublishOkMessage |
  PublishRefusedMessage | PublishWidthMessage | QueueConfigureMessage | QueueDescribeMessage |
  QueueDrainMessage | QueueDrainedMessage | QueueEventPageMessage | QueueEventsMessage |
  QueueInfoMessage | QueueListMessage | QueuePageMessage | QueueThrottleMessage |
  RestoreCommitMessage | RestoreLogMessage | RestoreOpenMessage | ScheduleDeleteMessage |
  ScheduleListMessage | SchedulePageMessage | SchedulePromoteMessage | SchedulePutMessage |
  ScheduleSetMessage | ScheduleSetStrictMessage | ScheduleUpsertMessage | ShardInspectInfoMessage |
  ShardInspectMessage | ShardMovedMessage | ShardOwnersMessage | ShardOwnersViewMessage |
  StateGetMessage | StateValueMessage | StreamDeletedMessage | StreamReadMessage |
  StreamRecordsMessage | StreamShardsMessage | StreamShardsViewMessage |
  SubscribeCursorErrorMessage | SubscribeMessage | SubscribedMessage | SubscriptionEndedMessage |
  SubscriptionLaggedMessage | SubscriptionsListInfoMessage | SubscriptionsListMessage |
  TopologyMessage | TopologyViewMessage | TrimBeforeMessage | TrimOkMessage | UnsupportedMessage |
  WatchProgressMessage>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type MessageType = Grown<now.MessageType,
  "auth" | "auth_ok" | "cache_condition_result" | "cache_delete" | "cache_delete_if" |
  "cache_event" | "cache_get" | "cache_ok" | "cache_put" | "cache_put_if" | "cache_shards" |
  "cache_shards_view" | "cache_value" | "cache_watch" | "cache_watch_lagged" |
  "cache_watch_started" | "commit" | "commit_ok" | "counter_add" | "counter_get" |
  "counter_value" | "deno.backup_catalog" | "deno.backup_list" | "deno.backup_open" |
  "deno.backup_opened" | "deno.backup_read" | "deno.broker_stats" | "deno.broker_stats_info" |
  "deno.cache_clear" | "deno.cache_cleared" | "deno.cache_key_page" | "deno.cache_keys" |
  "deno.cache_stats" | "deno.cache_touch" | "deno.cache_usage" | "deno.counter_add_expiring" |
  "deno.counter_delete" | "deno.dependency_page" | "deno.dependency_read" |
  "deno.dependency_scan" | "deno.dependency_survey" | "deno.dependency_write" | "deno.group_join" |
  "deno.group_update" | "deno.job_ack" | "deno.job_add" | "deno.job_add_strict" |
  "deno.job_added" | "deno.job_cancel" | "deno.job_cancel_many" | "deno.job_changed" |
  "deno.job_finished" | "deno.job_get" | "deno.job_hold" | "deno.job_list" | "deno.job_offsets" |
  "deno.job_page" | "deno.job_park" | "deno.job_promote" | "deno.job_prune" | "deno.job_remove" |
  "deno.job_report" | "deno.job_reported" | "deno.job_rerun" | "deno.job_restart" |
  "deno.job_retry" | "deno.job_save" | "deno.job_saved" | "deno.job_send" | "deno.job_sent" |
  "deno.job_time_out" | "deno.job_wait" | "deno.job_waited" | "deno.job_wake" |
  "deno.jobs_cancelled" | "deno.kafka_ends" | "deno.kafka_ends_info" | "deno.kafka_group_page" |
  "deno.kafka_groups" | "deno.queue_configure" | "deno.queue_describe" | "deno.queue_drain" |
  "deno.queue_drained" | "deno.queue_event_page" | "deno.queue_events" | "deno.queue_info" |
  "deno.queue_list" | "deno.queue_page" | "deno.queue_throttle" | "deno.restore_commit" |
  "deno.restore_log" | "deno.restore_open" | "deno.schedule_delete" | "deno.schedule_list" |
  "deno.schedule_page" | "deno.schedule_promote" | "deno.schedule_put" | "deno.schedule_set" |
  "deno.schedule_set_strict" | "deno.schedule_upsert" | "deno.watch_progress" | "error" | "event" |
  "event_batch" | "event_stream_hello" | "extension" | "group_ack" | "group_configure" |
  "group_configured" | "group_dead_letter" | "group_dead_letter_list" | "group_dead_letters" |
  "group_delete" | "group_deleted" | "group_describe" | "group_discard" | "group_extend" |
  "group_extended" | "group_info" | "group_nack" | "group_poll" | "group_position" |
  "group_records" | "group_redrive" | "group_seek" | "not_leader" | "offset_for_time" |
  "offset_value" | "ok" | "producer_init" | "producer_init_ok" | "publish" | "publish_batch" |
  "publish_error" | "publish_idempotent" | "publish_if" | "publish_ok" | "publish_refused" |
  "publish_width" | "shard_inspect" | "shard_inspect_info" | "shard_moved" | "shard_owners" |
  "shard_owners_view" | "state_get" | "state_value" | "stream_deleted" | "stream_read" |
  "stream_records" | "stream_shards" | "stream_shards_view" | "subscribe" |
  "subscribe_cursor_error" | "subscribed" | "subscription_ended" | "subscription_lagged" |
  "subscriptions_list" | "subscriptions_list_info" | "topology" | "topology_view" | "trim_before" |
  "trim_ok" | "unsupported">;
type ModuleValues = Kept<typeof now, {
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  decodeRequest: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
  appendJson: (message: Message, out: now.ByteWriter) => void;
}>;
