// `felix shard show` describes each broker by its role.

import { assertEquals } from "@std/assert";
import { stateOf } from "./inspect_command.ts";

Deno.test("shard show: a follower is described by its replica", () => {
  const follower = {
    role: "follower",
    serving: false,
    reason: "not_assigned_here",
    detail: null,
    leader: "node-2",
    tail: 0n,
  } as const;
  assertEquals(stateOf(follower), "following node-2");
  assertEquals(stateOf({ ...follower, tail: null }), "no open replica");
  assertEquals(stateOf({ ...follower, tail: null, detail: "damaged" }), "damaged");
  assertEquals(stateOf({ ...follower, role: "none" }), "not_assigned_here");
  assertEquals(stateOf({ ...follower, role: "leader", reason: "fencing" }), "fencing");
  assertEquals(stateOf({ ...follower, role: "leader", serving: true }), "serving");
});
