// One row of the queue benchmark. Queues run in turn, each with a fresh server and load process, so
// background load affects them equally. A run that lost a job reports the reason instead of
// figures.

import { Child } from "../child.ts";
import { Turns } from "../runner.ts";
import { median } from "../statistics.ts";
import type { Contender } from "./contenders.ts";
import type { QueueFigures, QueueMeasure, QueueTask } from "./task.ts";

/** The results of one queue system for one workload (row): medians over the trials. */
export interface QueueResult {
  readonly row: string;
  readonly queue: string;
  /** When acknowledged data is fsynced. */
  readonly synced: Contender["synced"];
  /** Number of jobs per run. */
  readonly jobs: number;
  /** Jobs per second. */
  readonly rate: number | null;
  readonly p50_ms: number | null;
  readonly p99_ms: number | null;
  /** Number of jobs that were processed more than once, over all trials. */
  readonly repeated: number;
  /** Set if the run is invalid: the reason why it has no figures. */
  readonly void?: string;
}

async function measureOnce(
  contender: Contender,
  measure: QueueMeasure,
  stop: AbortSignal,
): Promise<QueueFigures> {
  await using server = await contender.start();
  stop.throwIfAborted();
  const task: QueueTask = { use: contender.use, measure, target: server.target };
  await using load = Child.module("queue/load.ts", [JSON.stringify(task)]);
  const end = (): void => void load.terminate();
  stop.addEventListener("abort", end, { once: true });
  try {
    return await load.answer<QueueFigures>();
  } finally {
    stop.removeEventListener("abort", end);
  }
}

/** A job queue system to benchmark, and the workload that it runs. */
export interface Asked {
  readonly contender: Contender;
  readonly measure: QueueMeasure;
}

/** Measures `row`, running each contender once per trial; `stop` ends its processes. */
export async function measureRow(
  row: string,
  asked: readonly Asked[],
  trials: number,
  stop: AbortSignal,
): Promise<QueueResult[]> {
  const turns = new Turns(asked, stop);
  const runsOf = await turns.run(trials, (each) => measureOnce(each.contender, each.measure, stop));
  return asked.map((each) => {
    const runs = runsOf(each);
    return {
      row,
      queue: each.contender.name,
      synced: each.contender.synced,
      jobs: each.measure.jobs,
      rate: median(runs.map(({ rate }) => rate)),
      p50_ms: median(runs.map(({ p50Ms }) => p50Ms)),
      p99_ms: median(runs.map(({ p99Ms }) => p99Ms)),
      repeated: runs.reduce((sum, { repeated }) => sum + repeated, 0),
      ...turns.voidOf(each),
    };
  });
}
