// A long job that is due again waits a moment for the worker that has parked it, and never for one
// that is gone (spec/jobs.md §8).

import { assertEquals } from "@std/assert";
import { GroupWorld, PLAIN_POLL, settled } from "../testing/group_fixture.ts";
import { add, claim, job, keyed } from "../testing/job_fixture.ts";
import { AWAIT_WORKER_MS } from "./last_workers.ts";

const STEP = new TextEncoder().encode('{"kind":"step"}');

/** Gives a worker the next job, which stores enough steps to count as long, and parks. */
async function runAndPark(world: GroupWorld, id: number): Promise<void> {
  const group = world.group();
  const { got, token } = await claim(world, 1, { id });
  const delivery = { offset: parseInt(got), attempts: 1, token };
  await world.groups.jobs.saveSteps(group, delivery, { steps: Array(8).fill(STEP) });
  await group.park(delivery, { delayMs: 3_600_000, wakes: 1 });
}

/** A world in which worker 1 has parked job 0 twice, and has just got it. */
async function parkedBy1(hasKeys: boolean): Promise<GroupWorld> {
  const world = await GroupWorld.open();
  await add(world, hasKeys ? keyed("0", "a") : job("0"));
  if (hasKeys) await world.groups.configure("workers", { key_concurrency: 1 });
  await runAndPark(world, 1);
  await world.group().wake(0, 1);
  await runAndPark(world, 1);
  return world;
}

for (const hasKeys of [false, true]) {
  const test = (name: string, run: (world: GroupWorld) => Promise<void>) =>
    Deno.test(`${name}${hasKeys ? ", with keys" : ""}`, async () => {
      const world = await parkedBy1(hasKeys);
      await run(world);
      world.group().verify();
      await world.close();
    });

  test("a job waits for its worker's next poll", async (world) => {
    await world.group().wake(0, 1);
    assertEquals((await claim(world, 5, { id: 2 })).got, "");
    assertEquals((await claim(world, 5, { id: 1 })).got, "0#1");
  });

  test("a waiting poll of another worker gets the job after a moment", async (world) => {
    let got: string | undefined;
    void claim(world, 5, { id: 2, waitMs: 10_000 }).then((answer) => got = answer.got);
    await settled();
    await world.group().wake(0, 1);
    await world.time.pass(AWAIT_WORKER_MS - 1);
    assertEquals(got, undefined);
    await world.time.pass(1);
    assertEquals(got, "0#1");
  });

  test("a job does not wait for a worker that no longer polls", async (world) => {
    await world.time.pass(AWAIT_WORKER_MS);
    await world.group().wake(0, 1);
    assertEquals((await claim(world, 5, { id: 2 })).got, "0#1");
  });

  test("a job does not wait for a worker that has just stopped", async (world) => {
    const worker = { id: 1, token: 7, free: 1, isDurable: true };
    const stopWaiting = AbortSignal.abort();
    await world.group().poll({ ...PLAIN_POLL, maxRecords: 1, waitMs: 1000, worker, stopWaiting });
    await world.group().wake(0, 1);
    assertEquals((await claim(world, 5, { id: 2 })).got, "0#1");
  });

  test("a reserved job can be cancelled, and survives a crash", async (world) => {
    await world.group().wake(0, 1);
    await world.crash();
    await runAndPark(world, 2);
    await world.group().wake(0, 1);
    await runAndPark(world, 2);
    await world.group().wake(0, 1);
    assertEquals(await world.groups.actions.cancel(world.group(), 0), true);
    await world.time.pass(AWAIT_WORKER_MS);
    assertEquals((await claim(world, 5, { id: 2 })).got, "");
  });

  test("a reserved job is delivered once after the limits have changed", async (world) => {
    await world.group().wake(0, 1);
    await world.groups.configure("workers", { key_concurrency: 2 });
    assertEquals((await claim(world, 5, { id: 1 })).got, "0#1");
    await world.time.pass(AWAIT_WORKER_MS);
    assertEquals((await claim(world, 5, { id: 2 })).got, "");
  });
}

Deno.test("jobs that are woken together each go to their own worker", async () => {
  const world = await GroupWorld.open();
  await add(world, job("0"), job("1"));
  await runAndPark(world, 1);
  await runAndPark(world, 2);
  const polls = [3, 2, 1].map((id) => claim(world, 5, { id, waitMs: 1000 }));
  await settled();
  await Promise.all([0, 1].map((offset) => world.group().wake(offset, 1)));
  await world.time.pass(1000);
  assertEquals((await Promise.all(polls)).map(({ got }) => got), ["", "1#1", "0#1"]);
  await world.close();
});
