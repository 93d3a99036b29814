// Logs that share an fsync (spec/storage.md §8.5): power losses at every point of seeded programs,
// and failures of the disk. Nothing acknowledged is lost, and nothing removed returns.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { LogStore, type SegmentLog, SimulatedDisk, StorageError } from "@felix/storage";
import { everyCrash, everyWay } from "../crash_points.ts";
import { Random } from "../random.ts";
import { History, readAll } from "./history.ts";
import { KEY, untilPowerLoss } from "./simulated_log.ts";

const FILE = "/data/shared-fsync/0";
const SHARDS = [0, 1, 2];
const TOO_LARGE_ALONE = "x".repeat(3000);
const LOST = { names: "lost", data: "lost" } as const;

const keyOf = (shard: number) => ({ ...KEY, shard });
const recordOf = (text: string) => [{ payload: new TextEncoder().encode(text) }];
const textsOf = async (log: SegmentLog) =>
  (await readAll(log)).map(({ payload }) => new TextDecoder().decode(payload));

/** Where the frames of the shared file end, and its zeros begin. */
function framesEnd(disk: SimulatedDisk): number {
  const view = new DataView(disk.bytes(FILE).slice().buffer);
  let at = 16;
  while (at + 8 <= view.byteLength && view.getUint32(at) === at) at += view.getUint32(at + 4);
  return at;
}

interface Opening {
  readonly sharedFsync?: { fileBytes?: number } | undefined;
  readonly segmentBytes?: number;
}

async function open(disk: SimulatedDisk, opening: Opening = { sharedFsync: {} }) {
  const clock = { micros: 1 };
  const { sharedFsync, segmentBytes = 2 ** 20 } = opening;
  const store = await LogStore.open({
    disk,
    root: "/data",
    settings: { segmentBytes },
    sharedFsync,
    nowMicros: () => clock.micros++,
    owner: "test",
  });
  const logs: SegmentLog[] = [];
  for (const shard of SHARDS) logs.push(await store.openLog("streams", keyOf(shard)));
  const appendToAll = (text: string) => Promise.all(logs.map((log) => log.append(recordOf(text))));
  return { store, logs, clock, appendToAll };
}

/** Opens the logs, and appends to each "first", and "second" with one shared fsync. */
async function sharing(opening?: Opening) {
  const disk = new SimulatedDisk();
  const opened = await open(disk, opening);
  await opened.appendToAll("first");
  await new Promise((resolve) => setTimeout(resolve));
  const { syncs } = opened.store.counters;
  await opened.appendToAll("second");
  assertEquals(opened.store.counters.syncs - syncs, 1);
  return { disk, ...opened };
}

/** What each log holds after a power loss that loses everything unsynced, in mode `on_commit`. */
async function afterPowerLoss(disk: SimulatedDisk): Promise<string[][]> {
  return await Promise.all((await open(disk.afterCrash(LOST), {})).logs.map(textsOf));
}

/** Runs a seeded program in rounds; in each, every log does something at the same time. */
async function live(disk: SimulatedDisk, seed: number): Promise<History[]> {
  const random = new Random(seed);
  const histories = SHARDS.map(() => new History());
  await untilPowerLoss(disk, async () => {
    const sharedFsync = { fileBytes: random.pick([300, 1000, 100_000]) };
    const { store, logs } = await open(disk, {
      sharedFsync,
      segmentBytes: random.pick([200, 2 ** 20]),
    });
    const step = async (shard: number, round: number, choice: number): Promise<void> => {
      const history = histories[shard]!;
      const append = async (text: string) => {
        history.attempt([text]);
        history.acknowledge((await logs[shard]!.append(recordOf(text))).next);
      };
      if (choice === 0) {
        const offset = Math.max(0, logs[shard]!.tail - 2);
        history.cut(offset);
        await logs[shard]!.truncate(offset);
        history.cutDone();
      } else if (choice === 1) {
        history.cut(0);
        await store.removeLog("streams", keyOf(shard));
        history.cutDone();
      } else if (choice === 2) await store.closeLog("streams", keyOf(shard));
      else if (choice === 3) await append(`${round}`.repeat(33_000));
      logs[shard] = await store.openLog("streams", keyOf(shard));
      await Promise.all([append(`${round} a`), choice > 9 && append(`${round} b`)]);
    };
    for (let round = 0; round < 7; round++) {
      const steps = SHARDS.map((shard) => step(shard, round, round < 2 ? 9 : random.below(14)));
      await Promise.allSettled(steps);
      await Promise.all(steps);
    }
    await store.close().catch((error) => assert(disk.crashed, error));
  });
  return histories;
}

