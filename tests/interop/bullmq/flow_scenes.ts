// Generated flows over two queues. Rule: after each call, every job of the flows is observed, so a
// parent that starts too early or too late shows at once.

import type { Random } from "../../simulation/random.ts";
import { poll, sleep } from "../../support/poll.ts";
import { bullmq, type Untyped } from "./library.ts";
import type { Stage } from "./scenes.ts";

const HOUR_MS = 3_600_000;
/** A worker rests ten times as long as its last check of the parents took, also under load. */
const PARENT_STARTS = { deadlineMs: 180_000 };
const STATES = ["waiting-children", "waiting", "prioritized", "delayed", "completed", "failed"];
const ON_FAILURE = ["failParent", "continueParent", "ignoreDependency", "removeDependency"].map((
  name,
) => `${name}OnFailure`);

/** A tree whose ids start with `id`. Each job's name is its id. */
function treeOf(random: Random, queues: string[], id: string, opts: () => object): Untyped {
  const length = [2 + random.below(2), random.below(3), 0][id.length - 1]!;
  const children = Array.from({ length }, (_, at) => treeOf(random, queues, id + at, opts));
  const own = { jobId: id, ...opts() };
  return { name: id, queueName: random.pick(queues), data: { id }, opts: own, children };
}

function jobsIn({ job, children = [] }: Untyped): Untyped[] {
  return [job, ...children.flatMap(jobsIn)];
}

async function observed(added: Untyped, queue: Untyped): Promise<unknown> {
  const job = await queue.getJob(added.id);
  if (!job) return `${added.id} is gone`;
  const { processed, unprocessed, failed, ignored } = await job.getDependencies();
  return JSON.stringify([
    ...[job.id, await job.getState(), job.data, job.parent?.id, job.parentKey, job.attemptsMade],
    ...[Object.entries(processed).sort(), unprocessed.sort(), failed.sort()],
    Object.entries(ignored).sort(),
    await job.getDependenciesCount(),
    (await queue.getDependencies(job.id, "pending", 0, -1)).items.map(({ id }: Untyped) => id)
      .sort(),
  ]);
}

/** With `grows`, children are added later too, and have any option for their failure. */
async function steppedFlows(stage: Stage, random: Random, grows = false): Promise<unknown> {
  await using other = stage.other();
  const [stages, names, producer] = [[stage, other], [stage.name, other.name], stage.producer()];
  const workers = stages.map((each) => each.worker(null));
  const opts = () => ({
    [grows ? random.pick(ON_FAILURE) : "failParentOnFailure"]: random.chance(grows ? 0.8 : 0.4),
    removeOnComplete: random.chance(0.3),
    removeOnFail: random.chance(0.2),
    ...random.pick([{}, {}, {}, { delay: HOUR_MS }, { priority: 5 }, { attempts: 2 }]),
  });
  const trees = ["a", "b", "c"].map((id) => treeOf(random, names, id, opts));
  const added = [await producer.add(trees[0]), ...await producer.addBulk(trees.slice(1))];
  await producer.add(trees[1]);
  const [jobs, seen] = [added.flatMap(jobsIn), [] as unknown[]];
  const queueOf = (job: Untyped) => stages[names.indexOf(job.queueName)]!.queue;
  const grow = async ({ id, queueQualifiedName: queue }: Untyped) => {
    const jobId = `late${jobs.length}`;
    const queueName = random.pick(names);
    const own = { ...opts(), jobId, parent: { id, queue } };
    if (random.chance(0.3)) {
      const children = [{ name: "leaf", queueName, opts: { ...opts(), jobId: `${jobId}-leaf` } }];
      jobs.push(...jobsIn(await producer.add({ name: jobId, queueName, opts: own, children })));
      return;
    }
    jobs.push(await queueOf({ queueName }).add(jobId, {}, own));
    // A parent that runs again adds its children again.
    if (random.chance(0.3)) await queueOf({ queueName }).add(jobId, {}, own);
  };
  const work = async () => {
    const [worker, taken] = [random.pick(workers), [] as Untyped[]];
    for (let job; (job = await worker.getNextJob("token", { block: false }));) taken.push(job);
    // Difference: the order among retried jobs and parents.
    for (const job of taken.sort((one, other) => one.id.localeCompare(other.id))) {
      seen.push([job.id, !!job.deferredFailure, await job.getChildrenValues()]);
      try {
        if (job.deferredFailure) throw new bullmq.UnrecoverableError("a child failed");
        if (grows && jobs.length < 40 && random.chance(0.4)) {
          await grow(job);
          // Difference: this write shows the worker the child of another process.
          await job.log("grown");
        }
        // Difference: if a removal ended the wait, Redis would drop the priority.
        const waits = grows && random.chance(0.8) && !job.priority;
        if (waits && await job.moveToWaitingChildren("token")) continue;
        if (random.chance(0.3)) throw new Error("503");
        await job.moveToCompleted(random.pick([job.id, { n: 1 }, null]), "token", false);
      } catch (error) {
        seen.push(String(error));
        await job.moveToFailed(error, "token", false);
      }
      // A read makes the worker's process apply its rules for removal.
      await bullmq.Job.fromId(worker, job.id);
    }
  };
  const calls: ((job: Untyped) => Promise<unknown>)[] = [
    ...[work, work, work, work],
    (job) => job.remove({ removeChildren: random.chance(0.5) }),
    (job) => job.promote(),
    (job) => job.updateData({ text: "two\nlines" }),
    async (job) => {
      for (const each of await queueOf(job).getFailed()) await each.retry();
    },
    async (job) => {
      for (const each of await queueOf(job).getDelayed()) await each.promote();
    },
    async (job) => (await queueOf(job).clean(-1000, 0, "failed")).sort(),
  ];
  if (grows) {
    calls.push(
      work,
      async (job) => await job.isDelayed() || await job.isCompleted() || await grow(job),
      (job) => job.removeUnprocessedChildren(),
      async (job) => {
        // Difference: Redis would drop the priorities.
        for (const each of await queueOf(job).getFailed()) if (each.priority) await each.retry();
        await queueOf(job).retryJobs({ timestamp: Date.now() + 1000 });
      },
    );
  }
  for (let step = 0; step < 20; step++) {
    const [at, job] = [random.below(calls.length), random.pick(jobs)];
    seen.push(`call ${at} on ${job.id}: ${await calls[at]!(job).catch(String)}`);
    seen.push(...await Promise.all(jobs.map((job) => observed(job, queueOf(job)))));
    for (const { queue } of stages) {
      const parents = (await queue.getWaitingChildren()).map(({ id }: Untyped) => id);
      seen.push(JSON.stringify([await queue.getJobCounts(...STATES), parents.sort()]));
    }
  }
  return seen;
}

