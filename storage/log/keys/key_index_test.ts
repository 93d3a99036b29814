// A read through the key index finds what a scan finds, whatever has happened to the index, and
// reads little else (spec/storage.md §4.1).

import { assert, assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../../disk/simulated_disk.ts";
import { BLOCK_BYTES, BLOCK_RECORDS, KeyBlock, keyPatterns } from "../../format/key_block.ts";
import { bodyOf } from "../../format/record.ts";
import { CorruptionError } from "../../storage_error.ts";
import { SegmentLog } from "../segment_log.ts";
import { environmentOn } from "../testing/environment_fixture.ts";
import { BlockCache } from "./block_cache.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
/** The first record with a key makes the log roll to segment 1. */
const KEYS = `/log/${"1".padStart(20, "0")}.keys`;
const SEGMENT = KEYS.replace(".keys", ".log");
const COUNT = 2 * BLOCK_RECORDS + 100;

const open = (disk: SimulatedDisk, segmentBytes = 1 << 24) =>
  SegmentLog.open(environmentOn(disk, { segmentBytes }), "/log", "log");
const keysOn = (disk: SimulatedDisk) => disk.paths().filter((path) => path.endsWith(".keys"));

/** Appends records whose payload is their key, published by `p`. */
function append(log: SegmentLog, keys: readonly string[]) {
  return log.append(keys.map((key) => ({
    payload: utf8(key),
    extension: Uint8Array.of(1, 112, 1, ...bodyOf([utf8(key)]), 0, 0, 0, 0),
  })));
}

/** `count` keys, of which those at the indexes `rare` are `rooms.rare`. */
const keysWith = (rare: readonly number[], count = COUNT) =>
  Array.from({ length: count }, (_, at) => rare.includes(at) ? "rooms.rare" : "rooms.busy");

/** The offsets of the records with the key `rooms.rare`. */
async function find(log: SegmentLog, from = log.base): Promise<number[]> {
  const found: number[] = [];
  while (from < log.tail) {
    const { records, next } = await log.read(from, { subjects: ["rooms.rare"] });
    for (const { payload, offset } of records) if (payload[6] === 0x72) found.push(offset);
    from = next;
  }
  return found;
}

const RARE = [0, 4095, 4096, 4097, 8000, COUNT - 1];

async function indexed(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk();
  const log = await open(disk);
  await append(log, keysWith(RARE));
  await log.roll();
  assertEquals(keysOn(disk), [], "appends build no index");
  assertEquals(await find(log), RARE);
  await log.close();
  return disk;
}

async function findAfterOpening(disk: SimulatedDisk, from?: number): Promise<number[]> {
  const log = await open(disk);
  return await find(log, from).finally(() => log.close());
}

Deno.test("a hash never rules out a key that a filter matches", async () => {
  const tokens = fc.array(fc.constantFrom("a", "b", "é", "*x"), { minLength: 1, maxLength: 7 });
  const stars = fc.array(fc.boolean());
  await fc.assert(
    fc.property(tokens, stars, fc.nat(10), (key, isStar, restAt) => {
      const filter = key.slice(0, restAt + 1)
        .map((token, at) => at === restAt ? ">" : isStar[at] ? "*" : token);
      const [block, bytes] = [KeyBlock.empty(), utf8(key.join("."))];
      block.add(0, 1, 0, bytes, 0, bytes.length);
      const patterns = keyPatterns(["other", filter.join(".")]);
      return patterns === null || block.candidates(patterns, 0, 1).length === 1;
    }),
    { numRuns: 2000 },
  );
});

Deno.test("a stored index spares reading other records, also for a wildcard", async () => {
  const disk = await indexed();
  const log = await open(disk);
  let bytes = 0;
  disk.beforeRead = (path, _, length) => bytes += path === SEGMENT ? length : 0;
  for (const filter of ["rooms.rare", "*.rare"]) {
    const { records, next } = await log.read(0, { subjects: [filter] });
    assertEquals([records.map(({ offset }) => offset), next], [RARE, COUNT]);
  }
  assertEquals((await log.read(0, { subjects: ["rooms.rare.>", "x.>"] })).next, COUNT);
  assert(bytes < log.bytes / 4, `${bytes} of ${log.bytes} bytes were read`);
  const shape = { maxRecords: 64, maxBytes: 1000 };
  const { bodies } = await log.readBodies(1, { subjects: ["rooms.rare"], until: 8001 }, shape);
  const runs = bodies.flatMap(({ first, count }) => [first, first + count - 1]);
  assertEquals(runs, [4095, 4095, 4096, 4097, 8000, 8000]);
  await log.close();
});

Deno.test("the index follows appends and truncations, also for concurrent reads", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk);
  await append(log, keysWith([7, 5000]));
  assertEquals(await Promise.all([find(log), find(log), find(log, 8)]), [[7, 5000], [7, 5000], [
    5000,
  ]]);
  await append(log, ["rooms.rare"]);
  assertEquals(await find(log), [7, 5000, COUNT]);
  await log.truncate(5);
  assertEquals(keysOn(disk), []);
  await append(log, keysWith([1]));
  assertEquals(await find(log), [6]);
  await log.close();
});

