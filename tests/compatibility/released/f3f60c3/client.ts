// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, CacheWatch, CommitResult, DeadLetter, HeadersLike, StateOptions,
  StateValue, TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CacheMirror, CachePutOptions,
  CacheWriteOptions, CallOptions, ClientMetrics, ConnectionInfo, FelixLogger, FlowLimits,
  GroupDescription, GroupOptions, GroupPosition, GroupShard, GroupWorker, HandlerContext,
  OverflowPolicy, PoolOptions, ProducerOptions, PublishResult, ReconnectPolicy, ShardOwner,
  ShardPositions, StartPosition, StreamGroupOptions, StreamRouting, SubscriptionStats, TlsOptions,
  Verdict, WorkerRetry, WorkerStats } from "../a769997/client.ts";
import type { BatchHandler, CacheLoadOptions, ChildOptions, Claim, ClaimOptions, ClientHooks,
  ClientStatus, CounterHandle, FailOptions, FeatureName, GroupHandle, Inspector, JobBackoff,
  JobCounts, JobFailure, JobFields, JobListOptions, JobLogLine, JobName, JobOptions, JobState,
  KafkaGroupList, KafkaGroupsOptions, QueueEvents, QueueOptions, QueueRetention, QueueSettings,
  QueueSummary, QuicTransport, ScheduleInfo, ScheduleRule, SchemaInput, StreamGroupShard,
  Transport } from "../8a08cea/client.ts";
import type { ClaimControl, CredentialsSource, HandleOptions, JobCodec, JobSchema, KeyPage,
  KeysOptions, WatchOptions } from "../baf0b31/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: HandleOptions) => LockingCacheHandle;
  close: (options?: { drainMs?: number }) => Promise<void>; closed: boolean;
  connections: () => ReadonlyArray<ConnectionInfo>;
  counters: (cache: string, options?: HandleOptions) => CounterHandle;
  createToken: (options: CreateTokenOptions) => Promise<string>;
  endpoints: () => ReadonlyArray<string>; flush: (options?: CallOptions) => Promise<void>;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  inspect: Inspector; kafkaGroups: (options?: KafkaGroupsOptions & {
  namespace?: string }) => Promise<KafkaGroupList>; metrics: () => ClientMetrics;
  namespace: (name: string) => NamespaceView;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
  options: QueueOptions<Data> & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string,
  options?: QueueOptions<Data>) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions & { namespace?: string }) => Promise<Array<QueueSummary>>;
  refreshTopology: (options?: CallOptions) => Promise<ReadonlyArray<BrokerInfo>>;
  shardOwners: (kind: "cache" | "stream", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<ReadonlyArray<ShardOwner>>; status: ClientStatus;
  stream: (name: string, options?: HandleOptions) => StreamHandle;
  supports: (feature: FeatureName) => boolean; tenant: string }>;
export type NamespaceView = Named<now.NamespaceView, { cache: (name: string, options?: {
  create?: boolean }) => LockingCacheHandle;
  counters: (cache: string, options?: { create?: boolean }) => CounterHandle;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle;
  kafkaGroups: (options?: KafkaGroupsOptions) => Promise<KafkaGroupList>; name: string;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string, options: {
  codec?: JobCodec; create?: QueueRetention | boolean; group?: string;
  schema?: JobSchema<Data> } & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string, options?: { codec?: JobCodec;
  create?: QueueRetention | boolean; group?: string;
  schema?: JobSchema<Data> }) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions) => Promise<Array<QueueSummary>>;
  stream: (name: string, options?: { create?: boolean }) => StreamHandle }>;
