// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { ByteWriter, CacheConditionResultMessage, CacheDeleteIfMessage, CacheDeleteMessage,
  CacheEventMessage, CacheGetMessage, CacheOkMessage, CachePutIfMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheValueMessage, CacheWatchLaggedMessage,
  CacheWatchStartedMessage, CommitMessage, CommitOkMessage, CounterAddMessage, CounterGetMessage,
  CounterValueMessage, ErrorMessage, EventBatchHead, EventBatchMessage, EventMessage,
  EventStreamHelloMessage, ExtensionMessage, Frame, FrameReaderOptions, GroupAckMessage,
  GroupDeleteMessage, GroupDeletedMessage, GroupDescribeMessage, GroupDiscardMessage,
  GroupExtendMessage, GroupExtendedMessage, GroupInfoMessage, GroupListRequest, GroupNackMessage,
  GroupPollMessage, GroupPositionMessage, GroupRecordsMessage, GroupRedriveMessage,
  GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage, OffsetValueMessage, OkMessage,
  ProducerInitMessage, ProducerInitOkMessage, PublishAck, PublishAckMode, PublishBatchMessage,
  PublishErrorMessage, PublishIdempotentMessage, PublishIfMessage, PublishMessage,
  PublishOkMessage, PublishRefusedMessage, PublishWidthMessage, RetryClass, RoutingMapping,
  ShardInspectInfoMessage, ShardInspectMessage, ShardMovedMessage, ShardOwnersMessage,
  ShardOwnersViewMessage, StateGetMessage, StateValueMessage, StreamDeletedMessage,
  StreamReadMessage, StreamRecordsMessage, StreamShardsMessage, SubscribeCursorErrorMessage,
  SubscribeStart, SubscribedMessage, SubscriptionLaggedMessage, SubscriptionsListInfoMessage,
  SubscriptionsListMessage, TopologyMessage, TopologyViewMessage, TrimBeforeMessage, TrimOkMessage,
  UnsupportedMessage, WireError, WireErrorCode, WireErrorDetail } from "../a769997/wire.ts";

export type ErrorCode = Grown<now.ErrorCode,
  "unauthenticated" | "forbidden" | "not_found" | "invalid_request" | "shard_unavailable" |
  "not_leader" | "quorum_timeout" | "leadership_lost" | "unacknowledged" | "overloaded" |
  "limit_exceeded" | "draining" | "internal" | "storage" | "stale_claim" | "revoked" |
  "stale_width" | "feature_not_enabled" | "stream_has_commits" | "below_baseline">;
export type FrameReader = Kept<now.FrameReader, { maxPayloadBytes: number; pendingBytes: number;
  inHeader: boolean; bufferBytes: number; space: () => Uint8Array<ArrayBuffer>;
  filled: (view: Uint8Array<ArrayBuffer>) => void; next: () => Frame | null; keep: () => void;
  push: (bytes: Uint8Array) => void }>;
export type PublishFrame = Kept<now.PublishFrame, { requestId: bigint; ack: PublishAckMode;
  producerId: bigint | undefined; sequence: bigint | undefined; key: Uint8Array | null;
  scope: Uint8Array; count: number; records: Uint8Array; payloadBytes: number;
  blocks: Uint8Array | null; tenant: string; namespace: string; stream: string }>;
export type PublishFields = Named<now.PublishFields, { key?: Uint8Array | null;
  requestId?: bigint | number; ack?: PublishAckMode; producerId?: bigint; sequence?: bigint;
  blocks?: (readonly Uint8Array[]) | undefined }>;
export type PublishInput = Named<now.PublishInput, PublishFields & { tenant: string;
  namespace: string; stream: string; payloads: readonly Uint8Array[] }>;
export type EventBatchInput = Named<now.EventBatchInput, { payloads: readonly Uint8Array[];
  baseOffset?: bigint; skippedBefore?: bigint; publisher?: string; timestamps?: readonly bigint[];
  blocks?: (readonly Uint8Array[]) | undefined; subscriptionId?: bigint }>;
export type EventBatch = Named<now.EventBatch, EventBatchHead & { payloads: Uint8Array[];
  timestamps?: bigint[]; blocks?: Uint8Array[] }>;
export type EventRecords = Named<now.EventRecords, EventBatchHead & { records: Uint8Array;
  prefixBytes: 4 | 12; payloadBytes: number; blocks?: Uint8Array }>;
export type RecordHeader = Named<now.RecordHeader, { name: string; value: Uint8Array }>;
export type RecordBlock = Named<now.RecordBlock, { key?: Uint8Array | undefined;
  headers: readonly RecordHeader[] }>;
export type AckDurability = Named<now.AckDurability, { ack_at: "enqueue" | "write";
  copies: "leader" | "quorum"; fsync?: "none" | "periodic" | "on_commit" }>;
export type DeadLetterRecord = Named<now.DeadLetterRecord, { offset: bigint; payload: Uint8Array;
  attempts: number; reason: string }>;
