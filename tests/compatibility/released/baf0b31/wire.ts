// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/wire gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/wire";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type WireErrorCode = Grown<now.WireErrorCode,
  "invalid_magic" | "unsupported_version" | "unknown_flags" | "too_large" | "incomplete" |
  "malformed" | "malformed_body">;
type WireErrorDetail = Named<now.WireErrorDetail, { requestId?: bigint; ackMode?: 1 | 2;
  unknownType?: { requestType: string; requestId?: bigint } }>;
type WireError = Kept<now.WireError, Error & { name: string; requestId: bigint | undefined;
  ackMode: 1 | 2 | undefined; unknownType: (WireErrorDetail)["unknownType"]; code: WireErrorCode }>;
type RetryClass = Grown<now.RetryClass,
  "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal">;
type ErrorCode = Grown<now.ErrorCode,
  "unauthenticated" | "forbidden" | "not_found" | "invalid_request" | "shard_unavailable" |
  "not_leader" | "quorum_timeout" | "leadership_lost" | "unacknowledged" | "overloaded" |
  "limit_exceeded" | "draining" | "internal" | "storage" | "stale_claim" | "revoked" |
  "stale_width" | "feature_not_enabled" | "stream_has_commits" | "below_baseline">;
type ByteWriter = Kept<now.ByteWriter, { buffer: Uint8Array<ArrayBuffer>; length: number;
  ensure: (bytes: number) => void; u8: (value: number) => void; u16: (value: number) => void;
  u32: (value: number) => void; u32At: (at: number, value: number) => void;
  u64: (value: bigint) => void; u64n: (value: number) => void; bytes: (value: Uint8Array) => void;
  ascii: (text: string) => void; utf8: (text: string) => number;
  written: () => Uint8Array<ArrayBuffer>; take: () => Uint8Array<ArrayBuffer>; clear: () => void }>;
type Frame = Named<now.Frame, { flags: number; payload: Uint8Array }>;
type FrameReaderOptions = Named<now.FrameReaderOptions, { maxPayloadBytes?: number;
  initialBufferBytes?: number; maxBufferBytes?: number }>;
type FrameReader = Kept<now.FrameReader, { maxPayloadBytes: number; pendingBytes: number;
  inHeader: boolean; bufferBytes: number; space: () => Uint8Array<ArrayBuffer>;
  filled: (view: Uint8Array<ArrayBuffer>) => void; next: () => Frame | null; keep: () => void;
  push: (bytes: Uint8Array) => void }>;
type PublishAckMode = Grown<now.PublishAckMode, 0 | 1 | 2>;
type PublishFrame = Kept<now.PublishFrame, { requestId: bigint; ack: PublishAckMode;
  producerId: bigint | undefined; sequence: bigint | undefined; key: Uint8Array | null;
  scope: Uint8Array; count: number; records: Uint8Array; payloadBytes: number;
  blocks: Uint8Array | null; tenant: string; namespace: string; stream: string }>;
type PublishFields = Named<now.PublishFields, { key?: Uint8Array | null;
  requestId?: bigint | number; ack?: PublishAckMode; producerId?: bigint; sequence?: bigint;
  blocks?: (readonly Uint8Array[]) | undefined }>;
type PublishInput = Named<now.PublishInput, PublishFields & { tenant: string; namespace: string;
  stream: string; payloads: readonly Uint8Array[] }>;
type PublishAckError = Named<now.PublishAckError, { message: string; code?: string;
  retry?: RetryClass; reason?: string; retryAfterMs?: bigint }>;
type PublishAckOwner = Named<now.PublishAckOwner, { nodeId: string; addr: string | null;
  generation: bigint }>;
type PublishAck = Named<now.PublishAck, { requestId: bigint; offset?: bigint;
  error?: PublishAckError; owner?: PublishAckOwner }>;
type EventBatchInput = Named<now.EventBatchInput, { payloads: readonly Uint8Array[];
  baseOffset?: bigint; skippedBefore?: bigint; publisher?: string; timestamps?: readonly bigint[];
  blocks?: (readonly Uint8Array[]) | undefined; subscriptionId?: bigint }>;
type EventBatchHead = Named<now.EventBatchHead, { subscriptionId?: bigint; baseOffset?: bigint;
  skippedBefore: bigint; publisher?: string; count: number }>;
type EventBatch = Named<now.EventBatch, EventBatchHead & { payloads: Uint8Array[];
  timestamps?: bigint[]; blocks?: Uint8Array[] }>;
type EventRecords = Named<now.EventRecords, EventBatchHead & { records: Uint8Array;
  prefixBytes: 4 | 12; payloadBytes: number; blocks?: Uint8Array }>;
type RecordHeader = Named<now.RecordHeader, { name: string; value: Uint8Array }>;
type RecordBlock = Named<now.RecordBlock, { key?: Uint8Array | undefined;
  headers: readonly RecordHeader[] }>;
