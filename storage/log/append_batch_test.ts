// Appending a body (one buffer of length-prefixed payloads) is equivalent to appending its records
// one by one: the same bytes on disk, index, rolls and errors (spec/storage.md §3.2, §7).

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { MAX_PAYLOAD_BYTES, type NewRecord, RecordKind } from "../format/record.ts";
import { RecordRun } from "../format/record_run.ts";
import { CorruptionError, OffsetMismatchError, StorageError } from "../storage_error.ts";
import { bodyOf } from "./testing/body_fixture.ts";
import { environmentOn } from "./testing/environment_fixture.ts";
import { SegmentLog } from "./segment_log.ts";
import type { LogSettings } from "./settings.ts";

function open(disk: SimulatedDisk, settings: Partial<LogSettings> = {}): Promise<SegmentLog> {
  return SegmentLog.open(environmentOn(disk, settings), "/log", "l", 0, true);
}

const files = (disk: SimulatedDisk) => disk.paths().map((path) => [path, disk.bytes(path)]);

Deno.test("a batch is stored alike as one buffer or as a list, across segment rolls", async () => {
  const batch = fc.array(fc.uint8Array({ maxLength: 200 }), { minLength: 1, maxLength: 12 });
  const batches = fc.array(batch, { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(batches, fc.integer({ min: 60, max: 2000 }), async (all, size) => {
      const settings = { segmentBytes: size, indexSpacingBytes: 100 };
      const [one, other] = [new SimulatedDisk(), new SimulatedDisk()];
      const [byRecords, byBody] = [await open(one, settings), await open(other, settings)];
      for (const payloads of all) {
        const expected = await byRecords.stage(payloads.map((payload) => ({ payload })));
        assertEquals(await byBody.stageBody(bodyOf(payloads), payloads.length), expected);
      }
      await byRecords.close();
      await byBody.close();
      assertEquals(files(other), files(one));
    }),
    { numRuns: 60 },
  );
});

Deno.test("a batch with producer ids and headers is stored alike as a buffer or list", async () => {
  const record = fc.record({
    payload: fc.uint8Array({ maxLength: 200 }),
    extension: fc.uint8Array({ minLength: 1, maxLength: 100 }),
  }, { requiredKeys: ["payload"] });
  const batch = fc.tuple(fc.array(record, { minLength: 1, maxLength: 12 }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(batch, { minLength: 1, maxLength: 8 }), async (all) => {
      const settings = { segmentBytes: 1500, indexSpacingBytes: 100 };
      const disks = [new SimulatedDisk(), new SimulatedDisk()];
      const logs = await Promise.all(disks.map((disk) => open(disk, settings)));
      const runs = logs.map((log) => {
        const shipped: NewRecord[] = [];
        log.onAppend = (_, run) => void shipped.push(...run);
        return shipped;
      });
      for (const [index, [plain, isMarked]] of all.entries()) {
        const tag = { producerId: BigInt(index), sequence: 0n, length: plain.length };
        const records = !isMarked ? plain : plain.map((record, at) => ({
          ...record,
          ...at === 0 ? { tag } : { kind: RecordKind.batchContinuation },
        }));
        const run = RecordRun.of(records);
        const expected = await logs[0]!.stage(records);
        assertEquals(await logs[1]!.stageBody(run.body, run.length, undefined, run), expected);
      }
      assertEquals(runs[1], runs[0]);
      const [one, other] = logs.map(({ producers, tail }) => producers!.snapshot(tail));
      assertEquals(other, one);
      for (const log of logs) await log.close();
      assertEquals(files(disks[1]!), files(disks[0]!));
    }),
    { numRuns: 60 },
  );
});

Deno.test("a batch larger than the shared encode buffer is written in full", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk);
  const payloads = Array.from({ length: 7 }, (_, at) => new Uint8Array(1 << 20).fill(at));
  await log.commit(await log.stageBody(bodyOf(payloads), payloads.length));
  for (const [offset, payload] of payloads.entries()) {
    const { records } = await log.read(offset, { maxRecords: 1 });
    assertEquals(records[0]!.payload, payload);
  }
  await log.close();
});

