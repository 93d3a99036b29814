// Replicated streams: scaling from one replica to several and back, and leader changes. The brokers
// communicate in memory.

import { assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import { CommitUnknownError } from "../../core/mod.ts";
import { everything } from "../../core/publish/testing/idempotent_fixture.ts";
import {
  batchOf,
  drain,
  newPipeline,
  subscribed,
  TestPublish,
} from "../../core/testing/core_fixture.ts";
import { SHARD, threeBrokers } from "./testing/replicas_fixture.ts";
import type { Broker } from "./testing/replicas_fixture.ts";

const shardOf = ({ catalog }: Broker) => catalog.streams.find("t1", "ns", "orders")!.shards[0]!;

/** Returns a function that publishes sequentially numbered records. */
function publisher() {
  const { pipeline, budget } = newPipeline();
  pipeline.onRunnable = () => queueMicrotask(() => pipeline.pump());
  let count = 0;
  return (broker: Broker): TestPublish => {
    const publish = new TestPublish(shardOf(broker), batchOf(`${count++}`), budget);
    pipeline.submit(publish, 0);
    pipeline.pump();
    pipeline.ownPending();
    return publish;
  };
}

Deno.test("replicas: adding replicas during writes rejects no request", async () => {
  const { brokers, a, b } = await threeBrokers();
  await brokers.assignLeaders({});
  const publish = publisher();
  const publishes: TestPublish[] = [];
  const writing = setInterval(() => publishes.push(publish(a)), 0);
  await poll(() => publishes.length > 5, { what: "some records of one copy" });
  const joining = { joining: "b", joining_is_learner: true };
  await brokers.assignLeaders({ generation: 2, replicas: ["b"], ...joining });
  await poll(() => a.replicas.replicaOf(SHARD)?.leader?.isServing, {
    what: "the leader of the replicas",
  });
  await brokers.assignLeaders({ generation: 3, replicas: ["b"] });
  const isInSync = () => b.replicas.logOf(SHARD)?.tail === a.replicas.logOf(SHARD)?.tail;
  await poll(isInSync, { what: "a copy that is level" });
  await brokers.assignLeaders({ generation: 4 });
  const behind = publishes.length + 5;
  await poll(() => publishes.length > behind, { what: "records behind the last change" });
  clearInterval(writing);
  await poll(() => publishes.every(({ outcomes }) => outcomes.length > 0), { what: "outcomes" });
  assertEquals(publishes.filter(({ result }) => !result.startsWith("written")), []);
  assertEquals(a.map.serves(SHARD), true);
  await brokers.close();
});

Deno.test("replicas: the next leader serves every acknowledged record [FE7]", async () => {
  const { brokers, a, b, c } = await threeBrokers();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  assertEquals(a.map.ownerOf(SHARD).unavailable, "not_ready");
  await poll(() => shardOf(a).active, { what: "a leader" });
  const publish = publisher();
  const subscriber = subscribed(shardOf(a));
  const first = publish(a);
  await poll(() => first.outcomes.length > 0, { what: "an answer" });
  assertEquals([first.result, drain(subscriber)], ["written 0", ["0:0"]]);
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await poll(() => shardOf(b).active, { what: "the next leader" });
  assertEquals([shardOf(a).active, shardOf(c).active], [false, false]);
  assertEquals([publish(a).result, a.map.ownerOf(SHARD).node_id], ["not_served", "b"]);
  const second = publish(b);
  await poll(() => second.outcomes.length > 0, { what: "an answer of the next leader" });
  const again = await everything(shardOf(b));
  // The generation-start record takes offset 1, between the two events.
  assertEquals([second.result, again], ["written 2", ["0:0", "2:2"]]);
  assertEquals([a.readings.opened, b.readings.opened, c.readings.opened], [1, 1, 0]);
  const { shipped, replicated } = b.replicas.counters;
  assertEquals([replicated.ok > 0, replicated.fence_taken >= 3, shipped.ok > 0], [
    true,
    true,
    true,
  ]);
  await brokers.close();
});

Deno.test("replicas: a leader deposed mid-write accepts writes when reelected [SH7]", async () => {
  const { brokers, a, b } = await threeBrokers();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await poll(() => shardOf(a).active, { what: "a leader" });
  const publish = publisher();
  const subscriber = subscribed(shardOf(a));
  brokers.isLost = (node) => node !== "a";
  const held = publish(a);
  await poll(() => a.replicas.logOf(SHARD)!.durable === 1, { what: "a record of one copy" });
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await poll(() => shardOf(b).active, { what: "a leader that has shipped it back" });
  assertEquals([held.outcomes[0]?.kind, drain(subscriber)], ["unknown", []]);
  brokers.isLost = () => false;
  await brokers.assignLeaders({ generation: 3, replicas: ["b", "c"] });
  await poll(() => shardOf(a).active, { what: "the first leader again" });
  const next = publish(a);
  await poll(() => next.outcomes.length > 0, { what: "an answer" });
  const again = await everything(shardOf(a));
  assertEquals([next.result, again], ["written 3", ["0:0", "3:1"]]);
  await brokers.close();
});

const { signal } = new AbortController();
const POLL = {
  maxRecords: 10,
  waitMs: 0,
  visibilityMs: 0,
  holder: { connection: 1, member: null },
  reclaim: false,
  stopWaiting: signal,
  gone: signal,
};

const groupOf = async (broker: Broker) =>
  (await broker.catalog.groups!.of(shardOf(broker))).group("workers");

Deno.test("replicas: groups get only committed records, from the leader [QU44, QU53]", async () => {
  const { brokers, a, b } = await threeBrokers();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await poll(() => shardOf(a).active, { what: "a leader" });
  const publish = publisher();
  const job = publish(a);
  await poll(() => job.outcomes.length > 0, { what: "a job" });
  const group = await groupOf(a);
  brokers.isSilent = true;
  publish(a);
  await poll(() => a.replicas.logOf(SHARD)!.durable === 2, { what: "a job of one copy" });
  // A partitioned leader delivers nothing, because another broker has become leader.
  const cutOff = assertRejects(() => group.poll(POLL), CommitUnknownError);
  const waiting = group.poll({ ...POLL, waitMs: 30_000 });
  await poll(() => group.inFlight === 1, { what: "a claim that nobody confirms" });
  await new Promise((resolve) => setTimeout(resolve, 5));
  brokers.isSilent = false;
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  assertEquals((await cutOff).code, "leadership_lost");
  assertEquals(await waiting, [], "nobody waits for what is elsewhere");
  await poll(() => shardOf(b).active, { what: "the next leader" });
  const next = await groupOf(b);
  assertEquals((await next.poll(POLL)).at(0)?.offset, 0);
  assertEquals([shardOf(a).active, a.map.ownerOf(SHARD).node_id], [false, "b"]);
  await brokers.close();
});

Deno.test("replicas: group positions and dead letters survive failover [QU67]", async () => {
  const { brokers, a, b } = await threeBrokers();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await poll(() => shardOf(a).active, { what: "a leader" });
  const publish = publisher();
  const jobs = Array.from({ length: 4 }, () => publish(a));
  await poll(() => jobs.every(({ outcomes }) => outcomes.length > 0), { what: "jobs" });
  const group = await groupOf(a);
  const claimed = await group.poll({ ...POLL, maxRecords: 2 });
  assertEquals(claimed.map(({ offset }) => offset), [0, 1]);
  await group.ack({ offset: 0 });
  for (let attempt = 1; attempt <= 5; attempt++) {
    await group.nack({ offset: 1, attempts: attempt }, 0);
    if (attempt < 5) await group.poll({ ...POLL, maxRecords: 1 });
  }
  const logs = ({ store }: Broker) =>
    store.logs.map(({ label, tail }) => `${label} ${tail}`).sort();
  await poll(() => String(logs(b)) === String(logs(a)), { what: "replicas of the groups' logs" });
  assertEquals(logs(b).length, 2);
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await poll(() => shardOf(b).active, { what: "the next leader" });
  const next = await groupOf(b);
  const rest = await next.poll(POLL);
  assertEquals(rest.map(({ offset }) => offset), [2, 3]);
  assertEquals(next.deadLetters(), [1]);
  await brokers.close();
});

Deno.test("replicas: deleting a stream leaves nothing open", async () => {
  const { brokers, a, b } = await threeBrokers();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await poll(() => shardOf(a).active && b.store.logs.length === 1, { what: "replicas" });
  await brokers.assignLeaders({ replicas: ["b", "c"] }, []);
  assertEquals([a.store.logs, b.store.logs], [[], []]);
  await brokers.close();
});
