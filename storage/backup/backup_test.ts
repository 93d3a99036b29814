// Snapshots of a log, and logs that are rebuilt from them.

import { assert, assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { RecordKind } from "../format/record.ts";
import type { NewRecord } from "../format/record.ts";
import { encodeTrimBody } from "../format/trim_body.ts";
import type { SegmentLog } from "../log/segment_log.ts";
import type { StoredBatch } from "../log/stored_records.ts";
import { StorageError } from "../storage_error.ts";
import { LogStore } from "../store.ts";
import { IncomingLog } from "./incoming_log.ts";
import type { LogSnapshot } from "./log_snapshot.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const plain = (bytes: number): NewRecord => ({ payload: new Uint8Array(bytes).fill(bytes) });

function openStore(disk = new SimulatedDisk()) {
  let micros = 0;
  const settings = { segmentBytes: 4096 };
  return LogStore.open({ disk, root: "/data", settings, nowMicros: () => ++micros, owner: "test" });
}

async function filled(count: number) {
  const log = await (await openStore()).openLog("streams", KEY);
  for (let at = 0; at < count; at++) await log.append([plain(1000)]);
  return log;
}

async function bytesOf(snapshot: LogSnapshot, pageBytes = 1500) {
  const bytes: number[] = [];
  while (snapshot.position < snapshot.next) bytes.push(...(await snapshot.read(pageBytes)).bytes);
  return Uint8Array.from(bytes);
}

async function recordsOf(log: SegmentLog, from = log.base) {
  const records = [];
  while (from < log.tail) {
    const page = await log.readSome(from);
    records.push(...page.records);
    from = page.next;
  }
  return records;
}

Deno.test("a log is restored exactly, however its bytes are chunked", async () => {
  const record = fc.nat(3000).chain((bytes) =>
    fc.constantFrom<NewRecord>(
      plain(bytes),
      { ...plain(bytes), extension: Uint8Array.of(1, 2, 3) },
      { ...plain(bytes), tag: { producerId: BigInt(bytes), sequence: 0n, length: 1 } },
      { ...plain(8), kind: RecordKind.generationStart },
    )
  );
  const records = fc.array(record, { minLength: 1, maxLength: 20 });
  const sizes = fc.integer({ min: 1, max: 5000 });
  await fc.assert(
    fc.property(records, sizes, sizes, fc.nat(), async (all, pageBytes, chunkBytes, skip) => {
      const source = await filled(0);
      for (const each of all) await source.append([each]);
      const bytes = await bytesOf(source.snapshot(), pageBytes);
      const base = skip % all.length;
      const disk = new SimulatedDisk();
      const store = await openStore(disk);
      const incoming = await store.receiveLog("streams", KEY, base, {});
      for (let at = 0; at < bytes.length; at += chunkBytes) {
        await incoming.write(bytes.subarray(at, at + chunkBytes));
      }
      await incoming.complete(all.length, []);
      await incoming.install();
      const restored = await store.openLog("streams", KEY);
      assertEquals(await recordsOf(restored), await recordsOf(source, base));
      assertEquals(restored.generations.history, [{ generation: 0, start: base }]);
      if (base === 0) assertEquals(restored.producers!.size, source.producers!.size);
    }),
    { numRuns: 60 },
  );
});

Deno.test("a snapshot leaves out the records that a trim hides", async () => {
  const log = await filled(3);
  const payload = encodeTrimBody({ before: 2, headers: null });
  await log.append([{ payload, kind: RecordKind.trim }]);
  const { base, position, next } = log.snapshot();
  assertEquals([log.base, base, position, next], [0, 2, 2, 4]);
});

Deno.test("any corrupt, missing or extra byte fails the restore", async () => {
  const source = await filled(0);
  await source.append([plain(5), plain(0), plain(9)]);
  const bytes = await bytesOf(source.snapshot());
  const variants = [
    ...Array.from(bytes, (byte, at) => bytes.with(at, byte ^ 0x10)),
    ...Array.from(bytes, (_, at) => bytes.subarray(0, at)),
    bytes.subarray(33),
    Uint8Array.of(...bytes, 0),
  ];
  for (const variant of variants) {
    const incoming = await (await openStore()).receiveLog("streams", KEY, 0, {});
    const restoring = () => incoming.write(variant).then(() => incoming.complete(3, []));
    assertEquals((await assertRejects(restoring, StorageError)).code, "corruption");
  }
});

Deno.test("a write that fails in the background fails the restore", async () => {
  const bytes = await bytesOf((await filled(3)).snapshot());
  const rest = bytes.subarray(1500);
  for (const next of ["complete", "write after the failure", "write before it"]) {
    const disk = new SimulatedDisk();
    const incoming = await (await openStore(disk)).receiveLog("streams", KEY, 0, {});
    disk.capacityBytes = 0;
    await incoming.write(bytes.subarray(0, next === "complete" ? undefined : 1500));
    if (next === "write after the failure") await new Promise((resolve) => setTimeout(resolve));
    if (next === "write before it") await incoming.write(rest);
    const call = () =>
      next === "write after the failure" ? incoming.write(rest) : incoming.complete(3, []);
    assertEquals((await assertRejects(call, StorageError)).code, "full", next);
    await incoming.discard();
  }
});

Deno.test("a restore that a crash interrupted leaves nothing after the next start", async () => {
  const disk = new SimulatedDisk();
  const store = await openStore(disk);
  const incoming = await store.receiveLog("streams", KEY, 0, {});
  await incoming.write(await bytesOf((await filled(10)).snapshot()));
  await incoming.complete(10, []);
  await store.close();
  assertEquals([...(await openStore(disk)).directories(), ...disk.list("/data/restoring")!], []);
});

Deno.test("a backup snapshot protects its unread records from trimming", async () => {
  const log = await filled(12);
  const snapshot = log.snapshot();
  await log.append([plain(1000)]);
  await log.trimBefore(12);
  assertEquals([log.base, snapshot.next], [0, 12]);
  while (snapshot.position < 6) await snapshot.read(1);
  await log.trimBefore(12);
  assertEquals(log.base, 6);
  snapshot.release();
  await log.trimBefore(12);
  assertEquals(log.base, 12);
});

Deno.test("a backup skips records already copied only if the log still has them", async () => {
  const log = await filled(3);
  const { next, fingerprint } = await log.snapshot().read(1 << 20);
  const positionAfterSkip = async () => {
    const snapshot = log.snapshot();
    await snapshot.skipKnown(next, fingerprint);
    return snapshot.position;
  };
  assertEquals(await positionAfterSkip(), 3);
  const overtaken = log.snapshot();
  await log.truncate(2);
  assertEquals(await positionAfterSkip(), 0);
  await log.append([plain(1000), plain(1000)]);
  assertEquals(await positionAfterSkip(), 0, "the same payload at another time is another record");
  assert(await assertRejects(() => overtaken.read(1), StorageError, "truncated"));
});

Deno.test("a large restore is fsynced while it arrives, before a segment is full", async () => {
  const open = () =>
    LogStore.open({ disk: new SimulatedDisk(), root: "/data", nowMicros: () => 1, owner: "test" });
  const [source, target] = [await (await open()).openLog("streams", KEY), await open()];
  await source.append(Array.from({ length: 20 }, () => plain(1 << 20)));
  const incoming = await target.receiveLog("streams", KEY, 0, {});
  for (const snapshot = source.snapshot(); snapshot.position < snapshot.next;) {
    await incoming.write((await snapshot.read(1 << 20)).bytes);
  }
  assertEquals(target.counters.syncs, 1);
  await incoming.complete(20, []);
});

Deno.test("restore chunks that arrive during a write are buffered, up to 2 MiB", async () => {
  const [source, target] = [await filled(0), await filled(0)];
  await source.append(Array.from({ length: 30 }, () => plain(100_000)));
  const [written, slowWrite] = [[] as number[], Promise.withResolvers<void>()];
  const stage = target.stageStored.bind(target);
  target.stageStored = (batch: StoredBatch) => {
    written.push(batch.count);
    return slowWrite.promise.then(() => stage(batch));
  };
  const incoming = new IncomingLog(new SimulatedDisk(), target, "/from", "/to");
  let accepted = 0;
  const sending = (async () => {
    for (const snapshot = source.snapshot(); snapshot.position < snapshot.next; accepted++) {
      await incoming.write((await snapshot.read(1)).bytes);
    }
  })();
  await new Promise((resolve) => setTimeout(resolve));
  assertEquals([written, accepted], [[1], 21]);
  slowWrite.resolve();
  await sending;
  await incoming.complete(30, []);
  assertEquals([written[1], target.tail], [21, 30]);
});
