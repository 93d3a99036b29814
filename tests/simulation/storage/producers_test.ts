// A log's idempotent producer state must match its records, regardless of the snapshot file that
// caches it. Tested with a power loss after every operation and again during recovery, and with
// every corruption of the file (spec/storage.md §5.4, §11).

import { assert, assertEquals } from "@std/assert";
import {
  type NewRecord,
  ProducerTable,
  RecordKind,
  type SegmentLog,
  SimulatedDisk,
} from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { everyByte, KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openLog, openStore } = logsOf(250);

const bytes = (text: string) => new TextEncoder().encode(text);

/** Builds a producer's batch of `length` records, or only its first `held` if it is incomplete. */
function batch(producer: number, sequence: number, length: number, held = length): NewRecord[] {
  const tag = { producerId: BigInt(producer), sequence: BigInt(sequence), length };
  return Array.from({ length: held }, (_, at): NewRecord => {
    const payload = bytes(`${producer}.${sequence}.${at}`);
    return at === 0 ? { payload, tag } : { payload, kind: RecordKind.batchContinuation };
  });
}

const plain: NewRecord[] = [{ payload: bytes("plain") }];

type Step = (log: SegmentLog) => Promise<unknown>;
const append = (records: NewRecord[]): Step => (log) => log.append(records);

const SCENARIOS: Record<string, Step[]> = {
  "rolls": [
    append(plain),
    append(batch(1, 0, 2)),
    append(batch(2, 0, 1)),
    append(batch(1, 1, 2)),
    append(batch(2, 1, 3)),
    append(plain),
    (log) => Promise.all([2, 3, 4].map((sequence) => log.append(batch(1, sequence, 2)))),
    (log) => log.roll(),
    append(batch(2, 2, 1)),
  ],
  "half a batch at a roll": [
    append(batch(1, 0, 2)),
    append(batch(1, 1, 3, 1)),
    (log) => log.roll(),
    append(batch(1, 1, 3).slice(1)),
    append(batch(1, 2, 2, 1)),
    (log) => log.roll(),
    append(plain),
  ],
  "retention": [
    append(batch(1, 0, 3)),
    append(batch(2, 0, 3)),
    append(batch(2, 1, 3)),
    append(batch(2, 2, 3)),
    (log) => log.trimBefore(4),
    append(batch(2, 3, 3)),
    (log) => log.retain({ maxBytes: 300 }, 1000),
    append(batch(3, 0, 1)),
  ],
  "cuts": [
    append(batch(1, 0, 2)),
    append(batch(1, 1, 2)),
    append(batch(2, 0, 2)),
    append(batch(1, 2, 2)),
    (log) => log.truncate(7),
    append(batch(3, 0, 2)),
    append(batch(3, 1, 2)),
    (log) => log.truncate(3),
    append(batch(4, 0, 2)),
    append(batch(4, 1, 2)),
    append(batch(4, 2, 2)),
    (log) => log.reset(100),
    append(batch(5, 0, 2)),
  ],
};

/** Runs a scenario until its end or a power loss. */
async function run(disk: SimulatedDisk, steps: Step[]): Promise<void> {
  await untilPowerLoss(disk, async () => {
    const log = await openLog(disk);
    for (const step of steps) {
      await step(log);
      await check(log);
    }
    await log.close();
  });
}

/** Checks the producer state against a replay of the records. */
async function check(log: SegmentLog): Promise<void> {
  const table = new ProducerTable();
  for (const record of await readAll(log)) table.observe(record.offset, record);
  assertEquals(log.producers!.snapshot(log.tail), table.snapshot(log.tail));
}

async function checkRecovered(disk: SimulatedDisk): Promise<void> {
  const log = await openLog(disk);
  await check(log);
  const after = everyByte(disk);
  const again = disk.afterCrash({ names: "lost", data: "lost" });
  const reopened = await openLog(again);
  await check(reopened);
  assertEquals(everyByte(again), after, "a second opening changes nothing");
  await reopened.append(batch(9, 0, 2));
  await reopened.roll();
  await check(reopened);
}

for (const [name, steps] of Object.entries(SCENARIOS)) {
  Deno.test(`producers at crash points: ${name}`, async () => {
    const { states } = await everyCrash({
      live: (disk) => run(disk, steps),
      recover: (disk) => openLog(disk),
      check: checkRecovered,
    });
    assert(states > 100, `${states} states`);
  });
}

Deno.test("a corrupt producer snapshot is reported and rebuilt", async () => {
  const disk = new SimulatedDisk();
  await run(disk, SCENARIOS["rolls"]!);
  const path = disk.paths().find((path) => path.endsWith("/producers"))!;
  const good = disk.bytes(path);
  for (let at = 0; at < good.length; at++) {
    // Skip bytes 6 and 7 of the file, which are unused.
    if (at === 6 || at === 7) continue;
    const damaged = disk.afterCrash({ names: "lost", data: "lost" });
    damaged.setBytes(path, good.with(at, good[at]! ^ 0x15));
    const warnings: string[] = [];
    await check(await openLog(damaged, { warn: (what) => warnings.push(what) }));
    if (at >= 8 && at < 16) continue;
    assertEquals([warnings.length, damaged.bytes(path)], [1, good], `byte ${at}`);
  }
});

Deno.test("a producer snapshot with a wrong offset is detected and rewritten", async () => {
  const disk = new SimulatedDisk();
  await run(disk, SCENARIOS["rolls"]!);
  const path = disk.paths().find((path) => path.endsWith("/producers"))!;
  const good = disk.bytes(path);
  const { tail } = await openLog(disk.afterCrash({ names: "lost", data: "lost" }));
  for (let asOf = 0; asOf <= tail; asOf++) {
    const damaged = disk.afterCrash({ names: "lost", data: "lost" });
    damaged.setBytes(path, good.with(15, asOf));
    await check(await openLog(damaged));
    assertEquals(damaged.bytes(path), good, `as of ${asOf}`);
  }
});

Deno.test("a log with no idempotent producers opens without reading any record", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  for (let at = 0; at < 40; at++) await log.append(plain);
  await log.close();
  assert(log.segments > 5);
  const store = await openStore(disk.afterCrash({ names: "lost", data: "lost" }));
  await store.openLog("streams", KEY);
  assertEquals([store.counters.readRecords, store.counters.producerStateRebuilds], [0, 0]);
});

Deno.test("appends continue when a full disk prevents saving the producer snapshot", async () => {
  const disk = new SimulatedDisk();
  const store = await openStore(disk);
  const log = await store.openLog("streams", KEY);
  await log.append(batch(1, 0, 2));
  disk.fail({ operation: "rename", code: "full" });
  await log.roll();
  await log.append(batch(1, 1, 2));
  assertEquals(store.counters.producerWriteFailures, 1);
  await check(await openLog(disk.afterCrash({ names: "lost", data: "lost" })));
});
