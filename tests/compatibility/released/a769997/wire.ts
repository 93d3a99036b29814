// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type WireErrorCode = Grown<now.WireErrorCode,
  "invalid_magic" | "unsupported_version" | "unknown_flags" | "too_large" | "incomplete" |
  "malformed" | "malformed_body">;
export type WireErrorDetail = Named<now.WireErrorDetail, { requestId?: bigint; ackMode?: 1 | 2;
  unknownType?: { requestType: string; requestId?: bigint } }>;
export type WireError = Kept<now.WireError, Error & { name: string; requestId: bigint | undefined;
  ackMode: 1 | 2 | undefined; unknownType: (WireErrorDetail)["unknownType"]; code: WireErrorCode }>;
export type RetryClass = Grown<now.RetryClass,
  "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal">;
export type ErrorCode = Grown<now.ErrorCode,
  "unauthenticated" | "forbidden" | "not_found" | "invalid_request" | "shard_unavailable" |
  "not_leader" | "quorum_timeout" | "leadership_lost" | "unacknowledged" | "overloaded" |
  "limit_exceeded" | "draining" | "internal" | "storage" | "stale_claim" | "revoked" |
  "stale_width" | "feature_not_enabled" | "stream_has_commits">;
export type ByteWriter = Kept<now.ByteWriter, { buffer: Uint8Array<ArrayBuffer>; length: number;
  ensure: (bytes: number) => void; u8: (value: number) => void; u16: (value: number) => void;
  u32: (value: number) => void; u32At: (at: number, value: number) => void;
  u64: (value: bigint) => void; u64n: (value: number) => void; bytes: (value: Uint8Array) => void;
  ascii: (text: string) => void; utf8: (text: string) => number;
  written: () => Uint8Array<ArrayBuffer>; take: () => Uint8Array<ArrayBuffer>; clear: () => void }>;
export type Frame = Named<now.Frame, { flags: number; payload: Uint8Array }>;
export type FrameReaderOptions = Named<now.FrameReaderOptions, { maxPayloadBytes?: number;
  initialBufferBytes?: number; maxBufferBytes?: number }>;
export type FrameReader = Kept<now.FrameReader, { maxPayloadBytes: number; pendingBytes: number;
  inHeader: boolean; bufferBytes: number; space: () => Uint8Array<ArrayBuffer>;
  filled: (view: Uint8Array<ArrayBuffer>) => void; next: () => Frame | null;
  push: (bytes: Uint8Array) => void }>;
export type PublishAckMode = Grown<now.PublishAckMode, 0 | 1 | 2>;
export type PublishFrame = Kept<now.PublishFrame, { requestId: bigint; ack: PublishAckMode;
  producerId: bigint | undefined; sequence: bigint | undefined; key: Uint8Array | null;
  scope: Uint8Array; count: number; records: Uint8Array; payloadBytes: number; tenant: string;
  namespace: string; stream: string }>;
export type PublishFields = Named<now.PublishFields, { key?: Uint8Array | null;
  requestId?: bigint | number; ack?: PublishAckMode; producerId?: bigint; sequence?: bigint }>;
export type PublishInput = Named<now.PublishInput, PublishFields & { tenant: string;
  namespace: string; stream: string; payloads: readonly Uint8Array[] }>;
export type PublishAckError = Named<now.PublishAckError, { message: string; code?: string;
  retry?: RetryClass; reason?: string; retryAfterMs?: bigint }>;
export type PublishAckOwner = Named<now.PublishAckOwner, { nodeId: string; addr: string | null;
  generation: bigint }>;
export type PublishAck = Named<now.PublishAck, { requestId: bigint; offset?: bigint;
  error?: PublishAckError; owner?: PublishAckOwner }>;
export type EventBatchInput = Named<now.EventBatchInput, { payloads: readonly Uint8Array[];
  baseOffset?: bigint; skippedBefore?: bigint; publisher?: string; timestamps?: readonly bigint[];
  subscriptionId?: bigint }>;
export type EventBatchHead = Named<now.EventBatchHead, { subscriptionId?: bigint;
  baseOffset?: bigint; skippedBefore: bigint; publisher?: string; count: number }>;
export type EventBatch = Named<now.EventBatch, EventBatchHead & { payloads: Uint8Array[];
  timestamps?: bigint[] }>;
