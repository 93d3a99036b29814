// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthMessage, AuthOkMessage, GroupDeadLetterListMessage, GroupDeadLettersMessage,
  StreamShardsViewMessage, SubscriptionEndedMessage } from "../55b7a79/wire.ts";
import type { CacheConditionResultMessage, CacheDeleteIfMessage, CacheDeleteMessage,
  CacheEventMessage, CacheGetMessage, CacheOkMessage, CachePutIfMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheValueMessage, CacheWatchLaggedMessage,
  CommitMessage, CommitOkMessage, CounterAddMessage, CounterGetMessage, CounterValueMessage,
  ErrorMessage, EventBatchMessage, EventMessage, EventStreamHelloMessage, ExtensionMessage,
  GroupDeleteMessage, GroupDeletedMessage, GroupDiscardMessage, GroupExtendedMessage,
  GroupPositionMessage, GroupRedriveMessage, GroupSeekMessage, NotLeaderMessage,
  OffsetForTimeMessage, OffsetValueMessage, OkMessage, ProducerInitMessage, ProducerInitOkMessage,
  PublishBatchMessage, PublishErrorMessage, PublishIdempotentMessage, PublishIfMessage,
  PublishMessage, PublishOkMessage, PublishRefusedMessage, PublishWidthMessage,
  ShardInspectInfoMessage, ShardInspectMessage, ShardMovedMessage, ShardOwnersMessage,
  ShardOwnersViewMessage, StateGetMessage, StateValueMessage, StreamDeletedMessage,
  StreamReadMessage, StreamRecordsMessage, StreamShardsMessage, SubscribeStart,
  SubscriptionLaggedMessage, SubscriptionsListInfoMessage, SubscriptionsListMessage,
  TopologyMessage, TopologyViewMessage, TrimBeforeMessage, TrimOkMessage,
  UnsupportedMessage } from "../a769997/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { attempts: number;
  block?: Uint8Array<ArrayBufferLike>; job_id?: string; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; schedule?: string;
  skipped_before: bigint; tick_ms?: bigint; timestamp_micros?: bigint }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type SubscribeMessage = Named<now.SubscribeMessage, { end?: bigint; log_id?: string;
  namespace: string; queue_capacity?: number; shard?: number; start?: SubscribeStart;
  stream: string; subscription_id?: bigint; tenant_id: string; type: "subscribe" }>;
export type AcceptsSubscribeMessage = Kept<SubscribeMessage, now.SubscribeMessage>;
export type SubscribedMessage = Named<now.SubscribedMessage, { live_offset?: bigint;
  log_id?: string; queue_capacity?: number; start_offset?: bigint; subscription_id: bigint;
  type: "subscribed" }>;
export type AcceptsSubscribedMessage = Kept<SubscribedMessage, now.SubscribedMessage>;
export type SubscribeCursorErrorMessage = Named<now.SubscribeCursorErrorMessage, {
  available: bigint; diverged?: boolean; reason: "in_future" | "too_old"; requested: bigint;
  trim_headers?: Uint8Array<ArrayBufferLike>; type: "subscribe_cursor_error" }>;
export type AcceptsSubscribeCursorErrorMessage = Kept<SubscribeCursorErrorMessage,
  now.SubscribeCursorErrorMessage>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { cache: string; from_offset?: bigint;
  key?: string; log_id?: string; namespace: string; prefix?: string; retained: boolean;
  shard?: number; subscription_id?: bigint; tell_expiry?: boolean; tenant_id: string;
  type: "cache_watch" }>;
export type AcceptsCacheWatchMessage = Kept<CacheWatchMessage, now.CacheWatchMessage>;
export type CacheWatchStartedMessage = Named<now.CacheWatchStartedMessage, { log_id?: string;
  resnapshot: boolean; resume_offset: bigint; retained_count?: bigint; subscription_id: bigint;
  type: "cache_watch_started" }>;
export type AcceptsCacheWatchStartedMessage = Kept<CacheWatchStartedMessage,
  now.CacheWatchStartedMessage>;
export type CacheKeysMessage = Named<now.CacheKeysMessage, { after?: string; cache: string;
  limit: number; namespace: string; prefix: string; request_id: bigint; shard: number;
  tenant_id: string; type: "deno.cache_keys" }>;
export type AcceptsCacheKeysMessage = Kept<CacheKeysMessage, now.CacheKeysMessage>;
export type CacheKeyPageMessage = Named<now.CacheKeyPageMessage, { keys: ReadonlyArray<string>;
  more: boolean; request_id: bigint; type: "deno.cache_key_page" }>;
