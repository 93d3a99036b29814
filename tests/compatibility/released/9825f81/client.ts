// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, CommitResult, HeadersLike, StateOptions,
  TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CachePutOptions, CacheWriteOptions,
  CallOptions, ClientMetrics, ConnectionInfo, FelixLogger, FlowLimits, GroupPosition, GroupWorker,
  HandlerContext, OverflowPolicy, PollOptions, PoolOptions, ProducerOptions, ReconnectPolicy,
  RecordReference, ShardOwner, StartPosition, StreamRouting, SubscriptionStats, TlsOptions,
  Verdict, WorkerRetry } from "../a769997/client.ts";
import type { Bytes, CacheChangeItem, CacheClearOptions, CacheEntry, CacheHandleOptions,
  CacheMirror, CacheStats, CacheTouchOptions, CacheWatch, Claim, ConnectionPhase, DeadLetter,
  FelixErrorInit, FelixEvent, QueueHandle, RetryClass, ShardedSubscribeOptions,
  ShardedSubscription, StateValue, StoredRecord, StreamPage, SubscribeOptions,
  Subscription } from "../df9b334/client.ts";
import type { CacheLoadOptions, ClientHooks, ClientStatus, CounterHandle, FeatureName, Inspector,
  KafkaGroupList, KafkaGroupsOptions, QueueRetention, QueueSummary,
  SchemaInput } from "../8a08cea/client.ts";
import type { ClaimControl, JobCodec, JobSchema, KeyPage, KeysOptions,
  WatchOptions } from "../baf0b31/client.ts";
import type { CommitOptions, ControlPlaneAccess, HeldLock, KeyedRecord, LockContext, LockOptions,
  ProducerPublishOptions, RecordFields, RecordLike, StreamCheckpoint, TokenProvider, TrimOptions,
  VersionOptions } from "../f3f60c3/client.ts";
