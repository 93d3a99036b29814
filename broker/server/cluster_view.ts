// The view of the cluster that the server presents to clients.

import type { BrokerAddress, ShardOwner, ShardView } from "@felix/wire";

/** A shard of a stream or cache by its names. */
export interface NamedShard {
  readonly kind: "stream" | "cache";
  readonly tenant: string;
  readonly namespace: string;
  readonly name: string;
  readonly shard: number;
}

/** The replicas of a shard. */
export interface ReplicaAssignment {
  /** Whether a majority has a record before it is acknowledged. */
  readonly isQuorum: boolean;
  /** The replicas other than the leader. */
  readonly followers: readonly string[];
}

/** What this broker knows of its cluster. */
export interface ClusterView {
  /** The enabled fleet features; absent for the workers of a single broker. */
  readonly features?: ReadonlySet<string> | undefined;
  /**
   * Whether it runs on metadata from before its start, which may lack what was created since.
   * Absent: there is no control plane.
   */
  readonly isStale?: boolean | undefined;
  /** This broker's node id. */
  readonly nodeId?: string;
  /** A shard's assignment and replicas, for operators; absent without replication. */
  inspect?(shard: NamedShard): Partial<ShardView>;
  /** Whether the credential with this id was deleted; absent: there is no control plane. */
  isRevoked?(credentialId: string): boolean;
  /** Whether this broker serves a shard. */
  serves(shard: NamedShard): boolean;
  /** Brokers that clients may connect to, this one included. */
  brokers(): BrokerAddress[];
  /** A shard's replicas; `null`, or an absent method, means that it is not replicated. */
  replicasOf?(shard: NamedShard): { readonly set: ReplicaAssignment } | null;
  /** A shard's leader, or why it has none. */
  ownerOf(shard: NamedShard): Omit<ShardOwner, "shard">;
}
