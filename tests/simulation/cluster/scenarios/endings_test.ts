// Final runs and the output of jobs through failovers, full disks and worker faults.

import { assertEquals, assertRejects } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import { ENDED, type SimulatedCluster, WORKED } from "../cluster.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { EndedJobs } from "../workload/ended_jobs.ts";
import { JobWorkers } from "../workload/job_workers.ts";
import { create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const ALL_ENDINGS = [
  "completed",
  "dead",
  "expired",
  "cancelled while delayed",
  "cancelled while waiting",
  "cancelled while parked",
  "cancelled while active",
  "discarded",
  "restarted",
  "retried",
  "discard",
];

async function failOver(cluster: SimulatedCluster): Promise<void> {
  const leader = await cluster.leaderOf(ENDED);
  leader.kill();
  await nextLeader(cluster, ENDED, leader);
  leader.start();
  await cluster.settled();
}

/** Runs the workload while `script` does, and checks it. `wanted` must happen to some job. */
function during(
  script: (cluster: SimulatedCluster, workers: JobWorkers) => Promise<void>,
  wanted: readonly string[] = [],
): Scenario {
  return {
    profile: { claimMs: 5000, compactBytes: 4096 },
    async run(cluster) {
      for (const stream of [ENDED, WORKED]) await create(cluster, "stream", stream);
      const jobs = new EndedJobs(cluster, await cluster.connect());
      const workers = new JobWorkers(cluster, (problem) => jobs.problems.push(problem));
      workers.otherQueues.push(jobs.handlers);
      await jobs.start();
      let isRunning = true;
      const add = async () => {
        while (isRunning) await Promise.all([jobs.step(), sleep(200)]);
      };
      const hold = async () => {
        while (isRunning) await jobs.holdFinalRuns();
      };
      const loops = [add(), hold()];
      await script(cluster, workers);
      isRunning = false;
      await Promise.all(loops);
      await jobs.finish();
      workers.close();
      assertEquals(jobs.problems.slice(0, 3), [], jobs.problems[0]);
      assertEquals(wanted.filter((what) => !jobs.seen.has(what)), []);
    },
  };
}

/** Repeats `fault` with short pauses, while workers crash, stop and stall. */
function repeating(fault: (cluster: SimulatedCluster) => Promise<void>): Scenario {
  return during(async (cluster, workers) => {
    let isRunning = true;
    const disturb = async () => {
      while (isRunning) await Promise.all([workers.disturb(), sleep(2000)]);
    };
    const disturbing = disturb();
    for (let round = 0; round < 4; round++) {
      await sleep(cluster.scheduler.random.between(1500, 3000));
      await fault(cluster);
    }
    isRunning = false;
    await disturbing;
  });
}

export const SCENARIOS: Scenarios = {
  "endings and output of every kind, without faults": during(() => sleep(12_000), ALL_ENDINGS),
  "endings and output survive failovers and worker faults": repeating(failOver),
  "endings and output survive blackouts, moves and worker faults": repeating(async (cluster) => {
    const { brokers, scheduler: { random } } = cluster;
    if (random.chance(0.3)) return await moveTo(cluster, ENDED, random.pick(brokers));
    for (const broker of brokers) {
      broker.kill();
      broker.volume.losePower({ names: "kept", data: "lost" });
    }
    cluster.heal();
    await cluster.settled();
  }),
  "endings and output survive full disks and worker faults": repeating(async (cluster) => {
    const { brokers, scheduler: { random } } = cluster;
    const full = random.pick([brokers, [await cluster.leaderOf(ENDED)]]);
    for (const { volume } of full) volume.disk.capacityBytes = 0;
    await sleep(random.pick([300, 3000]));
    cluster.heal();
  }),
  "a new leader delivers waiting final runs, although no further job ends": {
    async run(cluster) {
      await create(cluster, "stream", ENDED);
      await using client = await cluster.connect();
      const queue = client.queue(ENDED);
      await queue.claim({ ended: true, waitMs: 0 });
      const job = await queue.add(1);
      await job.cancel();
      await failOver(cluster);
      const states: string[] = [];
      await using _worker = queue.work(() => {}, { onEnd: (_, { state }) => states.push(state) });
      await poll(() => states.length > 0, { what: "the final run" });
      assertEquals(states, ["cancelled"]);
    },
  },
  "a worker with onEnd does not revive its deleted group": {
    async run(cluster) {
      await create(cluster, "stream", ENDED);
      await using client = await cluster.connect();
      const stream = client.stream(ENDED);
      for (let round = 0; round < 8; round++) {
        const worker = client.queue(ENDED).work(() => {}, { onEnd() {} });
        const ended = assertRejects(() => worker.done, Error, "was deleted");
        await sleep(1000);
        await stream.group("workers").delete();
        await ended;
        await sleep(1000);
        assertEquals(await stream.groups(), []);
      }
    },
  },
};

Deno.test("final runs and output", asSteps(import.meta.url, SCENARIOS));