import type { CreateTokenOptions, HandleOptions, QueueOptions } from "../9c3673e/client.ts";
import type { CredentialConnectOptions, Transport } from "../ff2336a/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (<Data = unknown, Input = Data, Handle = TypedCache<Data, Data | Input>>(name: string,
  options: (CacheHandleOptions & { codec: JobCodec;
  schema?: never }) | (CacheHandleOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) => Handle) & ((name: string,
  options?: CacheHandleOptions) => IterableCacheHandle);
  close: (options?: { drainMs?: number }) => Promise<void>; closed: boolean;
  connections: () => ReadonlyArray<ConnectionInfo>;
  counters: (cache: string, options?: HandleOptions) => CounterHandle;
  createToken: (options: CreateTokenOptions) => Promise<string>;
  endpoints: () => ReadonlyArray<string>; flush: (options?: CallOptions) => Promise<void>;
  group: (<Handle = BatchGroupHandle>(stream: string, group: string,
  options?: GroupOptions) => Handle) & (<_Handle = BatchGroupHandle>(stream: string, group: string,
  options?: GroupOptions) => GroupHandle); inspect: Inspector;
  kafkaGroups: (options?: KafkaGroupsOptions & { namespace?: string }) => Promise<KafkaGroupList>;
  metrics: () => ClientMetrics; namespace: (name: string) => NamespaceView;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
  options: QueueOptions<Data> & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string,
  options?: QueueOptions<Data>) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions & { namespace?: string }) => Promise<Array<QueueSummary>>;
  refreshTopology: (options?: CallOptions) => Promise<ReadonlyArray<BrokerInfo>>;
  shardOwners: (kind: "cache" | "stream", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<ReadonlyArray<ShardOwner>>; status: ClientStatus;
  stream: (<Data = unknown, Input = Data, Handle = TypedStream<Data, Data | Input>>(name: string,
  options: (StreamHandleOptions & { codec: JobCodec;
  schema?: never }) | (StreamHandleOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) => Handle) & ((name: string,
  options?: StreamHandleOptions) => StreamHandle); supports: (feature: FeatureName) => boolean;
  tenant: string }>;
export type NamespaceView = Named<now.NamespaceView, {
  cache: (<Data = unknown, Input = Data, Handle = TypedCache<Data, Data | Input>>(name: string,
  options: ({ create?: boolean | { maxBytes?: number; shards?: number } } & { codec: JobCodec;
  schema?: never }) | ({ create?: boolean | { maxBytes?: number;
  shards?: number } } & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) => Handle) & ((name: string, options?: {
  create?: boolean | { maxBytes?: number; shards?: number } }) => IterableCacheHandle);
  counters: (cache: string, options?: { create?: boolean | { shards: number } }) => CounterHandle;
  group: (<Handle = BatchGroupHandle>(stream: string, group: string,
  options?: StreamGroupOptions) => Handle) & (<_Handle = BatchGroupHandle>(stream: string,
  group: string, options?: StreamGroupOptions) => GroupHandle);
  kafkaGroups: (options?: KafkaGroupsOptions) => Promise<KafkaGroupList>; name: string;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string, options: {
  codec?: JobCodec; create?: (QueueRetention & { shards?: number }) | boolean; group?: string;
  schema?: JobSchema<Data> } & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string, options?: { codec?: JobCodec;
  create?: (QueueRetention & { shards?: number }) | boolean; group?: string;
  schema?: JobSchema<Data> }) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions) => Promise<Array<QueueSummary>>;
  stream: (<Data = unknown, Input = Data, Handle = TypedStream<Data, Data | Input>>(name: string,
  options: ({ create?: boolean | { retentionBytes?: number; retentionMs?: number;
  shards?: number } } & { codec: JobCodec;
  schema?: never }) | ({ create?: boolean | { retentionBytes?: number; retentionMs?: number;
  shards?: number } } & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) => Handle) & ((name: string, options?: {
  create?: boolean | { retentionBytes?: number; retentionMs?: number;
  shards?: number } }) => StreamHandle) }>;
export type StreamHandleOptions = Named<now.StreamHandleOptions, { create?: boolean | {
  retentionBytes?: number; retentionMs?: number; shards?: number }; namespace?: string }>;
export type AcceptsStreamHandleOptions = Kept<StreamHandleOptions, now.StreamHandleOptions>;
export type ValueOptions<Data, Input = Data> = Grown<now.ValueOptions<Data, Input>, {
  codec: JobCodec; schema?: never } | { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> }>;
export type StreamHandle = Named<now.StreamHandle, {
  ackDurability: (options?: CallOptions) => Promise<AckDurability>;
  batcher: (options?: BatcherOptions) => Batcher;
  commit: (event: BytesLike, options?: CommitOptions) => Promise<CommitResult>;
  group: (<Handle = BatchGroupHandle>(name: string,
  options?: StreamGroupOptions) => Handle) & (<_Handle = BatchGroupHandle>(name: string,
  options?: StreamGroupOptions) => GroupHandle);
  groups: (options?: CallOptions) => Promise<Array<StreamGroupShard>>; name: string;
  namespace: string; offsetAt: (time: Date, options?: CallOptions & {
  shard?: number }) => Promise<bigint | null>;
  producer: (options?: ProducerOptions) => Promise<IdempotentProducer>;
  publish: (payload: BytesLike, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<RecordLike>,
  options?: PublishOptions) => Promise<PublishResult>;
  publishMany: (records: ReadonlyArray<PublishManyRecord>,
  options?: PublishManyOptions) => Promise<Array<PromiseFulfilledResult<PublishResult> |
  PromiseRejectedResult>>; read: (options?: PageOptions) => Promise<StreamPage>;
  routing: (options?: CallOptions) => Promise<StreamRouting>;
  state: (name: string, options?: StateOptions) => Promise<StateValue>;
  subscribe: (options?: SubscribeOptions) => Promise<Subscription>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<ShardedSubscription>;
  trim: (before: bigint, options: TrimOptions) => Promise<TrimResult>;
  writable: (options?: BatcherOptions) => WritableStream<KeyedRecord> }>;
export type AcceptsStreamHandle = Kept<StreamHandle, now.StreamHandle>;
export type CacheEntriesOptions = Named<now.CacheEntriesOptions, { prefix?: string;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsCacheEntriesOptions = Kept<CacheEntriesOptions, now.CacheEntriesOptions>;
export type IterableCacheHandle = Named<now.IterableCacheHandle, {
  clear: (options?: CacheClearOptions) => Promise<number>;
  delete: (key: string, options?: CacheWriteOptions) => Promise<Bytes | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entries: (options?: CacheEntriesOptions) => AsyncIterable<[string, Bytes], DeclaredAny,
  DeclaredAny>; entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Bytes | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string, Bytes>>;
  getOrSet: (key: string, load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Bytes>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  stats: (options?: CallOptions) => Promise<CacheStats>;
  touch: (key: string, options: CacheTouchOptions) => Promise<boolean>;
  tryLock: (name: string, options?: LockOptions) => Promise<HeldLock | null>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  withLock: <Result>(name: string, run: (lock: LockContext) => Promise<Result> | Result,
  options?: LockOptions) => Promise<Result> }>;
export type BatchGroupHandle = Named<now.BatchGroupHandle, { ackAll: (claims: ReadonlyArray<{
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void> }>,
  options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  consume: (handler: (claim: Claim,
  context: HandlerContext) => HandlerResult | Promise<HandlerResult>,
  options?: GroupWorkerOptions) => GroupWorker;
  consumeBatch: (handler: (records: Array<BatchRecord>, context: HandlerContext) => unknown,
  options?: ConsumeBatchOptions) => GroupWorker;
  deadLetters: (options?: CallOptions) => Promise<Array<RecordReference>>;
  delete: (options?: CallOptions) => Promise<boolean>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>; name: string;
  poll: (options?: PollOptions) => Promise<Array<Claim>>;
  readDeadLetters: (options?: CallOptions) => AsyncIterable<DeadLetter, DeclaredAny, DeclaredAny>;
  redrive: (record: RecordReference, options?: CallOptions) => Promise<void>;
  seek: (to: Date | StartPosition | { [key: number]: StartPosition }, options?: CallOptions & {
  ifNew?: boolean }) => Promise<Array<GroupPosition>>; stream: string }>;
export type BlockingRecord = Named<now.BlockingRecord, { attempts: number; error?: string;
  heldMs?: number; offset: bigint; shard: number; subject?: string }>;
export type AcceptsBlockingRecord = Kept<BlockingRecord, now.BlockingRecord>;
export type GroupDescription = Named<now.GroupDescription, { ordered?: true;
  shards: ReadonlyArray<GroupShard>; subjects?: ReadonlyArray<string>; wholeShard?: true }>;
export type AcceptsGroupDescription = Kept<GroupDescription, now.GroupDescription>;
export type GroupHandle = Named<now.GroupHandle, { ackAll: (claims: ReadonlyArray<{
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void> }>,
  options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  consume: (handler: (claim: Claim,
  context: HandlerContext) => HandlerResult | Promise<HandlerResult>,
  options?: GroupWorkerOptions) => GroupWorker;
  deadLetters: (options?: CallOptions) => Promise<Array<RecordReference>>;
  delete: (options?: CallOptions) => Promise<boolean>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>; name: string;
  poll: (options?: PollOptions) => Promise<Array<Claim>>;
  readDeadLetters: (options?: CallOptions) => AsyncIterable<DeadLetter, DeclaredAny, DeclaredAny>;
  redrive: (record: RecordReference, options?: CallOptions) => Promise<void>;
  seek: (to: Date | StartPosition | { [key: number]: StartPosition }, options?: CallOptions & {
  ifNew?: boolean }) => Promise<Array<GroupPosition>>; stream: string }>;
export type AcceptsGroupHandle = Kept<GroupHandle, now.GroupHandle>;
export type GroupOptions = Named<now.GroupOptions, { assumedVisibilityMs?: number;
  consumer?: string; namespace?: string; ordered?: "shard" | boolean | undefined;
  shards?: "all" | number; subjects?: ReadonlyArray<string> | undefined }>;
export type AcceptsGroupOptions = Kept<GroupOptions, now.GroupOptions>;
export type GroupShard = Named<now.GroupShard, { blocked?: number;
  blocking?: ReadonlyArray<BlockingRecord>; committed: bigint | null; deadLetters: number;
  inFlight: number; lag: bigint; owed: number; shard: number; tail: bigint }>;
export type AcceptsGroupShard = Kept<GroupShard, now.GroupShard>;
export type StreamGroupOptions = Named<now.StreamGroupOptions, { assumedVisibilityMs?: number;
  consumer?: string; ordered?: "shard" | boolean | undefined; shards?: "all" | number;
  subjects?: ReadonlyArray<string> | undefined }>;
export type AcceptsStreamGroupOptions = Kept<StreamGroupOptions, now.StreamGroupOptions>;
export type StreamGroupShard = Named<now.StreamGroupShard, { blocked?: number;
  blocking?: ReadonlyArray<BlockingRecord>; committed: bigint | null; deadLetters: number;
  group: string; highestAttempts: number; inFlight: number; lag: bigint; oldestClaimMs: number;
  owed: number; shard: number; tail: bigint; unread?: true; waiting: number }>;
export type AcceptsStreamGroupShard = Kept<StreamGroupShard, now.StreamGroupShard>;
export type BatchRecord = Named<now.BatchRecord, { attempts: number;
  header: (name: string) => string | undefined; headers: ReadonlyArray<readonly [string, Bytes]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; offset: bigint; payload: Bytes;
  producerTime?: Date | undefined; publisher?: string; recordKey: Bytes | undefined; shard: number;
  skippedBefore: bigint; subject?: string | undefined; text: () => string; time?: Date | undefined;
  traced: <T>(run: () => T) => T }>;
export type ConsumeBatchOptions = Named<now.ConsumeBatchOptions, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean; lingerMs?: number;
  onError?: (error: unknown, claim: Claim) => Promise<Verdict | void> | Verdict | void;
  prefetch?: number; retry?: WorkerRetry; signal?: AbortSignal; size?: number; timeoutMs?: number;
  visibilityMs?: number; waitMs?: number }>;
export type AcceptsConsumeBatchOptions = Kept<ConsumeBatchOptions, now.ConsumeBatchOptions>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, claim: Claim) => Promise<Verdict | void> | Verdict | void;
  prefetch?: number; retry?: WorkerRetry; signal?: AbortSignal; timeoutMs?: number;
  visibilityMs?: number; waitMs?: number }>;
export type AcceptsGroupWorkerOptions = Kept<GroupWorkerOptions, now.GroupWorkerOptions>;
export type HandlerResult = Grown<now.HandlerResult,
  Verdict | bigint | boolean | null | number | object | void>;
export type AcceptsHandlerResult = Kept<HandlerResult, now.HandlerResult>;
export type IfUnchanged = Named<now.IfUnchanged, { since: StreamCheckpoint | undefined;
  subjects: ReadonlyArray<string> }>;
export type AcceptsIfUnchanged = Kept<IfUnchanged, now.IfUnchanged>;
export type PublishOptions = Named<now.PublishOptions, { ack?: AckMode;
  dedupeMs?: number | undefined; delayMs?: number; delivery?: "atLeastOnce" | "report";
  expectedOffset?: bigint; headers?: HeadersLike | undefined; id?: unknown;
  ifUnchanged?: IfUnchanged | undefined; key?: BytesLike; logId?: string | undefined;
  recordKey?: BytesLike | undefined; retrySafe?: boolean; shard?: number; signal?: AbortSignal;
  spread?: boolean; subject?: string | undefined; timeoutMs?: number }>;
export type AcceptsPublishOptions = Kept<PublishOptions, now.PublishOptions>;
export type PublishResult = Named<now.PublishResult, { attempts: number; broker: string;
  count: number; duplicate?: boolean; forwarded: boolean; mayBeDuplicated: boolean;
  offset: bigint | null; shard: null | number }>;
export type AcceptsPublishResult = Kept<PublishResult, now.PublishResult>;
export type IdempotentProducer = Named<now.IdempotentProducer, {
  [Symbol.asyncDispose]: () => PromiseLike<void>; close: () => Promise<void>; id: bigint;
  publish: (payload: BytesLike, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<RecordLike>,
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: ReadonlyArray<ReadonlyArray<RecordLike>>,
  options?: ProducerPublishOptions) => Promise<Array<PublishResult>>;
  resolve: (options?: CallOptions) => Promise<void>; state: "inDoubt" | "ready" | "stopped" }>;
export type AcceptsIdempotentProducer = Kept<IdempotentProducer, now.IdempotentProducer>;
export type PublishManyOptions = Named<now.PublishManyOptions, { ack?: AckMode;
  dedupeMs?: number | undefined; delayMs?: number; delivery?: "atLeastOnce" | "report";
  headers?: HeadersLike | undefined; recordKey?: BytesLike | undefined; retrySafe?: boolean;
  signal?: AbortSignal; spread?: boolean; subject?: string | undefined; timeoutMs?: number }>;
export type AcceptsPublishManyOptions = Kept<PublishManyOptions, now.PublishManyOptions>;
export type PublishManyRecord = Grown<now.PublishManyRecord, BytesLike | (RecordFields & {
  id?: unknown; key?: BytesLike; payload: BytesLike })>;
export type AcceptsPublishManyRecord = Kept<PublishManyRecord, now.PublishManyRecord>;
export type PageOptions = Named<now.PageOptions, { end?: bigint; from?: Date | StartPosition;
  last?: number | undefined; logId?: string | undefined; maxBytes?: number; maxRecords?: number;
  shard?: number; signal?: AbortSignal; subjects?: ReadonlyArray<string> | undefined;
  timeoutMs?: number }>;
export type AcceptsPageOptions = Kept<PageOptions, now.PageOptions>;
export type Batcher = Named<now.Batcher, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  add: (record: RecordLike, key?: BytesLike) => Promise<PublishResult>; flush: () => Promise<void>;
  pendingBytes: number }>;
export type AcceptsBatcher = Kept<Batcher, now.Batcher>;
export type FelixError = Kept<now.FelixError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: string; operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_data" | "invalid_request" | "job_cancelled" |
  "job_dead" | "job_expired" | "job_result_unusable" | "job_unknown" | "limit_exceeded" |
  "lock_lost" | "not_found" | "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" |
  "producer_in_doubt" | "producer_stopped" | "protocol" | "revoked" | "runtime_unsupported" |
  "sequence_expired" | "sequence_gap" | "sequence_reused" | "shard_unavailable" | "stale_claim" |
  "subscription_lagged" | "subscription_lost" | "timeout" | "unauthenticated" |
  "unknown_producer" | "unsupported" | (string & Computed)>;
export type AcceptsFelixErrorCode = Kept<FelixErrorCode, now.FelixErrorCode>;
export type TypedCache<Data, Input = Data> = Named<now.TypedCache<Data, Input>, {
  clear: (options?: CacheClearOptions) => Promise<number>;
  delete: (key: string, options?: CacheWriteOptions) => Promise<Data | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entries: (options?: CacheEntriesOptions) => AsyncIterable<[string, Data], DeclaredAny,
  DeclaredAny>; entry: (key: string, options?: CallOptions) => Promise<WithData<CacheEntry,
  Data> | null>; get: (key: string, options?: CallOptions) => Promise<Data | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string, Data>>;
  getOrSet: (key: string, load: (signal: AbortSignal) => Input | Promise<Input>,
  options?: CacheLoadOptions) => Promise<Data>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<TypedMirror<Data>>; name: string;
  namespace: string; put: (key: string, value: Input, options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: Input, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  stats: (options?: CallOptions) => Promise<CacheStats>;
  touch: (key: string, options: CacheTouchOptions) => Promise<boolean>;
  tryLock: (name: string, options?: LockOptions) => Promise<HeldLock | null>;
  watch: (options: WatchOptions) => Promise<TypedWatch<Data>>;
  withLock: <Result>(name: string, run: (lock: LockContext) => Promise<Result> | Result,
  options?: LockOptions) => Promise<Result> }>;
export type TypedWatchItem<Data> = Grown<now.TypedWatchItem<Data>, WithData<CacheChangeItem,
  Data | null> | { addr: null | string; shard: number;
  type: "shardMoved" } | { error: now.FelixError; shard: number;
  type: "shardClosed" } | { resumeFrom: bigint; shard: number; type: "lagged" } | { shard: number;
  type: "resnapshot" } | { type: "stateComplete" }>;
export type TypedWatch<Data> = Named<now.TypedWatch<Data>, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<TypedWatchItem<Data>, DeclaredAny, DeclaredAny>;
  close: () => Promise<void>; next: (options?: CallOptions) =>
  Promise<TypedWatchItem<Data> | null>; resumeOffset: bigint | null;
  resumeOffsets: () => Map<number, bigint>; retainedCount: bigint | null }>;
export type TypedMirror<Data> = Named<now.TypedMirror<Data>, {
  [Symbol.asyncDispose]: () => PromiseLike<void>; changes: () => AsyncIterable<{ data: Data | null;
  key: string; previous: Data | undefined }, DeclaredAny, DeclaredAny>; close: () => Promise<void>;
  entries: () => IterableIterator<[string, Data], DeclaredAny, DeclaredAny>;
  failure: now.FelixError | null; get: (key: string) => Data | undefined;
  has: (key: string) => boolean; ready: Promise<void>; size: number }>;
export type WithData<Holder, Data> = Named<now.WithData<Holder, Data>, Holder & { data: Data }>;
export type TypedStream<Data, Input = Data> = Named<now.TypedStream<Data, Input>, {
  ackDurability: (options?: CallOptions) => Promise<AckDurability>;
  batcher: (options?: BatcherOptions) => TypedBatcher<Input>;
  commit: (event: Input, options?: CommitOptions) => Promise<CommitResult>;
  group: (name: string, options?: StreamGroupOptions) => TypedGroup<Data>;
  groups: (options?: CallOptions) => Promise<Array<StreamGroupShard>>; name: string;
  namespace: string; offsetAt: (time: Date, options?: CallOptions & {
  shard?: number }) => Promise<bigint | null>;
  producer: (options?: ProducerOptions) => Promise<TypedProducer<Input>>;
  publish: (data: Input, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (values: ReadonlyArray<Input>, options?: PublishOptions) => Promise<PublishResult>;
  publishMany: (records: ReadonlyArray<RecordFields & { data: Input; id?: unknown;
  key?: BytesLike }>, options?: PublishManyOptions) =>
  Promise<Array<PromiseFulfilledResult<PublishResult> | PromiseRejectedResult>>;
  read: (options?: PageOptions) => Promise<{ checkpoint?: StreamCheckpoint; isEnd?: boolean;
  logId?: string; next: bigint; shard?: number } & {
  records: ReadonlyArray<WithData<StoredRecord, Data>> }>;
  routing: (options?: CallOptions) => Promise<StreamRouting>;
  state: (name: string, options?: StateOptions) => Promise<StateValue>;
  subscribe: (options?: SubscribeOptions) => Promise<TypedSubscription<Data>>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<TypedShardedSubscription<Data>>;
  trim: (before: bigint, options: TrimOptions) => Promise<TrimResult>;
  writable: (options?: BatcherOptions) => WritableStream<Input> }>;
export type TypedProducer<Input> = Named<now.TypedProducer<Input>, {
  [Symbol.asyncDispose]: () => PromiseLike<void>; close: () => Promise<void>; id: bigint;
  publish: (data: Input, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (values: ReadonlyArray<Input>,
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: ReadonlyArray<ReadonlyArray<Input>>,
  options?: ProducerPublishOptions) => Promise<Array<PublishResult>>;
  resolve: (options?: CallOptions) => Promise<void>; state: "inDoubt" | "ready" | "stopped" }>;
export type TypedBatcher<Input> = Named<now.TypedBatcher<Input>, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  add: (data: Input, key?: BytesLike) => Promise<PublishResult>; flush: () => Promise<void>;
  pendingBytes: number }>;
export type TypedSubscription<Data> = Named<now.TypedSubscription<Data>, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<WithData<FelixEvent, Data>, DeclaredAny,
  DeclaredAny>; caughtUp: Promise<void>; close: () => Promise<void>; closed: boolean;
  liveOffset: bigint | null; next: (options?: CallOptions) => Promise<WithData<FelixEvent,
  Data> | null>; position: bigint | null;
  readBatch: (max: number, options?: CallOptions) => Promise<Array<WithData<FelixEvent, Data>>>;
  readable: () => ReadableStream<WithData<FelixEvent, Data>>; shard: number;
  startOffset: bigint | null; stats: SubscriptionStats; stream: string }>;
export type TypedShardItem<Data> = Grown<now.TypedShardItem<Data>, { addr: null | string;
  generation: bigint; nodeId: null | string; shard: number;
  type: "shardMoved" } | { error: now.FelixError; shard: number;
  type: "shardLost" } | { event: WithData<FelixEvent, Data>; shard: number;
  type: "event" } | { shard: number; type: "shardEnded" } | { shard: number;
  type: "shardRecovered" }>;
export type TypedShardedSubscription<Data> = Named<now.TypedShardedSubscription<Data>, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<TypedShardItem<Data>, DeclaredAny, DeclaredAny>;
  checkpoint: () => StreamCheckpoint; close: () => Promise<void>;
  events: () => AsyncIterable<WithData<FelixEvent, Data>, DeclaredAny, DeclaredAny>;
  next: (options?: CallOptions) => Promise<TypedShardItem<Data> | null>;
  positions: () => Map<number, bigint>; shards: number }>;
