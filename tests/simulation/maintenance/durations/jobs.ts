// What lasts in a queue: delays, limits, schedules, claims, steps and retention.

import type { JobOptions, QueueHandle, QueueSettings, WorkOptions } from "@felix/client";
import type { HandlerJob } from "@felix/client";
import { sleep } from "../../../support/poll.ts";
import { failure } from "../answer.ts";
import { END_MS, follow, LASTS_MS, orderOf, type Row, rowsOf } from "./row.ts";
import type { Scene, Time } from "./row.ts";

const DELAY = { delayMs: LASTS_MS };
/** A new leader restores a window of a minute or less with a margin, and a longer one exactly. */
const MINUTE = { max: 1, perMs: 60_000 };
const LONGER = { max: 1, perMs: 65_000 };

async function claim(queue: QueueHandle, visibilityMs?: number) {
  const [job] = await queue.claim({ waitMs: 0, ...visibilityMs && { visibilityMs } });
  return job;
}

/** The times at which a worker starts the queue's jobs. `run` counts from 1. */
async function starts(
  { queue, now, at }: Scene,
  handler: (job: HandlerJob, run: number) => unknown = () => {},
  options: WorkOptions = {},
): Promise<Time[]> {
  const times: Time[] = [];
  queue.work((job) => handler(job, times.push(now())), options);
  await at(END_MS);
  return [...times];
}

/** Adds one job, and returns the `starts`. */
function startsOfOne(options: JobOptions, ...worker: [Parameters<typeof starts>[1]?]) {
  return async (scene: Scene) => {
    await scene.queue.add(1, options);
    return await starts(scene, ...worker);
  };
}

/** Adds two jobs with one key to a queue with these settings, and returns the `starts`. */
function startsOfTwo(settings: Partial<QueueSettings>, ...worker: Tail<Parameters<typeof starts>>) {
  return async (scene: Scene) => {
    await scene.queue.configure(settings);
    await scene.queue.addMany([{ data: 1, key: "k" }, { data: 2, key: "k" }]);
    return await starts(scene, ...worker);
  };
}

type Tail<All> = All extends [unknown, ...infer Rest] ? Rest : never;

/** How long an id is refused after its job has completed. */
function dedupes(options: JobOptions) {
  return async ({ queue, when }: Scene) => {
    const add = () => queue.add(1, { id: 1, dedupeMs: LASTS_MS, ...options });
    await add();
    const [job] = await queue.claim();
    await job!.complete();
    return await when(async () => !(await add()).duplicate);
  };
}

/** The data of the jobs, in the order in which they are claimed with pauses between them. */
async function slowOrder({ queue, when }: Scene, count: number): Promise<unknown[]> {
  const order: unknown[] = [];
  await when(async () => {
    const job = await claim(queue);
    if (job === undefined) return false;
    await job.complete();
    await sleep(LASTS_MS / count);
    return order.push(job.data) === count;
  });
  return order;
}

/** How many jobs a worker starts once `LASTS_MS` have passed. */
async function startsLater(scene: Scene): Promise<number> {
  await scene.at(LASTS_MS);
  return (await starts(scene)).length;
}

const DELAYS: Record<string, Row["run"]> = {
  "delayMs, of a job": startsOfOne(DELAY),
  async "delayMs, of a failure"(scene) {
    await scene.queue.add(1);
    await (await claim(scene.queue))!.fail("bad", DELAY);
    return await starts(scene);
  },
  async "baseMs and maxMs, of a back-off"(scene) {
    await scene.queue.add(1, { attempts: 6, backoff: { baseMs: 8000, maxMs: 8000 } });
    return (await starts(scene, () => Promise.reject(new Error("bad")))).length;
  },
  "Job.sleep": startsOfOne({}, (job) => job.sleep("s", LASTS_MS)),
  "Job.retryAfter": startsOfOne({}, (job, run) => run === 1 && job.retryAfter(LASTS_MS)),
  "Job.retryAfter, for a key": startsOfTwo(
    { keyConcurrency: 1, keySlots: "running" },
    (job, run) => run === 1 && job.retryAfter(LASTS_MS, { wholeKey: true }),
  ),
  "timeoutMs, of HandlerJob.waitFor": startsOfOne(
    {},
    (job) => job.waitFor("s", { timeoutMs: LASTS_MS }),
  ),
  "delayMs, of HandlerJob.restart": startsOfOne(
    {},
    (job) => job.data === 1 && job.restart(2, DELAY),
  ),
  async "Job.children"(scene) {
    const runs: unknown[] = [];
    await scene.queue.add(0);
    await starts(scene, async (job) => {
      if (job.data === 0) await job.children("c", scene.queue, [1, 2, 3]);
      else await sleep(Number(job.data) * LASTS_MS / 3);
      runs.push([job.data, job.attempts]);
    }, { concurrency: 3 });
    return runs;
  },
  async "QueueHandle.pause"(scene) {
    await scene.queue.pause();
    await scene.queue.add(1);
    const resumed = scene.at(LASTS_MS).then(() => scene.queue.resume());
    return await Promise.all([starts(scene), resumed]);
  },
};

