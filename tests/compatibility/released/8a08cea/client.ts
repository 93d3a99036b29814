// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AckDurability, Batcher, CacheEntry, CacheWatch, CommitOptions, CommitResult,
  DeadLetter, HeadersLike, IdempotentProducer, InspectOptions, InspectSubscriptionsOptions,
  InspectedSubscription, KeyedRecord, ReadOptions, RecordFields, RecordLike, ShardChoice,
  StateOptions, StateValue, SubscribeOptions, TrimOptions, TrimResult,
  WritableRecord } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CacheMirror, CachePutOptions,
  CacheWriteOptions, CallOptions, ClientMetrics, ConnectionInfo, FelixLogger, FlowLimits,
  GroupDescription, GroupOptions, GroupPosition, GroupShard, GroupWorker, HandlerContext, Offset,
  PollOptions, PoolOptions, ProducerOptions, PublishResult, ReconnectPolicy, RecordReference,
  ShardOwner, StartPosition, StreamCheckpoint, StreamGroupOptions, StreamRouting,
  SubscriptionStats, TlsOptions, Verdict, WorkerRetry } from "../a769997/client.ts";
import type { ClaimControl, CommonOptions, Connection, CredentialsSource, HandleOptions,
  IncomingConnection, JobCodec, JobSchema, KeyPage, KeysOptions, ShardedSubscribeOptions,
  WatchOptions } from "../baf0b31/client.ts";

