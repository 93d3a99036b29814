// Kafka broker ids, group caches, topic names, and the settings of topics and caches.

import { KAFKA_FEATURE, KAFKA_GROUPS } from "@felix/service";
import { assertEquals } from "@std/assert";
import { TestApi } from "../api/testing/api_fixture.ts";
import { createSigningKey } from "../auth/signing_keys.ts";
import type { Command } from "../state/command.ts";
import { levelOf } from "../state/command_level.ts";
import { encodeCommand, MetadataMachine } from "../state/metadata_machine.ts";
import { specOf } from "../state/testing/machine_fixture.ts";
import { provisionKafka } from "./kafka_provision.ts";

const STREAMS = "/v1/tenants/t1/namespaces/ns/streams";
const TOPIC = {
  stream: "a",
  kind: "Stream",
  shards: 1,
  durable: true,
  consistency: "Leader",
  delivery: "AtLeastOnce",
};

function registration(at: number, hasListener: boolean, features = [KAFKA_FEATURE]): Command {
  const spec = specOf(`10.0.0.${at}:1`, hasListener ? { kafka_addr: `b${at}.example:9092` } : {});
  return { op: "register_node", node_id: `n${at}`, features, spec, store_id: `${at}` };
}

async function open(...registrations: Command[]) {
  const api = await TestApi.open();
  const { store } = api;
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await store.write({ op: "create_namespace", namespace });
  for (const command of registrations) await store.write(command);
  const manage = ["stream", "cache", "ns"].map((kind) => `${kind}.manage:tenant:t1`);
  const token = await api.token("t1", ...manage, "rbac.policy.manage:cluster:*");
  return {
    api,
    store,
    ask: (request: string, body?: unknown) => api.ask(request, token, body),
    provision: (defaultReplicationFactor = 1, initialBrokers = 0) =>
      provisionKafka({ store, defaultReplicationFactor, initialBrokers }),
    caches: () =>
      [...store.state.caches.values()].map((each) => [each.tenant_id, each.replication_factor]),
  };
}

Deno.test("a broker's Kafka id is stable, and requires metadata level 7", async () => {
  const { store } = await open(
    registration(2, true),
    registration(3, false),
    registration(1, true),
  );
  await store.write(registration(2, false));
  await store.write(registration(2, true));
  assertEquals([...store.state.nodes.values()].map(({ status }) => status.kafka_id), [
    2,
    1,
    undefined,
  ]);

  const machine = new MetadataMachine();
  const apply = (command: Command, level: number) =>
    machine.apply(encodeCommand(command), { index: 1, nowMs: 1, level });
  apply(registration(1, true), 6);
  apply({ op: "finalize_fleet_feature", feature: KAFKA_FEATURE }, 6);
  assertEquals(machine.state.nodes.get("n1")!.status.kafka_id, undefined);
  const command = { op: "provision_kafka", replication_factor: 1, incarnation: 1 } as const;
  assertEquals(levelOf(command), 7);
  apply(command, 7);
  assertEquals(machine.state.nodes.get("n1")!.status.kafka_id, 1);
});

Deno.test("each tenant gets a Kafka group cache once enough brokers can host it", async () => {
  const { store, provision, caches } = await open(registration(1, false));
  await provision();
  await store.write(registration(1, true));
  await provision(1, 2);
  assertEquals(caches(), []);
  await store.write(registration(2, true));
  await provision(1, 2);
  assertEquals(caches(), [["ops", 1], ["t1", 1]]);

  const tenant = { tenant_id: "t2", display_name: "" };
  await store.write({ op: "create_tenant", tenant, signing_key: createSigningKey() });
  await store.write({ op: "delete_tenant", tenant_id: "ops" });
  await provision(3);
  await provision(2);
  assertEquals(caches(), [["t1", 3], ["t2", 3]]);
});

Deno.test("a cluster has no Kafka metadata until all its brokers support it", async () => {
  const { api, store, ask, provision, caches } = await open(registration(1, false, []));
  await ask(`POST ${STREAMS}`, TOPIC);
  await api.placement.pass();
  await store.write(registration(1, true));
  await provision();
  assertEquals(caches(), []);
  const compact = { ...TOPIC, stream: "b", cleanup_policy: "compact" };
  await api.placement.pass();
  await provision();
  assertEquals(caches().length, 2);
  assertEquals((await ask(`POST ${STREAMS}`, compact)).body.cleanup_policy, "compact");
  assertEquals((await ask(`POST ${STREAMS}`, { ...compact, durable: false })).status, 400);
  assertEquals((await ask(`PATCH ${STREAMS}/a`, { cleanup_policy: "compact" })).status, 409);
});

Deno.test("a topic's Kafka settings change one by one, and survive a repeated create", async () => {
  const { ask } = await open(registration(1, false, []));
  await ask(`POST ${STREAMS}`, { ...TOPIC, kafka_max_message_bytes: 500 });
  await ask(`PATCH ${STREAMS}/a`, { kafka_timestamp_type: "LogAppendTime" });
  const { status, body } = await ask(`POST ${STREAMS}`, TOPIC);
  assertEquals(
    [status, body.kafka_max_message_bytes, body.kafka_timestamp_type],
    [200, 500, "LogAppendTime"],
  );
  assertEquals((await ask(`PATCH ${STREAMS}/a`, { kafka_max_message_bytes: -1 })).status, 400);
});

