// Jobs through changes of leader, daylight-saving changes and a clock that is set back.

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import { FLOWS, LIMITED, type SimulatedCluster, TIMED, WORKED } from "../cluster.ts";
import { FlowJobs } from "../workload/flow_jobs.ts";
import { type JobKind, JobWorkers } from "../workload/job_workers.ts";
import { LimitedJobs } from "../workload/limited_jobs.ts";
import { KEY_CHOICES, PostponedJobs } from "../workload/postponed_jobs.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { currentProcess } from "../scheduler.ts";
import { TimedJobs } from "../workload/timed_jobs.ts";
import { WorkedJobs } from "../workload/worked_jobs.ts";
import { create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const STEP_MS = 600_000;

async function failOver(cluster: SimulatedCluster, stream: string): Promise<void> {
  const leader = await cluster.leaderOf(stream);
  leader.kill();
  await nextLeader(cluster, stream, leader);
  leader.start();
  await cluster.settled();
}

/** Repeats each of `steps` while the stream's leader is killed three times. */
async function throughFailovers(
  cluster: SimulatedCluster,
  stream: string,
  steps: readonly (() => Promise<unknown>)[],
): Promise<void> {
  let isRunning = true;
  const loops = steps.map(async (step) => {
    while (isRunning) await Promise.all([step(), sleep(150)]);
  });
  for (let round = 0; round < 3; round++) await sleep(1700).then(() => failOver(cluster, stream));
  isRunning = false;
  await Promise.all(loops);
}

/**
 * A daylight-saving scenario: 00:00 to 03:00 UTC of `day`, with a failover and a clock set back at
 * 01:10.
 */
function acrossChange(day: string, expected: Record<string, string[]>): Scenario {
  return {
    startMs: Date.parse(`${day}T00:00Z`) - 60_000,
    async run(cluster) {
      await create(cluster, "stream", "ticks");
      await using client = await cluster.connect();
      const queue = client.queue("ticks");
      const ticks: Record<string, string[]> = { "30 2 * * *": [], "30 * * * *": [] };
      for (const cron in ticks) await queue.schedule(cron, { cron, timeZone: "Europe/Berlin" }, 0);
      await queue.configure({ claims: "durable" });
      const worker = queue.work(({ schedule }) => {
        ticks[schedule!.name]!.push(schedule!.at.toISOString().slice(11, 16));
      });
      const setClocks = (steps: number) => {
        for (const { process } of cluster.brokers) process.wallOffsetMs = steps * STEP_MS + 60_000;
        return sleep(1500);
      };
      for (let step = 0; step <= 7; step++) await setClocks(step);
      await failOver(cluster, "ticks");
      for (let step = 0; step <= 18; step++) await setClocks(step);
      await worker.stop();
      assertEquals(ticks, expected);
    },
  };
}

/** Runs `script` with workers on a single-shard queue, then checks the jobs' lifecycles. */
function withWorkers(
  script: (cluster: SimulatedCluster, jobs: WorkedJobs) => Promise<void>,
): Scenario {
  return {
    async run(cluster) {
      await create(cluster, "stream", WORKED);
      const jobs = new WorkedJobs(cluster, await cluster.connect());
      await jobs.start();
      await script(cluster, jobs);
      await jobs.finish();
      jobs.workers.close();
      assertEquals(jobs.problems, []);
    },
  };
}

const HOURLY = ["00:30", "01:30", "02:30"];

export const SCENARIOS: Scenarios = {
  "job timers and ids survive failovers": {
    async run(cluster) {
      await create(cluster, "stream", TIMED);
      const jobs = new TimedJobs(cluster, await cluster.connect({ times: true }));
      await jobs.start(await cluster.connect());
      await throughFailovers(cluster, TIMED, [() => jobs.step(), () => jobs.step()]);
      await jobs.finish();
      assertEquals(jobs.problems, []);
    },
  },
  "limits and key order hold across failovers": {
    async run(cluster) {
      await create(cluster, "stream", LIMITED);
      const client = await cluster.connect();
      const jobs = new LimitedJobs(cluster, client);
      await jobs.start();
      const work = () => jobs.work(client);
      await throughFailovers(cluster, LIMITED, [() => jobs.add(), work, work]);
      await jobs.finish();
      assertEquals(jobs.problems, []);
    },
  },
  "a running job stays with its worker through a failover, a restart and a move": withWorkers(
    async (cluster, jobs) => {
      const added = [];
      const changes = [
        () => failOver(cluster, WORKED),
        async (leader: SimulatedBroker) => void await leader.stop().then(() => leader.start()),
        (leader: SimulatedBroker) =>
          moveTo(cluster, WORKED, cluster.brokers.find((other) => other !== leader)!),
      ];
      for (const change of changes) {
        // Space the two jobs so that, when the leader changes, the worker has told the broker that
        // the first has started, but not yet that the second has.
        added.push(await jobs.add("stuck", 0));
        await sleep(1500);
        added.push(await jobs.add("stuck", 0));
        await sleep(100);
        await change(await cluster.leaderOf(WORKED));
        await cluster.settled();
      }
      await sleep(cluster.profile.claimMs);
      const runs = added.map((job) => jobs.workers.runs.get(job!.data.name)!);
      assertEquals(
        runs.map((each) => each.map((run) => run.abortedMs)),
        runs.map(() => [Infinity]),
      );
    },
  ),
  "stopping a worker does not use up a running job's last attempt": withWorkers(async (_, jobs) => {
    const job = await jobs.add("stuck", 0, { attempts: 1 });
    const runs = await poll(() => jobs.workers.runs.get(job!.data.name));
    await jobs.workers.stop(runs[0]!.host);
    await poll(() => runs.length === 2, { deadlineMs: 2000, what: "a second run" });
  }),
  "a job that kills its workers fails no other job": withWorkers(async (_, jobs) => {
    const add = (kind: JobKind) => jobs.add(kind, 0, { attempts: 1 });
    const addPlain = () => Array.from({ length: 20 }, () => add("plain"));
    await Promise.all(addPlain());
    const added = await Promise.all([...addPlain(), add("poison"), ...addPlain()]);
    const ends = await Promise.allSettled(added.map((job) => job!.handle.result()));
    assertEquals(ends.flatMap(({ status }, at) => status === "rejected" ? at : []), [20]);
  }),
  "dead and stuck jobs outlive retention through failovers": withWorkers(async (cluster, jobs) => {
    const [dead, stuck] = [await jobs.add("failing", 0), await jobs.add("stuck", 0)];
    for (let round = 0; round < 3; round++) {
      const added = await Promise.all(Array.from({ length: 10 }, () => jobs.add("plain", 0)));
      const isRemoved = async () => (await jobs.inspect(added[0]))!.data === undefined;
      await poll(isRemoved, { everyMs: 500, what: "retention" });
      await failOver(cluster, WORKED);
      assertEquals((await jobs.inspect(dead))?.state, "dead");
      assertEquals((await jobs.inspect(stuck))?.state, "active");
    }
  }),
  "a job handle from a deleted queue matches no job in the recreated queue": {
    async run(cluster) {
      await create(cluster, "stream", "mail");
      await using client = await cluster.connect();
      const old = await client.queue("mail").add("old");
      await cluster.deleteStream("mail");
      await sleep(5000);
      await create(cluster, "stream", "mail");
      await client.queue("mail").addMany([{ data: "new" }, { data: "new" }]);
      const byId = client.queue("mail").job(old.id);
      assertEquals([await byId.info(), await byId.cancel()], [null, false]);
      // An id of an earlier release has no origin.
      assertEquals((await client.queue("mail").job(old.id.split("~")[0]!).info())?.data, "new");
      assertEquals([await old.info(), await old.cancel()], [null, false]);
      assertEquals(await old.result().catch(({ code }) => code), "job_unknown");
    },
  },
  "the list of queues lacks none while their leaders fail and restart": {
    async run(cluster) {
      const names = ["a", "b", "c"];
      await using client = await cluster.connect();
      for (const name of names) await create(cluster, "stream", name);
      for (const name of names) await client.queue(name).add(1);
      const lists = new Set<string>();
      let isRunning = true;
      const listing = (async () => {
        for (; isRunning; await sleep(50)) {
          await client.queues().then(
            (all) => lists.add(all.map(({ name }) => name).join()),
            String,
          );
        }
      })();
      await failOver(cluster, "a");
      for (const broker of cluster.brokers) broker.kill();
      for (const broker of cluster.brokers) await sleep(2000).then(() => broker.start());
      await cluster.settled();
      isRunning = false;
      await listing;
      assertEquals([...lists], ["a,b,c"]);
    },
  },
  "the list of queues lacks none that moves to a broker which has already answered": {
    async run(cluster) {
      await create(cluster, "stream", "a");
      await using client = await cluster.connect();
      await client.queue("a").add(1);
      // A whole move then fits between the answers of two brokers.
      for (const { process } of cluster.brokers) process.delaysMs.set(currentProcess()!.name, 500);
      const list = async () => (await client.queues()).map(({ name }) => name).join();
      const lists: Promise<string>[] = [];
      const arrivals = setInterval(() => lists.push(list()), 100);
      for (const broker of [...cluster.brokers, ...cluster.brokers.toReversed()]) {
        await moveTo(cluster, "a", broker);
        await sleep(2000);
      }
      clearInterval(arrivals);
      assertEquals([...new Set(await Promise.all(lists))], ["a"]);
    },
  },
  "a dead worker's job is delivered again although its leaders keep failing": {
    async run(cluster) {
      await create(cluster, "stream", "lost");
      await using client = await cluster.connect();
      const queue = client.queue("lost");
      await queue.add(1);
      await queue.claim({ visibilityMs: 30_000 });
      let attempts = 0;
      await using _worker = queue.work((job) => attempts = job.attempts);
      for (let round = 0; round < 12 && attempts === 0; round++) {
        await failOver(cluster, "lost");
        await sleep(6000);
      }
      assertEquals(attempts, 2);
    },
  },
  "steps and children survive failovers and worker faults": {
    async run(cluster) {
      for (const stream of [FLOWS, WORKED]) await create(cluster, "stream", stream);
      const flows = new FlowJobs(cluster, await cluster.connect());
      const workers = new JobWorkers(cluster, (problem) => flows.problems.push(problem));
      workers.otherQueues.push(flows);
      await flows.start();
      const disturb = () => workers.disturb().then(() => sleep(1000));
      await throughFailovers(cluster, FLOWS, [() => flows.step(), disturb]);
      await flows.finish();
      workers.close();
      assertEquals(flows.problems, []);
    },
  },
  "looping workflows starve no job, with and without keys": {
    async run(cluster) {
      await using client = await cluster.connect();
      await Promise.all(KEY_CHOICES.map(async (keys, at) => {
        await create(cluster, "stream", `loops-${at}`);
        const jobs = new PostponedJobs(cluster, client, `loops-${at}`, true, keys);
        await jobs.start();
        await sleep(4000);
        await jobs.finish();
      }));
    },
  },
  "schedules fire correctly when daylight saving time begins": acrossChange("2025-03-30", {
    "30 2 * * *": ["01:00"],
    "30 * * * *": HOURLY,
  }),
  "schedules fire correctly when daylight saving time ends": acrossChange("2025-10-26", {
    "30 2 * * *": ["00:30"],
    "30 * * * *": HOURLY,
  }),
};

Deno.test("jobs", asSteps(import.meta.url, SCENARIOS));