Deno.test("a batch buffer with wrong lengths or count is rejected and writes nothing", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk);
  const body = bodyOf([Uint8Array.of(1, 2, 3), new Uint8Array(0)]);
  const before = files(disk);
  const refused = (bytes: Uint8Array, count: number, code: string) => {
    const error = assertThrows(() => log.stageBody(bytes, count), StorageError);
    assertEquals(error.code, code);
  };
  for (const count of [0, 1, 3]) refused(body, count, "invalid_range");
  for (let end = 0; end < body.length; end++) refused(body.subarray(0, end), 2, "invalid_range");
  const long = new Uint8Array(8);
  new DataView(long.buffer).setUint32(0, MAX_PAYLOAD_BYTES + 1);
  refused(long, 1, "too_large");
  assertThrows(() => log.stageBody(body, 2, 7), OffsetMismatchError);
  assertEquals(files(disk), before);
  assertEquals(await log.stageBody(body, 2, 0), { first: 0, next: 2 });
  await log.close();
});

Deno.test("batches queued during a segment roll keep their order", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk, { segmentBytes: 100 });
  const payloads = Array.from({ length: 40 }, (_, at) => Uint8Array.of(at, at, at));
  const staged = await Promise.all(
    payloads.map((payload) => log.stageBody(bodyOf([payload, payload]), 2)),
  );
  assertEquals(staged.map(({ first }) => first), payloads.map((_, at) => 2 * at));
  assert(log.segments > 5);
  const { records } = await log.read(0);
  assertEquals(records.map(({ payload }) => payload[0]), payloads.flatMap(([at]) => [at, at]));
  await log.close();
});

Deno.test("a batch is fully rolled back after a full disk or a failed write", async () => {
  for (let afterBytes = 0; afterBytes < 62; afterBytes++) {
    for (const code of ["full", "io"] as const) {
      const disk = new SimulatedDisk();
      const log = await open(disk);
      await log.append([{ payload: Uint8Array.of(9) }]);
      const before = files(disk);
      disk.fail({ operation: "write", code, afterBytes });
      const body = bodyOf([Uint8Array.of(1, 2, 3), Uint8Array.of(4, 5, 6)]);
      assertEquals(assertThrows(() => log.stageBody(body, 2), StorageError).code, code);
      assertEquals([log.tail, files(disk)], [1, before]);
      assertEquals(await log.stageBody(body, 2), { first: 1, next: 3 });
      await log.close();
    }
  }
});

Deno.test("a briefly busy file fails one append but not the log", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk);
  disk.beforeOperation = () => {
    throw new StorageError("busy", "a sync has the file");
  };
  const body = bodyOf([Uint8Array.of(1)]);
  assertEquals(assertThrows(() => log.stageBody(body, 1), StorageError).code, "busy");
  disk.beforeOperation = null;
  assertEquals(await log.stageBody(body, 1), { first: 0, next: 1 });
  await log.close();
});

Deno.test("a flipped bit is detected in a batch that was appended as a single buffer", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk);
  await log.commit(await log.stageBody(bodyOf([new Uint8Array(300), Uint8Array.of(5)]), 2));
  const path = disk.paths().find((path) => path.endsWith(".log"))!;
  for (const at of [34, 40, 56, 100, 359, 360, disk.bytes(path).length - 1]) {
    flip(disk, path, at);
    await assertRejects(() => log.read(0), CorruptionError);
    flip(disk, path, at);
  }
  assertEquals((await log.read(0)).records.length, 2);
  await log.close();
});

function flip(disk: SimulatedDisk, path: string, at: number): void {
  const file = disk.open(path, "write");
  const byte = new Uint8Array(1);
  file.readSync(byte, at);
  byte[0]! ^= 4;
  file.write(byte, 0, 1, at);
  file.close();
}