export type StreamHandle = Named<now.StreamHandle, {
  ackDurability: (options?: CallOptions) => Promise<AckDurability>;
  batcher: (options?: BatcherOptions) => Batcher;
  commit: (event: BytesLike, options?: CommitOptions) => Promise<CommitResult>;
  group: (name: string, options?: StreamGroupOptions) => GroupHandle;
  groups: (options?: CallOptions) => Promise<Array<StreamGroupShard>>; name: string;
  namespace: string; offsetAt: (time: Date, options?: CallOptions & {
  shard?: number }) => Promise<bigint | null>;
  producer: (options?: ProducerOptions) => Promise<IdempotentProducer>;
  publish: (payload: BytesLike, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<RecordLike>,
  options?: PublishOptions) => Promise<PublishResult>;
  publishMany: (records: ReadonlyArray<KeyedRecord>,
  options?: PublishManyOptions) => Promise<Array<PromiseFulfilledResult<PublishResult> |
  PromiseRejectedResult>>; read: (options?: ReadOptions) => Promise<StreamPage>;
  routing: (options?: CallOptions) => Promise<StreamRouting>;
  state: (name: string, options?: StateOptions) => Promise<StateValue>;
  subscribe: (options?: SubscribeOptions) => Promise<Subscription>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<ShardedSubscription>;
  trim: (before: bigint, options: TrimOptions) => Promise<TrimResult>;
  writable: (options?: BatcherOptions) => WritableStream<KeyedRecord> }>;
export type AcceptsStreamHandle = Kept<StreamHandle, now.StreamHandle>;
export type CacheHandle = Named<now.CacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) =>
  Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Uint8Array<ArrayBufferLike> | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; getOrSet: (key: string,
  load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Uint8Array<ArrayBufferLike>>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  watch: (options: WatchOptions) => Promise<CacheWatch> }>;
export type AcceptsCacheHandle = Kept<CacheHandle, now.CacheHandle>;
export type LockingCacheHandle = Named<now.LockingCacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) =>
  Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Uint8Array<ArrayBufferLike> | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; getOrSet: (key: string,
  load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Uint8Array<ArrayBufferLike>>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  tryLock: (name: string, options?: LockOptions) => Promise<HeldLock | null>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  withLock: <Result>(name: string, run: (lock: LockContext) => Promise<Result> | Result,
  options?: LockOptions) => Promise<Result> }>;
export type HeldLock = Named<now.HeldLock, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  fence: bigint; release: () => Promise<void>; signal: AbortSignal }>;
export type LockContext = Named<now.LockContext, { fence: bigint; signal: AbortSignal }>;
export type LockOptions = Named<now.LockOptions, { leaseMs?: number; signal?: AbortSignal;
  timeoutMs?: number }>;
export type AcceptsLockOptions = Kept<LockOptions, now.LockOptions>;
export type CacheEntry = Named<now.CacheEntry, { logId?: string; text: () => string;
  value: Uint8Array<ArrayBufferLike>; version: bigint }>;
export type AcceptsCacheEntry = Kept<CacheEntry, now.CacheEntry>;
export type VersionOptions = Named<now.VersionOptions, { logId?: string | undefined;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsVersionOptions = Kept<VersionOptions, now.VersionOptions>;
export type AcceptsClaim = Kept<Claim, now.Claim>;
export type AcceptsClaimControl = Kept<ClaimControl, now.ClaimControl>;
export type AcceptsDeadLetter = Kept<DeadLetter, now.DeadLetter>;
export type AcceptsGroupDescription = Kept<GroupDescription, now.GroupDescription>;
export type AcceptsGroupHandle = Kept<GroupHandle, now.GroupHandle>;
export type AcceptsGroupPosition = Kept<GroupPosition, now.GroupPosition>;
export type AcceptsGroupShard = Kept<GroupShard, now.GroupShard>;
export type AcceptsStreamGroupShard = Kept<StreamGroupShard, now.StreamGroupShard>;
export type AcceptsGroupWorker = Kept<GroupWorker, now.GroupWorker>;
export type AcceptsHandlerContext = Kept<HandlerContext, now.HandlerContext>;
export type AcceptsWorkerStats = Kept<WorkerStats, now.WorkerStats>;
export type ConnectOptions = Named<now.ConnectOptions, { addresses: ReadonlyArray<string> | string;
  clientName?: string; controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number;
  discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
  limits?: FlowLimits; logger?: FelixLogger; mapAddress?: (broker: { host: string;
  port: number }) => string | undefined; maxFrameBytes?: number; namespace?: string;
  pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
  reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
  signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
  overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant: string;
  timeoutMs?: number; times?: boolean; tls?: TlsOptions;
  token: (() => Promise<string> | string) | TokenProvider | string; tracing?: boolean;
  transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
  name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; sendBytes?: number; streamBytes?: number } }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type ControlPlaneAccess = Named<now.ControlPlaneAccess, { caCerts?: ReadonlyArray<string>;
  fetch?: ((input: RequestInfo | URL,
  init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
  client?: Deno.HttpClient }) => Promise<Response>); token: TokenProvider | string;
  url: ReadonlyArray<string> | string }>;
