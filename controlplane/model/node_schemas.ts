// Schemas for brokers (spec/controlplane.md §3, §7). The state machine validates a broker's values
// and rejects invalid ones with a conflict.

import { z } from "@hono/zod-openapi";

const Millis = z.number().int();

export const LifecycleName = z.enum(["live", "draining", "down", "left"]);

const Capacity = z.object({
  /** Maximum shards, led or followed; `null`: unlimited. */
  max_shards: z.number().int().nullable().default(null),
  /** Relative placement weight; with 0, no new shards are placed on the broker. */
  weight: z.number().int().default(1),
}).openapi("NodeCapacity");

const Labels = z.record(z.string(), z.string());

/** The properties that a broker registers. */
export const NodeSpecBody = z.object({
  advertise_addr: z.string(),
  client_addr: z.string().optional(),
  kafka_addr: z.string().optional(),
  region: z.string(),
  zone: z.string().optional(),
  labels: Labels.default({}),
  capacity: Capacity.default({ max_shards: null, weight: 1 }),
});

export const NodeBody = z.object({
  node_id: z.string(),
  spec: NodeSpecBody,
  status: z.object({
    lifecycle: LifecycleName,
    last_heartbeat_at_millis: Millis,
    registered_at_millis: Millis,
    /** Counts the broker's registrations, to tell one run of the broker from the next. */
    incarnation: z.number().int(),
    /** The features that the broker supports, sorted; absent if there are none. */
    features: z.array(z.string()).readonly().optional(),
    /** Id of the broker's data directory. */
    store_id: z.string().optional(),
    /** The Kafka broker id, assigned when the broker first registers with a `kafka_addr`. */
    kafka_id: z.number().int().optional(),
  }),
}).openapi("Node");

const Bytes = z.number().min(0);
const Budget = z.object({ bytes: Bytes, limit_bytes: Bytes });

const Machine = z.object({
  version: z.string().max(64).optional(),
  /** The volume of the data directory. `is_low`: the broker refuses new data. */
  disk: z.object({ bytes: Bytes, free_bytes: Bytes, reserve_bytes: Bytes, is_low: z.boolean() })
    .optional(),
  /** Earliest expiry among the broker's certificates. */
  certificate_expires_at_millis: Millis.optional(),
  /** Expiry of the CA that issued the broker's peer certificate. */
  ca_expires_at_millis: Millis.optional(),
  /** The memory that jobs use, and its budget. */
  job_memory: Budget.optional(),
  /** The memory that the keys of durable caches and counters use, and its budget. */
  key_memory: Budget.optional(),
  /** `none`, `periodic` or `on_commit`; any other mode counts as `on_commit`. */
  fsync_mode: z.string().max(64).optional(),
  /** The mean duration of recent fsyncs; present only if they are slow. */
  slow_fsync_ms: z.number().min(0).optional(),
  /** While fsyncs are slow: `tenant/namespace/stream/shard` of those that wait in every mode. */
  journal_shards: z.array(z.string()).max(1000).readonly().optional(),
  /** The brokers that this broker reaches only with a long delay. */
  slow_links: z.array(z.object({ node_id: z.string().max(1024), delay_ms: z.number().min(0) })).max(
    64,
  ).readonly().optional(),
  /** The largest compact streams, with the bytes of the shards that the broker leads. */
  compact_streams: z.array(z.object({ stream: z.string().max(1024), bytes: Bytes })).max(64)
    .readonly().optional(),
});

/** The health of a broker's machine, as reported in a heartbeat. */
export const HealthReportBody = Machine.extend({
  clock: z.object({ wall_millis: Millis, is_wrong: z.boolean() }).optional(),
}).openapi("NodeHealthReport");

export type HealthReport = z.infer<typeof HealthReportBody>;

const NodeHealthBody = Machine.extend({
  /** `offset_ms`: how far the broker's clock is ahead of most brokers'; `null`: they disagree. */
  clock: z.object({ offset_ms: Millis.nullable(), is_wrong: z.boolean() }).optional(),
  /** Set if slow fsyncs have followed the leaders from one machine to another. */
  is_slow_from_load: z.boolean().optional(),
}).openapi("NodeHealth");

export type NodeHealth = z.infer<typeof NodeHealthBody>;

/** A broker with its placement status and health. */
export const NodeViewBody = z.object({
  node: NodeBody,
  placement: z.object({
    eligible: z.boolean(),
    routable: z.boolean(),
    reasons: z.array(z.string()),
    heartbeat_age_ms: Millis,
  }),
  /** The regions that have a bridge to the broker's region. */
  bridged_from: z.array(z.string()),
  /** Absent until the leader receives a heartbeat with a health report. */
  health: NodeHealthBody.optional(),
}).openapi("NodeView");

/** The mutable fields of a broker. */
export const NodePatchBody = z.object({
  region: z.string().optional(),
  labels: Labels.optional(),
  capacity: Capacity.optional(),
  lifecycle: LifecycleName.optional(),
}).openapi("NodePatch");
