// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { HaltedCopy } from "../a769997/controlplane.ts";

export type Cache = Named<now.Cache, { cache: string; consistency: "Leader" | "Quorum";
  display_name: string; incarnation?: number; max_bytes?: null | number; namespace: string;
  replication_factor: number; restored_from?: string; restoring?: true; shards: number;
  tenant_id: string }>;
export type AcceptsCache = Kept<Cache, now.Cache>;
export type ShardAssignment = Named<now.ShardAssignment, { abandoned_generation?: number;
  generation: number; joining?: string; joining_is_learner?: boolean; kind: "cache" | "stream";
  leader: string; move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; pinned?: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>;
export type AcceptsShardAssignment = Kept<ShardAssignment, now.ShardAssignment>;
export type ReplicaReport = Kept<now.ReplicaReport, { caught_up: ReadonlyArray<string>;
  copy_position?: number; drained: boolean; generation: number;
  halted: { [key: string]: HaltedCopy }; key: { kind: "cache" | "stream"; namespace: string;
  shard: number; stream: string; tenant_id: string }; leader_bytes?: number;
  leader_offset?: number; offsets: { [key: string]: number }; reported_at_millis: number;
  settled?: boolean; settled_next?: number; settling_offset?: number }>;
export type AcceptsReplicaReport = Kept<ReplicaReport, now.ReplicaReport>;
