// What a broker knows of its cluster: what there is, who serves it, and where they are. Rule: it
// only remembers and answers; who keeps it up to date is `ClusterMember`.

import type { RetentionPolicy } from "@felix/storage";
import type { BrokerAddress, ShardOwner, ShardView } from "@felix/wire";
import { type CatalogFile, type ListedStream, retentionPolicy } from "../catalog/catalog_file.ts";
import type { CatalogShard } from "../catalog/catalog.ts";
import { cacheName, type Refusal, streamName } from "../catalog/list_change.ts";
import type { CacheDefinition } from "../core/mod.ts";
import { assignedShard } from "../replication/mod.ts";
import type { AssignedShard, CopyStanding } from "../replication/mod.ts";
import type { ClusterView, NamedShard } from "../server/cluster_view.ts";
import { shardText } from "./assignment.ts";
import type { Assignment, ShardKey } from "./assignment.ts";
import { AssignmentTable } from "./assignment_table.ts";
import { CatalogTable } from "./catalog_table.ts";
import { shardView } from "./shard_view.ts";

/** A stream as the control plane lists it, as much of it as a broker goes by. */
export interface ListedByControlPlane {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  readonly shards: number;
  readonly durable: boolean;
  readonly routing?: "modulo" | "jump_hash";
  readonly incarnation?: number;
  /** Who acknowledges a write: its leader, or a majority of the copies. */
  readonly consistency?: "Leader" | "Quorum";
  readonly retention: {
    readonly max_age_seconds: number | null;
    readonly max_size_bytes: number | null;
  };
}

/** A cache, likewise. */
export interface CacheOfControlPlane {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly cache: string;
  readonly shards: number;
  readonly incarnation?: number;
  /** Who acknowledges a write: its leader, or a majority of the copies. */
  readonly consistency?: "Leader" | "Quorum";
}

/** A broker of the cluster. */
export interface KnownBroker extends BrokerAddress {
  /** The control plane hears from it. */
  readonly isRoutable: boolean;
  /** Id of its data directory. */
  readonly store_id?: string;
  /** Where other brokers reach it. */
  readonly peer_addr?: string;
  /** Its region; absent if the control plane does not report bridges. */
  readonly region?: string;
  /** The regions that have a bridge to its region. */
  readonly bridged_from?: readonly string[];
}

/** Who leads a shard. */
export interface ShardLeadership {
  readonly leader: string;
  readonly generation: number;
  /** `null`: nobody has told lives apart. */
  readonly incarnation: number | null;
}

/** Everything that is known, as it is kept for a start without the control plane. */
export interface SavedMap {
  readonly tenants: readonly { readonly tenant_id: string }[];
  readonly streams: readonly ListedByControlPlane[];
  readonly caches: readonly CacheOfControlPlane[];
  readonly assignments: readonly Assignment[];
  readonly brokers: readonly KnownBroker[];
  /** Absent in what earlier releases kept. */
  readonly features?: readonly string[];
  /** Ids of deleted credentials; absent in the files of earlier releases. */
  readonly revocations?: readonly string[];
}

/** Copies that this broker has of shards with several. */
export interface LocalCopies {
  /** Whether it has one, or had one and looks after the shard still. */
  has(shard: NamedShard): boolean;
  /** Whether the shard that it leads is ready for clients. */
  isServing(shard: NamedShard): boolean;
  /** How its copy is; `null`: it has none. */
  inspect(shard: NamedShard): CopyStanding | null;
}