export type AcceptsCacheKeyPageMessage = Kept<CacheKeyPageMessage, now.CacheKeyPageMessage>;
export type GroupPollMessage = Named<now.GroupPollMessage, { consumer?: string; group: string;
  max_attempts?: number; max_records: number; namespace: string; reclaim: boolean;
  request_id: bigint; shard: number; stream: string; tell_claim?: boolean; tell_jobs?: boolean;
  tenant_id: string; type: "group_poll"; visibility_ms: bigint; wait_ms: bigint }>;
export type AcceptsGroupPollMessage = Kept<GroupPollMessage, now.GroupPollMessage>;
export type GroupAckMessage = Named<now.GroupAckMessage, { attempts?: number; group: string;
  log_id?: string; namespace: string; offset: bigint; request_id: bigint;
  result?: Uint8Array<ArrayBufferLike>; shard: number; stream: string; tenant_id: string;
  type: "group_ack" }>;
export type AcceptsGroupAckMessage = Kept<GroupAckMessage, now.GroupAckMessage>;
export type GroupNackMessage = Named<now.GroupNackMessage, { attempts: number; delay_ms: bigint;
  group: string; log_id?: string; namespace: string; offset: bigint; reason?: string;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "group_nack";
  unstarted?: boolean }>;
export type AcceptsGroupNackMessage = Kept<GroupNackMessage, now.GroupNackMessage>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, { attempts: number;
  extend_ms: bigint; group: string; log_id?: string; namespace: string; offset: bigint;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "group_extend" }>;
export type AcceptsGroupExtendMessage = Kept<GroupExtendMessage, now.GroupExtendMessage>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { attempts?: number;
  group: string; log_id?: string; namespace: string; offset: bigint; reason?: string;
  request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "group_dead_letter" }>;
export type AcceptsGroupDeadLetterMessage = Kept<GroupDeadLetterMessage,
  now.GroupDeadLetterMessage>;
export type GroupDescribeMessage = Named<now.GroupDescribeMessage, { group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "group_describe"; with_finished?: boolean }>;
export type AcceptsGroupDescribeMessage = Kept<GroupDescribeMessage, now.GroupDescribeMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { limited?: boolean;
  log_id?: string; records: ReadonlyArray<GroupRecord>; request_id: bigint; type: "group_records";
  visible_ms?: bigint }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type GroupInfoMessage = Named<now.GroupInfoMessage, { claims?: "durable" | "leader";
  committed?: bigint; dead_letters: bigint; finished?: bigint; in_flight: bigint; owed: bigint;
  request_id: bigint; tail: bigint; type: "group_info" }>;
export type AcceptsGroupInfoMessage = Kept<GroupInfoMessage, now.GroupInfoMessage>;
export type JobState = Grown<now.JobState,
  "active" | "cancelled" | "completed" | "dead" | "delayed" | "expired" | "retrying" | "waiting">;
export type AcceptsJobState = Kept<JobState, now.JobState>;
export type JobContent = Named<now.JobContent, { at_ms?: bigint; attempts?: number;
  block?: Uint8Array<ArrayBufferLike>; dedupe_ms?: bigint; delay_ms?: bigint; id?: string;
  payload: Uint8Array<ArrayBufferLike>; priority?: number; replace?: boolean }>;
export type AcceptsJobContent = Kept<JobContent, now.JobContent>;
export type JobReceipt = Named<now.JobReceipt, { duplicate?: boolean; offset?: bigint }>;
export type AcceptsJobReceipt = Kept<JobReceipt, now.JobReceipt>;
export type JobEntry = Named<now.JobEntry, { attempts: number; block?: Uint8Array<ArrayBufferLike>;
  due_ms?: bigint; id?: string; offset?: bigint; payload?: Uint8Array<ArrayBufferLike>;
  priority: number; reason?: string; result?: Uint8Array<ArrayBufferLike>; state: JobState }>;
export type AcceptsJobEntry = Kept<JobEntry, now.JobEntry>;
export type ScheduleRule = Named<now.ScheduleRule, { cron?: string; every_ms?: bigint;
  missed?: "all" | "none" | "one"; time_zone?: string }>;
export type AcceptsScheduleRule = Kept<ScheduleRule, now.ScheduleRule>;
export type ScheduleEntry = Named<now.ScheduleEntry, { name: string; next_ms?: bigint;
  payload: Uint8Array<ArrayBufferLike>; rule: ScheduleRule }>;
export type AcceptsScheduleEntry = Kept<ScheduleEntry, now.ScheduleEntry>;
export type GroupLimits = Named<now.GroupLimits, { attempts?: number;
  claims?: "durable" | "leader"; concurrency?: number; keep?: boolean; key_concurrency?: number;
  paused?: boolean; rate_max?: number; rate_per_ms?: number; result_ttl_ms?: number }>;
export type AcceptsGroupLimits = Kept<GroupLimits, now.GroupLimits>;
export type JobAddMessage = Named<now.JobAddMessage, { group?: string;
  jobs: ReadonlyArray<JobContent>; namespace: string; producer: string; request_id: bigint;
  sequence: number; shard: number; stream: string; tenant_id: string; type: "deno.job_add" }>;
