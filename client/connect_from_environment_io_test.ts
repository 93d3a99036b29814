// Options from the environment and from the flat YAML file (spec/client.md §17). An unreadable
// setting causes an error that names the setting.

import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { temporaryFolder } from "../tests/support/temporary_folder.ts";
import { configFromEnv } from "./connect_from_environment.ts";
import { InvalidArgumentError } from "./errors/classes.ts";
import { parseFlatYaml } from "./config/flat_yaml.ts";

/** The options from `env` and from a configuration file that holds `text`. */
async function configWithFile(text: string, env: Record<string, string> = {}) {
  await using folder = await temporaryFolder();
  const path = `${folder.path}/client.yml`;
  await Deno.writeTextFile(path, text);
  return configFromEnv({ FELIX_CLIENT_CONFIG: path, ...env });
}

Deno.test("an empty environment yields no options", () => {
  assertEquals(configFromEnv({}), {});
});

Deno.test("every variable maps to its option", () => {
  const options = configFromEnv({
    FELIX_BROKERS: "a:1,b:2",
    FELIX_AUTH_TENANT: "t1",
    FELIX_NAMESPACE: "prod",
    FELIX_AUTH_TOKEN: "secret",
    FELIX_CA_FILE: "ca.pem",
    FELIX_SERVER_NAME: "felix",
    FELIX_SUB_CONNS: "2",
    FELIX_CACHE_CONN_POOL: "3",
    FELIX_CACHE_STREAMS_PER_CONN: "5",
    FELIX_PUB_CONN_POOL: "6",
    FELIX_PUB_STREAMS_PER_CONN: "7",
    FELIX_PUBLISH_SHARDING: "rr",
    FELIX_PUB_SHARD_STREAMS: "0",
    FELIX_CLUSTER_CONN_POOL: "9",
    FELIX_CLUSTER_STREAMS_PER_CONN: "10",
    FELIX_PUBLISH_QUEUE_DEPTH: "11",
    FELIX_PUBLISH_INFLIGHT_BYTES: "12",
    FELIX_CLIENT_SUB_QUEUE_CAPACITY: "13",
    FELIX_CLIENT_SUB_QUEUE_POLICY: "drop_old",
    FELIX_EVENT_ROUTER_MAX_PENDING: "14",
    FELIX_MAX_FRAME_BYTES: "1048576",
    FELIX_KEEPALIVE_MS: "15",
    FELIX_MAX_IDLE_TIMEOUT_MS: "16",
    FELIX_EVENT_SEND_WINDOW: "1024",
    FELIX_BENCH_EMBED_TS: "true",
  });
  assertEquals(options, {
    addresses: "a:1,b:2",
    tenant: "t1",
    namespace: "prod",
    token: "secret",
    serverName: "felix",
    tls: { caFile: "ca.pem" },
    pools: {
      event: { connections: 2 },
      cache: { connections: 3, streamsPerConnection: 5 },
      publish: {
        connections: 6,
        streamsPerConnection: 7,
        shardStreams: 0,
      },
      shared: { maxConnections: 9, streamsPerConnection: 10 },
    },
    limits: { publishQueueDepth: 11, publishInflightBytes: 12, eventRouterMaxPending: 14 },
    subscribe: { buffer: { overflow: "dropOld", maxEvents: 13 } },
    windows: { sendBytes: 1024 },
    maxFrameBytes: 1048576,
    keepAliveMs: 15,
    idleTimeoutMs: 16,
  });
});

Deno.test("the environment overrides the file", async () => {
  const text = "publish_queue_depth: 5\ncache_conn_pool: 2 # two\n";
  const options = await configWithFile(text, { FELIX_PUBLISH_QUEUE_DEPTH: "9" });
  assertEquals(options.limits, { publishQueueDepth: 9 });
  assertEquals(options.pools, { cache: { connections: 2 } });
});

Deno.test("an unknown key in the configuration file is an error that names it", async () => {
  const text = "event_conn_pool: 1\nevent_con_pool: 1\n";
  await assertRejects(() => configWithFile(text), InvalidArgumentError, "event_con_pool");
});

Deno.test("an invalid setting is an error, and does not fall back to the default", () => {
  const wrong: Record<string, string>[] = [
    { FELIX_EVENT_CONN_POOL: "many" },
    { FELIX_EVENT_CONN_POOL: "0" },
    { FELIX_EVENT_CONN_POOL: "1.5" },
    { FELIX_EVENT_SEND_WINDOW: "256MiB" },
    { FELIX_CLIENT_SUB_QUEUE_POLICY: "drop" },
    { FELIX_PUB_SHARDING: "toString" },
    { FELIX_CLIENT_CERT_FILE: "cert.pem" },
    { FELIX_BENCH_EMBED_TS: "maybe" },
  ];
  for (const env of wrong) assertThrows(() => configFromEnv(env), InvalidArgumentError);
});

Deno.test("flat YAML is parsed with comments, quotes and empty values", () => {
  const text = "---\n# all of it\na: 1\nb: 'it''s'  # no comment inside: '#'\nc: \"x # y\"\nd:\n";
  assertEquals([...parseFlatYaml(text)], [["a", "1"], ["b", "it's"], ["c", "x # y"], ["d", ""]]);
});

Deno.test("YAML that is not flat is refused", () => {
  for (
    const text of ["a:\n  b: 1", "a: 1\na: 2", "a: [1]", "a: {b: 1}", "- a", "a: 1\n---\nb: 2"]
  ) {
    assertThrows(() => parseFlatYaml(text), InvalidArgumentError);
  }
});

Deno.test("a byte order mark at the start of a YAML file is not part of its first key", () => {
  assertEquals([...parseFlatYaml("\ufeffa: 1\n")], [["a", "1"]]);
});

Deno.test("any YAML form of a value is read, and an error quotes nothing of the file", () => {
  const text = '{ a: &n 007, b: *n, c: "\\x41" }';
  assertEquals([...parseFlatYaml(text)], [["a", "007"], ["b", "007"], ["c", "A"]]);
  for (const line of ["b: *secret", "b: !secret x", "a: secret", "b: secret: x"]) {
    const { message } = assertThrows(() => parseFlatYaml(`a: 1\n${line}`), Error, "line 2");
    assertEquals(message.includes("secret"), false);
  }
});

Deno.test("no error shows a token that was pasted into the configuration file", async () => {
  const token = "eyJh.SECRET.sig";
  for (const text of [`event_conn_pool: 2\n  ${token}\n`, `{a:${token}}`, `${token}: [1]`]) {
    const { message } = await assertRejects(() => configWithFile(text), InvalidArgumentError);
    assertEquals(message.includes("SECRET"), false, message);
  }
  const lastLine = "event_conn_pool: 2\ncache_conn_pool:2\n";
  assertThrows(() => parseFlatYaml(lastLine), InvalidArgumentError, "line 2");
});
