// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AboutGroup, AboutKey, AboutShard, AboutStream, AuthMessage, AuthOkMessage,
  BackupCatalogMessage, BackupListMessage, BackupOpenMessage, BackupOpenedMessage,
  BackupReadMessage, BrokerStatsInfoMessage, BrokerStatsMessage, CacheDeleteMessage,
  CacheKeyPageMessage, CacheKeysMessage, CacheOkMessage, CachePutMessage, CacheShardsMessage,
  CacheShardsViewMessage, CacheWatchMessage, CommitOkMessage, CounterAddExpiringMessage,
  CounterAddMessage, CounterDeleteMessage, CounterGetMessage, CounterValueMessage,
  EventBatchMessage, EventMessage, GroupAckMessage, GroupConfigureMessage, GroupConfiguredMessage,
  GroupDeadLetterListMessage, GroupDeadLetterMessage, GroupDeadLettersMessage, GroupDeleteMessage,
  GroupDeletedMessage, GroupDescribeMessage, GroupDiscardMessage, GroupExtendMessage,
  GroupExtendedMessage, GroupInfoMessage, GroupNackMessage, GroupPollMessage, GroupPositionMessage,
  GroupRedriveMessage, GroupSeekMessage, JobAckMessage, JobAddedMessage, JobCancelMessage,
  JobChangedMessage, JobGetMessage, JobHoldMessage, JobListMessage, JobPageMessage, JobParkMessage,
  JobPromoteMessage, JobWaitMessage, JobWaitedMessage, JobWakeMessage, KafkaEndsInfoMessage,
  KafkaEndsMessage, KafkaGroupPageMessage, KafkaGroupsMessage, OffsetForTimeMessage,
  OffsetValueMessage, ProducerInitMessage, ProducerInitOkMessage, PublishBatchMessage,
  PublishErrorMessage, PublishIdempotentMessage, PublishMessage, PublishOkMessage,
  PublishRefusedMessage, PublishWidthMessage, QueueConfigureMessage, QueueDescribeMessage,
  QueueEventPageMessage, QueueEventsMessage, QueueInfoMessage, QueueListMessage, QueuePageMessage,
  RestoreCommitMessage, RestoreLogMessage, RestoreOpenMessage, ScheduleDeleteMessage,
  ScheduleListMessage, SchedulePageMessage, ScheduleRule, ShardInspectInfoMessage,
  ShardInspectMessage, ShardOwnersMessage, ShardOwnersViewMessage, StateGetMessage,
  StateValueMessage, StreamRecord, StreamShardsMessage, StreamShardsViewMessage,
  SubscriptionsListInfoMessage, SubscriptionsListMessage, TrimOkMessage,
  WithRequestId } from "../8a08cea/wire.ts";
import type { CacheCondition, CacheEventMessage, CacheWatchLaggedMessage, ErrorMessage,
  EventStreamHelloMessage, ExtensionMessage, NotLeaderMessage, OkMessage, RoutingMapping,
  ShardMovedMessage, StateChange, StreamDeletedMessage, SubscribeStart, SubscriptionLaggedMessage,
  TopologyMessage, TopologyViewMessage, UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheWatchStartedMessage, SubscribeCursorErrorMessage,
  SubscribedMessage } from "../baf0b31/wire.ts";
