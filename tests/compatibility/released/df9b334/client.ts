// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, CommitResult, StateOptions, TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CachePutOptions, CacheWriteOptions,
  CallOptions, ClientMetrics, ConnectionInfo, FelixLogger, FlowLimits, GroupPosition, GroupWorker,
  HandlerContext, OverflowPolicy, PollOptions, PoolOptions, ProducerOptions, PublishResult,
  ReconnectPolicy, RecordReference, ShardOwner, ShardPositions, StartPosition, StreamRouting,
  SubscriptionStats, TlsOptions, Verdict, WorkerRetry } from "../a769997/client.ts";
import type { AddedJob, ChildOptions, CreateTokenOptions, HandleOptions, JobFields, JobHandle,
  JobOptions, QueueOptions, ReadOptions, StepOptions } from "../9c3673e/client.ts";
import type { BatchHandler, CacheLoadOptions, ClaimOptions, ClientHooks, ClientStatus,
  CounterHandle, FeatureName, Inspector, JobBackoff, JobCounts, JobListOptions, JobName, JobState,
  KafkaGroupList, KafkaGroupsOptions, QueueEvents, QueueRetention, QueueSummary,
  SchemaInput } from "../8a08cea/client.ts";
import type { Batcher, ChildTarget, ClaimedJob, CommitOptions, ControlPlaneAccess, ErrorClass,
  HeldLock, IdempotentProducer, JobClaim, JobInfo, KeyedRecord, LockContext, LockOptions,
  PublishManyOptions, PublishOptions, RecordLike, RequestOptions, StepContext, StreamCheckpoint,
  TokenProvider, TrimOptions, VersionOptions } from "../f3f60c3/client.ts";
import type { ClaimControl, JobCodec, JobSchema, KeyPage, KeysOptions,
  WatchOptions } from "../baf0b31/client.ts";
import type { CredentialConnectOptions, ScheduleInfo, ScheduleRule,
  Transport } from "../ff2336a/client.ts";

export type CacheHandleOptions = Named<now.CacheHandleOptions, { create?: boolean | {
  maxBytes?: number; shards?: number }; namespace?: string }>;
export type AcceptsCacheHandleOptions = Kept<CacheHandleOptions, now.CacheHandleOptions>;
export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: CacheHandleOptions) => FullCacheHandle;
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
  create?: boolean | { maxBytes?: number; shards?: number } }) => FullCacheHandle;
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
export type CacheClearOptions = Named<now.CacheClearOptions, { prefix?: string;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsCacheClearOptions = Kept<CacheClearOptions, now.CacheClearOptions>;
export type CacheHandle = Named<now.CacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) => Promise<Bytes | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Bytes | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string, Bytes>>;
  getOrSet: (key: string, load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Bytes>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  watch: (options: WatchOptions) => Promise<CacheWatch> }>;
export type AcceptsCacheHandle = Kept<CacheHandle, now.CacheHandle>;
export type CacheTouchOptions = Named<now.CacheTouchOptions, { signal?: AbortSignal;
  timeoutMs?: number; ttlMs: null | number }>;