/** Several workers, of which the first is killed. A parent uses one start of a rate. */
async function runningFlows(stage: Stage, random: Random): Promise<unknown> {
  await using other = stage.other();
  const opts = () => ({ jobId: undefined, removeOnComplete: random.chance(0.5) });
  const children = ["a", "b", "c"].map((id) => treeOf(random, [other.name], id, opts));
  const [runs, locks] = [[] as string[], { lockDuration: 3000, stalledInterval: 300 }];
  const run = async (job: Untyped) => {
    runs.push(job.name);
    return `${job.name}(${Object.values(await job.getChildrenValues()).sort()})`;
  };
  const [events, listener] = [[] as string[], await stage.events()];
  for (const name of ["added", "waiting-children", "delayed", "waiting", "removed", "completed"]) {
    listener.on(name, ({ prev, returnvalue }: Untyped) => {
      events.push(`${name} ${prev} ${returnvalue}`);
    });
  }
  stage.worker(run, { limiter: { max: 1, duration: HOUR_MS } });
  await stage.producer().add({ name: "root", queueName: stage.name, children });
  const killed = other.worker((job) => new Promise(() => runs.push(job.name)), locks);
  await poll(() => runs.length > 0);
  await killed.close(true);
  for (const concurrency of [1, 3, 5]) other.worker(run, { ...locks, concurrency });
  await poll(() => events.at(-1)?.startsWith("completed"), PARENT_STARTS);
  return [runs.sort(), events];
}

/** A parent overtakes a backlog, and is no delayed job to the calls for many jobs. */
async function drainedFlows(stage: Stage, random: Random): Promise<unknown> {
  await using other = stage.other();
  const [{ queue }, producer, runs] = [stage, stage.producer(), [] as string[]];
  const add = (name: string, queueName: string, opts = {}) =>
    producer.add({ name, queueName: stage.name, children: [{ name: "child", queueName, opts }] });
  await add("drained", stage.name, { delay: random.pick([0, HOUR_MS]) });
  const { job: { id } } = await add("spared", other.name, { delay: random.pick([0, HOUR_MS]) });
  await queue.drain(true);
  await queue.promoteJobs();
  await queue.clean(0, 0, "delayed");
  const tree = jobsIn(await producer.getFlow({ id, queueName: stage.name }));
  const seen = [await queue.getJobCounts(...STATES), tree.map(({ name }) => name)];
  await add("urgent", stage.name);
  await queue.addBulk(["first", "second"].map((name) => ({ name, data: {} })));
  stage.worker((job) => runs.push(job.name), { stalledInterval: 300 });
  await poll(() => runs.length >= 4);
  await other.queue.drain(true);
  await poll(() => runs.length >= 5, PARENT_STARTS);
  await sleep(500);
  return [seen, runs];
}

