// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, Batcher, CacheEntry, CacheWatch, CommitOptions, CommitResult,
  DeadLetter, FeatureName, HeadersLike, IdempotentProducer, InspectOptions,
  InspectSubscriptionsOptions, InspectedShard, InspectedSubscription, KeyedRecord, ReadOptions,
  RecordLike, ShardedSubscription, StateOptions, StateValue, StreamGroupShard, StreamPage,
  SubscribeOptions, Subscription, TrimOptions, TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, ByteStream, BytesLike, CacheMirror,
  CachePutOptions, CacheWriteOptions, CallOptions, ClientHooks, ClientMetrics, CloseInfo,
  ConnectionInfo, CounterHandle, FelixLogger, FlowLimits, GroupDescription, GroupOptions,
  GroupPosition, GroupWorker, HandlerContext, OverflowPolicy, PollOptions, PoolOptions,
  ProducerOptions, PublishResult, ReceiveStream, ReconnectPolicy, RecordReference, SendStream,
  ShardOwner, ShardedSubscribeOptions, StartPosition, StreamGroupOptions, StreamRouting,
  TlsOptions, TokenProvider, Verdict, WorkerRetry } from "../a769997/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: HandleOptions) => CacheHandle;
  close: (options?: { drainMs?: number }) => Promise<void>; closed: boolean;
  connections: () => ReadonlyArray<ConnectionInfo>;
  counters: (cache: string, options?: HandleOptions) => CounterHandle;
  endpoints: () => ReadonlyArray<string>; flush: (options?: CallOptions) => Promise<void>;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  inspect: Inspector; metrics: () => ClientMetrics; namespace: (name: string) => NamespaceView;
  queue: <Data = unknown, Result = unknown>(name: string,
  options?: QueueOptions<Data>) => QueueHandle<Data, Result>;
  refreshTopology: (options?: CallOptions) => Promise<ReadonlyArray<BrokerInfo>>;
  shardOwners: (kind: "cache" | "stream", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<ReadonlyArray<ShardOwner>>;
  stream: (name: string, options?: HandleOptions) => StreamHandle;
  supports: (feature: FeatureName) => boolean; tenant: string }>;
export type HandleOptions = Named<now.HandleOptions, { create?: boolean; namespace?: string }>;
export type AcceptsHandleOptions = Kept<HandleOptions, now.HandleOptions>;
export type NamespaceView = Named<now.NamespaceView, { cache: (name: string, options?: {
  create?: boolean }) => CacheHandle;
  counters: (cache: string, options?: { create?: boolean }) => CounterHandle;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle;
  name: string; queue: <Data = unknown, Result = unknown>(name: string, options?: {
  codec?: JobCodec; create?: boolean; group?: string;
  schema?: JobSchema<Data> }) => QueueHandle<Data, Result>;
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
export type CacheHandle = Named<now.CacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) =>
  Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: bigint, options?: CallOptions) => Promise<boolean>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Uint8Array<ArrayBufferLike> | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; getText: (key: string,
  options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: CallOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  watch: (options: WatchOptions) => Promise<CacheWatch> }>;
export type KeyPage = Named<now.KeyPage, { keys: Array<string>; next: string | undefined }>;
export type KeysOptions = Named<now.KeysOptions, { after?: string | undefined;
  limit?: number | undefined; prefix?: string | undefined; signal?: AbortSignal;
  timeoutMs?: number }>;
export type AcceptsKeysOptions = Kept<KeysOptions, now.KeysOptions>;
export type WatchOptions = Named<now.WatchOptions, {
  from?: ReadonlyMap<number, bigint> | bigint | { [key: number]: bigint }; key?: string;
  onLag?: "end" | "rewatch"; prefix?: string; resumeDeadlineMs?: number; retained?: boolean;
  shard?: "all" | number; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsWatchOptions = Kept<WatchOptions, now.WatchOptions>;
export type Claim = Named<now.Claim, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void>;
  attempts: number; deadLetter: (options?: CallOptions & {
  reason?: string | undefined }) => Promise<void>; deadline: Date;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  json: <T = unknown>() => T; nack: (options?: CallOptions & { delayMs?: number;
  reason?: string | undefined }) => Promise<void>; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string;
  recordKey: Uint8Array<ArrayBufferLike> | undefined; settled: boolean; shard: number;
  skippedBefore: bigint; text: () => string; time?: Date | undefined;
  traced: <T>(run: () => T) => T }>;
export type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions & {
  result?: BytesLike | undefined }) => Promise<void>;
  deadLetter: (options?: CallOptions & { reason?: string | undefined }) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  nack: (options?: CallOptions & { delayMs?: number;
  reason?: string | undefined }) => Promise<void> }>;
