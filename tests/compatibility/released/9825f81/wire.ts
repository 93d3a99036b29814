// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthMessage, BackupCatalogMessage, BackupListMessage, BackupOpenMessage,
  BackupOpenedMessage, BackupReadMessage, BrokerStatsInfoMessage, BrokerStatsMessage,
  CounterValueMessage, GroupDeadLetterMessage, GroupNackMessage, JobAckMessage, JobHoldMessage,
  JobParkMessage, JobWakeMessage, KafkaEndsInfoMessage, KafkaEndsMessage, KafkaGroupPageMessage,
  KafkaGroupsMessage, PublishBatchMessage, PublishIdempotentMessage, QueueEventsMessage,
  QueueListMessage, RestoreCommitMessage, RestoreLogMessage, RestoreOpenMessage,
  ShardInspectInfoMessage } from "../8a08cea/wire.ts";
import type { AuthOkMessage, GroupExtendMessage, JobAddedMessage, JobCancelMessage,
  JobFinishedMessage, JobGetMessage, JobOffsetsMessage, JobPromoteMessage, JobPruneMessage,
  JobRemoveMessage, JobReportedMessage, JobRerunMessage, JobRestartMessage, JobSavedMessage,
  JobSendMessage, JobWaitMessage, QueueEventPageMessage, StreamReadMessage,
  StreamRecordsMessage } from "../9c3673e/wire.ts";
import type { CacheClearedMessage, CacheStatsMessage, CacheTouchMessage, CacheUsageMessage,
  CacheValueMessage, CacheWatchMessage, DependencyPageMessage, DependencyReadMessage,
  DependencyScanMessage, DependencySurveyMessage, DependencyWriteMessage, JobPageMessage,
  JobWaitedMessage, QueueConfigureMessage, QueueInfoMessage, QueuePageMessage,
  WatchProgressMessage } from "../df9b334/wire.ts";
import type { CacheCondition, CacheEventMessage, CacheOkMessage, CacheShardsMessage,
  CacheShardsViewMessage, CacheWatchLaggedMessage, CommitOkMessage, ErrorMessage,
  EventBatchMessage, EventMessage, EventStreamHelloMessage, ExtensionMessage, GroupDeleteMessage,
  GroupDeletedMessage, GroupDiscardMessage, GroupExtendedMessage, GroupPositionMessage,
  GroupRedriveMessage, GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage,
  OffsetValueMessage, OkMessage, ProducerInitMessage, ProducerInitOkMessage, PublishErrorMessage,
  PublishMessage, PublishRefusedMessage, PublishWidthMessage, ShardInspectMessage,
  ShardMovedMessage, ShardOwnersMessage, ShardOwnersViewMessage, StateGetMessage,
  StateValueMessage, StreamDeletedMessage, StreamShardsMessage, SubscriptionLaggedMessage,
  SubscriptionsListInfoMessage, SubscriptionsListMessage, TopologyMessage, TopologyViewMessage,
  TrimOkMessage, UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheConditionResultMessage, CommitMessage, JobCancelManyMessage, JobSaveMessage,
  JobSentMessage, JobTimeOutMessage, JobsCancelledMessage, PublishIfMessage, QueueDrainedMessage,
  SubscribeMessage, TrimBeforeMessage } from "../f3f60c3/wire.ts";
import type { CacheKeyPageMessage, CacheKeysMessage, CacheWatchStartedMessage,
  GroupConfigureMessage, GroupConfiguredMessage, GroupDescribeMessage, ScheduleDeleteMessage,
  SubscribeCursorErrorMessage, SubscribedMessage } from "../baf0b31/wire.ts";
import type { GroupDeadLetterListMessage, GroupDeadLettersMessage, JobAddMessage,
  JobAddStrictMessage, JobChangedMessage, JobListMessage, JobReportMessage, JobRetryMessage,
  QueueDescribeMessage, QueueDrainMessage, QueueThrottleMessage, ScheduleListMessage,
  SchedulePageMessage, SchedulePromoteMessage, SchedulePutMessage, ScheduleSetMessage,
  ScheduleSetStrictMessage, ScheduleUpsertMessage } from "../ff2336a/wire.ts";
