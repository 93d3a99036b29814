// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AckMode, BrokerInfo, ByteStream, CallOptions, ClientMetrics, CloseInfo,
  ConnectionInfo, FelixLogger, FlowLimits, GroupOptions, GroupWorker, OverflowPolicy, PoolOptions,
  ReceiveStream, ReconnectPolicy, SendStream, ShardOwner, StreamGroupOptions, TlsOptions, Verdict,
  WorkerRetry } from "../a769997/client.ts";
import type { AddedJob, ChildOptions, CreateTokenOptions, HandleOptions, JobFields, JobHandle,
  JobOptions, QueueOptions, StepOptions, StreamHandle } from "../9c3673e/client.ts";
import type { BatchHandler, ClaimOptions, ClientHooks, ClientStatus, CounterHandle, FeatureName,
  GroupHandle, HttpConnection, Inspector, JobBackoff, JobCounts, JobListOptions, JobName, JobState,
  KafkaGroupList, KafkaGroupsOptions, QueueEvents, QueueRetention, QueueSettings, QueueSummary,
  SchemaInput } from "../8a08cea/client.ts";
import type { ChildTarget, ClaimedJob, ControlPlaneAccess, ErrorClass, JobClaim, JobInfo,
  LockingCacheHandle, RequestOptions, StepContext, TokenProvider } from "../f3f60c3/client.ts";
import type { CredentialsSource, JobCodec, JobSchema } from "../baf0b31/client.ts";

export type FelixClient = Named<now.FelixClient, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  cache: (name: string, options?: HandleOptions) => LockingCacheHandle;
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
  create?: boolean | { shards: number } }) => LockingCacheHandle;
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
export type ConnectOptions = Named<now.ConnectOptions, { addresses: ReadonlyArray<string> | string;
  clientName?: string; congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess;
  dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks; idleTimeoutMs?: number;
  keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
  mapAddress?: (broker: { host: string; port: number }) => string | undefined;
  maxFrameBytes?: number; namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode;
  ackOnCommit?: boolean }; publishers?: boolean; reconnect?: ReconnectPolicy;
  requestTimeoutMs?: number; serverName?: string; signal?: AbortSignal;
  subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy };
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant: string;
  timeoutMs?: number; times?: boolean; tls?: TlsOptions;
  token: (() => Promise<string> | string) | TokenProvider | string; tracing?: boolean;
  transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
  name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; sendBytes?: number; streamBytes?: number } }>;
export type AcceptsConnectOptions = Kept<ConnectOptions, now.ConnectOptions>;
export type CredentialConnectOptions = Named<now.CredentialConnectOptions, {
  addresses?: ReadonlyArray<string> | string; clientName?: string;
  congestionControl?: "bbr" | "cubic"; controlPlane?: ControlPlaneAccess;
  credentials: CredentialsSource; dialTimeoutMs?: number; discovery?: boolean; hooks?: ClientHooks;
  idleTimeoutMs?: number; keepAliveMs?: number; limits?: FlowLimits; logger?: FelixLogger;
  mapAddress?: (broker: { host: string; port: number }) => string | undefined;
  maxFrameBytes?: number; namespace?: string; pools?: PoolOptions; publish?: { ack?: AckMode;
  ackOnCommit?: boolean }; publishers?: boolean; reconnect?: ReconnectPolicy;
  requestTimeoutMs?: number; serverName?: string; signal?: AbortSignal;
  subscribe?: { buffer?: { maxBytes?: number; maxEvents?: number; overflow?: OverflowPolicy };
  onCursorError?: "earliest" | "latest" | "nearest" | "throw";
  onGap?: "report" | "resume" | "throw"; resumeDeadlineMs?: number }; tenant?: string;
  timeoutMs?: number; times?: boolean; tls?: TlsOptions; tracing?: boolean;
  transport?: (("auto" & { name?: undefined }) | ("quic" & { name?: undefined }) | ("tcp" & {
  name?: undefined }) | ("websocket" & { name?: undefined })) | Transport;
  webSocketUrl?: (broker: { host: string; port: number }) => string;
  windows?: { connectionBytes?: number; sendBytes?: number; streamBytes?: number } }>;
export type AcceptsCredentialConnectOptions = Kept<CredentialConnectOptions,
  now.CredentialConnectOptions>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: ReadonlyArray<string>;
  congestionControl?: "bbr" | "cubic"; connectionWindowBytes?: number; idleTimeoutMs?: number;
  keepAliveMs?: number; maxBidirectionalStreams?: number; maxStreamWindowBytes?: number;
  maxUnidirectionalStreams?: number; sendWindowBytes?: number; streamWindowBytes?: number }>;
export type Connection = Named<now.Connection, {
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void; closed: Promise<CloseInfo>;
  hasFixedWindows?: boolean; isTcp?: boolean; openBidirectional: () => Promise<ByteStream>;
  openUnidirectional: () => Promise<SendStream>;
  peerCertificate: Uint8Array<ArrayBufferLike> | null; remoteAddress: string }>;
export type AcceptsConnection = Kept<Connection, now.Connection>;
export type TransportConnectOptions = Named<now.TransportConnectOptions, {
  alpn?: ReadonlyArray<string>; caCerts?: ReadonlyArray<string>;
  clientCertificate?: { cert: string; key: string }; congestionControl?: "bbr" | "cubic";
  connectionWindowBytes?: number; handshakeTimeoutMs?: number; hostname: string;
  idleTimeoutMs?: number; keepAliveMs?: number; localHostname?: string;
  maxBidirectionalStreams?: number; maxStreamWindowBytes?: number;
  maxUnidirectionalStreams?: number; port: number; sendWindowBytes?: number; serverName?: string;
  signal?: AbortSignal; streamWindowBytes?: number; webSocket?: { path?: string;
  plaintext?: boolean } }>;
