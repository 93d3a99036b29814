// Checks the lifecycle of each job (spec/jobs.md §4): its final state on the brokers against the
// handlers that ran. Pure. Each exemption names the fault that justifies it.

import type { JobInfo } from "@felix/client";
import type { JobData, Run, WorkerProcess } from "./job_workers.ts";
import type { Period } from "../scheduler.ts";

/** A worker reports a handler's start, or releases a job, within this time. */
const REPORT_MS = 2000;

/** A job's state as the brokers report it. */
export type Info = JobInfo<JobData, string>;

/** A job whose `add` succeeded. */
export interface JobLife {
  readonly data: JobData;
  readonly maxAttempts: number;
  /** When `add` was called. */
  readonly addedMs: number;
  /** When `cancel` was first called for the job; `cancelledMs` is when it first returned true. */
  readonly cancelSentMs: number;
  readonly cancelledMs: number;
  readonly runs: readonly Run[];
  readonly info: Info;
}

/** Conditions of the run that may exempt a job from a rule. */
export interface Circumstances {
  readonly claimMs: number;
  /** Unix time of virtual time 0; `null` if a wall clock has been wrong. */
  readonly epochMs: number | null;
  readonly hosts: readonly WorkerProcess[];
  /** Calls to the queue that failed or were slow. */
  readonly outages: readonly Period[];
}

/** Whether any of `periods` overlaps the time from `fromMs` to `toMs`. */
export function overlaps(periods: readonly Period[], fromMs: number, toMs: number): boolean {
  return periods.some(({ startMs, endMs }) => startMs <= toMs && endMs >= fromMs);
}

/** Whether a failure message reports an expired claim. */
export function isLapse(message: string | undefined): boolean {
  return message?.startsWith("the claim expired") ?? false;
}

/** Describes every rule that `jobs` have violated. */
export function checkJobs(jobs: readonly JobLife[], world: Circumstances): string[] {
  const byShard = Map.groupBy(jobs, ({ info }) => info.ref?.split("@")[0]);
  return [...byShard.values()].flatMap((ofShard) => {
    const runs = ofShard.flatMap(({ runs }) => runs).sort((a, b) => a.startMs - b.startMs);
    return ofShard.flatMap((job) =>
      [...checkEnd(job), ...checkRecord(job, world), ...checkAttempts(job, world)]
        .concat([...checkHolders(job, runs, world)])
        .map((problem) => `${job.data.name} (${job.info.ref}) ${problem}`)
    );
  });
}

function* checkEnd({ runs, info, maxAttempts, cancelSentMs, cancelledMs }: JobLife) {
  const { state, result, attempts } = info;
  if (runs.some(({ startMs }) => startMs > cancelledMs)) yield "started after it was cancelled";
  if (state === "cancelled") {
    if (cancelSentMs === Infinity) yield "is cancelled without a cancel";
  } else if (cancelledMs < Infinity) yield `is ${state} after it was cancelled`;
  else if (state === "completed") {
    const run = runs.find(({ label, outcome }) => label === result && outcome === "returned");
    if (run === undefined) yield `has the result ${result}, which none of its handlers returned`;
    else if (run.job.attempts !== attempts) yield `has ${attempts} attempts after ${run.label}`;
  } else if (state !== "dead") yield `ends as ${state}`;
  else if (attempts !== maxAttempts) yield `died after ${attempts} of ${maxAttempts} attempts`;
}

