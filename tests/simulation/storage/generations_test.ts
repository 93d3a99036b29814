// A replicated log's generation history and persisted promises (accepted generation, leader and
// commit offset) under crashes, truncation, retention and damage (spec/storage.md §5.2, §5.3, §5.6,
// §11, §20 I19). The history matches the generation start records, and no promise regresses.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { LogStore, RecordKind, type SegmentLog, SimulatedDisk, StorageError } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { everyByte, KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openLog, openStore } = logsOf(200);

const NO_LOSS = { names: "kept", data: "kept" } as const;

/** The generation and commit state that the log has acknowledged writing. */
interface Promised {
  generation: number;
  /** The leader that the replica accepted for its newest generation, if one was named. */
  leader: string | null;
  commit: number;
  /** The last commit offset known to be fsynced, which must survive a crash. */
  saved: number;
  /** Whether retention is limited to committed records. */
  holds: boolean;
}

const nothing = (): Promised => ({
  generation: 0,
  leader: null,
  commit: 0,
  saved: 0,
  holds: false,
});

type Step = (log: SegmentLog, promised: Promised) => Promise<unknown>;

const append = (count: number): Step => async (log) => {
  for (let at = 0; at < count; at++) await log.append([{ payload: new Uint8Array(20) }]);
};
const begin = (generation: number): Step => async (log, promised) => {
  await log.beginGeneration(generation);
  if (generation > promised.generation) promised.leader = null;
  promised.generation = generation;
  promised.saved = promised.commit;
};
const accept =
  (generation: number, leader: string | null = null): Step => async (log, promised) => {
    await log.generations.accept(generation, leader);
    if (generation > promised.generation || leader !== null) promised.leader = leader;
    promised.generation = generation;
    promised.saved = promised.commit;
  };
const hold = (holds: boolean): Step => async (log, promised) => {
  promised.holds &&= holds;
  await log.generations.hold(holds);
  promised.holds = holds;
  promised.saved = promised.commit;
};
const commit = (offset: number): Step => async (log, promised) => {
  await log.generations.advance(offset);
  promised.commit = Math.max(promised.commit, offset);
};
const truncate = (offset: number): Step => (log) => log.truncate(offset);

const SCENARIOS: Record<string, Step[]> = {
  "leading": [begin(1), append(2), commit(2), begin(2), append(3), commit(5), begin(7), append(1)],
  "cuts": [
    append(2),
    begin(1),
    append(3),
    commit(3),
    begin(2),
    append(3),
    begin(3),
    append(1),
    truncate(9),
    truncate(6),
    begin(4),
    append(2),
    truncate(5),
    accept(6),
    append(1),
    begin(8),
  ],
  "retention": [
    begin(1),
    append(4),
    begin(2),
    append(3),
    commit(7),
    (log) => log.trimBefore(6),
    begin(3),
    append(3),
    (log) => log.retain({ maxBytes: 250 }, 1000),
    begin(4),
  ],
  "following": [
    accept(1, "broker-a"),
    hold(true),
    append(4),
    commit(3),
    accept(2),
    accept(2, "broker-b"),
    append(3),
    commit(6),
    (log) => log.trimBefore(7),
    accept(4, "broker-a"),
    begin(4),
    append(2),
    (log) => log.retain({ maxBytes: 1 }, 1000),
    hold(false),
    (log) => log.trimBefore(7),
  ],
  "reset": [begin(1), append(3), begin(2), append(3), (log) => log.reset(100), begin(3), append(2)],
};

/** Runs a scenario until its end or a power loss. */
async function run(disk: SimulatedDisk, steps: Step[], promised: Promised): Promise<void> {
  await untilPowerLoss(disk, async () => {
    const log = await openLog(disk);
    for (const step of steps) {
      await step(log, promised);
      await check(log, promised, false);
    }
    await log.close();
  });
}

/** Checks the history against the records, and the persisted state against `promised`. */
async function check(log: SegmentLog, promised: Promised, mayForget: boolean): Promise<void> {
  const { generations, base, tail } = log;
  const starts = (await readAll(log))
    .filter(({ kind }) => kind === RecordKind.generationStart)
    .map(({ offset, payload }) => ({ generation: payload[7]!, start: offset }));
  const known = generations.history.filter(({ start }) => start >= base);
  // With `mayForget`, allow missing generations: a reset clears the generation history before it
  // removes the records.
  assertEquals(known, mayForget ? starts.slice(starts.length - known.length) : starts);
  for (const { generation, start } of known) {
    assertEquals(generations.of(start), generation);
    const before = generations.of(start - 1);
    assert(before === null || before < generation);
  }
  assertEquals(generations.of(tail), null);
  assert(generations.accepted >= promised.generation);
  assert(generations.commit >= promised.commit && generations.commit <= tail);
  if (generations.accepted === promised.generation && promised.leader !== null) {
    assertEquals(generations.leader, promised.leader);
  }
  if (promised.holds) {
    assert(generations.floor <= tail);
    assert(base === 0 || base <= generations.floor, "no uncommitted record was removed");
  }
}