type RoutingMapping = Grown<now.RoutingMapping, "modulo" | "jump_hash">;
type SubscribeStart = Grown<now.SubscribeStart, "latest" | "earliest" | { offset: bigint }>;
type CacheCondition = Grown<now.CacheCondition, "absent" | { version: bigint }>;
type RefusedReason = Grown<now.RefusedReason,
  "unknown_producer" | "sequence_expired" | "sequence_reused" | { sequence_gap: {
  expected: bigint } } | { offset_mismatch: { tail: bigint } } | { not_leader: { node_id: string;
  addr?: string } }>;
type StateChange = Grown<now.StateChange, { op: "put"; key: string;
  value: Uint8Array } | { op: "delete"; key: string }>;
type AckDurability = Named<now.AckDurability, { ack_at: "enqueue" | "write";
  copies: "leader" | "quorum"; fsync?: "none" | "periodic" | "on_commit" }>;
type DeadLetterRecord = Named<now.DeadLetterRecord, { offset: bigint; payload: Uint8Array;
  attempts: number; reason: string }>;
type ErrorDetail = Named<now.ErrorDetail, { reason?: string; retry_after_ms?: bigint }>;
type BrokerAddress = Named<now.BrokerAddress, { node_id: string; addr: string }>;
type ShardOwner = Named<now.ShardOwner, { shard: number; node_id?: string; addr?: string;
  generation: bigint; unavailable?: string }>;
type StreamRecord = Named<now.StreamRecord, { offset: bigint; payload: Uint8Array;
  publisher?: string; timestamp_micros: bigint }>;
type GroupRecord = Named<now.GroupRecord, { offset: bigint; payload: Uint8Array; attempts: number;
  skipped_before: bigint; publisher?: string; timestamp_micros?: bigint; block?: Uint8Array;
  job_id?: string; schedule?: string; tick_ms?: bigint }>;
type ShardAssignment = Named<now.ShardAssignment, { generation: bigint; leader: string;
  replicas: readonly string[]; draining: boolean; successor?: string }>;
type ShardFence = Named<now.ShardFence, { took: readonly string[]; pending: readonly string[];
  attempts: number; retry_in_ms?: bigint }>;
type ShardLease = Named<now.ShardLease, { held: boolean; remaining_ms?: bigint }>;
type ShardReplica = Named<now.ShardReplica, { node_id: string; role: string; next_offset?: bigint;
  lag?: bigint; fence: boolean; state: string; halted?: string }>;
type ShardView = Named<now.ShardView, { node_id: string; shards: number; role: string;
  phase: string; serving: boolean; reason?: string; detail?: string; generation?: bigint;
  assignment?: ShardAssignment; fence?: ShardFence; lease?: ShardLease; tail?: bigint;
  committed?: bigint; accepted_generation?: bigint; replicas: readonly ShardReplica[] }>;
type SubscriptionFilter = Named<now.SubscriptionFilter, { tenant_id?: string; namespace?: string;
  stream?: string; shard?: number; principal?: string; dropping: boolean }>;
type SubscriptionCursor = Named<now.SubscriptionCursor, { tenant_id: string; namespace: string;
  stream: string; shard: number; subscriber_id: bigint }>;
type SubscriptionInfo = Named<now.SubscriptionInfo, { tenant_id: string; namespace: string;
  stream: string; shard: number; subscriber_id: bigint; subscription_id?: bigint;
  connection?: bigint; peer?: string; principal?: string; policy: string; depth: bigint;
  capacity: bigint; dropped: bigint; position?: bigint; tail: bigint; age_ms: bigint }>;
type AuthMessage = Named<now.AuthMessage, { type: "auth"; tenant_id: string; token: string;
  client_flags?: number; client_features?: number; client_features_hi?: number;
  client_flags_ext?: number }>;
type AuthOkMessage = Named<now.AuthOkMessage, { type: "auth_ok"; server_flags: number;
  server_features?: number; server_features_hi?: number; server_flags_ext?: number;
  listener_ports?: readonly number[]; publish_window?: number }>;
type OkMessage = Named<now.OkMessage, { type: "ok" }>;
type ErrorMessage = Named<now.ErrorMessage, { type: "error"; message: string; code?: string;
  retry?: string; detail?: ErrorDetail }>;
type UnsupportedMessage = Named<now.UnsupportedMessage, { type: "unsupported";
  request_type: string; extension?: string; request_id?: bigint }>;
type ExtensionMessage = Named<now.ExtensionMessage, { type: "extension"; name: string;
  request_id?: bigint; body: unknown }>;
type TopologyMessage = Named<now.TopologyMessage, { type: "topology" }>;
type TopologyViewMessage = Named<now.TopologyViewMessage, { type: "topology_view";
  brokers: readonly BrokerAddress[] }>;
type StreamShardsMessage = Named<now.StreamShardsMessage, { type: "stream_shards";
  tenant_id: string; namespace: string; stream: string; request_id: bigint }>;
type StreamShardsViewMessage = Named<now.StreamShardsViewMessage, { type: "stream_shards_view";
  shards: number; request_id: bigint; routing?: RoutingMapping; ack_durability?: AckDurability }>;
