// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AckDurability, DeadLetterRecord, SubscriptionEndedMessage } from "../55b7a79/wire.ts";
import type { CacheCondition, CacheEventMessage, CacheWatchLaggedMessage, ErrorDetail,
  ErrorMessage, EventStreamHelloMessage, ExtensionMessage, NotLeaderMessage, OkMessage,
  RefusedReason, RoutingMapping, ShardAssignment, ShardFence, ShardLease, ShardMovedMessage,
  ShardOwner, ShardReplica, StateChange, StreamDeletedMessage, SubscribeStart, SubscriptionFilter,
  SubscriptionLaggedMessage, TopologyMessage, TopologyViewMessage,
  UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheWatchStartedMessage, GroupListEntry, JobContent, JobState,
  SubscribeCursorErrorMessage, SubscribedMessage } from "../baf0b31/wire.ts";

export type WithRequestId = Named<now.WithRequestId, { request_id: bigint }>;
export type AboutNamespace = Named<now.AboutNamespace, { tenant_id: string; namespace: string }>;
export type AboutCache = Named<now.AboutCache, AboutNamespace & { cache: string }>;
export type AboutKey = Named<now.AboutKey, AboutCache & { key: string }>;
export type AboutStream = Named<now.AboutStream, AboutNamespace & { stream: string }>;
export type AboutShard = Named<now.AboutShard, AboutStream & { shard: number }>;
export type AboutGroup = Named<now.AboutGroup, AboutShard & { group: string }>;
export type StreamRecord = Named<now.StreamRecord, { offset: bigint; payload: Uint8Array;
  publisher?: string; timestamp_micros: bigint; block?: Uint8Array }>;
export type GroupRecord = Named<now.GroupRecord, { offset: bigint; payload: Uint8Array;
  attempts: number; skipped_before: bigint; publisher?: string; timestamp_micros?: bigint;
  block?: Uint8Array; job_id?: string; schedule?: string; tick_ms?: bigint; was_lost?: boolean }>;
export type ShardView = Named<now.ShardView, { node_id: string; shards: number; role: string;
  phase: string; serving: boolean; reason?: string; detail?: string; generation?: bigint;
  assignment?: ShardAssignment; fence?: ShardFence; lease?: ShardLease; tail?: bigint;
  committed?: bigint; accepted_generation?: bigint; replicas: readonly ShardReplica[];
  oldest?: bigint; stored_bytes?: bigint }>;
export type SubscriptionCursor = Named<now.SubscriptionCursor, AboutShard & {
  subscriber_id: bigint }>;
export type SubscriptionInfo = Named<now.SubscriptionInfo, AboutShard & { subscriber_id: bigint;
  subscription_id?: bigint; connection?: bigint; peer?: string; principal?: string; policy: string;
  depth: bigint; capacity: bigint; dropped: bigint; position?: bigint; tail: bigint;
  age_ms: bigint }>;
export type AuthMessage = Named<now.AuthMessage, { type: "auth"; tenant_id: string; token: string;
  client_flags?: number; client_features?: number; client_features_hi?: number;
  client_flags_ext?: number; deno_features?: number }>;
export type AuthOkMessage = Named<now.AuthOkMessage, { type: "auth_ok"; server_flags: number;
  server_features?: number; server_features_hi?: number; server_flags_ext?: number;
  listener_ports?: readonly number[]; publish_window?: number; deno_features?: number }>;
export type StreamShardsMessage = Named<now.StreamShardsMessage, AboutStream & WithRequestId & {
  type: "stream_shards" }>;
export type StreamShardsViewMessage = Named<now.StreamShardsViewMessage, WithRequestId & {
  type: "stream_shards_view"; shards: number; routing?: RoutingMapping;
  ack_durability?: AckDurability }>;
export type CacheShardsMessage = Named<now.CacheShardsMessage, AboutCache & WithRequestId & {
  type: "cache_shards" }>;
export type CacheShardsViewMessage = Named<now.CacheShardsViewMessage, WithRequestId & {
  type: "cache_shards_view"; shards: number }>;
export type ShardOwnersMessage = Named<now.ShardOwnersMessage, AboutNamespace & WithRequestId & {
  type: "shard_owners"; name: string; kind: "stream" | "cache" }>;
