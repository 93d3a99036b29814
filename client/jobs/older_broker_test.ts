// Jobs with an expiry, continued lists, reruns and values on a broker of 0.4.0 (spec/jobs.md §6,
// §7, §8).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { JobError, UnsupportedError } from "../errors/classes.ts";
import { connectTo } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { on } from "../testing/scripts.ts";
import { listJobs } from "./job_list.ts";
import type { FelixQueue } from "./queue_handle.ts";

const JOB = { state: "completed", priority: 0, attempts: 1 } as const;

test("an older broker refuses only the jobs with an expiry, and serves requests", async () => {
  const expiries: (bigint | undefined)[] = [];
  const types = ["deno.job_add", "deno.job_add_strict", "deno.job_get"] as const;
  await using broker = await ScriptedBroker.start(on(types, (stream, message) => {
    const { type, request_id } = message;
    if (type === "deno.job_get") stream.send({ type: "deno.job_page", request_id, jobs: [JOB] });
    else if (type !== "deno.job_add") {
      stream.send({ type: "unsupported", request_type: type, request_id });
    } else if (message.jobs[0]!.awaited && expiries.push(message.jobs[0]!.expires_in_ms) === 1) {
      stream.refuse("shard_unavailable", "retry");
    } else {
      const jobs = message.jobs.map(() => ({ offset: 0n }));
      stream.send({ type: "deno.job_added", request_id, jobs });
    }
  }));
  await using client = await connectTo(broker, { reconnect: {} });
  const queue = client.queue("orders");
  await Promise.all([
    queue.add(1),
    assertRejects(() => queue.add(2, { expiresInMs: 5 }), UnsupportedError, "expiresInMs"),
    queue.add(3),
  ]);
  await queue.request(4, { timeoutMs: 60_000 });
  assert(expiries[1]! < expiries[0]!, "a retry has only the time that is left");
});

test("an older broker refuses only the jobs that wait for another", async () => {
  const types = ["deno.job_add", "deno.job_add_waiting"] as const;
  await using broker = await ScriptedBroker.start(on(types, (stream, message) => {
    const { type, request_id } = message;
    const jobs = message.jobs.map(() => ({ offset: 0n }));
    if (type === "deno.job_add") stream.send({ type: "deno.job_added", request_id, jobs });
    else stream.send({ type: "unsupported", request_type: type, request_id });
  }));
  await using client = await connectTo(broker);
  const queue = client.queue("orders");
  await Promise.all([
    queue.add(1, { id: "a", overlap: "allow" }),
    assertRejects(() => queue.add(2, { id: "b", overlap: "wait" }), UnsupportedError, "0.11.0"),
    queue.add(3),
  ]);
});

test("an older broker refuses only the jobs with a priority outside 0 to 7", async () => {
  await using broker = await ScriptedBroker.start(on("deno.job_add", (stream, message) => {
    const { request_id, jobs } = message;
    if (jobs.some(({ priority = 0 }) => priority > 7)) {
      stream.refuse("invalid_request", "fatal", "priority must be 0 to 7");
    } else {stream.send({
        type: "deno.job_added",
        request_id,
        jobs: jobs.map(() => ({ offset: 0n })),
      });}
  }));
  await using client = await connectTo(broker);
  const queue = client.queue("orders");
  await Promise.all([
    queue.add(1, { priority: 7 }),
    assertRejects(() => queue.add(2, { priority: -1 }), UnsupportedError, "0.6.0"),
    queue.add(3),
  ]);
});

test("a list continues inside a page of an older broker", async () => {
  await using broker = await ScriptedBroker.start(on("deno.job_list", (stream, message) => {
    const { request_id, after = "0" } = message;
    const jobs = [0n, 1n, 2n].map((at) => ({ ...JOB, offset: BigInt(after) + at }));
    stream.send({ type: "deno.job_page", request_id, jobs, ...after === "0" && { next: "3" } });
  }));
  await using client = await connectTo(broker);
  const link = await (client.queue("orders") as FelixQueue<unknown, unknown>).link();
  const [ids, cursors]: [string[], string[]] = [[], []];
  for await (const { job, cursor } of listJobs(link, "completed", {})) {
    ids.push(job.id);
    cursors.push(cursor());
  }
  for (const [at, cursor] of cursors.entries()) {
    const rest = await Array.fromAsync(listJobs(link, "completed", {}, { cursor, skip: 1 }));
    assertEquals(rest.map(({ job }) => job.id), ids.slice(at + 1));
  }
});

test("an older broker refuses a rerun, and a value for a delayed job", async () => {
  const types = ["deno.job_get", "deno.job_rerun", "deno.job_send", "group_redrive"] as const;
  const script = on(types, (stream, { type, request_id }) => {
    const jobs = [{ ...JOB, state: "dead", offset: 0n } as const];
    if (type === "deno.job_get") stream.send({ type: "deno.job_page", request_id, jobs });
    else if (type !== "deno.job_send") {
      stream.send({ type: "unsupported", request_type: type, request_id });
    } else stream.send({ type: "deno.job_sent", request_id, outcome: "delayed" });
  });
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker);
  const [job, needs] = [client.queue("orders").job("0@0"), "needs brokers of 0.5.0 or later"];
  await assertRejects(() => job.retry({ rerun: ["ship"] }), UnsupportedError, `rerun ${needs}`);
  assertEquals(script.seen, 2, "no plain retry takes the place of the rerun");
  await assertRejects(() => job.send("approval", true), JobError, `a value ${needs}`);
});

test("options that an older broker would ignore are refused", async () => {
  const types = ["deno.queue_describe", "deno.schedule_upsert"] as const;
  await using broker = await ScriptedBroker.start(on(types, (stream, { type, request_id }) => {
    const counts = { delayed: 0n, waiting: 0n, active: 0n, retrying: 0n, dead: 0n };
    if (type === "deno.schedule_upsert") {
      stream.send({ type: "unsupported", request_type: type, request_id });
    } else stream.send({ type: "deno.queue_info", request_id, settings: {}, ...counts });
  }));
  await using client = await connectTo(broker);
  const queue = client.queue("orders");
  const calls = [
    () => queue.drain({ retrying: false }),
    () => queue.schedule("a", { everyMs: 1000, offsetMs: 1 }, 0),
    () => queue.work(() => {}, { rate: { max: 1, perMs: 1 } }).done,
  ];
  for (const call of calls) await assertRejects(call, UnsupportedError, "deno_job_options");
});
