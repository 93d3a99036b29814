// Tests timers that wait for the previous job with their id, in simulated time (spec/jobs.md §3).

import { assertEquals, assertRejects } from "@std/assert";
import { PREFIX } from "../journal/job_format.ts";
import { Version, VERSION_KEY } from "../journal/journal_format.ts";
import { GroupRefused } from "../shared/group_refused.ts";
import { GroupWorld, type GroupWorldOptions } from "../testing/group_fixture.ts";
import { add, job } from "../testing/job_fixture.ts";
import type { NewJob } from "./add_jobs.ts";
import { PASS_MS } from "./entry_sweeper.ts";

const ID = { id: "doc" };
const HOUR_MS = 3_600_000;

/** Adds a job that waits, and lets it become due. */
async function change(world: GroupWorld, text: string, fields: Partial<NewJob> = {}) {
  await add(
    world,
    job(text, { ...ID, replace: true, waits: true, dueMs: world.wallMs, ...fields }),
  );
  await world.time.pass(1);
}

/** Runs a test in which the job at offset 0 is claimed, and another waits for it. */
function test(
  name: string,
  run: (world: GroupWorld) => Promise<void>,
  options: GroupWorldOptions = {},
): void {
  Deno.test(name, async () => {
    const world = await GroupWorld.open(0, options);
    await change(world, "first");
    assertEquals(await world.poll(1), "0=first#1");
    await change(world, "second");
    assertEquals(world.log.tail, 1);
    await run(world);
    assertEquals(world.warnings, []);
    await world.close();
  });
}

async function tailAfter(world: GroupWorld, ms: number): Promise<number> {
  await world.time.pass(ms);
  return world.log.tail;
}

const ENDS: Record<string, (world: GroupWorld) => Promise<unknown>> = {
  completed: (world) => world.group().ack({ offset: 0 }),
  dead: (world) => world.group().deadLetter({ offset: 0 }, "broken"),
  cancelled: (world) => world.groups.actions.cancel(world.group(), 0, true),
};
for (const [state, end] of Object.entries(ENDS)) {
  test(`the last change follows a ${state} job at once`, async (world) => {
    await change(world, "last");
    await end(world);
    assertEquals(await tailAfter(world, 1), 2);
    const { payload } = (await world.groups.queries.get(world.group(), 1))!;
    assertEquals(new TextDecoder().decode(payload), "last");
    assertEquals(await tailAfter(world, 5000), 2);
  });
}

test("a timer keeps its delay if its job ends sooner", async (world) => {
  await change(world, "last", { dueMs: world.wallMs + 5000 });
  await ENDS["completed"]!(world);
  assertEquals([await tailAfter(world, 4900), await tailAfter(world, 100)], [1, 2]);
});

test("a timer waits for a retrying job, also after a promote and a crash", async (world) => {
  await world.group().nack({ offset: 0 }, 20_000);
  assertEquals(await world.groups.actions.promote(world.group(), ID), true);
  await change(world, "without the option", { waits: false });
  await world.crash();
  assertEquals(await tailAfter(world, 30_000), 1);
  assertEquals(world.groups.jobs.lateMs, 0);
  assertEquals(await world.poll(1), "0=first#2");
  await ENDS["completed"]!(world);
  assertEquals(await tailAfter(world, 1), 2);
});

test("a waiting timer is listed by its due time, names its job, and is drained", async (world) => {
  const dueMs = world.wallMs + 10_000;
  await add(world, job("later", { id: "later", dueMs }));
  for (const isDescending of [false, true]) {
    const page = await world.groups.queries.list(world.group(), "delayed", undefined, isDescending);
    const items = page.items.map(({ id, waitsFor }) => [id, waitsFor]);
    assertEquals(isDescending ? items.reverse() : items, [["doc", 0], ["later", undefined]]);
  }
  assertEquals((await world.groups.actions.drain(world.group(), undefined, true)).count, 2);
  await ENDS["completed"]!(world);
  assertEquals(await tailAfter(world, 20_000), 1);
});

test("after a cancel of the waiting timer, the unfinished job keeps the id", async (world) => {
  await world.group().nack({ offset: 0 }, 20_000);
  assertEquals(await world.groups.actions.cancel(world.group(), ID), true);
  await world.crash();
  await world.time.pass(4 * PASS_MS);
  assertEquals(await add(world, job("plain", ID)), [{ offset: 0, isDuplicate: true }]);
  await change(world, "third");
  assertEquals(await tailAfter(world, 5000), 1);
  await world.groups.actions.cancel(world.group(), ID);
  await world.groups.actions.cancel(world.group(), 0);
  assertEquals(await add(world, job("plain", ID)), [{ offset: 1, isDuplicate: false }]);
});

test("a timer waits for every group with keep, and for no other", async (world) => {
  await world.groups.configure("audit", { keep: true });
  assertEquals(await world.poll(1, { group: "reader" }), "0=first#1");
  await ENDS["completed"]!(world);
  assertEquals(await tailAfter(world, 5000), 1);
  assertEquals(await world.poll(1, { group: "audit" }), "0=first#1");
  await world.group("audit").ack({ offset: 0 });
  assertEquals(await tailAfter(world, 1), 2);
});

const SILENT_ENDS: Record<string, (world: GroupWorld) => Promise<unknown>> = {
  "a seek past the job": (world) => world.group().seek("latest", false),
  "deleting the group": (world) => world.groups.delete("workers"),
  "turning keep off": (world) => world.groups.configure("workers", { keep: false }),
};
for (const [name, end] of Object.entries(SILENT_ENDS)) {
  test(`${name} ends the wait within a second`, async (world) => {
    await end(world);
    assertEquals(await tailAfter(world, 1001), 2);
  });
}

test("a power loss does not reopen a job once the next one has fired", async (world) => {
  await ENDS["completed"]!(world);
  assertEquals(await tailAfter(world, 1), 2);
  await world.crash();
  assertEquals(await world.poll(2), "1=second#1");
}, { ackFsync: "periodic" });

test("a timer is listed while a new leader finds out that it has to wait", async (world) => {
  await change(world, "third", { dueMs: world.wallMs + 1000 });
  await world.restart();
  const { jobs, queries } = world.groups;
  const pause = Promise.withResolvers<void>();
  const locked = jobs.ledger.locks.run([PREFIX.id + ID.id], () => pause.promise);
  await world.time.pass(2000);
  const listing = queries.list(world.group(), "delayed", undefined);
  pause.resolve();
  await locked;
  assertEquals((await listing).items.map(({ id }) => id), [ID.id]);
});

Deno.test("a group without keep is refused a job that waits", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { keep: false });
  await assertRejects(() => change(world, "first"), GroupRefused, "--keep true");
  await world.close();
});

Deno.test("only a job that waits raises the journal's version, and nothing lowers it", async () => {
  const world = await GroupWorld.open();
  const version = async () =>
    (await world.journal.cache.valuesOf([VERSION_KEY])).get(VERSION_KEY)![0];
  await change(world, "plain", { waits: false, dueMs: world.wallMs + HOUR_MS });
  assertEquals(await version(), Version.records);
  await Promise.all([change(world, "waits"), add(world, job("wide", { priority: -1 }))]);
  await world.crash();
  assertEquals(await version(), Version.waitingTimers);
  await world.close();
});
