// A broker's view of its cluster: streams, caches, assignments and broker addresses. It does no
// I/O; `MetadataSync` updates it.

import { machineOf } from "@felix/service";
import { isReplaced, type Rotation } from "@felix/service/internal";
import type { RetentionPolicy } from "@felix/storage";
import type { BrokerAddress, ShardOwner, ShardView } from "@felix/wire";
import {
  type CatalogFile,
  effectiveRetention,
  type JobRetention,
  type KafkaSettings,
  kafkaSettingsOf,
  type ListedStream,
  retentionPolicy,
} from "../../catalog/catalog_file.ts";
import type { CatalogShard } from "../../catalog/catalog.ts";
import { cacheName, type RefusedChange, streamName } from "../../catalog/list_change.ts";
import type { CacheDefinition } from "../../core/mod.ts";
import { assignedShard } from "../../replication/mod.ts";
import type { AssignedShard, ReplicaStatus } from "../../replication/mod.ts";
import type { ClusterView, KafkaBroker, NamedShard } from "../../server/cluster_view.ts";
import { shardText } from "./assignment.ts";
import type { Assignment, AssignmentKey } from "./assignment.ts";
import { AssignmentTable } from "./assignment_table.ts";
import { CatalogTable } from "./catalog_table.ts";
import { shardView } from "./shard_view.ts";

/** The fields that a broker uses of a stream in the control plane's catalog. */
export interface ControlPlaneStream extends KafkaSettings {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  readonly shards: number;
  readonly durable: boolean;
  readonly routing?: "modulo" | "jump_hash";
  readonly incarnation?: number;
  /** Whether a write is acknowledged by the leader alone or by a majority of the replicas. */
  readonly consistency?: "Leader" | "Quorum";
  readonly retention: {
    readonly max_age_seconds: number | null;
    readonly max_size_bytes: number | null;
  };
  readonly cleanup_policy?: "compact";
  readonly original_incarnation?: number;
  readonly job_retention?: JobRetention;
  readonly as_created?: boolean;
}

/** The fields that a broker uses of a cache in the control plane's catalog. */
export interface ControlPlaneCache {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly cache: string;
  readonly shards: number;
  /** The size above which entries are evicted. */
  readonly max_bytes?: number | null;
  readonly as_created?: boolean;
  readonly incarnation?: number;
  /** Whether a write is acknowledged by the leader alone or by a majority of the replicas. */
  readonly consistency?: "Leader" | "Quorum";
}

export interface KnownBroker extends BrokerAddress {
  /** Whether the control plane is receiving the broker's heartbeats. */
  readonly isRoutable: boolean;
  /** Set if the broker has stopped in good order. */
  readonly hasLeft?: true;
  /** The number of the broker's latest registration. It is not saved. */
  readonly incarnation?: number;
  /** Id of the broker's data directory. */
  readonly store_id?: string;
  /** The address that other brokers connect to. */
  readonly peer_addr?: string;
  /**
   * The broker's region; absent if the control plane does not report which regions may exchange
   * traffic (bridges).
   */
  readonly region?: string;
  /** The regions whose brokers may forward requests to this broker's region (bridges). */
  readonly bridged_from?: readonly string[];
  /** The broker's Kafka listener; absent if it has none, or has no Kafka broker id yet. */
  readonly kafka?: { readonly id: number; readonly addr: string; readonly zone: string | null };
}

export interface ShardLeadership {
  readonly leader: string;
  readonly generation: number;
  /** `null`: the stream or cache has no incarnation. */
  readonly incarnation: number | null;
}

/** The persisted form of the map, which lets a broker start without the control plane. */
export interface SavedMap {
  readonly tenants: readonly { readonly tenant_id: string }[];
  readonly streams: readonly ControlPlaneStream[];
  readonly caches: readonly ControlPlaneCache[];
  readonly assignments: readonly Assignment[];
  readonly brokers: readonly KnownBroker[];
  /** The enabled fleet features; absent in maps saved by earlier releases. */
  readonly features?: readonly string[];
  /** The cluster's id; absent in maps saved by earlier releases. */
  readonly clusterId?: string;
  /** Ids of deleted credentials; absent in the files of earlier releases. */
  readonly revocations?: readonly string[];
}

/** This broker's replicas of replicated shards. */
export interface LocalReplicas {
  /**
   * Whether this broker has a `Replica` for the shard; that stays true after the broker has left
   * the shard's replica set.
   */
  has(shard: NamedShard): boolean;
  /** Whether this broker leads the shard and is ready to serve clients. */
  isServing(shard: NamedShard): boolean;
  /** The status of the local replica; `null`: there is none. */
  inspect(shard: NamedShard): ReplicaStatus | null;
}

