// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type FelixClient = Named<now.FelixClient, AsyncDisposable & { tenant: string;
  closed: boolean; namespace: (name: string) => NamespaceView;
  stream: (name: string, options?: { namespace?: string }) => StreamHandle;
  cache: (name: string, options?: { namespace?: string }) => CacheHandle;
  counters: (cache: string, options?: { namespace?: string }) => CounterHandle;
  group: (stream: string, group: string, options?: GroupOptions) => GroupHandle;
  endpoints: () => readonly string[];
  refreshTopology: (options?: CallOptions) => Promise<readonly BrokerInfo[]>;
  shardOwners: (kind: "stream" | "cache", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<readonly ShardOwner[]>;
  supports: (feature: FeatureName) => boolean; connections: () => readonly ConnectionInfo[];
  flush: (options?: CallOptions) => Promise<void>; metrics: () => ClientMetrics;
  close: (options?: { drainMs?: number }) => Promise<void> }>;
export type NamespaceView = Named<now.NamespaceView, { name: string;
  stream: (name: string) => StreamHandle; cache: (name: string) => CacheHandle;
  counters: (cache: string) => CounterHandle;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle }>;
export type StreamHandle = Named<now.StreamHandle, { namespace: string; name: string;
  publish: (payload: BytesLike, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: readonly BytesLike[],
  options?: PublishOptions) => Promise<PublishResult>;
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
  getMany: (keys: readonly string[], options?: CallOptions) => Promise<Map<string, Uint8Array>>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>;
  shards: (options?: CallOptions) => Promise<number> }>;
export type CachePutOptions = Named<now.CachePutOptions, CacheWriteOptions & { ttlMs?: number }>;
export type CacheWriteOptions = Named<now.CacheWriteOptions, CallOptions & {
  idempotentRetry?: boolean }>;
export type CacheMirror = Named<now.CacheMirror, AsyncDisposable & { ready: Promise<void>;
  size: number; failure: now.FelixError | null; get: (key: string) => Uint8Array | undefined;
  has: (key: string) => boolean; entries: () => IterableIterator<[string, Uint8Array]>;
  changes: () => AsyncIterable<CacheChange>; close: () => Promise<void> }>;
export type CacheChange = Named<now.CacheChange, { key: string; value: Uint8Array | null;
  previous: Uint8Array | undefined }>;
export type CacheChangeItem = Named<now.CacheChangeItem, { type: "change"; key: string;
  value: Uint8Array | null; offset: Offset; shard: number; expiresAt: Date | null;
  retained: boolean }>;
export type CacheWatch = Named<now.CacheWatch, AsyncIterable<WatchItem> & AsyncDisposable & {
  retainedCount: bigint | null; resumeOffset: Offset | null;
  resumeOffsets: () => Map<number, Offset>;
  next: (options?: CallOptions) => Promise<WatchItem | null>; close: () => Promise<void> }>;
export type WatchItem = Grown<now.WatchItem, CacheChangeItem | { type: "stateComplete" } | {
  type: "lagged"; shard: number; resumeFrom: Offset } | { type: "resnapshot";
  shard: number } | { type: "shardMoved"; shard: number;
  addr: string | null } | { type: "shardClosed"; shard: number; error: now.FelixError }>;
export type WatchOptions = Named<now.WatchOptions, CallOptions & { key?: string; prefix?: string;
  retained?: boolean; from?: Offset | Readonly<Record<number, Offset>> | ReadonlyMap<number,
  Offset>; shard?: number | "all"; onLag?: "rewatch" | "end" }>;
export type CounterHandle = Named<now.CounterHandle, { namespace: string; cache: string;
  add: (key: string, delta: bigint | number, options?: CallOptions) => Promise<bigint>;
  get: (key: string, options?: CallOptions) => Promise<bigint | null> }>;
export type Claim = Named<now.Claim, ClaimControl & AsyncDisposable & { shard: number;
  offset: Offset; attempts: number; payload: Uint8Array; publisher?: string; skippedBefore: bigint;
  deadline: Date; settled: boolean; text: () => string; json: <T = unknown>() => T }>;
export type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions) => Promise<void>;
  nack: (options?: CallOptions & { delayMs?: number }) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  deadLetter: (options?: CallOptions) => Promise<void> }>;
