// Commands of the metadata state machine (spec/raft.md §9.3). A command carries all
// non-deterministic inputs: ids, keys and decisions based on settings. Applying it reads only the
// command, the state and its log entry's time.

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

/** The tenant and namespace of a stream or cache. */
export type ResourceKey = { readonly tenant_id: string; readonly namespace: string };

/** The mutable fields of a stream. */
export type StreamPatch = Partial<
  Pick<Stream, "retention" | "consistency" | "delivery" | "durable" | "replication_factor">
>;
/** The mutable fields of a cache. */
export type CachePatch = Partial<
  Pick<Cache, "display_name" | "consistency" | "replication_factor">
>;
/** The fields of a broker that can change without a new registration. */
export type NodePatch = Partial<Pick<NodeSpec, "region" | "labels" | "capacity">>;

/** A stream to create; its default routing is chosen when the command is applied. */
export type NewStream = Stream;

export type CatalogCommand =
  | { readonly op: "create_tenant"; readonly tenant: Tenant; readonly signing_key: SigningKey }
  | { readonly op: "delete_tenant"; readonly tenant_id: string }
  | { readonly op: "create_namespace"; readonly namespace: Namespace }
  | { readonly op: "delete_namespace"; readonly key: ResourceKey }
  /** Creates several resources atomically. */
  | {
    readonly op: "create_resources";
    readonly streams: readonly NewStream[];
    readonly caches: readonly Cache[];
    /** A random positive id that tells the new resources from earlier ones of the same name. */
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
    /** The broker's new state. A patch may only switch between `live` and `draining`. */
    readonly lifecycle?: Lifecycle;
  }
  | {
    readonly op: "set_node_lifecycle";
    readonly node_id: string;
    readonly lifecycle: Exclude<Lifecycle, "down">;
    /** Apply only to this registration of the broker, not a later one; absent: apply to any. */
    readonly incarnation?: number;
  }
  | { readonly op: "delete_node"; readonly node_id: string }
  /** Marks each broker down if it is still serving at that incarnation. */
  | { readonly op: "expire_nodes"; readonly nodes: readonly NodeIncarnation[] }
  | {
    readonly op: "checkpoint_heartbeats";
    readonly beats: readonly (NodeIncarnation & { readonly at_millis: number })[];
  }
  | { readonly op: "finalize_fleet_feature"; readonly feature: string };

/** One registration of a broker. */
export interface NodeIncarnation {
  readonly node_id: string;
  readonly incarnation: number;
}

/** One shard's new assignment. */
export interface AssignmentWrite {
  /** The state machine assigns the generation. */
  readonly assignment: Omit<ShardAssignment, "generation">;
  /** The shard's current generation; `null` if it has no assignment yet. */
  readonly expected_generation: number | null;
  /** Discards the shard's records: each replica starts empty in its broker's current directory. */
  readonly is_anew?: boolean;
}

export type ShardCommand =
  | { readonly op: "take_placement_lease"; readonly holder: string }
  | { readonly op: "set_moves_paused"; readonly paused: boolean }
  /**
   * Writes shard assignments. Each must name the shard's current generation, and `fence` must be
   * placement's newest fencing token.
   */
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

/** Initializes a tenant's key, identity providers and permissions. */
export interface BootstrapCommand {
  readonly op: "bootstrap_tenant_auth";
  readonly tenant: Tenant;
  readonly signing_key: SigningKey;
  readonly issuers: readonly IdpIssuer[];
  readonly policies: readonly Policy[];
  readonly groupings: readonly Grouping[];
}

export type AuthCommand =
  | { readonly op: "stage_signing_key"; readonly tenant_id: string; readonly key: SigningKey }
  | { readonly op: "activate_signing_key"; readonly tenant_id: string; readonly kid: string }
  | { readonly op: "retire_signing_key"; readonly tenant_id: string; readonly kid: string }
  | {
    readonly op: "upsert_idp_issuer";
    readonly tenant_id: string;
    readonly issuer: IdpIssuer;
    /** Whether the caller may change an already trusted issuer. */
    readonly may_take_over: boolean;
  }
  | { readonly op: "delete_idp_issuer"; readonly tenant_id: string; readonly issuer: string }
  | {
    readonly op: "add_rbac_policy" | "remove_rbac_policy";
    readonly tenant_id: string;
    readonly policy: Policy;
    /** The objects on which the caller may manage policies. */
    readonly scopes: readonly string[];
  }
  | {
    readonly op: "add_rbac_grouping" | "remove_rbac_grouping";
    readonly tenant_id: string;
    readonly grouping: Grouping;
    /** The objects on which the caller may manage role assignments. */
    readonly scopes: readonly string[];
  };

export type RefreshCommand =
  | { readonly op: "insert_refresh_token"; readonly token: RefreshToken }
  /** Atomically redeems a token and stores its replacement. */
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

export type CredentialCommand =
  & Pick<Credential, "tenant_id" | "name">
  & {
    /** The objects on which the caller may manage policies. */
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

/** Seeds metadata that has never had a tenant. */
export interface SeedCommand extends Seed {
  readonly op: "seed_cluster";
  readonly signing_key: SigningKey;
}

/** Streams of region `source` may be placed on brokers of region `destination`. */
export interface Bridge {
  readonly source: string;
  readonly destination: string;
}

export type SettingCommand =
  /** Stores a cluster-wide setting; a `value` of `null` removes it. */
  | { readonly op: "set_cluster_setting"; readonly name: string; readonly value: number | null }
  | {
    readonly op: "set_region_bridge";
    readonly bridge: Bridge;
    readonly exists: boolean;
    /** The region bridges in the proposer's configuration; the starting list if none is stored. */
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

/** Assigns Kafka broker ids, and creates each tenant's internal cache for Kafka consumer groups. */
export interface KafkaCommand {
  readonly op: "provision_kafka";
  /** Replication factor of the internal Kafka group caches; lower existing ones are raised. */
  readonly replication_factor: number;
  /** A random positive id that tells new Kafka group caches from earlier ones of the same name. */
  readonly incarnation: number;
}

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
  | KafkaCommand
  | SeedCommand;

/** The time and compatibility level at which a command is applied. */
export interface Moment {
  /** The proposing leader's wall clock, as Unix time in ms; never decreases. */
  readonly nowMs: number;
  /** The highest compatibility level that all Raft members support (spec/raft.md §9.5). */
  readonly level: number;
}