export type AcceptsCacheTouchOptions = Kept<CacheTouchOptions, now.CacheTouchOptions>;
export type FullCacheHandle = Named<now.FullCacheHandle, {
  clear: (options?: CacheClearOptions) => Promise<number>;
  delete: (key: string, options?: CacheWriteOptions) => Promise<Bytes | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Bytes | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string, Bytes>>;
  getOrSet: (key: string, load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Bytes>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  stats: (options?: CallOptions) => Promise<CacheStats>;
  touch: (key: string, options: CacheTouchOptions) => Promise<boolean>;
  tryLock: (name: string, options?: LockOptions) => Promise<HeldLock | null>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  withLock: <Result>(name: string, run: (lock: LockContext) => Promise<Result> | Result,
  options?: LockOptions) => Promise<Result> }>;
export type LockingCacheHandle = Named<now.LockingCacheHandle, {
  delete: (key: string, options?: CacheWriteOptions) => Promise<Bytes | null>;
  deleteIf: (key: string, version: bigint, options?: VersionOptions) => Promise<boolean>;
  entry: (key: string, options?: CallOptions) => Promise<CacheEntry | null>;
  get: (key: string, options?: CallOptions) => Promise<Bytes | null>;
  getMany: (keys: ReadonlyArray<string>, options?: CallOptions) => Promise<Map<string, Bytes>>;
  getOrSet: (key: string, load: (signal: AbortSignal) => BytesLike | Promise<BytesLike>,
  options?: CacheLoadOptions) => Promise<Bytes>;
  getText: (key: string, options?: CallOptions) => Promise<null | string>;
  keys: (options?: KeysOptions) => Promise<KeyPage>;
  mirror: (options: { prefix: string } & CallOptions) => Promise<CacheMirror>; name: string;
  namespace: string; put: (key: string, value: BytesLike,
  options?: CachePutOptions) => Promise<void>;
  putIf: (key: string, value: BytesLike, condition: "absent" | bigint, options?: VersionOptions & {
  ttlMs?: number }) => Promise<bigint | null>; shards: (options?: CallOptions) => Promise<number>;
  tryLock: (name: string, options?: LockOptions) => Promise<HeldLock | null>;
  watch: (options: WatchOptions) => Promise<CacheWatch>;
  withLock: <Result>(name: string, run: (lock: LockContext) => Promise<Result> | Result,
  options?: LockOptions) => Promise<Result> }>;
export type CacheEntry = Named<now.CacheEntry, { logId?: string; remainingMs?: null | number;
  text: () => string; value: Bytes; version: bigint }>;
export type AcceptsCacheEntry = Kept<CacheEntry, now.CacheEntry>;
export type CacheStats = Named<now.CacheStats, { bytes: number; entries: number; evictions: number;
  hits: number; maxBytes: null | number; misses: number }>;
export type CacheMirror = Named<now.CacheMirror, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  changes: () => AsyncIterable<CacheChange, DeclaredAny, DeclaredAny>; close: () => Promise<void>;
  entries: () => IterableIterator<[string, Bytes], DeclaredAny, DeclaredAny>;
  failure: now.FelixError | null; get: (key: string) => Bytes | undefined;
  has: (key: string) => boolean; ready: Promise<void>; size: number }>;
export type AcceptsCacheMirror = Kept<CacheMirror, now.CacheMirror>;
export type CacheChange = Named<now.CacheChange, { key: string; previous: Bytes | undefined;
  value: Bytes | null }>;
export type AcceptsCacheChange = Kept<CacheChange, now.CacheChange>;
export type CacheChangeItem = Named<now.CacheChangeItem, { expired: boolean;
  expiresAt: Date | null; key: string; offset: bigint; retained: boolean; shard: number;
  text: () => null | string; type: "change"; value: Bytes | null }>;
export type AcceptsCacheChangeItem = Kept<CacheChangeItem, now.CacheChangeItem>;
export type CacheWatch = Named<now.CacheWatch, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<WatchItem, DeclaredAny, DeclaredAny>;
  close: () => Promise<void>; next: (options?: CallOptions) => Promise<WatchItem | null>;
  resumeOffset: bigint | null; resumeOffsets: () => Map<number, bigint>;
  retainedCount: bigint | null }>;
export type AcceptsCacheWatch = Kept<CacheWatch, now.CacheWatch>;
export type WatchItem = Grown<now.WatchItem, CacheChangeItem | { addr: null | string;
  shard: number; type: "shardMoved" } | { error: now.FelixError; shard: number;
  type: "shardClosed" } | { resumeFrom: bigint; shard: number; type: "lagged" } | { shard: number;
  type: "resnapshot" } | { type: "stateComplete" }>;
export type AcceptsWatchItem = Kept<WatchItem, now.WatchItem>;
export type Claim = Named<now.Claim, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  ack: (options?: CallOptions & { result?: BytesLike | undefined }) => Promise<void>;
  attempts: number; deadLetter: (options?: CallOptions & {
  reason?: string | undefined }) => Promise<void>; deadline: Date;
  extend: (extendMs: number, options?: CallOptions) => Promise<number>;
  header: (name: string) => string | undefined; headers: ReadonlyArray<readonly [string, Bytes]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T;
  nack: (options?: CallOptions & { delayMs?: number;
  reason?: string | undefined }) => Promise<void>; offset: bigint; payload: Bytes;
  producerTime?: Date | undefined; publisher?: string; recordKey: Bytes | undefined;
  settled: boolean; shard: number; skippedBefore: bigint; subject?: string | undefined;
  text: () => string; time?: Date | undefined; traced: <T>(run: () => T) => T }>;
export type AcceptsClaim = Kept<Claim, now.Claim>;
export type DeadLetter = Named<now.DeadLetter, { attempts: number; json: <T = unknown>() => T;
  offset: bigint; payload: Bytes; reason: null | string; shard: number; text: () => string }>;
