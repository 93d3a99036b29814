// A claim that nobody extends ends although its shard keeps getting new leaders, and an outage
// takes nothing from a claim (spec/jobs.md §5).

import { assert, assertEquals } from "@std/assert";
import { groupTest, type GroupWorld, resultOf } from "../testing/group_fixture.ts";
import { addNumbered, claim } from "../testing/job_fixture.ts";

/** The default length of a claim. */
const CLAIM_MS = 30_000;

/** Claims a new job. A claim that is not started is stored in a batch. */
async function claimed(world: GroupWorld, isStarted = true) {
  await addNumbered(world, 1);
  const delivery = { offset: 0, attempts: 1, token: (await claim(world, 1)).token };
  const extend = async (): Promise<void> => {
    world.group().extend(delivery, CLAIM_MS);
    await world.group().claimCommitted(0);
  };
  if (isStarted) await extend();
  return extend;
}

/** Lets a new leader serve for up to `termMs`; returns after how long it redelivered the job. */
async function lead(world: GroupWorld, termMs: number): Promise<number | null> {
  await world.restart();
  for (let servedMs = 0; servedMs <= termMs; servedMs += 1000) {
    if (servedMs > 0) await world.time.pass(1000);
    if ((await claim(world, 1, { id: 2 })).got !== "") return servedMs;
    await world.group().committed();
  }
  return null;
}

for (const isStarted of [true, false]) {
  const what = isStarted ? "a started claim" : "an unstarted claim";
  groupTest(`${what} of a dead worker ends under leaders that keep changing`, 0, async (world) => {
    await claimed(world, isStarted);
    let terms = 0;
    let lastMs: number | null = null;
    while (terms < 20 && (lastMs = await lead(world, 7000)) === null) terms++;
    assert(lastMs !== null, "the job is still claimed");
    const servedMs = 7000 * terms + lastMs;
    assert(servedMs >= CLAIM_MS && servedMs <= 2 * CLAIM_MS, `it ended after ${servedMs} ms`);
  });
}

groupTest("an outage or a step of the clock takes nothing from a claim", 0, async (world) => {
  await claimed(world);
  assertEquals(await lead(world, 8000), null);
  world.time.jump(10 * CLAIM_MS);
  world.wallOffsetMs += 86_400_000;
  assertEquals(await lead(world, CLAIM_MS), CLAIM_MS - 8000);
});

groupTest("an extension gives an inherited claim its whole length again", 0, async (world) => {
  const extend = await claimed(world);
  assertEquals(await lead(world, 8000), null);
  await extend();
  await world.time.pass(9000);
  assertEquals(await lead(world, CLAIM_MS), CLAIM_MS);
});

groupTest("a leader counts its time while a poll waits", 0, async (world) => {
  await claimed(world);
  await world.restart();
  const polled = claim(world, 1, { id: 2, waitMs: 9000 });
  await world.time.pass(9000);
  assertEquals((await polled).got, "");
  assertEquals(await lead(world, CLAIM_MS), CLAIM_MS - 8000);
});

groupTest("a leader counts its time while nobody polls", 0, async (world) => {
  await claimed(world);
  assertEquals(await lead(world, 0), null);
  await world.time.pass(9000);
  assertEquals(await lead(world, CLAIM_MS), CLAIM_MS - 8000);
});

groupTest("a worker has five seconds to reach a new leader", 0, async (world) => {
  const extend = await claimed(world);
  for (const termMs of [16_000, 8000, 4000, 4000, 4000]) {
    assertEquals(await lead(world, termMs), null);
  }
  assertEquals(await resultOf(extend), "ok");
});

for (const isDeleted of [false, true]) {
  const what = isDeleted ? "does not revive a deleted group" : "counts in a new group";
  groupTest(`after a restart, a worker's late ack or nack ${what}`, 3, async (world) => {
    const token = world.group().nextToken();
    await world.poll(2, { worker: { id: 1, token, free: 2, isDurable: false } });
    if (isDeleted) await world.group().delete();
    await world.restart();
    const results = [
      await resultOf(() => world.group().ack({ offset: 0, attempts: 1, token })),
      await resultOf(() => world.group().nack({ offset: 1, attempts: 1, token }, 0)),
    ];
    assertEquals(results, Array(2).fill(isDeleted ? "stale_claim fatal" : "ok"));
    assertEquals(await world.poll(3), isDeleted ? "0#1 1#1 2#1" : "1#2 2#1");
  });
}