export type EventRecords = Named<now.EventRecords, EventBatchHead & { records: Uint8Array;
  prefixBytes: 4 | 12; payloadBytes: number }>;
export type RoutingMapping = Grown<now.RoutingMapping, "modulo" | "jump_hash">;
export type SubscribeStart = Grown<now.SubscribeStart, "latest" | "earliest" | { offset: bigint }>;
export type CacheCondition = Grown<now.CacheCondition, "absent" | { version: bigint }>;
export type RefusedReason = Grown<now.RefusedReason,
  "unknown_producer" | "sequence_expired" | "sequence_reused" | { sequence_gap: {
  expected: bigint } } | { offset_mismatch: { tail: bigint } } | { not_leader: { node_id: string;
  addr?: string } }>;
export type StateChange = Grown<now.StateChange, { op: "put"; key: string;
  value: Uint8Array } | { op: "delete"; key: string }>;
export type ErrorDetail = Named<now.ErrorDetail, { reason?: string; retry_after_ms?: bigint }>;
export type BrokerAddress = Named<now.BrokerAddress, { node_id: string; addr: string }>;
export type ShardOwner = Named<now.ShardOwner, { shard: number; node_id?: string; addr?: string;
  generation: bigint; unavailable?: string }>;
export type StreamRecord = Named<now.StreamRecord, { offset: bigint; payload: Uint8Array;
  publisher?: string; timestamp_micros: bigint }>;
export type GroupRecord = Named<now.GroupRecord, { offset: bigint; payload: Uint8Array;
  attempts: number; skipped_before: bigint; publisher?: string; timestamp_micros?: bigint }>;
export type ShardAssignment = Named<now.ShardAssignment, { generation: bigint; leader: string;
  replicas: readonly string[]; draining: boolean; successor?: string }>;
export type ShardFence = Named<now.ShardFence, { took: readonly string[];
  pending: readonly string[]; attempts: number; retry_in_ms?: bigint }>;
export type ShardLease = Named<now.ShardLease, { held: boolean; remaining_ms?: bigint }>;
export type ShardReplica = Named<now.ShardReplica, { node_id: string; role: string;
  next_offset?: bigint; lag?: bigint; fence: boolean; state: string; halted?: string }>;
export type ShardView = Named<now.ShardView, { node_id: string; shards: number; role: string;
  phase: string; serving: boolean; reason?: string; detail?: string; generation?: bigint;
  assignment?: ShardAssignment; fence?: ShardFence; lease?: ShardLease; tail?: bigint;
  committed?: bigint; accepted_generation?: bigint; replicas: readonly ShardReplica[] }>;
export type SubscriptionFilter = Named<now.SubscriptionFilter, { tenant_id?: string;
  namespace?: string; stream?: string; shard?: number; principal?: string; dropping: boolean }>;
export type SubscriptionCursor = Named<now.SubscriptionCursor, { tenant_id: string;
  namespace: string; stream: string; shard: number; subscriber_id: bigint }>;
export type SubscriptionInfo = Named<now.SubscriptionInfo, { tenant_id: string; namespace: string;
  stream: string; shard: number; subscriber_id: bigint; subscription_id?: bigint;
  connection?: bigint; peer?: string; principal?: string; policy: string; depth: bigint;
  capacity: bigint; dropped: bigint; position?: bigint; tail: bigint; age_ms: bigint }>;
export type AuthMessage = Named<now.AuthMessage, { type: "auth"; tenant_id: string; token: string;
  client_flags?: number; client_features?: number; client_features_hi?: number }>;
export type AuthOkMessage = Named<now.AuthOkMessage, { type: "auth_ok"; server_flags: number;
  server_features?: number; server_features_hi?: number; listener_ports?: readonly number[];
  publish_window?: number }>;
export type OkMessage = Named<now.OkMessage, { type: "ok" }>;
export type ErrorMessage = Named<now.ErrorMessage, { type: "error"; message: string; code?: string;
  retry?: string; detail?: ErrorDetail }>;
export type UnsupportedMessage = Named<now.UnsupportedMessage, { type: "unsupported";
  request_type: string; extension?: string; request_id?: bigint }>;
export type ExtensionMessage = Named<now.ExtensionMessage, { type: "extension"; name: string;
  request_id?: bigint; body: unknown }>;
