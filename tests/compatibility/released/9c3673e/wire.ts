// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthMessage, BackupCatalogMessage, BackupListMessage, BackupOpenMessage,
  BackupOpenedMessage, BackupReadMessage, BrokerStatsInfoMessage, BrokerStatsMessage,
  CounterAddExpiringMessage, CounterDeleteMessage, CounterValueMessage, GroupAckMessage,
  GroupDeadLetterMessage, GroupNackMessage, GroupPollMessage, JobAckMessage, JobChangedMessage,
  JobHoldMessage, JobParkMessage, JobWakeMessage, KafkaEndsInfoMessage, KafkaEndsMessage,
  KafkaGroupPageMessage, KafkaGroupsMessage, PublishBatchMessage, PublishIdempotentMessage,
  QueueConfigureMessage, QueueEventsMessage, QueueInfoMessage, QueueListMessage, QueuePageMessage,
  RestoreCommitMessage, RestoreLogMessage, RestoreOpenMessage, ScheduleRule,
  ShardInspectInfoMessage, StreamRecord } from "../8a08cea/wire.ts";
import type { CacheConditionResultMessage, CacheDeleteIfMessage, CachePutIfMessage,
  CacheValueMessage, CommitMessage, JobCancelManyMessage, JobSaveMessage, JobSentMessage,
  JobTimeOutMessage, JobsCancelledMessage, PublishIfMessage, QueueDrainMessage,
  QueueDrainedMessage, SubscribeMessage, TrimBeforeMessage } from "../f3f60c3/wire.ts";
import type { CacheDeleteMessage, CacheEventMessage, CacheOkMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheWatchLaggedMessage, CommitOkMessage,
  CounterAddMessage, CounterGetMessage, ErrorMessage, EventBatchMessage, EventMessage,
  EventStreamHelloMessage, ExtensionMessage, GroupDeleteMessage, GroupDeletedMessage,
  GroupDiscardMessage, GroupExtendedMessage, GroupPositionMessage, GroupRedriveMessage,
  GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage, OffsetValueMessage, OkMessage,
  ProducerInitMessage, ProducerInitOkMessage, PublishErrorMessage, PublishMessage,
  PublishOkMessage, PublishRefusedMessage, PublishWidthMessage, RoutingMapping,
  ShardInspectMessage, ShardMovedMessage, ShardOwnersMessage, ShardOwnersViewMessage,
  StateGetMessage, StateValueMessage, StreamDeletedMessage, StreamShardsMessage,
  SubscriptionLaggedMessage, SubscriptionsListInfoMessage, SubscriptionsListMessage,
  TopologyMessage, TopologyViewMessage, TrimOkMessage,
  UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheKeyPageMessage, CacheKeysMessage, CacheWatchMessage, CacheWatchStartedMessage,
  GroupConfigureMessage, GroupConfiguredMessage, GroupDescribeMessage, GroupInfoMessage, JobState,
  QueueDescribeMessage, ScheduleDeleteMessage, ScheduleListMessage, SubscribeCursorErrorMessage,
  SubscribedMessage } from "../baf0b31/wire.ts";
