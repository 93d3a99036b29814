// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AckDurability, CacheWatch, CommitResult, HeadersLike, ShardChoice, StateOptions,
  StateValue, TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CacheMirror, CachePutOptions,
  CacheWriteOptions, CallOptions, ClientMetrics, ConnectionInfo, FelixLogger, FlowLimits,
  GroupOptions, GroupWorker, Offset, OverflowPolicy, PoolOptions, ProducerOptions, PublishResult,
  ReconnectPolicy, ShardOwner, ShardPositions, StartPosition, StreamGroupOptions, StreamRouting,
  SubscriptionStats, TlsOptions, Verdict } from "../a769997/client.ts";
import type { CacheLoadOptions, ChildOptions, ClaimOptions, ClientHooks, ClientStatus,
  CounterHandle, FailOptions, FeatureName, GroupHandle, GroupWorkerOptions, Inspector, JobBackoff,
  JobCounts, JobFailure, JobFields, JobListOptions, JobLogLine, JobName, JobOptions, JobState,
  KafkaGroupList, KafkaGroupsOptions, ListenOptions, Listener, QueueEvents, QueueOptions,
  QueueSettings, QueueSummary, ScheduleInfo, ScheduleRule, SchemaInput,
  StreamGroupShard } from "../8a08cea/client.ts";
import type { Connection, CredentialsSource, HandleOptions, KeyPage, KeysOptions,
  WatchOptions } from "../baf0b31/client.ts";

export type FelixClient = Named<now.FelixClient, AsyncDisposable & { tenant: string;
  closed: boolean; status: ClientStatus; inspect: Inspector;
  namespace: (name: string) => NamespaceView;
  stream: (name: string, options?: HandleOptions) => StreamHandle;
  cache: (name: string, options?: HandleOptions) => LockingCacheHandle;
  counters: (cache: string, options?: HandleOptions) => CounterHandle;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
  options: QueueOptions<Data> & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Input | Data>) & (<Data = unknown, Result = unknown>(name: string,
  options?: QueueOptions<Data>) => QueueHandle<Data, Result>);
  queues: (options?: CallOptions & { namespace?: string }) => Promise<QueueSummary[]>;
  kafkaGroups: (options?: KafkaGroupsOptions & { namespace?: string }) => Promise<KafkaGroupList>;
  createToken: (options: CreateTokenOptions) => Promise<string>;
  endpoints: () => readonly string[];
  refreshTopology: (options?: CallOptions) => Promise<readonly BrokerInfo[]>;
  shardOwners: (kind: "stream" | "cache", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<readonly ShardOwner[]>;
  supports: (feature: FeatureName) => boolean; connections: () => readonly ConnectionInfo[];
  flush: (options?: CallOptions) => Promise<void>; metrics: () => ClientMetrics;
  close: (options?: { drainMs?: number }) => Promise<void> }>;
export type NamespaceView = Named<now.NamespaceView, { name: string;
  stream: (name: string, options?: Omit<HandleOptions, "namespace">) => StreamHandle;
  cache: (name: string, options?: Omit<HandleOptions, "namespace">) => LockingCacheHandle;
  counters: (cache: string, options?: Omit<HandleOptions, "namespace">) => CounterHandle;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
  options: Omit<QueueOptions<Data>, "namespace"> & {
  schema: SchemaInput<Input> }) => QueueHandle<Data, Result, Input | Data>) & (<Data = unknown,
  Result = unknown>(name: string, options?: Omit<QueueOptions<Data>,
  "namespace">) => QueueHandle<Data, Result>);
  queues: (options?: CallOptions) => Promise<QueueSummary[]>;
  kafkaGroups: (options?: KafkaGroupsOptions) => Promise<KafkaGroupList>;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle }>;
export type StreamHandle = Named<now.StreamHandle, { namespace: string; name: string;
  publish: (payload: BytesLike, options?: PublishOptions) => Promise<PublishResult>;
  read: (options?: ReadOptions) => Promise<StreamPage>;
  offsetAt: (time: Date, options?: CallOptions & { shard?: number }) => Promise<Offset | null>;
  publishBatch: (payloads: readonly RecordLike[],
  options?: PublishOptions) => Promise<PublishResult>;
  publishMany: (records: readonly KeyedRecord[],
  options?: PublishManyOptions) => Promise<PromiseSettledResult<PublishResult>[]>;
  commit: (event: BytesLike, options?: CommitOptions) => Promise<CommitResult>;
  state: (name: string, options?: StateOptions) => Promise<StateValue>;
  trim: (before: Offset, options: TrimOptions) => Promise<TrimResult>;
  ackDurability: (options?: CallOptions) => Promise<AckDurability>;
  producer: (options?: ProducerOptions) => Promise<IdempotentProducer>;
  batcher: (options?: BatcherOptions) => Batcher;
  writable: (options?: BatcherOptions) => WritableStream<WritableRecord>;
  subscribe: (options?: SubscribeOptions) => Promise<Subscription>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<ShardedSubscription>;
  group: (name: string, options?: StreamGroupOptions) => GroupHandle;
  groups: (options?: CallOptions) => Promise<StreamGroupShard[]>;
  routing: (options?: CallOptions) => Promise<StreamRouting> }>;
