// Credentials: who may manage one, what its tokens allow, and when its secret stops working.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { readUnverified } from "../../auth/jws.ts";
import { NOW } from "../../auth/testing/token_lab.ts";
import { Metadata } from "../../state/metadata.ts";
import { restoreMetadata, saveMetadata } from "../../state/snapshot.ts";
import { MemoryStore } from "../../store/memory_store.ts";
import { TestApi } from "../testing/api_fixture.ts";
import { createApp } from "../app.ts";

const ALL = "/v1/tenants/t1/credentials";
const PUBLISH = "stream.publish:stream:t1/shop/orders";

async function open(store?: MemoryStore) {
  const api = await TestApi.open(store);
  const admin = await api.token("t1", "rbac.policy.manage:tenant:t1", "rbac.view:tenant:t1");
  const create = (name: string, permissions: string[], token = admin) =>
    api.ask(`POST ${ALL}`, token, { name, permissions });
  const exchange = (name: string, secret: string, audience?: string, tenant = "t1") =>
    api.ask(`POST /v1/tenants/${tenant}/token/credential`, null, { name, secret, audience });
  return { api, admin, create, exchange };
}

Deno.test("fifty clients can share a secret, which is never stored or listed", async () => {
  const { api, admin, create, exchange } = await open();
  const { secret } = (await create("shop", [PUBLISH])).body;
  // A policy for the credential's subject grants it no further permissions.
  const policy = { subject: "credential:shop", action: "tenant.manage", object: "tenant:t1" };
  await api.ask("POST /v1/tenants/t1/rbac/policies", admin, policy);
  const answers = await Promise.all(Array.from({ length: 50 }, () => exchange("shop", secret)));
  for (const { body } of answers) {
    const { sub, aud, perms } = readUnverified(body.felix_token).payload;
    assertEquals([sub, aud, perms], ["credential:shop", "felix-broker", [PUBLISH]]);
  }
  const snapshot = await new Blob([...saveMetadata(api.store.state)] as BlobPart[]).text();
  const restored = new Metadata();
  restoreMetadata(restored, new TextEncoder().encode(snapshot));
  const { secret_hash } = [...restored.credentials.values()][0]!;
  const reads = [await api.ask(`GET ${ALL}`, admin), await api.ask(`GET ${ALL}/shop`, admin)];
  const shown = JSON.stringify([reads, api.audited]);
  assertStringIncludes(shown, "token.credential");
  assert(!snapshot.includes(secret) && !shown.includes(secret) && !shown.includes(secret_hash));
  for (const wrong of [exchange("shop", secret_hash), exchange("shop", secret, undefined, "ops")]) {
    assertEquals((await wrong).status, 401);
  }
});

Deno.test("a caller can manage a credential only if it may grant all its permissions", async () => {
  const { api, admin, create } = await open();
  const scope = "namespace:t1/shop";
  const team = await api.token("t1", `rbac.policy.manage:${scope}`, `rbac.view:${scope}`);
  const other = "stream.publish:stream:t1/bank/orders";
  assertEquals((await create("own", [PUBLISH], team)).status, 201);
  const { body: again } = await create("own", [PUBLISH], team);
  assertEquals(again.code, "already_exists");
  assertEquals(JSON.stringify(again).includes("create a credential with another name"), true);
  assertEquals((await create("wide", [PUBLISH, other], team)).status, 403);
  assertEquals((await create("node", ["node.view:cluster:*"])).status, 403);
  for (const wrong of ["publish:orders", "stream.publish:stream:ops/shop/orders"]) {
    assertEquals((await create("wrong", [wrong])).body.code, "validation_error");
  }
  await create("wide", [PUBLISH, other]);
  assertEquals((await api.ask(`POST ${ALL}/wide/rotate`, team)).status, 403);
  assertEquals((await api.ask(`DELETE ${ALL}/wide`, team)).status, 403);
  assertEquals((await api.ask(`GET ${ALL}/wide`, team)).status, 404);
  assertEquals((await api.ask(`GET ${ALL}`, team)).body.items.length, 1);
  assertEquals((await api.ask(`GET ${ALL}`, admin)).body.items.length, 2);
});

