// A broker's metric families (spec/operations.md §9.1 to §9.3, §9.6), named as in upstream Felix
// where it has an equivalent. Values are read only at scrape time.

import {
  COUNT_BOUNDS,
  counter,
  gauge,
  Histogram,
  histogram,
  info,
  labelled,
  processGauge,
  samples,
} from "@felix/service";
import type { Family, Sample } from "@felix/service";
import type { LogStore } from "@felix/storage";
import type { CompactStream } from "../catalog/compact_streams.ts";
import { MAX_APPEND_JOBS } from "../core/mod.ts";
import type { Cache, Stream } from "../core/mod.ts";
import { clusterFamilies } from "./cluster_families.ts";
import type { ClusterMetrics } from "./cluster_families.ts";
import type { DurableGroups } from "../catalog/durable_groups.ts";
import type { SendMemory } from "../memory/send_memory.ts";
import type { BrokerMetrics } from "./counters.ts";
import { groupFamilies } from "./group_families.ts";
import { heapLimitBytes } from "../memory/budgets.ts";
import { jobFamilies } from "./job_families.ts";
import { compactFamily, kafkaFamilies } from "./kafka_families.ts";
import { usageFamilies } from "./cache_families.ts";
import { queueFamilies } from "./queue_families.ts";
import { quotaFamilies } from "./quota_families.ts";
import { storageFamilies } from "./storage_families.ts";

/** Sources of metrics other than the broker's counters. */
export interface ProcessReadings {
  readonly version: string;
  readonly commit: string;
  /** Start of the process, in seconds since the epoch. */
  readonly startedSeconds: number;
  /** Memory now, in bytes. */
  memory(): { readonly rss: number; readonly heapUsed: number; readonly external: number };
  /** The memory of recent records, in durable and in in-memory streams. */
  readonly recentBytes?: { readonly durable: number; readonly memory: number };
  readonly sending?: SendMemory;
  /** Durable storage; `null`: there is none. */
  readonly store?: LogStore | null;
  /** Certificate expiry metrics; `null` if another worker reports them. */
  readonly certificates?: { readonly family: Family } | null;
  /** Cluster metrics; `null` for a standalone broker. */
  readonly cluster?: ClusterMetrics | null;
  /** Records that consumer groups have in flight. */
  readonly groupsInFlight?: () => number;
  readonly groups?: DurableGroups | null;
  readonly compactStreams?: () => readonly CompactStream[];
  /** Lists the streams; absent without a Kafka listener. */
  readonly kafkaTopics?: (() => readonly Stream[]) | undefined;
  /** Memory use, evictions and expirations of all caches. */
  readonly caches?: { readonly bytes: number; readonly evicted: number; readonly expired: number };
  /** Lists the caches. */
  readonly listCaches?: () => readonly Cache[];
  /** The memory for the values of durable caches. */
  readonly values?: { readonly bytes: number };
  /** The memory for the keys of durable caches and counters. */
  readonly keys?: { readonly usedBytes: number; readonly budgetBytes: number };
}

export function brokerFamilies(metrics: BrokerMetrics, process: ProcessReadings): Family[] {
  return [
    ...publishFamilies(metrics),
    ...subscribeFamilies(metrics),
    ...tenantFamilies(metrics),
    ...quotaFamilies(metrics.tenants),
    ...connectionFamilies(metrics),
    ...cacheFamilies(metrics, process),
    ...groupFamilies(metrics.groups, process.groupsInFlight),
    ...jobFamilies(process.groups ?? null),
    ...queueFamilies(process.groups ?? null),
    compactFamily(process.compactStreams ?? (() => [])),
    ...(process.kafkaTopics ? kafkaFamilies(metrics.kafka, process.kafkaTopics) : []),
    ...authFamilies(metrics),
    ...processFamilies(metrics, process),
    ...(process.certificates == null ? [] : [process.certificates.family]),
    ...(process.store == null ? [] : storageFamilies(process.store)),
    ...(process.cluster == null ? [] : clusterFamilies(process.cluster)),
  ];
}

