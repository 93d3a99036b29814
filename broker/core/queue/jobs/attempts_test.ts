// Tests which deliveries count as attempts, and what happens to claims when a worker or the broker
// crashes (spec/jobs.md §4).

import { assert, assertEquals } from "@std/assert";
import { GroupWorld, resultOf, settled } from "../testing/group_fixture.ts";
import { WORKER_LOST } from "../group/group_progress.ts";
import { add, addNumbered, claim, keyed } from "../testing/job_fixture.ts";

const CLAIM_MS = 30_000;
const DAY_MS = 86_400_000;

async function worldWith(jobs: number, attempts = 0): Promise<GroupWorld> {
  const world = await GroupWorld.open();
  await addNumbered(world, jobs, { attempts });
  return world;
}

function start(world: GroupWorld, offset: number, attempts: number, token: number) {
  world.group().extend({ offset, attempts, token }, CLAIM_MS);
  return world.group().claimCommitted(offset);
}

Deno.test("only the job that crashes its worker uses attempts and is dead-lettered", async () => {
  const world = await worldWith(4, 1);
  assertEquals((await claim(world, 4)).got, "0#1 1#1 2#1 3#1");
  await world.time.pass(CLAIM_MS);
  assertEquals(world.group().refreshJobs().counts(), {
    waiting: 4,
    active: 0,
    retrying: 0,
    parked: 0,
    dead: 0,
  });
  await world.crash();

  const poison = await claim(world, 4);
  assertEquals(poison.got, "0#1", "alone, and still its first attempt");
  await start(world, 0, 1, poison.token);
  assertEquals((await claim(world, 4)).got, "");
  await world.time.pass(CLAIM_MS);
  for (const offset of [1, 2, 3]) {
    const { got, token } = await claim(world, 4);
    assertEquals(got, `${offset}#1`);
    await world.group().ack({ offset, attempts: 1, token });
  }
  assertEquals(world.group().deadLetters(), [0]);
  const { reason, errors } = await world.group().refreshJobs().statusOf(0);
  assertEquals([reason, errors!.map(({ text }) => text)], [WORKER_LOST, [WORKER_LOST]]);
});

Deno.test("a job that crashes its worker causes no other job to be dead-lettered", async () => {
  for (const [attempts, killsAfterMs] of [[1, 0], [2, 3000], [3, 3000], [5, 20_000]] as const) {
    const world = await worldWith(8, attempts);
    const killer = 3;
    let running: { offset: number; attempts: number; token: number; endMs: number }[] = [];
    for (let second = 0; second < 1500; second++) {
      const { got, token } = await claim(world, 8);
      for (const [, offset, attempts] of got.matchAll(/(\d+)#(\d+)/g)) {
        const endMs = world.time.nowMs + (+offset! === killer ? killsAfterMs : 40_000);
        running.push({ offset: +offset!, attempts: +attempts!, token, endMs });
      }
      const hasEnded = ({ endMs }: { endMs: number }) => endMs <= world.time.nowMs;
      const isKilled = running.some((job) => job.offset === killer && hasEnded(job));
      // A worker that is killed at once has no time to report that its handlers have started.
      for (const job of isKilled && second === 0 ? [] : running) {
        if (job.offset === killer || !hasEnded(job)) {
          await start(world, job.offset, job.attempts, job.token);
        } else await world.group().ack(job);
      }
      running = isKilled ? [] : running.filter((job) => !hasEnded(job));
      await world.time.pass(1000);
    }
    assertEquals(world.group().deadLetters(), [killer], `${attempts} attempts`);
    assertEquals(world.group().refreshJobs().counts(), {
      waiting: 0,
      active: 0,
      retrying: 0,
      parked: 0,
      dead: 1,
    });
  }
});

Deno.test("jobs of a crashed worker are redelivered one by one; new jobs do not wait", async () => {
  const world = await worldWith(2);
  await claim(world, 2);
  await world.time.pass(CLAIM_MS);
  await addNumbered(world, 1);
  const first = await claim(world, 3);
  assertEquals(first.got, "0#1 2#1");
  await start(world, 0, 1, first.token);
  const second = claim(world, 3, { waitMs: 100 });
  await world.time.pass(100);
  assertEquals((await second).got, "1#1");
});

Deno.test("a job whose worker crashed still runs before later jobs with its key", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { key_concurrency: 1 });
  await add(world, keyed("0", "a"), keyed("1", "b"), keyed("2", "b"));
  assertEquals((await claim(world, 3)).got, "0#1 1#1");
  await world.time.pass(CLAIM_MS);
  assertEquals((await claim(world, 3)).got, "0#1");
});

Deno.test("a worker's claim on a job survives a crash of the broker", async () => {
  const world = await worldWith(3, 1);
  const { token } = await claim(world, 3);
  await start(world, 0, 1, token);
  await world.group().refund({ offset: 2, attempts: 1, token });
  await world.crash();
  assertEquals((await claim(world, 3, { id: 2 })).got, "2#1");
  await world.time.pass(CLAIM_MS - 1);
  await start(world, 0, 1, token);
  await world.group().nack({ offset: 1, attempts: 1, token }, 0);
  assertEquals(world.group().deadLetters(), [1], "its own limit was restored too");
  await world.group().ack({ offset: 0, attempts: 1, token });
  assertEquals((await world.group().refreshJobs().statusOf(0)).state, "completed");
  await world.group().ack({ offset: 2 });
  assertEquals(world.journal.groups.get("workers")!.claims.size, 0);
});