export type FelixClient = Named<now.FelixClient, AsyncDisposable & { tenant: string;
  closed: boolean; status: ClientStatus; inspect: Inspector;
  namespace: (name: string) => NamespaceView;
  stream: (name: string, options?: HandleOptions) => StreamHandle;
  cache: (name: string, options?: HandleOptions) => CacheHandle;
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
  cache: (name: string, options?: Omit<HandleOptions, "namespace">) => CacheHandle;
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
  putIf: (key: string, value: BytesLike, condition: bigint | "absent", options?: CallOptions & {
  ttlMs?: number }) => Promise<bigint | null>;
  deleteIf: (key: string, version: bigint, options?: CallOptions) => Promise<boolean>;
  getOrSet: (key: string, load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Uint8Array>;
  getMany: (keys: readonly string[], options?: CallOptions) => Promise<Map<string, Uint8Array>>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  shards: (options?: CallOptions) => Promise<number> }>;
export type CacheLoadOptions = Named<now.CacheLoadOptions, CallOptions & { ttlMs?: number;
  lockMs?: number }>;
export type CounterAddOptions = Named<now.CounterAddOptions, CallOptions & { ttlMs?: number }>;
export type CounterHandle = Named<now.CounterHandle, { namespace: string; cache: string;
  add: (key: string, delta: bigint | number, options?: CounterAddOptions) => Promise<bigint>;
  addWithExpiry: (key: string, delta: bigint | number,
  options?: CounterAddOptions) => Promise<CounterWithExpiry>;
  delete: (key: string, options?: CallOptions) => Promise<bigint | null>;
  get: (key: string, options?: CallOptions) => Promise<bigint | null> }>;
export type CounterWithExpiry = Named<now.CounterWithExpiry, { value: bigint;
  remainingMs: number | null }>;
export type Claim = Named<now.Claim, ClaimControl & AsyncDisposable & { shard: number;
  offset: Offset; attempts: number; payload: Uint8Array; producerTime?: Date | undefined;
  isNull?: boolean | undefined; recordKey: Uint8Array | undefined;
  headers: readonly (readonly [string, Uint8Array])[]; publisher?: string; time?: Date | undefined;
  skippedBefore: bigint; deadline: Date; settled: boolean;
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
export type GroupHandle = Named<now.GroupHandle, { stream: string; name: string;
  poll: (options?: PollOptions) => Promise<Claim[]>;
  ackAll: (claims: readonly Pick<Claim, "ack">[], options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  deadLetters: (options?: CallOptions) => Promise<RecordReference[]>;
  readDeadLetters: (options?: CallOptions) => AsyncIterable<DeadLetter>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>;
  redrive: (record: RecordReference, options?: CallOptions) => Promise<void>;
  seek: (to: StartPosition | Readonly<Record<number, StartPosition>>, options?: CallOptions & {
  ifNew?: boolean }) => Promise<GroupPosition[]>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  delete: (options?: CallOptions) => Promise<boolean>;
  consume: (handler: ClaimHandler, options?: GroupWorkerOptions) => GroupWorker }>;
export type KafkaGroup = Named<now.KafkaGroup, { name: string; state: string; members: number;
  lag: bigint | null; partitions: readonly KafkaGroupPartition[] }>;
export type KafkaGroupList = Named<now.KafkaGroupList, { groups: readonly KafkaGroup[];
  isComplete: boolean }>;
export type KafkaGroupPartition = Named<now.KafkaGroupPartition, { topic: string;
  partition: number; committed: bigint; end: bigint | null; lag: bigint | null }>;
export type KafkaGroupsOptions = Named<now.KafkaGroupsOptions, CallOptions & {
  topic?: string | undefined }>;
export type StreamGroupShard = Named<now.StreamGroupShard, GroupShard & { group: string;
  oldestClaimMs: number; highestAttempts: number; waiting: number; unread?: true }>;
export type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => void | Verdict | (Promise<void | Verdict>)>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  prefetch?: number; waitMs?: number; visibilityMs?: number; heartbeat?: boolean;
  retry?: WorkerRetry; onError?: (error: unknown, claim: Claim) => Verdict | void;
  signal?: AbortSignal; drainMs?: number }>;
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
  token: string | TokenProvider; caCerts?: readonly string[] }>;
export type CredentialConnectOptions = Named<now.CredentialConnectOptions,
  Partial<Omit<ConnectOptions, "token">> & { credentials: CredentialsSource }>;
export type PublishOptions = Named<now.PublishOptions, CallOptions & ShardChoice & RecordFields & {
  ack?: AckMode; delivery?: "report" | "atLeastOnce"; spread?: boolean; retrySafe?: boolean;
  expectedOffset?: Offset; delayMs?: number }>;
export type PublishManyOptions = Named<now.PublishManyOptions, Omit<PublishOptions,
  "key" | "shard" | "expectedOffset">>;
export type StoredRecord = Named<now.StoredRecord, { offset: Offset; payload: Uint8Array;
  time?: Date | undefined; producerTime?: Date | undefined; isNull?: boolean | undefined;
  publisher?: string; recordKey: Uint8Array | undefined;
  headers: readonly (readonly [string, Uint8Array])[];
  header: (name: string) => string | undefined; text: () => string; json: <T = unknown>() => T }>;
export type StreamPage = Named<now.StreamPage, { records: readonly StoredRecord[]; next: Offset }>;
export type Subscription = Named<now.Subscription, AsyncIterable<FelixEvent> & AsyncDisposable & {
  stream: string; shard: number; startOffset: Offset | null; liveOffset: Offset | null;
  caughtUp: Promise<void>; position: Offset | null; stats: SubscriptionStats; closed: boolean;
  next: (options?: CallOptions) => Promise<FelixEvent | null>;
  readBatch: (max: number, options?: CallOptions) => Promise<FelixEvent[]>;
  readable: () => ReadableStream<FelixEvent>; close: () => Promise<void> }>;
export type FelixEvent = Named<now.FelixEvent, { tenant: string; namespace: string; stream: string;
  shard: number; payload: Uint8Array; offset: Offset | null; skippedBefore: bigint;
  droppedBefore: bigint; publisher?: string; time?: Date | undefined;
  producerTime?: Date | undefined; isNull?: boolean | undefined; recordKey: Uint8Array | undefined;
  headers: readonly (readonly [string, Uint8Array])[];
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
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
export type FeatureName = Grown<now.FeatureName,
  "ackDurability" | "ackOffset" | "ackOnCommit" | "atomicCommit" | "binaryIdempotent" |
  "cacheConditional" | "cacheDelete" | "cacheShards" | "cacheWatch" | "cacheWatchRetained" |
  "consumerGroup" | "counters" | "errorCodes" | "eventOffsets" | "eventSkipped" | "explicitShard" |
  "groupAdmin" | "groupClaimControl" | "groupConsumer" | "groupDeadLetters" | "groupSkipped" |
  "headTrim" | "idempotentProducer" | "inspect" | "jsonHeaders" | "publishConditional" |
  "publishers" | "publishPipeline" | "publishWidth" | "recordHeaders" | "recordTimes" |
  "redirect" | "sequenceReused" | "shardMoved" | "shardOwners" | "streamDeleted" |
  "streamPublishWindow" | "streamRead" | "streamShards" | "subscribeEnd" | "subscribeQueue" |
  "subscriptionLagged" | "topology" | "unsupported">;
export type ClientHooks = Named<now.ClientHooks, { onStatus?: (status: ClientStatus) => void;
  onConnect?: (info: { broker: string; role: string; features: readonly string[];
  ms: number }) => void; onDisconnect?: (info: { broker: string; role: string; code?: number;
  reason?: string; error?: now.FelixError }) => void; onRedirect?: (info: { operation: string;
  resource: string; from: string; to: string; generation: bigint }) => void;
  onRetry?: (info: { operation: string; resource?: string; attempt: number; delayMs: number;
  error: now.FelixError }) => void; onForwarded?: (info: { resource: string; shard: number;
  owner: string }) => void; onDrop?: (info: { resource: string; shard: number; dropped: bigint;
  from: Offset; to: Offset }) => void; onGapPossible?: (info: { resource: string;
  shard: number }) => void; onUnackedLoss?: (info: { broker: string; frames: number;
  bytes: number }) => void; onShardMoved?: (info: { resource: string; shard: number;
  addr: string | null; generation: bigint }) => void;
  onTokenRefresh?: (info: { expiresAt: Date | null; error?: Error }) => void }>;
export type ClientStatus = Named<now.ClientStatus, {
  state: "connected" | "disconnected" | "closed"; error: now.FelixError | null }>;
export type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void;
  currentCa?: () => string | undefined }>;
export type CreateTokenOptions = Named<now.CreateTokenOptions, CallOptions & { subject: string;
  allow: readonly string[]; ttlMs?: number }>;
export type HttpConnection = Named<now.HttpConnection, { socket: unknown; received: Uint8Array;
  isProxy: boolean; clientOf: (forwardedFor: string | undefined) => string;
  admitsOrigin: (origin: string) => boolean;
  upgrade: (startLine: string, fields: ReadonlyMap<string, string>, rest: Uint8Array) => void }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate?: (cert: string, key: string, clientCa?: string) => void;
  stopAccepting: () => void; close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string;
  port: number; cert: string; key: string; clientCa?: string; cipherSuites?: readonly string[];
  webSocket?: { origins: readonly string[]; plaintext?: boolean;
  trustedProxies?: readonly string[]; onRefusedOrigin?: (origin: string) => void };
  http?: { prefix: string; serve: (connection: HttpConnection) => void } }>;