type CacheShardsMessage = Named<now.CacheShardsMessage, { type: "cache_shards"; tenant_id: string;
  namespace: string; cache: string; request_id: bigint }>;
type CacheShardsViewMessage = Named<now.CacheShardsViewMessage, { type: "cache_shards_view";
  shards: number; request_id: bigint }>;
type ShardOwnersMessage = Named<now.ShardOwnersMessage, { type: "shard_owners"; tenant_id: string;
  namespace: string; name: string; kind: "stream" | "cache"; request_id: bigint }>;
type ShardOwnersViewMessage = Named<now.ShardOwnersViewMessage, { type: "shard_owners_view";
  owners: readonly ShardOwner[]; request_id: bigint }>;
type NotLeaderMessage = Named<now.NotLeaderMessage, { type: "not_leader"; node_id: string;
  addr?: string; generation: bigint }>;
type PublishMessage = Named<now.PublishMessage, { type: "publish"; tenant_id: string;
  namespace: string; stream: string; payload: Uint8Array; key?: Uint8Array; shard?: number;
  request_id?: bigint; ack?: "none" | "per_message" | "per_batch" }>;
type PublishBatchMessage = Named<now.PublishBatchMessage, { type: "publish_batch";
  tenant_id: string; namespace: string; stream: string; payloads: readonly Uint8Array[];
  key?: Uint8Array; shard?: number; request_id?: bigint;
  ack?: "none" | "per_message" | "per_batch" }>;
type PublishWidthMessage = Named<now.PublishWidthMessage, { type: "publish_width";
  tenant_id: string; namespace: string; stream: string; shards: number; routing?: RoutingMapping }>;
type PublishOkMessage = Named<now.PublishOkMessage, { type: "publish_ok"; request_id: bigint;
  offset?: bigint }>;
type PublishErrorMessage = Named<now.PublishErrorMessage, { type: "publish_error";
  request_id: bigint; message: string; code?: string; retry?: string; detail?: ErrorDetail }>;
type ProducerInitMessage = Named<now.ProducerInitMessage, { type: "producer_init";
  request_id: bigint }>;
type ProducerInitOkMessage = Named<now.ProducerInitOkMessage, { type: "producer_init_ok";
  request_id: bigint; producer_id: bigint }>;
type PublishIdempotentMessage = Named<now.PublishIdempotentMessage, { type: "publish_idempotent";
  tenant_id: string; namespace: string; stream: string; payloads: readonly Uint8Array[];
  key?: Uint8Array; shard?: number; request_id: bigint; producer_id: bigint; sequence: bigint }>;
type PublishRefusedMessage = Named<now.PublishRefusedMessage, { type: "publish_refused";
  request_id: bigint; reason: RefusedReason; message: string }>;
type PublishIfMessage = Named<now.PublishIfMessage, { type: "publish_if"; tenant_id: string;
  namespace: string; stream: string; payloads: readonly Uint8Array[]; key?: Uint8Array;
  shard?: number; expected_offset: bigint; request_id: bigint }>;
type SubscribeMessage = Named<now.SubscribeMessage, { type: "subscribe"; tenant_id: string;
  namespace: string; stream: string; subscription_id?: bigint; start?: SubscribeStart;
  shard?: number; queue_capacity?: number; end?: bigint; log_id?: string }>;
type SubscribedMessage = Named<now.SubscribedMessage, { type: "subscribed";
  subscription_id: bigint; start_offset?: bigint; live_offset?: bigint; queue_capacity?: number;
  log_id?: string }>;
type SubscribeCursorErrorMessage = Named<now.SubscribeCursorErrorMessage, {
  type: "subscribe_cursor_error"; reason: "too_old" | "in_future"; requested: bigint;
  available: bigint; trim_headers?: Uint8Array; diverged?: boolean }>;
type EventStreamHelloMessage = Named<now.EventStreamHelloMessage, { type: "event_stream_hello";
  subscription_id: bigint }>;
type EventMessage = Named<now.EventMessage, { type: "event"; tenant_id: string; namespace: string;
  stream: string; payload: Uint8Array; offset?: bigint }>;
type EventBatchMessage = Named<now.EventBatchMessage, { type: "event_batch"; tenant_id: string;
  namespace: string; stream: string; payloads: readonly Uint8Array[]; base_offset?: bigint }>;
type ShardMovedMessage = Named<now.ShardMovedMessage, { type: "shard_moved";
  subscription_id: bigint; resume_from?: bigint; node_id?: string; addr?: string;
  generation: bigint }>;
type StreamDeletedMessage = Named<now.StreamDeletedMessage, { type: "stream_deleted";
  subscription_id: bigint }>;
type SubscriptionEndedMessage = Named<now.SubscriptionEndedMessage, { type: "subscription_ended";
  subscription_id: bigint; end: bigint }>;
type SubscriptionLaggedMessage = Named<now.SubscriptionLaggedMessage, {
  type: "subscription_lagged"; subscription_id: bigint; resume_from: bigint }>;
