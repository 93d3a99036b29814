// The output of jobs on one shard: appends, readers and removal (spec/jobs.md §14).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { encodeOutputPage, markAfter, OUTPUT_START, pageKey } from "../journal/stored_outputs.ts";
import type { OutputMark } from "../journal/stored_outputs.ts";
import type { Delivery } from "../shared/claim.ts";
import { groupTest, GroupWorld, resultOf } from "../testing/group_fixture.ts";
import { addNumbered, claim } from "../testing/job_fixture.ts";

const NEVER = new AbortController().signal;
const bytes = (text: string) => new TextEncoder().encode(text);
const markOf = (text: string) => markAfter(OUTPUT_START, bytes(text));

async function claimed(world: GroupWorld): Promise<Delivery> {
  const offset = world.log.tail;
  await addNumbered(world, 1);
  await world.groups.jobs.enableOutputs();
  return { offset, attempts: 1, token: (await claim(world, 1)).token };
}

function append(world: GroupWorld, job: Delivery, before: string, text: string): Promise<void> {
  return world.groups.jobs.outputs.append(world.group(), job, markOf(before), bytes(text));
}

/** Reads as a client does until nothing follows. A reset is shown as `|`. */
async function read(world: GroupWorld, before = "", offset = 0, waitMs = 0): Promise<string> {
  let mark: OutputMark = markOf(before);
  for (let text = "";; waitMs = 0) {
    const readers = [{ offset, ...mark }];
    const [part] = await world.groups.jobs.outputs.read(world.group(), readers, waitMs, NEVER);
    if (part === undefined) return text;
    text += (part.reset ? "|" : "") + new TextDecoder().decode(part.data);
    mark = markAfter(part.reset ? OUTPUT_START : mark, part.data);
    if (part.state) return `${text} ${part.state}`;
  }
}

groupTest("only the latest claim appends, at the end that it knows", 0, async (world) => {
  const job = await claimed(world);
  await append(world, job, "", "one");
  await append(world, job, "", "one");
  assertEquals(await resultOf(() => append(world, job, "", "two")), "stale_claim fatal");
  assertEquals(await resultOf(() => append(world, job, "ONE", "two")), "stale_claim fatal");
  await world.group().nack(job, 0);
  const next = { offset: 0, attempts: 2, token: (await claim(world, 1)).token };
  assertEquals(await resultOf(() => append(world, job, "one", "old")), "stale_claim fatal");
  await append(world, next, "one", "two");
  const large = "x".repeat(4 * 1024 * 1024);
  assertEquals(await resultOf(() => append(world, next, "onetwo", large)), "limit_exceeded fatal");
  await world.crash();
  assertEquals([await read(world), await read(world, "on")], ["onetwo", "etwo"]);
});

groupTest("a reader waits for an append, and for the job's end", 0, async (world) => {
  const job = await claimed(world);
  const first = read(world, "", 0, 10_000);
  await world.time.pass(100);
  await append(world, job, "", "one");
  assertEquals(await first, "one");
  const last = read(world, "one", 0, 10_000);
  await world.time.pass(100);
  await world.groups.actions.cancel(world.group(), 0, true);
  assertEquals(await last, " cancelled");
});

groupTest("a reader whose bytes are not the output's start begins again", 0, async (world) => {
  const job = await claimed(world);
  await append(world, job, "", "one");
  await append(world, job, "one", "two");
  for (const _ of ["in memory", "on disk"]) {
    for (const other of ["ONE", "ON", "ONETWO", "onetwothree"]) {
      assertEquals(await read(world, other), "|onetwo");
    }
    await world.restart();
  }
  await world.groups.jobs.steps.restart(world.group(), job, {
    data: bytes("1"),
    delayMs: 0,
    awaited: [],
  });
  assertEquals(await read(world, "one"), "|");
});

groupTest("small appends share pages, and a finished job has one", 0, async (world) => {
  const job = await claimed(world);
  let text = "";
  for (let count = 0; count < 200; count++) {
    await append(world, job, text, "0123456789");
    text += "0123456789";
    for (const _ of count % 7 === 0 ? [1, 2] : []) world.groups.tidy();
  }
  assertEquals(world.journal.jobs.outputs.pageCount, 4);
  await world.group().ack(job);
  await world.time.pass(2000);
  assertEquals(world.journal.jobs.outputs.pageCount, 1);
  assertEquals(await read(world, "012"), `${text.slice(3)} completed`);
});

groupTest("an interrupted merge or deletion leaves all or nothing", 0, async (world) => {
  const job = await claimed(world);
  const [one, two] = ["a".repeat(600), "b".repeat(600)];
  await append(world, job, "", one);
  await append(world, job, one, two);
  const key = pageKey(world.group().stepOwner, 0, 0);
  const merged = encodeOutputPage(OUTPUT_START, markOf(one + two), [bytes(one + two)]);
  await world.journal.write(key, merged);
  await world.restart();
  assertEquals([await read(world), await read(world, one + "b")], [one + two, two.slice(1)]);
  await world.journal.write(key, null);
  await world.restart();
  assertEquals(await read(world), "");
  await append(world, job, "", "new");
  assertEquals([await read(world), world.journal.jobs.outputs.pageCount], ["new", 1]);
});

groupTest("output goes with the result, but not before the final run", 0, async (world) => {
  await world.groups.configure("workers", { result_ttl_ms: 5000 });
  await world.groups.finals.enable("workers");
  const [completed, dead] = [await claimed(world), await claimed(world)];
  for (const job of [completed, dead]) await append(world, job, "", "text");
  await world.group().ack(completed);
  await world.group().deadLetter(dead);
  await world.time.pass(60_000);
  assertEquals(await read(world), "text completed");
  await world.groups.delete("workers.end");
  await world.time.pass(60_000);
  assertEquals([await read(world), await read(world, "", 1)], [" expired", "text dead"]);
  assertEquals(world.journal.jobs.outputs.jobCount, 1);
});

groupTest(
  "the oldest output gives way to new jobs, and then reads as expired",
  0,
  async (world) => {
    const jobs = [];
    for (let count = 0; count < 300; count++) {
      const job = await claimed(world);
      await append(world, job, "", "text");
      await world.group().ack(job);
      await world.time.pass(10);
      jobs.push(job);
    }
    Object.assign(world.jobEnvironment, { budgetBytes: 200_000 });
    await world.time.pass(60_000);
    await world.restart();
    assertEquals([await read(world), await read(world, "", 299)], [" expired", "text completed"]);
    assertEquals((await world.group().refreshJobs().statusOf(0)).state, "completed");
  },
);

Deno.test("a reader gets the rest from any position, whatever the sizes of appends", async () => {
  const sizes = fc.array(fc.constantFrom(1, 20, 300, 511, 5000, 400_000), { maxLength: 9 });
  const check = async (sizes: number[], cut: number, isRestarted: boolean) => {
    const world = await GroupWorld.open();
    const job = await claimed(world);
    let text = "";
    for (const [at, size] of sizes.entries()) {
      await append(world, job, text, `${at}`.repeat(size));
      text += `${at}`.repeat(size);
    }
    await world.group().ack(job);
    if (isRestarted) await world.restart();
    const known = text.slice(0, Math.floor(cut * text.length));
    assertEquals(known + await read(world, known) === `${text} completed`, true);
    await world.close();
  };
  const cuts = fc.nat(100).map((percent) => percent / 100);
  await fc.assert(fc.asyncProperty(sizes, cuts, fc.boolean(), check), { numRuns: 30 });
});
