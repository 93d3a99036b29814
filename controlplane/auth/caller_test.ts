// Authentication and authorization of API callers.

import { assertEquals, assertThrows } from "@std/assert";
import { bearerToken, Callers, requirePermission, requireScopes } from "./caller.ts";
import type { CallerOptions } from "./caller.ts";
import { formatPermission, parsePermission } from "./permissions.ts";
import type { Action } from "./permissions.ts";
import { CLUSTER, nodeObject, tenantObject } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { Refused } from "./refusal.ts";
import { createSigningKey } from "./signing_keys.ts";
import { labToken, NOW, reasonOf, refusalOf, RFC_KEY } from "./testing/token_lab.ts";

const other = createSigningKey();

function callers(changes: Partial<CallerOptions> = {}): Callers {
  const keys = new Map([
    ["t1", { current: other, previous: [RFC_KEY] }],
    ["t2", { current: other, previous: [] }],
  ]);
  return new Callers({
    keysOf: (tenant) => keys.get(tenant) ?? null,
    whyRevoked: () => null,
    isReady: () => true,
    nowSeconds: () => NOW,
    acceptBrokerAudience: false,
    ...changes,
  });
}

const bearer = async (...token: Parameters<typeof labToken>) =>
  `Bearer ${await labToken(...token)}`;

Deno.test("a caller has its token's tenant, subject and parsable permissions", async () => {
  const perms = [
    "stream.manage:stream:t1/ns/*",
    "node.view:cluster:*",
    "stream.manage:stream:t2/ns/*",
    "future.act:tenant:t1",
    "junk",
  ];
  const header = await bearer(RFC_KEY, { perms });
  const caller = await callers().ofTenant("t1", header);
  assertEquals([caller.tenant, caller.subject], ["t1", "p:alice"]);
  assertEquals(caller.permissions.map(formatPermission), perms.slice(0, 2));
  assertEquals(await callers().ofCluster(header), caller);
});

Deno.test("a token is valid only on its own tenant's routes", async () => {
  const own = await bearer(RFC_KEY);
  assertEquals(await reasonOf(() => callers().ofTenant("t2", own)), "invalid_token");
  const shared = await bearer(other);
  const refused = await refusalOf(() => callers().ofTenant("t2", shared));
  assertEquals([refused.reason, refused.status, refused.code], [
    "tenant_mismatch",
    403,
    "forbidden",
  ]);
});

Deno.test("the API rejects a token meant for brokers unless configured to accept it", async () => {
  const header = await bearer(RFC_KEY, { aud: "felix-broker" });
  assertEquals(await reasonOf(() => callers().ofTenant("t1", header)), "invalid_token");
  assertEquals(await reasonOf(() => callers().ofCluster(header)), "invalid_token");
  await callers({ acceptBrokerAudience: true }).ofTenant("t1", header);
});

Deno.test("an unknown tenant gets invalid_token, or 503 before the state is loaded", async () => {
  const header = await bearer(RFC_KEY, { tid: "t9" });
  const names = ["t9", "", "..", "../t1", "t1/", "T1", "__proto__", "constructor"];
  for (const tenant of names) {
    assertEquals(await reasonOf(() => callers().ofTenant(tenant, header)), "invalid_token", tenant);
  }
  assertEquals(await reasonOf(() => callers().ofCluster(header)), "invalid_token");
  const early = await refusalOf(() => callers({ isReady: () => false }).ofCluster(header));
  assertEquals([early.reason, early.status, early.code], ["cannot_verify", 503, "cannot_verify"]);
  const numbered = await bearer(RFC_KEY, { tid: 1 });
  assertEquals(await reasonOf(() => callers().ofCluster(numbered)), "invalid_token");
});

Deno.test("the Authorization header must hold exactly one bearer token", () => {
  assertEquals(bearerToken("bearer  a.b.c"), "a.b.c");
  const reason = (header: string | null) => assertThrows(() => bearerToken(header), Refused).reason;
  assertEquals([null, "", "  "].map(reason), Array(3).fill("missing_token"));
  const wrong = ["Bearer", "Bearer ", "Basic YTpi", "a.b.c", "Bearer a b", "Bearer a, Bearer b"];
  assertEquals(wrong.map(reason), Array(wrong.length).fill("malformed_token"));
});

const stream = tenantObject("stream", "t1", "ns", "s");

const DECISIONS: [string, Action, RbacObject, boolean][] = [
  ["tenant.manage:tenant:t1", "tenant.manage", tenantObject("tenant", "t1"), true],
  ["tenant.manage:tenant:t1", "tenant.manage", CLUSTER, false],
  ["tenant.manage:cluster:*", "tenant.manage", CLUSTER, true],
  ["tenant.manage:cluster:*", "tenant.manage", tenantObject("tenant", "t1"), false],
  ["node.manage:node:a", "node.manage", nodeObject("a"), true],
  ["node.manage:node:a", "node.manage", nodeObject("b"), false],
  ["node.manage:node:a", "node.manage", nodeObject("*"), false],
  ["node.manage:node:a", "node.manage", CLUSTER, false],
  ["node.manage:cluster:*", "node.manage", nodeObject("a"), true],
  ["node.view:cluster:*", "node.manage", nodeObject("a"), false],
  ["stream.manage:stream:t1/ns/*", "stream.manage", stream, true],
  ["stream.manage:stream:t1/ns/*", "stream.manage", tenantObject("stream", "t1", "*", "s"), false],
  ["stream.manage:stream:t1/ns/s", "stream.manage", tenantObject("stream", "t1", "ns", "*"), false],
  ["ns.manage:namespace:t1/ns", "ns.manage", tenantObject("namespace", "t1", "ns/x"), false],
  ["ns.manage:namespace:t1/ns", "ns.manage", tenantObject("namespace", "t1", "ns/../x"), false],
  ["ns.manage:namespace:t1/ns", "ns.manage", tenantObject("namespace", "t2", "ns"), false],
];

Deno.test("special characters in a path cannot widen a permission", () => {
  for (const [held, action, object, allowed] of DECISIONS) {
    const permissions = [parsePermission("t1", held)!];
    const demand = () => requirePermission(permissions, action, object);
    if (allowed) demand();
    else assertEquals(assertThrows(demand, Refused).reason, "forbidden", `${held} for ${action}`);
  }
});

Deno.test("a listing is limited to the caller's scopes, and forbidden if it has none", () => {
  const permissions = [parsePermission("t1", "stream.manage:stream:t1/ns/s")!];
  assertEquals(requireScopes(permissions, "stream.manage"), [stream]);
  const refused = assertThrows(() => requireScopes(permissions, "cache.manage"), Refused);
  assertEquals(refused.reason, "forbidden");
});