const EXPIRIES: Record<string, Row["run"]> = {
  "dedupeMs, of a job": dedupes({}),
  "dedupeMs, of a delayed job": dedupes({ delayMs: 100 }),
  async "expiresInMs"(scene) {
    await scene.queue.add(1, { expiresInMs: LASTS_MS - 1000 });
    await scene.queue.add(2, { expiresInMs: LASTS_MS + 6000 });
    return await startsLater(scene);
  },
  async "expiresInMs, of a retry"(scene) {
    await scene.queue.add(1, { expiresInMs: LASTS_MS - 1000 });
    await (await claim(scene.queue))!.fail("bad", { delayMs: 10_000 });
    return await startsLater(scene);
  },
  async "expiresInMs, of a lost claim"(scene) {
    await scene.queue.add(1, { expiresInMs: LASTS_MS - 1000 });
    await claim(scene.queue, 1000);
    return await startsLater(scene);
  },
  async "resultTtlMs"({ queue, when }) {
    await queue.configure({ resultTtlMs: LASTS_MS });
    const job = await queue.add(1);
    await (await claim(queue))!.complete(1);
    return await when(async () => (await job.info())?.result === undefined);
  },
  async "resultTtlMs, of steps, Job.progress and Job.log"({ queue, when }) {
    await queue.configure({ resultTtlMs: LASTS_MS });
    const job = await queue.add(1);
    queue.work(async (job) => {
      await job.step("s", () => 1);
      job.log("line");
      await job.progress(1);
    });
    await job.result();
    return await when(async () => {
      const info = await job.info({ steps: true });
      return !info?.steps?.length && !info?.logs?.length && info?.progress === undefined;
    });
  },
  async "resultTtlMs, of output"({ queue, when }) {
    await queue.configure({ resultTtlMs: LASTS_MS });
    const job = await queue.add(1);
    queue.work((job) => job.output.write("a"));
    await job.result();
    return await when(async () => (await Array.fromAsync(job.output()))[0]?.type === "end");
  },
  async "deadRetentionMs"({ queue, when }) {
    await queue.configure({ deadRetentionMs: LASTS_MS });
    await queue.add(1);
    await (await claim(queue))!.fail("bad", { retry: false });
    return await when(async () => (await queue.counts()).dead === 0);
  },
  async "retentionMs, of a queue"({ queue, stream, when }) {
    await queue.configure({ retentionMs: LASTS_MS });
    await queue.add(1);
    await (await claim(queue))!.complete(1);
    return await when(async () => (await stream.read()).records.length === 0);
  },
};

const SCHEDULES: Record<string, Row["run"]> = {
  async "everyMs, with a count"(scene) {
    await scene.queue.schedule("s", { everyMs: 10_000, count: 6 }, 1);
    return (await starts(scene)).length;
  },
  async "everyMs and offsetMs, of every second"(scene) {
    const startAt = Math.ceil(Date.now() / 1000) * 1000 + 1000;
    const rule = { everyMs: 1000, offsetMs: 500, startAt, endAt: startAt + 70_000 };
    await scene.queue.schedule("s", { ...rule, missed: "all" }, 1);
    return (await starts(scene)).length;
  },
  async "everyMs, without overlaps"(scene) {
    await scene.queue.schedule("s", { everyMs: 1000, overlap: "skip" }, 1);
    return (await starts(scene, () => sleep(END_MS), { concurrency: 2 })).length;
  },
  async "everyMs, with skipIfWaiting"({ queue, at }) {
    await queue.schedule("s", { everyMs: 1000, skipIfWaiting: true }, 1);
    await at(END_MS);
    return (await queue.counts()).waiting;
  },
};

const LIMITS: Record<string, Row["run"]> = {
  "rate, of a minute": startsOfTwo({ rate: MINUTE }),
  "rate, of more than a minute": startsOfTwo({ rate: LONGER }),
  "keyRate, of a minute": startsOfTwo({ keyRate: MINUTE }),
  "keyRate, of more than a minute": startsOfTwo({ keyRate: LONGER }),
  "rate, of a worker": startsOfTwo({}, () => {}, { rate: LONGER }),
  "concurrency": startsOfTwo({ concurrency: 1 }, () => sleep(LASTS_MS), { concurrency: 2 }),
  "keyConcurrency": startsOfTwo(
    { keyConcurrency: 1 },
    (job) => job.data === 1 && job.sleep("s", LASTS_MS),
  ),
  async "keyConcurrency, the turns of its keys"(scene) {
    await scene.queue.configure({ keyConcurrency: 1 });
    await scene.queue.addMany([..."aaabbbccc"].map((key) => ({ data: key, key })));
    return await slowOrder(scene, 9);
  },
  async "priority"(scene) {
    const jobs = [0, 3, 900, -4, 7, 3, 0].map((priority, data) => ({ data, priority }));
    await scene.queue.addMany(jobs);
    return await slowOrder(scene, jobs.length);
  },
};