export type AcceptsDeadLetter = Kept<DeadLetter, now.DeadLetter>;
export type BlockingRecord = Named<now.BlockingRecord, { attempts: number; offset: bigint;
  shard: number; subject?: string }>;
export type AcceptsBlockingRecord = Kept<BlockingRecord, now.BlockingRecord>;
export type GroupDescription = Named<now.GroupDescription, { ordered?: true;
  shards: ReadonlyArray<GroupShard>; subjects?: ReadonlyArray<string> }>;
export type AcceptsGroupDescription = Kept<GroupDescription, now.GroupDescription>;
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
  seek: (to: Date | StartPosition | { [key: number]: StartPosition }, options?: CallOptions & {
  ifNew?: boolean }) => Promise<Array<GroupPosition>>; stream: string }>;
export type AcceptsGroupHandle = Kept<GroupHandle, now.GroupHandle>;
export type GroupOptions = Named<now.GroupOptions, { assumedVisibilityMs?: number;
  consumer?: string; namespace?: string; ordered?: boolean | undefined; shards?: "all" | number;
  subjects?: ReadonlyArray<string> | undefined }>;
export type AcceptsGroupOptions = Kept<GroupOptions, now.GroupOptions>;
export type GroupShard = Named<now.GroupShard, { blocked?: number;
  blocking?: ReadonlyArray<BlockingRecord>; committed: bigint | null; deadLetters: number;
  inFlight: number; lag: bigint; owed: number; shard: number; tail: bigint }>;
export type AcceptsGroupShard = Kept<GroupShard, now.GroupShard>;
export type StreamGroupOptions = Named<now.StreamGroupOptions, { assumedVisibilityMs?: number;
  consumer?: string; ordered?: boolean | undefined; shards?: "all" | number;
  subjects?: ReadonlyArray<string> | undefined }>;
export type AcceptsStreamGroupOptions = Kept<StreamGroupOptions, now.StreamGroupOptions>;
export type StreamGroupShard = Named<now.StreamGroupShard, { blocked?: number;
  blocking?: ReadonlyArray<BlockingRecord>; committed: bigint | null; deadLetters: number;
  group: string; highestAttempts: number; inFlight: number; lag: bigint; oldestClaimMs: number;
  owed: number; shard: number; tail: bigint; unread?: true; waiting: number }>;
export type AcceptsStreamGroupShard = Kept<StreamGroupShard, now.StreamGroupShard>;
export type ClaimHandler = Named<now.ClaimHandler, (claim: Claim,
  context: HandlerContext) => Promise<Verdict | void> | Verdict | void>;
export type AcceptsClaimHandler = Kept<ClaimHandler, now.ClaimHandler>;
export type GroupWorkerOptions = Named<now.GroupWorkerOptions, { concurrency?: number;
  drainMs?: number; heartbeat?: boolean;
  onError?: (error: unknown, claim: Claim) => Promise<Verdict | void> | Verdict | void;
  prefetch?: number; retry?: WorkerRetry; signal?: AbortSignal; visibilityMs?: number;
  waitMs?: number }>;
export type AcceptsGroupWorkerOptions = Kept<GroupWorkerOptions, now.GroupWorkerOptions>;
export type StateValue = Named<now.StateValue, { asOf: bigint | null; text: () => null | string;
  value: Bytes | null; version: bigint | null }>;
export type AcceptsStateValue = Kept<StateValue, now.StateValue>;
export type StoredRecord = Named<now.StoredRecord, { header: (name: string) => string | undefined;
  headers: ReadonlyArray<readonly [string, Bytes]>; isNull?: boolean | undefined;
  json: <T = unknown>() => T; offset: bigint; payload: Bytes; producerTime?: Date | undefined;
  publisher?: string; recordKey: Bytes | undefined; shard?: number; subject?: string | undefined;
  text: () => string; time?: Date | undefined }>;
export type AcceptsStoredRecord = Kept<StoredRecord, now.StoredRecord>;
export type StreamPage = Named<now.StreamPage, { checkpoint?: StreamCheckpoint; isEnd?: boolean;
  logId?: string; next: bigint; records: ReadonlyArray<StoredRecord>; shard?: number }>;