export type ShardOwnersViewMessage = Named<now.ShardOwnersViewMessage, WithRequestId & {
  type: "shard_owners_view"; owners: readonly ShardOwner[] }>;
export type PublishMessage = Named<now.PublishMessage, AboutStream & { type: "publish";
  payload: Uint8Array; key?: Uint8Array; shard?: number; request_id?: bigint;
  ack?: "none" | "per_message" | "per_batch" }>;
export type PublishBatchMessage = Named<now.PublishBatchMessage, AboutStream & {
  type: "publish_batch"; payloads: readonly Uint8Array[]; blocks?: readonly Uint8Array[];
  key?: Uint8Array; shard?: number; request_id?: bigint;
  ack?: "none" | "per_message" | "per_batch" }>;
export type PublishWidthMessage = Named<now.PublishWidthMessage, AboutStream & {
  type: "publish_width"; shards: number; routing?: RoutingMapping }>;
export type PublishOkMessage = Named<now.PublishOkMessage, WithRequestId & { type: "publish_ok";
  offset?: bigint }>;
export type PublishErrorMessage = Named<now.PublishErrorMessage, WithRequestId & {
  type: "publish_error"; message: string; code?: string; retry?: string; detail?: ErrorDetail }>;
export type ProducerInitMessage = Named<now.ProducerInitMessage, WithRequestId & {
  type: "producer_init" }>;
export type ProducerInitOkMessage = Named<now.ProducerInitOkMessage, WithRequestId & {
  type: "producer_init_ok"; producer_id: bigint }>;
export type PublishIdempotentMessage = Named<now.PublishIdempotentMessage,
  AboutStream & WithRequestId & { type: "publish_idempotent"; payloads: readonly Uint8Array[];
  blocks?: readonly Uint8Array[]; key?: Uint8Array; shard?: number; producer_id: bigint;
  sequence: bigint }>;
export type PublishRefusedMessage = Named<now.PublishRefusedMessage, WithRequestId & {
  type: "publish_refused"; reason: RefusedReason; message: string }>;
export type PublishIfMessage = Named<now.PublishIfMessage, AboutStream & WithRequestId & {
  type: "publish_if"; payloads: readonly Uint8Array[]; blocks?: readonly Uint8Array[];
  key?: Uint8Array; shard?: number; expected_offset: bigint }>;
export type SubscribeMessage = Named<now.SubscribeMessage, AboutStream & { type: "subscribe";
  subscription_id?: bigint; start?: SubscribeStart; shard?: number; queue_capacity?: number;
  end?: bigint; log_id?: string }>;
export type EventMessage = Named<now.EventMessage, AboutStream & { type: "event";
  payload: Uint8Array; offset?: bigint }>;
export type EventBatchMessage = Named<now.EventBatchMessage, AboutStream & { type: "event_batch";
  payloads: readonly Uint8Array[]; base_offset?: bigint }>;
export type CommitMessage = Named<now.CommitMessage, AboutStream & WithRequestId & {
  type: "commit"; entity_key: Uint8Array; event: Uint8Array; changes: readonly StateChange[];
  expected_offset?: bigint; shard?: number }>;
export type CommitOkMessage = Named<now.CommitOkMessage, WithRequestId & { type: "commit_ok";
  offset: bigint }>;
export type StateGetMessage = Named<now.StateGetMessage, AboutStream & WithRequestId & {
  type: "state_get"; entity_key: Uint8Array; key: string; shard?: number }>;
export type StateValueMessage = Named<now.StateValueMessage, WithRequestId & { type: "state_value";
  value: Uint8Array | null; version?: bigint; as_of?: bigint }>;
export type StreamReadMessage = Named<now.StreamReadMessage, AboutShard & WithRequestId & {
  type: "stream_read"; from: bigint; end?: bigint; max_records: number; max_bytes: bigint;
  with_blocks?: boolean }>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, WithRequestId & {
  type: "stream_records"; records: readonly StreamRecord[]; next_offset: bigint }>;
export type OffsetForTimeMessage = Named<now.OffsetForTimeMessage, AboutShard & WithRequestId & {
  type: "offset_for_time"; at_micros: bigint }>;
