// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type ShardAssignment = Named<now.ShardAssignment, { abandoned_generation?: number;
  generation: number; joining?: string; joining_is_learner?: boolean; kind: "cache" | "stream";
  leader: string; move_reason?: "balance" | "drain" | "operator" | "replace" | "restore";
  move_started_at_millis?: number; namespace: string; replacing?: string;
  replicas: ReadonlyArray<string>; shard: number; state: "active" | "assigning" | "draining";
  stores?: { [key: string]: string }; stream: string; successor?: string;
  successor_is_learner?: boolean; tenant_id: string }>;
export type AcceptsShardAssignment = Kept<ShardAssignment, now.ShardAssignment>;
export type Credential = Kept<now.Credential, { created_at_millis: number; created_by: string;
  name: string; permissions: ReadonlyArray<string>; previous?: { expires_at_millis: number;
  secret_hash: string }; rotated_at_millis?: number; secret_hash: string; tenant_id: string }>;