export type QuicTransport = Named<now.QuicTransport, Transport & { name: "native" | "quiche" }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche" | "tcp" | "websocket";
  canReset: boolean; canVerifyClients: boolean; canCheckCipherSuites?: boolean;
  listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type InspectBrokerOptions = Named<now.InspectBrokerOptions, Without<InspectOptions,
  "tenant" | "namespace"> & { connections?: boolean }>;
export type InspectedBroker = Named<now.InspectedBroker, { nodeId: string; uptimeMs: number;
  published: number; delivered: number; acknowledged: number; cacheRequests: number;
  fullWrites: number; failedLogs: number; damagedLogs: number; disk: { bytes: number;
  freeBytes: number } | null; certificate: { listener: string; expiresAt: Date } | null;
  version?: string; memoryBytes?: number; connectionCount?: number;
  connections?: readonly InspectedConnection[] }>;
export type InspectedConnection = Named<now.InspectedConnection, { address: string; tenant: string;
  principal: string; ageMs: number; subscriptions: number; groups: readonly { namespace: string;
  stream: string; group: string; idleMs: number }[] }>;
export type InspectedReplica = Named<now.InspectedReplica, { nodeId: string; role: string;
  state: string; lag: bigint | null; halted: string | null }>;
export type InspectedShard = Named<now.InspectedShard, { nodeId: string; shards: number;
  role: string; phase: string; serving: boolean; reason: string | null; detail: string | null;
  leader: string | null; generation: bigint | null; tail: bigint | null; committed: bigint | null;
  copies: readonly InspectedReplica[]; oldest?: bigint; storedBytes?: number }>;
