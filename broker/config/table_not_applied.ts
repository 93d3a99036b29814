// Settings that this build recognizes but does not apply. Each is validated and, if set, either
// logged at startup or refused, so that operators do not assume that it takes effect.

import {
  BOOLEAN,
  BYTES,
  choice,
  COUNT,
  COUNT_OR_ZERO,
  integer,
  PATH,
  setting,
  TEXT,
} from "@felix/service";
import type { Kind, Setting, SettingDetails } from "@felix/service";

/** Settings that prevent startup when set. */
export const REFUSED_SETTINGS: readonly Setting[] = [
  setting("FELIX_TLS_CLIENT_CERT_BIND_SUBJECT", BOOLEAN, null, {
    effect: "refused",
    harmless: false,
    summary: "tokens cannot be bound to the certificates of FELIX_TLS_CLIENT_CA; unset it",
  }),
  setting("FELIX_NODE_REFRESH_TOKEN", TEXT, null, {
    effect: "refused",
    secret: true,
    summary: "a refresh token cannot be passed by value, because a restart would replay a used " +
      "one; use FELIX_NODE_REFRESH_TOKEN_FILE",
  }),
];

/** Former names of some settings. */
const ALIASES: Readonly<Record<string, Pick<SettingDetails, "aliases" | "preferredAliases">>> = {
  FELIX_SUB_WRITER_LANES: { preferredAliases: ["FELIX_SUB_EGRESS_LANES"] },
  FELIX_SUB_LANE_QUEUE_DEPTH: { preferredAliases: ["FELIX_SUB_QUEUE_BOUND"] },
  FELIX_SUB_QUEUE_MODE: { aliases: ["FELIX_SUB_LANE_QUEUE_POLICY"] },
};

/**
 * Settings that this runtime cannot apply, then those of features missing from this build
 * (spec/operations.md §3.12), each with its file key.
 */
export const INEFFECTIVE_SETTINGS: readonly Setting[] = [
  setting("FELIX_QUIC_LISTENERS", integer(1, 64), "1", {
    effect: "accepted",
    summary: "",
  }),
  ...without("accepted", COUNT_OR_ZERO, {
    FELIX_CORE_SHARDS: "core_shards",
    FELIX_CONN_STATS_MS: null,
    FELIX_SUB_FLUSH_MAX_DELAY_US: "subscriber_flush_max_delay_us",
    FELIX_SUB_DEDICATED_QUEUE_CAPACITY: null,
    FELIX_SUB_EGRESS_CONNS: null,
    FELIX_WORKER_THREADS: null,
    FELIX_MTU_BLACK_HOLE_COOLDOWN_MS: null,
    FELIX_IO_RUNTIME_THREADS: null,
    FELIX_ACK_ELICITING_THRESHOLD: null,
    FELIX_TIMING_SAMPLE_EVERY: null,
  }),
  ...without("accepted", COUNT, {
    FELIX_FANOUT_BATCH: "fanout_batch_size",
    FELIX_SUB_WRITER_LANES: "subscriber_writer_lanes",
    FELIX_MAX_SUB_WRITER_LANES: "max_subscriber_writer_lanes",
    FELIX_SUB_LANE_QUEUE_DEPTH: "subscriber_lane_queue_depth",
    FELIX_CONTROL_STREAM_DRAIN_TIMEOUT_MS: "control_stream_drain_timeout_ms",
    FELIX_SUB_STREAMS_PER_CONN: "sub_streams_per_conn",
    FELIX_INTERNAL_CONNS_PER_PEER: null,
  }),
  ...without("accepted", choice("drop_new", "drop_old", "block"), {
    FELIX_SUB_QUEUE_MODE: "subscriber_lane_queue_policy",
  }),
  ...without(
    "accepted",
    choice("auto", "subscriber_id_hash", "connection_id_hash", "round_robin_pin"),
    {
      FELIX_SUB_LANE_SHARD: "subscriber_lane_shard",
    },
  ),
  ...without("accepted", BOOLEAN, {
    FELIX_SUB_SINGLE_WRITER_PER_CONN: "subscriber_single_writer_per_conn",
    FELIX_ACK_FREQ_DISABLE: null,
    FELIX_DISABLE_TIMINGS: "disable_timings",
    FELIX_STORAGE_IO_URING: null,
    FELIX_INTERNAL_ALLOW_UNAUTHENTICATED: "internal.allow_unauthenticated",
    FELIX_INTERNAL_FENCE: null,
  }),
  ...without("accepted", choice("per_subscriber", "hashed_pool"), {
    FELIX_SUB_STREAM_MODE: "sub_stream_mode",
  }),
  ...without("accepted", TEXT, {
    FELIX_SUB_DEDICATED_THREAD: null,
    FELIX_SUB_DELIVERY_SHAPING: null,
    FELIX_PUMP_COLOCATE: null,
  }),
  ...without("accepted", BYTES, {
    FELIX_EVENT_CONN_RECV_WINDOW: null,
    FELIX_EVENT_STREAM_RECV_WINDOW: null,
    FELIX_EVENT_SEND_WINDOW: null,
    FELIX_CACHE_CONN_RECV_WINDOW: "cache_conn_recv_window",
    FELIX_CACHE_STREAM_RECV_WINDOW: "cache_stream_recv_window",
    FELIX_CACHE_SEND_WINDOW: "cache_send_window",
    FELIX_INITIAL_CWND: null,
    FELIX_UDP_SEND_BUFFER: null,
    FELIX_UDP_RECV_BUFFER: null,
  }),
  ...without("accepted", integer(1200, 65527), {
    FELIX_MTU_UPPER_BOUND: null,
    FELIX_INITIAL_MTU: null,
    FELIX_MAX_UDP_PAYLOAD: null,
  }),
  ...without("absent", BYTES, {
    FELIX_BROKER_PUBLISH_CONN_TOTAL_INFLIGHT_BYTES: "pub_conn_total_inflight_bytes",
  }),
  ...without("absent", COUNT, {
    FELIX_BROKER_PUB_FLUSH_CONCURRENCY: null,
    FELIX_MAX_SUBSCRIPTIONS_PER_CONN_TOTAL: "max_subscriptions_per_conn_total",
    FELIX_NODE_HEARTBEAT_INTERVAL_MS: "node.heartbeat_interval_ms",
  }),
  ...without("absent", BOOLEAN, {
    FELIX_DURABLE_PREALLOCATE: null,
    FELIX_KAFKA_TLS: null,
  }),
  ...without("absent", COUNT_OR_ZERO, {
    FELIX_SHUTDOWN_HANDOFF_TIMEOUT_MS: "shutdown_handoff_timeout_ms",
  }),
  ...without("absent", TEXT, {
    FELIX_REGION_BRIDGES: null,
    FELIX_SERVICE_INSTANCE_ID: null,
    FELIX_KAFKA_ANONYMOUS_TENANT: null,
  }),
  ...without("absent", integer(1, 100), {
    FELIX_DURABLE_ROLLOVER_THRESHOLD_PERCENT: null,
    FELIX_DURABLE_MAX_OVERSHOOT_PERCENT: null,
  }),
  ...without("absent", PATH, {
    FELIX_DURABLE_OFFLOAD_DIR: null,
  }),
  ...without("absent", choice("majority", "lease"), {
    FELIX_QUORUM_READS: null,
  }),
];

function without(
  effect: "accepted" | "absent",
  kind: Kind<unknown>,
  keys: Readonly<Record<string, string | null>>,
): Setting[] {
  return Object.entries(keys).map(([name, key]) =>
    setting(name, kind, null, { ...ALIASES[name], key, effect, summary: "" })
  );
}
