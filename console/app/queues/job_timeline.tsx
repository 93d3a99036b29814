// A job's timeline, and what a parked job waits for.

import type { JobCall } from "@felix/client";
import type { ComponentChildren, JSX } from "preact";
import { count, duration, plural, time } from "../ui/format.ts";
import { Badge, Card, type Tone } from "../ui/layout.tsx";
import { Payload } from "../ui/payload.tsx";
import { usePage } from "../ui/table.tsx";
import { Rerun, SendValue } from "./job_actions.tsx";
import { type Job, type Queue, TONES } from "./queue.ts";
import { barOf, endOf, type Moment, namesFrom, timelineOf, type Wait } from "./timeline.ts";

const PAGE_MOMENTS = 200;
const WAITS = {
  wait: "Value",
  sleep: "Sleep",
  children: "Children",
  failed: "Back-off",
  pause: "Pause",
} as const;

/** How a moment is drawn. `pending` marks a call that the job waits for. */
interface Row {
  readonly label: string;
  readonly tone?: Tone | "pending" | undefined;
  readonly name?: string;
  readonly note?: string | undefined;
  readonly body?: ComponentChildren;
  readonly tookMs?: number | undefined;
}

interface WaitsProps {
  readonly queue: Queue;
  readonly job: Job;
  readonly waits: readonly Wait[];
  readonly onDone: () => void;
}

function between(start: Date | undefined, end: Date | undefined): number | undefined {
  return start && end && Math.max(0, +end - +start);
}

function payload(value: unknown): ComponentChildren {
  return value instanceof Uint8Array && value.length > 0 && <Payload bytes={value} />;
}

function callRow(call: JobCall, isPending: boolean): Row {
  const { name, at } = call;
  const tone = isPending ? "pending" : undefined;
  switch (call.kind) {
    case "sleep": {
      const note = `until ${time(call.until)}`;
      return { label: "Sleep", tone, name, note, tookMs: between(at, call.until) };
    }
    case "wait": {
      const note = `for a value${call.until ? `, until ${time(call.until)}` : ""}`;
      return { label: "Wait", tone, name, note, tookMs: between(at, call.endedAt) };
    }
    case "children": {
      const note = `${count(call.count)} in ${call.queue}${call.done ? ", all completed" : ""}`;
      const tookMs = between(at, call.endedAt ?? call.failures?.at(-1)?.at);
      return { label: "Children", tone: call.done ? "good" : tone, name, note, tookMs };
    }
    default: {
      const { result, startedAt, failures } = call as JobCall & { kind: "step" };
      const note = failures && `after ${plural(failures.length, "failure")}`;
      const tookMs = between(startedAt, at);
      return { label: "Step", tone: "good", name, note, body: payload(result), tookMs };
    }
  }
}

function rowOf(moment: Exclude<Moment, { kind: "run" }>, job: Job, waits: readonly Wait[]): Row {
  switch (moment.kind) {
    case "added":
      return { label: "Added" };
    case "finished": {
      const label = job.state[0]!.toUpperCase() + job.state.slice(1);
      return { label, tone: TONES[job.state], tookMs: between(job.addedAt, moment.at) };
    }
    case "call":
      return callRow(moment.call, waits.some((wait) => wait === moment.call));
    case "received": {
      const { name, timedOut, value } = moment.call;
      if (timedOut) return { label: "Timed out", tone: "warn", name };
      return { label: "Received", tone: "good", name, body: payload(value) };
    }
    case "failure": {
      const { call, call: { name, failures = [] }, index } = moment;
      const retryAt = call.kind === "failed" && index === failures.length - 1 && call.retryAt;
      const note = retryAt ? `runs again at ${time(retryAt)}` : undefined;
      const label = call.kind === "children" ? "Child failed" : "Step failed";
      return { label, tone: "warn", name, note, body: <pre>{failures[index]!.message}</pre> };
    }
    case "attempt": {
      const { attempt, message, stack } = moment.failure;
      const body = (
        <details class="trace">
          <summary>Attempt {attempt}: {message.slice(0, 200)}</summary>
          <pre class="muted">{stack}</pre>
        </details>
      );
      return { label: "Run failed", tone: "bad", body };
    }
    case "log":
      return { label: "Log", body: <pre>{moment.text}</pre> };
  }
}