async function checkRecovered(
  disk: SimulatedDisk,
  promised: Promised,
  mayForget: boolean,
): Promise<void> {
  promised = { ...promised, commit: promised.saved };
  await check(await openLog(disk), promised, mayForget);
  const after = everyByte(disk);
  const again = disk.afterCrash({ names: "lost", data: "lost" });
  const log = await openLog(again);
  await check(log, promised, mayForget);
  assertEquals(everyByte(again), after, "a second opening changes nothing");
  if (log.generations.commit > log.base) {
    const error = await assertRejects(() => log.truncate(log.generations.commit - 1), StorageError);
    assertEquals(error.code, "below_commit");
    assertEquals(everyByte(again), after, "a refused truncation changes nothing");
  }
  const next = log.generations.accepted + 1;
  assertEquals(await log.beginGeneration(next), log.tail - 1);
  await log.append([{ payload: new Uint8Array(1) }]);
  await check(log, { ...promised, generation: next, leader: null }, mayForget);
}

for (const [name, steps] of Object.entries(SCENARIOS)) {
  Deno.test(`generations at crash points: ${name}`, async () => {
    const { states } = await everyCrash<Promised>({
      async live(disk) {
        const promised = nothing();
        await run(disk, steps, promised);
        return promised;
      },
      recover: (disk) => openLog(disk),
      check: (disk, promised) => checkRecovered(disk, promised, name === "reset"),
    });
    assert(states > 100, `${states} states`);
  });
}

/** Writes a log with two generations and a commit offset, closes it, and returns its disk. */
async function closedLog(): Promise<{ disk: SimulatedDisk; path(name: string): string }> {
  const disk = new SimulatedDisk();
  await run(disk, SCENARIOS["leading"]!, nothing());
  return { disk, path: (name) => disk.paths().find((path) => path.endsWith(`/${name}`))! };
}

Deno.test("a damaged generation history is ignored, and does not affect reads", async () => {
  const { disk, path } = await closedLog();
  const good = disk.bytes(path("epochs"));
  const records = await readAll(await openLog(disk.afterCrash(NO_LOSS)));
  const damaged = Array.from(good, (byte, at) => good.with(at, byte ^ 0x15));
  for (let length = 0; length < good.length; length++) damaged.push(good.slice(0, length));
  for (const bytes of damaged) {
    const image = disk.afterCrash(NO_LOSS);
    image.setBytes(path("epochs"), bytes);
    const log = await openLog(image);
    assertEquals([log.generations.history, log.generations.of(3)], [[], null]);
    const again = await openLog(image.afterCrash(NO_LOSS));
    assertEquals([log.generations.isLost, again.generations.isLost], [true, true]);
    assertEquals(await readAll(log), records);
    assertEquals(await log.beginGeneration(9), log.tail - 1);
    assertEquals(log.generations.history, [{ generation: 9, start: log.tail - 1 }]);
  }
});

Deno.test("a log whose accepted-generation file is damaged never opens or changes", async () => {
  const { disk, path } = await closedLog();
  const good = disk.bytes(path("replica"));
  const damaged = Array.from(good, (byte, at) => good.with(at, byte ^ 0x15));
  for (let length = 0; length < good.length; length++) damaged.push(good.slice(0, length));
  for (const bytes of damaged) {
    const image = disk.afterCrash(NO_LOSS);
    image.setBytes(path("replica"), bytes);
    const before = everyByte(image);
    const store = await openStore(image);
    assertEquals((await store.verify()).map(({ error }) => error.code), ["corruption"]);
    const error = await assertRejects(() => store.openLog("streams", KEY), StorageError);
    assertEquals([error.code, error.message.includes("replica")], ["corruption", true]);
    assertEquals(
      everyByte(image).filter((line) => !line.includes("LOCK")),
      before.filter(
        (line) => !line.includes("LOCK"),
      ),
    );
  }
});

