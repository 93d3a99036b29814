// Tests that the logs of a shard's consumer groups are replicated like its stream: old leaders are
// rejected, a new leader takes the most advanced replica's log, and writes commit at the shard's
// consistency (spec/replication.md §14).

import { assertEquals } from "@std/assert";
import { RecordKind } from "@felix/storage";
import { SHARD, threeReplicas } from "./testing/driver_fixture.ts";
import type { TestDriver } from "./testing/driver_fixture.ts";

const CURSORS = "group_cursors";
const LETTERS = "group_dead_letters";
const LED_BY_B = { generation: 2, leader: "b", replicas: ["a", "c"] };
const record = (text: string) => [{ payload: new TextEncoder().encode(text) }];

/** A broker's cursor log as text, in which `!` is a generation-start record. */
async function cursorsOf({ driver }: TestDriver): Promise<string> {
  const log = driver.logOf(SHARD, CURSORS);
  return (await log?.read(log.base))?.records.map(({ kind, payload }) =>
    kind === RecordKind.generationStart ? "!" : new TextDecoder().decode(payload)
  ).join("") ?? "none";
}

Deno.test("a shard with no groups gets no group state logs, even on failover", async () => {
  const { brokers, a, b } = await threeReplicas();
  await a.write(record("x"));
  await brokers.assign(LED_BY_B);
  assertEquals([b.leader!.isServing, a.store.logs.length, b.store.logs.length], [true, 1, 1]);
});

Deno.test("group logs: a write waits for a majority, and the next leader fetches it", async () => {
  const { brokers, pass, a, b } = await threeReplicas();
  await pass("b");
  await a.write(record("x"), CURSORS);
  await pass("a");
  let isAnswered = false;
  a.write(record("y"), CURSORS).then(() => isAnswered = true);
  await pass("a");
  assertEquals(isAnswered, false);
  await pass("b");
  assertEquals([isAnswered, await cursorsOf(b)], [true, "none"]);
  await pass("a");
  await brokers.assign(LED_BY_B);
  assertEquals([b.leader!.isServing, await cursorsOf(b)], [true, "!xy!"]);
});

Deno.test("group logs: entries that only a deposed leader holds never reappear", async () => {
  const { brokers, pass, a } = await threeReplicas(false);
  await a.leader!.open(CURSORS);
  await pass("a");
  for (const text of "xyz") await a.write(record(text), CURSORS);
  await brokers.assign(LED_BY_B);
  brokers.cutOff = [];
  await brokers.assign({ generation: 3 });
  assertEquals(await cursorsOf(a), "!!!");
});

Deno.test("group logs: a rejoining replica drops group state that the leader lacks", async () => {
  const { brokers, pass, a } = await threeReplicas();
  await pass("b");
  await a.write(record("x"), CURSORS);
  await brokers.assign({ ...LED_BY_B, replicas: [] });
  const joining = { replicas: ["a"], joining: "a", joining_is_learner: true };
  await brokers.assign({ ...LED_BY_B, generation: 3, ...joining });
  await pass();
  assertEquals(await cursorsOf(a), "!");
});

Deno.test("group logs: a follower gets a cursor only after the dead letters below it", async () => {
  const { brokers, pass, a, b } = await threeReplicas(false);
  for (const name of [CURSORS, LETTERS] as const) await a.leader!.open(name);
  brokers.intercept = (_, log) => log === LETTERS ? null : undefined;
  await a.write(record("dead"), LETTERS);
  await a.write(record("x"), CURSORS);
  await pass();
  assertEquals(await cursorsOf(b), "!");
  delete brokers.intercept;
  await pass();
  assertEquals([await cursorsOf(b), b.driver.logOf(SHARD, LETTERS)!.tail], ["!x", 2]);
});

Deno.test("group cursors still replicate if unsent dead letters were compacted away", async () => {
  const { pass, a, b } = await threeReplicas(false);
  await pass("b");
  await a.write(record("dead, and discarded"), LETTERS);
  await a.write(record("x"), CURSORS);
  const letters = a.leader!.logOf(LETTERS);
  await letters.trimBefore(await letters.roll());
  await pass();
  assertEquals([await cursorsOf(b), a.report!.caughtUp], ["!x", ["b", "c"]]);
});

Deno.test("group logs: followers delete the records that the leader compacted away", async () => {
  const { pass, a, b, c } = await threeReplicas();
  const cursors = await a.leader!.open(CURSORS);
  await pass("c");
  const replica = b.driver.logOf(SHARD, CURSORS)!;
  for (let round = 0; round < 4; round++) {
    for (let at = 0; at < 10; at++) await a.write(record(`${round} ${at}`), CURSORS);
    const cut = await cursors.roll();
    await a.write(record("live"), CURSORS);
    await cursors.trimBefore(cut);
    await pass("c");
    assertEquals([replica.tail, replica.base <= cursors.base], [cursors.tail, true]);
  }
  // The follower's log starts one compaction earlier than the leader's, because its segment
  // boundaries differ.
  assertEquals([cursors.base, replica.base], [44, 34]);
  await pass();
  assertEquals(await cursorsOf(c), "live", "a replica that is too far behind is rebuilt");
});

Deno.test("group logs: a rebuild of cursors leaves the slot to the dead letters", async () => {
  const { brokers, pass, a, b } = await threeReplicas(false);
  for (const name of [CURSORS, LETTERS] as const) await a.leader!.open(name);
  // Both logs halt, and the cursors are the first to retry their rebuild.
  brokers.intercept = (_node, _log, { kind }) => kind === "rebuild" ? null : undefined;
  for (const name of [CURSORS, LETTERS] as const) {
    await pass("b");
    const log = a.leader!.logOf(name);
    await a.write(record("compacted"), name);
    const cut = await log.roll();
    await a.write(record("live"), name);
    await log.trimBefore(cut);
    await pass();
  }
  delete brokers.intercept;
  await pass();
  assertEquals([await cursorsOf(b), a.throttle.rebuilding], ["live", 0]);
  assertEquals(a.report!.caughtUp, ["b", "c"]);
});
