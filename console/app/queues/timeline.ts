// Orders what is stored about a job by time, and groups it into runs of its handler. Pure.

import type { JobCall, JobFailure, JobInfo } from "@felix/client";

/** A call at which a job can park. A `failed` step does so for its back-off. */
export type Waiting = Exclude<JobCall, { kind: "step" }>;

/** The delay that a handler has asked for with `retryAfter`. */
export interface Pause {
  readonly kind: "pause";
  readonly name: "retryAfter";
  readonly why: string;
  /** When the job runs again at the latest. */
  readonly until: Date | undefined;
}

/** Something that a job waits for. */
export type Wait = Waiting | Pause;

/** Something that happened to a job. */
export type Moment =
  & { readonly at: Date }
  & (
    | { readonly kind: "added" | "finished" }
    | { readonly kind: "run"; readonly number: number }
    | { readonly kind: "call"; readonly call: JobCall }
    | { readonly kind: "received"; readonly call: JobCall & { kind: "wait" } }
    | { readonly kind: "failure"; readonly call: JobCall; readonly index: number }
    | { readonly kind: "attempt"; readonly failure: JobFailure }
    | { readonly kind: "log"; readonly text: string }
  );

/** The moments of a job, oldest first, with a `run` before the first one of each run. */
export function timelineOf(job: JobInfo): Moment[] {
  const { addedAt, finishedAt, calls = [], logs = [], errors = [] } = job;
  const moments = [
    ...calls.flatMap(momentsOf),
    ...logs.map(({ at, text }): Moment => ({ kind: "log", at, text })),
    ...errors.map((failure): Moment => ({ kind: "attempt", at: failure.at, failure })),
  ].sort((one, other) => +one.at - +other.at);
  return [
    ...addedAt ? [{ kind: "added", at: addedAt } as const] : [],
    ...withRuns(moments),
    ...finishedAt ? [{ kind: "finished", at: finishedAt } as const] : [],
  ];
}

function momentsOf(call: JobCall): Moment[] {
  const moments = (call.failures ?? []).map(({ at }, index): Moment => (
    { kind: "failure", at, call, index }
  ));
  if (call.kind !== "failed" && (call.kind !== "wait" || isAwaited(call))) {
    moments.push({ kind: "call", at: (call.kind === "step" && call.startedAt) || call.at, call });
  }
  if (call.kind === "wait" && call.endedAt) {
    moments.push({ kind: "received", at: call.endedAt, call });
  }
  return moments;
}

/** The start of the run that a moment belongs to, if that is stored. */
function runOf(moment: Moment): number | undefined {
  if (moment.kind === "failure") return moment.call.failures![moment.index]!.runAt?.getTime();
  return moment.kind === "call" ? moment.call.runAt?.getTime() : undefined;
}

/** Whether a run usually ends with this moment: it fails, waits, or backs off for a step. */
function endsRun(moment: Moment): boolean {
  if (moment.kind === "call") return moment.call.kind !== "step";
  if (moment.kind !== "failure") return moment.kind === "attempt";
  const { call, index } = moment;
  return call.kind === "step" || index < call.failures!.length - 1;
}

/**
 * Only calls and their failures name their run. Any other moment begins a run if the one before it
 * ends a run, unless the next call shows that the run has continued.
 */
function withRuns(moments: readonly Moment[]): Moment[] {
  const nextRuns = moments.map(runOf);
  for (let at = nextRuns.length - 2; at >= 0; at--) nextRuns[at] ??= nextRuns[at + 1];
  let number = 0;
  let hasEnded = true;
  let run: number | undefined;
  return moments.flatMap((moment, index): Moment[] => {
    if (moment.kind === "received") return [moment];
    const own = runOf(moment);
    const isNew = own !== undefined && run !== undefined
      ? own !== run
      : hasEnded && (run === undefined || nextRuns[index] !== run);
    hasEnded = endsRun(moment);
    run = isNew ? own : run ?? own;
    if (!isNew) return [moment];
    return [{ kind: "run", at: new Date(own ?? moment.at), number: ++number }, moment];
  });
}

/** The pause that a job is in. The client reports it as an `error` that no attempt has thrown. */
export function pauseOf({ state, error, errors, dueAt }: JobInfo): Pause | undefined {
  if (state !== "retrying" && state !== "parked") return undefined;
  if (!error?.includes("retryAfter") || error === errors?.at(-1)?.message) return undefined;
  return { kind: "pause", name: "retryAfter", why: error, until: dueAt };
}

/** What a job waits for: the end of its pause, and the calls at which it is parked. */
export function waitsOf(job: JobInfo, nowMs: number): Wait[] {
  const pause = pauseOf(job);
  return [...pause ? [pause] : [], ...openCallsOf(job, nowMs)];
}

function openCallsOf({ state, calls = [] }: JobInfo, nowMs: number): Waiting[] {
  if (state !== "parked") return [];
  return calls.filter((call): call is Waiting => {
    if (call.kind === "step") return false;
    if (call.kind !== "children") {
      if (call.kind !== "wait") return Number(endOf(call)) > nowMs;
      return isAwaited(call) && !call.endedAt && +(call.until ?? Infinity) > nowMs;
    }
    // After a child's failure, a later call shows that the handler has gone past it.
    const failedAt = call.failures?.at(-1)?.at;
    return !call.done && !(failedAt && calls.some(({ at, runAt }) => runAt && at >= failedAt));
  });
}

/** Whether the handler has asked for a value, rather than only been sent it. */
function isAwaited({ until, runAt }: JobCall & { kind: "wait" }): boolean {
  return (until ?? runAt) !== undefined;
}

/** When a job was first started, as far as its stored calls, log and errors show. */
export function firstStartOf(job: JobInfo): Date | undefined {
  const first = timelineOf(job).find(({ kind }) => kind === "run")?.at;
  return first && !(job.startedAt && job.startedAt < first) ? first : job.startedAt;
}

/** How long the last run of a finished or dead job took, if that is stored. */
export function lastRunMs({ state, startedAt, finishedAt, errors }: JobInfo): number | undefined {
  if (startedAt === undefined || finishedAt === undefined) return undefined;
  const failedAt = errors?.at(-1)?.at;
  if (state === "completed" || state === "dead") return Math.max(0, +finishedAt - +startedAt);
  // A job may be cancelled or expire long after its last run.
  return failedAt !== undefined && failedAt >= startedAt ? +failedAt - +startedAt : undefined;
}

/** The names of `call`, and of the calls that the handler began after it. */
export function namesFrom({ calls = [] }: JobInfo, call: JobCall): string[] {
  const made = calls.filter((each) => each === call || each.kind !== "wait" || isAwaited(each));
  const startOf = (each: JobCall): number =>
    +(each.failures?.[0]?.at ?? ((each.kind === "step" && each.startedAt) || each.at));
  made.sort((one, other) => startOf(one) - startOf(other));
  return made.slice(made.indexOf(call)).map(({ name }) => name);
}

/** Where a duration lies within `whole`, as percentages of its length. */
export function barOf(
  startMs: number,
  tookMs: number,
  whole: { readonly startMs: number; readonly endMs: number },
): { left: number; width: number } {
  const percentAt = (ms: number): number =>
    Math.min(Math.max(100 * (ms - whole.startMs) / (whole.endMs - whole.startMs || 1), 0), 100);
  const left = percentAt(startMs);
  return { left, width: percentAt(startMs + tookMs) - left };
}

/** When a wait ends at the latest; `undefined` if it has no limit. */
export function endOf(call: Wait): Date | undefined {
  if (call.kind === "children") return undefined;
  return call.kind === "failed" ? call.retryAt : call.until;
}
