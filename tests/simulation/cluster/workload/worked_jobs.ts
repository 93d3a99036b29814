// Tests job lifecycles under broker and worker faults. A producer adds, cancels, promotes, pauses
// and inspects jobs. The queue's retention is so short that dead and stuck jobs outlive it in a
// run.

import type { FelixClient, JobHandle, JobOptions, QueueHandle } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { isDeepStrictEqual } from "node:util";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { type SimulatedCluster, WORKED } from "../cluster.ts";
import { checkJobs, type Info, isLapse, type JobLife, overlaps } from "./job_rules.ts";
import { type JobData, type JobKind, JobWorkers } from "./job_workers.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";
import { type Period, SLOWEST_PACKET } from "../scheduler.ts";

const CALL = { timeoutMs: CALL_MS };
/** A day, which is longer than a simulation run plus any clock jump in it. */
const DAY_MS = 86_400_000;
const SETTINGS = { retentionMs: 2000, resultTtlMs: DAY_MS, attempts: 2 };
const PADDING = " ".repeat(300);
/** A call that takes this long counts as an outage. */
const SLOW_MS = 1000;
/**
 * No job that kills its worker (poison) is added after this time, because each takes up to three
 * claims to be dead-lettered.
 */
const POISON_UNTIL_MS = 20_000;

/** A job whose `add` succeeded. */
export interface Added {
  readonly data: JobData;
  readonly handle: JobHandle<JobData, string>;
  readonly maxAttempts: number;
  readonly addedMs: number;
  cancelSentMs: number;
  cancelledMs: number;
  /** Whether the job is delayed beyond the end of the run and has not been promoted. */
  isParked: boolean;
  /** The latest `info` that showed the job as ended. */
  ended: Info | null;
}

