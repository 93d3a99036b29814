// Loading settings from the command line, environment and file: precedence and parsing.

import { ConfigError, namesOf } from "@felix/service";
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { load, refusal } from "./testing/config_fixture.ts";
import { loadConfig } from "./load.ts";
import { SETTINGS } from "./table.ts";

Deno.test("the defaults match the specification", () => {
  const { settings, warnings, unknown, notApplied, absent } = load();
  assertEquals(settings.quicBind, { hostname: "0.0.0.0", port: 5000 });
  assertEquals(settings.metricsBind, { hostname: "0.0.0.0", port: 8080 });
  assertEquals(settings.pubQueueDepth, 512);
  assertEquals(settings.pubWorkersPerConn, 4);
  assertEquals(settings.ackOnCommit, true);
  assertEquals(settings.maxFrameBytes, 16_777_216);
  assertEquals(settings.pubConnRecvWindow, 16_777_216);
  assertEquals(settings.pubStreamRecvWindow, 16_777_216);
  assertEquals(settings.eventBatchMaxDelayUs, 250);
  assertEquals(settings.subQueuePolicy, "drop_new");
  assertEquals(settings.jwksStaleMaxSeconds, 86_400);
  assertEquals(settings.tlsCert, null);
  assertEquals(settings.logFormat, null);
  assertEquals(settings.shutdownDrainTimeoutMs, 25_000);
  assertEquals([warnings, unknown, notApplied, absent], [[], [], [], []]);
});

Deno.test("every default parses, and names and keys are unique", () => {
  const names = SETTINGS.all.flatMap(namesOf);
  assertEquals(SETTINGS.byName.size, names.length);
  assertEquals(SETTINGS.byKey.size, SETTINGS.all.filter(({ key }) => key !== null).length);
  const { resolved } = load({ bare: true, env: { FELIX_JWKS_URL: "https://keys/{tenant}" } });
  for (const setting of SETTINGS.all) {
    const unset = setting.default === null || setting.name === "FELIX_JWKS_URL";
    if (!unset) assertEquals(resolved.get(setting.name).value !== null, true, setting.name);
  }
});

Deno.test("precedence is flag, environment, file, default", () => {
  const yaml = "pub_queue_depth: 7\npub_workers_per_conn: 2\npublish_window: 9\n";
  const env = { FELIX_BROKER_PUB_QUEUE_DEPTH: "8", FELIX_BROKER_PUB_WORKERS_PER_CONN: "3" };
  const args = ["--set", "pub_queue_depth=9"];
  const { settings, resolved } = load({ yaml, env, args });
  assertEquals(settings.pubQueueDepth, 9);
  assertEquals(settings.pubWorkersPerConn, 3);
  assertEquals(settings.publishWindow, 9);
  const source = (name: string) => resolved.get(name).source;
  assertEquals(source("FELIX_BROKER_PUB_QUEUE_DEPTH"), "flag");
  assertEquals(source("FELIX_BROKER_PUB_WORKERS_PER_CONN"), "env");
  assertEquals(source("FELIX_BROKER_PUBLISH_WINDOW"), "file");
  assertEquals(source("FELIX_MAX_FRAME_BYTES"), "default");
});

Deno.test("the example file of the specification is valid as it is", () => {
  const { settings, notApplied } = load({
    yaml: `pub_workers_per_conn: 4
pub_queue_depth: 512
pub_inflight_bytes: 67108864
event_batch_max_events: 64
event_batch_max_bytes: 65536
event_batch_max_delay_us: 250
subscriber_queue_capacity: 512
core_shards: 0
`,
  });
  assertEquals(settings.pubQueueDepth, 512);
  assertEquals(notApplied, ["FELIX_CORE_SHARDS"]);
});

