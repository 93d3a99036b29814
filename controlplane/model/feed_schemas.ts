// Bodies of feeds and assignments (spec/controlplane.md §3, §6).

import { z } from "@hono/zod-openapi";
import { CacheBody, NamespaceBody, StreamBody, TenantBody } from "./schemas.ts";

const Seq = z.number().int();
const Created = z.enum(["created", "deleted"]);
const Updated = z.enum(["created", "updated", "deleted"]);
const Deleted = z.object({ incarnation: z.number().int(), shards: z.number().int() }).optional();

export const ShardKeyBody = z.object({
  tenant_id: z.string(),
  namespace: z.string(),
  stream: z.string().openapi({ description: "Name of the stream or cache" }),
  shard: z.number().int(),
  kind: z.enum(["stream", "cache"]),
}).openapi("ShardKey");

/** A replica's progress. */
const CopyBody = z.object({
  node_id: z.string(),
  durable_offset: z.number().int().optional().openapi({
    description: "One past its last record on disk; absent: its broker has not been reached",
  }),
  halted: z.enum(["diverged", "needs_bootstrap"]).optional().openapi({
    description: "Why its replication has halted",
  }),
}).openapi("ShardReplicaInfo");

/** A shard's assignment, with the routing of its stream. */
export const AssignmentBody = ShardKeyBody.extend({
  leader: z.string(),
  /** The followers: never includes the leader or duplicates. */
  replicas: z.array(z.string()).readonly(),
  /** Increases with every assignment of the shard; never resets. */
  generation: z.number().int(),
  state: z.enum(["assigning", "active", "draining"]),
  successor: z.string().optional(),
  successor_is_learner: z.boolean().optional(),
  joining: z.string().optional(),
  /** The joining replica does not count toward the quorum yet. */
  joining_is_learner: z.boolean().optional(),
  replacing: z.string().optional(),
  move_started_at_millis: z.number().int().optional(),
  move_reason: z.enum(["drain", "balance", "operator", "replace", "restore"]).optional(),
  pinned: z.string().optional().openapi({
    description: "The follower that an operator chose; balancing does not copy this shard",
  }),
  abandoned_generation: z.number().int().optional().openapi({
    description: "The last generation whose records an operator gave up, in whole or in part",
  }),
  routing: z.enum(["modulo", "jump_hash"]).optional(),
  /** By broker: the `store_id` of the data directory in which it received its replica. */
  stores: z.record(z.string(), z.string()).readonly().optional(),
  copy_missing: z.boolean().optional().openapi({
    description: "The leader started with another data directory and refuses the shard",
  }),
  copies: z.array(CopyBody).readonly().optional().openapi({
    description: "In listing and snapshot: each replica by the last report, the leader first",
  }),
}).openapi("ShardAssignment");

/** A deleted credential, by the id that its tokens carry in `cids`. */
export const RevocationBody = z.object({ id: z.string() }).openapi("Revocation");

/** Change events of each feed; the record is `null` for a deletion. */
export const CHANGES = {
  tenants: z.object({
    seq: Seq,
    op: Created,
    tenant_id: z.string(),
    tenant: TenantBody.nullable(),
  }),
  namespaces: z.object({
    seq: Seq,
    op: Created,
    key: NamespaceBody.pick({ tenant_id: true, namespace: true }),
    namespace: NamespaceBody.nullable(),
  }),
  streams: z.object({
    seq: Seq,
    op: Updated,
    key: StreamBody.pick({ tenant_id: true, namespace: true, stream: true }),
    stream: StreamBody.nullable(),
    deleted: Deleted,
  }),
  caches: z.object({
    seq: Seq,
    op: Updated,
    key: CacheBody.pick({ tenant_id: true, namespace: true, cache: true }),
    cache: CacheBody.nullable(),
    deleted: Deleted,
  }),
  revocations: z.object({
    seq: Seq,
    op: Created,
    key: RevocationBody,
    revocation: RevocationBody.nullable(),
  }),
  assignments: z.object({
    seq: Seq,
    op: z.enum(["assigned", "updated", "unassigned"]),
    key: ShardKeyBody,
    assignment: AssignmentBody.nullable(),
  }),
};