import type { EventRecords, RecordHeader, SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { offset: bigint; payload: Uint8Array;
  attempts: number; skipped_before: bigint; publisher?: string; timestamp_micros?: bigint;
  block?: Uint8Array; job_id?: string; schedule?: string; tick_ms?: bigint; was_lost?: boolean;
  is_last?: boolean }>;
export type PublishIfMessage = Named<now.PublishIfMessage, AboutStream & WithRequestId & {
  type: "publish_if"; payloads: readonly Uint8Array[]; blocks?: readonly Uint8Array[];
  key?: Uint8Array; shard?: number; expected_offset: bigint; log_id?: string }>;
export type SubscribeMessage = Named<now.SubscribeMessage, AboutStream & { type: "subscribe";
  subscription_id?: bigint; start?: SubscribeStart; shard?: number; queue_capacity?: number;
  end?: bigint; log_id?: string; subjects?: readonly string[] }>;
export type CommitMessage = Named<now.CommitMessage, AboutStream & WithRequestId & {
  type: "commit"; entity_key: Uint8Array; event: Uint8Array; changes: readonly StateChange[];
  expected_offset?: bigint; shard?: number; log_id?: string }>;
export type StreamReadMessage = Named<now.StreamReadMessage, AboutShard & WithRequestId & {
  type: "stream_read"; from: bigint; end?: bigint; max_records: number; max_bytes: bigint;
  with_blocks?: boolean; log_id?: string; subjects?: readonly string[] }>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, WithRequestId & {
  type: "stream_records"; records: readonly StreamRecord[]; next_offset: bigint; log_id?: string;
  is_end?: boolean }>;
export type TrimBeforeMessage = Named<now.TrimBeforeMessage, AboutShard & WithRequestId & {
  type: "trim_before"; before: bigint; expected_offset: bigint; headers?: Uint8Array;
  log_id?: string }>;
export type CacheGetMessage = Named<now.CacheGetMessage, AboutKey & { type: "cache_get";
  request_id?: bigint; log_id?: string }>;
export type CacheValueMessage = Named<now.CacheValueMessage, AboutKey & { type: "cache_value";
  value: Uint8Array | null; request_id?: bigint; version?: bigint; log_id?: string }>;
export type CachePutIfMessage = Named<now.CachePutIfMessage, AboutKey & WithRequestId & {
  type: "cache_put_if"; value: Uint8Array; ttl_ms?: bigint; condition: CacheCondition;
  log_id?: string }>;
export type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, AboutKey & WithRequestId & {
  type: "cache_delete_if"; version: bigint; log_id?: string }>;
export type CacheConditionResultMessage = Named<now.CacheConditionResultMessage, WithRequestId & {
  type: "cache_condition_result"; applied: boolean; version?: bigint; log_id?: string }>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, WithRequestId & {
  type: "group_records"; records: readonly GroupRecord[]; log_id?: string; visible_ms?: bigint;
  limited?: boolean; token?: number }>;
export type JobContent = Named<now.JobContent, { payload: Uint8Array; block?: Uint8Array;
  priority?: number; attempts?: number; id?: string; dedupe_ms?: bigint; delay_ms?: bigint;
  at_ms?: bigint; replace?: boolean; schedule?: string }>;
export type JobAddMessage = Named<now.JobAddMessage, AboutShard & WithRequestId & {
  type: "deno.job_add"; group?: string; producer: string; sequence: number;
  jobs: readonly JobContent[]; shards?: number; routing?: RoutingMapping }>;
export type QueueDrainMessage = Named<now.QueueDrainMessage, AboutGroup & WithRequestId & {
  type: "deno.queue_drain"; delayed: boolean; before?: bigint; markers?: readonly string[] }>;
export type QueueDrainedMessage = Named<now.QueueDrainedMessage, WithRequestId & {
  type: "deno.queue_drained"; count: number; next?: bigint;
  steps?: readonly (readonly Uint8Array[])[] }>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, AboutShard & WithRequestId & {
  type: "deno.schedule_put"; group?: string; name: string; rule: ScheduleRule; job: JobContent }>;
export type JobSaveMessage = Named<now.JobSaveMessage, AboutGroup & WithRequestId & {
  type: "deno.job_save"; offset: bigint; attempts: number; token: number; log_id?: string;
  steps: readonly Uint8Array[]; progress?: Uint8Array; load_bytes?: number; renews?: boolean }>;
export type JobSavedMessage = Named<now.JobSavedMessage, WithRequestId & { type: "deno.job_saved";
  now_ms: bigint; steps?: readonly Uint8Array[]; progress?: Uint8Array; epoch?: bigint;
  renewed?: boolean }>;
export type JobSendMessage = Named<now.JobSendMessage, AboutGroup & WithRequestId & {
  type: "deno.job_send"; id?: string; offset?: bigint; nonce?: number; log_id?: string;
  name: string; value: Uint8Array }>;
export type JobTimeOutMessage = Named<now.JobTimeOutMessage, AboutGroup & WithRequestId & {
  type: "deno.job_time_out"; offset: bigint; attempts: number; token: number; log_id?: string;
  name: string }>;
export type JobSentMessage = Named<now.JobSentMessage, WithRequestId & { type: "deno.job_sent";
  outcome: "stored" | "duplicate" | "late" | "delayed" | "unknown" }>;
export type JobCancelManyMessage = Named<now.JobCancelManyMessage, AboutGroup & WithRequestId & {
  type: "deno.job_cancel_many"; ids: readonly string[]; markers: readonly string[] }>;
export type JobsCancelledMessage = Named<now.JobsCancelledMessage, WithRequestId & {
  type: "deno.jobs_cancelled"; handled: number; steps: readonly (readonly Uint8Array[])[] }>;
export type ScheduleSetMessage = Named<now.ScheduleSetMessage, AboutShard & WithRequestId & {
  type: "deno.schedule_set"; group?: string; name: string; rule: ScheduleRule; job: JobContent }>;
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
  JobSendMessage | JobTimeOutMessage | JobSentMessage | JobHoldMessage | JobCancelManyMessage |
  JobsCancelledMessage | QueueEventsMessage | QueueEventPageMessage | ScheduleSetMessage |
  JobWaitedMessage | JobListMessage | JobPageMessage | QueueConfigureMessage |
  QueueDescribeMessage | QueueInfoMessage | QueueListMessage | QueuePageMessage |
  KafkaGroupsMessage | KafkaGroupPageMessage | KafkaEndsMessage | KafkaEndsInfoMessage |
  SchedulePutMessage | ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage |
  GroupConfigureMessage | GroupConfiguredMessage>;
export type MessageType = Named<now.MessageType, (Message)["type"]>;
type ModuleValues = Kept<typeof now, {
  JOB_LIMITS: { batch: number; waitBatch: number; nameLength: number; priority: number;
    jobBytes: number; scheduledBytes: number; resultBytes: number; steps: number;
    stepEntries: number; stepBytes: number; progressBytes: number; errorLength: number;
    timeMs: number };
  decodeEventRecords: (flags: number, payload: Uint8Array,
    allocate?: (bytes: number) => Uint8Array) => EventRecords;
  writeRecordBlock: (out: now.ByteWriter, key: Uint8Array | string | undefined,
    headers: readonly RecordHeader[]) => void;
  jobProblem: (job: JobContent, maxBytes: number) => string | null;
  decodeMessage: (payload: Uint8Array) => Message;
  decodeRequest: (payload: Uint8Array) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