Deno.test("a damaged, short or unreadable index is rebuilt", async () => {
  const disk = await indexed();
  const good = disk.bytes(KEYS);
  const flipped = [0, 4, 8, 12, 16, 20, 28, BLOCK_BYTES + 20, good.length - 12]
    .map((at) => good.with(at, good[at]! ^ 1));
  const swapped = good.slice().copyWithin(0, BLOCK_BYTES, 2 * BLOCK_BYTES);
  for (const bytes of [...flipped, swapped, good.subarray(0, 3), good.subarray(0, 60_001)]) {
    disk.setBytes(KEYS, bytes);
    assertEquals(await findAfterOpening(disk), RARE);
    assertEquals(disk.bytes(KEYS), good);
  }
  disk.makeUnreadable(KEYS, { start: 0, end: 4096, failures: Infinity });
  assertEquals(await findAfterOpening(disk), RARE);
});

Deno.test("an index that an older release has left stale or behind is not used", async () => {
  const stale = (await indexed()).bytes(KEYS);
  const disk = new SimulatedDisk();
  const log = await open(disk);
  // Records of the same sizes at the same offsets. Each block ends with another key.
  await append(log, keysWith([3, 8191, COUNT - 2]));
  await log.close();
  disk.setBytes(KEYS, stale);
  disk.setBytes(KEYS.replace("1.keys", "9.keys"), stale);
  assertEquals(await findAfterOpening(disk), [3, 8191, COUNT - 2]);
  assertEquals(keysOn(disk), [KEYS]);
});

Deno.test("a full disk fails no read", async () => {
  const disk = await indexed();
  disk.unlink(KEYS);
  const log = await open(disk);
  disk.fail({ operation: "create", code: "full" });
  disk.fail({ operation: "write", code: "full", afterBytes: 100 });
  disk.capacityBytes = 0;
  assertEquals([await find(log), log.readFailure], [RARE, null]);
  disk.capacityBytes = Infinity;
  await log.close();
  assertEquals(await findAfterOpening(disk), RARE);
});

Deno.test("a damaged record is reported, but only by reads that reach it", async () => {
  const disk = await indexed();
  // Opening a log scans the segment before an empty one.
  const log = await open(disk);
  await append(log, ["other"]);
  await log.close();
  const bytes = disk.bytes(SEGMENT);
  disk.setBytes(SEGMENT, bytes.with(70, bytes[70]! ^ 1));
  for (const _ of ["with an index", "without"]) {
    await assertRejects(() => findAfterOpening(disk), CorruptionError);
    assertEquals(await findAfterOpening(disk, 2000), RARE.slice(1));
    disk.setBytes(KEYS, new Uint8Array(0));
  }
});

Deno.test("an index goes with its segment", async () => {
  const disk = await indexed();
  const log = await open(disk);
  await log.retain({ maxBytes: Math.floor(log.bytes / 2) }, 0);
  assert(log.base > 0 && log.base < 8000);
  assertEquals(keysOn(disk), []);
  assertEquals(await find(log), RARE.filter((offset) => offset >= log.base));
  assertEquals(keysOn(disk), [KEYS]);
  await log.trimBefore(log.tail);
  assertEquals(keysOn(disk), []);
  await log.close();
});

Deno.test("the blocks in memory stay within their budget", () => {
  const [cache, segment] = [new BlockCache(10_000), {}];
  for (let number = 0; number < 100; number++) cache.keep(segment, number, KeyBlock.empty());
  assert(cache.bytes <= 10_000 && cache.get(segment, 99) && !cache.get(segment, 0));
});