export class ClusterMap implements ClusterView {
  readonly tenants = new CatalogTable<{ readonly tenant_id: string }>("tenant");
  readonly streams = new CatalogTable<ControlPlaneStream>("stream");
  readonly caches = new CatalogTable<ControlPlaneCache>("cache");
  readonly revocations = new CatalogTable<{ readonly id: string }>("revocation");
  #rotations: ReadonlyMap<string, Rotation> = new Map();
  readonly assignments = new AssignmentTable();
  extendedWaits = 0;
  /** The local replicas; `null` if this broker does not replicate. */
  replicas: LocalReplicas | null = null;
  features: ReadonlySet<string> = new Set();
  awaitsFeatures = false;
  clusterId: string | undefined;
  isStale = false;
  /** The time left of this broker's lease, in milliseconds. */
  leaseMs: () => number = () => 0;
  #brokers = new Map<string, KnownBroker>();
  readonly #storeId: string | null;
  /** The id of this broker's data directory at its previous registration; `undefined`: unknown. */
  #storeBefore: string | null | undefined;

  /**
   * `self`: this broker's advertised address. `storeId`: the id of its data directory; `null`:
   * everything is in memory.
   */
  constructor(public self: BrokerAddress, storeId: string | null = null) {
    this.#storeId = storeId;
  }

  setBrokers(brokers: readonly KnownBroker[]): void {
    this.#brokers = new Map(brokers.map((broker) => [broker.node_id, broker]));
    this.#storeBefore ??= this.#brokers.get(this.self.node_id)?.store_id ?? null;
  }

  /** Shards that are assigned to this broker, but whose records are in another data directory. */
  refused(): Assignment[] {
    return [...this.assignments.values()].filter((assignment) =>
      assignment.leader === this.self.node_id && !this.#holds(assignment)
    );
  }

  #holds(assignment: Assignment): boolean {
    if (this.#storeId === null) return true;
    const { kind, tenant_id, namespace, stream } = assignment;
    const isDurable = kind === "cache" ||
      this.streams.get({ tenant_id, namespace, stream })?.durable === true;
    // If the assignment names no data directory, as in earlier releases, assume the one that this
    // broker had at its previous registration.
    const store = assignment.stores?.[this.self.node_id] ?? this.#storeBefore ?? this.#storeId;
    return !isDurable || store === this.#storeId;
  }

