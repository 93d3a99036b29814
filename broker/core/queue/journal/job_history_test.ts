// Tests that a job's outcome, errors and id survive merges and power losses, and then expire.

import { CRASH_SHAPES, type SimulatedDisk } from "@felix/storage";
import { assert, assertEquals } from "@std/assert";
import { CHARGES } from "../shared/job_memory.ts";
import fc from "fast-check";
import { GroupWorld } from "../testing/group_fixture.ts";
import { Version, VERSION_KEY } from "./journal_format.ts";
import { PASS_MS } from "../jobs/entry_sweeper.ts";
import { decodePart, describePart, encodePart, EventKind } from "./history_format.ts";
import { add, addNumbered, claim, job, listed } from "../testing/job_fixture.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const range = (length: number, from = 0) => Array.from({ length }, (_, at) => from + at);
const statusOf = (world: GroupWorld, offset: number) =>
  world.group().refreshJobs().statusOf(offset);
const partsIn = ({ journal }: GroupWorld) =>
  [...journal.jobs.history.owners.values()].flatMap((pages) => [...pages.values()].flat());

/**
 * Advances time one second at a time, because a single `pass` would not wait for each sweep to end.
 */
async function sweep(world: GroupWorld, seconds: number) {
  for (let second = 0; second < seconds; second++) await world.time.pass(1000);
}

async function fail(world: GroupWorld, offset: number, detail: string) {
  const { token } = await claim(world, 1);
  const { attempts } = await statusOf(world, offset);
  await world.group().nack({ offset, attempts: attempts!, token }, 0, { reason: "failed", detail });
}

Deno.test("a job history entry round-trips its events", async () => {
  const small = fc.nat(2);
  const event = fc.record({
    kind: fc.constantFrom(...Object.values(EventKind)),
    offset: fc.oneof(small, fc.nat(1023)).map((at) => 2 ** 40 + at),
    attempts: small,
    startedMs: small,
    endedMs: fc.constantFrom(1, 2 ** 47),
    data: fc.uint8Array({ maxLength: 1 }),
  }, { noNullPrototype: true });
  await fc.assert(fc.property(fc.array(event, { minLength: 1 }), (events) => {
    const value = encodePart(events);
    const { from, to } = describePart("", 1, value);
    assertEquals(decodePart(value), events);
    assert(events.every(({ offset }) => from <= offset && offset < to));
  }));
});

Deno.test("a job's times, attempts and last five errors survive a crash", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1, { attempts: 8 });
  for (const attempt of range(7, 1)) await fail(world, 0, `error ${attempt}`);
  const texts = async () => (await statusOf(world, 0)).errors!.map(({ text }) => text);
  assertEquals(await texts(), range(5, 3).map((attempt) => `error ${attempt}`));
  const [{ token }, startedMs] = [await claim(world, 1), world.wallMs];
  await world.time.pass(20_000);
  await world.crash();
  await world.group().ack({ offset: 0, attempts: 8, token }, bytes("done"));
  await world.crash();
  const { errors: _, ...status } = await statusOf(world, 0);
  const times = { startedMs, finishedMs: startedMs + 20_000 };
  assertEquals(status, { state: "completed", attempts: 8, result: bytes("done"), ...times });
  assertEquals((await texts()).length, 5);
});

Deno.test("a job's status shows its error even before the nack is committed", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  const { token } = await claim(world, 1);
  const nacked = world.group().nack({ offset: 0, attempts: 1, token }, 60_000, {
    reason: "failed",
    detail: "boom",
  });
  const early = await statusOf(world, 0);
  await nacked;
  assertEquals([early.state, early.errors?.map(({ text }) => text)], ["retrying", ["boom"]]);
  assertEquals((await statusOf(world, 0)).errors, early.errors);
});

Deno.test("a delayed job keeps the time at which it was added", async () => {
  const world = await GroupWorld.open();
  const addedMs = world.wallMs;
  await add(world, job("later", { id: "a", dueMs: addedMs + 5000 }));
  for (const state of ["delayed", "waiting"]) {
    await world.crash();
    const view = (await world.groups.queries.get(world.group(), { id: "a" }))!;
    assertEquals([view.state, view.id, view.addedMs], [state, "a", addedMs]);
    await world.time.pass(5000);
  }
});