export type OffsetValueMessage = Named<now.OffsetValueMessage, WithRequestId & {
  type: "offset_value"; offset?: bigint }>;
export type TrimBeforeMessage = Named<now.TrimBeforeMessage, AboutShard & WithRequestId & {
  type: "trim_before"; before: bigint; expected_offset: bigint; headers?: Uint8Array }>;
export type TrimOkMessage = Named<now.TrimOkMessage, WithRequestId & { type: "trim_ok";
  offset?: bigint; oldest: bigint }>;
export type CachePutMessage = Named<now.CachePutMessage, AboutKey & { type: "cache_put";
  value: Uint8Array; request_id?: bigint; ttl_ms: bigint | null }>;
export type CacheGetMessage = Named<now.CacheGetMessage, AboutKey & { type: "cache_get";
  request_id?: bigint }>;
export type CacheDeleteMessage = Named<now.CacheDeleteMessage, AboutKey & { type: "cache_delete";
  request_id?: bigint }>;
export type CacheOkMessage = Named<now.CacheOkMessage, WithRequestId & { type: "cache_ok" }>;
export type CacheValueMessage = Named<now.CacheValueMessage, AboutKey & { type: "cache_value";
  value: Uint8Array | null; request_id?: bigint; version?: bigint }>;
export type CachePutIfMessage = Named<now.CachePutIfMessage, AboutKey & WithRequestId & {
  type: "cache_put_if"; value: Uint8Array; ttl_ms?: bigint; condition: CacheCondition }>;
export type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, AboutKey & WithRequestId & {
  type: "cache_delete_if"; version: bigint }>;
export type CacheConditionResultMessage = Named<now.CacheConditionResultMessage, WithRequestId & {
  type: "cache_condition_result"; applied: boolean; version?: bigint }>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, AboutCache & { type: "cache_watch";
  key?: string; prefix?: string; shard?: number; from_offset?: bigint; retained: boolean;
  subscription_id?: bigint; tell_expiry?: boolean; log_id?: string }>;
export type CounterAddMessage = Named<now.CounterAddMessage, AboutKey & WithRequestId & {
  type: "counter_add"; delta: bigint }>;
export type CounterGetMessage = Named<now.CounterGetMessage, AboutKey & WithRequestId & {
  type: "counter_get" }>;
export type CounterAddExpiringMessage = Named<now.CounterAddExpiringMessage,
  AboutKey & WithRequestId & { type: "deno.counter_add_expiring"; delta: bigint; ttl_ms?: bigint }>;
export type CounterDeleteMessage = Named<now.CounterDeleteMessage, AboutKey & WithRequestId & {
  type: "deno.counter_delete" }>;
export type CounterValueMessage = Named<now.CounterValueMessage, WithRequestId & {
  type: "counter_value"; value?: bigint; remaining_ms?: bigint }>;
export type CacheKeysMessage = Named<now.CacheKeysMessage, AboutCache & WithRequestId & {
  type: "deno.cache_keys"; shard: number; prefix: string; after?: string; limit: number }>;
export type CacheKeyPageMessage = Named<now.CacheKeyPageMessage, WithRequestId & {
  type: "deno.cache_key_page"; keys: readonly string[]; more: boolean }>;
export type GroupPollMessage = Named<now.GroupPollMessage, AboutGroup & WithRequestId & {
  type: "group_poll"; max_records: number; wait_ms: bigint; consumer?: string; reclaim: boolean;
  visibility_ms: bigint; max_attempts?: number; tell_claim?: boolean; tell_jobs?: boolean;
  worker?: number; free?: number; queue?: boolean }>;
export type GroupAckMessage = Named<now.GroupAckMessage, AboutGroup & WithRequestId & {
  type: "group_ack"; offset: bigint; log_id?: string; attempts?: number; result?: Uint8Array;
  result_error?: string; token?: number }>;