  /** Marks every broker as reachable. Used while the control plane cannot report liveness. */
  trustAll(): void {
    this.setBrokers([...this.#brokers.values()].map((each) => ({ ...each, isRoutable: true })));
  }

  isRevoked(id: string): boolean {
    return this.revocations.get({ id }) !== undefined;
  }

  setRotations(rotations: readonly Rotation[]): void {
    this.#rotations = new Map(rotations.map((each) => [each.credential, each]));
  }

  isReplaced(claim: string): boolean {
    return this.#rotations.size > 0 && isReplaced(claim, (name) => this.#rotations.get(name));
  }

  serves(shard: CatalogShard): boolean {
    const assignment = this.assignments.get(keyOf(shard));
    return assignment?.leader === this.self.node_id && this.#holds(assignment) &&
      this.#isReady(shard, assignment);
  }

  /**
   * Whether this broker is ready to serve a shard. A replicated shard is ready once a majority of
   * its replicas follow this broker.
   */
  #isReady(shard: NamedShard, { replicas }: Assignment): boolean {
    if (this.replicasOf(shard) === null) return true;
    const isReplicated = replicas.length > 0 || this.replicas?.has(shard) === true;
    return !isReplicated || this.replicas?.isServing(shard) === true;
  }

  /** The leader and generation of a shard, and the incarnation of its stream or cache. */
  leadershipOf(shard: NamedShard): ShardLeadership | null {
    const { leader, generation } = this.assignments.get(keyOf(shard)) ?? {};
    if (leader === undefined || generation === undefined) return null;
    const scope = { tenant_id: shard.tenant, namespace: shard.namespace };
    const listed = shard.kind === "stream"
      ? this.streams.get({ ...scope, stream: shard.name })
      : this.caches.get({ ...scope, cache: shard.name });
    return { leader, generation, incarnation: listed?.incarnation ?? null };
  }

  /** The number of machines whose brokers have not left, or still hold a replica. */
  get machines(): number {
    const nodes = new Set<string>();
    for (const { node_id, hasLeft } of this.#brokers.values()) if (!hasLeft) nodes.add(node_id);
    for (const { leader, replicas } of this.assignments.values()) {
      for (const node of [leader, ...replicas]) nodes.add(node);
    }
    return new Set(nodes.values().map(machineOf)).size;
  }

  /** The peer address of broker `node`; `null` if the broker is unknown. */
  peerAddressOf(node: string): string | null {
    return this.#brokers.get(node)?.peer_addr ?? null;
  }

  /** The number of the latest known registration of broker `node`; 0 if none is known. */
  registrationOf(node: string): number {
    return this.#brokers.get(node)?.incarnation ?? 0;
  }

  /** The hosts under which clients and brokers reach broker `node`. */
  hostsOf(node: string): string[] {
    const { addr, peer_addr } = this.#brokers.get(node) ?? {};
    return [addr, peer_addr].flatMap((address) => address?.replace(/:\d+$/, "") ?? []);
  }

  /** Whether `node` is in this broker's region, or in a region that this one has a bridge to. */
  mayForwardTo(node: string): boolean {
    const own = this.#brokers.get(this.self.node_id)?.region;
    const { region = own, bridged_from = [] } = this.#brokers.get(node) ?? {};
    return own === undefined || region === own || bridged_from.includes(own);
  }

  /** The replica set of a durable shard; `null`: it is in memory, unknown or unassigned. */
  replicasOf({ kind, tenant, namespace, name, shard }: NamedShard): AssignedShard | null {
    const scope = { tenant_id: tenant, namespace };
    const stream = this.streams.get({ ...scope, stream: name });
    const listed = kind === "cache"
      ? this.caches.get({ ...scope, cache: name })
      : stream?.durable === true
      ? stream
      : undefined;
    const assignment = this.assignments.get(keyOf({ kind, tenant, namespace, name, shard }));
    if (listed === undefined || assignment === undefined) return null;
    const key = { tenant, namespace, name, shard, ...incarnationOf(listed) };
    return assignedShard(key, assignment, listed.consistency === "Quorum");
  }

  /** A stream's effective retention, given the broker's `defaults`. */
  retentionOf(
    { tenant, namespace, name }: Omit<NamedShard, "kind" | "shard">,
    defaults: RetentionPolicy = {},
  ): RetentionPolicy {
    const listed = this.streams.get({ tenant_id: tenant, namespace, stream: name });
    return listed === undefined ? defaults : effectiveRetention(listedStream(listed), defaults);
  }

  get nodeId(): string {
    return this.self.node_id;
  }

  inspect(shard: NamedShard): Partial<ShardView> {
    const assignment = this.assignments.get(keyOf(shard));
    return assignment === undefined ? {} : shardView({
      self: this.nodeId,
      assignment,
      isHeld: this.#holds(assignment),
      isServed: this.serves(shard),
      replica: this.replicas?.inspect(shard) ?? null,
      leaseMs: this.leaseMs(),
    });
  }

  brokers(): BrokerAddress[] {
    const others = [...this.#brokers.values()]
      .filter(({ node_id, isRoutable }) => isRoutable && node_id !== this.self.node_id)
      .map(({ node_id, addr }) => ({ node_id, addr }));
    return [this.self, ...others];
  }

  kafkaBrokers(): KafkaBroker[] {
    return [...this.#brokers.values()].flatMap(({ node_id: nodeId, kafka, isRoutable }) => {
      if (kafka === undefined) return [];
      const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(kafka.addr)!;
      const isLive = isRoutable || nodeId === this.nodeId;
      return { nodeId, id: kafka.id, host: host!, port: Number(port), rack: kafka.zone, isLive };
    }).sort((one, other) => one.id - other.id);
  }

  offsetIncarnationOf({ tenant, namespace, name }: Omit<NamedShard, "kind" | "shard">): number {
    const listed = this.streams.get({ tenant_id: tenant, namespace, stream: name });
    return listed?.original_incarnation ?? listed?.incarnation ?? 0;
  }

  replicaNodesOf(shard: NamedShard): string[] {
    const assignment = this.assignments.get(keyOf(shard));
    return assignment === undefined ? [] : [assignment.leader, ...assignment.replicas];
  }

  ownerOf(shard: NamedShard): Omit<ShardOwner, "shard"> {
    const assignment = this.assignments.get(keyOf(shard));
    if (assignment === undefined) return { generation: 0n, unavailable: "not_assigned" };
    const { leader } = assignment;
    const generation = BigInt(assignment.generation);
    const isSelf = leader === this.self.node_id;
    const broker = isSelf ? this.self : this.#brokers.get(leader);
    const isReachable = isSelf
      ? this.#holds(assignment)
      : this.#brokers.get(leader)?.isRoutable === true;
    if (broker === undefined || !isReachable) {
      return { generation, unavailable: "owner_unavailable" };
    }
    if (isSelf && !this.#isReady(shard, assignment)) {
      return { generation, unavailable: "not_ready" };
    }
    return { node_id: leader, addr: broker.addr, generation };
  }

  /** The streams and caches changed since the last call, as an update for `Catalog.apply`. */
  takeCatalog(): CatalogFile {
    const streams = this.streams.takeChanged();
    const caches = this.caches.takeChanged();
    for (const before of streams.before) this.#noteRaised("stream", before.stream, before);
    for (const before of caches.before) this.#noteRaised("cache", before.cache, before);
    // Discard the tenant changes: the result always lists all tenants.
    this.tenants.takeChanged();
    return {
      replaces: {
        streams: streams.before.map(listedStream),
        caches: caches.before.map(cacheDefinition),
      },
      deleted: [
        ...this.streams.takeDeleted().map(listedStream),
        ...this.caches.takeDeleted().map(cacheDefinition),
      ],
      tenants: [...this.tenants.values()].map(({ tenant_id }) => tenant_id),
      streams: streams.now.map(listedStream),
      caches: caches.now.map(cacheDefinition),
    };
  }

  /**
   * Marks a stream's or cache's shards as changed if its consistency was raised to `Quorum`, so
   * that this broker reapplies their assignments although those are the same.
   */
  #noteRaised(
    kind: AssignmentKey["kind"],
    name: string,
    { tenant_id, namespace, shards, consistency }: ControlPlaneStream | ControlPlaneCache,
  ): void {
    const table = kind === "stream" ? this.streams : this.caches;
    const now = table.get({ tenant_id, namespace, [kind]: name });
    if (consistency === "Quorum" || now?.consistency !== "Quorum") return;
    for (let shard = 0; shard < shards; shard++) {
      const key = { kind, tenant_id, namespace, stream: name, shard };
      this.assignments.changed.set(shardText(key), key);
    }
  }

  /**
   * Queues again the stream and cache definitions that the local catalog refused to apply. They are
   * retried with the next change, or in the next sync if a refusal was transient.
   */
  putBack(taken: CatalogFile, refused: readonly RefusedChange[]): void {
    if (refused.some(({ isTransient }) => isTransient)) this.streams.changed = true;
    const names = new Set(refused.map(({ name }) => name));
    for (const each of taken.streams) {
      if (names.has(streamName(each))) this.streams.touch({ ...each, tenant_id: each.tenant });
    }
    for (const each of taken.caches) {
      if (names.has(cacheName(each))) this.caches.touch({ ...each, tenant_id: each.tenant });
    }
  }

  /** Returns the whole map in the form that `restore` accepts. */
  save(): SavedMap {
    return {
      tenants: [...this.tenants.values()],
      streams: [...this.streams.values()],
      caches: [...this.caches.values()],
      assignments: [...this.assignments.values()],
      brokers: Array.from(this.#brokers.values(), ({ incarnation: _, ...saved }) => saved),
      features: [...this.features],
      ...this.clusterId !== undefined && { clusterId: this.clusterId },
      revocations: Array.from(this.revocations.values(), ({ id }) => id),
    };
  }

  /** Loads a saved map, which counts as stale until the next sync. */
  restore({ tenants, streams, caches, assignments, brokers, features }: SavedMap): void {
    this.isStale = true;
    this.features = new Set(features);
    this.tenants.restore(tenants);
    this.streams.restore(streams);
    this.caches.restore(caches);
    this.assignments.restore(assignments);
    this.setBrokers(brokers);
    this.trustAll();
  }
}

function keyOf({ kind, tenant, namespace, name, shard }: NamedShard): AssignmentKey {
  return { kind, tenant_id: tenant, namespace, stream: name, shard };
}

function listedStream(stream: ControlPlaneStream): ListedStream {
  const kafka = kafkaSettingsOf(stream);
  return {
    tenant: stream.tenant_id,
    namespace: stream.namespace,
    stream: stream.stream,
    shards: stream.shards,
    routing: stream.routing ?? "modulo",
    durable: stream.durable,
    ...incarnationOf(stream),
    retention: retentionPolicy(stream.retention),
    ...stream.cleanup_policy === "compact" && { isCompact: true },
    ...kafka && { kafka },
    ...stream.job_retention && { jobRetention: stream.job_retention },
    ...stream.as_created && { isAsCreated: true },
  };
}

function cacheDefinition(listed: ControlPlaneCache) {
  const { tenant_id: tenant, namespace, cache, shards, max_bytes: maxBytes } = listed;
  const limit = maxBytes ? { maxBytes } : {};
  return {
    tenant,
    namespace,
    cache,
    shards,
    ...limit,
    ...listed.as_created && { isAsCreated: true },
    ...incarnationOf(listed),
  } satisfies CacheDefinition;
}

function incarnationOf({ incarnation }: { readonly incarnation?: number }) {
  return incarnation === undefined ? {} : { incarnation };
}
