// Jobs with `overlap: "wait"` in a cluster (spec/jobs.md §3).

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import { DEBOUNCED, WORKED } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { DebouncedJobs } from "../workload/debounced_jobs.ts";
import { JobWorkers } from "../workload/job_workers.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

export const SCENARIOS: Scenarios = {
  "a new leader lets a job wait for the previous one": {
    async run(cluster) {
      const [leader] = await create(cluster, "stream", "orders");
      const queue = (await cluster.connect()).queue("orders");
      const first = await queue.add(1, { id: "doc" });
      const next = await queue.add(2, { id: "doc", overlap: "wait" });
      leader.kill();
      await nextLeader(cluster, "orders", leader);
      await poll(() => next.info());
      await sleep(5000);
      assertEquals((await next.info())?.state, "delayed");
      await first.cancel();
      await poll(async () => (await next.info())?.state === "waiting");
    },
  },

  "debounced jobs take turns while leaders and workers die": {
    async run(cluster) {
      await create(cluster, "stream", WORKED);
      await create(cluster, "stream", DEBOUNCED);
      const jobs = new DebouncedJobs(cluster, await cluster.connect());
      const workers = new JobWorkers(cluster, (problem) => jobs.problems.push(problem));
      workers.otherQueues.push(jobs);
      const change = async (): Promise<void> => {
        for (let count = 0; count < 50; count++) {
          await jobs.step();
          await sleep(200);
        }
      };
      const disturb = async (): Promise<void> => {
        await sleep(3000);
        await workers.disturb();
        const leader = await cluster.leaderOf(DEBOUNCED);
        leader.kill();
        await nextLeader(cluster, DEBOUNCED, leader);
        leader.start();
        await cluster.settled();
      };
      for (let round = 0; round < 3; round++) await Promise.all([change(), disturb()]);
      await jobs.finish();
      workers.close();
      assertEquals(jobs.problems, []);
    },
  },
};

Deno.test("debounce", asSteps(import.meta.url, SCENARIOS));