export type GroupNackMessage = Named<now.GroupNackMessage, AboutGroup & WithRequestId & {
  type: "group_nack"; offset: bigint; delay_ms: bigint; attempts: number; reason?: string;
  log_id?: string; unstarted?: boolean; token?: number; detail?: string; exact?: boolean }>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, AboutGroup & WithRequestId & {
  type: "group_extend"; offset: bigint; attempts: number; extend_ms: bigint; log_id?: string;
  token?: number; unstarted?: boolean }>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage,
  AboutGroup & WithRequestId & { type: "group_dead_letter"; offset: bigint; reason?: string;
  log_id?: string; attempts?: number; token?: number; detail?: string }>;
export type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage,
  AboutGroup & WithRequestId & { type: "group_dead_letters"; records_from?: bigint }>;
export type GroupDiscardMessage = Named<now.GroupDiscardMessage, AboutGroup & WithRequestId & {
  type: "group_discard"; offset: bigint }>;
export type GroupRedriveMessage = Named<now.GroupRedriveMessage, AboutGroup & WithRequestId & {
  type: "group_redrive"; offset: bigint }>;
export type GroupSeekMessage = Named<now.GroupSeekMessage, AboutGroup & WithRequestId & {
  type: "group_seek"; start: SubscribeStart; if_new: boolean }>;
export type GroupDescribeMessage = Named<now.GroupDescribeMessage, AboutGroup & WithRequestId & {
  type: "group_describe"; with_finished?: boolean }>;
export type GroupDeleteMessage = Named<now.GroupDeleteMessage, AboutGroup & WithRequestId & {
  type: "group_delete" }>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, WithRequestId & {
  type: "group_records"; records: readonly GroupRecord[]; log_id?: string; visible_ms?: bigint;
  limited?: boolean; token?: number }>;
export type GroupExtendedMessage = Named<now.GroupExtendedMessage, WithRequestId & {
  type: "group_extended"; visible_ms: bigint }>;
export type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, WithRequestId & {
  type: "group_dead_letter_list"; offsets: readonly bigint[];
  records?: readonly DeadLetterRecord[] }>;
export type GroupPositionMessage = Named<now.GroupPositionMessage, WithRequestId & {
  type: "group_position"; offset: bigint; moved: boolean }>;
export type GroupInfoMessage = Named<now.GroupInfoMessage, WithRequestId & { type: "group_info";
  committed?: bigint; tail: bigint; in_flight: bigint; owed: bigint; dead_letters: bigint;
  finished?: bigint; claims?: "leader" | "durable" }>;
export type GroupDeletedMessage = Named<now.GroupDeletedMessage, WithRequestId & {
  type: "group_deleted"; existed: boolean }>;
export type ShardInspectMessage = Named<now.ShardInspectMessage, AboutNamespace & WithRequestId & {
  type: "shard_inspect"; name: string; kind: "stream" | "cache"; shard: number }>;
export type ShardInspectInfoMessage = Named<now.ShardInspectInfoMessage, WithRequestId & {
  type: "shard_inspect_info"; view: ShardView }>;
export type SubscriptionsListMessage = Named<now.SubscriptionsListMessage, WithRequestId & {
  type: "subscriptions_list"; filter: SubscriptionFilter; limit?: number;
  cursor?: SubscriptionCursor }>;
export type SubscriptionsListInfoMessage = Named<now.SubscriptionsListInfoMessage,
  WithRequestId & { type: "subscriptions_list_info"; node_id: string;
  subscriptions: readonly SubscriptionInfo[]; next_cursor?: SubscriptionCursor }>;
export type JobReceipt = Named<now.JobReceipt, { offset?: bigint; duplicate?: boolean;
  nonce?: number }>;
export type JobFailure = Named<now.JobFailure, { attempt: number; at_ms: bigint; text: string }>;
export type JobEntry = Named<now.JobEntry, { state: JobState; id?: string; offset?: bigint;
  payload?: Uint8Array; block?: Uint8Array; priority: number; attempts: number; due_ms?: bigint;
  result?: Uint8Array; result_error?: string; reason?: string; nonce?: number;
  superseded?: boolean; added_ms?: bigint; started_ms?: bigint; finished_ms?: bigint;
  errors?: readonly JobFailure[]; parked?: boolean; steps?: readonly Uint8Array[];
  progress?: Uint8Array; progress_version?: bigint; truncated?: boolean }>;
