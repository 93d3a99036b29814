// The control plane's replicated state (spec/raft.md §9.4), with mutators that also update the
// feeds. Only commands may change it; any code may read it.

import type {
  Cache,
  Credential,
  Grouping,
  IdpIssuer,
  Namespace,
  Node,
  Policy,
  RefreshToken,
  ReplicaReport,
  ShardAssignment,
  ShardKey,
  Stream,
  Tenant,
} from "../model/records.ts";
import type { TenantKeys } from "../auth/signing_keys.ts";
import { Feed } from "./feed.ts";
import type { FeedItem } from "./feed.ts";
import { keyOf, Table } from "./table.ts";

export interface TenantChange extends FeedItem {
  readonly op: "created" | "deleted";
  readonly tenant_id: string;
  readonly tenant: Tenant | null;
}

export interface NamespaceChange extends FeedItem {
  readonly op: "created" | "deleted";
  readonly key: { readonly tenant_id: string; readonly namespace: string };
  readonly namespace: Namespace | null;
}

/** Identifies the logs of a deleted stream or cache, for brokers that missed the deletion. */
export interface Deletion {
  readonly deleted?: { readonly incarnation: number; readonly shards: number };
}

function deletionOf({ incarnation, shards }: Pick<Cache, "incarnation" | "shards">): Deletion {
  return incarnation === undefined ? {} : { deleted: { incarnation, shards } };
}

export interface StreamChange extends FeedItem, Deletion {
  readonly op: "created" | "updated" | "deleted";
  readonly key: Pick<Stream, "tenant_id" | "namespace" | "stream">;
  readonly stream: Stream | null;
}

export interface CacheChange extends FeedItem, Deletion {
  readonly op: "created" | "updated" | "deleted";
  readonly key: Pick<Cache, "tenant_id" | "namespace" | "cache">;
  readonly cache: Cache | null;
}

/** A change of a broker; this feed is internal. */
export interface NodeChange extends FeedItem {
  readonly op: "registered" | "updated" | "deregistered";
  readonly node_id: string;
}

export interface AssignmentChange extends FeedItem {
  readonly op: "assigned" | "updated" | "unassigned";
  readonly key: ShardKey;
  readonly assignment: ShardAssignment | null;
}

/** A deleted credential, whose tokens are refused. */
export interface Revocation {
  readonly id: string;
  readonly tenant_id: string;
  /** Sequence number of the feed change that added the revocation. */
  readonly seq: number;
}

/** A credential id was added to the revocation list, or evicted because the list was full. */
export interface RevocationChange extends FeedItem {
  readonly op: "created" | "deleted";
  readonly key: Pick<Revocation, "id">;
  readonly revocation: Pick<Revocation, "id"> | null;
}

/** A tenant's signing keys and bootstrap state. */
export interface TenantAuth extends TenantKeys {
  /** Whether its first administrators have been named. */
  readonly bootstrapped: boolean;
  /** No administrator has obtained a token yet, so the tenant may be initialized again. */
  readonly awaits_admin?: true;
}

/** The placement lease and pause flag. */
export interface Placement {
  /** Fencing token; increases with every assignment write and every new holder. */
  readonly token: number;
  readonly holder: string | null;
  /** Whether automatic moves are paused. */
  readonly paused: boolean;
}

/** The key of a shard, by which assignments are listed (spec/controlplane.md §5). */
export function shardKey(key: ShardKey): string {
  const { tenant_id, namespace, kind, stream, shard } = key;
  return keyOf(tenant_id, namespace, kind, stream, String(shard).padStart(4, "0"));
}

/** Copies only the key fields. */
export function bareShardKey({ tenant_id, namespace, stream, shard, kind }: ShardKey): ShardKey {
  return { tenant_id, namespace, stream, shard, kind };
}

/** Changes retained per feed. Not configurable: members with different values would diverge. */
const RETAINED_CHANGES = 10_000;

