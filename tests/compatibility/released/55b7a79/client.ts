// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CacheMirror, CachePutOptions,
  CacheWriteOptions, CallOptions, ClientHooks, ClientMetrics, Connection, ConnectionInfo,
  CounterHandle, FelixLogger, FlowLimits, GroupDescription, GroupOptions, GroupPosition,
  GroupWorker, HandlerContext, IncomingConnection, ListenOptions, OverflowPolicy, PollOptions,
  PoolOptions, ProducerOptions, PublishResult, ReconnectPolicy, RecordReference, ShardOwner,
  ShardedSubscribeOptions, StartPosition, StreamCheckpoint, StreamGroupOptions, StreamRouting,
  SubscriptionStats, TlsOptions, TokenProvider, Verdict, WatchOptions,
  WorkerRetry } from "../a769997/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: { namespace?: string }) => CacheHandle;
  close: (options?: { drainMs?: number }) => Promise<void>; closed: boolean;
  connections: () => ReadonlyArray<ConnectionInfo>;
  counters: (cache: string, options?: { namespace?: string }) => CounterHandle;
  endpoints: () => ReadonlyArray<string>; flush: (options?: CallOptions) => Promise<void>;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  inspect: Inspector; metrics: () => ClientMetrics; namespace: (name: string) => NamespaceView;
  refreshTopology: (options?: CallOptions) => Promise<ReadonlyArray<BrokerInfo>>;
  shardOwners: (kind: "cache" | "stream", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<ReadonlyArray<ShardOwner>>;
  stream: (name: string, options?: { namespace?: string }) => StreamHandle;
  supports: (feature: FeatureName) => boolean; tenant: string }>;
export type NamespaceView = Named<now.NamespaceView, { cache: (name: string) => CacheHandle;
  counters: (cache: string) => CounterHandle;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle;
  name: string; stream: (name: string) => StreamHandle }>;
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
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: CallOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  watch: (options: WatchOptions) => Promise<CacheWatch> }>;
export type CacheEntry = Named<now.CacheEntry, { text: () => string;
  value: Uint8Array<ArrayBufferLike>; version: bigint }>;
export type CacheChangeItem = Named<now.CacheChangeItem, { expired: boolean;
  expiresAt: Date | null; key: string; offset: bigint; retained: boolean; shard: number;
  text: () => null | string; type: "change"; value: Uint8Array<ArrayBufferLike> | null }>;
export type CacheWatch = Named<now.CacheWatch, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<WatchItem, DeclaredAny, DeclaredAny>;
  close: () => Promise<void>; next: (options?: CallOptions) => Promise<WatchItem | null>;
  resumeOffset: bigint | null; resumeOffsets: () => Map<number, bigint>;
  retainedCount: bigint | null }>;
export type WatchItem = Grown<now.WatchItem, CacheChangeItem | { addr: null | string;
  shard: number; type: "shardMoved" } | { error: now.FelixError; shard: number;
  type: "shardClosed" } | { resumeFrom: bigint; shard: number; type: "lagged" } | { shard: number;
  type: "resnapshot" } | { type: "stateComplete" }>;
export type Claim = Named<now.Claim, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  ack: (options?: CallOptions) => Promise<void>; attempts: number;
  deadLetter: (options?: CallOptions & { reason?: string | undefined }) => Promise<void>;
  deadline: Date; extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  json: <T = unknown>() => T; nack: (options?: CallOptions & {
  delayMs?: number }) => Promise<void>; offset: bigint; payload: Uint8Array<ArrayBufferLike>;
  publisher?: string; settled: boolean; shard: number; skippedBefore: bigint; text: () => string;
  time?: Date | undefined }>;
export type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions) => Promise<void>;
  deadLetter: (options?: CallOptions & { reason?: string | undefined }) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  nack: (options?: CallOptions & { delayMs?: number }) => Promise<void> }>;
export type DeadLetter = Named<now.DeadLetter, { attempts: number; json: <T = unknown>() => T;
  offset: bigint; payload: Uint8Array<ArrayBufferLike>; reason: null | string; shard: number;
  text: () => string }>;