export type ScheduleRule = Named<now.ScheduleRule, { cron?: string; time_zone?: string;
  every_ms?: bigint; missed?: "one" | "none" | "all"; start_ms?: bigint; end_ms?: bigint;
  count?: number; skip_overlap?: boolean }>;
export type ScheduleEntry = Named<now.ScheduleEntry, { name: string; rule: ScheduleRule;
  payload: Uint8Array; next_ms?: bigint; block?: Uint8Array; priority?: number; attempts?: number;
  fired?: number }>;
export type GroupLimits = Named<now.GroupLimits, { paused?: boolean; keep?: boolean;
  claims?: "leader" | "durable"; attempts?: number; concurrency?: number; key_concurrency?: number;
  rate_max?: number; rate_per_ms?: number; result_ttl_ms?: number; retention_ms?: bigint;
  dead_retention_ms?: bigint; key_rate_max?: number; key_rate_per_ms?: number; backoff_ms?: number;
  max_backoff_ms?: number }>;
export type JobAddMessage = Named<now.JobAddMessage, AboutShard & WithRequestId & {
  type: "deno.job_add"; group?: string; producer: string; sequence: number;
  jobs: readonly JobContent[]; shards?: number; routing?: RoutingMapping }>;
export type JobAddedMessage = Named<now.JobAddedMessage, WithRequestId & { type: "deno.job_added";
  jobs: readonly JobReceipt[]; log_id?: string }>;
export type JobAck = Named<now.JobAck, { offset: bigint; attempts: number; result?: Uint8Array;
  result_error?: string; token?: number }>;
export type JobAckMessage = Named<now.JobAckMessage, AboutGroup & WithRequestId & {
  type: "deno.job_ack"; log_id?: string; acks: readonly JobAck[] }>;
export type JobCancelMessage = Named<now.JobCancelMessage, AboutGroup & WithRequestId & {
  type: "deno.job_cancel"; id?: string; offset?: bigint; nonce?: number; log_id?: string;
  force?: boolean }>;
export type JobPromoteMessage = Named<now.JobPromoteMessage, AboutGroup & WithRequestId & {
  type: "deno.job_promote"; id?: string; offset?: bigint; nonce?: number; log_id?: string }>;
export type QueueDrainMessage = Named<now.QueueDrainMessage, AboutGroup & WithRequestId & {
  type: "deno.queue_drain"; delayed: boolean; before?: bigint }>;
export type QueueDrainedMessage = Named<now.QueueDrainedMessage, WithRequestId & {
  type: "deno.queue_drained"; count: number; next?: bigint }>;
export type JobChangedMessage = Named<now.JobChangedMessage, WithRequestId & {
  type: "deno.job_changed"; found: boolean; steps?: readonly Uint8Array[] }>;
export type JobGetMessage = Named<now.JobGetMessage, AboutGroup & WithRequestId & {
  type: "deno.job_get"; id?: string; offset?: bigint; wait_ms?: number; nonce?: number;
  log_id?: string; with_steps?: boolean; progress_version?: bigint }>;
export type JobListMessage = Named<now.JobListMessage, AboutGroup & WithRequestId & {
  type: "deno.job_list"; state: JobState; after?: string; descending?: boolean; parked?: boolean;
  preview_bytes?: number }>;
export type JobPageMessage = Named<now.JobPageMessage, WithRequestId & { type: "deno.job_page";
  jobs: readonly JobEntry[]; next?: string; descending?: boolean }>;
export type QueueConfigureMessage = Named<now.QueueConfigureMessage, AboutGroup & WithRequestId & {
  type: "deno.queue_configure"; settings: GroupLimits; if_unset?: boolean }>;
export type QueueDescribeMessage = Named<now.QueueDescribeMessage, AboutGroup & WithRequestId & {
  type: "deno.queue_describe" }>;
export type QueueInfoMessage = Named<now.QueueInfoMessage, WithRequestId & {
  type: "deno.queue_info"; settings: GroupLimits; delayed: bigint; waiting: bigint; active: bigint;
  retrying: bigint; dead: bigint; parked?: bigint }>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, AboutShard & WithRequestId & {
  type: "deno.schedule_put"; group?: string; name: string; rule: ScheduleRule; job: JobContent }>;
