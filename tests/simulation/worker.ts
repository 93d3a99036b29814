// A worker thread that simulates the seeds it receives, one at a time.

import { SimulatedCrash } from "@felix/storage";
import type { Report } from "./report.ts";
import { SUBJECTS } from "./subjects.ts";
import type { Subject } from "./subjects.ts";

/** A seed, its duration, and whether to run it twice to check determinism. */
export interface Task {
  readonly subject: Subject;
  readonly seed: number;
  readonly seconds: number;
  readonly twice: boolean;
  /** Name of a profile; by default the seed selects one. */
  readonly profile?: string | undefined;
}

export type TaskResult =
  | { readonly seed: number; readonly report: Report }
  | { readonly seed: number; readonly failure: string };

async function run({ subject, seed, seconds, twice, profile }: Task): Promise<TaskResult> {
  try {
    const simulate = await SUBJECTS[subject]();
    const report = await simulate(seed, seconds, profile);
    const again = twice ? await simulate(seed, seconds, profile) : report;
    if (again.hash === report.hash) return { seed, report };
    return {
      seed,
      failure: `the same seed gave two different runs: ${report.hash} and ${again.hash}`,
    };
  } catch (error) {
    const failure = error instanceof Error ? error.stack ?? error.message : String(error);
    return { seed, failure };
  }
}

// Ignore `SimulatedCrash` rejections: a simulated power loss rejects promises that the process had
// not awaited.
globalThis.addEventListener("unhandledrejection", (event) => {
  if (event.reason instanceof SimulatedCrash) event.preventDefault();
});

const channel = self as unknown as {
  onmessage: (event: MessageEvent<Task>) => void;
  postMessage: (result: TaskResult) => void;
};
channel.onmessage = async ({ data }) => channel.postMessage(await run(data));