Deno.test("a log that lacks committed records fails to open", async () => {
  const disk = (await closedLog()).disk.afterCrash(NO_LOSS);
  const segments = disk.paths().filter((path) => path.endsWith(".log"));
  for (const path of segments.slice(1).reverse()) disk.unlink(path);
  const store = await openStore(disk);
  assertEquals((await store.verify()).length, 1);
  const error = await assertRejects(() => store.openLog("streams", KEY), StorageError);
  assert(error.code === "corruption" && error.message.includes("committed"), error.message);
});

Deno.test("recording an already known generation does not wait for a pending fsync", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  await log.generations.label(0, [{ generation: 1, start: 0 }]);
  await append(2)(log, nothing());
  const { promise, resolve } = Promise.withResolvers<void>();
  disk.beforeSync = () => promise;
  const saving = log.generations.hold(true);
  await log.generations.label(2, [{ generation: 1, start: 0 }]);

  const next = log.generations.label(2, [{ generation: 2, start: 2 }]);
  // This call removes generation 2 from the history before it has been saved. It must not resolve
  // before the save that is already in progress.
  const replacing = log.generations.label(2, [{ generation: 1, start: 0 }]);
  resolve();
  await Promise.all([saving, next, replacing]);
  assertEquals(log.generations.history, [{ generation: 1, start: 0 }]);
});

Deno.test("the commit offset only rises, stops at the tail, and limits truncation", async () => {
  const log = await openLog(new SimulatedDisk());
  await append(8)(log, nothing());
  await log.generations.advance(100);
  assertEquals(log.generations.commit, 8);
  await log.generations.advance(3);
  assertEquals(log.generations.commit, 8);
  await append(2)(log, nothing());
  for (const cut of [() => log.truncate(7), () => log.reset(7), () => log.reset(0)]) {
    const error = await assertRejects(cut, StorageError);
    assertEquals([error.code, log.base, log.tail], ["below_commit", 0, 10]);
  }
  await log.truncate(8);
  assertEquals(log.tail, 8);
  // Emptying the log to restart above the commit offset is allowed: the earlier records count as
  // trimmed.
  await log.reset(50);
  assertEquals([log.base, log.tail, log.generations.commit], [50, 50, 8]);
});

Deno.test("starting a generation twice writes one record; an older one is refused", async () => {
  const log = await openLog(new SimulatedDisk());
  await append(2)(log, nothing());
  assertEquals([await log.beginGeneration(3), await log.beginGeneration(3), log.tail], [2, 2, 3]);
  const older = await assertRejects(() => log.beginGeneration(2), StorageError);
  assertEquals([older.code, log.tail], ["stale_generation", 3]);
  await append(2)(log, nothing());
  await log.generations.label(3, [{ generation: 3, start: 2 }, { generation: 5, start: 4 }]);
  assertEquals(log.generations.history, [
    { generation: 3, start: 2 },
    { generation: 5, start: 4 },
  ]);
  await log.generations.label(4, [{ generation: 4, start: 4 }]);
  assertEquals(log.generations.history.at(-1), { generation: 4, start: 4 });
});

Deno.test("a generation whose start fails on a full disk is not recorded as started", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  await append(1)(log, nothing());
  await log.generations.accept(2);
  for (const operation of ["create", "write", "rename"] as const) {
    disk.fail({ operation, code: "full" });
    const error = await assertRejects(() => log.beginGeneration(2), StorageError);
    assertEquals([error.code, log.failure, log.generations.history], ["full", null, []]);
  }
});

Deno.test("a generation's start record that a full disk cuts short is rolled back", async () => {
  let refused = 0;
  for (let freeBytes = 0; freeBytes < 200; freeBytes++) {
    const disk = new SimulatedDisk();
    const log = await openLog(disk);
    await append(1)(log, nothing());
    await log.generations.accept(2);
    disk.capacityBytes = disk.paths().reduce(
      (sum, path) => sum + disk.bytes(path).length,
      freeBytes,
    );
    const failed = await log.beginGeneration(2).then(() => null, (error) => error);
    if (failed !== null) refused++;
    assertEquals([failed?.code ?? "full", log.failure], ["full", null]);
    disk.capacityBytes = Infinity;
    await append(1)(log, nothing());
    await check(log, { ...nothing(), generation: 2 }, false);
    await check(await openLog(disk.afterCrash(NO_LOSS)), { ...nothing(), generation: 2 }, false);
  }
  assert(refused > 60 && refused < 200, `${refused}`);
});