export type GroupHandle = Named<now.GroupHandle, { ackAll: (claims: ReadonlyArray<{
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void> }>,
  options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  consume: (handler: ClaimHandler, options?: GroupWorkerOptions) => GroupWorker;
  deadLetters: (options?: CallOptions) => Promise<Array<RecordReference>>;
  delete: (options?: CallOptions) => Promise<boolean>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>; name: string;
  poll: (options?: PollOptions) => Promise<Array<Claim>>;
  readDeadLetters: (options?: CallOptions) => AsyncIterable<DeadLetter, DeclaredAny, DeclaredAny>;
  redrive: (record: RecordReference, options?: CallOptions) => Promise<void>;
  seek: (to: StartPosition | { [key: number]: StartPosition }, options?: CallOptions & {
  ifNew?: boolean }) => Promise<Array<GroupPosition>>; stream: string }>;
export type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => Promise<Verdict | void> | Verdict | void>;
export type AcceptsClaimHandler = Kept<ClaimHandler, now.ClaimHandler>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, claim: Claim) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; visibilityMs?: number; waitMs?: number }>;
export type AcceptsGroupWorkerOptions = Kept<GroupWorkerOptions, now.GroupWorkerOptions>;
export type ConnectOptions = Named<now.ConnectOptions, { addresses: ReadonlyArray<string> | string;
  clientName?: string; controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number;
  discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
  limits?: FlowLimits; logger?: FelixLogger; maxFrameBytes?: number; namespace?: string;
  pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
  reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
  signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
  overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw" }; tenant: string; timeoutMs?: number; times?: boolean;
  tls?: TlsOptions; token: (() => Promise<string> | string) | TokenProvider | string;
  tracing?: boolean; transport?: "auto" | "quic" | "tcp" | "websocket" | Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; sendBytes?: number; streamBytes?: number } }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type ControlPlaneAccess = Named<now.ControlPlaneAccess, { caCerts?: ReadonlyArray<string>;
  token: TokenProvider | string; url: ReadonlyArray<string> | string }>;
export type AcceptsControlPlaneAccess = Kept<ControlPlaneAccess, now.ControlPlaneAccess>;
export type CredentialConnectOptions = Named<now.CredentialConnectOptions, {
  addresses?: ReadonlyArray<string> | string; clientName?: string;
  controlPlane?: ControlPlaneAccess; credentials: CredentialsSource; dialTimeoutMs?: number;
  discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
  limits?: FlowLimits; logger?: FelixLogger; maxFrameBytes?: number; namespace?: string;
  pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
  reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
  signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
  overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; times?: boolean;
  tls?: TlsOptions; tracing?: boolean;
  transport?: "auto" | "quic" | "tcp" | "websocket" | Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; sendBytes?: number; streamBytes?: number } }>;
export type AcceptsCredentialConnectOptions = Kept<CredentialConnectOptions,
  now.CredentialConnectOptions>;
export type Credentials = Named<now.Credentials, { brokers: ReadonlyArray<string>; ca?: string;
  controlPlanes: ReadonlyArray<string>; name: string; namespace?: string; secret: string;
  serverName?: string; tenant: string }>;
export type AcceptsCredentials = Kept<Credentials, now.Credentials>;
export type CredentialsSource = Grown<now.CredentialsSource, Credentials | URL | string>;
export type AcceptsCredentialsSource = Kept<CredentialsSource, now.CredentialsSource>;
export type PublishOptions = Named<now.PublishOptions, { ack?: AckMode; delayMs?: number;
  delivery?: "atLeastOnce" | "report"; expectedOffset?: bigint; headers?: HeadersLike | undefined;
  key?: BytesLike; recordKey?: BytesLike | undefined; retrySafe?: boolean; shard?: number;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsPublishOptions = Kept<PublishOptions, now.PublishOptions>;
export type PublishManyOptions = Named<now.PublishManyOptions, { ack?: AckMode; delayMs?: number;
  delivery?: "atLeastOnce" | "report"; headers?: HeadersLike | undefined;
  recordKey?: BytesLike | undefined; retrySafe?: boolean; signal?: AbortSignal;
  timeoutMs?: number }>;
export type AcceptsPublishManyOptions = Kept<PublishManyOptions, now.PublishManyOptions>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: ReadonlyArray<string>;
  connectionWindowBytes?: number; idleTimeoutMs?: number; keepAliveMs?: number;
  maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number; sendWindowBytes?: number;
  streamWindowBytes?: number }>;
export type Connection = Named<now.Connection, {
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void; closed: Promise<CloseInfo>;
  isTcp?: boolean; openBidirectional: () => Promise<ByteStream>;
  openUnidirectional: () => Promise<SendStream>;
  peerCertificate: Uint8Array<ArrayBufferLike> | null; remoteAddress: string }>;
