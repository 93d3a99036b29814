// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthMessage, AuthOkMessage, BackupCatalogMessage, BackupListMessage,
  BackupOpenMessage, BackupOpenedMessage, BackupReadMessage, BrokerStatsInfoMessage,
  BrokerStatsMessage, CounterAddExpiringMessage, CounterDeleteMessage, CounterValueMessage,
  GroupAckMessage, GroupDeadLetterMessage, GroupExtendMessage, GroupNackMessage, GroupPollMessage,
  JobAckMessage, JobAddedMessage, JobCancelMessage, JobChangedMessage, JobGetMessage,
  JobHoldMessage, JobListMessage, JobPageMessage, JobParkMessage, JobPromoteMessage,
  JobWaitMessage, JobWaitedMessage, JobWakeMessage, KafkaEndsInfoMessage, KafkaEndsMessage,
  KafkaGroupPageMessage, KafkaGroupsMessage, PublishBatchMessage, PublishIdempotentMessage,
  QueueConfigureMessage, QueueEventPageMessage, QueueEventsMessage, QueueInfoMessage,
  QueueListMessage, QueuePageMessage, RestoreCommitMessage, RestoreLogMessage, RestoreOpenMessage,
  SchedulePageMessage, ScheduleRule, ShardInspectInfoMessage,
  StreamRecord } from "../8a08cea/wire.ts";
import type { CacheCondition, CacheDeleteMessage, CacheEventMessage, CacheOkMessage,
  CachePutMessage, CacheShardsMessage, CacheShardsViewMessage, CacheWatchLaggedMessage,
  CommitOkMessage, CounterAddMessage, CounterGetMessage, ErrorMessage, EventBatchMessage,
  EventMessage, EventStreamHelloMessage, ExtensionMessage, GroupDeleteMessage, GroupDeletedMessage,
  GroupDiscardMessage, GroupExtendedMessage, GroupPositionMessage, GroupRedriveMessage,
  GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage, OffsetValueMessage, OkMessage,
  ProducerInitMessage, ProducerInitOkMessage, PublishErrorMessage, PublishMessage,
  PublishOkMessage, PublishRefusedMessage, PublishWidthMessage, RoutingMapping,
  ShardInspectMessage, ShardMovedMessage, ShardOwnersMessage, ShardOwnersViewMessage, StateChange,
  StateGetMessage, StateValueMessage, StreamDeletedMessage, StreamShardsMessage, SubscribeStart,
  SubscriptionLaggedMessage, SubscriptionsListInfoMessage, SubscriptionsListMessage,
  TopologyMessage, TopologyViewMessage, TrimOkMessage,
  UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheKeyPageMessage, CacheKeysMessage, CacheWatchMessage, CacheWatchStartedMessage,
  GroupConfigureMessage, GroupConfiguredMessage, GroupDescribeMessage, GroupInfoMessage,
  QueueDescribeMessage, ScheduleDeleteMessage, ScheduleListMessage, SubscribeCursorErrorMessage,
  SubscribedMessage } from "../baf0b31/wire.ts";