/** Flows whose server `fails` while they run. Every parent gets the results of all its children. */
export async function interruptedFlows(
  stage: Stage,
  random: Random,
  fails: () => unknown,
): Promise<unknown> {
  await using other = stage.other();
  const opts = () => ({ removeOnComplete: random.chance(0.5) });
  const trees = [..."abcdefgh"].map((id) => treeOf(random, [stage.name, other.name], id, opts));
  const jobs = (await stage.producer().addBulk(trees)).flatMap(jobsIn);
  // A job may run again if its outcome was in flight, but only with the same values.
  const results = new Set<string>();
  let runsLeft = 1 + random.below(jobs.length - trees.length);
  let failure: unknown;
  const run = async (job: Untyped) => {
    if (job.name.length === 1) {
      const parent = { id: job.id, queue: job.queueQualifiedName };
      await other.queue.add(`${job.name}-late`, {}, { parent, jobId: `${job.name}-late` });
      if (await job.moveToWaitingChildren(job.token)) throw new bullmq.WaitingChildrenError();
    }
    const result = `${job.name}(${Object.values(await job.getChildrenValues()).sort()})`;
    results.add(result);
    if (--runsLeft === 0) failure = fails();
    return result;
  };
  const locks = { concurrency: 3, lockDuration: 5000, stalledInterval: 1000, maxStalledCount: 9 };
  for (const each of [stage, other]) each.worker(run, locks);
  const isIdle = async ({ queue }: Stage) =>
    await queue.count() + await queue.getActiveCount() === 0;
  await poll(
    async () =>
      results.size >= jobs.length + trees.length && await isIdle(stage) && await isIdle(other),
    PARENT_STARTS,
  );
  await failure;
  return [
    [...results].sort(),
    await stage.queue.getFailedCount(),
    await other.queue.getFailedCount(),
  ];
}

/** A job adds children and waits for them, twice, as BullMQ's guide to steps does. */
async function waitingFlows(stage: Stage, random: Random): Promise<unknown> {
  await using other = stage.other();
  const events: string[] = [];
  const listener = await stage.events();
  for (const name of ["added", "waiting-children", "delayed", "waiting", "active", "completed"]) {
    listener.on(
      name,
      ({ prev, returnvalue }: Untyped) => events.push(`${name} ${prev} ${returnvalue}`),
    );
  }
  const root = await stage.queue.add("root", { round: 0 });
  other.worker(async ({ data }) => {
    await poll(() => root.isWaitingChildren());
    return data;
  }, { concurrency: 4 });
  stage.worker(async (job) => {
    const { round } = job.data;
    const opts = { parent: { id: job.id, queue: job.queueQualifiedName }, removeOnComplete: true };
    const length = round < 2 ? 1 + random.below(9) : 0;
    await other.queue.addBulk(
      Array.from({ length }, (_, at) => ({ name: "leaf", data: `${round}.${at}`, opts })),
    );
    await job.updateData({ round: round + 1 });
    if (await job.moveToWaitingChildren(job.token)) throw new bullmq.WaitingChildrenError();
    return `${Object.values(await job.getChildrenValues()).sort()} ${job.attemptsStarted}`;
  });
  await poll(() => events.at(-1)?.startsWith("completed"), PARENT_STARTS);
  return events;
}

const growingFlows = (stage: Stage, random: Random) => steppedFlows(stage, random, true);

/** Children write their waiting parent's progress and log, and the parent has a large result. */
async function reportingFlows(stage: Stage, random: Random): Promise<unknown> {
  await using other = stage.other();
  const events = await stage.events();
  const shown = new Set();
  events.on("progress", ({ data }: Untyped) => shown.add(data));
  const children = Array.from(
    { length: 12 },
    (_, at) => ({ name: `${at}`, queueName: other.name }),
  );
  const opts = { removeOnComplete: random.chance(0.5) };
  const { job } = await stage.producer().add({
    name: "book",
    queueName: stage.name,
    opts,
    children,
  });
  const finished = job.waitUntilFinished(events);
  other.worker(async ({ name }) => {
    await (await stage.queue.getJob(job.id)).log(name);
    await job.updateProgress(50);
  }, { concurrency: 4 });
  await poll(() => shown.has(50));
  const seen: unknown[] = [];
  stage.worker(async (book) => {
    await book.log("bound");
    seen.push(book.progress, (await stage.queue.getJobLogs(job.id)).logs.sort());
    return "é".repeat(100_000);
  });
  seen.push((await finished).length);
  return [seen, (await stage.queue.getCompleted()).map((each: Untyped) => each.returnvalue.length)];
}

export const FLOW_SCENES = {
  reportingFlows,
  steppedFlows,
  growingFlows,
  waitingFlows,
  runningFlows,
  drainedFlows,
};
