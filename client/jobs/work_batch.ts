// Collects the jobs of a worker into batches, and gives each job its own outcome.

import { JOB_LIMITS } from "@felix/wire";
import { InvalidArgumentError } from "../errors/classes.ts";
import { refuse, whole } from "./job_content.ts";
import type { BatchHandler, BatchJob, BatchOptions, Job, WorkOptions } from "./queue_types.ts";

const OPERATION = "queue.workBatch";

interface Queued<Data> {
  readonly job: Job<Data>;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/** Adapts a batch handler to the arguments of `queue.work`. @throws {InvalidArgumentError} */
export function batching<Data, Result>(
  handler: BatchHandler<Data, Result>,
  { size = 100, lingerMs = 20, concurrency = 1, ...options }: BatchOptions<Data>,
): [handler: (job: Job<Data>) => Promise<unknown>, options: WorkOptions<Data>] {
  refuse(typeof handler === "function" ? null : "the handler must be a function", OPERATION);
  whole(size, "size", 1, JOB_LIMITS.batch, OPERATION);
  whole(lingerMs, "lingerMs", 0, 3_600_000, OPERATION);
  whole(concurrency, "concurrency", 1, JOB_LIMITS.batch, OPERATION);
  let queued: Queued<Data>[] = [];
  let running = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const run = async (batch: readonly Queued<Data>[]): Promise<void> => {
    try {
      const outcomes = await handler(batch.map(({ job }) => withoutSteps(job)));
      if (outcomes !== undefined && outcomes?.length !== batch.length) {
        const message = `return nothing, or one outcome for each of the ${batch.length} jobs`;
        throw new InvalidArgumentError({ message, operation: OPERATION });
      }
      batch.forEach(({ resolve, reject }, at) => {
        const outcome = outcomes?.[at];
        if (outcome instanceof Error) reject(outcome);
        else resolve(outcome);
      });
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  };

  const pump = (isDue: boolean): void => {
    // Drop jobs that timed out or were released while they waited for their batch.
    for (const { job: { signal }, reject } of queued) if (signal.aborted) reject(signal.reason);
    queued = queued.filter(({ job }) => !job.signal.aborted);
    while (running < concurrency && queued.length >= (isDue ? 1 : size)) {
      running++;
      void run(queued.splice(0, size)).then(() => {
        running--;
        pump(false);
      });
    }
    if (isDue || queued.length === 0) timer = void clearTimeout(timer);
    if (queued.length > 0 && running < concurrency) timer ??= setTimeout(pump, lingerMs, true);
  };

  const collect = (job: Job<Data>): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const length = queued.push({ job, resolve, reject });
      if (length === 1 || length % size === 0) pump(false);
    });
  return [collect, { ...options, concurrency: size * concurrency }];
}

/** Removes a job's step and wait methods, because one job's wait would block the whole batch. */
function withoutSteps<Data>(job: Job<Data>): BatchJob<Data> {
  const { id, ref, data, key, name, attempts, schedule, signal } = job;
  return {
    ...{ id, ref, data, key, name, attempts, schedule, signal },
    header: (name) => job.header(name),
    progress: (value) => job.progress(value),
    log: (line) => job.log(line),
  };
}