export type AcceptsStreamPage = Kept<StreamPage, now.StreamPage>;
export type SubscribeOptions = Named<now.SubscribeOptions, { buffer?: { maxBytes?: number;
  maxEvents?: number; overflow?: OverflowPolicy }; end?: bigint; follow?: boolean;
  last?: number | undefined; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number; resumeDeadlineMs?: number;
  shard?: number; signal?: AbortSignal; start?: Date | StartPosition;
  subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsSubscribeOptions = Kept<SubscribeOptions, now.SubscribeOptions>;
export type Subscription = Named<now.Subscription, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<FelixEvent, DeclaredAny, DeclaredAny>;
  caughtUp: Promise<void>; close: () => Promise<void>; closed: boolean; liveOffset: bigint | null;
  next: (options?: CallOptions) => Promise<FelixEvent | null>; position: bigint | null;
  readBatch: (max: number, options?: CallOptions) => Promise<Array<FelixEvent>>;
  readable: () => ReadableStream<FelixEvent>; shard: number; startOffset: bigint | null;
  stats: SubscriptionStats; stream: string }>;
export type AcceptsSubscription = Kept<Subscription, now.Subscription>;
export type FelixEvent = Named<now.FelixEvent, { droppedBefore: bigint;
  header: (name: string) => string | undefined; headers: ReadonlyArray<readonly [string, Bytes]>;
  isNull?: boolean | undefined; json: <T = unknown>() => T; namespace: string;
  offset: bigint | null; payload: Bytes; producerTime?: Date | undefined; publisher?: string;
  recordKey: Bytes | undefined; shard: number; skippedBefore: bigint; stream: string;
  subject?: string | undefined; tenant: string; text: () => string; time?: Date | undefined;
  traced: <T>(run: () => T) => T }>;
export type AcceptsFelixEvent = Kept<FelixEvent, now.FelixEvent>;
export type ShardedSubscribeOptions = Named<now.ShardedSubscribeOptions, { buffer?: {
  maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy }; follow?: boolean;
  last?: number | undefined; onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; queueCapacity?: number;
  resume?: ShardPositions | StreamCheckpoint; resumeDeadlineMs?: number;
  shards?: "all" | ReadonlyArray<number>; signal?: AbortSignal; start?: Date | StartPosition;
  subjects?: ReadonlyArray<string> | undefined; timeoutMs?: number }>;
export type AcceptsShardedSubscribeOptions = Kept<ShardedSubscribeOptions,
  now.ShardedSubscribeOptions>;
export type ShardedSubscription = Named<now.ShardedSubscription, {
  [Symbol.asyncDispose]: () => PromiseLike<void>;
  [Symbol.asyncIterator]: () => AsyncIterator<ShardItem, DeclaredAny, DeclaredAny>;
  checkpoint: () => StreamCheckpoint; close: () => Promise<void>;
  events: () => AsyncIterable<FelixEvent, DeclaredAny, DeclaredAny>;
  next: (options?: CallOptions) => Promise<ShardItem | null>; positions: () => Map<number, bigint>;
  shards: number }>;
export type AcceptsShardedSubscription = Kept<ShardedSubscription, now.ShardedSubscription>;
export type ShardItem = Grown<now.ShardItem, { addr: null | string; generation: bigint;
  nodeId: null | string; shard: number; type: "shardMoved" } | { error: now.FelixError;
  shard: number; type: "shardLost" } | { event: FelixEvent; shard: number;
  type: "event" } | { shard: number; type: "shardEnded" } | { shard: number;
  type: "shardRecovered" }>;
