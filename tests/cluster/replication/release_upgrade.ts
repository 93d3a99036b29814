// `deno run -A tests/cluster/replication/release_upgrade.ts CHECKOUT [quic|tcp] [back]`: starts a
// cluster of the release in that folder and upgrades it to this one, broker by broker, under the
// load of streams, queues and a cache. Upgraded brokers use the given transport between brokers.
// With `back`, the cluster returns to that release and is upgraded again before it is finalized. No
// call may fail, and nothing that was acknowledged may be lost.

import { assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { CacheLoad } from "./cache_load.ts";
import { LONG_TIMEOUTS } from "./default_timing.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";
import { isLedByAnother } from "./strike.ts";

const [root, transport = "quic", back] = Deno.args;
if (root === undefined) throw new TypeError("name a checkout of the release to upgrade from");
await using cluster = await ReplicatedCluster.start({
  root,
  hasControlGroup: true,
  settings: LONG_TIMEOUTS,
});
await cluster.createStream("quorum", 3);
await cluster.ask("POST", "/v1/tenants/t1/namespaces/ns/streams", {
  ...{ stream: "leader", kind: "Stream", delivery: "AtLeastOnce", durable: true },
  ...{ shards: 3, consistency: "Leader", replication_factor: 3 },
});
await cluster.createCache("values");
await using quorum = await Load.start(cluster, "quorum");
await using leader = await Load.start(cluster, "leader");
const cache = new CacheLoad(cluster, "values");
const sinceMs = performance.now();

async function step(what: string, run: () => Promise<unknown>): Promise<void> {
  await run();
  await cluster.settled();
  for (const load of [quorum, leader, cache]) await load.flows();
  const failed = [...quorum.failedSince(sinceMs), ...leader.failedSince(sinceMs), ...cache.failed];
  assertEquals(failed.slice(0, 5), [], `${what}: ${failed[0]}\n${await cluster.describe()}`);
  print(`${what}: ${quorum.acks.length + leader.acks.length} records, no failed call`);
}

async function upgrade(): Promise<void> {
  await step("control planes upgraded", () => cluster.controlPlane.restart());
  for (const broker of cluster.brokers) {
    await step(`${broker.id} upgraded`, async () => {
      assertEquals(await broker.terminate(), 0);
      broker.start({ env: { FELIX_INTERNAL_TRANSPORT: transport } });
    });
  }
}

await upgrade();
if (back === "back") {
  for (const broker of cluster.brokers) {
    await step(`${broker.id} downgraded`, async () => {
      assertEquals(await broker.terminate(), 0);
      broker.start({ root });
    });
  }
  await step("control planes downgraded", () => cluster.controlPlane.restart(root));
  await upgrade();
}
await step("features finalized", async () => {
  for (const feature of (await cluster.ask("GET", "/v1/fleet/features")).supported) {
    await poll(() => cluster.ask("POST", `/v1/fleet/features/${feature}/finalize`, {}));
  }
});
cache.isOver = true;
await cache.done;
assertEquals([cache.failed, await leader.finish()], [[], []]);
const killed = await cluster.leaderOf("quorum");
await killed.kill();
await isLedByAnother({ cluster, stream: "quorum", load: quorum }, killed.id);
assertEquals(await quorum.finish(), []);
print("a leader killed afterwards: no violation");
