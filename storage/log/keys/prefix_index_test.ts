// A read through the prefix index finds what a scan finds, whatever has happened to the log and the
// index, and its cost does not grow with the log (spec/storage.md §4.2).

import { assert, assertEquals, assertLess } from "@std/assert";
import fc from "fast-check";
import { CRASH_SHAPES, SimulatedDisk } from "../../disk/simulated_disk.ts";
import { BLOCK_RECORDS } from "../../format/key_block.ts";
import { blocksIn, prefixHash, PrefixTable, TableBuilder } from "../../format/prefix_table.ts";
import { bodyOf } from "../../format/record.ts";
import { SegmentLog } from "../segment_log.ts";
import { environmentOn } from "../testing/environment_fixture.ts";
import type { TableLimits } from "./prefix_index.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
const SMALL = { minSealedBlocks: 1, minActiveBlocks: 1, maxBlocks: 3, maxSmallTables: 2 };
/** Nothing is indexed, as in a release that does not know the file. */
const NONE = { minSealedBlocks: Infinity };
const filesOn = (disk: SimulatedDisk) => disk.paths().filter((path) => path.endsWith(".prefixes"));
/** The simulated disk needs no timer, so a build has ended by the next one. */
const built = () => new Promise((resolve) => setTimeout(resolve));

let clock = 0;
function open(disk: SimulatedDisk, limits: Partial<TableLimits> = {}) {
  const environment = { ...environmentOn(disk, {}), nowMicros: () => ++clock };
  Object.assign(environment.openSegments.prefixes.limits, limits);
  return SegmentLog.open(environment, "/log", "log");
}

const recordOf = (key: string) => ({
  payload: utf8(key),
  extension: Uint8Array.of(0, 1, ...bodyOf([utf8(key)]), 0, 0, 0, 0),
});
const OTHER = recordOf("a.other");

/** Appends `count` records; `rare` has the keys of some, by index. */
function append(log: SegmentLog, count: number, rare: Readonly<Record<number, string>> = {}) {
  return log.append(
    Array.from({ length: count }, (_, at) => rare[at] ? recordOf(rare[at]) : OTHER),
  );
}

function matches(filter: string, key: string): boolean {
  const tokens = filter.replaceAll(".", "\\.").replaceAll("*", "[^.]+").replace(">", ".+");
  return new RegExp(`^${tokens}$`).test(key);
}

/** The matching records as `offset key`, through the indexes or with `isScan` without them. */
async function find(log: SegmentLog, filters: string[], from = log.base, isScan = false) {
  const found: string[] = [];
  while (from < log.tail) {
    const { records, next } = await log.read(from, isScan ? {} : { subjects: filters });
    for (const { payload, offset } of records) {
      const key = payload[2] === OTHER.payload[2] ? "" : new TextDecoder().decode(payload);
      if (key && filters.some((filter) => matches(filter, key))) found.push(`${offset} ${key}`);
    }
    from = next;
  }
  return found;
}

/** The bytes that `work` reads from the disk. */
async function bytesRead(disk: SimulatedDisk, work: () => Promise<unknown>): Promise<number> {
  let bytes = 0;
  disk.beforeRead = (_, __, length) => bytes += length;
  await work();
  return bytes;
}

Deno.test("a table never rules out a key that a filter matches", async () => {
  const tokens = fc.array(fc.constantFrom("a", "b", "é", "*x"), { minLength: 1, maxLength: 20 });
  await fc.assert(
    fc.property(tokens, fc.nat(25), fc.constantFrom("*", ">"), (key, wildAt, wildcard) => {
      const filter = key.map((token, at) => at === wildAt ? wildcard : token);
      const hash = prefixHash(filter.slice(0, wildcard === ">" ? wildAt + 1 : 99).join("."));
      if (hash === null) return wildAt === 0;
      const [builder, bytes] = [new TableBuilder(), utf8(key.join("."))];
      builder.add(bytes, 0, bytes.length);
      const stored = builder.encode(0, { position: 32, size: 1, checksum: 0 }, false);
      const page = PrefixTable.decode(stored)!.pageOf(hash);
      return blocksIn(page, stored.slice(page.at, page.at + page.bytes), hash)!.includes(0);
    }),
    { numRuns: 300 },
  );
});