export type RecordReference = Named<now.RecordReference, { shard: number; offset: Offset }>;
export type GroupDescription = Named<now.GroupDescription, { shards: readonly GroupShard[] }>;
export type GroupHandle = Named<now.GroupHandle, { stream: string; name: string;
  poll: (options?: PollOptions) => Promise<Claim[]>;
  ackAll: (claims: readonly Claim[], options?: CallOptions) => Promise<void>;
  claimed: (record: RecordReference & { attempts?: number }) => ClaimControl;
  deadLetters: (options?: CallOptions) => Promise<RecordReference[]>;
  discard: (record: RecordReference, options?: CallOptions) => Promise<void>;
  redrive: (record: RecordReference, options?: CallOptions) => Promise<void>;
  seek: (to: StartPosition | Readonly<Record<number, StartPosition>>, options?: CallOptions & {
  ifNew?: boolean }) => Promise<GroupPosition[]>;
  describe: (options?: CallOptions) => Promise<GroupDescription>;
  delete: (options?: CallOptions) => Promise<boolean>;
  consume: (handler: ClaimHandler, options?: GroupWorkerOptions) => GroupWorker }>;
export type GroupOptions = Named<now.GroupOptions, StreamGroupOptions & { namespace?: string }>;
export type GroupPosition = Named<now.GroupPosition, RecordReference & { moved: boolean }>;
export type GroupShard = Named<now.GroupShard, { shard: number; committed: Offset | null;
  tail: Offset; lag: bigint; inFlight: number; owed: number; deadLetters: number }>;
export type PollOptions = Named<now.PollOptions, CallOptions & { maxRecords?: number;
  waitMs?: number; visibilityMs?: number; reclaim?: boolean }>;
export type StreamGroupOptions = Named<now.StreamGroupOptions, { shards?: "all" | number;
  consumer?: string; assumedVisibilityMs?: number }>;
export type StreamGroupShard = Named<now.StreamGroupShard, GroupShard & { group: string;
  oldestClaimMs: number; highestAttempts: number }>;
export type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => void | Verdict | (Promise<void | Verdict>)>;
export type GroupWorker = Named<now.GroupWorker, AsyncDisposable & { done: Promise<void>;
  stop: () => Promise<void>; stats: () => WorkerStats }>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  prefetch?: number; waitMs?: number; visibilityMs?: number; heartbeat?: boolean;
  retry?: WorkerRetry; onError?: (error: unknown, claim: Claim) => Verdict | void;
  signal?: AbortSignal; drainMs?: number }>;
export type HandlerContext = Named<now.HandlerContext, { signal: AbortSignal }>;
export type Verdict = Grown<now.Verdict, "ack" | "nack" | "deadLetter" | { nack: {
  delayMs: number } }>;
export type WorkerRetry = Named<now.WorkerRetry, { baseMs?: number; maxMs?: number;
  maxAttempts?: number }>;
export type WorkerStats = Named<now.WorkerStats, { handled: bigint; failed: bigint; nacked: bigint;
  deadLettered: bigint; staleClaims: bigint; running: number; held: number; reconnects: bigint }>;
export type ConnectOptions = Named<now.ConnectOptions, { addresses: string | (readonly string[]);
  tenant: string; namespace?: string;
  token: string | TokenProvider | ((() => string | Promise<string>)); serverName?: string;
  tls?: TlsOptions; clientName?: string; discovery?: boolean; pools?: PoolOptions;
  reconnect?: ReconnectPolicy; limits?: FlowLimits; publish?: { ack?: AckMode;
  ackOnCommit?: boolean }; subscribe?: Pick<SubscribeOptions,
  "buffer" | "onGap" | "onCursorError">; publishers?: boolean; requestTimeoutMs?: number;
  dialTimeoutMs?: number; keepAliveMs?: number; idleTimeoutMs?: number; maxFrameBytes?: number;
  logger?: FelixLogger; hooks?: ClientHooks; transport?: import("@felix/transport").Transport;
  signal?: AbortSignal; timeoutMs?: number }>;
export type FlowLimits = Named<now.FlowLimits, { publishQueueDepth?: number;
  publishInflightBytes?: number; cacheInflight?: number; eventRouterMaxPending?: number }>;
export type PoolOptions = Named<now.PoolOptions, { topology?: "perWorkload" | "shared";
  event?: { connections?: number }; cache?: { connections?: number;
  streamsPerConnection?: number }; publish?: { connections?: number; streamsPerConnection?: number;
  sharding?: "hashStream" | "roundRobin"; shardStreams?: number };
  shared?: { maxConnections?: number; streamsPerConnection?: number }; eager?: boolean }>;
export type TlsOptions = Named<now.TlsOptions, { caCerts?: readonly string[];
  caFile?: string | URL; clientCert?: { cert: string; key: string }; offerAlpn?: boolean }>;
export type ReconnectPolicy = Named<now.ReconnectPolicy, { attempts?: number; backoffMs?: number;
  maxBackoffMs?: number; deadlineMs?: number }>;
export type PublishOptions = Named<now.PublishOptions, CallOptions & { key?: BytesLike;
  ack?: AckMode; delivery?: "report" | "atLeastOnce"; retrySafe?: boolean }>;
