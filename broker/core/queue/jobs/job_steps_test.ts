// Tests job steps, suspended (parked) jobs and child jobs, in simulated time and with power losses
// (spec/jobs.md §8).

import { assertEquals } from "@std/assert";
import { GroupWorld, resultOf } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job, keyed } from "../testing/job_fixture.ts";
import { PASS_MS } from "./entry_sweeper.ts";
import { CHILD_ID_PREFIX } from "../journal/stored_steps.ts";

const CLAIM_MS = 30_000;
const HOUR_MS = 3_600_000;

async function claimed(jobs = 1) {
  const world = await GroupWorld.open();
  await addNumbered(world, jobs);
  return { world, first: { offset: 0, attempts: 1, token: (await claim(world, jobs)).token } };
}

function save(world: GroupWorld, by: { offset: number; attempts: number; token: number }, n = 1) {
  return world.groups.jobs.saveSteps(world.group(), by, { steps: [Uint8Array.of(n)] });
}

async function stepsOf(world: GroupWorld, offset = 0): Promise<number[]> {
  const { steps } = await world.groups.jobs.steps.read(world.group().stepOwner, offset, true);
  return steps.map((step) => step[0]!);
}

Deno.test("steps survive a power loss, and only the latest claim may store one", async () => {
  const { world, first } = await claimed();
  await Promise.all([save(world, first, 1), save(world, first, 2)]);
  await world.time.pass(1);
  await world.crash();
  await save(world, first, 3);
  await world.time.pass(CLAIM_MS);
  const second = { ...first, token: (await claim(world, 1)).token };
  assertEquals(await resultOf(() => save(world, first, 4)), "stale_claim fatal");
  const parked = () => world.group().park(first, { delayMs: 1, wakes: 0 });
  assertEquals(await resultOf(parked), "stale_claim fatal");
  await save(world, second, 5);
  assertEquals(await stepsOf(world), [1, 2, 3, 5]);
});

Deno.test("a suspended job resumes the same attempt once all its children wake it", async () => {
  const { world, first } = await claimed();
  await save(world, first);
  await world.group().wake(0, 1);
  await world.group().park(first, { delayMs: HOUR_MS, wakes: 3 });
  assertEquals([await world.group().wake(0, 1), (await claim(world, 1)).got], [false, ""]);
  assertEquals(await world.group().wake(0, 1), true);
  const { got, token } = await claim(world, 1);
  assertEquals(got, "0#1");
  await world.group().wake(0, 2);
  await world.group().park({ ...first, token }, { delayMs: HOUR_MS, wakes: 2 });
  assertEquals((await claim(world, 1)).got, "0#1", "both arrived while it was running");
});

Deno.test("a parent job does not hang if a crash lost its children's wake-ups", async () => {
  const { world, first } = await claimed();
  await save(world, first);
  await world.group().wake(0, 1);
  await world.crash();
  await world.group().park(first, { delayMs: HOUR_MS, wakes: 1 });
  const { got, token } = await claim(world, 1);
  assertEquals(got, "0#1");
  await world.group().park({ ...first, token }, { delayMs: HOUR_MS, wakes: 2 });
  await world.group().wake(0, 1);
  await world.crash();
  assertEquals(world.group().refreshJobs().stateOf(0), "parked");
  assertEquals(await world.group().wake(0, 1), true);
});

Deno.test("a job's sleep survives a power loss, and a child's wake-up cannot end it", async () => {
  const { world, first } = await claimed();
  await save(world, first);
  await world.group().park(first, { delayMs: 100_000, wakes: 0 });
  assertEquals(await world.group().wake(0, 1), false);
  await world.crash();
  await world.time.pass(99_000);
  assertEquals((await claim(world, 1)).got, "");
  await world.time.pass(1000);
  assertEquals((await claim(world, 1)).got, "0#1");
});

/** The ways in which a parked job's wait ends. */
const RESUMES: Record<string, (world: GroupWorld) => Promise<unknown>> = {
  "its timer": (world) => world.time.pass(1000),
  "a wake-up": (world) => world.group().wake(0, 1),
  "its timer and a restart": (world) => world.time.pass(1000).then(() => world.restart()),
  "a wake-up and a restart": (world) => world.group().wake(0, 1).then(() => world.restart()),
};

/** Parks the first of the waiting jobs for a second or a wake-up. */
async function parkFirst(world: GroupWorld): Promise<void> {
  const first = { offset: 0, attempts: 1, token: (await claim(world, 1)).token };
  await save(world, first);
  await world.group().park(first, { delayMs: 1000, wakes: 1 });
}

for (const [cause, resume] of Object.entries(RESUMES)) {
  Deno.test(`a job resumed by ${cause} goes before other keys, but after urgent jobs`, async () => {
    for (const key_concurrency of [1, 2]) {
      const world = await GroupWorld.open();
      await add(world, ...[..."abcdea"].map((key, at) => keyed(`${at}`, key)));
      await world.groups.configure("workers", { key_concurrency });
      await parkFirst(world);
      await resume(world);
      await add(world, job("6", { priority: 1 }));
      const got = [];
      for (let polls = 0; polls < 3; polls++) got.push((await claim(world, 1)).got);
      assertEquals(got, ["6#1", "0#1", "1#1"]);
      await world.close();
    }
  });
}

