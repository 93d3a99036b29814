// The default replication factor and consistency, by every route that creates or raises a stream or
// cache (spec/controlplane.md §4.2).

import { assertEquals } from "@std/assert";
import { specOf } from "../state/testing/machine_fixture.ts";
import { createApp } from "./app.ts";
import { ask, TestApi } from "./testing/api_fixture.ts";
import { placedApi } from "./testing/placed_fixture.ts";

const PATH = "/v1/tenants/t1/namespaces/ns";
const STREAM = { kind: "Stream", shards: 1, delivery: "AtLeastOnce", durable: true };
const KINDS = ["stream", "cache"] as const;

type Kind = typeof KINDS[number];

function bodyOf(kind: Kind, name: string, settings: object): object {
  return { ...kind === "stream" && STREAM, [kind]: name, ...settings };
}

/** An API whose default is three replicas. Calls return a resource's settings, or an error code. */
async function open(features?: readonly string[]) {
  const { api } = await placedApi(features);
  const app = createApp({ ...api.options, defaultReplicationFactor: 3 });
  const owner = await api.token("t1", "stream.manage:tenant:t1", "cache.manage:tenant:t1");
  const send = async (request: string, body?: object) =>
    (await ask(app, request, { authorization: `Bearer ${owner}` }, body)).body;
  const text = (body: Record<string, unknown>) =>
    body["code"] ?? `${body["replication_factor"]} ${body["consistency"]}`;
  return {
    create: async (kind: Kind, name: string, settings = {}) =>
      text(await send(`POST ${PATH}/${kind}s`, bodyOf(kind, name, settings))),
    async batch(kind: Kind, name: string, settings = {}) {
      const table = `${kind}s`;
      const body = await send(`POST ${PATH}/resources`, {
        [table]: [bodyOf(kind, name, settings)],
      });
      return text(body[table]?.[0][kind] ?? body);
    },
    async restore(kind: Kind, name: string, settings = {}) {
      const place = {
        tenant_id: "t1",
        namespace: "ns",
        display_name: "",
        shards: 1,
        retention: {},
      };
      const resource = bodyOf(kind, name, { ...place, ...settings });
      const operator = await api.token("ops", "rbac.policy.manage:cluster:*");
      const headers = { authorization: `Bearer ${operator}` };
      await ask(app, "POST /v1/restore/begin", headers, { backup: "b", features: [], resource });
      return text(await send(`GET ${PATH}/${kind}s/${name}`));
    },
    patch: async (kind: Kind, name: string, patch: object) =>
      text(await send(`PATCH ${PATH}/${kind}s/${name}`, patch)),
  };
}

for (const route of ["create", "batch", "restore"] as const) {
  Deno.test(`${route}: two or more replicas get Quorum, unless another is named`, async () => {
    const { [route]: make } = await open();
    for (const kind of KINDS) {
      assertEquals(await make(kind, "usual"), "3 Quorum");
      assertEquals(await make(kind, "pair", { replication_factor: 2 }), "2 Quorum");
      assertEquals(await make(kind, "single", { replication_factor: 1 }), "1 Leader");
      assertEquals(await make(kind, "chosen", { consistency: "Leader" }), "3 Leader");
    }
    assertEquals(await make("stream", "memory", { durable: false }), "1 Leader");
  });
}

for (const route of ["create", "batch"] as const) {
  Deno.test(`${route}: a repeated request keeps the settings that it omits`, async () => {
    const { [route]: make } = await open();
    for (const kind of KINDS) {
      await make(kind, "x", { replication_factor: 2, consistency: "Leader" });
      assertEquals(await make(kind, "x"), "2 Leader");
      assertEquals(await make(kind, "x", { consistency: "Quorum" }), "conflict");
      assertEquals(await make(kind, "x", { replication_factor: 3 }), "conflict");
    }
  });
}

Deno.test("replicas that wait for a fleet feature get Quorum before it is enabled", async () => {
  const { create } = await open([]);
  for (const kind of KINDS) assertEquals(await create(kind, "early"), "3 Quorum");
});

Deno.test("a patch that raises one replica sets Quorum, unless it names another", async () => {
  const { create, patch } = await open();
  for (const kind of KINDS) {
    for (const name of ["raised", "chosen"]) {
      await create(kind, name, { replication_factor: 1, consistency: "Leader" });
    }
    assertEquals(await patch(kind, "raised", { replication_factor: 1 }), "1 Leader");
    const retention = { max_age_seconds: 60 };
    assertEquals(await patch(kind, "raised", { replication_factor: 2, retention }), "2 Quorum");
    assertEquals(await patch(kind, "raised", { replication_factor: 1 }), "1 Quorum");
    const chosen = { replication_factor: 2, consistency: "Leader" };
    assertEquals(await patch(kind, "chosen", chosen), "2 Leader");
    assertEquals(await patch(kind, "chosen", { replication_factor: 3 }), "3 Leader");
  }
  assertEquals(await patch("stream", "m", { replication_factor: 3 }), "3 Leader");
});

Deno.test("a single broker that does not replicate warns only of requested replicas", async () => {
  const api = await TestApi.open();
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await api.store.write({ op: "create_namespace", namespace });
  const app = createApp({ ...api.options, defaultReplicationFactor: 3 });
  const owner = await api.token("t1", "cache.manage:tenant:t1");
  const warns = async (body: object) => {
    const { headers } = await app.request(`${PATH}/caches`, {
      method: "POST",
      headers: { authorization: `Bearer ${owner}`, "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    return /replicated_caches/.test(headers.get("x-felix-warnings") ?? "");
  };
  const register = (id: number) => {
    const spec = specOf(`127.0.0.1:500${id}`);
    return api.store.write({ op: "register_node", node_id: `n${id}`, features: [], spec });
  };
  await register(1);
  assertEquals(await warns({ cache: "usual" }), false);
  assertEquals(await warns({ cache: "named", replication_factor: 3 }), true);
  await register(2);
  assertEquals(await warns({ cache: "later" }), true);
});
