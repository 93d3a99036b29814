// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AckDurability, Batcher, CacheEntry, CacheWatch, CommitOptions, CommitResult,
  DeadLetter, FeatureName, HeadersLike, IdempotentProducer, InspectOptions,
  InspectSubscriptionsOptions, InspectedShard, InspectedSubscription, KeyedRecord, ReadOptions,
  RecordFields, RecordLike, ShardChoice, ShardedSubscription, StateOptions, StateValue,
  StreamGroupShard, StreamPage, SubscribeOptions, Subscription, TrimOptions, TrimResult,
  WritableRecord } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, ByteStream, BytesLike, CacheMirror,
  CachePutOptions, CacheWriteOptions, CallOptions, ClientHooks, ClientMetrics, CloseInfo,
  ConnectionInfo, CounterHandle, FelixLogger, FlowLimits, GroupDescription, GroupOptions,
  GroupPosition, GroupWorker, HandlerContext, Offset, PollOptions, PoolOptions, ProducerOptions,
  PublishResult, ReceiveStream, ReconnectPolicy, RecordReference, SendStream, ShardOwner,
  ShardPositions, StartPosition, StreamCheckpoint, StreamGroupOptions, StreamRouting, TlsOptions,
  TokenProvider, Verdict, WorkerRetry } from "../a769997/client.ts";

export type FelixClient = Named<now.FelixClient, AsyncDisposable & { tenant: string;
  closed: boolean; inspect: Inspector; namespace: (name: string) => NamespaceView;
  stream: (name: string, options?: HandleOptions) => StreamHandle;
  cache: (name: string, options?: HandleOptions) => CacheHandle;
  counters: (cache: string, options?: HandleOptions) => CounterHandle;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  queue: <Data = unknown, Result = unknown>(name: string,
  options?: QueueOptions<Data>) => QueueHandle<Data, Result>; endpoints: () => readonly string[];
  refreshTopology: (options?: CallOptions) => Promise<readonly BrokerInfo[]>;
  shardOwners: (kind: "stream" | "cache", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<readonly ShardOwner[]>;
  supports: (feature: FeatureName) => boolean; connections: () => readonly ConnectionInfo[];
  flush: (options?: CallOptions) => Promise<void>; metrics: () => ClientMetrics;
  close: (options?: { drainMs?: number }) => Promise<void> }>;
export type HandleOptions = Named<now.HandleOptions, { namespace?: string; create?: boolean }>;
export type NamespaceView = Named<now.NamespaceView, { name: string;
  stream: (name: string, options?: Omit<HandleOptions, "namespace">) => StreamHandle;
  cache: (name: string, options?: Omit<HandleOptions, "namespace">) => CacheHandle;
  counters: (cache: string, options?: Omit<HandleOptions, "namespace">) => CounterHandle;
  queue: <Data = unknown, Result = unknown>(name: string, options?: Omit<QueueOptions<Data>,
  "namespace">) => QueueHandle<Data, Result>;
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
  getMany: (keys: readonly string[], options?: CallOptions) => Promise<Map<string, Uint8Array>>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  shards: (options?: CallOptions) => Promise<number> }>;
export type KeyPage = Named<now.KeyPage, { keys: string[]; next: string | undefined }>;
export type KeysOptions = Named<now.KeysOptions, CallOptions & { prefix?: string | undefined;
  after?: string | undefined; limit?: number | undefined }>;
export type WatchOptions = Named<now.WatchOptions, CallOptions & { key?: string; prefix?: string;
  retained?: boolean; from?: Offset | Readonly<Record<number, Offset>> | ReadonlyMap<number,
  Offset>; shard?: number | "all"; onLag?: "rewatch" | "end"; resumeDeadlineMs?: number }>;
export type Claim = Named<now.Claim, ClaimControl & AsyncDisposable & { shard: number;
  offset: Offset; attempts: number; payload: Uint8Array; recordKey: Uint8Array | undefined;
  headers: readonly (readonly [string, Uint8Array])[]; publisher?: string; time?: Date | undefined;
  skippedBefore: bigint; deadline: Date; settled: boolean;
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
export type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions & {
  result?: BytesLike | undefined }) => Promise<void>;
  nack: (options?: CallOptions & { delayMs?: number;
  reason?: string | undefined }) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  deadLetter: (options?: CallOptions & { reason?: string | undefined }) => Promise<void> }>;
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
  "buffer" | "onGap" | "onCursorError">; publishers?: boolean; times?: boolean; tracing?: boolean;
  requestTimeoutMs?: number; dialTimeoutMs?: number; keepAliveMs?: number; idleTimeoutMs?: number;
  maxFrameBytes?: number; logger?: FelixLogger; hooks?: ClientHooks;
  transport?: "auto" | "quic" | "tcp" | "websocket" | import("@felix/transport").Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; streamBytes?: number; sendBytes?: number };
  controlPlane?: ControlPlaneAccess; signal?: AbortSignal; timeoutMs?: number }>;