function publishFamilies({ publish, pipeline }: BrokerMetrics): Family[] {
  return [
    labelled(
      "felix_publish_requests_total",
      "Publish requests by result; a batch is one",
      "result",
      () => Object.entries(publish.requests),
    ),
    counter("felix_publish_bytes_total", "Payload bytes accepted", () => publish.bytes),
    histogram("felix_publish_latency_ms", "Time from request to response, in milliseconds", [
      [{ mode: "enqueue" }, publish.latencyEnqueue],
      [{ mode: "commit" }, publish.latencyCommit],
    ]),
    ...ingressFamilies(publish, pipeline),
    samples(
      "felix_tenant_publish_queue_full_total",
      "Publishes that found the publish queue full, by tenant",
      () => queueFullSamples(pipeline.tenantQueueFull),
    ),
    labelled(
      "felix_broker_acked_publishes_dropped_total",
      "Publishes acked on enqueue and then not written",
      "reason",
      () => Object.entries(publish.ackedDropped),
    ),
    labelled(
      "felix_broker_json_publishes_total",
      "Publishes received as JSON",
      "frame",
      () => Object.entries(publish.jsonFrames),
    ),
    counter(
      "felix_broker_publish_worker_restarts_total",
      "Appends that threw an exception; publishing continued",
      () => pipeline.workerRestarts,
    ),
    appendFamily(pipeline.claimJobs),
  ];
}

/** Metrics of the publish queue and its backpressure. */
function ingressFamilies(
  publish: BrokerMetrics["publish"],
  pipeline: BrokerMetrics["pipeline"],
): Family[] {
  const ingress = "felix_broker_ingress";
  return [
    gauge(`${ingress}_queue_depth`, "Publishes waiting in the queue", () => publish.queueDepth()),
    counter(
      `${ingress}_dropped_total`,
      "Publishes without an ack that were dropped",
      () => pipeline.ingressDropped,
    ),
    counter(
      `${ingress}_rejected_total`,
      "Publishes rejected for lack of capacity",
      () => pipeline.ingressRejected,
    ),
    counter(
      `${ingress}_waited_total`,
      "Publishes that waited for capacity",
      () => pipeline.ingressWaited,
    ),
    counter(
      `${ingress}_queue_full_total`,
      "Times the publish queue was full",
      () => pipeline.queueFull,
    ),
    counter(
      `${ingress}_bytes_full_total`,
      "Times the process's in-flight byte limit was reached",
      () => pipeline.bytesFull,
    ),
    counter(
      `${ingress}_conn_bytes_full_total`,
      "Times a connection's in-flight byte limit was reached",
      () => pipeline.connBytesFull,
    ),
    counter(
      `${ingress}_backpressure_cancelled_total`,
      "Publishes still waiting when their connection closed",
      () => pipeline.backpressureCancelled,
    ),
  ];
}

/**
 * The histogram of publishes per append. `appends[n]` counts the appends of exactly n publishes,
 * and is regrouped into buckets on each scrape.
 */
function appendFamily(appends: Float64Array): Family {
  const name = "felix_broker_publish_claim_jobs";
  const bounds = COUNT_BOUNDS.filter((bound) => bound <= MAX_APPEND_JOBS);
  return {
    name,
    get: () => {
      const regrouped = new Histogram(bounds);
      appends.forEach((times, jobs) => {
        if (times === 0) return;
        const bucket = bounds.findIndex((bound) => jobs <= bound);
        regrouped.counts[bucket < 0 ? bounds.length : bucket]! += times;
        regrouped.sum += times * jobs;
      });
      return histogram(name, "Publishes written as one append", [[{}, regrouped]]).get();
    },
  };
}

function queueFullSamples(
  rows: ReadonlyMap<string, { readonly refused: number; readonly dropped: number }>,
): Sample[] {
  return [...rows].flatMap(([tenant, row]) => [
    { value: row.refused, labels: { tenant, action: "refused" } },
    { value: row.dropped, labels: { tenant, action: "dropped" } },
  ]);
}

