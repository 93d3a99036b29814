// Erasure in one store (spec/storage.md §14.5). After a power loss at any point, every kept value
// survives, and the next passes still erase every removed one.

import { assert, assertEquals } from "@std/assert";
import { encodeTrimBody, RecordKind, type SegmentLog, SimulatedDisk } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { text, World } from "./cache_world.ts";
import { readAll } from "./history.ts";
import { foundOn, KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const CACHE = { ...KEY, name: "c" };
const REMOVED = ["DELETED_KEY", "DELETED_VALUE", "OLD_VALUE"];
const { openStore, openLog } = logsOf(1 << 20);
/** Each reading of this store's clock takes a microsecond, so every pass may shorten. */
const ERASING = { settings: { eraseWithinMicros: 8 } };
const RECORDS = Array.from({ length: 12 }, (_, at) => `record ${at};`);
const TRIMMED = 7;

async function openWorld(disk: SimulatedDisk): Promise<World> {
  const world = new World(true);
  await world.open(disk);
  return world;
}

async function textsOf(log: SegmentLog): Promise<string[]> {
  const records = (await readAll(log)).filter(({ kind }) => kind === RecordKind.plain);
  return records.map(({ payload }) => new TextDecoder().decode(payload));
}

function fill(log: SegmentLog): Promise<unknown> {
  return log.append(RECORDS.map((record) => ({ payload: text(record) })));
}

function trim(log: SegmentLog, before: number): Promise<unknown> {
  const payload = encodeTrimBody({ before, headers: null });
  return log.append([{ kind: RecordKind.trim, payload }]);
}

/** One pass seals the active segment, and the next one shortens it. */
async function retainTwice(log: SegmentLog): Promise<void> {
  await log.retain({}, 0);
  await log.retain({}, 0);
}

Deno.test("a crash in a cache's erasure loses nothing, and erasure continues", async () => {
  const checkRecovered = async (disk: SimulatedDisk, lived: World): Promise<void> => {
    const world = new World(true);
    world.now = lived.now;
    await world.open(disk);
    await world.check(lived);
    await world.erase();
    await world.check(lived);
    if (lived.keys.get("DELETED_KEY")?.acked === 2) assertEquals(foundOn(disk, REMOVED), []);
    await world.close();
  };
  const { states } = await everyCrash({
    async live(disk) {
      const world = new World(true);
      try {
        await world.open(disk);
        await Promise.all([world.put("DELETED_KEY", "DELETED_VALUE"), world.put("a", "OLD_VALUE")]);
        // Enough keys for an index snapshot, and for a second segment.
        await Promise.all([..."bcdefgh"].map((key) => world.put(key, key.repeat(10))));
        await world.quiet();
        await Promise.all([world.add("n", 1n), world.put("a", "new")]);
        await Promise.all([world.add("n", 2n), world.delete("DELETED_KEY")]);
        await world.erase();
        assertEquals(foundOn(disk, REMOVED), []);
      } catch (error) {
        if (!disk.crashed) throw error;
      }
      return world;
    },
    recover: checkRecovered,
    check: checkRecovered,
  });
  assert(states > 50, `${states} states`);
});

Deno.test("a crash in a trim's erasure loses nothing, and erasure continues", async () => {
  await everyCrash({
    async live(disk) {
      let isTrimmed = false;
      await untilPowerLoss(disk, async () => {
        const log = await openLog(disk, ERASING);
        await fill(log);
        await trim(log, TRIMMED);
        isTrimmed = true;
        await retainTwice(log);
        assertEquals(log.base, TRIMMED);
      });
      return isTrimmed;
    },
    recover: (disk) => openLog(disk, ERASING),
    async check(disk, isTrimmed) {
      const store = await openStore(disk, ERASING);
      assertEquals(await store.verify(), []);
      if (!isTrimmed) return;
      const log = await store.openLog("streams", KEY);
      await retainTwice(log);
      assertEquals(await textsOf(log), RECORDS.slice(TRIMMED));
      assertEquals(foundOn(disk, RECORDS), RECORDS.slice(TRIMMED));
    },
  });
});

Deno.test("a trim is erased also if nothing else would fsync it", async () => {
  const log = await openLog(new SimulatedDisk(), {
    settings: { ...ERASING.settings, fsync: "none" },
  });
  await fill(log);
  await trim(log, TRIMMED);
  await retainTwice(log);
  assertEquals(log.base, TRIMMED);
});

Deno.test("without a deadline, a trimmed segment that holds kept records stays whole", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  await fill(log);
  await trim(log, TRIMMED);
  await retainTwice(log);
  assertEquals(foundOn(disk, RECORDS), RECORDS);
});

Deno.test("a log is shortened at most once in an eighth of the deadline", async () => {
  const world = await openWorld(new SimulatedDisk());
  const log = await world.store.openLog("streams", KEY);
  await fill(log);
  const bases = [];
  for (const [before, waitMs] of [[1, 0], [2, 124], [3, 1]] as const) {
    world.now += waitMs;
    await trim(log, before);
    await retainTwice(log);
    bases.push(log.base);
  }
  assertEquals(bases, [1, 1, 3]);
});

