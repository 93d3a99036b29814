// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/wire";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AuthMessage, AuthOkMessage, ErrorCode, EventBatch, EventBatchInput, EventRecords,
  FrameReader, GroupDeadLetterListMessage, GroupDeadLettersMessage, PublishFields, PublishFrame,
  PublishInput, RecordBlock, StreamShardsViewMessage,
  SubscriptionEndedMessage } from "../55b7a79/wire.ts";
import type { ByteWriter, CacheConditionResultMessage, CacheDeleteIfMessage, CacheDeleteMessage,
  CacheEventMessage, CacheGetMessage, CacheOkMessage, CachePutIfMessage, CachePutMessage,
  CacheShardsMessage, CacheShardsViewMessage, CacheValueMessage, CacheWatchLaggedMessage,
  CommitMessage, CommitOkMessage, CounterAddMessage, CounterGetMessage, CounterValueMessage,
  ErrorMessage, EventBatchMessage, EventMessage, EventStreamHelloMessage, ExtensionMessage, Frame,
  FrameReaderOptions, GroupDeleteMessage, GroupDeletedMessage, GroupDiscardMessage,
  GroupExtendedMessage, GroupListRequest, GroupPositionMessage, GroupRedriveMessage,
  GroupSeekMessage, NotLeaderMessage, OffsetForTimeMessage, OffsetValueMessage, OkMessage,
  ProducerInitMessage, ProducerInitOkMessage, PublishAck, PublishAckMode, PublishBatchMessage,
  PublishErrorMessage, PublishIdempotentMessage, PublishIfMessage, PublishMessage,
  PublishOkMessage, PublishRefusedMessage, PublishWidthMessage, RetryClass, RoutingMapping,
  ShardInspectInfoMessage, ShardInspectMessage, ShardMovedMessage, ShardOwnersMessage,
  ShardOwnersViewMessage, StateGetMessage, StateValueMessage, StreamDeletedMessage,
  StreamReadMessage, StreamRecordsMessage, StreamShardsMessage, SubscribeStart,
  SubscriptionLaggedMessage, SubscriptionsListInfoMessage, SubscriptionsListMessage,
  TopologyMessage, TopologyViewMessage, TrimBeforeMessage, TrimOkMessage, UnsupportedMessage,
  WireError, WireErrorCode, WireErrorDetail } from "../a769997/wire.ts";

export type GroupRecord = Named<now.GroupRecord, { offset: bigint; payload: Uint8Array;
  attempts: number; skipped_before: bigint; publisher?: string; timestamp_micros?: bigint;
  block?: Uint8Array; job_id?: string; schedule?: string; tick_ms?: bigint }>;
export type SubscribeMessage = Named<now.SubscribeMessage, { type: "subscribe"; tenant_id: string;
  namespace: string; stream: string; subscription_id?: bigint; start?: SubscribeStart;
  shard?: number; queue_capacity?: number; end?: bigint; log_id?: string }>;
export type SubscribedMessage = Named<now.SubscribedMessage, { type: "subscribed";
  subscription_id: bigint; start_offset?: bigint; live_offset?: bigint; queue_capacity?: number;
  log_id?: string }>;
export type SubscribeCursorErrorMessage = Named<now.SubscribeCursorErrorMessage, {
  type: "subscribe_cursor_error"; reason: "too_old" | "in_future"; requested: bigint;
  available: bigint; trim_headers?: Uint8Array; diverged?: boolean }>;
export type CacheWatchMessage = Named<now.CacheWatchMessage, { type: "cache_watch";
  tenant_id: string; namespace: string; cache: string; key?: string; prefix?: string;
  shard?: number; from_offset?: bigint; retained: boolean; subscription_id?: bigint;
  tell_expiry?: boolean; log_id?: string }>;
export type CacheWatchStartedMessage = Named<now.CacheWatchStartedMessage, {
  type: "cache_watch_started"; subscription_id: bigint; resume_offset: bigint; resnapshot: boolean;
  retained_count?: bigint; log_id?: string }>;
export type CacheKeysMessage = Named<now.CacheKeysMessage, { type: "deno.cache_keys";
  tenant_id: string; namespace: string; cache: string; shard: number; request_id: bigint;
  prefix: string; after?: string; limit: number }>;