function Time({ at }: { at: Date }): JSX.Element {
  return <time dateTime={at.toISOString()} title={at.toISOString()}>{time(at)}</time>;
}

/** Everything that is stored about a job's runs, oldest first. */
export function Timeline({ queue, job, waits, onDone }: WaitsProps): JSX.Element {
  const all = timelineOf(job);
  const [moments, pager] = usePage("timeline", all, "entries", PAGE_MOMENTS);
  const whole = { startMs: +(all[0]?.at ?? 0), endMs: +(job.finishedAt ?? Date.now()) };
  /** Each call of a dead job can be rerun from its last moment. */
  const lastMoments = new Map(all.flatMap((each) => "call" in each ? [[each.call, each]] : []));
  return (
    <Card title="Timeline">
      <ol class="timeline" aria-label="Timeline">
        {moments.map((moment, index) => {
          if (moment.kind === "run") {
            return (
              <li key={index} class="run">
                <Time at={moment.at} />
                <h3>Run {moment.number}</h3>
              </li>
            );
          }
          const { label, tone, name, note, body, tookMs } = rowOf(moment, job, waits);
          const lengthMs = tone === "pending" ? Infinity : tookMs;
          const bar = moment.kind === "call" && lengthMs !== undefined &&
            barOf(+moment.at, lengthMs, whole);
          const isLast = "call" in moment && lastMoments.get(moment.call) === moment;
          const rerun = job.state === "dead" && isLast && namesFrom(job, moment.call);
          return (
            <li key={index} data-tone={tone}>
              <Time at={moment.at} />
              <span class="label">{label}</span>
              <div>
                {name !== undefined && (
                  <p>
                    <strong>{name}</strong> <span class="muted">{note}</span>
                  </p>
                )}
                {body}
                {rerun && <Rerun queue={queue} job={job} names={rerun} onDone={onDone} />}
              </div>
              <span class="bar" aria-hidden="true">
                {bar && <i style={{ left: `${bar.left}%`, width: `${bar.width}%` }} />}
              </span>
              {tookMs !== undefined && <span class="took">{duration(tookMs)}</span>}
            </li>
          );
        })}
      </ol>
      {pager}
    </Card>
  );
}

function waitText(call: Wait): string {
  if (call.kind === "children") return `${count(call.count)} in ${call.queue}`;
  const end = endOf(call);
  if (end === undefined) return "no timeout";
  const verb =
    { wait: "times out", sleep: "ends", failed: "runs again", pause: "runs again" }[call.kind];
  return `${verb} in ${duration(Math.max(0, +end - Date.now()))}, at ${time(end)}`;
}

/** What a parked job waits for, in short. */
export function waitsText(waits: readonly Wait[]): string {
  return waits.map(({ kind, name }) => `${WAITS[kind]}: ${name}`).join(", ") || "–";
}

/** What a job waits for, with a button for each value. */
export function Waits({ queue, job, waits, onDone }: WaitsProps): JSX.Element {
  return (
    <Card title="Waiting for">
      <ul class="waits" aria-label="Waiting for">
        {waits.map((call) => (
          <li key={`${call.kind} ${call.name}`}>
            <Badge tone={call.kind === "failed" ? "warn" : undefined}>{WAITS[call.kind]}</Badge>
            <p>
              <strong>{call.name}</strong> <span class="muted">{waitText(call)}</span>
              {call.kind === "pause" && <small class="why">{call.why}</small>}
            </p>
            {call.kind === "wait" && (
              <SendValue queue={queue} job={job} name={call.name} onDone={onDone} />
            )}
          </li>
        ))}
      </ul>
    </Card>
  );
}
