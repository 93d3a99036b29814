// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: { namespace?: string }) => CacheHandle;
  close: (options?: { drainMs?: number }) => Promise<void>; closed: boolean;
  connections: () => ReadonlyArray<ConnectionInfo>;
  counters: (cache: string, options?: { namespace?: string }) => CounterHandle;
  endpoints: () => ReadonlyArray<string>; flush: (options?: CallOptions) => Promise<void>;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  metrics: () => ClientMetrics; namespace: (name: string) => NamespaceView;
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
  batcher: (options?: BatcherOptions) => Batcher;
  group: (name: string, options?: StreamGroupOptions) => GroupHandle;
  groups: (options?: CallOptions) => Promise<Array<StreamGroupShard>>; name: string;
  namespace: string; producer: (options?: ProducerOptions) => Promise<IdempotentProducer>;
  publish: (payload: BytesLike, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<BytesLike>,
  options?: PublishOptions) => Promise<PublishResult>;
  routing: (options?: CallOptions) => Promise<StreamRouting>;
  subscribe: (options?: SubscribeOptions) => Promise<Subscription>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<ShardedSubscription>;
  writable: (options?: BatcherOptions) => WritableStream<WritableRecord> }>;
export type CacheHandle = Named<now.CacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) =>
  Promise<Uint8Array<ArrayBufferLike> | null>;
  get: (key: string, options?: CallOptions) => Promise<Uint8Array<ArrayBufferLike> | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string,
  Uint8Array<ArrayBufferLike>>>; getText: (key: string,
  options?: CallOptions) => Promise<null | string>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>; shards: (options?: CallOptions) => Promise<number>;
  watch: (options: WatchOptions) => Promise<CacheWatch> }>;
export type CachePutOptions = Named<now.CachePutOptions, { idempotentRetry?: boolean;
  signal?: AbortSignal; timeoutMs?: number; ttlMs?: number }>;
export type AcceptsCachePutOptions = Kept<CachePutOptions, now.CachePutOptions>;
export type CacheWriteOptions = Named<now.CacheWriteOptions, { idempotentRetry?: boolean;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsCacheWriteOptions = Kept<CacheWriteOptions, now.CacheWriteOptions>;
export type CacheMirror = Named<now.CacheMirror, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  changes: () => AsyncIterable<CacheChange, DeclaredAny, DeclaredAny>; close: () => Promise<void>;
  entries: () => IterableIterator<[string, Uint8Array<ArrayBufferLike>], DeclaredAny, DeclaredAny>;
  failure: now.FelixError | null; get: (key: string) => Uint8Array<ArrayBufferLike> | undefined;
  has: (key: string) => boolean; ready: Promise<void>; size: number }>;
export type CacheChange = Named<now.CacheChange, { key: string;
  previous: Uint8Array<ArrayBufferLike> | undefined; value: Uint8Array<ArrayBufferLike> | null }>;
export type CacheChangeItem = Named<now.CacheChangeItem, { expiresAt: Date | null; key: string;
  offset: bigint; retained: boolean; shard: number; type: "change";
  value: Uint8Array<ArrayBufferLike> | null }>;
export type CacheWatch = Named<now.CacheWatch, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<WatchItem, DeclaredAny, DeclaredAny>;
  close: () => Promise<void>; next: (options?: CallOptions) => Promise<WatchItem | null>;
  resumeOffset: bigint | null; resumeOffsets: () => Map<number, bigint>;
  retainedCount: bigint | null }>;
export type WatchItem = Grown<now.WatchItem, CacheChangeItem | { addr: null | string;
  shard: number; type: "shardMoved" } | { error: now.FelixError; shard: number;
  type: "shardClosed" } | { resumeFrom: bigint; shard: number; type: "lagged" } | { shard: number;
  type: "resnapshot" } | { type: "stateComplete" }>;
export type WatchOptions = Named<now.WatchOptions, {
  from?: ReadonlyMap<number, bigint> | bigint | { [key: number]: bigint }; key?: string;
  onLag?: "end" | "rewatch"; prefix?: string; retained?: boolean; shard?: "all" | number;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsWatchOptions = Kept<WatchOptions, now.WatchOptions>;
export type CounterHandle = Named<now.CounterHandle, {
  add: (key: string, delta: bigint | number, options?: CallOptions) => Promise<bigint>;
  cache: string; get: (key: string, options?: CallOptions) => Promise<bigint | null>;
  namespace: string }>;
export type Claim = Named<now.Claim, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  ack: (options?: CallOptions) => Promise<void>; attempts: number;
  deadLetter: (options?: CallOptions) => Promise<void>; deadline: Date;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>; json: <T = unknown>() => T;
  nack: (options?: CallOptions & { delayMs?: number }) => Promise<void>; offset: bigint;
  payload: Uint8Array<ArrayBufferLike>; publisher?: string; settled: boolean; shard: number;
  skippedBefore: bigint; text: () => string }>;
