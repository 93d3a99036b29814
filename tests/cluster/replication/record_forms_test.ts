// A client of protocol version 0.8 in a cluster: keys, headers, publishers, commits and trims are
// forwarded or redirected to the leader, and survive a failover.

import { assertEquals } from "@std/assert";
import { H, K, seen } from "../../conformance/baseline_client.ts";
import { done, felixIn } from "../../support/felix_command.ts";
import { poll } from "../../support/poll.ts";
import { connectNewest, takesHeaders } from "./newest_client.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

/** Kills a stream's leader, and connects to the new leader once it is serving. */
async function failOver(cluster: ReplicatedCluster, stream: string) {
  const leader = await cluster.leaderOf(stream);
  await leader.kill();
  const isLed = async () => await cluster.leaderOf(stream) !== leader;
  await poll(isLed, { deadlineMs: 60_000, what: "another leader" });
  return await atLeader(cluster, stream);
}

async function atLeader(cluster: ReplicatedCluster, stream: string) {
  const client = await connectNewest(cluster, await cluster.leaderOf(stream), stream);
  const ask = () => client.ask("offset_for_time", { at_micros: 0 });
  await poll(async () => (await ask()).type === "offset_value", { what: "a leader that serves" });
  return client;
}

Deno.test("every kind of record survives a failover", async () => {
  await using cluster = await ReplicatedCluster.start();
  await done(felixIn(cluster.directory), "feature finalize publisher_principal --yes");
  await cluster.createStream("orders");
  for (const broker of cluster.brokers) await takesHeaders(cluster, broker);
  await using leader = await atLeader(cluster, "orders");
  const [follower] = await cluster.followersOf("orders");
  await using entry = await connectNewest(cluster, follower!, "orders");
  const { offset, owner } = await entry.publish(["hidden", H], ["a", K], ["b", ""]);
  assertEquals(owner !== undefined, true, "it was forwarded");
  const trim = { before: offset! + 1, expected_offset: offset! + 3, headers: btoa("why") };
  for (const type of ["commit", "state_get", "trim_before"]) {
    assertEquals(await entry.refusal(type, { ...trim, event: "", key: "" }), "not_leader", type);
  }
  assertEquals((await leader.ask("trim_before", trim)).oldest, trim.before);
  const { offset: version } = await leader.commit("c", { total: "3" });
  const events = await seen(await leader.subscribe(), 3);
  assertEquals(events.map(({ record }) => record), [["a", K], ["b", ""], ["c", ""]]);
  assertEquals(events.map(({ publisher }) => publisher), Array(3).fill(entry.principal));

  await using next = await failOver(cluster, "orders");
  assertEquals(await seen(await next.subscribe(), 3), events);
  assertEquals(await next.state("total"), ["3", version, version]);
  assertEquals((await next.ask("stream_read", { from: offset })).trim_headers, trim.headers);
  const late = await next.commit("d", {}, { expected_offset: version + 1 });
  assertEquals(late.type, "publish_refused", "a generation has begun");
});
