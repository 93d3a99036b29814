// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/admin";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AdminOptions } from "../f3f60c3/client_admin.ts";
import type { Balance, Caches, PlanEntry, Shards } from "../df9b334/client_admin.ts";
import type { Bridges, ClusterSettings, ConsensusStatus, CredentialAdmin,
  CredentialAdminOptions } from "../baf0b31/client_admin.ts";
import type { Features } from "../9825f81/client_admin.ts";
import type { Finding, Members, Nodes, Streams } from "../8a08cea/client_admin.ts";
import type { Issuers, Keys, Move, Namespaces, Rights, Tenants,
  Tokens } from "../a769997/client_admin.ts";

export type AdminClient = Kept<now.AdminClient, { [Symbol.dispose]: () => void; bridges: Bridges;
  caches: Caches; consensus: () => Promise<ConsensusStatus>; credentials: CredentialAdmin;
  features: Features; findings: () => Promise<ReadonlyArray<Finding>>;
  health: () => Promise<{ live: boolean; ready: boolean; reason?: string }>; idp: Issuers;
  keys: Keys; members: Members; namespaces: Namespaces; nodes: Nodes; placement: Placement;
  rbac: Rights; settings: ClusterSettings; shards: Shards; streams: Streams; tenants: Tenants;
  tokens: Tokens }>;
export type Placement = Named<now.Placement, { isPaused: () => Promise<boolean>;
  moves: () => Promise<ReadonlyArray<Move>>; pause: () => Promise<void>;
  plan: () => Promise<ReadonlyArray<PlanEntry>>;
  replication: (options?: { onlyLacking?: boolean }) => Promise<ReplicationReport>;
  resume: () => Promise<void> }>;
export type ReplicationReport = Named<now.ReplicationReport, { balance?: Balance;
  items: ReadonlyArray<ShardCopies>; underReplicated: number }>;
export type ShardCopies = Named<now.ShardCopies, { awaitedBytes?: number; awaitsFeature?: string;
  awaitsSpace?: true; bytes?: number; currentReplicas: number; desiredReplicas: number;
  halted?: ReadonlyArray<{ generation: bigint; nodeId: string; reason: string;
  sinceMillis: number }>; kind: "cache" | "stream"; leader: null | string; name: string;
  namespace: string; outOfSync?: ReadonlyArray<{ nodeId: string;
  reason: "lagging" | "unreachable" | "unreported" }>; recordsPerSecond?: number; remedy?: string;
  restoring?: string; shard: number; tenant: string; unavailable?: true;
  underReplicated: boolean }>;
type ModuleValues = Kept<typeof now, {
  AdminClient: new (options?: AdminOptions | CredentialAdminOptions) => now.AdminClient;
}>;
