// Traffic settings: publishing, limits, streams, caches and delivery (spec/operations.md §3.3 to
// §3.5). Each entry defines the property of the same name in `BrokerSettings`.

import {
  BOOLEAN,
  BYTES,
  bytes,
  choice,
  COUNT,
  COUNT_OR_ZERO,
  integer,
  MILLISECONDS,
  MILLISECONDS_OR_ZERO,
  setting,
} from "@felix/service";
import { defaultBudget, machineMemoryBytes } from "../memory/budgets.ts";

/** The publish path (spec/operations.md §3.3). */
export const PUBLISH_SETTINGS = {
  pubWorkersPerConn: setting("FELIX_BROKER_PUB_WORKERS_PER_CONN", integer(1, 1024), "4", {
    key: "pub_workers_per_conn",
    summary: "Multiplier of the publish queue's capacity (see `pub_queue_depth`). Despite the " +
      "name it starts no workers and is not per connection.",
  }),
  pubQueueDepth: setting("FELIX_BROKER_PUB_QUEUE_DEPTH", COUNT, "512", {
    key: "pub_queue_depth",
    summary: "Publish queue slots guaranteed per tenant; the total capacity is this times " +
      "`pub_workers_per_conn`.",
  }),
  publishInflightBytes: setting("FELIX_BROKER_PUBLISH_INFLIGHT_BYTES", BYTES, "67108864", {
    key: "pub_inflight_bytes",
    summary: "Process-wide budget of queued or processing publish bytes.",
  }),
  publishConnInflightBytes: setting("FELIX_BROKER_PUBLISH_CONN_INFLIGHT_BYTES", BYTES, "16777216", {
    key: "pub_conn_inflight_bytes",
    summary: "Maximum in-flight publish bytes per identity and connection.",
  }),
  publishWindow: setting("FELIX_BROKER_PUBLISH_WINDOW", integer(0, 65535), "256", {
    key: "publish_window",
    summary: "Maximum publishes awaiting an ack per transport stream; 0: no pipelining.",
  }),
  pubIngressWait: setting("FELIX_PUB_INGRESS_WAIT", BOOLEAN, "true", {
    key: "pub_ingress_wait",
    summary: "Publishes without an ack wait for queue capacity instead of being dropped.",
  }),
  publishQueueWaitMs: setting("FELIX_PUBLISH_QUEUE_WAIT_MS", MILLISECONDS, "2000", {
    key: "publish_queue_wait_timeout_ms",
    summary: "Milliseconds a publish that is acked on commit waits for queue capacity before it " +
      "is rejected.",
  }),
  ackOnCommit: setting("FELIX_ACK_ON_COMMIT", BOOLEAN, "true", {
    key: "ack_on_commit",
    summary: "Ack after the write; `false`: on enqueue.",
  }),
  ackWaitTimeoutMs: setting("FELIX_ACK_WAIT_TIMEOUT_MS", MILLISECONDS, "2000", {
    key: "ack_wait_timeout_ms",
    summary: "Maximum wait of a publish for a shard that is blocked, in milliseconds.",
  }),
  maxFrameBytes: setting("FELIX_MAX_FRAME_BYTES", bytes(1024, 2 ** 32 - 1, true), "16777216", {
    key: "max_frame_bytes",
    summary: "Largest frame payload accepted or sent; 0: the default.",
  }),
  pubConnRecvWindow: setting(
    "FELIX_BROKER_PUB_CONN_RECV_WINDOW",
    BYTES,
    "the larger of `pub_conn_inflight_bytes` and `max_frame_bytes`",
    {
      key: "pub_conn_recv_window",
      derive: (settings) =>
        Math.max(
          settings.number("FELIX_BROKER_PUBLISH_CONN_INFLIGHT_BYTES"),
          settings.number("FELIX_MAX_FRAME_BYTES"),
        ),
      summary: "Receive window of one connection, over TCP, WebSocket and the quiche engine. The " +
        "native QUIC engine ignores it: its windows are fixed.",
    },
  ),
  pubStreamRecvWindow: setting(
    "FELIX_BROKER_PUB_STREAM_RECV_WINDOW",
    BYTES,
    "the smaller of `pub_conn_recv_window` and `pub_conn_inflight_bytes`, " +
      "at least `max_frame_bytes`",
    {
      key: "pub_stream_recv_window",
      derive: (settings) =>
        Math.max(
          settings.number("FELIX_MAX_FRAME_BYTES"),
          Math.min(
            settings.number("FELIX_BROKER_PUB_CONN_RECV_WINDOW"),
            settings.number("FELIX_BROKER_PUBLISH_CONN_INFLIGHT_BYTES"),
          ),
        ),
      summary: "Receive window of one transport stream. Over TCP and WebSocket it starts with " +
        "at most an eighth of the connection's window, and grows to at most seven eighths; " +
        "quiche uses it as given; the native QUIC engine ignores it.",
    },
  ),
};