type CommitMessage = Named<now.CommitMessage, { type: "commit"; tenant_id: string;
  namespace: string; stream: string; entity_key: Uint8Array; event: Uint8Array;
  changes: readonly StateChange[]; request_id: bigint; expected_offset?: bigint; shard?: number }>;
type CommitOkMessage = Named<now.CommitOkMessage, { type: "commit_ok"; request_id: bigint;
  offset: bigint }>;
type StateGetMessage = Named<now.StateGetMessage, { type: "state_get"; tenant_id: string;
  namespace: string; stream: string; entity_key: Uint8Array; key: string; request_id: bigint;
  shard?: number }>;
type StateValueMessage = Named<now.StateValueMessage, { type: "state_value";
  value: Uint8Array | null; version?: bigint; as_of?: bigint; request_id: bigint }>;
type StreamReadMessage = Named<now.StreamReadMessage, { type: "stream_read"; tenant_id: string;
  namespace: string; stream: string; shard: number; from: bigint; end?: bigint;
  max_records: number; max_bytes: bigint; request_id: bigint }>;
type StreamRecordsMessage = Named<now.StreamRecordsMessage, { type: "stream_records";
  records: readonly StreamRecord[]; next_offset: bigint; request_id: bigint }>;
type OffsetForTimeMessage = Named<now.OffsetForTimeMessage, { type: "offset_for_time";
  tenant_id: string; namespace: string; stream: string; shard: number; at_micros: bigint;
  request_id: bigint }>;
type OffsetValueMessage = Named<now.OffsetValueMessage, { type: "offset_value"; offset?: bigint;
  request_id: bigint }>;
type TrimBeforeMessage = Named<now.TrimBeforeMessage, { type: "trim_before"; tenant_id: string;
  namespace: string; stream: string; shard: number; before: bigint; expected_offset: bigint;
  headers?: Uint8Array; request_id: bigint }>;
type TrimOkMessage = Named<now.TrimOkMessage, { type: "trim_ok"; request_id: bigint;
  offset?: bigint; oldest: bigint }>;
type CachePutMessage = Named<now.CachePutMessage, { type: "cache_put"; tenant_id: string;
  namespace: string; cache: string; key: string; value: Uint8Array; request_id?: bigint;
  ttl_ms: bigint | null }>;
type CacheGetMessage = Named<now.CacheGetMessage, { type: "cache_get"; tenant_id: string;
  namespace: string; cache: string; key: string; request_id?: bigint }>;
type CacheDeleteMessage = Named<now.CacheDeleteMessage, { type: "cache_delete"; tenant_id: string;
  namespace: string; cache: string; key: string; request_id?: bigint }>;
type CacheOkMessage = Named<now.CacheOkMessage, { type: "cache_ok"; request_id: bigint }>;
type CacheValueMessage = Named<now.CacheValueMessage, { type: "cache_value"; tenant_id: string;
  namespace: string; cache: string; key: string; value: Uint8Array | null; request_id?: bigint;
  version?: bigint }>;
type CachePutIfMessage = Named<now.CachePutIfMessage, { type: "cache_put_if"; tenant_id: string;
  namespace: string; cache: string; key: string; value: Uint8Array; ttl_ms?: bigint;
  condition: CacheCondition; request_id: bigint }>;
type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, { type: "cache_delete_if";
  tenant_id: string; namespace: string; cache: string; key: string; version: bigint;
  request_id: bigint }>;
type CacheConditionResultMessage = Named<now.CacheConditionResultMessage, {
  type: "cache_condition_result"; applied: boolean; version?: bigint; request_id: bigint }>;
type CacheWatchMessage = Named<now.CacheWatchMessage, { type: "cache_watch"; tenant_id: string;
  namespace: string; cache: string; key?: string; prefix?: string; shard?: number;
  from_offset?: bigint; retained: boolean; subscription_id?: bigint; tell_expiry?: boolean;
  log_id?: string }>;
type CacheWatchStartedMessage = Named<now.CacheWatchStartedMessage, { type: "cache_watch_started";
  subscription_id: bigint; resume_offset: bigint; resnapshot: boolean; retained_count?: bigint;
  log_id?: string }>;
type CacheEventMessage = Named<now.CacheEventMessage, { type: "cache_event"; key: string;
  value?: Uint8Array; offset: bigint; expires_at_millis: bigint }>;
type CacheWatchLaggedMessage = Named<now.CacheWatchLaggedMessage, { type: "cache_watch_lagged";
  resume_from: bigint }>;
type CounterAddMessage = Named<now.CounterAddMessage, { type: "counter_add"; tenant_id: string;
  namespace: string; cache: string; key: string; delta: bigint; request_id: bigint }>;
type CounterGetMessage = Named<now.CounterGetMessage, { type: "counter_get"; tenant_id: string;
  namespace: string; cache: string; key: string; request_id: bigint }>;
type CounterValueMessage = Named<now.CounterValueMessage, { type: "counter_value"; value?: bigint;
  request_id: bigint }>;
