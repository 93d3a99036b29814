// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { HaltedCopy } from "../a769997/controlplane.ts";

export type Stream = Named<now.Stream, { cleanup_policy?: "compact";
  consistency: "Leader" | "Quorum"; delivery: "AtLeastOnce" | "AtMostOnce"; durable: boolean;
  incarnation?: number; kafka_configs?: null | { [key: string]: string };
  kafka_max_message_bytes?: null | number;
  kafka_timestamp_type?: "CreateTime" | "LogAppendTime" | null; kind: "Cache" | "Queue" | "Stream";
  namespace: string; original_incarnation?: number; region?: string; replication_factor: number;
  restored_from?: string; restoring?: true; retention: { max_age_seconds: null | number;
  max_size_bytes: null | number }; routing?: "jump_hash" | "modulo"; shards: number;
  stream: string; tenant_id: string }>;
export type AcceptsStream = Kept<Stream, now.Stream>;
export type ReplicaReport = Kept<now.ReplicaReport, { caught_up: ReadonlyArray<string>;
  drained: boolean; generation: number; halted: { [key: string]: HaltedCopy };
  key: { kind: "cache" | "stream"; namespace: string; shard: number; stream: string;
  tenant_id: string }; leader_bytes?: number; leader_offset?: number;
  offsets: { [key: string]: number }; reported_at_millis: number; settled?: boolean;
  settled_next?: number; settling_offset?: number }>;
export type AcceptsReplicaReport = Kept<ReplicaReport, now.ReplicaReport>;
