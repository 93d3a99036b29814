// Tests a shard's leader, and what suspends or ends its leadership (spec/replication.md §9.1, §9.3,
// §9.4).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { SHARD, TestDrivers } from "../testing/driver_fixture.ts";
import { refusal } from "../messages.ts";
import { NotLeadingError } from "../replica_setup.ts";

const RECORD = [{ payload: new Uint8Array(1) }];

/** Opens three replicas, with `a` assigned as leader. */
async function open({ isQuorum = true, cutOff = [] as string[] } = {}) {
  const brokers = Object.assign(new TestDrivers(), { isQuorum, cutOff });
  const a = await brokers.start("a");
  for (const id of ["b", "c"]) await brokers.start(id);
  await brokers.assign({});
  /** Makes `a` check its lease at `nowMs`, and returns whether it still serves. */
  const serves = async (nowMs: number, isValid = false, isStrict = false) => {
    a.driver.checkLease({ isValid, usableMs: 11_250 }, nowMs, isStrict);
    await brokers.elapse();
    return a.leader?.isServing;
  };
  return { brokers, a, log: a.driver.logOf(SHARD)!, serves };
}

Deno.test("a leader serves writes only once a majority has voted for it", async () => {
  const { a } = await open();
  assertEquals(await a.write(RECORD), { first: 0, next: 1 });
  assertEquals(a.leader!.state.mark, 1);
  const alone = await open({ cutOff: ["a"] });
  assertEquals([alone.a.leader, alone.a.driver.inspect(SHARD)!.phase], [null, "fencing"]);
});

Deno.test("a leader steps down at once when it votes for a newer leader [FO11]", async () => {
  const { brokers, a, log } = await open();
  brokers.cutOff = ["a"];
  const waiting = assertRejects(() => a.write(RECORD), NotLeadingError);
  await brokers.elapse();
  const answer = await a.driver.answer({ node: "b", generation: 2 }, SHARD, { kind: "fence" });
  const head = { base: 0, leaderBase: 0 };
  assertEquals(answer, { kind: "fenced", end: 1, commit: 0, lastGeneration: 1, head });
  assertEquals(a.leader, null);
  assert((await waiting).isWritten, "its outcome is unknown");
  await assertRejects(() => log.append(RECORD));
  assertEquals(log.tail, 1);
});

Deno.test("pending writes survive a change of the replica set", async () => {
  const { brokers, a, log } = await open();
  brokers.cutOff = ["a"];
  const waiting = a.write(RECORD);
  await brokers.elapse();
  brokers.cutOff = [];
  await brokers.assign({ generation: 2, replicas: ["b", "d"] });
  assertEquals(await waiting, { first: 0, next: 1 });
  assertEquals([a.leader!.set.generation, log.tail], [2, 2], "its generation began with a record");
});

Deno.test("confirming leadership fails if followers refuse, and waits if partitioned", async () => {
  const { brokers, a } = await open();
  const leader = a.leader!;
  await leader.confirm();
  brokers.intercept = () => refusal("fenced_epoch", "b leads");
  await assertRejects(() => leader.confirm(), NotLeadingError);
  assertEquals(a.leader, null);
  await assertRejects(() => leader.confirm(), NotLeadingError);

  const cutOff = await open();
  cutOff.brokers.cutOff = ["a"];
  let isAnswered = false;
  const waiting = cutOff.a.leader!.confirm().finally(() => isAnswered = true);
  await cutOff.brokers.elapse();
  assertEquals([isAnswered, cutOff.a.leader?.isServing], [false, true]);
  cutOff.brokers.stop("a");
  await assertRejects(() => waiting, NotLeadingError);
});

Deno.test("writes wait for a majority as soon as the shard is raised to Quorum", async () => {
  const { brokers, a, log } = await open({ isQuorum: false });
  brokers.cutOff = ["a"];
  await a.write(RECORD);
  brokers.isQuorum = true;
  await brokers.assign({});
  assertEquals([a.leader!.isServing, log.generations.floor], [true, 0]);
  const waiting = assertRejects(() => a.write(RECORD), NotLeadingError);
  await brokers.elapse();
  brokers.stop("a");
  await waiting;
});

for (const isQuorum of [true, false]) {
  Deno.test(`a leader outlasts its lease while followers answer, quorum ${isQuorum}`, async () => {
    const { brokers, serves } = await open({ isQuorum });
    for (let nowMs = 0; nowMs < 60_000; nowMs += 1000) assert(await serves(nowMs));
    brokers.cutOff = ["a"];
    assertEquals([await serves(60_000), await serves(61_000)], [true, true]);
    assertEquals(await serves(63_000), false, "silent for more than a quarter of the lease");
    assertEquals(await serves(64_000, true), true, "the control plane answers again");
  });

  Deno.test(`strict lease expiry stops only non-quorum shards, quorum ${isQuorum}`, async () => {
    const { serves } = await open({ isQuorum });
    assertEquals([await serves(0, true, true), await serves(1, false, true)], [true, isQuorum]);
  });
}

Deno.test("lease: a leader whose lease expired serves again once its writes commit", async () => {
  const { brokers, a, serves } = await open();
  brokers.cutOff = ["a"];
  const waiting = a.write(RECORD);
  assertEquals([await serves(0), await serves(5000), await serves(6000, true)], [
    true,
    false,
    false,
  ]);
  brokers.cutOff = [];
  await brokers.elapse();
  await waiting;
  assert(await serves(7000, true));
});

Deno.test("lease: a leader whose lease expired serves again in a new generation", async () => {
  const { brokers, serves } = await open({ isQuorum: false });
  brokers.cutOff = ["a"];
  assertEquals([await serves(0), await serves(5000)], [true, false]);
  brokers.cutOff = [];
  await brokers.assign({ generation: 3 });
  assert(await serves(60_000));
});

Deno.test("after lease expiry, a leader does not serve while a new generation starts", async () => {
  const { brokers, a, serves } = await open();
  brokers.cutOff = ["a"];
  assertEquals([await serves(0), await serves(5000)], [true, false]);
  brokers.cutOff = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  a.disk.beforeSync = () => promise;
  await brokers.assign({ generation: 2, replicas: ["b", "d"] });
  assertEquals(await serves(6000, true), false);
  resolve();
  await brokers.elapse();
  assert(await serves(7000, true));
});

Deno.test("a re-elected leader does not serve until its new generation is fsynced", async () => {
  const { brokers, a } = await open();
  await a.write(RECORD);
  brokers.intercept = (_, __, { kind }) => kind === "records" ? null : undefined;
  await brokers.assign({ generation: 2, leader: "b", replicas: ["a", "c"] });
  const b = brokers.of("b");
  const { promise, resolve } = Promise.withResolvers<void>();
  b.disk.beforeSync = () => promise;
  await brokers.assign({ generation: 3, leader: "b", replicas: ["a", "c"] });
  brokers.intercept = () => undefined;
  await brokers.elapse();
  assertEquals([b.leader!.state.mark, b.leader!.isServing], [2, false]);
  resolve();
  await brokers.elapse();
  assertEquals([b.leader!.set.generation, b.leader!.isServing], [3, true]);
});