Deno.test("history memory grows per 1,024 jobs, not per job, and is freed on expiry", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { result_ttl_ms: 60_000, keep: true });
  for (let page = 0; page < 3; page++) await addNumbered(world, 1000, { attempts: 1 });
  for (const offset of range(3000)) {
    if (offset === 1500) await fail(world, offset, "boom");
    else {await world.poll(1).then(() =>
        world.group().ack({ offset, attempts: 1 }, bytes(`${offset}`))
      );}
  }
  await sweep(world, 30);
  await world.crash();
  assertEquals(partsIn(world).length, 3);
  assertEquals((await statusOf(world, 2999)).result, bytes("2999"));
  const completed = range(3000).filter((offset) => offset !== 1500);
  assertEquals(await listed(world, "completed"), completed);
  assertEquals(await listed(world, "completed", true), completed.toReversed());

  await sweep(world, 40);
  assertEquals(await statusOf(world, 2999), { state: "expired" });
  assertEquals(await listed(world, "completed"), []);
  assertEquals(partsIn(world).map(({ from, to }) => [from, to]), [[1500, 1501]]);
  assertEquals((await statusOf(world, 1500)).errors![0]!.text, "boom", "a dead job keeps it");
  await world.groups.actions.discard(world.group(), 1500);
  await sweep(world, 70);
  assertEquals(partsIn(world), []);
});

Deno.test("an acked job's result survives a power loss during history compaction", async () => {
  const options = { compactionFloorBytes: 256, log: { segmentBytes: 1024 } };
  const world = await GroupWorld.open(0, options);
  await addNumbered(world, 4);
  await fail(world, 0, "boom");
  await claim(world, 4);
  for (const offset of [3, 0, 1]) await world.group().ack({ offset }, bytes(`${offset}`));
  const crashes: SimulatedDisk[] = [];
  world.disk.beforeOperation = () =>
    crashes.push(...CRASH_SHAPES.map((shape) => world.disk.afterCrash(shape)));
  await world.time.pass(15_000);
  assertEquals(partsIn(world).length, 1);
  for (const disk of crashes) {
    const after = await GroupWorld.openOn(disk, 15_000, options);
    for (const offset of [0, 1, 3]) {
      assertEquals((await statusOf(after, offset)).result, bytes(`${offset}`));
    }
    assertEquals((await statusOf(after, 0)).errors!.length, 1);
  }
});

Deno.test("no crash leaves a dead-lettered job without the error of its last attempt", async () => {
  for (const isBusy of [false, true]) {
    const world = await GroupWorld.open();
    await addNumbered(world, 2, { attempts: 1 });
    const { token } = await claim(world, 2);
    const crashes: SimulatedDisk[] = [];
    world.disk.beforeOperation = () =>
      crashes.push(...CRASH_SHAPES.map((shape) => world.disk.afterCrash(shape)));
    // Keep a write of another job's outcome in flight, so that this job's error must wait for it.
    const acked = isBusy && world.group().ack({ offset: 1, attempts: 1, token }, bytes("done"));
    await Promise.resolve();
    await world.group().nack({ offset: 0, attempts: 1, token }, 0, {
      reason: "failed",
      detail: "boom",
    });
    await acked;
    const texts = new Set<string>();
    for (const disk of [...crashes, world.disk.afterCrash(CRASH_SHAPES[0]!)]) {
      const { state, errors } = await statusOf(await GroupWorld.openOn(disk, 0, {}), 0);
      if (state === "dead") texts.add(`${errors?.map(({ text }) => text)}`);
    }
    assertEquals([...texts], ["boom"]);
  }
});

Deno.test("after a seek, earlier results remain and skipped jobs report expired", async () => {
  const world = await GroupWorld.open(2);
  await addNumbered(world, 2);
  await claim(world, 1);
  await world.group().ack({ offset: 0, attempts: 1 }, bytes("paid"));
  await world.group().seek("latest", false);
  await world.groups.jobs.protect();
  await world.crash();
  const states = await Promise.all(range(4).map(async (at) => (await statusOf(world, at)).state));
  assertEquals(states, ["completed", "expired", "expired", "expired"]);
  assertEquals((await statusOf(world, 0)).result, bytes("paid"));
});

Deno.test("a deleted group's history is swept, and a new group has none", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  await fail(world, 0, "boom");
  await world.groups.delete("workers");
  await world.crash();
  assertEquals(await statusOf(world, 0), { state: "waiting", attempts: 0 });
  await world.time.pass(3000);
  assertEquals(partsIn(world), []);
});

Deno.test("a journal of version 3 is upgraded by an add, and keeps its outcomes", async () => {
  const world = await GroupWorld.open(0);
  world.journal.enableJobs = () => world.journal.raiseVersion(Version.jobs);
  const version = async () =>
    (await world.journal.cache.valuesOf([VERSION_KEY])).get(VERSION_KEY)![0];
  await addNumbered(world, 5);
  const { token } = await claim(world, 4);
  await world.group().ack({ offset: 0, attempts: 1, token }, bytes("old"));
  await world.group().ack({ offset: 1, attempts: 1, token });
  await world.group().nack({ offset: 2, attempts: 1, token }, 1000, { detail: "boom" });
  await world.group().deadLetter({ offset: 3, attempts: 1, token }, "bad");
  await world.time.pass(3 * PASS_MS);
  const { history, idBlocks } = world.journal.jobs;
  const { claims, retries, letters } = world.journal.groups.get("workers")!;
  assertEquals([await version(), history.owners.size, idBlocks.size, claims.size], [3, 0, 0, 0]);
  assertEquals([retries.get(2)!.detail, letters.get(3)!.sinceMs], [undefined, undefined]);

  await world.restart();
  await addNumbered(world, 1);
  assertEquals([await version(), (await claim(world, 2)).got], [Version.records, "2#2 4#1"]);
  await world.group().ack({ offset: 4 });
  await world.crash();
  assertEquals(await statusOf(world, 0), { state: "completed", result: bytes("old") });
  assertEquals(await listed(world, "completed"), [0, 1, 4]);
  assertEquals(await listed(world, "dead"), [3]);
});

