// What can be asked of the state (spec/raft.md §9.3). Rule: a command carries everything that is
// chosen or read elsewhere: ids, keys, decisions that depend on settings. Applying it reads nothing
// but the command, the state and the time that its entry carries.

import type {
  Cache,
  Credential,
  Grouping,
  IdpIssuer,
  Lifecycle,
  Namespace,
  NodeSpec,
  Policy,
  RefreshToken,
  ReplicaReport,
  ShardAssignment,
  ShardKey,
  SigningKey,
  Stream,
  Tenant,
} from "../model/records.ts";

import type { RotationRequest } from "../auth/token_state.ts";

/** Names of a stream or cache. */
export type ResourceKey = { readonly tenant_id: string; readonly namespace: string };

/** What may change of a stream. */
export type StreamPatch = Partial<
  Pick<Stream, "retention" | "consistency" | "delivery" | "durable" | "replication_factor">
>;
/** What may change of a cache. */
export type CachePatch = Partial<
  Pick<Cache, "display_name" | "consistency" | "replication_factor">
>;
/** What may change of a broker without its registering anew. */
export type NodePatch = Partial<Pick<NodeSpec, "region" | "labels" | "capacity">>;

/** A stream as it is asked for: which routing it gets is decided when it is created. */
export type NewStream = Stream;

/** Tenants, namespaces, streams, caches. */
export type CatalogCommand =
  | { readonly op: "create_tenant"; readonly tenant: Tenant; readonly signing_key: SigningKey }
  | { readonly op: "delete_tenant"; readonly tenant_id: string }
  | { readonly op: "create_namespace"; readonly namespace: Namespace }
  | { readonly op: "delete_namespace"; readonly key: ResourceKey }
  /** Several at once: all or nothing. */
  | {
    readonly op: "create_resources";
    readonly streams: readonly NewStream[];
    readonly caches: readonly Cache[];
    /** What those that are new get; a random number above 0. */
    readonly incarnation?: number;
  }
  | {
    readonly op: "patch_stream";
    readonly key: ResourceKey & { readonly stream: string };
    readonly patch: StreamPatch;
  }
  | { readonly op: "delete_stream"; readonly key: ResourceKey & { readonly stream: string } }
  | {
    readonly op: "patch_cache";
    readonly key: ResourceKey & { readonly cache: string };
    readonly patch: CachePatch;
  }
  | { readonly op: "delete_cache"; readonly key: ResourceKey & { readonly cache: string } };

/** Brokers. */
export type NodeCommand =
  | {
    readonly op: "register_node";
    readonly node_id: string;
    readonly spec: NodeSpec;
    readonly features: readonly string[];
    readonly store_id?: string;
  }
  | {
    readonly op: "patch_node";
    readonly node_id: string;
    readonly patch: NodePatch;
    /** Only between `live` and `draining`, or what it is. */
    readonly lifecycle?: Lifecycle;
  }
  | {
    readonly op: "set_node_lifecycle";
    readonly node_id: string;
    readonly lifecycle: Exclude<Lifecycle, "down">;
    /** Only in this life of the broker; absent: in whichever. */
    readonly incarnation?: number;
  }
  | { readonly op: "delete_node"; readonly node_id: string }
  /** Each only if it still serves at that incarnation. */
  | { readonly op: "expire_nodes"; readonly nodes: readonly NodeIncarnation[] }
  | {
    readonly op: "checkpoint_heartbeats";
    readonly beats: readonly (NodeIncarnation & { readonly at_millis: number })[];
  }
  | { readonly op: "finalize_fleet_feature"; readonly feature: string };

/** One life of a broker. */
export interface NodeIncarnation {
  readonly node_id: string;
  readonly incarnation: number;
}

/** One shard's new assignment. */
export interface AssignmentWrite {
  /** Its generation is what the state makes it. */
  readonly assignment: Omit<ShardAssignment, "generation">;
  /** `null`: there is none yet. */
  readonly expected_generation: number | null;
  /** The records that there were are given up: every copy begins anew where its broker is now. */
  readonly is_anew?: boolean;
}

/** Who serves which shard. */
export type ShardCommand =
  | { readonly op: "take_placement_lease"; readonly holder: string }
  | { readonly op: "set_moves_paused"; readonly paused: boolean }
  /** Each only over the generation that it was planned from; all by the newest token alone. */
  | {
    readonly op: "put_shard_assignments";
    readonly writes: readonly AssignmentWrite[];
    readonly fence: number;
  }
  | {
    readonly op: "delete_shard_assignment";
    readonly key: ShardKey;
    readonly expected_generation: number;
  }
  | {
    readonly op: "record_replica_reports";
    readonly node_id: string;
    readonly reports: readonly Omit<ReplicaReport, "reported_at_millis">[];
  };

/** What a tenant begins with. */
export interface BootstrapCommand {
  readonly op: "bootstrap_tenant_auth";
  readonly tenant: Tenant;
  readonly signing_key: SigningKey;
  readonly issuers: readonly IdpIssuer[];
  readonly policies: readonly Policy[];
  readonly groupings: readonly Grouping[];
}

