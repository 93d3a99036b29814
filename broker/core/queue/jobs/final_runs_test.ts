// Final runs on one shard, through crashes, seeks and retention (spec/jobs.md §13).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { requeue } from "../actions/job_writes.ts";
import { groupTest, GroupWorld, PLAIN_POLL, resultOf } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job } from "../testing/job_fixture.ts";

const FINAL = "workers.end";
const NONE = { waiting: 0, active: 0, retrying: 0, parked: 0, dead: 0 };
const bytes = (text: string) => new TextEncoder().encode(text);

async function claimFinal(world: GroupWorld, maxRecords = 1000) {
  const group = world.group(FINAL);
  const worker = { id: 2, token: group.nextToken(), free: Infinity, isDurable: true };
  const records = await group.poll({ ...PLAIN_POLL, maxRecords, worker });
  return records.map((record) => ({ ...record, token: worker.token }));
}

/** Completes the final runs that are due, and lists them as `offset state`. */
async function finish(world: GroupWorld): Promise<string> {
  const records = await claimFinal(world);
  await Promise.all(records.map((record) => world.group(FINAL).ack(record)));
  return records.map(({ offset, ending }) => `${offset} ${ending!.state}`).join(", ");
}

async function started(world: GroupWorld, jobs: number): Promise<number> {
  await world.groups.finals.enable("workers");
  await addNumbered(world, jobs);
  return (await claim(world, jobs)).token;
}

const kill = (world: GroupWorld, offset: number) => world.group().deadLetter({ offset }, "broken");

groupTest("a final run is due once its job has ended, and only then", 0, async (world) => {
  await started(world, 4);
  assertEquals(await finish(world), "");
  assertEquals(world.group(FINAL).refreshJobs().counts(), NONE);
  const { tail, finishedAhead } = world.group(FINAL).describe();
  assertEquals(tail - finishedAhead, 0);
  await world.group().ack({ offset: 3 }, bytes("1"));
  await kill(world, 1);
  await world.groups.actions.cancel(world.group(), 2, true);
  const jobs = world.group(FINAL).refreshJobs();
  assertEquals([jobs.counts().waiting, [...jobs.candidates("waiting", 0)]], [3, [1, 2, 3]]);
  assertEquals(await finish(world), "1 dead, 2 cancelled, 3 completed");
  await world.crash();
  assertEquals(await finish(world), "");
  await world.group().ack({ offset: 0 });
  await world.crash();
  assertEquals(await finish(world), "0 completed");
});

groupTest("an ending wakes a waiting poll for final runs", 0, async (world) => {
  await started(world, 1);
  const polled = world.poll(1, { group: FINAL, waitMs: 10_000 });
  await world.time.pass(100);
  await world.group().ack({ offset: 0 });
  assertEquals(await polled, "0#1");
});

groupTest("earlier endings get no run, but a job that is retried later does", 0, async (world) => {
  await addNumbered(world, 4);
  await claim(world, 4);
  await world.group().ack({ offset: 1 });
  await kill(world, 2);
  await kill(world, 3);
  await world.groups.actions.redrive(world.group(), 3);
  await world.groups.finals.enable("workers");
  assertEquals(await finish(world), "");
  await world.groups.actions.redrive(world.group(), 2);
  await claim(world, 2);
  for (const offset of [0, 2, 3]) await world.group().ack({ offset });
  assertEquals(await finish(world), "0 completed, 2 completed, 3 completed");
});

groupTest("a retry waits for the final run, whose steps it deletes", 0, async (world) => {
  const { actions, jobs } = world.groups;
  await started(world, 1);
  await kill(world, 0);
  assertEquals(await resultOf(() => actions.redrive(world.group(), 0)), "overloaded retry");
  assertEquals(await actions.redriveMany(world.group(), [0]), []);
  const [run] = await claimFinal(world);
  const owner = await jobs.saveSteps(world.group(FINAL), run!, { steps: [bytes("{}\n")] });
  await world.group(FINAL).ack(run!);
  await actions.redrive(world.group(), 0);
  assertEquals([jobs.steps.bytesOf(owner, 0), await finish(world)], [0, ""]);
  assertEquals(world.group(FINAL).refreshJobs().counts(), NONE);
  await claim(world, 1);
  await kill(world, 0);
  assertEquals(await finish(world), "0 dead");
});