export type Inspector = Named<now.Inspector, {
  broker: (options?: InspectBrokerOptions) => Promise<InspectedBroker>;
  shard: (kind: "stream" | "cache", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) => Promise<InspectedSubscription[]> }>;
export type InspectedCopy = Named<now.InspectedCopy, object>;
export type JobState = Grown<now.JobState,
  "delayed" | "waiting" | "active" | "retrying" | "parked" | "completed" | "dead" | "cancelled" |
  "expired">;
export type SchemaInput<Input> = Named<now.SchemaInput<Input>, { "~standard": { types?: {
  input: Input } | undefined } }>;
export type JobName = Grown<now.JobName, string | number | bigint>;
export type QueueRetention = Named<now.QueueRetention, { retentionMs?: number | null;
  deadRetentionMs?: number | null }>;
export type QueueOptions<Data = unknown> = Named<now.QueueOptions<Data>, { namespace?: string;
  create?: boolean | QueueRetention; group?: string; schema?: JobSchema<Data>; codec?: JobCodec }>;
export type JobBackoff = Named<now.JobBackoff, { baseMs: number; maxMs?: number }>;
export type JobFields<Name extends JobName = string> = Named<now.JobFields<Name>, {
  key?: Name | undefined; priority?: number | undefined; attempts?: number | undefined;
  headers?: HeadersLike | undefined; name?: string | undefined;
  attemptTimeoutMs?: number | undefined; backoff?: JobBackoff | undefined }>;
export type ChildOptions<Input> = Grown<now.ChildOptions<Input>,
  JobFields<JobName> | (((item: Input, index: number) => JobFields<JobName>))>;
export type JobLogLine = Named<now.JobLogLine, { at: Date; attempt: number; text: string }>;
export type JobStep = Named<now.JobStep, { name: string; at: Date } & (({ kind: "step";
  result?: unknown } | { kind: "sleep"; until: Date } | { kind: "children"; namespace: string;
  queue: string; group: string; count: number; idPrefix: string; done: boolean }))>;
export type QueueEvent = Grown<now.QueueEvent, { type: "gap" } | {
  type: Exclude<JobState, "expired"> | "progress"; id: string; at: Date }>;
export type QueueEvents = Named<now.QueueEvents, AsyncIterable<QueueEvent> & Disposable & {
  close: () => void }>;
export type JobListOptions = Named<now.JobListOptions, CallOptions & { newestFirst?: boolean;
  previewBytes?: number }>;
export type JobOptions<Name extends JobName = string> = Named<now.JobOptions<Name>,
  JobFields<Name> & { id?: Name | undefined; dedupeMs?: number | undefined;
  delayMs?: number | undefined; at?: Date | number | undefined; replace?: boolean | undefined }>;
export type JobFailure = Named<now.JobFailure, { attempt: number; at: Date; message: string;
  stack: string }>;
