// The control plane's stored records (spec/controlplane.md §3). Field names match the API and
// snapshots, so nothing needs translating. All integers are safe integers.

import type { z } from "zod";
import type { AssignmentBody, ShardKeyBody } from "./feed_schemas.ts";
import type { NodeBody } from "./node_schemas.ts";
import type { CacheBody, NamespaceBody, StreamBody, TenantBody } from "./schemas.ts";

/** The stored form of an API body: immutable, with no `undefined` members. */
type Stored<Body> = { readonly [Name in keyof Body]: Stored<Exclude<Body[Name], undefined>> };

/** A tenant, which owns namespaces, signing keys and permissions. */
export type Tenant = Stored<z.infer<typeof TenantBody>>;

/** A namespace of a tenant. */
export type Namespace = Stored<z.infer<typeof NamespaceBody>>;

/** A stream's retention limits; `null` means the broker's own limit. */
export type RetentionPolicy = Stream["retention"];

/** Which replicas must have a record before it is acknowledged. */
export type Consistency = Stream["consistency"];

/** How a key picks its shard. */
export type Routing = NonNullable<Stream["routing"]>;

/** A stream's sharding, replication and retention settings. */
export type Stream = Stored<z.infer<typeof StreamBody>>;

/** A cache's sharding and replication settings. */
export type Cache = Stored<z.infer<typeof CacheBody>>;

/** A broker's shard limit and placement weight. */
export type NodeCapacity = NodeSpec["capacity"];

/** The properties that a broker registers. */
export type NodeSpec = Node["spec"];

/** A broker's lifecycle state. */
export type Lifecycle = NodeStatus["lifecycle"];

/** A broker's status, maintained by the control plane. */
export type NodeStatus = Node["status"];

/** A broker. */
export type Node = Stored<z.infer<typeof NodeBody>>;

/** One shard of a stream or cache. */
export type ShardKey = Stored<z.infer<typeof ShardKeyBody>>;

/** Why a shard moves. */
export type MoveReason = NonNullable<ShardAssignment["move_reason"]>;

/** A shard's leader, followers and any move in progress. */
export type ShardAssignment = Stored<
  Omit<z.infer<typeof AssignmentBody>, "routing" | "copy_missing" | "copies">
>;

/** A shard leader's report on its replicas. */
export interface ReplicaReport {
  readonly key: ShardKey;
  readonly generation: number;
  /** Ids of the brokers whose replicas are caught up, sorted. */
  readonly caught_up: readonly string[];
  /** Each replica's durable offset, by broker id. */
  readonly offsets: Readonly<Record<string, number>>;
  readonly leader_offset?: number;
  /** Size of all of the shard's logs on its leader, if reported. */
  readonly leader_bytes?: number;
  /** The sum of the offsets that a move's destination has reached in all of the shard's logs. */
  readonly copy_position?: number;
  readonly drained: boolean;
  readonly halted: Readonly<Record<string, HaltedCopy>>;
  readonly reported_at_millis: number;
  /** The leader's log end offset when it first reported at this generation. */
  readonly settling_offset?: number;
  /**
   * Whether a majority has reached `settling_offset`, so that the replica set may change. Stays
   * true for the rest of the generation.
   */
  readonly settled?: boolean;
  /** A later generation with the same voters, in which the replica set may change as well. */
  readonly settled_next?: number;
}

/** A replica that has stopped replicating (halted), with the reason. */
export interface HaltedCopy {
  readonly reason: "diverged" | "needs_bootstrap";
  readonly generation: number;
  readonly since_millis: number;
}

/** A key that signs or verifies a tenant's tokens (spec/auth.md §3). */
export interface SigningKey {
  /** The key id: 32 lowercase hex digits. */
  readonly kid: string;
  /** Ed25519 seed of 32 bytes, base64url. Never exposed outside the replicated state. */
  readonly private_key: string;
  /** The Ed25519 public key: 32 bytes, base64url. */
  readonly public_key: string;
}

/** An identity provider that a tenant trusts (spec/auth.md §5.1). */
export interface IdpIssuer {
  readonly issuer: string;
  readonly audiences: readonly string[];
  readonly discovery_url: string | null;
  readonly jwks_url: string | null;
  readonly claim_mappings: {
    readonly subject_claim: string;
    readonly groups_claim: string | null;
  };
}

/** Grants a subject an action on an object (spec/auth.md §8.1). */
export interface Policy {
  readonly subject: string;
  readonly object: string;
  readonly action: string;
}

/** Assigns `role` to `user`, which is a principal or another role. */
export interface Grouping {
  readonly user: string;
  readonly role: string;
}

/** The restrictions that apply to all tokens of a login (spec/auth.md §4). */
export interface Narrowing {
  readonly requested?: readonly string[];
  readonly resources?: readonly string[];
  readonly permissions?: readonly string[];
  readonly audience?: string;
  /** Who may act for the principal (spec/auth.md §7). */
  readonly may_act?: string;
}

/**
 * A login's current refresh token (spec/auth.md §6). Each refresh replaces it. Token ids start with
 * the family id, so reuse of an older token can be detected.
 */
export interface RefreshToken {
  readonly tenant_id: string;
  /** Id of the login (token family): 32 hex digits, of which 16 derive from the principal. */
  readonly family_id: string;
  readonly principal_id: string;
  readonly groups: readonly string[];
  /** The refresh token's id: 64 hex digits. */
  readonly token_id: string;
  /** Hex SHA-256 of the secret. */
  readonly secret_hash: string;
  readonly issued_at_secs: number;
  readonly expires_at_secs: number;
  readonly narrowing: Narrowing | null;
  /** The refresh token that this one replaced; a client that lost the response may reuse it. */
  readonly previous?: {
    readonly token_id: string;
    readonly secret_hash: string;
    readonly spent_at_millis: number;
  };
}

/** A secret that is exchanged for tokens with fixed permissions (spec/auth.md §15). */
export interface Credential {
  readonly tenant_id: string;
  readonly name: string;
  /** The credential's permissions as `action:object` strings, sorted. */
  readonly permissions: readonly string[];
  /** Hex SHA-256 of the secret. */
  readonly secret_hash: string;
  /** The `sub` of the token that created it. */
  readonly created_by: string;
  readonly created_at_millis: number;
  readonly rotated_at_millis?: number;
  /** The secret before the last rotation, if that had a grace period. */
  readonly previous?: { readonly secret_hash: string; readonly expires_at_millis: number };
}
