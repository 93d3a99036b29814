// Tests which refusals by a follower make the leader halt replication to it.

import { assertEquals, assertStrictEquals } from "@std/assert";
import { refusal } from "../messages.ts";
import { afterRefusal, freshCursor } from "./cursor.ts";

Deno.test("a follower that refuses both a log reset and a rebuild is marked as diverged", () => {
  const conflict = refusal("log_conflict", "this broker's replica is damaged");
  const behind = afterRefusal(freshCursor(0), "bootstrap", conflict);
  assertEquals(behind.halted, "needs_bootstrap");
  const damaged = afterRefusal(behind, "rebuild", conflict);
  assertEquals(damaged.halted, "diverged");
  assertStrictEquals(afterRefusal(damaged, "rebuild", conflict), damaged);
});
