// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type WireErrorCode = Grown<now.WireErrorCode,
  "incomplete" | "invalid_magic" | "malformed" | "malformed_body" | "too_large" | "unknown_flags" |
  "unsupported_version">;
export type AcceptsWireErrorCode = Kept<WireErrorCode, now.WireErrorCode>;
export type WireErrorDetail = Named<now.WireErrorDetail, { ackMode?: 1 | 2; requestId?: bigint;
  unknownType?: { requestId?: bigint; requestType: string } }>;
export type AcceptsWireErrorDetail = Kept<WireErrorDetail, now.WireErrorDetail>;
export type WireError = Kept<now.WireError, { ackMode: 1 | 2 | undefined; code: WireErrorCode;
  name: "WireError"; requestId: bigint | undefined; unknownType: undefined | { requestId?: bigint;
  requestType: string } }>;
export type RetryClass = Grown<now.RetryClass,
  "fatal" | "outcome_unknown" | "redirect" | "retry" | "retry_after">;
export type AcceptsRetryClass = Kept<RetryClass, now.RetryClass>;
export type ErrorCode = Grown<now.ErrorCode,
  "draining" | "feature_not_enabled" | "forbidden" | "internal" | "invalid_request" |
  "leadership_lost" | "limit_exceeded" | "not_found" | "not_leader" | "overloaded" |
  "quorum_timeout" | "revoked" | "shard_unavailable" | "stale_claim" | "stale_width" | "storage" |
  "stream_has_commits" | "unacknowledged" | "unauthenticated">;
export type ByteWriter = Kept<now.ByteWriter, { ascii: (text: string) => void;
  buffer: Uint8Array<ArrayBuffer>; bytes: (value: Uint8Array<ArrayBufferLike>) => void;
  clear: () => void; ensure: (bytes: number) => void; length: number;
  take: () => Uint8Array<ArrayBuffer>; u16: (value: number) => void; u32: (value: number) => void;
  u32At: (at: number, value: number) => void; u64: (value: bigint) => void;
  u64n: (value: number) => void; u8: (value: number) => void; utf8: (text: string) => number;
  written: () => Uint8Array<ArrayBuffer> }>;
export type Frame = Named<now.Frame, { flags: number; payload: Uint8Array<ArrayBufferLike> }>;
export type FrameReaderOptions = Named<now.FrameReaderOptions, { initialBufferBytes?: number;
  maxBufferBytes?: number; maxPayloadBytes?: number }>;
export type AcceptsFrameReaderOptions = Kept<FrameReaderOptions, now.FrameReaderOptions>;
export type FrameReader = Kept<now.FrameReader, { bufferBytes: number;
  filled: (view: Uint8Array<ArrayBuffer>) => void; inHeader: boolean; maxPayloadBytes: number;
  next: () => Frame | null; pendingBytes: number;
  push: (bytes: Uint8Array<ArrayBufferLike>) => void; space: () => Uint8Array<ArrayBuffer> }>;
export type PublishAckMode = Grown<now.PublishAckMode, 0 | 1 | 2>;
export type AcceptsPublishAckMode = Kept<PublishAckMode, now.PublishAckMode>;
export type PublishFrame = Kept<now.PublishFrame, { ack: PublishAckMode; count: number;
  key: Uint8Array<ArrayBufferLike> | null; namespace: string; payloadBytes: number;
  producerId: bigint | undefined; records: Uint8Array<ArrayBufferLike>; requestId: bigint;
  scope: Uint8Array<ArrayBufferLike>; sequence: bigint | undefined; stream: string;
  tenant: string }>;
export type PublishFields = Named<now.PublishFields, { ack?: PublishAckMode;
  key?: Uint8Array<ArrayBufferLike> | null; producerId?: bigint; requestId?: bigint | number;
  sequence?: bigint }>;
export type AcceptsPublishFields = Kept<PublishFields, now.PublishFields>;
export type PublishInput = Named<now.PublishInput, { ack?: PublishAckMode;
  key?: Uint8Array<ArrayBufferLike> | null; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; producerId?: bigint;
  requestId?: bigint | number; sequence?: bigint; stream: string; tenant: string }>;
export type AcceptsPublishInput = Kept<PublishInput, now.PublishInput>;
export type PublishAckError = Named<now.PublishAckError, { code?: string; message: string;
  reason?: string; retry?: RetryClass; retryAfterMs?: bigint }>;
export type AcceptsPublishAckError = Kept<PublishAckError, now.PublishAckError>;
export type PublishAckOwner = Named<now.PublishAckOwner, { addr: null | string; generation: bigint;
  nodeId: string }>;
export type AcceptsPublishAckOwner = Kept<PublishAckOwner, now.PublishAckOwner>;
export type PublishAck = Named<now.PublishAck, { error?: PublishAckError; offset?: bigint;
  owner?: PublishAckOwner; requestId: bigint }>;
export type AcceptsPublishAck = Kept<PublishAck, now.PublishAck>;
export type EventBatchInput = Named<now.EventBatchInput, { baseOffset?: bigint;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; publisher?: string; skippedBefore?: bigint;
  subscriptionId?: bigint; timestamps?: ReadonlyArray<bigint> }>;
export type AcceptsEventBatchInput = Kept<EventBatchInput, now.EventBatchInput>;
export type EventBatchHead = Named<now.EventBatchHead, { baseOffset?: bigint; count: number;
  publisher?: string; skippedBefore: bigint; subscriptionId?: bigint }>;