export type PublishResult = Named<now.PublishResult, { offset: Offset | null; count: number;
  shard: number | null; broker: string; forwarded: boolean; attempts: number;
  mayBeDuplicated: boolean }>;
export type IdempotentProducer = Named<now.IdempotentProducer, AsyncDisposable & { id: bigint;
  state: "ready" | "inDoubt" | "stopped";
  publish: (payload: BytesLike, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: readonly BytesLike[],
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: readonly (readonly BytesLike[])[],
  options?: ProducerPublishOptions) => Promise<PublishResult[]>;
  resolve: (options?: CallOptions) => Promise<void>; close: () => Promise<void> }>;
export type ProducerOptions = Named<now.ProducerOptions, CallOptions & { window?: number;
  onUnknownProducer?: "throw" | "reinitialise" }>;
export type ProducerPublishOptions = Named<now.ProducerPublishOptions, CallOptions & {
  key?: BytesLike }>;
export type Batcher = Named<now.Batcher, AsyncDisposable & { pendingBytes: number;
  add: (payload: BytesLike, key?: BytesLike) => Promise<PublishResult>;
  flush: () => Promise<void> }>;
export type BatcherOptions = Named<now.BatcherOptions, { ack?: AckMode;
  delivery?: "report" | "atLeastOnce"; maxRecords?: number; maxBytes?: number;
  maxDelayMs?: number }>;
export type WritableRecord = Grown<now.WritableRecord, BytesLike | { payload: BytesLike;
  key?: BytesLike }>;
export type OverflowPolicy = Grown<now.OverflowPolicy, "block" | "dropNew" | "dropOld">;
export type SubscribeOptions = Named<now.SubscribeOptions, CallOptions & { start?: StartPosition;
  shard?: number; queueCapacity?: number; buffer?: { maxEvents?: number; maxBytes?: number;
  overflow?: OverflowPolicy }; onGap?: "resume" | "report" | "throw";
  onCursorError?: "throw" | "nearest" | "earliest" | "latest"; follow?: boolean;
  resumeDeadlineMs?: number }>;
export type Subscription = Named<now.Subscription, AsyncIterable<FelixEvent> & AsyncDisposable & {
  stream: string; shard: number; startOffset: Offset | null; liveOffset: Offset | null;
  caughtUp: Promise<void>; position: Offset | null; stats: SubscriptionStats; closed: boolean;
  next: (options?: CallOptions) => Promise<FelixEvent | null>;
  readBatch: (max: number, options?: CallOptions) => Promise<FelixEvent[]>;
  readable: () => ReadableStream<FelixEvent>; close: () => Promise<void> }>;
export type SubscriptionStats = Named<now.SubscriptionStats, { delivered: bigint; dropped: bigint;
  duplicatesDiscarded: bigint; resumes: number; moves: number; buffered: number }>;
export type FelixEvent = Named<now.FelixEvent, { tenant: string; namespace: string; stream: string;
  shard: number; payload: Uint8Array; offset: Offset | null; skippedBefore: bigint;
  droppedBefore: bigint; publisher?: string; text: () => string; json: <T = unknown>() => T }>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, Omit<SubscribeOptions,
  "shard"> & { shards?: "all" | (readonly number[]); resume?: ShardPositions | StreamCheckpoint }>;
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
export type ShardPositions = Grown<now.ShardPositions, ReadonlyMap<number,
  Offset> | Readonly<Record<string, Offset>>>;
export type StreamCheckpoint = Named<now.StreamCheckpoint, { v: 1; stream: string;
  next: Readonly<Record<string, string>> }>;
export type FeatureName = Grown<now.FeatureName,
  "ackOffset" | "ackOnCommit" | "binaryIdempotent" | "cacheDelete" | "cacheShards" | "cacheWatch" |
  "cacheWatchRetained" | "consumerGroup" | "counters" | "errorCodes" | "eventOffsets" |
  "eventSkipped" | "groupAdmin" | "groupClaimControl" | "groupConsumer" | "groupDeadLetters" |
  "groupSkipped" | "idempotentProducer" | "publishers" | "publishPipeline" | "publishWidth" |
  "redirect" | "sequenceReused" | "shardMoved" | "shardOwners" | "streamDeleted" |
  "streamPublishWindow" | "streamShards" | "subscribeQueue" | "subscriptionLagged" | "topology" |
  "unsupported">;