/** Limits before authentication and per connection (spec/operations.md §3.4). */
export const LIMIT_SETTINGS = {
  maxKeyBytes: setting("FELIX_MAX_KEY_BYTES", bytes(256, 2 ** 32 - 1), "65535", {
    key: "max_key_bytes",
    summary:
      "Longest cache, counter or state key that can be written; stored keys stay readable. " +
      "Keys above 65535 bytes are never forwarded between brokers.",
  }),
  preauthMaxFrameBytes: setting(
    "FELIX_PREAUTH_MAX_FRAME_BYTES",
    bytes(1024, 2 ** 32 - 1),
    "65536",
    {
      key: "preauth_max_frame_bytes",
      atMost: "FELIX_MAX_FRAME_BYTES",
      summary: "Largest frame payload before authentication; never above `max_frame_bytes`.",
    },
  ),
  preauthMaxStreamsPerConn: setting("FELIX_PREAUTH_MAX_STREAMS_PER_CONN", integer(1, 1024), "16", {
    key: "preauth_max_streams_per_conn",
    summary: "Maximum unauthenticated streams read concurrently per connection.",
  }),
  authTimeoutMs: setting("FELIX_AUTH_TIMEOUT_MS", MILLISECONDS_OR_ZERO, "10000", {
    key: "auth_timeout_ms",
    summary: "Milliseconds until a connection without an authenticated stream is closed; 0: never.",
  }),
  maxClientConnections: setting("FELIX_MAX_CLIENT_CONNECTIONS", COUNT, "8192", {
    key: "max_client_connections",
    summary: "Maximum client connections; further ones are refused before the handshake.",
  }),
  maxConnectionsPerIp: setting("FELIX_MAX_CONNECTIONS_PER_IP", COUNT_OR_ZERO, "512", {
    key: "limits.max_connections_per_ip",
    summary: "Maximum client connections per source address; 0: unlimited.",
  }),
  maxSubscriptionsPerConn: setting("FELIX_MAX_SUBSCRIPTIONS_PER_CONN", COUNT, "4096", {
    key: "max_subscriptions_per_conn",
    summary: "Maximum subscriptions per identity and connection.",
  }),
  tenantMetricsMax: setting("FELIX_TENANT_METRICS_MAX", integer(0, 10000), "100", {
    summary: "Maximum tenants with their own metric label; later ones share `_overflow`.",
  }),
};

