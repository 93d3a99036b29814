// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckDurability, CommitResult, StateOptions, TrimResult } from "../55b7a79/client.ts";
import type { AckMode, BatcherOptions, BrokerInfo, BytesLike, CallOptions, ClientMetrics,
  ConnectionInfo, FelixLogger, FlowLimits, OverflowPolicy, PoolOptions, ProducerOptions,
  ReconnectPolicy, ShardOwner, StreamRouting, TlsOptions } from "../a769997/client.ts";
import type { BatchGroupHandle, Batcher, GroupHandle, GroupOptions, IdempotentProducer,
  PageOptions, PublishManyOptions, PublishManyRecord, PublishOptions, PublishResult,
  StreamGroupOptions, StreamGroupShard, StreamHandleOptions, TypedBatcher, TypedCache, TypedGroup,
  TypedShardedSubscription, TypedSubscription, WithData } from "../9825f81/client.ts";
import type { BatchSubjects, CredentialConnectOptions, StreamPage,
  TypedProducer } from "../c7887dd/client.ts";
import type { CacheHandleOptions, QueueHandle, ShardedSubscribeOptions, ShardedSubscription,
  StateValue, StoredRecord, SubscribeOptions, Subscription } from "../df9b334/client.ts";
import type { ClientHooks, ClientStatus, CounterHandle, FeatureName, Inspector, KafkaGroupList,
  KafkaGroupsOptions, QueueRetention, QueueSummary, SchemaInput } from "../8a08cea/client.ts";
import type { CommitOptions, ControlPlaneAccess, KeyedRecord, RecordFields, RecordLike,
  StreamCheckpoint, TokenProvider, TrimOptions } from "../f3f60c3/client.ts";
import type { CreateTokenOptions, HandleOptions, QueueOptions } from "../9c3673e/client.ts";
import type { JobCodec, JobSchema } from "../baf0b31/client.ts";
import type { Transport } from "../ff2336a/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (<Data = unknown, Input = Data, Handle = TypedCache<Data, Data | Input>,
  Erased extends never = never>(name: string, options: ((CacheHandleOptions & { codec: JobCodec;
  schema?: never }) | (CacheHandleOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) | Erased) => Handle) & (<Data = unknown,
  Input = Data, Handle = TypedCache<Data, Data | Input>,
  Erased extends never = never>(name: Computed, options?: CacheHandleOptions) => Computed);
  close: (options?: { drainMs?: number }) => Promise<void>; closed: boolean;
  connections: () => ReadonlyArray<ConnectionInfo>;
  counters: (cache: string, options?: HandleOptions) => CounterHandle;
  createToken: (options: CreateTokenOptions) => Promise<string>;
  endpoints: () => ReadonlyArray<string>; flush: (options?: CallOptions) => Promise<void>;
  group: (<Handle = BatchGroupHandle>(stream: string, group: string,
  options?: GroupOptions) => Handle) & (<_Handle = BatchGroupHandle>(stream: string, group: string,
  options?: GroupOptions) => GroupHandle); inspect: Inspector;
  kafkaGroups: (options?: KafkaGroupsOptions & { namespace?: string }) => Promise<KafkaGroupList>;
  metrics: () => ClientMetrics; namespace: (name: string) => NamespaceView;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
  options: QueueOptions<Data> & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string,
  options?: QueueOptions<Data>) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions & { namespace?: string }) => Promise<Array<QueueSummary>>;
  refreshTopology: (options?: CallOptions) => Promise<ReadonlyArray<BrokerInfo>>;
  shardOwners: (kind: "cache" | "stream", name: string, options?: CallOptions & {
  namespace?: string }) => Promise<ReadonlyArray<ShardOwner>>; status: ClientStatus;
  stream: (<Data = unknown, Input = Data, Handle = TypedStream<Data, Data | Input>,
  Erased extends never = never>(name: string, options: ((StreamHandleOptions & { codec: JobCodec;
  schema?: never }) | (StreamHandleOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) | Erased) => Handle) & (<Data = unknown,
  Input = Data, Handle = TypedStream<Data, Data | Input>,
  _Erased extends never = never>(name: Computed, options?: StreamHandleOptions) => Computed);
  supports: (feature: FeatureName) => boolean; tenant: string }>;
