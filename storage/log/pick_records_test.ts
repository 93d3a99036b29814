// Reads cost about what they return (spec/storage.md §9).

import { assert, assertEquals, assertLess, assertRejects } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { CorruptionError } from "../storage_error.ts";
import { SegmentLog } from "./segment_log.ts";
import { environmentOn } from "./testing/environment_fixture.ts";

async function logOf(disk: SimulatedDisk, sizes: readonly number[], settings = {}) {
  const log = await SegmentLog.open(environmentOn(disk, settings), "/log", "log");
  await log.append(sizes.map((size, at) => ({ payload: new Uint8Array(size).fill(at) })));
  return log;
}

Deno.test("picked records are the first of those that a read returns", async () => {
  const sizes = fc.array(fc.nat(3000), { minLength: 1, maxLength: 200, size: "max" });
  await fc.assert(
    fc.property(sizes, fc.uniqueArray(fc.nat(210), { minLength: 1 }), async (sizes, some) => {
      const log = await logOf(new SimulatedDisk(), sizes);
      const offsets = some.sort((one, other) => one - other);
      const { records } = await log.read(0, {});
      assertEquals(
        await log.pick(offsets),
        records.filter(({ offset }) => offsets.includes(offset)),
      );
      await log.close();
    }),
    { numRuns: 50 },
  );
});

Deno.test("picking stops before a damaged record, which a read reports", async () => {
  const disk = new SimulatedDisk();
  const log = await logOf(disk, Array(100).fill(1000));
  const path = disk.paths().find((each) => each.endsWith(".log"))!;
  const bytes = disk.bytes(path);
  disk.setBytes(path, bytes.with(bytes.indexOf(50, 51_000) + 100, 0));
  assertEquals((await log.pick([10, 30, 50, 70])).map(({ offset }) => offset), [10, 30]);
  await assertRejects(() => log.read(50, {}), CorruptionError);
  await log.close();
});

Deno.test("picking a small record does not read a large neighbour", async () => {
  const disk = new SimulatedDisk();
  const log = await logOf(
    disk,
    Array.from({ length: 100 }, (_, at) => at % 10 === 9 ? 20_000 : 100),
  );
  let bytes = 0;
  disk.beforeRead = (_, __, length) => bytes += length;
  assertEquals((await log.pick([3, 28, 50, 77])).length, 4);
  assertLess(bytes, 20_000);
  await log.close();
});

Deno.test("the size of a large record is known without reading it", async () => {
  const disk = new SimulatedDisk();
  const log = await logOf(disk, [1, 1, 600_000, 1, 5000, 1]);
  let bytes = 0;
  disk.beforeRead = (_, __, length) => bytes += length;
  const sizes = await Promise.all([0, 1, 2, 3, 5, 6].map((at) => log.sizeIfAbove(at, 100_000)));
  assertEquals(sizes, [0, 0, 600_028, 0, 0, 0]);
  assertLess(bytes, 30_000);
  await log.close();
});

Deno.test("neither a page nor scattered records read much more than themselves", async () => {
  const disk = new SimulatedDisk();
  const log = await logOf(disk, Array(10_000).fill(256));
  let bytes = 0;
  disk.beforeRead = (_, __, length) => bytes += length;
  for (const limits of [{ maxRecords: 1000 }, { maxBytes: 64 * 1024 }, { maxBytes: 1 << 20 }]) {
    bytes = 0;
    const { records } = await log.read(17, limits);
    assertLess(bytes, 1.5 * 256 * records.length);
  }
  bytes = 0;
  const picked = await log.pick(Array.from({ length: 50 }, (_, at) => 200 * at));
  assert(picked.length === 50 && bytes < 50 * 5000, `${bytes} bytes were read`);
  await log.close();
});