import type { EventRecords, GroupDeadLetterListMessage, GroupDeadLettersMessage, RecordHeader,
  StreamShardsViewMessage, SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { attempts: number;
  block?: Uint8Array<ArrayBufferLike>; is_last?: boolean; job_id?: string; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; schedule?: string;
  skipped_before: bigint; tick_ms?: bigint; timestamp_micros?: bigint; was_lost?: boolean }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type PublishIfMessage = Named<now.PublishIfMessage, {
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; expected_offset: bigint;
  key?: Uint8Array<ArrayBufferLike>; log_id?: string; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; request_id: bigint; shard?: number;
  stream: string; tenant_id: string; type: "publish_if" }>;
export type AcceptsPublishIfMessage = Kept<PublishIfMessage, now.PublishIfMessage>;
export type SubscribeMessage = Named<now.SubscribeMessage, { end?: bigint; log_id?: string;
  namespace: string; queue_capacity?: number; shard?: number; start?: SubscribeStart;
  stream: string; subjects?: ReadonlyArray<string>; subscription_id?: bigint; tenant_id: string;
  type: "subscribe" }>;
export type AcceptsSubscribeMessage = Kept<SubscribeMessage, now.SubscribeMessage>;
export type CommitMessage = Named<now.CommitMessage, { changes: ReadonlyArray<StateChange>;
  entity_key: Uint8Array<ArrayBufferLike>; event: Uint8Array<ArrayBufferLike>;
  expected_offset?: bigint; log_id?: string; namespace: string; request_id: bigint; shard?: number;
  stream: string; tenant_id: string; type: "commit" }>;
export type AcceptsCommitMessage = Kept<CommitMessage, now.CommitMessage>;
export type StreamReadMessage = Named<now.StreamReadMessage, { end?: bigint; from: bigint;
  log_id?: string; max_bytes: bigint; max_records: number; namespace: string; request_id: bigint;
  shard: number; stream: string; subjects?: ReadonlyArray<string>; tenant_id: string;
  type: "stream_read"; with_blocks?: boolean }>;
export type AcceptsStreamReadMessage = Kept<StreamReadMessage, now.StreamReadMessage>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, { is_end?: boolean;
  log_id?: string; next_offset: bigint; records: ReadonlyArray<StreamRecord>; request_id: bigint;
  type: "stream_records" }>;
export type AcceptsStreamRecordsMessage = Kept<StreamRecordsMessage, now.StreamRecordsMessage>;
export type TrimBeforeMessage = Named<now.TrimBeforeMessage, { before: bigint;
  expected_offset: bigint; headers?: Uint8Array<ArrayBufferLike>; log_id?: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "trim_before" }>;
export type AcceptsTrimBeforeMessage = Kept<TrimBeforeMessage, now.TrimBeforeMessage>;
export type CacheGetMessage = Named<now.CacheGetMessage, { cache: string; key: string;
  log_id?: string; namespace: string; request_id?: bigint; tenant_id: string; type: "cache_get" }>;
export type AcceptsCacheGetMessage = Kept<CacheGetMessage, now.CacheGetMessage>;
export type CacheValueMessage = Named<now.CacheValueMessage, { cache: string; key: string;
  log_id?: string; namespace: string; request_id?: bigint; tenant_id: string; type: "cache_value";
  value: Uint8Array<ArrayBufferLike> | null; version?: bigint }>;
export type AcceptsCacheValueMessage = Kept<CacheValueMessage, now.CacheValueMessage>;
export type CachePutIfMessage = Named<now.CachePutIfMessage, { cache: string;
  condition: CacheCondition; key: string; log_id?: string; namespace: string; request_id: bigint;
  tenant_id: string; ttl_ms?: bigint; type: "cache_put_if"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCachePutIfMessage = Kept<CachePutIfMessage, now.CachePutIfMessage>;
export type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, { cache: string; key: string;
  log_id?: string; namespace: string; request_id: bigint; tenant_id: string;
  type: "cache_delete_if"; version: bigint }>;
export type AcceptsCacheDeleteIfMessage = Kept<CacheDeleteIfMessage, now.CacheDeleteIfMessage>;
export type CacheConditionResultMessage = Named<now.CacheConditionResultMessage, {
  applied: boolean; log_id?: string; request_id: bigint; type: "cache_condition_result";
  version?: bigint }>;
export type AcceptsCacheConditionResultMessage = Kept<CacheConditionResultMessage,
  now.CacheConditionResultMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { limited?: boolean;
  log_id?: string; records: ReadonlyArray<GroupRecord>; request_id: bigint; token?: number;
  type: "group_records"; visible_ms?: bigint }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type JobContent = Named<now.JobContent, { at_ms?: bigint; attempts?: number;
  block?: Uint8Array<ArrayBufferLike>; dedupe_ms?: bigint; delay_ms?: bigint; id?: string;
  payload: Uint8Array<ArrayBufferLike>; priority?: number; replace?: boolean; schedule?: string }>;
export type AcceptsJobContent = Kept<JobContent, now.JobContent>;
export type JobAddMessage = Named<now.JobAddMessage, { group?: string;
  jobs: ReadonlyArray<JobContent>; namespace: string; producer: string; request_id: bigint;
  routing?: RoutingMapping; sequence: number; shard: number; shards?: number; stream: string;
  tenant_id: string; type: "deno.job_add" }>;
export type AcceptsJobAddMessage = Kept<JobAddMessage, now.JobAddMessage>;
export type QueueDrainMessage = Named<now.QueueDrainMessage, { before?: bigint; delayed: boolean;
  group: string; markers?: ReadonlyArray<string>; namespace: string; request_id: bigint;
  shard: number; stream: string; tenant_id: string; type: "deno.queue_drain" }>;
export type AcceptsQueueDrainMessage = Kept<QueueDrainMessage, now.QueueDrainMessage>;
export type QueueDrainedMessage = Named<now.QueueDrainedMessage, { count: number; next?: bigint;
  request_id: bigint; steps?: ReadonlyArray<ReadonlyArray<Uint8Array<ArrayBufferLike>>>;
  type: "deno.queue_drained" }>;
export type AcceptsQueueDrainedMessage = Kept<QueueDrainedMessage, now.QueueDrainedMessage>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_put" }>;
export type AcceptsSchedulePutMessage = Kept<SchedulePutMessage, now.SchedulePutMessage>;
export type JobSaveMessage = Named<now.JobSaveMessage, { attempts: number; group: string;
  load_bytes?: number; log_id?: string; namespace: string; offset: bigint;
  progress?: Uint8Array<ArrayBufferLike>; renews?: boolean; request_id: bigint; shard: number;
  steps: ReadonlyArray<Uint8Array<ArrayBufferLike>>; stream: string; tenant_id: string;
  token: number; type: "deno.job_save" }>;
export type AcceptsJobSaveMessage = Kept<JobSaveMessage, now.JobSaveMessage>;
export type JobSavedMessage = Named<now.JobSavedMessage, { epoch?: bigint; now_ms: bigint;
  progress?: Uint8Array<ArrayBufferLike>; renewed?: boolean; request_id: bigint;
  steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; type: "deno.job_saved" }>;
export type AcceptsJobSavedMessage = Kept<JobSavedMessage, now.JobSavedMessage>;
export type JobSendMessage = Named<now.JobSendMessage, { group: string; id?: string;
  log_id?: string; name: string; namespace: string; nonce?: number; offset?: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "deno.job_send";
  value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsJobSendMessage = Kept<JobSendMessage, now.JobSendMessage>;
export type JobTimeOutMessage = Named<now.JobTimeOutMessage, { attempts: number; group: string;
  log_id?: string; name: string; namespace: string; offset: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; token: number; type: "deno.job_time_out" }>;
export type AcceptsJobTimeOutMessage = Kept<JobTimeOutMessage, now.JobTimeOutMessage>;
export type JobSentMessage = Named<now.JobSentMessage, {
  outcome: "delayed" | "duplicate" | "late" | "stored" | "unknown"; request_id: bigint;
  type: "deno.job_sent" }>;
export type AcceptsJobSentMessage = Kept<JobSentMessage, now.JobSentMessage>;
export type JobCancelManyMessage = Named<now.JobCancelManyMessage, { group: string;
  ids: ReadonlyArray<string>; markers: ReadonlyArray<string>; namespace: string;
  request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.job_cancel_many" }>;
export type AcceptsJobCancelManyMessage = Kept<JobCancelManyMessage, now.JobCancelManyMessage>;
export type JobsCancelledMessage = Named<now.JobsCancelledMessage, { handled: number;
  request_id: bigint; steps: ReadonlyArray<ReadonlyArray<Uint8Array<ArrayBufferLike>>>;
  type: "deno.jobs_cancelled" }>;
export type AcceptsJobsCancelledMessage = Kept<JobsCancelledMessage, now.JobsCancelledMessage>;
export type ScheduleSetMessage = Named<now.ScheduleSetMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_set" }>;
export type AcceptsScheduleSetMessage = Kept<ScheduleSetMessage, now.ScheduleSetMessage>;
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
  JobCancelManyMessage | JobCancelMessage | JobChangedMessage | JobGetMessage | JobHoldMessage |
  JobListMessage | JobPageMessage | JobParkMessage | JobPromoteMessage | JobSaveMessage |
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
  SchedulePutMessage | ScheduleSetMessage | ShardInspectInfoMessage | ShardInspectMessage |
  ShardMovedMessage | ShardOwnersMessage | ShardOwnersViewMessage | StateGetMessage |
  StateValueMessage | StreamDeletedMessage | StreamReadMessage | StreamRecordsMessage |
  StreamShardsMessage | StreamShardsViewMessage | SubscribeCursorErrorMessage | SubscribeMessage |
  SubscribedMessage | SubscriptionEndedMessage | SubscriptionLaggedMessage |
  SubscriptionsListInfoMessage | SubscriptionsListMessage | TopologyMessage | TopologyViewMessage |
  TrimBeforeMessage | TrimOkMessage | UnsupportedMessage>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type MessageType = Grown<now.MessageType,
  "auth" | "auth_ok" | "cache_condition_result" | "cache_delete" | "cache_delete_if" |
  "cache_event" | "cache_get" | "cache_ok" | "cache_put" | "cache_put_if" | "cache_shards" |
  "cache_shards_view" | "cache_value" | "cache_watch" | "cache_watch_lagged" |
  "cache_watch_started" | "commit" | "commit_ok" | "counter_add" | "counter_get" |
  "counter_value" | "deno.backup_catalog" | "deno.backup_list" | "deno.backup_open" |
  "deno.backup_opened" | "deno.backup_read" | "deno.broker_stats" | "deno.broker_stats_info" |
  "deno.cache_key_page" | "deno.cache_keys" | "deno.counter_add_expiring" | "deno.counter_delete" |
  "deno.job_ack" | "deno.job_add" | "deno.job_added" | "deno.job_cancel" | "deno.job_cancel_many" |
  "deno.job_changed" | "deno.job_get" | "deno.job_hold" | "deno.job_list" | "deno.job_page" |
  "deno.job_park" | "deno.job_promote" | "deno.job_save" | "deno.job_saved" | "deno.job_send" |
  "deno.job_sent" | "deno.job_time_out" | "deno.job_wait" | "deno.job_waited" | "deno.job_wake" |
  "deno.jobs_cancelled" | "deno.kafka_ends" | "deno.kafka_ends_info" | "deno.kafka_group_page" |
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
  JOB_LIMITS: { batch: 1024; errorLength: 4096; jobBytes: 8000000; nameLength: 128; priority: 7;
    progressBytes: 65536; resultBytes: 65536; scheduledBytes: 65536; stepBytes: number;
    stepEntries: 4000; steps: 1000; timeMs: 35000000000000; waitBatch: 128 };
  decodeEventRecords: (flags: number, payload: Uint8Array<ArrayBufferLike>,
    allocate?: (bytes: number) => Uint8Array<ArrayBufferLike>) => EventRecords;
  writeRecordBlock: (out: now.ByteWriter, key: Uint8Array<ArrayBufferLike> | string | undefined,
    headers: ReadonlyArray<RecordHeader>) => void;
  jobProblem: (job: JobContent, maxBytes: number) => null | string;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  decodeRequest: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