type CacheKeysMessage = Named<now.CacheKeysMessage, { type: "deno.cache_keys"; tenant_id: string;
  namespace: string; cache: string; shard: number; request_id: bigint; prefix: string;
  after?: string; limit: number }>;
type CacheKeyPageMessage = Named<now.CacheKeyPageMessage, { type: "deno.cache_key_page";
  request_id: bigint; keys: readonly string[]; more: boolean }>;
type GroupPollMessage = Named<now.GroupPollMessage, { type: "group_poll"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; max_records: number;
  wait_ms: bigint; request_id: bigint; consumer?: string; reclaim: boolean; visibility_ms: bigint;
  max_attempts?: number; tell_claim?: boolean; tell_jobs?: boolean }>;
type GroupAckMessage = Named<now.GroupAckMessage, { type: "group_ack"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  request_id: bigint; log_id?: string; attempts?: number; result?: Uint8Array }>;
type GroupNackMessage = Named<now.GroupNackMessage, { type: "group_nack"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  request_id: bigint; delay_ms: bigint; attempts: number; reason?: string; log_id?: string;
  unstarted?: boolean }>;
type GroupExtendMessage = Named<now.GroupExtendMessage, { type: "group_extend"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  attempts: number; extend_ms: bigint; request_id: bigint; log_id?: string }>;
type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { type: "group_dead_letter";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint; reason?: string; log_id?: string; attempts?: number }>;
type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage, { type: "group_dead_letters";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  request_id: bigint; records_from?: bigint }>;
type GroupDiscardMessage = Named<now.GroupDiscardMessage, { type: "group_discard";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint }>;
type GroupRedriveMessage = Named<now.GroupRedriveMessage, { type: "group_redrive";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint }>;
type GroupSeekMessage = Named<now.GroupSeekMessage, { type: "group_seek"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; start: SubscribeStart;
  if_new: boolean; request_id: bigint }>;
type GroupDescribeMessage = Named<now.GroupDescribeMessage, { type: "group_describe";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  request_id: bigint; with_finished?: boolean }>;
type GroupDeleteMessage = Named<now.GroupDeleteMessage, { type: "group_delete"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; request_id: bigint }>;
type GroupRecordsMessage = Named<now.GroupRecordsMessage, { type: "group_records";
  records: readonly GroupRecord[]; request_id: bigint; log_id?: string; visible_ms?: bigint;
  limited?: boolean }>;
type GroupExtendedMessage = Named<now.GroupExtendedMessage, { type: "group_extended";
  visible_ms: bigint; request_id: bigint }>;
type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, {
  type: "group_dead_letter_list"; offsets: readonly bigint[]; request_id: bigint;
  records?: readonly DeadLetterRecord[] }>;
type GroupPositionMessage = Named<now.GroupPositionMessage, { type: "group_position";
  offset: bigint; moved: boolean; request_id: bigint }>;
type GroupInfoMessage = Named<now.GroupInfoMessage, { type: "group_info"; committed?: bigint;
  tail: bigint; in_flight: bigint; owed: bigint; dead_letters: bigint; request_id: bigint;
  finished?: bigint; claims?: "leader" | "durable" }>;
type GroupDeletedMessage = Named<now.GroupDeletedMessage, { type: "group_deleted";
  existed: boolean; request_id: bigint }>;
type ShardInspectMessage = Named<now.ShardInspectMessage, { type: "shard_inspect";
  tenant_id: string; namespace: string; name: string; kind: "stream" | "cache"; shard: number;
  request_id: bigint }>;
type ShardInspectInfoMessage = Named<now.ShardInspectInfoMessage, { type: "shard_inspect_info";
  view: ShardView; request_id: bigint }>;
type SubscriptionsListMessage = Named<now.SubscriptionsListMessage, { type: "subscriptions_list";
  filter: SubscriptionFilter; limit?: number; cursor?: SubscriptionCursor; request_id: bigint }>;
type SubscriptionsListInfoMessage = Named<now.SubscriptionsListInfoMessage, {
  type: "subscriptions_list_info"; node_id: string; subscriptions: readonly SubscriptionInfo[];
  next_cursor?: SubscriptionCursor; request_id: bigint }>;
type JobState = Grown<now.JobState,
  "delayed" | "waiting" | "active" | "retrying" | "completed" | "dead" | "cancelled" | "expired">;
type JobContent = Named<now.JobContent, { payload: Uint8Array; block?: Uint8Array;
  priority?: number; attempts?: number; id?: string; dedupe_ms?: bigint; delay_ms?: bigint;
  at_ms?: bigint; replace?: boolean }>;
type JobReceipt = Named<now.JobReceipt, { offset?: bigint; duplicate?: boolean }>;
type JobEntry = Named<now.JobEntry, { state: JobState; id?: string; offset?: bigint;
  payload?: Uint8Array; block?: Uint8Array; priority: number; attempts: number; due_ms?: bigint;
  result?: Uint8Array; reason?: string }>;
type ScheduleRule = Named<now.ScheduleRule, { cron?: string; time_zone?: string; every_ms?: bigint;
  missed?: "one" | "none" | "all" }>;
