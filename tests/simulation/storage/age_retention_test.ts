// Retention by age in segments that span more than an eighth of the limit (spec/storage.md §12):
// overdue records leave, no other record does, and a log with nothing to remove is not read.

import { assert, assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import type { LogSettings, RetentionGuard } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { foundOn, KEY, untilPowerLoss } from "./simulated_log.ts";

/** A record of the time 100 expires after 900, and is overdue after 1,000. */
const POLICY = { maxAgeMicros: 800 };
const TIMES = [100, 150, 250, 700];

function nameOf(micros: number): string {
  return `record of ${micros};`;
}

async function open(disk = new SimulatedDisk(), settings: Partial<LogSettings> = {}, more = {}) {
  let nowMicros = 700;
  const options = { disk, root: "/data", settings, nowMicros: () => nowMicros, owner: null };
  const store = await LogStore.open({ ...options, ...more });
  const log = await store.openLog("streams", KEY);
  return {
    disk,
    store,
    log,
    /** Appends records that bring their times with them, as those of a move or a restore do. */
    append: (times: number[]) =>
      log.append(times.map((timestampMicros) => {
        return { payload: new TextEncoder().encode(nameOf(timestampMicros)), timestampMicros };
      })),
    /** Runs two passes, of which the first may only roll, and resolves to the times left. */
    async retainAt(micros: number, guard?: RetentionGuard, policy = POLICY): Promise<number[]> {
      nowMicros = micros;
      await log.retain(policy, micros, guard);
      await log.retain(policy, micros, guard);
      return (await readAll(log)).map(({ timestampMicros }) => timestampMicros);
    },
  };
}

async function filled(times = TIMES, settings: Partial<LogSettings> = {}) {
  const scene = await open(new SimulatedDisk(), settings);
  await scene.append(times);
  return scene;
}

Deno.test("expired records leave their segment once the oldest is overdue", async () => {
  const { disk, retainAt } = await filled();
  assertEquals(await retainAt(1000), TIMES);
  assertEquals(await retainAt(1001), [250, 700]);
  assertEquals(foundOn(disk, TIMES.map(nameOf)), [250, 700].map(nameOf));
  assertEquals(await retainAt(1150), [250, 700]);
  assertEquals(await retainAt(1151), [700]);
});

Deno.test("a record is overdue after half of the erasure deadline, if that is less", async () => {
  const { retainAt } = await filled(TIMES, { eraseWithinMicros: 20 });
  assertEquals(await retainAt(910), TIMES);
  assertEquals(await retainAt(911), [150, 250, 700]);
});

Deno.test("records that are overdue when they arrive do not wait for the roll by age", async () => {
  const { append, retainAt } = await open();
  await retainAt(5000);
  await append([100, 4900]);
  assertEquals(await retainAt(5000), [4900]);
});

Deno.test("overdue records wait if their copy could stop another worker's writes", async () => {
  // With less than the reserve free, writes are refused already.
  const cases = [[120_000, [250, 700]], [110_000, TIMES], [90_000, [250, 700]]] as const;
  for (const [freeBytes, left] of cases) {
    const disk = Object.assign(new SimulatedDisk(), { space: () => ({ bytes: 1e6, freeBytes }) });
    const { append, retainAt } = await open(disk, {}, { reserve: { bytes: 100_000, writers: 1 } });
    await append(TIMES);
    assertEquals(await retainAt(1001), left);
    assertEquals(await retainAt(1501), []);
  }
});

Deno.test("overdue records that wait for space count as late for erasure", async () => {
  const space = () => ({ bytes: 1e6, freeBytes: 110_000 });
  const disk = Object.assign(new SimulatedDisk(), { space });
  const reserve = { bytes: 100_000, writers: 1 };
  const { append, log, retainAt } = await open(disk, { eraseWithinMicros: 1000 }, { reserve });
  await append(TIMES);
  assertEquals(await retainAt(1001), TIMES);
  assertEquals([log.measureErasure(0), log.measureErasure(6)], [0, 5]);
});

Deno.test("after a restart, the active segment is rolled by its first record's time", async () => {
  // A first time in the future gives way to the last.
  for (const times of [TIMES, [9000, 600]]) {
    const before = await filled(times);
    await before.store.close();
    const { log, retainAt } = await open(before.disk);
    await retainAt(701);
    assertEquals(log.segments, 2);
  }
});

Deno.test("a young record stays, whatever times follow it", async () => {
  const { retainAt } = await filled([100, 690, 1, 2, 3, 4, 5, 700]);
  assertEquals(await retainAt(1001), [690, 1, 2, 3, 4, 5, 700]);
});

Deno.test("overdue records stay for a job or a backup, and until they are committed", async () => {
  const job = await filled();
  assertEquals(await job.retainAt(1100, () => Promise.resolve(1)), [150, 250, 700]);

  const backup = await filled();
  const snapshot = backup.log.snapshot();
  assertEquals(await backup.retainAt(1100), TIMES);
  snapshot.position = 2;
  assertEquals(await backup.retainAt(1100), [250, 700]);

  const replica = await filled();
  await replica.log.generations.hold(true);
  assertEquals(await replica.retainAt(1100), TIMES);
  await replica.log.generations.advance(1);
  assertEquals(await replica.retainAt(1100), [150, 250, 700]);
});

Deno.test("a backlog's segment is not copied for every job that finishes", async () => {
  const { log, retainAt } = await filled();
  const bases = [];
  for (const [nowMicros, floor] of [[5000, 1], [5099, 2], [5100, 3]] as const) {
    await retainAt(nowMicros, () => Promise.resolve(floor));
    bases.push(log.base);
  }
  assertEquals(bases, [1, 1, 3]);
});

Deno.test("records that were once seen as expired stay if they no longer are", async () => {
  const held = async () => {
    const scene = await filled();
    await scene.retainAt(1100, () => Promise.resolve(0));
    return scene;
  };
  assertEquals(await (await held()).retainAt(0), TIMES, "the clock is not trusted");
  assertEquals(await (await held()).retainAt(1001), [250, 700], "the clock was set back");
  const raised = { maxAgeMicros: 880 };
  assertEquals(await (await held()).retainAt(1100, undefined, raised), [250, 700]);
  const replaced = await held();
  await replaced.log.truncate(1);
  await replaced.append([600, 650, 700]);
  assertEquals(await replaced.retainAt(1100), [600, 650, 700]);
});

Deno.test("retention reads one record of an idle log, once, and no expired segment", async () => {
  const { store, log, append } = await filled([1, 2, 3]);
  await log.roll();
  await append([600, 700]);
  await log.retain(POLICY, 1000);
  assertEquals([log.base, store.counters.readRecords], [3, 0]);
  for (let nowMicros = 1000; nowMicros <= 1500; nowMicros += 50) {
    await log.retain(POLICY, nowMicros);
  }
  assertEquals([log.base, store.counters.readRecords], [3, 1]);
});

Deno.test("a segment whose first record is damaged is still rolled, and expires", async () => {
  const { disk, log } = await filled();
  const path = disk.paths().find((path) => path.endsWith(".log"))!;
  const bytes = disk.bytes(path).slice();
  bytes[new TextDecoder("latin1").decode(bytes).indexOf(nameOf(100))] = 0;
  disk.setBytes(path, bytes);
  for (const nowMicros of [1100, 1501]) await log.retain(POLICY, nowMicros);
  assertEquals([log.base, log.readFailure?.code], [TIMES.length, "corruption"]);
});

Deno.test("overdue records count as a late erasure, unless a job needs them", async () => {
  for (const [floor, overdueMs] of [[0, 0], [4, 5]] as const) {
    const { log, retainAt } = await filled(TIMES, { eraseWithinMicros: 1000 });
    log.snapshot();
    await retainAt(1100, () => Promise.resolve(floor));
    assertEquals([log.measureErasure(0), log.measureErasure(6)], [0, overdueMs]);
  }
});

Deno.test("a pass that a truncation overtakes leaves the new records", async () => {
  const { log, append, retainAt } = await filled([1, 2, 3]);
  await log.roll();
  const replace = async (until: number) => {
    await log.truncate(1);
    await append([990, 991]);
    await log.roll();
    return until;
  };
  await log.retain(POLICY, 1000, replace);
  assertEquals(await retainAt(1000), [990, 991]);
});

Deno.test("a pass shortens no segment that was replaced while it removed another", async () => {
  const { disk, log, append } = await filled([1], { indexSpacingBytes: 1 });
  await log.roll();
  await append([2, 3, 4, 5]);
  await log.roll();
  const syncDirectory = disk.syncDirectory;
  disk.syncDirectory = async (path) => {
    disk.syncDirectory = syncDirectory;
    await log.truncate(1);
    await append([990, 991, 992, 993]);
    await log.roll();
    await disk.syncDirectory(path);
  };
  await log.retain({ maxBytes: 100 }, 1000);
  assertEquals([log.base, log.tail], [1, 5]);
});

Deno.test("removal at any moment of a truncation leaves an intact log", async () => {
  for (const remove of ["retain", "trim"]) {
    for (let turns = 0; turns < 100; turns++) {
      const { disk, store, log, append } = await filled([1, 2]);
      await log.roll();
      await append([3, 4]);
      await log.generations.hold(true);
      await log.generations.advance(2);
      const truncated = log.truncate(2);
      for (let turn = 0; turn < turns; turn++) await undefined;
      await Promise.all([
        truncated,
        remove === "trim" ? log.trimBefore(2) : log.retain(POLICY, 850),
      ]);
      await append([840]);
      await store.close();
      assertEquals(
        await (await open(disk)).retainAt(1000),
        [840],
        `${remove} after ${turns} turns`,
      );
    }
  }
});

Deno.test("a trim that waits for a truncation precedes a later reset", async () => {
  const { log, append, retainAt } = await filled();
  await Promise.all([log.truncate(3), log.trimBefore(2), log.reset(0), append([990]), log.roll()]);
  assertEquals(await retainAt(1000), [990]);
});

Deno.test("a crash while overdue records leave loses no other record", async () => {
  const { states } = await everyCrash({
    async live(disk) {
      let isFilled = false;
      await untilPowerLoss(disk, async () => {
        const { append, retainAt } = await open(disk);
        await append(TIMES);
        isFilled = true;
        await retainAt(1001);
      });
      return isFilled;
    },
    recover: (disk) => open(disk),
    async check(disk, isFilled) {
      if (!isFilled) return;
      const { store, retainAt } = await open(disk);
      assertEquals(await retainAt(1001), [250, 700]);
      assertEquals(await store.verify(), []);
    },
  });
  assert(states > 30, `${states} states`);
});

Deno.test("a segment expires by its greatest time, also after a restart", async () => {
  const times = [600, 700, 100];
  const { disk, log, store, append, retainAt } = await filled(times, { indexSpacingBytes: 1 });
  await log.roll();
  await append([700]);
  assertEquals(await retainAt(1400), [...times, 700]);
  await store.close();
  const restarted = await open(disk, { indexSpacingBytes: 1 });
  assertEquals(await restarted.retainAt(1400), [...times, 700]);
  assertEquals(await restarted.retainAt(1501), []);
});

Deno.test("a time in the future does not keep a segment", async () => {
  const { log, retainAt } = await filled([100, 90_000, 150]);
  await log.roll();
  assertEquals(await retainAt(951), []);
});

Deno.test("the records below an offset have expired only if each of them has", async () => {
  const { log } = await filled([100, 700, 150, 90_000, 200, 800]);
  const expired = (nowMicros: number) =>
    Promise.all(
      [1, 2, 3, 4, 5, 6, 7].map((offset) => log.hasExpiredBelow(offset, POLICY, nowMicros)),
    );
  assertEquals(await expired(1100), [true, false, false, false, false, false, false]);
  assertEquals(await expired(1501), [true, true, true, false, true, false, false]);
});

Deno.test("by size, records have expired if those after them fill the minimum", async () => {
  const { log } = await open();
  const sizes = [...Array(100).fill(10), ...Array(10).fill(100_000)];
  await log.append(sizes.map((size) => ({ payload: new Uint8Array(size) })));
  // The minimum is seven eighths of the limit.
  const expired = (offset: number) => log.hasExpiredBelow(offset, { maxBytes: 800_000 }, 0);
  assertEquals([await expired(103), await expired(104)], [true, false]);
});
