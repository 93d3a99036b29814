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
import type { CacheClearMessage, CacheDeleteIfMessage, CacheDeleteMessage, CacheGetMessage,
  CachePutIfMessage, CachePutMessage, CounterAddExpiringMessage, CounterAddMessage,
  CounterDeleteMessage, CounterGetMessage, GroupAckMessage, GroupInfoMessage, GroupJoinMessage,
  GroupPollMessage, GroupRecordsMessage, GroupUpdateMessage, PublishCheckedMessage,
  PublishOkMessage } from "../9825f81/wire.ts";
import type { CacheClearedMessage, CacheStatsMessage, CacheUsageMessage, CacheValueMessage,
  CacheWatchMessage, DependencyPageMessage, DependencyReadMessage, DependencyScanMessage,
  DependencySurveyMessage, DependencyWriteMessage, JobPageMessage, JobWaitedMessage,
  QueueConfigureMessage, QueueInfoMessage, QueuePageMessage,
  WatchProgressMessage } from "../df9b334/wire.ts";
import type { CacheConditionResultMessage, CommitMessage, JobCancelManyMessage, JobSaveMessage,
  JobSentMessage, JobTimeOutMessage, JobsCancelledMessage, PublishIfMessage, QueueDrainedMessage,
  SubscribeMessage, TrimBeforeMessage } from "../f3f60c3/wire.ts";
import type { CacheEventMessage, CacheOkMessage, CacheShardsMessage, CacheShardsViewMessage,
  CacheWatchLaggedMessage, CommitOkMessage, ErrorMessage, EventBatchMessage, EventMessage,
  EventStreamHelloMessage, ExtensionMessage, GroupDeleteMessage, GroupDeletedMessage,
  GroupDiscardMessage, GroupExtendedMessage, GroupPositionMessage, GroupRedriveMessage,
  GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage, OffsetValueMessage, OkMessage,
  ProducerInitMessage, ProducerInitOkMessage, PublishErrorMessage, PublishMessage,
  PublishRefusedMessage, PublishWidthMessage, ShardInspectMessage, ShardMovedMessage,
  ShardOwnersMessage, ShardOwnersViewMessage, StateGetMessage, StateValueMessage,
  StreamDeletedMessage, StreamShardsMessage, SubscriptionLaggedMessage,
  SubscriptionsListInfoMessage, SubscriptionsListMessage, TopologyMessage, TopologyViewMessage,
  TrimOkMessage, UnsupportedMessage } from "../a769997/wire.ts";
import type { CacheKeyPageMessage, CacheKeysMessage, CacheWatchStartedMessage,
  GroupConfigureMessage, GroupConfiguredMessage, GroupDescribeMessage, ScheduleDeleteMessage,
  SubscribeCursorErrorMessage, SubscribedMessage } from "../baf0b31/wire.ts";
import type { GroupDeadLetterListMessage, GroupDeadLettersMessage, JobAddMessage,
  JobAddStrictMessage, JobChangedMessage, JobListMessage, JobReportMessage, JobRetryMessage,
  QueueDescribeMessage, QueueDrainMessage, QueueThrottleMessage, ScheduleListMessage,
  SchedulePageMessage, SchedulePromoteMessage, SchedulePutMessage, ScheduleSetMessage,
  ScheduleSetStrictMessage, ScheduleUpsertMessage } from "../ff2336a/wire.ts";
import type { StreamShardsViewMessage, SubscriptionEndedMessage } from "../55b7a79/wire.ts";

export type PublishResumeMessage = Named<now.PublishResumeMessage, { refused_id: bigint;
  type: "deno.publish_resume" }>;
export type AcceptsPublishResumeMessage = Kept<PublishResumeMessage, now.PublishResumeMessage>;
export type CacheTouchMessage = Named<now.CacheTouchMessage, { cache: string; follows?: bigint;
  key: string; namespace: string; request_id: bigint; tenant_id: string; ttl_ms?: bigint;
  type: "deno.cache_touch" }>;
export type AcceptsCacheTouchMessage = Kept<CacheTouchMessage, now.CacheTouchMessage>;
export type CacheForwardedMessage = Named<now.CacheForwardedMessage, { addr?: string;
  cache: string; generation: bigint; namespace: string; node_id: string; shard: number;
  type: "deno.cache_forwarded" }>;