export type AcceptsShardItem = Kept<ShardItem, now.ShardItem>;
export type Bytes = Named<now.Bytes, { BYTES_PER_ELEMENT: number;
  [Symbol.iterator]: () => ArrayIterator<number>; [Symbol.toStringTag]: "Uint8Array";
  at: (index: number) => number | undefined; buffer: DeclaredAny; byteLength: number;
  byteOffset: number; copyWithin: (target: number, start: number, end?: number) => Bytes;
  entries: () => ArrayIterator<[number, number]>;
  every: (predicate: (value: number, index: number, array: Bytes) => unknown,
  thisArg?: DeclaredAny) => boolean; fill: (value: number, start?: number, end?: number) => Bytes;
  filter: (predicate: (value: number, index: number, array: Bytes) => DeclaredAny,
  thisArg?: DeclaredAny) => Uint8Array<ArrayBuffer>;
  find: (predicate: (value: number, index: number, obj: Bytes) => boolean,
  thisArg?: DeclaredAny) => number | undefined;
  findIndex: (predicate: (value: number, index: number, obj: Bytes) => boolean,
  thisArg?: DeclaredAny) => number;
  findLast: (<S extends number>(predicate: (value: number, index: number,
  array: Bytes) => value is S, thisArg?: DeclaredAny) =>
  S | undefined) & ((predicate: (value: number, index: number, array: Bytes) => unknown,
  thisArg?: DeclaredAny) => number | undefined);
  findLastIndex: (predicate: (value: number, index: number, array: Bytes) => unknown,
  thisArg?: DeclaredAny) => number;
  forEach: (callbackfn: (value: number, index: number, array: Bytes) => void,
  thisArg?: DeclaredAny) => void; includes: (searchElement: number, fromIndex?: number) => boolean;
  indexOf: (searchElement: number, fromIndex?: number) => number;
  join: (separator?: string) => string; keys: () => ArrayIterator<number>;
  lastIndexOf: (searchElement: number, fromIndex?: number) => number; length: number;
  map: (callbackfn: (value: number, index: number, array: Bytes) => number,
  thisArg?: DeclaredAny) => Uint8Array<ArrayBuffer>;
  reduce: ((callbackfn: (previousValue: number, currentValue: number, currentIndex: number,
  array: Bytes) => number) => number) & ((callbackfn: (previousValue: number, currentValue: number,
  currentIndex: number, array: Bytes) => number,
  initialValue: number) => number) & (<U>(callbackfn: (previousValue: U, currentValue: number,
  currentIndex: number, array: Bytes) => U, initialValue: U) => U);
  reduceRight: ((callbackfn: (previousValue: number, currentValue: number, currentIndex: number,
  array: Bytes) => number) => number) & ((callbackfn: (previousValue: number, currentValue: number,
  currentIndex: number, array: Bytes) => number,
  initialValue: number) => number) & (<U>(callbackfn: (previousValue: U, currentValue: number,
  currentIndex: number, array: Bytes) => U, initialValue: U) => U); reverse: () => Bytes;
  set: (array: ArrayLike<number>, offset?: number) => void;
  setFromBase64: (string: string, options?: { alphabet?: "base64" | "base64url";
  lastChunkHandling?: "loose" | "stop-before-partial" | "strict" }) => { read: number;
  written: number }; setFromHex: (string: string) => { read: number; written: number };
  slice: (start?: number, end?: number) => Uint8Array<ArrayBuffer>;
  some: (predicate: (value: number, index: number, array: Bytes) => unknown,
  thisArg?: DeclaredAny) => boolean; sort: (compareFn?: (a: number, b: number) => number) => Bytes;
  subarray: (begin?: number, end?: number) => Uint8Array<DeclaredAny>;
  toBase64: (options?: { alphabet?: "base64" | "base64url"; omitPadding?: boolean }) => string;
  toHex: () => string; toLocaleString: (() => string) & ((locales: Array<string> | string,
  options?: Intl.NumberFormatOptions) => string); toReversed: () => Uint8Array<ArrayBuffer>;
  toSorted: (compareFn?: (a: number, b: number) => number) => Uint8Array<ArrayBuffer>;
  toString: () => string; valueOf: () => Bytes; values: () => ArrayIterator<number>;
  with: (index: number, value: number) => Uint8Array<ArrayBuffer>; [key: number]: number }>;
export type AcceptsBytes = Kept<Bytes, now.Bytes>;
export type FelixError = Kept<now.FelixError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: string; operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
export type ErrorDetail = Named<now.ErrorDetail, { [key: string]: number | string }>;
export type AcceptsErrorDetail = Kept<ErrorDetail, now.ErrorDetail>;
export type FelixErrorCode = Grown<now.FelixErrorCode,
  "broker_error" | "closed" | "connection" | "cursor_in_future" | "cursor_too_old" | "forbidden" |
  "group_removed" | "invalid_argument" | "invalid_request" | "job_cancelled" | "job_dead" |
  "job_expired" | "job_result_unusable" | "job_unknown" | "limit_exceeded" | "lock_lost" |
  "not_found" | "not_leader" | "offset_mismatch" | "outcome_unknown" | "overloaded" |
  "producer_in_doubt" | "producer_stopped" | "protocol" | "revoked" | "runtime_unsupported" |
  "sequence_expired" | "sequence_gap" | "sequence_reused" | "shard_unavailable" | "stale_claim" |
  "subscription_lagged" | "subscription_lost" | "timeout" | "unauthenticated" |
  "unknown_producer" | "unsupported" | (string & Computed)>;