import type { StreamShardsViewMessage, SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { attempts: number;
  block?: Uint8Array<ArrayBufferLike>; expires_ms?: bigint; follows?: bigint; has_steps?: boolean;
  is_last?: boolean; job_id?: string; offset: bigint; origin?: string;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; schedule?: string;
  skipped_before: bigint; stored?: boolean; tick_ms?: bigint; timestamp_micros?: bigint;
  was_lost?: boolean }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type PublishOkMessage = Named<now.PublishOkMessage, {
  duplicates?: ReadonlyArray<DuplicateId>; offset?: bigint; request_id: bigint;
  type: "publish_ok" }>;
export type AcceptsPublishOkMessage = Kept<PublishOkMessage, now.PublishOkMessage>;
export type PublishIds = Named<now.PublishIds, { dedupe_ms: bigint; ids: ReadonlyArray<string> }>;
export type AcceptsPublishIds = Kept<PublishIds, now.PublishIds>;
export type DuplicateId = Named<now.DuplicateId, { index: number; offset: bigint }>;
export type AcceptsDuplicateId = Kept<DuplicateId, now.DuplicateId>;
export type ReadPosition = Named<now.ReadPosition, { log_id: string; offset: bigint;
  shard: number }>;
export type AcceptsReadPosition = Kept<ReadPosition, now.ReadPosition>;
export type UnchangedSubjects = Named<now.UnchangedSubjects, { since: ReadonlyArray<ReadPosition>;
  subjects: ReadonlyArray<string> }>;
export type AcceptsUnchangedSubjects = Kept<UnchangedSubjects, now.UnchangedSubjects>;
export type PublishCheckedMessage = Named<now.PublishCheckedMessage, {
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>>; key?: Uint8Array<ArrayBufferLike>;
  namespace: string; once?: PublishIds; payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>;
  request_id: bigint; shard?: number; stream: string; tenant_id: string;
  type: "deno.publish_checked"; unchanged?: UnchangedSubjects }>;
export type AcceptsPublishCheckedMessage = Kept<PublishCheckedMessage, now.PublishCheckedMessage>;
export type InKeyOrder = Named<now.InKeyOrder, { cache: string; follows?: bigint; key: string;
  namespace: string; tenant_id: string }>;
export type CachePutMessage = Named<now.CachePutMessage, { cache: string; follows?: bigint;
  key: string; namespace: string; request_id?: bigint; tenant_id: string; ttl_ms: bigint | null;
  type: "cache_put"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCachePutMessage = Kept<CachePutMessage, now.CachePutMessage>;
export type CacheGetMessage = Named<now.CacheGetMessage, { cache: string; follows?: bigint;
  key: string; log_id?: string; namespace: string; request_id?: bigint; tell_expiry?: boolean;
  tenant_id: string; type: "cache_get"; version_miss?: boolean }>;
export type AcceptsCacheGetMessage = Kept<CacheGetMessage, now.CacheGetMessage>;
export type CacheDeleteMessage = Named<now.CacheDeleteMessage, { cache: string; follows?: bigint;
  key: string; namespace: string; request_id?: bigint; tenant_id: string; type: "cache_delete" }>;
export type AcceptsCacheDeleteMessage = Kept<CacheDeleteMessage, now.CacheDeleteMessage>;
export type CachePutIfMessage = Named<now.CachePutIfMessage, { cache: string;
  condition: CacheCondition; follows?: bigint; key: string; log_id?: string; namespace: string;
  request_id: bigint; tenant_id: string; ttl_ms?: bigint; type: "cache_put_if";
  value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCachePutIfMessage = Kept<CachePutIfMessage, now.CachePutIfMessage>;
export type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, { cache: string;
  follows?: bigint; key: string; log_id?: string; namespace: string; request_id: bigint;
  tenant_id: string; type: "cache_delete_if"; version: bigint }>;
export type AcceptsCacheDeleteIfMessage = Kept<CacheDeleteIfMessage, now.CacheDeleteIfMessage>;
export type CounterAddMessage = Named<now.CounterAddMessage, { cache: string; delta: bigint;
  follows?: bigint; key: string; namespace: string; request_id: bigint; tenant_id: string;
  type: "counter_add" }>;
export type AcceptsCounterAddMessage = Kept<CounterAddMessage, now.CounterAddMessage>;
export type CounterGetMessage = Named<now.CounterGetMessage, { cache: string; follows?: bigint;
  key: string; namespace: string; request_id: bigint; tenant_id: string; type: "counter_get" }>;
export type AcceptsCounterGetMessage = Kept<CounterGetMessage, now.CounterGetMessage>;
export type CounterAddExpiringMessage = Named<now.CounterAddExpiringMessage, { cache: string;
  delta: bigint; follows?: bigint; key: string; namespace: string; request_id: bigint;
  tenant_id: string; ttl_ms?: bigint; type: "deno.counter_add_expiring" }>;
export type AcceptsCounterAddExpiringMessage = Kept<CounterAddExpiringMessage,
  now.CounterAddExpiringMessage>;
export type CounterDeleteMessage = Named<now.CounterDeleteMessage, { cache: string;
  follows?: bigint; key: string; namespace: string; request_id: bigint; tenant_id: string;
  type: "deno.counter_delete" }>;
export type AcceptsCounterDeleteMessage = Kept<CounterDeleteMessage, now.CounterDeleteMessage>;
export type CacheClearMessage = Named<now.CacheClearMessage, { after?: string; cache: string;
  first?: ReadonlyArray<string>; keep?: ReadonlyArray<string>; namespace: string; prefix: string;
  request_id: bigint; shard: number; tenant_id: string; type: "deno.cache_clear" }>;
export type AcceptsCacheClearMessage = Kept<CacheClearMessage, now.CacheClearMessage>;
export type GroupDelivery = Named<now.GroupDelivery, { ordered?: boolean;
  subjects?: ReadonlyArray<string>; whole_shard?: boolean }>;
export type AcceptsGroupDelivery = Kept<GroupDelivery, now.GroupDelivery>;
export type BlockingRecord = Named<now.BlockingRecord, { attempts: number; error?: string;
  held_ms?: bigint; offset: bigint; subject?: string }>;
export type AcceptsBlockingRecord = Kept<BlockingRecord, now.BlockingRecord>;
export type GroupPollMessage = Named<now.GroupPollMessage, { consumer?: string; free?: number;
  group: string; joined?: boolean; lost_polls?: ReadonlyArray<bigint>; max_attempts?: number;
  max_bytes?: number; max_records: number; namespace: string; queue?: boolean; rate_max?: number;
  rate_per_ms?: number; reclaim: boolean; renews?: bigint; request_id: bigint; run?: number;
  shard: number; stream: string; tell_claim?: boolean; tell_jobs?: boolean; tenant_id: string;
  type: "group_poll"; visibility_ms: bigint; wait_ms: bigint; worker?: number }>;
export type AcceptsGroupPollMessage = Kept<GroupPollMessage, now.GroupPollMessage>;
export type GroupAckMessage = Named<now.GroupAckMessage, { attempts?: number; group: string;
  log_id?: string; namespace: string; next?: bigint; offset: bigint; request_id: bigint;
  rest?: ReadonlyArray<bigint>; result?: Uint8Array<ArrayBufferLike>; result_error?: string;
  shard: number; stream: string; tenant_id: string; token?: number; type: "group_ack" }>;
export type AcceptsGroupAckMessage = Kept<GroupAckMessage, now.GroupAckMessage>;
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
export type GroupListEntry = Named<now.GroupListEntry, { blocked?: number;
  committed: null | number; dead_letters: number; finished?: number; group: string;
  highest_attempts: number; in_flight: number; oldest_claim_ms: number; owed: number;
  shard: number; tail: number; waiting?: number }>;
export type GroupListAnswer = Named<now.GroupListAnswer, { groups: ReadonlyArray<GroupListEntry>;
  next?: string; shards?: ReadonlyArray<{ shard: number; tail: number }> }>;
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
  ProducerInitMessage | ProducerInitOkMessage | PublishBatchMessage | PublishCheckedMessage |
  PublishErrorMessage | PublishIdempotentMessage | PublishIfMessage | PublishMessage |
  PublishOkMessage | PublishRefusedMessage | PublishWidthMessage | QueueConfigureMessage |
  QueueDescribeMessage | QueueDrainMessage | QueueDrainedMessage | QueueEventPageMessage |
  QueueEventsMessage | QueueInfoMessage | QueueListMessage | QueuePageMessage |
  QueueThrottleMessage | RestoreCommitMessage | RestoreLogMessage | RestoreOpenMessage |
  ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage | SchedulePromoteMessage |
  SchedulePutMessage | ScheduleSetMessage | ScheduleSetStrictMessage | ScheduleUpsertMessage |
  ShardInspectInfoMessage | ShardInspectMessage | ShardMovedMessage | ShardOwnersMessage |
  ShardOwnersViewMessage | StateGetMessage | StateValueMessage | StreamDeletedMessage |
  StreamReadMessage | StreamRecordsMessage | StreamShardsMessage | StreamShardsViewMessage |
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
  "deno.kafka_groups" | "deno.publish_checked" | "deno.queue_configure" | "deno.queue_describe" |
  "deno.queue_drain" | "deno.queue_drained" | "deno.queue_event_page" | "deno.queue_events" |
  "deno.queue_info" | "deno.queue_list" | "deno.queue_page" | "deno.queue_throttle" |
  "deno.restore_commit" | "deno.restore_log" | "deno.restore_open" | "deno.schedule_delete" |
  "deno.schedule_list" | "deno.schedule_page" | "deno.schedule_promote" | "deno.schedule_put" |
  "deno.schedule_set" | "deno.schedule_set_strict" | "deno.schedule_upsert" |
  "deno.watch_progress" | "error" | "event" | "event_batch" | "event_stream_hello" | "extension" |
  "group_ack" | "group_configure" | "group_configured" | "group_dead_letter" |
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
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  decodeRequest: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
  appendJson: (message: Message, out: now.ByteWriter) => void;
}>;