export type TopologyMessage = Named<now.TopologyMessage, { type: "topology" }>;
export type TopologyViewMessage = Named<now.TopologyViewMessage, { type: "topology_view";
  brokers: readonly BrokerAddress[] }>;
export type StreamShardsMessage = Named<now.StreamShardsMessage, { type: "stream_shards";
  tenant_id: string; namespace: string; stream: string; request_id: bigint }>;
export type StreamShardsViewMessage = Named<now.StreamShardsViewMessage, {
  type: "stream_shards_view"; shards: number; request_id: bigint; routing?: RoutingMapping }>;
export type CacheShardsMessage = Named<now.CacheShardsMessage, { type: "cache_shards";
  tenant_id: string; namespace: string; cache: string; request_id: bigint }>;
export type CacheShardsViewMessage = Named<now.CacheShardsViewMessage, { type: "cache_shards_view";
  shards: number; request_id: bigint }>;
export type ShardOwnersMessage = Named<now.ShardOwnersMessage, { type: "shard_owners";
  tenant_id: string; namespace: string; name: string; kind: "stream" | "cache";
  request_id: bigint }>;
export type ShardOwnersViewMessage = Named<now.ShardOwnersViewMessage, { type: "shard_owners_view";
  owners: readonly ShardOwner[]; request_id: bigint }>;
export type NotLeaderMessage = Named<now.NotLeaderMessage, { type: "not_leader"; node_id: string;
  addr?: string; generation: bigint }>;
export type PublishMessage = Named<now.PublishMessage, { type: "publish"; tenant_id: string;
  namespace: string; stream: string; payload: Uint8Array; key?: Uint8Array; shard?: number;
  request_id?: bigint; ack?: "none" | "per_message" | "per_batch" }>;
export type PublishBatchMessage = Named<now.PublishBatchMessage, { type: "publish_batch";
  tenant_id: string; namespace: string; stream: string; payloads: readonly Uint8Array[];
  key?: Uint8Array; shard?: number; request_id?: bigint;
  ack?: "none" | "per_message" | "per_batch" }>;
export type PublishWidthMessage = Named<now.PublishWidthMessage, { type: "publish_width";
  tenant_id: string; namespace: string; stream: string; shards: number; routing?: RoutingMapping }>;
export type PublishOkMessage = Named<now.PublishOkMessage, { type: "publish_ok";
  request_id: bigint; offset?: bigint }>;
export type PublishErrorMessage = Named<now.PublishErrorMessage, { type: "publish_error";
  request_id: bigint; message: string; code?: string; retry?: string; detail?: ErrorDetail }>;
export type ProducerInitMessage = Named<now.ProducerInitMessage, { type: "producer_init";
  request_id: bigint }>;
export type ProducerInitOkMessage = Named<now.ProducerInitOkMessage, { type: "producer_init_ok";
  request_id: bigint; producer_id: bigint }>;
export type PublishIdempotentMessage = Named<now.PublishIdempotentMessage, {
  type: "publish_idempotent"; tenant_id: string; namespace: string; stream: string;
  payloads: readonly Uint8Array[]; key?: Uint8Array; shard?: number; request_id: bigint;
  producer_id: bigint; sequence: bigint }>;
export type PublishRefusedMessage = Named<now.PublishRefusedMessage, { type: "publish_refused";
  request_id: bigint; reason: RefusedReason; message: string }>;
export type PublishIfMessage = Named<now.PublishIfMessage, { type: "publish_if"; tenant_id: string;
  namespace: string; stream: string; payloads: readonly Uint8Array[]; key?: Uint8Array;
  shard?: number; expected_offset: bigint; request_id: bigint }>;
export type SubscribeMessage = Named<now.SubscribeMessage, { type: "subscribe"; tenant_id: string;
  namespace: string; stream: string; subscription_id?: bigint; start?: SubscribeStart;
  shard?: number; queue_capacity?: number }>;
export type SubscribedMessage = Named<now.SubscribedMessage, { type: "subscribed";
  subscription_id: bigint; start_offset?: bigint; live_offset?: bigint; queue_capacity?: number }>;
export type SubscribeCursorErrorMessage = Named<now.SubscribeCursorErrorMessage, {
  type: "subscribe_cursor_error"; reason: "too_old" | "in_future"; requested: bigint;
  available: bigint; trim_headers?: Uint8Array }>;
