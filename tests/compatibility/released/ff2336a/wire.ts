// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthMessage, BackupCatalogMessage, BackupListMessage, BackupOpenMessage,
  BackupOpenedMessage, BackupReadMessage, BrokerStatsInfoMessage, BrokerStatsMessage,
  CounterAddExpiringMessage, CounterDeleteMessage, CounterValueMessage, GroupAckMessage,
  GroupDeadLetterMessage, GroupLimits, GroupNackMessage, JobAckMessage, JobHoldMessage,
  JobParkMessage, JobWakeMessage, KafkaEndsInfoMessage, KafkaEndsMessage, KafkaGroupPageMessage,
  KafkaGroupsMessage, PublishBatchMessage, PublishIdempotentMessage, QueueConfigureMessage,
  QueueEventsMessage, QueueListMessage, QueuePageMessage, RestoreCommitMessage, RestoreLogMessage,
  RestoreOpenMessage, ShardInspectInfoMessage } from "../8a08cea/wire.ts";
import type { AuthOkMessage, CacheGetMessage, GroupExtendMessage, JobAddedMessage,
  JobCancelMessage, JobFailure, JobFinishedMessage, JobGetMessage, JobOffsetsMessage,
  JobPromoteMessage, JobPruneMessage, JobReceipt, JobRemoveMessage, JobReportedMessage,
  JobRerunMessage, JobRestartMessage, JobSavedMessage, JobSendMessage, JobWaitMessage,
  QueueEventPageMessage, StreamReadMessage, StreamRecordsMessage } from "../9c3673e/wire.ts";
import type { CacheConditionResultMessage, CacheDeleteIfMessage, CachePutIfMessage,
  CacheValueMessage, CommitMessage, JobCancelManyMessage, JobSaveMessage, JobSentMessage,
  JobTimeOutMessage, JobsCancelledMessage, PublishIfMessage, QueueDrainedMessage, SubscribeMessage,
  TrimBeforeMessage } from "../f3f60c3/wire.ts";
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
  ScheduleDeleteMessage, SubscribeCursorErrorMessage, SubscribedMessage } from "../baf0b31/wire.ts";