export type AcceptsControlPlaneAccess = Kept<ControlPlaneAccess, now.ControlPlaneAccess>;
export type CredentialConnectOptions = Named<now.CredentialConnectOptions, {
  addresses?: ReadonlyArray<string> | string; clientName?: string;
  controlPlane?: ControlPlaneAccess; credentials: CredentialsSource; dialTimeoutMs?: number;
  discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
  limits?: FlowLimits; logger?: FelixLogger; mapAddress?: (broker: { host: string;
  port: number }) => string | undefined; maxFrameBytes?: number; namespace?: string;
  pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
  reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
  signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
  overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant?: string;
  timeoutMs?: number; times?: boolean; tls?: TlsOptions; tracing?: boolean;
  transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
  name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; sendBytes?: number; streamBytes?: number } }>;
export type AcceptsCredentialConnectOptions = Kept<CredentialConnectOptions,
  now.CredentialConnectOptions>;
export type PublishOptions = Named<now.PublishOptions, { ack?: AckMode; delayMs?: number;
  delivery?: "atLeastOnce" | "report"; expectedOffset?: bigint; headers?: HeadersLike | undefined;
  key?: BytesLike; logId?: string | undefined; recordKey?: BytesLike | undefined;
  retrySafe?: boolean; shard?: number; signal?: AbortSignal; spread?: boolean;
  subject?: string | undefined; timeoutMs?: number }>;
export type AcceptsPublishOptions = Kept<PublishOptions, now.PublishOptions>;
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
export type ProducerPublishOptions = Named<now.ProducerPublishOptions, {
  headers?: HeadersLike | undefined; key?: BytesLike; recordKey?: BytesLike | undefined;
  shard?: number; signal?: AbortSignal; subject?: string | undefined; timeoutMs?: number }>;
export type AcceptsProducerPublishOptions = Kept<ProducerPublishOptions,
  now.ProducerPublishOptions>;