type ScheduleEntry = Named<now.ScheduleEntry, { name: string; rule: ScheduleRule;
  payload: Uint8Array; next_ms?: bigint }>;
type GroupLimits = Named<now.GroupLimits, { paused?: boolean; keep?: boolean;
  claims?: "leader" | "durable"; attempts?: number; concurrency?: number; key_concurrency?: number;
  rate_max?: number; rate_per_ms?: number; result_ttl_ms?: number }>;
type JobAddMessage = Named<now.JobAddMessage, { type: "deno.job_add"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group?: string;
  producer: string; sequence: number; jobs: readonly JobContent[] }>;
type JobAddedMessage = Named<now.JobAddedMessage, { type: "deno.job_added"; request_id: bigint;
  jobs: readonly JobReceipt[] }>;
type JobAck = Named<now.JobAck, { offset: bigint; attempts: number; result?: Uint8Array }>;
type JobAckMessage = Named<now.JobAckMessage, { type: "deno.job_ack"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string;
  log_id?: string; acks: readonly JobAck[] }>;
type JobCancelMessage = Named<now.JobCancelMessage, { type: "deno.job_cancel"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string; id?: string;
  offset?: bigint }>;
type JobChangedMessage = Named<now.JobChangedMessage, { type: "deno.job_changed";
  request_id: bigint; found: boolean }>;
type JobGetMessage = Named<now.JobGetMessage, { type: "deno.job_get"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string; id?: string;
  offset?: bigint; wait_ms?: number }>;
type JobListMessage = Named<now.JobListMessage, { type: "deno.job_list"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string;
  state: JobState; after?: string }>;
type JobPageMessage = Named<now.JobPageMessage, { type: "deno.job_page"; request_id: bigint;
  jobs: readonly JobEntry[]; next?: string }>;
type QueueConfigureMessage = Named<now.QueueConfigureMessage, { type: "deno.queue_configure";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group: string; settings: GroupLimits }>;
type QueueDescribeMessage = Named<now.QueueDescribeMessage, { type: "deno.queue_describe";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group: string }>;
type QueueInfoMessage = Named<now.QueueInfoMessage, { type: "deno.queue_info"; request_id: bigint;
  settings: GroupLimits; delayed: bigint; waiting: bigint; active: bigint; retrying: bigint;
  dead: bigint }>;
type SchedulePutMessage = Named<now.SchedulePutMessage, { type: "deno.schedule_put";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group?: string; name: string; rule: ScheduleRule; job: JobContent }>;
type ScheduleDeleteMessage = Named<now.ScheduleDeleteMessage, { type: "deno.schedule_delete";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  name: string }>;
type ScheduleListMessage = Named<now.ScheduleListMessage, { type: "deno.schedule_list";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group: string; after?: string }>;
type SchedulePageMessage = Named<now.SchedulePageMessage, { type: "deno.schedule_page";
  request_id: bigint; schedules: readonly ScheduleEntry[]; next?: string }>;
type GroupConfigureMessage = Named<now.GroupConfigureMessage, { type: "group_configure";
  tenant_id: string; namespace: string; stream: string; shard?: number; group: string;
  claims: "leader" | "durable"; request_id: bigint }>;
type GroupConfiguredMessage = Named<now.GroupConfiguredMessage, { type: "group_configured";
  claims: "leader" | "durable"; request_id: bigint }>;
type BrokerStatsMessage = Named<now.BrokerStatsMessage, { type: "deno.broker_stats";
  request_id: bigint }>;
type BrokerStatsInfoMessage = Named<now.BrokerStatsInfoMessage, { type: "deno.broker_stats_info";
  request_id: bigint; node_id: string; uptime_ms: bigint; published: bigint; delivered: bigint;
  acknowledged: bigint; cache_requests: bigint; full_writes: bigint; failed_logs: number;
  damaged_logs: number; disk_bytes?: bigint; disk_free_bytes?: bigint;
  certificate_listener?: string; certificate_expires_at_ms?: bigint }>;
type GroupListRequest = Named<now.GroupListRequest, { tenant_id: string; namespace: string;
  stream: string; after?: string }>;
type GroupListEntry = Named<now.GroupListEntry, { group: string; shard: number;
  committed: number | null; tail: number; in_flight: number; owed: number; dead_letters: number;
  oldest_claim_ms: number; highest_attempts: number; waiting?: number; finished?: number }>;
type GroupListAnswer = Named<now.GroupListAnswer, { groups: readonly GroupListEntry[];
  next?: string }>;
