// A job that falls due while its shard is handed over starts on time. Many groups share one shard,
// and their second runs fall due one after the other, from before a handover until after it.

import { assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { sleep } from "../../../support/poll.ts";
import { drain, move, restart } from "../../maintenance/operations.ts";
import type { SimulatedBroker } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create } from "./scene.ts";
import { asSteps } from "./steps.ts";

const STREAM = "jobs";
const HANDOVERS = 8;
const ROUND_MS = 8000;
const GROUPS_PER_HANDOVER = 15;
/** Claims in closer succession could put off the handover until after the last one. */
const STEP_MS = 16;
/** A new leader restores a window of more than a minute exactly. */
const PAUSE_MS = 61_000;
/** A limit counts from the claim, which the handler's start follows by up to this time. */
const DELIVERY_MS = 100;
const LATE_MS = 5000;

/** What keeps a group's second run `perMs` after its first. */
const PAUSES = ["rate", "keyRate", "the worker's rate", "retryAfter"] as const;

/** Configures the group at `index` of the sweep. */
async function groupAt(client: FelixClient, index: number) {
  const pause = PAUSES[index % PAUSES.length]!;
  const round = Math.floor(index / GROUPS_PER_HANDOVER);
  const offsetMs = (index % GROUPS_PER_HANDOVER + round / HANDOVERS) * STEP_MS;
  const perMs = PAUSE_MS + round * ROUND_MS + offsetMs;
  const rate = { max: 1, perMs };
  const queue = client.queue(STREAM, { group: `g${index}` });
  const isSetting = pause === "rate" || pause === "keyRate";
  await queue.configure(isSetting ? { [pause]: rate } : { keyConcurrency: 1 });
  const startsMs: number[] = [];
  queue.work((job) => {
    const run = startsMs.push(performance.now());
    return pause === "retryAfter" && run === 1 && job.retryAfter(perMs);
  }, pause === "the worker's rate" ? { rate } : {});
  return { pause, perMs, startsMs };
}

function through(
  operate: (cluster: SimulatedCluster, leader: SimulatedBroker) => Promise<void>,
): Scenario {
  return {
    async run(cluster) {
      await create(cluster, "stream", STREAM);
      const client = await cluster.connect();
      const groups = await Promise.all(
        Array.from(
          { length: HANDOVERS * GROUPS_PER_HANDOVER },
          (_, index) => groupAt(client, index),
        ),
      );
      await sleep(1000);
      await client.queue(STREAM).addMany([{ data: 1, key: "k" }, { data: 2, key: "k" }]);
      const addedMs = performance.now();
      for (let round = 0; round < HANDOVERS; round++) {
        await sleep(addedMs + PAUSE_MS + round * ROUND_MS - performance.now());
        await operate(cluster, await cluster.leaderOf(STREAM));
      }
      await sleep(2 * LATE_MS);
      const wrong = groups.flatMap(({ pause, perMs, startsMs: [firstMs, secondMs] }) => {
        if (firstMs === undefined || secondMs === undefined) return `${pause} ${perMs}: no start`;
        const lateMs = Math.round(secondMs - firstMs - perMs);
        return lateMs >= -DELIVERY_MS && lateMs <= LATE_MS ? [] : `${pause} ${perMs}: ${lateMs}`;
      });
      assertEquals(wrong, []);
    },
  };
}

export const SCENARIOS: Scenarios = {
  "a job that falls due in a restart starts on time": through(restart),
  "a job that falls due in the only broker's restart starts on time": {
    ...through(restart),
    profile: { brokers: 1, replicas: 1 },
  },
  "a job that falls due in a move starts on time": through((cluster) => move(cluster, [STREAM])),
  "a job that falls due in a drain starts on time": through(drain),
};

Deno.test("a handover delays no job for long", asSteps(import.meta.url, SCENARIOS));
