// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane/metadata";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { JoinPosition } from "../55b7a79/controlplane_metadata.ts";
import type { PlacementPolicy } from "../9c3673e/controlplane_metadata.ts";
import type { PrivateDiskSpace, PrivateRecentTails,
  ReplicaReport } from "../df9b334/controlplane_metadata.ts";
import type { PrivateHandover } from "../f3f60c3/controlplane_metadata.ts";
import type { PrivateImpairment } from "../9825f81/controlplane_metadata.ts";

export type PlacementInput = Named<now.PlacementInput, { assignments: ReadonlyArray<{
  abandoned_generation?: number; generation: number; joining?: string;
  joining_is_learner?: boolean; kind: "cache" | "stream"; leader: string;
  move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; pinned?: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>;
  backgroundFsync?: ReadonlyMap<string, ReadonlySet<string>>; balancesReplicas?: boolean;
  caches: ReadonlyArray<{ cache: string; consistency: "Leader" | "Quorum"; display_name: string;
  incarnation?: number; max_bytes?: null | number; namespace: string; replication_factor: number;
  restored_from?: string; restoring?: true; shards: number; tenant_id: string }>;
  copiesAwait?: { cache?: string; stream?: string };
  disks?: ReadonlyMap<string, PrivateDiskSpace | null>; drained?: ReadonlySet<string>;
  handovers?: ReadonlyMap<string, PrivateHandover>;
  impaired?: ReadonlyMap<string, PrivateImpairment>;
  joinPositions?: ReadonlyMap<string, JoinPosition>; movesLeaders?: boolean;
  nodes: ReadonlyArray<{ node_id: string; spec: { advertise_addr: string;
  capacity: { max_shards: null | number; weight: number }; client_addr?: string;
  kafka_addr?: string; labels: { [key: string]: string }; region: string; zone?: string };
  status: { features?: ReadonlyArray<string>; incarnation: number; kafka_id?: number;
  last_heartbeat_at_millis: number; lifecycle: "down" | "draining" | "left" | "live";
  registered_at_millis: number; store_id?: string } }>; nowMillis: number; paused: boolean;
  policy: PlacementPolicy; recentTails?: ReadonlyMap<string, PrivateRecentTails>;
  replicationAwaits?: { cache?: string; stream?: string }; reports: ReadonlyArray<ReplicaReport>;
  streams: ReadonlyArray<{ cleanup_policy?: "compact"; consistency: "Leader" | "Quorum";
  delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean; incarnation?: number;
  kafka_configs?: null | { [key: string]: string }; kafka_max_message_bytes?: null | number;
  kafka_timestamp_type?: "CreateTime" | "LogAppendTime" | null; kind: "Cache" | "Queue" | "Stream";
  namespace: string; original_incarnation?: number; region?: string; replication_factor: number;
  restored_from?: string; restoring?: true; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string }>; suspects?: { [key: string]: ReadonlyArray<string> };
  unreached?: ReadonlyMap<string, ReadonlyArray<string>> }>;
export type AcceptsPlacementInput = Kept<PlacementInput, now.PlacementInput>;
type ModuleValues = Kept<typeof now, {
  plan: (input: PlacementInput) => Array<Unexported<"PlannedStep">>;
}>;