/** Keys, issuers, rights. */
export type AuthCommand =
  | { readonly op: "stage_signing_key"; readonly tenant_id: string; readonly key: SigningKey }
  | { readonly op: "activate_signing_key"; readonly tenant_id: string; readonly kid: string }
  | { readonly op: "retire_signing_key"; readonly tenant_id: string; readonly kid: string }
  | {
    readonly op: "upsert_idp_issuer";
    readonly tenant_id: string;
    readonly issuer: IdpIssuer;
    /** Whether the caller may change whom an issuer that is trusted already speaks for. */
    readonly may_take_over: boolean;
  }
  | { readonly op: "delete_idp_issuer"; readonly tenant_id: string; readonly issuer: string }
  | {
    readonly op: "add_rbac_policy" | "remove_rbac_policy";
    readonly tenant_id: string;
    readonly policy: Policy;
    /** Objects that the caller manages policies of. */
    readonly scopes: readonly string[];
  }
  | {
    readonly op: "add_rbac_grouping" | "remove_rbac_grouping";
    readonly tenant_id: string;
    readonly grouping: Grouping;
    /** Objects that the caller manages assignments of. */
    readonly scopes: readonly string[];
  };

/** Refresh tokens. */
export type RefreshCommand =
  | { readonly op: "insert_refresh_token"; readonly token: RefreshToken }
  /** Spends a token and puts another in its place, in one step. */
  | ({ readonly op: "rotate_refresh_token" } & RotationRequest)
  | {
    readonly op: "revoke_refresh_family";
    readonly tenant_id: string;
    readonly family_id: string;
  }
  | {
    readonly op: "revoke_refresh_tokens_for_principal";
    readonly tenant_id: string;
    readonly principal_id: string;
  }
  | { readonly op: "purge_expired_refresh_tokens" };

/** A credential before it is stored. */
export type NewCredential = Pick<
  Credential,
  "tenant_id" | "name" | "permissions" | "secret_hash" | "created_by"
>;

/** Credentials. */
export type CredentialCommand =
  & Pick<Credential, "tenant_id" | "name">
  & {
    /** Objects that the caller manages policies of. */
    readonly scopes: readonly string[];
  }
  & (
    | ({ readonly op: "create_credential" } & NewCredential)
    | {
      readonly op: "rotate_credential";
      readonly secret_hash: string;
      /** How long the old secret stays valid. */
      readonly grace_secs: number;
    }
    | { readonly op: "delete_credential" }
  );

/** The first tenant of a cluster, with a namespace and credentials. */
export interface Seed {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly credentials: readonly Omit<NewCredential, "tenant_id" | "created_by">[];
}

/** Gives blank metadata its seed. */
export interface SeedCommand extends Seed {
  readonly op: "seed_cluster";
  readonly signing_key: SigningKey;
}

/** Streams of region `source` may be placed on brokers of region `destination`. */
export interface Bridge {
  readonly source: string;
  readonly destination: string;
}

/** Cluster-wide settings. */
export type SettingCommand =
  /** `null` removes the stored value. */
  | { readonly op: "set_cluster_setting"; readonly name: string; readonly value: number | null }
  | {
    readonly op: "set_region_bridge";
    readonly bridge: Bridge;
    readonly exists: boolean;
    /** The proposer's configured bridges: the list to change if none is stored yet. */
    readonly initial: readonly Bridge[];
  };

/** Metadata from a backup, other than streams and caches. */
export type RestoredEntry =
  | (Tenant & {
    readonly type: "tenant";
    readonly bootstrapped: boolean;
    readonly signing_key: SigningKey;
  })
  | (Namespace & { readonly type: "namespace" })
  | (Credential & { readonly type: "credential" })
  | { readonly type: "issuer"; readonly tenant_id: string; readonly issuer: IdpIssuer }
  | { readonly type: "policy"; readonly tenant_id: string; readonly policy: Policy }
  | { readonly type: "grouping"; readonly tenant_id: string; readonly grouping: Grouping }
  | { readonly type: "setting"; readonly name: string; readonly value: number | readonly Bridge[] };

/** The steps of a restore. */
export type RestoreCommand =
  | { readonly op: "restore_entries"; readonly entries: readonly RestoredEntry[] }
  | { readonly op: "begin_restore"; readonly resource: Stream | Cache }
  | {
    readonly op: "finish_restore";
    readonly key: Omit<ShardKey, "shard">;
    readonly incarnation: number;
    /** The highest generation in the restored logs. */
    readonly generation: number;
    /** The replicas of each shard, the leader first. */
    readonly shards:
      readonly (readonly { readonly node_id: string; readonly store_id: string }[])[];
  };

/** Everything that can be asked. */
export type Command =
  | CatalogCommand
  | NodeCommand
  | ShardCommand
  | BootstrapCommand
  | AuthCommand
  | RefreshCommand
  | CredentialCommand
  | SettingCommand
  | RestoreCommand
  | SeedCommand;

/** What a command may know besides itself and the state. */
export interface Moment {
  /** Wall clock of the leader that took it, milliseconds since 1970; never goes back. */
  readonly nowMs: number;
  /** What every member of the group understands (spec/raft.md §9.5). */
  readonly level: number;
}