export type CommitOptions = Named<now.CommitOptions, {
  changes?: ReadonlyMap<string, BytesLike | null> | { [key: string]: BytesLike | null };
  expectedOffset?: bigint; key?: BytesLike; logId?: string | undefined; shard?: number;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsCommitOptions = Kept<CommitOptions, now.CommitOptions>;
export type AcceptsCommitResult = Kept<CommitResult, now.CommitResult>;
export type AcceptsStateValue = Kept<StateValue, now.StateValue>;
export type PublishManyOptions = Named<now.PublishManyOptions, { ack?: AckMode; delayMs?: number;
  delivery?: "atLeastOnce" | "report"; headers?: HeadersLike | undefined;
  recordKey?: BytesLike | undefined; retrySafe?: boolean; signal?: AbortSignal; spread?: boolean;
  subject?: string | undefined; timeoutMs?: number }>;
export type AcceptsPublishManyOptions = Kept<PublishManyOptions, now.PublishManyOptions>;
export type KeyedRecord = Grown<now.KeyedRecord, BytesLike | (RecordFields & { key?: BytesLike;
  payload: BytesLike })>;
export type AcceptsKeyedRecord = Kept<KeyedRecord, now.KeyedRecord>;
export type RecordFields = Named<now.RecordFields, { headers?: HeadersLike | undefined;
  recordKey?: BytesLike | undefined; subject?: string | undefined }>;
export type AcceptsRecordFields = Kept<RecordFields, now.RecordFields>;
export type RecordLike = Grown<now.RecordLike, BytesLike | (RecordFields & { payload: BytesLike })>;
export type AcceptsRecordLike = Kept<RecordLike, now.RecordLike>;
export type TrimOptions = Named<now.TrimOptions, { expectedOffset: bigint; headers?: BytesLike;
  logId?: string | undefined; shard?: number; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsTrimOptions = Kept<TrimOptions, now.TrimOptions>;
export type AcceptsTrimResult = Kept<TrimResult, now.TrimResult>;
export type ReadOptions = Named<now.ReadOptions, { end?: bigint; from?: bigint;
  logId?: string | undefined; maxBytes?: number; maxRecords?: number; shard?: number;
  signal?: AbortSignal; subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsReadOptions = Kept<ReadOptions, now.ReadOptions>;
export type StoredRecord = Named<now.StoredRecord, { header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; producerTime?: Date | undefined; publisher?: string;
  recordKey: Uint8Array<ArrayBufferLike> | undefined; subject?: string | undefined;
  text: () => string; time?: Date | undefined }>;
export type AcceptsStoredRecord = Kept<StoredRecord, now.StoredRecord>;
export type StreamPage = Named<now.StreamPage, { isEnd?: boolean; logId?: string; next: bigint;
  records: ReadonlyArray<StoredRecord>; shard?: number }>;
export type AcceptsStreamPage = Kept<StreamPage, now.StreamPage>;
export type Batcher = Named<now.Batcher, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  add: (record: RecordLike, key?: BytesLike) => Promise<PublishResult>; flush: () => Promise<void>;
  pendingBytes: number }>;
export type AcceptsBatcher = Kept<Batcher, now.Batcher>;
export type WritableRecord = Grown<now.WritableRecord, KeyedRecord>;
export type AcceptsWritableRecord = Kept<WritableRecord, now.WritableRecord>;
export type SubscribeOptions = Named<now.SubscribeOptions, { buffer?: { maxBytes?: number;
  maxEvents?: number; overflow?: OverflowPolicy }; end?: bigint; follow?: boolean;
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number; resumeDeadlineMs?: number;
  shard?: number; signal?: AbortSignal; start?: StartPosition;
  subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsSubscribeOptions = Kept<SubscribeOptions, now.SubscribeOptions>;
export type Subscription = Named<now.Subscription, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<FelixEvent, DeclaredAny, DeclaredAny>;
  caughtUp: Promise<void>; close: () => Promise<void>; closed: boolean; liveOffset: bigint | null;
  next: (options?: CallOptions) => Promise<FelixEvent | null>; position: bigint | null;
  readBatch: (max: number, options?: CallOptions) => Promise<Array<FelixEvent>>;
  readable: () => ReadableStream<FelixEvent>; shard: number; startOffset: bigint | null;
  stats: SubscriptionStats; stream: string }>;
export type AcceptsSubscription = Kept<Subscription, now.Subscription>;
export type AcceptsSubscriptionStats = Kept<SubscriptionStats, now.SubscriptionStats>;
export type FelixEvent = Named<now.FelixEvent, { droppedBefore: bigint;
  header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; namespace: string;
  offset: bigint | null; payload: Uint8Array<ArrayBufferLike>; producerTime?: Date | undefined;
  publisher?: string; recordKey: Uint8Array<ArrayBufferLike> | undefined; shard: number;
  skippedBefore: bigint; stream: string; subject?: string | undefined; tenant: string;
  text: () => string; time?: Date | undefined; traced: <T>(run: () => T) => T }>;
export type AcceptsFelixEvent = Kept<FelixEvent, now.FelixEvent>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, { buffer?: {
  maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy }; follow?: boolean;
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number;
  resume?: ShardPositions | StreamCheckpoint; resumeDeadlineMs?: number;
  shards?: "all" | ReadonlyArray<number>; signal?: AbortSignal; start?: StartPosition;
  subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsShardedSubscribeOptions = Kept<ShardedSubscribeOptions,
  now.ShardedSubscribeOptions>;
export type ShardedSubscription = Named<now.ShardedSubscription, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<ShardItem, DeclaredAny, DeclaredAny>;
  checkpoint: () => StreamCheckpoint; close: () => Promise<void>;
  events: () => AsyncIterable<FelixEvent, DeclaredAny, DeclaredAny>;
  next: (options?: CallOptions) => Promise<ShardItem | null>; positions: () => Map<number, bigint>;
  shards: number }>;
export type AcceptsShardedSubscription = Kept<ShardedSubscription, now.ShardedSubscription>;
export type ShardItem = Grown<now.ShardItem, { addr: null | string; generation: bigint;
  nodeId: null | string; shard: number; type: "shardMoved" } | { error: now.FelixError;
  shard: number; type: "shardLost" } | { event: FelixEvent; shard: number;
  type: "event" } | { shard: number; type: "shardEnded" } | { shard: number;
  type: "shardRecovered" }>;
export type AcceptsShardItem = Kept<ShardItem, now.ShardItem>;
export type StreamCheckpoint = Named<now.StreamCheckpoint, { logIds?: { [key: string]: string };
  next: { [key: string]: string }; stream: string; v: 1 }>;
export type AcceptsStreamCheckpoint = Kept<StreamCheckpoint, now.StreamCheckpoint>;
export type TokenProvider = Named<now.TokenProvider, { currentCa?: () => string | undefined;
  currentUrls?: (configured: ReadonlyArray<string>) => ReadonlyArray<string>;
  invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
export type CreateTokenOptions = Named<now.CreateTokenOptions, { allow: ReadonlyArray<string>;
  namespace?: string; signal?: AbortSignal; subject: string; timeoutMs?: number; ttlMs?: number }>;
export type AcceptsCreateTokenOptions = Kept<CreateTokenOptions, now.CreateTokenOptions>;
export type AcceptsAckDurability = Kept<AckDurability, now.AckDurability>;
export type AcceptsStreamRouting = Kept<StreamRouting, now.StreamRouting>;
export type RequestOptions = Named<now.RequestOptions, { headers?: HeadersLike | undefined;
  key?: JobName | undefined; name?: string | undefined; priority?: number | undefined;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsRequestOptions = Kept<RequestOptions, now.RequestOptions>;
export type ChildTarget<Input, Result> = Named<now.ChildTarget<Input, Result>, {
  add: (data: Input) => Promise<{ result: () => Promise<Result> }> }>;
export type AcceptsChildTarget<Input, Result> = Kept<ChildTarget<Input, Result>,
  now.ChildTarget<Input, Result>>;
export type StepFailure = Named<now.StepFailure, { at: Date; message: string; runAt?: Date }>;
export type StoredCall = Named<now.StoredCall, { at: Date; failures?: ReadonlyArray<StepFailure>;
  name: string; runAt?: Date }>;
export type JobStep = Grown<now.JobStep, (StoredCall & { count: number; done: boolean;
  endedAt?: Date; group: string; idPrefix: string; kind: "children"; namespace: string;
  queue: string }) | (StoredCall & { kind: "sleep"; until: Date }) | (StoredCall & { kind: "step";
  result?: unknown; startedAt?: Date })>;
export type JobCall = Grown<now.JobCall, JobStep | (StoredCall & { endedAt?: Date; kind: "wait";
  timedOut?: boolean; until?: Date; value?: unknown }) | (StoredCall & { kind: "failed";
  retryAt?: Date })>;
export type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, {
  addedAt?: Date; attempts: number; calls?: ReadonlyArray<JobCall>; data?: Data; dueAt?: Date;
  error?: string; errors?: ReadonlyArray<JobFailure>; finishedAt?: Date; formerId?: string;
  id: string; key?: string; logs?: ReadonlyArray<JobLogLine>; name?: string;
  parent?: { group: string; id: string; namespace: string; queue: string }; preview?: string;
  priority: number; progress?: unknown; ref?: string; result?: Result; resultError?: string;
  startedAt?: Date; state: JobState; steps?: ReadonlyArray<JobStep> }>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>;
  follow: (options?: { signal?: AbortSignal }) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; id: string;
  info: (options?: CallOptions & { steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  promote: (options?: CallOptions) => Promise<boolean>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions) => Promise<boolean>;
  send: (name: string, value: unknown,
  options?: CallOptions) => Promise<"duplicate" | "late" | "stored"> }>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>, {
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>; duplicate: boolean;
  follow: (options?: { signal?: AbortSignal }) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; id: string;
  info: (options?: CallOptions & { steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  promote: (options?: CallOptions) => Promise<boolean>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions) => Promise<boolean>;
  send: (name: string, value: unknown,
  options?: CallOptions) => Promise<"duplicate" | "late" | "stored"> }>;
export type Job<Data = unknown> = Named<now.Job<Data>, { attempts: number;
  children: <Input, Result>(name: string, queue: ChildTarget<Input, Result>,
  items: ReadonlyArray<Input>, options?: ChildOptions<Input>) => Promise<Array<Result>>;
  data: Data; header: (name: string) => string | undefined; id: string; key: string | undefined;
  log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: <Value>(name: string, run: () => Promise<Value> | Value) => Promise<Value> }>;
export type StepOptions = Named<now.StepOptions, { attempts?: number; backoff?: JobBackoff;
  timeoutMs?: number }>;
export type AcceptsStepOptions = Kept<StepOptions, now.StepOptions>;
export type StepContext = Named<now.StepContext, { attempt: number; signal: AbortSignal }>;
export type HandlerJob<Data = unknown> = Named<now.HandlerJob<Data>, { attempts: number;
  children: <Input, Result>(name: string, queue: ChildTarget<Input, Result>,
  items: ReadonlyArray<Input>, options?: ChildOptions<Input>) => Promise<Array<Result>>;
  data: Data; header: (name: string) => string | undefined; id: string;
  idempotencyKey: (name: string) => Promise<string>; isLastAttempt: boolean;
  key: string | undefined; log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: (<Value>(name: string, run: () => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string, run: (context: StepContext) => Promise<Value> | Value,
  options: StepOptions) => Promise<Value>);
  waitFor: <Value = unknown>(name: string, options: {
  timeoutMs: number }) => Promise<Value | undefined> }>;
export type ErrorClass = Named<now.ErrorClass, new (...args: Array<never>) => Error>;
export type AcceptsErrorClass = Kept<ErrorClass, now.ErrorClass>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean; lingerMs?: number;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; size?: number; timeoutMs?: number;
  visibilityMs?: number; waitMs?: number }>;
export type AcceptsBatchOptions<Data = unknown> = Kept<BatchOptions<Data>, now.BatchOptions<Data>>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; timeoutMs?: number; visibilityMs?: number;
  waitMs?: number }>;
export type AcceptsWorkOptions<Data = unknown> = Kept<WorkOptions<Data>, now.WorkOptions<Data>>;
export type JobReport = Named<now.JobReport, { logs?: ReadonlyArray<string> | undefined;
  progress?: unknown }>;
export type AcceptsJobReport = Kept<JobReport, now.JobReport>;
export type JobClaim<Result = unknown> = Named<now.JobClaim<Result>, {
  complete: (result?: Result, options?: CallOptions) => Promise<void>;
  extend: (visibilityMs: number, options?: CallOptions) => Promise<number>;
  fail: (error: unknown, options?: FailOptions) => Promise<void>; receipt: string;
  report: (report: JobReport, options?: CallOptions) => Promise<void> }>;
export type ClaimedJob<Data = unknown, Result = unknown> = Named<now.ClaimedJob<Data, Result>, {
  attempts: number; complete: (result?: Result, options?: CallOptions) => Promise<void>;
  data: Data | undefined; extend: (visibilityMs: number, options?: CallOptions) => Promise<number>;
  fail: (error: unknown, options?: FailOptions) => Promise<void>;
  headers: { [key: string]: string }; id: string; key: string | undefined;
  name: string | undefined; receipt: string;
  report: (report: JobReport, options?: CallOptions) => Promise<void>; visibilityMs: number }>;
export type QueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Named<now.QueueHandle<Data, Result, Input>, {
  add: (data: Input, options?: JobOptions<JobName> & CallOptions) => Promise<AddedJob<Data,
  Result>>; addMany: (jobs: ReadonlyArray<JobOptions<JobName> & {
  data: Input }>, options?: CallOptions) => Promise<Array<AddedJob<Data, Result>>>;
  claim: (options?: ClaimOptions) => Promise<Array<ClaimedJob<Data, Result>>>;
  claimed: (receipt: string) => JobClaim<Result>; configure: (settings: { attempts?: null | number;
  backoff?: JobBackoff | null; claims?: "durable" | "leader"; concurrency?: null | number;
  deadRetentionMs?: null | number; keep?: boolean; keyConcurrency?: null | number;
  keyRate?: null | { max: number; perMs: number }; paused?: boolean; rate?: null | { max: number;
  perMs: number }; resultTtlMs?: null | number;
  retentionMs?: null | number }, options?: CallOptions) => Promise<QueueSettings>;
  counts: (options?: CallOptions) => Promise<JobCounts>;
  drain: (options?: CallOptions & { delayed?: boolean }) => Promise<number>;
  events: (options?: { signal?: AbortSignal }) => Promise<QueueEvents>;
  job: (id: JobName) => JobHandle<Data, Result>;
  jobs: (state: JobState, options?: JobListOptions) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; name: string; pause: (options?: CallOptions) => Promise<void>;
  request: (data: Input, options?: RequestOptions) => Promise<Result>;
  resume: (options?: CallOptions) => Promise<void>;
  retryDead: (options?: CallOptions) => Promise<number>;
  runSchedule: (name: string, options?: CallOptions) => Promise<AddedJob<Data, Result>>;
  schedule: (name: string, rule: ScheduleRule, data: Input,
  options?: JobFields<JobName> & CallOptions) => Promise<void>;
  schedules: (options?: CallOptions) => Promise<Array<ScheduleInfo<Data>>>;
  settings: (options?: CallOptions) => Promise<QueueSettings>;
  unschedule: (name: string, options?: CallOptions) => Promise<boolean>;
  work: (handler: (job: HandlerJob<Data>) => Promise<Result> | Result,
  options?: WorkOptions<Data>) => GroupWorker;
  workBatch: (handler: BatchHandler<Data, Result>, options?: BatchOptions<Data>) => GroupWorker }>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: ConnectOptions | CredentialConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: { [key: string]: string | undefined }) => {
    addresses?: ReadonlyArray<string> | string; clientName?: string;
    controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number; discovery?: boolean;
    hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits;
    logger?: FelixLogger; mapAddress?: (broker: { host: string;
    port: number }) => string | undefined; maxFrameBytes?: number; namespace?: string;
    pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
    reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
    signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
    overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant?: string;
    timeoutMs?: number; times?: boolean; tls?: TlsOptions;
    token?: (() => Promise<string> | string) | TokenProvider | string; tracing?: boolean;
    webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } } & { transport?: QuicTransport };
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number; discovery?: boolean;
    hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits;
    logger?: FelixLogger; mapAddress?: (broker: { host: string;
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
}>;