export type CacheHandle = Named<now.CacheHandle, { namespace: string; name: string;
  put: (key: string, value: BytesLike, options?: CachePutOptions) => Promise<void>;
  get: (key: string, options?: CallOptions) => Promise<Uint8Array | null>;
  getText: (key: string, options?: CallOptions) => Promise<string | null>;
  delete: (key: string, options?: CacheWriteOptions) => Promise<Uint8Array | null>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  putIf: (key: string, value: BytesLike, condition: bigint | "absent", options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  getOrSet: (key: string, load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Uint8Array>;
  getMany: (keys: readonly string[], options?: CallOptions) => Promise<Map<string, Uint8Array>>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  shards: (options?: CallOptions) => Promise<number> }>;
export type LockingCacheHandle = Named<now.LockingCacheHandle, CacheHandle & {
  withLock: <Result>(name: string, run: (lock: LockContext) => Result | Promise<Result>,
  options?: LockOptions) => Promise<Result>;
  tryLock: (name: string, options?: LockOptions) => Promise<HeldLock | null> }>;
export type HeldLock = Named<now.HeldLock, LockContext & AsyncDisposable & {
  release: () => Promise<void> }>;
export type LockContext = Named<now.LockContext, { fence: bigint; signal: AbortSignal }>;
export type LockOptions = Named<now.LockOptions, CallOptions & { leaseMs?: number }>;
export type CacheEntry = Named<now.CacheEntry, { value: Uint8Array; version: bigint;
  logId?: string; text: () => string }>;
export type VersionOptions = Named<now.VersionOptions, CallOptions & {
  logId?: string | undefined }>;
export type ConnectOptions = Named<now.ConnectOptions, { addresses: string | (readonly string[]);
  tenant: string; namespace?: string;
  token: string | TokenProvider | ((() => string | Promise<string>)); serverName?: string;
  tls?: TlsOptions; clientName?: string; discovery?: boolean; pools?: PoolOptions;
  reconnect?: ReconnectPolicy; limits?: FlowLimits; publish?: { ack?: AckMode;
  ackOnCommit?: boolean }; subscribe?: Pick<SubscribeOptions,
  "buffer" | "onGap" | "onCursorError" | "resumeDeadlineMs">; publishers?: boolean;
  times?: boolean; tracing?: boolean; requestTimeoutMs?: number; dialTimeoutMs?: number;
  keepAliveMs?: number; idleTimeoutMs?: number; maxFrameBytes?: number; logger?: FelixLogger;
  hooks?: ClientHooks; transport?: (("auto" | "quic" | "tcp" | "websocket") & {
  name?: undefined }) | import("@felix/transport").Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  mapAddress?: (broker: { host: string; port: number }) => string | undefined;
  windows?: { connectionBytes?: number; streamBytes?: number; sendBytes?: number };
  controlPlane?: ControlPlaneAccess; signal?: AbortSignal; timeoutMs?: number }>;
export type ControlPlaneAccess = Named<now.ControlPlaneAccess, { url: string | (readonly string[]);
  token: string | TokenProvider; caCerts?: readonly string[]; fetch?: typeof fetch }>;
export type CredentialConnectOptions = Named<now.CredentialConnectOptions,
  Partial<Omit<ConnectOptions, "token">> & { credentials: CredentialsSource }>;
export type PublishOptions = Named<now.PublishOptions, CallOptions & ShardChoice & RecordFields & {
  ack?: AckMode; delivery?: "report" | "atLeastOnce"; spread?: boolean; retrySafe?: boolean;
  expectedOffset?: Offset; logId?: string | undefined; delayMs?: number }>;
export type IdempotentProducer = Named<now.IdempotentProducer, AsyncDisposable & { id: bigint;
  state: "ready" | "inDoubt" | "stopped";
  publish: (payload: BytesLike, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: readonly RecordLike[],
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: readonly (readonly RecordLike[])[],
  options?: ProducerPublishOptions) => Promise<PublishResult[]>;
  resolve: (options?: CallOptions) => Promise<void>; close: () => Promise<void> }>;
export type ProducerPublishOptions = Named<now.ProducerPublishOptions,
  CallOptions & ShardChoice & RecordFields & object>;
export type CommitOptions = Named<now.CommitOptions, StateOptions & {
  changes?: (Readonly<Record<string, BytesLike | null>>) | (ReadonlyMap<string, BytesLike | null>);
  expectedOffset?: Offset; logId?: string | undefined }>;
export type PublishManyOptions = Named<now.PublishManyOptions, Omit<PublishOptions,
  "key" | "shard" | "expectedOffset" | "logId">>;
export type KeyedRecord = Grown<now.KeyedRecord, BytesLike | ((RecordFields & { payload: BytesLike;
  key?: BytesLike }))>;
export type RecordFields = Named<now.RecordFields, { subject?: string | undefined;
  recordKey?: BytesLike | undefined; headers?: HeadersLike | undefined }>;
export type RecordLike = Grown<now.RecordLike, BytesLike | ((RecordFields & {
  payload: BytesLike }))>;
export type TrimOptions = Named<now.TrimOptions, CallOptions & { shard?: number;
  expectedOffset: Offset; logId?: string | undefined; headers?: BytesLike }>;
export type ReadOptions = Named<now.ReadOptions, CallOptions & { shard?: number;
  subjects?: (readonly string[]) | undefined; from?: Offset; logId?: string | undefined;
  end?: Offset; maxRecords?: number; maxBytes?: number }>;
export type StoredRecord = Named<now.StoredRecord, { offset: Offset; payload: Uint8Array;
  time?: Date | undefined; producerTime?: Date | undefined; isNull?: boolean | undefined;
  publisher?: string; subject?: string | undefined; recordKey: Uint8Array | undefined;
  headers: readonly (readonly [string, Uint8Array])[];
  header: (name: string) => string | undefined; text: () => string; json: <T = unknown>() => T }>;
export type StreamPage = Named<now.StreamPage, { records: readonly StoredRecord[]; next: Offset;
  shard?: number; isEnd?: boolean; logId?: string }>;
export type Batcher = Named<now.Batcher, AsyncDisposable & { pendingBytes: number;
  add: (record: RecordLike, key?: BytesLike) => Promise<PublishResult>;
  flush: () => Promise<void> }>;
export type WritableRecord = Named<now.WritableRecord, KeyedRecord>;
export type SubscribeOptions = Named<now.SubscribeOptions, CallOptions & { start?: StartPosition;
  end?: Offset; shard?: number; subjects?: (readonly string[]) | undefined; queueCapacity?: number;
  buffer?: { maxEvents?: number; maxBytes?: number; overflow?: OverflowPolicy };
  onGap?: "resume" | "report" | "throw";
  onCursorError?: "throw" | "nearest" | "earliest" | "latest"; follow?: boolean;
  resumeDeadlineMs?: number }>;
export type Subscription = Named<now.Subscription, AsyncIterable<FelixEvent> & AsyncDisposable & {
  stream: string; shard: number; startOffset: Offset | null; liveOffset: Offset | null;
  caughtUp: Promise<void>; position: Offset | null; stats: SubscriptionStats; closed: boolean;
  next: (options?: CallOptions) => Promise<FelixEvent | null>;
  readBatch: (max: number, options?: CallOptions) => Promise<FelixEvent[]>;
  readable: () => ReadableStream<FelixEvent>; close: () => Promise<void> }>;
export type FelixEvent = Named<now.FelixEvent, { tenant: string; namespace: string; stream: string;
  shard: number; payload: Uint8Array; offset: Offset | null; skippedBefore: bigint;
  droppedBefore: bigint; publisher?: string; time?: Date | undefined;
  producerTime?: Date | undefined; isNull?: boolean | undefined; subject?: string | undefined;
  recordKey: Uint8Array | undefined; headers: readonly (readonly [string, Uint8Array])[];
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, Without<SubscribeOptions,
  "shard" | "end"> & { shards?: "all" | (readonly number[]);
  resume?: ShardPositions | StreamCheckpoint }>;
export type ShardedSubscription = Named<now.ShardedSubscription,
  AsyncIterable<ShardItem> & AsyncDisposable & { shards: number;
  next: (options?: CallOptions) => Promise<ShardItem | null>;
  events: () => AsyncIterable<FelixEvent>; positions: () => Map<number, Offset>;
  checkpoint: () => StreamCheckpoint; close: () => Promise<void> }>;
export type ShardItem = Grown<now.ShardItem, { type: "event"; shard: number;
  event: FelixEvent } | { type: "shardLost"; shard: number;
  error: now.FelixError } | { type: "shardRecovered"; shard: number } | { type: "shardMoved";
  shard: number; nodeId: string | null; addr: string | null;
  generation: bigint } | { type: "shardEnded"; shard: number }>;
export type StreamCheckpoint = Named<now.StreamCheckpoint, { v: 1; stream: string;
  next: Readonly<Record<string, string>>; logIds?: Readonly<Record<string, string>> }>;
export type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void;
  currentCa?: () => string | undefined;
  currentUrls?: (configured: readonly string[]) => readonly string[] }>;
export type CreateTokenOptions = Named<now.CreateTokenOptions, CallOptions & { subject: string;
  allow: readonly string[]; namespace?: string; ttlMs?: number }>;
export type QuicTransport = Named<now.QuicTransport, Transport & { name: "native" | "quiche" }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche" | "tcp" | "websocket";
  canReset: boolean; canVerifyClients: boolean; canCheckCipherSuites?: boolean;
  listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type RequestOptions = Named<now.RequestOptions, CallOptions & Pick<JobFields<JobName>,
  "key" | "priority" | "headers" | "name"> & object>;
export type ChildTarget<Input, Result> = Named<now.ChildTarget<Input, Result>, {
  add: (data: Input) => Promise<{ result: () => Promise<Result> }> }>;
export type StepFailure = Named<now.StepFailure, { at: Date; runAt?: Date; message: string }>;
export type StoredCall = Named<now.StoredCall, { name: string; at: Date; runAt?: Date;
  failures?: readonly StepFailure[] }>;
export type JobStep = Named<now.JobStep, StoredCall & (({ kind: "step"; result?: unknown;
  startedAt?: Date } | { kind: "sleep"; until: Date } | { kind: "children"; namespace: string;
  queue: string; group: string; count: number; idPrefix: string; done: boolean; endedAt?: Date }))>;
export type JobCall = Grown<now.JobCall, JobStep | (StoredCall & { kind: "failed";
  retryAt?: Date }) | (StoredCall & { kind: "wait"; until?: Date; endedAt?: Date;
  timedOut?: boolean; value?: unknown })>;
export type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, {
  id: string; ref?: string; formerId?: string; state: JobState; data?: Data; preview?: string;
  key?: string; name?: string; parent?: Readonly<Record<"namespace" | "queue" | "group" | "id",
  string>>; progress?: unknown; logs?: readonly JobLogLine[]; steps?: readonly JobStep[];
  calls?: readonly JobCall[]; priority: number; attempts: number; dueAt?: Date; result?: Result;
  resultError?: string; error?: string; errors?: readonly JobFailure[]; addedAt?: Date;
  startedAt?: Date; finishedAt?: Date }>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  id: string; info: (options?: CallOptions & {
  steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  follow: (options?: Pick<CallOptions, "signal">) => AsyncGenerator<JobInfo<Data, Result>>;
  result: (options?: CallOptions) => Promise<Result>;
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>;
  promote: (options?: CallOptions) => Promise<boolean>;
  retry: (options?: CallOptions) => Promise<boolean>;
  send: (name: string, value: unknown,
  options?: CallOptions) => Promise<"stored" | "duplicate" | "late"> }>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>,
  JobHandle<Data, Result> & { duplicate: boolean }>;
export type Job<Data = unknown> = Named<now.Job<Data>, { id: string; ref: string; data: Data;
  key: string | undefined; name: string | undefined; attempts: number; schedule: { name: string;
  at: Date } | undefined; signal: AbortSignal; header: (name: string) => string | undefined;
  step: <Value>(name: string, run: () => Value | Promise<Value>) => Promise<Value>;
  sleep: (name: string, delayMs: number) => Promise<void>;
  children: <Input, Result>(name: string, queue: ChildTarget<Input, Result>,
  items: readonly NoInfer<Input>[], options?: ChildOptions<NoInfer<Input>>) => Promise<Result[]>;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  progress: (value: unknown) => Promise<void>; log: (line: string) => Promise<void> }>;
export type StepOptions = Named<now.StepOptions, { attempts?: number; backoff?: JobBackoff;
  timeoutMs?: number }>;
export type StepContext = Named<now.StepContext, { attempt: number; signal: AbortSignal }>;
export type HandlerJob<Data = unknown> = Named<now.HandlerJob<Data>, Job<Data> & {
  isLastAttempt: boolean; step: (<Value>(name: string,
  run: () => Value | Promise<Value>) => Promise<Value>) & (<Value>(name: string,
  run: (context: StepContext) => Value | Promise<Value>, options: StepOptions) => Promise<Value>);
  waitFor: <Value = unknown>(name: string, options: {
  timeoutMs: number }) => Promise<Value | undefined>;
  idempotencyKey: (name: string) => Promise<string> }>;
export type ErrorClass = Named<now.ErrorClass, new (...args: never[]) => Error>;
export type BatchJob<Data = unknown> = Named<now.BatchJob<Data>, Omit<Job<Data>,
  "step" | "sleep" | "children" | "retryAfter">>;
export type BatchHandler<Data, Result> = Named<now.BatchHandler<Data, Result>,
  (jobs: BatchJob<Data>[]) => void | (readonly (Result | Error)[]) | (Promise<void |
  (readonly (Result | Error)[])>)>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, WorkOptions<Data> & {
  size?: number; lingerMs?: number; concurrency?: number }>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, Without<GroupWorkerOptions,
  "onError"> & { timeoutMs?: number; errors?: readonly ErrorClass[];
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void }>;
export type JobReport = Named<now.JobReport, { progress?: unknown;
  logs?: (readonly string[]) | undefined }>;
export type JobClaim<Result = unknown> = Named<now.JobClaim<Result>, { receipt: string;
  extend: (visibilityMs: number, options?: CallOptions) => Promise<number>;
  report: (report: JobReport, options?: CallOptions) => Promise<void>;
  complete: (result?: Result, options?: CallOptions) => Promise<void>;
  fail: (error: unknown, options?: FailOptions) => Promise<void> }>;
export type ClaimedJob<Data = unknown, Result = unknown> = Named<now.ClaimedJob<Data, Result>,
  JobClaim<Result> & Pick<Job<Data>, "id" | "key" | "name" | "attempts"> & {
  data: Data | undefined; headers: Readonly<Record<string, string>>; visibilityMs: number }>;
export type QueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Named<now.QueueHandle<Data, Result, Input>, { name: string;
  add: (data: Input, options?: JobOptions<JobName> & CallOptions) => Promise<AddedJob<Data,
  Result>>; addMany: (jobs: readonly ((JobOptions<JobName> & {
  data: Input }))[], options?: CallOptions) => Promise<AddedJob<Data, Result>[]>;
  request: (data: Input, options?: RequestOptions) => Promise<Result>;
  work: (handler: (job: HandlerJob<Data>) => Result | Promise<Result>,
  options?: WorkOptions<Data>) => GroupWorker;
  workBatch: (handler: BatchHandler<Data, Result>, options?: BatchOptions<Data>) => GroupWorker;
  claim: (options?: ClaimOptions) => Promise<ClaimedJob<Data, Result>[]>;
  claimed: (receipt: string) => JobClaim<Result>;
  events: (options?: Pick<CallOptions, "signal">) => Promise<QueueEvents>;
  job: (id: JobName) => JobHandle<Data, Result>;
  jobs: (state: JobState, options?: JobListOptions) => AsyncGenerator<JobInfo<Data, Result>>;
  drain: (options?: CallOptions & { delayed?: boolean }) => Promise<number>;
  counts: (options?: CallOptions) => Promise<JobCounts>;
  retryDead: (options?: CallOptions) => Promise<number>;
  schedule: (name: string, rule: ScheduleRule, data: Input,
  options?: JobFields<JobName> & CallOptions) => Promise<void>;
  runSchedule: (name: string, options?: CallOptions) => Promise<AddedJob<Data, Result>>;
  unschedule: (name: string, options?: CallOptions) => Promise<boolean>;
  schedules: (options?: CallOptions) => Promise<ScheduleInfo<Data>[]>;
  configure: (settings: Partial<QueueSettings>, options?: CallOptions) => Promise<QueueSettings>;
  settings: (options?: CallOptions) => Promise<QueueSettings>;
  pause: (options?: CallOptions) => Promise<void>;
  resume: (options?: CallOptions) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: ConnectOptions | CredentialConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: Readonly<Record<string,
    string | undefined>>) => Partial<Omit<ConnectOptions, "transport">> & {
    transport?: import("@felix/transport").QuicTransport };
  connectFromEnv: (overrides?: Partial<ConnectOptions>) => Promise<FelixClient>;
}>;