Deno.test("the commit offset is saved periodically, never ahead of the log", async () => {
  for (const fsync of ["none", "on_commit"] as const) {
    const disk = new SimulatedDisk();
    let now = 1;
    const open = async (disk: SimulatedDisk) => {
      const settings = { fsync, segmentBytes: 1 << 20 };
      const options = { disk, root: "/data", settings, nowMicros: () => now, owner: "test" };
      const store = await LogStore.open(options);
      return { store, log: await store.openLog("streams", KEY) };
    };
    const { store, log } = await open(disk);
    await append(4)(log, nothing());
    await log.generations.advance(2);
    assertEquals(log.generations.commit, 2);
    const crashed = async () => {
      const { log } = await open(disk.afterCrash({ names: "lost", data: "lost" }));
      return [log.tail, log.generations.commit];
    };
    assertEquals(await crashed(), fsync === "none" ? [0, 0] : [4, 2]);
    const { operations } = disk;
    now += 4_999_999;
    await log.generations.advance(4);
    assertEquals([log.generations.commit, disk.operations], [4, operations], "not each time");
    now += 1;
    await append(1)(log, nothing());
    await log.generations.advance(5);
    assertEquals(await crashed(), fsync === "none" ? [0, 0] : [5, 5]);
    await store.close();
    assertEquals(await crashed(), [5, 5]);
  }
});

Deno.test("a replica accepts only one leader per generation, also after a restart", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  await log.generations.accept(3, "broker-a");
  for (const { generations } of [log, await openLog(disk.afterCrash(NO_LOSS))]) {
    await generations.accept(3, "broker-a");
    await generations.accept(3);
    for (const [generation, leader] of [[3, "broker-b"], [2, "broker-a"]] as const) {
      const error = await assertRejects(
        () => generations.accept(generation, leader),
        StorageError,
        "generation 3 of broker-a was accepted",
      );
      assertEquals(error.code, "stale_generation");
    }
    assertEquals([generations.accepted, generations.leader], [3, "broker-a"]);
    await generations.accept(4);
    assertEquals([generations.accepted, generations.leader], [4, null]);
  }
});

Deno.test("a replicated record keeps the leader's timestamp and producer sequence", async () => {
  const log = await openLog(new SimulatedDisk());
  const tag = { producerId: 7n, sequence: 1n, length: 2 };
  const payload = new Uint8Array(3);
  await log.append([
    { payload, tag, timestampMicros: 1_000 },
    { payload, kind: RecordKind.batchContinuation, timestampMicros: 2_000 },
  ]);
  const records = await readAll(log);
  assertEquals(records.map(({ timestampMicros }) => timestampMicros), [1_000, 2_000]);
  assertEquals(records.map(({ tag }) => tag), [tag, null]);
  // Retention uses the leader's timestamps, so records expire alike on every replica.
  await log.roll();
  await log.retain({ maxAgeMicros: 500 }, 2_600);
  assertEquals([log.base, log.tail], [2, 2]);
});

Deno.test("many busy logs together save their commit offsets ten times a second", async () => {
  const disk = new SimulatedDisk();
  let micros = 0;
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => micros, owner: null });
  const logs = await Promise.all(
    Array.from({ length: 100 }, (_, shard) => store.openLog("streams", { ...KEY, shard })),
  );
  const saves = new Map<string, number>();
  const rename = disk.rename.bind(disk);
  disk.rename = (from, to) => {
    if (micros > 0) saves.set(to, (saves.get(to) ?? 0) + 1);
    rename(from, to);
  };
  for (; micros <= 25_000_000; micros += 1_000_000) {
    for (const log of logs) {
      await log.generations.advance((await log.append([{ payload: new Uint8Array(1) }])).next);
    }
  }
  assertEquals([saves.size, Math.max(...saves.values())], [100, 3]);
});

Deno.test("generation starts right before the base are known after they have expired", async () => {
  const disk = new SimulatedDisk();
  const store = await openStore(disk);
  let log = await store.openLog("streams", KEY);
  for (const step of [begin(1), append(2), begin(2), begin(3)]) await step(log, nothing());
  await log.roll();
  await log.retain({ maxAgeMicros: 1 }, 1e9);
  await log.beginGeneration(4);
  await store.close();
  log = await openLog(disk);
  assertEquals([log.base, log.generations.skipStartsBefore(log.base)], [5, 3]);
  assertEquals(log.generations.history, [{ generation: 4, start: 5 }]);
});
