// Runs many seeds on every core, and stops at the first one that fails.

import type { Task, TaskResult } from "./worker.ts";
import type { Report } from "./report.ts";

export interface Batch extends Omit<Task, "seed"> {
  readonly seeds: Iterator<number, undefined>;
}

/** The result of simulating many seeds: the one that failed and why, or else all reports. */
export type BatchResult =
  | { readonly failed: number; readonly failure: string }
  | { readonly failed: null; readonly reports: readonly Report[] };

/** Simulates each of the seeds. */
export async function simulateMany({ seeds, ...task }: Batch): Promise<BatchResult> {
  const { promise, resolve } = Promise.withResolvers<BatchResult>();
  const reports: Report[] = [];
  const workers: Worker[] = [];
  let running = 0;
  function give(worker: Worker | null): void {
    const seed = seeds.next().value;
    if (seed !== undefined) {
      running++;
      (worker ?? start()).postMessage({ seed, ...task });
    }
    if (running === 0) resolve({ failed: null, reports });
  }
  function start(): Worker {
    const worker = new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
    workers.push(worker);
    worker.onmessage = ({ data }: MessageEvent<TaskResult>) => {
      if ("failure" in data) return resolve({ failed: data.seed, failure: data.failure });
      reports.push(data.report);
      running--;
      give(worker);
    };
    return worker;
  }
  for (let core = 0; core < navigator.hardwareConcurrency; core++) give(null);
  const result = await promise;
  for (const worker of workers) worker.terminate();
  return result;
}
