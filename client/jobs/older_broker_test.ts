// Jobs with an expiry, and lists that are continued, on a broker of 0.4.0 (spec/jobs.md §6, §7).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { UnsupportedError } from "../errors/classes.ts";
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
