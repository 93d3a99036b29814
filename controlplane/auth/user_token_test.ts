// Which permissions a caller may pass on to its users.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { formatPermission, parsePermission } from "./permissions.ts";
import { Refused } from "./refusal.ts";
import { userPermissions } from "./user_token.ts";

function pass(held: string[], wanted: string[]): string[] {
  const parsed = held.map((text) => parsePermission("t", text)!);
  assert(!parsed.includes(null!));
  return userPermissions("t", parsed, wanted)
    .map((each) => typeof each === "string" ? each : formatPermission(each));
}

Deno.test("a user gets the requested permissions if the caller holds them", () => {
  for (
    const [held, wanted] of [
      ["stream.subscribe:stream:t/ns/*", "stream.read:stream:t/ns/room-7"],
      ["stream.publish:stream:t/ns/room-*", "stream.append:stream:t/ns/room-7*"],
      ["stream.subscribe:stream:t/ns/a", "group.consume:group:t/ns/a/g"],
      ["cache.read:cache:t/ns/c", "cache.read:cache:t/ns/c/room-7:*"],
    ] as const
  ) assertEquals(pass([held], [wanted]), [wanted]);
});

Deno.test("a user token is refused with the name of the permission that the caller lacks", () => {
  for (
    const [held, wanted] of [
      ["stream.read:stream:t/ns/a", "stream.subscribe:stream:t/ns/a"],
      ["stream.read:stream:t/ns/a", "group.consume:group:t/ns/a/g"],
      ["stream.read:stream:t/ns/room-*", "stream.read:stream:t/ns/*"],
      ["stream.read:stream:t/ns/room-*", "stream.read:stream:t/ns/room*"],
      ["cache.read:cache:t/ns/c/a*", "cache.read:cache:t/ns/c"],
      // Brokers ignore permissions on a tenant, so the caller itself could not read the stream.
      ["stream.read:tenant:t", "stream.read:stream:t/ns/a"],
    ] as const
  ) assertThrows(() => pass([held], [wanted]), Refused, `does not have ${wanted}`);
});

Deno.test("a user token can carry only permissions on its own tenant's data", () => {
  const held = ["tenant.manage:tenant:t", "rbac.view:tenant:t", "node.view:cluster:*"];
  for (const wanted of [...held, "rbac.view:stream:t/ns/a", "stream.read:stream:u/ns/a", "x"]) {
    assertThrows(() => pass(held, [wanted]), Refused, "no permission on data");
  }
});

Deno.test("a caller restricted to one consumer group passes that restriction on", () => {
  const held = ["stream.subscribe:stream:t/ns/a", "group.consume:group:t/ns/a/mine"];
  assertEquals(pass(held, [held[0]!]), held);
  assertThrows(() => pass(held, ["group.consume:group:t/ns/a/other"]), Refused);
});

Deno.test("a user token for one stream inherits group permissions only for that stream", () => {
  const held = ["stream.subscribe:stream:t/*/*", "group.consume:group:t/*/*/*"];
  const wanted = "stream.subscribe:stream:t/ns/a";
  assertEquals(pass(held, [wanted]), [wanted, "group.consume:group:t/ns/a/*"]);
});

Deno.test("a caller may put group.read in a user token for groups it may read or consume", () => {
  const [all, mine] = ["group.read:stream:t/ns/a", "group.read:group:t/ns/a/mine"];
  const limited = ["stream.subscribe:stream:t/ns/a", "group.consume:group:t/ns/a/mine"];
  assertEquals(pass([limited[0]!], [all]), [all]);
  assertEquals(pass(limited, [mine]), [mine]);
  assertThrows(() => pass(limited, [all]), Refused);
  assertEquals(pass([all, mine], [all]), [all, mine]);
  assertThrows(() => pass([all], ["group.consume:stream:t/ns/a"]), Refused);
});

Deno.test("a permission on subjects needs that on the stream, and passes on no group", () => {
  const held = ["stream.subscribe:stream:t/ns/a", "group.consume:group:t/ns/a/mine"];
  for (const subjects of ["users.7", "users.7.*", "a/b:c"]) {
    const wanted = `stream.subscribe:stream:t/ns/a/${subjects}`;
    assertEquals(pass(held, [wanted]), [wanted]);
  }
  assertEquals(pass(held, ["stream.read:stream:t/ns/a/x.>"]), ["stream.read:stream:t/ns/a/x.*"]);
  assertThrows(() => pass(held, ["stream.append:stream:t/ns/a/x"]), Refused, "does not have");
  const wrong = ["read:stream:t/ns/a/*.paid", "read:stream:t/ns/*/x", "trim:stream:t/ns/a/x"];
  for (const text of wrong) {
    assertThrows(() => pass(held, [`stream.${text}`]), Refused, "no permission on subjects");
  }
});

Deno.test("a permission on a filter needs that on the stream, and is passed on as it is", () => {
  const held = ["stream.subscribe:stream:t/ns/a", "group.consume:group:t/ns/a/mine"];
  const wanted = ["*", ">", "*.paid", "a/b.>"].map((each) => `stream.read:filter:t/ns/a/${each}`);
  assertEquals(pass(held, wanted), wanted);
  assertThrows(() => pass(held, ["stream.read:filter:t/ns/b/x"]), Refused, "does not have");
  for (const text of ["t/ns/a/>.x", "t/ns/a/x.", "t/ns/a/x..y", "t/ns/*/x", "t/ns/a", "u/ns/a/x"]) {
    const permission = `stream.read:filter:${text}`;
    assertThrows(() => pass(held, [permission]), Refused, "no permission on subjects");
  }
});
