// On a replicated shard, a poll delivers nothing before the leadership is confirmed. Until then no
// claim lapses, and no delivery is counted.

import { assertEquals, assertRejects } from "@std/assert";
import { CommitUnknownError } from "../committer.ts";
import { GroupWorld, settled } from "./testing/group_fixture.ts";

/** Opens a shard with one record. The test decides when its leadership is confirmed. */
async function replicatedShard() {
  const world = await GroupWorld.open(1, { maxAttempts: 2 });
  const asked: PromiseWithResolvers<void>[] = [];
  world.shard.log!.setCommitter({
    whenCommitted: (next, done) => world.log.whenCommitted(next, done),
    durable: 1,
    isStalled: false,
    onStalled: null,
    confirm: () => {
      asked.push(Promise.withResolvers());
      return asked.at(-1)!.promise;
    },
  });
  return { world, asked };
}

Deno.test("a poll that fails its leadership check uses up no delivery attempt", async () => {
  const { world, asked } = await replicatedShard();
  for (let attempt = 0; attempt < 3; attempt++) {
    const refused = assertRejects(() => world.poll(1, { visibilityMs: 100 }), CommitUnknownError);
    await settled();
    await world.time.pass(1000);
    assertEquals(await world.poll(1), "", "it is still with the first one");
    asked.at(-1)!.reject(new CommitUnknownError("quorum_timeout"));
    await refused;
  }
  const poll = world.poll(1);
  await settled();
  asked.at(-1)!.resolve();
  assertEquals(await poll, "0#1");
  await world.close();
});

Deno.test("a claim's visibility timeout starts only after the poll's quorum check", async () => {
  const { world, asked } = await replicatedShard();
  const first = world.poll(1, { visibilityMs: 100 });
  await settled();
  await world.time.pass(1000);
  asked.at(-1)!.resolve();
  assertEquals(await first, "0#1");
  await world.time.pass(99);
  assertEquals(await world.poll(1), "");
  await world.time.pass(1);
  const second = world.poll(1);
  await settled();
  asked.at(-1)!.resolve();
  assertEquals(await second, "0#2");
  await world.close();
});
