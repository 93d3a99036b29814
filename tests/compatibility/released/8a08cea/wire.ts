// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { CacheConditionResultMessage, CacheDeleteIfMessage, CacheDeleteMessage,
  CacheEventMessage, CacheGetMessage, CacheOkMessage, CachePutIfMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheValueMessage, CacheWatchLaggedMessage,
  CommitMessage, CommitOkMessage, CounterAddMessage, CounterGetMessage, ErrorMessage,
  EventBatchMessage, EventMessage, EventStreamHelloMessage, ExtensionMessage, GroupDeleteMessage,
  GroupDeletedMessage, GroupDiscardMessage, GroupExtendedMessage, GroupPositionMessage,
  GroupRedriveMessage, GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage,
  OffsetValueMessage, OkMessage, ProducerInitMessage, ProducerInitOkMessage, PublishErrorMessage,
  PublishMessage, PublishOkMessage, PublishRefusedMessage, PublishWidthMessage, RoutingMapping,
  ShardAssignment, ShardFence, ShardInspectMessage, ShardLease, ShardMovedMessage,
  ShardOwnersMessage, ShardOwnersViewMessage, ShardReplica, StateGetMessage, StateValueMessage,
  StreamDeletedMessage, StreamShardsMessage, SubscriptionLaggedMessage,
  SubscriptionsListInfoMessage, SubscriptionsListMessage, TopologyMessage, TopologyViewMessage,
  TrimBeforeMessage, TrimOkMessage, UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheKeyPageMessage, CacheKeysMessage, CacheWatchMessage, CacheWatchStartedMessage,
  GroupConfigureMessage, GroupConfiguredMessage, GroupDescribeMessage, GroupInfoMessage,
  GroupListEntry, JobContent, JobState, QueueDescribeMessage, ScheduleDeleteMessage,
  ScheduleListMessage, SubscribeCursorErrorMessage, SubscribeMessage,
  SubscribedMessage } from "../baf0b31/wire.ts";
