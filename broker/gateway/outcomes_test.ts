// Every route that sends a request, against every fault of the client's table: `outcome` is
// `refused` only if no broker can have applied a write (spec/http.md §3). The handlers run in
// memory, on a client of scripted brokers.

import { assert, assertEquals } from "@std/assert";
import { type Fault, FAULTS, underFault } from "../../tests/scripted/faults.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { describe } from "./problem.ts";
import { bodyOf, queryOf } from "./route.ts";
import { ROUTES } from "./routes/all.ts";
import { SmallSources } from "./small_sources.ts";

const PARAMS = {
  ...{ stream: "orders", queue: "orders", cache: "sessions", key: "k", id: "j", name: "n" },
  receipt: btoa("[0,0,1,1,null,null,{}]").replaceAll("=", ""),
};
const LARGE = "x".repeat(2000);

/** A route's body. One that takes `value` is also sent above the broker's frame limit. */
type Body = (value: string) => unknown;

const READS = [
  ...["getEntry", "getCounter", "readRecords", "followRecords", "claimJobs", "getJob"],
  ...["listJobs", "countJobs", "getQueueSettings", "listSchedules", "followOutput"],
  // These write only after a read, which is the request that fails.
  ...["retryDeadJobs", "runSchedule", "writeOutput"],
];
const WRITES: Record<string, Body> = {
  putEntry: (value) => value,
  deleteEntry: () => ({}),
  touchEntry: () => ({ ttlMs: 1000 }),
  clearCache: () => ({ prefix: "a" }),
  addToCounter: () => ({}),
  deleteCounter: () => ({}),
  publish: (value) => ({ data: value }),
  addJobs: (value) => ({ data: value }),
  cancelJob: () => ({}),
  cancelJobs: () => ({}),
  retryJob: () => ({}),
  sendValue: (value) => ({ data: value }),
  extendClaim: () => ({ visibilityMs: 1000 }),
  reportProgress: () => ({ progress: 1 }),
  completeJob: (value) => ({ result: value }),
  failJob: (value) => ({ error: value, delayMs: 1 }),
  pauseQueue: () => ({}),
  resumeQueue: () => ({}),
  putQueue: () => ({ concurrency: 1 }),
  putSchedule: (value) => ({ everyMs: 1000, data: value }),
  deleteSchedule: () => ({}),
};
const QUERIES: Record<string, Record<string, string[]>> = {
  listJobs: { state: ["waiting"] },
  cancelJobs: { key: ["k"] },
  writeOutput: { from: ["0"] },
};
/** Routes whose write goes to the control plane, not to a broker. */
const OTHERS = ["createToken", "putStream", "putCache"];
const REQUEST = {
  rules: null,
  smallSources: new SmallSources(),
  exchange: { read: <Result>(_: unknown, read: () => Promise<Result>) => read() },
  currentRules: () => Promise.resolve(null),
  header: () => undefined,
  signal: () => new AbortController().signal,
};

async function check(id: string, fault: Fault): Promise<void> {
  const route = ROUTES.find((route) => route.id === id)!;
  const content = WRITES[id];
  const isTooLarge = fault === "above the broker's frame limit";
  if (isTooLarge && !content?.length) return;
  const text = JSON.stringify(
    content?.(isTooLarge ? LARGE : "v") ?? (id === "writeOutput" ? [] : {}),
  );
  const body = bodyOf(route, new TextEncoder().encode(text));
  const query = queryOf(route, QUERIES[id] ?? {});
  const { error } = await underFault(fault, (client) => {
    const felix = client.namespace("default");
    const call = { client, felix, params: PARAMS, query, body, ...REQUEST };
    return Promise.resolve(() => route.handle(call));
  }, { findsJob: id === "cancelJob" || id === "retryJob" });
  const problem = describe(error);
  assert(problem !== null, `${error}`);
  const isInDoubt = FAULTS[fault] && content !== undefined;
  assertEquals(problem.outcome, isInDoubt ? "unknown" : "refused", problem.detail);
  if (isInDoubt) assertEquals([problem.status, problem.code], [504, "outcome_unknown"]);
  else if (isTooLarge) assertEquals(problem.code, "limit_exceeded");
  else assertEquals(problem.status, fault.endsWith("refused") ? 403 : 503, problem.detail);
}

// A caller that has disconnected receives no response.
for (const fault of Object.keys(FAULTS).filter((fault) => fault !== "aborted in flight")) {
  test(`the outcome of every route is true when its request is ${fault}`, async () => {
    const wrong: string[] = [];
    for (const id of [...READS, ...Object.keys(WRITES)]) {
      await check(id, fault as Fault)
        .catch((error) => wrong.push(`${id}: ${error.message.replace(/\s+/g, " ")}`));
    }
    assert(wrong.length === 0, wrong.join("\n"));
  });
}

Deno.test("every route is in the table", () => {
  const listed = [...READS, ...Object.keys(WRITES), ...OTHERS];
  assertEquals(listed.sort(), ROUTES.map(({ id }) => id).sort());
});
