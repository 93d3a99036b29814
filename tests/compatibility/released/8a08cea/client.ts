// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, Batcher, CacheChangeItem, CacheEntry, CacheWatch, CommitOptions,
  CommitResult, DeadLetter, HeadersLike, IdempotentProducer, InspectOptions,
  InspectSubscriptionsOptions, InspectedSubscription, KeyedRecord, ReadOptions, RecordLike,
  StateOptions, StateValue, SubscribeOptions, TrimOptions, TrimResult,
  WatchItem } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CacheChange, CacheMirror,
  CachePutOptions, CacheWriteOptions, CallOptions, ClientMetrics, ConnectionInfo, FelixLogger,
  FlowLimits, GroupDescription, GroupOptions, GroupPosition, GroupWorker, HandlerContext,
  OverflowPolicy, PollOptions, PoolOptions, ProducerOptions, PublishResult, ReconnectPolicy,
  RecordReference, ShardOwner, ShardedSubscribeOptions, StartPosition, StreamCheckpoint,
  StreamGroupOptions, StreamRouting, SubscriptionStats, TlsOptions, Verdict,
  WorkerRetry } from "../a769997/client.ts";
import type { ClaimControl, Connection, CredentialsSource, HandleOptions, IncomingConnection,
  JobCodec, JobSchema, KeyPage, KeysOptions, TransportConnectOptions,
  WatchOptions } from "../baf0b31/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: HandleOptions) => CacheHandle;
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
  create?: boolean }) => CacheHandle;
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
export type CacheHandle = Named<now.CacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) =>
  Promise<Uint8Array<ArrayBufferLike> | null>;
  deleteIf: (key: string, version: bigint, options?: CallOptions) => Promise<boolean>;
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
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: CallOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  watch: (options: WatchOptions) => Promise<CacheWatch> }>;
export type AcceptsCacheHandle = Kept<CacheHandle, now.CacheHandle>;
export type CacheLoadOptions = Named<now.CacheLoadOptions, { lockMs?: number; signal?: AbortSignal;
  timeoutMs?: number; ttlMs?: number }>;
export type AcceptsCacheLoadOptions = Kept<CacheLoadOptions, now.CacheLoadOptions>;
export type AcceptsCacheEntry = Kept<CacheEntry, now.CacheEntry>;
export type AcceptsKeyPage = Kept<KeyPage, now.KeyPage>;
export type AcceptsCacheMirror = Kept<CacheMirror, now.CacheMirror>;
export type AcceptsCacheChange = Kept<CacheChange, now.CacheChange>;
export type AcceptsCacheChangeItem = Kept<CacheChangeItem, now.CacheChangeItem>;
export type AcceptsCacheWatch = Kept<CacheWatch, now.CacheWatch>;
export type AcceptsWatchItem = Kept<WatchItem, now.WatchItem>;
export type CounterAddOptions = Named<now.CounterAddOptions, { signal?: AbortSignal;
  timeoutMs?: number; ttlMs?: number }>;
export type AcceptsCounterAddOptions = Kept<CounterAddOptions, now.CounterAddOptions>;
export type CounterHandle = Named<now.CounterHandle, {
  add: (key: string, delta: bigint | number, options?: CounterAddOptions) => Promise<bigint>;
  addWithExpiry: (key: string, delta: bigint | number,
  options?: CounterAddOptions) => Promise<CounterWithExpiry>; cache: string;
  delete: (key: string, options?: CallOptions) => Promise<bigint | null>;
  get: (key: string, options?: CallOptions) => Promise<bigint | null>; namespace: string }>;
export type AcceptsCounterHandle = Kept<CounterHandle, now.CounterHandle>;
export type CounterWithExpiry = Named<now.CounterWithExpiry, { remainingMs: null | number;
  value: bigint }>;
export type AcceptsCounterWithExpiry = Kept<CounterWithExpiry, now.CounterWithExpiry>;
export type Claim = Named<now.Claim, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void>;
  attempts: number; deadLetter: (options?: CallOptions & {
  reason?: string | undefined }) => Promise<void>; deadline: Date;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T;
  nack: (options?: CallOptions & { delayMs?: number;
  reason?: string | undefined }) => Promise<void>; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; producerTime?: Date | undefined; publisher?: string;
  recordKey: Uint8Array<ArrayBufferLike> | undefined; settled: boolean; shard: number;
  skippedBefore: bigint; text: () => string; time?: Date | undefined;
  traced: <T>(run: () => T) => T }>;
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
export type KafkaGroup = Named<now.KafkaGroup, { lag: bigint | null; members: number; name: string;
  partitions: ReadonlyArray<KafkaGroupPartition>; state: string }>;
