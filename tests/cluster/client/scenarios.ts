// What a client with default settings sees of failures and routine operations. All time is virtual.

import { assert, assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import type { SimulatedBroker } from "../../simulation/cluster/broker.ts";
import type { SimulatedCluster as Cluster } from "../../simulation/cluster/cluster.ts";
import { poll, sleep } from "../../support/poll.ts";
import { CACHE, QUEUE } from "../campaign/ground.ts";

/** Moves the queue and the cache to the first broker. */
async function oneLeader(cluster: Cluster): Promise<SimulatedBroker> {
  const broker = cluster.brokers[0]!;
  await sleep(3000);
  await cluster.plane.ask("POST", "/v1/placement/pause", {});
  for (const { tenant_id, namespace, stream, shard, kind, leader } of await cluster.assignments()) {
    if (leader === broker.id || (stream !== QUEUE && stream !== CACHE)) continue;
    const move = { tenant_id, namespace, stream, shard, kind, destination: broker.id };
    await cluster.plane.ask("POST", "/v1/shard-moves", move);
    await settled(cluster);
  }
  await sleep(2000);
  return broker;
}

function settled(cluster: Cluster): Promise<unknown> {
  return poll(async () => await cluster.problem() === null, { what: "replicas", everyMs: 500 });
}

function isolate({ scheduler }: Cluster, name: string, except = ""): void {
  scheduler.partitions.add((...ends) => ends.includes(name) && !ends.includes(except));
}

/** One call for each path through the client. */
const CALLS: Record<string, (client: FelixClient) => Promise<unknown>> = {
  publish: (client) => client.stream(QUEUE).publish("x"),
  read: (client) => client.stream(QUEUE).read({ maxRecords: 1 }),
  put: (client) => client.cache(CACHE).put("k", "v"),
  get: (client) => client.cache(CACHE).get("k"),
  async poll(client) {
    const group = client.group(QUEUE, "calls");
    await group.ackAll(await group.poll({ waitMs: 0 }));
  },
  subscribe: async (client) => (await client.stream(QUEUE).subscribe()).close(),
};

async function failover(cluster: Cluster, fault: "kill" | "pause"): Promise<void> {
  const leader = await oneLeader(cluster);
  const runs: (() => Promise<void>)[] = [];
  for (const [name, call] of Object.entries(CALLS)) {
    for (const { address } of cluster.brokers.slice(0, 2)) {
      for (const isWarm of [true, false]) {
        const client = await cluster.connect({ addresses: address });
        if (isWarm) await call(client);
        runs.push(async () => {
          const startMs = performance.now();
          // A write that was sent to the failed leader is not repeated by the client.
          await call(client).catch((error) =>
            error.outcomeUnknown ? call(client) : Promise.reject(error)
          );
          const tookMs = performance.now() - startMs;
          assert(tookMs < 5000, `${name} via ${address}, warm ${isWarm}: ${tookMs} ms`);
        });
      }
    }
  }
  await sleep(100);
  leader.process[fault]();
  assertEquals((await Promise.all(runs.map((run) => run().catch(String)))).filter(Boolean), []);
}

/** Scenarios by name; `Quorum` unless the name says "Leader consistency". */
export const SCENARIOS: Record<string, (cluster: Cluster) => Promise<void>> = {
  "calls reach the successor of a killed leader in 5 s": (cluster) => failover(cluster, "kill"),
  "calls reach the successor of a paused leader in 5 s": (cluster) => failover(cluster, "pause"),

  async "calls and readers leave a leader that is cut off from its cluster"(cluster) {
    const leader = await oneLeader(cluster);
    const connect = () => cluster.connect({ addresses: leader.address });
    const subscription = await (await connect()).stream(QUEUE).subscribe();
    const mirror = await (await connect()).cache(CACHE).mirror({ prefix: "" });
    const worker = (await connect()).group(QUEUE, "g").consume(() => {});
    const calls = await Promise.all(
      Object.values(CALLS).map(async (call) => {
        const client = await connect();
        return () => call(client);
      }),
    );
    isolate(cluster, leader.id, "clients");
    await sleep(20_000);
    await Promise.all(calls.map((call) => call()));
    assertEquals((await subscription.next())?.text(), "x");
    await poll(() => mirror.has("k") && worker.stats().handled === 1n, { what: "the readers" });
  },
};
