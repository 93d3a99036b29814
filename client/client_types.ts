// The client as the application sees it. Only interfaces: what a program may rely on is here, how
// it is done is not.

import type { CacheHandle } from "./cache/cache_handle.ts";
import type { CounterHandle } from "./cache/counter_handle.ts";
import type { GroupHandle, GroupOptions, StreamGroupOptions } from "./groups/group_types.ts";
import type { FeatureName } from "./config/features.ts";
import type { Inspector } from "./inspect/inspect_types.ts";
import type { QueueHandle, QueueOptions, QueueSummary, SchemaInput } from "./jobs/queue_types.ts";
import type { ClientStatus } from "./hooks.ts";
import type { ClientMetrics } from "./metrics.ts";
import type { StreamHandle } from "./stream/stream_handle.ts";
import type { CreateTokenOptions } from "./token/user_token.ts";
import type { BrokerInfo, CallOptions, ConnectionInfo, ShardOwner } from "./types.ts";

/** Options of `stream`, `cache` and `counters`. */
export interface HandleOptions {
  /** Default: the client's. */
  namespace?: string;
  /**
   * Creates it at the first call if it is missing, with default settings; a stream is durable.
   * That takes `stream.manage` or `cache.manage`, and credentials or `felix dev`. Default false.
   */
  create?: boolean;
}

/** One namespace of the client's tenant. */
export interface NamespaceView {
  /** Its name. */
  readonly name: string;
  /** A stream in it. */
  stream(name: string, options?: Omit<HandleOptions, "namespace">): StreamHandle;
  /** A cache in it. */
  cache(name: string, options?: Omit<HandleOptions, "namespace">): CacheHandle;
  /** The counters of a cache in it. */
  counters(cache: string, options?: Omit<HandleOptions, "namespace">): CounterHandle;
  /** A job queue in it, to which the input type of its schema can be added. */
  queue<Data = unknown, Result = unknown, Input = Data>(
    name: string,
    options: Omit<QueueOptions<Data>, "namespace"> & { readonly schema: SchemaInput<Input> },
  ): QueueHandle<Data, Result, Input | Data>;
  /** A job queue in it. */
  queue<Data = unknown, Result = unknown>(
    name: string,
    options?: Omit<QueueOptions<Data>, "namespace">,
  ): QueueHandle<Data, Result>;
  /** The job queues in it that the token may consume from, by name and then by group. */
  queues(options?: CallOptions): Promise<QueueSummary[]>;
  /** A consumer group on a stream in it. */
  group(stream: string, group: string, options?: StreamGroupOptions): GroupHandle;
}

/** A client of one tenant. Meant to be shared: everything may be called concurrently. */
export interface FelixClient extends AsyncDisposable {
  /** Tenant that everything happens in. */
  readonly tenant: string;
  /** Whether it was closed. */
  readonly closed: boolean;
  /** Whether it can reach its brokers; the hook `onStatus` reports changes. */
  readonly status: ClientStatus;
  /** An operator's questions about shards and subscriptions. */
  readonly inspect: Inspector;
  /** A view on one namespace. */
  namespace(name: string): NamespaceView;
  /** A stream; nothing is asked of a broker yet. */
  stream(name: string, options?: HandleOptions): StreamHandle;
  /** A cache; nothing is asked of a broker yet. */
  cache(name: string, options?: HandleOptions): CacheHandle;
  /** The counters of a cache; nothing is asked of a broker yet. */
  counters(cache: string, options?: HandleOptions): CounterHandle;
  /** A consumer group on a stream: the stream as a queue; nothing is asked of a broker yet. */
  group(stream: string, group: string, options?: GroupOptions): GroupHandle;
  /** A job queue with a schema: `add` takes its input type, and handlers get its output type. */
  queue<Data = unknown, Result = unknown, Input = Data>(
    name: string,
    options: QueueOptions<Data> & { readonly schema: SchemaInput<Input> },
  ): QueueHandle<Data, Result, Input | Data>;
  /** A job queue on the durable stream `name`; nothing is asked of a broker yet. */
  queue<Data = unknown, Result = unknown>(
    name: string,
    options?: QueueOptions<Data>,
  ): QueueHandle<Data, Result>;
  /**
   * The job queues of a namespace that the token may consume from, by name and then by group. A
   * queue exists from its first job, worker or setting. `timeoutMs` applies to each request.
   * @throws {UnsupportedError} a broker is older than 0.3.0
   */
  queues(options?: CallOptions & { readonly namespace?: string }): Promise<QueueSummary[]>;
  /**
   * A short-lived token for one of the application's users, to hand to a browser. Needs a client
   * that knows its control plane, as one with `credentials` does.
   * @throws {AdminError} `forbidden`: the client does not have one of the permissions itself
   */
  createToken(options: CreateTokenOptions): Promise<string>;
  /** Addresses that it may use: the ones it was given and the ones it learned. */
  endpoints(): readonly string[];
  /** Asks the entry broker which brokers there are. @throws {UnsupportedError} it does not say */
  refreshTopology(options?: CallOptions): Promise<readonly BrokerInfo[]>;
  /** Asks who owns the shards of a stream or cache. @throws {UnsupportedError} */
  shardOwners(
    kind: "stream" | "cache",
    name: string,
    options?: CallOptions & { readonly namespace?: string },
  ): Promise<readonly ShardOwner[]>;
  /** Whether the entry broker serves a feature. */
  supports(feature: FeatureName): boolean;
  /** All connections. */
  connections(): readonly ConnectionInfo[];
  /** Resolves once every publish with ack `none` has been taken by the transport. */
  flush(options?: CallOptions): Promise<void>;
  /** Counters so far. */
  metrics(): ClientMetrics;
  /**
   * Refuses new calls, waits up to `drainMs` (default 5000) for what is under way, then ends
   * subscriptions and connections. Idempotent; never throws.
   */
  close(options?: { readonly drainMs?: number }): Promise<void>;
}
