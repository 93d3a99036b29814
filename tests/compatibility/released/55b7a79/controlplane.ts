// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { HaltedCopy } from "../a769997/controlplane.ts";

export type Tenant = Named<now.Tenant, any>;
export type Namespace = Named<now.Namespace, any>;
export type RetentionPolicy = Named<now.RetentionPolicy, (Stream)["retention"]>;
export type Consistency = Named<now.Consistency, (Stream)["consistency"]>;
export type Routing = Named<now.Routing, NonNullable<(Stream)["routing"]>>;
export type Stream = Named<now.Stream, any>;
export type Cache = Named<now.Cache, any>;
export type NodeCapacity = Named<now.NodeCapacity, (NodeSpec)["capacity"]>;
export type NodeSpec = Named<now.NodeSpec, (Node)["spec"]>;
export type Lifecycle = Named<now.Lifecycle, (NodeStatus)["lifecycle"]>;
export type NodeStatus = Named<now.NodeStatus, (Node)["status"]>;
export type Node = Named<now.Node, any>;
export type ShardKey = Named<now.ShardKey, any>;
export type MoveReason = Named<now.MoveReason, NonNullable<(ShardAssignment)["move_reason"]>>;
export type ShardAssignment = Named<now.ShardAssignment, any>;
export type ReplicaReport = Kept<now.ReplicaReport, { key: ShardKey; generation: number;
  caught_up: readonly string[]; offsets: Readonly<Record<string, number>>; leader_offset?: number;
  drained: boolean; halted: Readonly<Record<string, HaltedCopy>>; reported_at_millis: number;
  settling_offset?: number; settled?: boolean; settled_next?: number }>;
