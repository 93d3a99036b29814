// A cluster as its clients are told about it.

import type { BrokerAddress, ShardOwner, ShardView } from "@felix/wire";

/** A shard of a stream or cache by its names. */
export interface NamedShard {
  readonly kind: "stream" | "cache";
  readonly tenant: string;
  readonly namespace: string;
  readonly name: string;
  readonly shard: number;
}

/** Who has the copies of a shard. */
export interface CopySet {
  /** Whether a majority has a record before it is acknowledged. */
  readonly isQuorum: boolean;
  /** Brokers beside the leader. */
  readonly followers: readonly string[];
}

/** What this broker knows of its cluster. */
export interface ClusterView {
  /** What the fleet has enabled; absent: these are the workers of one broker. */
  readonly features?: ReadonlySet<string> | undefined;
  /**
   * Whether it runs on metadata from before its start, which may lack what was created since.
   * Absent: there is no control plane.
   */
  readonly isStale?: boolean;
  /** What the others call this broker. */
  readonly nodeId?: string;
  /** What an operator is told of a shard's assignment and copies; absent: there are none. */
  inspect?(shard: NamedShard): Partial<ShardView>;
  /** Whether the credential with this id was deleted; absent: there is no control plane. */
  isRevoked?(credentialId: string): boolean;
  /** Whether this broker serves a shard. */
  serves(shard: NamedShard): boolean;
  /** Brokers that clients may connect to, this one included. */
  brokers(): BrokerAddress[];
  /** Who has the copies of a shard; `null`: nobody but who serves it. Absent: of all of them. */
  copiesOf?(shard: NamedShard): { readonly set: CopySet } | null;
  /** Who serves a shard, or why nobody does. */
  ownerOf(shard: NamedShard): Omit<ShardOwner, "shard">;
}