export type ControlPlaneAccess = Named<now.ControlPlaneAccess, { url: string | (readonly string[]);
  token: string | TokenProvider; caCerts?: readonly string[] }>;
export type CredentialConnectOptions = Named<now.CredentialConnectOptions,
  Partial<Omit<ConnectOptions, "token">> & { credentials: CredentialsSource }>;
export type Credentials = Named<now.Credentials, { name: string; tenant: string;
  namespace?: string; secret: string; controlPlanes: readonly string[]; brokers: readonly string[];
  serverName?: string; ca?: string }>;
export type CredentialsSource = Grown<now.CredentialsSource, string | URL | Credentials>;
export type PublishOptions = Named<now.PublishOptions, CallOptions & ShardChoice & RecordFields & {
  ack?: AckMode; delivery?: "report" | "atLeastOnce"; retrySafe?: boolean; expectedOffset?: Offset;
  delayMs?: number }>;
export type PublishManyOptions = Named<now.PublishManyOptions, Omit<PublishOptions,
  "key" | "shard" | "expectedOffset">>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, Without<SubscribeOptions,
  "shard" | "end"> & { shards?: "all" | (readonly number[]);
  resume?: ShardPositions | StreamCheckpoint }>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: readonly string[];
  keepAliveMs?: number; idleTimeoutMs?: number; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; connectionWindowBytes?: number; streamWindowBytes?: number;
  sendWindowBytes?: number }>;
export type Connection = Named<now.Connection, { isTcp?: boolean; remoteAddress: string;
  peerCertificate: Uint8Array | null; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void }>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, CommonOptions & {
  hostname: string; port: number; localHostname?: string; serverName?: string;
  caCerts?: readonly string[]; clientCertificate?: { cert: string; key: string };
  webSocket?: { path?: string; plaintext?: boolean }; handshakeTimeoutMs?: number;
  signal?: AbortSignal }>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate?: (cert: string, key: string) => void; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string;
  port: number; cert: string; key: string; clientCa?: string; cipherSuites?: readonly string[];
  webSocket?: { origins: readonly string[]; plaintext?: boolean;
  onRefusedOrigin?: (origin: string) => void } }>;
export type QuicTransport = Named<now.QuicTransport, Transport & { name: "native" | "quiche" }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche" | "tcp" | "websocket";
  canReset: boolean; canVerifyClients: boolean; canCheckCipherSuites?: boolean;
  listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type InspectedBroker = Named<now.InspectedBroker, { nodeId: string; uptimeMs: number;
  published: number; delivered: number; acknowledged: number; cacheRequests: number;
  fullWrites: number; failedLogs: number; damagedLogs: number; disk: { bytes: number;
  freeBytes: number } | null; certificate: { listener: string; expiresAt: Date } | null }>;
export type Inspector = Named<now.Inspector, {
  broker: (options?: Omit<InspectOptions, "tenant" | "namespace">) => Promise<InspectedBroker>;
  shard: (kind: "stream" | "cache", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) => Promise<InspectedSubscription[]> }>;
