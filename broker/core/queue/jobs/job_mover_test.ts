// Dead and stuck jobs do not block retention, and are not lost to it (spec/jobs.md §4).

import { assert, assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, keyed, listed } from "../testing/job_fixture.ts";
import { floorIn } from "./retention_floor.ts";

/** Runs a retention pass that removes every record, except those that jobs still need. */
async function retain(world: GroupWorld, maxBytes = Infinity): Promise<void> {
  await world.time.pass(1000);
  const until = await world.log.roll();
  await world.groups.jobs.makeRoom(until, maxBytes);
  await world.log.trimBefore((await floorIn(world.journalLog))!);
}

async function finishMany(world: GroupWorld): Promise<void> {
  const added = await addNumbered(world, 20);
  await claim(world, 20);
  for (const { offset } of added) await world.group().ack({ offset: offset! });
}

for (const restarts of [false, true]) {
  Deno.test(`jobs moved to the journal survive${restarts ? " through crashes" : ""}`, async () => {
    const world = await GroupWorld.open();
    const step = () => restarts ? world.crash() : undefined;
    await world.groups.configure("workers", { keep: true, key_concurrency: 1 });
    await add(world, keyed("dead", "a"), keyed("retrying", "b"), keyed("blocked", "b"));
    await world.poll(3);
    await world.group().deadLetter({ offset: 0 });
    await world.group().nack({ offset: 1, attempts: 1 }, 3_600_000);
    await finishMany(world);
    await retain(world);
    assertEquals(world.log.base, world.log.tail);
    await step();
    assertEquals(await world.poll(3), "");
    await step();
    const jobs = world.group().refreshJobs();
    assertEquals(jobs.counts(), { waiting: 1, active: 0, retrying: 1, parked: 0, dead: 1 });
    assertEquals([await listed(world, "waiting"), await listed(world, "dead")], [[2], [0]]);
    const [letter] = await world.group().readDeadLetters(0);
    assertEquals(new TextDecoder().decode(letter!.payload), "dead");

    await add(world, keyed("later", "b"));
    await world.groups.actions.redrive(world.group(), 0);
    await world.groups.actions.promote(world.group(), 1);
    await step();
    assertEquals(await world.poll(9), "0=dead#1 1=retrying#2");
    for (const offset of [0, 1]) await world.group().ack({ offset });
    await step();
    assertEquals(await world.poll(9), "2=blocked#1");
    await world.group().ack({ offset: 2 });
    assertEquals(await world.poll(9), "23=later#1");
    await world.time.pass(2000);
    assertEquals([world.journal.jobs.moved.size, world.counters.trimmed], [0, 0]);
  });
}

Deno.test("a job awaiting a retry survives retention of its record, and then a crash", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { keep: true, key_concurrency: 1 });
  await add(world, keyed("due", "a"));
  await world.poll(1);
  await finishMany(world);
  await world.group().nack({ offset: 0, attempts: 1 }, 0);
  await retain(world);
  assertEquals(world.log.base, world.log.tail);
  await world.crash();
  assertEquals(await world.poll(1), "0=due#2");
});

Deno.test("retention copies some dead jobs to the journal, but no waiting backlog", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 10);
  await retain(world);
  assertEquals([world.journal.jobs.moved.size, world.log.base], [0, 0]);
  await world.poll(10);
  for (let offset = 0; offset < 10; offset++) await world.group().deadLetter({ offset });
  await finishMany(world);
  await retain(world, 150);
  await retain(world, 150);
  const { size } = world.journal.jobs.moved;
  assert(size > 0 && size < 10, `${size} jobs were moved`);
  assertEquals((await listed(world, "dead")).length, 10);
});

Deno.test("dead jobs are discarded after their retention, and by default never", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 2);
  await world.poll(2);
  await world.group().deadLetter({ offset: 0 });
  await world.time.pass(20_000);
  await world.group().deadLetter({ offset: 1 });
  await world.crash();
  assertEquals(world.group().deadLetters(), [0, 1]);
  await world.groups.configure("workers", { dead_retention_ms: 10_000 });
  await world.time.pass(2000);
  assertEquals(world.group().deadLetters(), [1]);
  await world.time.pass(10_000);
  assertEquals(await listed(world, "cancelled"), [0, 1]);
});

Deno.test("a queue's retention is the longest of the groups that retain their jobs", async () => {
  const world = await GroupWorld.open();
  const retentionMs = () => world.journal.jobs.checkpoint!.retention_ms;
  await world.groups.configure("workers", { retention_ms: 1000 });
  assertEquals([retentionMs(), world.group().policy.settings.keep], [1000, true]);
  await world.groups.configure("workers", { retention_ms: 5 }, true);
  await world.groups.configure("audit", { keep: true });
  assertEquals(retentionMs(), undefined);
  await world.groups.configure("audit", { retention_ms: 900 });
  assertEquals(retentionMs(), 1000);
});

Deno.test("many small dead jobs make way for a few large finished ones", async () => {
  const world = await GroupWorld.open();
  const dead = await addNumbered(world, 100);
  await world.poll(100);
  await Promise.all(dead.map(({ offset }) => world.group().deadLetter({ offset: offset! })));
  await retain(world);
  assert(world.log.base === 0 && world.groups.jobs.heldBackBytes > 1000);
  await add(world, keyed("x".repeat(100_000), "a"));
  await world.poll(1);
  await world.group().ack({ offset: 100 });
  await retain(world);
  assertEquals([world.log.base, (await listed(world, "dead", true)).length], [101, 100]);
  assertEquals(world.groups.jobs.heldBackBytes, world.journal.jobs.movedBytes);
});

Deno.test("a pass of retention does not read all dead letters", async () => {
  const world = await GroupWorld.open();
  const dead = await addNumbered(world, 1000);
  await world.time.pass(2000);
  await world.poll(1000);
  const reason = "x".repeat(200);
  await Promise.all(dead.map((at) => world.group().deadLetter({ offset: at.offset! }, reason)));
  await world.time.pass(2000);
  let bytes = 0;
  world.disk.beforeRead = (_path, _position, length) => bytes += length;
  assertEquals(await floorIn(world.journalLog), 0);
  assert(bytes < 20_000, `${bytes} bytes were read`);
});
