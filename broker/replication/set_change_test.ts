// Tests a replica set change that the leader and its followers learn of at different times.

import { assertEquals } from "@std/assert";
import { assignedShard } from "./assigned_shard.ts";
import { assignmentOf, SHARD, TestDrivers } from "./testing/driver_fixture.ts";

/**
 * The committed offset after one write, if only broker `informed` has received the assignment that
 * adds `joining` as a learner.
 */
async function committedWhenOnly(informed: "a" | "b", joining = "c"): Promise<number> {
  const brokers = new TestDrivers();
  const started = { a: await brokers.start("a"), b: await brokers.start("b") };
  await brokers.assign({ replicas: ["b"] });
  const next = assignmentOf({ generation: 2, joining, joining_is_learner: true });
  await started[informed].assign(assignedShard(SHARD, next, true));
  await brokers.elapse();
  void started.a.write([{ payload: new Uint8Array(1) }]);
  await brokers.elapse();
  return started.a.leader!.committed("stream");
}

Deno.test("writes continue whichever replica learns of a replica set change first", async () => {
  assertEquals([await committedWhenOnly("a"), await committedWhenOnly("b")], [1, 1]);
});

Deno.test("a learner that does not yet know its role is not counted in a quorum", async () => {
  assertEquals(await committedWhenOnly("b", "b"), 0);
});