type Message = Grown<now.Message, AuthMessage | AuthOkMessage | OkMessage | ErrorMessage |
  UnsupportedMessage | ExtensionMessage | TopologyMessage | TopologyViewMessage |
  StreamShardsMessage | StreamShardsViewMessage | CacheShardsMessage | CacheShardsViewMessage |
  ShardOwnersMessage | ShardOwnersViewMessage | NotLeaderMessage | PublishMessage |
  PublishBatchMessage | PublishWidthMessage | PublishOkMessage | PublishErrorMessage |
  ProducerInitMessage | ProducerInitOkMessage | PublishIdempotentMessage | PublishRefusedMessage |
  PublishIfMessage | SubscribeMessage | SubscribedMessage | SubscribeCursorErrorMessage |
  EventStreamHelloMessage | EventMessage | EventBatchMessage | ShardMovedMessage |
  StreamDeletedMessage | SubscriptionEndedMessage | SubscriptionLaggedMessage | CommitMessage |
  CommitOkMessage | StateGetMessage | StateValueMessage | StreamReadMessage |
  StreamRecordsMessage | OffsetForTimeMessage | OffsetValueMessage | TrimBeforeMessage |
  TrimOkMessage | CachePutMessage | CacheGetMessage | CacheDeleteMessage | CacheOkMessage |
  CacheValueMessage | CachePutIfMessage | CacheDeleteIfMessage | CacheConditionResultMessage |
  CacheWatchMessage | CacheWatchStartedMessage | CacheEventMessage | CacheWatchLaggedMessage |
  CounterAddMessage | CounterGetMessage | CounterValueMessage | GroupPollMessage |
  GroupAckMessage | GroupNackMessage | GroupExtendMessage | GroupDeadLetterMessage |
  GroupDeadLettersMessage | GroupDiscardMessage | GroupRedriveMessage | GroupSeekMessage |
  GroupDescribeMessage | GroupDeleteMessage | GroupRecordsMessage | GroupExtendedMessage |
  GroupDeadLetterListMessage | GroupPositionMessage | GroupInfoMessage | GroupDeletedMessage |
  ShardInspectMessage | ShardInspectInfoMessage | SubscriptionsListMessage |
  SubscriptionsListInfoMessage | BrokerStatsMessage | BrokerStatsInfoMessage | CacheKeysMessage |
  CacheKeyPageMessage | JobAddMessage | JobAddedMessage | JobAckMessage | JobCancelMessage |
  JobChangedMessage | JobGetMessage | JobListMessage | JobPageMessage | QueueConfigureMessage |
  QueueDescribeMessage | QueueInfoMessage | SchedulePutMessage | ScheduleDeleteMessage |
  ScheduleListMessage | SchedulePageMessage | GroupConfigureMessage | GroupConfiguredMessage>;