export type AcceptsTransportConnectOptions = Kept<TransportConnectOptions,
  now.TransportConnectOptions>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type AcceptsIncomingConnection = Kept<IncomingConnection, now.IncomingConnection>;
export type Listener = Named<now.Listener, { accept: () => Promise<IncomingConnection | null>;
  address: string; close: (applicationCode?: number, reason?: string) => Promise<void>;
  port: number; renewCertificate?: (cert: string, key: string, clientCa?: string) => void;
  stopAccepting: () => void }>;
export type AcceptsListener = Kept<Listener, now.Listener>;
export type ListenOptions = Named<now.ListenOptions, { alpn?: ReadonlyArray<string>; cert: string;
  cipherSuites?: ReadonlyArray<string>; clientCa?: string; congestionControl?: "bbr" | "cubic";
  connectionWindowBytes?: number; hostname: string; http?: { prefix: string;
  serve: (connection: HttpConnection) => void }; idleTimeoutMs?: number; keepAliveMs?: number;
  key: string; maxBidirectionalStreams?: number; maxStreamWindowBytes?: number;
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
  step: (<Value>(name: string, run: () => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string, run: (context: StepContext) => Promise<Value> | Value,
  options: StepOptions) => Promise<Value>);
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
  step: (<Value>(name: string, run: () => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string, run: (context: StepContext) => Promise<Value> | Value,
  options: StepOptions) => Promise<Value>);
  waitFor: (<Value = unknown>(name: string, options: {
  timeoutMs?: number | undefined }) =>
  Promise<Value | undefined>) & (<Value = unknown>(name: string) => Promise<Value>) }>;
export type HandlerOfAnyJob<Data, Result> = Named<now.HandlerOfAnyJob<Data, Result>, {
  handler: (job: HandlerJob<Data> & { restart?: DeclaredAny;
  waitFor: (<Value = unknown>(name: string,
  ...none: Array<never>) => Promise<Value>) & (<Value = unknown>(name: string, options: {
  timeoutMs?: number | undefined }) => Promise<Value | undefined>) }) =>
  Promise<Result> | Result }>;
export type BatchOptions<Data = unknown> = Named<now.BatchOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean; lingerMs?: number;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  rate?: { max: number; perMs: number }; retry?: WorkerRetry; signal?: AbortSignal; size?: number;
  steps?: StepOptions; timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsBatchOptions<Data = unknown> = Kept<BatchOptions<Data>, now.BatchOptions<Data>>;
export type WorkOptions<Data = unknown> = Named<now.WorkOptions<Data>, { concurrency?: number;
  drainMs?: number; errors?: ReadonlyArray<ErrorClass>; heartbeat?: boolean;
  onError?: (error: unknown, job: Job<Data | undefined>) => Verdict | void; prefetch?: number;
  rate?: { max: number; perMs: number }; retry?: WorkerRetry; signal?: AbortSignal;
  steps?: StepOptions; timeoutMs?: number; visibilityMs?: number; waitMs?: number }>;
export type AcceptsWorkOptions<Data = unknown> = Kept<WorkOptions<Data>, now.WorkOptions<Data>>;
export type ScheduleRule = Named<now.ScheduleRule, { count?: number | undefined;
  cron?: string | undefined; endAt?: Date | number | undefined; everyMs?: number | undefined;
  missed?: "all" | "none" | "one" | undefined; offsetMs?: number | undefined;
  overlap?: "allow" | "skip" | undefined; skipIfWaiting?: boolean | undefined;
  startAt?: Date | number | undefined; timeZone?: string | undefined }>;
export type AcceptsScheduleRule = Kept<ScheduleRule, now.ScheduleRule>;
export type ScheduleInfo<Data = unknown> = Named<now.ScheduleInfo<Data>, {
  count?: number | undefined; cron?: string | undefined; data?: Data;
  endAt?: Date | number | undefined; everyMs?: number | undefined; expiresInMs?: number;
  fired?: number; missed?: "all" | "none" | "one" | undefined; name: string; nextAt: Date | null;
  offsetMs?: number | undefined; overlap?: "allow" | "skip" | undefined;
  skipIfWaiting?: boolean | undefined; startAt?: Date | number | undefined;
  timeZone?: string | undefined }>;
export type AcceptsScheduleInfo<Data = unknown> = Kept<ScheduleInfo<Data>, now.ScheduleInfo<Data>>;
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
  work: <Given extends HandlerOfAnyJob<Data, Result> = {
  handler: (job: WorkflowJob<Data>) => Promise<Result> | Result } & HandlerOfAnyJob<Data,
  Result>>(handler: (Given)["handler"], options?: WorkOptions<Data>) => GroupWorker;
  workBatch: (handler: BatchHandler<Data, Result>, options?: BatchOptions<Data>) => GroupWorker }>;
export type AcceptsQueueHandle<Data = unknown, Result = unknown,
  Input = Data> = Kept<QueueHandle<Data, Result, Input>, now.QueueHandle<Data, Result, Input>>;
type ModuleValues = Kept<typeof now, {
  connect: (options?: ConnectOptions | CredentialConnectOptions) => Promise<FelixClient>;
  configFromEnv: (env?: { [key: string]: string | undefined }) => {
    addresses?: ReadonlyArray<string> | string; clientName?: string;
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
    webSocketUrl?: (broker: { host: string; port: number }) => string;
    windows?: { connectionBytes?: number; sendBytes?: number;
    streamBytes?: number } } & { transport?: import("@felix/transport").RenewableTransport &
    QuicTransport };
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
}>;