Deno.test("a table of many pages has exactly the blocks of each prefix", () => {
  const builder = new TableBuilder();
  for (let at = 0; at < 5 * BLOCK_RECORDS; at++) {
    const key = utf8(`users.${at % (2 * BLOCK_RECORDS)}.paid`);
    builder.add(key, 0, key.length);
  }
  const stored = builder.encode(0, { position: 32, size: 1, checksum: 0 }, false);
  const table = PrefixTable.decode(stored)!;
  assertEquals(table.storedBytes, stored.length);
  const blocksOf = (filter: string) => {
    const page = table.pageOf(prefixHash(filter)!);
    return blocksIn(page, stored.slice(page.at, page.at + page.bytes), prefixHash(filter)!);
  };
  for (let user = 0; user < 2 * BLOCK_RECORDS; user += 7) {
    assertEquals(blocksOf(`users.${user}.>`), user < BLOCK_RECORDS ? [0, 2, 4] : [1, 3]);
  }
  assertEquals([blocksOf("users.*"), blocksOf("users.x")], [[0, 1, 2, 3, 4], []]);
});

Deno.test("a read skips the blocks without its prefix, however long that is", async () => {
  for (const prefix of ["a.7", "a.b.c.d.7"]) {
    const disk = new SimulatedDisk();
    let log = await open(disk);
    const filters = [`${prefix}.>`];
    const near = `${prefix.slice(0, -1)}8.x`;
    for (let block = 0; block < 20; block++) {
      await append(log, BLOCK_RECORDS, { 5: block === 3 ? `${prefix}.x` : near });
    }
    assertEquals(filesOn(disk), [], "appends build no index");
    const expected = [`${3 * BLOCK_RECORDS + 5} ${prefix}.x`];
    assertEquals(await find(log, filters), expected);
    await built();
    await log.close();
    log = await open(disk);
    const bytes = await bytesRead(
      disk,
      async () => assertEquals(await find(log, filters), expected),
    );
    assertLess(bytes, 200_000, "the key index of 20 blocks has 1 MB");
    await log.close();
  }
});

Deno.test("reads that find their subject in every block build no index", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk, SMALL);
  for (let block = 0; block < 3; block++) await append(log, BLOCK_RECORDS, { 0: "a.1" });
  assertEquals((await find(log, ["a.1"])).length, 3);
  await built();
  assertEquals(filesOn(disk), []);
  await log.close();
});

async function indexed(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk();
  const log = await open(disk, SMALL);
  await append(log, 5 * BLOCK_RECORDS, { 1: "a.1", [4 * BLOCK_RECORDS]: "a.1" });
  await find(log, ["a.1"]);
  await built();
  await log.close();
  return disk;
}
const INDEXED = ["1 a.1", `${4 * BLOCK_RECORDS} a.1`];

Deno.test("a damaged or short index changes no result, and is rebuilt", async () => {
  const disk = await indexed();
  const [path] = filesOn(disk) as [string];
  const good = disk.bytes(path);
  const flipped = Array.from(
    { length: good.length / 4 },
    (_, word) => good.with(4 * word, good[4 * word]! ^ 1),
  );
  for (const bytes of [...flipped, good.subarray(0, 3), good.subarray(0, good.length - 1)]) {
    disk.setBytes(path, bytes);
    const log = await open(disk, SMALL);
    assertEquals(await find(log, ["a.1"]), INDEXED);
    await built();
    assertEquals(await find(log, ["a.2"]), []);
    await built();
    await log.close();
    assertEquals(disk.bytes(path), good);
  }
});

Deno.test("an index that cannot be written fails no read, and is not built again", async () => {
  const disk = await indexed();
  disk.unlink(filesOn(disk)[0]!);
  const log = await open(disk, SMALL);
  disk.fail({ operation: "create", code: "full" });
  assertEquals(await find(log, ["a.1"]), INDEXED);
  await built();
  assertLess(await bytesRead(disk, () => find(log, ["a.1"]).then(built)), 1000);
  assertEquals([filesOn(disk), log.readFailure], [[], null]);
  await log.close();
});