export type EventBatch = Named<now.EventBatch, { baseOffset?: bigint; count: number;
  payloads: Array<Uint8Array<ArrayBufferLike>>; publisher?: string; skippedBefore: bigint;
  subscriptionId?: bigint; timestamps?: Array<bigint> }>;
export type EventRecords = Named<now.EventRecords, { baseOffset?: bigint; count: number;
  payloadBytes: number; prefixBytes: 12 | 4; publisher?: string;
  records: Uint8Array<ArrayBufferLike>; skippedBefore: bigint; subscriptionId?: bigint }>;
export type RoutingMapping = Grown<now.RoutingMapping, "jump_hash" | "modulo">;
export type AcceptsRoutingMapping = Kept<RoutingMapping, now.RoutingMapping>;
export type SubscribeStart = Grown<now.SubscribeStart, "earliest" | "latest" | { offset: bigint }>;
export type AcceptsSubscribeStart = Kept<SubscribeStart, now.SubscribeStart>;
export type CacheCondition = Grown<now.CacheCondition, "absent" | { version: bigint }>;
export type AcceptsCacheCondition = Kept<CacheCondition, now.CacheCondition>;
export type RefusedReason = Grown<now.RefusedReason,
  "sequence_expired" | "sequence_reused" | "unknown_producer" | { not_leader: { addr?: string;
  node_id: string } } | { offset_mismatch: { tail: bigint } } | { sequence_gap: {
  expected: bigint } }>;
