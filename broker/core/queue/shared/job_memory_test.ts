// What a shard does when failed jobs fill the job memory, and after the clock has jumped
// (spec/jobs.md §3, §8).

import { assert, assertEquals, assertLess } from "@std/assert";
import { GroupWorld, PLAIN_POLL, resultOf } from "../testing/group_fixture.ts";
import { addNumbered, claim, job } from "../testing/job_fixture.ts";
import { CHARGES } from "./job_memory.ts";

async function withBudget(budgetBytes: number): Promise<GroupWorld> {
  const world = await GroupWorld.open();
  Object.assign(world.jobEnvironment, { budgetBytes });
  return world;
}

/** Fails up to 50 jobs; resolves to how many there were. */
async function failSome(world: GroupWorld): Promise<number> {
  const group = world.group();
  const worker = { id: 1, token: group.nextToken(), free: Infinity, isDurable: true };
  const records = await group.poll({ ...PLAIN_POLL, maxRecords: 50, worker });
  await Promise.all(
    records.map(({ offset, attempts }) => group.nack({ offset, attempts }, 1, { reason: "down" })),
  );
  await world.time.pass(5);
  return records.length;
}

async function withStep(world: GroupWorld) {
  const [added] = await addNumbered(world, 1);
  const delivery = { offset: added!.offset!, attempts: 1, token: (await claim(world, 1)).token };
  await world.groups.jobs.saveSteps(world.group(), delivery, { steps: [Uint8Array.of(1)] });
  return delivery;
}

for (const priority of [0, 1]) {
  Deno.test(`a failing backlog of priority ${priority} stops at the memory limit`, async () => {
    const world = await withBudget(200_000);
    for (let at = 0; at < 4; at++) await addNumbered(world, 1000, { attempts: 2, priority });
    while (await failSome(world) > 0) assertLess(world.jobEnvironment.usedBytes, 350_000);
    const dead = world.group().deadLetters();
    assert(dead.length > 400 && dead.length < 2000, `${dead.length} dead jobs`);
    assert(world.warnings[0]!.includes("retry or discard them"));
    assertEquals(await resultOf(() => addNumbered(world, 1)), "limit_exceeded fatal");

    await world.crash();
    assertLess(dead.length * CHARGES.deadLetter, world.jobEnvironment.usedBytes);
    const { actions, queries } = world.groups;
    assertEquals((await queries.get(world.group(), dead[0]!))!.reason, "down");
    await actions.discard(world.group(), dead[0]!);
    assertEquals(await actions.redriveMany(world.group(), dead), dead.slice(1));
    assert(await world.poll(1) !== "");
    await world.groups.actions.drain(world.group(), undefined, false);
    assertEquals(await resultOf(() => addNumbered(world, 1)), "ok");
  });
}

Deno.test("a healthy queue keeps working while other shards have all the memory", async () => {
  const world = await withBudget(200_000);
  await addNumbered(world, 10, { attempts: 1 });
  await failSome(world);
  world.jobEnvironment.usedBytes += 200_000;
  await addNumbered(world, 1);
  assertEquals(await world.poll(1), "10#1");
});

Deno.test("failed jobs beyond the budget leave space for another queue's ids", async () => {
  const [failing, healthy] = [await GroupWorld.open(), await GroupWorld.open()];
  healthy.jobEnvironment = failing.jobEnvironment;
  await healthy.crash();
  Object.assign(failing.jobEnvironment, { budgetBytes: 100_000 });
  await addNumbered(failing, 1000, { attempts: 1 });
  while (await failSome(failing) > 0);
  assertLess(100_000, failing.jobEnvironment.usedBytes);
  assertEquals(await resultOf(() => addNumbered(healthy, 1, { id: "a" })), "ok");
  assertEquals(await resultOf(() => addNumbered(failing, 1, { id: "a" })), "limit_exceeded fatal");
});

Deno.test("finished jobs give up their steps when memory is scarce", async () => {
  const world = await withBudget(200_000);
  await world.group().ack(await withStep(world));
  await world.time.pass(5000);
  assertEquals(world.groups.jobs.steps.isEmpty, false);
  world.jobEnvironment.usedBytes += 150_000;
  await world.time.pass(5000);
  assertEquals(world.groups.jobs.steps.isEmpty, true);
});

Deno.test("a sleep ends when the wall clock jumps past its end", async () => {
  const world = await GroupWorld.open();
  await world.group().park(await withStep(world), { delayMs: 3_600_000, wakes: 0 });
  world.wallOffsetMs += 1_800_000;
  await world.time.pass(60_000);
  assertEquals((await claim(world, 1)).got, "");
  const waiting = claim(world, 1, { waitMs: 1500 });
  await world.time.pass(100);
  world.wallOffsetMs += 1_800_000;
  await world.time.pass(1500);
  assertEquals((await waiting).got, "0#1");
});

for (const hasNonces of [false, true]) {
  const kind = hasNonces ? "with" : "without";
  Deno.test(`drained timers ${kind} nonces free their memory, and stay drained`, async () => {
    const world = await withBudget(200_000);
    const send = (producer: string, length: number) => {
      const jobs = Array.from({ length }, (_, at) => {
        return job("", { id: producer + at, dueMs: 2 ** 42, ...hasNonces && { nonce: at + 1 } });
      });
      return world.groups.jobs.add(
        { producer, sequence: 1, jobs, source: world.source },
        "workers",
      );
    };
    await send("first", 800);
    await world.groups.actions.drain(world.group(), undefined, true);
    await world.time.pass(2000);
    await send("second", 300);
    await send("first", 800);
    assertEquals(world.groups.jobs.ledger.timerCount, 300);

    await world.crash();
    for (let second = 0; second < 90; second++) await world.time.pass(1000);
    await send("first", 800);
    assertEquals(world.groups.jobs.ledger.timerCount, 300);
    for (let second = 0; second < 240; second++) await world.time.pass(1000);
    assertLess(world.jobEnvironment.usedBytes, 320 * CHARGES.timer);
  });
}
