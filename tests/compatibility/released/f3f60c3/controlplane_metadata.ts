// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane/metadata";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Cache, JoinPosition, Node, PlacementPolicy, ReplicaReport, ShardAssignment,
  Stream } from "../baf0b31/controlplane_metadata.ts";

export type PlacementInput = Named<now.PlacementInput, { streams: readonly Stream[];
  caches: readonly Cache[]; nodes: readonly Node[]; assignments: readonly ShardAssignment[];
  reports: readonly ReplicaReport[]; policy: PlacementPolicy; paused: boolean;
  replicationAwaits?: { stream?: string; cache?: string }; copiesAwait?: { stream?: string;
  cache?: string }; movesLeaders?: boolean; nowMillis: number;
  suspects?: Readonly<Record<string, readonly string[]>>;
  impaired?: ReadonlyMap<string, "clock" | "disk">;
  joinPositions?: ReadonlyMap<string, JoinPosition>; recentTails?: ReadonlyMap<string, any>;
  handovers?: ReadonlyMap<string, any> }>;
type ModuleValues = Kept<typeof now, {
  trackJoins: (before: ReadonlyMap<string, JoinPosition>, input: Pick<PlacementInput,
    "assignments" | "reports" | "nowMillis">) => Map<string, JoinPosition>;
  plan: (input: PlacementInput) => any[];
}>;
