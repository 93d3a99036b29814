// Bursts of calls on a broker that serves one lookup after another (spec/jobs.md §11).

import { assert, assertEquals, assertInstanceOf } from "@std/assert";
import { ScriptedBroker } from "../../../tests/scripted/scripted_broker.ts";
import { sleep, test } from "../../../tests/scripted/virtual_time.ts";
import { OutcomeUnknownError, TimeoutError } from "../../errors/classes.ts";
import { connectTo } from "../../testing/fixture.ts";
import { on } from "../../testing/scripts.ts";
import { bullmqBackend } from "../bullmq.ts";
import type { Backend } from "./backend.ts";
import { MAX_CALLS, Turns } from "./turns.ts";

const TIMEOUT_MS = 2 * MAX_CALLS;
const BURST = 4 * MAX_CALLS;

/** A `Queue` and a `Worker`, whose broker takes 1 ms for each of its first `served` lookups. */
async function open(resources: AsyncDisposableStack, served = Infinity) {
  const script = on(["deno.job_get", "deno.job_finished"], async (stream, { type, request_id }) => {
    if (type === "deno.job_finished") {
      stream.send({ type: "deno.job_offsets", request_id, offsets: [] });
    } else if (served-- > 0) {
      await sleep(1);
      stream.send({ type: "deno.job_page", request_id, jobs: [] });
    }
  });
  const broker = resources.use(await ScriptedBroker.start(script));
  const client = resources.use(await connectTo(broker));
  const factory = bullmqBackend(client, { timeoutMs: TIMEOUT_MS });
  const queue = factory<Backend>("orders", {});
  await queue.waitUntilReady();
  return { queue, worker: factory<Backend>("orders", {}) };
}

function burst<Result>(call: (id: string) => Promise<Result>): Promise<Result>[] {
  return Array.from({ length: BURST }, (_, at) => call(`job-${at}`));
}

const CALLS: Record<string, (queue: Backend, id: string) => Promise<unknown>> = {
  getJob: (queue, id) => queue.getJobData(id),
  getState: (queue, id) => queue.getState(id),
  getJobLogs: (queue, id) => queue.getJobLogs(id, 0, -1, true),
  waitUntilFinished: (queue, id) => queue.isFinished(id),
  remove: (queue, id) => queue.remove(id),
};

for (const [name, call] of Object.entries(CALLS)) {
  test(`a burst of ${name} outlasts the timeout, and a worker passes it`, async () => {
    await using resources = new AsyncDisposableStack();
    const { queue, worker } = await open(resources);
    let ended = 0;
    const all = Promise.all(burst((id) => call(queue, id).then(() => ended++)));
    await sleep(10);
    await worker.getState("own");
    assert(ended < 2 * MAX_CALLS, `the worker waited for ${ended} calls`);
    await all;
  });
}

test("a burst fails after one timeout if the broker is silent", async () => {
  await using resources = new AsyncDisposableStack();
  const { queue } = await open(resources, 0);
  const startMs = performance.now();
  const errors = await Promise.all(burst((id) => queue.getState(id).catch((error) => error)));
  assert(performance.now() - startMs < 2 * TIMEOUT_MS);
  for (const error of errors) assertInstanceOf(error, TimeoutError);
  assertEquals([errors.at(-1).retryable, errors.at(-1).outcomeUnknown], [true, false]);
});

test("a queue closes only when all its calls have ended", async () => {
  await using resources = new AsyncDisposableStack();
  const { queue } = await open(resources);
  let ended = 0;
  const all = Promise.all(burst((id) => queue.getState(id).then(() => ended++)));
  await queue.close();
  assertEquals(ended, BURST);
  await all;
});

test("calls start in their order, and one timeout among responses fails no other", async () => {
  const turns = new Turns(MAX_CALLS);
  const started: string[] = [];
  const ends = await Promise.allSettled(burst((id) =>
    turns.run(async () => {
      const isFirst = started.push(id) === 1;
      await sleep(isFirst ? 15 : 10);
      if (isFirst) throw new TimeoutError(15, { message: "slow", operation: "job.get" });
    })
  ));
  assertEquals(started, await Promise.all(burst((id) => Promise.resolve(id))));
  assertEquals(ends.filter(({ status }) => status === "rejected").length, 1);
});

test("unanswered writes fail the calls that have waited as long, and no later one", async () => {
  const turns = new Turns(1);
  const about = { message: "silent", operation: "queue.add" };
  const lost = turns.run(async () => {
    await sleep(100);
    throw new OutcomeUnknownError({ ...about, cause: new TimeoutError(100, about) });
  });
  const call = () => turns.run(() => Promise.resolve());
  const ends = await Promise.allSettled([lost, call(), sleep(50).then(call)]);
  assertEquals(ends.map(({ status }) => status), ["rejected", "rejected", "fulfilled"]);
});