function* checkRecord({ runs, info, addedMs }: JobLife, { epochMs }: Circumstances) {
  const { state, attempts, errors = [], addedAt, startedAt, finishedAt } = info;
  for (const { attempt, message, stack } of errors) {
    const run = runs.find(({ label }) => message.endsWith(label));
    const isThrown = run?.outcome === "threw" && run.job.attempts === attempt;
    if (isLapse(message) || (isThrown && stack.includes("job_workers.ts"))) continue;
    yield `has an error that attempt ${attempt} did not throw: ${stack}`;
  }
  // Exempt a job that was cancelled while delayed (its ref has `@~`), because it has no record.
  if (finishedAt === undefined && !info.ref?.includes("@~")) yield "has no finishedAt";
  if (state === "cancelled") return;
  for (let attempt = 1; attempt < attempts + Number(state === "dead"); attempt++) {
    if (!errors.some((error) => error.attempt === attempt)) yield `lacks error ${attempt}`;
  }
  if (state === "dead" && (!addedAt || !info.error)) yield "is dead without addedAt or error";
  // A job that ran once must have `startedAt`, unless a claim expired: the outcome that a worker
  // reports after the expiry carries no start time.
  if (!startedAt && !errors.some(({ message }) => isLapse(message)) && runs.length === 1) {
    if (runs[0]!.host.faults.length === 0) yield "has no startedAt";
  }
  if (epochMs === null) return;
  const times = [epochMs + addedMs, addedAt, startedAt, finishedAt].filter(Boolean).map(Number);
  // Check that the job's times are in order, allowing 2 ms for rounding.
  if (times.some((ms, at) => ms + 2 < (times[at - 1] ?? 0))) yield `has the times ${times}`;
}

function* checkAttempts({ runs, info, addedMs }: JobLife, world: Circumstances) {
  const { claimMs, epochMs, hosts, outages } = world;
  const hasRun = (attempt: number) => runs.some(({ job }) => job.attempts === attempt);
  // Fail if an attempt was used up without a handler call. Exempt a job old enough to have been
  // redelivered after a worker died: its next worker reports the attempt before it calls the
  // handler, and may die in between.
  for (const { job: { attempts }, startMs } of runs) {
    if (attempts === 1 || hasRun(attempts - 1) || startMs - addedMs >= 2 * claimMs) continue;
    yield `used attempt ${attempts - 1} without a handler`;
  }
  if (info.state === "dead" && !hasRun(info.attempts)) {
    const deliveredMs = Number(info.startedAt) - (epochMs ?? NaN);
    const faults = hosts.flatMap(({ faults }) =>
      faults.map(({ startMs, endMs }) => ({ startMs, endMs: endMs < Infinity ? endMs : startMs }))
    );
    const mayBeCutOff = epochMs === null || (deliveredMs + 1 >= addedMs + claimMs &&
      overlaps([...faults, ...outages], deliveredMs - REPORT_MS / 2, deliveredMs + REPORT_MS));
    if (!isLapse(info.error) || !mayBeCutOff) yield "died in an attempt without a handler";
  }
  for (const [at, { wasStopped, abortedMs, host, job, label }] of runs.entries()) {
    const mayBeUnreported = overlaps(outages, abortedMs - claimMs, abortedMs + REPORT_MS) ||
      overlaps(host.faults, abortedMs - claimMs, abortedMs);
    if (!wasStopped || mayBeUnreported) continue;
    const next = runs[at + 1];
    const isUsed = next === undefined
      ? info.state === "dead" && info.attempts === job.attempts && info.startedAt !== undefined &&
        epochMs !== null && +info.startedAt < epochMs + abortedMs
      : next.job.attempts > job.attempts && next.startMs < abortedMs + claimMs;
    if (isUsed) yield `used an attempt when ${label} was stopped`;
  }
}

/**
 * Checks that a running job is taken from its worker only if that worker had a fault, or received
 * no job from the shard for half a visibility timeout.
 */
function* checkHolders({ runs }: JobLife, ofShard: readonly Run[], { claimMs }: Circumstances) {
  for (const [at, { host, startMs, abortedMs, outcome, label }] of runs.entries()) {
    const nextMs = outcome === "threw" ? Infinity : runs[at + 1]?.startMs ?? Infinity;
    const lostMs = Math.min(abortedMs, nextMs);
    if (lostMs >= host.stoppedMs) continue;
    const fromMs = Math.min(startMs, lostMs - claimMs);
    const served = ofShard.filter((run) => run.host === host).map((run) => run.startMs);
    const times = [fromMs, ...served.filter((ms) => ms > fromMs && ms < lostMs), lostMs];
    const wasUnreachable = times.some((ms, at) => ms - (times[at - 1] ?? ms) >= claimMs / 2) ||
      overlaps(host.faults, fromMs, lostMs);
    if (!wasUnreachable) yield `was taken from ${label} at ${lostMs.toFixed(1)}`;
  }
}
