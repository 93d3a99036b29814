// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Credential } from "../baf0b31/controlplane.ts";

export type Stream = Named<now.Stream, { cleanup_policy?: "compact";
  consistency: "Leader" | "Quorum"; delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean;
  incarnation?: number; kind: "Cache" | "Queue" | "Stream"; namespace: string;
  original_incarnation?: number; region?: string; replication_factor: number;
  restored_from?: string; restoring?: true; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string }>;
export type AcceptsStream = Kept<Stream, now.Stream>;
export type Cache = Named<now.Cache, { cache: string; consistency: "Leader" | "Quorum";
  display_name: string; incarnation?: number; namespace: string; replication_factor: number;
  restored_from?: string; restoring?: true; shards: number; tenant_id: string }>;
export type AcceptsCache = Kept<Cache, now.Cache>;
export type NodeStatus = Named<now.NodeStatus, { features?: ReadonlyArray<string>;
  incarnation: number; kafka_id?: number; last_heartbeat_at_millis: number;
  lifecycle: "down" | "draining" | "left" | "live"; registered_at_millis: number;
  store_id?: string }>;
export type AcceptsNodeStatus = Kept<NodeStatus, now.NodeStatus>;
export type Node = Named<now.Node, { node_id: string; spec: { advertise_addr: string;
  capacity: { max_shards: null | number; weight: number }; client_addr?: string;
  kafka_addr?: string; labels: { [key: string]: string }; region: string; zone?: string };
  status: { features?: ReadonlyArray<string>; incarnation: number; kafka_id?: number;
  last_heartbeat_at_millis: number; lifecycle: "down" | "draining" | "left" | "live";
  registered_at_millis: number; store_id?: string } }>;
export type AcceptsNode = Kept<Node, now.Node>;
export type AcceptsCredential = Kept<Credential, now.Credential>;
