// Watches a cluster under a light, steady load for minutes. Whatever the planner tries at first,
// leaders and replicas must stop moving, also when leading shards makes a disk slow.

import { sleep } from "../../support/poll.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import { create } from "../cluster/scenarios/scene.ts";
import { ignoreFailedCall } from "../cluster/workload/liveness.ts";
import type { DiskLoad } from "./plan.ts";

const STREAM = "background";
const SHARDS = 6;
/** The planner has this long for its remedies, and to undo those that have not helped. */
const SETTLING_SECONDS = 180;
const RESTING_SECONDS = 120;

/** The extra latency of a disk, from the shards of `STREAM` that its machine leads. */
const SLOW_MS: Readonly<Record<DiskLoad, (ledShards: readonly number[]) => number>> = {
  none: () => 0,
  eachShard: (ledShards) => 200 * ledShards.length,
  busyShard: (ledShards) => ledShards.includes(0) ? 800 : 0,
};

/** Describes the moves of the last minutes; `null` if there were none. */
export async function unrest(cluster: SimulatedCluster, load: DiskLoad): Promise<string | null> {
  await create(cluster, "stream", STREAM, { shards: SHARDS });
  const stream = (await cluster.connect()).stream(STREAM);
  const places = new Map<string, string>();
  let moves = 0;
  for (let second = 0; second < SETTLING_SECONDS + RESTING_SECONDS; second++) {
    const assignments = await cluster.assignments();
    for (const { id, volume } of cluster.brokers) {
      const led = assignments.filter((each) => each.stream === STREAM && each.leader === id);
      volume.slowMs = SLOW_MS[load](led.map(({ shard }) => shard));
    }
    for (const { stream, shard, leader, replicas } of assignments) {
      const place = `${leader} ${replicas.toSorted()}`;
      if (second >= SETTLING_SECONDS && places.get(`${stream}/${shard}`) !== place) moves++;
      places.set(`${stream}/${shard}`, place);
    }
    for (let shard = 0; shard < SHARDS; shard++) {
      void stream.publish("x", { shard }).catch(ignoreFailedCall);
    }
    await sleep(1000);
  }
  return moves === 0 ? null : `${moves} moves in the last ${RESTING_SECONDS} seconds`;
}