export type ScheduleDeleteMessage = Named<now.ScheduleDeleteMessage, AboutShard & WithRequestId & {
  type: "deno.schedule_delete"; name: string }>;
export type ScheduleListMessage = Named<now.ScheduleListMessage, AboutGroup & WithRequestId & {
  type: "deno.schedule_list"; after?: string }>;
export type SchedulePageMessage = Named<now.SchedulePageMessage, WithRequestId & {
  type: "deno.schedule_page"; schedules: readonly ScheduleEntry[]; next?: string }>;
export type GroupConfigureMessage = Named<now.GroupConfigureMessage,
  AboutStream & WithRequestId & { type: "group_configure"; shard?: number; group: string;
  claims: "leader" | "durable" }>;
export type GroupConfiguredMessage = Named<now.GroupConfiguredMessage, WithRequestId & {
  type: "group_configured"; claims: "leader" | "durable" }>;
export type QueueListMessage = Named<now.QueueListMessage, AboutNamespace & WithRequestId & {
  type: "deno.queue_list"; after?: string }>;
export type QueueEntry = Named<now.QueueEntry, { stream: string; group: string }>;
export type QueuePageMessage = Named<now.QueuePageMessage, WithRequestId & {
  type: "deno.queue_page"; queues: readonly QueueEntry[]; leaders: readonly string[];
  next?: string }>;
export type JobChange = Named<now.JobChange, { state: string; at_ms: bigint; offset?: bigint;
  id?: string }>;
export type JobSaveMessage = Named<now.JobSaveMessage, AboutGroup & WithRequestId & {
  type: "deno.job_save"; offset: bigint; attempts: number; token: number; log_id?: string;
  steps: readonly Uint8Array[]; progress?: Uint8Array; load_bytes?: number }>;
export type JobSavedMessage = Named<now.JobSavedMessage, WithRequestId & { type: "deno.job_saved";
  now_ms: bigint; steps?: readonly Uint8Array[]; progress?: Uint8Array }>;
export type JobParkMessage = Named<now.JobParkMessage, AboutGroup & WithRequestId & {
  type: "deno.job_park"; offset: bigint; attempts: number; token: number; log_id?: string;
  delay_ms: bigint; wakes?: number; whole_key?: boolean }>;
export type JobWakeMessage = Named<now.JobWakeMessage, AboutGroup & WithRequestId & {
  type: "deno.job_wake"; offset: bigint; count: number }>;
export type JobHoldMessage = Named<now.JobHoldMessage, AboutGroup & WithRequestId & {
  type: "deno.job_hold"; ids: readonly string[]; hold_ms: bigint }>;
export type QueueEventsMessage = Named<now.QueueEventsMessage, AboutGroup & WithRequestId & {
  type: "deno.queue_events"; after?: string; wait_ms: number }>;
export type QueueEventPageMessage = Named<now.QueueEventPageMessage, WithRequestId & {
  type: "deno.queue_event_page"; events: readonly JobChange[]; next: string; gap?: boolean }>;
export type ScheduleSetMessage = Named<now.ScheduleSetMessage, AboutShard & WithRequestId & {
  type: "deno.schedule_set"; group?: string; name: string; rule: ScheduleRule; job: JobContent }>;
export type JobWaitMessage = Named<now.JobWaitMessage, AboutGroup & WithRequestId & {
  type: "deno.job_wait"; offsets: readonly bigint[]; ids: readonly string[];
  nonces?: readonly number[]; wait_ms: number; log_id?: string }>;
export type JobWaitedMessage = Named<now.JobWaitedMessage, WithRequestId & {
  type: "deno.job_waited"; ended: readonly number[]; jobs: readonly JobEntry[];
  unknown: readonly number[] }>;
export type BackupLogName = Named<now.BackupLogName, (BackupLog)["log"]>;
export type BackupShard = Named<now.BackupShard, AboutNamespace & { kind: "stream" | "cache";
  name: string; shard: number; incarnation?: bigint }>;
export type BackupEpoch = Named<now.BackupEpoch, { generation: bigint; start: bigint }>;
export type BackupLog = Named<now.BackupLog, {
  log: "streams" | "groups" | "dead-letters" | "caches" | "counters"; base: bigint; next: bigint;
  epochs: readonly BackupEpoch[]; first?: bigint }>;
