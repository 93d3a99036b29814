// Pages and positions by time (spec/semantics.md §4.8, §4.9): their bounds, offsets without events,
// and that only committed records are read.

import { assert, assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import fc from "fast-check";
import { subscribed } from "../testing/core_fixture.ts";
import { durableWorld } from "../testing/durable_fixture.ts";
import type { DurableWorld } from "../testing/durable_fixture.ts";
import { offsetForTime, readPage } from "./read_page.ts";
import type { PageRequest } from "./read_page.ts";

const ALL = { from: 0, end: Infinity, maxRecords: Infinity, maxBytes: 1 << 20 };
const decoder = new TextDecoder();

/**
 * Reads a page and formats it as `offset:text@time` per record, then the next offset. A refusal is
 * formatted as its kind and the nearest available offset.
 */
async function read({ shard }: DurableWorld, request: Partial<PageRequest> = {}) {
  const result = await readPage(shard, { ...ALL, ...request });
  if (result.kind !== "page") return `${result.kind} ${result.available}`;
  const texts = result.records.map(({ offset, payload, timestampMicros }) =>
    `${offset}:${decoder.decode(payload)}@${timestampMicros}`
  );
  return [...texts, result.next].join(" ");
}

/** A shard with a test-controlled clock and a generation-start record at offset 3. */
async function filled() {
  const clock = { micros: 10 };
  const world = await durableWorld(new SimulatedDisk(), 1 << 20, () => clock.micros);
  await world.publish("a", "b");
  clock.micros = 20;
  await world.publish("cc");
  await begin(world, 1);
  clock.micros = 30;
  await world.publish("d");
  return { ...world, clock };
}

async function begin({ shard, log }: DurableWorld, generation: number): Promise<void> {
  shard.log!.pause();
  await log.beginGeneration(generation);
  shard.log!.proceed();
}

Deno.test("a page respects its limits, and the next page starts where it ended", async () => {
  const world = await filled();
  assertEquals(await read(world), "0:a@10 1:b@10 2:cc@20 4:d@30 5");
  assertEquals(await read(world, { maxRecords: 2 }), "0:a@10 1:b@10 2");
  assertEquals(await read(world, { from: 1, maxBytes: 2 }), "1:b@10 2");
  assertEquals(await read(world, { from: 2, maxBytes: 1 }), "2:cc@20 3", "one comes in any case");
  assertEquals(await read(world, { from: 1, end: 3 }), "1:b@10 2:cc@20 3");
  assertEquals(await read(world, { from: 3, end: 2 }), "3");
  assertEquals(await read(world, { from: 5 }), "5");
  assertEquals(await read(world, { from: 6 }), "in_future 5");
});

Deno.test("a page skips offsets that hold no event, even trailing ones [ST18]", async () => {
  const world = await filled();
  assertEquals(await read(world, { from: 3, maxRecords: 1 }), "4:d@30 5");
  await begin(world, 2);
  assertEquals(world.shard.tail, 5);
  assertEquals(await read(world, { from: 4 }), "4:d@30 6");
  assertEquals(await read(world, { from: 6 }), "6", "where a reader goes on is no future");
  const live = subscribed(world.shard, { offset: 6 });
  await world.publish("e");
  assertEquals(live.take(64, 65_536).map(({ base }) => base), [6]);
  assertEquals(await read(world, { from: 6 }), "6:e@30 7");
});

Deno.test("reading records that retention removed fails as too old", async () => {
  const world = await filled();
  await world.log.roll();
  await world.publish("e");
  await world.log.trimBefore(5);
  assertEquals(await read(world, { from: 4 }), "too_old 5");
  assertEquals(await read(world, { from: 5 }), "5:e@30 6");
  assertEquals(await offsetForTime(world.shard, 1), 5);
});

Deno.test("a page read does not return a record that is not fsynced yet", async () => {
  const world = await filled();
  let release = () => {};
  world.disk.beforeSync = () => new Promise((resolve) => release = resolve);
  const publishing = world.publish("e");
  assertEquals(await read(world, { from: 4 }), "4:d@30 5");
  assertEquals(await read(world, { from: 6 }), "in_future 5");
  assertEquals(await offsetForTime(world.shard, 30), 4);
  world.disk.beforeSync = null;
  release();
  await publishing;
  assertEquals(await read(world, { from: 5 }), "5:e@30 6");
});

Deno.test("a lookup by time finds the first record appended at or after that time", async () => {
  const { shard, clock, publish } = await filled();
  for (const [at, offset] of [[0, 0], [10, 0], [11, 2], [20, 2], [30, 4], [31, null]] as const) {
    assertEquals(await offsetForTime(shard, at), offset, `at ${at}`);
  }
  for (clock.micros = 100; clock.micros < 400; clock.micros++) await publish("x".repeat(200));
  for (const at of [100, 250, 399]) assertEquals(await offsetForTime(shard, at), at - 95);
  assertEquals(await offsetForTime((await durableWorld()).shard, 0), null, "an empty shard");
});

Deno.test("a backward read of a few records does not read many more", async () => {
  const world = await durableWorld(new SimulatedDisk(), 1 << 24);
  await world.publish(...Array(300).fill("x".repeat(8000)));
  let readBytes = 0;
  world.disk.beforeRead = (_path, _position, length) => readBytes += length;
  const page = await readPage(world.shard, { ...ALL, maxRecords: 20, isNewest: true });
  assertEquals(page.kind === "page" && [page.records.length, page.next], [20, 280]);
  assert(readBytes > 0 && readBytes < 2 * 20 * 8000, `${readBytes} bytes`);
});

const NEWEST = { isNewest: true, withBlocks: true };

/** Counts the reads of a shard's log from now on. */
function logReadsOf({ shard }: DurableWorld): { count: number } {
  const reads = { count: 0 };
  const log = shard.log!;
  const readRecords = log.readRecords.bind(log);
  log.readRecords = (from, limits) => {
    reads.count++;
    return readRecords(from, limits);
  };
  return reads;
}

/** Empties a shard's ring, as an idle shard does. */
function forget({ shard }: DurableWorld): void {
  shard.drop();
}

Deno.test("the newest records are read from memory, across a generation start", async () => {
  const world = await filled();
  const reads = logReadsOf(world);
  assertEquals(await read(world, { ...NEWEST, maxRecords: 3 }), "1:b@10 2:cc@20 4:d@30 1");
  assertEquals(reads.count, 0);
  assertEquals(await read(world, { ...NEWEST, maxRecords: 4 }), "0:a@10 1:b@10 2:cc@20 4:d@30 0");
  assert(reads.count > 0, "the ring covers four offsets");
});

Deno.test("the newest records of an idle shard are read from the log once", async () => {
  const world = await filled();
  forget(world);
  const last = { ...NEWEST, maxRecords: 2 };
  assertEquals(await read(world, last), "2:cc@20 4:d@30 2");
  const reads = logReadsOf(world);
  assertEquals(await read(world, last), "2:cc@20 4:d@30 2");
  await world.publish("e");
  assertEquals(await read(world, { ...NEWEST, maxRecords: 3 }), "2:cc@20 4:d@30 5:e@30 2");
  assertEquals(reads.count, 0);
  const replayed = subscribed(world.shard, { offset: 2 });
  const batches = [...replayed.take(64, 65_536), ...replayed.take(64, 65_536)];
  assertEquals(batches.map(({ base }) => base), [2, 4, 5]);
});

Deno.test("a page that is large, has no keys or misses an append is not cached", async () => {
  const world = await durableWorld();
  await world.publish("x".repeat(64 * 1024), "a");
  forget(world);
  await read(world, { ...NEWEST, maxRecords: 2 });
  await read(world, { isNewest: true, maxRecords: 1 });
  await read(world, { ...NEWEST, maxRecords: 1, end: 1 });
  assertEquals(world.shard.ringBytes, 0);

  const log = world.shard.log!;
  const readRecords = log.readRecords.bind(log);
  log.readRecords = async (from, limits) => {
    log.readRecords = readRecords;
    await world.publish("b");
    return await readRecords(from, limits);
  };
  assertEquals(await read(world, { ...NEWEST, maxRecords: 1 }), "1:a@1 1");
  assertEquals(await read(world, { ...NEWEST, maxRecords: 2 }), "1:a@1 2:b@1 1");
});

Deno.test("memory and the log give the same page of newest records", async () => {
  const step = fc.oneof(
    fc.array(fc.string({ maxLength: 3 }), { minLength: 1, maxLength: 3 }),
    fc.constantFrom("generation", "idle", "retention"),
  );
  const limits = fc.record({
    from: fc.nat(3),
    maxRecords: fc.constantFrom(1, 2, 3, 4, Infinity),
    maxBytes: fc.constantFrom(1, 4, 1000),
  });
  await fc.assert(fc.asyncProperty(fc.array(fc.tuple(step, limits)), async (steps) => {
    let micros = 1;
    const world = await durableWorld(new SimulatedDisk(), 1 << 20, () => micros++);
    const { shard, log } = world;
    const newest = shard.newest;
    let generation = 0;
    for (const [action, limit] of steps) {
      if (action === "generation") await begin(world, ++generation);
      else if (action === "idle") forget(world);
      else if (action === "retention") {
        await log.roll();
        await log.trimBefore(shard.tail);
      } else await world.publish(...action);
      const request = { ...ALL, ...NEWEST, ...limit };
      const first = await readPage(shard, request);
      const again = await readPage(shard, request);
      shard.newest = () => null;
      const stored = await readPage(shard, { ...request, withBlocks: false });
      shard.newest = newest;
      assertEquals([first, again], [stored, stored]);
    }
  }));
});
