// The life of a job through this repository's client: reserves, deploys, errors, references and
// retention (docs/queues.md).

import type { QueueHandle } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const DAY_MS = 86_400_000;
const WAIT = { timeoutMs: 60_000 };

const codeOf = async (call: () => Promise<unknown>) => (await assertRejects(call, FelixError)).code;
const numbers = (length: number) => Array.from({ length }, (_, data) => ({ data }));
const untilState = (job: ReturnType<QueueHandle["job"]>, state: string) =>
  poll(async () => (await job.info())?.state === state);

const env = { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1" };

testsOnOneBroker("job lifecycle", { durable: true, env }, {
  "a slow worker releases its prefetched jobs to an idle one": onQueue(async (queue) => {
    const jobs = await queue.addMany(numbers(1000));
    const gate = Promise.withResolvers<void>();
    let isStuck = false;
    await using _busy = queue.work(({ data }) => {
      if (data === 500) return (isStuck = true) && gate.promise;
    }, { concurrency: 1 });
    await poll(() => isStuck);
    await using _idle = queue.work(({ attempts }) => attempts);
    assertEquals(await jobs[501]!.result(WAIT), 1);
    await poll(async () => (await queue.counts()).waiting === 0);
    gate.resolve();
  }),

  "a worker starts no prefetched job after it is cancelled or the queue is paused": onQueue(
    async (queue) => {
      const jobs = await queue.addMany(numbers(1000));
      const gate = Promise.withResolvers<void>();
      let started = 0;
      await using _worker = queue.work(() => ++started === 500 && gate.promise, { concurrency: 1 });
      await poll(() => started === 500);
      await poll(() => jobs[500]!.cancel());
      await queue.pause();
      gate.resolve();
      await poll(async () => (await queue.counts()).active === 0);
      assertEquals([started, (await queue.counts()).waiting], [500, 499]);
    },
  ),

  "a job interrupted by a deploy uses no attempt": onQueue(async (queue) => {
    const job = await queue.add("report", { attempts: 1 });
    let signal: AbortSignal | undefined;
    const old = queue.work((job) => new Promise(() => signal = job.signal), { drainMs: 0 });
    await poll(() => signal !== undefined);
    await old.stop();
    assert(signal!.aborted);
    await using _next = queue.work(({ attempts }) => attempts, { drainMs: Infinity });
    assertEquals(await job.result(WAIT), 1);
  }),

  "claim expiry aborts job.signal; a handler that never reads it can still finish": onQueue(
    async (queue) => {
      await queue.configure({ attempts: 1 });
      const [aware, unaware] = await queue.addMany(numbers(2));
      const gate = Promise.withResolvers<void>();
      const signals: AbortSignal[] = [];
      await using _worker = queue.work(async (job) => {
        if (job.data === 0) signals.push(job.signal);
        await gate.promise;
        return "done";
      }, { heartbeat: false, visibilityMs: 4000 });
      await poll(async () => (await queue.counts()).dead === 2);
      await poll(() => signals[0]!.aborted);
      gate.resolve();
      await untilState(unaware!, "completed");
      assertEquals([await unaware!.result(), (await aware!.info())!.state], ["done", "dead"]);
    },
  ),

  "a retrying job shows its error and 3-day back-off; promote() runs it now": onQueue(
    async (queue) => {
      const job = await queue.add(1);
      await using _worker = queue.work(function chargeTheCard({ attempts }) {
        if (attempts === 1) throw new TypeError("fetch failed", { cause: { code: "ECONNRESET" } });
      }, { onError: () => ({ nack: { delayMs: 3 * DAY_MS } }) });
      await untilState(job, "retrying");
      const { error, errors, dueAt } = (await job.info())!;
      assertEquals([error, errors![0]!.attempt], ["TypeError: fetch failed", 1]);
      assertMatch(errors![0]!.stack, /chargeTheCard.*Caused by: \{"code":"ECONNRESET"\}/s);
      assert(dueAt!.getTime() > Date.now() + 2.9 * DAY_MS);
      assert(await job.promote());
      await job.result(WAIT);
      assertEquals([(await job.info())!.errors, await job.promote()], [errors, false]);
    },
  ),

  "a job with an unstorable result completes, but result() rejects": onQueue(async (queue) => {
    const loop: unknown[] = [];
    loop.push(loop);
    const results = [loop, "x".repeat(70_000)];
    const jobs = await queue.addMany(numbers(2));
    await using _worker = queue.work(({ data }) => results[data as number]);
    for (const job of jobs) {
      assertEquals(await codeOf(() => job.result(WAIT)), "job_result_unusable");
      const { state, attempts, resultError } = (await job.info())!;
      assertEquals([state, attempts], ["completed", 1]);
      assertMatch(resultError!, /circular|64 KiB/);
    }
  }),

  "a handle refers to the same job after its id is reused": onQueue(async (queue) => {
    const later = { id: "a", delayMs: DAY_MS };
    const first = await queue.add("first", later);
    const [listed] = await Array.fromAsync(queue.jobs("delayed"));
    assert(await queue.job("a").cancel());
    const second = await queue.add("second", later);
    assertEquals(await codeOf(() => first.result(WAIT)), "job_cancelled");
    assertEquals((await queue.job(listed!.ref!).info())!.state, "cancelled");
    assert(await second.promote());
    await untilState(second, "waiting");
    assert(await second.cancel());
    assertEquals((await queue.add("third", { id: "a" })).duplicate, false);
    const [old] = await Array.fromAsync(queue.jobs("cancelled"));
    assertEquals([old!.formerId, (await queue.job(old!.id).info())!.data], ["a", "second"]);
    assertEquals((await queue.job("a").info())!.data, "third");
  }),

  "a handle follows its job when that is rescheduled": onQueue(async (queue, client) => {
    const reschedule = (id: string, delayMs: number) =>
      client.queue(queue.name).add("new", { id, delayMs, replace: true });
    const [sooner, later, promoted] = await queue.addMany(
      ["sooner", "later", "promoted"].map((id) => ({ data: "old", id, delayMs: DAY_MS })),
    );
    const byId = queue.job("sooner");
    const { ref } = (await byId.info())!;
    await using _worker = queue.work(({ data }) => data);
    const waiting = sooner!.result(WAIT);
    await reschedule("sooner", 1);
    assertEquals([await waiting, await byId.result(WAIT)], ["new", "new"]);
    assertEquals((await queue.job(ref!).info())!.state, "cancelled");

    for (const days of [2, 3]) await reschedule("promoted", days * DAY_MS);
    assertEquals([await promoted!.promote(), await promoted!.result(WAIT)], [true, "new"]);

    await reschedule("later", 2 * DAY_MS);
    assertEquals([await later!.cancel(), (await queue.counts()).delayed], [true, 0]);
    await reschedule("later", DAY_MS);
    assertEquals((await later!.info())!.state, "cancelled");
  }),

  "drain() cancels waiting jobs; jobs() can list newest first": onQueue(async (queue) => {
    const jobs = await queue.addMany(numbers(250));
    await queue.addMany([1, 2].map((data) => ({ data, delayMs: data * DAY_MS })));
    const newest = (state: "cancelled" | "delayed") =>
      Array.fromAsync(queue.jobs(state, { newestFirst: true }), ({ data }) => data);
    assertEquals([await queue.drain(), await newest("delayed")], [250, [2, 1]]);
    assertEquals(await codeOf(() => jobs[0]!.result(WAIT)), "job_cancelled");
    assertEquals(await newest("cancelled"), numbers(250).map(({ data }) => data).reverse());
    assertEquals(await queue.drain({ delayed: true }), 2);
  }),

  "retention removes completed jobs but keeps an older dead job": onQueue(async (_, client) => {
    using _warnings = captureWarnings(DEAD);
    const queue = client.queue("events", { create: { retentionMs: 500 } });
    const dead = await queue.add("dead", { attempts: 1 });
    const done = await queue.addMany(numbers(20));
    let mayFail = true;
    await using _worker = queue.work(({ data }) => {
      if (data === "dead" && mayFail) throw new Error("no such mailbox");
    });
    const again = client.queue("events", { create: { retentionMs: DAY_MS } });
    await assertRejects(() => again.settings(), Error, "was created with retentionMs: 500,");
    await poll(async () => !("data" in (await done.at(-1)!.info())!));
    const { data, error } = (await dead.info())!;
    assertEquals([data, error], ["dead", "Error: no such mailbox"]);
    await queue.configure({ resultTtlMs: DAY_MS });
    mayFail = false;
    assert(await dead.retry());
    await dead.result(WAIT);
  }),

  "a worker whose group is deleted handles nothing twice": onQueue(async (queue, client) => {
    await queue.addMany(numbers(5));
    let handled = 0;
    const worker = queue.work(() => void handled++);
    const ended = codeOf(() => worker.done);
    await poll(() => handled === 5);
    await client.group("events", "workers").delete();
    assertEquals([await ended, handled], ["group_removed", 5]);
  }),
});
