// Inspection of a replicated shard (spec/wire.md §4.11).

import { assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

Deno.test("inspection shows the leader, followers and a lagging replica", async () => {
  await using cluster = await ReplicatedCluster.start();
  await cluster.createStream("ledger");
  await using client = await cluster.connect();
  await client.stream("ledger").publish("a");
  const leader = await cluster.leaderOf("ledger");
  const [follower] = await cluster.followersOf("ledger");
  const brokers = await poll(async () => {
    const all = await client.refreshTopology();
    return all.length === 3 && all;
  }, { what: "three brokers" });
  const at = (id: string) => {
    const broker = brokers.find(({ nodeId }) => nodeId === id)!.addr;
    return client.inspect.shard("stream", "ledger", 0, { broker });
  };
  const led = await poll(async () => {
    const view = await at(leader.id);
    return view.copies.filter(({ lag }) => lag === 0n).length === 2 && view;
  }, { what: "two in-sync replicas" });
  assertEquals([led.nodeId, led.role, led.serving], [leader.id, "leader", true]);
  assertEquals(led.committed, led.tail);
  const { role, serving, leader: named, tail } = await at(follower!.id);
  assertEquals([role, serving, named, tail], ["follower", false, leader.id, led.tail]);
  await follower!.kill();
  await client.stream("ledger").publish("b");
  await poll(async () => {
    const copy = (await at(leader.id)).copies.find(({ nodeId }) => nodeId === follower!.id);
    return copy?.state === "stalled" && copy.lag! > 0n;
  }, { deadlineMs: 60_000, what: "a stalled replica" });
});