export type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions) => Promise<void>;
  deadLetter: (options?: CallOptions) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  nack: (options?: CallOptions & { delayMs?: number }) => Promise<void> }>;
export type RecordReference = Named<now.RecordReference, { offset: bigint; shard: number }>;
export type AcceptsRecordReference = Kept<RecordReference, now.RecordReference>;
export type GroupDescription = Named<now.GroupDescription, { shards: ReadonlyArray<GroupShard> }>;
export type GroupHandle = Named<now.GroupHandle, {
  ackAll: (claims: ReadonlyArray<Claim>, options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  consume: (handler: ClaimHandler, options?: GroupWorkerOptions) => GroupWorker;
  deadLetters: (options?: CallOptions) => Promise<Array<RecordReference>>;
  delete: (options?: CallOptions) => Promise<boolean>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>; name: string;
  poll: (options?: PollOptions) => Promise<Array<Claim>>;
  redrive: (record: RecordReference, options?: CallOptions) => Promise<void>;
  seek: (to: StartPosition | { [key: number]: StartPosition }, options?: CallOptions & {
  ifNew?: boolean }) => Promise<Array<GroupPosition>>; stream: string }>;
export type GroupOptions = Named<now.GroupOptions, { assumedVisibilityMs?: number;
  consumer?: string; namespace?: string; shards?: "all" | number }>;
export type AcceptsGroupOptions = Kept<GroupOptions, now.GroupOptions>;
export type GroupPosition = Named<now.GroupPosition, { moved: boolean; offset: bigint;
  shard: number }>;
export type GroupShard = Named<now.GroupShard, { committed: bigint | null; deadLetters: number;
  inFlight: number; lag: bigint; owed: number; shard: number; tail: bigint }>;
export type PollOptions = Named<now.PollOptions, { maxRecords?: number; reclaim?: boolean;
  signal?: AbortSignal; timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsPollOptions = Kept<PollOptions, now.PollOptions>;
export type StreamGroupOptions = Named<now.StreamGroupOptions, { assumedVisibilityMs?: number;
  consumer?: string; shards?: "all" | number }>;
export type AcceptsStreamGroupOptions = Kept<StreamGroupOptions, now.StreamGroupOptions>;
export type StreamGroupShard = Named<now.StreamGroupShard, { committed: bigint | null;
  deadLetters: number; group: string; highestAttempts: number; inFlight: number; lag: bigint;
  oldestClaimMs: number; owed: number; shard: number; tail: bigint }>;
export type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => Promise<Verdict | void> | Verdict | void>;
export type AcceptsClaimHandler = Kept<ClaimHandler, now.ClaimHandler>;
export type GroupWorker = Named<now.GroupWorker, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  done: Promise<void>; stats: () => WorkerStats; stop: () => Promise<void> }>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, claim: Claim) => Verdict | void; prefetch?: number;
  retry?: WorkerRetry; signal?: AbortSignal; visibilityMs?: number; waitMs?: number }>;
export type AcceptsGroupWorkerOptions = Kept<GroupWorkerOptions, now.GroupWorkerOptions>;
export type HandlerContext = Named<now.HandlerContext, { signal: AbortSignal }>;
export type Verdict = Grown<now.Verdict, "ack" | "deadLetter" | "nack" | { nack: {
  delayMs: number } }>;
export type AcceptsVerdict = Kept<Verdict, now.Verdict>;
export type WorkerRetry = Named<now.WorkerRetry, { baseMs?: number; maxAttempts?: number;
  maxMs?: number }>;
export type AcceptsWorkerRetry = Kept<WorkerRetry, now.WorkerRetry>;
export type WorkerStats = Named<now.WorkerStats, { deadLettered: bigint; failed: bigint;
  handled: bigint; held: number; nacked: bigint; reconnects: bigint; running: number;
  staleClaims: bigint }>;
export type ConnectOptions = Named<now.ConnectOptions, { addresses: ReadonlyArray<string> | string;
  clientName?: string; dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks;
  idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
  maxFrameBytes?: number; namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode;
  ackOnCommit?: boolean }; publishers?: boolean; reconnect?: ReconnectPolicy;
  requestTimeoutMs?: number; serverName?: string; signal?: AbortSignal;
  subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy };
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw" }; tenant: string; timeoutMs?: number; tls?: TlsOptions;
  token: (() => Promise<string> | string) | TokenProvider | string; transport?: Transport }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type FlowLimits = Named<now.FlowLimits, { cacheInflight?: number;
  eventRouterMaxPending?: number; publishInflightBytes?: number; publishQueueDepth?: number }>;