export type TypedGroup<Data> = Named<now.TypedGroup<Data>, { ackAll: (claims: ReadonlyArray<{
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void> }>,
  options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  consume: (handler: (claim: WithData<Claim, Data>,
  context: HandlerContext) => HandlerResult | Promise<HandlerResult>,
  options?: GroupWorkerOptions) => GroupWorker;
  consumeBatch: (handler: (records: Array<WithData<BatchRecord, Data>>,
  context: HandlerContext) => unknown, options?: ConsumeBatchOptions) => GroupWorker;
  deadLetters: (options?: CallOptions) => Promise<Array<RecordReference>>;
  delete: (options?: CallOptions) => Promise<boolean>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>; name: string;
  poll: (options?: PollOptions) => Promise<Array<WithData<Claim, Data>>>;
  readDeadLetters: (options?: CallOptions) => AsyncIterable<WithData<DeadLetter, Data>,
  DeclaredAny, DeclaredAny>; redrive: (record: RecordReference,
  options?: CallOptions) => Promise<void>;
  seek: (to: Date | StartPosition | { [key: number]: StartPosition }, options?: CallOptions & {
  ifNew?: boolean }) => Promise<Array<GroupPosition>>; stream: string }>;
export type ConnectionError = Kept<now.ConnectionError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ConnectionError"; operation: string; outcomeUnknown: boolean; phase: ConnectionPhase;
  resource?: string; retry?: RetryClass; retryable: boolean }>;