for (let seed = 1; seed <= (everyWay ? 6 : 2); seed++) {
  Deno.test(`shared fsync: crash points of seed ${seed}`, async () => {
    await everyCrash({
      live: (disk) => live(disk, seed),
      recover: (disk) => open(disk),
      async check(disk, histories) {
        const { logs } = await open(disk);
        const records = await Promise.all(logs.map(readAll));
        for (const at of SHARDS) histories[at]!.check(logs[at]!.base, records[at]!);
        const again = await open(disk.afterCrash(LOST));
        assertEquals(await Promise.all(again.logs.map(readAll)), records, "recovery is durable");
      },
    });
  });
}

Deno.test("shared fsync: records survive a power loss and a change of mode", async () => {
  const { disk } = await sharing();
  assertEquals(await afterPowerLoss(disk), SHARDS.map(() => ["first", "second"]));
});

Deno.test("shared fsync: a replayed file does not return", async () => {
  const disk = (await sharing()).disk.afterCrash(LOST);
  await open(disk, {});
  assertEquals(disk.afterCrash(LOST).fileSize(FILE), null);
});

Deno.test("shared fsync: bytes from before a roll are not copied to the new segment", async () => {
  const { disk, logs, appendToAll } = await sharing();
  logs[0]!.stage(recordOf("sealed"));
  await logs[0]!.roll();
  await appendToAll("last");
  assertEquals((await afterPowerLoss(disk))[0], ["first", "second", "sealed", "last"]);
});

Deno.test("shared fsync: the replay undoes no truncation and no removal", async () => {
  const { disk, store, logs } = await sharing();
  await logs[0]!.truncate(1);
  await logs[0]!.append(recordOf("other"));
  await store.removeLog("streams", keyOf(1));
  await (await store.openLog("streams", keyOf(1))).append(recordOf("again"));
  assertEquals(await afterPowerLoss(disk), [["first", "other"], ["again"], ["first", "second"]]);
});

Deno.test("shared fsync: a clean stop leaves nothing, and the file is bounded", async () => {
  const { disk, store, appendToAll } = await sharing({ sharedFsync: { fileBytes: 2000 } });
  let largest = 0;
  for (let round = 0; round < 100; round++) {
    await appendToAll("x".repeat(50));
    largest = Math.max(largest, disk.fileSize(FILE) ?? 0);
  }
  assert(largest > 1500 && largest < 2500, `${largest} bytes`);
  await store.close();
  assertEquals([disk.list("/data/shared-fsync"), disk.list("/data/restoring")], [null, []]);
});

Deno.test("shared fsync: no copy of a large batch, or while it is off", async () => {
  const { disk, logs, appendToAll } = await sharing();
  const size = framesEnd(disk);
  await logs[0]!.append(recordOf(TOO_LARGE_ALONE));
  await appendToAll("x".repeat(40_000));
  assertEquals(framesEnd(disk), size);

  const other = new SimulatedDisk();
  const disabled = await open(other, { sharedFsync: undefined });
  for (const text of ["first", "second", "third"]) await disabled.appendToAll(text);
  assertEquals([other.list("/data/shared-fsync"), other.list("/data/restoring")], [null, null]);
});

Deno.test("shared fsync: a lone log writes into zeros, which are no torn write", async () => {
  const { disk, logs } = await sharing();
  const [size, end] = [disk.fileSize(FILE), framesEnd(disk)];
  await logs[0]!.append(recordOf("alone"));
  assert(framesEnd(disk) > end && disk.fileSize(FILE) === size);
  const { logs: [texts], warnings } = await startOn(disk.afterCrash(LOST));
  assertEquals([texts, warnings], [["first", "second", "alone"], []]);
});

Deno.test("shared fsync: if the file fails, logs fsync alone until it is replaced", async () => {
  for (const operation of ["sync", "write"] as const) {
    const { disk, store, logs, clock, appendToAll } = await sharing();
    const appending = appendToAll("third");
    disk.fail({ operation, code: "io" });
    await appending;
    await logs[0]!.truncate(1);
    await logs[0]!.append(recordOf("other"));
    const three = ["first", "second", "third"];
    assertEquals(await afterPowerLoss(disk), [["first", "other"], three, three]);
    clock.micros += 2_000_000;
    await appendToAll("fourth");
    await new Promise((resolve) => setTimeout(resolve));
    const { syncs } = store.counters;
    await appendToAll("fifth");
    assertEquals(store.counters.syncs - syncs, 1);
  }
});

Deno.test("shared fsync: a segment whose fsync fails gets its records back", async () => {
  const { disk, store, logs } = await sharing();
  disk.fail({ operation: "sync", code: "io" });
  const append = () => logs[0]!.append(recordOf(TOO_LARGE_ALONE));
  await assertRejects(append, StorageError, "an fsync failed");
  await store.closeLog("streams", keyOf(0));
  // The kernel drops the pages that it could not write.
  disk.dropCache();
  assertEquals(await textsOf(await store.openLog("streams", keyOf(0))), ["first", "second"]);
  assertEquals((await afterPowerLoss(disk))[0], ["first", "second"]);
});