import type { GroupDeadLetterListMessage, GroupDeadLettersMessage, StreamShardsViewMessage,
  SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { attempts: number;
  block?: Uint8Array<ArrayBufferLike>; expires_ms?: bigint; is_last?: boolean; job_id?: string;
  offset: bigint; origin?: string; payload: Uint8Array<ArrayBufferLike>; publisher?: string;
  schedule?: string; skipped_before: bigint; stored?: boolean; tick_ms?: bigint;
  timestamp_micros?: bigint; was_lost?: boolean }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type AuthOkMessage = Named<now.AuthOkMessage, { deno_features?: number;
  deno_max_frame_bytes?: number; listener_ports?: ReadonlyArray<number>; publish_window?: number;
  server_features?: number; server_features_hi?: number; server_flags: number;
  server_flags_ext?: number; type: "auth_ok" }>;
export type AcceptsAuthOkMessage = Kept<AuthOkMessage, now.AuthOkMessage>;
export type StreamReadMessage = Named<now.StreamReadMessage, { end?: bigint; from: bigint;
  log_id?: string; max_bytes: bigint; max_records: number; namespace: string; newest?: boolean;
  request_id: bigint; shard: number; stream: string; subjects?: ReadonlyArray<string>;
  tenant_id: string; type: "stream_read"; with_blocks?: boolean }>;
export type AcceptsStreamReadMessage = Kept<StreamReadMessage, now.StreamReadMessage>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, { end?: bigint;
  is_end?: boolean; log_id?: string; next_offset: bigint; records: ReadonlyArray<StreamRecord>;
  request_id: bigint; type: "stream_records" }>;
export type AcceptsStreamRecordsMessage = Kept<StreamRecordsMessage, now.StreamRecordsMessage>;
export type CacheGetMessage = Named<now.CacheGetMessage, { cache: string; key: string;
  log_id?: string; namespace: string; request_id?: bigint; tenant_id: string; type: "cache_get";
  version_miss?: boolean }>;
export type AcceptsCacheGetMessage = Kept<CacheGetMessage, now.CacheGetMessage>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, { attempts: number;
  extend_ms: bigint; group: string; log_id?: string; namespace: string; offset: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string;
  timeout_backoff_ms?: number; token?: number; type: "group_extend"; unstarted?: boolean }>;
export type AcceptsGroupExtendMessage = Kept<GroupExtendMessage, now.GroupExtendMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { limited?: boolean;
  log_id?: string; origin?: string; records: ReadonlyArray<GroupRecord>; request_id: bigint;
  token?: number; type: "group_records"; visible_ms?: bigint }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type JobContent = Named<now.JobContent, { at_ms?: bigint; attempts?: number;
  awaited?: boolean; block?: Uint8Array<ArrayBufferLike>; dedupe_ms?: bigint; delay_ms?: bigint;
  expires_in_ms?: bigint; id?: string; nonce?: number; payload: Uint8Array<ArrayBufferLike>;
  priority?: number; replace?: boolean; schedule?: string }>;
export type AcceptsJobContent = Kept<JobContent, now.JobContent>;
export type JobReceipt = Named<now.JobReceipt, { duplicate?: boolean; nonce?: number;
  offset?: bigint; origin?: string }>;
export type AcceptsJobReceipt = Kept<JobReceipt, now.JobReceipt>;
export type JobFailure = Named<now.JobFailure, { at_ms: bigint; attempt: number; lapsed?: boolean;
  text: string }>;
export type AcceptsJobFailure = Kept<JobFailure, now.JobFailure>;
export type JobEntry = Named<now.JobEntry, { added_ms?: bigint; attempts: number;
  block?: Uint8Array<ArrayBufferLike>; due_ms?: bigint; errors?: ReadonlyArray<JobFailure>;
  finished_ms?: bigint; held_ms?: bigint; id?: string; next?: string; nonce?: number;
  offset?: bigint; origin?: string; parked?: boolean; payload?: Uint8Array<ArrayBufferLike>;
  priority: number; progress?: Uint8Array<ArrayBufferLike>; progress_version?: bigint;
  reason?: string; removed?: boolean; result?: Uint8Array<ArrayBufferLike>; result_error?: string;
  started_ms?: bigint; state: JobState; steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>;
  superseded?: boolean; truncated?: boolean }>;
export type AcceptsJobEntry = Kept<JobEntry, now.JobEntry>;
export type ScheduleEntry = Named<now.ScheduleEntry, { attempts?: number;
  block?: Uint8Array<ArrayBufferLike>; expires_in_ms?: bigint; fired?: number; name: string;
  next_ms?: bigint; payload: Uint8Array<ArrayBufferLike>; priority?: number; rule: ScheduleRule }>;
export type AcceptsScheduleEntry = Kept<ScheduleEntry, now.ScheduleEntry>;
export type JobAddMessage = Named<now.JobAddMessage, { group?: string;
  jobs: ReadonlyArray<JobContent>; namespace: string; producer: string; request_id: bigint;
  routing?: RoutingMapping; sent_ms?: bigint; sequence: number; shard: number; shards?: number;
  stream: string; tenant_id: string; type: "deno.job_add" }>;
export type AcceptsJobAddMessage = Kept<JobAddMessage, now.JobAddMessage>;
export type JobAddStrictMessage = Named<now.JobAddStrictMessage, { group?: string;
  jobs: ReadonlyArray<JobContent>; namespace: string; producer: string; request_id: bigint;
  routing?: RoutingMapping; sent_ms?: bigint; sequence: number; shard: number; shards?: number;
  stream: string; tenant_id: string; type: "deno.job_add_strict" }>;
export type AcceptsJobAddStrictMessage = Kept<JobAddStrictMessage, now.JobAddStrictMessage>;
export type JobAddedMessage = Named<now.JobAddedMessage, { clock_ms?: bigint;
  jobs: ReadonlyArray<JobReceipt>; log_id?: string; request_id: bigint; type: "deno.job_added" }>;
export type AcceptsJobAddedMessage = Kept<JobAddedMessage, now.JobAddedMessage>;
export type JobCancelMessage = Named<now.JobCancelMessage, { force?: boolean; group: string;
  id?: string; log_id?: string; namespace: string; nonce?: number; offset?: bigint;
  origin?: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.job_cancel" }>;
export type AcceptsJobCancelMessage = Kept<JobCancelMessage, now.JobCancelMessage>;
export type JobPromoteMessage = Named<now.JobPromoteMessage, { group: string; id?: string;
  log_id?: string; namespace: string; nonce?: number; offset?: bigint; origin?: string;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "deno.job_promote" }>;
export type AcceptsJobPromoteMessage = Kept<JobPromoteMessage, now.JobPromoteMessage>;
export type JobGetMessage = Named<now.JobGetMessage, { group: string; id?: string; log_id?: string;
  namespace: string; nonce?: number; offset?: bigint; origin?: string; progress_version?: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "deno.job_get";
  wait_ms?: number; with_steps?: boolean }>;
export type AcceptsJobGetMessage = Kept<JobGetMessage, now.JobGetMessage>;
export type JobListMessage = Named<now.JobListMessage, { after?: string; cursors?: boolean;
  descending?: boolean; group: string; namespace: string; parked?: boolean; preview_bytes?: number;
  request_id: bigint; shard: number; skip?: number; state: JobState; stream: string;
  tenant_id: string; type: "deno.job_list" }>;
export type AcceptsJobListMessage = Kept<JobListMessage, now.JobListMessage>;
export type JobPageMessage = Named<now.JobPageMessage, { descending?: boolean;
  jobs: ReadonlyArray<JobEntry>; next?: string; request_id: bigint; skipped?: number;
  type: "deno.job_page" }>;
export type AcceptsJobPageMessage = Kept<JobPageMessage, now.JobPageMessage>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_put" }>;
export type AcceptsSchedulePutMessage = Kept<SchedulePutMessage, now.SchedulePutMessage>;
export type SchedulePageMessage = Named<now.SchedulePageMessage, { next?: string;
  request_id: bigint; schedules: ReadonlyArray<ScheduleEntry>; type: "deno.schedule_page" }>;
export type AcceptsSchedulePageMessage = Kept<SchedulePageMessage, now.SchedulePageMessage>;
export type JobFinishedMessage = Named<now.JobFinishedMessage, { descending?: boolean;
  group: string; limit: number; min_age_ms?: bigint; namespace: string; request_id: bigint;
  shard: number; skip?: number; state: "completed" | "dead"; stream: string; tenant_id: string;
  type: "deno.job_finished" }>;
export type AcceptsJobFinishedMessage = Kept<JobFinishedMessage, now.JobFinishedMessage>;
export type JobPruneMessage = Named<now.JobPruneMessage, { as_of?: bigint; group: string;
  keep?: number; limit: number; min_age_ms?: bigint; namespace: string; request_id: bigint;
  shard: number; state: "completed" | "dead"; stream: string; tenant_id: string;
  type: "deno.job_prune" }>;
export type AcceptsJobPruneMessage = Kept<JobPruneMessage, now.JobPruneMessage>;
export type JobRemoveMessage = Named<now.JobRemoveMessage, { group: string; log_id?: string;
  namespace: string; offsets: ReadonlyArray<bigint>; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "deno.job_remove" }>;
export type AcceptsJobRemoveMessage = Kept<JobRemoveMessage, now.JobRemoveMessage>;
export type JobOffsetsMessage = Named<now.JobOffsetsMessage, { count?: bigint;
  offsets: ReadonlyArray<bigint>; request_id: bigint; type: "deno.job_offsets" }>;
export type AcceptsJobOffsetsMessage = Kept<JobOffsetsMessage, now.JobOffsetsMessage>;
export type JobReportMessage = Named<now.JobReportMessage, { group: string; namespace: string;
  offset: bigint; origin?: string; progress: Uint8Array<ArrayBufferLike>; progress_version: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "deno.job_report" }>;
export type AcceptsJobReportMessage = Kept<JobReportMessage, now.JobReportMessage>;
export type JobReportedMessage = Named<now.JobReportedMessage, {
  progress?: Uint8Array<ArrayBufferLike>; progress_version: bigint; request_id: bigint;
  stored: boolean; type: "deno.job_reported" }>;
export type AcceptsJobReportedMessage = Kept<JobReportedMessage, now.JobReportedMessage>;
export type JobChange = Named<now.JobChange, { at_ms: bigint; id?: string; lapsed?: boolean;
  offset?: bigint; origin?: string; state: string }>;
export type AcceptsJobChange = Kept<JobChange, now.JobChange>;
export type JobSavedMessage = Named<now.JobSavedMessage, { epoch?: bigint; may_restart?: boolean;
  now_ms: bigint; progress?: Uint8Array<ArrayBufferLike>; renewed?: boolean; request_id: bigint;
  steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; type: "deno.job_saved" }>;
export type AcceptsJobSavedMessage = Kept<JobSavedMessage, now.JobSavedMessage>;
export type JobRestartMessage = Named<now.JobRestartMessage, { attempts: number;
  awaited: ReadonlyArray<string>; data: Uint8Array<ArrayBufferLike>; delay_ms: bigint;
  group: string; log_id?: string; namespace: string; offset: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; token: number; type: "deno.job_restart" }>;
export type AcceptsJobRestartMessage = Kept<JobRestartMessage, now.JobRestartMessage>;
export type JobRerunMessage = Named<now.JobRerunMessage, { group: string;
  names: ReadonlyArray<string>; namespace: string; offset: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; type: "deno.job_rerun" }>;
export type AcceptsJobRerunMessage = Kept<JobRerunMessage, now.JobRerunMessage>;
export type JobSendMessage = Named<now.JobSendMessage, { group: string; id?: string;
  log_id?: string; name: string; namespace: string; nonce?: number; offset?: bigint;
  origin?: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.job_send"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsJobSendMessage = Kept<JobSendMessage, now.JobSendMessage>;
export type QueueEventPageMessage = Named<now.QueueEventPageMessage, {
  events: ReadonlyArray<JobChange>; gap?: boolean; next: string; request_id: bigint;
  type: "deno.queue_event_page" }>;
export type AcceptsQueueEventPageMessage = Kept<QueueEventPageMessage, now.QueueEventPageMessage>;
export type ScheduleSetMessage = Named<now.ScheduleSetMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_set" }>;
export type AcceptsScheduleSetMessage = Kept<ScheduleSetMessage, now.ScheduleSetMessage>;
export type ScheduleSetStrictMessage = Named<now.ScheduleSetStrictMessage, { group?: string;
  job: JobContent; name: string; namespace: string; request_id: bigint; rule: ScheduleRule;
  shard: number; stream: string; tenant_id: string; type: "deno.schedule_set_strict" }>;
export type AcceptsScheduleSetStrictMessage = Kept<ScheduleSetStrictMessage,
  now.ScheduleSetStrictMessage>;
export type JobWaitMessage = Named<now.JobWaitMessage, { group: string; ids: ReadonlyArray<string>;
  log_id?: string; namespace: string; nonces?: ReadonlyArray<number>;
  offsets: ReadonlyArray<bigint>; origin?: string; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "deno.job_wait"; wait_ms: number }>;
export type AcceptsJobWaitMessage = Kept<JobWaitMessage, now.JobWaitMessage>;
export type JobWaitedMessage = Named<now.JobWaitedMessage, { ended: ReadonlyArray<number>;
  jobs: ReadonlyArray<JobEntry>; request_id: bigint; type: "deno.job_waited";
  unknown: ReadonlyArray<number> }>;
export type AcceptsJobWaitedMessage = Kept<JobWaitedMessage, now.JobWaitedMessage>;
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
  GroupRedriveMessage | GroupSeekMessage | JobAckMessage | JobAddMessage | JobAddStrictMessage |
  JobAddedMessage | JobCancelManyMessage | JobCancelMessage | JobChangedMessage |
  JobFinishedMessage | JobGetMessage | JobHoldMessage | JobListMessage | JobOffsetsMessage |
  JobPageMessage | JobParkMessage | JobPromoteMessage | JobPruneMessage | JobRemoveMessage |
  JobReportMessage | JobReportedMessage | JobRerunMessage | JobRestartMessage | JobSaveMessage |
  JobSavedMessage | JobSendMessage | JobSentMessage | JobTimeOutMessage | JobWaitMessage |
  JobWaitedMessage | JobWakeMessage | JobsCancelledMessage | KafkaEndsInfoMessage |
  KafkaEndsMessage | KafkaGroupPageMessage | KafkaGroupsMessage | NotLeaderMessage |
  OffsetForTimeMessage | OffsetValueMessage | OkMessage | ProducerInitMessage |
  ProducerInitOkMessage | PublishBatchMessage | PublishErrorMessage | PublishIdempotentMessage |
  PublishIfMessage | PublishMessage | PublishOkMessage | PublishRefusedMessage |
  PublishWidthMessage | QueueConfigureMessage | QueueDescribeMessage | QueueDrainMessage |
  QueueDrainedMessage | QueueEventPageMessage | QueueEventsMessage | QueueInfoMessage |
  QueueListMessage | QueuePageMessage | RestoreCommitMessage | RestoreLogMessage |
  RestoreOpenMessage | ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage |
  SchedulePutMessage | ScheduleSetMessage | ScheduleSetStrictMessage | ShardInspectInfoMessage |
  ShardInspectMessage | ShardMovedMessage | ShardOwnersMessage | ShardOwnersViewMessage |
  StateGetMessage | StateValueMessage | StreamDeletedMessage | StreamReadMessage |
  StreamRecordsMessage | StreamShardsMessage | StreamShardsViewMessage |
  SubscribeCursorErrorMessage | SubscribeMessage | SubscribedMessage | SubscriptionEndedMessage |
  SubscriptionLaggedMessage | SubscriptionsListInfoMessage | SubscriptionsListMessage |
  TopologyMessage | TopologyViewMessage | TrimBeforeMessage | TrimOkMessage | UnsupportedMessage>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type MessageType = Grown<now.MessageType,
  "auth" | "auth_ok" | "cache_condition_result" | "cache_delete" | "cache_delete_if" |
  "cache_event" | "cache_get" | "cache_ok" | "cache_put" | "cache_put_if" | "cache_shards" |
  "cache_shards_view" | "cache_value" | "cache_watch" | "cache_watch_lagged" |
  "cache_watch_started" | "commit" | "commit_ok" | "counter_add" | "counter_get" |
  "counter_value" | "deno.backup_catalog" | "deno.backup_list" | "deno.backup_open" |
  "deno.backup_opened" | "deno.backup_read" | "deno.broker_stats" | "deno.broker_stats_info" |
  "deno.cache_key_page" | "deno.cache_keys" | "deno.counter_add_expiring" | "deno.counter_delete" |
  "deno.job_ack" | "deno.job_add" | "deno.job_add_strict" | "deno.job_added" | "deno.job_cancel" |
  "deno.job_cancel_many" | "deno.job_changed" | "deno.job_finished" | "deno.job_get" |
  "deno.job_hold" | "deno.job_list" | "deno.job_offsets" | "deno.job_page" | "deno.job_park" |
  "deno.job_promote" | "deno.job_prune" | "deno.job_remove" | "deno.job_report" |
  "deno.job_reported" | "deno.job_rerun" | "deno.job_restart" | "deno.job_save" |
  "deno.job_saved" | "deno.job_send" | "deno.job_sent" | "deno.job_time_out" | "deno.job_wait" |
  "deno.job_waited" | "deno.job_wake" | "deno.jobs_cancelled" | "deno.kafka_ends" |
  "deno.kafka_ends_info" | "deno.kafka_group_page" | "deno.kafka_groups" | "deno.queue_configure" |
  "deno.queue_describe" | "deno.queue_drain" | "deno.queue_drained" | "deno.queue_event_page" |
  "deno.queue_events" | "deno.queue_info" | "deno.queue_list" | "deno.queue_page" |
  "deno.restore_commit" | "deno.restore_log" | "deno.restore_open" | "deno.schedule_delete" |
  "deno.schedule_list" | "deno.schedule_page" | "deno.schedule_put" | "deno.schedule_set" |
  "deno.schedule_set_strict" | "error" | "event" | "event_batch" | "event_stream_hello" |
  "extension" | "group_ack" | "group_configure" | "group_configured" | "group_dead_letter" |
  "group_dead_letter_list" | "group_dead_letters" | "group_delete" | "group_deleted" |
  "group_describe" | "group_discard" | "group_extend" | "group_extended" | "group_info" |
  "group_nack" | "group_poll" | "group_position" | "group_records" | "group_redrive" |
  "group_seek" | "not_leader" | "offset_for_time" | "offset_value" | "ok" | "producer_init" |
  "producer_init_ok" | "publish" | "publish_batch" | "publish_error" | "publish_idempotent" |
  "publish_if" | "publish_ok" | "publish_refused" | "publish_width" | "shard_inspect" |
  "shard_inspect_info" | "shard_moved" | "shard_owners" | "shard_owners_view" | "state_get" |
  "state_value" | "stream_deleted" | "stream_read" | "stream_records" | "stream_shards" |
  "stream_shards_view" | "subscribe" | "subscribe_cursor_error" | "subscribed" |
  "subscription_ended" | "subscription_lagged" | "subscriptions_list" | "subscriptions_list_info" |
  "topology" | "topology_view" | "trim_before" | "trim_ok" | "unsupported">;
type ModuleValues = Kept<typeof now, {
  MAX_RECORD_BYTES: number; JOB_LIMITS: { batch: 1024; errorLength: 4096; jobBytes: 8000000;
    nameLength: 128; priority: 7; progressBytes: 65536; restartBytes: number; resultBytes: 65536;
    scheduledBytes: 65536; selection: 10000; skip: 100000; stepBytes: number; stepEntries: 4000;
    steps: 1000; timeMs: 35000000000000; waitBatch: 128 };
  jobProblem: (job: JobContent, maxBytes: number) => null | string;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  decodeRequest: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