export type CacheKeyPageMessage = Named<now.CacheKeyPageMessage, { type: "deno.cache_key_page";
  request_id: bigint; keys: readonly string[]; more: boolean }>;
export type GroupPollMessage = Named<now.GroupPollMessage, { type: "group_poll"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; max_records: number;
  wait_ms: bigint; request_id: bigint; consumer?: string; reclaim: boolean; visibility_ms: bigint;
  max_attempts?: number; tell_claim?: boolean; tell_jobs?: boolean }>;
export type GroupAckMessage = Named<now.GroupAckMessage, { type: "group_ack"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  request_id: bigint; log_id?: string; attempts?: number; result?: Uint8Array }>;
export type GroupNackMessage = Named<now.GroupNackMessage, { type: "group_nack"; tenant_id: string;
  namespace: string; stream: string; shard: number; group: string; offset: bigint;
  request_id: bigint; delay_ms: bigint; attempts: number; reason?: string; log_id?: string;
  unstarted?: boolean }>;
export type GroupExtendMessage = Named<now.GroupExtendMessage, { type: "group_extend";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; attempts: number; extend_ms: bigint; request_id: bigint; log_id?: string }>;
export type GroupDeadLetterMessage = Named<now.GroupDeadLetterMessage, { type: "group_dead_letter";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  offset: bigint; request_id: bigint; reason?: string; log_id?: string; attempts?: number }>;
export type GroupDescribeMessage = Named<now.GroupDescribeMessage, { type: "group_describe";
  tenant_id: string; namespace: string; stream: string; shard: number; group: string;
  request_id: bigint; with_finished?: boolean }>;
export type GroupRecordsMessage = Named<now.GroupRecordsMessage, { type: "group_records";
  records: readonly GroupRecord[]; request_id: bigint; log_id?: string; visible_ms?: bigint;
  limited?: boolean }>;
export type GroupInfoMessage = Named<now.GroupInfoMessage, { type: "group_info";
  committed?: bigint; tail: bigint; in_flight: bigint; owed: bigint; dead_letters: bigint;
  request_id: bigint; finished?: bigint; claims?: "leader" | "durable" }>;
export type JobState = Grown<now.JobState,
  "delayed" | "waiting" | "active" | "retrying" | "completed" | "dead" | "cancelled" | "expired">;
export type JobContent = Named<now.JobContent, { payload: Uint8Array; block?: Uint8Array;
  priority?: number; attempts?: number; id?: string; dedupe_ms?: bigint; delay_ms?: bigint;
  at_ms?: bigint; replace?: boolean }>;
export type JobReceipt = Named<now.JobReceipt, { offset?: bigint; duplicate?: boolean }>;
export type JobEntry = Named<now.JobEntry, { state: JobState; id?: string; offset?: bigint;
  payload?: Uint8Array; block?: Uint8Array; priority: number; attempts: number; due_ms?: bigint;
  result?: Uint8Array; reason?: string }>;
export type ScheduleRule = Named<now.ScheduleRule, { cron?: string; time_zone?: string;
  every_ms?: bigint; missed?: "one" | "none" | "all" }>;
export type ScheduleEntry = Named<now.ScheduleEntry, { name: string; rule: ScheduleRule;
  payload: Uint8Array; next_ms?: bigint }>;
export type GroupLimits = Named<now.GroupLimits, { paused?: boolean; keep?: boolean;
  claims?: "leader" | "durable"; attempts?: number; concurrency?: number; key_concurrency?: number;
  rate_max?: number; rate_per_ms?: number; result_ttl_ms?: number }>;
export type JobAddMessage = Named<now.JobAddMessage, { type: "deno.job_add"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group?: string;
  producer: string; sequence: number; jobs: readonly JobContent[] }>;
export type JobAddedMessage = Named<now.JobAddedMessage, { type: "deno.job_added";
  request_id: bigint; jobs: readonly JobReceipt[] }>;
export type JobAck = Named<now.JobAck, { offset: bigint; attempts: number; result?: Uint8Array }>;
export type JobAckMessage = Named<now.JobAckMessage, { type: "deno.job_ack"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string;
  log_id?: string; acks: readonly JobAck[] }>;