export type JobState = Grown<now.JobState,
  "delayed" | "waiting" | "active" | "retrying" | "completed" | "dead" | "cancelled" | "expired">;
export type SchemaResult<Data> = Grown<now.SchemaResult<Data>, { value: Data;
  issues?: undefined } | ({ issues: readonly ({ message: string;
  path?: (readonly ((PropertyKey | { key: PropertyKey }))[]) | undefined })[] })>;
export type JobSchema<Data> = Named<now.JobSchema<Data>, { "~standard": {
  validate: (value: unknown) => SchemaResult<Data> | Promise<SchemaResult<Data>> } }>;
export type JobCodec = Named<now.JobCodec, { encode: (value: unknown) => BytesLike;
  decode: (bytes: Uint8Array) => unknown }>;
export type QueueOptions<Data = unknown> = Named<now.QueueOptions<Data>, { namespace?: string;
  create?: boolean; group?: string; schema?: JobSchema<Data>; codec?: JobCodec }>;
export type JobFields = Named<now.JobFields, { key?: string | undefined;
  priority?: number | undefined; attempts?: number | undefined;
  headers?: HeadersLike | undefined }>;
export type JobOptions = Named<now.JobOptions, JobFields & { id?: string | undefined;
  dedupeMs?: number | undefined; delayMs?: number | undefined; at?: Date | number | undefined;
  replace?: boolean | undefined }>;
export type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, {
  id: string; state: JobState; data?: Data; key?: string; priority: number; attempts: number;
  dueAt?: Date; result?: Result; error?: string }>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  id: string; info: (options?: CallOptions) => Promise<JobInfo<Data, Result> | null>;
  result: (options?: CallOptions) => Promise<Result>;
  cancel: (options?: CallOptions) => Promise<boolean>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>,
  JobHandle<Data, Result> & { duplicate: boolean }>;
export type Job<Data = unknown> = Named<now.Job<Data>, { id: string; data: Data;
  key: string | undefined; attempts: number; schedule: { name: string; at: Date } | undefined;
  signal: AbortSignal; header: (name: string) => string | undefined }>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, Without<GroupWorkerOptions,
  "onError"> & { onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void }>;
export type ScheduleRule = Named<now.ScheduleRule, { cron?: string | undefined;
  timeZone?: string | undefined; everyMs?: number | undefined;
  missed?: "one" | "none" | "all" | undefined }>;
export type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, ScheduleRule & {
  name: string; data?: Data; nextAt: Date | null }>;
export type QueueSettings = Named<now.QueueSettings, { concurrency: number | null;
  keyConcurrency: number | null; rate: { max: number; perMs: number } | null;
  attempts: number | null; resultTtlMs: number | null; claims: "leader" | "durable"; keep: boolean;
  paused: boolean }>;
export type JobCounts = Named<now.JobCounts,
  Record<"delayed" | "waiting" | "active" | "retrying" | "dead", number>>;
export type QueueHandle<Data = unknown, Result = unknown> = Named<now.QueueHandle<Data, Result>, {
  name: string; add: (data: Data, options?: JobOptions & CallOptions) => Promise<AddedJob<Data,
  Result>>; addMany: (jobs: readonly ((JobOptions & {
  data: Data }))[], options?: CallOptions) => Promise<AddedJob<Data, Result>[]>;
  work: (handler: (job: Job<Data>) => Result | Promise<Result>,
  options?: WorkOptions<Data>) => GroupWorker; job: (id: string) => JobHandle<Data, Result>;
  jobs: (state: JobState, options?: CallOptions) => AsyncGenerator<JobInfo<Data, Result>>;
  counts: (options?: CallOptions) => Promise<JobCounts>;
  retryDead: (options?: CallOptions) => Promise<number>;
  schedule: (name: string, rule: ScheduleRule, data: Data,
  options?: JobFields & CallOptions) => Promise<void>;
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
