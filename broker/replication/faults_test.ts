// Three replicas of a shard while links, disks and leaders fail, in an exact order
// (spec/cluster-tests.md §5).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { RecordKind, RecordRun, StorageError } from "@felix/storage";
import { guardOf } from "../../tests/support/clusters/bare_replicas.ts";
import { ReplicaLog } from "./replica_log.ts";
import { SHARD, threeReplicas } from "./testing/driver_fixture.ts";
import type { TestDriver } from "./testing/driver_fixture.ts";
import { fenceMajority } from "./fence_majority.ts";
import { neededOf } from "./rules/best_log.ts";

const FENCE = { kind: "fence" } as const;
const LED_BY_B = { leader: "b", replicas: ["a", "c"] };

const recordOf = (text: string) => [{ payload: new TextEncoder().encode(text) }];
const write = (broker: TestDriver, text: string) => broker.write(recordOf(text));
const logOf = ({ driver }: TestDriver) => driver.logOf(SHARD)!;

/** The broker's log as text, in which `!` is a generation-start record. */
async function held(broker: TestDriver): Promise<string> {
  const { records } = await logOf(broker).read(logOf(broker).base);
  return records.map(({ kind, payload }) =>
    kind === RecordKind.generationStart ? "!" : new TextDecoder().decode(payload)
  ).join("");
}

/** Runs retention so that it removes every record that it is allowed to. */
async function expire(broker: TestDriver): Promise<void> {
  const log = logOf(broker);
  await log.roll();
  await log.retain({ maxBytes: 1 }, 1, guardOf(log));
}

/** Three replicas with leader `a`, all holding the record `x`. */
async function three(isQuorum = true) {
  const replicas = await threeReplicas(isQuorum, 1);
  await write(replicas.a, "x");
  await replicas.pass();
  return replicas;
}

Deno.test("faults: a lagging replica catches up before it leads [FO14 FO16]", async () => {
  const { brokers, pass, a, b } = await three();
  await pass("b");
  await write(a, "y");
  await pass("a", "b", "c");
  await brokers.assign({ generation: 2, ...LED_BY_B });
  await pass("a", "c");
  assertEquals([b.driver.inspect(SHARD)?.phase, await held(b)], ["fencing", "x"]);
  await pass("a");
  const { phase, ends } = b.driver.inspect(SHARD)!;
  assertEquals([phase, ends?.committed, await held(b)], ["active", 3, "xy!"]);
});

Deno.test("faults: a lagging replica leads if retention deleted the records it lacks", async () => {
  const { brokers, pass, a, b, c } = await three();
  await pass("b");
  await write(a, "y");
  await pass("b");
  await expire(a);
  await expire(c);
  assertEquals([logOf(c).base, logOf(c).tail, logOf(b).tail], [2, 2, 1]);
  brokers.cutOff = ["a"];
  await brokers.assign({ generation: 2, ...LED_BY_B });
  await pass("a");
  assertEquals([b.driver.inspect(SHARD)?.phase, await held(c)], ["active", "!"]);
});

Deno.test("faults: a former leader truncates its unreplicated tail [FO11 SH2]", async () => {
  const { brokers, pass, a, b } = await three();
  await pass("a");
  const lost = Promise.all([..."uvw"].map((text) => assertRejects(() => write(a, text))));
  await brokers.assign({ generation: 2, ...LED_BY_B });
  await lost;
  await write(b, "y");
  assertEquals(await held(a), "xuvw");
  await pass();
  assertEquals(await held(a), "x!y");
});

Deno.test("faults: a vote survives a crash that persisted only part of it [FE3]", async () => {
  const { brokers, c } = await three();
  const path = c.disk.paths().find((path) => path.endsWith("/replica"))!;
  const before = c.disk.bytes(path).slice();
  await c.driver.answer({ node: "b", generation: 2 }, SHARD, FENCE);
  brokers.stop("c");
  const disk = c.disk.afterCrash({ names: "lost", data: "lost" });
  disk.setBytes(path, before);
  const { driver } = await brokers.start("c", disk);
  await brokers.assign({});
  const ask = async (node: string, generation: number) =>
    (await driver.answer({ node, generation }, SHARD, FENCE)).kind;
  assertEquals([await ask("a", 1), await ask("a", 2)], ["refused", "refused"]);
  assertEquals(await ask("b", 2), "fenced");
});

