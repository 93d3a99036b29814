// `stream.create` and `cache.create`: what they allow, and when a credential may have them
// (spec/auth.md §8.2).

import { assertEquals, assertStringIncludes } from "@std/assert";
import type { Command } from "../state/command.ts";
import { levelOf } from "../state/command_level.ts";
import { TestMachine } from "../state/testing/machine_fixture.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { STREAM } from "./testing/contract_rows_fixture.ts";

const PATH = "/v1/tenants/t1/namespaces/ns";
const CREATES = ["cache.create:cache:t1/ns/*", "stream.create:stream:t1/ns/orders*"];
const TARGET = { tenant_id: "t1", name: "app", scopes: ["tenant:t1"], secret_hash: "" };
const STORED = {
  tenant_id: "t1",
  name: "app",
  permissions: CREATES,
  secret_hash: "0".repeat(64),
  created_by: "admin",
  created_at_millis: 1,
};
const CREATE: Command = {
  op: "create_credential",
  ...TARGET,
  permissions: CREATES,
  created_by: "",
};
const RESTORE: Command = { op: "restore_entries", entries: [{ type: "credential", ...STORED }] };

async function open(): Promise<TestApi> {
  const api = await TestApi.open();
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await api.store.write({ op: "create_namespace", namespace });
  return api;
}

function createCredential(api: TestApi, admin: string) {
  return api.ask("POST /v1/tenants/t1/credentials", admin, { name: "app", permissions: CREATES });
}

Deno.test("a credential that may create can neither read, change nor delete", async () => {
  const api = await open();
  const made = await createCredential(api, await api.token("t1", "rbac.policy.manage:tenant:t1"));
  assertEquals(made.status, 201);
  const login = { name: "app", secret: made.body.secret, audience: "felix-controlplane" };
  const { felix_token } = (await api.ask("POST /v1/tenants/t1/token/credential", null, login)).body;
  const rows: [string, unknown, number][] = [
    [`POST ${PATH}/streams`, STREAM, 201],
    [`POST ${PATH}/streams`, STREAM, 200],
    [`POST ${PATH}/streams`, { ...STREAM, retention: { max_age_seconds: 1 } }, 409],
    [`POST ${PATH}/streams`, { ...STREAM, stream: "audit" }, 403],
    ["POST /v1/tenants/t1/namespaces/none/streams", STREAM, 403],
    ["POST /v1/tenants/t1/namespaces", { namespace: "more" }, 403],
    [`POST ${PATH}/caches`, { cache: "orders" }, 201],
    [`POST ${PATH}/resources`, { streams: [STREAM], caches: [{ cache: "b" }] }, 201],
    [`POST ${PATH}/resources`, { streams: [{ ...STREAM, stream: "audit" }] }, 403],
  ];
  for (const all of [`${PATH}/streams`, `${PATH}/caches`]) {
    rows.push(
      [`GET ${all}`, undefined, 403],
      [`GET ${all}/orders`, undefined, 403],
      [`PATCH ${all}/orders`, {}, 403],
      [`DELETE ${all}/orders`, undefined, 403],
    );
  }
  for (const [request, body, status] of rows) {
    assertEquals((await api.ask(request, felix_token, body)).status, status, request);
  }
  assertEquals([api.store.state.streams.size, api.store.state.caches.size], [1, 2]);
});

Deno.test("a refusal names the action and the object", async () => {
  const api = await open();
  const creator = await api.token("t1", ...CREATES);
  const { body } = await api.ask(`POST ${PATH}/streams`, creator, { ...STREAM, stream: "audit" });
  assertEquals(body.message, "the token does not allow stream.create on stream:t1/ns/audit");
});

Deno.test("repeating a creation reveals no limit that another caller has set", async () => {
  const api = await open();
  const manager = await api.token("t1", "stream.manage:tenant:t1");
  const creator = await api.token("t1", ...CREATES);
  await api.ask(`POST ${PATH}/streams`, manager, { ...STREAM, kafka_max_message_bytes: 77 });
  const limitFor = async (token: string, more = {}) => {
    const { status, body } = await api.ask(`POST ${PATH}/streams`, token, { ...STREAM, ...more });
    return [status, body.kafka_max_message_bytes];
  };
  assertEquals(await limitFor(creator), [200, undefined]);
  assertEquals(await limitFor(creator, { kafka_max_message_bytes: 77 }), [200, 77]);
  assertEquals(await limitFor(manager), [200, 77]);
});

Deno.test("an upgraded cluster stores such a credential only with deno_0_12", async () => {
  const api = await open();
  api.store.state.generations.set("placed", 1);
  const admin = await api.token("t1", "rbac.policy.manage:tenant:t1");
  const root = await api.token("ops", "rbac.policy.manage:cluster:*");
  const entries = [{ type: "credential", ...STORED }];
  const refusals = [
    await createCredential(api, admin),
    await api.ask("POST /v1/restore/entries", root, { entries }),
  ];
  for (const { status, body } of refusals) {
    assertEquals([status, body.code], [409, "not_finalized"]);
    assertStringIncludes(body.message, "felix feature finalize deno_0_12");
  }
});

Deno.test("an upgraded group stays at level 7 until deno_0_12 is enabled", () => {
  const test = TestMachine.withBasics();
  assertEquals(test.machine.maxGroupLevel, 8, "a new cluster");
  test.state.generations.set("placed", 1);
  assertEquals(test.machine.maxGroupLevel, 7);
  for (const node of ["n1", "n2", "n3"]) test.register(node, ["deno_0_12"]);
  assertEquals(test.machine.maxGroupLevel, 7);
  test.run({ op: "finalize_fleet_feature", feature: "deno_0_12" });
  assertEquals(test.machine.maxGroupLevel, 8);
});

Deno.test("below level 8, commands on such a credential have the results of 0.11.0", () => {
  const policy = { subject: "role:app", action: "stream.create", object: "stream:t1/ns/a" };
  const addPolicy: Command = { op: "add_rbac_policy", ...TARGET, policy };
  assertEquals([CREATE, RESTORE, addPolicy].map(levelOf), [8, 8, 1]);
  const test = TestMachine.withBasics();
  test.level = 7;
  assertEquals(test.run(CREATE), "forbidden");
  test.run(RESTORE);
  assertEquals(test.run({ op: "delete_credential", ...TARGET }), "forbidden");
  test.level = 8;
  test.run({ op: "delete_credential", ...TARGET });
  assertEquals(test.state.credentials.size, 0);
});

Deno.test("how a stream was created is stored only with deno_0_12", async () => {
  const api = await open();
  const token = await api.token("t1", "stream.manage:tenant:t1");
  const ask = async (line: string, body: object) => {
    const { kind, as_created, job_retention } = (await api.ask(line, token, body)).body;
    return [kind, as_created, job_retention];
  };
  const create = (stream: string, kind: string) =>
    ask(`POST ${PATH}/streams`, { ...STREAM, durable: true, stream, kind });
  assertEquals(await create("mail", "Queue"), ["Queue", true, {}]);
  assertEquals(await create("events", "Stream"), ["Stream", true, undefined]);
  assertEquals(await create("events", "Queue"), ["Stream", true, undefined]);
  const updated = ["Queue", false, {}];
  assertEquals(await ask(`PATCH ${PATH}/streams/mail`, { retention_changes: {} }), updated);
  assertEquals(await create("mail", "Queue"), updated);
  api.store.state.generations.set("placed", 1);
  assertEquals(await create("upgraded", "Queue"), ["Queue", undefined, undefined]);
});
