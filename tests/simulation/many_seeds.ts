// Runs many seeds on every core, and stops at the first one that fails.

import type { Task, TaskResult } from "./worker.ts";
import type { Report } from "./report.ts";

export interface Batch extends Omit<Task, "seed"> {
  readonly first: number;
  readonly count: number;
}

/** The result of simulating many seeds: the one that failed and why, or else all reports. */
export type BatchResult =
  | { readonly failed: number; readonly failure: string }
  | { readonly failed: null; readonly reports: readonly Report[] };

/** Simulates `count` seeds from `first` on. */
export async function simulateMany(batch: Batch): Promise<BatchResult> {
  const { first, count, ...task } = batch;
  const { promise, resolve } = Promise.withResolvers<BatchResult>();
  const reports: Report[] = [];
  let next = first;
  const workers = Array.from({ length: Math.min(navigator.hardwareConcurrency, count) }, () => {
    const worker = new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
    const give = () => {
      if (next < first + count) worker.postMessage({ seed: next++, ...task });
    };
    worker.onmessage = ({ data }: MessageEvent<TaskResult>) => {
      if ("failure" in data) return resolve({ failed: data.seed, failure: data.failure });
      reports.push(data.report);
      if (reports.length === count) resolve({ failed: null, reports });
      give();
    };
    give();
    return worker;
  });
  const result = await promise;
  for (const worker of workers) worker.terminate();
  return result;
}
