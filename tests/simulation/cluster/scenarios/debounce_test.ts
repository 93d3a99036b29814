// Jobs with `overlap: "wait"` in a cluster (spec/jobs.md §3).

import { FelixError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import { DEBOUNCED, WORKED } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { DebouncedJobs } from "../workload/debounced_jobs.ts";
import { JobWorkers } from "../workload/job_workers.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

export const SCENARIOS: Scenarios = {
  "a job that waits for another needs its feature": {
    async run(cluster) {
      // A new cluster enables only the features that all its brokers support.
      const { plane } = cluster;
      const { supported } = await plane.ask<{ supported: string[] }>("GET", "/v1/fleet/features");
      const features = supported.filter((name) => name !== "deno_0_11");
      const older = { node_id: "old", advertise_addr: "192.0.2.99:5001", region: "local" };
      await plane.ask("POST", "/v1/nodes", { ...older, features });
      await cluster.createStream("first", { replication_factor: 1 });
      await poll(() => cluster.assignment("first"));
      await cluster.deleteStream("first");
      await plane.ask("POST", "/v1/nodes/old/deregister", {});
      await create(cluster, "stream", "orders");

      const queue = (await cluster.connect()).queue("orders");
      const add = () => queue.add(1, { id: "doc", overlap: "wait" });
      const cure = "felix feature finalize deno_0_11";
      await Promise.all([assertRejects(add, FelixError, cure), queue.add(2)]);
      assertEquals(await queue.job("doc").info(), null);
      await poll(() => plane.ask("POST", "/v1/fleet/features/deno_0_11/finalize", {}));
      await poll(add);
    },
  },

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