export type AcceptsJobAddMessage = Kept<JobAddMessage, now.JobAddMessage>;
export type JobAddedMessage = Named<now.JobAddedMessage, { jobs: ReadonlyArray<JobReceipt>;
  request_id: bigint; type: "deno.job_added" }>;
export type AcceptsJobAddedMessage = Kept<JobAddedMessage, now.JobAddedMessage>;
export type JobAck = Named<now.JobAck, { attempts: number; offset: bigint;
  result?: Uint8Array<ArrayBufferLike> }>;
export type AcceptsJobAck = Kept<JobAck, now.JobAck>;
export type JobAckMessage = Named<now.JobAckMessage, { acks: ReadonlyArray<JobAck>; group: string;
  log_id?: string; namespace: string; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_ack" }>;
export type AcceptsJobAckMessage = Kept<JobAckMessage, now.JobAckMessage>;
export type JobCancelMessage = Named<now.JobCancelMessage, { group: string; id?: string;
  namespace: string; offset?: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_cancel" }>;
export type AcceptsJobCancelMessage = Kept<JobCancelMessage, now.JobCancelMessage>;
export type JobChangedMessage = Named<now.JobChangedMessage, { found: boolean; request_id: bigint;
  type: "deno.job_changed" }>;
export type AcceptsJobChangedMessage = Kept<JobChangedMessage, now.JobChangedMessage>;
export type JobGetMessage = Named<now.JobGetMessage, { group: string; id?: string;
  namespace: string; offset?: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "deno.job_get"; wait_ms?: number }>;
export type AcceptsJobGetMessage = Kept<JobGetMessage, now.JobGetMessage>;
export type JobListMessage = Named<now.JobListMessage, { after?: string; group: string;
  namespace: string; request_id: bigint; shard: number; state: JobState; stream: string;
  tenant_id: string; type: "deno.job_list" }>;
export type AcceptsJobListMessage = Kept<JobListMessage, now.JobListMessage>;
export type JobPageMessage = Named<now.JobPageMessage, { jobs: ReadonlyArray<JobEntry>;
  next?: string; request_id: bigint; type: "deno.job_page" }>;
export type AcceptsJobPageMessage = Kept<JobPageMessage, now.JobPageMessage>;
export type QueueConfigureMessage = Named<now.QueueConfigureMessage, { group: string;
  namespace: string; request_id: bigint; settings: GroupLimits; shard: number; stream: string;
  tenant_id: string; type: "deno.queue_configure" }>;
export type AcceptsQueueConfigureMessage = Kept<QueueConfigureMessage, now.QueueConfigureMessage>;
export type QueueDescribeMessage = Named<now.QueueDescribeMessage, { group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.queue_describe" }>;
export type AcceptsQueueDescribeMessage = Kept<QueueDescribeMessage, now.QueueDescribeMessage>;
export type QueueInfoMessage = Named<now.QueueInfoMessage, { active: bigint; dead: bigint;
  delayed: bigint; request_id: bigint; retrying: bigint; settings: GroupLimits;
  type: "deno.queue_info"; waiting: bigint }>;
export type AcceptsQueueInfoMessage = Kept<QueueInfoMessage, now.QueueInfoMessage>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, { group?: string; job: JobContent;
  name: string; namespace: string; request_id: bigint; rule: ScheduleRule; shard: number;
  stream: string; tenant_id: string; type: "deno.schedule_put" }>;
export type AcceptsSchedulePutMessage = Kept<SchedulePutMessage, now.SchedulePutMessage>;
export type ScheduleDeleteMessage = Named<now.ScheduleDeleteMessage, { name: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.schedule_delete" }>;
export type AcceptsScheduleDeleteMessage = Kept<ScheduleDeleteMessage, now.ScheduleDeleteMessage>;
export type ScheduleListMessage = Named<now.ScheduleListMessage, { after?: string; group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "deno.schedule_list" }>;
export type AcceptsScheduleListMessage = Kept<ScheduleListMessage, now.ScheduleListMessage>;
export type SchedulePageMessage = Named<now.SchedulePageMessage, { next?: string;
  request_id: bigint; schedules: ReadonlyArray<ScheduleEntry>; type: "deno.schedule_page" }>;
export type AcceptsSchedulePageMessage = Kept<SchedulePageMessage, now.SchedulePageMessage>;
export type GroupConfigureMessage = Named<now.GroupConfigureMessage, {
  claims: "durable" | "leader"; group: string; namespace: string; request_id: bigint;
  shard?: number; stream: string; tenant_id: string; type: "group_configure" }>;
export type AcceptsGroupConfigureMessage = Kept<GroupConfigureMessage, now.GroupConfigureMessage>;
export type GroupConfiguredMessage = Named<now.GroupConfiguredMessage, {
  claims: "durable" | "leader"; request_id: bigint; type: "group_configured" }>;
export type AcceptsGroupConfiguredMessage = Kept<GroupConfiguredMessage,
  now.GroupConfiguredMessage>;
export type BrokerStatsMessage = Named<now.BrokerStatsMessage, { request_id: bigint;
  type: "deno.broker_stats" }>;
export type AcceptsBrokerStatsMessage = Kept<BrokerStatsMessage, now.BrokerStatsMessage>;
export type BrokerStatsInfoMessage = Named<now.BrokerStatsInfoMessage, { acknowledged: bigint;
  cache_requests: bigint; certificate_expires_at_ms?: bigint; certificate_listener?: string;
  damaged_logs: number; delivered: bigint; disk_bytes?: bigint; disk_free_bytes?: bigint;
  failed_logs: number; full_writes: bigint; node_id: string; published: bigint; request_id: bigint;
  type: "deno.broker_stats_info"; uptime_ms: bigint }>;
export type AcceptsBrokerStatsInfoMessage = Kept<BrokerStatsInfoMessage,
  now.BrokerStatsInfoMessage>;
export type GroupListEntry = Named<now.GroupListEntry, { committed: null | number;
  dead_letters: number; finished?: number; group: string; highest_attempts: number;
  in_flight: number; oldest_claim_ms: number; owed: number; shard: number; tail: number;
  waiting?: number }>;
export type GroupListAnswer = Named<now.GroupListAnswer, { groups: ReadonlyArray<GroupListEntry>;
  next?: string }>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | BrokerStatsInfoMessage | BrokerStatsMessage |
  CacheConditionResultMessage | CacheDeleteIfMessage | CacheDeleteMessage | CacheEventMessage |
  CacheGetMessage | CacheKeyPageMessage | CacheKeysMessage | CacheOkMessage | CachePutIfMessage |
  CachePutMessage | CacheShardsMessage | CacheShardsViewMessage | CacheValueMessage |
  CacheWatchLaggedMessage | CacheWatchMessage | CacheWatchStartedMessage | CommitMessage |
  CommitOkMessage | CounterAddMessage | CounterGetMessage | CounterValueMessage | ErrorMessage |
  EventBatchMessage | EventMessage | EventStreamHelloMessage | ExtensionMessage | GroupAckMessage |
  GroupConfigureMessage | GroupConfiguredMessage | GroupDeadLetterListMessage |
  GroupDeadLetterMessage | GroupDeadLettersMessage | GroupDeleteMessage | GroupDeletedMessage |
  GroupDescribeMessage | GroupDiscardMessage | GroupExtendMessage | GroupExtendedMessage |
  GroupInfoMessage | GroupNackMessage | GroupPollMessage | GroupPositionMessage |
  GroupRecordsMessage | GroupRedriveMessage | GroupSeekMessage | JobAckMessage | JobAddMessage |
  JobAddedMessage | JobCancelMessage | JobChangedMessage | JobGetMessage | JobListMessage |
  JobPageMessage | NotLeaderMessage | OffsetForTimeMessage | OffsetValueMessage | OkMessage |
  ProducerInitMessage | ProducerInitOkMessage | PublishBatchMessage | PublishErrorMessage |
  PublishIdempotentMessage | PublishIfMessage | PublishMessage | PublishOkMessage |
  PublishRefusedMessage | PublishWidthMessage | QueueConfigureMessage | QueueDescribeMessage |
  QueueInfoMessage | ScheduleDeleteMessage | ScheduleListMessage | SchedulePageMessage |
  SchedulePutMessage | ShardInspectInfoMessage | ShardInspectMessage | ShardMovedMessage |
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
  "counter_value" | "deno.broker_stats" | "deno.broker_stats_info" | "deno.cache_key_page" |
  "deno.cache_keys" | "deno.job_ack" | "deno.job_add" | "deno.job_added" | "deno.job_cancel" |
  "deno.job_changed" | "deno.job_get" | "deno.job_list" | "deno.job_page" |
  "deno.queue_configure" | "deno.queue_describe" | "deno.queue_info" | "deno.schedule_delete" |
  "deno.schedule_list" | "deno.schedule_page" | "deno.schedule_put" | "error" | "event" |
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
  JOB_LIMITS: { batch: 1024; jobBytes: 8000000; nameLength: 128; priority: 7; resultBytes: 65536;
    scheduledBytes: 65536; timeMs: 35000000000000 }; POSITION_ID: RegExp;
    JOB_STAMP_HEADER: "felix.deno.job";
  nameProblem: (what: string, name: string) => null | string;
  jobProblem: (job: JobContent, maxBytes: number) => null | string;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
