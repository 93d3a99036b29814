// What a finished job leaves behind expires at the same time, however often its shard gets a new
// leader (spec/jobs.md §3, §8, §12).

import { assertEquals } from "@std/assert";
import { poll } from "../../../../tests/support/poll.ts";
import { PREFIX } from "../journal/job_format.ts";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job } from "../testing/job_fixture.ts";

const TTL_MS = 50_000;
const DAY_MS = 86_400_000;

/** Lets `ms` pass, with a new leader every 20 seconds. */
async function passWithRestarts(world: GroupWorld, ms: number): Promise<void> {
  for (let leftMs = ms; leftMs > 0; leftMs -= 20_000) {
    await world.restart();
    await world.time.pass(Math.min(leftMs, 20_000));
  }
}

/** Claims `count` new jobs, and gives each a step and a table. Returns a function that acks one. */
async function running(world: GroupWorld, count: number) {
  await addNumbered(world, count);
  await world.groups.configure("workers", { result_ttl_ms: TTL_MS });
  const { token } = await claim(world, count);
  for (let offset = 0; offset < count; offset++) {
    const steps = [Uint8Array.of(1)];
    await world.groups.jobs.saveSteps(world.group(), { offset, attempts: 1, token }, { steps });
    await world.groups.dependencies.write("workers", {
      table: `${offset}`,
      job: offset,
      changes: [],
    });
  }
  return (offset: number) => world.group().ack({ offset, attempts: 1, token });
}

/** The offsets of the jobs that have steps, and of those that have a table. */
function stored({ journal: { jobs } }: GroupWorld): number[][] {
  return [
    [...jobs.steps.owners.values()].flatMap((offsets) => [...offsets.keys()]),
    [...jobs.dependencies.tables.values()].map(({ name }) => Number(name)),
  ];
}

Deno.test("new leaders count the TTL of steps and tables from each job's end", async () => {
  const world = await GroupWorld.open();
  const ack = await running(world, 3);
  await ack(1);
  await world.time.pass(20_000);
  await Promise.all([ack(0), ack(2)]);
  await passWithRestarts(world, TTL_MS - 21_000);
  assertEquals(stored(world), [[0, 1, 2], [0, 1, 2]]);
  await passWithRestarts(world, 3000);
  assertEquals(stored(world), [[0, 2], [0, 2]]);
  await passWithRestarts(world, 17_000);
  assertEquals(stored(world), [[0, 2], [0, 2]]);
  await passWithRestarts(world, 3000);
  assertEquals(stored(world), [[], []]);
});

Deno.test("steps and tables go at once if their TTL ended while there was no leader", async () => {
  const world = await GroupWorld.open();
  const ack = await running(world, 2);
  await ack(0);
  await world.restart();
  world.wallOffsetMs += DAY_MS;
  await world.time.pass(2000);
  assertEquals(stored(world), [[1], [1]]);
});

Deno.test("a clock that is not trusted neither dates nor expires a job's end", async () => {
  const world = await GroupWorld.open();
  const ack = await running(world, 1);
  await ack(0);
  await world.time.pass(10_000);
  world.isClockTrusted = false;
  world.wallOffsetMs += DAY_MS;
  await passWithRestarts(world, 5000);
  world.wallOffsetMs -= DAY_MS;
  world.isClockTrusted = true;
  await world.time.pass(TTL_MS - 16_000);
  assertEquals(stored(world), [[0], [0]]);
  await world.time.pass(11_000);
  assertEquals(stored(world), [[], []]);
});

Deno.test("a new leader short of memory keeps the steps of the jobs that ended last", async () => {
  const world = await GroupWorld.open();
  const ack = await running(world, 1000);
  await ack(999);
  await world.time.pass(1000);
  await Promise.all(Array.from({ length: 999 }, (_, offset) => ack(offset)));
  await world.restart();
  await addNumbered(world, 1);
  const last = { offset: 1000, attempts: 1, token: (await claim(world, 1)).token };
  await world.groups.jobs.saveSteps(world.group(), last, { steps: [Uint8Array.of(1)] });
  await world.group().ack(last);
  await world.time.pass(3000);
  // A quarter of this budget holds 1,000 jobs with one step. Other memory is left out.
  Object.assign(world.jobEnvironment, { budgetBytes: 4 * 1000 * 900, usedBytes: 1001 * 900 });
  await world.time.pass(1000);
  await poll(() => world.journal.jobs.steps.jobCount === 1000);
  assertEquals([0, 999].map((offset) => stored(world)[0]!.includes(offset)), [true, false]);
});

Deno.test("steps with a short TTL do not wait for those of a group with a longer one", async () => {
  const world = await GroupWorld.open();
  const ack = await running(world, 1);
  await ack(0);
  await world.groups.configure("brief", { result_ttl_ms: 1000 });
  const brief = world.group("brief");
  const worker = { id: 2, token: brief.nextToken(), free: 1, isDurable: true };
  await world.poll(1, { group: "brief", worker });
  const delivery = { offset: 0, attempts: 1, token: worker.token };
  await world.groups.jobs.saveSteps(brief, delivery, { steps: [Uint8Array.of(1)] });
  await brief.ack(delivery);
  await world.time.pass(3000);
  assertEquals(world.journal.jobs.steps.jobCount, 1);
});

