// What happens to a service once it runs. Each disturbance resolves when it has ended.

import { MemoryLink } from "@felix/transport/memory";
import { sleep } from "../../support/poll.ts";
import type { SimulatedBroker } from "../cluster/broker.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import { nextLeader } from "../cluster/scenarios/scene.ts";
import { currentProcess, SimulatedProcess } from "../cluster/scheduler.ts";
import { ignoreFailedCall } from "../cluster/workload/liveness.ts";
import { KINDS, RESOURCE } from "./calls.ts";
import type { DisturbanceName, Plan } from "./plan.ts";

/** The key of the value that a crowd downloads from a cache. In a stream it is the first record. */
export const LARGE_KEY = "large";
const SLOW_DISK_MS = 300;
const READER_BITS_PER_SECOND = 1_000_000;
/** A download that makes progress outlasts this. A reader that gets no turn gives up. */
const READER_TIMEOUT_MS = 5000;

interface Scene {
  readonly cluster: SimulatedCluster;
  readonly plan: Plan;
  readonly leader: SimulatedBroker;
}

export const DISTURBANCES: Readonly<Record<DisturbanceName, (scene: Scene) => unknown>> = {
  reset({ cluster }) {
    cluster.scheduler.network.reset(currentProcess()!);
  },
  async gap({ cluster, plan }) {
    const heal = cluster.cut({ process: currentProcess()! }, ...cluster.brokers);
    await sleep(plan.lastsMs);
    heal();
  },
  async crash({ plan, leader }) {
    leader.kill();
    await sleep(plan.lastsMs);
    leader.start();
  },
  async restart({ plan, leader }) {
    await leader.stop();
    await sleep(plan.lastsMs);
    leader.start();
  },
  async slowDisk({ plan, leader }) {
    leader.volume.slowMs = SLOW_DISK_MS;
    await sleep(plan.lastsMs);
    leader.volume.slowMs = 0;
  },
  async crowd(scene) {
    await Promise.all(Array.from({ length: scene.plan.readers }, (_, n) => download(scene, n)));
  },
  async move({ cluster, leader }) {
    await cluster.beginMove(RESOURCE, cluster.brokers.find((broker) => broker !== leader)!);
    await nextLeader(cluster, RESOURCE, leader);
  },
  async drain({ cluster, leader }) {
    await cluster.plane.ask("POST", `/v1/nodes/${leader.id}/drain`);
    await nextLeader(cluster, RESOURCE, leader);
  },
};

/** Reads the large value from a new process behind a slow link. */
function download({ cluster, plan }: Scene, index: number): Promise<void> {
  const reader = new SimulatedProcess(cluster.scheduler, `reader${index}`, `198.51.100.${index}`);
  const link = new MemoryLink(READER_BITS_PER_SECOND);
  for (const { process } of cluster.brokers) process.links.set(reader.name, link);
  return new Promise((resolve) => {
    reader.after(0, async () => {
      const client = await cluster.connect();
      const timeoutMs = READER_TIMEOUT_MS;
      const read = KINDS[plan.kinds[0]!].family === "stream"
        ? client.stream(RESOURCE).read({ from: 0n, maxRecords: 1, timeoutMs })
        : client.cache(RESOURCE).get(LARGE_KEY, { timeoutMs });
      await read.catch(ignoreFailedCall);
      await client.close();
      resolve();
    });
  });
}