Deno.test("booleans, sizes with units and numbers with underscores are parsed", () => {
  const { settings } = load({
    yaml: `max_frame_bytes: 32 MiB
pub_conn_inflight_bytes: 1_048_576
ack_on_commit: No
pub_queue_depth: 0
publish_window: 0
tls: { require_alpn: true }
limits:
  max_connections_per_ip: 0
log:
`,
    env: { FELIX_PUB_INGRESS_WAIT: "NO", FELIX_AUTH_TIMEOUT_MS: "", FELIX_KEEPALIVE_MS: "1_000" },
  });
  assertEquals(settings.maxFrameBytes, 32 * 1024 * 1024);
  assertEquals(settings.publishConnInflightBytes, 1_048_576);
  assertEquals(settings.ackOnCommit, false);
  assertEquals(settings.pubQueueDepth, 512, "a zero size in the file leaves the value");
  assertEquals(settings.publishWindow, 0, "zero means something here");
  assertEquals(settings.tlsRequireAlpn, true);
  assertEquals(settings.maxConnectionsPerIp, 0);
  assertEquals(settings.pubIngressWait, false);
  assertEquals(settings.authTimeoutMs, 10_000, "empty is unset");
  assertEquals(settings.keepaliveMs, 1000);
  assertEquals(settings.pubConnRecvWindow, 32 * 1024 * 1024, "derived");
});

Deno.test("a setting can be given by an alias, and the first listed alias wins", () => {
  const alias = load({ env: { FELIX_SUB_QUEUE_CAPACITY: "5", FELIX_CP_URL: "http://cp" } });
  assertEquals(alias.settings.subscriberQueueCapacity, 5);
  assertEquals(alias.settings.controlplaneUrl, "http://cp");
  const both = { FELIX_SUB_QUEUE_BOUND: "3", FELIX_SUB_LANE_QUEUE_DEPTH: "4" };
  const first = load({ env: both }).resolved.get("FELIX_SUB_LANE_QUEUE_DEPTH");
  assertEquals([first.value, first.from], [3, "FELIX_SUB_QUEUE_BOUND"]);
  const args = ["--set=FELIX_KEEPALIVE_MS=1000"];
  assertEquals(load({ args }).settings.keepaliveMs, 1000);
});

Deno.test("the pre-auth frame limit is capped at the general frame limit", () => {
  const env = {
    FELIX_MAX_FRAME_BYTES: "65536",
    FELIX_PREAUTH_MAX_FRAME_BYTES: "1000000",
    FELIX_DEV_FILE: "/dev.json",
  };
  const { settings } = load({ env });
  assertEquals(settings.preauthMaxFrameBytes, 65_536);
  assertEquals(settings.metricsBind, { hostname: "127.0.0.1", port: 8080 });
  const configured = load({ env: { ...env, FELIX_BROKER_METRICS_BIND: "0.0.0.0:9" } });
  assertEquals(configured.settings.metricsBind, { hostname: "0.0.0.0", port: 9 });
});

Deno.test("RUST_LOG is mapped to a log level, and applies only if FELIX_LOG is unset", () => {
  const rust = "warn,felix_broker_service=debug,quinn=trace,felix_wire::frame=info";
  assertEquals(load({ env: { RUST_LOG: rust } }).settings.log, "warn,broker=debug,wire=info");
  assertEquals(load({ env: { RUST_LOG: rust, FELIX_LOG: "error" } }).settings.log, "error");
  assertEquals(load({ env: { RUST_LOG: "quinn=trace" } }).settings.log, "info");
});

Deno.test("unknown variables cause a warning with suggestions", () => {
  const { unknown } = load({
    env: {
      FELIX_QUEUE_DEPTH: "1",
      FELIX_QUIC_BIMD: "1",
      FELIX_ZZZ: "1",
      FELIX_RAFT_PEERS: "1=a:1",
      FELIX_EMPTY: "",
      OTHER: "1",
    },
  });
  assertEquals(unknown.map((entry) => entry.name), [
    "FELIX_QUEUE_DEPTH",
    "FELIX_QUIC_BIMD",
    "FELIX_ZZZ",
  ]);
  assertEquals(unknown[0]!.didYouMean, [
    "FELIX_PUBLISH_QUEUE_DEPTH",
    "FELIX_SUB_LANE_QUEUE_DEPTH",
    "FELIX_BROKER_PUB_QUEUE_DEPTH",
  ]);
  assertEquals(unknown[1]!.didYouMean, ["FELIX_QUIC_BIND"]);
  assertEquals(unknown[2]!.didYouMean, []);
});