export type EventStreamHelloMessage = Named<now.EventStreamHelloMessage, {
  type: "event_stream_hello"; subscription_id: bigint }>;
export type EventMessage = Named<now.EventMessage, { type: "event"; tenant_id: string;
  namespace: string; stream: string; payload: Uint8Array; offset?: bigint }>;
export type EventBatchMessage = Named<now.EventBatchMessage, { type: "event_batch";
  tenant_id: string; namespace: string; stream: string; payloads: readonly Uint8Array[];
  base_offset?: bigint }>;
export type ShardMovedMessage = Named<now.ShardMovedMessage, { type: "shard_moved";
  subscription_id: bigint; resume_from?: bigint; node_id?: string; addr?: string;
  generation: bigint }>;
export type StreamDeletedMessage = Named<now.StreamDeletedMessage, { type: "stream_deleted";
  subscription_id: bigint }>;
export type SubscriptionLaggedMessage = Named<now.SubscriptionLaggedMessage, {
  type: "subscription_lagged"; subscription_id: bigint; resume_from: bigint }>;
export type CommitMessage = Named<now.CommitMessage, { type: "commit"; tenant_id: string;
  namespace: string; stream: string; entity_key: Uint8Array; event: Uint8Array;
  changes: readonly StateChange[]; request_id: bigint; expected_offset?: bigint; shard?: number }>;
export type CommitOkMessage = Named<now.CommitOkMessage, { type: "commit_ok"; request_id: bigint;
  offset: bigint }>;
export type StateGetMessage = Named<now.StateGetMessage, { type: "state_get"; tenant_id: string;
  namespace: string; stream: string; entity_key: Uint8Array; key: string; request_id: bigint;
  shard?: number }>;
export type StateValueMessage = Named<now.StateValueMessage, { type: "state_value";
  value: Uint8Array | null; version?: bigint; as_of?: bigint; request_id: bigint }>;
export type StreamReadMessage = Named<now.StreamReadMessage, { type: "stream_read";
  tenant_id: string; namespace: string; stream: string; shard: number; from: bigint; end?: bigint;
  max_records: number; max_bytes: bigint; request_id: bigint }>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, { type: "stream_records";
  records: readonly StreamRecord[]; next_offset: bigint; request_id: bigint }>;
export type OffsetForTimeMessage = Named<now.OffsetForTimeMessage, { type: "offset_for_time";
  tenant_id: string; namespace: string; stream: string; shard: number; at_micros: bigint;
  request_id: bigint }>;
export type OffsetValueMessage = Named<now.OffsetValueMessage, { type: "offset_value";
  offset?: bigint; request_id: bigint }>;
export type TrimBeforeMessage = Named<now.TrimBeforeMessage, { type: "trim_before";
  tenant_id: string; namespace: string; stream: string; shard: number; before: bigint;
  expected_offset: bigint; headers?: Uint8Array; request_id: bigint }>;
export type TrimOkMessage = Named<now.TrimOkMessage, { type: "trim_ok"; request_id: bigint;
  offset?: bigint; oldest: bigint }>;
export type CachePutMessage = Named<now.CachePutMessage, { type: "cache_put"; tenant_id: string;
  namespace: string; cache: string; key: string; value: Uint8Array; request_id?: bigint;
  ttl_ms: bigint | null }>;
export type CacheGetMessage = Named<now.CacheGetMessage, { type: "cache_get"; tenant_id: string;
  namespace: string; cache: string; key: string; request_id?: bigint }>;
export type CacheDeleteMessage = Named<now.CacheDeleteMessage, { type: "cache_delete";
  tenant_id: string; namespace: string; cache: string; key: string; request_id?: bigint }>;
export type CacheOkMessage = Named<now.CacheOkMessage, { type: "cache_ok"; request_id: bigint }>;
export type CacheValueMessage = Named<now.CacheValueMessage, { type: "cache_value";
  tenant_id: string; namespace: string; cache: string; key: string; value: Uint8Array | null;
  request_id?: bigint; version?: bigint }>;
export type CachePutIfMessage = Named<now.CachePutIfMessage, { type: "cache_put_if";
  tenant_id: string; namespace: string; cache: string; key: string; value: Uint8Array;
  ttl_ms?: bigint; condition: CacheCondition; request_id: bigint }>;
export type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, { type: "cache_delete_if";
  tenant_id: string; namespace: string; cache: string; key: string; version: bigint;
  request_id: bigint }>;
