// Generated scenes in which time passes: workers die, schedulers tick and limiters fill. Rule: a
// scene is drawn only from its seed, and returns what an application observes, without exact times.

import type { Random } from "../../simulation/random.ts";
import { poll, sleep } from "../../support/poll.ts";
import { bullmq, type Untyped } from "./library.ts";

const HOUR_MS = 3_600_000;
const SHORT_LOCKS = { lockDuration: 1500, stalledInterval: 300 };

/** One queue on Redis or on Felix. Each worker has a backend of its own, as in another process. */
export class Stage implements AsyncDisposable {
  readonly queue: Untyped;
  readonly #owners: Untyped[] = [];

  constructor(readonly name: string, readonly connection: object, readonly backend: () => unknown) {
    this.queue = new bullmq.Queue(name, { connection }, backend());
  }

  worker(handler: ((job: Untyped) => unknown) | null, opts: object = {}): Untyped {
    const all = { connection: this.connection, ...opts };
    const worker = new bullmq.Worker(this.name, handler, all, this.backend());
    this.#owners.push(worker.on("error", () => {}));
    return worker;
  }

  /** A second queue, which the caller closes. */
  other(): Stage {
    return new Stage(`${this.name}-other`, this.connection, this.backend);
  }

  producer(): Untyped {
    this.#owners.push(new bullmq.FlowProducer({ connection: this.connection }, this.backend()));
    return this.#owners.at(-1);
  }

  async events(): Promise<Untyped> {
    const [{ name, connection }, backend] = [this, this.backend()];
    // Redis would miss the events before its first read.
    const from = backend === bullmq.createRedisBackend && { lastEventId: "0" };
    const events = new bullmq.QueueEvents(name, { connection, ...from }, backend);
    this.#owners.push(events);
    await events.waitUntilReady();
    return events;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.queue, ...this.#owners].map((owner) => owner.close(true)));
  }
}

/** Waits for a condition. After the deadline, the comparison shows what is missing. */
function until(condition: () => unknown): Promise<unknown> {
  return poll(condition, { deadlineMs: 15_000 }).catch(() => {});
}

async function killedWorkers(stage: Stage, random: Random): Promise<unknown> {
  const [{ queue }, kills] = [stage, 2 + random.below(2)];
  const opts = { ...SHORT_LOCKS, concurrency: 3, maxStalledCount: kills - random.below(2) };
  await queue.add("plain", {}, { removeOnFail: random.chance(0.5) });
  await queue.add("retried", {}, { attempts: 2 });
  await queue.upsertJobScheduler("scheduled", { every: HOUR_MS });
  const seen: string[] = [];
  const note = (what: string, job: Untyped) =>
    seen.push(`${job.name} ${what}: ${job.stalledCounter} stalls, ${job.attemptsMade} attempts`);
  for (let kill = 1; kill <= kills; kill++) {
    const worker = stage.worker((job) => new Promise(() => note("hangs", job)), opts);
    await until(() => seen.length === 3 * kill);
    // The worker may or may not have renewed its locks. A forced close settles nothing.
    await sleep(random.pick([0, SHORT_LOCKS.lockDuration]));
    await worker.close(true);
  }
  const last = stage.worker(() => {}, opts);
  for (const event of ["completed", "failed"]) last.on(event, (job: Untyped) => note(event, job));
  await until(() => seen.length === 3 * kills + 3);
  await last.close();
  return [seen.sort(), await queue.getJobCounts("completed", "failed", "active", "waiting")];
}

async function failingSchedulers(stage: Stage, random: Random): Promise<unknown> {
  const [{ queue }, limit] = [stage, 3 + random.below(2)];
  const repeat = random.pick([{ every: 500 }, { pattern: "* * * * * *" }]);
  const fates = Array.from({ length: limit }, () => random.pick(["fails", "hangs"]));
  const template = { opts: { attempts: 2, backoff: HOUR_MS } };
  await queue.upsertJobScheduler("poll", { ...repeat, limit }, template);
  // Without a worker, ticks must not pile up.
  await sleep(2200);
  const backlog = await queue.count();
  let runs = 0;
  const run = () => new Promise((_, fail) => fates[runs++] === "fails" && fail(new Error("503")));
  stage.worker(run, { concurrency: limit + 1 });
  await until(() => runs >= limit);
  await sleep(1500);
  return [backlog, runs, await queue.getJobCounts("active", "delayed", "waiting")];
}

async function changedSchedulers(stage: Stage, random: Random): Promise<unknown> {
  const [{ queue }, worker, startMs] = [stage, stage.worker(null), Date.now()];
  const seen: unknown[] = [];
  for (let step = 0; step < 12; step++) {
    // On Redis, two jobs that a scheduler adds in one millisecond share their id.
    await sleep(2);
    const [id, every] = [random.pick(["a", "b"]), random.pick([HOUR_MS, HOUR_MS, 2 * HOUR_MS])];
    const start = random.pick([
      ...[{}, {}, { startDate: startMs - 1234 }, { startDate: startMs + HOUR_MS / 2 }],
      { offset: (startMs + HOUR_MS / 3) % every },
    ]);
    await queue.upsertJobScheduler(id, { every, ...start }, { data: { n: random.below(2) } });
    // BullMQ's script for Redis trims the wrong entries if it spares only some of the jobs.
    if (random.chance(0.2) && await queue.getWaitingCount() <= 1) await queue.drain();
    if (random.chance(0.2)) await queue.removeJobScheduler(id);
    if (random.chance(0.5)) continue;
    const ran: string[] = [];
    for (let job; (job = await worker.getNextJob("token", { block: false }));) {
      ran.push(`${job.name} ${job.data.n}`);
      await job.moveToCompleted(0, "token", false);
    }
    const next = (await queue.getJobSchedulers())
      .map(({ key, next }: Untyped) => `${key} in ${Math.round((next - startMs) / 600_000)}0 min`);
    seen.push([step, ran.sort(), next.sort()]);
  }
  return seen;
}