export type KafkaGroupList = Named<now.KafkaGroupList, { groups: ReadonlyArray<KafkaGroup>;
  isComplete: boolean }>;
export type KafkaGroupPartition = Named<now.KafkaGroupPartition, { committed: bigint;
  end: bigint | null; lag: bigint | null; partition: number; topic: string }>;
export type KafkaGroupsOptions = Named<now.KafkaGroupsOptions, { signal?: AbortSignal;
  timeoutMs?: number; topic?: string | undefined }>;
export type AcceptsKafkaGroupsOptions = Kept<KafkaGroupsOptions, now.KafkaGroupsOptions>;
export type StreamGroupShard = Named<now.StreamGroupShard, { committed: bigint | null;
  deadLetters: number; group: string; highestAttempts: number; inFlight: number; lag: bigint;
  oldestClaimMs: number; owed: number; shard: number; tail: bigint; unread?: true;
  waiting: number }>;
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
  token: TokenProvider | string; url: ReadonlyArray<string> | string }>;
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
  key?: BytesLike; recordKey?: BytesLike | undefined; retrySafe?: boolean; shard?: number;
  signal?: AbortSignal; spread?: boolean; timeoutMs?: number }>;
export type AcceptsPublishOptions = Kept<PublishOptions, now.PublishOptions>;
export type PublishManyOptions = Named<now.PublishManyOptions, { ack?: AckMode; delayMs?: number;
  delivery?: "atLeastOnce" | "report"; headers?: HeadersLike | undefined;
  recordKey?: BytesLike | undefined; retrySafe?: boolean; signal?: AbortSignal; spread?: boolean;
  timeoutMs?: number }>;
export type AcceptsPublishManyOptions = Kept<PublishManyOptions, now.PublishManyOptions>;
export type StoredRecord = Named<now.StoredRecord, { header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; producerTime?: Date | undefined; publisher?: string;
  recordKey: Uint8Array<ArrayBufferLike> | undefined; text: () => string;
  time?: Date | undefined }>;
export type StreamPage = Named<now.StreamPage, { next: bigint;
  records: ReadonlyArray<StoredRecord> }>;
export type Subscription = Named<now.Subscription, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<FelixEvent, DeclaredAny, DeclaredAny>;
  caughtUp: Promise<void>; close: () => Promise<void>; closed: boolean; liveOffset: bigint | null;
  next: (options?: CallOptions) => Promise<FelixEvent | null>; position: bigint | null;
  readBatch: (max: number, options?: CallOptions) => Promise<Array<FelixEvent>>;
  readable: () => ReadableStream<FelixEvent>; shard: number; startOffset: bigint | null;
  stats: SubscriptionStats; stream: string }>;
export type FelixEvent = Named<now.FelixEvent, { droppedBefore: bigint;
  header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Uint8Array<ArrayBufferLike>]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; namespace: string;
  offset: bigint | null; payload: Uint8Array<ArrayBufferLike>; producerTime?: Date | undefined;
  publisher?: string; recordKey: Uint8Array<ArrayBufferLike> | undefined; shard: number;
  skippedBefore: bigint; stream: string; tenant: string; text: () => string;
  time?: Date | undefined; traced: <T>(run: () => T) => T }>;
export type ShardedSubscription = Named<now.ShardedSubscription, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<ShardItem, DeclaredAny, DeclaredAny>;
  checkpoint: () => StreamCheckpoint; close: () => Promise<void>;
  events: () => AsyncIterable<FelixEvent, DeclaredAny, DeclaredAny>;
  next: (options?: CallOptions) => Promise<ShardItem | null>; positions: () => Map<number, bigint>;
  shards: number }>;
export type ShardItem = Grown<now.ShardItem, { addr: null | string; generation: bigint;
  nodeId: null | string; shard: number; type: "shardMoved" } | { error: now.FelixError;
  shard: number; type: "shardLost" } | { event: FelixEvent; shard: number;
  type: "event" } | { shard: number; type: "shardEnded" } | { shard: number;
  type: "shardRecovered" }>;