/** Streams, caches and delivery (spec/operations.md §3.5, plus additions). */
export const DELIVERY_SETTINGS = {
  eventBatchMaxEvents: setting("FELIX_EVENT_BATCH_MAX_EVENTS", COUNT, "64", {
    key: "event_batch_max_events",
    summary: "Maximum events in one delivery frame.",
  }),
  eventBatchMaxBytes: setting("FELIX_EVENT_BATCH_MAX_BYTES", BYTES, "65536", {
    key: "event_batch_max_bytes",
    summary: "Maximum payload bytes in one delivery frame.",
  }),
  eventBatchMaxDelayUs: setting("FELIX_EVENT_BATCH_MAX_DELAY_US", integer(0, 10000000), "250", {
    key: "event_batch_max_delay_us",
    summary:
      "Microseconds a delivery batch may wait to fill; below 1000 it waits for one turn of " +
      "the event loop, 0: not at all.",
  }),
  subscriberQueueCapacity: setting("FELIX_SUBSCRIBER_QUEUE_CAPACITY", COUNT, "512", {
    key: "subscriber_queue_capacity",
    aliases: ["FELIX_SUB_QUEUE_CAPACITY"],
    summary: "Capacity of each subscriber's queue, in published batches.",
  }),
  subscriberQueueCapacityMax: setting("FELIX_SUBSCRIBER_QUEUE_CAPACITY_MAX", COUNT, "4096", {
    key: "subscriber_queue_capacity_max",
    summary: "Maximum batches a client may ask for with `queue_capacity`.",
  }),
  subscriberQueueBytes: setting("FELIX_SUBSCRIBER_QUEUE_BYTES", BYTES, "16777216", {
    key: "subscriber_queue_bytes",
    summary:
      "Capacity of each subscriber's queue, in payload bytes. Under `block`, backpressure on " +
      "publishes that can wait starts at 512 KiB.",
  }),
  subQueuePolicy: setting(
    "FELIX_SUB_QUEUE_POLICY",
    choice("drop_new", "drop_old", "block"),
    "drop_new",
    {
      key: "subscriber_queue_policy",
      summary: "Overflow policy of a subscriber's queue: `drop_new` drops the incoming batch, " +
        "`block` makes publishers wait. `drop_old` behaves like `drop_new`.",
    },
  ),
  subFlushMaxItems: setting("FELIX_SUB_FLUSH_MAX_ITEMS", COUNT, "16", {
    key: "subscriber_flush_max_items",
    summary: "Maximum frames coalesced into one write.",
  }),
  subMaxBytesPerWrite: setting("FELIX_SUB_MAX_BYTES_PER_WRITE", BYTES, "65536", {
    key: "subscriber_max_bytes_per_write",
    summary: "Maximum bytes in one write call.",
  }),
  streamRingRecords: setting("FELIX_STREAM_RING_RECORDS", COUNT, "1024", {
    key: "stream_ring_records",
    summary: "Maximum recent records that a stream shard keeps in memory.",
  }),
  streamRingBytes: setting("FELIX_STREAM_RING_BYTES", BYTES, "8388608", {
    key: "stream_ring_bytes",
    summary: "Maximum bytes of records that a stream shard keeps in memory.",
  }),
  memoryBytes: setting("FELIX_MEMORY_BYTES", BYTES, "the container's limit, else the machine's", {
    derive: () => Math.min(machineMemoryBytes(), Number.MAX_SAFE_INTEGER),
    summary: "The broker's memory, which its workers divide. The heap limit and the default " +
      "budgets derive from it, and the budgets that are not set share it.",
  }),
  streamMemoryBytes: setting(
    "FELIX_STREAM_MEMORY_BYTES",
    BYTES,
    "an eighth of the heap limit, at most 128 MiB",
    {
      key: "stream_memory_bytes",
      derive: (settings) => defaultBudget("streams", settings),
      summary: "Memory for the recent records of all durable streams; older ones come from disk.",
    },
  ),
  cacheMemoryBytes: setting(
    "FELIX_CACHE_MEMORY_BYTES",
    BYTES,
    "a quarter of the heap limit, at most 256 MiB",
    {
      derive: (settings) => defaultBudget("caches", settings),
      key: "cache_memory_bytes",
      summary: "Memory for all caches together. Above it, in-memory caches evict the least " +
        "recently used entries; durable caches only drop values from memory and read them from " +
        "the log.",
    },
  ),
  keyMemoryBytes: setting("FELIX_KEY_MEMORY_BYTES", BYTES, "what jobs and caches leave", {
    derive: (settings) => defaultBudget("keys", settings),
    key: "key_memory_bytes",
    summary: "Memory for the keys of durable caches and counters, in each worker. Near it, the " +
      "largest shards refuse new keys.",
  }),
};