export type NamespaceView = Named<now.NamespaceView, {
  cache: (<Data = unknown, Input = Data, Handle = TypedCache<Data, Data | Input>,
  Erased extends never = never>(name: string, options: ((CacheHandleOptions & { codec: JobCodec;
  schema?: never }) | (CacheHandleOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) | Erased) => Handle) & (<Data = unknown,
  Input = Data, Handle = TypedCache<Data, Data | Input>,
  Erased extends never = never>(name: Computed, options?: CacheHandleOptions) => Computed);
  counters: (cache: string, options?: { create?: boolean | { shards: number } }) => CounterHandle;
  group: (<Handle = BatchGroupHandle>(stream: string, group: string,
  options?: StreamGroupOptions) => Handle) & (<_Handle = BatchGroupHandle>(stream: string,
  group: string, options?: StreamGroupOptions) => GroupHandle);
  kafkaGroups: (options?: KafkaGroupsOptions) => Promise<KafkaGroupList>; name: string;
  queue: (<Data = unknown, Result = unknown, Input = Data>(name: string, options: {
  codec?: JobCodec; create?: (QueueRetention & { shards?: number }) | boolean; group?: string;
  schema?: JobSchema<Data> } & { schema: SchemaInput<Input> }) => QueueHandle<Data, Result,
  Data | Input>) & (<Data = unknown, Result = unknown>(name: string, options?: { codec?: JobCodec;
  create?: (QueueRetention & { shards?: number }) | boolean; group?: string;
  schema?: JobSchema<Data> }) => QueueHandle<Data, Result, Data>);
  queues: (options?: CallOptions) => Promise<Array<QueueSummary>>;
  stream: (<Data = unknown, Input = Data, Handle = TypedStream<Data, Data | Input>,
  Erased extends never = never>(name: string, options: ((StreamHandleOptions & { codec: JobCodec;
  schema?: never }) | (StreamHandleOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) | Erased) => Handle) & (<Data = unknown,
  Input = Data, Handle = TypedStream<Data, Data | Input>,
  _Erased extends never = never>(name: Computed, options?: StreamHandleOptions) => Computed) }>;
export type HandleSource<StreamOptions, CacheOptions> = Named<now.HandleSource<StreamOptions,
  CacheOptions>, { cache: (<Data = unknown, Input = Data, Handle = TypedCache<Data, Data | Input>,
  Erased extends never = never>(name: string, options: ((CacheOptions & { codec: JobCodec;
  schema?: never }) | (CacheOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) | Erased) => Handle) & (<Data = unknown,
  Input = Data, Handle = TypedCache<Data, Data | Input>,
  Erased extends never = never>(name: Computed, options?: CacheOptions) => Computed);
  stream: (<Data = unknown, Input = Data, Handle = TypedStream<Data, Data | Input>,
  Erased extends never = never>(name: string, options: ((StreamOptions & { codec: JobCodec;
  schema?: never }) | (StreamOptions & { codec?: JobCodec;
  schema: JobSchema<Data> & SchemaInput<Input> })) | Erased) => Handle) & (<Data = unknown,
  Input = Data, Handle = TypedStream<Data, Data | Input>,
  _Erased extends never = never>(name: Computed, options?: StreamOptions) => Computed) }>;
export type StreamHandle = Named<now.StreamHandle, {
  ackDurability: (options?: CallOptions) => Promise<AckDurability>;
  batcher: (options?: BatcherOptions) => Batcher;
  commit: (event: BytesLike, options?: CommitOptions) => Promise<CommitResult>;
  group: (<Handle = BatchGroupHandle>(name: string,
  options?: StreamGroupOptions) => Handle) & (<_Handle = BatchGroupHandle>(name: string,
  options?: StreamGroupOptions) => GroupHandle);
  groups: (options?: ListGroupsOptions) => Promise<Array<StreamGroupShard>>; name: string;
  namespace: string; offsetAt: (time: Date, options?: CallOptions & {
  shard?: number }) => Promise<bigint | null>;
  producer: (options?: ProducerOptions) => Promise<IdempotentProducer>;
  publish: (payload: BytesLike, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (payloads: ReadonlyArray<RecordLike>,
  options?: PublishOptions) => Promise<PublishResult>;
  publishMany: (records: ReadonlyArray<PublishManyRecord>,
  options?: PublishManyOptions) => Promise<Array<PromiseFulfilledResult<PublishResult> |
  PromiseRejectedResult>>; read: (options?: PageOptions) => Promise<StreamPage>;
  routing: (options?: CallOptions) => Promise<StreamRouting>;
  state: (name: string, options?: StateOptions) => Promise<StateValue>;
  subscribe: (options?: SubscribeOptions) => Promise<Subscription>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<ShardedSubscription>;
  trim: (before: bigint, options: TrimOptions) => Promise<TrimResult>;
  writable: (options?: BatcherOptions) => WritableStream<KeyedRecord> }>;
export type AcceptsStreamHandle = Kept<StreamHandle, now.StreamHandle>;
export type ListGroupsOptions = Named<now.ListGroupsOptions, { allShards?: boolean;
  signal?: AbortSignal; timeoutMs?: number }>;
export type AcceptsListGroupsOptions = Kept<ListGroupsOptions, now.ListGroupsOptions>;
export type TypedStream<Data, Input = Data> = Named<now.TypedStream<Data, Input>, {
  ackDurability: (options?: CallOptions) => Promise<AckDurability>;
  batcher: (options?: BatcherOptions) => TypedBatcher<Input>;
  commit: (event: Input, options?: CommitOptions) => Promise<CommitResult>;
  group: (name: string, options?: StreamGroupOptions) => TypedGroup<Data>;
  groups: (options?: ListGroupsOptions) => Promise<Array<StreamGroupShard>>; name: string;
  namespace: string; offsetAt: (time: Date, options?: CallOptions & {
  shard?: number }) => Promise<bigint | null>;
  producer: (options?: ProducerOptions) => Promise<TypedProducer<Input>>;
  publish: (data: Input, options?: PublishOptions) => Promise<PublishResult>;
  publishBatch: (values: ReadonlyArray<Input>,
  options?: PublishOptions & BatchSubjects) => Promise<PublishResult>;
  publishMany: (records: ReadonlyArray<RecordFields & { data: Input; id?: unknown;
  key?: BytesLike }>, options?: PublishManyOptions) =>
  Promise<Array<PromiseFulfilledResult<PublishResult> | PromiseRejectedResult>>;
  read: (options?: PageOptions) => Promise<{ checkpoint?: StreamCheckpoint; isEnd?: boolean;
  logId?: string; mayHaveOlder?: boolean; next: bigint;
  shard?: number } & { records: ReadonlyArray<WithData<StoredRecord, Data>> }>;
  routing: (options?: CallOptions) => Promise<StreamRouting>;
  state: (name: string, options?: StateOptions) => Promise<StateValue>;
  subscribe: (options?: SubscribeOptions) => Promise<TypedSubscription<Data>>;
  subscribeSharded: (options?: ShardedSubscribeOptions) => Promise<TypedShardedSubscription<Data>>;
  trim: (before: bigint, options: TrimOptions) => Promise<TrimResult>;
  writable: (options?: BatcherOptions) => WritableStream<Input> }>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: CredentialConnectOptions | { addresses?: ReadonlyArray<string> | string;
    clientName?: string; congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess;
    dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number;
    keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
    mapAddress?: (broker: { host: string; port: number }) => string | undefined;
    maxFrameBytes?: number; namespace?: string; pipelineTouches?: boolean; pools?: PoolOptions;
    publish?: { ack?: AckMode; ackOnCommit?: boolean }; publishers?: boolean;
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
  connectFromEnv: (overrides?: { addresses?: ReadonlyArray<string> | string; clientName?: string;
    congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess; dialTimeoutMs?: number;
    discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number; keepAliveMs?: number;
    limits?: FlowLimits; logger?: FelixLogger; mapAddress?: (broker: { host: string;
    port: number }) => string | undefined; maxFrameBytes?: number; namespace?: string;
    pipelineTouches?: boolean; pools?: PoolOptions; publish?: { ack?: AckMode;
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
}>;
