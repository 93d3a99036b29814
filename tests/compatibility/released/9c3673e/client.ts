// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, CommitResult, HeadersLike, StateOptions, StateValue,
  TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CallOptions, ClientMetrics,
  ConnectionInfo, FelixLogger, FlowLimits, GroupOptions, GroupWorker, OverflowPolicy, PoolOptions,
  ProducerOptions, PublishResult, ReconnectPolicy, ShardOwner, ShardPositions, StartPosition,
  StreamGroupOptions, StreamRouting, TlsOptions, Verdict, WorkerRetry } from "../a769997/client.ts";
import type { BatchHandler, BatchJob, ClaimOptions, ClientHooks, ClientStatus, CounterHandle,
  FeatureName, GroupHandle, Inspector, JobBackoff, JobCounts, JobListOptions, JobName, JobState,
  KafkaGroupList, KafkaGroupsOptions, QueueEvent, QueueEvents, QueueRetention, QueueSettings,
  QueueSummary, QuicTransport, ScheduleRule, SchemaInput, StreamGroupShard,
  Transport } from "../8a08cea/client.ts";
import type { Batcher, ChildTarget, ClaimedJob, CommitOptions, ConnectOptions, ControlPlaneAccess,
  CredentialConnectOptions, ErrorClass, IdempotentProducer, JobCall, JobClaim, JobInfo,
  KeyedRecord, LockingCacheHandle, PublishManyOptions, PublishOptions, RecordLike, RequestOptions,
  ShardedSubscription, StepContext, StepFailure, StoredCall, StreamCheckpoint, Subscription,
  TokenProvider, TrimOptions } from "../f3f60c3/client.ts";
import type { JobCodec, JobSchema } from "../baf0b31/client.ts";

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
export type HandleOptions = Named<now.HandleOptions, { create?: boolean | { shards: number };
  namespace?: string }>;
export type AcceptsHandleOptions = Kept<HandleOptions, now.HandleOptions>;
export type NamespaceView = Named<now.NamespaceView, { cache: (name: string, options?: {
  create?: boolean | { shards: number } }) => LockingCacheHandle;
  counters: (cache: string, options?: { create?: boolean | { shards: number } }) => CounterHandle;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle;
  kafkaGroups: (options?: KafkaGroupsOptions) => Promise<KafkaGroupList>; name: string;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string, options: {
  codec?: JobCodec; create?: (QueueRetention & { shards?: number }) | boolean; group?: string;
  schema?: JobSchema<Data> } & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string, options?: { codec?: JobCodec;
  create?: (QueueRetention & { shards?: number }) | boolean; group?: string;
  schema?: JobSchema<Data> }) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions) => Promise<Array<QueueSummary>>;
  stream: (name: string, options?: { create?: boolean | { shards: number } }) => StreamHandle }>;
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
export type ReadOptions = Named<now.ReadOptions, { end?: bigint; from?: bigint;
  last?: number | undefined; logId?: string | undefined; maxBytes?: number; maxRecords?: number;
  shard?: number; signal?: AbortSignal; subjects?: ReadonlyArray<string> | undefined;
  timeoutMs?: number }>;
export type AcceptsReadOptions = Kept<ReadOptions, now.ReadOptions>;
export type StoredRecord = Named<now.StoredRecord, { header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; producerTime?: Date | undefined; publisher?: string;
  recordKey: Uint8Array<ArrayBufferLike> | undefined; shard?: number; subject?: string | undefined;
  text: () => string; time?: Date | undefined }>;
export type AcceptsStoredRecord = Kept<StoredRecord, now.StoredRecord>;
export type StreamPage = Named<now.StreamPage, { checkpoint?: StreamCheckpoint; isEnd?: boolean;
  logId?: string; next: bigint; records: ReadonlyArray<StoredRecord>; shard?: number }>;