Deno.test("a secret expires after its grace period, or with its credential or tenant", async () => {
  const { api, admin, create, exchange } = await open();
  const statuses = (...secrets: string[]) =>
    Promise.all(secrets.map(async (secret) => (await exchange("shop", secret)).status));
  const rotate = async (grace_seconds: number): Promise<string> =>
    (await api.ask(`POST ${ALL}/shop/rotate`, admin, { grace_seconds })).body.secret;
  const first = (await create("shop", [PUBLISH])).body.secret;
  const second = await rotate(60);
  assertEquals(await statuses(first, second), [200, 200]);
  api.nowMs += 60_000;
  assertEquals(await statuses(first, second), [401, 200]);
  const [third, fourth] = [await rotate(600), await rotate(0)];
  assertEquals(await statuses(second, third, fourth), [401, 401, 200]);
  await api.ask(`DELETE ${ALL}/shop`, admin);
  assertEquals(await statuses(fourth), [401]);
  await create("shop", [PUBLISH]);
  await api.store.write({ op: "delete_tenant", tenant_id: "t1" });
  assertEquals(api.store.state.credentials.size, 0);
});

Deno.test("without a quorum, known credentials work; unknown ones get cannot_verify", async () => {
  const store = new MemoryStore(() => NOW * 1000);
  const { create, exchange } = await open(store);
  const { secret } = (await create("shop", [PUBLISH])).body;
  Object.assign(store, { notReady: "no leader is known" });
  assertEquals((await exchange("shop", secret, "felix-controlplane")).status, 200);
  assertEquals((await exchange("newer", secret)).body.code, "cannot_verify");
});

Deno.test("a Raft member that lags answers requests with a secret or token with 503", async () => {
  const store = new MemoryStore(() => NOW * 1000);
  const { api, create, exchange } = await open(store);
  const { secret } = (await create("shop", [PUBLISH])).body;
  const operator = await api.token("ops", "node.view:cluster:*");
  const statuses = async () => [
    (await exchange("shop", secret)).status,
    (await create("other", [PUBLISH])).status,
    (await api.ask("GET /v1/nodes", operator)).status,
    (await api.ask("GET /v1/system/info", operator)).status,
  ];
  Object.assign(store, { notReady: "the disk is full", isBehind: true });
  assertEquals(await statuses(), [503, 503, 503, 200]);
  Object.assign(store, { notReady: null, isBehind: false });
  assertEquals(await statuses(), [200, 201, 200, 200]);
});

Deno.test("the last administrator cannot be deleted, directly or with its tenant", async () => {
  const { api, create } = await open();
  const manage = "rbac.policy.manage:cluster:*";
  const root = await api.token("t1", manage, "rbac.policy.manage:tenant:t1");
  for (const name of ["first", "second"]) await create(name, [manage], root);
  assertEquals((await api.ask(`DELETE ${ALL}/first`, root)).status, 204);
  const operator = await api.token("ops", "tenant.manage:cluster:*");
  for (const [path, token] of [[`${ALL}/second`, root], ["/v1/tenants/t1", operator]] as const) {
    const { status, body } = await api.ask(`DELETE ${path}`, token);
    assertEquals(status, 409);
    assertStringIncludes(body.message, "second is the last administrator");
  }
});

Deno.test("revoking a broker's credential warns, and prevents its registration", async () => {
  const { api, create, exchange } = await open();
  const root = await api.token(
    "t1",
    "rbac.policy.manage:cluster:*",
    "rbac.policy.manage:tenant:t1",
  );
  const { secret } = (await create("n1", ["node.manage:node:n1"], root)).body;
  const token = (await exchange("n1", secret, "felix-controlplane")).body.felix_token;
  const node = { node_id: "n1", advertise_addr: "127.0.0.1:5001", region: "local" };
  assertEquals((await api.ask("POST /v1/nodes", token, node)).status, 200);
  const { status, headers } = await createApp(api.options).request(`${ALL}/n1`, {
    method: "DELETE",
    headers: { authorization: `Bearer ${root}` },
  });
  assertEquals(status, 204);
  assertStringIncludes(headers.get("x-felix-warnings")!, "broker n1 drops out");
  assertEquals((await api.ask("POST /v1/nodes", token, node)).status, 401);
});

