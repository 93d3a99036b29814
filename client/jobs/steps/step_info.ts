// Turns a job's stored entries into the list of calls that `info({ steps: true })` returns. Pure.

import { JOB_LIMITS, type JobEntry } from "@felix/wire";
import { decoded } from "../../values/codec.ts";
import type { JobCall, JobStep } from "../queue_types.ts";
import type { JobCodec } from "../../values/value_types.ts";
import { childId, type Pause, type StepEntry } from "../step_format.ts";
import { withoutMarks } from "./sent_value.ts";

/** The most by which the request that parks a job is taken to delay its due time. */
const LATE_MS = 1000;

/** Builds one `JobCall` per name, in the order in which the names were first stored. */
export function callsOf(
  codec: JobCodec,
  entries: readonly StepEntry[],
): { steps: JobStep[]; calls: JobCall[] } {
  const byName = new Map<string, StepEntry[]>();
  for (const entry of entries) byName.set(entry.name, [...byName.get(entry.name) ?? [], entry]);
  const calls = [...byName.values()].flatMap((own) => callOf(codec, own) ?? []);
  return { steps: calls.filter((call) => call.kind !== "failed" && call.kind !== "wait"), calls };
}

/** A wait's end as Unix time; `undefined` if it is so far ahead that it stands for never. */
export function endOf<Time extends number | bigint>(untilMs: Time | undefined): Time | undefined {
  return Number(untilMs) < JOB_LIMITS.timeMs ? untilMs : undefined;
}

/** Says that a job waits because of `retryAfter`; `undefined` if it waits for another reason. */
export function deferralOf(job: JobEntry, pause: Pause | undefined): string | undefined {
  if (job.state !== "retrying") return undefined;
  const failedMs = job.errors?.at(-1)?.at_ms;
  // A job that has failed or was parked since is due at another time.
  const isLatest = pause !== undefined && Number(failedMs ?? 0) <= pause.at &&
    (!job.parked || (pause.awaited !== undefined && job.due_ms! <= pause.until + LATE_MS));
  if (isLatest) {
    const times = pause.count === 1 ? "once" : `${pause.count} times`;
    return `the handler has called retryAfter ${times}${pause.why ? `, last ${pause.why}` : ""}`;
  }
  if (job.parked || failedMs !== undefined) return undefined;
  return "the worker has deferred the job without a failure, as retryAfter does";
}

function callOf(codec: JobCodec, entries: readonly StepEntry[]): JobCall | undefined {
  const first = (kind: StepEntry["kind"]) => entries.find((entry) => entry.kind === kind);
  const time = (name: string, ms: number | undefined): object =>
    ms === undefined ? {} : { [name]: new Date(ms) };
  const failed = entries.filter(({ kind }) => kind === "failed");
  const failures = failed.map(({ at, run, reason, failure }) => (
    { at: new Date(at), ...time("runAt", run), message: String(reason ?? failure?.message) }
  ));
  const main = first("step") ?? first("sleep") ?? first("planned") ?? first("wait") ??
    first("received") ?? failed[0];
  if (main === undefined) return undefined;
  const { kind, name, at, run, since, until, children, data } = main;
  const step = { name, at: new Date(at), ...time("runAt", run), ...failed[0] && { failures } };
  if (kind === "step") {
    return { kind, ...step, ...time("startedAt", since), ...decoded(codec, "result", data) };
  }
  if (kind === "sleep") return { kind, ...step, until: new Date(until!) };
  if (kind === "failed") return { kind, ...step, ...time("retryAt", entries.at(-1)!.until) };
  if (kind !== "planned") {
    const received = first("received");
    const value = received?.data && withoutMarks(received.data);
    const end = { ...time("endedAt", received?.at), ...decoded(codec, "value", value) };
    const timedOut = received?.timedOut && { timedOut: true };
    return { kind: "wait", ...step, ...time("until", endOf(until)), ...end, ...timedOut };
  }
  if (!children) return undefined;
  const { namespace, queue, group, count } = children;
  const idPrefix = childId(children, 0).slice(0, -1);
  const results = first("results");
  const end = { done: results !== undefined || count === 0, ...time("endedAt", results?.at) };
  return { kind: "children", ...step, namespace, queue, group, count, idPrefix, ...end };
}
