// State and services shared by the API's routes.

import type { Caller, Callers } from "../auth/caller.ts";
import type { IdentityProviders } from "../auth/providers/identity_provider.ts";
import type { TokenDelegation } from "../auth/token_delegation.ts";
import type { TokenExchange } from "../auth/token_exchange.ts";
import type { TokenEvents } from "../auth/token_state.ts";
import type { Heartbeats } from "../leader/heartbeats.ts";
import type { RemoveMember } from "../leader/member_requests.ts";
import type { OperatorRequests } from "../leader/operator_requests.ts";
import type { PatchStream } from "../leader/stream_patches.ts";
import type { PlacementPolicy } from "../placement/input.ts";
import type { ClusterStatus } from "../status/cluster_status.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { AuditEvent } from "./audit_event.ts";
import type { ApiError } from "./errors.ts";

export interface ApiContext {
  readonly store: MetadataStore;
  readonly callers: Callers;
  readonly tokens: TokenExchange;
  readonly delegation: TokenDelegation;
  readonly tokenEvents: Pick<TokenEvents, "revoked">;
  readonly providers: Pick<IdentityProviders, "checkIssuer">;
  /** Name of this region. */
  readonly regionId: string;
  /** Configured placement policy; stored settings override it. */
  readonly policy: PlacementPolicy;
  /** Default replication factor of durable streams and caches. */
  readonly defaultReplicationFactor: number;
  /** Number of brokers that must register before the first stream or cache is created. */
  readonly initialBrokers: number;
  /** Aborted when this instance starts shutting down; it still serves requests. */
  readonly draining: AbortSignal;
  /** Answers readiness probes; if absent, only local state is checked. */
  readonly probe?: () => Promise<ApiError | null>;
  /** Aborted when long polls and other waiting requests must end. */
  readonly closing: AbortSignal;
  /** Wall clock. */
  readonly nowMs: () => number;
  /** Maximum changes in one feed response. */
  readonly changesPerPage: number;
  readonly heartbeats: Heartbeats;
  /** Handles operator requests about shards. */
  readonly operators: OperatorRequests;
  readonly status: ClusterStatus;
  readonly removeMember: RemoveMember;
  readonly patchStream: PatchStream;
  readonly audit: (event: AuditEvent) => void;
}

/** Per-request variables. */
export interface ApiVariables {
  readonly Variables: {
    /** The authenticated caller; set by the route's guard. */
    caller: Caller;
    /** The last action and object that were authorized, for the audit log. */
    action: string;
    object: string;
    /** The tenant in the route's path, for the audit log: only a route sees its parameters. */
    tenant?: string | undefined;
  };
}