export type AcceptsFlowLimits = Kept<FlowLimits, now.FlowLimits>;
export type PoolOptions = Named<now.PoolOptions, { cache?: { connections?: number;
  streamsPerConnection?: number }; eager?: boolean; event?: { connections?: number };
  publish?: { connections?: number; shardStreams?: number; sharding?: "hashStream" | "roundRobin";
  streamsPerConnection?: number }; shared?: { maxConnections?: number;
  streamsPerConnection?: number }; topology?: "perWorkload" | "shared" }>;
export type AcceptsPoolOptions = Kept<PoolOptions, now.PoolOptions>;
export type TlsOptions = Named<now.TlsOptions, { caCerts?: ReadonlyArray<string>;
  caFile?: URL | string; clientCert?: { cert: string; key: string }; offerAlpn?: boolean }>;
export type AcceptsTlsOptions = Kept<TlsOptions, now.TlsOptions>;
export type ReconnectPolicy = Named<now.ReconnectPolicy, { attempts?: number; backoffMs?: number;
  deadlineMs?: number; maxBackoffMs?: number }>;
export type AcceptsReconnectPolicy = Kept<ReconnectPolicy, now.ReconnectPolicy>;
export type PublishOptions = Named<now.PublishOptions, { ack?: AckMode;
  delivery?: "atLeastOnce" | "report"; key?: BytesLike; retrySafe?: boolean; signal?: AbortSignal;
  timeoutMs?: number }>;
export type AcceptsPublishOptions = Kept<PublishOptions, now.PublishOptions>;
export type PublishResult = Named<now.PublishResult, { attempts: number; broker: string;
  count: number; forwarded: boolean; mayBeDuplicated: boolean; offset: bigint | null;
  shard: null | number }>;
export type IdempotentProducer = Named<now.IdempotentProducer, {
  [Symbol.asyncDispose]: () => PromiseLike<void>; close: () => Promise<void>; id: bigint;
  publish: (payload: BytesLike, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<BytesLike>,
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: ReadonlyArray<ReadonlyArray<BytesLike>>,
  options?: ProducerPublishOptions) => Promise<Array<PublishResult>>;
  resolve: (options?: CallOptions) => Promise<void>; state: "inDoubt" | "ready" | "stopped" }>;
export type ProducerOptions = Named<now.ProducerOptions, {
  onUnknownProducer?: "reinitialise" | "throw"; signal?: AbortSignal; timeoutMs?: number;
  window?: number }>;
export type AcceptsProducerOptions = Kept<ProducerOptions, now.ProducerOptions>;
export type ProducerPublishOptions = Named<now.ProducerPublishOptions, { key?: BytesLike;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsProducerPublishOptions = Kept<ProducerPublishOptions,
  now.ProducerPublishOptions>;
export type Batcher = Named<now.Batcher, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  add: (payload: BytesLike, key?: BytesLike) => Promise<PublishResult>; flush: () => Promise<void>;
  pendingBytes: number }>;
export type BatcherOptions = Named<now.BatcherOptions, { ack?: AckMode;
  delivery?: "atLeastOnce" | "report"; maxBytes?: number; maxDelayMs?: number;
  maxRecords?: number }>;
export type AcceptsBatcherOptions = Kept<BatcherOptions, now.BatcherOptions>;
export type WritableRecord = Grown<now.WritableRecord, BytesLike | { key?: BytesLike;
  payload: BytesLike }>;