export type AcceptsFelixErrorCode = Kept<FelixErrorCode, now.FelixErrorCode>;
export type FelixErrorInit = Named<now.FelixErrorInit, { attempts?: number | undefined;
  broker?: string | undefined; brokerCode?: string | undefined; cause?: unknown;
  detail?: undefined | { [key: string]: number | string }; message: string; operation: string;
  resource?: string | undefined; retry?: RetryClass | undefined; retryable?: boolean | undefined }>;
export type AcceptsFelixErrorInit = Kept<FelixErrorInit, now.FelixErrorInit>;
export type RetryClass = Grown<now.RetryClass,
  "fatal" | "outcome_unknown" | "redirect" | "retry" | "retry_after">;
export type AcceptsRetryClass = Kept<RetryClass, now.RetryClass>;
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
  step: (<Value>(name: string, run: (...context: Array<StepContext>) => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string,
  run: () => Promise<Value> | Value) => Promise<Value>) & (<Value>(name: string,
  run: (context: StepContext) => Promise<Value> | Value, options: StepOptions) => Promise<Value>);
  waitFor: <Value = unknown>(name: string, options: {
  timeoutMs: number }) => Promise<Value | undefined> }>;
export type AcceptsHandlerJob<Data = unknown> = Kept<HandlerJob<Data>, now.HandlerJob<Data>>;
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
  step: (<Value>(name: string, run: (...context: Array<StepContext>) => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string,
  run: () => Promise<Value> | Value) => Promise<Value>) & (<Value>(name: string,
  run: (context: StepContext) => Promise<Value> | Value, options: StepOptions) => Promise<Value>);
  waitFor: (<Value = unknown>(name: string, options: {
  timeoutMs?: number | undefined }) =>
  Promise<Value | undefined>) & (<Value = unknown>(name: string) => Promise<Value>) }>;
export type AcceptsWorkflowJob<Data = unknown> = Kept<WorkflowJob<Data>, now.WorkflowJob<Data>>;
export type JobHandlers<Data, Result> = Named<now.JobHandlers<Data, Result>, {
  fake: <Side extends "inside" = DeclaredAny>(job: ({ inside: WorkflowJob<Data>;
  [key: string]: HandlerJob<Data> })[Side]) => Promise<Result> | Result;
  [key: string]: (job: WorkflowJob<Data>) => Promise<Result> | Result }>;
export type HandlerOfAnyJob<Data, Result> = Named<now.HandlerOfAnyJob<Data, Result>, {
  handler: (job: HandlerJob<Data> & { restart?: DeclaredAny;
  waitFor: (<Value = unknown>(name: string,
  ...none: Array<never>) => Promise<Value>) & (<Value = unknown>(name: string, options: {
  timeoutMs?: number | undefined }) => Promise<Value | undefined>) }) =>
  Promise<Result> | Result }>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean; lingerMs?: number;
  onError?: (error: unknown, job: Job<Data | undefined>) =>
  Promise<Verdict | void> | Verdict | void; prefetch?: number; rate?: { max: number;
  perMs: number }; retry?: WorkerRetry; signal?: AbortSignal; size?: number; steps?: StepOptions;
  timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsBatchOptions<Data = unknown> = Kept<BatchOptions<Data>, now.BatchOptions<Data>>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean;
  onError?: (error: unknown, job: Job<Data | undefined>) =>
  Promise<Verdict | void> | Verdict | void; prefetch?: number; rate?: { max: number;
  perMs: number }; retry?: WorkerRetry; signal?: AbortSignal; steps?: StepOptions;
  timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsWorkOptions<Data = unknown> = Kept<WorkOptions<Data>, now.WorkOptions<Data>>;
export type QueueSettings = Named<now.QueueSettings, { attempts: null | number;
  backoff?: JobBackoff | null; claims: "durable" | "leader"; concurrency: null | number;
  deadRetentionMs?: null | number; keep: boolean; keyConcurrency: null | number;
  keyRate?: null | { max: number; perMs: number }; keySlots?: "running" | "started" | null;
  paused: boolean; rate: null | { max: number; perMs: number }; resultTtlMs: null | number;
  retentionMs?: null | number }>;