type MessageType = Named<now.MessageType, (Message)["type"]>;
type ModuleValues = Kept<typeof now, {
  FLAG_BINARY_PUBLISH_BATCH: 1; FLAG_BINARY_EVENT_BATCH: 2; FLAG_BINARY_EVENT_BATCH_SHARED: 4;
    FLAG_BINARY_PUBLISH_ACKED: 8; FLAG_BINARY_PUBLISH_ACK: 16; FLAG_EVENT_BATCH_OFFSETS: 32;
    FLAG_BINARY_PUBLISH_KEYED: 64; FLAG_BINARY_PUBLISH_ACK_OWNER: 128;
    FLAG_BINARY_PUBLISH_IDEMPOTENT: 256; FLAG_BINARY_PUBLISH_ACK_CODE: 512;
    FLAG_BINARY_PUBLISH_ACK_DETAIL: 1024; FLAG_EVENT_BATCH_SKIPPED: 2048;
    FLAG_BINARY_PUBLISH_ACK_OFFSET: 4096; FLAG_EVENT_BATCH_PUBLISHER: 8192;
    FLAG_EVENT_BATCH_TIMESTAMPS: 16384; FLAG_EXTENDED: 32768; EXTENSION_RECORD_HEADERS: 1;
    KNOWN_FLAGS: 32767; ORIGINAL_FLAGS: 7; FEATURE_TOPOLOGY: 1; FEATURE_REDIRECT: 2;
    FEATURE_CACHE_DELETE: 4; FEATURE_CONSUMER_GROUP: 8; FEATURE_GROUP_DEAD_LETTERS: 16;
    FEATURE_STREAM_SHARDS: 32; FEATURE_CACHE_WATCH: 64; FEATURE_CACHE_WATCH_RETAINED: 128;
    FEATURE_COUNTERS: 256; FEATURE_IDEMPOTENT_PRODUCER: 512; FEATURE_CACHE_SHARDS: 1024;
    FEATURE_ERROR_CODES: 2048; FEATURE_SHARD_MOVED: 4096; FEATURE_UNSUPPORTED: 8192;
    FEATURE_SEQUENCE_REUSED: 16384; FEATURE_PUBLISH_PIPELINE: 32768; FEATURE_ATOMIC_COMMIT: 65536;
    FEATURE_STREAM_PUBLISH_WINDOW: 131072; FEATURE_SHARD_OWNERS: 262144;
    FEATURE_ACK_ON_COMMIT: 524288; FEATURE_GROUP_CONSUMER: 1048576;
    FEATURE_SUBSCRIPTION_LAGGED: 2097152; FEATURE_GROUP_SKIPPED: 4194304;
    FEATURE_GROUP_PUBLISHER: 8388608; FEATURE_GROUP_ADMIN: 16777216;
    FEATURE_CACHE_CONDITIONAL: 33554432; FEATURE_RECORD_TIMESTAMPS: 67108864;
    FEATURE_GROUP_CLAIM_CONTROL: 134217728; FEATURE_PUBLISH_CONDITIONAL: 268435456;
    FEATURE_STREAM_READ: 536870912; FEATURE_SUBSCRIBE_QUEUE: 1073741824;
    FEATURE_EXTENDED: 2147483648; FEATURE_HI_INSPECT: 1; FEATURE_HI_STREAM_DELETED: 2;
    FEATURE_HI_PUBLISH_WIDTH: 4; FEATURE_HI_EXPLICIT_SHARD: 8; FEATURE_HI_HEAD_TRIM: 16;
    FEATURE_HI_LEASE_TOKEN: 32; FEATURE_HI_PUBLISH_ANSWER_ON_COMPLETION: 64;
    FEATURE_HI_SUBSCRIBE_END: 128; FEATURE_HI_ACK_DURABILITY: 256;
    DEFAULT_RETRY: Readonly<Record<ErrorCode, RetryClass>>; HEADER_BYTES: 12; MAGIC: 1179408433;
    VERSION: 1; DEFAULT_MAX_PAYLOAD_BYTES: number; EVENT_HEADROOM_BYTES: 24;
    RESERVED_HEADER_PREFIX: "felix."; JOB_LIMITS: { batch: number; nameLength: number;
    priority: number; jobBytes: number; scheduledBytes: number; resultBytes: number;
    timeMs: number }; POSITION_ID: RegExp; JOB_STAMP_HEADER: "felix.deno.job"; GROUP_LIST: string;
  WireError: (new (code: WireErrorCode, message: string, detail?: WireErrorDetail) => any) & object;
  codeNumber: (code: string) => number | undefined;
  codeName: (number: number) => string;
  retryByte: (retry: RetryClass) => number;
  retryFromByte: (byte: number) => RetryClass;
  retryFromText: (word: string | undefined) => RetryClass;
  ByteWriter: (new (initialBytes?: number) => any) & object;
  writeFrameHeader: (out: now.ByteWriter, flags: number, payloadBytes: number) => void;
  beginFrame: (out: now.ByteWriter, flags: number) => number;
  abandonFrame: (out: now.ByteWriter, start: number) => void;
  endFrame: (out: now.ByteWriter, start: number) => void;
  assertKnownFlags: (flags: number) => void;
  decodeFrame: (bytes: Uint8Array) => Frame;
  FrameReader: (new (options?: FrameReaderOptions) => any) & object;
  base64Length: (bytes: number) => number;
  encodeBase64: (value: Uint8Array, into: Uint8Array, at: number) => number;
  decodedLength: (bytes: Uint8Array, start: number, end: number) => number;
  decodeBase64: (bytes: Uint8Array, start: number, end: number) => Uint8Array | null;
  decodeBase64Into: (bytes: Uint8Array, start: number, end: number, value: Uint8Array) => boolean;
  PublishFrame: (new (requestId: bigint, ack: PublishAckMode, producerId: bigint | undefined,
    sequence: bigint | undefined, key: Uint8Array | null, scope: Uint8Array, count: number,
    records: Uint8Array, payloadBytes: number, blocks?: Uint8Array | null) => any) & object;
  decodePublish: (flags: number, payload: Uint8Array) => now.PublishFrame;
  recordViews: (records: Uint8Array, count: number) => Uint8Array[];
  encodeScope: (out: now.ByteWriter, tenant: string, namespace: string, stream: string) => void;
  encodePublish: (out: now.ByteWriter, publish: PublishInput) => void;
  encodePublishScoped: (out: now.ByteWriter, scope: Uint8Array, payloads: readonly Uint8Array[],
    fields: PublishFields) => void;
  encodePublishAck: (out: now.ByteWriter, ack: PublishAck) => void;
  decodePublishAck: (flags: number, payload: Uint8Array) => PublishAck;
  encodeEventBatch: (out: now.ByteWriter, batch: EventBatchInput) => void;
  writeEventHeader: (buffer: Uint8Array, bodyStart: number, bodyBytes: number, count: number,
    baseOffset?: number) => number;
  decodeEventRecords: (flags: number, payload: Uint8Array) => EventRecords;
  decodeEventBatch: (flags: number, payload: Uint8Array) => EventBatch;
  encodeRecordBlock: (argument0: RecordBlock) => Uint8Array;
  decodeRecordBlock: (bytes: Uint8Array) => RecordBlock;
  hasReservedHeader: (blocks: Uint8Array) => boolean;
  fnv1a64: (key: Uint8Array) => bigint;
  finalize: (value: bigint) => bigint;
  shardForKey: (key: Uint8Array | null, shards: number, mapping?: RoutingMapping) => number;
  nameProblem: (what: string, name: string) => string | null;
  jobProblem: (job: JobContent, maxBytes: number) => string | null;
  readGroupListRequest: (body: unknown) => GroupListRequest;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
