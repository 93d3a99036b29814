// A broker's counters: plain fields incremented in place, with no formatting or allocation.
// `families.ts` reads them on each scrape. Labels are keys of fixed records, so their types bound
// the cardinality.

import { groupCounters, noDeliveries, PublishCounters } from "../core/mod.ts";
import type { DeliveryCounters, EncodeStats, GroupCounters } from "../core/mod.ts";
import { AUTH_REFUSALS, type AuthRefusal } from "../auth/grants.ts";
import type { GatewayCounters } from "@felix/gateway";
import { Histogram, MILLISECOND_BOUNDS, SECOND_BOUNDS } from "@felix/service";
import { TenantCounters } from "./tenant_counters.ts";

/** Client connections (spec/operations.md §9.3). */
export interface ConnectionMetrics {
  /** Gauge: connections open now. */
  open: number;
  /** Handshakes completed. */
  accepted: number;
  /** Refused: more than `maxClientConnections`. */
  refusedLimit: number;
  /** Refused: more than `maxConnectionsPerIp` from one address. */
  refusedPerIp: number;
  handshakeFailures: number;
}

/** Results of a publish request (spec/operations.md §9.1). */
export type PublishResult =
  | "accepted"
  | "ok"
  | "dropped"
  | "error"
  | "not_owner"
  | "unroutable"
  /** Forwarded to another broker; counted in addition to the request's final result. */
  | "forwarded";

/** Frames that carry a publish as JSON. */
export type JsonPublish = "publish" | "publish_batch" | "publish_idempotent";

/** Publishing, apart from the pipeline's own counters (spec/operations.md §9.1). */
export class PublishMetrics {
  /** Requests by result; a batch counts as one. */
  readonly requests: Record<PublishResult, number> = {
    accepted: 0,
    ok: 0,
    dropped: 0,
    error: 0,
    not_owner: 0,
    unroutable: 0,
    forwarded: 0,
  };
  /** Payload bytes of requests with the result `accepted` or `ok`. */
  bytes = 0;
  /** Returns the current publish queue depth; the server replaces this callback. */
  queueDepth: () => number = () => 0;
  /** Latency of publishes acked on enqueue, in milliseconds. */
  readonly latencyEnqueue: Histogram = new Histogram(MILLISECOND_BOUNDS);
  /** Latency of publishes acked on commit, in milliseconds. */
  readonly latencyCommit: Histogram = new Histogram(MILLISECOND_BOUNDS);
  /** Publishes received as JSON, by frame type. */
  readonly jsonFrames: Record<JsonPublish, number> = {
    publish: 0,
    publish_batch: 0,
    publish_idempotent: 0,
  };
  /** Publishes acked on enqueue but then not written, by reason. */
  readonly ackedDropped: Record<"not_found" | "internal" | "shutdown", number> = {
    not_found: 0,
    internal: 0,
    shutdown: 0,
  };

  /** Counts one request; `payloadBytes` count for `accepted` and `ok` only. */
  result(result: PublishResult, payloadBytes: number): void {
    this.requests[result]++;
    if (result === "ok" || result === "accepted") this.bytes += payloadBytes;
  }

  /** Records the time from receiving a publish to responding. */
  latency(elapsedMs: number, mode: "enqueue" | "commit" = "commit"): void {
    (mode === "commit" ? this.latencyCommit : this.latencyEnqueue).observe(elapsedMs);
  }

  json(frame: JsonPublish): void {
    this.jsonFrames[frame]++;
  }
}

/** Subscriptions and delivery (spec/operations.md §9.2). */
export interface SubscribeMetrics {
  readonly requests: { ok: number; error: number; refused: number };
  /** Payload bytes of the events written to subscribers. */
  bytes: number;
  /** Subscriptions ended by a failed write. */
  disconnects: number;
  /** Gauge: open subscriptions. */
  active: number;
  /** Refused: too many subscriptions on the connection. */
  connectionLimitRejected: number;
}

/** Caches (spec/operations.md §9.3, plus additions). */
export interface CacheMetrics {
  puts: number;
  gets: number;
  /** Gets that found their key. */
  hits: number;
  /** Gets that found nothing. */
  misses: number;
  deletes: number;
  counterAdds: number;
  counterGets: number;
  /** Requests that were refused or failed. */
  failed: number;
  /** Gauge: watches that are open. */
  watches: number;
  /** Watches that ended because their reader was too slow. */
  watchLagged: number;
}

/** What a consumer may do with a record that it has claimed. */
export type Settlement = "ack" | "nack" | "extend" | "dead_letter";

/** Consumer groups (spec/operations.md §9.3, plus additions). */
export interface GroupMetrics {
  readonly polls: { records: number; empty: number; error: number };
  /** Records that consumers acked, nacked, extended or dead-lettered, by action. */
  readonly settled: Record<Settlement, number>;
  /** Per-record counters, maintained by the groups. */
  readonly records: GroupCounters;
}