export type HeldLog = Named<now.HeldLog, {
  log: "streams" | "groups" | "dead-letters" | "caches" | "counters"; next: bigint;
  fingerprint: number }>;
export type BackupListMessage = Named<now.BackupListMessage, { type: "deno.backup_list" }>;
export type BackupCatalogMessage = Named<now.BackupCatalogMessage, { type: "deno.backup_catalog";
  document?: string }>;
export type BackupOpenMessage = Named<now.BackupOpenMessage, { type: "deno.backup_open";
  shard: BackupShard; held: readonly HeldLog[] }>;
export type BackupOpenedMessage = Named<now.BackupOpenedMessage, { type: "deno.backup_opened";
  logs: readonly BackupLog[] }>;
export type BackupReadMessage = Named<now.BackupReadMessage, { type: "deno.backup_read" }>;
export type RestoreOpenMessage = Named<now.RestoreOpenMessage, { type: "deno.restore_open";
  shard: BackupShard; bytes?: bigint }>;
export type RestoreLogMessage = Named<now.RestoreLogMessage, { type: "deno.restore_log";
  log: BackupLog }>;
export type RestoreCommitMessage = Named<now.RestoreCommitMessage, { type: "deno.restore_commit" }>;
export type BrokerStatsMessage = Named<now.BrokerStatsMessage, WithRequestId & {
  type: "deno.broker_stats"; with_connections?: boolean }>;
export type PolledGroup = Named<now.PolledGroup, { namespace: string; stream: string;
  group: string; idle_ms: bigint }>;
export type ConnectionEntry = Named<now.ConnectionEntry, { peer: string; tenant_id: string;
  principal: string; age_ms: bigint; subscriptions: number; groups: readonly PolledGroup[] }>;
export type BrokerStatsInfoMessage = Named<now.BrokerStatsInfoMessage, WithRequestId & {
  type: "deno.broker_stats_info"; node_id: string; uptime_ms: bigint; published: bigint;
  delivered: bigint; acknowledged: bigint; cache_requests: bigint; full_writes: bigint;
  failed_logs: number; damaged_logs: number; disk_bytes?: bigint; disk_free_bytes?: bigint;
  certificate_listener?: string; certificate_expires_at_ms?: bigint; version?: string;
  memory_bytes?: bigint; connection_count?: number; connections?: readonly ConnectionEntry[] }>;
export type KafkaOffset = Named<now.KafkaOffset, { partition: number; offset: bigint }>;
export type KafkaGroupsMessage = Named<now.KafkaGroupsMessage, AboutNamespace & WithRequestId & {
  type: "deno.kafka_groups"; topic?: string; after?: string }>;
export type KafkaGroupEntry = Named<now.KafkaGroupEntry, { group: string; state: string;
  members: number; topic: string; offsets: readonly KafkaOffset[] }>;
export type KafkaGroupPageMessage = Named<now.KafkaGroupPageMessage, WithRequestId & {
  type: "deno.kafka_group_page"; groups: readonly KafkaGroupEntry[]; leaders: readonly string[];
  complete: boolean; next?: string }>;
export type KafkaTopicGroup = Named<now.KafkaTopicGroup, { topic: string; group: string }>;
export type KafkaTopicEnds = Named<now.KafkaTopicEnds, { topic: string;
  offsets: readonly KafkaOffset[] }>;
export type KafkaEndsMessage = Named<now.KafkaEndsMessage, AboutNamespace & WithRequestId & {
  type: "deno.kafka_ends"; topics: readonly KafkaTopicGroup[] }>;
export type KafkaEndsInfoMessage = Named<now.KafkaEndsInfoMessage, WithRequestId & {
  type: "deno.kafka_ends_info"; topics: readonly KafkaTopicEnds[]; leaders: readonly string[] }>;
export type GroupListRequest = Named<now.GroupListRequest, { tenant_id: string; namespace: string;
  stream: string; after?: string; with_shards?: boolean }>;