export type ClientHooks = Named<now.ClientHooks, { onConnect?: (info: { broker: string;
  role: string; features: readonly string[]; ms: number }) => void;
  onDisconnect?: (info: { broker: string; role: string; code?: number; reason?: string;
  error?: now.FelixError }) => void; onRedirect?: (info: { operation: string; resource: string;
  from: string; to: string; generation: bigint }) => void; onRetry?: (info: { operation: string;
  resource?: string; attempt: number; delayMs: number; error: now.FelixError }) => void;
  onForwarded?: (info: { resource: string; shard: number; owner: string }) => void;
  onDrop?: (info: { resource: string; shard: number; dropped: bigint; from: Offset;
  to: Offset }) => void; onGapPossible?: (info: { resource: string; shard: number }) => void;
  onUnackedLoss?: (info: { broker: string; frames: number; bytes: number }) => void;
  onShardMoved?: (info: { resource: string; shard: number; addr: string | null;
  generation: bigint }) => void; onTokenRefresh?: (info: { expiresAt: Date | null;
  error?: Error }) => void }>;
export type FelixLogger = Named<now.FelixLogger, {
  debug: (message: string, fields?: LogFields) => void;
  info: (message: string, fields?: LogFields) => void;
  warn: (message: string, fields?: LogFields) => void;
  error: (message: string, fields?: LogFields) => void }>;
export type LogFields = Named<now.LogFields, Record<string,
  string | number | bigint | boolean | undefined>>;
export type ClientMetrics = Named<now.ClientMetrics, { connections: { open: number; dialed: bigint;
  failed: bigint; closed: bigint }; publish: { requests: bigint; records: bigint; bytes: bigint;
  acked: bigint; failed: bigint; outcomeUnknown: bigint; forwarded: bigint; unackedLost: bigint;
  inflightBytes: number; cancelledAfterEnqueue: bigint }; subscribe: { active: number;
  events: bigint; bytes: bigint; dropped: bigint; gaps: bigint; resumes: bigint;
  buffered: number }; cache: { requests: bigint; hits: bigint; misses: bigint; failed: bigint;
  inflight: number }; groups: { polls: bigint; claims: bigint; acks: bigint; nacks: bigint;
  staleClaims: bigint }; retries: Readonly<Record<string, bigint>>; redirects: bigint;
  tokenRefreshes: bigint }>;
export type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void }>;
export type AckMode = Grown<now.AckMode, "none" | "perMessage" | "perBatch">;
export type BrokerInfo = Named<now.BrokerInfo, { nodeId: string; addr: string }>;
export type BytesLike = Grown<now.BytesLike, Uint8Array | ArrayBuffer | string>;
export type CallOptions = Named<now.CallOptions, { signal?: AbortSignal; timeoutMs?: number }>;
export type ConnectionInfo = Named<now.ConnectionInfo, { broker: string; role: ConnectionRole;
  streams: number; state: "open" | "draining" | "closed"; openedAt: Date }>;
export type ConnectionRole = Grown<now.ConnectionRole, "event" | "cache" | "publish" | "shared">;
export type Offset = Named<now.Offset, bigint>;
export type ShardOwner = Named<now.ShardOwner, { shard: number; nodeId: string;
  addr: string | null; generation: bigint }>;
export type StartPosition = Grown<now.StartPosition, "latest" | "earliest" | Offset>;
export type StreamRouting = Named<now.StreamRouting, { shards: number;
  mapping: "modulo" | "jumpHash" }>;
export type FelixError = Kept<now.FelixError, Error & { name: string; code: any;
  brokerCode?: string; retry?: any; detail?: any; retryable: boolean; outcomeUnknown: boolean;
  operation: string; resource?: string; broker?: string; attempts: number }>;
export type ByteStream = Named<now.ByteStream, ReceiveStream & SendStream & object>;
export type CloseInfo = Named<now.CloseInfo, { by: "local" | "peer" | "lost";
  applicationCode: number; reason: string }>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: readonly string[];
  keepAliveMs?: number; idleTimeoutMs?: number; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; connectionWindowBytes?: number; streamWindowBytes?: number }>;
export type Connection = Named<now.Connection, { remoteAddress: string;
  peerCertificate: Uint8Array | null; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void }>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, CommonOptions & {
  hostname: string; port: number; serverName?: string; caCerts?: readonly string[];
  clientCertificate?: { cert: string; key: string }; handshakeTimeoutMs?: number;
  signal?: AbortSignal }>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string;
  port: number; cert: string; key: string; clientCa?: string }>;
export type ReceiveStream = Named<now.ReceiveStream, {
  read: (into: Uint8Array<ArrayBuffer>) => Promise<Uint8Array<ArrayBuffer> | null>;
  cancel: () => void }>;
export type SendStream = Named<now.SendStream, { write: (bytes: Uint8Array) => Promise<void>;
  finish: () => Promise<void>; reset: (applicationCode: number) => void }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche"; canReset: boolean;
  canVerifyClients: boolean; listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type Values = Kept<typeof now, { connect: (options: ConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: Readonly<Record<string, string | undefined>>) => Partial<ConnectOptions>;
  connectFromEnv: (overrides?: Partial<ConnectOptions>) => Promise<FelixClient>; }>;
