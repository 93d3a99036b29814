// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CacheMirror, CachePutOptions,
  CacheWriteOptions, CallOptions, ClientHooks, ClientMetrics, CommonOptions, Connection,
  ConnectionInfo, CounterHandle, FelixLogger, FlowLimits, GroupDescription, GroupOptions,
  GroupPosition, GroupShard, GroupWorker, HandlerContext, IncomingConnection, ListenOptions,
  Offset, OverflowPolicy, PollOptions, PoolOptions, ProducerOptions, PublishResult,
  ReconnectPolicy, RecordReference, ShardOwner, ShardPositions, StartPosition, StreamCheckpoint,
  StreamGroupOptions, StreamRouting, SubscriptionStats, TlsOptions, TokenProvider, Verdict,
  WatchOptions, WorkerRetry } from "../a769997/client.ts";

export type FelixClient = Named<now.FelixClient, AsyncDisposable & { tenant: string;
  closed: boolean; inspect: Inspector; namespace: (name: string) => NamespaceView;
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
  shards: (options?: CallOptions) => Promise<number> }>;
export type CacheEntry = Named<now.CacheEntry, { value: Uint8Array; version: bigint;
  text: () => string }>;
export type CacheChangeItem = Named<now.CacheChangeItem, { type: "change"; key: string;
  value: Uint8Array | null; offset: Offset; shard: number; expiresAt: Date | null;
  retained: boolean; expired: boolean; text: () => string | null }>;
export type CacheWatch = Named<now.CacheWatch, AsyncIterable<WatchItem> & AsyncDisposable & {
  retainedCount: bigint | null; resumeOffset: Offset | null;
  resumeOffsets: () => Map<number, Offset>;
  next: (options?: CallOptions) => Promise<WatchItem | null>; close: () => Promise<void> }>;
export type WatchItem = Grown<now.WatchItem, CacheChangeItem | { type: "stateComplete" } | {
  type: "lagged"; shard: number; resumeFrom: Offset } | { type: "resnapshot";
  shard: number } | { type: "shardMoved"; shard: number;
  addr: string | null } | { type: "shardClosed"; shard: number; error: now.FelixError }>;
export type Claim = Named<now.Claim, ClaimControl & AsyncDisposable & { shard: number;
  offset: Offset; attempts: number; payload: Uint8Array; publisher?: string;
  time?: Date | undefined; skippedBefore: bigint; deadline: Date; settled: boolean;
  text: () => string; json: <T = unknown>() => T }>;
export type ClaimControl = Named<now.ClaimControl, { ack: (options?: CallOptions) => Promise<void>;
  nack: (options?: CallOptions & { delayMs?: number }) => Promise<void>;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  deadLetter: (options?: CallOptions & { reason?: string | undefined }) => Promise<void> }>;
export type DeadLetter = Named<now.DeadLetter, RecordReference & { payload: Uint8Array;
  attempts: number; reason: string | null; text: () => string; json: <T = unknown>() => T }>;
export type GroupHandle = Named<now.GroupHandle, { stream: string; name: string;
  poll: (options?: PollOptions) => Promise<Claim[]>;
  ackAll: (claims: readonly Claim[], options?: CallOptions) => Promise<void>;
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
export type StreamGroupShard = Named<now.StreamGroupShard, GroupShard & { group: string;
  oldestClaimMs: number; highestAttempts: number; waiting: number }>;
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
  transport?: import("@felix/transport").Transport; signal?: AbortSignal; timeoutMs?: number }>;
export type PublishOptions = Named<now.PublishOptions, CallOptions & ShardChoice & RecordFields & {
  ack?: AckMode; delivery?: "report" | "atLeastOnce"; retrySafe?: boolean;
  expectedOffset?: Offset }>;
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
  expectedOffset?: Offset }>;
export type CommitResult = Named<now.CommitResult, { offset: Offset; shard: number }>;
export type StateOptions = Named<now.StateOptions, CallOptions & ShardChoice & object>;
export type StateValue = Named<now.StateValue, { value: Uint8Array | null; version: Offset | null;
  asOf: Offset | null; text: () => string | null }>;
export type PublishManyOptions = Named<now.PublishManyOptions, Omit<PublishOptions,
  "key" | "shard" | "expectedOffset">>;
export type HeadersLike = Grown<now.HeadersLike, Readonly<Record<string,
  BytesLike>> | Iterable<readonly [string, BytesLike]>>;
export type KeyedRecord = Grown<now.KeyedRecord, BytesLike | ((RecordFields & { payload: BytesLike;
  key?: BytesLike }))>;
export type RecordFields = Named<now.RecordFields, { recordKey?: BytesLike | undefined;
  headers?: HeadersLike | undefined }>;
export type RecordLike = Grown<now.RecordLike, BytesLike | ((RecordFields & {
  payload: BytesLike }))>;