groupTest("a crash between a retry and its final run's reopening is repaired", 0, async (world) => {
  await started(world, 1);
  await kill(world, 0);
  await finish(world);
  await requeue({ journal: world.journal } as never, world.group(), [0]);
  await world.crash();
  await claim(world, 1);
  await world.group().ack({ offset: 0 });
  assertEquals(await finish(world), "0 completed");
});

groupTest("a discard changes nothing of what a final run learns", 0, async (world) => {
  await started(world, 1);
  await kill(world, 0);
  const [first] = await claimFinal(world);
  await world.group(FINAL).nack(first!, 0);
  await world.time.pass(5000);
  await world.groups.actions.discard(world.group(), 0);
  assertEquals((await world.group().refreshJobs().statusOf(0)).state, "cancelled");
  await world.restart();
  const [second] = await claimFinal(world);
  assertEquals([second!.ending, first!.ending!.reason], [first!.ending, "broken"]);
  await world.group(FINAL).ack(second!);
  assertEquals(await finish(world), "");
});

groupTest("a late ack revives no job whose death has a final run", 0, async (world) => {
  await world.groups.finals.enable("workers");
  await add(world, job("0", { attempts: 1 }));
  const delivery = { offset: 0, attempts: 1, token: (await claim(world, 1)).token };
  world.group().extend(delivery, 1000);
  await world.time.pass(2000);
  await world.group().ack(delivery);
  assertEquals(world.group().refreshJobs().stateOf(0), "dead");
  const [run] = await claimFinal(world);
  assertEquals([run!.ending!.state, run!.isLast], ["dead", false]);
});

groupTest("record and outcome stay until the final run has finished", 0, async (world) => {
  await world.groups.configure("workers", { result_ttl_ms: 1000 });
  await started(world, 2);
  await world.group().ack({ offset: 0 }, bytes("7"));
  await world.group().ack({ offset: 1 });
  await world.time.pass(60_000);
  assertEquals(world.groups.oldestRetained, 0);
  const runs = await claimFinal(world);
  assertEquals(runs[0]!.ending!.result, bytes("7"));
  await world.group(FINAL).deadLetter(runs[1]!);
  await world.group(FINAL).ack(runs[0]!);
  await world.time.pass(60_000);
  const states = [0, 1].map(async (at) => (await world.group().refreshJobs().statusOf(at)).state);
  assertEquals([await Promise.all(states), world.groups.oldestRetained], [
    ["expired", "completed"],
    1,
  ]);
  await world.groups.configure("workers", { dead_retention_ms: 1000 });
  await world.time.pass(60_000);
  assertEquals([world.groups.oldestRetained, world.journal.jobs.history.size], [2, 0]);
});

groupTest("a seek moves both groups, also if a crash comes between them", 0, async (world) => {
  await started(world, 3);
  for (const offset of [0, 1]) await world.group().ack({ offset });
  await finish(world);
  await world.groups.finals.seek("workers", { offset: 1 }, false);
  assertEquals(await finish(world), "");
  await claim(world, 3);
  await world.group().ack({ offset: 1 });
  assertEquals(await finish(world), "1 completed");
  await world.group().seek("earliest", false);
  await world.crash();
  await claim(world, 1);
  await world.group().ack({ offset: 0 });
  assertEquals(await finish(world), "0 completed");
  await world.groups.finals.seek("workers", "latest", false);
  assertEquals([await finish(world), world.groups.oldestRetained], ["", 3]);
  const seek = () => world.groups.finals.seek(FINAL, "earliest", false);
  assertEquals(await resultOf(seek), "invalid_request fatal");
});

groupTest("deleting either group turns final runs off", 0, async (world) => {
  for (const name of [FINAL, "workers"]) {
    await started(world, 1);
    assertEquals(await world.groups.delete(name), true);
    assertEquals([world.groups.finals.isOn("workers"), world.groups.names().has(FINAL)], [
      false,
      false,
    ]);
  }
});

