// Size retention on a log whose first segment exceeds the limit (spec/storage.md §12): the newest
// records survive a power loss after every operation, and records still in use are never removed.

import { assert, assertEquals } from "@std/assert";
import { type SegmentLog, SimulatedDisk, StorageError } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openStore, openLog } = logsOf(1 << 20);
const RECORDS = 30;
const POLICY = { maxBytes: 1000 };

async function fill(log: SegmentLog): Promise<void> {
  await log.append(
    Array.from({ length: RECORDS }, (_, at) => ({ payload: new Uint8Array(70).fill(at) })),
  );
  await log.roll();
}

async function assertRetained(log: SegmentLog): Promise<void> {
  assert(log.bytes >= POLICY.maxBytes / 2, `${log.bytes} bytes are left`);
  const expected = Array.from({ length: RECORDS }, (_, at) => [at, at]).slice(log.base);
  assertEquals((await readAll(log)).map(({ offset, payload }) => [offset, payload[0]]), expected);
}

Deno.test("a crash while retention cuts a segment's oldest records keeps the newest", async () => {
  const { states } = await everyCrash({
    async live(disk) {
      let isFilled = false;
      await untilPowerLoss(disk, async () => {
        const log = await openLog(disk);
        await fill(log);
        isFilled = true;
        await log.retain(POLICY, 0);
        assert(log.bytes <= POLICY.maxBytes);
      });
      return isFilled;
    },
    recover: (disk) => openLog(disk),
    async check(disk, isFilled) {
      const store = await openStore(disk);
      assertEquals(await store.verify(), []);
      if (!isFilled) return;
      const log = await store.openLog("streams", KEY);
      assertEquals(disk.fileSize(`${store.directoryOf("streams", KEY)}/segment.tmp`), null);
      await assertRetained(log);
      await log.retain(POLICY, 0);
      assert(log.bytes <= POLICY.maxBytes);
      await assertRetained(log);
    },
  });
  assert(states > 30, `${states} states`);
});

Deno.test("retention keeps an oversized segment whole while its records are needed", async () => {
  const log = await openLog(new SimulatedDisk());
  await fill(log);
  await log.retain(POLICY, 0, () => Promise.resolve(3));
  assertEquals([log.base, log.isOverfull], [0, true]);
  await log.retain(POLICY, 0, (until) => Promise.resolve(until));
  assertEquals([log.base > 3, log.isOverfull], [true, false]);
  await assertRetained(log);
});

Deno.test("retention rewrites an oversized segment only if there is space for a copy", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  await fill(log);
  for (const [freeBytes, isShortened] of [[600, false], [6000, true]] as const) {
    Object.assign(disk, { space: () => ({ bytes: 1 << 20, freeBytes }) });
    await log.retain(POLICY, 0);
    assertEquals(log.base > 0, isShortened);
    await assertRetained(log);
  }
});

Deno.test("a truncation that races with retention loses only the truncated records", async () => {
  for (let turns = 0; turns < 120; turns++) {
    const disk = new SimulatedDisk();
    const log = await openLog(disk);
    await fill(log);
    const retaining = log.retain(POLICY, 0).catch((error) => assert(error instanceof StorageError));
    for (let turn = 0; turn < turns; turn++) await Promise.resolve();
    await log.truncate(RECORDS - 1);
    await retaining;
    const reopened = await openLog(disk.afterCrash({ names: "kept", data: "kept" }));
    const expected = Array.from({ length: RECORDS - 1 }, (_, at) => at).slice(log.base);
    for (const each of [log, reopened]) {
      assertEquals((await readAll(each)).map(({ payload }) => payload[0]), expected);
    }
  }
});