Deno.test("a running backup delays erasure, and the store reports that", async () => {
  const { store } = await openWorld(new SimulatedDisk());
  const log = await store.openLog("streams", KEY);
  await fill(log);
  const backup = log.snapshot();
  await trim(log, TRIMMED);
  for (const nowMs of [5000, 6500]) {
    await retainTwice(log);
    store.measureErasure(nowMs);
  }
  assertEquals([log.base, store.lateErasure], [0, { label: log.label, overdueMs: 500 }]);
  backup.release();
  await retainTwice(log);
  store.measureErasure(7000);
  assertEquals([log.base, store.lateErasure], [TRIMMED, null]);
});

Deno.test("a follower erases below its leader's base, also after it reopens the log", async () => {
  const { store } = await openWorld(new SimulatedDisk());
  const open = async (isFollowing: boolean) =>
    Object.assign(await store.openLog("groups", KEY), { isFollowing });
  const first = await open(false);
  await fill(first);
  first.erasure!.noteLeaderBase(TRIMMED);
  await retainTwice(first);
  assertEquals(first.base, 0, "a leader leaves that to its compactor");
  await store.closeLog("groups", KEY);
  const second = await open(true);
  await retainTwice(second);
  assertEquals(await textsOf(second), RECORDS.slice(TRIMMED));
});

Deno.test("a leader's base does not outlive the records that it was noted for", async () => {
  const changes: ((log: SegmentLog, world: World) => Promise<unknown>)[] = [
    (log) => log.truncate(0),
    (log) => log.reset(0),
    (_, { store }) => store.removeLog("groups", KEY),
  ];
  for (const change of changes) {
    const world = await openWorld(new SimulatedDisk());
    const before = await world.store.openLog("groups", KEY);
    await fill(before);
    before.erasure!.noteLeaderBase(TRIMMED);
    await change(before, world);
    const log = await world.store.openLog("groups", KEY);
    await fill(log);
    log.isFollowing = true;
    await retainTwice(log);
    assertEquals(await textsOf(log), RECORDS);
  }
});

Deno.test("a generation without a start record does not hide a removed record", async () => {
  for (const writes of [0, 1]) {
    const disk = new SimulatedDisk();
    const world = await openWorld(disk);
    const log = world.store.find("caches", CACHE)!;
    for (let write = 0; write < writes; write++) await world.put("other", "value");
    await log.generations.label(log.tail, [{ generation: 1, start: log.tail }]);
    await world.put("key", "OLD_VALUE");
    await world.put("key", "new");
    await world.erase();
    assertEquals(foundOn(disk, REMOVED), []);
  }
});

Deno.test("a clock that is set back does not postpone erasure", async () => {
  const disk = new SimulatedDisk();
  const world = await openWorld(disk);
  await world.put("key", "OLD_VALUE");
  await world.put("key", "new");
  world.now -= 1400;
  await world.erase();
  assertEquals([foundOn(disk, REMOVED), world.compactions], [[], 1]);
});

Deno.test("an index snapshot goes with its records, also an unfinished one", async () => {
  const disk = new SimulatedDisk();
  const world = await openWorld(disk);
  const keys = [..."abcdefgh"].map((letter) => `KEY_${letter}`);
  await Promise.all(keys.map((key) => world.put(key, "")));
  await world.erase();
  const path = `${world.store.directoryOf("caches", CACHE)}/keys.snapshot`;
  const snapshot = disk.bytes(path).slice();
  await Promise.all(keys.map((key) => world.delete(key)));
  await world.close();
  for (const name of [path, `${path}.tmp`]) {
    if (disk.fileSize(name) === null) disk.open(name, "create").close();
    disk.setBytes(name, snapshot);
  }
  await world.open(disk);
  await world.erase();
  assertEquals(foundOn(disk, keys), []);
});

Deno.test("the copy that shortens a segment starts no refusal of writes or eviction", async () => {
  for (const kind of ["streams", "groups"] as const) {
    const disk = new SimulatedDisk();
    const usedBytes = () => disk.paths().reduce((sum, path) => sum + disk.fileSize(path)!, 0);
    // About 115,000 bytes are free without the copy, and 85,000 with it.
    Object.assign(disk, { space: () => ({ bytes: 800_000, freeBytes: 145_000 - usedBytes() }) });
    const store = await openStore(disk, { ...ERASING, reserve: { bytes: 100_000, writers: 1 } });
    const log = await store.openLog(kind, KEY);
    await log.append([{ payload: text("removed") }, { payload: new Uint8Array(30_000) }]);
    await trim(log, 1);
    const rename = disk.rename.bind(disk);
    const seen: unknown[] = [];
    disk.rename = (from, to) => {
      const { reserve } = store;
      if (from.endsWith("segment.tmp")) seen.push(reserve.measure()!.isLow, reserve.missingBytes);
      rename(from, to);
    };
    await retainTwice(log);
    assertEquals([log.base, ...seen], [1, false, 0], kind);
    assertEquals([store.reserve.status!.isLow, store.reserve.missingBytes], [false, 0], kind);
  }
});