function subscribeFamilies({ subscribe, delivery, encodes }: BrokerMetrics): Family[] {
  const queue = "felix_sub_queue";
  return [
    labelled(
      "felix_subscribe_requests_total",
      "Subscribe requests by result",
      "result",
      () => Object.entries(subscribe.requests),
    ),
    counter(
      "felix_subscribe_dropped_total",
      "Events dropped for slow subscribers",
      () => delivery.dropped,
    ),
    counter(
      "felix_subscribe_bytes_total",
      "Payload bytes handed to writers",
      () => subscribe.bytes,
    ),
    counter(
      `${queue}_dropped_total`,
      "Events dropped at subscriber queues",
      () => delivery.dropped,
    ),
    counter(
      `${queue}_drop_old_emulated_total`,
      "Events dropped under drop_old, which behaves like drop_new",
      () => delivery.dropOldEmulated,
    ),
    counter(
      `${queue}_enqueued_total`,
      "Batches added to subscriber queues",
      () => delivery.enqueued,
    ),
    counter(
      `${queue}_dequeued_total`,
      "Batches removed from subscriber queues",
      () => delivery.dequeued,
    ),
    gauge(`${queue}_len`, "Batches queued over all subscribers", () => delivery.queueLength),
    gauge("felix_sub_connection_subscribers", "Open subscriptions", () => subscribe.active),
    counter(
      "felix_subscriber_disconnect_total",
      "Subscriptions ended by a failed write",
      () => subscribe.disconnects,
    ),
    counter("felix_broker_event_encodes_total", "Delivery frames encoded", () => encodes.encodes),
    counter(
      "felix_sub_shared_batch_handles_total",
      "Deliveries that shared an already encoded frame",
      () => encodes.shares,
    ),
    counter(
      "felix_broker_subscribe_conn_limit_rejected_total",
      "Subscriptions refused: too many on their connection",
      () => subscribe.connectionLimitRejected,
    ),
  ];
}

function tenantFamilies({ tenants }: BrokerMetrics): Family[] {
  const of = (
    name: string,
    help: string,
    member: "publishedMessages" | "publishedBytes" | "deliveredMessages" | "deliveredBytes",
  ): Family =>
    labelled(
      `felix_tenant_${name}_total`,
      help,
      "tenant",
      () => [...tenants.entries()].map(([tenant, row]) => [tenant, row[member]] as const),
    );
  return [
    of("published_messages", "Records published", "publishedMessages"),
    of("published_bytes", "Payload bytes published", "publishedBytes"),
    of("delivered_messages", "Records delivered", "deliveredMessages"),
    of("delivered_bytes", "Payload bytes delivered", "deliveredBytes"),
    counter(
      "felix_tenant_metrics_overflow_total",
      "Lookups of tenants without a label of their own",
      () => tenants.overflowed,
    ),
  ];
}

function connectionFamilies({ connections, http, wire, auth }: BrokerMetrics): Family[] {
  return [
    gauge("felix_http_connections", "Connections of the HTTP API", () => http?.connections ?? 0),
    labelled(
      "felix_http_responses_total",
      "Responses of the HTTP API",
      "status",
      () => [...http?.responses ?? []].map(([status, count]) => [String(status), count]),
    ),
    gauge("felix_quic_connections", "Client connections open", () => connections.open),
    counter(
      "felix_quic_connections_accepted_total",
      "Handshakes completed",
      () => connections.accepted,
    ),
    counter(
      "felix_quic_handshake_failures_total",
      "Handshakes that failed",
      () => connections.handshakeFailures,
    ),
    labelled(
      "felix_quic_connections_refused_total",
      "Connections refused",
      "reason",
      () => [["limit", connections.refusedLimit], ["per_ip_limit", connections.refusedPerIp]],
    ),
    counter(
      "felix_quic_auth_timeouts_total",
      "Connections closed because no stream authenticated in time",
      () => auth.timeouts,
    ),
    labelled(
      "felix_quic_preauth_closed_total",
      "Connections closed for exceeding a limit before authentication",
      "reason",
      () => [
        ["streams", auth.excesses["too many streams before authentication"]],
        ["refused_tokens", auth.excesses["too many refused tokens"]],
      ],
    ),
    counter("felix_stream_reads_total", "Reads of client streams", () => wire.reads),
    labelled("felix_wire_bad_frames_total", "Frames that could not be served", "reason", () => [
      ["bad_header", wire.badHeaders],
      ["unknown_flags", wire.unknownFlags],
      ["malformed", wire.malformedFrames],
    ]),
  ];
}