export type CacheConditionResultMessage = Named<now.CacheConditionResultMessage, {
  type: "cache_condition_result"; applied: boolean; version?: bigint; request_id: bigint }>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { type: "cache_watch";
  tenant_id: string; namespace: string; cache: string; key?: string; prefix?: string;
  shard?: number; from_offset?: bigint; retained: boolean; subscription_id?: bigint }>;
export type CacheWatchStartedMessage = Named<now.CacheWatchStartedMessage, {
  type: "cache_watch_started"; subscription_id: bigint; resume_offset: bigint; resnapshot: boolean;
  retained_count?: bigint }>;
export type CacheEventMessage = Named<now.CacheEventMessage, { type: "cache_event"; key: string;
  value?: Uint8Array; offset: bigint; expires_at_millis: bigint }>;
export type CacheWatchLaggedMessage = Named<now.CacheWatchLaggedMessage, {
  type: "cache_watch_lagged"; resume_from: bigint }>;
export type CounterAddMessage = Named<now.CounterAddMessage, { type: "counter_add";
  tenant_id: string; namespace: string; cache: string; key: string; delta: bigint;
  request_id: bigint }>;
export type CounterGetMessage = Named<now.CounterGetMessage, { type: "counter_get";
  tenant_id: string; namespace: string; cache: string; key: string; request_id: bigint }>;
export type CounterValueMessage = Named<now.CounterValueMessage, { type: "counter_value";
  value?: bigint; request_id: bigint }>;
export type GroupPollMessage = Named<now.GroupPollMessage, { type: "group_poll"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; max_records: number;
  wait_ms: bigint; request_id: bigint; consumer?: string; reclaim: boolean;
  visibility_ms: bigint }>;
export type GroupAckMessage = Named<now.GroupAckMessage, { type: "group_ack"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  request_id: bigint }>;
export type GroupNackMessage = Named<now.GroupNackMessage, { type: "group_nack"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  request_id: bigint; delay_ms: bigint; attempts: number }>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, { type: "group_extend";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; attempts: number; extend_ms: bigint; request_id: bigint }>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { type: "group_dead_letter";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint }>;
export type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage, {
  type: "group_dead_letters"; tenant_id: string; namespace: string; stream: string; shard: number;
  group: string; request_id: bigint }>;
export type GroupDiscardMessage = Named<now.GroupDiscardMessage, { type: "group_discard";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint }>;
export type GroupRedriveMessage = Named<now.GroupRedriveMessage, { type: "group_redrive";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint }>;
export type GroupSeekMessage = Named<now.GroupSeekMessage, { type: "group_seek"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; start: SubscribeStart;
  if_new: boolean; request_id: bigint }>;
export type GroupDescribeMessage = Named<now.GroupDescribeMessage, { type: "group_describe";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  request_id: bigint }>;
export type GroupDeleteMessage = Named<now.GroupDeleteMessage, { type: "group_delete";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  request_id: bigint }>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { type: "group_records";
  records: readonly GroupRecord[]; request_id: bigint }>;
export type GroupExtendedMessage = Named<now.GroupExtendedMessage, { type: "group_extended";
  visible_ms: bigint; request_id: bigint }>;
export type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, {
  type: "group_dead_letter_list"; offsets: readonly bigint[]; request_id: bigint }>;
export type GroupPositionMessage = Named<now.GroupPositionMessage, { type: "group_position";
  offset: bigint; moved: boolean; request_id: bigint }>;
export type GroupInfoMessage = Named<now.GroupInfoMessage, { type: "group_info";
  committed?: bigint; tail: bigint; in_flight: bigint; owed: bigint; dead_letters: bigint;
  request_id: bigint }>;
export type GroupDeletedMessage = Named<now.GroupDeletedMessage, { type: "group_deleted";
  existed: boolean; request_id: bigint }>;
export type ShardInspectMessage = Named<now.ShardInspectMessage, { type: "shard_inspect";
  tenant_id: string; namespace: string; name: string; kind: "stream" | "cache"; shard: number;
  request_id: bigint }>;
export type ShardInspectInfoMessage = Named<now.ShardInspectInfoMessage, {
  type: "shard_inspect_info"; view: ShardView; request_id: bigint }>;
