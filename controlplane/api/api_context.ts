// What the routes of the API share.

import type { Caller, Callers } from "../auth/caller.ts";
import type { IdentityProviders } from "../auth/providers/identity_provider.ts";
import type { TokenDelegation } from "../auth/token_delegation.ts";
import type { TokenExchange } from "../auth/token_exchange.ts";
import type { TokenEvents } from "../auth/token_state.ts";
import type { Heartbeats } from "../leader/heartbeats.ts";
import type { RemoveMember } from "../leader/member_requests.ts";
import type { OperatorRequests } from "../leader/operator_requests.ts";
import type { PlacementPolicy } from "../placement/input.ts";
import type { ClusterStatus } from "../status/cluster_status.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { AuditEvent } from "./audit_event.ts";
import type { ApiError } from "./errors.ts";

/** The surroundings of the API. */
export interface ApiContext {
  readonly store: MetadataStore;
  readonly callers: Callers;
  readonly tokens: TokenExchange;
  readonly delegation: TokenDelegation;
  readonly tokenEvents: Pick<TokenEvents, "revoked">;
  readonly providers: Pick<IdentityProviders, "checkIssuer">;
  /** Name of this region. */
  readonly regionId: string;
  /** Placement as configured; stored settings win over it. */
  readonly policy: PlacementPolicy;
  /** Replicas of a durable stream or cache that is created without a number. */
  readonly defaultReplicationFactor: number;
  /** Brokers that must have registered before the first stream or cache is created. */
  readonly initialBrokers: number;
  /** Aborted once this instance is on its way out; it still answers. */
  readonly draining: AbortSignal;
  /** Answers readiness probes; absent: they go by what is known locally. */
  readonly probe?: () => Promise<ApiError | null>;
  /** Aborted when nobody may wait here any longer. */
  readonly closing: AbortSignal;
  /** Wall clock. */
  readonly nowMs: () => number;
  /** Most changes of a feed in one answer. */
  readonly changesPerPage: number;
  /** What brokers say, and when they last did. */
  readonly heartbeats: Heartbeats;
  /** What operators want of shards. */
  readonly operators: OperatorRequests;
  /** What is wrong with the cluster. */
  readonly status: ClusterStatus;
  /** Removes a member of the Raft group. */
  readonly removeMember: RemoveMember;
  /** Told of what is worth a line in the audit log. */
  readonly audit: (event: AuditEvent) => void;
}

/** What routes find beside the request. */
export interface ApiVariables {
  readonly Variables: {
    /** Who asks; set by the route's guard. */
    caller: Caller;
    /** The right that was asked for last, and what it is about: for the audit log. */
    action: string;
    object: string;
  };
}