Deno.test("an index goes with its segment, also if an older release has removed that", async () => {
  const disk = await indexed();
  const [path] = filesOn(disk) as [string];
  disk.setBytes(path.replace("1.prefixes", "9.prefixes"), disk.bytes(path));
  const log = await open(disk, SMALL);
  assertEquals(filesOn(disk), [path]);
  await log.roll();
  await log.trimBefore(log.tail);
  assertEquals(filesOn(disk), []);
  await log.close();
});

Deno.test("a log that is restored into the place of another does not use its index", async () => {
  const old = await indexed();
  const [path] = filesOn(old) as [string];
  const disk = new SimulatedDisk();
  let log = await open(disk, NONE);
  // Each table ends at the same position as before, but the key is in other blocks.
  await append(log, 5 * BLOCK_RECORDS, { 1: "a.2", [BLOCK_RECORDS]: "a.1" });
  await log.close();
  disk.setBytes(path, old.bytes(path));
  log = await open(disk, SMALL);
  for (const _ of ["with the stale index", "with a new one"]) {
    assertEquals(await find(log, ["a.1"]), [`${BLOCK_RECORDS} a.1`]);
    await built();
  }
  await log.close();
});

const KEYS = ["a.1", "a.1.x", "a.2.x", "b", "a.b.c.d.1.x", "a.b.c.d.2.x"];
const FILTERS = ["a.1", "a.1.>", "a.*.x", "b", "a.b.c.d.1.>", "*.2.x", "a.3"];
const STEPS = fc.array(
  fc.tuple(
    fc.constantFrom(
      ...["append", "append", "append", "append", "roll", "truncate", "retain", "crash", "reopen"],
      ...["older release", "older release"],
    ),
    fc.nat(3 * BLOCK_RECORDS),
    fc.array(fc.tuple(fc.nat(3 * BLOCK_RECORDS), fc.constantFrom(...KEYS)), { maxLength: 4 }),
    fc.subarray(FILTERS, { minLength: 1, maxLength: 2 }),
    fc.boolean(),
  ),
  { minLength: 6, maxLength: 10 },
);

Deno.test("the index agrees with a scan through truncation, retention and crashes", async () => {
  let indexedRuns = 0;
  const property = fc.property(STEPS, async (steps) => {
    let disk = new SimulatedDisk();
    let log = await open(disk, SMALL);
    let hasIndexed = false;
    await append(log, 2 * BLOCK_RECORDS + 1);
    for (const [action, number, keys, filters, waits] of steps) {
      const rare = Object.fromEntries(keys.map(([at, key]) => [at % (number + 1), key]));
      const cut = Math.max(log.base, log.tail - number - 1);
      if (action === "append") await append(log, number + 1, rare);
      else if (action === "roll") await log.roll();
      else if (action === "truncate") await log.truncate(cut);
      else if (action === "retain") await log.retain({ maxBytes: log.bytes - 20 * number }, 0);
      else if (action === "crash") {
        await built();
        disk = disk.afterCrash(CRASH_SHAPES[number % CRASH_SHAPES.length]!);
        log = await open(disk, SMALL);
      } else if (action === "reopen") {
        await log.close();
        log = await open(disk, SMALL);
      } else {
        // It replaces the newest records, and leaves the index files as they were.
        await log.close();
        const files = filesOn(disk).map((path) => [path, disk.bytes(path)] as const);
        log = await open(disk, NONE);
        await log.truncate(cut);
        await append(log, number + 1, rare);
        await log.close();
        for (const [path, bytes] of files) disk.setBytes(path, bytes);
        log = await open(disk, SMALL);
      }
      const scanned = await find(log, filters, log.base, true);
      assertEquals(await find(log, filters), scanned);
      // Otherwise the next step meets a build that is running.
      if (!waits) continue;
      await built();
      const from = Math.min(log.base + number, log.tail);
      const later = scanned.filter((each) => parseInt(each) >= from);
      assertEquals(await find(log, filters, from), later);
      hasIndexed ||= filesOn(disk).length > 0;
    }
    indexedRuns += Number(hasIndexed);
    await log.close();
  });
  await fc.assert(property, { numRuns: 8 });
  assert(indexedRuns > 0);
});