export type SubscriptionsListMessage = Named<now.SubscriptionsListMessage, {
  type: "subscriptions_list"; filter: SubscriptionFilter; limit?: number;
  cursor?: SubscriptionCursor; request_id: bigint }>;
export type SubscriptionsListInfoMessage = Named<now.SubscriptionsListInfoMessage, {
  type: "subscriptions_list_info"; node_id: string; subscriptions: readonly SubscriptionInfo[];
  next_cursor?: SubscriptionCursor; request_id: bigint }>;
export type GroupListRequest = Named<now.GroupListRequest, { tenant_id: string; namespace: string;
  stream: string; after?: string }>;
export type GroupListEntry = Named<now.GroupListEntry, { group: string; shard: number;
  committed: number | null; tail: number; in_flight: number; owed: number; dead_letters: number;
  oldest_claim_ms: number; highest_attempts: number }>;
export type GroupListAnswer = Named<now.GroupListAnswer, { groups: readonly GroupListEntry[];
  next?: string }>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | OkMessage | ErrorMessage | UnsupportedMessage | ExtensionMessage |
  TopologyMessage | TopologyViewMessage | StreamShardsMessage | StreamShardsViewMessage |
  CacheShardsMessage | CacheShardsViewMessage | ShardOwnersMessage | ShardOwnersViewMessage |
  NotLeaderMessage | PublishMessage | PublishBatchMessage | PublishWidthMessage |
  PublishOkMessage | PublishErrorMessage | ProducerInitMessage | ProducerInitOkMessage |
  PublishIdempotentMessage | PublishRefusedMessage | PublishIfMessage | SubscribeMessage |
  SubscribedMessage | SubscribeCursorErrorMessage | EventStreamHelloMessage | EventMessage |
  EventBatchMessage | ShardMovedMessage | StreamDeletedMessage | SubscriptionLaggedMessage |
  CommitMessage | CommitOkMessage | StateGetMessage | StateValueMessage | StreamReadMessage |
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
  SubscriptionsListInfoMessage>;