Deno.test("settings that are set but have no effect are reported", () => {
  const { notApplied, absent, warnings } = load({
    env: { FELIX_CORE_SHARDS: "2", FELIX_KAFKA_TLS: "true", FELIX_CLOCK_FAULT_FILE: "/x" },
    yaml: "cache_conn_recv_window: 1048576\n",
  });
  assertEquals(notApplied, ["FELIX_CORE_SHARDS", "FELIX_CACHE_CONN_RECV_WINDOW"]);
  assertEquals(absent, ["FELIX_KAFKA_TLS"]);
  assertEquals(warnings.length, 2);
  assertStringIncludes(warnings[0]!, "cache_conn_recv_window is obsolete");
  assertStringIncludes(warnings[1]!, "FELIX_CLOCK_FAULT_FILE is set");
});

Deno.test("a long keep-alive interval and a missing catalog each cause a warning", () => {
  const { warnings } = load({
    bare: true,
    env: { FELIX_JWKS_FILE: "/k", FELIX_KEEPALIVE_MS: "3000" },
  });
  assertEquals(warnings.length, 2);
  assertStringIncludes(warnings[0]!, "not under half");
  assertStringIncludes(warnings[1]!, "FELIX_CATALOG_FILE is not set");
});

Deno.test("related limits may be equal, such as a per-connection limit and its total", () => {
  load({
    env: {
      FELIX_EVENT_BATCH_MAX_BYTES: "16777216",
      FELIX_BROKER_PUBLISH_INFLIGHT_BYTES: "16777216",
      FELIX_BROKER_PUBLISH_CONN_TOTAL_INFLIGHT_BYTES: "16777216",
      FELIX_MAX_SUBSCRIPTIONS_PER_CONN_TOTAL: "4096",
      FELIX_INTERNAL_MAX_INBOUND_PER_SOURCE: "512",
      FELIX_TLS_CLIENT_CERT_BIND_SUBJECT: "false",
    },
  });
  // Two listeners on port 0 do not conflict.
  load({ env: { FELIX_QUIC_BIND: "127.0.0.1:0", FELIX_INTERNAL_BIND: "127.0.0.1:0" } });
});

Deno.test("the retention interval is capped at the maximum timer delay", () => {
  const { settings } = load({ env: { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "2147483647" } });
  assertEquals(settings.retentionIntervalSeconds, 2_000_000);
});

Deno.test("an error message never contains a secret's value", () => {
  const error = refusal({ env: { FELIX_NODE_REFRESH_TOKEN: "very-secret" } });
  assertEquals(error.message.includes("very-secret"), false);
});

Deno.test("help and version need no settings", () => {
  const input = { env: {}, readFile: () => null };
  assertEquals(loadConfig({ ...input, args: ["--help"] }).mode, "help");
  assertEquals(loadConfig({ ...input, args: ["--version"] }).mode, "version");
  assertThrows(() => loadConfig({ ...input, args: [] }), ConfigError);
});

Deno.test("receive-window settings are reported as ignored unless a listener uses them", () => {
  const env = {
    FELIX_BROKER_PUB_CONN_RECV_WINDOW: "33554432",
    FELIX_BROKER_PUB_STREAM_RECV_WINDOW: "33554432",
  };
  const quicOnly = { ...env, FELIX_TCP_LISTENER: "off" };
  assertEquals(load({ env }).notApplied, []);
  for (const name of Object.keys(env)) {
    assertStringIncludes(load({ env }).warnings.join(), `${name} applies to TCP clients only`);
  }
  assertEquals(load({ env: quicOnly }).notApplied, Object.keys(env));
  assertEquals(load({ env: { ...quicOnly, FELIX_QUIC_ENGINE: "quiche" } }).notApplied, []);
});