/** The cluster as `self` knows it. */
export class ClusterMap implements ClusterView {
  readonly tenants = new CatalogTable<{ readonly tenant_id: string }>("tenant");
  readonly streams = new CatalogTable<ListedByControlPlane>("stream");
  readonly caches = new CatalogTable<CacheOfControlPlane>("cache");
  readonly revocations = new CatalogTable<{ readonly id: string }>("revocation");
  readonly assignments = new AssignmentTable();
  /** `null`: this broker keeps no copies with others. */
  copies: LocalCopies | null = null;
  features: ReadonlySet<string> = new Set();
  isStale = false;
  /** How long this broker counts itself a member yet, in milliseconds. */
  leaseMs: () => number = () => 0;
  #brokers = new Map<string, KnownBroker>();
  readonly #storeId: string | null;
  /** The directory that this broker had in its life before; `undefined`: nobody has said yet. */
  #storeBefore: string | null | undefined;

  /**
   * `self`: this broker, as clients are told. `storeId`: of its data directory; `null`: everything
   * is in memory.
   */
  constructor(public self: BrokerAddress, storeId: string | null = null) {
    this.#storeId = storeId;
  }

  /** Takes the list of brokers as it is now. */
  setBrokers(brokers: readonly KnownBroker[]): void {
    this.#brokers = new Map(brokers.map((broker) => [broker.node_id, broker]));
    this.#storeBefore ??= this.#brokers.get(this.self.node_id)?.store_id ?? null;
  }

  /**
   * Shards that this broker is to serve and refuses: another directory than the one that it was
   * started with holds their records.
   */
  refused(): Assignment[] {
    return [...this.assignments.values()].filter((assignment) =>
      assignment.leader === this.self.node_id && !this.#holds(assignment)
    );
  }

  #holds(assignment: Assignment): boolean {
    if (this.#storeId === null) return true;
    const { kind, tenant_id, namespace, stream } = assignment;
    const isKept = kind === "cache" ||
      this.streams.get({ tenant_id, namespace, stream })?.durable === true;
    // An assignment of an earlier release does not say it.
    const store = assignment.stores?.[this.self.node_id] ?? this.#storeBefore ?? this.#storeId;
    return !isKept || store === this.#storeId;
  }

  /** The control plane is away: who was gone may be back, and nobody can tell. */
  trustAll(): void {
    this.setBrokers([...this.#brokers.values()].map((each) => ({ ...each, isRoutable: true })));
  }

  isRevoked(id: string): boolean {
    return this.revocations.get({ id }) !== undefined;
  }

  /** Whether this broker serves a shard. */
  serves(shard: CatalogShard): boolean {
    const assignment = this.assignments.get(keyOf(shard));
    return assignment?.leader === this.self.node_id && this.#holds(assignment) &&
      this.#isReady(shard, assignment);
  }

  /** A shard of several copies is served once a majority follows this one. */
  #isReady(shard: NamedShard, { replicas }: Assignment): boolean {
    if (this.copiesOf(shard) === null) return true;
    const isCopied = replicas.length > 0 || this.copies?.has(shard) === true;
    return !isCopied || this.copies?.isServing(shard) === true;
  }

  /** Who leads a shard, since which change, and of which life of its stream or cache. */
  leadershipOf(shard: NamedShard): ShardLeadership | null {
    const { leader, generation } = this.assignments.get(keyOf(shard)) ?? {};
    if (leader === undefined || generation === undefined) return null;
    const scope = { tenant_id: shard.tenant, namespace: shard.namespace };
    const listed = shard.kind === "stream"
      ? this.streams.get({ ...scope, stream: shard.name })
      : this.caches.get({ ...scope, cache: shard.name });
    return { leader, generation, incarnation: listed?.incarnation ?? null };
  }

  /** Where other brokers reach `node`; `null`: there is no such broker. */
  peerAddressOf(node: string): string | null {
    return this.#brokers.get(node)?.peer_addr ?? null;
  }

  /** Whether `node` is in this broker's region, or in one that it has a bridge to. */
  mayForwardTo(node: string): boolean {
    const own = this.#brokers.get(this.self.node_id)?.region;
    const { region = own, bridged_from = [] } = this.#brokers.get(node) ?? {};
    return own === undefined || region === own || bridged_from.includes(own);
  }

  /** Who has the copies of a shard that is kept on disk; `null`: it is none, or nobody has it. */
  copiesOf({ kind, tenant, namespace, name, shard }: NamedShard): AssignedShard | null {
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

  /** What is kept of a stream, where it says so itself. */
  retentionOf({ tenant, namespace, name }: Omit<NamedShard, "kind" | "shard">): RetentionPolicy {
    const listed = this.streams.get({ tenant_id: tenant, namespace, stream: name });
    return listed === undefined ? {} : retentionPolicy(listed.retention);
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
      copy: this.copies?.inspect(shard) ?? null,
      leaseMs: this.leaseMs(),
    });
  }

