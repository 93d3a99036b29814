// What the control plane keeps (spec/controlplane.md §3). Rule: members are named as the API serves
// them and as snapshots hold them, so that nothing is translated on the way; integers are safe
// ones.

import type { z } from "zod";
import type { AssignmentBody, ShardKeyBody } from "./feed_schemas.ts";
import type { NodeBody } from "./node_schemas.ts";
import type { CacheBody, NamespaceBody, StreamBody, TenantBody } from "./schemas.ts";

/** A body as the state holds it: never changed in place, and no member is `undefined`. */
type Kept<Body> = { readonly [Name in keyof Body]: Kept<Exclude<Body[Name], undefined>> };

/** Owns namespaces, and has keys and rights of its own. */
export type Tenant = Kept<z.infer<typeof TenantBody>>;

/** A namespace of a tenant. */
export type Namespace = Kept<z.infer<typeof NamespaceBody>>;

/** What a stream keeps; `null`: the broker's own bound. */
export type RetentionPolicy = Stream["retention"];

/** Who has to have a record before it is acknowledged. */
export type Consistency = Stream["consistency"];

/** How a key picks its shard. */
export type Routing = NonNullable<Stream["routing"]>;

/** How a stream is sharded, copied and kept. */
export type Stream = Kept<z.infer<typeof StreamBody>>;

/** How a cache is sharded and copied. */
export type Cache = Kept<z.infer<typeof CacheBody>>;

/** How much a broker takes. */
export type NodeCapacity = NodeSpec["capacity"];

/** What a broker says of itself. */
export type NodeSpec = Node["spec"];

/** Where a broker is in its life. */
export type Lifecycle = NodeStatus["lifecycle"];

/** What the control plane knows of a broker. */
export type NodeStatus = Node["status"];

/** A broker. */
export type Node = Kept<z.infer<typeof NodeBody>>;

/** One shard of a stream or cache. */
export type ShardKey = Kept<z.infer<typeof ShardKeyBody>>;

/** Why a shard moves. */
export type MoveReason = NonNullable<ShardAssignment["move_reason"]>;

/** Who serves a shard. */
export type ShardAssignment = Kept<
  Omit<z.infer<typeof AssignmentBody>, "routing" | "copy_missing" | "copies">
>;

/** What a leader said of its shard's copies. */
export interface ReplicaReport {
  readonly key: ShardKey;
  readonly generation: number;
  /** Sorted. */
  readonly caught_up: readonly string[];
  /** Durable offset by node. */
  readonly offsets: Readonly<Record<string, number>>;
  readonly leader_offset?: number;
  readonly drained: boolean;
  readonly halted: Readonly<Record<string, HaltedCopy>>;
  readonly reported_at_millis: number;
  /** The leader's tail when it first reported at this generation. */
  readonly settling_offset?: number;
  /** A majority has held the records up to there; it stays so for the generation. */
  readonly settled?: boolean;
  /** The generation after it, if the same copies count in it: it is settled from its start. */
  readonly settled_next?: number;
}

/** A copy that cannot go on. */
export interface HaltedCopy {
  readonly reason: "diverged" | "needs_bootstrap";
  readonly generation: number;
  readonly since_millis: number;
}

/** A key that signs or verifies a tenant's tokens (spec/auth.md §3). */
export interface SigningKey {
  /** 32 lowercase hex digits. */
  readonly kid: string;
  /** Ed25519 seed of 32 bytes, base64url. Never leaves the state. */
  readonly private_key: string;
  /** 32 bytes, base64url. */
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

/** What a subject may do (spec/auth.md §8.1). */
export interface Policy {
  readonly subject: string;
  readonly object: string;
  readonly action: string;
}

/** A user has a role; roles may be users of others. */
export interface Grouping {
  readonly user: string;
  readonly role: string;
}

/** What a chain of refresh tokens was narrowed to (spec/auth.md §4). */
export interface Narrowing {
  readonly requested?: readonly string[];
  readonly resources?: readonly string[];
  readonly permissions?: readonly string[];
  readonly audience?: string;
  /** Who may act for the principal (spec/auth.md §7). */
  readonly may_act?: string;
}

/**
 * The refresh token that one login has at present (spec/auth.md §6). Each renewal puts another one
 * in its place; their ids begin with the family's, so that an older one is known for what it is.
 */
export interface RefreshToken {
  readonly tenant_id: string;
  /** 32 hex digits; the first 16 follow from the principal. */
  readonly family_id: string;
  readonly principal_id: string;
  readonly groups: readonly string[];
  /** 64 hex digits. */
  readonly token_id: string;
  /** Hex SHA-256 of the secret. */
  readonly secret_hash: string;
  readonly issued_at_secs: number;
  readonly expires_at_secs: number;
  readonly narrowing: Narrowing | null;
  /** The one before, for a client that has lost the answer. */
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
  /** Each `action:object`; sorted. */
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