export type AcceptsConnection = Kept<Connection, now.Connection>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, {
  alpn?: ReadonlyArray<string>; caCerts?: ReadonlyArray<string>;
  clientCertificate?: { cert: string; key: string }; connectionWindowBytes?: number;
  handshakeTimeoutMs?: number; hostname: string; idleTimeoutMs?: number; keepAliveMs?: number;
  localHostname?: string; maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number;
  port: number; sendWindowBytes?: number; serverName?: string; signal?: AbortSignal;
  streamWindowBytes?: number; webSocket?: { path?: string; plaintext?: boolean } }>;
export type AcceptsTransportConnectOptions = Kept<TransportConnectOptions,
  now.TransportConnectOptions>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type AcceptsIncomingConnection = Kept<IncomingConnection, now.IncomingConnection>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate?: (cert: string, key: string) => void;
  stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type ListenOptions = Named<now.ListenOptions, { alpn?: ReadonlyArray<string>; cert: string;
  cipherSuites?: ReadonlyArray<string>; clientCa?: string; connectionWindowBytes?: number;
  hostname: string; idleTimeoutMs?: number; keepAliveMs?: number; key: string;
  maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number; port: number;
  sendWindowBytes?: number; streamWindowBytes?: number;
  webSocket?: { onRefusedOrigin?: (origin: string) => void; origins: ReadonlyArray<string>;
  plaintext?: boolean } }>;
