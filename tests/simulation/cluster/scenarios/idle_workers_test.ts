// Many idle workers poll rarely, and still fail over and stop as quickly as one does.

import { assertLess } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create, nextLeader, type Scene } from "./scene.ts";
import { asSteps } from "./steps.ts";

const WORKERS = 200;

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function idleThrough(
  fault: (cluster: SimulatedCluster, leader: Scene["leader"]) => void,
): Scenario {
  const run = async (cluster: SimulatedCluster): Promise<void> => {
    const [leader] = await create(cluster, "stream", "jobs");
    await using client = await cluster.connect();
    await using single = await cluster.connect();
    const handledMs = new Map<string, number>();
    const start = (from: typeof client, name: string) =>
      from.stream("jobs").group(name).consume(() => void handledMs.set(name, performance.now()));
    const workers = Array.from({ length: WORKERS }, (_, at) => start(client, `group-${at}`));
    start(single, "single");
    await sleep(10_000);
    const before = client.metrics().groups.polls;
    await sleep(50_000);
    assertLess(Number(client.metrics().groups.polls - before), 50 * WORKERS / 5, "polls");

    fault(cluster, leader);
    const { address } = await nextLeader(cluster, "jobs", leader);
    await using publisher = await cluster.connect({ addresses: [address] });
    await poll(() => publisher.stream("jobs").publish("after the fault"));
    await poll(() => handledMs.size > WORKERS, { deadlineMs: 120_000 });
    // A failed poll is repeated within a second.
    assertLess(Math.max(...handledMs.values()) - handledMs.get("single")!, 2000, "failover");
    await sleep(10_000);
    assertLess(await timeOf(() => Promise.all(workers.map((each) => each.stop()))), 500, "stop");
  };
  return { run };
}

export const SCENARIOS: Scenarios = {
  "idle workers: the leader is killed": idleThrough((_, leader) => leader.kill()),
  "idle workers: the leader is cut off from the cluster": idleThrough((cluster, leader) =>
    cluster.cut(leader, cluster.plane, ...cluster.brokers.filter((each) => each !== leader))
  ),
};

Deno.test("idle workers cost little", asSteps(import.meta.url, SCENARIOS));
