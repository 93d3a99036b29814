// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { CacheConditionResultMessage, CacheDeleteIfMessage, CacheDeleteMessage,
  CacheEventMessage, CacheGetMessage, CacheOkMessage, CachePutIfMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheValueMessage, CacheWatchLaggedMessage,
  CacheWatchStartedMessage, CommitMessage, CommitOkMessage, CounterAddMessage, CounterGetMessage,
  CounterValueMessage, ErrorMessage, EventBatchMessage, EventMessage, EventStreamHelloMessage,
  ExtensionMessage, Frame, FrameReaderOptions, GroupAckMessage, GroupDeleteMessage,
  GroupDeletedMessage, GroupDescribeMessage, GroupDiscardMessage, GroupExtendMessage,
  GroupExtendedMessage, GroupInfoMessage, GroupNackMessage, GroupPollMessage, GroupPositionMessage,
  GroupRecordsMessage, GroupRedriveMessage, GroupSeekMessage, NotLeaderMessage,
  OffsetForTimeMessage, OffsetValueMessage, OkMessage, ProducerInitMessage, ProducerInitOkMessage,
  PublishAckMode, PublishBatchMessage, PublishErrorMessage, PublishIdempotentMessage,
  PublishIfMessage, PublishMessage, PublishOkMessage, PublishRefusedMessage, PublishWidthMessage,
  RetryClass, RoutingMapping, ShardInspectInfoMessage, ShardInspectMessage, ShardMovedMessage,
  ShardOwnersMessage, ShardOwnersViewMessage, StateGetMessage, StateValueMessage,
  StreamDeletedMessage, StreamReadMessage, StreamRecordsMessage, StreamShardsMessage,
  SubscribeCursorErrorMessage, SubscribeStart, SubscribedMessage, SubscriptionLaggedMessage,
  SubscriptionsListInfoMessage, SubscriptionsListMessage, TopologyMessage, TopologyViewMessage,
  TrimBeforeMessage, TrimOkMessage, UnsupportedMessage } from "../a769997/wire.ts";

export type ErrorCode = Grown<now.ErrorCode,
  "below_baseline" | "draining" | "feature_not_enabled" | "forbidden" | "internal" |
  "invalid_request" | "leadership_lost" | "limit_exceeded" | "not_found" | "not_leader" |
  "overloaded" | "quorum_timeout" | "revoked" | "shard_unavailable" | "stale_claim" |
  "stale_width" | "storage" | "stream_has_commits" | "unacknowledged" | "unauthenticated">;
export type FrameReader = Kept<now.FrameReader, { bufferBytes: number;
  filled: (view: Uint8Array<ArrayBuffer>) => void; inHeader: boolean; keep: () => void;
  maxPayloadBytes: number; next: () => Frame | null; pendingBytes: number;
  push: (bytes: Uint8Array<ArrayBufferLike>) => void; space: () => Uint8Array<ArrayBuffer> }>;
export type PublishFrame = Kept<now.PublishFrame, { ack: PublishAckMode;
  blocks: Uint8Array<ArrayBufferLike> | null; count: number;
  key: Uint8Array<ArrayBufferLike> | null; namespace: string; payloadBytes: number;
  producerId: bigint | undefined; records: Uint8Array<ArrayBufferLike>; requestId: bigint;
  scope: Uint8Array<ArrayBufferLike>; sequence: bigint | undefined; stream: string;
  tenant: string }>;
export type PublishFields = Named<now.PublishFields, { ack?: PublishAckMode;
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>> | undefined;
  key?: Uint8Array<ArrayBufferLike> | null; producerId?: bigint; requestId?: bigint | number;
  sequence?: bigint }>;
export type AcceptsPublishFields = Kept<PublishFields, now.PublishFields>;
export type PublishInput = Named<now.PublishInput, { ack?: PublishAckMode;
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>> | undefined;
  key?: Uint8Array<ArrayBufferLike> | null; namespace: string;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; producerId?: bigint;
  requestId?: bigint | number; sequence?: bigint; stream: string; tenant: string }>;
