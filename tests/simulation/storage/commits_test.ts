// Commits, trims and extensions under a power loss after every operation, and again during
// recovery. Each record is complete or absent, and the state and trim floor match the records
// regardless of the file that caches both (the landmarks file) (spec/storage.md §5.7).

import { assert, assertEquals } from "@std/assert";
import {
  CommitState,
  encodeCommitBody,
  encodeExtensions,
  encodeTrimBody,
  type NewRecord,
  RecordKind,
  type SegmentLog,
  SimulatedDisk,
} from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openLog, openStore } = logsOf(200);
const LOST = { names: "lost", data: "lost" } as const;

const bytes = (text: string | number) => new TextEncoder().encode(`${text}`);

/** Each record is derived from its offset, so a check knows what it must contain. */
const RECORDS = {
  [RecordKind.plain]: (at: number): NewRecord => {
    const [extension] = encodeExtensions("ann", [bytes(`block ${at}`)]);
    return { payload: bytes(at), ...(at % 2 === 0 ? {} : { extension: extension! }) };
  },
  [RecordKind.commit]: (at: number): NewRecord => {
    const operations = ["a", "b"].map((key) => ({ op: "put", key, value: bytes(at) } as const));
    return { kind: RecordKind.commit, payload: encodeCommitBody({ event: bytes(at), operations }) };
  },
  [RecordKind.trim]: (at: number): NewRecord => ({
    kind: RecordKind.trim,
    payload: encodeTrimBody({ before: at - 1, headers: bytes(at) }),
  }),
};
type Kind = keyof typeof RECORDS;

type Step = (log: SegmentLog) => Promise<unknown>;
const append = (kind: Kind): Step => (log) => log.append([RECORDS[kind](log.tail)]);
const plain = append(RecordKind.plain);
const commit = append(RecordKind.commit);
const trim = append(RecordKind.trim);
const roll: Step = (log) => log.roll();
const retain: Step = (log) => log.retain({}, 0);
const cut = (at: number): Step => (log) => log.truncate(at);

const SCENARIOS: Record<string, Step[]> = {
  "ID13 commits": [commit, plain, commit, commit, roll, plain, (log) => log.trimBefore(4), commit],
  "trims": [plain, plain, plain, trim, retain, plain, plain, trim, retain, plain],
  "cuts": [plain, plain, trim, roll, trim, commit, roll, cut(3), plain, plain, roll, cut(2), plain],
};

async function check(log: SegmentLog): Promise<void> {
  const records = await readAll(log);
  for (const { offset, kind, payload, extension } of records) {
    const written = RECORDS[kind as Kind](offset);
    assertEquals([payload, extension], [written.payload, written.extension]);
  }
  const newest = (of: Kind) => records.findLast(({ kind }) => kind === of)?.offset ?? null;
  const [offset, version] = [newest(RecordKind.trim), newest(RecordKind.commit)];
  const floor = offset === null ? null : { offset, before: offset - 1, headers: bytes(offset) };
  assertEquals([log.landmarks.trim, log.landmarks.commit], [floor, version ?? -1]);
  assert(floor === null || log.base <= floor.before, "only trimmed records were removed");
  const state = new CommitState(log);
  const held = { value: version === null ? null : bytes(version), version, asOf: version };
  assertEquals(await Promise.all(["a", "b"].map((key) => state.get(key, log.tail))), [held, held]);
}

/** Runs a scenario until its end or a power loss; returns the end of the acknowledged records. */
async function run(disk: SimulatedDisk, steps: Step[]): Promise<number> {
  let promised = 0;
  await untilPowerLoss(disk, async () => {
    const log = await openLog(disk);
    for (const step of steps) {
      await step(log);
      promised = log.tail;
      await check(log);
    }
    await log.close();
  });
  return promised;
}

for (const [name, steps] of Object.entries(SCENARIOS)) {
  Deno.test(`${name} at crash points: each record is complete or absent`, async () => {
    let promised = 0;
    const { states } = await everyCrash({
      live: async (disk) => void (promised = await run(disk, steps)),
      recover: (disk) => openLog(disk),
      async check(disk) {
        const log = await openLog(disk);
        assert(name === "cuts" || log.tail >= promised, "acknowledged records survive");
        await check(log);
        for (const step of [plain, plain, roll]) await step(log);
        await check(await openLog(disk.afterCrash(LOST)));
      },
    });
    assert(states > 100, `${states} states`);
  });
}

Deno.test("the `landmarks` file avoids a log scan on open, and is rebuilt if damaged", async () => {
  const disk = new SimulatedDisk();
  await run(disk, [plain, plain, trim, commit, ...Array(20).fill(plain), roll]);
  const store = await openStore(disk.afterCrash(LOST));
  await store.openLog("streams", KEY);
  assertEquals(store.counters.readRecords, 2, "the trim, and the last event");
  const path = disk.paths().find((path) => path.endsWith("/landmarks"))!;
  const good = disk.bytes(path);
  for (let at = 0; at < good.length; at++) {
    const damaged = disk.afterCrash(LOST);
    damaged.setBytes(path, good.with(at, good[at]! ^ 0x15));
    await check(await openLog(damaged));
    assertEquals(damaged.bytes(path), good, `byte ${at}`);
  }
});

Deno.test("a trim deletes segments only once the record of that trim is replicated", async () => {
  const log = await openLog(new SimulatedDisk());
  await log.generations.hold(true);
  for (const step of [plain, plain, roll, plain, trim, plain, roll, plain, trim]) await step(log);
  const baseAt = async (committed: number) => {
    await log.generations.advance(committed);
    await retain(log);
    return log.base;
  };
  assertEquals([await baseAt(3), await baseAt(6), await baseAt(7)], [0, 2, 5]);
});

Deno.test("atomically committed state is read as of an offset, until it is trimmed", async () => {
  const log = await openLog(new SimulatedDisk());
  for (const step of [commit, commit, roll]) await step(log);
  const state = new CommitState(log);
  assertEquals(await state.get("a", 1), { value: bytes(0), version: 0, asOf: 0 });
  assertEquals((await state.get("a", 2)).version, 1);
  await log.trimBefore(2);
  assertEquals(await state.get("a", 2), { value: null, version: null, asOf: null });
});
