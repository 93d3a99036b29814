// A distant replica of a busy shard always lacks the records of the last round trip. It must still
// be verified, join the replica set and take over (spec/replication.md §10.5, §12.1, §13).

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Path } from "../distance.ts";
import type { Scenarios } from "../scenario.ts";
import { DATA_DIRECTORY } from "../volume.ts";
import { create, moveTo } from "./scene.ts";
import { asSteps } from "./steps.ts";

const STREAM = "busy";
const FAR: Path = { bytesPerSecond: 4_000_000, roundTripMs: 300 };
const WAIT = { deadlineMs: 60_000, everyMs: 200 };
/** Writes are 500 records a second, so a round trip is three times this lag. */
const SETTINGS = { controlPlane: { FELIX_SHARD_MOVE_FENCE_MAX_LAG_RECORDS: "50" } };

/** Runs `work` beside steady publishes, none of which may fail. */
async function whileBusy(cluster: SimulatedCluster, work: () => Promise<unknown>): Promise<void> {
  await using client = await cluster.connect();
  const records = Array.from({ length: 25 }, () => "x");
  const publishes: Promise<unknown>[] = [];
  const failures: unknown[] = [];
  const timer = setInterval(() => {
    const publish = client.stream(STREAM).publishBatch(records);
    publishes.push(publish.catch((error) => failures.push(error)));
  }, 50);
  try {
    await sleep(2000);
    await work();
  } finally {
    clearInterval(timer);
    await Promise.all(publishes);
  }
  assertEquals(failures, []);
}

/** Creates the stream on three of four brokers, and moves the fourth away. */
async function withDistantSpare(cluster: SimulatedCluster) {
  const members = await create(cluster, "stream", STREAM);
  const spare = cluster.brokers.find((broker) => !members.includes(broker))!;
  cluster.moveAway(spare, FAR);
  return { spare, follower: members[1] };
}

export const SCENARIOS: Scenarios = {
  "busy shard: a distant follower that was restored is verified": {
    async run(cluster) {
      const [, far] = await create(cluster, "stream", STREAM);
      await far.stop();
      far.volume.disk.open(`${DATA_DIRECTORY}/restored`, "create").close();
      cluster.moveAway(far, FAR);
      await whileBusy(cluster, async () => {
        const unverified = () => far.metric("felix_broker_replicas_unhealthy", "unverified");
        far.start();
        await poll(async () => (await cluster.members()).includes(far.id), { everyMs: 5 });
        await poll(async () => await unverified() > 0, { everyMs: 5, what: "a finding" });
        await poll(async () => await unverified() === 0, { ...WAIT, what: "its verification" });
      });
    },
  },
  "busy shard: it moves to a distant broker": {
    profile: { brokers: 4 },
    settings: SETTINGS,
    async run(cluster) {
      const { spare } = await withDistantSpare(cluster);
      await whileBusy(cluster, () => moveTo(cluster, STREAM, spare));
    },
  },
  "busy shard: a distant broker replaces a follower": {
    profile: { brokers: 4 },
    settings: SETTINGS,
    async run(cluster) {
      const { spare, follower } = await withDistantSpare(cluster);
      await whileBusy(cluster, async () => {
        await cluster.plane.ask("POST", `/v1/nodes/${follower.id}/drain`);
        await poll(async () => {
          const { replicas, joining } = await cluster.assignment(STREAM);
          return replicas.includes(spare.id) && joining === undefined;
        }, { ...WAIT, what: "the seat of the distant broker" });
      });
    },
  },
};

Deno.test("a distant replica keeps up with a busy shard", asSteps(import.meta.url, SCENARIOS));