export type AcceptsQueueSettings = Kept<QueueSettings, now.QueueSettings>;
export type QueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Named<now.QueueHandle<Data, Result, Input>, {
  add: (data: Input, options?: JobOptions<JobName> & CallOptions) => Promise<AddedJob<Data,
  Result>>; addMany: (jobs: ReadonlyArray<JobOptions<JobName> & {
  data: Input }>, options?: CallOptions) => Promise<Array<AddedJob<Data, Result>>>;
  claim: (options?: ClaimOptions) => Promise<Array<ClaimedJob<Data, Result>>>;
  claimed: (receipt: string) => JobClaim<Result>; configure: (settings: { attempts?: null | number;
  backoff?: JobBackoff | null; claims?: "durable" | "leader"; concurrency?: null | number;
  deadRetentionMs?: null | number; keep?: boolean; keyConcurrency?: null | number;
  keyRate?: null | { max: number; perMs: number }; keySlots?: "running" | "started" | null;
  paused?: boolean; rate?: null | { max: number; perMs: number }; resultTtlMs?: null | number;
  retentionMs?: null | number }, options?: CallOptions) => Promise<QueueSettings>;
  counts: (options?: CallOptions) => Promise<JobCounts>;
  drain: (options?: CallOptions & { delayed?: boolean; retrying?: boolean }) => Promise<number>;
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
  work: <_Ignored = unknown, Caller extends "fake" = DeclaredAny>(handler: (JobHandlers<Data,
  Result>)[Caller], options?: WorkOptions<Data>) => GroupWorker;
  workBatch: (handler: BatchHandler<Data, Result>, options?: BatchOptions<Data>) => GroupWorker }>;
export type AcceptsQueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Kept<QueueHandle<Data, Result, Input>, now.QueueHandle<Data, Result, Input>>;
export type ConnectionPhase = Grown<now.ConnectionPhase, "auth" | "dial" | "handshake" | "request">;
export type AcceptsConnectionPhase = Kept<ConnectionPhase, now.ConnectionPhase>;
export type ConnectionError = Kept<now.ConnectionError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ConnectionError"; operation: string; outcomeUnknown: boolean; phase: ConnectionPhase;
  resource?: string; retry?: RetryClass; retryable: boolean }>;
export type TimeoutError = Kept<now.TimeoutError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "TimeoutError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean; timeoutMs: number }>;
export type ShardUnavailableError = Kept<now.ShardUnavailableError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: string; operation: string;
  outcomeUnknown: boolean; reason: string; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
export type NotLeaderError = Kept<now.NotLeaderError, { addr: null | string; attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; generation: bigint; name: "NotLeaderError";
  nodeId: string; operation: string; outcomeUnknown: boolean; reason: string; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type OverloadedError = Kept<now.OverloadedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "OverloadedError"; operation: string; outcomeUnknown: boolean; reason: string;
  resource?: string; retry?: RetryClass; retryAfterMs: number; retryable: boolean }>;
export type OutcomeUnknownError = Kept<now.OutcomeUnknownError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "OutcomeUnknownError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean }>;
export type AuthError = Kept<now.AuthError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "AuthError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type NotFoundError = Kept<now.NotFoundError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "NotFoundError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type CursorError = Kept<now.CursorError, { attempts: number; available: bigint;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "CursorError"; operation: string;
  outcomeUnknown: boolean; requested: bigint; resource?: string; retry?: RetryClass;
  retryable: boolean; trimHeaders?: Uint8Array<ArrayBufferLike> | undefined }>;
export type OffsetMismatchError = Kept<now.OffsetMismatchError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "OffsetMismatchError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean;
  tail: bigint }>;
export type SubscriptionLaggedError = Kept<now.SubscriptionLaggedError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; lastOffset: bigint | null;
  name: "SubscriptionLaggedError"; operation: string; outcomeUnknown: boolean; resource?: string;
  resumeFrom: bigint | null; retry?: RetryClass; retryable: boolean }>;
export type SubscriptionLostError = Kept<now.SubscriptionLostError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "SubscriptionLostError"; operation: string;
  outcomeUnknown: boolean; resource?: string; resumeFrom: bigint | null; retry?: RetryClass;
  retryable: boolean }>;
export type ProducerError = Kept<now.ProducerError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ProducerError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type StaleClaimError = Kept<now.StaleClaimError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "StaleClaimError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type LockLostError = Kept<now.LockLostError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "LockLostError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type InvalidArgumentError = Kept<now.InvalidArgumentError, { attempts: number;
  broker?: string; brokerCode?: string; code: FelixErrorCode;
  detail?: { [key: string]: number | string }; name: "InvalidArgumentError"; operation: string;
  outcomeUnknown: boolean; resource?: string; retry?: RetryClass; retryable: boolean }>;