export type AcceptsStreamPage = Kept<StreamPage, now.StreamPage>;
export type SubscribeOptions = Named<now.SubscribeOptions, { buffer?: { maxBytes?: number;
  maxEvents?: number; overflow?: OverflowPolicy }; end?: bigint; follow?: boolean;
  last?: number | undefined; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number; resumeDeadlineMs?: number;
  shard?: number; signal?: AbortSignal; start?: StartPosition;
  subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsSubscribeOptions = Kept<SubscribeOptions, now.SubscribeOptions>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, { buffer?: {
  maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy }; follow?: boolean;
  last?: number | undefined; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number;
  resume?: ShardPositions | StreamCheckpoint; resumeDeadlineMs?: number;
  shards?: "all" | ReadonlyArray<number>; signal?: AbortSignal; start?: StartPosition;
  subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsShardedSubscribeOptions = Kept<ShardedSubscribeOptions,
  now.ShardedSubscribeOptions>;
export type CreateTokenOptions = Named<now.CreateTokenOptions, { allow: ReadonlyArray<string>;
  names?: undefined | { [key: string]: string }; namespace?: string; signal?: AbortSignal;
  subject: string; timeoutMs?: number; ttlMs?: number }>;
export type AcceptsCreateTokenOptions = Kept<CreateTokenOptions, now.CreateTokenOptions>;
export type QueueOptions<Data = unknown> = Named<now.QueueOptions<Data>, { codec?: JobCodec;
  create?: (QueueRetention & { shards?: number }) | boolean; group?: string; namespace?: string;
  schema?: JobSchema<Data> }>;
export type AcceptsQueueOptions<Data = unknown> = Kept<QueueOptions<Data>, now.QueueOptions<Data>>;
export type JobFields<Name extends JobName = string> = Named<now.JobFields<Name>, {
  attemptTimeoutMs?: number | undefined; attempts?: number | undefined;
  backoff?: JobBackoff | undefined; expiresInMs?: number | undefined;
  headers?: HeadersLike | undefined; key?: Name | undefined; name?: string | undefined;
  priority?: number | undefined }>;
export type AcceptsJobFields<Name extends JobName = string> = Kept<JobFields<Name>,
  now.JobFields<Name>>;
export type ChildOptions<Input> = Grown<now.ChildOptions<Input>, ((item: Input,
  index: number) => JobFields<JobName>) | JobFields<JobName>>;
export type AcceptsChildOptions<Input> = Kept<ChildOptions<Input>, now.ChildOptions<Input>>;
export type AcceptsStepFailure = Kept<StepFailure, now.StepFailure>;
export type AcceptsStoredCall = Kept<StoredCall, now.StoredCall>;
export type AcceptsJobCall = Kept<JobCall, now.JobCall>;
export type AcceptsQueueEvent = Kept<QueueEvent, now.QueueEvent>;
export type AcceptsQueueEvents = Kept<QueueEvents, now.QueueEvents>;
export type JobOptions<Name extends JobName = string> = Named<now.JobOptions<Name>, {
  at?: Date | number | undefined; attemptTimeoutMs?: number | undefined;
  attempts?: number | undefined; backoff?: JobBackoff | undefined; dedupeMs?: number | undefined;
  delayMs?: number | undefined; expiresInMs?: number | undefined;
  headers?: HeadersLike | undefined; id?: Name | undefined; idempotencyKey?: string | undefined;
  key?: Name | undefined; name?: string | undefined; priority?: number | undefined;
  replace?: boolean | undefined }>;
export type AcceptsJobOptions<Name extends JobName = string> = Kept<JobOptions<Name>,
  now.JobOptions<Name>>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>;
  follow: (options?: { signal?: AbortSignal }) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; id: string;
  info: (options?: CallOptions & { steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  promote: (options?: CallOptions) => Promise<boolean>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions & { rerun?: ReadonlyArray<string> }) => Promise<boolean>;
  send: (name: string, value: unknown,
  options?: CallOptions) => Promise<"duplicate" | "late" | "stored"> }>;
export type AcceptsJobHandle<Data = unknown, Result = unknown> = Kept<JobHandle<Data, Result>,
  now.JobHandle<Data, Result>>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>, {
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>; duplicate: boolean;
  follow: (options?: { signal?: AbortSignal }) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; id: string;
  info: (options?: CallOptions & { steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  promote: (options?: CallOptions) => Promise<boolean>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions & { rerun?: ReadonlyArray<string> }) => Promise<boolean>;
  send: (name: string, value: unknown,
  options?: CallOptions) => Promise<"duplicate" | "late" | "stored"> }>;
export type AcceptsAddedJob<Data = unknown, Result = unknown> = Kept<AddedJob<Data, Result>,
  now.AddedJob<Data, Result>>;
export type Job<Data = unknown> = Named<now.Job<Data>, { attempts: number;
  children: <Input, Result>(name: string, queue: ChildTarget<Input, Result> | QueueHandle<unknown,
  Result, Input>, items: ReadonlyArray<Input>,
  options?: ChildOptions<Input>) => Promise<Array<Result>>; data: Data;
  header: (name: string) => string | undefined; id: string; key: string | undefined;
  log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: <Value>(name: string, run: () => Promise<Value> | Value) => Promise<Value> }>;
export type AcceptsJob<Data = unknown> = Kept<Job<Data>, now.Job<Data>>;
export type StepOptions = Named<now.StepOptions, { attempts?: number; backoff?: JobBackoff;
  retryIf?: (error: unknown) => boolean; timeoutMs?: number }>;
export type AcceptsStepOptions = Kept<StepOptions, now.StepOptions>;
export type AcceptsStepContext = Kept<StepContext, now.StepContext>;
export type HandlerJob<Data = unknown> = Named<now.HandlerJob<Data>, { attempts: number;
  children: <Input, Result>(name: string, queue: ChildTarget<Input, Result> | QueueHandle<unknown,
  Result, Input>, items: ReadonlyArray<Input>,
  options?: ChildOptions<Input>) => Promise<Array<Result>>; data: Data;
  header: (name: string) => string | undefined; id: string;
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
export type WorkflowJob<Data = unknown> = Named<now.WorkflowJob<Data>, { attempts: number;
  children: <Input, Result>(name: string, queue: ChildTarget<Input, Result> | QueueHandle<unknown,
  Result, Input>, items: ReadonlyArray<Input>,
  options?: ChildOptions<Input>) => Promise<Array<Result>>; data: Data;
  header: (name: string) => string | undefined; id: string;
  idempotencyKey: (name: string) => Promise<string>; isLastAttempt: boolean;
  key: string | undefined; log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  restart: (data: Data, options?: { delayMs?: number;
  keep?: ReadonlyArray<string> }) => Promise<never>;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: (<Value>(name: string, run: () => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string, run: (context: StepContext) => Promise<Value> | Value,
  options: StepOptions) => Promise<Value>);
  waitFor: (<Value = unknown>(name: string, options: {
  timeoutMs?: number | undefined }) =>
  Promise<Value | undefined>) & (<Value = unknown>(name: string) => Promise<Value>) }>;
export type AcceptsWorkflowJob<Data = unknown> = Kept<WorkflowJob<Data>, now.WorkflowJob<Data>>;
export type AcceptsBatchJob<Data = unknown> = Kept<BatchJob<Data>, now.BatchJob<Data>>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean; lingerMs?: number;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; size?: number; steps?: StepOptions;
  timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsBatchOptions<Data = unknown> = Kept<BatchOptions<Data>, now.BatchOptions<Data>>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; steps?: StepOptions; timeoutMs?: number;
  visibilityMs?: number; waitMs?: number }>;
export type AcceptsWorkOptions<Data = unknown> = Kept<WorkOptions<Data>, now.WorkOptions<Data>>;
export type AcceptsJobClaim<Result = unknown> = Kept<JobClaim<Result>, now.JobClaim<Result>>;
export type AcceptsClaimedJob<Data = unknown, Result = unknown> = Kept<ClaimedJob<Data, Result>,
  now.ClaimedJob<Data, Result>>;
export type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, {
  count?: number | undefined; cron?: string | undefined; data?: Data;
  endAt?: Date | number | undefined; everyMs?: number | undefined; expiresInMs?: number;
  fired?: number; missed?: "all" | "none" | "one" | undefined; name: string; nextAt: Date | null;
  overlap?: "allow" | "skip" | undefined; startAt?: Date | number | undefined;
  timeZone?: string | undefined }>;
export type AcceptsScheduleInfo<Data = unknown> = Kept<ScheduleInfo<Data>, now.ScheduleInfo<Data>>;
export type AcceptsQueueSettings = Kept<QueueSettings, now.QueueSettings>;
export type AcceptsJobCounts = Kept<JobCounts, now.JobCounts>;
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
  work: (handler: (job: WorkflowJob<Data>) => Promise<Result> | Result,
  options?: WorkOptions<Data>) => GroupWorker;
  workBatch: (handler: BatchHandler<Data, Result>, options?: BatchOptions<Data>) => GroupWorker }>;
export type AcceptsQueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Kept<QueueHandle<Data, Result, Input>, now.QueueHandle<Data, Result, Input>>;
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
    streamBytes?: number } } & { transport?: import("@felix/transport").RenewableTransport &
    QuicTransport };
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
