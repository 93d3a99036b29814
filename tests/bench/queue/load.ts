// The load process of one measurement: takes a task as its argument and prints one JSON line. Both
// the benchmark and the server count every job; a run that lost a job reports an error.

import { sleep, within } from "../../support/poll.ts";
import { Samples } from "../statistics.ts";
import { sendLine } from "../worker.ts";
import { connectBullmq } from "./bullmq_queue.ts";
import { connectFelixQueue } from "./felix_queue.ts";
import { type Job, JobsLost, Tally } from "./job.ts";
import { connectPgBoss } from "./pg_boss_queue.ts";
import type { QueueLoad } from "./queue_load.ts";
import type { QueueFigures, QueueTask } from "./task.ts";

/** Size of the untimed warm-up, as a fraction of the measurement. */
const WARM_UP = 0.1;
/** Time limit for draining a backlog. */
const DEADLINE_MS = 120_000;
const HOUR_MS = 3_600_000;
/** Number of concurrent consumers of delayed jobs. */
const CONSUMERS = 64;
const TIMER_GAP_MS = 2;
/** The `handlers` workload: each worker has its own connection; a handler sleeps `waitMs`. */
const HANDLERS = { workers: 4, concurrency: 8, waitMs: 5 };
const NONE: QueueFigures = { rate: null, p50Ms: null, p99Ms: null, repeated: 0 };

function connect({ use, target }: QueueTask): Promise<QueueLoad> {
  switch (use.queue) {
    case "felix":
      return connectFelixQueue(target, use);
    case "bullmq":
      return connectBullmq(target);
    case "pg-boss":
      return connectPgBoss(target, use);
  }
}

async function work(
  load: QueueLoad,
  first: number,
  jobs: number,
  consumers: number,
): Promise<QueueFigures> {
  await load.fill(first, jobs);
  const tally = new Tally(first, jobs);
  try {
    await within(load.drain(consumers, tally), "the backlog", DEADLINE_MS);
  } catch (error) {
    throw tally.complete ? error : new JobsLost(`${tally.left} of ${jobs} jobs left: ${error}`);
  }
  return { ...NONE, rate: jobs / tally.elapsedMs * 1000, repeated: tally.repeated };
}

async function handle(task: QueueTask, first: number, jobs: number): Promise<QueueFigures> {
  const loads = await Promise.all(Array.from({ length: HANDLERS.workers }, () => connect(task)));
  await loads[0]!.fill(first, jobs);
  const tally = new Tally(first, jobs);
  const handler = (): Promise<void> => sleep(HANDLERS.waitMs);
  const drains = loads.map((load) => load.drain(HANDLERS.concurrency, tally, handler));
  await within(Promise.all(drains), "the backlog", DEADLINE_MS);
  for (const load of loads) await load.close();
  return { ...NONE, rate: jobs / tally.elapsedMs * 1000, repeated: tally.repeated };
}

async function add(
  load: QueueLoad,
  first: number,
  jobs: number,
  dueMs?: () => number,
): Promise<QueueFigures> {
  const began = performance.now();
  await load.fill(first, jobs, dueMs);
  return { ...NONE, rate: jobs / (performance.now() - began) * 1000 };
}

/**
 * Adds delayed jobs that are due `gapMs` apart, and measures how late they are delivered. If
 * `gapMs` is 0, measures throughput instead.
 */
async function fire(
  load: QueueLoad,
  first: number,
  jobs: number,
  gapMs: number,
): Promise<QueueFigures> {
  // Make the first job due late enough for all jobs to be added before then, or the run fails.
  const startMs = Date.now() + 500 + Math.ceil(jobs / 4);
  const dueMs = (number: number): number => startMs + (number - first) * gapMs;
  await load.fill(first, jobs, dueMs);
  const [tally, late] = [new Tally(first, jobs), new Samples(jobs)];
  const leadMs = startMs - Date.now();
  if (leadMs < 0 && jobs > 100) throw new RangeError("jobs came due while they were added");
  const see = ({ number }: Job): void => late.add(Date.now() - dueMs(number));
  await within(load.drain(CONSUMERS, tally, see), "the delayed jobs", DEADLINE_MS);
  const figures = gapMs > 0 ? late.summary() : { rate: jobs / (tally.elapsedMs - leadMs) * 1000 };
  return { ...NONE, ...figures, repeated: tally.repeated };
}

async function measure(load: QueueLoad, task: QueueTask): Promise<QueueFigures> {
  const { measure, measure: { kind, jobs } } = task;
  // JIT compilation takes tens of thousands of jobs, so the measurements `fire` and `work` warm up
  // with as many jobs as they measure.
  const warmUp = kind === "fire" || kind === "work" ? jobs : Math.ceil(jobs * WARM_UP);
  if (kind === "latency") {
    await load.latency(warmUp);
    return { ...NONE, ...(await load.latency(jobs)).summary() };
  }
  if (kind === "handlers") {
    await handle(task, 0, warmUp);
    return await handle(task, warmUp, jobs);
  }
  if (measure.kind === "work") {
    await work(load, 0, warmUp, measure.consumers);
    return await work(load, warmUp, jobs, measure.consumers);
  }
  if (kind === "fire" || kind === "timers") {
    const gapMs = kind === "fire" ? 0 : TIMER_GAP_MS;
    await fire(load, 0, warmUp, gapMs);
    return await fire(load, warmUp, jobs, gapMs);
  }
  const dueMs = kind === "delay" ? () => Date.now() + HOUR_MS : undefined;
  await add(load, 0, warmUp, dueMs);
  return await add(load, warmUp, jobs, dueMs);
}

async function main(task: QueueTask): Promise<void> {
  const load = await connect(task);
  const figures = await measure(load, task);
  const { kind, jobs } = task.measure;
  const due = kind === "add" || kind === "delay" ? jobs + Math.ceil(jobs * WARM_UP) : 0;
  const left = await load.left();
  if (left !== due) throw new JobsLost(`the server keeps ${left} jobs, not ${due}`);
  await load.close();
  sendLine(figures);
}

if (import.meta.main) {
  try {
    await main(JSON.parse(Deno.args[0]!) as QueueTask);
  } catch (error) {
    sendLine({ error: String(error instanceof Error ? error.stack : error) });
  }
  Deno.exit(0);
}
