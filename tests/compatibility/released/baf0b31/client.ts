// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/client gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/client";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type FelixClient = Named<now.FelixClient, AsyncDisposable & { tenant: string; closed: boolean;
  inspect: Inspector; namespace: (name: string) => NamespaceView;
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
type HandleOptions = Named<now.HandleOptions, { namespace?: string; create?: boolean }>;
type NamespaceView = Named<now.NamespaceView, { name: string;
  stream: (name: string, options?: Omit<HandleOptions, "namespace">) => StreamHandle;
  cache: (name: string, options?: Omit<HandleOptions, "namespace">) => CacheHandle;
  counters: (cache: string, options?: Omit<HandleOptions, "namespace">) => CounterHandle;
  queue: <Data = unknown, Result = unknown>(name: string, options?: Omit<QueueOptions<Data>,
  "namespace">) => QueueHandle<Data, Result>;
  group: (stream: string, group: string, options?: StreamGroupOptions) => GroupHandle }>;
type StreamHandle = Named<now.StreamHandle, { namespace: string; name: string;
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
type CacheHandle = Named<now.CacheHandle, { namespace: string; name: string;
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
type CachePutOptions = Named<now.CachePutOptions, CacheWriteOptions & { ttlMs?: number }>;
type CacheWriteOptions = Named<now.CacheWriteOptions, CallOptions & { idempotentRetry?: boolean }>;
type CacheEntry = Named<now.CacheEntry, { value: Uint8Array; version: bigint; text: () => string }>;
type KeyPage = Named<now.KeyPage, { keys: string[]; next: string | undefined }>;
type KeysOptions = Named<now.KeysOptions, CallOptions & { prefix?: string | undefined;
  after?: string | undefined; limit?: number | undefined }>;
type CacheMirror = Named<now.CacheMirror, AsyncDisposable & { ready: Promise<void>; size: number;
  failure: now.FelixError | null; get: (key: string) => Uint8Array | undefined;
  has: (key: string) => boolean; entries: () => IterableIterator<[string, Uint8Array]>;
  changes: () => AsyncIterable<CacheChange>; close: () => Promise<void> }>;
type CacheChange = Named<now.CacheChange, { key: string; value: Uint8Array | null;
  previous: Uint8Array | undefined }>;
type CacheChangeItem = Named<now.CacheChangeItem, { type: "change"; key: string;
  value: Uint8Array | null; offset: Offset; shard: number; expiresAt: Date | null;
  retained: boolean; expired: boolean; text: () => string | null }>;
type CacheWatch = Named<now.CacheWatch, AsyncIterable<WatchItem> & AsyncDisposable & {
  retainedCount: bigint | null; resumeOffset: Offset | null;
  resumeOffsets: () => Map<number, Offset>;
  next: (options?: CallOptions) => Promise<WatchItem | null>; close: () => Promise<void> }>;
type WatchItem = Grown<now.WatchItem, CacheChangeItem | { type: "stateComplete" } | {
  type: "lagged"; shard: number; resumeFrom: Offset } | { type: "resnapshot";
  shard: number } | { type: "shardMoved"; shard: number;
  addr: string | null } | { type: "shardClosed"; shard: number; error: now.FelixError }>;
type WatchOptions = Named<now.WatchOptions, CallOptions & { key?: string; prefix?: string;
  retained?: boolean; from?: Offset | Readonly<Record<number, Offset>> | ReadonlyMap<number,
  Offset>; shard?: number | "all"; onLag?: "rewatch" | "end"; resumeDeadlineMs?: number }>;
type CounterHandle = Named<now.CounterHandle, { namespace: string; cache: string;
  add: (key: string, delta: bigint | number, options?: CallOptions) => Promise<bigint>;
  get: (key: string, options?: CallOptions) => Promise<bigint | null> }>;
type Claim = Named<now.Claim, ClaimControl & AsyncDisposable & { shard: number; offset: Offset;
  attempts: number; payload: Uint8Array; recordKey: Uint8Array | undefined;
  headers: readonly (readonly [string, Uint8Array])[]; publisher?: string; time?: Date | undefined;
  skippedBefore: bigint; deadline: Date; settled: boolean;
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions & {
  result?: BytesLike | undefined }) => Promise<void>;
  nack: (options?: CallOptions & { delayMs?: number;
  reason?: string | undefined }) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  deadLetter: (options?: CallOptions & { reason?: string | undefined }) => Promise<void> }>;
type DeadLetter = Named<now.DeadLetter, RecordReference & { payload: Uint8Array; attempts: number;
  reason: string | null; text: () => string; json: <T = unknown>() => T }>;
type RecordReference = Named<now.RecordReference, { shard: number; offset: Offset }>;
type GroupDescription = Named<now.GroupDescription, { shards: readonly GroupShard[] }>;
type GroupHandle = Named<now.GroupHandle, { stream: string; name: string;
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
type GroupOptions = Named<now.GroupOptions, StreamGroupOptions & { namespace?: string }>;
type GroupPosition = Named<now.GroupPosition, RecordReference & { moved: boolean }>;
type GroupShard = Named<now.GroupShard, { shard: number; committed: Offset | null; tail: Offset;
  lag: bigint; inFlight: number; owed: number; deadLetters: number }>;
type PollOptions = Named<now.PollOptions, CallOptions & { maxRecords?: number; waitMs?: number;
  visibilityMs?: number; reclaim?: boolean }>;
type StreamGroupOptions = Named<now.StreamGroupOptions, { shards?: "all" | number;
  consumer?: string; assumedVisibilityMs?: number }>;
type StreamGroupShard = Named<now.StreamGroupShard, GroupShard & { group: string;
  oldestClaimMs: number; highestAttempts: number; waiting: number }>;
type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => void | Verdict | (Promise<void | Verdict>)>;
type GroupWorker = Named<now.GroupWorker, AsyncDisposable & { done: Promise<void>;
  stop: () => Promise<void>; stats: () => WorkerStats }>;
type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number; prefetch?: number;
  waitMs?: number; visibilityMs?: number; heartbeat?: boolean; retry?: WorkerRetry;
  onError?: (error: unknown, claim: Claim) => Verdict | void; signal?: AbortSignal;
  drainMs?: number }>;
type HandlerContext = Named<now.HandlerContext, { signal: AbortSignal }>;
type Verdict = Grown<now.Verdict, "ack" | "nack" | "deadLetter" | { nack: { delayMs: number } }>;
type WorkerRetry = Named<now.WorkerRetry, { baseMs?: number; maxMs?: number;
  maxAttempts?: number }>;
type WorkerStats = Named<now.WorkerStats, { handled: bigint; failed: bigint; nacked: bigint;
  deadLettered: bigint; staleClaims: bigint; running: number; held: number; reconnects: bigint }>;
type ConnectOptions = Named<now.ConnectOptions, { addresses: string | (readonly string[]);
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
type ControlPlaneAccess = Named<now.ControlPlaneAccess, { url: string | (readonly string[]);
  token: string | TokenProvider; caCerts?: readonly string[] }>;
type CredentialConnectOptions = Named<now.CredentialConnectOptions, Partial<Omit<ConnectOptions,
  "token">> & { credentials: CredentialsSource }>;
type FlowLimits = Named<now.FlowLimits, { publishQueueDepth?: number;
  publishInflightBytes?: number; cacheInflight?: number; eventRouterMaxPending?: number }>;
type PoolOptions = Named<now.PoolOptions, { topology?: "perWorkload" | "shared";
  event?: { connections?: number }; cache?: { connections?: number;
  streamsPerConnection?: number }; publish?: { connections?: number; streamsPerConnection?: number;
  sharding?: "hashStream" | "roundRobin"; shardStreams?: number };
  shared?: { maxConnections?: number; streamsPerConnection?: number }; eager?: boolean }>;
type TlsOptions = Named<now.TlsOptions, { caCerts?: readonly string[]; caFile?: string | URL;
  clientCert?: { cert: string; key: string }; offerAlpn?: boolean }>;
type Credentials = Named<now.Credentials, { name: string; tenant: string; namespace?: string;
  secret: string; controlPlanes: readonly string[]; brokers: readonly string[];
  serverName?: string; ca?: string }>;
type CredentialsSource = Grown<now.CredentialsSource, string | URL | Credentials>;
type ReconnectPolicy = Named<now.ReconnectPolicy, { attempts?: number; backoffMs?: number;
  maxBackoffMs?: number; deadlineMs?: number }>;
type PublishOptions = Named<now.PublishOptions, CallOptions & ShardChoice & RecordFields & {
  ack?: AckMode; delivery?: "report" | "atLeastOnce"; retrySafe?: boolean; expectedOffset?: Offset;
  delayMs?: number }>;
type PublishResult = Named<now.PublishResult, { offset: Offset | null; count: number;
  shard: number | null; broker: string; forwarded: boolean; attempts: number;
  mayBeDuplicated: boolean }>;
type IdempotentProducer = Named<now.IdempotentProducer, AsyncDisposable & { id: bigint;
  state: "ready" | "inDoubt" | "stopped";
  publish: (payload: BytesLike, options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: readonly RecordLike[],
  options?: ProducerPublishOptions) => Promise<PublishResult>;
  publishBatches: (batches: readonly (readonly RecordLike[])[],
  options?: ProducerPublishOptions) => Promise<PublishResult[]>;
  resolve: (options?: CallOptions) => Promise<void>; close: () => Promise<void> }>;
type ProducerOptions = Named<now.ProducerOptions, CallOptions & { window?: number;
  onUnknownProducer?: "throw" | "reinitialise" }>;
type ProducerPublishOptions = Named<now.ProducerPublishOptions,
  CallOptions & ShardChoice & RecordFields & object>;
type CommitOptions = Named<now.CommitOptions, StateOptions & {
  changes?: (Readonly<Record<string, BytesLike | null>>) | (ReadonlyMap<string, BytesLike | null>);
  expectedOffset?: Offset }>;
type CommitResult = Named<now.CommitResult, { offset: Offset; shard: number }>;
type StateOptions = Named<now.StateOptions, CallOptions & ShardChoice & object>;
type StateValue = Named<now.StateValue, { value: Uint8Array | null; version: Offset | null;
  asOf: Offset | null; text: () => string | null }>;
type PublishManyOptions = Named<now.PublishManyOptions, Omit<PublishOptions,
  "key" | "shard" | "expectedOffset">>;
type HeadersLike = Grown<now.HeadersLike, Readonly<Record<string,
  BytesLike>> | Iterable<readonly [string, BytesLike]>>;
type KeyedRecord = Grown<now.KeyedRecord, BytesLike | ((RecordFields & { payload: BytesLike;
  key?: BytesLike }))>;
type RecordFields = Named<now.RecordFields, { recordKey?: BytesLike | undefined;
  headers?: HeadersLike | undefined }>;
type RecordLike = Grown<now.RecordLike, BytesLike | ((RecordFields & { payload: BytesLike }))>;
type TrimOptions = Named<now.TrimOptions, CallOptions & { shard?: number; expectedOffset: Offset;
  headers?: BytesLike }>;
type TrimResult = Named<now.TrimResult, { offset: Offset | null; oldest: Offset }>;
type ShardChoice = Named<now.ShardChoice, { key?: BytesLike; shard?: number }>;
type ReadOptions = Named<now.ReadOptions, CallOptions & { shard?: number; from?: Offset;
  end?: Offset; maxRecords?: number; maxBytes?: number }>;
type StoredRecord = Named<now.StoredRecord, { offset: Offset; payload: Uint8Array;
  time?: Date | undefined; publisher?: string; text: () => string; json: <T = unknown>() => T }>;
type StreamPage = Named<now.StreamPage, { records: readonly StoredRecord[]; next: Offset }>;
type Batcher = Named<now.Batcher, AsyncDisposable & { pendingBytes: number;
  add: (record: RecordLike, key?: BytesLike) => Promise<PublishResult>;
  flush: () => Promise<void> }>;
type BatcherOptions = Named<now.BatcherOptions, { ack?: AckMode;
  delivery?: "report" | "atLeastOnce"; maxRecords?: number; maxBytes?: number;
  maxDelayMs?: number }>;
type WritableRecord = Named<now.WritableRecord, KeyedRecord>;
type OverflowPolicy = Grown<now.OverflowPolicy, "block" | "dropNew" | "dropOld">;
type SubscribeOptions = Named<now.SubscribeOptions, CallOptions & { start?: StartPosition;
  end?: Offset; shard?: number; queueCapacity?: number; buffer?: { maxEvents?: number;
  maxBytes?: number; overflow?: OverflowPolicy }; onGap?: "resume" | "report" | "throw";
  onCursorError?: "throw" | "nearest" | "earliest" | "latest"; follow?: boolean;
  resumeDeadlineMs?: number }>;
type Subscription = Named<now.Subscription, AsyncIterable<FelixEvent> & AsyncDisposable & {
  stream: string; shard: number; startOffset: Offset | null; liveOffset: Offset | null;
  caughtUp: Promise<void>; position: Offset | null; stats: SubscriptionStats; closed: boolean;
  next: (options?: CallOptions) => Promise<FelixEvent | null>;
  readBatch: (max: number, options?: CallOptions) => Promise<FelixEvent[]>;
  readable: () => ReadableStream<FelixEvent>; close: () => Promise<void> }>;
type SubscriptionStats = Named<now.SubscriptionStats, { delivered: bigint; dropped: bigint;
  duplicatesDiscarded: bigint; resumes: number; moves: number; buffered: number }>;
type FelixEvent = Named<now.FelixEvent, { tenant: string; namespace: string; stream: string;
  shard: number; payload: Uint8Array; offset: Offset | null; skippedBefore: bigint;
  droppedBefore: bigint; publisher?: string; time?: Date | undefined;
  recordKey: Uint8Array | undefined; headers: readonly (readonly [string, Uint8Array])[];
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, Without<SubscribeOptions,
  "shard" | "end"> & { shards?: "all" | (readonly number[]);
  resume?: ShardPositions | StreamCheckpoint }>;
type ShardedSubscription = Named<now.ShardedSubscription,
  AsyncIterable<ShardItem> & AsyncDisposable & { shards: number;
  next: (options?: CallOptions) => Promise<ShardItem | null>;
  events: () => AsyncIterable<FelixEvent>; positions: () => Map<number, Offset>;
  checkpoint: () => StreamCheckpoint; close: () => Promise<void> }>;
type ShardItem = Grown<now.ShardItem, { type: "event"; shard: number;
  event: FelixEvent } | { type: "shardLost"; shard: number;
  error: now.FelixError } | { type: "shardRecovered"; shard: number } | { type: "shardMoved";
  shard: number; nodeId: string | null; addr: string | null;
  generation: bigint } | { type: "shardEnded"; shard: number }>;
type ShardPositions = Grown<now.ShardPositions, ReadonlyMap<number,
  Offset> | Readonly<Record<string, Offset>>>;
type StreamCheckpoint = Named<now.StreamCheckpoint, { v: 1; stream: string;
  next: Readonly<Record<string, string>> }>;
type FeatureName = Grown<now.FeatureName,
  "ackDurability" | "ackOffset" | "ackOnCommit" | "atomicCommit" | "binaryIdempotent" |
  "cacheConditional" | "cacheDelete" | "cacheShards" | "cacheWatch" | "cacheWatchRetained" |
  "consumerGroup" | "counters" | "errorCodes" | "eventOffsets" | "eventSkipped" | "explicitShard" |
  "groupAdmin" | "groupClaimControl" | "groupConsumer" | "groupDeadLetters" | "groupSkipped" |
  "headTrim" | "idempotentProducer" | "inspect" | "publishConditional" | "publishers" |
  "publishPipeline" | "publishWidth" | "recordHeaders" | "recordTimes" | "redirect" |
  "sequenceReused" | "shardMoved" | "shardOwners" | "streamDeleted" | "streamPublishWindow" |
  "streamRead" | "streamShards" | "subscribeEnd" | "subscribeQueue" | "subscriptionLagged" |
  "topology" | "unsupported">;
type ClientHooks = Named<now.ClientHooks, { onConnect?: (info: { broker: string; role: string;
  features: readonly string[]; ms: number }) => void; onDisconnect?: (info: { broker: string;
  role: string; code?: number; reason?: string; error?: now.FelixError }) => void;
  onRedirect?: (info: { operation: string; resource: string; from: string; to: string;
  generation: bigint }) => void; onRetry?: (info: { operation: string; resource?: string;
  attempt: number; delayMs: number; error: now.FelixError }) => void;
  onForwarded?: (info: { resource: string; shard: number; owner: string }) => void;
  onDrop?: (info: { resource: string; shard: number; dropped: bigint; from: Offset;
  to: Offset }) => void; onGapPossible?: (info: { resource: string; shard: number }) => void;
  onUnackedLoss?: (info: { broker: string; frames: number; bytes: number }) => void;
  onShardMoved?: (info: { resource: string; shard: number; addr: string | null;
  generation: bigint }) => void; onTokenRefresh?: (info: { expiresAt: Date | null;
  error?: Error }) => void }>;
type FelixLogger = Named<now.FelixLogger, { debug: (message: string, fields?: LogFields) => void;
  info: (message: string, fields?: LogFields) => void;
  warn: (message: string, fields?: LogFields) => void;
  error: (message: string, fields?: LogFields) => void }>;
type LogFields = Named<now.LogFields, Record<string,
  string | number | bigint | boolean | undefined>>;
type ClientMetrics = Named<now.ClientMetrics, { connections: { open: number; dialed: bigint;
  failed: bigint; closed: bigint }; publish: { requests: bigint; records: bigint; bytes: bigint;
  acked: bigint; failed: bigint; outcomeUnknown: bigint; forwarded: bigint; unackedLost: bigint;
  inflightBytes: number; cancelledAfterEnqueue: bigint }; subscribe: { active: number;
  events: bigint; bytes: bigint; dropped: bigint; gaps: bigint; resumes: bigint;
  buffered: number }; cache: { requests: bigint; hits: bigint; misses: bigint; failed: bigint;
  inflight: number }; groups: { polls: bigint; claims: bigint; acks: bigint; nacks: bigint;
  staleClaims: bigint }; retries: Readonly<Record<string, bigint>>; redirects: bigint;
  tokenRefreshes: bigint }>;
type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void }>;
type AckDurability = Named<now.AckDurability, { ackAt: "enqueue" | "write";
  copies: "leader" | "quorum"; fsync: "none" | "periodic" | "onCommit" | null }>;
type AckMode = Grown<now.AckMode, "none" | "perMessage" | "perBatch">;
type BrokerInfo = Named<now.BrokerInfo, { nodeId: string; addr: string }>;
type BytesLike = Grown<now.BytesLike, Uint8Array | ArrayBuffer | string>;
type CallOptions = Named<now.CallOptions, { signal?: AbortSignal; timeoutMs?: number }>;
type ConnectionInfo = Named<now.ConnectionInfo, { broker: string; role: ConnectionRole;
  streams: number; state: "open" | "draining" | "closed"; openedAt: Date }>;
type ConnectionRole = Grown<now.ConnectionRole, "event" | "cache" | "publish" | "shared">;
type Offset = Named<now.Offset, bigint>;
type ShardOwner = Named<now.ShardOwner, { shard: number; nodeId: string; addr: string | null;
  generation: bigint }>;
type StartPosition = Grown<now.StartPosition, "latest" | "earliest" | Offset>;
type StreamRouting = Named<now.StreamRouting, { shards: number; mapping: "modulo" | "jumpHash" }>;
type FelixError = Kept<now.FelixError, Error & { name: string; code: any; brokerCode?: string;
  retry?: any; detail?: any; retryable: boolean; outcomeUnknown: boolean; operation: string;
  resource?: string; broker?: string; attempts: number }>;
type ByteStream = Named<now.ByteStream, ReceiveStream & SendStream & object>;
type CloseInfo = Named<now.CloseInfo, { by: "local" | "peer" | "lost"; applicationCode: number;
  reason: string }>;
type CommonOptions = Named<now.CommonOptions, { alpn?: readonly string[]; keepAliveMs?: number;
  idleTimeoutMs?: number; maxBidirectionalStreams?: number; maxUnidirectionalStreams?: number;
  connectionWindowBytes?: number; streamWindowBytes?: number; sendWindowBytes?: number }>;
type Connection = Named<now.Connection, { isTcp?: boolean; remoteAddress: string;
  peerCertificate: Uint8Array | null; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void }>;
type TransportConnectOptions = Named<now.TransportConnectOptions, CommonOptions & {
  hostname: string; port: number; localHostname?: string; serverName?: string;
  caCerts?: readonly string[]; clientCertificate?: { cert: string; key: string };
  webSocket?: { path?: string; plaintext?: boolean }; handshakeTimeoutMs?: number;
  signal?: AbortSignal }>;
type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate?: (cert: string, key: string) => void; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string; port: number;
  cert: string; key: string; clientCa?: string; cipherSuites?: readonly string[];
  webSocket?: { origins: readonly string[]; plaintext?: boolean;
  onRefusedOrigin?: (origin: string) => void } }>;
type QuicTransport = Named<now.QuicTransport, Transport & { name: "native" | "quiche" }>;
type ReceiveStream = Named<now.ReceiveStream, {
  read: (into: Uint8Array<ArrayBuffer>) => Promise<Uint8Array<ArrayBuffer> | null>;
  cancel: () => void }>;
type SendStream = Named<now.SendStream, { write: (bytes: Uint8Array) => Promise<void>;
  finish: () => Promise<void>; reset: (applicationCode: number) => void }>;
type Transport = Named<now.Transport, { name: "native" | "quiche" | "tcp" | "websocket";
  canReset: boolean; canVerifyClients: boolean; canCheckCipherSuites?: boolean;
  listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
type InspectedBroker = Named<now.InspectedBroker, { nodeId: string; uptimeMs: number;
  published: number; delivered: number; acknowledged: number; cacheRequests: number;
  fullWrites: number; failedLogs: number; damagedLogs: number; disk: { bytes: number;
  freeBytes: number } | null; certificate: { listener: string; expiresAt: Date } | null }>;
type InspectedCopy = Named<now.InspectedCopy, { nodeId: string; role: string; state: string;
  lag: bigint | null; halted: string | null }>;
type InspectedShard = Named<now.InspectedShard, { nodeId: string; shards: number; role: string;
  phase: string; serving: boolean; reason: string | null; detail: string | null;
  leader: string | null; generation: bigint | null; tail: bigint | null; committed: bigint | null;
  copies: readonly InspectedCopy[] }>;
type InspectedSubscription = Named<now.InspectedSubscription, { tenant: string; namespace: string;
  stream: string; shard: number; principal: string | null; address: string | null; policy: string;
  depth: number; capacity: number; dropped: bigint; position: bigint | null; tail: bigint;
  ageMs: number }>;
type InspectOptions = Named<now.InspectOptions, CallOptions & { broker?: string; tenant?: string;
  namespace?: string }>;
type Inspector = Named<now.Inspector, {
  broker: (options?: Omit<InspectOptions, "tenant" | "namespace">) => Promise<InspectedBroker>;
  shard: (kind: "stream" | "cache", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) => Promise<InspectedSubscription[]> }>;
type InspectSubscriptionsOptions = Named<now.InspectSubscriptionsOptions, InspectOptions & {
  stream?: string; shard?: number; principal?: string; dropping?: boolean }>;
type JobState = Grown<now.JobState,
  "delayed" | "waiting" | "active" | "retrying" | "completed" | "dead" | "cancelled" | "expired">;
type SchemaResult<Data> = Grown<now.SchemaResult<Data>, { value: Data;
  issues?: undefined } | ({ issues: readonly ({ message: string;
  path?: (readonly ((PropertyKey | { key: PropertyKey }))[]) | undefined })[] })>;
type JobSchema<Data> = Named<now.JobSchema<Data>, { "~standard": {
  validate: (value: unknown) => SchemaResult<Data> | Promise<SchemaResult<Data>> } }>;
type JobCodec = Named<now.JobCodec, { encode: (value: unknown) => BytesLike;
  decode: (bytes: Uint8Array) => unknown }>;
type QueueOptions<Data = unknown> = Named<now.QueueOptions<Data>, { namespace?: string;
  create?: boolean; group?: string; schema?: JobSchema<Data>; codec?: JobCodec }>;
type JobFields = Named<now.JobFields, { key?: string | undefined; priority?: number | undefined;
  attempts?: number | undefined; headers?: HeadersLike | undefined }>;
type JobOptions = Named<now.JobOptions, JobFields & { id?: string | undefined;
  dedupeMs?: number | undefined; delayMs?: number | undefined; at?: Date | number | undefined;
  replace?: boolean | undefined }>;
type JobInfo<Data = unknown, Result = unknown> = Named<now.JobInfo<Data, Result>, { id: string;
  state: JobState; data?: Data; key?: string; priority: number; attempts: number; dueAt?: Date;
  result?: Result; error?: string }>;
type JobHandle<Data = unknown, Result = unknown> = Named<now.JobHandle<Data, Result>, { id: string;
  info: (options?: CallOptions) => Promise<JobInfo<Data, Result> | null>;
  result: (options?: CallOptions) => Promise<Result>;
  cancel: (options?: CallOptions) => Promise<boolean>;
  retry: (options?: CallOptions) => Promise<boolean> }>;
type AddedJob<Data = unknown, Result = unknown> = Named<now.AddedJob<Data, Result>, JobHandle<Data,
  Result> & { duplicate: boolean }>;
type Job<Data = unknown> = Named<now.Job<Data>, { id: string; data: Data; key: string | undefined;
  attempts: number; schedule: { name: string; at: Date } | undefined; signal: AbortSignal;
  header: (name: string) => string | undefined }>;
type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, Without<GroupWorkerOptions,
  "onError"> & { onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void }>;
type ScheduleRule = Named<now.ScheduleRule, { cron?: string | undefined;
  timeZone?: string | undefined; everyMs?: number | undefined;
  missed?: "one" | "none" | "all" | undefined }>;
type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, ScheduleRule & { name: string;
  data?: Data; nextAt: Date | null }>;
type QueueSettings = Named<now.QueueSettings, { concurrency: number | null;
  keyConcurrency: number | null; rate: { max: number; perMs: number } | null;
  attempts: number | null; resultTtlMs: number | null; claims: "leader" | "durable"; keep: boolean;
  paused: boolean }>;
type JobCounts = Named<now.JobCounts,
  Record<"delayed" | "waiting" | "active" | "retrying" | "dead", number>>;
type QueueHandle<Data = unknown, Result = unknown> = Named<now.QueueHandle<Data, Result>, {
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