export type FeatureName = Grown<now.FeatureName,
  "ackDurability" | "ackOffset" | "ackOnCommit" | "atomicCommit" | "binaryIdempotent" |
  "cacheConditional" | "cacheDelete" | "cacheShards" | "cacheWatch" | "cacheWatchRetained" |
  "consumerGroup" | "counters" | "errorCodes" | "eventOffsets" | "eventSkipped" | "explicitShard" |
  "groupAdmin" | "groupClaimControl" | "groupConsumer" | "groupDeadLetters" | "groupSkipped" |
  "headTrim" | "idempotentProducer" | "inspect" | "jsonHeaders" | "publishConditional" |
  "publishPipeline" | "publishWidth" | "publishers" | "recordHeaders" | "recordTimes" |
  "redirect" | "sequenceReused" | "shardMoved" | "shardOwners" | "streamDeleted" |
  "streamPublishWindow" | "streamRead" | "streamShards" | "subscribeEnd" | "subscribeQueue" |
  "subscriptionLagged" | "topology" | "unsupported">;
export type AcceptsFeatureName = Kept<FeatureName, now.FeatureName>;
export type ClientHooks = Named<now.ClientHooks, { onConnect?: (info: { broker: string;
  features: ReadonlyArray<string>; ms: number; role: string }) => void;
  onDisconnect?: (info: { broker: string; code?: number; error?: now.FelixError; reason?: string;
  role: string }) => void; onDrop?: (info: { dropped: bigint; from: bigint; resource: string;
  shard: number; to: bigint }) => void; onForwarded?: (info: { owner: string; resource: string;
  shard: number }) => void; onGapPossible?: (info: { resource: string; shard: number }) => void;
  onRedirect?: (info: { from: string; generation: bigint; operation: string; resource: string;
  to: string }) => void; onRetry?: (info: { attempt: number; delayMs: number;
  error: now.FelixError; operation: string; resource?: string }) => void;
  onShardMoved?: (info: { addr: null | string; generation: bigint; resource: string;
  shard: number }) => void; onStatus?: (status: ClientStatus) => void;
  onTokenRefresh?: (info: { error?: Error; expiresAt: Date | null }) => void;
  onUnackedLoss?: (info: { broker: string; bytes: number; frames: number }) => void }>;
export type AcceptsClientHooks = Kept<ClientHooks, now.ClientHooks>;
export type ClientStatus = Named<now.ClientStatus, { error: now.FelixError | null;
  state: "closed" | "connected" | "disconnected" }>;