Deno.test("a topic's other configs survive a repeated create", async () => {
  const { ask } = await open(registration(1, false, []));
  await ask(`POST ${STREAMS}`, TOPIC);
  const configs = { kafka_configs: { "segment.ms": "5" } };
  await ask(`PATCH ${STREAMS}/a`, configs);
  assertEquals((await ask(`POST ${STREAMS}`, TOPIC)).body.kafka_configs, configs.kafka_configs);
});

Deno.test("a cache's limit survives a repeated create, and can be removed", async () => {
  const { ask } = await open(registration(1, false, []));
  const [all, cache] = ["/v1/tenants/t1/namespaces/ns/caches", { cache: "a", display_name: "" }];
  await ask(`POST ${all}`, cache);
  await ask(`PATCH ${all}/a`, { max_bytes: 500 });
  assertEquals((await ask(`POST ${all}`, cache)).body.max_bytes, 500, "created again, without");
  assertEquals((await ask(`POST ${all}`, { ...cache, max_bytes: 7 })).status, 409);
  assertEquals((await ask(`PATCH ${all}/a`, { max_bytes: 0 })).status, 400);
  assertEquals((await ask(`PATCH ${all}/a`, { max_bytes: null })).body.max_bytes, null);
});

/** A cluster with the topic `a`. */
async function withTopic(settings: object = {}) {
  const opened = await open(registration(1, false));
  await opened.ask(`POST ${STREAMS}`, { ...TOPIC, ...settings });
  return { ...opened, patch: (body: object) => opened.ask(`PATCH ${STREAMS}/a`, body) };
}

Deno.test("simultaneous patches of a topic through two instances are merged", async () => {
  const { api, store, patch } = await withTopic({ kafka_configs: { gone: "1", kept: "2" } });
  const write = store.write.bind(store);
  store.write = (command) =>
    new Promise((later) => setTimeout(later, 20)).then(() => write(command));
  const other = new TestApi(store);
  const token = await api.token("t1", "stream.manage:tenant:t1");
  const patchOther = (body: object) => other.ask(`PATCH ${STREAMS}/a`, token, body);
  await Promise.all([
    patch({ kafka_configs: { one: "3" }, retention_changes: { max_age_seconds: 5 } }),
    patchOther({ kafka_configs: { gone: null, two: "4" } }),
    patchOther({ retention: { max_size_bytes: 6 }, retention_changes: { max_size_bytes: 6 } }),
  ]);
  const { body } = await patch({});
  assertEquals(body.kafka_configs, { kept: "2", one: "3", two: "4" });
  assertEquals(body.retention, { max_age_seconds: 5, max_size_bytes: 6 });
  assertEquals("retention_changes" in body, false);
  const many = Object.fromEntries(Array.from({ length: 62 }, (_, at) => [at, ""]));
  assertEquals((await patch({ kafka_configs: many })).status, 400);
  assertEquals((await patch({ kafka_configs: null })).body.kafka_configs, null);
});

Deno.test("a new retention limit removes its config", async () => {
  const { patch } = await withTopic({
    retention: { max_age_seconds: 2, max_size_bytes: 7 },
    kafka_configs: { "retention.ms": "1500", "retention.bytes": "7" },
  });
  const { body } = await patch({ retention: { max_age_seconds: 600, max_size_bytes: 7 } });
  assertEquals(body.kafka_configs, { "retention.bytes": "7" });
  assertEquals((await patch({ retention: { max_age_seconds: 600 } })).body.kafka_configs, null);
});

Deno.test("no tenant route gives access to the internal Kafka group cache", async () => {
  const { ask, provision, caches } = await open(registration(1, true));
  await provision();
  const all = "/v1/tenants/t1/namespaces";
  const { namespace, cache } = KAFKA_GROUPS;
  const hidden = `${all}/${namespace}`;
  for (
    const [request, body] of [
      [`GET ${hidden}`],
      [`DELETE ${hidden}`],
      [`GET ${hidden}/caches`],
      [`POST ${hidden}/caches`, { cache }],
      [`GET ${hidden}/caches/${cache}`],
      [`PATCH ${hidden}/caches/${cache}`, { replication_factor: 2 }],
      [`DELETE ${hidden}/caches/${cache}`],
    ] as const
  ) assertEquals((await ask(request, body)).status, 404, request);
  assertEquals((await ask(`POST ${all}`, { namespace, display_name: "" })).status, 400);
  assertEquals((await ask(`GET ${all}`)).body.items.length, 1);
  assertEquals(caches().length, 2);
});

Deno.test("a restore may replace the Kafka group cache only if there are no topics", async () => {
  const { ask, provision } = await open(registration(1, true));
  await provision();
  const resource = { tenant_id: "t1", ...KAFKA_GROUPS, display_name: "" };
  const begin = (backup: string, given: object = resource) =>
    ask("POST /v1/restore/begin", { backup, features: [], resource: given });
  assertEquals((await begin("one", { ...resource, cache: "other" })).status, 400);
  assertEquals((await begin("one", { ...resource, tenant_id: "ops" })).status, 200);
  await ask(`POST ${STREAMS}`, TOPIC);
  assertEquals((await begin("one")).body.code, "already_exists");
});

Deno.test("stream names follow Kafka's rules for topic names", async () => {
  const { ask } = await open();
  const status = async (stream: string) =>
    (await ask(`POST ${STREAMS}`, { ...TOPIC, stream })).status;
  for (const name of ["_a", ".a", "-a", "...", "x".repeat(249)]) {
    assertEquals(await status(name), 201, name);
    assertEquals((await ask(`GET ${STREAMS}/${name}`)).body.stream, name);
  }
  for (const name of ["", ".", "..", "a/b", "a*", "x".repeat(250)]) {
    assertEquals(await status(name), 400, name);
  }
});
