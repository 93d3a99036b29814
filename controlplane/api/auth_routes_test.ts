// Keys, identity providers and permissions over HTTP. See spec/auth.md §3.2, §5.1, §8.6.

import { assert, assertEquals } from "@std/assert";
import { labIssuer } from "../auth/testing/provider_lab.ts";
import { TestApi } from "./testing/api_fixture.ts";

const TENANT = "/v1/tenants/t1";

Deno.test("a signing key verifies tokens from its staging until it is retired", async () => {
  const api = await TestApi.open();
  const admin = () => api.token("t1", "tenant.manage:tenant:t1");
  const old = await admin();
  const staged = await api.ask(`POST ${TENANT}/signing-keys`, old);
  const [kid] = staged.body.verifying;
  const published = (await api.ask(`GET ${TENANT}/.well-known/jwks.json`, null)).body.keys;
  assertEquals(published.map((key: { kid: string }) => key.kid), [staged.body.current, kid]);
  assert(!JSON.stringify(published).includes('"d"'), "no private half");
  assertEquals(
    (await api.ask(`DELETE ${TENANT}/signing-keys/${staged.body.current}`, old)).status,
    409,
  );
  assertEquals((await api.ask(`POST ${TENANT}/signing-keys/${kid}/activate`, old)).status, 200);
  const fresh = await admin();
  assertEquals((await api.ask(`GET ${TENANT}/signing-keys`, old)).status, 200);
  assertEquals(
    (await api.ask(`DELETE ${TENANT}/signing-keys/${staged.body.current}`, old)).status,
    200,
  );
  assertEquals((await api.ask(`GET ${TENANT}/signing-keys`, old)).status, 401);
  assertEquals((await api.ask(`GET ${TENANT}/signing-keys`, fresh)).status, 200);
});

Deno.test("issuers are validated, and changing one needs a cluster permission", async () => {
  const api = await TestApi.open();
  const admin = await api.token("t1", "tenant.manage:tenant:t1");
  const operator = await api.token("t1", "tenant.manage:tenant:t1", "tenant.manage:cluster:*");
  const put = async (token: string, changes = {}) =>
    (await api.ask(`POST ${TENANT}/idp-issuers`, token, labIssuer(changes))).status;
  assertEquals([await put(admin), await put(admin)], [204, 204]);
  assertEquals(
    [await put(admin, { audiences: ["x"] }), await put(operator, { audiences: ["x"] })],
    [
      403,
      204,
    ],
  );
  for (const jwks_url of ["http://idp.example/keys", "https://10.0.0.1/keys", "ftp://x"]) {
    assertEquals(await put(operator, { jwks_url }), 400, jwks_url);
  }
  const issuer = encodeURIComponent(labIssuer().issuer);
  const remove = async (token: string) =>
    (await api.ask(`DELETE ${TENANT}/idp-issuers/${issuer}`, token)).status;
  assertEquals([await remove(admin), await remove(operator), await remove(operator)], [
    403,
    204,
    404,
  ]);
});

