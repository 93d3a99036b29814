// Scoped administrators cannot grant permissions outside their scope, even indirectly.

import { assertEquals } from "@std/assert";
import { parsePermission } from "./permissions.ts";
import {
  mayAssignRole,
  mayUnassignRole,
  mayWritePolicy,
  scopesOf,
  visibleGroupings,
  visiblePolicies,
} from "./rbac_administration.ts";
import { parseObject } from "./rbac_object.ts";

const scopes = (...texts: string[]) => texts.map((text) => parseObject(text)!);
const namespaceAdmin = scopes("namespace:t1/pay");
const tenantAdmin = scopes("tenant:t1");

Deno.test("an administrator writes policies only within its scope", () => {
  const allowed = ["namespace:t1/pay", "stream:t1/pay/*", "cache:t1/pay/c", "group:t1/pay/s/*"];
  const refused = [
    "tenant:t1",
    "tenant:t2",
    "namespace:t1/*",
    "stream:t1/*/*",
    "stream:t2/pay/s",
    "cluster:*",
    "node:x",
  ];
  for (const text of allowed) {
    assertEquals(mayWritePolicy(namespaceAdmin, parseObject(text)!), true);
  }
  for (const text of refused) {
    assertEquals(mayWritePolicy(namespaceAdmin, parseObject(text)!), false, text);
  }
  for (const text of ["cluster:*", "node:x", "tenant:t2"]) {
    assertEquals(mayWritePolicy(tenantAdmin, parseObject(text)!), false, text);
  }
  assertEquals(mayWritePolicy(scopes("cluster:*"), parseObject("node:x")!), true);
  assertEquals(mayWritePolicy(scopes("cluster:*"), parseObject("tenant:t1")!), false);
});

const RULES = {
  policies: [
    { subject: "payer", action: "stream.publish", object: "stream:t1/pay/*" },
    { subject: "mixed", action: "stream.publish", object: "stream:t1/pay/*" },
    { subject: "mixed", action: "stream.publish", object: "stream:t1/hr/*" },
    { subject: "leads-up", action: "stream.publish", object: "stream:t1/pay/*" },
    { subject: "admin", action: "tenant.manage", object: "tenant:t1" },
    { subject: "operator", action: "tenant.manage", object: "cluster:*" },
  ],
  groupings: [{ user: "leads-up", role: "admin" }, { user: "bob", role: "payer" }],
};

Deno.test("assigning a role needs all its policies in scope, also inherited ones", () => {
  const roles = ["payer", "mixed", "leads-up", "admin", "operator", "empty"];
  const given = (by: typeof tenantAdmin) =>
    roles.filter((role) => mayAssignRole("t1", by, role, RULES));
  assertEquals(given(namespaceAdmin), ["payer"]);
  assertEquals(given(tenantAdmin), ["payer", "mixed", "leads-up", "admin"]);
  assertEquals(given([]), []);
  const taken = (by: typeof tenantAdmin) =>
    roles.filter((role) => mayUnassignRole("t1", by, role, RULES));
  assertEquals(taken(namespaceAdmin), ["payer"]);
  assertEquals(taken(tenantAdmin), ["payer", "mixed", "leads-up", "admin", "empty"]);
});

Deno.test("a viewer sees the policies in its scope, and who is assigned their roles", () => {
  const seen = visiblePolicies("t1", namespaceAdmin, RULES.policies);
  assertEquals(seen.map(({ subject }) => subject), ["payer", "mixed", "leads-up"]);
  assertEquals(visibleGroupings("t1", namespaceAdmin, RULES), [{ user: "bob", role: "payer" }]);
  assertEquals(visibleGroupings("t1", tenantAdmin, RULES), RULES.groupings);
});

Deno.test("scopesOf returns the objects on which a caller holds a given action", () => {
  const held = ["rbac.view:tenant:t1", "rbac.policy.manage:namespace:t1/pay"]
    .map((text) => parsePermission("t1", text)!);
  assertEquals(scopesOf(held, "rbac.policy.manage"), namespaceAdmin);
});