export type TrimOptions = Named<now.TrimOptions, CallOptions & { shard?: number;
  expectedOffset: Offset; headers?: BytesLike }>;
export type TrimResult = Named<now.TrimResult, { offset: Offset | null; oldest: Offset }>;
export type ShardChoice = Named<now.ShardChoice, { key?: BytesLike; shard?: number }>;
export type ReadOptions = Named<now.ReadOptions, CallOptions & { shard?: number; from?: Offset;
  end?: Offset; maxRecords?: number; maxBytes?: number }>;
export type StoredRecord = Named<now.StoredRecord, { offset: Offset; payload: Uint8Array;
  time?: Date | undefined; publisher?: string; text: () => string; json: <T = unknown>() => T }>;
export type StreamPage = Named<now.StreamPage, { records: readonly StoredRecord[]; next: Offset }>;
export type Batcher = Named<now.Batcher, AsyncDisposable & { pendingBytes: number;
  add: (record: RecordLike, key?: BytesLike) => Promise<PublishResult>;
  flush: () => Promise<void> }>;
export type WritableRecord = Named<now.WritableRecord, KeyedRecord>;
export type SubscribeOptions = Named<now.SubscribeOptions, CallOptions & { start?: StartPosition;
  end?: Offset; shard?: number; queueCapacity?: number; buffer?: { maxEvents?: number;
  maxBytes?: number; overflow?: OverflowPolicy }; onGap?: "resume" | "report" | "throw";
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
  recordKey: Uint8Array | undefined; headers: readonly (readonly [string, Uint8Array])[];
  header: (name: string) => string | undefined; traced: <T>(run: () => T) => T; text: () => string;
  json: <T = unknown>() => T }>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, Omit<SubscribeOptions,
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
export type FeatureName = Grown<now.FeatureName,
  "ackDurability" | "ackOffset" | "ackOnCommit" | "atomicCommit" | "binaryIdempotent" |
  "cacheConditional" | "cacheDelete" | "cacheShards" | "cacheWatch" | "cacheWatchRetained" |
  "consumerGroup" | "counters" | "errorCodes" | "eventOffsets" | "eventSkipped" | "explicitShard" |
  "groupAdmin" | "groupClaimControl" | "groupConsumer" | "groupDeadLetters" | "groupSkipped" |
  "headTrim" | "idempotentProducer" | "inspect" | "publishConditional" | "publishers" |
  "publishPipeline" | "publishWidth" | "recordHeaders" | "recordTimes" | "redirect" |
  "sequenceReused" | "shardMoved" | "shardOwners" | "streamDeleted" | "streamPublishWindow" |
  "streamRead" | "streamShards" | "subscribeEnd" | "subscribeQueue" | "subscriptionLagged" |
  "topology" | "unsupported">;
export type AckDurability = Named<now.AckDurability, { ackAt: "enqueue" | "write";
  copies: "leader" | "quorum"; fsync: "none" | "periodic" | "onCommit" | null }>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, CommonOptions & {
  hostname: string; port: number; localHostname?: string; serverName?: string;
  caCerts?: readonly string[]; clientCertificate?: { cert: string; key: string };
  handshakeTimeoutMs?: number; signal?: AbortSignal }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate: (cert: string, key: string) => void; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche"; canReset: boolean;
  canVerifyClients: boolean; listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type InspectedCopy = Named<now.InspectedCopy, { nodeId: string; role: string; state: string;
  lag: bigint | null; halted: string | null }>;
export type InspectedShard = Named<now.InspectedShard, { nodeId: string; shards: number;
  role: string; phase: string; serving: boolean; reason: string | null; detail: string | null;
  leader: string | null; generation: bigint | null; tail: bigint | null; committed: bigint | null;
  copies: readonly InspectedCopy[] }>;
export type InspectedSubscription = Named<now.InspectedSubscription, { tenant: string;
  namespace: string; stream: string; shard: number; principal: string | null;
  address: string | null; policy: string; depth: number; capacity: number; dropped: bigint;
  position: bigint | null; tail: bigint; ageMs: number }>;
export type InspectOptions = Named<now.InspectOptions, CallOptions & { broker?: string;
  tenant?: string; namespace?: string }>;
export type Inspector = Named<now.Inspector, {
  shard: (kind: "stream" | "cache", name: string, shard: number,
  options?: InspectOptions) => Promise<InspectedShard>;
  subscriptions: (options?: InspectSubscriptionsOptions) => Promise<InspectedSubscription[]> }>;
export type InspectSubscriptionsOptions = Named<now.InspectSubscriptionsOptions, InspectOptions & {
  stream?: string; shard?: number; principal?: string; dropping?: boolean }>;
export type Values = Kept<typeof now, { connect: (options: ConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: Readonly<Record<string, string | undefined>>) => Partial<ConnectOptions>;
  connectFromEnv: (overrides?: Partial<ConnectOptions>) => Promise<FelixClient>; }>;