Deno.test("a namespace administrator sees and grants only within the namespace", async () => {
  const api = await TestApi.open();
  const actions = ["rbac.view", "rbac.policy.manage", "rbac.assignment.manage"];
  const over = (object: string) => api.token("t1", ...actions.map((each) => `${each}:${object}`));
  const all = await over("tenant:t1");
  const one = await over("namespace:t1/ns");
  const write = async (method: string, name: string, token: string, body: unknown) =>
    (await api.ask(`${method} ${TENANT}/rbac/${name}`, token, body)).status;
  const policy = (object: string, subject = "role:app") => {
    return { subject, object, action: "stream.publish" };
  };
  assertEquals(await write("POST", "policies", one, policy("stream:t1/ns/*")), 204);
  for (const object of ["stream:t1/*/*", "tenant:t1", "cluster:*", "node:n1"]) {
    assertEquals(await write("POST", "policies", one, policy(object)), 403, object);
  }
  assertEquals(await write("POST", "policies", all, policy("cluster:*")), 403);
  const wrong = [policy("stream:t2/a/b"), policy("x"), { ...policy("tenant:t1"), action: "fly" }];
  for (const body of wrong) assertEquals(await write("POST", "policies", all, body), 400);
  assertEquals(await write("POST", "policies", all, policy("stream:t1/b/*", "role:b")), 204);
  const grouping = (role: string, user = "p:x") => ({ user, role });
  assertEquals(await write("POST", "groupings", one, grouping("role:app")), 204);
  assertEquals(await write("POST", "groupings", one, grouping("role:b")), 403);
  assertEquals(await write("POST", "groupings", all, grouping("role:b")), 204);
  assertEquals(await write("POST", "groupings", all, grouping("role:b", " ")), 400);
  const listed = async (name: string, token: string) =>
    (await api.ask(`GET ${TENANT}/rbac/${name}`, token)).body;
  assertEquals(await listed("policies", one), [policy("stream:t1/ns/*")]);
  assertEquals(await listed("groupings", one), [grouping("role:app")]);
  const first = await listed("policies?limit=1", all);
  assertEquals(first.items, [policy("stream:t1/ns/*")]);
  const rest = await listed(`policies?cursor=${first.next_cursor}`, all);
  assertEquals(rest, { items: [policy("stream:t1/b/*", "role:b")] });
  const logged = api.audited.find(({ event }) => event === "rbac.policy.add")!;
  assertEquals([logged.principal, logged.object], [
    "p:test",
    "role:app stream.publish:stream:t1/ns/*",
  ]);
});

/** Sends requests about policies and groupings as an administrator of the whole tenant. */
async function rbacAdministrator(): Promise<
  (method: string, name: string, body?: unknown) => ReturnType<TestApi["ask"]>
> {
  const api = await TestApi.open();
  const actions = ["rbac.view", "rbac.policy.manage", "rbac.assignment.manage"];
  const token = await api.token("t1", ...actions.map((each) => `${each}:tenant:t1`));
  return (method, name, body) => api.ask(`${method} ${TENANT}/rbac/${name}`, token, body);
}

Deno.test("a role's assignments stay listed and removable after its last policy", async () => {
  const ask = await rbacAdministrator();
  const policy = { subject: "role:app", object: "stream:t1/ns/*", action: "stream.publish" };
  const grouping = { user: "p:x", role: "role:app" };
  await ask("POST", "policies", policy);
  await ask("POST", "groupings", grouping);
  await ask("DELETE", "policies", policy);
  assertEquals((await ask("GET", "groupings")).body, [grouping]);
  assertEquals((await ask("DELETE", "groupings", grouping)).status, 204);
});

Deno.test("the refusal to assign a role without a policy names the cause", async () => {
  const ask = await rbacAdministrator();
  const { status, body } = await ask("POST", "groupings", { user: "p:x", role: "role:new" });
  assertEquals([status, body.message], [403, "role role:new has no policy: add one first"]);
});

Deno.test("a policy is refused if its action does not apply to its object", async () => {
  const ask = await rbacAdministrator();
  const statuses = {
    "cache.read stream:t1/ns/*": 400,
    "cache.write group:t1/ns/s/g": 400,
    "stream.publish cache:t1/ns/c": 400,
    "group.consume cache:t1/ns/*": 400,
    "group.consume stream:t1/ns/s": 204,
    "cache.read cache:t1/ns/c/key": 204,
    "rbac.view cache:t1/ns/c": 204,
  };
  const policyOf = (text: string) => {
    const [action, object] = text.split(" ");
    return { subject: "role:app", action, object };
  };
  for (const [text, status] of Object.entries(statuses)) {
    assertEquals((await ask("POST", "policies", policyOf(text))).status, status, text);
  }
  // One that is already stored can be removed, so a removal is not validated.
  const removal = await ask("DELETE", "policies", policyOf("cache.read stream:t1/ns/*"));
  assertEquals(removal.status, 404);
});