export type TimeoutError = Kept<now.TimeoutError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "TimeoutError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; timeoutMs: number }>;
export type ShardUnavailableError = Kept<now.ShardUnavailableError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: string; operation: string;
  outcomeUnknown: boolean; reason: string; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
export type NotLeaderError = Kept<now.NotLeaderError, { addr: null | string; attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; generation: bigint; name: "NotLeaderError";
  nodeId: string; operation: string; outcomeUnknown: boolean; reason: string; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type OverloadedError = Kept<now.OverloadedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "OverloadedError"; operation: string; outcomeUnknown: boolean; reason: string;
  resource?: string; retry?: RetryClass; retryAfterMs: number; retryable: boolean }>;
export type OutcomeUnknownError = Kept<now.OutcomeUnknownError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "OutcomeUnknownError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean }>;
export type AuthError = Kept<now.AuthError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AuthError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type NotFoundError = Kept<now.NotFoundError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "NotFoundError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type CursorError = Kept<now.CursorError, { attempts: number; available: bigint;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "CursorError"; operation: string;
  outcomeUnknown: boolean; requested: bigint; resource?: string; retry?: RetryClass;
  retryable: boolean; trimHeaders?: Uint8Array<ArrayBufferLike> | undefined }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "OffsetMismatchError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean;
  tail: bigint }>;