/** Authentication of streams (spec/operations.md §9.3, spec/auth.md §9.2). */
export class AuthMetrics {
  /** Streams that authenticated. */
  ok = 0;
  /** Connections closed because none of their streams authenticated in time. */
  timeouts = 0;
  /** Connections closed for exceeding a limit before authentication, by reason. */
  readonly excesses = {
    "too many streams before authentication": 0,
    "too many refused tokens": 0,
  };
  /** Token verifications served from the cache. */
  verdictsRemembered = 0;
  signaturesChecked = 0;
  /** Permissions in tokens whose action or object this build does not know. */
  unknownPermissions = 0;
  keySetLoads = 0;
  keySetFailures = 0;
  /** Verifications that used cached keys past their lifetime. */
  staleKeySets = 0;
  /** Keys of a set that were skipped as malformed. */
  malformedKeys = 0;
  /** Streams refused, by reason. */
  readonly refusals: Record<AuthRefusal, number>;

  constructor() {
    const zeros = AUTH_REFUSALS.map((reason) => [reason, 0]);
    this.refusals = Object.fromEntries(zeros) as Record<AuthRefusal, number>;
  }

  refused(reason: AuthRefusal): void {
    this.refusals[reason]++;
  }
}

/** Client stream reads and invalid frames. */
export interface WireMetrics {
  /** Reads of client streams that returned data. */
  reads: number;
  /** Frame headers with a wrong magic or version, or an oversized length. */
  badHeaders: number;
  /** Frames with flag bits that this build does not know. */
  unknownFlags: number;
  /** Payloads that could not be decoded. */
  malformedFrames: number;
}

/** The process (spec/operations.md §9.6). */
export interface ProcessMetrics {
  /** Gauge: 1 when `/ready` answers 200. */
  ready: 0 | 1;
  /** Gauge: how long the last drain took. */
  drainDurationMs: number;
  /** By subsystem, how often its work was aborted because it did not drain in time at shutdown. */
  readonly drainForced: Record<string, number>;
  /** Event loop lag in seconds, measured as how late a periodic timer fires. */
  readonly eventLoopLag: Histogram;
}

/** A Kafka group that this broker coordinates. */
export interface KafkaGroupView {
  readonly tenant: string;
  readonly namespace: string;
  readonly name: string;
  /** `Empty`, `PreparingRebalance`, `CompletingRebalance` or `Stable`. */
  readonly state: string;
  readonly members: number;
  /** The group's committed offsets: the next to read in each partition. */
  readonly positions: readonly { topic: string; partition: number; offset: number }[];
}

/** Metrics of the Kafka listener, which sets the callback fields when it starts. */
export interface KafkaMetrics {
  /** Requests by the name of their type. */
  readonly requests: Map<string, number>;
  connections: () => number;
  /** Returns the groups that this broker coordinates. */
  groups: () => Iterable<KafkaGroupView>;
}

/** All counters of one broker process. */
export interface BrokerMetrics {
  readonly connections: ConnectionMetrics;
  readonly http: GatewayCounters;
  readonly kafka: KafkaMetrics;
  readonly publish: PublishMetrics;
  readonly pipeline: PublishCounters;
  /** Subscriber queues. */
  readonly delivery: DeliveryCounters;
  /** Counts of event frames encoded, and of deliveries that reused an encoded frame. */
  readonly encodes: EncodeStats;
  readonly subscribe: SubscribeMetrics;
  readonly cache: CacheMetrics;
  readonly groups: GroupMetrics;
  readonly auth: AuthMetrics;
  readonly wire: WireMetrics;
  readonly process: ProcessMetrics;
  /** Per-tenant counters, bounded (spec/operations.md §3.4). */
  readonly tenants: TenantCounters;
}

/** Creates zeroed counters. `tenantMetricsMax` limits the tenants with their own label. */
export function createBrokerMetrics(options: { tenantMetricsMax: number }): BrokerMetrics {
  return {
    connections: connectionMetrics(),
    http: { connections: 0, responses: new Map() },
    kafka: { requests: new Map(), connections: () => 0, groups: () => [] },
    publish: new PublishMetrics(),
    pipeline: new PublishCounters(options.tenantMetricsMax),
    delivery: noDeliveries(),
    encodes: { encodes: 0, shares: 0 },
    subscribe: subscribeMetrics(),
    cache: cacheMetrics(),
    groups: {
      polls: { records: 0, empty: 0, error: 0 },
      settled: { ack: 0, nack: 0, extend: 0, dead_letter: 0 },
      records: groupCounters(),
    },
    auth: new AuthMetrics(),
    wire: wireMetrics(),
    process: {
      ready: 0,
      drainDurationMs: 0,
      drainForced: { connections: 0, publishes: 0, subscriptions: 0 },
      eventLoopLag: new Histogram(SECOND_BOUNDS),
    },
    tenants: new TenantCounters(options.tenantMetricsMax),
  };
}

function connectionMetrics(): ConnectionMetrics {
  return {
    open: 0,
    accepted: 0,
    refusedLimit: 0,
    refusedPerIp: 0,
    handshakeFailures: 0,
  };
}

function subscribeMetrics(): SubscribeMetrics {
  return {
    requests: { ok: 0, error: 0, refused: 0 },
    bytes: 0,
    disconnects: 0,
    active: 0,
    connectionLimitRejected: 0,
  };
}

function cacheMetrics(): CacheMetrics {
  return {
    puts: 0,
    gets: 0,
    hits: 0,
    misses: 0,
    deletes: 0,
    counterAdds: 0,
    counterGets: 0,
    failed: 0,
    watches: 0,
    watchLagged: 0,
  };
}

function wireMetrics(): WireMetrics {
  return {
    reads: 0,
    badHeaders: 0,
    unknownFlags: 0,
    malformedFrames: 0,
  };
}