import type { GroupDeadLetterListMessage, GroupDeadLettersMessage, StreamShardsViewMessage,
  SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type WithRequestId = Named<now.WithRequestId, { request_id: bigint }>;
export type AboutNamespace = Named<now.AboutNamespace, { namespace: string; tenant_id: string }>;
export type AboutCache = Named<now.AboutCache, { cache: string; namespace: string;
  tenant_id: string }>;
export type AboutKey = Named<now.AboutKey, { cache: string; key: string; namespace: string;
  tenant_id: string }>;
export type AboutStream = Named<now.AboutStream, { namespace: string; stream: string;
  tenant_id: string }>;
export type AboutShard = Named<now.AboutShard, { namespace: string; shard: number; stream: string;
  tenant_id: string }>;
export type AboutGroup = Named<now.AboutGroup, { group: string; namespace: string; shard: number;
  stream: string; tenant_id: string }>;
export type StreamRecord = Named<now.StreamRecord, { block?: Uint8Array<ArrayBufferLike>;
  offset: bigint; payload: Uint8Array<ArrayBufferLike>; publisher?: string;
  timestamp_micros: bigint }>;
export type AcceptsStreamRecord = Kept<StreamRecord, now.StreamRecord>;
export type GroupRecord = Named<now.GroupRecord, { attempts: number;
  block?: Uint8Array<ArrayBufferLike>; job_id?: string; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; schedule?: string;
  skipped_before: bigint; tick_ms?: bigint; timestamp_micros?: bigint; was_lost?: boolean }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type ShardView = Named<now.ShardView, { accepted_generation?: bigint;
  assignment?: ShardAssignment; committed?: bigint; detail?: string; fence?: ShardFence;
  generation?: bigint; lease?: ShardLease; node_id: string; oldest?: bigint; phase: string;
  reason?: string; replicas: ReadonlyArray<ShardReplica>; role: string; serving: boolean;
  shards: number; stored_bytes?: bigint; tail?: bigint }>;
export type AcceptsShardView = Kept<ShardView, now.ShardView>;
export type AuthMessage = Named<now.AuthMessage, { client_features?: number;
  client_features_hi?: number; client_flags?: number; client_flags_ext?: number;
  deno_features?: number; tenant_id: string; token: string; type: "auth" }>;
export type AcceptsAuthMessage = Kept<AuthMessage, now.AuthMessage>;
export type AuthOkMessage = Named<now.AuthOkMessage, { deno_features?: number;
  listener_ports?: ReadonlyArray<number>; publish_window?: number; server_features?: number;
  server_features_hi?: number; server_flags: number; server_flags_ext?: number; type: "auth_ok" }>;
export type AcceptsAuthOkMessage = Kept<AuthOkMessage, now.AuthOkMessage>;
export type PublishBatchMessage = Named<now.PublishBatchMessage, {
  ack?: "none" | "per_batch" | "per_message"; blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>;
  key?: Uint8Array<ArrayBufferLike>; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; request_id?: bigint; shard?: number;
  stream: string; tenant_id: string; type: "publish_batch" }>;
export type AcceptsPublishBatchMessage = Kept<PublishBatchMessage, now.PublishBatchMessage>;
export type PublishIdempotentMessage = Named<now.PublishIdempotentMessage, {
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; key?: Uint8Array<ArrayBufferLike>;
  namespace: string; payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; producer_id: bigint;
  request_id: bigint; sequence: bigint; shard?: number; stream: string; tenant_id: string;
  type: "publish_idempotent" }>;
export type AcceptsPublishIdempotentMessage = Kept<PublishIdempotentMessage,
  now.PublishIdempotentMessage>;
export type PublishIfMessage = Named<now.PublishIfMessage, {
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; expected_offset: bigint;
  key?: Uint8Array<ArrayBufferLike>; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; request_id: bigint; shard?: number;
  stream: string; tenant_id: string; type: "publish_if" }>;
export type AcceptsPublishIfMessage = Kept<PublishIfMessage, now.PublishIfMessage>;
export type StreamReadMessage = Named<now.StreamReadMessage, { end?: bigint; from: bigint;
  max_bytes: bigint; max_records: number; namespace: string; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "stream_read"; with_blocks?: boolean }>;
export type AcceptsStreamReadMessage = Kept<StreamReadMessage, now.StreamReadMessage>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, { next_offset: bigint;
  records: ReadonlyArray<StreamRecord>; request_id: bigint; type: "stream_records" }>;
export type AcceptsStreamRecordsMessage = Kept<StreamRecordsMessage, now.StreamRecordsMessage>;
export type CounterAddExpiringMessage = Named<now.CounterAddExpiringMessage, { cache: string;
  delta: bigint; key: string; namespace: string; request_id: bigint; tenant_id: string;
  ttl_ms?: bigint; type: "deno.counter_add_expiring" }>;
export type AcceptsCounterAddExpiringMessage = Kept<CounterAddExpiringMessage,
  now.CounterAddExpiringMessage>;
export type CounterDeleteMessage = Named<now.CounterDeleteMessage, { cache: string; key: string;
  namespace: string; request_id: bigint; tenant_id: string; type: "deno.counter_delete" }>;
export type AcceptsCounterDeleteMessage = Kept<CounterDeleteMessage, now.CounterDeleteMessage>;
export type CounterValueMessage = Named<now.CounterValueMessage, { remaining_ms?: bigint;
  request_id: bigint; type: "counter_value"; value?: bigint }>;
export type AcceptsCounterValueMessage = Kept<CounterValueMessage, now.CounterValueMessage>;
export type GroupPollMessage = Named<now.GroupPollMessage, { consumer?: string; free?: number;
  group: string; max_attempts?: number; max_records: number; namespace: string; queue?: boolean;
  reclaim: boolean; request_id: bigint; shard: number; stream: string; tell_claim?: boolean;
  tell_jobs?: boolean; tenant_id: string; type: "group_poll"; visibility_ms: bigint;
  wait_ms: bigint; worker?: number }>;
export type AcceptsGroupPollMessage = Kept<GroupPollMessage, now.GroupPollMessage>;
export type GroupAckMessage = Named<now.GroupAckMessage, { attempts?: number; group: string;
  log_id?: string; namespace: string; offset: bigint; request_id: bigint;
  result?: Uint8Array<ArrayBufferLike>; result_error?: string; shard: number; stream: string;
  tenant_id: string; token?: number; type: "group_ack" }>;
export type AcceptsGroupAckMessage = Kept<GroupAckMessage, now.GroupAckMessage>;
export type GroupNackMessage = Named<now.GroupNackMessage, { attempts: number; delay_ms: bigint;
  detail?: string; exact?: boolean; group: string; log_id?: string; namespace: string;
  offset: bigint; reason?: string; request_id: bigint; shard: number; stream: string;
  tenant_id: string; token?: number; type: "group_nack"; unstarted?: boolean }>;
export type AcceptsGroupNackMessage = Kept<GroupNackMessage, now.GroupNackMessage>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, { attempts: number;
  extend_ms: bigint; group: string; log_id?: string; namespace: string; offset: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; token?: number;
  type: "group_extend"; unstarted?: boolean }>;
export type AcceptsGroupExtendMessage = Kept<GroupExtendMessage, now.GroupExtendMessage>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { attempts?: number;
  detail?: string; group: string; log_id?: string; namespace: string; offset: bigint;
  reason?: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  token?: number; type: "group_dead_letter" }>;
export type AcceptsGroupDeadLetterMessage = Kept<GroupDeadLetterMessage,
  now.GroupDeadLetterMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { limited?: boolean;
  log_id?: string; records: ReadonlyArray<GroupRecord>; request_id: bigint; token?: number;
  type: "group_records"; visible_ms?: bigint }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type ShardInspectInfoMessage = Named<now.ShardInspectInfoMessage, { request_id: bigint;
  type: "shard_inspect_info"; view: ShardView }>;
export type AcceptsShardInspectInfoMessage = Kept<ShardInspectInfoMessage,
  now.ShardInspectInfoMessage>;
export type JobReceipt = Named<now.JobReceipt, { duplicate?: boolean; nonce?: number;
  offset?: bigint }>;
export type AcceptsJobReceipt = Kept<JobReceipt, now.JobReceipt>;
export type JobFailure = Named<now.JobFailure, { at_ms: bigint; attempt: number; text: string }>;
export type AcceptsJobFailure = Kept<JobFailure, now.JobFailure>;
export type JobEntry = Named<now.JobEntry, { added_ms?: bigint; attempts: number;
  block?: Uint8Array<ArrayBufferLike>; due_ms?: bigint; errors?: ReadonlyArray<JobFailure>;
  finished_ms?: bigint; id?: string; nonce?: number; offset?: bigint; parked?: boolean;
  payload?: Uint8Array<ArrayBufferLike>; priority: number; progress?: Uint8Array<ArrayBufferLike>;
  progress_version?: bigint; reason?: string; result?: Uint8Array<ArrayBufferLike>;
  result_error?: string; started_ms?: bigint; state: JobState;
  steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; superseded?: boolean; truncated?: boolean }>;
export type AcceptsJobEntry = Kept<JobEntry, now.JobEntry>;
export type ScheduleRule = Named<now.ScheduleRule, { count?: number; cron?: string;
  end_ms?: bigint; every_ms?: bigint; missed?: "all" | "none" | "one"; skip_overlap?: boolean;
  start_ms?: bigint; time_zone?: string }>;
export type AcceptsScheduleRule = Kept<ScheduleRule, now.ScheduleRule>;
export type ScheduleEntry = Named<now.ScheduleEntry, { attempts?: number;
  block?: Uint8Array<ArrayBufferLike>; fired?: number; name: string; next_ms?: bigint;
  payload: Uint8Array<ArrayBufferLike>; priority?: number; rule: ScheduleRule }>;
export type AcceptsScheduleEntry = Kept<ScheduleEntry, now.ScheduleEntry>;
export type GroupLimits = Named<now.GroupLimits, { attempts?: number; backoff_ms?: number;
  claims?: "durable" | "leader"; concurrency?: number; dead_retention_ms?: bigint; keep?: boolean;
  key_concurrency?: number; key_rate_max?: number; key_rate_per_ms?: number;
  max_backoff_ms?: number; paused?: boolean; rate_max?: number; rate_per_ms?: number;
  result_ttl_ms?: number; retention_ms?: bigint }>;
export type AcceptsGroupLimits = Kept<GroupLimits, now.GroupLimits>;
export type JobAddMessage = Named<now.JobAddMessage, { group?: string;
  jobs: ReadonlyArray<JobContent>; namespace: string; producer: string; request_id: bigint;
  routing?: RoutingMapping; sequence: number; shard: number; shards?: number; stream: string;
  tenant_id: string; type: "deno.job_add" }>;
export type AcceptsJobAddMessage = Kept<JobAddMessage, now.JobAddMessage>;
export type JobAddedMessage = Named<now.JobAddedMessage, { jobs: ReadonlyArray<JobReceipt>;
  log_id?: string; request_id: bigint; type: "deno.job_added" }>;
export type AcceptsJobAddedMessage = Kept<JobAddedMessage, now.JobAddedMessage>;
export type JobAck = Named<now.JobAck, { attempts: number; offset: bigint;
  result?: Uint8Array<ArrayBufferLike>; result_error?: string; token?: number }>;
export type AcceptsJobAck = Kept<JobAck, now.JobAck>;
export type JobAckMessage = Named<now.JobAckMessage, { acks: ReadonlyArray<JobAck>; group: string;
  log_id?: string; namespace: string; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_ack" }>;
export type AcceptsJobAckMessage = Kept<JobAckMessage, now.JobAckMessage>;
export type JobCancelMessage = Named<now.JobCancelMessage, { force?: boolean; group: string;
  id?: string; log_id?: string; namespace: string; nonce?: number; offset?: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "deno.job_cancel" }>;
export type AcceptsJobCancelMessage = Kept<JobCancelMessage, now.JobCancelMessage>;
export type JobPromoteMessage = Named<now.JobPromoteMessage, { group: string; id?: string;
  log_id?: string; namespace: string; nonce?: number; offset?: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; type: "deno.job_promote" }>;
export type AcceptsJobPromoteMessage = Kept<JobPromoteMessage, now.JobPromoteMessage>;
export type QueueDrainMessage = Named<now.QueueDrainMessage, { before?: bigint; delayed: boolean;
  group: string; namespace: string; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.queue_drain" }>;
export type AcceptsQueueDrainMessage = Kept<QueueDrainMessage, now.QueueDrainMessage>;
export type QueueDrainedMessage = Named<now.QueueDrainedMessage, { count: number; next?: bigint;
  request_id: bigint; type: "deno.queue_drained" }>;
export type AcceptsQueueDrainedMessage = Kept<QueueDrainedMessage, now.QueueDrainedMessage>;
export type JobChangedMessage = Named<now.JobChangedMessage, { found: boolean; request_id: bigint;
  steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; type: "deno.job_changed" }>;
export type AcceptsJobChangedMessage = Kept<JobChangedMessage, now.JobChangedMessage>;
export type JobGetMessage = Named<now.JobGetMessage, { group: string; id?: string; log_id?: string;
  namespace: string; nonce?: number; offset?: bigint; progress_version?: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "deno.job_get";
  wait_ms?: number; with_steps?: boolean }>;
export type AcceptsJobGetMessage = Kept<JobGetMessage, now.JobGetMessage>;
export type JobListMessage = Named<now.JobListMessage, { after?: string; descending?: boolean;
  group: string; namespace: string; parked?: boolean; preview_bytes?: number; request_id: bigint;
  shard: number; state: JobState; stream: string; tenant_id: string; type: "deno.job_list" }>;
export type AcceptsJobListMessage = Kept<JobListMessage, now.JobListMessage>;
export type JobPageMessage = Named<now.JobPageMessage, { descending?: boolean;
  jobs: ReadonlyArray<JobEntry>; next?: string; request_id: bigint; type: "deno.job_page" }>;
export type AcceptsJobPageMessage = Kept<JobPageMessage, now.JobPageMessage>;
export type QueueConfigureMessage = Named<now.QueueConfigureMessage, { group: string;
  if_unset?: boolean; namespace: string; request_id: bigint; settings: GroupLimits; shard: number;
  stream: string; tenant_id: string; type: "deno.queue_configure" }>;
export type AcceptsQueueConfigureMessage = Kept<QueueConfigureMessage, now.QueueConfigureMessage>;
export type QueueInfoMessage = Named<now.QueueInfoMessage, { active: bigint; dead: bigint;
  delayed: bigint; parked?: bigint; request_id: bigint; retrying: bigint; settings: GroupLimits;
  type: "deno.queue_info"; waiting: bigint }>;
export type AcceptsQueueInfoMessage = Kept<QueueInfoMessage, now.QueueInfoMessage>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_put" }>;
export type AcceptsSchedulePutMessage = Kept<SchedulePutMessage, now.SchedulePutMessage>;
export type SchedulePageMessage = Named<now.SchedulePageMessage, { next?: string;
  request_id: bigint; schedules: ReadonlyArray<ScheduleEntry>; type: "deno.schedule_page" }>;
export type AcceptsSchedulePageMessage = Kept<SchedulePageMessage, now.SchedulePageMessage>;
export type QueueListMessage = Named<now.QueueListMessage, { after?: string; namespace: string;
  request_id: bigint; tenant_id: string; type: "deno.queue_list" }>;
export type AcceptsQueueListMessage = Kept<QueueListMessage, now.QueueListMessage>;
export type QueueEntry = Named<now.QueueEntry, { group: string; stream: string }>;
export type AcceptsQueueEntry = Kept<QueueEntry, now.QueueEntry>;
export type QueuePageMessage = Named<now.QueuePageMessage, { leaders: ReadonlyArray<string>;
  next?: string; queues: ReadonlyArray<QueueEntry>; request_id: bigint; type: "deno.queue_page" }>;
export type AcceptsQueuePageMessage = Kept<QueuePageMessage, now.QueuePageMessage>;
export type JobChange = Named<now.JobChange, { at_ms: bigint; id?: string; offset?: bigint;
  state: string }>;
export type AcceptsJobChange = Kept<JobChange, now.JobChange>;
export type JobSaveMessage = Named<now.JobSaveMessage, { attempts: number; group: string;
  load_bytes?: number; log_id?: string; namespace: string; offset: bigint;
  progress?: Uint8Array<ArrayBufferLike>; request_id: bigint; shard: number;
  steps: ReadonlyArray<Uint8Array<ArrayBufferLike>>; stream: string; tenant_id: string;
  token: number; type: "deno.job_save" }>;
export type AcceptsJobSaveMessage = Kept<JobSaveMessage, now.JobSaveMessage>;
export type JobSavedMessage = Named<now.JobSavedMessage, { now_ms: bigint;
  progress?: Uint8Array<ArrayBufferLike>; request_id: bigint;
  steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; type: "deno.job_saved" }>;
export type AcceptsJobSavedMessage = Kept<JobSavedMessage, now.JobSavedMessage>;
export type JobParkMessage = Named<now.JobParkMessage, { attempts: number; delay_ms: bigint;
  group: string; log_id?: string; namespace: string; offset: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; token: number; type: "deno.job_park";
  wakes?: number; whole_key?: boolean }>;
export type AcceptsJobParkMessage = Kept<JobParkMessage, now.JobParkMessage>;
export type JobWakeMessage = Named<now.JobWakeMessage, { count: number; group: string;
  namespace: string; offset: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_wake" }>;
export type AcceptsJobWakeMessage = Kept<JobWakeMessage, now.JobWakeMessage>;
export type JobHoldMessage = Named<now.JobHoldMessage, { group: string; hold_ms: bigint;
  ids: ReadonlyArray<string>; namespace: string; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_hold" }>;
export type AcceptsJobHoldMessage = Kept<JobHoldMessage, now.JobHoldMessage>;
export type QueueEventsMessage = Named<now.QueueEventsMessage, { after?: string; group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.queue_events"; wait_ms: number }>;
export type AcceptsQueueEventsMessage = Kept<QueueEventsMessage, now.QueueEventsMessage>;
export type QueueEventPageMessage = Named<now.QueueEventPageMessage, {
  events: ReadonlyArray<JobChange>; gap?: boolean; next: string; request_id: bigint;
  type: "deno.queue_event_page" }>;
export type AcceptsQueueEventPageMessage = Kept<QueueEventPageMessage, now.QueueEventPageMessage>;
export type ScheduleSetMessage = Named<now.ScheduleSetMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_set" }>;
export type AcceptsScheduleSetMessage = Kept<ScheduleSetMessage, now.ScheduleSetMessage>;
export type JobWaitMessage = Named<now.JobWaitMessage, { group: string; ids: ReadonlyArray<string>;
  log_id?: string; namespace: string; nonces?: ReadonlyArray<number>;
  offsets: ReadonlyArray<bigint>; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_wait"; wait_ms: number }>;
export type AcceptsJobWaitMessage = Kept<JobWaitMessage, now.JobWaitMessage>;
export type JobWaitedMessage = Named<now.JobWaitedMessage, { ended: ReadonlyArray<number>;
  jobs: ReadonlyArray<JobEntry>; request_id: bigint; type: "deno.job_waited";
  unknown: ReadonlyArray<number> }>;
export type AcceptsJobWaitedMessage = Kept<JobWaitedMessage, now.JobWaitedMessage>;
export type BackupLogName = Grown<now.BackupLogName,
  "caches" | "counters" | "dead-letters" | "groups" | "streams">;
export type AcceptsBackupLogName = Kept<BackupLogName, now.BackupLogName>;
export type BackupShard = Named<now.BackupShard, { incarnation?: bigint; kind: "cache" | "stream";
  name: string; namespace: string; shard: number; tenant_id: string }>;
export type AcceptsBackupShard = Kept<BackupShard, now.BackupShard>;
export type BackupEpoch = Named<now.BackupEpoch, { generation: bigint; start: bigint }>;
export type AcceptsBackupEpoch = Kept<BackupEpoch, now.BackupEpoch>;
export type BackupLog = Named<now.BackupLog, { base: bigint; epochs: ReadonlyArray<BackupEpoch>;
  first?: bigint; log: BackupLogName; next: bigint }>;
export type AcceptsBackupLog = Kept<BackupLog, now.BackupLog>;
export type HeldLog = Named<now.HeldLog, { fingerprint: number; log: BackupLogName; next: bigint }>;
export type AcceptsHeldLog = Kept<HeldLog, now.HeldLog>;
export type BackupListMessage = Named<now.BackupListMessage, { type: "deno.backup_list" }>;
export type AcceptsBackupListMessage = Kept<BackupListMessage, now.BackupListMessage>;
export type BackupCatalogMessage = Named<now.BackupCatalogMessage, { document?: string;
  type: "deno.backup_catalog" }>;
export type AcceptsBackupCatalogMessage = Kept<BackupCatalogMessage, now.BackupCatalogMessage>;
export type BackupOpenMessage = Named<now.BackupOpenMessage, { held: ReadonlyArray<HeldLog>;
  shard: BackupShard; type: "deno.backup_open" }>;
export type AcceptsBackupOpenMessage = Kept<BackupOpenMessage, now.BackupOpenMessage>;
export type BackupOpenedMessage = Named<now.BackupOpenedMessage, { logs: ReadonlyArray<BackupLog>;
  type: "deno.backup_opened" }>;
export type AcceptsBackupOpenedMessage = Kept<BackupOpenedMessage, now.BackupOpenedMessage>;
export type BackupReadMessage = Named<now.BackupReadMessage, { type: "deno.backup_read" }>;
export type AcceptsBackupReadMessage = Kept<BackupReadMessage, now.BackupReadMessage>;
export type RestoreOpenMessage = Named<now.RestoreOpenMessage, { bytes?: bigint;
  shard: BackupShard; type: "deno.restore_open" }>;
export type AcceptsRestoreOpenMessage = Kept<RestoreOpenMessage, now.RestoreOpenMessage>;
export type RestoreLogMessage = Named<now.RestoreLogMessage, { log: BackupLog;
  type: "deno.restore_log" }>;
export type AcceptsRestoreLogMessage = Kept<RestoreLogMessage, now.RestoreLogMessage>;
export type RestoreCommitMessage = Named<now.RestoreCommitMessage, { type: "deno.restore_commit" }>;
export type AcceptsRestoreCommitMessage = Kept<RestoreCommitMessage, now.RestoreCommitMessage>;
export type BrokerStatsMessage = Named<now.BrokerStatsMessage, { request_id: bigint;
  type: "deno.broker_stats"; with_connections?: boolean }>;
export type AcceptsBrokerStatsMessage = Kept<BrokerStatsMessage, now.BrokerStatsMessage>;
export type PolledGroup = Named<now.PolledGroup, { group: string; idle_ms: bigint;
  namespace: string; stream: string }>;
export type AcceptsPolledGroup = Kept<PolledGroup, now.PolledGroup>;
export type ConnectionEntry = Named<now.ConnectionEntry, { age_ms: bigint;
  groups: ReadonlyArray<PolledGroup>; peer: string; principal: string; subscriptions: number;
  tenant_id: string }>;
export type AcceptsConnectionEntry = Kept<ConnectionEntry, now.ConnectionEntry>;
export type BrokerStatsInfoMessage = Named<now.BrokerStatsInfoMessage, { acknowledged: bigint;
  cache_requests: bigint; certificate_expires_at_ms?: bigint; certificate_listener?: string;
  connection_count?: number; connections?: ReadonlyArray<ConnectionEntry>; damaged_logs: number;
  delivered: bigint; disk_bytes?: bigint; disk_free_bytes?: bigint; failed_logs: number;
  full_writes: bigint; memory_bytes?: bigint; node_id: string; published: bigint;
  request_id: bigint; type: "deno.broker_stats_info"; uptime_ms: bigint; version?: string }>;
export type AcceptsBrokerStatsInfoMessage = Kept<BrokerStatsInfoMessage,
  now.BrokerStatsInfoMessage>;
export type KafkaOffset = Named<now.KafkaOffset, { offset: bigint; partition: number }>;
export type AcceptsKafkaOffset = Kept<KafkaOffset, now.KafkaOffset>;
export type KafkaGroupsMessage = Named<now.KafkaGroupsMessage, { after?: string; namespace: string;
  request_id: bigint; tenant_id: string; topic?: string; type: "deno.kafka_groups" }>;
export type AcceptsKafkaGroupsMessage = Kept<KafkaGroupsMessage, now.KafkaGroupsMessage>;
export type KafkaGroupEntry = Named<now.KafkaGroupEntry, { group: string; members: number;
  offsets: ReadonlyArray<KafkaOffset>; state: string; topic: string }>;
export type AcceptsKafkaGroupEntry = Kept<KafkaGroupEntry, now.KafkaGroupEntry>;
export type KafkaGroupPageMessage = Named<now.KafkaGroupPageMessage, { complete: boolean;
  groups: ReadonlyArray<KafkaGroupEntry>; leaders: ReadonlyArray<string>; next?: string;
  request_id: bigint; type: "deno.kafka_group_page" }>;
export type AcceptsKafkaGroupPageMessage = Kept<KafkaGroupPageMessage, now.KafkaGroupPageMessage>;
export type KafkaTopicGroup = Named<now.KafkaTopicGroup, { group: string; topic: string }>;
export type AcceptsKafkaTopicGroup = Kept<KafkaTopicGroup, now.KafkaTopicGroup>;
export type KafkaTopicEnds = Named<now.KafkaTopicEnds, { offsets: ReadonlyArray<KafkaOffset>;
  topic: string }>;
export type AcceptsKafkaTopicEnds = Kept<KafkaTopicEnds, now.KafkaTopicEnds>;
export type KafkaEndsMessage = Named<now.KafkaEndsMessage, { namespace: string; request_id: bigint;
  tenant_id: string; topics: ReadonlyArray<KafkaTopicGroup>; type: "deno.kafka_ends" }>;
export type AcceptsKafkaEndsMessage = Kept<KafkaEndsMessage, now.KafkaEndsMessage>;
export type KafkaEndsInfoMessage = Named<now.KafkaEndsInfoMessage, {
  leaders: ReadonlyArray<string>; request_id: bigint; topics: ReadonlyArray<KafkaTopicEnds>;
  type: "deno.kafka_ends_info" }>;
export type AcceptsKafkaEndsInfoMessage = Kept<KafkaEndsInfoMessage, now.KafkaEndsInfoMessage>;
export type GroupListRequest = Named<now.GroupListRequest, { after?: string; namespace: string;
  stream: string; tenant_id: string; with_shards?: boolean }>;
export type GroupListAnswer = Named<now.GroupListAnswer, { groups: ReadonlyArray<GroupListEntry>;
  next?: string; shards?: ReadonlyArray<{ shard: number; tail: number }> }>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | BackupCatalogMessage | BackupListMessage | BackupOpenMessage |
  BackupOpenedMessage | BackupReadMessage | BrokerStatsInfoMessage | BrokerStatsMessage |
  CacheConditionResultMessage | CacheDeleteIfMessage | CacheDeleteMessage | CacheEventMessage |
  CacheGetMessage | CacheKeyPageMessage | CacheKeysMessage | CacheOkMessage | CachePutIfMessage |
  CachePutMessage | CacheShardsMessage | CacheShardsViewMessage | CacheValueMessage |
  CacheWatchLaggedMessage | CacheWatchMessage | CacheWatchStartedMessage | CommitMessage |
  CommitOkMessage | CounterAddExpiringMessage | CounterAddMessage | CounterDeleteMessage |
  CounterGetMessage | CounterValueMessage | ErrorMessage | EventBatchMessage | EventMessage |
  EventStreamHelloMessage | ExtensionMessage | GroupAckMessage | GroupConfigureMessage |
  GroupConfiguredMessage | GroupDeadLetterListMessage | GroupDeadLetterMessage |
  GroupDeadLettersMessage | GroupDeleteMessage | GroupDeletedMessage | GroupDescribeMessage |
  GroupDiscardMessage | GroupExtendMessage | GroupExtendedMessage | GroupInfoMessage |
  GroupNackMessage | GroupPollMessage | GroupPositionMessage | GroupRecordsMessage |
  GroupRedriveMessage | GroupSeekMessage | JobAckMessage | JobAddMessage | JobAddedMessage |
  JobCancelMessage | JobChangedMessage | JobGetMessage | JobHoldMessage | JobListMessage |
  JobPageMessage | JobParkMessage | JobPromoteMessage | JobSaveMessage | JobSavedMessage |
  JobWaitMessage | JobWaitedMessage | JobWakeMessage | KafkaEndsInfoMessage | KafkaEndsMessage |
  KafkaGroupPageMessage | KafkaGroupsMessage | NotLeaderMessage | OffsetForTimeMessage |
  OffsetValueMessage | OkMessage | ProducerInitMessage | ProducerInitOkMessage |
  PublishBatchMessage | PublishErrorMessage | PublishIdempotentMessage | PublishIfMessage |
  PublishMessage | PublishOkMessage | PublishRefusedMessage | PublishWidthMessage |
  QueueConfigureMessage | QueueDescribeMessage | QueueDrainMessage | QueueDrainedMessage |
  QueueEventPageMessage | QueueEventsMessage | QueueInfoMessage | QueueListMessage |
  QueuePageMessage | RestoreCommitMessage | RestoreLogMessage | RestoreOpenMessage |
  ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage | SchedulePutMessage |
  ScheduleSetMessage | ShardInspectInfoMessage | ShardInspectMessage | ShardMovedMessage |
  ShardOwnersMessage | ShardOwnersViewMessage | StateGetMessage | StateValueMessage |
  StreamDeletedMessage | StreamReadMessage | StreamRecordsMessage | StreamShardsMessage |
  StreamShardsViewMessage | SubscribeCursorErrorMessage | SubscribeMessage | SubscribedMessage |
  SubscriptionEndedMessage | SubscriptionLaggedMessage | SubscriptionsListInfoMessage |
  SubscriptionsListMessage | TopologyMessage | TopologyViewMessage | TrimBeforeMessage |
  TrimOkMessage | UnsupportedMessage>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type MessageType = Grown<now.MessageType,
  "auth" | "auth_ok" | "cache_condition_result" | "cache_delete" | "cache_delete_if" |
  "cache_event" | "cache_get" | "cache_ok" | "cache_put" | "cache_put_if" | "cache_shards" |
  "cache_shards_view" | "cache_value" | "cache_watch" | "cache_watch_lagged" |
  "cache_watch_started" | "commit" | "commit_ok" | "counter_add" | "counter_get" |
  "counter_value" | "deno.backup_catalog" | "deno.backup_list" | "deno.backup_open" |
  "deno.backup_opened" | "deno.backup_read" | "deno.broker_stats" | "deno.broker_stats_info" |
  "deno.cache_key_page" | "deno.cache_keys" | "deno.counter_add_expiring" | "deno.counter_delete" |
  "deno.job_ack" | "deno.job_add" | "deno.job_added" | "deno.job_cancel" | "deno.job_changed" |
  "deno.job_get" | "deno.job_hold" | "deno.job_list" | "deno.job_page" | "deno.job_park" |
  "deno.job_promote" | "deno.job_save" | "deno.job_saved" | "deno.job_wait" | "deno.job_waited" |
  "deno.job_wake" | "deno.kafka_ends" | "deno.kafka_ends_info" | "deno.kafka_group_page" |
  "deno.kafka_groups" | "deno.queue_configure" | "deno.queue_describe" | "deno.queue_drain" |
  "deno.queue_drained" | "deno.queue_event_page" | "deno.queue_events" | "deno.queue_info" |
  "deno.queue_list" | "deno.queue_page" | "deno.restore_commit" | "deno.restore_log" |
  "deno.restore_open" | "deno.schedule_delete" | "deno.schedule_list" | "deno.schedule_page" |
  "deno.schedule_put" | "deno.schedule_set" | "error" | "event" | "event_batch" |
  "event_stream_hello" | "extension" | "group_ack" | "group_configure" | "group_configured" |
  "group_dead_letter" | "group_dead_letter_list" | "group_dead_letters" | "group_delete" |
  "group_deleted" | "group_describe" | "group_discard" | "group_extend" | "group_extended" |
  "group_info" | "group_nack" | "group_poll" | "group_position" | "group_records" |
  "group_redrive" | "group_seek" | "not_leader" | "offset_for_time" | "offset_value" | "ok" |
  "producer_init" | "producer_init_ok" | "publish" | "publish_batch" | "publish_error" |
  "publish_idempotent" | "publish_if" | "publish_ok" | "publish_refused" | "publish_width" |
  "shard_inspect" | "shard_inspect_info" | "shard_moved" | "shard_owners" | "shard_owners_view" |
  "state_get" | "state_value" | "stream_deleted" | "stream_read" | "stream_records" |
  "stream_shards" | "stream_shards_view" | "subscribe" | "subscribe_cursor_error" | "subscribed" |
  "subscription_ended" | "subscription_lagged" | "subscriptions_list" | "subscriptions_list_info" |
  "topology" | "topology_view" | "trim_before" | "trim_ok" | "unsupported">;
type ModuleValues = Kept<typeof now, {
  DENO_FEATURE_JSON_BLOCKS: 1; FLAG_LOG_BYTES: 1; MAX_KAFKA_END_TOPICS: 16;
    JOB_LIMITS: { batch: 1024; errorLength: 4096; jobBytes: 8000000; nameLength: 128; priority: 7;
    progressBytes: 65536; resultBytes: 65536; scheduledBytes: 65536; stepBytes: number;
    steps: 1000; timeMs: 35000000000000; waitBatch: 128 }; CHILD_ID_PREFIX: "felix.child.";
  cronProblem: (cron: string | undefined) => null | string;
  readGroupListRequest: (body: unknown) => GroupListRequest;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