export type AcceptsRefusedReason = Kept<RefusedReason, now.RefusedReason>;
export type StateChange = Grown<now.StateChange, { key: string; op: "delete" } | { key: string;
  op: "put"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsStateChange = Kept<StateChange, now.StateChange>;
export type ErrorDetail = Named<now.ErrorDetail, { reason?: string; retry_after_ms?: bigint }>;
export type AcceptsErrorDetail = Kept<ErrorDetail, now.ErrorDetail>;
export type BrokerAddress = Named<now.BrokerAddress, { addr: string; node_id: string }>;
export type AcceptsBrokerAddress = Kept<BrokerAddress, now.BrokerAddress>;
export type ShardOwner = Named<now.ShardOwner, { addr?: string; generation: bigint;
  node_id?: string; shard: number; unavailable?: string }>;
export type AcceptsShardOwner = Kept<ShardOwner, now.ShardOwner>;
export type StreamRecord = Named<now.StreamRecord, { offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; timestamp_micros: bigint }>;
export type AcceptsStreamRecord = Kept<StreamRecord, now.StreamRecord>;
export type GroupRecord = Named<now.GroupRecord, { attempts: number; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; skipped_before: bigint;
  timestamp_micros?: bigint }>;
export type AcceptsGroupRecord = Kept<GroupRecord, now.GroupRecord>;
export type ShardAssignment = Named<now.ShardAssignment, { draining: boolean; generation: bigint;
  leader: string; replicas: ReadonlyArray<string>; successor?: string }>;
export type AcceptsShardAssignment = Kept<ShardAssignment, now.ShardAssignment>;
export type ShardFence = Named<now.ShardFence, { attempts: number; pending: ReadonlyArray<string>;
  retry_in_ms?: bigint; took: ReadonlyArray<string> }>;
export type AcceptsShardFence = Kept<ShardFence, now.ShardFence>;
export type ShardLease = Named<now.ShardLease, { held: boolean; remaining_ms?: bigint }>;
export type AcceptsShardLease = Kept<ShardLease, now.ShardLease>;
export type ShardReplica = Named<now.ShardReplica, { fence: boolean; halted?: string; lag?: bigint;
  next_offset?: bigint; node_id: string; role: string; state: string }>;
export type AcceptsShardReplica = Kept<ShardReplica, now.ShardReplica>;
export type ShardView = Named<now.ShardView, { accepted_generation?: bigint;
  assignment?: ShardAssignment; committed?: bigint; detail?: string; fence?: ShardFence;
  generation?: bigint; lease?: ShardLease; node_id: string; phase: string; reason?: string;
  replicas: ReadonlyArray<ShardReplica>; role: string; serving: boolean; shards: number;
  tail?: bigint }>;
export type AcceptsShardView = Kept<ShardView, now.ShardView>;
export type SubscriptionFilter = Named<now.SubscriptionFilter, { dropping: boolean;
  namespace?: string; principal?: string; shard?: number; stream?: string; tenant_id?: string }>;
export type AcceptsSubscriptionFilter = Kept<SubscriptionFilter, now.SubscriptionFilter>;
export type SubscriptionCursor = Named<now.SubscriptionCursor, { namespace: string; shard: number;
  stream: string; subscriber_id: bigint; tenant_id: string }>;
export type AcceptsSubscriptionCursor = Kept<SubscriptionCursor, now.SubscriptionCursor>;
export type SubscriptionInfo = Named<now.SubscriptionInfo, { age_ms: bigint; capacity: bigint;
  connection?: bigint; depth: bigint; dropped: bigint; namespace: string; peer?: string;
  policy: string; position?: bigint; principal?: string; shard: number; stream: string;
  subscriber_id: bigint; subscription_id?: bigint; tail: bigint; tenant_id: string }>;
export type AcceptsSubscriptionInfo = Kept<SubscriptionInfo, now.SubscriptionInfo>;
export type AuthMessage = Named<now.AuthMessage, { client_features?: number;
  client_features_hi?: number; client_flags?: number; tenant_id: string; token: string;
  type: "auth" }>;
export type AcceptsAuthMessage = Kept<AuthMessage, now.AuthMessage>;
export type AuthOkMessage = Named<now.AuthOkMessage, { listener_ports?: ReadonlyArray<number>;
  publish_window?: number; server_features?: number; server_features_hi?: number;
  server_flags: number; type: "auth_ok" }>;
export type AcceptsAuthOkMessage = Kept<AuthOkMessage, now.AuthOkMessage>;
export type OkMessage = Named<now.OkMessage, { type: "ok" }>;
export type AcceptsOkMessage = Kept<OkMessage, now.OkMessage>;
export type ErrorMessage = Named<now.ErrorMessage, { code?: string; detail?: ErrorDetail;
  message: string; retry?: string; type: "error" }>;
export type AcceptsErrorMessage = Kept<ErrorMessage, now.ErrorMessage>;
export type UnsupportedMessage = Named<now.UnsupportedMessage, { extension?: string;
  request_id?: bigint; request_type: string; type: "unsupported" }>;
export type AcceptsUnsupportedMessage = Kept<UnsupportedMessage, now.UnsupportedMessage>;
export type ExtensionMessage = Named<now.ExtensionMessage, { body: unknown; name: string;
  request_id?: bigint; type: "extension" }>;
export type AcceptsExtensionMessage = Kept<ExtensionMessage, now.ExtensionMessage>;
export type TopologyMessage = Named<now.TopologyMessage, { type: "topology" }>;
export type AcceptsTopologyMessage = Kept<TopologyMessage, now.TopologyMessage>;
export type TopologyViewMessage = Named<now.TopologyViewMessage, {
  brokers: ReadonlyArray<BrokerAddress>; type: "topology_view" }>;
export type AcceptsTopologyViewMessage = Kept<TopologyViewMessage, now.TopologyViewMessage>;
export type StreamShardsMessage = Named<now.StreamShardsMessage, { namespace: string;
  request_id: bigint; stream: string; tenant_id: string; type: "stream_shards" }>;
export type AcceptsStreamShardsMessage = Kept<StreamShardsMessage, now.StreamShardsMessage>;
export type StreamShardsViewMessage = Named<now.StreamShardsViewMessage, { request_id: bigint;
  routing?: RoutingMapping; shards: number; type: "stream_shards_view" }>;
export type AcceptsStreamShardsViewMessage = Kept<StreamShardsViewMessage,
  now.StreamShardsViewMessage>;
export type CacheShardsMessage = Named<now.CacheShardsMessage, { cache: string; namespace: string;
  request_id: bigint; tenant_id: string; type: "cache_shards" }>;
export type AcceptsCacheShardsMessage = Kept<CacheShardsMessage, now.CacheShardsMessage>;
export type CacheShardsViewMessage = Named<now.CacheShardsViewMessage, { request_id: bigint;
  shards: number; type: "cache_shards_view" }>;
export type AcceptsCacheShardsViewMessage = Kept<CacheShardsViewMessage,
  now.CacheShardsViewMessage>;
export type ShardOwnersMessage = Named<now.ShardOwnersMessage, { kind: "cache" | "stream";
  name: string; namespace: string; request_id: bigint; tenant_id: string; type: "shard_owners" }>;
export type AcceptsShardOwnersMessage = Kept<ShardOwnersMessage, now.ShardOwnersMessage>;
export type ShardOwnersViewMessage = Named<now.ShardOwnersViewMessage, {
  owners: ReadonlyArray<ShardOwner>; request_id: bigint; type: "shard_owners_view" }>;
export type AcceptsShardOwnersViewMessage = Kept<ShardOwnersViewMessage,
  now.ShardOwnersViewMessage>;
export type NotLeaderMessage = Named<now.NotLeaderMessage, { addr?: string; generation: bigint;
  node_id: string; type: "not_leader" }>;
export type AcceptsNotLeaderMessage = Kept<NotLeaderMessage, now.NotLeaderMessage>;
export type PublishMessage = Named<now.PublishMessage, {
  ack?: "none" | "per_batch" | "per_message"; key?: Uint8Array<ArrayBufferLike>; namespace: string;
  payload: Uint8Array<ArrayBufferLike>; request_id?: bigint; shard?: number; stream: string;
  tenant_id: string; type: "publish" }>;
export type AcceptsPublishMessage = Kept<PublishMessage, now.PublishMessage>;
export type PublishBatchMessage = Named<now.PublishBatchMessage, {
  ack?: "none" | "per_batch" | "per_message"; key?: Uint8Array<ArrayBufferLike>; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; request_id?: bigint; shard?: number;
  stream: string; tenant_id: string; type: "publish_batch" }>;
export type AcceptsPublishBatchMessage = Kept<PublishBatchMessage, now.PublishBatchMessage>;
export type PublishWidthMessage = Named<now.PublishWidthMessage, { namespace: string;
  routing?: RoutingMapping; shards: number; stream: string; tenant_id: string;
  type: "publish_width" }>;
export type AcceptsPublishWidthMessage = Kept<PublishWidthMessage, now.PublishWidthMessage>;
export type PublishOkMessage = Named<now.PublishOkMessage, { offset?: bigint; request_id: bigint;
  type: "publish_ok" }>;
export type AcceptsPublishOkMessage = Kept<PublishOkMessage, now.PublishOkMessage>;
export type PublishErrorMessage = Named<now.PublishErrorMessage, { code?: string;
  detail?: ErrorDetail; message: string; request_id: bigint; retry?: string;
  type: "publish_error" }>;
export type AcceptsPublishErrorMessage = Kept<PublishErrorMessage, now.PublishErrorMessage>;
export type ProducerInitMessage = Named<now.ProducerInitMessage, { request_id: bigint;
  type: "producer_init" }>;
export type AcceptsProducerInitMessage = Kept<ProducerInitMessage, now.ProducerInitMessage>;
export type ProducerInitOkMessage = Named<now.ProducerInitOkMessage, { producer_id: bigint;
  request_id: bigint; type: "producer_init_ok" }>;
export type AcceptsProducerInitOkMessage = Kept<ProducerInitOkMessage, now.ProducerInitOkMessage>;
export type PublishIdempotentMessage = Named<now.PublishIdempotentMessage, {
  key?: Uint8Array<ArrayBufferLike>; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; producer_id: bigint; request_id: bigint;
  sequence: bigint; shard?: number; stream: string; tenant_id: string;
  type: "publish_idempotent" }>;
export type AcceptsPublishIdempotentMessage = Kept<PublishIdempotentMessage,
  now.PublishIdempotentMessage>;
export type PublishRefusedMessage = Named<now.PublishRefusedMessage, { message: string;
  reason: RefusedReason; request_id: bigint; type: "publish_refused" }>;
export type AcceptsPublishRefusedMessage = Kept<PublishRefusedMessage, now.PublishRefusedMessage>;
export type PublishIfMessage = Named<now.PublishIfMessage, { expected_offset: bigint;
  key?: Uint8Array<ArrayBufferLike>; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; request_id: bigint; shard?: number;
  stream: string; tenant_id: string; type: "publish_if" }>;
export type AcceptsPublishIfMessage = Kept<PublishIfMessage, now.PublishIfMessage>;
export type SubscribeMessage = Named<now.SubscribeMessage, { namespace: string;
  queue_capacity?: number; shard?: number; start?: SubscribeStart; stream: string;
  subscription_id?: bigint; tenant_id: string; type: "subscribe" }>;
export type AcceptsSubscribeMessage = Kept<SubscribeMessage, now.SubscribeMessage>;
export type SubscribedMessage = Named<now.SubscribedMessage, { live_offset?: bigint;
  queue_capacity?: number; start_offset?: bigint; subscription_id: bigint; type: "subscribed" }>;
export type AcceptsSubscribedMessage = Kept<SubscribedMessage, now.SubscribedMessage>;
export type SubscribeCursorErrorMessage = Named<now.SubscribeCursorErrorMessage, {
  available: bigint; reason: "in_future" | "too_old"; requested: bigint;
  trim_headers?: Uint8Array<ArrayBufferLike>; type: "subscribe_cursor_error" }>;
export type AcceptsSubscribeCursorErrorMessage = Kept<SubscribeCursorErrorMessage,
  now.SubscribeCursorErrorMessage>;
export type EventStreamHelloMessage = Named<now.EventStreamHelloMessage, { subscription_id: bigint;
  type: "event_stream_hello" }>;
export type AcceptsEventStreamHelloMessage = Kept<EventStreamHelloMessage,
  now.EventStreamHelloMessage>;
export type EventMessage = Named<now.EventMessage, { namespace: string; offset?: bigint;
  payload: Uint8Array<ArrayBufferLike>; stream: string; tenant_id: string; type: "event" }>;
export type AcceptsEventMessage = Kept<EventMessage, now.EventMessage>;
export type EventBatchMessage = Named<now.EventBatchMessage, { base_offset?: bigint;
  namespace: string; payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; stream: string;
  tenant_id: string; type: "event_batch" }>;
export type AcceptsEventBatchMessage = Kept<EventBatchMessage, now.EventBatchMessage>;
export type ShardMovedMessage = Named<now.ShardMovedMessage, { addr?: string; generation: bigint;
  node_id?: string; resume_from?: bigint; subscription_id: bigint; type: "shard_moved" }>;
export type AcceptsShardMovedMessage = Kept<ShardMovedMessage, now.ShardMovedMessage>;
export type StreamDeletedMessage = Named<now.StreamDeletedMessage, { subscription_id: bigint;
  type: "stream_deleted" }>;
export type AcceptsStreamDeletedMessage = Kept<StreamDeletedMessage, now.StreamDeletedMessage>;
export type SubscriptionLaggedMessage = Named<now.SubscriptionLaggedMessage, { resume_from: bigint;
  subscription_id: bigint; type: "subscription_lagged" }>;
export type AcceptsSubscriptionLaggedMessage = Kept<SubscriptionLaggedMessage,
  now.SubscriptionLaggedMessage>;
export type CommitMessage = Named<now.CommitMessage, { changes: ReadonlyArray<StateChange>;
  entity_key: Uint8Array<ArrayBufferLike>; event: Uint8Array<ArrayBufferLike>;
  expected_offset?: bigint; namespace: string; request_id: bigint; shard?: number; stream: string;
  tenant_id: string; type: "commit" }>;
export type AcceptsCommitMessage = Kept<CommitMessage, now.CommitMessage>;
export type CommitOkMessage = Named<now.CommitOkMessage, { offset: bigint; request_id: bigint;
  type: "commit_ok" }>;
export type AcceptsCommitOkMessage = Kept<CommitOkMessage, now.CommitOkMessage>;
export type StateGetMessage = Named<now.StateGetMessage, { entity_key: Uint8Array<ArrayBufferLike>;
  key: string; namespace: string; request_id: bigint; shard?: number; stream: string;
  tenant_id: string; type: "state_get" }>;
export type AcceptsStateGetMessage = Kept<StateGetMessage, now.StateGetMessage>;
export type StateValueMessage = Named<now.StateValueMessage, { as_of?: bigint; request_id: bigint;
  type: "state_value"; value: Uint8Array<ArrayBufferLike> | null; version?: bigint }>;
export type AcceptsStateValueMessage = Kept<StateValueMessage, now.StateValueMessage>;
export type StreamReadMessage = Named<now.StreamReadMessage, { end?: bigint; from: bigint;
  max_bytes: bigint; max_records: number; namespace: string; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "stream_read" }>;
export type AcceptsStreamReadMessage = Kept<StreamReadMessage, now.StreamReadMessage>;
export type StreamRecordsMessage = Named<now.StreamRecordsMessage, { next_offset: bigint;
  records: ReadonlyArray<StreamRecord>; request_id: bigint; type: "stream_records" }>;
export type AcceptsStreamRecordsMessage = Kept<StreamRecordsMessage, now.StreamRecordsMessage>;
export type OffsetForTimeMessage = Named<now.OffsetForTimeMessage, { at_micros: bigint;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "offset_for_time" }>;
export type AcceptsOffsetForTimeMessage = Kept<OffsetForTimeMessage, now.OffsetForTimeMessage>;
export type OffsetValueMessage = Named<now.OffsetValueMessage, { offset?: bigint;
  request_id: bigint; type: "offset_value" }>;
export type AcceptsOffsetValueMessage = Kept<OffsetValueMessage, now.OffsetValueMessage>;
export type TrimBeforeMessage = Named<now.TrimBeforeMessage, { before: bigint;
  expected_offset: bigint; headers?: Uint8Array<ArrayBufferLike>; namespace: string;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "trim_before" }>;
export type AcceptsTrimBeforeMessage = Kept<TrimBeforeMessage, now.TrimBeforeMessage>;
export type TrimOkMessage = Named<now.TrimOkMessage, { offset?: bigint; oldest: bigint;
  request_id: bigint; type: "trim_ok" }>;
export type AcceptsTrimOkMessage = Kept<TrimOkMessage, now.TrimOkMessage>;
export type CachePutMessage = Named<now.CachePutMessage, { cache: string; key: string;
  namespace: string; request_id?: bigint; tenant_id: string; ttl_ms: bigint | null;
  type: "cache_put"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCachePutMessage = Kept<CachePutMessage, now.CachePutMessage>;
export type CacheGetMessage = Named<now.CacheGetMessage, { cache: string; key: string;
  namespace: string; request_id?: bigint; tenant_id: string; type: "cache_get" }>;
export type AcceptsCacheGetMessage = Kept<CacheGetMessage, now.CacheGetMessage>;
export type CacheDeleteMessage = Named<now.CacheDeleteMessage, { cache: string; key: string;
  namespace: string; request_id?: bigint; tenant_id: string; type: "cache_delete" }>;
export type AcceptsCacheDeleteMessage = Kept<CacheDeleteMessage, now.CacheDeleteMessage>;
export type CacheOkMessage = Named<now.CacheOkMessage, { request_id: bigint; type: "cache_ok" }>;
export type AcceptsCacheOkMessage = Kept<CacheOkMessage, now.CacheOkMessage>;
export type CacheValueMessage = Named<now.CacheValueMessage, { cache: string; key: string;
  namespace: string; request_id?: bigint; tenant_id: string; type: "cache_value";
  value: Uint8Array<ArrayBufferLike> | null; version?: bigint }>;
export type AcceptsCacheValueMessage = Kept<CacheValueMessage, now.CacheValueMessage>;
export type CachePutIfMessage = Named<now.CachePutIfMessage, { cache: string;
  condition: CacheCondition; key: string; namespace: string; request_id: bigint; tenant_id: string;
  ttl_ms?: bigint; type: "cache_put_if"; value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCachePutIfMessage = Kept<CachePutIfMessage, now.CachePutIfMessage>;
export type CacheDeleteIfMessage = Named<now.CacheDeleteIfMessage, { cache: string; key: string;
  namespace: string; request_id: bigint; tenant_id: string; type: "cache_delete_if";
  version: bigint }>;
export type AcceptsCacheDeleteIfMessage = Kept<CacheDeleteIfMessage, now.CacheDeleteIfMessage>;
export type CacheConditionResultMessage = Named<now.CacheConditionResultMessage, {
  applied: boolean; request_id: bigint; type: "cache_condition_result"; version?: bigint }>;
export type AcceptsCacheConditionResultMessage = Kept<CacheConditionResultMessage,
  now.CacheConditionResultMessage>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { cache: string; from_offset?: bigint;
  key?: string; namespace: string; prefix?: string; retained: boolean; shard?: number;
  subscription_id?: bigint; tenant_id: string; type: "cache_watch" }>;
export type AcceptsCacheWatchMessage = Kept<CacheWatchMessage, now.CacheWatchMessage>;
export type CacheWatchStartedMessage = Named<now.CacheWatchStartedMessage, { resnapshot: boolean;
  resume_offset: bigint; retained_count?: bigint; subscription_id: bigint;
  type: "cache_watch_started" }>;
export type AcceptsCacheWatchStartedMessage = Kept<CacheWatchStartedMessage,
  now.CacheWatchStartedMessage>;
export type CacheEventMessage = Named<now.CacheEventMessage, { expires_at_millis: bigint;
  key: string; offset: bigint; type: "cache_event"; value?: Uint8Array<ArrayBufferLike> }>;
export type AcceptsCacheEventMessage = Kept<CacheEventMessage, now.CacheEventMessage>;
export type CacheWatchLaggedMessage = Named<now.CacheWatchLaggedMessage, { resume_from: bigint;
  type: "cache_watch_lagged" }>;
export type AcceptsCacheWatchLaggedMessage = Kept<CacheWatchLaggedMessage,
  now.CacheWatchLaggedMessage>;
export type CounterAddMessage = Named<now.CounterAddMessage, { cache: string; delta: bigint;
  key: string; namespace: string; request_id: bigint; tenant_id: string; type: "counter_add" }>;
export type AcceptsCounterAddMessage = Kept<CounterAddMessage, now.CounterAddMessage>;
export type CounterGetMessage = Named<now.CounterGetMessage, { cache: string; key: string;
  namespace: string; request_id: bigint; tenant_id: string; type: "counter_get" }>;
export type AcceptsCounterGetMessage = Kept<CounterGetMessage, now.CounterGetMessage>;
export type CounterValueMessage = Named<now.CounterValueMessage, { request_id: bigint;
  type: "counter_value"; value?: bigint }>;
export type AcceptsCounterValueMessage = Kept<CounterValueMessage, now.CounterValueMessage>;
export type GroupPollMessage = Named<now.GroupPollMessage, { consumer?: string; group: string;
  max_records: number; namespace: string; reclaim: boolean; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "group_poll"; visibility_ms: bigint; wait_ms: bigint }>;
export type AcceptsGroupPollMessage = Kept<GroupPollMessage, now.GroupPollMessage>;
export type GroupAckMessage = Named<now.GroupAckMessage, { group: string; namespace: string;
  offset: bigint; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "group_ack" }>;
export type AcceptsGroupAckMessage = Kept<GroupAckMessage, now.GroupAckMessage>;
export type GroupNackMessage = Named<now.GroupNackMessage, { attempts: number; delay_ms: bigint;
  group: string; namespace: string; offset: bigint; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "group_nack" }>;
export type AcceptsGroupNackMessage = Kept<GroupNackMessage, now.GroupNackMessage>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, { attempts: number;
  extend_ms: bigint; group: string; namespace: string; offset: bigint; request_id: bigint;
  shard: number; stream: string; tenant_id: string; type: "group_extend" }>;
export type AcceptsGroupExtendMessage = Kept<GroupExtendMessage, now.GroupExtendMessage>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { group: string;
  namespace: string; offset: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "group_dead_letter" }>;
export type AcceptsGroupDeadLetterMessage = Kept<GroupDeadLetterMessage,
  now.GroupDeadLetterMessage>;
export type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage, { group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "group_dead_letters" }>;
export type AcceptsGroupDeadLettersMessage = Kept<GroupDeadLettersMessage,
  now.GroupDeadLettersMessage>;
export type GroupDiscardMessage = Named<now.GroupDiscardMessage, { group: string;
  namespace: string; offset: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "group_discard" }>;
export type AcceptsGroupDiscardMessage = Kept<GroupDiscardMessage, now.GroupDiscardMessage>;
export type GroupRedriveMessage = Named<now.GroupRedriveMessage, { group: string;
  namespace: string; offset: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "group_redrive" }>;
export type AcceptsGroupRedriveMessage = Kept<GroupRedriveMessage, now.GroupRedriveMessage>;
export type GroupSeekMessage = Named<now.GroupSeekMessage, { group: string; if_new: boolean;
  namespace: string; request_id: bigint; shard: number; start: SubscribeStart; stream: string;
  tenant_id: string; type: "group_seek" }>;
export type AcceptsGroupSeekMessage = Kept<GroupSeekMessage, now.GroupSeekMessage>;
export type GroupDescribeMessage = Named<now.GroupDescribeMessage, { group: string;
  namespace: string; request_id: bigint; shard: number; stream: string; tenant_id: string;
  type: "group_describe" }>;
export type AcceptsGroupDescribeMessage = Kept<GroupDescribeMessage, now.GroupDescribeMessage>;
export type GroupDeleteMessage = Named<now.GroupDeleteMessage, { group: string; namespace: string;
  request_id: bigint; shard: number; stream: string; tenant_id: string; type: "group_delete" }>;
export type AcceptsGroupDeleteMessage = Kept<GroupDeleteMessage, now.GroupDeleteMessage>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, {
  records: ReadonlyArray<GroupRecord>; request_id: bigint; type: "group_records" }>;
export type AcceptsGroupRecordsMessage = Kept<GroupRecordsMessage, now.GroupRecordsMessage>;
export type GroupExtendedMessage = Named<now.GroupExtendedMessage, { request_id: bigint;
  type: "group_extended"; visible_ms: bigint }>;
export type AcceptsGroupExtendedMessage = Kept<GroupExtendedMessage, now.GroupExtendedMessage>;
export type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, {
  offsets: ReadonlyArray<bigint>; request_id: bigint; type: "group_dead_letter_list" }>;
export type AcceptsGroupDeadLetterListMessage = Kept<GroupDeadLetterListMessage,
  now.GroupDeadLetterListMessage>;
export type GroupPositionMessage = Named<now.GroupPositionMessage, { moved: boolean;
  offset: bigint; request_id: bigint; type: "group_position" }>;
export type AcceptsGroupPositionMessage = Kept<GroupPositionMessage, now.GroupPositionMessage>;
export type GroupInfoMessage = Named<now.GroupInfoMessage, { committed?: bigint;
  dead_letters: bigint; in_flight: bigint; owed: bigint; request_id: bigint; tail: bigint;
  type: "group_info" }>;
export type AcceptsGroupInfoMessage = Kept<GroupInfoMessage, now.GroupInfoMessage>;
export type GroupDeletedMessage = Named<now.GroupDeletedMessage, { existed: boolean;
  request_id: bigint; type: "group_deleted" }>;
export type AcceptsGroupDeletedMessage = Kept<GroupDeletedMessage, now.GroupDeletedMessage>;
export type ShardInspectMessage = Named<now.ShardInspectMessage, { kind: "cache" | "stream";
  name: string; namespace: string; request_id: bigint; shard: number; tenant_id: string;
  type: "shard_inspect" }>;
export type AcceptsShardInspectMessage = Kept<ShardInspectMessage, now.ShardInspectMessage>;
export type ShardInspectInfoMessage = Named<now.ShardInspectInfoMessage, { request_id: bigint;
  type: "shard_inspect_info"; view: ShardView }>;
export type AcceptsShardInspectInfoMessage = Kept<ShardInspectInfoMessage,
  now.ShardInspectInfoMessage>;
export type SubscriptionsListMessage = Named<now.SubscriptionsListMessage, {
  cursor?: SubscriptionCursor; filter: SubscriptionFilter; limit?: number; request_id: bigint;
  type: "subscriptions_list" }>;
export type AcceptsSubscriptionsListMessage = Kept<SubscriptionsListMessage,
  now.SubscriptionsListMessage>;
export type SubscriptionsListInfoMessage = Named<now.SubscriptionsListInfoMessage, {
  next_cursor?: SubscriptionCursor; node_id: string; request_id: bigint;
  subscriptions: ReadonlyArray<SubscriptionInfo>; type: "subscriptions_list_info" }>;
export type AcceptsSubscriptionsListInfoMessage = Kept<SubscriptionsListInfoMessage,
  now.SubscriptionsListInfoMessage>;
export type GroupListRequest = Named<now.GroupListRequest, { after?: string; namespace: string;
  stream: string; tenant_id: string }>;
export type GroupListEntry = Named<now.GroupListEntry, { committed: null | number;
  dead_letters: number; group: string; highest_attempts: number; in_flight: number;
  oldest_claim_ms: number; owed: number; shard: number; tail: number }>;
export type GroupListAnswer = Named<now.GroupListAnswer, { groups: ReadonlyArray<GroupListEntry>;
  next?: string }>;
export type Message = Grown<now.Message,
  AuthMessage | AuthOkMessage | CacheConditionResultMessage | CacheDeleteIfMessage |
  CacheDeleteMessage | CacheEventMessage | CacheGetMessage | CacheOkMessage | CachePutIfMessage |
  CachePutMessage | CacheShardsMessage | CacheShardsViewMessage | CacheValueMessage |
  CacheWatchLaggedMessage | CacheWatchMessage | CacheWatchStartedMessage | CommitMessage |
  CommitOkMessage | CounterAddMessage | CounterGetMessage | CounterValueMessage | ErrorMessage |
  EventBatchMessage | EventMessage | EventStreamHelloMessage | ExtensionMessage | GroupAckMessage |
  GroupDeadLetterListMessage | GroupDeadLetterMessage | GroupDeadLettersMessage |
  GroupDeleteMessage | GroupDeletedMessage | GroupDescribeMessage | GroupDiscardMessage |
  GroupExtendMessage | GroupExtendedMessage | GroupInfoMessage | GroupNackMessage |
  GroupPollMessage | GroupPositionMessage | GroupRecordsMessage | GroupRedriveMessage |
  GroupSeekMessage | NotLeaderMessage | OffsetForTimeMessage | OffsetValueMessage | OkMessage |
  ProducerInitMessage | ProducerInitOkMessage | PublishBatchMessage | PublishErrorMessage |
  PublishIdempotentMessage | PublishIfMessage | PublishMessage | PublishOkMessage |
  PublishRefusedMessage | PublishWidthMessage | ShardInspectInfoMessage | ShardInspectMessage |
  ShardMovedMessage | ShardOwnersMessage | ShardOwnersViewMessage | StateGetMessage |
  StateValueMessage | StreamDeletedMessage | StreamReadMessage | StreamRecordsMessage |
  StreamShardsMessage | StreamShardsViewMessage | SubscribeCursorErrorMessage | SubscribeMessage |
  SubscribedMessage | SubscriptionLaggedMessage | SubscriptionsListInfoMessage |
  SubscriptionsListMessage | TopologyMessage | TopologyViewMessage | TrimBeforeMessage |
  TrimOkMessage | UnsupportedMessage>;
export type AcceptsMessage = Kept<Message, now.Message>;
export type MessageType = Grown<now.MessageType,
  "auth" | "auth_ok" | "cache_condition_result" | "cache_delete" | "cache_delete_if" |
  "cache_event" | "cache_get" | "cache_ok" | "cache_put" | "cache_put_if" | "cache_shards" |
  "cache_shards_view" | "cache_value" | "cache_watch" | "cache_watch_lagged" |
  "cache_watch_started" | "commit" | "commit_ok" | "counter_add" | "counter_get" |
  "counter_value" | "error" | "event" | "event_batch" | "event_stream_hello" | "extension" |
  "group_ack" | "group_dead_letter" | "group_dead_letter_list" | "group_dead_letters" |
  "group_delete" | "group_deleted" | "group_describe" | "group_discard" | "group_extend" |
  "group_extended" | "group_info" | "group_nack" | "group_poll" | "group_position" |
  "group_records" | "group_redrive" | "group_seek" | "not_leader" | "offset_for_time" |
  "offset_value" | "ok" | "producer_init" | "producer_init_ok" | "publish" | "publish_batch" |
  "publish_error" | "publish_idempotent" | "publish_if" | "publish_ok" | "publish_refused" |
  "publish_width" | "shard_inspect" | "shard_inspect_info" | "shard_moved" | "shard_owners" |
  "shard_owners_view" | "state_get" | "state_value" | "stream_deleted" | "stream_read" |
  "stream_records" | "stream_shards" | "stream_shards_view" | "subscribe" |
  "subscribe_cursor_error" | "subscribed" | "subscription_lagged" | "subscriptions_list" |
  "subscriptions_list_info" | "topology" | "topology_view" | "trim_before" | "trim_ok" |
  "unsupported">;
type ModuleValues = Kept<typeof now, {
  FLAG_BINARY_PUBLISH_BATCH: 1; FLAG_BINARY_EVENT_BATCH: 2; FLAG_BINARY_EVENT_BATCH_SHARED: 4;
    FLAG_BINARY_PUBLISH_ACKED: 8; FLAG_BINARY_PUBLISH_ACK: 16; FLAG_EVENT_BATCH_OFFSETS: 32;
    FLAG_BINARY_PUBLISH_KEYED: 64; FLAG_BINARY_PUBLISH_ACK_OWNER: 128;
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
    DEFAULT_RETRY: { draining: RetryClass; feature_not_enabled: RetryClass; forbidden: RetryClass;
    internal: RetryClass; invalid_request: RetryClass; leadership_lost: RetryClass;
    limit_exceeded: RetryClass; not_found: RetryClass; not_leader: RetryClass;
    overloaded: RetryClass; quorum_timeout: RetryClass; revoked: RetryClass;
    shard_unavailable: RetryClass; stale_claim: RetryClass; stale_width: RetryClass;
    storage: RetryClass; stream_has_commits: RetryClass; unacknowledged: RetryClass;
    unauthenticated: RetryClass }; HEADER_BYTES: 12; MAGIC: 1179408433; VERSION: 1;
    DEFAULT_MAX_PAYLOAD_BYTES: number; EVENT_HEADROOM_BYTES: 24; GROUP_LIST: string;
  WireError: new (code: WireErrorCode, message: string, detail?: WireErrorDetail) => now.WireError;
  codeNumber: (code: string) => number | undefined;
  codeName: (number: number) => string;
  retryByte: (retry: RetryClass) => number;
  retryFromByte: (byte: number) => RetryClass;
  retryFromText: (word: string | undefined) => RetryClass;
  ByteWriter: new (initialBytes?: number) => now.ByteWriter;
  writeFrameHeader: (out: now.ByteWriter, flags: number, payloadBytes: number) => void;
  beginFrame: (out: now.ByteWriter, flags: number) => number;
  abandonFrame: (out: now.ByteWriter, start: number) => void;
  endFrame: (out: now.ByteWriter, start: number) => void;
  assertKnownFlags: (flags: number) => void;
  decodeFrame: (bytes: Uint8Array<ArrayBufferLike>) => Frame;
  FrameReader: new (options?: FrameReaderOptions) => now.FrameReader;
  base64Length: (bytes: number) => number;
  encodeBase64: (value: Uint8Array<ArrayBufferLike>, into: Uint8Array<ArrayBufferLike>,
    at: number) => number;
  decodedLength: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number) => number;
  decodeBase64: (bytes: Uint8Array<ArrayBufferLike>, start: number,
    end: number) => Uint8Array<ArrayBufferLike> | null;
  decodeBase64Into: (bytes: Uint8Array<ArrayBufferLike>, start: number, end: number,
    value: Uint8Array<ArrayBufferLike>) => boolean;
  decodePublish: (flags: number, payload: Uint8Array<ArrayBufferLike>) => now.PublishFrame;
  recordViews: (records: Uint8Array<ArrayBufferLike>,
    count: number) => Array<Uint8Array<ArrayBufferLike>>;
  encodeScope: (out: now.ByteWriter, tenant: string, namespace: string, stream: string) => void;
  encodePublish: (out: now.ByteWriter, publish: PublishInput) => void;
  encodePublishScoped: (out: now.ByteWriter, scope: Uint8Array<ArrayBufferLike>,
    payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>, fields: PublishFields) => void;
  PublishFrame: new (requestId: bigint, ack: PublishAckMode, producerId: bigint | undefined,
    sequence: bigint | undefined, key: Uint8Array<ArrayBufferLike> | null,
    scope: Uint8Array<ArrayBufferLike>, count: number, records: Uint8Array<ArrayBufferLike>,
    payloadBytes: number) => now.PublishFrame;
  encodePublishAck: (out: now.ByteWriter, ack: PublishAck) => void;
  decodePublishAck: (flags: number, payload: Uint8Array<ArrayBufferLike>) => PublishAck;
  encodeEventBatch: (out: now.ByteWriter, batch: EventBatchInput) => void;
  writeEventHeader: (buffer: Uint8Array<ArrayBufferLike>, bodyStart: number, bodyBytes: number,
    count: number, baseOffset?: number) => number;
  decodeEventRecords: (flags: number, payload: Uint8Array<ArrayBufferLike>) => EventRecords;
  decodeEventBatch: (flags: number, payload: Uint8Array<ArrayBufferLike>) => EventBatch;
  fnv1a64: (key: Uint8Array<ArrayBufferLike>) => bigint;
  finalize: (value: bigint) => bigint;
  shardForKey: (key: Uint8Array<ArrayBufferLike> | null, shards: number,
    mapping?: RoutingMapping) => number;
  readGroupListRequest: (body: unknown) => GroupListRequest;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
