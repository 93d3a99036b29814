// Bodies about brokers (spec/controlplane.md §3, §7). What may be in a broker's record is for the
// state machine to say: it refuses with a conflict.

import { z } from "@hono/zod-openapi";

const Millis = z.number().int();

/** Where a broker is in its life. */
export const LifecycleName = z.enum(["live", "draining", "down", "left"]);

const Capacity = z.object({
  /** Most shards, led or followed; `null`: any number. */
  max_shards: z.number().int().nullable().default(null),
  /** 0: nothing new is placed there. */
  weight: z.number().int().default(1),
}).openapi("NodeCapacity");

const Labels = z.record(z.string(), z.string());

/** What a broker says of itself. */
export const NodeSpecBody = z.object({
  advertise_addr: z.string(),
  client_addr: z.string().optional(),
  kafka_addr: z.string().optional(),
  region: z.string(),
  zone: z.string().optional(),
  labels: Labels.default({}),
  capacity: Capacity.default({ max_shards: null, weight: 1 }),
});

/** A broker. */
export const NodeBody = z.object({
  node_id: z.string(),
  spec: NodeSpecBody,
  status: z.object({
    lifecycle: LifecycleName,
    last_heartbeat_at_millis: Millis,
    registered_at_millis: Millis,
    /** Grows with each registration. */
    incarnation: z.number().int(),
    /** Sorted; absent: none. */
    features: z.array(z.string()).readonly().optional(),
    /** Id of the broker's data directory. */
    store_id: z.string().optional(),
  }),
}).openapi("Node");

const Bytes = z.number().min(0);

const Machine = z.object({
  version: z.string().max(64).optional(),
  /** The volume of the data directory. `is_low`: the broker refuses new data. */
  disk: z.object({ bytes: Bytes, free_bytes: Bytes, reserve_bytes: Bytes, is_low: z.boolean() })
    .optional(),
  /** Of the broker's certificate that expires first. */
  certificate_expires_at_millis: Millis.optional(),
  /** Of the CA that issued its certificate for other brokers. */
  ca_expires_at_millis: Millis.optional(),
});

/** What a heartbeat reports of the broker's machine. */
export const HealthReportBody = Machine.extend({
  clock: z.object({ wall_millis: Millis, is_wrong: z.boolean() }).optional(),
}).openapi("NodeHealthReport");

/** The parsed `HealthReportBody`. */
export type HealthReport = z.infer<typeof HealthReportBody>;

const NodeHealthBody = Machine.extend({
  /** `offset_ms`: how far it is ahead of the majority; `null`: no majority agrees. */
  clock: z.object({ offset_ms: Millis.nullable(), is_wrong: z.boolean() }).optional(),
}).openapi("NodeHealth");

/** What a listing shows of a broker's machine. */
export type NodeHealth = z.infer<typeof NodeHealthBody>;

/** A broker and how it stands. */
export const NodeViewBody = z.object({
  node: NodeBody,
  placement: z.object({
    eligible: z.boolean(),
    routable: z.boolean(),
    reasons: z.array(z.string()),
    heartbeat_age_ms: Millis,
  }),
  /** The regions that have a bridge to its region. */
  bridged_from: z.array(z.string()),
  /** Absent until the leader has had a heartbeat that reports it. */
  health: NodeHealthBody.optional(),
}).openapi("NodeView");

/** What may change of a broker. */
export const NodePatchBody = z.object({
  region: z.string().optional(),
  labels: Labels.optional(),
  capacity: Capacity.optional(),
  lifecycle: LifecycleName.optional(),
}).openapi("NodePatch");