export type AcceptsPublishInput = Kept<PublishInput, now.PublishInput>;
export type EventBatchInput = Named<now.EventBatchInput, { baseOffset?: bigint;
  blocks?: ReadonlyArray<Uint8Array<ArrayBufferLike>> | undefined;
  payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>; publisher?: string; skippedBefore?: bigint;
  subscriptionId?: bigint; timestamps?: ReadonlyArray<bigint> }>;
export type AcceptsEventBatchInput = Kept<EventBatchInput, now.EventBatchInput>;
export type EventBatch = Named<now.EventBatch, { baseOffset?: bigint;
  blocks?: Array<Uint8Array<ArrayBufferLike>>; count: number;
  payloads: Array<Uint8Array<ArrayBufferLike>>; publisher?: string; skippedBefore: bigint;
  subscriptionId?: bigint; timestamps?: Array<bigint> }>;
export type EventRecords = Named<now.EventRecords, { baseOffset?: bigint;
  blocks?: Uint8Array<ArrayBufferLike>; count: number; payloadBytes: number; prefixBytes: 12 | 4;
  publisher?: string; records: Uint8Array<ArrayBufferLike>; skippedBefore: bigint;
  subscriptionId?: bigint }>;
export type RecordHeader = Named<now.RecordHeader, { name: string;
  value: Uint8Array<ArrayBufferLike> }>;
export type AcceptsRecordHeader = Kept<RecordHeader, now.RecordHeader>;
export type RecordBlock = Named<now.RecordBlock, { headers: ReadonlyArray<RecordHeader>;
  key?: Uint8Array<ArrayBufferLike> | undefined }>;
export type AcceptsRecordBlock = Kept<RecordBlock, now.RecordBlock>;
export type AckDurability = Named<now.AckDurability, { ack_at: "enqueue" | "write";
  copies: "leader" | "quorum"; fsync?: "none" | "on_commit" | "periodic" }>;
export type AcceptsAckDurability = Kept<AckDurability, now.AckDurability>;
export type DeadLetterRecord = Named<now.DeadLetterRecord, { attempts: number; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; reason: string }>;
export type AcceptsDeadLetterRecord = Kept<DeadLetterRecord, now.DeadLetterRecord>;
export type AuthMessage = Named<now.AuthMessage, { client_features?: number;
  client_features_hi?: number; client_flags?: number; client_flags_ext?: number; tenant_id: string;
  token: string; type: "auth" }>;
export type AcceptsAuthMessage = Kept<AuthMessage, now.AuthMessage>;
export type AuthOkMessage = Named<now.AuthOkMessage, { listener_ports?: ReadonlyArray<number>;
  publish_window?: number; server_features?: number; server_features_hi?: number;
  server_flags: number; server_flags_ext?: number; type: "auth_ok" }>;
export type AcceptsAuthOkMessage = Kept<AuthOkMessage, now.AuthOkMessage>;
export type StreamShardsViewMessage = Named<now.StreamShardsViewMessage, {
  ack_durability?: AckDurability; request_id: bigint; routing?: RoutingMapping; shards: number;
  type: "stream_shards_view" }>;
export type AcceptsStreamShardsViewMessage = Kept<StreamShardsViewMessage,
  now.StreamShardsViewMessage>;
export type SubscribeMessage = Named<now.SubscribeMessage, { end?: bigint; namespace: string;
  queue_capacity?: number; shard?: number; start?: SubscribeStart; stream: string;
  subscription_id?: bigint; tenant_id: string; type: "subscribe" }>;
export type AcceptsSubscribeMessage = Kept<SubscribeMessage, now.SubscribeMessage>;
export type SubscriptionEndedMessage = Named<now.SubscriptionEndedMessage, { end: bigint;
  subscription_id: bigint; type: "subscription_ended" }>;
export type AcceptsSubscriptionEndedMessage = Kept<SubscriptionEndedMessage,
  now.SubscriptionEndedMessage>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { cache: string; from_offset?: bigint;
  key?: string; namespace: string; prefix?: string; retained: boolean; shard?: number;
  subscription_id?: bigint; tell_expiry?: boolean; tenant_id: string; type: "cache_watch" }>;
export type AcceptsCacheWatchMessage = Kept<CacheWatchMessage, now.CacheWatchMessage>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { group: string;
  namespace: string; offset: bigint; reason?: string; request_id: bigint; shard: number;
  stream: string; tenant_id: string; type: "group_dead_letter" }>;