groupTest("final runs take no other group, and no retention or order", 1, async (world) => {
  const { finals, configs } = world.groups;
  await world.group("other.end").seek("latest", false);
  await finals.enable("workers");
  const refused = [
    () => finals.enable("other"),
    () => finals.enable(FINAL),
    () => world.groups.configure(FINAL, { retention_ms: 1000 }),
    () => world.groups.configure(FINAL, { key_concurrency: 1 }),
    () => configs.update(world.group(FINAL), { ordered: true }),
  ];
  for (const request of refused) assertEquals(await resultOf(request), "invalid_request fatal");
  assertEquals(await resultOf(() => world.groups.configure(FINAL, { attempts: 9 })), "ok");
});

groupTest("cancelling final runs leaves ids and delayed jobs alone", 0, async (world) => {
  await world.groups.finals.enable("workers");
  const fields = { id: "now", dedupeMs: 60_000 };
  await add(world, job("0", fields), job("later", { id: "later", dueMs: world.wallMs + 9000 }));
  await claim(world, 1);
  await world.group().ack({ offset: 0 });
  assertEquals(world.groups.delayedCount(FINAL), 0);
  assertEquals((await world.groups.actions.drain(world.group(FINAL), undefined, true)).count, 1);
  assertEquals(world.groups.delayedCount("workers"), 1);
  assertEquals((await add(world, job("again", fields)))[0]!.isDuplicate, true);
});

groupTest("large results are spread over several responses", 0, async (world) => {
  await started(world, 40);
  const result = new Uint8Array(65_536);
  for (let offset = 0; offset < 40; offset++) await world.group().ack({ offset }, result);
  const polls = [await claimFinal(world), await claimFinal(world), await claimFinal(world)];
  assertEquals(polls.map(({ length }) => length), [16, 16, 8]);
  assertEquals(polls.flat().every(({ attempts }) => attempts === 1), true);
});

Deno.test("each ending has one final run, in any order of endings and crashes", async () => {
  const verbs = ["ack", "ack", "kill", "kill", "cancel", "retry", "finish", "crash"] as const;
  // The offsets lie on several pages of the journal's bitmaps.
  const offsets = [0, 1, 2, 1023, 1024, 2050];
  const steps = fc.array(fc.tuple(fc.constantFrom(...verbs), fc.constantFrom(...offsets)), {
    maxLength: 40,
    size: "max",
  });
  const check = async (steps: [typeof verbs[number], number][]) => {
    const world = await GroupWorld.open();
    await addNumbered(world, 2051);
    for (let polls = 0; polls < 3; polls++) await claim(world, 1000);
    const others = Array.from({ length: 2051 }, (_, at) => at).filter((at) =>
      !offsets.includes(at)
    );
    await Promise.all(others.map((offset) => world.group().ack({ offset })));
    await world.groups.finals.enable("workers");
    const ended: string[] = [];
    const ran: string[] = [];
    for (const [verb, offset] of [...steps, ["finish", 0] as const]) {
      const state = world.group().refreshJobs().stateOf(offset);
      const isOpen = state !== "dead" && state !== "finished";
      if (verb === "crash") await world.crash();
      else if (verb === "finish") ran.push(...(await finish(world)).split(", ").filter(Boolean));
      else if (verb === "retry") await world.groups.actions.redriveMany(world.group(), [offset]);
      else if (verb === "cancel") await world.groups.actions.cancel(world.group(), offset, true);
      else if (isOpen) await (verb === "ack" ? world.group().ack({ offset }) : kill(world, offset));
      const ending = { ack: "completed", kill: "dead", cancel: "cancelled" }[verb as string];
      if (isOpen && ending) ended.push(`${offset} ${ending}`);
      world.group(FINAL).verify();
      assertEquals(world.group(FINAL).refreshJobs().counts().waiting, ended.length - ran.length);
    }
    assertEquals(ran.sort(), ended.sort());
    await world.close();
  };
  await fc.assert(fc.asyncProperty(steps, check), { numRuns: 40 });
});
