// A replica that has lost data or its disk resigns, stops voting, reports that and is rebuilt
// (spec/replication.md §10.5).

import { assertEquals, assertRejects } from "@std/assert";
import { anonymousTag, RecordKind, RecordRun, StorageError } from "@felix/storage";
import type { NewRecord, SimulatedDisk } from "@felix/storage";
import { StampKind } from "../core/mod.ts";
import { SHARD, TestDrivers, threeReplicas } from "./testing/driver_fixture.ts";
import type { TestDriver } from "./testing/driver_fixture.ts";
import { isElsewhereRefusal } from "./messages.ts";
import type { ShardLogName } from "./messages.ts";
import { MAX_RECORDS, readWholeBatches, wholeUntil } from "./whole_batches.ts";

const LED_BY_B = { generation: 2, leader: "b", replicas: ["a", "c"] };
const B_LEARNS = { generation: 2, joining: "b", joining_is_learner: true };
const WHOLE = { names: "kept", data: "kept" } as const;

const record = (text: string) => [{ payload: new TextEncoder().encode(text) }];
const filesOf = (disk: SimulatedDisk, pattern: RegExp) =>
  disk.paths().filter((path) => pattern.test(path));

/** The records of a batch with one id, one for each letter, stamped as in spec/jobs.md §2. */
function batchWithId(word: string): NewRecord[] {
  const header = new TextEncoder().encode("\0\x0efelix.deno.job");
  return [...word].map((letter, index) => {
    const stamp = new Uint8Array(20);
    stamp[0] = StampKind.published;
    stamp[7] = word.length - 1 - index;
    stamp[19] = index;
    // No publisher, no key, and one header.
    const extension = Uint8Array.of(0, 0, 0, 0, 0, 1, ...header, 0, 0, 0, stamp.length, ...stamp);
    return { payload: new TextEncoder().encode(letter), extension };
  });
}

/** Returns the concatenated payloads of a broker's log, without generation-start records. */
async function held({ driver }: TestDriver, name?: ShardLogName): Promise<string> {
  const log = driver.logOf(SHARD, name)!;
  return (await log.read(log.base)).records
    .filter(({ kind }) => kind !== RecordKind.generationStart)
    .map(({ payload }) => new TextDecoder().decode(payload)).join("");
}

/** Three replicas with leader `a`, all holding the record `x`. */
async function three(isQuorum = true) {
  const { brokers, pass, a, b, c } = await threeReplicas(isQuorum);
  await a.write(record("x"));
  await pass();
  const restart = (id: string, disk: SimulatedDisk) => {
    brokers.stop(id);
    return brokers.start(id, disk.afterCrash(WHOLE));
  };
  return { brokers, pass, restart, a, b, c };
}