Deno.test("a new leader deletes the table of a job whose id has expired", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  await world.groups.dependencies.write("workers", { table: "0", job: "gone", changes: [] });
  await world.time.pass(2000);
  assertEquals(stored(world), [[], [0]]);
  await passWithRestarts(world, 2000);
  assertEquals(stored(world), [[], []]);
});

Deno.test("later ids of a slow queue do not keep an archived one", async () => {
  const world = await GroupWorld.open();
  const ttlMs = 600_000;
  await world.groups.configure("workers", { result_ttl_ms: ttlMs });
  for (let offset = 0; offset < 6; offset++) {
    await add(world, job("a", { id: `${offset}`, dedupeMs: 1000 }));
    await world.group().ack({ offset, attempts: 1, token: (await claim(world, 1)).token });
    for (let step = 0; step < 20; step++) await world.time.pass(10_000);
  }
  const { archive } = world.groups.jobs.ledger;
  assertEquals([await archive.find("0"), (await archive.find("4"))?.id], [undefined, "4"]);
});

/** The ways in which the job with the id `a` ends. */
const ENDS: Record<string, (world: GroupWorld) => Promise<unknown>> = {
  "completed": async (world) => {
    await add(world, job("a", { id: "a", dedupeMs: 1000 }));
    await world.group().ack({ offset: 0, attempts: 1, token: (await claim(world, 1)).token });
  },
  "cancelled": async (world) => {
    await add(world, job("a", { id: "a", dedupeMs: DAY_MS }));
    await world.groups.actions.cancel(world.group(), { id: "a" });
  },
  "cancelled delayed": async (world) => {
    await add(world, job("a", { id: "a", dueMs: world.wallMs + DAY_MS }));
    await world.groups.actions.cancel(world.group(), { id: "a" });
  },
};

for (const [name, end] of Object.entries(ENDS)) {
  Deno.test(`the id of a ${name} job expires although no leader lasts a minute`, async () => {
    const world = await GroupWorld.open();
    await world.groups.configure("workers", { result_ttl_ms: TTL_MS });
    await end(world);
    const { size } = world.journal.jobs.idBlocks;
    await passWithRestarts(world, 59_000);
    assertEquals([size, world.journal.jobs.entries.has(PREFIX.id + "a")], [0, true]);
    await passWithRestarts(world, TTL_MS);
    assertEquals(world.groups.jobs.ledger.mayKnow("a"), true);
    await passWithRestarts(world, 120_000);
    assertEquals(world.groups.jobs.ledger.mayKnow("a"), false);
  });

  Deno.test(`after a long outage, the add of a ${name} job can still be repeated`, async () => {
    const world = await GroupWorld.open();
    await end(world);
    world.wallOffsetMs += DAY_MS;
    await passWithRestarts(world, 10_000);
    assertEquals(world.journal.jobs.entries.has(PREFIX.id + "a"), true);
  });
}

Deno.test("ids that were archived early expire although no leader lasts a minute", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 1);
  await world.groups.configure("workers", { result_ttl_ms: 1000 });
  const cancelled = { type: "cancelled", id: "a", offset: 1, request: 7 } as const;
  await world.groups.jobs.ledger.archive.addCancelled([cancelled], world.wallMs);
  await passWithRestarts(world, 120_000);
  const { archive } = world.groups.jobs.ledger;
  assertEquals([archive.hasCancelled(7), (await archive.find("a"))?.request], [true, 7]);
  await passWithRestarts(world, 20_000);
  assertEquals(world.journal.jobs.idBlocks.size, 0);
});

Deno.test("an id expires under new leaders although compaction keeps copying it", async () => {
  const world = await GroupWorld.open(0, { compactionFloorBytes: 1000 });
  await world.groups.configure("workers", { result_ttl_ms: 1000 });
  await ENDS.completed!(world);
  for (let leaders = 0; leaders < 6; leaders++) {
    for (let attempts = 1; attempts < 200; attempts++) {
      await world.groups.configure("workers", { attempts });
    }
    await passWithRestarts(world, 20_000);
  }
  assertEquals(world.groups.jobs.ledger.mayKnow("a"), false);
});

Deno.test("a new leader knows which job has replaced a delayed one", async () => {
  const world = await GroupWorld.open();
  for (const nonce of [1, 2, 3, 4]) {
    if (nonce === 4) await world.groups.actions.cancel(world.group(), { id: "a" });
    await add(world, job("a", { id: "a", replace: true, nonce, dueMs: world.wallMs + DAY_MS }));
    await world.restart();
  }
  const { archive } = world.groups.jobs.ledger;
  const lasts = await Promise.all([1, 2, 3].map((nonce) => archive.lastReplacement("a", nonce)));
  assertEquals(lasts, [3, 3, 3]);
});