const CLAIMS: Record<string, Row["run"]> = {
  async "visibilityMs, of a job's lost claim"({ queue, when }) {
    await queue.add(1);
    await claim(queue, LASTS_MS);
    return await when(() => claim(queue));
  },
  async "visibilityMs, of a lost claim that outlasts each leader"({ queue, when }) {
    await queue.add(1);
    await claim(queue, 30_000);
    return await when(() => claim(queue)) !== "never";
  },
  "attemptTimeoutMs": startsOfOne(
    { attemptTimeoutMs: LASTS_MS, backoff: { baseMs: 1 } },
    (_job, run) => run === 1 && sleep(END_MS),
  ),
  async "JobHandle.result and JobHandle.follow, of a running job"({ queue, other, name }) {
    const job = await queue.add(1, { attempts: 1 });
    other.queue(name).work(async (job) => {
      for (let second = 1; second <= LASTS_MS / 1000; second++) {
        job.log(`${second}`);
        job.progress(second);
        await sleep(1000);
      }
      return [job.attempts, job.signal.aborted];
    });
    const [result, infos] = await Promise.all([
      job.result({ timeoutMs: END_MS }),
      Array.fromAsync(job.follow()),
    ]);
    return [result, infos.at(-1)?.state, infos.at(-1)?.progress, infos.at(-1)?.logs?.length];
  },
  async "JobHandle.output and JobOutput.pipe, of a running job"({ queue, other, name }) {
    const count = LASTS_MS / 250;
    async function* model(): AsyncGenerator<string> {
      for (let index = 0; index < count; index++) yield await sleep(250).then(() => `${index}`);
    }
    const job = await queue.add(1, { attempts: 1 });
    other.queue(name).work((job) => job.step("s", () => job.output.pipe(model())));
    const items = await Array.fromAsync(job.output());
    const chunks = items.slice(0, -1).map((item) => item.type === "chunk" ? item.data : item.type);
    return [orderOf(chunks, count), items.at(-1)];
  },
  async "QueueHandle.work, with onEnd that sleeps"({ queue, now, at }) {
    const steps: unknown[] = [];
    await queue.add(1);
    queue.work(() => 7, {
      async onEnd(job, { state, result }) {
        await job.step("before", () => steps.push([state, result]));
        await job.sleep("s", LASTS_MS);
        await job.step("after", () => steps.push(now()));
      },
    });
    await at(END_MS);
    return steps;
  },
  async "QueueHandle.work, with onEnd for many jobs"({ queue, other, name, at }) {
    const ended: number[] = [];
    other.queue<number>(name).work(() => {}, { onEnd: (job) => ended.push(job.data) });
    for (let index = 0; index < 60; index++) {
      await at(index * 1100);
      await queue.add(index);
    }
    await at(END_MS);
    return orderOf(ended.sort((a, b) => a - b).map(String), 60);
  },
  async "JobHandle.cancel, of a running job"({ queue, other, name, at, now }) {
    const job = await queue.add(1);
    const cancelled = Promise.withResolvers<Time>();
    other.queue(name).work(({ signal }) => {
      signal.addEventListener("abort", () => cancelled.resolve(now()));
      return cancelled.promise;
    });
    await at(LASTS_MS);
    await job.cancel({ force: true });
    return await cancelled.promise;
  },
  async "QueueHandle.request"({ queue, other, name, at }) {
    let runs = 0;
    other.queue(name).work(() => sleep(2500).then(() => runs++), { concurrency: 16 });
    const outcomes = Array.from(
      { length: 100 },
      (_, index) => at(index * 700).then(() => queue.request(1)).then(() => "answered", failure),
    );
    return [new Set(await Promise.all(outcomes)), runs];
  },
  async "QueueHandle.work, of busy workers"({ queue, other, name, at }) {
    const attempts: number[] = [];
    await queue.addMany(Array.from({ length: 400 }, (_, data) => ({ data, attempts: 1 })));
    for (const each of [queue, other.queue(name)]) {
      each.work((job) => sleep(400 + attempts.push(job.attempts) % 7 * 30), { concurrency: 2 });
    }
    await at(END_MS);
    return [attempts.length, new Set(attempts), await queue.counts()];
  },
  async "QueueHandle.events"({ queue, other, name, at }) {
    const seen: string[] = [];
    const state = follow(await queue.events(), ({ type }) => seen.push(type));
    other.queue(name).work(() => {});
    for (let index = 0; index < 60; index++) {
      await at(index * 1100);
      await other.queue(name).add(1);
    }
    await at(END_MS);
    const completed = seen.filter((type) => type === "completed").length;
    return [completed === 60 || seen.includes("gap"), state()];
  },
};

export const JOB_ROWS: readonly Row[] = [DELAYS, EXPIRIES, SCHEDULES, LIMITS, CLAIMS]
  .flatMap((table) => rowsOf("stream", table));
