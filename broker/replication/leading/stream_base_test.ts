// Only a stream's leader decides what retention removes (spec/replication.md §8.6).

import { assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { refusal } from "../messages.ts";
import { SHARD, threeReplicas } from "../testing/driver_fixture.ts";
import type { TestDriver, TestDrivers } from "../testing/driver_fixture.ts";

const RECORD = [{ payload: new Uint8Array(1000) }];
const LED_BY_B = { generation: 2, leader: "b", replicas: ["a", "c"] };

const logOf = ({ driver }: TestDriver) => driver.logOf(SHARD)!;
const basesOf = (...brokers: TestDriver[]) => brokers.map((broker) => logOf(broker).base);

/** Three replicas, each with three records in a segment of their own, and an empty active one. */
async function filled(isQuorum = true) {
  const replicas = await threeReplicas(isQuorum);
  for (let count = 0; count < 3; count++) {
    await replicas.a.write(RECORD);
    await replicas.pass();
    for (const broker of [replicas.a, replicas.b, replicas.c]) await logOf(broker).roll();
  }
  return replicas;
}

/** A retention pass whose size limit leaves `records` records. */
function retain({ store }: TestDriver, records: number): Promise<void> {
  store.setRetention("streams", SHARD, { maxBytes: 1100 * records + 100 });
  return store.retain();
}

async function restart(brokers: TestDrivers, id: string, { store, disk }: TestDriver) {
  brokers.stop(id);
  await store.close();
  return await brokers.start(id, disk);
}

Deno.test("a follower removes what its leader has removed, whatever its own limit", async () => {
  const { a, b, c } = await filled();
  await retain(b, 1);
  assertEquals(basesOf(a, b, c), [0, 0, 0]);
  await retain(a, 2);
  await retain(b, 1);
  await retain(c, 3);
  assertEquals(basesOf(a, b, c), [1, 1, 1]);
});

Deno.test("a leader that is cut off removes nothing from a Quorum shard", async () => {
  for (const isQuorum of [true, false]) {
    const { brokers, pass, a } = await filled(isQuorum);
    brokers.cutOff = ["a"];
    await Promise.all([retain(a, 1), Promise.resolve().then(() => pass("a"))]);
    assertEquals([logOf(a).base, logOf(a).leader!.base], isQuorum ? [0, 0] : [2, 2]);
  }
});

Deno.test("a leader deletes records only once a majority has the base", async () => {
  const { brokers, pass, a } = await filled();
  brokers.intercept = (_, __, { kind }) => kind === "bootstrap" ? null : undefined;
  await Promise.all([retain(a, 1), pass()]);
  await Promise.all([retain(a, 1), pass()]);
  assertEquals([logOf(a).base, logOf(a).leader!.base], [0, 2]);
  delete brokers.intercept;
  await pass();
  await retain(a, 1);
  assertEquals(logOf(a).base, 2);
});

Deno.test("a follower that refuses the base, as one of 0.11.0 may, stays in sync", async () => {
  const { brokers, pass, a } = await filled();
  let sent = 0;
  brokers.intercept = (_, __, { kind }) =>
    kind === "bootstrap" && ++sent ? refusal("log_conflict", "the log holds 3 to 3") : undefined;
  await retain(a, 1);
  assertEquals([logOf(a).base, sent], [2, 2]);
  await pass();
  assertEquals([a.report!.caughtUp, a.report!.halted], [["b", "c"], []]);
});

Deno.test("a new leader that missed the base takes it from a vote", async () => {
  const { brokers, pass, a, b } = await filled();
  await pass("b");
  await retain(a, 1);
  brokers.cutOff = ["a"];
  await brokers.assign(LED_BY_B);
  assertEquals([b.leader?.isServing, logOf(b).leader!.base], [true, 2]);
});

Deno.test("a follower that has restarted is sent the base again", async () => {
  const { brokers, pass, a, b } = await filled();
  brokers.storesBases = false;
  await retain(a, 1);
  const restarted = await restart(brokers, "b", b);
  await brokers.assign({});
  await pass();
  assertEquals(logOf(restarted).leaderBase, 2);
});

Deno.test("a follower deletes the segments below the base without a pass of its own", async () => {
  const { pass, a, b, c } = await filled();
  await retain(a, 1);
  await pass();
  assertEquals(basesOf(a, b, c), [2, 2, 2]);
});

Deno.test("replicas know the base after a restart, once the fleet lets them store it", async () => {
  for (const storesBases of [true, false]) {
    const { brokers, pass, a, b } = await filled();
    brokers.storesBases = storesBases;
    await retain(a, 1);
    await pass();
    const isMarked = ({ disk }: TestDriver) =>
      disk.paths().some((path) => /leader-base/.test(path));
    assertEquals([a, b].map(isMarked), [storesBases, storesBases]);
    brokers.cutOff = ["a", "b"];
    const restarted = [await restart(brokers, "a", a), await restart(brokers, "b", b)];
    await brokers.assign({});
    const known = storesBases ? 2 : 0;
    assertEquals(restarted.map((broker) => logOf(broker).leaderBase), [known, known]);
  }
});

Deno.test("a stored base is void once a newer leader has written to the log", async () => {
  const { brokers, pass, a, b, c } = await filled();
  await retain(a, 1);
  brokers.intercept = (_, __, { kind }) => kind === "bootstrap" ? null : undefined;
  await brokers.assign(LED_BY_B);
  await b.write(RECORD);
  await pass("b");
  const restarted = await restart(brokers, "c", c);
  await brokers.assign(LED_BY_B);
  await pass("b");
  assertEquals(logOf(restarted).leaderBase, 0);
});

Deno.test("on a Leader shard, a follower gets the base after the journal", async () => {
  const { brokers, pass, a, b } = await filled(false);
  await a.write(RECORD, "group_cursors");
  await pass();
  brokers.intercept = (node, log) => node === "b" && log === "group_cursors" ? null : undefined;
  await a.write(RECORD, "group_cursors");
  await retain(a, 1);
  await pass();
  assertEquals(logOf(b).leaderBase, 0);
  delete brokers.intercept;
  await pass();
  assertEquals(logOf(b).leaderBase, 2);
});

Deno.test("a leader follows a replica that has removed only expired records", async () => {
  const { pass, a, b } = await filled();
  a.store.setRetention("streams", SHARD, { maxBytes: 2300 });
  await logOf(b).trimBefore(1);
  await pass();
  assertEquals([logOf(a).leader!.base, a.report!.caughtUp, a.report!.halted], [1, ["b", "c"], []]);
});

Deno.test("a replica that lacks retained records is reported, and copied again", async () => {
  const { brokers, pass, a, b } = await filled();
  await logOf(b).trimBefore(2);
  await pass();
  const { caughtUp, halted, offsets } = a.report!;
  assertEquals([caughtUp, halted], [["c"], [{ node: "b", reason: "diverged" }]]);
  // As a voter it keeps its log, and still counts towards a majority.
  assertEquals([offsets["b"], b.done], [3, ["open"]]);
  await brokers.assign({ generation: 2, joining: "b", joining_is_learner: true });
  for (let round = 0; round < 3; round++) await pass();
  assertEquals([logOf(b).base, logOf(b).tail], [0, logOf(a).tail]);
  assertEquals([a.report!.caughtUp, a.report!.halted], [["b", "c"], []]);
  assertEquals(b.done.filter((step) => step === "set aside").length, 1);
});

Deno.test("a leader's own lack of records spreads only if its limit accounts for it", async () => {
  const { pass, a, b } = await filled();
  await logOf(a).trimBefore(2);
  for (const maxBytes of [Infinity, 4000, 1200]) {
    a.store.setRetention("streams", SHARD, { maxBytes });
    await pass();
    await retain(b, 1);
    assertEquals(basesOf(a, b), [2, maxBytes === 1200 ? 2 : 0]);
  }
});

Deno.test("the only voter applies its own limit", async () => {
  const { brokers, a } = await filled();
  await brokers.start("c", new SimulatedDisk());
  await brokers.assign({ generation: 2, replicas: ["c"], joining: "c", joining_is_learner: true });
  brokers.cutOff = ["a"];
  await retain(a, 1);
  assertEquals(logOf(a).base, 2);
});