export type AcceptsListenOptions = Kept<ListenOptions, now.ListenOptions>;
export type QuicTransport = Named<now.QuicTransport, { canCheckCipherSuites?: boolean;
  canReset: boolean; canVerifyClients: boolean;
  connect: (options: TransportConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>; name: "native" | "quiche" }>;
export type Transport = Named<now.Transport, { canCheckCipherSuites?: boolean; canReset: boolean;
  canVerifyClients: boolean; connect: (options: TransportConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>;
  name: "native" | "quiche" | "tcp" | "websocket" }>;
export type AcceptsTransport = Kept<Transport, now.Transport>;
export type InspectedBroker = Named<now.InspectedBroker, { acknowledged: number;
  cacheRequests: number; certificate: null | { expiresAt: Date; listener: string };
  damagedLogs: number; delivered: number; disk: null | { bytes: number; freeBytes: number };
  failedLogs: number; fullWrites: number; nodeId: string; published: number; uptimeMs: number }>;
export type Inspector = Named<now.Inspector, { broker: (options?: { broker?: string;
  signal?: AbortSignal; timeoutMs?: number }) => Promise<InspectedBroker>;
  shard: (kind: "cache" | "stream", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) =>
  Promise<Array<InspectedSubscription>> }>;
export type JobState = Grown<now.JobState,
  "active" | "cancelled" | "completed" | "dead" | "delayed" | "expired" | "retrying" | "waiting">;
export type AcceptsJobState = Kept<JobState, now.JobState>;
export type SchemaResult<Data> = Grown<now.SchemaResult<Data>, { issues: ReadonlyArray<{
  message: string; path?: ReadonlyArray<PropertyKey | { key: PropertyKey }> | undefined }> } | {
  issues?: undefined; value: Data }>;
export type AcceptsSchemaResult<Data> = Kept<SchemaResult<Data>, now.SchemaResult<Data>>;
export type JobSchema<Data> = Named<now.JobSchema<Data>, { "~standard": {
  validate: (value: unknown) => Promise<SchemaResult<Data>> | SchemaResult<Data> } }>;
export type AcceptsJobSchema<Data> = Kept<JobSchema<Data>, now.JobSchema<Data>>;
export type JobCodec = Named<now.JobCodec, {
  decode: (bytes: Uint8Array<ArrayBufferLike>) => unknown; encode: (value: unknown) => BytesLike }>;
export type AcceptsJobCodec = Kept<JobCodec, now.JobCodec>;
export type QueueOptions<Data = unknown> = Named<now.QueueOptions<Data>, { codec?: JobCodec;
  create?: boolean; group?: string; namespace?: string; schema?: JobSchema<Data> }>;
export type AcceptsQueueOptions<Data = unknown> = Kept<QueueOptions<Data>, now.QueueOptions<Data>>;
export type JobFields = Named<now.JobFields, { attempts?: number | undefined;
  headers?: HeadersLike | undefined; key?: string | undefined; priority?: number | undefined }>;
export type AcceptsJobFields = Kept<JobFields, now.JobFields>;
export type JobOptions = Named<now.JobOptions, { at?: Date | number | undefined;
  attempts?: number | undefined; dedupeMs?: number | undefined; delayMs?: number | undefined;
  headers?: HeadersLike | undefined; id?: string | undefined; key?: string | undefined;
  priority?: number | undefined; replace?: boolean | undefined }>;
export type AcceptsJobOptions = Kept<JobOptions, now.JobOptions>;
export type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, {
  attempts: number; data?: Data; dueAt?: Date; error?: string; id: string; key?: string;
  priority: number; result?: Result; state: JobState }>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  cancel: (options?: CallOptions) => Promise<boolean>; id: string;
  info: (options?: CallOptions) => Promise<JobInfo<Data, Result> | null>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>, {
  cancel: (options?: CallOptions) => Promise<boolean>; duplicate: boolean; id: string;
  info: (options?: CallOptions) => Promise<JobInfo<Data, Result> | null>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
export type Job<Data = unknown> = Named<now.Job<Data>, { attempts: number; data: Data;
  header: (name: string) => string | undefined; id: string; key: string | undefined;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal }>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; visibilityMs?: number; waitMs?: number }>;
export type AcceptsWorkOptions<Data = unknown> = Kept<WorkOptions<Data>, now.WorkOptions<Data>>;
export type ScheduleRule = Named<now.ScheduleRule, { cron?: string | undefined;
  everyMs?: number | undefined; missed?: "all" | "none" | "one" | undefined;
  timeZone?: string | undefined }>;
export type AcceptsScheduleRule = Kept<ScheduleRule, now.ScheduleRule>;
export type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, {
  cron?: string | undefined; data?: Data; everyMs?: number | undefined;
  missed?: "all" | "none" | "one" | undefined; name: string; nextAt: Date | null;
  timeZone?: string | undefined }>;
export type QueueSettings = Named<now.QueueSettings, { attempts: null | number;
  claims: "durable" | "leader"; concurrency: null | number; keep: boolean;
  keyConcurrency: null | number; paused: boolean; rate: null | { max: number; perMs: number };
  resultTtlMs: null | number }>;
export type JobCounts = Named<now.JobCounts, { active: number; dead: number; delayed: number;
  retrying: number; waiting: number }>;
export type QueueHandle<Data = unknown, Result = unknown> = Named<now.QueueHandle<Data, Result>, {
  add: (data: Data, options?: JobOptions & CallOptions) => Promise<AddedJob<Data, Result>>;
  addMany: (jobs: ReadonlyArray<JobOptions & {
  data: Data }>, options?: CallOptions) => Promise<Array<AddedJob<Data, Result>>>;
  configure: (settings: { attempts?: null | number; claims?: "durable" | "leader";
  concurrency?: null | number; keep?: boolean; keyConcurrency?: null | number; paused?: boolean;
  rate?: null | { max: number; perMs: number };
  resultTtlMs?: null | number }, options?: CallOptions) => Promise<QueueSettings>;
  counts: (options?: CallOptions) => Promise<JobCounts>;
  job: (id: string) => JobHandle<Data, Result>;
  jobs: (state: JobState, options?: CallOptions) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; name: string; pause: (options?: CallOptions) => Promise<void>;
  resume: (options?: CallOptions) => Promise<void>;
  retryDead: (options?: CallOptions) => Promise<number>;
  schedule: (name: string, rule: ScheduleRule, data: Data,
  options?: JobFields & CallOptions) => Promise<void>;
  schedules: (options?: CallOptions) => Promise<Array<ScheduleInfo<Data>>>;
  settings: (options?: CallOptions) => Promise<QueueSettings>;
  unschedule: (name: string, options?: CallOptions) => Promise<boolean>;
  work: (handler: (job: Job<Data>) => Promise<Result> | Result,
  options?: WorkOptions<Data>) => GroupWorker }>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: ConnectOptions | CredentialConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: { [key: string]: string | undefined }) => {
    addresses?: ReadonlyArray<string> | string; clientName?: string;
    controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number; discovery?: boolean;
    hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits;
    logger?: FelixLogger; maxFrameBytes?: number; namespace?: string; pools?: PoolOptions;
    publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
    reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
    signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
    overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; times?: boolean;
    tls?: TlsOptions; token?: (() => Promise<string> | string) | TokenProvider | string;
    tracing?: boolean; webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } } & { transport?: QuicTransport };
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number; discovery?: boolean;
    hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits;
    logger?: FelixLogger; maxFrameBytes?: number; namespace?: string; pools?: PoolOptions;
    publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
    reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
    signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
    overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; times?: boolean;
    tls?: TlsOptions; token?: (() => Promise<string> | string) | TokenProvider | string;
    tracing?: boolean; transport?: "auto" | "quic" | "tcp" | "websocket" | Transport;
    webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } }) => Promise<FelixClient>;
}>;