export type AuthMessage = Named<now.AuthMessage, { type: "auth"; tenant_id: string; token: string;
  client_flags?: number; client_features?: number; client_features_hi?: number;
  client_flags_ext?: number }>;
export type AuthOkMessage = Named<now.AuthOkMessage, { type: "auth_ok"; server_flags: number;
  server_features?: number; server_features_hi?: number; server_flags_ext?: number;
  listener_ports?: readonly number[]; publish_window?: number }>;
export type StreamShardsViewMessage = Named<now.StreamShardsViewMessage, {
  type: "stream_shards_view"; shards: number; request_id: bigint; routing?: RoutingMapping;
  ack_durability?: AckDurability }>;
export type SubscribeMessage = Named<now.SubscribeMessage, { type: "subscribe"; tenant_id: string;
  namespace: string; stream: string; subscription_id?: bigint; start?: SubscribeStart;
  shard?: number; queue_capacity?: number; end?: bigint }>;
export type SubscriptionEndedMessage = Named<now.SubscriptionEndedMessage, {
  type: "subscription_ended"; subscription_id: bigint; end: bigint }>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { type: "cache_watch";
  tenant_id: string; namespace: string; cache: string; key?: string; prefix?: string;
  shard?: number; from_offset?: bigint; retained: boolean; subscription_id?: bigint;
  tell_expiry?: boolean }>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { type: "group_dead_letter";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint; reason?: string }>;
export type GroupDeadLettersMessage = Named<now.GroupDeadLettersMessage, {
  type: "group_dead_letters"; tenant_id: string; namespace: string; stream: string; shard: number;
  group: string; request_id: bigint; records_from?: bigint }>;
export type GroupDeadLetterListMessage = Named<now.GroupDeadLetterListMessage, {
  type: "group_dead_letter_list"; offsets: readonly bigint[]; request_id: bigint;
  records?: readonly DeadLetterRecord[] }>;
export type GroupListEntry = Named<now.GroupListEntry, { group: string; shard: number;
  committed: number | null; tail: number; in_flight: number; owed: number; dead_letters: number;
  oldest_claim_ms: number; highest_attempts: number; waiting?: number }>;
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
  EventBatchMessage | ShardMovedMessage | StreamDeletedMessage | SubscriptionEndedMessage |
  SubscriptionLaggedMessage | CommitMessage | CommitOkMessage | StateGetMessage |
  StateValueMessage | StreamReadMessage | StreamRecordsMessage | OffsetForTimeMessage |
  OffsetValueMessage | TrimBeforeMessage | TrimOkMessage | CachePutMessage | CacheGetMessage |
  CacheDeleteMessage | CacheOkMessage | CacheValueMessage | CachePutIfMessage |
  CacheDeleteIfMessage | CacheConditionResultMessage | CacheWatchMessage |
  CacheWatchStartedMessage | CacheEventMessage | CacheWatchLaggedMessage | CounterAddMessage |
  CounterGetMessage | CounterValueMessage | GroupPollMessage | GroupAckMessage | GroupNackMessage |
  GroupExtendMessage | GroupDeadLetterMessage | GroupDeadLettersMessage | GroupDiscardMessage |
  GroupRedriveMessage | GroupSeekMessage | GroupDescribeMessage | GroupDeleteMessage |
  GroupRecordsMessage | GroupExtendedMessage | GroupDeadLetterListMessage | GroupPositionMessage |
  GroupInfoMessage | GroupDeletedMessage | ShardInspectMessage | ShardInspectInfoMessage |
  SubscriptionsListMessage | SubscriptionsListInfoMessage>;
export type MessageType = Named<now.MessageType, (Message)["type"]>;
export type Values = Kept<typeof now, { FLAG_BINARY_PUBLISH_BATCH: 1; FLAG_BINARY_EVENT_BATCH: 2;
  FLAG_BINARY_EVENT_BATCH_SHARED: 4; FLAG_BINARY_PUBLISH_ACKED: 8; FLAG_BINARY_PUBLISH_ACK: 16;
  FLAG_EVENT_BATCH_OFFSETS: 32; FLAG_BINARY_PUBLISH_KEYED: 64; FLAG_BINARY_PUBLISH_ACK_OWNER: 128;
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
  RESERVED_HEADER_PREFIX: "felix."; GROUP_LIST: string;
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
  records: Uint8Array, payloadBytes: number, blocks?: Uint8Array | null) => any) & object;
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
  encodeRecordBlock: (argument0: RecordBlock) => Uint8Array;
  decodeRecordBlock: (bytes: Uint8Array) => RecordBlock;
  hasReservedHeader: (blocks: Uint8Array) => boolean; fnv1a64: (key: Uint8Array) => bigint;
  finalize: (value: bigint) => bigint;
  shardForKey: (key: Uint8Array | null, shards: number, mapping?: RoutingMapping) => number;
  readGroupListRequest: (body: unknown) => GroupListRequest;
  readGroupListAnswer: (body: unknown) => GroupListAnswer;
  decodeMessage: (payload: Uint8Array) => Message;
  encodeMessage: (message: Message, out: now.ByteWriter) => void; }>;