/** The producer and workers of one queue. */
export class WorkedJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  readonly workers: JobWorkers;
  readonly #cluster: SimulatedCluster;
  readonly #queue: QueueHandle<JobData, string>;
  readonly #added: Added[] = [];
  /** The names of jobs that were refused because their id was taken. */
  readonly #duplicates: string[] = [];
  readonly #outages: Period[] = [];
  /** Periods from the response to `pause` until `resume` is called. */
  readonly #pauses: (Period & { readonly sentMs: number })[] = [];
  readonly #startMs = performance.now();
  #names = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#queue = client.queue(WORKED);
    this.workers = new JobWorkers(cluster, (problem) => this.#check(false, problem));
  }

  async start(): Promise<void> {
    await eventually("no retention", () => this.#queue.configure(SETTINGS).then(() => null));
  }

  /** One random operation. */
  async step(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const addAny = (options?: JobOptions) => this.#addAny(options);
    const recent = random.pick([undefined, ...this.#added.slice(-6)]);
    const any = random.pick([undefined, ...this.#added]);
    await this.#watched(random.pick<() => Promise<unknown>>([
      () => addAny(),
      () => addAny({ id: `id-${random.below(4)}`, dedupeMs: 0, delayMs: random.pick([0, 300]) }),
      // Add a random job together with jobs that finish instantly, to make the workers prefetch the
      // random one.
      async () => {
        const fast = Array.from({ length: random.pick([1, 10]) }, () => this.add("plain", 0));
        const [last] = await Promise.all([addAny(), ...fast]);
        if (random.chance(0.3)) await this.#cancel(last);
      },
      async () => await this.#promote(await addAny({ delayMs: DAY_MS })),
      () => random.chance(0.5) ? this.#cancel(recent) : this.#promote(recent),
      () => this.inspect(any),
      () => this.#awaitResult(recent),
    ]));
  }

  /** Pauses the queue for a moment. */
  async pause(): Promise<void> {
    const sentMs = performance.now();
    await this.#watched(async () => {
      await this.#queue.pause(CALL);
      this.#pauses.push({ sentMs, startMs: performance.now(), endMs: performance.now() + 800 });
    });
    await sleep(800);
    await this.#watched(() => this.#queue.resume(CALL));
  }

  /** Adds a job; resolves to `undefined` if its id is taken. */
  async add(kind: JobKind, durationMs: number, options: JobOptions = {}) {
    const data = { name: `job-${this.#names++}`, kind, durationMs, padding: PADDING };
    const addedMs = performance.now();
    const handle = await this.#queue.add(data, { ...CALL, ...options });
    if (handle.duplicate) return void this.#duplicates.push(data.name);
    const job: Added = {
      data,
      handle,
      maxAttempts: options.attempts ?? SETTINGS.attempts,
      addedMs,
      cancelSentMs: Infinity,
      cancelledMs: Infinity,
      isParked: options.delayMs === DAY_MS,
      ended: null,
    };
    this.#added.push(job);
    return job;
  }

  /** Fetches a job, and checks it against what was added and what was fetched before. */
  async inspect(job: Added | undefined): Promise<Info | null> {
    if (job === undefined) return null;
    const { data, data: { name }, ended } = job;
    const info = await job.handle.info(CALL);
    this.#check(info !== null, `${name} (${job.handle.id}) is unknown`);
    if (info === null) return null;
    const isFinished = info.state === "completed" || info.state === "cancelled";
    this.#check(
      info.data === undefined ? isFinished : isDeepStrictEqual(info.data, data),
      `${name} is ${info.state} with the data of ${info.data?.name}`,
    );
    if (ended !== null) {
      const [before, now] = [outcomeOf(ended), outcomeOf(info)];
      // Allow a dead job's outcome to change: it can still be cancelled or, if it died of an
      // expired claim, be completed by the worker that held the claim.
      const mayChange = ended.state === "dead" &&
        (info.state === "cancelled" || (info.state === "completed" && isLapse(ended.error)));
      this.#check(before === now || mayChange, `${name} changed from ${before} to ${now}`);
    }
    if (isFinished || info.state === "dead") job.ended = info;
    return info;
  }

  /** Waits until every job has ended, checks them, and retries the dead ones. */
  async finish(): Promise<void> {
    this.workers.isDraining = true;
    // Configure the queue again: a power loss may have erased its attempt limit, on which the
    // deadlines below rely.
    await this.start();
    for (const job of this.#added.filter(({ isParked }) => isParked)) {
      await eventually("no promotion", () => this.#promote(job).then(() => null));
    }
    await this.#drain();
    const lives: JobLife[] = [];
    for (const [job, info] of await this.#inspectEnded(this.#added)) {
      const runs = this.workers.runs.get(job.data.name) ?? [];
      // Skip a job that is still delayed after a clock jump: a leader whose clock was ahead stored
      // a far-off due time.
      const isLate = info?.state === "delayed" && this.#cluster.scheduler.hasClockJumped;
      if (info !== null && !isLate) lives.push({ ...job, runs: [...runs], info });
    }
    this.#checkLives(lives);
    await this.#retry(this.#added.filter(({ ended }) => ended?.state === "dead"));
  }

  #addAny(options: JobOptions = {}): Promise<Added | undefined> {
    const { random } = this.#cluster.scheduler;
    const all = { ...options, attempts: random.pick([undefined, undefined, 1]) };
    const dice = random.next();
    if (dice < 0.04 && performance.now() < this.#startMs + POISON_UNTIL_MS) {
      return this.add("poison", random.pick([0, 900]), all);
    }
    if (dice > 0.96) return this.add("stuck", 0, all);
    const kind = random.pick(["plain", "plain", "plain", "flaky", "failing"] as const);
    return this.add(kind, random.pick([0, 0, 5, 150, 1200, 7000]), all);
  }

  async #cancel(job: Added | undefined): Promise<void> {
    if (job === undefined) return;
    job.cancelSentMs = Math.min(job.cancelSentMs, performance.now());
    if (!await job.handle.cancel(CALL)) return;
    job.cancelledMs = Math.min(job.cancelledMs, performance.now());
  }

  async #promote(job: Added | undefined): Promise<void> {
    if (job === undefined) return;
    await job.handle.promote(CALL);
    job.isParked = false;
  }

  async #awaitResult(job: Added | undefined): Promise<void> {
    if (job === undefined) return;
    const outcome = await job.handle.result({ timeoutMs: SLOW_MS / 2 })
      .catch((error) => error instanceof JobError ? error.code : ignoreFailedCall(error));
    if (outcome === null) return;
    const info = await this.inspect(job);
    // Accept `job_dead` even if the job is no longer dead: it may have changed state since, and
    // `inspect` checks that the change is legal.
    const isSame = outcome === (info?.result ?? `job_${info?.state}`) ||
      (outcome === "job_dead" && job.ended !== null && info?.errors !== undefined);
    this.#check(isSame, `the result of ${job.data.name} is ${outcome}, but it is ${info?.state}`);
  }

  /** Runs `calls`, and records their duration as an outage if they fail or are slow. */
  async #watched(calls: () => Promise<unknown>): Promise<void> {
    const startMs = performance.now();
    const hasFailed = await calls().then(() => true, ignoreFailedCall) === null;
    const endMs = performance.now();
    if (hasFailed || endMs - startMs > SLOW_MS) this.#outages.push({ startMs, endMs });
  }

  async #drain(): Promise<void> {
    const { scheduler, profile: { claimMs } } = this.#cluster;
    // Extend the deadline for each job that kills its worker (poison): they are redelivered one at
    // a time (spec/jobs.md §4), so their visibility timeouts add up.
    const poison = this.#added.filter(({ data }) => data.kind === "poison").length;
    await eventually("jobs do not end", async () => {
      // Resume the queue if needed: a `pause` that timed out may have arrived after its `resume`.
      if ((await this.#queue.settings(CALL)).paused) await this.#queue.resume(CALL);
      const { dead: _dead, delayed, ...open } = await this.#queue.counts(CALL);
      if (Object.values(open).some((count) => count > 0)) return JSON.stringify(open);
      if (delayed === 0 || scheduler.hasClockJumped) return null;
      // Ignore jobs that are delayed for a day: they can remain from an `add` that reported a
      // failure.
      const timers = await Array.fromAsync(this.#queue.jobs("delayed", CALL));
      const isDue = timers.some(({ dueAt }) => +dueAt! < scheduler.wallMs() + DAY_MS / 2);
      return isDue || timers.length < delayed ? "some are delayed" : null;
    }, (1 + 3 * Math.max(1, poison)) * claimMs);
  }

  /**
   * Inspects jobs, retrying while one is `active`: the queue stops counting a finished job before
   * its outcome is committed.
   */
  async #inspectEnded(jobs: readonly Added[]): Promise<Map<Added, Info | null>> {
    const infos = new Map<Added, Info | null>();
    await forEach(jobs, async (job) => {
      infos.set(job, await this.inspect(job));
      return infos.get(job)?.state === "active" ? "it stays active" : null;
    });
    return infos;
  }

  #checkLives(lives: readonly JobLife[]): void {
    const { scheduler, profile: { claimMs, latencyMs } } = this.#cluster;
    const { hosts, runs } = this.workers;
    const epochMs = scheduler.hasClockJumped ? null : scheduler.startMs;
    const outages = this.#outages;
    for (const problem of checkJobs(lives, { claimMs, epochMs, hosts, outages })) {
      this.#check(false, problem);
    }
    for (const name of this.#duplicates) this.#check(!runs.has(name), `the duplicate ${name} ran`);
    for (const { label, startMs, host } of [...runs.values()].flat()) {
      // Let jobs start for a while after `pause()` returned, since a delivery may be in flight.
      const pause = this.#pauses.find((pause) =>
        startMs > pause.startMs + SLOWEST_PACKET * latencyMs && startMs < pause.endMs
      );
      if (pause === undefined) continue;
      const mayBeLate = overlaps([...host.faults, ...outages], pause.sentMs - SLOW_MS, startMs);
      this.#check(mayBeLate, `${label} started after pause() had returned`);
    }
  }

  async #retry(dead: readonly Added[]): Promise<void> {
    const listed = new Set<string | undefined>();
    await eventually("dead jobs cannot be listed", async () => {
      for await (const { data } of this.#queue.jobs("dead", CALL)) listed.add(data?.name);
      return null;
    });
    this.workers.isFixed = true;
    for (const job of dead) job.ended = null;
    await forEach(dead, ({ handle }) => handle.retry(CALL).then(() => null));
    await this.#drain();
    for (const [job, info] of await this.#inspectEnded(dead)) {
      const { name } = job.data;
      const last = this.workers.runs.get(name)?.at(-1);
      this.#check(listed.has(name), `${name} was not listed as dead`);
      this.#check(
        info?.state === "completed" && isDeepStrictEqual(last?.job.data, job.data),
        `${name} is ${info?.state} after a retry`,
      );
    }
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(this.#cluster.scheduler.trace(WORKED, problem).trim());
  }
}

/** Polls `problem` for each job until it returns `null` (no problem), 32 jobs at a time. */
async function forEach(jobs: readonly Added[], problem: (job: Added) => Promise<string | null>) {
  for (let at = 0; at < jobs.length; at += 32) {
    const some = jobs.slice(at, at + 32);
    await Promise.all(some.map((job) => eventually(job.data.name, () => problem(job))));
  }
}

/** The fields that must not change once a job has ended. */
function outcomeOf({ state, result, attempts, startedAt, finishedAt, errors }: Info): string {
  const failures = errors?.map(({ attempt, at, message }) => [attempt, at, message]);
  return JSON.stringify({ state, result, attempts, startedAt, finishedAt, failures });
}
