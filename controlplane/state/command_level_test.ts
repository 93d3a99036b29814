// Commands that have to wait until every member of the group understands them.

import { assertEquals } from "@std/assert";
import { levelOf } from "./command_level.ts";

Deno.test("cache key permissions require metadata level 4", () => {
  const level = (object: string, scope: string) => {
    const policy = { subject: "role:app", action: "cache.read", object };
    return levelOf({ op: "add_rbac_policy", tenant_id: "t1", policy, scopes: [scope] });
  };
  assertEquals(level("cache:t1/ns/c", "tenant:t1"), 1);
  assertEquals(level("cache:t1/ns/c/key", "tenant:t1"), 4);
  assertEquals(level("cache:t1/ns/c", "cache:t1/ns/c/k*"), 4);
});

Deno.test("credential commands require metadata level 5", () => {
  const target = { tenant_id: "t1", name: "shop", scopes: [], secret_hash: "" };
  assertEquals(levelOf({ op: "create_credential", ...target, permissions: [], created_by: "" }), 5);
  assertEquals(levelOf({ op: "rotate_credential", ...target, grace_secs: 0 }), 5);
  assertEquals(levelOf({ op: "delete_credential", ...target }), 5);
});

Deno.test("name prefixes and read-only or append-only actions require metadata level 6", () => {
  const level = (action: string, object: string) => {
    const policy = { subject: "role:app", action, object };
    const shared = { tenant_id: "t1", scopes: ["tenant:t1"] };
    const credential = { name: "a", secret_hash: "", created_by: "" };
    const permissions = [`${action}:${object}`];
    return [
      levelOf({ op: "add_rbac_policy", ...shared, policy }),
      levelOf({ op: "create_credential", ...shared, ...credential, permissions }),
    ];
  };
  assertEquals(level("stream.publish", "stream:t1/ns/*"), [1, 5]);
  assertEquals(level("stream.publish", "stream:t1/ns/room-*"), [6, 6]);
  assertEquals(level("group.read", "stream:t1/ns/a"), [6, 6]);
  assertEquals(level("stream.read", "stream:t1/ns/a"), [6, 6]);
});

Deno.test("registering a machine's additional workers requires metadata level 6", () => {
  const level = (node_id: string) =>
    levelOf({ op: "register_node", node_id, features: [], spec: null! });
  assertEquals([level("node-1"), level("node-1.worker-2")], [1, 6]);
});