function cacheFamilies({ cache }: BrokerMetrics, readings: ProcessReadings): Family[] {
  const { caches, values, keys } = readings;
  const requests = "felix_cache_requests_total";
  const size = caches === undefined ? [] : [
    gauge(
      "felix_cache_bytes",
      "Memory of all caches in bytes",
      () => caches.bytes + (values?.bytes ?? 0),
    ),
    counter("felix_cache_evicted_total", "Entries evicted to free memory", () => caches.evicted),
    counter("felix_cache_expired_total", "Entries that expired", () => caches.expired),
  ];
  const keyMemory = keys === undefined ? [] : [
    gauge("felix_key_memory_bytes", "Memory of durable keys and counters", () => keys.usedBytes),
    gauge("felix_key_memory_limit_bytes", "Budget of the key memory", () => keys.budgetBytes),
  ];
  return [
    ...keyMemory,
    ...usageFamilies(readings.listCaches ?? (() => [])),
    samples(requests, "Cache requests; a failed one counts under its operation too", () => [
      { value: cache.puts, labels: { op: "put", result: "all" } },
      { value: cache.hits, labels: { op: "get", result: "hit" } },
      { value: cache.misses, labels: { op: "get", result: "miss" } },
      { value: cache.deletes, labels: { op: "delete", result: "all" } },
      { value: cache.counterAdds, labels: { op: "counter_add", result: "all" } },
      { value: cache.counterGets, labels: { op: "counter_get", result: "all" } },
      { value: cache.failed, labels: { op: "any", result: "error" } },
    ]),
    gauge("felix_cache_watches", "Cache watches that are open", () => cache.watches),
    counter(
      "felix_cache_watch_lagged_total",
      "Cache watches that ended because their reader was too slow",
      () => cache.watchLagged,
    ),
    ...size,
  ];
}

function authFamilies({ auth }: BrokerMetrics): Family[] {
  const signatures = "felix_auth_signatures_checked_total";
  return [
    labelled("felix_auth_total", "Streams that authenticated, by result", "result", () => [
      ["ok", auth.ok],
      ...Object.entries(auth.refusals),
    ]),
    counter(signatures, "Token signatures checked", () => auth.signaturesChecked),
    counter(
      "felix_auth_verdicts_remembered_total",
      "Token verifications served from the cache",
      () => auth.verdictsRemembered,
    ),
    counter(
      "felix_broker_unknown_permissions_total",
      "Unrecognized permissions in tokens",
      () => auth.unknownPermissions,
    ),
    labelled("felix_auth_key_set_loads_total", "Loads of token keys, by result", "result", () => [
      ["ok", auth.keySetLoads],
      ["error", auth.keySetFailures],
    ]),
    counter(
      "felix_auth_stale_keys_total",
      "Uses of cached keys past their lifetime",
      () => auth.staleKeySets,
    ),
    counter(
      "felix_auth_malformed_keys_total",
      "Keys skipped as malformed",
      () => auth.malformedKeys,
    ),
  ];
}

function processFamilies({ process }: BrokerMetrics, readings: ProcessReadings): Family[] {
  return [
    processGauge("felix_ready_state", "1 while ready", () => process.ready),
    processGauge(
      "felix_drain_duration_ms",
      "Duration of the last shutdown drain",
      () => process.drainDurationMs,
    ),
    labelled(
      "felix_drain_forced_total",
      "Work cancelled at the shutdown deadline",
      "subsystem",
      () => Object.entries(process.drainForced),
    ),
    histogram("felix_event_loop_lag_seconds", "Event loop lag, measured by a coarse timer", [
      [{}, process.eventLoopLag],
    ]),
    info("felix_build_info", "Build information", {
      version: readings.version,
      commit: readings.commit,
    }),
    processGauge(
      "process_start_time_seconds",
      "Start of the process, seconds since the epoch",
      () => readings.startedSeconds,
    ),
    processGauge("process_resident_memory_bytes", "Resident memory", () => readings.memory().rss),
    gauge("process_heap_bytes", "JavaScript heap in use", () => readings.memory().heapUsed),
    gauge("process_heap_limit_bytes", "Size at which the heap is exhausted", heapLimitBytes),
    gauge(
      "felix_send_memory_bytes",
      "Answers, replays and events that wait to be sent",
      () => readings.sending?.usedBytes ?? 0,
    ),
    gauge(
      "felix_send_memory_limit_bytes",
      "Send memory from which large reads wait",
      () => readings.sending?.budgetBytes ?? 0,
    ),
    labelled(
      "felix_send_memory_measures_total",
      "Measures taken for lack of send memory",
      "measure",
      () => Object.entries(readings.sending?.measures ?? {}),
    ),
    labelled(
      "felix_stream_memory_bytes",
      "Memory of the recent records of streams",
      "storage",
      () => Object.entries(readings.recentBytes ?? {}),
      "gauge",
    ),
    gauge(
      "process_external_memory_bytes",
      "Memory of buffers outside the heap",
      () => readings.memory().external,
    ),
  ];
}