export type GroupListAnswer = Named<now.GroupListAnswer, { groups: readonly GroupListEntry[];
  shards?: readonly { shard: number; tail: number }[]; next?: string }>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | OkMessage | ErrorMessage | UnsupportedMessage | ExtensionMessage |
  TopologyMessage | TopologyViewMessage | StreamShardsMessage | StreamShardsViewMessage |
  CacheShardsMessage | CacheShardsViewMessage | ShardOwnersMessage | ShardOwnersViewMessage |
  NotLeaderMessage | PublishMessage | PublishBatchMessage | PublishWidthMessage |
  PublishOkMessage | PublishErrorMessage | ProducerInitMessage | ProducerInitOkMessage |
  PublishIdempotentMessage | PublishRefusedMessage | PublishIfMessage | SubscribeMessage |
  SubscribedMessage | SubscribeCursorErrorMessage | EventStreamHelloMessage | EventMessage |
  EventBatchMessage | ShardMovedMessage | StreamDeletedMessage | SubscriptionEndedMessage |
  SubscriptionLaggedMessage | CommitMessage | CommitOkMessage | StateGetMessage |
  StateValueMessage | StreamReadMessage | StreamRecordsMessage | OffsetForTimeMessage |
  OffsetValueMessage | TrimBeforeMessage | TrimOkMessage | CachePutMessage | CacheGetMessage |
  CacheDeleteMessage | CacheOkMessage | CacheValueMessage | CachePutIfMessage |
  CacheDeleteIfMessage | CacheConditionResultMessage | CacheWatchMessage |
  CacheWatchStartedMessage | CacheEventMessage | CacheWatchLaggedMessage | CounterAddMessage |
  CounterAddExpiringMessage | CounterDeleteMessage | CounterGetMessage | CounterValueMessage |
  GroupPollMessage | GroupAckMessage | GroupNackMessage | GroupExtendMessage |
  GroupDeadLetterMessage | GroupDeadLettersMessage | GroupDiscardMessage | GroupRedriveMessage |
  GroupSeekMessage | GroupDescribeMessage | GroupDeleteMessage | GroupRecordsMessage |
  GroupExtendedMessage | GroupDeadLetterListMessage | GroupPositionMessage | GroupInfoMessage |
  GroupDeletedMessage | ShardInspectMessage | ShardInspectInfoMessage | SubscriptionsListMessage |
  SubscriptionsListInfoMessage | BackupCatalogMessage | BackupListMessage | BackupOpenedMessage |
  BackupOpenMessage | BackupReadMessage | RestoreCommitMessage | RestoreLogMessage |
  RestoreOpenMessage | BrokerStatsMessage | BrokerStatsInfoMessage | CacheKeysMessage |
  CacheKeyPageMessage | JobAddMessage | JobAddedMessage | JobAckMessage | JobCancelMessage |
  JobPromoteMessage | QueueDrainMessage | QueueDrainedMessage | JobChangedMessage | JobGetMessage |
  JobWaitMessage | JobSaveMessage | JobSavedMessage | JobParkMessage | JobWakeMessage |
  JobHoldMessage | QueueEventsMessage | QueueEventPageMessage | ScheduleSetMessage |
  JobWaitedMessage | JobListMessage | JobPageMessage | QueueConfigureMessage |
  QueueDescribeMessage | QueueInfoMessage | QueueListMessage | QueuePageMessage |
  KafkaGroupsMessage | KafkaGroupPageMessage | KafkaEndsMessage | KafkaEndsInfoMessage |
  SchedulePutMessage | ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage |
  GroupConfigureMessage | GroupConfiguredMessage>;
export type MessageType = Named<now.MessageType, (Message)["type"]>;
type ModuleValues = Kept<typeof now, {
  DENO_FEATURE_JSON_BLOCKS: 1; FLAG_LOG_BYTES: 1; MAX_KAFKA_END_TOPICS: 16;
    JOB_LIMITS: { batch: number; waitBatch: number; nameLength: number; priority: number;
    jobBytes: number; scheduledBytes: number; resultBytes: number; steps: number;
    stepBytes: number; progressBytes: number; errorLength: number; timeMs: number };
    CHILD_ID_PREFIX: "felix.child.";
  cronProblem: (cron: string | undefined) => string | null;
  readGroupListRequest: (body: unknown) => GroupListRequest;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