export type JobCancelMessage = Named<now.JobCancelMessage, { type: "deno.job_cancel";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group: string; id?: string; offset?: bigint }>;
export type JobChangedMessage = Named<now.JobChangedMessage, { type: "deno.job_changed";
  request_id: bigint; found: boolean }>;
export type JobGetMessage = Named<now.JobGetMessage, { type: "deno.job_get"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string; id?: string;
  offset?: bigint; wait_ms?: number }>;
export type JobListMessage = Named<now.JobListMessage, { type: "deno.job_list"; tenant_id: string;
  namespace: string; stream: string; shard: number; request_id: bigint; group: string;
  state: JobState; after?: string }>;
export type JobPageMessage = Named<now.JobPageMessage, { type: "deno.job_page"; request_id: bigint;
  jobs: readonly JobEntry[]; next?: string }>;
export type QueueConfigureMessage = Named<now.QueueConfigureMessage, {
  type: "deno.queue_configure"; tenant_id: string; namespace: string; stream: string;
  shard: number; request_id: bigint; group: string; settings: GroupLimits }>;
export type QueueDescribeMessage = Named<now.QueueDescribeMessage, { type: "deno.queue_describe";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group: string }>;
export type QueueInfoMessage = Named<now.QueueInfoMessage, { type: "deno.queue_info";
  request_id: bigint; settings: GroupLimits; delayed: bigint; waiting: bigint; active: bigint;
  retrying: bigint; dead: bigint }>;
export type SchedulePutMessage = Named<now.SchedulePutMessage, { type: "deno.schedule_put";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group?: string; name: string; rule: ScheduleRule; job: JobContent }>;
export type ScheduleDeleteMessage = Named<now.ScheduleDeleteMessage, {
  type: "deno.schedule_delete"; tenant_id: string; namespace: string; stream: string;
  shard: number; request_id: bigint; name: string }>;
export type ScheduleListMessage = Named<now.ScheduleListMessage, { type: "deno.schedule_list";
  tenant_id: string; namespace: string; stream: string; shard: number; request_id: bigint;
  group: string; after?: string }>;
export type SchedulePageMessage = Named<now.SchedulePageMessage, { type: "deno.schedule_page";
  request_id: bigint; schedules: readonly ScheduleEntry[]; next?: string }>;
export type GroupConfigureMessage = Named<now.GroupConfigureMessage, { type: "group_configure";
  tenant_id: string; namespace: string; stream: string; shard?: number; group: string;
  claims: "leader" | "durable"; request_id: bigint }>;
export type GroupConfiguredMessage = Named<now.GroupConfiguredMessage, { type: "group_configured";
  claims: "leader" | "durable"; request_id: bigint }>;
export type BrokerStatsMessage = Named<now.BrokerStatsMessage, { type: "deno.broker_stats";
  request_id: bigint }>;
export type BrokerStatsInfoMessage = Named<now.BrokerStatsInfoMessage, {
  type: "deno.broker_stats_info"; request_id: bigint; node_id: string; uptime_ms: bigint;
  published: bigint; delivered: bigint; acknowledged: bigint; cache_requests: bigint;
  full_writes: bigint; failed_logs: number; damaged_logs: number; disk_bytes?: bigint;
  disk_free_bytes?: bigint; certificate_listener?: string; certificate_expires_at_ms?: bigint }>;
export type GroupListEntry = Named<now.GroupListEntry, { group: string; shard: number;
  committed: number | null; tail: number; in_flight: number; owed: number; dead_letters: number;
  oldest_claim_ms: number; highest_attempts: number; waiting?: number; finished?: number }>;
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
  SubscriptionsListMessage | SubscriptionsListInfoMessage | BrokerStatsMessage |
  BrokerStatsInfoMessage | CacheKeysMessage | CacheKeyPageMessage | JobAddMessage |
  JobAddedMessage | JobAckMessage | JobCancelMessage | JobChangedMessage | JobGetMessage |
  JobListMessage | JobPageMessage | QueueConfigureMessage | QueueDescribeMessage |
  QueueInfoMessage | SchedulePutMessage | ScheduleDeleteMessage | ScheduleListMessage |
  SchedulePageMessage | GroupConfigureMessage | GroupConfiguredMessage>;
export type MessageType = Named<now.MessageType, (Message)["type"]>;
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
