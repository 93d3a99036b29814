// One broker's diagnostics of shards and subscribers (spec/wire.md §4.11). String values come from
// the broker, and newer brokers may add more.

import type { CallOptions } from "../types.ts";

/** Selects the broker to query and the tenant and namespace to inspect. */
export interface InspectOptions extends CallOptions {
  /** Address of the broker to ask, as `host:port`; default: the entry broker. */
  readonly broker?: string;
  /** The tenant to inspect. Default: the client's for a shard, all tenants for subscriptions. */
  readonly tenant?: string;
  /** The namespace to inspect. Default: the client's for a shard, all for subscriptions. */
  readonly namespace?: string;
}

/** Filters for subscriptions; an omitted filter matches all. */
export interface InspectSubscriptionsOptions extends InspectOptions {
  /** Only subscriptions to this stream. */
  readonly stream?: string;
  /** Only subscriptions to this shard. */
  readonly shard?: number;
  /** Only subscriptions whose token has this subject. */
  readonly principal?: string;
  /** Only subscriptions that have lost events. */
  readonly dropping?: boolean;
}

/** A follower's replica, as the leader sees it. */
export interface InspectedReplica {
  /** The broker that holds the replica. */
  readonly nodeId: string;
  /** `follower`, or `learner` if it does not count towards a quorum. */
  readonly role: string;
  /**
   * `shipping` (a follower is replicating), `copying` (a learner is replicating), `stalled` (behind
   * and unreachable) or `halted` (see `halted`).
   */
  readonly state: string;
  /** Number of records by which the replica trails the leader. */
  readonly lag: bigint | null;
  /** Why the replica has stopped replicating. */
  readonly halted: string | null;
}

/** A shard as one broker sees it; fields that do not apply are `null`. */
export interface InspectedShard {
  /** The broker that answered; empty outside a cluster. */
  readonly nodeId: string;
  /** Shard count of the stream or cache. */
  readonly shards: number;
  /** `leader`, `follower` or `none`. */
  readonly role: string;
  /** The broker's phase as leader; `active` when healthy. */
  readonly phase: string;
  /** Whether the broker serves the shard to clients. */
  readonly serving: boolean;
  /** Short code for why the broker is not serving the shard. */
  readonly reason: string | null;
  /** Human-readable explanation of `reason`. */
  readonly detail: string | null;
  /** The leader, according to this broker. */
  readonly leader: string | null;
  /** The shard's generation, according to this broker. */
  readonly generation: bigint | null;
  /** Offset of the shard's next record. */
  readonly tail: bigint | null;
  /** One past the last record known to be committed. */
  readonly committed: bigint | null;
  /** The other replicas, if this broker leads. */
  readonly copies: readonly InspectedReplica[];
  /** Oldest retained offset of a durable stream's shard; absent if not reported. */
  readonly oldest?: bigint;
  /** Bytes of the shard's retained records on this broker's disk; absent if not reported. */
  readonly storedBytes?: number;
}

/** A subscription to one shard of a stream. */
export interface InspectedSubscription {
  /** Tenant of the stream. */
  readonly tenant: string;
  /** Namespace of the stream. */
  readonly namespace: string;
  /** Name of the stream. */
  readonly stream: string;
  /** Index of the shard. */
  readonly shard: number;
  /** Subject of the subscriber's token. */
  readonly principal: string | null;
  /** The subscriber's remote address. */
  readonly address: string | null;
  /** Overflow policy of the subscriber's queue: `block`, `drop_new` or `drop_old`. */
  readonly policy: string;
  /** Batches in the subscriber's queue. */
  readonly depth: number;
  /** Queue capacity in batches. */
  readonly capacity: number;
  /** Number of events that the subscriber has lost. */
  readonly dropped: bigint;
  /** Offset of the last event sent to the subscriber; `null` if none was sent. */
  readonly position: bigint | null;
  /** Offset of the shard's next record. */
  readonly tail: bigint;
  /** Milliseconds since the subscription began. */
  readonly ageMs: number;
}

/** A client's connection to a broker. A client may have several. */
export interface InspectedConnection {
  /** The client's remote address. */
  readonly address: string;
  /** Tenant of the connection's latest token. */
  readonly tenant: string;
  /** Subject of the connection's latest token. */
  readonly principal: string;
  /** Milliseconds since the broker accepted the connection. */
  readonly ageMs: number;
  /** Number of open subscriptions and cache watches. */
  readonly subscriptions: number;
  /**
   * The last 32 queues or groups polled on this connection, each with the time since its latest
   * poll.
   */
  readonly groups: readonly {
    readonly namespace: string;
    readonly stream: string;
    readonly group: string;
    readonly idleMs: number;
  }[];
}

/** Options of `inspect.broker`. */
export interface InspectBrokerOptions extends Omit<InspectOptions, "tenant" | "namespace"> {
  /** Also lists the client connections. */
  readonly connections?: boolean;
}

/** Traffic and health of one broker or worker. Counts are over all tenants, since it started. */
export interface InspectedBroker {
  /** The broker that answered; empty outside a cluster. */
  readonly nodeId: string;
  /**
   * Milliseconds since the broker started. For a rate, divide a counter's change by the change of
   * this value.
   */
  readonly uptimeMs: number;
  /** Records that clients published. */
  readonly published: number;
  /** Records sent to subscribers. */
  readonly delivered: number;
  /** Jobs and group records that consumers acknowledged. */
  readonly acknowledged: number;
  /** Cache and counter requests. */
  readonly cacheRequests: number;
  /** Writes refused because the disk was full. */
  readonly fullWrites: number;
  /** Open logs that refuse writes after an I/O error. */
  readonly failedLogs: number;
  /** Logs in which corruption was found. */
  readonly damagedLogs: number;
  /** The file system of the data directory; `null` if there is none or it cannot be measured. */
  readonly disk: { readonly bytes: number; readonly freeBytes: number } | null;
  /** The broker's certificate that expires first; `null` if not reported. */
  readonly certificate: { readonly listener: string; readonly expiresAt: Date } | null;
  /** The broker's release version; absent if not reported. */
  readonly version?: string;
  /** Resident memory of the broker's process; absent if not reported. */
  readonly memoryBytes?: number;
  /** Open client connections; absent if not reported. */
  readonly connectionCount?: number;
  /** The client connections, if requested: as many as fit in one response, consumers first. */
  readonly connections?: readonly InspectedConnection[];
}

/** Diagnostic queries to one broker. They need the permission `node.view:cluster:*`. */
export interface Inspector {
  /** The broker's traffic and health. @throws {AuthError} @throws {UnsupportedError} */
  broker(options?: InspectBrokerOptions): Promise<InspectedBroker>;
  /** A shard's status. @throws {AuthError} @throws {NotFoundError} @throws {UnsupportedError} */
  shard(
    kind: "stream" | "cache",
    name: string,
    shard: number,
    options?: InspectOptions,
  ): Promise<InspectedShard>;
  /** The subscriptions, by stream and shard. @throws {AuthError} @throws {UnsupportedError} */
  subscriptions(options?: InspectSubscriptionsOptions): Promise<InspectedSubscription[]>;
}