const LOSSES: Record<string, (disk: SimulatedDisk, backup: SimulatedDisk) => SimulatedDisk> = {
  "a deleted directory"(disk) {
    for (const path of filesOf(disk, /^\/data\/t_/)) disk.unlink(path);
    return disk;
  },
  "a deleted journal"(disk) {
    for (const path of filesOf(disk, /^\/data\/groups\//)) disk.unlink(path);
    return disk;
  },
  "a truncated segment"(disk, backup) {
    const [segment] = filesOf(disk, /^\/data\/t_.*log$/);
    disk.setBytes(segment!, backup.bytes(segment!));
    return disk;
  },
  "a backup older than the last report": (_, backup) => backup,
};

for (const [what, lose] of Object.entries(LOSSES)) {
  Deno.test(`health: a replica with ${what} does not count in an election`, async () => {
    const { brokers, pass, restart, a, b } = await three();
    const backup = b.disk.afterCrash(WHOLE);
    await pass("c");
    await a.write(record("y"));
    await a.write(record("ack"), "group_cursors");
    brokers.cutOff = ["a"];
    const disk = lose(b.disk, backup);
    await restart("b", disk);
    await brokers.assign(disk === backup ? { copies: [{ node_id: "b", durable_offset: 2 }] } : {});
    // Restart again: the data loss can no longer be detected, but the replica must still count as
    // incomplete.
    const again = await restart("b", brokers.of("b").disk);
    await brokers.assign({});
    assertEquals(again.logged, ["replica_unverified"]);
    assertEquals(again.driver.unhealthyReasons().unverified, 1);
    await brokers.assign({ generation: 2, leader: "c", replicas: ["a", "b"] });
    await pass("a");
    assertEquals(brokers.of("c").leader, null);
    await pass();
    assertEquals([await held(again), await held(again, "group_cursors")], ["xy", "ack"]);
    assertEquals(again.driver.unhealthyReasons().unverified, 0);
    brokers.cutOff = ["c"];
    await brokers.assign({ generation: 3 });
    assertEquals(a.leader?.isServing, true, "it votes again");
  });
}

Deno.test("health: a broker on another disk says so in the generation that it knows", async () => {
  const { brokers, c } = await three();
  await brokers.assign({ generation: 2, stores: { a: "disk of a", b: "disk of b", c: "former" } });
  const saysSo = async (generation: number) =>
    isElsewhereRefusal(await c.driver.answer({ node: "a", generation }, SHARD, { kind: "fence" }));
  assertEquals([await saysSo(2), await saysSo(3)], [true, false]);
});

Deno.test("health: restored replicas wait for a new disk that is not restored", async () => {
  const { brokers, pass, restart, a, b, c } = await three();
  const restore = (id: string, disk: SimulatedDisk) => {
    disk.open("/data/restored", "create").close();
    return restart(id, disk);
  };
  const stores = { a: "disk of a", b: "disk of b", c: "former disk of c" };
  const leader = await restore("a", a.disk);
  await restore("b", b.disk);
  await restart("c", c.disk);
  await brokers.assign({ stores });
  await brokers.assign({ generation: 2, stores });
  await pass();
  assertEquals(leader.leader, null, "the former disk may only be unmounted");
  await restore("c", brokers.of("c").disk);
  const { store } = await restart("c", brokers.of("c").disk);
  brokers.cutOff = ["b"];
  await brokers.assign({ generation: 2, stores });
  await pass("b");
  assertEquals(leader.leader, null, "a broker without the replica gives no vote");
  await pass();
  assertEquals([leader.leader?.isServing, await held(leader)], [true, "x"]);
  assertEquals(store.replicas.isRestored, true);
  await brokers.assign({ generation: 3, joining: "c", joining_is_learner: true });
  await pass();
  assertEquals([await held(brokers.of("c")), store.replicas.isRestored], ["x", false]);
});

Deno.test("health: replicas that were all restored from backup can elect a leader", async () => {
  const { brokers, pass, restart } = await three();
  for (const id of "abc") await restart(id, brokers.of(id).disk);
  await brokers.assign({ copies: [..."abc"].map((node_id) => ({ node_id, durable_offset: 9 })) });
  await brokers.assign({ generation: 2 });
  await pass();
  assertEquals(brokers.of("a").report?.caughtUp, ["b", "c"]);
});

Deno.test("health: a leader refuses a generation reissued after a metadata restore", async () => {
  const { brokers, pass, restart } = await three();
  brokers.stop("a");
  const { disk } = await restart("b", brokers.of("b").disk);
  await brokers.assign({ generation: 3, leader: "b", replicas: ["a", "c"] });
  await pass();
  // Simulate a metadata restore: `a` is assigned as leader in generation 1 again, and returns with
  // an empty disk.
  await restart("b", disk);
  await restart("c", brokers.of("c").disk);
  await brokers.start("a");
  await brokers.assign({ copies: [..."abc"].map((node_id) => ({ node_id, durable_offset: 9 })) });
  await brokers.assign({ generation: 2 });
  await pass();
  assertEquals(brokers.of("a").report?.halted, [{ node: "a", reason: "needs_bootstrap" }]);
  await brokers.assign({ generation: 4 });
  await pass();
  assertEquals([await held(brokers.of("a")), brokers.of("a").report?.caughtUp], ["x", ["b", "c"]]);
});

Deno.test("health: an idle leader resends its log to a follower that lost it", async () => {
  const { brokers, pass, restart, b } = await three();
  const again = await restart("b", LOSSES["a deleted directory"]!(b.disk, b.disk));
  await brokers.assign({});
  await pass();
  assertEquals([await held(again), again.driver.unhealthyReasons().unverified], ["x", 0]);
});

for (const name of ["stream", "group_cursors"] as const) {
  for (const damage of ["missing", "corrupt"]) {
    Deno.test(`health: a ${damage} old segment of ${name} is set aside and rebuilt`, async () => {
      const { brokers, pass, restart, a, b } = await three();
      for (const text of ["y".repeat(5000), "z", "z"]) await a.write(record(text), name);
      await pass();
      await b.driver.logOf(SHARD, name)!.roll();
      await a.write(record("z"), name);
      await pass();
      const pattern = name === "stream" ? /^\/data\/t_.*log$/ : /^\/data\/groups.*log$/;
      const segment = filesOf(b.disk, pattern).find((path) => b.disk.fileSize(path)! > 5000)!;
      if (damage === "missing") b.disk.unlink(segment);
      else b.disk.setBytes(segment, b.disk.bytes(segment).with(2000, 0));
      const again = await restart("b", b.disk);
      await brokers.assign({});
      await again.store.scrub({ budgetBytes: 1e6, intervalMs: 1 }, 0);
      await pass();
      assertEquals(a.report?.halted, [{ node: "b", reason: "diverged" }]);
      assertEquals(again.driver.unhealthyReasons().damaged, 1);
      assertEquals(again.store.replicas.setAsideLogs, 0);
      await brokers.assign(B_LEARNS);
      await pass();
      assertEquals(await held(again, name), await held(a, name));
      assertEquals([a.report?.caughtUp, again.store.replicas.setAsideLogs], [["b", "c"], 1]);
    });
  }
}

Deno.test("health: a follower backs up committed records that its leader contradicts", async () => {
  const { brokers, pass, a, b } = await three();
  const log = b.driver.logOf(SHARD)!;
  await log.append(RecordRun.of(record("precious")));
  await log.generations.advance(2);
  await a.write(record("y"));
  await pass();
  await brokers.assign(B_LEARNS);
  await pass();
  const [setAside] = filesOf(b.disk, /set-aside.*log$/);
  assertEquals(new TextDecoder().decode(b.disk.bytes(setAside!)).includes("precious"), true);
  assertEquals([await held(b), b.logged.includes("log_set_aside")], ["xy", true]);
});

Deno.test("health: a shard moves even if its only replica's group state is corrupt", async () => {
  const brokers = new TestDrivers();
  const [a] = [await brokers.start("a"), await brokers.start("b")];
  await (await a.store.openLog("groups", SHARD)).append(record("cursor"));
  await a.store.closeLog("groups", SHARD);
  const [segment] = filesOf(a.disk, /log$/);
  a.disk.setBytes(segment!, a.disk.bytes(segment!).with(0, 0));
  await brokers.assign({ replicas: ["b"], successor: "b", successor_is_learner: true });
  await brokers.elapse();
  assertEquals([a.report?.caughtUp, a.store.replicas.setAsideLogs], [["b"], 1]);
});

for (const fault of ["full", "io", "hung"] as const) {
  Deno.test(`health: a leader whose disk is ${fault} resigns`, async () => {
    const { brokers, a, b } = await three();
    if (fault === "hung") a.disk.beforeSync = () => new Promise(() => {});
    else a.disk.fail({ operation: "write", code: fault });
    a.write(record("y")).catch(() => {});
    for (let ticks = 0; ticks < 8 && a.leader !== null; ticks++) await brokers.elapse();
    assertEquals([a.leader, a.logged], [null, ["replica_storage_error"]]);
    assertEquals([a.report?.halted[0]?.node, a.report?.offsets], ["a", {}]);
    await brokers.assign(LED_BY_B);
    await b.write(record("z"));
  });
}

Deno.test("health: a leader with a full disk keeps serving if none can replace it", async () => {
  const { pass, a } = await three();
  await pass("c");
  a.disk.capacityBytes = 0;
  await assertRejects(() => a.write(record("y")), StorageError);
  await pass("c");
  assertEquals(a.leader?.isServing, true);
});

Deno.test("even a Leader-consistency leader needs a new generation after a restart", async () => {
  const { brokers, pass, restart, a, b } = await three(false);
  const synced = a.disk.afterCrash(WHOLE);
  await pass("c");
  await a.write(record("old"));
  await pass("c");
  const again = await restart("a", synced);
  brokers.cutOff = ["b"];
  await brokers.assign({});
  assertEquals([again.leader, again.report?.offsets], [null, { a: 1 }]);
  await brokers.assign({ generation: 2 });
  await again.write(record("new"));
  await pass();
  await brokers.assign({ ...B_LEARNS, generation: 3 });
  await pass();
  assertEquals(await held(b), "xnew");
});

Deno.test("a follower restarted as sole replica saves its generation's start offset", async () => {
  const { brokers, restart, b } = await three(false);
  const alone = { ...LED_BY_B, replicas: [] };
  const again = await restart("b", b.disk);
  await brokers.assign(alone);
  assertEquals(again.driver.logOf(SHARD)?.generations.history.at(-1), { generation: 2, start: 1 });
  const later = await restart("b", again.disk);
  await brokers.assign(alone);
  assertEquals(later.driver.has(SHARD), false, "from then on it needs no replication");
});

Deno.test("a lost generation history is rebuilt from the log", async () => {
  const { brokers, restart, b } = await three();
  await brokers.assign({ generation: 2 });
  b.disk.setBytes(filesOf(b.disk, /epochs$/)[0]!, new Uint8Array(12));
  const again = await restart("b", b.disk);
  brokers.cutOff = ["a"];
  await brokers.assign({ ...LED_BY_B, generation: 3 });
  assertEquals(again.leader?.isServing, true);
});

Deno.test("a new leader drops a producer batch that a crash left partly written", async () => {
  const { brokers, pass, a, b, c } = await three();
  const torn = [{ ...record("p")[0]!, tag: { producerId: 7n, sequence: 0n, length: 3 } }];
  for (const { driver } of [a, b, c]) await driver.logOf(SHARD)!.append(RecordRun.of(torn));
  await brokers.assign(LED_BY_B);
  await pass();
  assertEquals([await held(a), await held(b), await held(c)], ["x", "x", "x"]);
});

Deno.test("a new leader drops a batch with one id that a crash left partly written", async () => {
  const { brokers, pass, a, b, c } = await three();
  const torn = RecordRun.of(batchWithId("pqr").slice(0, 2));
  for (const { driver } of [a, b, c]) await driver.logOf(SHARD)!.append(torn);
  await brokers.assign(LED_BY_B);
  await pass();
  assertEquals([await held(a), await held(b), await held(c)], ["x", "x", "x"]);
});

Deno.test("no part of a batch commits that is too large to be shipped at once", async () => {
  const { brokers, pass, a, b, c } = await three();
  const payload = new Uint8Array(0);
  const batch: NewRecord[] = Array(MAX_RECORDS + 2)
    .fill({ payload, kind: RecordKind.batchContinuation })
    .with(0, { payload, tag: anonymousTag(MAX_RECORDS + 2) });
  // The followers receive only the first part.
  brokers.intercept = (_node, _log, request) =>
    request.kind === "records" && request.batch.first > 1 ? null : undefined;
  a.write(batch).catch(() => {});
  await pass();
  assertEquals(b.driver.logOf(SHARD)!.tail, 1 + MAX_RECORDS);
  assertEquals(a.leader!.committed("stream"), 1);
  delete brokers.intercept;
  brokers.stop("a");
  await brokers.assign(LED_BY_B);
  await pass();
  const events = [b, c].map(({ driver }) => driver.logOf(SHARD)!.eventsEnd);
  assertEquals(events, [1, 1]);
});

Deno.test("a part of a batch counts only up to the batch's start", () => {
  const payload = new Uint8Array(0);
  const start = { payload, tag: anonymousTag(3) };
  const more = { payload, kind: RecordKind.batchContinuation };
  const runs = [[start, more, more], [more, start, more], [more, more], [more, { payload }]];
  assertEquals(runs.map((run) => wholeUntil(10, RecordRun.of(run), 20)), [13, 11, 0, 12]);
  assertEquals(wholeUntil(18, RecordRun.of([more, more]), 20), 20);
});

Deno.test("a read for a replica ends only where a batch with one id ends", async () => {
  const { a } = await three();
  const log = a.driver.logOf(SHARD)!;
  const unfinished = batchWithId("fgh").slice(0, 1);
  await log.append([...batchWithId("abc"), ...batchWithId("de"), ...unfinished]);
  await log.append([...batchWithId("ijk"), ...batchWithId("l")]);
  const reads = [1, 2, 4, 6, 10].map((from) => readWholeBatches(log, from, 1, Infinity));
  assertEquals((await Promise.all(reads)).map(({ next }) => next), [4, 4, 6, 10, 11]);
});

Deno.test("followers of an idle shard learn the commit offset, which retention needs", async () => {
  const { b, c } = await three();
  assertEquals([b, c].map(({ driver }) => driver.logOf(SHARD)!.generations.floor), [1, 1]);
});

Deno.test("health: a replica is verified once it holds what it had confirmed", async () => {
  const { brokers, pass, restart, a, b } = await three();
  const backup = b.disk.afterCrash(WHOLE);
  await a.write(record("y"));
  await pass();
  let batches = 0;
  brokers.intercept = (node, _, request) => {
    if (node !== "b" || request.kind !== "records") return undefined;
    return batches-- > 0 ? undefined : null;
  };
  backup.open("/data/restored", "create").close();
  const again = await restart("b", backup);
  await brokers.assign({});
  await pass();
  assertEquals([await held(again), again.driver.unhealthyReasons().unverified], ["x", 1]);
  // The leader commits `z` with the third replica as soon as `y` is on its way.
  const { intercept } = brokers;
  batches = 1;
  brokers.intercept = (node, log, request) => {
    if (node === "b" && request.kind === "records" && batches === 1) void a.write(record("z"));
    return intercept(node, log, request);
  };
  await pass();
  assertEquals([await held(again), again.driver.unhealthyReasons().unverified], ["xy", 0]);
});