  brokers(): BrokerAddress[] {
    const others = [...this.#brokers.values()]
      .filter(({ node_id, isRoutable }) => isRoutable && node_id !== this.self.node_id)
      .map(({ node_id, addr }) => ({ node_id, addr }));
    return [this.self, ...others];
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

  /** What changed since the last call, as the catalog takes it. */
  takeCatalog(): CatalogFile {
    const streams = this.streams.takeChanged();
    const caches = this.caches.takeChanged();
    for (const before of streams.before) this.#noteRaised("stream", before.stream, before);
    for (const before of caches.before) this.#noteRaised("cache", before.cache, before);
    // Tenants are names alone, and are listed in full.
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

  /** Shards that wait for a majority from now on count as changed, though no assignment has. */
  #noteRaised(
    kind: ShardKey["kind"],
    name: string,
    { tenant_id, namespace, shards, consistency }: ListedByControlPlane | CacheOfControlPlane,
  ): void {
    const table = kind === "stream" ? this.streams : this.caches;
    const now = table.get({ tenant_id, namespace, [kind]: name });
    if (consistency === "Quorum" || now?.consistency !== "Quorum") return;
    for (let shard = 0; shard < shards; shard++) {
      const key = { kind, tenant_id, namespace, stream: name, shard };
      this.assignments.changed.set(shardText(key), key);
    }
  }

  /** What the catalog refused of `taken` comes again: in the next round if it is transient. */
  putBack(taken: CatalogFile, refused: readonly Refusal[]): void {
    if (refused.some(({ isTransient }) => isTransient)) this.streams.changed = true;
    const names = new Set(refused.map(({ name }) => name));
    for (const each of taken.streams) {
      if (names.has(streamName(each))) this.streams.touch({ ...each, tenant_id: each.tenant });
    }
    for (const each of taken.caches) {
      if (names.has(cacheName(each))) this.caches.touch({ ...each, tenant_id: each.tenant });
    }
  }

  /** Everything, for `restore`. */
  save(): SavedMap {
    return {
      tenants: [...this.tenants.values()],
      streams: [...this.streams.values()],
      caches: [...this.caches.values()],
      assignments: [...this.assignments.values()],
      brokers: [...this.#brokers.values()],
      features: [...this.features],
      revocations: Array.from(this.revocations.values(), ({ id }) => id),
    };
  }

  /** Knows what was known before, until the control plane says more. */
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

function keyOf({ kind, tenant, namespace, name, shard }: NamedShard): ShardKey {
  return { kind, tenant_id: tenant, namespace, stream: name, shard };
}

function listedStream(stream: ListedByControlPlane): ListedStream {
  return {
    tenant: stream.tenant_id,
    namespace: stream.namespace,
    stream: stream.stream,
    shards: stream.shards,
    routing: stream.routing ?? "modulo",
    durable: stream.durable,
    ...incarnationOf(stream),
    retention: retentionPolicy(stream.retention),
  };
}

function cacheDefinition(listed: CacheOfControlPlane) {
  const { tenant_id: tenant, namespace, cache, shards } = listed;
  return { tenant, namespace, cache, shards, ...incarnationOf(listed) } satisfies CacheDefinition;
}

function incarnationOf({ incarnation }: { readonly incarnation?: number }) {
  return incarnation === undefined ? {} : { incarnation };
}