Deno.test("faults: after any change of leader, earlier leaders are refused [FE4]", async () => {
  const draining = { generation: 2, state: "draining", successor: "b" };
  const cutOver = [draining, { generation: 3, ...LED_BY_B }];
  for (const steps of [cutOver, [draining, { generation: 3 }], [{ generation: 3 }]]) {
    const { brokers, pass, a, b, c } = await three();
    await pass("a", "b");
    for (const step of steps) await brokers.assign(step);
    const replica = (steps === cutOver ? b : a).driver.replicaOf(SHARD)!;
    assertEquals(replica.leader, null, "nobody has promised anything");
    await pass();
    assertEquals([replica.leader?.isServing, replica.leader?.set.generation], [true, 3]);
    for (const node of ["a", "b"]) {
      // Bypass the assignment check: the vote stored in the log must refuse the old leader by
      // itself.
      const answer = await new ReplicaLog(logOf(c)).answer({ node, generation: 2 }, FENCE);
      assertEquals(answer.kind === "refused" && answer.code, "fenced_epoch");
    }
  }
});

Deno.test("faults: a vote reports a log end that includes every acked batch [FE8]", async () => {
  const seen = new Set<string>();
  // At -1 the vote arrives before the batch.
  for (let turns = -1; !seen.has("stored 2"); turns++) {
    assert(turns < 500);
    const { a, c } = await three();
    await logOf(a).append(recordOf("y"));
    const request = { kind: "records", batch: await new ReplicaLog(logOf(a)).read(1, 99) } as const;
    const vote = () => c.driver.answer({ node: "b", generation: 2 }, SHARD, FENCE);
    const early = turns < 0 ? vote() : null;
    const storing = c.driver.answer({ node: "a", generation: 1 }, SHARD, request);
    for (let turn = 0; turn < turns; turn++) await null;
    const promise = await (early ?? vote());
    seen.add(`${(await storing).kind} ${promise.kind === "fenced" && promise.end}`);
  }
  assertEquals([...seen], ["refused 1", "refused 2", "stored 2"]);
});

Deno.test("faults: replication resumes after a follower restarts, even empty [SH1]", async () => {
  const { brokers, pass, a, c } = await three();
  let expected = "x";
  for (const disk of [c.disk.afterCrash({ names: "lost", data: "lost" }), undefined]) {
    await write(a, "y");
    await pass();
    brokers.stop("c");
    await write(a, "z");
    const again = await brokers.start("c", disk);
    await brokers.assign({});
    await pass();
    assertEquals(await held(again), expected += "yz");
    // Append to the follower directly, as if it had stored a batch whose response was lost.
    await logOf(again).append(RecordRun.of(recordOf("w")));
    await write(a, "w");
    await pass();
    assertEquals([await held(again), a.driver.status().lagRecords], [expected += "w", 0]);
  }
});

Deno.test("faults: a halted replica is reported as halted, then rebuilt [SH4 SH8]", async () => {
  const { pass, a, c } = await three();
  const shown = () => [a.driver.status(), a.report?.halted];
  await pass("c");
  await write(a, "y");
  await expire(a);
  await write(a, "z");
  assertEquals(shown(), [{ lagRecords: 2, halted: 0 }, []]);
  const endOther = a.throttle.begin()!;
  await pass();
  assertEquals(shown(), [{ lagRecords: 0, halted: 1 }, [{ node: "c", reason: "needs_bootstrap" }]]);
  endOther();
  await pass();
  assertEquals([...shown(), await held(c)], [{ lagRecords: 0, halted: 0 }, [], "z"]);
});

Deno.test("faults: a learner queued for a rebuild is not reported as failed", async () => {
  const { brokers, pass, a, c } = await three();
  await pass("c");
  await write(a, "y");
  await expire(a);
  await brokers.assign({ generation: 2, joining: "c", joining_is_learner: true });
  const endOther = a.throttle.begin()!;
  await pass();
  assertEquals([a.driver.status().halted, a.report?.halted], [1, []]);
  endOther();
  await pass();
  assertEquals(await held(c), await held(a));
});

Deno.test("faults: a follower with conflicting committed records stays halted [SH3]", async () => {
  const { pass, a, c } = await three();
  await logOf(c).append(RecordRun.of(recordOf("u")));
  await logOf(c).generations.advance(2);
  await write(a, "y");
  for (let turn = 0; turn < 3; turn++) await pass();
  assertEquals(a.report?.halted, [{ node: "c", reason: "diverged" }]);
  const { tail } = await c.store.openLog("streams", SHARD);
  assertEquals([tail, c.logged, a.throttle.rebuilding], [2, ["replica_damaged"], 0]);
});