export type UnsupportedError = Kept<now.UnsupportedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  feature: string; name: "UnsupportedError"; operation: string; outcomeUnknown: boolean;
  resource?: string; retry?: RetryClass; retryable: boolean }>;
export type ProtocolError = Kept<now.ProtocolError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ProtocolError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type ClosedError = Kept<now.ClosedError, { attempts: number; broker?: string;
  brokerCode?: string; code: FelixErrorCode; detail?: { [key: string]: number | string };
  name: "ClosedError"; operation: string; outcomeUnknown: boolean; resource?: string;
  retry?: RetryClass; retryable: boolean }>;
export type JobError = Kept<now.JobError, { attempts: number; broker?: string; brokerCode?: string;
  code: FelixErrorCode; detail?: { [key: string]: number | string }; name: "JobError";
  operation: string; outcomeUnknown: boolean; resource?: string; retry?: RetryClass;
  retryable: boolean }>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: CredentialConnectOptions | { addresses?: ReadonlyArray<string> | string;
    clientName?: string; congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess;
    dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number;
    keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
    mapAddress?: (broker: { host: string; port: number }) => string | undefined;
    maxFrameBytes?: number; namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode;
    ackOnCommit?: boolean }; publishers?: boolean; reconnect?: ReconnectPolicy;
    requestTimeoutMs?: number; serverName?: string; signal?: AbortSignal;
    subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy };
    onCursorError?: "earliest" | "latest" | "nearest" | "throw";
    onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant?: string;
    timeoutMs?: number; times?: boolean; tls?: TlsOptions;
    token?: (() => Promise<string> | string) | TokenProvider | string; tracing?: boolean;
    transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
    name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
    webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } }) => Promise<FelixClient>;
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number;
    discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
    limits?: FlowLimits; logger?: FelixLogger; mapAddress?: (broker: { host: string;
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
  FelixError: new (code: FelixErrorCode, init: FelixErrorInit) => now.FelixError;
  ConnectionError: new (phase: ConnectionPhase, init: FelixErrorInit) => now.ConnectionError;
  TimeoutError: new (timeoutMs: number, init: FelixErrorInit) => now.TimeoutError;
  ShardUnavailableError: new (init: FelixErrorInit,
    code?: "not_leader" | "shard_unavailable") => now.ShardUnavailableError;
  NotLeaderError: new (init: FelixErrorInit & { addr?: null | string; generation?: bigint;
    nodeId?: string }) => now.NotLeaderError;
  OverloadedError: new (init: FelixErrorInit) => now.OverloadedError;
  OutcomeUnknownError: new (init: FelixErrorInit) => now.OutcomeUnknownError;
  AuthError: (new (message: string) =>
    now.AuthError) & (new (code: "forbidden" | "revoked" | "unauthenticated",
    init: FelixErrorInit) => now.AuthError);
  NotFoundError: new (init: FelixErrorInit) => now.NotFoundError;
  CursorError: new (code: "cursor_in_future" | "cursor_too_old", init: FelixErrorInit & {
    available: bigint; requested: bigint;
    trimHeaders?: Uint8Array<ArrayBufferLike> | undefined }) => now.CursorError;
  OffsetMismatchError: new (init: FelixErrorInit & { tail: bigint }) => now.OffsetMismatchError;
  SubscriptionLaggedError: new (init: FelixErrorInit & { lastOffset: bigint | null;
    resumeFrom: bigint | null }) => now.SubscriptionLaggedError;
  SubscriptionLostError: new (init: FelixErrorInit & {
    resumeFrom: bigint | null }) => now.SubscriptionLostError;
  ProducerError: new (code: "producer_in_doubt" | "producer_stopped" | "sequence_expired" |
    "sequence_gap" | "sequence_reused" | "unknown_producer",
    init: FelixErrorInit) => now.ProducerError;
  StaleClaimError: new (init: FelixErrorInit) => now.StaleClaimError;
  LockLostError: new (init: FelixErrorInit) => now.LockLostError;
  InvalidArgumentError: new (init: FelixErrorInit) => now.InvalidArgumentError;
  UnsupportedError: new (init: FelixErrorInit & {
    feature: string }, code?: "runtime_unsupported" | "unsupported") => now.UnsupportedError;
  ProtocolError: new (init: FelixErrorInit) => now.ProtocolError;
  ClosedError: new (init: FelixErrorInit) => now.ClosedError;
  JobError: new (state: "cancelled" | "dead" | "expired" | "result_unusable" | "unknown",
    init: FelixErrorInit) => now.JobError;
}>;