Deno.test("shared fsync: a hung segment delays no other log", async () => {
  const { disk, logs } = await sharing({ sharedFsync: { fileBytes: 1000 } });
  disk.beforeSync = () => {
    disk.beforeSync = null;
    return new Promise(() => {});
  };
  void logs[0]!.append(recordOf("x".repeat(40_000)));
  await new Promise((resolve) => setTimeout(resolve));
  const others = logs.slice(1);
  for (let round = 0; round < 20; round++) {
    await Promise.all(others.map((log) => log.append(recordOf("y".repeat(100)))));
  }
  await logs[1]!.truncate(3);
  const lengths = (await afterPowerLoss(disk)).map(({ length }) => length);
  assertEquals(lengths, [2, 3, 22]);
});

/** Flips a bit of the shared file, at byte `at`. */
function flipped(disk: SimulatedDisk, at: number): SimulatedDisk {
  disk.setBytes(FILE, disk.bytes(FILE).map((byte, index) => index === at ? byte ^ 4 : byte));
  return disk;
}

/** Starts on `disk`. Each log is its records, or the code of the error with which it fails. */
async function startOn(disk: SimulatedDisk, owner: string | null = "test") {
  const warnings: string[] = [];
  const warn = (what: string) => void warnings.push(what);
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1e6, owner, warn });
  const read = (shard: number) =>
    store.openLog("streams", keyOf(shard)).then(textsOf, (error: StorageError) => error.code);
  const mayVote = async (shard: number) =>
    await store.replicas.findLostTail(store.directoryOf("streams", keyOf(shard))) === null;
  return { store, warnings, mayVote, read, logs: await Promise.all(SHARDS.map(read)) };
}

Deno.test("shared fsync: a flipped bit costs nothing while the segments are intact", async () => {
  const { disk, appendToAll } = await sharing();
  await appendToAll("third");
  for (let at = 0; at < framesEnd(disk) + 32; at++) {
    const { logs } = await startOn(flipped(disk.afterKill(), at));
    assertEquals(logs, SHARDS.map(() => ["first", "second", "third"]), `byte ${at}`);
  }
});

Deno.test("shared fsync: a flipped bit and a power loss leave no log silently short", async () => {
  const { disk, logs, appendToAll } = await sharing();
  await logs[0]!.generations.accept(1, "leader");
  const fsynced = framesEnd(disk);
  await appendToAll("third");
  const inRecord = new TextDecoder("latin1").decode(disk.bytes(FILE)).indexOf("second");
  for (let at = 0; at < framesEnd(disk); at++) {
    const { logs, warnings, mayVote } = await startOn(flipped(disk.afterCrash(LOST), at));
    if (at >= fsynced) {
      assertEquals(logs[0], ["first", "second"], "beyond the mark, a damaged last frame is torn");
      assertMatch(warnings.join(), /shared-fsync\/0 ends in an unfinished write/);
      continue;
    }
    assertMatch(warnings.join(), /shared-fsync\/0 is damaged at byte/);
    assertEquals([await mayVote(0), await mayVote(1)], [false, true], "only replicas vote");
    const whole = logs.filter((log) => log !== "corruption");
    assertEquals(whole, whole.map(() => ["first", "second", "third"]), `byte ${at}`);
    if (at < 32 || at === inRecord) assertEquals(whole.length, at === inRecord ? 2 : 3);
  }
});

Deno.test("shared fsync: a damaged or missing end is no torn write below the mark", async () => {
  const { disk, store, logs, appendToAll } = await sharing();
  await logs[0]!.generations.accept(1, "leader");
  const lastFrame = framesEnd(disk);
  await appendToAll("third");
  await store.checkpoint();
  const cut = (left: SimulatedDisk, at: number) => {
    left.setBytes(FILE, left.bytes(FILE).slice(0, at));
    return left;
  };
  assertEquals((await startOn(disk.afterCrash(LOST))).warnings, []);
  for (let at = 0; at < framesEnd(disk); at++) {
    for (const damage of at < lastFrame ? [cut] : [cut, flipped]) {
      const { logs, warnings, mayVote } = await startOn(damage(disk.afterCrash(LOST), at));
      assertMatch(warnings.join(), /shared-fsync\/0 is damaged at byte/, `byte ${at}`);
      assert(!await mayVote(0));
      if (at < lastFrame) continue;
      const whole = logs.filter((log) => log !== "corruption").map((log) => log.slice(0, 2));
      assertEquals(whole, whole.map(() => ["first", "second"]), `byte ${at}`);
    }
  }
});