Deno.test("faults: retention spares unreplicated records only on Quorum shards [SH6]", async () => {
  for (const isQuorum of [true, false]) {
    const { pass, a } = await three(isQuorum);
    await pass("a");
    const written = write(a, "y");
    await expire(a);
    assertEquals(await held(a), isQuorum ? "xy" : "");
    await pass("c");
    await written;
    await expire(a);
    assertEquals(await held(a), "");
  }
});

Deno.test("faults: a leader whose fsync fails does not acknowledge the write [CD5]", async () => {
  const { pass, a, b, c } = await three();
  const sync = Promise.withResolvers<void>();
  a.disk.beforeSync = () => sync.promise;
  const refused = assertRejects(() => write(a, "y"), StorageError);
  await pass();
  assertEquals([logOf(b).durable, logOf(c).durable], [2, 2]);
  sync.reject(new StorageError("io", "the device is gone"));
  await refused;
});

Deno.test("faults: a follower whose fsync fails is not counted in a majority [CD6]", async () => {
  const { pass, a, b } = await three();
  await pass("c");
  b.disk.beforeSync = () => Promise.reject(new StorageError("io", "the device is gone"));
  let isAcknowledged = false;
  write(a, "y").then(() => isAcknowledged = true);
  for (let turn = 0; turn < 5; turn++) await pass("c");
  assertEquals(isAcknowledged, false);
  await pass();
  assertEquals(isAcknowledged, true);
});

Deno.test("faults: a follower whose fsync failed refuses the resent batch too [CD6]", async () => {
  const { a, c } = await three();
  await logOf(a).append(recordOf("y"));
  const request = { kind: "records", batch: await new ReplicaLog(logOf(a)).read(1, 99) } as const;
  c.disk.fail({ operation: "sync", code: "io" });
  const ask = async () =>
    (await c.driver.answer({ node: "a", generation: 1 }, SHARD, request)).kind;
  assertEquals([...await Promise.all([ask(), ask()]), await ask()], Array(3).fill("refused"));
});

Deno.test("faults: a follower counts only for records that it has fsynced [CD6]", async () => {
  const { a, c } = await three();
  // Give `c` a record that is written but not fsynced, like a leader that was replaced while its
  // disk was slow.
  await logOf(c).stage(RecordRun.of(recordOf("y")));
  await logOf(a).append(recordOf("y"));
  const request = { kind: "records", batch: await new ReplicaLog(logOf(a)).read(1, 99) } as const;
  const answer = await c.driver.answer({ node: "a", generation: 1 }, SHARD, request);
  assertEquals(answer, { kind: "stored", durable: logOf(c).durable });
});

Deno.test("faults: a switch to Quorum counts already deleted records as committed", async () => {
  const { brokers, pass, a } = await three(false);
  await pass("a");
  await write(a, "y");
  await expire(a);
  brokers.isQuorum = true;
  await brokers.assign({ generation: 2 });
  await pass();
  assertEquals(a.leader!.state.mark, 3);
});

Deno.test("faults: replication continues after retention deletes unshipped records", async () => {
  const { pass, a, b, c } = await three(false);
  await pass("a");
  await write(a, "y");
  await expire(a);
  await write(a, "z");
  for (let turn = 0; turn < 3; turn++) await pass();
  assertEquals([await held(b), await held(c)], ["z", "z"]);
});

Deno.test("faults: a replica rebuild with nothing to copy stops counting as running", async () => {
  const { pass, a, c } = await three();
  await pass("c");
  await write(a, "y");
  await expire(a);
  await pass();
  assertEquals([logOf(c).base, a.throttle.rebuilding], [2, 0]);
});

Deno.test("faults: a replica is not reported as halted while it is rebuilt", async () => {
  const { pass, a, c } = await three();
  await pass("c");
  await write(a, "y");
  await expire(a);
  c.disk.beforeSync = () => new Promise(() => {});
  await pass();
  assertEquals([a.throttle.rebuilding, a.report!.halted], [1, []]);
});

Deno.test("faults: election fails if a replica with damaged history has a longer log", async () => {
  const own = { node: "a", lastGeneration: 1, end: 5, commit: 0 };
  const failsBeside = async (end: number) => {
    const answer = { kind: "fenced", lastGeneration: null, end, commit: 0 } as const;
    return await fenceMajority(own, ["b"], neededOf(2), () => Promise.resolve(answer)) === "failed";
  };
  assertEquals([await failsBeside(5), await failsBeside(6)], [false, true]);
});
