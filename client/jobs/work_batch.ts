// Runs a batch of jobs, and gives each job its own outcome (spec/jobs.md §7). Rule: once its batch
// has started, a job is run like any other. A batch holds its slot until all its runs end.

import { batchGate, outcomesIn, release } from "../groups/worker/batch_gate.ts";
import type { Queued, WorkerGate } from "../groups/worker/batch_gate.ts";
import { checkHandler } from "../groups/worker/worker_options.ts";
import type { FelixClaim } from "../groups/claim.ts";
import { positionId } from "./job_handle.ts";
import { NoResult } from "./job_outcomes.ts";
import type {
  BatchHandler,
  BatchJob,
  BatchOptions,
  HandlerJob,
  WorkOptions,
} from "./queue_types.ts";
import { isError } from "../internal/realm.ts";

const OPERATION = "queue.workBatch";

/** Adapts a batch handler to the arguments of `work`. @throws {InvalidArgumentError} */
export function batching<Data, Result>(
  handler: BatchHandler<Data, Result>,
  batchOptions: BatchOptions<Data, Result>,
): [(job: HandlerJob<Data>) => Promise<unknown>, WorkOptions<Data, Result>, WorkerGate] {
  checkHandler(handler, OPERATION);
  /** By `ref`, how each job whose run has started joins its batch once its data is checked. */
  const joins = new Map<string, (job: HandlerJob<Data>) => Promise<unknown>>();

  const runBatch = async (batch: readonly Queued[]): Promise<void> => {
    const jobs: (HandlerJob<Data> | undefined)[] = [];
    const arrivals: Promise<void>[] = [];
    const { promise: allJoined, resolve: callWhen } = Promise.withResolvers<unknown>();
    const outcomes = allJoined.then(() => callHandler());
    const runs = batch.map((each, at) => {
      const { shard, offset, origin } = each.held.claim as FelixClaim;
      const ref = positionId(shard, offset, origin);
      if (joins.has(ref)) return release(each);
      const { promise: arrival, resolve: arrive } = Promise.withResolvers<void>();
      arrivals.push(arrival);
      joins.set(ref, async (job) => {
        jobs[at] = job;
        arrive();
        const outcome = (await outcomes)[at];
        if (isError(outcome)) throw outcome;
        return outcome;
      });
      const run = Promise.resolve(each.run()).finally(() => {
        // A run may end without joining, for example if the schema rejects its data.
        if (jobs[at] === undefined) joins.delete(ref);
        jobs[at] = undefined;
        arrive();
      });
      each.settle(run);
      return run;
    });

    const callHandler = async (): Promise<unknown[]> => {
      const joined = jobs.flatMap((job, at) => job === undefined ? [] : [{ job, at }]);
      if (joined.length === 0) return [];
      const returned: unknown = await handler(joined.map(({ job }) => withoutSteps(job)));
      const list = outcomesIn(returned, joined.length);
      const byPlace: unknown[] = [];
      if (list?.length === joined.length) joined.forEach(({ at }, n) => byPlace[at] = list[n]);
      else if (list !== null) {
        // The outcomes cannot be matched to the jobs. Without an error, the work has succeeded.
        const reason = `the handler returned ${list.length} outcomes for ${joined.length} jobs`;
        for (const { at } of joined) byPlace[at] = new NoResult(reason);
      }
      return byPlace;
    };
    callWhen!(Promise.all(arrivals));
    await Promise.allSettled(runs);
  };

  const { gate, options } = batchGate(OPERATION, batchOptions, runBatch);
  const join = (job: HandlerJob<Data>): Promise<unknown> => {
    const joinBatch = joins.get(job.ref)!;
    joins.delete(job.ref);
    return joinBatch(job);
  };
  return [join, options, gate];
}

/** Removes a job's step and wait methods, because one job's wait would block the whole batch. */
function withoutSteps<Data>(job: HandlerJob<Data>): BatchJob<Data> {
  const { id, ref, data, key, name, attempts, schedule } = job;
  return {
    id,
    ref,
    data,
    key,
    name,
    attempts,
    schedule,
    // A job whose signal was read is repeated if the signal fires, so read it only on demand.
    get signal() {
      return job.signal;
    },
    get output() {
      return job.output;
    },
    header: (name) => job.header(name),
    progress: (value) => job.progress(value),
    log: (line) => job.log(line),
  };
}