Deno.test("a worker's late ack or nack is accepted until another worker has the job", async () => {
  const world = await worldWith(3);
  const { token } = await claim(world, 3);
  await world.time.pass(CLAIM_MS);
  const other = await claim(world, 1, { id: 2 });
  assertEquals(other.got, "0#1", "the same attempt, so only the token tells them apart");
  const group = world.group();
  for (
    const late of [
      () => group.ack({ offset: 0, attempts: 1, token }),
      () => group.nack({ offset: 0, attempts: 1, token }, 0),
      () => group.refund({ offset: 0, attempts: 1, token }),
      () => group.extend({ offset: 0, attempts: 1, token }, CLAIM_MS),
      () => group.deadLetter({ offset: 0, attempts: 1, token }, "late"),
    ]
  ) assertEquals(await resultOf(late), "stale_claim fatal");
  await group.ack({ offset: 1, attempts: 1, token });
  await group.nack({ offset: 2, attempts: 1, token }, 1000, { reason: "late" });
  assertEquals(group.refreshJobs().counts(), {
    waiting: 0,
    active: 1,
    retrying: 1,
    parked: 0,
    dead: 0,
  });
});

Deno.test("a late ack completes a job that was dead-lettered when its claim expired", async () => {
  const world = await worldWith(1, 1);
  const { token } = await claim(world, 1);
  await start(world, 0, 1, token);
  await world.time.pass(CLAIM_MS + 1);
  assertEquals(world.group().deadLetters(), [0]);
  assertEquals(
    await resultOf(() => world.group().refund({ offset: 0, attempts: 1, token })),
    "stale_claim fatal",
  );
  await world.group().ack({ offset: 0, attempts: 1, token }, Uint8Array.of(7));
  await world.crash();
  const { state, result } = await world.group().refreshJobs().statusOf(0);
  assertEquals([state, result], ["completed", Uint8Array.of(7)]);
});

Deno.test("a prefetched job counts as waiting, can be cancelled, and delays a pause", async () => {
  const world = await worldWith(3);
  const { token } = await claim(world, 3, { free: 1 });
  const group = world.group();
  assertEquals(group.refreshJobs().counts(), {
    waiting: 2,
    active: 1,
    retrying: 0,
    parked: 0,
    dead: 0,
  });
  assertEquals(await group.refreshJobs().statusOf(1), { state: "waiting", attempts: 0 });
  let isPaused = false;
  void world.groups.configure("workers", { paused: true }).then(() => isPaused = true);
  const cancels = Promise.all(
    [0, 1, 2].map((offset) => world.groups.actions.cancel(group, offset)),
  );
  await world.time.pass(200);
  assert(!isPaused);
  await group.refund({ offset: 1, attempts: 1, token });
  await start(world, 2, 1, token);
  await world.time.pass(1000);
  assertEquals([await cancels, isPaused], [[false, true, false], true]);
});

Deno.test("a back-off lasting days survives a crash, and promote ends it", async () => {
  const world = await worldWith(1);
  const { token } = await claim(world, 1);
  await world.group().nack({ offset: 0, attempts: 1, token }, 30 * DAY_MS, { isExact: true });
  const dueMs = world.wallMs + 30 * DAY_MS;
  await world.crash();
  assertEquals((await world.group().refreshJobs().statusOf(0)).dueMs, dueMs);
  assert(await world.groups.actions.promote(world.group(), 0));
  await world.crash();
  assertEquals((await claim(world, 1)).got, "0#2");
});

Deno.test("deleting a group fails its existing workers' pending and later polls", async () => {
  const world = await worldWith(1);
  await claim(world, 1, { id: 1 });
  const waiting = resultOf(() => claim(world, 1, { id: 2, waitMs: 1000 }));
  await settled();
  await world.groups.delete("workers");
  const next = await resultOf(() => claim(world, 1, { id: 1 }));
  assertEquals([await waiting, next], ["invalid_request fatal", "invalid_request fatal"]);
  assertEquals((await claim(world, 1, { id: 3 })).got, "0#1");
});

Deno.test("the claim of a retried dead job above the cursor survives a restart", async () => {
  const world = await GroupWorld.open();
  await addNumbered(world, 2);
  await claim(world, 2);
  await world.group().deadLetter({ offset: 1 });
  await world.groups.actions.redrive(world.group(), 1);
  assertEquals((await claim(world, 1)).got, "1#1");
  await world.restart();
  assertEquals((await claim(world, 1)).got, "");
});

Deno.test("a pause waits longer for a reserve that may have arrived late", async () => {
  for (const [free, expectedMs] of [[2, 300], [1, 800]] as const) {
    const world = await worldWith(2);
    await claim(world, 2, { free });
    let isPaused = false;
    void world.groups.configure("workers", { paused: true }).then(() => isPaused = true);
    let waitedMs = 0;
    for (; !isPaused && waitedMs < 2000; waitedMs += 100) await world.time.pass(100);
    assertEquals(waitedMs, expectedMs);
  }
});
