// Collects the jobs of a worker into batches, and gives each job its own outcome (spec/jobs.md §7).
// Rule: a job's run starts only when its batch does. Until then it has no timeout and has used no
// attempt; from then on it is run like any other. A batch holds its slot until all its runs end.

import { JOB_LIMITS } from "@felix/wire";
import type { HeldClaim } from "../groups/claim_types.ts";
import type { WorkerGate } from "../groups/group_handle.ts";
import type { WorkerJob } from "../groups/worker/worker_job.ts";
import { RunOutcome } from "../groups/worker/worker_verdict.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { refuse, whole } from "./job_content.ts";
import type { FelixClaim } from "../groups/claim.ts";
import { positionId } from "./job_handle.ts";
import { NoResult } from "./job_outcomes.ts";
import type { BatchHandler, BatchJob, BatchOptions, Job, WorkOptions } from "./queue_types.ts";
import { isError } from "../internal/realm.ts";

const OPERATION = "queue.workBatch";
/** After this wait for its batch, a job's claim is confirmed: it may have been cancelled. */
const CONFIRM_AFTER_MS = 250;

/** A claimed job that waits for its batch. */
interface Queued {
  readonly held: WorkerJob;
  readonly run: () => unknown;
  /** Gives the worker the outcome of `run`, or another way to settle the job. */
  readonly settle: (outcome: unknown) => void;
}

/** Adapts a batch handler to the arguments of `work`. @throws {InvalidArgumentError} */
export function batching<Data, Result>(
  handler: BatchHandler<Data, Result>,
  { size = 100, lingerMs = 20, concurrency = 1, ...options }: BatchOptions<Data>,
): [handler: (job: Job<Data>) => Promise<unknown>, options: WorkOptions<Data>, gate: WorkerGate] {
  refuse(typeof handler === "function" ? null : "the handler must be a function", OPERATION);
  whole(size, "size", 1, JOB_LIMITS.batch, OPERATION);
  whole(lingerMs, "lingerMs", 0, 3_600_000, OPERATION);
  whole(concurrency, "concurrency", 1, JOB_LIMITS.batch, OPERATION);
  const queued: Queued[] = [];
  /** By `ref`, how each job whose run has started joins its batch once its data is checked. */
  const joins = new Map<string, (job: Job<Data>) => Promise<unknown>>();
  let running = 0;
  let isStopping = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const mayStart = async (held: WorkerJob, nowMs: number): Promise<boolean> => {
    if (held.hasExpired(nowMs)) return false;
    held.start(nowMs);
    const isConfirmed = !held.isFenced || nowMs - held.receivedMs < CONFIRM_AFTER_MS ||
      await held.extend(nowMs, options.heartbeat ?? true) === "extended";
    return isConfirmed && !held.isRefused;
  };

  const runBatch = async (batch: readonly Queued[]): Promise<void> => {
    const nowMs = monotonicMs();
    const starts = await Promise.all(batch.map(({ held }) => mayStart(held, nowMs)));
    const jobs: (Job<Data> | undefined)[] = [];
    const arrivals: Promise<void>[] = [];
    let callWhen: (allJoined: Promise<unknown>) => void;
    const outcomes = new Promise((resolve) => callWhen = resolve).then(() => callHandler());
    const runs = batch.map((each, at) => {
      const { shard, offset, origin } = each.held.claim as FelixClaim;
      const ref = positionId(shard, offset, origin);
      if (!starts[at] || isStopping || joins.has(ref)) return release(each);
      let arrive: () => void;
      arrivals.push(new Promise((resolve) => arrive = resolve));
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
      if (isError(returned)) throw returned;
      const isList = Array.isArray(returned) || ArrayBuffer.isView(returned);
      const list = isList ? Array.from(returned as ArrayLike<unknown>) : [];
      const byPlace: unknown[] = [];
      if (list.length === joined.length) joined.forEach(({ at }, n) => byPlace[at] = list[n]);
      else if (isList) {
        // The outcomes cannot be matched to the jobs. Without an error, the work has succeeded.
        const error = list.find((outcome) => isError(outcome));
        if (error !== undefined) throw error;
        const reason = `the handler returned ${list.length} outcomes for ${joined.length} jobs`;
        for (const { at } of joined) byPlace[at] = new NoResult(reason);
      }
      return byPlace;
    };
    callWhen!(Promise.all(arrivals));
    await Promise.allSettled(runs);
  };

  const pump = (isDue: boolean): void => {
    if (isStopping) queued.splice(0).forEach(release);
    while (running < concurrency && queued.length >= (isDue ? 1 : size)) {
      running++;
      void runBatch(queued.splice(0, size)).then(() => {
        running--;
        pump(false);
      });
    }
    if (isDue || queued.length === 0) timer = void clearTimeout(timer);
    if (queued.length > 0 && running < concurrency) timer ??= setTimeout(pump, lingerMs, true);
  };

  const gate: WorkerGate = {
    admit: (held, run) =>
      new Promise((settle) => {
        // The worker extends the claim of a waiting job without reporting a start.
        held.defer();
        const length = queued.push({ held, run, settle });
        if (length === 1 || length % size === 0) pump(false);
      }),
    stop: () => {
      isStopping = true;
      pump(false);
    },
  };
  const join = (job: Job<Data>): Promise<unknown> => {
    const joinBatch = joins.get(job.ref)!;
    joins.delete(job.ref);
    return joinBatch(job);
  };
  return [join, { ...options, concurrency: size * concurrency }, gate];
}

/** Returns a job to the broker without using an attempt. */
function release({ held, settle }: Queued): void {
  if (held.state === "waiting") held.start(monotonicMs());
  const send = (claim: HeldClaim) => held.isRefused ? Promise.resolve() : claim.release();
  settle(new RunOutcome({ kind: "park", send }));
}

/** Removes a job's step and wait methods, because one job's wait would block the whole batch. */
function withoutSteps<Data>(job: Job<Data>): BatchJob<Data> {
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
    header: (name) => job.header(name),
    progress: (value) => job.progress(value),
    log: (line) => job.log(line),
  };
}
