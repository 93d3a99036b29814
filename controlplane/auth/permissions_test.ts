// Parsing of permissions, and what they allow.

import { assertEquals } from "@std/assert";
import {
  ACTIONS,
  allows,
  formatPermission,
  isBrokerAction,
  parsePermission,
} from "./permissions.ts";
import { parseObject } from "./rbac_object.ts";

Deno.test("a permission splits at its first colon and round-trips", () => {
  const text = "stream.publish:stream:t1/ns/*";
  const permission = parsePermission("t1", text)!;
  assertEquals(permission.action, "stream.publish");
  assertEquals(permission.object.path, ["ns", "*"]);
  assertEquals(formatPermission(permission), text);
});

Deno.test("an unparsable permission grants nothing", () => {
  const refused = ["", ":", "stream.publish", "stream.publish:", "fly:stream:t1/a/b"];
  const inside = [
    "toString:tenant:t1",
    "stream.publish:stream:t1/*/b",
    " node.view:cluster:*",
    "ns.manage:tenant:t2",
  ];
  for (const text of [...refused, ...inside]) assertEquals(parsePermission("t1", text), null, text);
});

Deno.test("brokers know every permission action but node.* and token.delegate", () => {
  const unknown = ACTIONS.filter((action) => !isBrokerAction(action));
  assertEquals(unknown, ["node.view", "node.manage", "token.delegate"]);
});

Deno.test("a permission allows only its action within its scope", () => {
  const held = [parsePermission("t1", "stream.manage:stream:t1/ns/*")!];
  const target = parseObject("stream:t1/ns/s")!;
  assertEquals(allows(held, "stream.manage", target), true);
  assertEquals(allows(held, "stream.publish", target), false);
  assertEquals(allows(held, "stream.manage", parseObject("stream:t1/other/s")!), false);
  assertEquals(allows([], "stream.manage", target), false);
});
