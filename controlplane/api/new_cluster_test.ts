// Initial state of a `felix server` cluster: seed data, brokers and default replication.

import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { ConfigError } from "@felix/service";
import { createSigningKey } from "../auth/signing_keys.ts";
import { parseSeed } from "../process/seed_file.ts";
import { levelOf } from "../state/command_level.ts";
import { CommandRefused } from "../state/command_refused.ts";
import { removalOf } from "../state/removed_members.ts";
import { MemoryStore } from "../store/memory_store.ts";
import { specOf } from "../state/testing/machine_fixture.ts";
import { ask, TestApi } from "./testing/api_fixture.ts";
import { createApp } from "./app.ts";

Deno.test("the cluster seed file is applied once, and recreates no deleted tenant", async () => {
  const text = (permission: string) => {
    const admin = { name: "admin", permissions: [permission], secret_hash: "0".repeat(64) };
    return JSON.stringify({ tenant_id: "t1", namespace: "default", credentials: [admin] });
  };
  for (const wrong of [null, "{", text("everything")]) {
    assertThrows(() => parseSeed("seed.json", wrong), ConfigError, "seed.json");
  }
  const seed = parseSeed("seed.json", text("tenant.manage:tenant:t1"));
  const command = { op: "seed_cluster", ...seed, signing_key: createSigningKey() } as const;
  assertEquals(levelOf(command), 5);
  const store = new MemoryStore(() => 0);
  await store.write(command);
  assertEquals([store.state.namespaces.size, store.state.credentials.size], [1, 1]);
  await store.write({ op: "delete_tenant", tenant_id: "t1" });
  await assertRejects(() => store.write(command), CommandRefused);
});

Deno.test("the first stream waits for initial brokers and gets default replication", async () => {
  const api = await TestApi.open();
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await api.store.write({ op: "create_namespace", namespace });
  const closing = AbortSignal.abort();
  const app = createApp({
    ...api.options,
    closing,
    defaultReplicationFactor: 3,
    initialBrokers: 1,
  });
  const authorization = `Bearer ${await api.token("t1", "stream.manage:tenant:t1")}`;
  const create = async (stream: string, more = {}) => {
    const fixed = { kind: "Stream", shards: 1, consistency: "Leader", delivery: "AtLeastOnce" };
    const request = "POST /v1/tenants/t1/namespaces/ns/streams?consistency=auto";
    const asked = { stream, ...fixed, durable: true, ...more };
    const { body } = await ask(app, request, { authorization }, asked);
    return body.code ?? `${body.replication_factor} ${body.consistency}`;
  };
  assertEquals(await create("a"), "not_ready");
  const spec = specOf("127.0.0.1:5001");
  const features = ["replicated_streams"];
  await api.store.write({ op: "register_node", node_id: "n1", features, spec });
  assertEquals(await create("a"), "3 Quorum");
  assertEquals(await create("b", { durable: false }), "1 Leader");
  assertEquals(await create("c", { replication_factor: 1 }), "1 Leader");
  assertEquals(await create("c"), "1 Leader");
});

Deno.test("a machine counts as one initial broker, unless it was removed", async () => {
  const api = await TestApi.open();
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await api.store.write({ op: "create_namespace", namespace });
  for (const [at, node_id] of ["node-1", "node-1.worker-2"].entries()) {
    const spec = specOf(`127.0.0.1:50${at}1`);
    await api.store.write({ op: "register_node", node_id, features: [], spec });
  }
  const app = createApp({ ...api.options, closing: AbortSignal.abort(), initialBrokers: 2 });
  const authorization = `Bearer ${await api.token("t1", "stream.manage:tenant:t1")}`;
  const fixed = { kind: "Stream", shards: 1, consistency: "Leader", delivery: "AtLeastOnce" };
  const request = "POST /v1/tenants/t1/namespaces/ns/streams";
  const asked = { stream: "a", ...fixed, durable: true };
  const create = async () => (await ask(app, request, { authorization }, asked)).body.code;
  assertEquals(await create(), "not_ready");
  await api.store.write(removalOf(3));
  assertEquals(await create(), "not_ready", "a machine that was added later never counted");
  await api.store.write(removalOf(2));
  assertEquals(await create(), undefined);
});