/** The control plane's complete replicated state. */
export class Metadata {
  readonly tenants: Table<Tenant> = new Table();
  readonly namespaces: Table<Namespace> = new Table();
  readonly streams: Table<Stream> = new Table();
  readonly caches: Table<Cache> = new Table();
  readonly nodes: Table<Node> = new Table();
  readonly assignments: Table<ShardAssignment> = new Table();
  /** The last generation of every shard that was ever assigned. */
  readonly generations: Table<number> = new Table();
  readonly reports: Table<ReplicaReport> = new Table();
  readonly auth: Table<TenantAuth> = new Table();
  readonly issuers: Table<IdpIssuer> = new Table();
  readonly policies: Table<Policy> = new Table();
  readonly groupings: Table<Grouping> = new Table();
  readonly refreshTokens: Table<RefreshToken> = new Table();
  readonly credentials: Table<Credential> = new Table();
  readonly revocations: Table<Revocation> = new Table();
  /** Fleet features that are permanently enabled. */
  readonly features: Table<true> = new Table();
  /** Cluster-wide settings that an operator has stored, by name. */
  readonly settings: Table<unknown> = new Table();
  placement: Placement = { token: 0, holder: null, paused: false };

  /** Counts changes outside the feeds that should wake placement; not persisted. */
  placementNews = 0;

  readonly tenantFeed: Feed<TenantChange>;
  readonly namespaceFeed: Feed<NamespaceChange>;
  readonly streamFeed: Feed<StreamChange>;
  readonly cacheFeed: Feed<CacheChange>;
  readonly nodeFeed: Feed<NodeChange>;
  readonly assignmentFeed: Feed<AssignmentChange>;
  readonly revocationFeed: Feed<RevocationChange>;

  /** An empty state. Tests may override `retainedChanges`. */
  constructor(retainedChanges: number = RETAINED_CHANGES) {
    this.tenantFeed = new Feed(retainedChanges);
    this.namespaceFeed = new Feed(retainedChanges);
    this.streamFeed = new Feed(retainedChanges);
    this.cacheFeed = new Feed(retainedChanges);
    this.nodeFeed = new Feed(retainedChanges);
    this.assignmentFeed = new Feed(retainedChanges);
    this.revocationFeed = new Feed(retainedChanges);
  }

  /** Stores a stream and appends the change to its feed. */
  putStream(stream: Stream, op: "created" | "updated"): void {
    const { tenant_id, namespace, stream: name } = stream;
    this.streams.set(keyOf(tenant_id, namespace, name), stream);
    const key = { tenant_id, namespace, stream: name };
    this.streamFeed.add((seq) => ({ seq, op, key, stream }));
  }

  /** Stores a cache and appends the change to its feed. */
  putCache(cache: Cache, op: "created" | "updated"): void {
    const { tenant_id, namespace, cache: name } = cache;
    this.caches.set(keyOf(tenant_id, namespace, name), cache);
    const key = { tenant_id, namespace, cache: name };
    this.cacheFeed.add((seq) => ({ seq, op, key, cache }));
  }

  /** Stores a broker and appends the change to its feed. */
  putNode(node: Node, op: "registered" | "updated"): void {
    const { node_id } = node;
    this.nodes.set(node_id, node);
    this.nodeFeed.add((seq) => ({ seq, op, node_id }));
  }

  /** Removes a stream and appends the change to its feed. The caller removes its assignments. */
  dropStream({ tenant_id, namespace, stream, ...rest }: Stream): void {
    this.streams.delete(keyOf(tenant_id, namespace, stream));
    const key = { tenant_id, namespace, stream };
    this.streamFeed.add((seq) => ({ seq, op: "deleted", key, stream: null, ...deletionOf(rest) }));
  }

  /** Removes a cache and appends the change to its feed. The caller removes its assignments. */
  dropCache({ tenant_id, namespace, cache, ...rest }: Cache): void {
    this.caches.delete(keyOf(tenant_id, namespace, cache));
    const key = { tenant_id, namespace, cache };
    this.cacheFeed.add((seq) => ({ seq, op: "deleted", key, cache: null, ...deletionOf(rest) }));
  }

  /** Removes the assignments under a key prefix, with their reports. */
  dropAssignments(...parts: readonly string[]): void {
    for (const assignment of [...this.assignments.under(parts)]) this.dropAssignment(assignment);
  }

  /** Removes one assignment. Its last generation is remembered. */
  dropAssignment(assignment: ShardAssignment): void {
    const at = shardKey(assignment);
    this.assignments.delete(at);
    this.reports.delete(at);
    const key = bareShardKey(assignment);
    this.assignmentFeed.add((seq) => ({ seq, op: "unassigned", key, assignment: null }));
  }
}