Deno.test("an exchanged token has no more permissions than were requested", async () => {
  const { api, create } = await open();
  const { secret } = (await create("shop", ["stream.subscribe:stream:t1/shop/*", PUBLISH])).body;
  const narrowing = { requested: ["stream.subscribe"], resources: ["stream:t1/shop/a"] };
  const asked = { name: "shop", secret, ...narrowing };
  const { body } = await api.ask("POST /v1/tenants/t1/token/credential", null, asked);
  const { perms } = readUnverified(body.felix_token).payload;
  assertEquals(perms, ["stream.subscribe:stream:t1/shop/a"]);
});

Deno.test("a user token names the credential that minted it, and is not stored", async () => {
  const { api, create, exchange } = await open();
  const { secret } = (await create("shop", ["stream.publish:stream:t1/shop/room-*"])).body;
  const backend = (await exchange("shop", secret, "felix-controlplane")).body.felix_token;
  const permissions = ["filter:t1/shop/room-8/a.*.b", "stream:t1/shop/room-7"]
    .map((object) => `stream.append:${object}`);
  const ask = (more: object, token = backend) =>
    api.ask("POST /v1/tenants/t1/token/user", token, { subject: "7", permissions, ...more });
  const stored = () => new Blob([...saveMetadata(api.store.state)] as BlobPart[]).text();
  const before = await stored();
  const { felix_token } = (await ask({ ttl_seconds: 600 })).body;
  const { sub, act, aud, perms, exp, iat } = readUnverified(felix_token).payload;
  assertEquals([sub, act, aud, perms, Number(exp) - Number(iat)], [
    "user:7",
    { sub: "credential:shop" },
    "felix-broker",
    permissions,
    600,
  ]);
  assertEquals(await stored(), before);
  const refused = [
    ask({ allow: [] }),
    ask({ ttl_seconds: 3601 }),
    ask({ permissions: [PUBLISH] }),
    ask({}, felix_token),
  ];
  assertEquals((await Promise.all(refused)).map(({ status }) => status), [400, 400, 403, 401]);
});

Deno.test("deleting a credential revokes its tokens, even if its name is reused", async () => {
  const { api, admin, create, exchange } = await open();
  const viewer = await api.token("ops", "node.view:cluster:*");
  const revoked = async () => (await api.ask("GET /v1/revocations/snapshot", viewer)).body.items;
  const login = async (): Promise<string> => {
    const { secret } = (await create("shop", [PUBLISH])).body;
    return (await exchange("shop", secret, "felix-controlplane")).body.felix_token;
  };
  const forUser = (token: string) =>
    api.ask("POST /v1/tenants/t1/token/user", token, { subject: "ada", permissions: [PUBLISH] });
  const old = await login();
  await api.ask(`POST ${ALL}/shop/rotate`, admin, { grace_seconds: 60 });
  const [id] = readUnverified((await forUser(old)).body.felix_token).payload["cids"] as string[];
  await api.ask(`DELETE ${ALL}/shop`, admin);
  assertEquals(await revoked(), [{ id }]);
  // Recreate the credential with the same name and, as the clock is frozen, creation time. Its new
  // token must work while the old one stays revoked.
  assertEquals((await forUser(await login())).status, 200);
  const { status, body } = await forUser(old);
  assertEquals([status, body.message], [401, "the token's credential was deleted"]);
  await api.store.write({ op: "delete_tenant", tenant_id: "t1" });
  assertEquals((await revoked()).length, 2);
});

Deno.test("the tokens of a secret are valid exactly as long as the secret is", async () => {
  const { api, admin, create, exchange } = await open();
  const login = async ({ body }: { body: { secret: string } }): Promise<string> =>
    (await exchange("shop", body.secret, "felix-controlplane")).body.felix_token;
  const rotate = (grace_seconds: number) =>
    api.ask(`POST ${ALL}/shop/rotate`, admin, { grace_seconds });
  const user = { subject: "ada", permissions: [PUBLISH] };
  const use = (token: string) => api.ask("POST /v1/tenants/t1/token/user", token, user);
  const tokens = [await login(await create("shop", [PUBLISH]))];
  const statuses = () => Promise.all(tokens.map(async (token) => (await use(token)).status));

  tokens.push(await login(await rotate(60)));
  assertEquals(await statuses(), [200, 200]);
  tokens.push(await login(await rotate(60)));
  assertEquals(await statuses(), [401, 200, 200]);
  tokens.push(await login(await rotate(0)));
  assertEquals(await statuses(), [401, 401, 401, 200]);
  assertEquals((await use(tokens[0]!)).body.message, "the token's credential has a new secret");
});
