// Controls are shown to exactly the users whose tokens allow them.

import { assertEquals } from "@std/assert";
import { allows, type Need } from "./permissions.ts";

const PLACE = { tenant: "t1", namespace: "shop" };
const CASES: readonly (readonly [permissions: string, Need, boolean])[] = [
  ["stream.read:stream:t1/shop/*", ["stream.append", "a"], false],
  ["stream.publish:stream:t1/*/*", ["stream.append", "a"], true],
  ["stream.append:stream:t1/shop/a", ["stream.publish", "a"], false],
  ["stream.publish:stream:t1/shop/a.b", ["stream.publish", "a-b"], false],
  ["stream.manage:stream:t1/shop/room-*", ["stream.manage"], true],
  ["stream.manage:stream:t1/other/*", ["stream.manage"], false],
  ["tenant.manage:tenant:t1", ["cache.manage", "a"], true],
  ["tenant.manage:tenant:t1", ["cache.create"], true],
  ["stream.manage:stream:t1/shop/a", ["stream.create"], true],
  ["cache.manage:cache:t1/shop/a", ["cache.create"], true],
  ["stream.create:stream:t1/shop/a", ["stream.manage", "a"], false],
  ["tenant.manage:tenant:t1", ["node.manage", "n1"], false],
  ["stream.manage:stream:t1/shop/a", ["group.manage", "a", "g"], true],
  [
    "stream.manage:stream:t1/shop/a group.manage:group:t1/shop/a/h",
    ["group.manage", "a", "g"],
    false,
  ],
  ["group.consume:group:t1/*/*/*", ["group.consume", "a", "g"], true],
  ["cache.write:cache:t1/shop/c/user:*", ["cache.write", "c"], true],
  ["cache.write:cache:t1/shop/c/user:*", ["cache.write", "c", "user:1"], true],
  ["cache.write:cache:t1/shop/c/user:*", ["cache.write", "c", "admin"], false],
  ["node.manage:node:n1", ["node.manage", "n2"], false],
  ["node.manage:node:ab*ba", ["node.manage", "aba"], false],
  // A regular expression would backtrack for years.
  [`node.manage:node:${"*a".repeat(20)}*b`, ["node.manage", "a".repeat(60)], false],
  ["node.manage:cluster:*", ["node.manage", "n2"], true],
  ["rbac.view:tenant:t1", ["rbac.policy.manage"], false],
];

Deno.test("permission wildcards, implied actions, groups and keys match as on the servers", () => {
  for (const [text, need, expected] of CASES) {
    const granted = { "felix-broker": text.split(" "), "felix-controlplane": text.split(" ") };
    assertEquals(allows(granted, PLACE, need), expected, `${text} for ${need}`);
  }
});

Deno.test("a control plane action is not allowed just because the token for brokers has it", () => {
  const granted = { "felix-broker": ["stream.manage:stream:t1/*/*"], "felix-controlplane": [] };
  assertEquals(allows(granted, PLACE, ["stream.manage", "a"]), false);
  assertEquals(allows(granted, PLACE, ["group.manage", "a", "g"]), true);
});
