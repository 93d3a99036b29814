// Orders what is stored about a job by time, and groups it into runs of its handler. Pure.

import type { JobCall, JobFailure, JobInfo } from "@felix/client";

/** A call at which a job can park. A `failed` step does so for its back-off. */
export type Waiting = Exclude<JobCall, { kind: "step" }>;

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
  if (call.kind !== "failed" && (call.kind !== "wait" || call.until !== undefined)) {
    moments.push({ kind: "call", at: call.kind === "step" && call.startedAt || call.at, call });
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
  let [number, hasEnded] = [0, true];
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

/** The calls that a parked job waits for. */
export function waitsOf({ state, calls = [] }: JobInfo, nowMs: number): Waiting[] {
  if (state !== "parked") return [];
  return calls.filter((call): call is Waiting => {
    if (call.kind === "step") return false;
    if (call.kind !== "children") {
      return !(call.kind === "wait" && call.endedAt) && Number(endOf(call)) > nowMs;
    }
    // After a child's failure, a later call shows that the handler has gone past it.
    const failedAt = call.failures?.at(-1)?.at;
    return !call.done && !(failedAt && calls.some(({ at, runAt }) => runAt && at >= failedAt));
  });
}

/** When a wait ends at the latest; children have no limit. */
export function endOf(call: Waiting): Date | undefined {
  if (call.kind === "children") return undefined;
  return call.kind === "failed" ? call.retryAt : call.until;
}
