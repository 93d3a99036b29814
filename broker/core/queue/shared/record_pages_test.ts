// Tests how many log reads polls and lookups cause.

import { assert, assertEquals } from "@std/assert";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, claim, job } from "../testing/job_fixture.ts";

/** Counts the records that are read from the stream's log from now on. */
function countReads({ log }: GroupWorld): { records: number } {
  const counter = { records: 0 };
  const read = log.read.bind(log);
  log.read = async (start, limits) => {
    const page = await read(start, limits);
    counter.records += page.records.length;
    return page;
  };
  return counter;
}

Deno.test("concurrent polls share one read of the log", async () => {
  const world = await GroupWorld.open(100, { log: { maxRecordsPerRead: 40 } });
  await world.restart();
  const starts: number[] = [];
  const read = world.log.read.bind(world.log);
  world.log.read = (start, limits) => {
    starts.push(start);
    return read(start, limits);
  };
  const polled = await Promise.all(Array.from({ length: 64 }, () => world.poll(1)));
  assertEquals(polled, polled.map((_, at) => `${at}#1`));
  assertEquals(starts, [0, 40]);
  await world.close();
});

Deno.test("jobs that priorities scatter over the log are not read with their pages", async () => {
  const world = await GroupWorld.open(0, { log: { maxRecordsPerRead: 40 } });
  await add(
    world,
    ...Array.from({ length: 4000 }, (_, at) => job(`${at}`, { priority: Number(at % 100 === 0) })),
  );
  await world.restart();
  await claim(world, 1);
  const read = countReads(world);
  await claim(world, 30);
  assert(read.records <= 30, `${read.records} records were read`);
  await world.close();
});

Deno.test("lookups among a thousand jobs do not read their pages again and again", async () => {
  const world = await GroupWorld.open(0);
  await add(world, ...Array.from({ length: 1000 }, () => job("x".repeat(250))));
  await world.restart();
  const read = countReads(world);
  const lookUpAll = async () => {
    for (let at = 0; at < 1000; at++) {
      await world.groups.queries.get(world.group(), at * 7919 % 1000);
    }
  };
  await lookUpAll();
  await lookUpAll();
  read.records = 0;
  await lookUpAll();
  assertEquals(read.records, 0);
  world.groups.tidy();
  assertEquals(world.jobEnvironment.aheadBytes, 0);
  await world.close();
});

Deno.test("a delayed job that was just added is found and cancelled without a read", async () => {
  const world = await GroupWorld.open(0);
  await add(world, job("later", { id: "a", dueMs: world.wallMs + 60_000 }));
  world.journalLog.read = () => Promise.reject(new Error("the journal was read"));
  const { queries, actions } = world.groups;
  const found = await queries.get(world.group(), { id: "a" });
  assertEquals(new TextDecoder().decode(found!.payload), "later");
  assert(await actions.cancel(world.group(), { id: "a", request: found!.request }));
  await world.close();
});