export type OverflowPolicy = Grown<now.OverflowPolicy, "block" | "dropNew" | "dropOld">;
export type AcceptsOverflowPolicy = Kept<OverflowPolicy, now.OverflowPolicy>;
export type SubscribeOptions = Named<now.SubscribeOptions, { buffer?: { maxBytes?: number;
  maxEvents?: number; overflow?: OverflowPolicy }; follow?: boolean;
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
export type SubscriptionStats = Named<now.SubscriptionStats, { buffered: number; delivered: bigint;
  dropped: bigint; duplicatesDiscarded: bigint; moves: number; resumes: number }>;
export type FelixEvent = Named<now.FelixEvent, { droppedBefore: bigint; json: <T = unknown>() => T;
  namespace: string; offset: bigint | null; payload: Uint8Array<ArrayBufferLike>;
  publisher?: string; shard: number; skippedBefore: bigint; stream: string; tenant: string;
  text: () => string }>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, { buffer?: {
  maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy }; follow?: boolean;
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number;
  resume?: ShardPositions | StreamCheckpoint; resumeDeadlineMs?: number;
  shards?: "all" | ReadonlyArray<number>; signal?: AbortSignal; start?: StartPosition;
  timeoutMs?: number }>;
export type AcceptsShardedSubscribeOptions = Kept<ShardedSubscribeOptions,
  now.ShardedSubscribeOptions>;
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
export type ShardPositions = Grown<now.ShardPositions, ReadonlyMap<number, bigint> | {
  [key: string]: bigint }>;
export type AcceptsShardPositions = Kept<ShardPositions, now.ShardPositions>;
export type StreamCheckpoint = Named<now.StreamCheckpoint, { next: { [key: string]: string };
  stream: string; v: 1 }>;
export type AcceptsStreamCheckpoint = Kept<StreamCheckpoint, now.StreamCheckpoint>;
export type FeatureName = Grown<now.FeatureName,
  "ackOffset" | "ackOnCommit" | "binaryIdempotent" | "cacheDelete" | "cacheShards" | "cacheWatch" |
  "cacheWatchRetained" | "consumerGroup" | "counters" | "errorCodes" | "eventOffsets" |
  "eventSkipped" | "groupAdmin" | "groupClaimControl" | "groupConsumer" | "groupDeadLetters" |
  "groupSkipped" | "idempotentProducer" | "publishPipeline" | "publishWidth" | "publishers" |
  "redirect" | "sequenceReused" | "shardMoved" | "shardOwners" | "streamDeleted" |
  "streamPublishWindow" | "streamShards" | "subscribeQueue" | "subscriptionLagged" | "topology" |
  "unsupported">;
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
  shard: number }) => void; onTokenRefresh?: (info: { error?: Error;
  expiresAt: Date | null }) => void; onUnackedLoss?: (info: { broker: string; bytes: number;
  frames: number }) => void }>;
export type AcceptsClientHooks = Kept<ClientHooks, now.ClientHooks>;
export type FelixLogger = Named<now.FelixLogger, {
  debug: (message: string, fields?: LogFields) => void;
  error: (message: string, fields?: LogFields) => void;
  info: (message: string, fields?: LogFields) => void;
  warn: (message: string, fields?: LogFields) => void }>;
export type AcceptsFelixLogger = Kept<FelixLogger, now.FelixLogger>;
export type LogFields = Named<now.LogFields, {
  [key: string]: bigint | boolean | number | string | undefined }>;
export type AcceptsLogFields = Kept<LogFields, now.LogFields>;
export type ClientMetrics = Named<now.ClientMetrics, { cache: { failed: bigint; hits: bigint;
  inflight: number; misses: bigint; requests: bigint }; connections: { closed: bigint;
  dialed: bigint; failed: bigint; open: number }; groups: { acks: bigint; claims: bigint;
  nacks: bigint; polls: bigint; staleClaims: bigint }; publish: { acked: bigint; bytes: bigint;
  cancelledAfterEnqueue: bigint; failed: bigint; forwarded: bigint; inflightBytes: number;
  outcomeUnknown: bigint; records: bigint; requests: bigint; unackedLost: bigint };
  redirects: bigint; retries: { [key: string]: bigint }; subscribe: { active: number;
  buffered: number; bytes: bigint; dropped: bigint; events: bigint; gaps: bigint;
  resumes: bigint }; tokenRefreshes: bigint }>;
