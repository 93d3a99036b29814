// Tests delayed jobs, job ids, schedules and retention, in simulated time and with power losses.

import { CRASH_SHAPES, type SimulatedDisk } from "@felix/storage";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { GroupWorld, PLAIN_POLL, resultOf, settled } from "../testing/group_fixture.ts";
import { PASS_MS } from "./entry_sweeper.ts";
import { add, job, keyed } from "../testing/job_fixture.ts";
import type { TickRule } from "../journal/job_format.ts";
import { floorIn } from "./retention_floor.ts";

const HOUR_MS = 3_600_000;
const encoder = new TextEncoder();

function schedule(world: GroupWorld, rule: TickRule) {
  return world.groups.jobs.putSchedule("s", rule, job("tick"), "workers");
}

async function streamOf({ log }: GroupWorld): Promise<string[]> {
  const texts = [];
  for (let from = log.base; from < log.tail;) {
    const { records, next } = await log.read(from);
    texts.push(...records.map(({ payload }) => new TextDecoder().decode(payload)));
    from = next;
  }
  return texts;
}

Deno.test("every job enters the stream exactly once, whenever power is lost", async () => {
  const options = { compactionFloorBytes: 256, log: { segmentBytes: 512 } };
  const world = await GroupWorld.open(0, options);
  const dueMs = world.wallMs + 1500;
  const jobs = [
    job("plain 1"),
    job("with id", { id: "a", dedupeMs: HOUR_MS }),
    job("plain 2"),
    job("timer 1", { id: "t1", dueMs }),
    job("timer 2", { id: "t2", dueMs: dueMs + 1000 }),
  ];
  // The client's requests. The script is run again after a crash, as a client repeats an unanswered
  // request.
  const script = async (world: GroupWorld, untilMs: number) => {
    await schedule(world, { every_ms: 1000, missed: "all" });
    await world.groups.jobs.add(
      { producer: "p", sequence: 1, jobs, source: world.source },
      "workers",
    );
    await world.time.pass(untilMs - world.time.nowMs);
  };
  const crashes: [SimulatedDisk, number][] = [];
  world.disk.beforeOperation = () =>
    crashes.push(
      ...CRASH_SHAPES.map((
        shape,
      ): [SimulatedDisk, number] => [world.disk.afterCrash(shape), world.time.nowMs]),
    );
  await script(world, 3500);
  world.disk.beforeOperation = null;
  await world.close();
  assert(crashes.length > 200);
  const expected = [
    "plain 1",
    "plain 2",
    ...Array(5).fill("tick"),
    "timer 1",
    "timer 2",
    "with id",
  ];
  for (const [index, [disk, nowMs]] of crashes.entries()) {
    const next = await GroupWorld.openOn(disk, nowMs, options);
    await script(next, 5500);
    assertEquals((await streamOf(next)).sort(), expected, `crash ${index} at ${nowMs} ms`);
    await next.close();
  }
});

Deno.test("a clock that is set back fires nothing early and nothing twice", async () => {
  const world = await GroupWorld.open();
  await schedule(world, { every_ms: 1000 });
  await add(world, job("timer", { id: "t", dueMs: world.wallMs + 2500 }));
  await world.time.pass(2000);
  world.wallOffsetMs -= 10_000;
  // Change the rule and restart: the schedule must still remember its last tick.
  await schedule(world, { every_ms: 1000, missed: "all" });
  await world.crash();
  await world.time.pass(10_499);
  assertEquals(await streamOf(world), ["tick", "tick"]);
  await world.time.pass(501);
  assertEquals(await streamOf(world), ["tick", "tick", "timer", "tick"]);
});

Deno.test("a job delayed beyond the range of setTimeout fires when it is due", async () => {
  const world = await GroupWorld.open();
  await add(world, job("timer", { id: "t", dueMs: world.wallMs + 1000 * HOUR_MS }));
  await world.time.pass(5000);
  assertEquals(await streamOf(world), []);
  world.wallOffsetMs += 1000 * HOUR_MS;
  await world.time.pass(1000);
  assertEquals(await streamOf(world), ["timer"]);
});