for (const [cause, resume] of Object.entries(RESUMES)) {
  Deno.test(`a drain leaves a job alone that was resumed by ${cause}, until it fails`, async () => {
    const world = await GroupWorld.open();
    const drain = async () => (await world.groups.actions.drain(world.group(), 2, false)).count;
    const take = async () => ({ offset: 0, attempts: 1, token: (await claim(world, 1)).token });
    await addNumbered(world, 2);
    await parkFirst(world);
    await resume(world);
    assertEquals([await drain(), world.group().refreshJobs().stateOf(0)], [1, "waiting"]);
    const reserved = await take();
    await world.restart();
    await world.group().refund(reserved);
    assertEquals(await drain(), 0, "given back to a new leader");
    await take();
    await world.time.pass(CLAIM_MS);
    assertEquals(await drain(), 0, "lost");
    await world.restart();
    assertEquals(await drain(), 0, "lost before a restart");
    await world.group().nack(await take(), 0);
    assertEquals(await drain(), 1);
    await world.close();
  });
}

Deno.test("a resumed job does not exceed the rate of its key", async () => {
  const world = await GroupWorld.open();
  await add(world, keyed("0", "a"), keyed("1", "b"));
  await world.groups.configure("workers", { key_rate_max: 1, key_rate_per_ms: 5000 });
  await parkFirst(world);
  await world.time.pass(1000);
  assertEquals((await claim(world, 2)).got, "1#1");
  await world.time.pass(4001);
  assertEquals((await claim(world, 2)).got, "0#1");
});

Deno.test("a job's steps are deleted after it finishes, but not while it is dead", async () => {
  const { world, first } = await claimed(3);
  await world.groups.configure("workers", { result_ttl_ms: 5000 });
  for (const offset of [0, 1, 2]) await save(world, { ...first, offset });
  await world.group().ack({ offset: 0, attempts: 1, token: first.token });
  await world.group().deadLetter({ offset: 1, attempts: 1, token: first.token }, "no");
  const counts = () => Promise.all([0, 1, 2].map(async (at) => (await stepsOf(world, at)).length));
  await world.time.pass(4000);
  assertEquals(await counts(), [1, 1, 1]);
  await world.restart();
  await world.time.pass(7000);
  assertEquals(await counts(), [0, 1, 1]);
  await world.groups.actions.discard(world.group(), 1);
  await world.time.pass(7000);
  assertEquals(await counts(), [0, 0, 1]);
  await world.group().seek("earliest", false);
  assertEquals(await counts(), [0, 0, 0]);
  await world.time.pass(2000);
  assertEquals(world.groups.jobs.steps.isEmpty, true);
});

Deno.test("finished jobs retain their steps, within a share of the job memory", async () => {
  const world = await GroupWorld.open();
  for (let offset = 0; offset < 1200;) {
    await addNumbered(world, 600);
    const { token } = await claim(world, 600);
    const claims = Array.from({ length: 600 }, () => ({ offset: offset++, attempts: 1, token }));
    await Promise.all(claims.map((each) => save(world, each)));
    await Promise.all(
      claims.map((each) => world.group().ack({ offset: each.offset, attempts: 1, token })),
    );
  }
  await world.time.pass(2000);
  assertEquals(await stepsOf(world, 0), [1]);
  // A quarter of this budget holds 1,000 jobs with one step.
  world.jobEnvironment.budgetBytes = 4 * 1000 * 900;
  await world.time.pass(3000);
  assertEquals([await stepsOf(world, 199), await stepsOf(world, 200)], [[], [1]]);
});

Deno.test("a child job's result outlives its TTL until the parent job releases it", async () => {
  const world = await GroupWorld.open();
  const [done, cancelled] = [`${CHILD_ID_PREFIX}0`, `${CHILD_ID_PREFIX}1`];
  await add(world, ...[done, "other", cancelled].map((id) => job(id, { id, dedupeMs: HOUR_MS })));
  await world.groups.configure("workers", { result_ttl_ms: 1000 });
  const { token } = await claim(world, 2);
  for (const offset of [0, 1]) {
    await world.group().ack({ offset, attempts: 1, token }, Uint8Array.of(7));
  }
  await world.groups.actions.cancel(world.group(), { id: cancelled });
  const states = () =>
    Promise.all(
      [0, 1, 2].map(async (at) => (await world.group().refreshJobs().statusOf(at)).state),
    );
  await world.time.pass(3 * PASS_MS);
  await world.crash();
  await world.time.pass(3 * PASS_MS);
  assertEquals(await states(), ["completed", "expired", "cancelled"]);
  assertEquals((await add(world, job("again", { id: cancelled })))[0]!.isDuplicate, true);
  await world.groups.jobs.holdChildren([done, cancelled], 0);
  await world.time.pass(3 * PASS_MS);
  assertEquals(await states(), ["expired", "expired", "expired"]);
});

Deno.test("a reader of job state changes is told when it has missed some", async () => {
  const world = await GroupWorld.open();
  const read = (after?: string) =>
    world.groups.queries.changes("workers", world.group(), after, 0, new AbortController().signal);
  const { next } = await read();
  await add(world, job("a", { id: "a" }));
  const page = await read(next);
  assertEquals([page.hasGap, page.changes.map(({ id, state }) => [id, state])], [false, [
    ["a", "waiting"],
  ]]);
  await world.time.pass(1000);
  await world.restart();
  assertEquals((await read(page.next)).hasGap, true);
  const { next: before } = await read();
  await world.append(70_000);
  assertEquals((await read(before)).hasGap, true);
});

Deno.test("a schedule skips ticks while its last job is unfinished, then continues", async () => {
  const world = await GroupWorld.open();
  const rule = { every_ms: 1000, skip_overlap: true, count: 2 };
  const put = () => world.groups.jobs.putSchedule("s", rule, job("tick"), "workers");
  await put();
  for (const tail of [1, 2, 2]) {
    await world.time.pass(3000);
    await world.crash();
    await put();
    await world.time.pass(3000);
    assertEquals(world.log.tail, tail);
    await world.group().ack({ offset: tail - 1 });
  }
});