Deno.test("an archived id finds its job for the whole result TTL", async () => {
  const world = await GroupWorld.open();
  await add(world, ...range(1000).map((at) => job(`${at}`, { id: `id ${at}` })));
  await claim(world, 1000);
  await Promise.all(range(1000).map((offset) => world.group().ack({ offset })));
  await world.time.pass(3 * PASS_MS);
  await world.crash();
  assertEquals(world.jobEnvironment.usedBytes, CHARGES.idBlock + CHARGES.historyPart);
  const { queries } = world.groups;
  for (const at of [0, 517, 999]) assertEquals(await queries.locate({ id: `id ${at}` }), at);
  assertEquals(await queries.locate({ id: "id 1000" }), null);
});

Deno.test("a job id plus request hash finds the original job after the id is reused", async () => {
  const world = await GroupWorld.open();
  const { queries, actions } = world.groups;
  const delayed = async (text: string) => {
    const [added] = await add(world, job(text, { id: "a", dueMs: world.wallMs + 1000 }));
    return { id: "a", request: added!.request! };
  };
  const cancelled = await delayed("cancelled");
  assert(await actions.cancel(world.group(), cancelled));
  const dead = await delayed("dead");
  await world.time.pass(1000);
  await world.poll(1).then(() => world.group().deadLetter({ offset: 0 }));
  const waiting = await delayed("waiting");
  assert(await actions.cancel(world.group(), cancelled), "it is still cancelled");
  assert(!await actions.promote(world.group(), dead));
  const places = await Promise.all([cancelled, dead, waiting].map((each) => queries.locate(each)));
  assertEquals(places, ["cancelled", 0, "delayed"]);
  assertEquals((await queries.get(world.group(), 0))!.isSuperseded, true);
  assert(await actions.promote(world.group(), waiting));
  await world.time.pass(1);
  assertEquals(await world.poll(1), "1=waiting#1");
});

for (const next of ["delayed", "cancelled"]) {
  Deno.test(`a job is still found after a ${next} job reuses its id and a crash`, async () => {
    const world = await GroupWorld.open();
    const [first] = await add(world, job("first", { id: "a", dueMs: world.wallMs + 500 }));
    await world.time.pass(2000);
    await world.poll(1).then(() => world.group().ack({ offset: 0 }));
    const dueMs = next === "delayed" ? world.wallMs + 5000 : null;
    await add(world, job("second", { id: "a", dueMs }));
    if (next === "cancelled") await world.groups.actions.cancel(world.group(), 1);
    await world.crash();
    assertEquals(await world.groups.queries.locate({ id: "a", request: first!.request! }), 0);
  });
}

Deno.test("ids of jobs cancelled one by one are merged into one stored block", async () => {
  const world = await GroupWorld.open();
  for (let count = 0; count < 40; count++) {
    await add(world, job("", { id: "a", dueMs: world.wallMs + 5000 }));
    await world.groups.actions.cancel(world.group(), { id: "a" });
  }
  assertEquals(world.journal.jobs.idBlocks.size, 1);
});

Deno.test("draining a queue cancels jobs that are not running, and frees their ids", async () => {
  const world = await GroupWorld.open();
  const withId = (id: string, dueMs: number | null = null) => job(id, { id, dueMs, dedupeMs: 1e6 });
  const ids = ["active", "retrying", "waiting"];
  await add(world, ...ids.map((id) => withId(id)), withId("delayed", world.wallMs + 1e6));
  await claim(world, 2);
  await world.group().nack({ offset: 1, attempts: 1 }, 5000);
  const before = world.log.tail;
  await addNumbered(world, 1);
  const drain = (withDelayed: boolean) =>
    world.groups.actions.drain(world.group(), before, withDelayed);
  assertEquals([(await drain(false)).count, (await drain(false)).next], [2, undefined]);
  assertEquals([(await drain(true)).count, (await drain(true)).next], [1, undefined]);
  await world.crash();
  assertEquals([await listed(world, "cancelled"), await listed(world, "waiting")], [[1, 2], [3]]);
  const again = await add(world, ...[...ids, "delayed"].map((id) => withId(id)));
  assertEquals(again.map(({ isDuplicate }) => isDuplicate), [true, false, false, false]);
});