export type SubscriptionLaggedError = Kept<now.SubscriptionLaggedError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; lastOffset: bigint | null;
  name: "SubscriptionLaggedError"; operation: string; outcomeUnknown: boolean; resource?: string;
  resumeFrom: bigint | null; retry?: RetryClass; retryable: boolean }>;
export type SubscriptionLostError = Kept<now.SubscriptionLostError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "SubscriptionLostError"; operation: string;
  outcomeUnknown: boolean; resource?: string; resumeFrom: bigint | null; retry?: RetryClass;
  retryable: boolean }>;
export type ProducerError = Kept<now.ProducerError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ProducerError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type StaleClaimError = Kept<now.StaleClaimError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "StaleClaimError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type LockLostError = Kept<now.LockLostError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "LockLostError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type InvalidArgumentError = Kept<now.InvalidArgumentError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "InvalidArgumentError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean }>;
export type UnsupportedError = Kept<now.UnsupportedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  feature: string; name: "UnsupportedError"; operation: string; outcomeUnknown: boolean;
  resource?: string; retry?: RetryClass; retryable: boolean }>;
export type ProtocolError = Kept<now.ProtocolError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ProtocolError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type ClosedError = Kept<now.ClosedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ClosedError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type JobError = Kept<now.JobError, { attempts: number; broker?: string; brokerCode?: string;
  code: FelixErrorCode; detail?: { [key: string]: number | string }; name: "JobError";
  operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: CredentialConnectOptions | { addresses?: ReadonlyArray<string> | string;
    clientName?: string; congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess;
    dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number;
    keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
    mapAddress?: (broker: { host: string; port: number }) => string | undefined;
    maxFrameBytes?: number; namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode;
    ackOnCommit?: boolean }; publishers?: boolean; reconnect?: ReconnectPolicy;
    requestTimeoutMs?: number; serverName?: string; signal?: AbortSignal;
    subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy };
    onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant?: string;
    timeoutMs?: number; times?: boolean; tls?: TlsOptions;
    token?: (() => Promise<string> | string) | TokenProvider | string; tracing?: boolean;
    transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
    name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
    webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } }) => Promise<FelixClient>;
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number;
    discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
    limits?: FlowLimits; logger?: FelixLogger; mapAddress?: (broker: { host: string;
    port: number }) => string | undefined; maxFrameBytes?: number; namespace?: string;
    pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
    reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
    signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
    overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant?: string;
    timeoutMs?: number; times?: boolean; tls?: TlsOptions;
    token?: (() => Promise<string> | string) | TokenProvider | string; tracing?: boolean;
    transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
    name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
    webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } }) => Promise<FelixClient>;
  FelixError: new (code: FelixErrorCode, init: FelixErrorInit) => now.FelixError;
  ConnectionError: new (phase: ConnectionPhase, init: FelixErrorInit) => now.ConnectionError;
  TimeoutError: new (timeoutMs: number, init: FelixErrorInit) => now.TimeoutError;
  ShardUnavailableError: new (init: FelixErrorInit,
    code?: "not_leader" | "shard_unavailable") => now.ShardUnavailableError;
  NotLeaderError: new (init: FelixErrorInit & { addr?: null | string; generation?: bigint;
    nodeId?: string }) => now.NotLeaderError;
  OverloadedError: new (init: FelixErrorInit) => now.OverloadedError;
  OutcomeUnknownError: new (init: FelixErrorInit) => now.OutcomeUnknownError;
  AuthError: (new (message: string) =>
    now.AuthError) & (new (code: "forbidden" | "revoked" | "unauthenticated",
    init: FelixErrorInit) => now.AuthError);
  NotFoundError: new (init: FelixErrorInit) => now.NotFoundError;
  CursorError: new (code: "cursor_in_future" | "cursor_too_old", init: FelixErrorInit & {
    available: bigint; requested: bigint;
    trimHeaders?: Uint8Array<ArrayBufferLike> | undefined }) => now.CursorError;
  OffsetMismatchError: new (init: FelixErrorInit & { tail: bigint }) => now.OffsetMismatchError;
  SubscriptionLaggedError: new (init: FelixErrorInit & { lastOffset: bigint | null;
    resumeFrom: bigint | null }) => now.SubscriptionLaggedError;
  SubscriptionLostError: new (init: FelixErrorInit & {
    resumeFrom: bigint | null }) => now.SubscriptionLostError;
  ProducerError: new (code: "producer_in_doubt" | "producer_stopped" | "sequence_expired" |
    "sequence_gap" | "sequence_reused" | "unknown_producer",
    init: FelixErrorInit) => now.ProducerError;
  StaleClaimError: new (init: FelixErrorInit) => now.StaleClaimError;
  LockLostError: new (init: FelixErrorInit) => now.LockLostError;
  InvalidArgumentError: new (init: FelixErrorInit) => now.InvalidArgumentError;
  UnsupportedError: new (init: FelixErrorInit & {
    feature: string }, code?: "runtime_unsupported" | "unsupported") => now.UnsupportedError;
  ProtocolError: new (init: FelixErrorInit) => now.ProtocolError;
  ClosedError: new (init: FelixErrorInit) => now.ClosedError;
  JobError: new (state: "cancelled" | "dead" | "expired" | "result_unusable" | "unknown",
    init: FelixErrorInit) => now.JobError;
}>;
