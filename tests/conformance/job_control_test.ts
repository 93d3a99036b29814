// Timeouts, progress, events, back-offs, batches and bounded schedules on a real broker
// (spec/jobs.md §3, §4, §9).

import type { Job } from "@felix/client";
import { InvalidArgumentError, JobError, NotFoundError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const HOUR_MS = 3_600_000;
const SOON = { timeoutMs: 60_000 };
const YEAR = { baseMs: 4_000_000_000 };

const aborted = ({ signal }: Job) =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve(signal.reason.code)));

testsOnOneBroker("job control", { durable: true }, {
  "an attempt that times out fails and aborts job.signal": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    const reasons: unknown[] = [];
    await using _ = queue.work(async (job) => {
      if (job.data === "listens") reasons.push(await aborted(job));
      await new Promise(() => {});
    }, { timeoutMs: 50, concurrency: 1, retry: { baseMs: 1 } });
    const listens = await queue.add("listens", { attempts: 2 });
    const hangs = await queue.add("hangs", { attempts: 1, attemptTimeoutMs: 70 });
    await assertRejects(() => listens.result(SOON), JobError, "timed out after 50 ms");
    await assertRejects(() => hangs.result(SOON), JobError, "timed out after 70 ms");
    assertEquals(reasons, ["timeout", "timeout"]);
  }),

  "simultaneous retries count each dead job once, and none fails": onQueue(async (queue) => {
    const jobs = await queue.addMany(
      Array.from({ length: 20 }, (_, data) => ({ data, attempts: 1 })),
    );
    await using worker = queue.work(() => Promise.reject(new Error("down")), { onError() {} });
    await poll(async () => (await queue.counts()).dead === jobs.length);
    await worker.stop();
    const retries = [queue.retryDead(), queue.retryDead(), ...jobs.map((job) => job.retry())];
    const counts = (await Promise.all(retries)).map(Number);
    assertEquals(counts.reduce((sum, count) => sum + count), jobs.length);
  }),

  "follow yields the data that a job has restarted with": onQueue(async (queue) => {
    const updates = (await queue.add(1)).follow()[Symbol.asyncIterator]();
    let last = (await updates.next()).value;
    await using _ = queue.work(async (job) => {
      if (job.data === 1) await job.restart(2);
    });
    for (let next; !(next = await updates.next()).done;) last = next.value;
    assertEquals([last.state, last.data], ["completed", 2]);
  }),

  "only a forced cancel stops a running job; it aborts job.signal": onQueue(async (queue) => {
    const [started, reason] = [Promise.withResolvers<void>(), Promise.withResolvers<unknown>()];
    await using _ = queue.work(async (job) => {
      started.resolve();
      reason.resolve(await aborted(job));
      return "too late";
    }, { visibilityMs: HOUR_MS });
    const job = await queue.add(null);
    await started.promise;
    assertEquals([await job.cancel(), await job.cancel({ force: true })], [false, true]);
    assertEquals(await reason.promise, "job_cancelled");
    await assertRejects(() => job.result(SOON), JobError, "was cancelled");
  }),

  "progress and log lines can be followed, across attempts": onQueue(async (queue) => {
    const seen = Promise.withResolvers<void>();
    const job = await queue.add("data", { name: "export" });
    await using _ = queue.work(async (job) => {
      void job.log(`attempt of ${job.name}`);
      if (job.attempts === 1) throw new Error("again");
      await job.progress({ done: 1 });
      await seen.promise;
      void job.progress(1);
    }, { retry: { baseMs: 1 } });
    const infos = [];
    for await (const info of job.follow()) {
      infos.push(info);
      if ((info.progress as { done?: number })?.done === 1) seen.resolve();
    }
    const { state, data, name, progress, logs } = infos.at(-1)!;
    assertEquals([state, data, name, progress], ["completed", "data", "export", 1]);
    assertEquals(logs!.map(({ attempt, text }) => `${attempt} ${text}`), [
      "1 attempt of export",
      "2 attempt of export",
    ]);
  }),

  "a job's log retains at most its last hundred lines": onQueue(async (queue) => {
    await using _ = queue.work((job) => {
      for (let at = 0; at < 300; at++) void job.log(`${at}`.padEnd(job.data as number, "é"));
    });
    for (const [length, count] of [[0, 100], [5000, 30]]) {
      const job = await queue.add(length);
      await job.result(SOON);
      const { logs } = (await job.info())!;
      assertEquals([logs!.length, parseInt(logs!.at(-1)!.text)], [count, 299]);
    }
  }),

  "queue.events() reports each state change of a job, in order": onQueue(async (queue) => {
    using events = await queue.events();
    await queue.add(null, { id: "a", delayMs: 1, attempts: 2 });
    await using _ = queue.work(async (job) => {
      await job.sleep("nap", 300);
      if (job.attempts === 2) await job.progress(1);
      throw new Error("no");
    }, { onError: () => ({ nack: { delayMs: 1 } }) });
    const types = [];
    for await (const event of events) {
      assert(event.type !== "gap" && event.id === "a");
      types.push(event.type);
      if (event.type === "dead") await queue.job("a").cancel();
      if (event.type === "cancelled") break;
    }
    assertEquals(
      types.join(" "),
      "delayed waiting active parked active retrying active progress dead cancelled",
    );
  }),

  "retryAfter uses no attempt, and can delay all jobs of the key": onQueue(async (queue) => {
    const runs: string[] = [];
    await using _ = queue.work(async (job) => {
      const isFirst = runs.push(`${job.data}#${job.attempts}`) === 1;
      if (isFirst) await job.retryAfter(HOUR_MS, { wholeKey: true });
    }, { concurrency: 1 });
    const first = await queue.add("a1", { key: "a", attempts: 1 });
    await poll(async () => (await first.info())!.state === "retrying");
    const second = await queue.add("a2", { key: "a" });
    await (await queue.add("b1", { key: "b" })).result(SOON);
    assertEquals(await first.promote(), true);
    await second.result(SOON);
    assertEquals(runs, ["a1#1", "b1#1", "a1#1", "a2#1"]);
  }),

  "a per-key rate limit does not affect other keys": onQueue(async (queue) => {
    const keyRate = { max: 2, perMs: HOUR_MS };
    assertEquals((await queue.configure({ keyRate })).keyRate, keyRate);
    const jobs = await queue.addMany([..."aaaab"].map((key) => ({ key, data: key })));
    const runs: unknown[] = [];
    await using _ = queue.work(({ key }) => void runs.push(key));
    await Promise.all([0, 1, 4].map((at) => jobs[at]!.result(SOON)));
    assertEquals([runs.sort().join(""), (await queue.counts()).waiting], ["aab", 2]);
    await queue.configure({ keyRate: null });
    assertEquals((await queue.configure({ keySlots: "running" })).keySlots, "running");
    assertEquals((await queue.configure({ keySlots: null })).keySlots, undefined);
    await jobs[3]!.result(SOON);
  }),

  "back-off precedence is job, then worker, then queue": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD, /ignores a string/);
    assertEquals((await queue.configure({ backoff: YEAR })).backoff?.maxMs, YEAR.baseMs);
    const fail = () => Promise.reject(new Error("no"));
    const isLong = async (options: object, retry = {}) => {
      await using _ = queue.work(fail, { retry });
      const job = await queue.add(null, { attempts: 2, ...options });
      return await poll(async () => {
        const { state, dueAt } = (await job.info())!;
        return state === "dead" ? "no" : +dueAt! > Date.now() + 2000 && "yes";
      });
    };
    assertEquals(await isLong({}), "yes");
    assertEquals(await isLong({}, { baseMs: 1 }), "no");
    assertEquals(await isLong({ backoff: YEAR }, { baseMs: 1 }), "yes");
    assertEquals(await isLong({ backoff: { baseMs: 1 } }), "no");
    await assertRejects(() => queue.add(0, { backoff: "5" as never }), InvalidArgumentError);
  }),

  "when one job of a workBatch() call fails, only it is retried": onQueue(async (queue) => {
    const jobs = await queue.addMany(Array.from({ length: 25 }, (_, data) => ({ data })));
    const sizes: number[] = [];
    await using _ = queue.workBatch((batch) => {
      sizes.push(batch.length);
      return batch.map(({ data, attempts }) =>
        data === 3 && attempts === 1 ? new Error("no") : [data, attempts]
      );
    }, { size: 10, retry: { baseMs: 1 } });
    const results = await Promise.all(jobs.map((job) => job.result(SOON)));
    assertEquals(results, jobs.map((_, at) => [at, at === 3 ? 2 : 1]));
    assertEquals([Math.max(...sizes), sizes.reduce((sum, size) => sum + size)], [10, 26]);
  }),

  "a batch's timeout starts with its handler, and frees its slot": onQueue(async (queue) => {
    const calls: unknown[] = [];
    await using _ = queue.workBatch((batch) => {
      calls.push(batch.map(({ attempts }) => attempts));
      return calls.length === 1 ? new Promise(() => {}) : ["done"];
    }, { lingerMs: 300, timeoutMs: 100, retry: { baseMs: 1 } });
    assertEquals([await (await queue.add(0)).result(SOON), calls], ["done", [[1], [2]]]);
  }),

  "a batch is not repeated for a return value without an error": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    const returned = [{ rowCount: 1 }, "x", null, [1, 2], [1, new Error("no")], new Error("no")];
    await using _ = queue.workBatch(([job]) => returned[job!.data as number] as never, { size: 1 });
    const jobs = await queue.addMany(returned.map((_, data) => ({ data, attempts: 1 })));
    assertEquals(
      await Promise.all(jobs.map((job) => job.result(SOON).catch(({ code }) => code))),
      [undefined, undefined, undefined, "job_result_unusable", "job_dead", "job_dead"],
    );
  }),

  "a job that waits for its batch uses no attempt if its worker stops or dies": async (
    broker,
    namespace,
  ) => {
    await using client = await connectTo(broker, { namespace });
    const queue = client.queue("events");
    const job = await queue.add(0, { attempts: 1 });
    const options = { lingerMs: HOUR_MS, drainMs: HOUR_MS, visibilityMs: 900 };
    const stopped = queue.workBatch(() => {}, options);
    await poll(() => stopped.stats().running === 1);
    await stopped.stop();
    // Without a heartbeat the claim lapses, as if the worker had died.
    const silent = queue.workBatch(() => {}, { ...options, heartbeat: false, size: 2, waitMs: 0 });
    await poll(() => silent.stats().running === 1);
    await using _ = queue.work(({ attempts }) => attempts);
    assertEquals(await job.result(SOON).finally(() => silent.stop()), 1);
  },

  "a batch leaves out a job that was cancelled or is invalid": onQueue(async (queue, client) => {
    using _warnings = captureWarnings(DEAD);
    const validate = (value: unknown) =>
      Promise.resolve(value === "invalid" ? { issues: [{ message: "no" }] } : { value });
    const schema = { "~standard": { version: 1 as const, vendor: "test", validate } };
    const seen: unknown[] = [];
    const jobs = await queue.addMany(["cancelled", "invalid", "valid"].map((data) => ({ data })));
    await using worker = client.queue("events", { schema }).workBatch(
      (batch) => batch.map(({ data }) => (seen.push(data), data)),
      { lingerMs: 2000 },
    );
    await poll(() => worker.stats().running === 3);
    assert(await jobs[0]!.cancel({ force: true }));
    assertEquals([await jobs[2]!.result(SOON), seen], ["valid", ["valid"]]);
  }),

  "schedules obey startAt, endAt and count, and can run on demand": onQueue(async (queue) => {
    const startAt = new Date(Math.ceil(Date.now() / HOUR_MS + 5) * HOUR_MS);
    await queue.schedule("later", { everyMs: HOUR_MS, startAt, overlap: "skip" }, 1, { name: "n" });
    await queue.schedule("over", { everyMs: 100, endAt: 1 }, 2);
    await queue.schedule("twice", { everyMs: 100, count: 2 }, 3);
    await poll(async () => (await queue.schedules())[2]!.nextAt === null);
    assertEquals(await queue.schedules(), [
      { name: "later", everyMs: HOUR_MS, startAt, overlap: "skip", data: 1, nextAt: startAt },
      { name: "over", everyMs: 100, endAt: new Date(1), data: 2, nextAt: null },
      { name: "twice", everyMs: 100, count: 2, fired: 2, data: 3, nextAt: null },
    ]);
    assertEquals((await (await queue.runSchedule("later")).info())!.name, "n");
    assertEquals(await Array.fromAsync(queue.jobs("waiting"), ({ data }) => data), [3, 3, 1]);
    await assertRejects(() => queue.runSchedule("none"), NotFoundError);
    await using _ = queue.work(({ schedule }) => [schedule?.name, Date.now() - +schedule!.at]);
    const [name, ageMs] = await (await queue.runSchedule("twice")).result(SOON) as [string, number];
    assertEquals([name, ageMs < 60_000], ["twice", true]);
  }),

  "a list can fetch previews instead of whole payloads": onQueue(async (queue) => {
    await queue.addMany([{ data: "short" }, { data: "x".repeat(100_000) }]);
    const jobs = await Array.fromAsync(queue.jobs("waiting", { previewBytes: 8 }));
    assertEquals(jobs.map(({ data, preview }) => data ?? preview), ["short", '"xxxxxxx']);
  }),
});