export type GroupHandle = Named<now.GroupHandle, {
  ackAll: (claims: ReadonlyArray<Claim>, options?: CallOptions) => Promise<void>;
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
export type StreamGroupShard = Named<now.StreamGroupShard, { committed: bigint | null;
  deadLetters: number; group: string; highestAttempts: number; inFlight: number; lag: bigint;
  oldestClaimMs: number; owed: number; shard: number; tail: bigint; waiting: number }>;
export type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => Promise<Verdict | void> | Verdict | void>;
export type AcceptsClaimHandler = Kept<ClaimHandler, now.ClaimHandler>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, claim: Claim) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; visibilityMs?: number; waitMs?: number }>;
export type AcceptsGroupWorkerOptions = Kept<GroupWorkerOptions, now.GroupWorkerOptions>;
export type ConnectOptions = Named<now.ConnectOptions, { addresses: ReadonlyArray<string> | string;
  clientName?: string; dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks;
  idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
  maxFrameBytes?: number; namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode;
  ackOnCommit?: boolean }; publishers?: boolean; reconnect?: ReconnectPolicy;
  requestTimeoutMs?: number; serverName?: string; signal?: AbortSignal;
  subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy };
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw" }; tenant: string; timeoutMs?: number; times?: boolean;
  tls?: TlsOptions; token: (() => Promise<string> | string) | TokenProvider | string;
  tracing?: boolean; transport?: Transport }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type PublishOptions = Named<now.PublishOptions, { ack?: AckMode;
  delivery?: "atLeastOnce" | "report"; expectedOffset?: bigint; headers?: HeadersLike | undefined;
  key?: BytesLike; recordKey?: BytesLike | undefined; retrySafe?: boolean; shard?: number;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsPublishOptions = Kept<PublishOptions, now.PublishOptions>;
export type IdempotentProducer = Named<now.IdempotentProducer, {
  [Symbol.asyncDispose]: () => PromiseLike<void>; close: () => Promise<void>; id: bigint;
  publish: (payload: BytesLike, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<RecordLike>,
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: ReadonlyArray<ReadonlyArray<RecordLike>>,
  options?: ProducerPublishOptions) => Promise<Array<PublishResult>>;
  resolve: (options?: CallOptions) => Promise<void>; state: "inDoubt" | "ready" | "stopped" }>;
export type ProducerPublishOptions = Named<now.ProducerPublishOptions, {
  headers?: HeadersLike | undefined; key?: BytesLike; recordKey?: BytesLike | undefined;
  shard?: number; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsProducerPublishOptions = Kept<ProducerPublishOptions,
  now.ProducerPublishOptions>;
export type CommitOptions = Named<now.CommitOptions, {
  changes?: ReadonlyMap<string, BytesLike | null> | { [key: string]: BytesLike | null };
  expectedOffset?: bigint; key?: BytesLike; shard?: number; signal?: AbortSignal;
  timeoutMs?: number }>;
export type AcceptsCommitOptions = Kept<CommitOptions, now.CommitOptions>;
export type CommitResult = Named<now.CommitResult, { offset: bigint; shard: number }>;
export type StateOptions = Named<now.StateOptions, { key?: BytesLike; shard?: number;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsStateOptions = Kept<StateOptions, now.StateOptions>;
export type StateValue = Named<now.StateValue, { asOf: bigint | null; text: () => null | string;
  value: Uint8Array<ArrayBufferLike> | null; version: bigint | null }>;
export type PublishManyOptions = Named<now.PublishManyOptions, { ack?: AckMode;
  delivery?: "atLeastOnce" | "report"; headers?: HeadersLike | undefined;
  recordKey?: BytesLike | undefined; retrySafe?: boolean; signal?: AbortSignal;
  timeoutMs?: number }>;
export type AcceptsPublishManyOptions = Kept<PublishManyOptions, now.PublishManyOptions>;
export type HeadersLike = Grown<now.HeadersLike, Iterable<readonly [string, BytesLike],
  DeclaredAny, DeclaredAny> | { [key: string]: BytesLike }>;
export type AcceptsHeadersLike = Kept<HeadersLike, now.HeadersLike>;
export type KeyedRecord = Grown<now.KeyedRecord, BytesLike | (RecordFields & { key?: BytesLike;
  payload: BytesLike })>;
export type AcceptsKeyedRecord = Kept<KeyedRecord, now.KeyedRecord>;
export type RecordFields = Named<now.RecordFields, { headers?: HeadersLike | undefined;
  recordKey?: BytesLike | undefined }>;
export type AcceptsRecordFields = Kept<RecordFields, now.RecordFields>;
export type RecordLike = Grown<now.RecordLike, BytesLike | (RecordFields & { payload: BytesLike })>;
export type AcceptsRecordLike = Kept<RecordLike, now.RecordLike>;
export type TrimOptions = Named<now.TrimOptions, { expectedOffset: bigint; headers?: BytesLike;
  shard?: number; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsTrimOptions = Kept<TrimOptions, now.TrimOptions>;
export type TrimResult = Named<now.TrimResult, { offset: bigint | null; oldest: bigint }>;
export type ShardChoice = Named<now.ShardChoice, { key?: BytesLike; shard?: number }>;
export type ReadOptions = Named<now.ReadOptions, { end?: bigint; from?: bigint; maxBytes?: number;
  maxRecords?: number; shard?: number; signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsReadOptions = Kept<ReadOptions, now.ReadOptions>;
export type StoredRecord = Named<now.StoredRecord, { json: <T = unknown>() => T; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; text: () => string;
  time?: Date | undefined }>;
export type StreamPage = Named<now.StreamPage, { next: bigint;
  records: ReadonlyArray<StoredRecord> }>;
export type Batcher = Named<now.Batcher, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  add: (record: RecordLike, key?: BytesLike) => Promise<PublishResult>; flush: () => Promise<void>;
  pendingBytes: number }>;
export type WritableRecord = Grown<now.WritableRecord, KeyedRecord>;
export type AcceptsWritableRecord = Kept<WritableRecord, now.WritableRecord>;
export type SubscribeOptions = Named<now.SubscribeOptions, { buffer?: { maxBytes?: number;
  maxEvents?: number; overflow?: OverflowPolicy }; end?: bigint; follow?: boolean;
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number; resumeDeadlineMs?: number;
  shard?: number; signal?: AbortSignal; start?: StartPosition; timeoutMs?: number }>;
export type AcceptsSubscribeOptions = Kept<SubscribeOptions, now.SubscribeOptions>;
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
  json: <T = unknown>() => T; namespace: string; offset: bigint | null;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string;
  recordKey: Uint8Array<ArrayBufferLike> | undefined; shard: number; skippedBefore: bigint;
  stream: string; tenant: string; text: () => string; time?: Date | undefined;
  traced: <T>(run: () => T) => T }>;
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
  "headTrim" | "idempotentProducer" | "inspect" | "publishConditional" | "publishPipeline" |
  "publishWidth" | "publishers" | "recordHeaders" | "recordTimes" | "redirect" | "sequenceReused" |
  "shardMoved" | "shardOwners" | "streamDeleted" | "streamPublishWindow" | "streamRead" |
  "streamShards" | "subscribeEnd" | "subscribeQueue" | "subscriptionLagged" | "topology" |
  "unsupported">;
export type AcceptsFeatureName = Kept<FeatureName, now.FeatureName>;
export type AckDurability = Named<now.AckDurability, { ackAt: "enqueue" | "write";
  copies: "leader" | "quorum"; fsync: "none" | "onCommit" | "periodic" | null }>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, {
  alpn?: ReadonlyArray<string>; caCerts?: ReadonlyArray<string>;
  clientCertificate?: { cert: string; key: string }; connectionWindowBytes?: number;
  handshakeTimeoutMs?: number; hostname: string; idleTimeoutMs?: number; keepAliveMs?: number;
  localHostname?: string; maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number;
  port: number; serverName?: string; signal?: AbortSignal; streamWindowBytes?: number }>;
export type AcceptsTransportConnectOptions = Kept<TransportConnectOptions,
  now.TransportConnectOptions>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate: (cert: string, key: string) => void; stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type Transport = Named<now.Transport, { canReset: boolean; canVerifyClients: boolean;
  connect: (options: TransportConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>; name: "native" | "quiche" }>;
export type AcceptsTransport = Kept<Transport, now.Transport>;
export type InspectedCopy = Named<now.InspectedCopy, { halted: null | string; lag: bigint | null;
  nodeId: string; role: string; state: string }>;
export type InspectedShard = Named<now.InspectedShard, { committed: bigint | null;
  copies: ReadonlyArray<InspectedCopy>; detail: null | string; generation: bigint | null;
  leader: null | string; nodeId: string; phase: string; reason: null | string; role: string;
  serving: boolean; shards: number; tail: bigint | null }>;
export type InspectedSubscription = Named<now.InspectedSubscription, { address: null | string;
  ageMs: number; capacity: number; depth: number; dropped: bigint; namespace: string;
  policy: string; position: bigint | null; principal: null | string; shard: number; stream: string;
  tail: bigint; tenant: string }>;
export type InspectOptions = Named<now.InspectOptions, { broker?: string; namespace?: string;
  signal?: AbortSignal; tenant?: string; timeoutMs?: number }>;
export type AcceptsInspectOptions = Kept<InspectOptions, now.InspectOptions>;
export type Inspector = Named<now.Inspector, {
  shard: (kind: "cache" | "stream", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) =>
  Promise<Array<InspectedSubscription>> }>;
export type InspectSubscriptionsOptions = Named<now.InspectSubscriptionsOptions, { broker?: string;
  dropping?: boolean; namespace?: string; principal?: string; shard?: number; signal?: AbortSignal;
  stream?: string; tenant?: string; timeoutMs?: number }>;
export type AcceptsInspectSubscriptionsOptions = Kept<InspectSubscriptionsOptions,
  now.InspectSubscriptionsOptions>;
type ModuleValues = Kept<typeof now, {
  connect: (options: ConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: { [key: string]: string | undefined }) => {
    addresses?: ReadonlyArray<string> | string; clientName?: string; dialTimeoutMs?: number;
    discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
    limits?: FlowLimits; logger?: FelixLogger; maxFrameBytes?: number; namespace?: string;
    pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
    reconnect?: ReconnectPolicy; requestTimeoutMs?: number; serverName?: string;
    signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number;
    overflow?: OverflowPolicy }; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; times?: boolean;
    tls?: TlsOptions; token?: (() => Promise<string> | string) | TokenProvider | string;
    tracing?: boolean; transport?: Transport };
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number;
    keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger; maxFrameBytes?: number;
    namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean };
    publishers?: boolean; reconnect?: ReconnectPolicy; requestTimeoutMs?: number;
    serverName?: string; signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number;
    maxEvents?: number; overflow?: OverflowPolicy };
    onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; times?: boolean;
    tls?: TlsOptions; token?: (() => Promise<string> | string) | TokenProvider | string;
    tracing?: boolean; transport?: Transport }) => Promise<FelixClient>;
}>;