import type { DeadLetterRecord, StreamShardsViewMessage,
  SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { attempts: number;
  block?: Uint8Array<ArrayBufferLike>; expires_ms?: bigint; has_steps?: boolean; is_last?: boolean;
  job_id?: string; offset: bigint; origin?: string; payload: Uint8Array<ArrayBufferLike>;
  publisher?: string; schedule?: string; skipped_before: bigint; stored?: boolean;
  tick_ms?: bigint; timestamp_micros?: bigint; was_lost?: boolean }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type GroupPollMessage = Named<now.GroupPollMessage, { consumer?: string; free?: number;
  group: string; max_attempts?: number; max_bytes?: number; max_records: number; namespace: string;
  queue?: boolean; rate_max?: number; rate_per_ms?: number; reclaim: boolean; renews?: bigint;
  request_id: bigint; shard: number; stream: string; tell_claim?: boolean; tell_jobs?: boolean;
  tenant_id: string; type: "group_poll"; visibility_ms: bigint; wait_ms: bigint; worker?: number }>;
export type AcceptsGroupPollMessage = Kept<GroupPollMessage, now.GroupPollMessage>;
export type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage, { group: string;
  namespace: string; offsets_from?: bigint; records_from?: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; type: "group_dead_letters" }>;
export type AcceptsGroupDeadLettersMessage = Kept<GroupDeadLettersMessage,
  now.GroupDeadLettersMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { limited?: boolean;
  log_id?: string; origin?: string; records: ReadonlyArray<GroupRecord>; renewed_ms?: bigint;
  request_id: bigint; token?: number; type: "group_records"; visible_ms?: bigint }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, { next?: bigint;
  offsets: ReadonlyArray<bigint>; records?: ReadonlyArray<DeadLetterRecord>; request_id: bigint;
  type: "group_dead_letter_list" }>;
export type AcceptsGroupDeadLetterListMessage = Kept<GroupDeadLetterListMessage,
  now.GroupDeadLetterListMessage>;
export type JobContent = Named<now.JobContent, { at_ms?: bigint; attempts?: number;
  awaited?: boolean; block?: Uint8Array<ArrayBufferLike>; dedupe_ms?: bigint; delay_ms?: bigint;
  expires_in_ms?: bigint; id?: string; if_revision?: string; nonce?: number;
  payload: Uint8Array<ArrayBufferLike>; priority?: number; replace?: boolean; schedule?: string;
  wide_priority?: bigint }>;
export type AcceptsJobContent = Kept<JobContent, now.JobContent>;
export type PriorityRange = Named<now.PriorityRange, { max: bigint; min: bigint }>;
export type AcceptsPriorityRange = Kept<PriorityRange, now.PriorityRange>;
export type JobEntry = Named<now.JobEntry, { added_ms?: bigint; attempts: number;
  block?: Uint8Array<ArrayBufferLike>; due_ms?: bigint; errors?: ReadonlyArray<JobFailure>;
  finished_ms?: bigint; held_ms?: bigint; id?: string; next?: string; nonce?: number;
  offset?: bigint; origin?: string; parked?: boolean; payload?: Uint8Array<ArrayBufferLike>;
  priority: number; progress?: Uint8Array<ArrayBufferLike>; progress_version?: bigint;
  reason?: string; removed?: boolean; result?: Uint8Array<ArrayBufferLike>; result_error?: string;
  revision?: string; started_ms?: bigint; state: JobState;
  steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; superseded?: boolean; truncated?: boolean;
  wide_priority?: bigint }>;
export type AcceptsJobEntry = Kept<JobEntry, now.JobEntry>;
export type ScheduleRule = Named<now.ScheduleRule, { count?: number; cron?: string;
  end_ms?: bigint; every_ms?: bigint; missed?: "all" | "none" | "one"; offset_ms?: bigint;
  skip_overlap?: boolean; skip_waiting?: boolean; start_ms?: bigint; time_zone?: string }>;
export type AcceptsScheduleRule = Kept<ScheduleRule, now.ScheduleRule>;
export type ScheduleEntry = Named<now.ScheduleEntry, { attempts?: number;
  block?: Uint8Array<ArrayBufferLike>; expires_in_ms?: bigint; fired?: number; name: string;
  next_ms?: bigint; payload: Uint8Array<ArrayBufferLike>; priority?: number; rule: ScheduleRule;
  waiting?: boolean; wide_priority?: bigint }>;
export type AcceptsScheduleEntry = Kept<ScheduleEntry, now.ScheduleEntry>;
export type JobAddMessage = Named<now.JobAddMessage, { follows?: boolean; group?: string;
  jobs: ReadonlyArray<JobContent>; namespace: string; producer: string; request_id: bigint;
  routing?: RoutingMapping; sent_ms?: bigint; sequence: number; shard: number; shards?: number;
  stream: string; tenant_id: string; type: "deno.job_add" }>;
export type AcceptsJobAddMessage = Kept<JobAddMessage, now.JobAddMessage>;
export type JobAddStrictMessage = Named<now.JobAddStrictMessage, { follows?: boolean;
  group?: string; jobs: ReadonlyArray<JobContent>; namespace: string; producer: string;
  request_id: bigint; routing?: RoutingMapping; sent_ms?: bigint; sequence: number; shard: number;
  shards?: number; stream: string; tenant_id: string; type: "deno.job_add_strict" }>;
export type AcceptsJobAddStrictMessage = Kept<JobAddStrictMessage, now.JobAddStrictMessage>;
export type QueueDrainMessage = Named<now.QueueDrainMessage, { before?: bigint; delayed: boolean;
  group: string; keep_retrying?: boolean; keep_scheduled?: boolean;
  markers?: ReadonlyArray<string>; namespace: string; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "deno.queue_drain" }>;
export type AcceptsQueueDrainMessage = Kept<QueueDrainMessage, now.QueueDrainMessage>;
export type JobChangedMessage = Named<now.JobChangedMessage, { found: boolean; request_id: bigint;
  run?: JobReceipt; steps?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; type: "deno.job_changed" }>;
export type AcceptsJobChangedMessage = Kept<JobChangedMessage, now.JobChangedMessage>;
export type JobListMessage = Named<now.JobListMessage, { after?: string; cursors?: boolean;
  descending?: boolean; group: string; limit?: number; namespace: string; parked?: boolean;
  preview_bytes?: number; priorities?: PriorityRange; request_id: bigint; shard: number;
  skip?: number; state: JobState; stream: string; tenant_id: string; type: "deno.job_list";
  with_retrying?: boolean }>;
export type AcceptsJobListMessage = Kept<JobListMessage, now.JobListMessage>;
export type JobPageMessage = Named<now.JobPageMessage, { by_priority?: boolean;
  descending?: boolean; jobs: ReadonlyArray<JobEntry>; next?: string; request_id: bigint;
  skipped?: number; type: "deno.job_page"; with_retrying?: boolean }>;
export type AcceptsJobPageMessage = Kept<JobPageMessage, now.JobPageMessage>;
export type QueueDescribeMessage = Named<now.QueueDescribeMessage, { group: string;
  namespace: string; priorities?: ReadonlyArray<PriorityRange>; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "deno.queue_describe" }>;
export type AcceptsQueueDescribeMessage = Kept<QueueDescribeMessage, now.QueueDescribeMessage>;
export type QueueInfoMessage = Named<now.QueueInfoMessage, { active: bigint;
  by_priority?: ReadonlyArray<bigint>; dead: bigint; delayed: bigint; has_options?: boolean;
  parked?: bigint; rate_left_ms?: number; rate_used?: number; request_id: bigint; retrying: bigint;
  settings: GroupLimits; throttled_ms?: number; type: "deno.queue_info"; waiting: bigint }>;
export type AcceptsQueueInfoMessage = Kept<QueueInfoMessage, now.QueueInfoMessage>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_put" }>;
export type AcceptsSchedulePutMessage = Kept<SchedulePutMessage, now.SchedulePutMessage>;
export type ScheduleListMessage = Named<now.ScheduleListMessage, { after?: string; group: string;
  limit?: number; name?: string; namespace: string; order?: "latest" | "soonest";
  request_id: bigint; shard: number; skip?: number; stream: string; tenant_id: string;
  type: "deno.schedule_list" }>;
export type AcceptsScheduleListMessage = Kept<ScheduleListMessage, now.ScheduleListMessage>;
export type SchedulePageMessage = Named<now.SchedulePageMessage, { next?: string;
  request_id: bigint; schedules: ReadonlyArray<ScheduleEntry>; total?: number;
  type: "deno.schedule_page" }>;
export type AcceptsSchedulePageMessage = Kept<SchedulePageMessage, now.SchedulePageMessage>;
export type JobRetryMessage = Named<now.JobRetryMessage, { group: string; namespace: string;
  offsets: ReadonlyArray<bigint>; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_retry" }>;
export type AcceptsJobRetryMessage = Kept<JobRetryMessage, now.JobRetryMessage>;
export type JobReportMessage = Named<now.JobReportMessage, { data?: Uint8Array<ArrayBufferLike>;
  group: string; namespace: string; offset: bigint; origin?: string;
  progress: Uint8Array<ArrayBufferLike>; progress_version: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; type: "deno.job_report" }>;
export type AcceptsJobReportMessage = Kept<JobReportMessage, now.JobReportMessage>;
export type ScheduleSetMessage = Named<now.ScheduleSetMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_set" }>;
export type AcceptsScheduleSetMessage = Kept<ScheduleSetMessage, now.ScheduleSetMessage>;
export type ScheduleSetStrictMessage = Named<now.ScheduleSetStrictMessage, { group?: string;
  job: JobContent; name: string; namespace: string; request_id: bigint; rule: ScheduleRule;
  shard: number; stream: string; tenant_id: string; type: "deno.schedule_set_strict" }>;
export type AcceptsScheduleSetStrictMessage = Kept<ScheduleSetStrictMessage,
  now.ScheduleSetStrictMessage>;
export type ScheduleUpsertMessage = Named<now.ScheduleUpsertMessage, { cancel_waiting?: boolean;
  group?: string; job: JobContent; name: string; namespace: string; producer?: string;
  request_id: bigint; rule: ScheduleRule; run?: "always" | "cancelled" | "new"; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_upsert" }>;
export type AcceptsScheduleUpsertMessage = Kept<ScheduleUpsertMessage, now.ScheduleUpsertMessage>;
export type SchedulePromoteMessage = Named<now.SchedulePromoteMessage, { name: string;
  namespace: string; next_ms: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.schedule_promote" }>;
export type AcceptsSchedulePromoteMessage = Kept<SchedulePromoteMessage,
  now.SchedulePromoteMessage>;
export type QueueThrottleMessage = Named<now.QueueThrottleMessage, { for_ms: number; group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.queue_throttle" }>;
export type AcceptsQueueThrottleMessage = Kept<QueueThrottleMessage, now.QueueThrottleMessage>;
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
  JobReportMessage | JobReportedMessage | JobRerunMessage | JobRestartMessage | JobRetryMessage |
  JobSaveMessage | JobSavedMessage | JobSendMessage | JobSentMessage | JobTimeOutMessage |
  JobWaitMessage | JobWaitedMessage | JobWakeMessage | JobsCancelledMessage |
  KafkaEndsInfoMessage | KafkaEndsMessage | KafkaGroupPageMessage | KafkaGroupsMessage |
  NotLeaderMessage | OffsetForTimeMessage | OffsetValueMessage | OkMessage | ProducerInitMessage |
  ProducerInitOkMessage | PublishBatchMessage | PublishErrorMessage | PublishIdempotentMessage |
  PublishIfMessage | PublishMessage | PublishOkMessage | PublishRefusedMessage |
  PublishWidthMessage | QueueConfigureMessage | QueueDescribeMessage | QueueDrainMessage |
  QueueDrainedMessage | QueueEventPageMessage | QueueEventsMessage | QueueInfoMessage |
  QueueListMessage | QueuePageMessage | QueueThrottleMessage | RestoreCommitMessage |
  RestoreLogMessage | RestoreOpenMessage | ScheduleDeleteMessage | ScheduleListMessage |
  SchedulePageMessage | SchedulePromoteMessage | SchedulePutMessage | ScheduleSetMessage |
  ScheduleSetStrictMessage | ScheduleUpsertMessage | ShardInspectInfoMessage |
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
  "deno.job_reported" | "deno.job_rerun" | "deno.job_restart" | "deno.job_retry" |
  "deno.job_save" | "deno.job_saved" | "deno.job_send" | "deno.job_sent" | "deno.job_time_out" |
  "deno.job_wait" | "deno.job_waited" | "deno.job_wake" | "deno.jobs_cancelled" |
  "deno.kafka_ends" | "deno.kafka_ends_info" | "deno.kafka_group_page" | "deno.kafka_groups" |
  "deno.queue_configure" | "deno.queue_describe" | "deno.queue_drain" | "deno.queue_drained" |
  "deno.queue_event_page" | "deno.queue_events" | "deno.queue_info" | "deno.queue_list" |
  "deno.queue_page" | "deno.queue_throttle" | "deno.restore_commit" | "deno.restore_log" |
  "deno.restore_open" | "deno.schedule_delete" | "deno.schedule_list" | "deno.schedule_page" |
  "deno.schedule_promote" | "deno.schedule_put" | "deno.schedule_set" |
  "deno.schedule_set_strict" | "deno.schedule_upsert" | "error" | "event" | "event_batch" |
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
  jobProblem: (job: JobContent, maxBytes: number) => null | string;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  decodeRequest: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