Deno.test("a schedule's `missed` option decides how many missed ticks add a job", async () => {
  const outages = [["one", 5, 1], ["none", 5, 0], ["all", 5, 5], ["all", 5000, 1000]] as const;
  for (const [missed, hours, expected] of outages) {
    const world = await GroupWorld.open();
    await schedule(world, { every_ms: HOUR_MS, missed });
    world.wallOffsetMs += hours * HOUR_MS;
    await world.crash();
    await schedule(world, { every_ms: HOUR_MS, missed });
    await world.time.pass(5000);
    assertEquals((await streamOf(world)).length, expected, `${missed}, ${hours} hours`);
  }
});

Deno.test("a delayed job that is due on a full disk fires once space is free", async () => {
  const world = await GroupWorld.open();
  await add(world, job("timer", { id: "t", dueMs: world.wallMs + 100 }));
  world.disk.capacityBytes = 0;
  await world.time.pass(5100);
  assertEquals([await streamOf(world), world.groups.jobs.lateMs], [[], 5000]);
  assert(world.warnings.some((warning) => warning.includes("may be late")));
  world.disk.capacityBytes = Infinity;
  await world.time.pass(2000);
  assertEquals([await streamOf(world), world.groups.jobs.lateMs], [["timer"], 0]);
});

Deno.test("while delayed jobs keep falling due, job state is checkpointed within 4 s", async () => {
  const world = await GroupWorld.open();
  const seconds = [0, 1, 2, 3];
  for (const second of seconds) {
    const dueMs = world.wallMs + 1000 * second + 500;
    const timerOf = (_: unknown, at: number) => job("timer", { id: `${second}.${at}`, dueMs });
    await add(world, ...Array.from({ length: 1024 }, timerOf));
  }
  const applied = [];
  for (const _ of seconds) {
    await world.time.pass(1000);
    await settled();
    applied.push(world.journal.jobs.checkpoint!.applied);
  }
  assertEquals(applied, [0, 0, 0, 4096]);
});

Deno.test("a job outcome that a full disk refused is written once space is free", async () => {
  const world = await GroupWorld.open();
  await add(world, job("acked"), job("cancelled"), job("next"));
  await world.poll(1);
  world.disk.capacityBytes = 0;
  const result = encoder.encode("result");
  await assertRejects(() => world.group().ack({ offset: 0, attempts: 1 }, result));
  await assertRejects(() => world.groups.actions.cancel(world.group(), 1));
  await assertRejects(() => world.poll(1));
  world.disk.capacityBytes = Infinity;
  await world.poll(1);
  await world.group().ack({ offset: 2 });
  await world.crash();
  const jobs = world.group().refreshJobs();
  const [startedMs, finishedMs] = [world.wallMs, world.wallMs];
  const completed = { state: "completed", result, attempts: 1, startedMs, finishedMs } as const;
  assertEquals(await jobs.statusOf(0), completed);
  assertEquals(await jobs.statusOf(1), { state: "cancelled", attempts: 0, finishedMs });
});

Deno.test("a job id is reusable only after its job and its dedupe window have ended", async () => {
  const world = await GroupWorld.open();
  const isTaken = async (id: string, dedupeMs = 0) =>
    (await add(world, job(id, { id, dedupeMs })))[0]!.isDuplicate;
  assertEquals([await isTaken("slow", 1000), await isTaken("fast", 10_000)], [false, false]);
  await world.poll(2);
  await world.group().ack({ offset: 1 });
  await world.time.pass(5000);
  await world.crash();
  assertEquals([await isTaken("slow"), await isTaken("fast")], [true, true]);
  await world.group().ack({ offset: 0 });
  await world.time.pass(5000);
  assertEquals([await isTaken("slow"), await isTaken("fast")], [false, false]);
});