export type AcceptsGroupDeadLetterMessage = Kept<GroupDeadLetterMessage,
  now.GroupDeadLetterMessage>;
export type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage, { group: string;
  namespace: string; records_from?: bigint; request_id: bigint; shard: number; stream: string;
  tenant_id: string; type: "group_dead_letters" }>;
export type AcceptsGroupDeadLettersMessage = Kept<GroupDeadLettersMessage,
  now.GroupDeadLettersMessage>;
export type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, {
  offsets: ReadonlyArray<bigint>; records?: ReadonlyArray<DeadLetterRecord>; request_id: bigint;
  type: "group_dead_letter_list" }>;
export type AcceptsGroupDeadLetterListMessage = Kept<GroupDeadLetterListMessage,
  now.GroupDeadLetterListMessage>;
export type GroupListEntry = Named<now.GroupListEntry, { committed: null | number;
  dead_letters: number; group: string; highest_attempts: number; in_flight: number;
  oldest_claim_ms: number; owed: number; shard: number; tail: number; waiting?: number }>;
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
  SubscribedMessage | SubscriptionEndedMessage | SubscriptionLaggedMessage |
  SubscriptionsListInfoMessage | SubscriptionsListMessage | TopologyMessage | TopologyViewMessage |
  TrimBeforeMessage | TrimOkMessage | UnsupportedMessage>;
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
  "subscribe_cursor_error" | "subscribed" | "subscription_ended" | "subscription_lagged" |
  "subscriptions_list" | "subscriptions_list_info" | "topology" | "topology_view" | "trim_before" |
  "trim_ok" | "unsupported">;
type ModuleValues = Kept<typeof now, {
  FLAG_EXTENDED: 32768; EXTENSION_RECORD_HEADERS: 1; FEATURE_HI_LEASE_TOKEN: 32;
    FEATURE_HI_PUBLISH_ANSWER_ON_COMPLETION: 64; FEATURE_HI_SUBSCRIBE_END: 128;
    FEATURE_HI_ACK_DURABILITY: 256; DEFAULT_RETRY: { below_baseline: RetryClass;
    draining: RetryClass; feature_not_enabled: RetryClass; forbidden: RetryClass;
    internal: RetryClass; invalid_request: RetryClass; leadership_lost: RetryClass;
    limit_exceeded: RetryClass; not_found: RetryClass; not_leader: RetryClass;
    overloaded: RetryClass; quorum_timeout: RetryClass; revoked: RetryClass;
    shard_unavailable: RetryClass; stale_claim: RetryClass; stale_width: RetryClass;
    storage: RetryClass; stream_has_commits: RetryClass; unacknowledged: RetryClass;
    unauthenticated: RetryClass }; RESERVED_HEADER_PREFIX: "felix.";
  FrameReader: new (options?: FrameReaderOptions) => now.FrameReader;
  encodePublish: (out: now.ByteWriter, publish: PublishInput) => void;
  encodePublishScoped: (out: now.ByteWriter, scope: Uint8Array<ArrayBufferLike>,
    payloads: ReadonlyArray<Uint8Array<ArrayBufferLike>>, fields: PublishFields) => void;
  PublishFrame: new (requestId: bigint, ack: PublishAckMode, producerId: bigint | undefined,
    sequence: bigint | undefined, key: Uint8Array<ArrayBufferLike> | null,
    scope: Uint8Array<ArrayBufferLike>, count: number, records: Uint8Array<ArrayBufferLike>,
    payloadBytes: number, blocks?: Uint8Array<ArrayBufferLike> | null) => now.PublishFrame;
  encodeEventBatch: (out: now.ByteWriter, batch: EventBatchInput) => void;
  decodeEventRecords: (flags: number, payload: Uint8Array<ArrayBufferLike>) => EventRecords;
  decodeEventBatch: (flags: number, payload: Uint8Array<ArrayBufferLike>) => EventBatch;
  encodeRecordBlock: (__0: RecordBlock) => Uint8Array<ArrayBufferLike>;
  decodeRecordBlock: (bytes: Uint8Array<ArrayBufferLike>) => RecordBlock;
  hasReservedHeader: (blocks: Uint8Array<ArrayBufferLike>) => boolean;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array<ArrayBufferLike>) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void;
}>;