export type TokenProvider = Named<now.TokenProvider, { invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
export type AckMode = Grown<now.AckMode, "none" | "perBatch" | "perMessage">;
export type AcceptsAckMode = Kept<AckMode, now.AckMode>;
export type BrokerInfo = Named<now.BrokerInfo, { addr: string; nodeId: string }>;
export type BytesLike = Grown<now.BytesLike, ArrayBuffer | Uint8Array<ArrayBufferLike> | string>;
export type AcceptsBytesLike = Kept<BytesLike, now.BytesLike>;
export type CallOptions = Named<now.CallOptions, { signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsCallOptions = Kept<CallOptions, now.CallOptions>;
export type ConnectionInfo = Named<now.ConnectionInfo, { broker: string; openedAt: Date;
  role: ConnectionRole; state: "closed" | "draining" | "open"; streams: number }>;
export type ConnectionRole = Grown<now.ConnectionRole, "cache" | "event" | "publish" | "shared">;
export type Offset = Named<now.Offset, bigint>;
export type AcceptsOffset = Kept<Offset, now.Offset>;
export type ShardOwner = Named<now.ShardOwner, { addr: null | string; generation: bigint;
  nodeId: string; shard: number }>;
export type StartPosition = Grown<now.StartPosition, "earliest" | "latest" | bigint>;
export type AcceptsStartPosition = Kept<StartPosition, now.StartPosition>;
export type StreamRouting = Named<now.StreamRouting, { mapping: "jumpHash" | "modulo";
  shards: number }>;
export type FelixError = Kept<now.FelixError, { attempts: number; broker?: string;
  brokerCode?: string; code: import("@felix/client/admin").FelixErrorCode;
  detail?: { [key: string]: number | string }; name: string; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: import("@felix/client/admin").RetryClass;
  retryable: boolean }>;
export type ByteStream = Named<now.ByteStream, { cancel: () => void; finish: () => Promise<void>;
  read: (into: Uint8Array<ArrayBuffer>) => Promise<Uint8Array<ArrayBuffer> | null>;
  reset: (applicationCode: number) => void;
  write: (bytes: Uint8Array<ArrayBufferLike>) => Promise<void> }>;
export type AcceptsByteStream = Kept<ByteStream, now.ByteStream>;
export type CloseInfo = Named<now.CloseInfo, { applicationCode: number;
  by: "local" | "lost" | "peer"; reason: string }>;
export type AcceptsCloseInfo = Kept<CloseInfo, now.CloseInfo>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: ReadonlyArray<string>;
  connectionWindowBytes?: number; idleTimeoutMs?: number; keepAliveMs?: number;
  maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number;
  streamWindowBytes?: number }>;
export type Connection = Named<now.Connection, {
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  peerCertificate: Uint8Array<ArrayBufferLike> | null; remoteAddress: string }>;
export type AcceptsConnection = Kept<Connection, now.Connection>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, {
  alpn?: ReadonlyArray<string>; caCerts?: ReadonlyArray<string>;
  clientCertificate?: { cert: string; key: string }; connectionWindowBytes?: number;
  handshakeTimeoutMs?: number; hostname: string; idleTimeoutMs?: number; keepAliveMs?: number;
  maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number; port: number;
  serverName?: string; signal?: AbortSignal; streamWindowBytes?: number }>;
export type AcceptsTransportConnectOptions = Kept<TransportConnectOptions,
  now.TransportConnectOptions>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type AcceptsIncomingConnection = Kept<IncomingConnection, now.IncomingConnection>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type ListenOptions = Named<now.ListenOptions, { alpn?: ReadonlyArray<string>; cert: string;
  clientCa?: string; connectionWindowBytes?: number; hostname: string; idleTimeoutMs?: number;
  keepAliveMs?: number; key: string; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; port: number; streamWindowBytes?: number }>;
export type AcceptsListenOptions = Kept<ListenOptions, now.ListenOptions>;
export type ReceiveStream = Named<now.ReceiveStream, { cancel: () => void;
  read: (into: Uint8Array<ArrayBuffer>) => Promise<Uint8Array<ArrayBuffer> | null> }>;
export type AcceptsReceiveStream = Kept<ReceiveStream, now.ReceiveStream>;
export type SendStream = Named<now.SendStream, { finish: () => Promise<void>;
  reset: (applicationCode: number) => void;
  write: (bytes: Uint8Array<ArrayBufferLike>) => Promise<void> }>;
export type AcceptsSendStream = Kept<SendStream, now.SendStream>;
export type Transport = Named<now.Transport, { canReset: boolean; canVerifyClients: boolean;
  connect: (options: TransportConnectOptions) => Promise<Connection>;
  listen: (options: ListenOptions) => Promise<Listener>; name: "native" | "quiche" }>;
export type AcceptsTransport = Kept<Transport, now.Transport>;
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
    onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; tls?: TlsOptions;
    token?: (() => Promise<string> | string) | TokenProvider | string; transport?: Transport };
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number;
    keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger; maxFrameBytes?: number;
    namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode; ackOnCommit?: boolean };
    publishers?: boolean; reconnect?: ReconnectPolicy; requestTimeoutMs?: number;
    serverName?: string; signal?: AbortSignal; subscribe?: { buffer?: { maxBytes?: number;
    maxEvents?: number; overflow?: OverflowPolicy };
    onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw" }; tenant?: string; timeoutMs?: number; tls?: TlsOptions;
    token?: (() => Promise<string> | string) | TokenProvider | string;
    transport?: Transport }) => Promise<FelixClient>;
}>;