export type AcceptsCacheForwardedMessage = Kept<CacheForwardedMessage, now.CacheForwardedMessage>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | BackupCatalogMessage | BackupListMessage | BackupOpenMessage |
  BackupOpenedMessage | BackupReadMessage | BrokerStatsInfoMessage | BrokerStatsMessage |
  CacheClearMessage | CacheClearedMessage | CacheConditionResultMessage | CacheDeleteIfMessage |
  CacheDeleteMessage | CacheEventMessage | CacheForwardedMessage | CacheGetMessage |
  CacheKeyPageMessage | CacheKeysMessage | CacheOkMessage | CachePutIfMessage | CachePutMessage |
  CacheShardsMessage | CacheShardsViewMessage | CacheStatsMessage | CacheTouchMessage |
  CacheUsageMessage | CacheValueMessage | CacheWatchLaggedMessage | CacheWatchMessage |
  CacheWatchStartedMessage | CommitMessage | CommitOkMessage | CounterAddExpiringMessage |
  CounterAddMessage | CounterDeleteMessage | CounterGetMessage | CounterValueMessage |
  DependencyPageMessage | DependencyReadMessage | DependencyScanMessage | DependencySurveyMessage |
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
  PublishOkMessage | PublishRefusedMessage | PublishResumeMessage | PublishWidthMessage |
  QueueConfigureMessage | QueueDescribeMessage | QueueDrainMessage | QueueDrainedMessage |
  QueueEventPageMessage | QueueEventsMessage | QueueInfoMessage | QueueListMessage |
  QueuePageMessage | QueueThrottleMessage | RestoreCommitMessage | RestoreLogMessage |
  RestoreOpenMessage | ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage |
  SchedulePromoteMessage | SchedulePutMessage | ScheduleSetMessage | ScheduleSetStrictMessage |
  ScheduleUpsertMessage | ShardInspectInfoMessage | ShardInspectMessage | ShardMovedMessage |
  ShardOwnersMessage | ShardOwnersViewMessage | StateGetMessage | StateValueMessage |
  StreamDeletedMessage | StreamReadMessage | StreamRecordsMessage | StreamShardsMessage |
  StreamShardsViewMessage | SubscribeCursorErrorMessage | SubscribeMessage | SubscribedMessage |
  SubscriptionEndedMessage | SubscriptionLaggedMessage | SubscriptionsListInfoMessage |
  SubscriptionsListMessage | TopologyMessage | TopologyViewMessage | TrimBeforeMessage |
  TrimOkMessage | UnsupportedMessage | WatchProgressMessage>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type MessageType = Grown<now.MessageType,
  "auth" | "auth_ok" | "cache_condition_result" | "cache_delete" | "cache_delete_if" |
  "cache_event" | "cache_get" | "cache_ok" | "cache_put" | "cache_put_if" | "cache_shards" |
  "cache_shards_view" | "cache_value" | "cache_watch" | "cache_watch_lagged" |
  "cache_watch_started" | "commit" | "commit_ok" | "counter_add" | "counter_get" |
  "counter_value" | "deno.backup_catalog" | "deno.backup_list" | "deno.backup_open" |
  "deno.backup_opened" | "deno.backup_read" | "deno.broker_stats" | "deno.broker_stats_info" |
  "deno.cache_clear" | "deno.cache_cleared" | "deno.cache_forwarded" | "deno.cache_key_page" |
  "deno.cache_keys" | "deno.cache_stats" | "deno.cache_touch" | "deno.cache_usage" |
  "deno.counter_add_expiring" | "deno.counter_delete" | "deno.dependency_page" |
  "deno.dependency_read" | "deno.dependency_scan" | "deno.dependency_survey" |
  "deno.dependency_write" | "deno.group_join" | "deno.group_update" | "deno.job_ack" |
  "deno.job_add" | "deno.job_add_strict" | "deno.job_added" | "deno.job_cancel" |
  "deno.job_cancel_many" | "deno.job_changed" | "deno.job_finished" | "deno.job_get" |
  "deno.job_hold" | "deno.job_list" | "deno.job_offsets" | "deno.job_page" | "deno.job_park" |
  "deno.job_promote" | "deno.job_prune" | "deno.job_remove" | "deno.job_report" |
  "deno.job_reported" | "deno.job_rerun" | "deno.job_restart" | "deno.job_retry" |
  "deno.job_save" | "deno.job_saved" | "deno.job_send" | "deno.job_sent" | "deno.job_time_out" |
  "deno.job_wait" | "deno.job_waited" | "deno.job_wake" | "deno.jobs_cancelled" |
  "deno.kafka_ends" | "deno.kafka_ends_info" | "deno.kafka_group_page" | "deno.kafka_groups" |
  "deno.publish_checked" | "deno.publish_resume" | "deno.queue_configure" | "deno.queue_describe" |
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
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  decodeRequest: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
  appendJson: (message: Message, out: now.ByteWriter) => void;
}>;