export type AcceptsClientStatus = Kept<ClientStatus, now.ClientStatus>;
export type TokenProvider = Named<now.TokenProvider, { currentCa?: () => string | undefined;
  invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
export type CreateTokenOptions = Named<now.CreateTokenOptions, { allow: ReadonlyArray<string>;
  signal?: AbortSignal; subject: string; timeoutMs?: number; ttlMs?: number }>;
export type AcceptsCreateTokenOptions = Kept<CreateTokenOptions, now.CreateTokenOptions>;
export type HttpConnection = Named<now.HttpConnection, { admitsOrigin: (origin: string) => boolean;
  clientOf: (forwardedFor: string | undefined) => string; isProxy: boolean;
  received: Uint8Array<ArrayBufferLike>; socket: unknown;
  upgrade: (startLine: string, fields: ReadonlyMap<string, string>,
  rest: Uint8Array<ArrayBufferLike>) => void }>;
export type AcceptsHttpConnection = Kept<HttpConnection, now.HttpConnection>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate?: (cert: string, key: string, clientCa?: string) => void;
  stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type ListenOptions = Named<now.ListenOptions, { alpn?: ReadonlyArray<string>; cert: string;
  cipherSuites?: ReadonlyArray<string>; clientCa?: string; connectionWindowBytes?: number;
  hostname: string; http?: { prefix: string; serve: (connection: HttpConnection) => void };
  idleTimeoutMs?: number; keepAliveMs?: number; key: string; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; port: number; sendWindowBytes?: number;
  streamWindowBytes?: number; webSocket?: { onRefusedOrigin?: (origin: string) => void;
  origins: ReadonlyArray<string>; plaintext?: boolean; trustedProxies?: ReadonlyArray<string> } }>;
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
export type InspectBrokerOptions = Named<now.InspectBrokerOptions, { broker?: string;
  connections?: boolean; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsInspectBrokerOptions = Kept<InspectBrokerOptions, now.InspectBrokerOptions>;
export type InspectedBroker = Named<now.InspectedBroker, { acknowledged: number;
  cacheRequests: number; certificate: null | { expiresAt: Date; listener: string };
  connectionCount?: number; connections?: ReadonlyArray<InspectedConnection>; damagedLogs: number;
  delivered: number; disk: null | { bytes: number; freeBytes: number }; failedLogs: number;
  fullWrites: number; memoryBytes?: number; nodeId: string; published: number; uptimeMs: number;
  version?: string }>;
export type InspectedConnection = Named<now.InspectedConnection, { address: string; ageMs: number;
  groups: ReadonlyArray<{ group: string; idleMs: number; namespace: string; stream: string }>;
  principal: string; subscriptions: number; tenant: string }>;
export type InspectedReplica = Named<now.InspectedReplica, { halted: null | string;
  lag: bigint | null; nodeId: string; role: string; state: string }>;
export type InspectedShard = Named<now.InspectedShard, { committed: bigint | null;
  copies: ReadonlyArray<InspectedReplica>; detail: null | string; generation: bigint | null;
  leader: null | string; nodeId: string; oldest?: bigint; phase: string; reason: null | string;
  role: string; serving: boolean; shards: number; storedBytes?: number; tail: bigint | null }>;
export type Inspector = Named<now.Inspector, {
  broker: (options?: InspectBrokerOptions) => Promise<InspectedBroker>;
  shard: (kind: "cache" | "stream", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) =>
  Promise<Array<InspectedSubscription>> }>;
export type JobState = Grown<now.JobState,
  "active" | "cancelled" | "completed" | "dead" | "delayed" | "expired" | "parked" | "retrying" |
  "waiting">;
export type AcceptsJobState = Kept<JobState, now.JobState>;
export type SchemaInput<Input> = Named<now.SchemaInput<Input>, { "~standard": {
  types?: undefined | { input: Input } } }>;
export type AcceptsSchemaInput<Input> = Kept<SchemaInput<Input>, now.SchemaInput<Input>>;
export type JobName = Grown<now.JobName, bigint | number | string>;
export type AcceptsJobName = Kept<JobName, now.JobName>;
export type QueueRetention = Named<now.QueueRetention, { deadRetentionMs?: null | number;
  retentionMs?: null | number }>;
export type AcceptsQueueRetention = Kept<QueueRetention, now.QueueRetention>;
export type QueueOptions<Data = unknown> = Named<now.QueueOptions<Data>, { codec?: JobCodec;
  create?: QueueRetention | boolean; group?: string; namespace?: string;
  schema?: JobSchema<Data> }>;
export type AcceptsQueueOptions<Data = unknown> = Kept<QueueOptions<Data>, now.QueueOptions<Data>>;
export type JobBackoff = Named<now.JobBackoff, { baseMs: number; maxMs?: number }>;
export type AcceptsJobBackoff = Kept<JobBackoff, now.JobBackoff>;
export type JobFields<Name extends JobName = string> = Named<now.JobFields<Name>, {
  attemptTimeoutMs?: number | undefined; attempts?: number | undefined;
  backoff?: JobBackoff | undefined; headers?: HeadersLike | undefined; key?: Name | undefined;
  name?: string | undefined; priority?: number | undefined }>;
export type AcceptsJobFields<Name extends JobName = string> = Kept<JobFields<Name>,
  now.JobFields<Name>>;
export type ChildOptions<Input> = Grown<now.ChildOptions<Input>, ((item: Input,
  index: number) => JobFields<JobName>) | JobFields<JobName>>;
export type AcceptsChildOptions<Input> = Kept<ChildOptions<Input>, now.ChildOptions<Input>>;
export type JobLogLine = Named<now.JobLogLine, { at: Date; attempt: number; text: string }>;
export type AcceptsJobLogLine = Kept<JobLogLine, now.JobLogLine>;
export type JobStep = Grown<now.JobStep, ({ at: Date; name: string } & { count: number;
  done: boolean; group: string; idPrefix: string; kind: "children"; namespace: string;
  queue: string }) | ({ at: Date; name: string } & { kind: "sleep"; until: Date }) | ({ at: Date;
  name: string } & { kind: "step"; result?: unknown })>;
export type AcceptsJobStep = Kept<JobStep, now.JobStep>;
export type QueueEvent = Grown<now.QueueEvent, { at: Date; id: string;
  type: "active" | "cancelled" | "completed" | "dead" | "delayed" | "parked" | "progress" |
  "retrying" | "waiting" } | { type: "gap" }>;
export type QueueEvents = Named<now.QueueEvents, {
  [Symbol.asyncIterator]: () => AsyncIterator<QueueEvent, DeclaredAny, DeclaredAny>;
  [Symbol.dispose]: () => void; close: () => void }>;
export type JobListOptions = Named<now.JobListOptions, { newestFirst?: boolean;
  previewBytes?: number; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsJobListOptions = Kept<JobListOptions, now.JobListOptions>;
export type JobOptions<Name extends JobName = string> = Named<now.JobOptions<Name>, {
  at?: Date | number | undefined; attemptTimeoutMs?: number | undefined;
  attempts?: number | undefined; backoff?: JobBackoff | undefined; dedupeMs?: number | undefined;
  delayMs?: number | undefined; headers?: HeadersLike | undefined; id?: Name | undefined;
  key?: Name | undefined; name?: string | undefined; priority?: number | undefined;
  replace?: boolean | undefined }>;
export type AcceptsJobOptions<Name extends JobName = string> = Kept<JobOptions<Name>,
  now.JobOptions<Name>>;
export type JobFailure = Named<now.JobFailure, { at: Date; attempt: number; message: string;
  stack: string }>;
export type AcceptsJobFailure = Kept<JobFailure, now.JobFailure>;
export type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, {
  addedAt?: Date; attempts: number; data?: Data; dueAt?: Date; error?: string;
  errors?: ReadonlyArray<JobFailure>; finishedAt?: Date; formerId?: string; id: string;
  key?: string; logs?: ReadonlyArray<JobLogLine>; name?: string; parent?: { group: string;
  id: string; namespace: string; queue: string }; preview?: string; priority: number;
  progress?: unknown; ref?: string; result?: Result; resultError?: string; startedAt?: Date;
  state: JobState; steps?: ReadonlyArray<JobStep> }>;
export type AcceptsJobInfo<Data = unknown, Result = unknown> = Kept<JobInfo<Data, Result>,
  now.JobInfo<Data, Result>>;
export type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, {
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>;
  follow: (options?: { signal?: AbortSignal }) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; id: string;
  info: (options?: CallOptions & { steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  promote: (options?: CallOptions) => Promise<boolean>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
export type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>, {
  cancel: (options?: CallOptions & { force?: boolean }) => Promise<boolean>; duplicate: boolean;
  follow: (options?: { signal?: AbortSignal }) => AsyncGenerator<JobInfo<Data, Result>,
  DeclaredAny, DeclaredAny>; id: string;
  info: (options?: CallOptions & { steps?: boolean }) => Promise<JobInfo<Data, Result> | null>;
  promote: (options?: CallOptions) => Promise<boolean>;
  result: (options?: CallOptions) => Promise<Result>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
export type Job<Data = unknown> = Named<now.Job<Data>, { attempts: number;
  children: <Input, Result>(name: string, queue: {
  add: (data: Input, options?: JobOptions<JobName> & CallOptions) => Promise<AddedJob<unknown,
  Result>> }, items: ReadonlyArray<Input>,
  options?: ChildOptions<Input>) => Promise<Array<Result>>; data: Data;
  header: (name: string) => string | undefined; id: string; key: string | undefined;
  log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: <Value>(name: string, run: () => Promise<Value> | Value) => Promise<Value> }>;
export type BatchJob<Data = unknown> = Named<now.BatchJob<Data>, { attempts: number; data: Data;
  header: (name: string) => string | undefined; id: string; key: string | undefined;
  log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string; schedule: undefined | { at: Date;
  name: string }; signal: AbortSignal }>;
export type BatchHandler<Data, Result> = Named<now.BatchHandler<Data, Result>,
  (jobs: Array<BatchJob<Data>>) => Promise<ReadonlyArray<Error | Result> | void> |
  ReadonlyArray<Error | Result> | void>;
export type AcceptsBatchHandler<Data, Result> = Kept<BatchHandler<Data, Result>,
  now.BatchHandler<Data, Result>>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean; lingerMs?: number;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; size?: number; timeoutMs?: number;
  visibilityMs?: number; waitMs?: number }>;
export type AcceptsBatchOptions<Data = unknown> = Kept<BatchOptions<Data>, now.BatchOptions<Data>>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; timeoutMs?: number; visibilityMs?: number;
  waitMs?: number }>;
export type AcceptsWorkOptions<Data = unknown> = Kept<WorkOptions<Data>, now.WorkOptions<Data>>;
export type ClaimOptions = Named<now.ClaimOptions, { max?: number; signal?: AbortSignal;
  timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsClaimOptions = Kept<ClaimOptions, now.ClaimOptions>;
export type FailOptions = Named<now.FailOptions, { delayMs?: number; retry?: boolean;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsFailOptions = Kept<FailOptions, now.FailOptions>;
export type JobClaim<Result = unknown> = Named<now.JobClaim<Result>, {
  complete: (result?: Result, options?: CallOptions) => Promise<void>;
  extend: (visibilityMs: number, options?: CallOptions) => Promise<number>;
  fail: (error: unknown, options?: FailOptions) => Promise<void>; receipt: string }>;
export type ClaimedJob<Data = unknown, Result = unknown> = Named<now.ClaimedJob<Data, Result>, {
  attempts: number; complete: (result?: Result, options?: CallOptions) => Promise<void>;
  data: Data | undefined; extend: (visibilityMs: number, options?: CallOptions) => Promise<number>;
  fail: (error: unknown, options?: FailOptions) => Promise<void>;
  headers: { [key: string]: string }; id: string; key: string | undefined;
  name: string | undefined; receipt: string; visibilityMs: number }>;
export type ScheduleRule = Named<now.ScheduleRule, { count?: number | undefined;
  cron?: string | undefined; endAt?: Date | number | undefined; everyMs?: number | undefined;
  missed?: "all" | "none" | "one" | undefined; overlap?: "allow" | "skip" | undefined;
  startAt?: Date | number | undefined; timeZone?: string | undefined }>;
export type AcceptsScheduleRule = Kept<ScheduleRule, now.ScheduleRule>;
export type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, {
  count?: number | undefined; cron?: string | undefined; data?: Data;
  endAt?: Date | number | undefined; everyMs?: number | undefined; fired?: number;
  missed?: "all" | "none" | "one" | undefined; name: string; nextAt: Date | null;
  overlap?: "allow" | "skip" | undefined; startAt?: Date | number | undefined;
  timeZone?: string | undefined }>;
export type QueueSettings = Named<now.QueueSettings, { attempts: null | number;
  backoff?: JobBackoff | null; claims: "durable" | "leader"; concurrency: null | number;
  deadRetentionMs?: null | number; keep: boolean; keyConcurrency: null | number;
  keyRate?: null | { max: number; perMs: number }; paused: boolean; rate: null | { max: number;
  perMs: number }; resultTtlMs: null | number; retentionMs?: null | number }>;
export type JobCounts = Named<now.JobCounts, { active: number; dead: number; delayed: number;
  retrying: number; waiting: number } & { parked?: number }>;
export type QueueSummary = Named<now.QueueSummary, { counts: JobCounts; group: string;
  name: string }>;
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
  resume: (options?: CallOptions) => Promise<void>;
  retryDead: (options?: CallOptions) => Promise<number>;
  runSchedule: (name: string, options?: CallOptions) => Promise<AddedJob<Data, Result>>;
  schedule: (name: string, rule: ScheduleRule, data: Input,
  options?: JobFields<JobName> & CallOptions) => Promise<void>;
  schedules: (options?: CallOptions) => Promise<Array<ScheduleInfo<Data>>>;
  settings: (options?: CallOptions) => Promise<QueueSettings>;
  unschedule: (name: string, options?: CallOptions) => Promise<boolean>;
  work: (handler: (job: Job<Data>) => Promise<Result> | Result,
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
