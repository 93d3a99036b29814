// The rows of queues. `jobs` has a worker, and a row that claims has a new group on `pool`.

import type { ClaimedJob, FelixClient, QueueHandle } from "@felix/client";
import { handleAll } from "./groups.ts";
import { addLater, after, call, claimOne, count, killOne, LATER, LONE } from "./row.ts";
import { type Row, rowsOn, YEARLY } from "./row.ts";

const STATES = ["waiting", "delayed", "active", "dead", "completed"] as const;

const queue = (client: FelixClient, name: string): QueueHandle => client.queue(name);
const schedule = (jobs: QueueHandle, name: string) => jobs.schedule(name, YEARLY, "echo");
const isDuplicate = async (jobs: QueueHandle, id: string) =>
  (await jobs.add("echo", { id })).duplicate;

/** Turns the final runs on, and makes a job a dead letter. */
async function endOne(pool: QueueHandle): Promise<ClaimedJob> {
  await pool.claim({ ended: true, waitMs: 0 });
  return await killOne(pool);
}

const WORKED = rowsOn("jobs", queue, {
  "QueueHandle.add": call(isDuplicate),
  "QueueHandle.add, with a known id": after(addLater, isDuplicate),
  "QueueHandle.addMany": call(async (jobs) =>
    (await jobs.addMany([{ data: "echo" }, { data: "echo" }])).map((job) => job.duplicate)
  ),
  "JobHandle.result, of a new job": call(async (jobs) => (await jobs.add("echo")).result()),
  "QueueHandle.request": call((jobs) => jobs.request("echo")),
  "Job.step, Job.sleep and Job.children": call(async (jobs) => (await jobs.add("flow")).result()),
  "JobHandle.output, JobOutput.write and JobOutput.pipe": call(async (jobs) =>
    Array.fromAsync((await jobs.add("talk")).output())
  ),
  "JobHandle.cancel": after(addLater, (jobs, id) => jobs.job(id).cancel()),
  "QueueHandle.cancelAll": after(
    (jobs, key) => jobs.add("echo", { key, ...LATER }),
    (jobs, key) => jobs.cancelAll({ key }),
  ),
  "JobHandle.promote": after(addLater, (jobs, id) => jobs.job(id).promote()),
  "JobHandle.send": after(addLater, (jobs, id) => jobs.job(id).send("go", 1)),
  "QueueHandle.schedule": call(schedule),
  "QueueHandle.unschedule": after(schedule, (jobs, name) => jobs.unschedule(name)),
  "QueueHandle.runSchedule": call(async (jobs) => (await jobs.runSchedule("yearly")).result()),
  "QueueHandle.events": call(async (jobs, id) => {
    using events = await jobs.events();
    await jobs.add("echo", { id });
    for await (const event of events) {
      if (event.type === "gap" || event.id === id) return "its event, or a gap";
    }
  }),
});

const KNOWN = rowsOn("known", queue, {
  "QueueHandle.counts": call((known) => known.counts()),
  "QueueHandle.settings": call((known) => known.settings()),
  "QueueHandle.schedules": call(async (known) => (await known.schedules()).map(({ name }) => name)),
  "QueueHandle.jobs": call((known) => Promise.all(STATES.map((state) => count(known.jobs(state))))),
  "JobHandle.info": call((known) =>
    Promise.all(["done", "dead", "active", "later"].map(async (id) => {
      const info = await known.job(id).info();
      return [info?.state, info?.attempts, info?.result, info?.error];
    }))
  ),
  "JobHandle.result": call((known) => known.job("done").result()),
  "JobHandle.output": call((known) => Array.fromAsync(known.job("done").output())),
  "JobHandle.follow": call((known) =>
    Array.fromAsync(known.job("done").follow(), ({ state }) => state)
  ),
});

const LISTS = rowsOn(LONE, (client, name) => client.namespace(name), {
  "FelixClient.queues and NamespaceView.queues": call((view) => view.queues()),
});

const CLAIMED = rowsOn("pool", (client, name, group) => client.queue(name, { group }), {
  "QueueHandle.claim": call(async (pool) => (await pool.claim()).map(({ attempts }) => attempts)),
  "QueueHandle.claimed and JobClaim.complete": after(claimOne, async (pool, _id, job) => {
    await pool.claimed(job.receipt).complete(7);
    return await pool.job(job.id).result();
  }),
  "JobClaim.fail": after(claimOne, async (pool, _id, job) => {
    await job.fail("bad", LATER);
    return await pool.counts();
  }),
  "JobClaim.extend": after(claimOne, (_pool, _id, job) => job.extend(60_000)),
  "JobClaim.report": after(claimOne, (_pool, _id, job) => job.report({ progress: 1 })),
  "JobClaim.writeOutput": after(claimOne, async (pool, _id, job) => {
    await job.writeOutput(["a", "b"], { from: 0 });
    await job.writeOutput(["c"], { from: 1 });
    return await Array.fromAsync(pool.job(job.id).output({ follow: false }));
  }),
  "QueueHandle.claim, of the first final run": call((pool) =>
    pool.claim({ ended: true, waitMs: 0 })
  ),
  "QueueHandle.claim, of a final run": after(endOne, async (pool, _id, { id }) => {
    const [run] = await pool.claim({ ended: true });
    await run?.complete();
    return [run?.attempts, run?.ending?.state, await pool.job(id).retry()];
  }),
  "JobHandle.retry": after(killOne, (pool, _id, { id }) => pool.job(id).retry()),
  "QueueHandle.retryDead": after(killOne, (pool) => pool.retryDead()),
  "QueueHandle.drain": after((pool) => pool.configure({ attempts: 3 }), (pool) => pool.drain()),
  "QueueHandle.configure": call(async (pool) => (await pool.configure({ attempts: 3 })).attempts),
  "QueueHandle.pause": call(async (pool) => {
    await pool.pause();
    return (await pool.settings()).paused;
  }),
  "QueueHandle.resume": after((pool) => pool.pause(), async (pool) => {
    await pool.resume();
    return (await pool.settings()).paused;
  }),
  "QueueHandle.work": call((pool) => handleAll((handle) => pool.work(() => handle(1)))),
  "QueueHandle.work, with onEnd": call((pool) =>
    handleAll((handle) => pool.work(() => {}, { onEnd: () => handle(1) }))
  ),
  "QueueHandle.workBatch": call((pool) =>
    handleAll((handle) => pool.workBatch((jobs) => handle(jobs.length)))
  ),
});

export const JOB_ROWS: readonly Row[] = [...WORKED, ...KNOWN, ...LISTS, ...CLAIMED];