Deno.test("shared fsync: an end that is cut off undoes no truncation", async () => {
  for (const isFull of [false, true]) {
    const { disk, store, logs: [log] } = await sharing();
    const end = framesEnd(disk);
    await log!.truncate(1);
    await log!.append(recordOf("other"));
    await store.checkpoint();
    const left = disk.afterCrash(LOST);
    left.setBytes(FILE, left.bytes(FILE).slice(0, end));
    if (isFull) {
      left.capacityBytes = left.paths().reduce((sum, path) => sum + left.fileSize(path)!, 0);
    }
    const started = await startOn(left);
    left.capacityBytes = Infinity;
    await started.store.checkpoint();
    assertEquals(await started.read(0), ["first", "other"]);
    assertEquals(await started.read(1), ["first", "second"]);
  }
});

Deno.test("shared fsync: a lost voiding entry undoes no truncation and no removal", async () => {
  const changes: Record<string, (opened: Awaited<ReturnType<typeof sharing>>) => unknown> = {
    "first,other": async ({ logs: [log] }) => {
      await log!.truncate(1);
      await log!.append(recordOf("other"));
    },
    // The record that was truncated would get the new generation's label.
    "first": async ({ logs: [log] }) => {
      await log!.truncate(1);
      await log!.generations.label(1, [{ generation: 2, start: 1 }]);
    },
    "again": async ({ store }) => {
      await store.removeLog("streams", keyOf(0));
      await (await store.openLog("streams", keyOf(0))).append(recordOf("again"));
    },
  };
  for (const [expected, change] of Object.entries(changes)) {
    const opened = await sharing();
    const { disk } = opened;
    const start = framesEnd(disk);
    await change(opened);
    const end = start + new DataView(disk.bytes(FILE).slice().buffer).getUint32(start + 4);
    await Promise.all(opened.logs.slice(1).map((log) => log.append(recordOf("third"))));
    const left = disk.afterCrash(LOST);
    left.setBytes(FILE, left.bytes(FILE).fill(0, start, end));
    const others = "first,second,third";
    assertEquals((await startOn(left)).logs.map(String), [expected, others, others]);
  }
});

Deno.test("shared fsync: replicas do not vote after the file has disappeared", async () => {
  const { disk, logs } = await sharing();
  await logs[0]!.generations.accept(1, "leader");
  assert(await (await startOn(disk.afterCrash(LOST))).mayVote(0));
  const left = disk.afterCrash(LOST);
  left.unlink(FILE);
  const { mayVote, warnings } = await startOn(left);
  assertMatch(warnings.join(), /shared-fsync\/0 is missing/);
  assert(!await mayVote(0));
});

Deno.test("shared fsync: on a full disk only the file's logs wait for space", async () => {
  const before = await sharing();
  await before.store.closeLog("streams", keyOf(2));
  let disk = before.disk.afterCrash(LOST);
  const both = ["first", "second"];
  for (let start = 0; start < 2; start++) {
    disk = disk.afterCrash(LOST);
    disk.capacityBytes = disk.paths().reduce((sum, path) => sum + disk.fileSize(path)!, 0);
    const { store, logs, warnings, read } = await startOn(disk);
    assertEquals([logs, await store.verify()], [["full", "full", both], []]);
    assertMatch(warnings.join(), /2 logs are not served.*free 2 MiB/);
    await store.checkpoint();
    assertEquals(await read(0), "full");
    if (start === 0) continue;
    const worker = await startOn(disk, null);
    disk.capacityBytes = Infinity;
    await worker.store.checkpoint();
    assertEquals(await worker.read(1), "full", "only the holder of the lock replays");
    await store.checkpoint();
    assertEquals([await read(0), await worker.read(1)], [both, both]);
    await (await store.openLog("streams", keyOf(0))).truncate(1);
    assertEquals(await afterPowerLoss(disk), [["first"], both, both]);
  }
});

Deno.test("shared fsync: the copies of removed records go at the next checkpoint", async () => {
  const removals: ((opened: Awaited<ReturnType<typeof sharing>>) => Promise<unknown>)[] = [
    ({ store }) => store.removeLog("streams", keyOf(0)),
    async ({ logs: [log] }) => await log!.trimBefore(await log!.roll()),
  ];
  for (const remove of removals) {
    const opened = await sharing();
    const { disk, store, logs } = opened;
    await Promise.all(logs.map((log, shard) => log.append(recordOf(`secret ${shard}`))));
    const holders = () =>
      disk.paths().filter((path) =>
        new TextDecoder().decode(disk.bytes(path)).includes("secret 0")
      );
    await store.checkpoint();
    await remove(opened);
    assertEquals(holders(), [FILE], "without a removal, a checkpoint leaves the file");
    await store.checkpoint();
    assertEquals(holders(), []);
    assertEquals((await afterPowerLoss(disk))[1], ["first", "second", "secret 1"]);
  }
});