async function promotedSchedulers(stage: Stage, random: Random): Promise<unknown> {
  const [{ queue }, worker, startDate] = [stage, stage.worker(null), Date.now() + HOUR_MS];
  const repeat = random.pick([{ every: HOUR_MS, startDate }, { pattern: "0 3 29 2 *" }]);
  const first = await queue.upsertJobScheduler("a:b", { ...repeat, limit: 3 });
  await first.promote();
  const seen: unknown[] = [await first.promote().catch(() => "not delayed")];
  for (let step = 0; step < 4; step++) {
    await Promise.all([queue.promoteJobs(), queue.promoteJobs()]);
    seen.push(await queue.getWaitingCount());
    await (await worker.getNextJob("token", { block: false }))?.moveToCompleted(0, "token", false);
    if (step > 1) continue;
    const { next } = await queue.getJobScheduler("a:b");
    seen.push(next - (repeat.startDate ?? 0));
  }
  return seen;
}

/** A scheduler's job knows its tick, keeps the id that the upsert returned, and is not removed. */
async function timedSchedulers(stage: Stage, random: Random): Promise<unknown> {
  const { queue } = stage;
  const repeat = random.pick([{ every: HOUR_MS }, {
    pattern: "* * * * * *",
    startDate: Date.now() + 8000,
  }]);
  const { id } = await queue.upsertJobScheduler("a:b", repeat);
  const tickMs = Number(id.split(":").at(-1));
  const refusal = await queue.remove(id).catch(({ code }: Untyped) => code);
  const ran: Untyped[] = [];
  stage.worker((job) => ran.push(job));
  await until(async () => await queue.getJobState(id) === "completed");
  await queue.removeJobScheduler("a:b");
  const isOnTick = ({ opts, timestamp }: Untyped) =>
    opts.prevMillis === tickMs && Math.abs(timestamp + opts.delay - tickMs) < 1000;
  const jobs = [ran[0], await queue.getJob(id), (await queue.getCompleted()).at(-1)];
  return [
    refusal,
    jobs.map((job) => [job.id === id, repeat.pattern && isOnTick(job)]),
    await queue.remove(id),
  ];
}

async function manualLimits(stage: Stage, random: Random): Promise<unknown> {
  const [{ queue }, isGlobal] = [stage, random.chance(0.5)];
  if (isGlobal) await queue.setGlobalRateLimit(100, 100);
  const limiter = isGlobal ? undefined : { max: 100, duration: 100 };
  let runs = 0;
  stage.worker(() => runs++, { limiter, maximumRateLimitDelay: 200, drainDelay: 60 });
  const seen: unknown[] = [];
  for (const end of [() => queue.removeRateLimitKey(), () => queue.rateLimit(300)]) {
    await stage.worker(null).rateLimit(HOUR_MS);
    const job = await queue.add("job", {});
    await sleep(700);
    seen.push(runs, Math.round(await queue.getRateLimitTtl(1) / HOUR_MS), await end());
    await until(() => job.isCompleted());
  }
  await queue.rateLimit(HOUR_MS);
  await queue.add("unlimited", {});
  return [...seen, runs, (await stage.worker(null).getNextJob("token", { block: false }))?.name];
}

async function limiters(stage: Stage, random: Random): Promise<unknown> {
  const [{ queue }, total, max] = [stage, 12, 3 + random.below(4)];
  const global = random.pick([0, 0, 2, 8]);
  await queue.addBulk(Array.from({ length: total }, () => ({ name: "job", data: {} })));
  if (global) await queue.setGlobalRateLimit(global, HOUR_MS);
  let runs = 0;
  const opts = { concurrency: 10, limiter: { max, duration: HOUR_MS } };
  const workers = [1, 2].map(() => stage.worker(() => (runs++, sleep(300)), opts));
  for (const worker of workers) worker.concurrency = random.pick([1, 10]);
  await until(() => runs >= (global || max));
  await sleep(700);
  const seen = [runs, await queue.getGlobalRateLimit()];
  for (const jobs of [undefined, 1, total]) seen.push(Math.sign(await queue.getRateLimitTtl(jobs)));
  await Promise.all(workers.map((worker) => worker.close()));
  if (global) await queue.removeGlobalRateLimit();
  stage.worker(() => runs++);
  await until(() => runs === total);
  return [...seen, runs];
}

export const SCENES = {
  killedWorkers,
  failingSchedulers,
  changedSchedulers,
  promotedSchedulers,
  timedSchedulers,
  manualLimits,
  limiters,
};
