// Role inheritance and implied permissions, checked against each row of spec/auth.md §8.5.

import { assertEquals } from "@std/assert";
import { effectivePermissions } from "./effective_permissions.ts";
import { formatPermission } from "./permissions.ts";
import { groupsOfIssuers, groupSubject, withUnscopedGroups } from "./providers/provider_groups.ts";
import type { Grouping, Policy } from "../model/records.ts";

/** Parses policies written as `subject action object`. */
function policies(...lines: string[]): Policy[] {
  return lines.map((line) => {
    const [subject = "", action = "", object = ""] = line.split(" ");
    return { subject, action, object };
  });
}

/** Parses role assignments written as `user > role`. */
function groupings(...lines: string[]): Grouping[] {
  return lines.map((line) => {
    const [user = "", role = ""] = line.split(" > ");
    return { user, role };
  });
}

function permissionsOf(
  rules: { policies: Policy[]; groupings?: Grouping[] },
  groups: string[] = [],
): string[] {
  const known = { groupings: [], ...rules };
  return effectivePermissions("t1", { id: "alice", groups }, known).map(formatPermission);
}

const NAMESPACE_PERMISSIONS = (inside: string) => [
  `cache.manage:cache:t1/${inside}`,
  `cache.read:cache:t1/${inside}`,
  `cache.write:cache:t1/${inside}`,
];
const STREAM_PERMISSIONS = (inside: string) => [
  `stream.manage:stream:t1/${inside}`,
  `stream.publish:stream:t1/${inside}`,
  `stream.subscribe:stream:t1/${inside}`,
];

Deno.test("a tenant's manager manages everything in it", () => {
  assertEquals(permissionsOf({ policies: policies("alice tenant.manage tenant:t1") }), [
    ...NAMESPACE_PERMISSIONS("*/*"),
    "ns.manage:namespace:t1/*",
    ...STREAM_PERMISSIONS("*/*"),
    "tenant.manage:tenant:t1",
  ]);
});

Deno.test("a manager of a namespace also manages its streams and caches", () => {
  assertEquals(permissionsOf({ policies: policies("alice ns.manage namespace:t1/ns") }), [
    ...NAMESPACE_PERMISSIONS("ns/*"),
    "ns.manage:namespace:t1/ns",
    ...STREAM_PERMISSIONS("ns/*"),
  ]);
});

Deno.test("only tenant and namespace permissions imply other permissions", () => {
  const alone = [
    "tenant.manage cluster:*",
    "tenant.manage namespace:t1/*",
    "tenant.manage stream:t1/*/*",
    "tenant.manage node:broker-0",
    "ns.manage tenant:t1",
    "ns.manage stream:t1/ns/*",
    "stream.manage namespace:t1/ns",
    "group.manage tenant:t1",
  ];
  for (const right of alone) {
    const found = permissionsOf({ policies: policies(`alice ${right}`) });
    assertEquals(found, [right.replace(" ", ":")]);
  }
});

Deno.test("unparsable policies and other tenants' objects grant nothing", () => {
  const rules = policies(
    "alice tenant.manage tenant:t2",
    "alice stream.publish stream:t1/*/s",
    "alice fly tenant:t1",
    "bob tenant.manage tenant:t1",
  );
  assertEquals(permissionsOf({ policies: rules }), []);
});

Deno.test("roles are transitive, cycles terminate and duplicates count once", () => {
  const rules = {
    policies: policies("a ns.manage tenant:t1", "c node.view cluster:*", "b node.view cluster:*"),
    groupings: groupings("alice > a", "a > b", "b > c", "c > a", "c > alice"),
  };
  assertEquals(permissionsOf(rules), ["node.view:cluster:*", "ns.manage:tenant:t1"]);
});

Deno.test("role inheritance stops after ten levels", () => {
  const chain = Array.from({ length: 11 }, (_, index) => `${index || "alice"} > ${index + 1}`);
  const rules = {
    policies: policies("10 node.view cluster:*", "11 node.manage cluster:*"),
    groupings: groupings(...chain),
  };
  assertEquals(permissionsOf(rules), ["node.view:cluster:*"]);
});

Deno.test("an identity provider's group grants its policies and roles to its members", () => {
  const staff = groupSubject("https://idp.example", "staff");
  assertEquals(staff, "group:https://idp.example#staff");
  const rules = {
    policies: policies(`${staff} node.view cluster:*`, "ops node.manage cluster:*"),
    groupings: groupings(`${staff} > ops`),
  };
  assertEquals(permissionsOf(rules, [staff]), ["node.manage:cluster:*", "node.view:cluster:*"]);
  assertEquals(permissionsOf(rules), []);
  assertEquals(permissionsOf(rules, [groupSubject("https://other.example", "staff")]), []);
});

Deno.test("a provider cannot claim another provider's group", () => {
  const forged = groupSubject("https://evil.example", "group:https://idp.example#staff");
  assertEquals(groupsOfIssuers([forged], ["https://idp.example"]), []);
  assertEquals(groupsOfIssuers([forged], ["https://evil.example"]), [forged]);
  assertEquals(withUnscopedGroups([forged]), [forged]);
  const plain = groupSubject("https://idp.example", "staff");
  assertEquals(withUnscopedGroups([plain]), [plain, "group:staff"]);
});