Deno.test("ids and results expire eventually, and their memory is released", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { keep: true, result_ttl_ms: 10_000 });
  await add(world, job("a", { id: "a" }), job("b"));
  await world.poll(2);
  await world.group().ack({ offset: 0, attempts: 1 }, encoder.encode("first"));
  await world.group().ack({ offset: 0, attempts: 1 }, encoder.encode("second"));
  await world.group().ack({ offset: 1 });
  await world.crash();
  const status = () => world.group().refreshJobs().statusOf(0);
  const { state, result } = await status();
  assertEquals([state, result], ["completed", encoder.encode("first")]);
  assert(world.jobEnvironment.usedBytes > 0);
  await world.time.pass(4 * PASS_MS);
  const place = await world.groups.queries.locate({ id: "a" });
  assertEquals([await status(), place], [{ state: "expired" }, null]);
  assertEquals(world.jobEnvironment.usedBytes, 0);
});

Deno.test("retention spares everything from the oldest unfinished or dead job on", async () => {
  const world = await GroupWorld.open();
  const floor = () => world.time.pass(1000).then(() => floorIn(world.journalLog));
  await add(world, job("0"), job("1"), job("2"), job("3"));
  await world.poll(3);
  await world.group().ack({ offset: 0 });
  await world.group().deadLetter({ offset: 1 });
  await world.group().ack({ offset: 2 });
  assertEquals(await floor(), 1);
  await world.groups.actions.cancel(world.group(), 1);
  assertEquals(await floor(), 3);
  await world.groups.delete("workers");
  await world.crash();
  assertEquals(await floor(), 4);
});

Deno.test("a key with 100,000 waiting jobs does not starve the others", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { key_concurrency: 1 });
  const hot = Array.from({ length: 1000 }, () => keyed("hot", "h"));
  for (let batch = 0; batch < 100; batch++) await add(world, ...hot);
  await add(world, keyed("a1", "a"), keyed("b1", "b"), keyed("a2", "a"));
  await world.restart();
  assertEquals(await world.poll(10), "0=hot#1 100000=a1#1 100001=b1#1");
  await world.group().ack({ offset: 0 });
  await world.group().ack({ offset: 100_000 });
  assertEquals([await world.poll(1), await world.poll(1)], ["1=hot#1", "100002=a2#1"]);
});

Deno.test("a job waits for its key's previous job, even across retries and restarts", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { key_concurrency: 1 });
  await add(world, keyed("0", "k"), keyed("1", "k"));
  assertEquals(await world.poll(2), "0#1");
  await world.group().nack({ offset: 0, attempts: 1 }, 1000);
  assertEquals(await world.poll(2), "");
  await world.time.pass(1000);
  assertEquals(await world.poll(2), "0#2");
  await world.crash();
  assertEquals(
    await resultOf(() => world.group().ack({ offset: 0, attempts: 1 })),
    "stale_claim fatal",
  );
  assertEquals(await world.poll(2), "");
  await world.group().deadLetter({ offset: 0, attempts: 2 }, "");
  assertEquals(await world.poll(2), "1#1");
});

Deno.test("a restart does not reset the rate limit; a poll wakes when it allows more", async () => {
  const world = await GroupWorld.open(5);
  await world.groups.configure("workers", { rate_max: 2, rate_per_ms: 1000 });
  assertEquals(await world.poll(5), "0#1 1#1");
  await world.crash();
  let offsets: number[] = [];
  void world.group().poll({ ...PLAIN_POLL, maxRecords: 5, waitMs: 5000 })
    .then((records) => offsets = records.map(({ offset }) => offset));
  await world.time.pass(999);
  assertEquals(offsets, []);
  await world.time.pass(1);
  await settled();
  assertEquals(offsets, [2, 3]);
});

Deno.test("a shard without jobs stores nothing for them and runs no timer", async () => {
  const world = await GroupWorld.open(1);
  await world.poll(1);
  await world.group().ack({ offset: 0 });
  assertEquals([await floorIn(world.journalLog), world.time.armed], [null, 0]);
});