export type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, {
  id: string; ref?: string; formerId?: string; state: JobState; data?: Data; preview?: string;
  key?: string; name?: string; parent?: Readonly<Record<"namespace" | "queue" | "group" | "id",
  string>>; progress?: unknown; logs?: readonly JobLogLine[]; steps?: readonly JobStep[];
  priority: number; attempts: number; dueAt?: Date; result?: Result; resultError?: string;
  error?: string; errors?: readonly JobFailure[]; addedAt?: Date; startedAt?: Date;
  finishedAt?: Date }>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  id: string; info: (options?: CallOptions & {
  steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  follow: (options?: Pick<CallOptions, "signal">) => AsyncGenerator<JobInfo<Data, Result>>;
  result: (options?: CallOptions) => Promise<Result>;
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>;
  promote: (options?: CallOptions) => Promise<boolean>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>,
  JobHandle<Data, Result> & { duplicate: boolean }>;
export type Job<Data = unknown> = Named<now.Job<Data>, { id: string; ref: string; data: Data;
  key: string | undefined; name: string | undefined; attempts: number; schedule: { name: string;
  at: Date } | undefined; signal: AbortSignal; header: (name: string) => string | undefined;
  step: <Value>(name: string, run: () => Value | Promise<Value>) => Promise<Value>;
  sleep: (name: string, delayMs: number) => Promise<void>;
  children: <Input, Result>(name: string, queue: Pick<QueueHandle<unknown, Result, Input>, "add">,
  items: readonly NoInfer<Input>[], options?: ChildOptions<NoInfer<Input>>) => Promise<Result[]>;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  progress: (value: unknown) => Promise<void>; log: (line: string) => Promise<void> }>;
export type BatchJob<Data = unknown> = Named<now.BatchJob<Data>, Omit<Job<Data>,
  "step" | "sleep" | "children" | "retryAfter">>;
export type BatchHandler<Data, Result> = Named<now.BatchHandler<Data, Result>,
  (jobs: BatchJob<Data>[]) => void | (readonly (Result | Error)[]) | (Promise<void |
  (readonly (Result | Error)[])>)>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, WorkOptions<Data> & {
  size?: number; lingerMs?: number; concurrency?: number }>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, Without<GroupWorkerOptions,
  "onError"> & { timeoutMs?: number;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void }>;
export type ClaimOptions = Named<now.ClaimOptions, CallOptions & { max?: number; waitMs?: number;
  visibilityMs?: number }>;
export type FailOptions = Named<now.FailOptions, CallOptions & { retry?: boolean;
  delayMs?: number }>;
export type JobClaim<Result = unknown> = Named<now.JobClaim<Result>, { receipt: string;
  extend: (visibilityMs: number, options?: CallOptions) => Promise<number>;
  complete: (result?: Result, options?: CallOptions) => Promise<void>;
  fail: (error: unknown, options?: FailOptions) => Promise<void> }>;
export type ClaimedJob<Data = unknown, Result = unknown> = Named<now.ClaimedJob<Data, Result>,
  JobClaim<Result> & Pick<Job<Data>, "id" | "key" | "name" | "attempts"> & {
  data: Data | undefined; headers: Readonly<Record<string, string>>; visibilityMs: number }>;
export type ScheduleRule = Named<now.ScheduleRule, { cron?: string | undefined;
  timeZone?: string | undefined; everyMs?: number | undefined;
  missed?: "one" | "none" | "all" | undefined; startAt?: Date | number | undefined;
  endAt?: Date | number | undefined; count?: number | undefined;
  overlap?: "allow" | "skip" | undefined }>;
export type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, ScheduleRule & {
  name: string; data?: Data; fired?: number; nextAt: Date | null }>;
export type QueueSettings = Named<now.QueueSettings, QueueRetention & { concurrency: number | null;
  keyConcurrency: number | null; rate: { max: number; perMs: number } | null;
  keyRate?: { max: number; perMs: number } | null; backoff?: JobBackoff | null;
  attempts: number | null; resultTtlMs: number | null; claims: "leader" | "durable"; keep: boolean;
  paused: boolean }>;
export type JobCounts = Named<now.JobCounts,
  (Record<"delayed" | "waiting" | "active" | "retrying" | "dead", number>) & { parked?: number }>;
export type QueueSummary = Named<now.QueueSummary, { name: string; group: string;
  counts: JobCounts }>;
export type QueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Named<now.QueueHandle<Data, Result, Input>, { name: string;
  add: (data: Input, options?: JobOptions<JobName> & CallOptions) => Promise<AddedJob<Data,
  Result>>; addMany: (jobs: readonly ((JobOptions<JobName> & {
  data: Input }))[], options?: CallOptions) => Promise<AddedJob<Data, Result>[]>;
  work: (handler: (job: Job<Data>) => Result | Promise<Result>,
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
