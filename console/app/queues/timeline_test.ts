// The order of a job's timeline, its runs, and what a parked job waits for.

import type { JobCall, JobInfo } from "@felix/client";
import { assertEquals } from "@std/assert";
import { lastRunMs, timelineOf, waitsOf } from "./timeline.ts";

const at = (ms: number) => new Date(ms);
const stored = (name: string, ms: number, runMs: number) => ({
  name,
  at: at(ms),
  runAt: at(runMs),
});
const failed = (...times: number[]) => ({
  failures: times.map((ms) => ({ at: at(ms), message: "no" })),
});
const logs = (...times: number[]) => times.map((ms) => ({ at: at(ms), attempt: 1, text: "" }));

function job(members: Partial<JobInfo>): JobInfo {
  return { id: "a", state: "parked", priority: 0, attempts: 1, ...members };
}

function shown(members: Partial<JobInfo>): string {
  return timelineOf(job(members)).map((moment) =>
    moment.kind === "run" ? "|" : moment.kind === "call" ? moment.call.name : moment.kind
  ).join(" ");
}

Deno.test("moments are in time order, and each run begins where its calls say", () => {
  const calls: JobCall[] = [
    { kind: "wait", name: "early", at: at(5), endedAt: at(5) },
    { kind: "step", ...stored("load", 19, 11), startedAt: at(12) },
    { kind: "step", ...stored("pay", 41, 40), ...failed(20, 30) },
    { kind: "sleep", ...stored("nap", 42, 40), until: at(50) },
    { kind: "failed", ...stored("mail", 52, 51), ...failed(52) },
    { kind: "wait", ...stored("ok", 54, 51), until: at(99), endedAt: at(60) },
  ];
  assertEquals(
    shown({ calls, logs: logs(10, 15, 50, 53), addedAt: at(1), finishedAt: at(61) }),
    "added received | log load log failure | failure | pay nap | log failure log ok received " +
      "finished",
  );
});

Deno.test("a failed attempt ends a run, and a wait beside a running step does not", () => {
  const errors = [{ attempt: 1, at: at(2), message: "", stack: "" }];
  assertEquals(shown({ errors, logs: logs(1, 3) }), "| log attempt | log");
  const calls: JobCall[] = [
    { kind: "sleep", ...stored("nap", 2, 1), until: at(9) },
    { kind: "step", ...stored("load", 4, 1) },
  ];
  assertEquals(shown({ calls, logs: logs(3) }), "| nap log load");
});

Deno.test("a parked job waits for the calls that have not ended", () => {
  const set = { namespace: "n", queue: "q", group: "g", count: 1, idPrefix: "", done: false };
  const calls: JobCall[] = [
    { kind: "children", ...stored("caught", 1, 1), ...set, ...failed(2) },
    { kind: "children", ...stored("done", 3, 1), ...set, done: true },
    { kind: "sleep", ...stored("over", 3, 1), until: at(9) },
    { kind: "failed", ...stored("given up", 3, 1), ...failed(3) },
    { kind: "wait", ...stored("answered", 3, 1), until: at(99), endedAt: at(4) },
    { kind: "children", ...stored("children", 5, 1), ...set },
    { kind: "children", ...stored("retried", 5, 1), ...set, ...failed(7) },
    { kind: "sleep", ...stored("sleep", 5, 1), until: at(99) },
    { kind: "failed", ...stored("back-off", 5, 1), ...failed(5), retryAt: at(99) },
    { kind: "wait", ...stored("value", 5, 1), until: at(99) },
  ];
  assertEquals(
    waitsOf(job({ calls }), 10).map(({ name }) => name),
    ["children", "retried", "sleep", "back-off", "value"],
  );
  assertEquals(waitsOf(job({ calls, state: "dead" }), 10), []);
});

Deno.test("the last run of a discarded job does not include the time that it was dead", () => {
  const times = { startedAt: at(10), finishedAt: at(9000) };
  const errors = [{ attempt: 1, at: at(15), message: "no", stack: "no" }];
  assertEquals(lastRunMs(job({ ...times, state: "cancelled", errors })), 5);
  assertEquals(lastRunMs(job({ ...times, state: "cancelled" })), undefined);
  assertEquals(lastRunMs(job({ ...times, state: "completed" })), 8990);
});