export type MessageType = Named<now.MessageType, (Message)["type"]>;
export type Values = Kept<typeof now, { FLAG_BINARY_PUBLISH_BATCH: 1; FLAG_BINARY_EVENT_BATCH: 2;
  FLAG_BINARY_EVENT_BATCH_SHARED: 4; FLAG_BINARY_PUBLISH_ACKED: 8; FLAG_BINARY_PUBLISH_ACK: 16;
  FLAG_EVENT_BATCH_OFFSETS: 32; FLAG_BINARY_PUBLISH_KEYED: 64; FLAG_BINARY_PUBLISH_ACK_OWNER: 128;
  FLAG_BINARY_PUBLISH_IDEMPOTENT: 256; FLAG_BINARY_PUBLISH_ACK_CODE: 512;
  FLAG_BINARY_PUBLISH_ACK_DETAIL: 1024; FLAG_EVENT_BATCH_SKIPPED: 2048;
  FLAG_BINARY_PUBLISH_ACK_OFFSET: 4096; FLAG_EVENT_BATCH_PUBLISHER: 8192;
  FLAG_EVENT_BATCH_TIMESTAMPS: 16384; KNOWN_FLAGS: 32767; ORIGINAL_FLAGS: 7; FEATURE_TOPOLOGY: 1;
  FEATURE_REDIRECT: 2; FEATURE_CACHE_DELETE: 4; FEATURE_CONSUMER_GROUP: 8;
  FEATURE_GROUP_DEAD_LETTERS: 16; FEATURE_STREAM_SHARDS: 32; FEATURE_CACHE_WATCH: 64;
  FEATURE_CACHE_WATCH_RETAINED: 128; FEATURE_COUNTERS: 256; FEATURE_IDEMPOTENT_PRODUCER: 512;
  FEATURE_CACHE_SHARDS: 1024; FEATURE_ERROR_CODES: 2048; FEATURE_SHARD_MOVED: 4096;
  FEATURE_UNSUPPORTED: 8192; FEATURE_SEQUENCE_REUSED: 16384; FEATURE_PUBLISH_PIPELINE: 32768;
  FEATURE_ATOMIC_COMMIT: 65536; FEATURE_STREAM_PUBLISH_WINDOW: 131072;
  FEATURE_SHARD_OWNERS: 262144; FEATURE_ACK_ON_COMMIT: 524288; FEATURE_GROUP_CONSUMER: 1048576;
  FEATURE_SUBSCRIPTION_LAGGED: 2097152; FEATURE_GROUP_SKIPPED: 4194304;
  FEATURE_GROUP_PUBLISHER: 8388608; FEATURE_GROUP_ADMIN: 16777216;
  FEATURE_CACHE_CONDITIONAL: 33554432; FEATURE_RECORD_TIMESTAMPS: 67108864;
  FEATURE_GROUP_CLAIM_CONTROL: 134217728; FEATURE_PUBLISH_CONDITIONAL: 268435456;
  FEATURE_STREAM_READ: 536870912; FEATURE_SUBSCRIBE_QUEUE: 1073741824;
  FEATURE_EXTENDED: 2147483648; FEATURE_HI_INSPECT: 1; FEATURE_HI_STREAM_DELETED: 2;
  FEATURE_HI_PUBLISH_WIDTH: 4; FEATURE_HI_EXPLICIT_SHARD: 8; FEATURE_HI_HEAD_TRIM: 16;
  DEFAULT_RETRY: Readonly<Record<ErrorCode, RetryClass>>; HEADER_BYTES: 12; MAGIC: 1179408433;
  VERSION: 1; DEFAULT_MAX_PAYLOAD_BYTES: number; EVENT_HEADROOM_BYTES: 24; GROUP_LIST: string;
  WireError: (new (code: WireErrorCode, message: string,
  detail?: WireErrorDetail) => any) & object; codeNumber: (code: string) => number | undefined;
  codeName: (number: number) => string; retryByte: (retry: RetryClass) => number;
  retryFromByte: (byte: number) => RetryClass;
  retryFromText: (word: string | undefined) => RetryClass;
  ByteWriter: (new (initialBytes?: number) => any) & object;
  writeFrameHeader: (out: now.ByteWriter, flags: number, payloadBytes: number) => void;
  beginFrame: (out: now.ByteWriter, flags: number) => number;
  abandonFrame: (out: now.ByteWriter, start: number) => void;
  endFrame: (out: now.ByteWriter, start: number) => void;
  assertKnownFlags: (flags: number) => void; decodeFrame: (bytes: Uint8Array) => Frame;
  FrameReader: (new (options?: FrameReaderOptions) => any) & object;
  base64Length: (bytes: number) => number;
  encodeBase64: (value: Uint8Array, into: Uint8Array, at: number) => number;
  decodedLength: (bytes: Uint8Array, start: number, end: number) => number;
  decodeBase64: (bytes: Uint8Array, start: number, end: number) => Uint8Array | null;
  decodeBase64Into: (bytes: Uint8Array, start: number, end: number, value: Uint8Array) => boolean;
  PublishFrame: (new (requestId: bigint, ack: PublishAckMode, producerId: bigint | undefined,
  sequence: bigint | undefined, key: Uint8Array | null, scope: Uint8Array, count: number,
  records: Uint8Array, payloadBytes: number) => any) & object;
  decodePublish: (flags: number, payload: Uint8Array) => now.PublishFrame;
  recordViews: (records: Uint8Array, count: number) => Uint8Array[];
  encodeScope: (out: now.ByteWriter, tenant: string, namespace: string, stream: string) => void;
  encodePublish: (out: now.ByteWriter, publish: PublishInput) => void;
  encodePublishScoped: (out: now.ByteWriter, scope: Uint8Array, payloads: readonly Uint8Array[],
  fields: PublishFields) => void; encodePublishAck: (out: now.ByteWriter, ack: PublishAck) => void;
  decodePublishAck: (flags: number, payload: Uint8Array) => PublishAck;
  encodeEventBatch: (out: now.ByteWriter, batch: EventBatchInput) => void;
  writeEventHeader: (buffer: Uint8Array, bodyStart: number, bodyBytes: number, count: number,
  baseOffset?: number) => number; decodeEventRecords: (flags: number,
  payload: Uint8Array) => EventRecords;
  decodeEventBatch: (flags: number, payload: Uint8Array) => EventBatch;
  fnv1a64: (key: Uint8Array) => bigint; finalize: (value: bigint) => bigint;
  shardForKey: (key: Uint8Array | null, shards: number, mapping?: RoutingMapping) => number;
  readGroupListRequest: (body: unknown) => GroupListRequest;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void; }>;
