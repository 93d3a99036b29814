// A generated sequence of BullMQ calls. Each is made on Redis and on Felix, and then its result,
// the queue's jobs and the new events must be equal. Rule: calls are drawn only from the seed and
// from the states on Redis, and no time in them ends during a run.

import { isDeepStrictEqual } from "node:util";
import type { Random } from "../../simulation/random.ts";
import { poll, sleep } from "../../support/poll.ts";
import * as listed from "./differences.ts";
import type { Untyped } from "./library.ts";
import { failure, type JobEvent, type Side } from "./side.ts";

const STEPS = 70;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const EVENTS_MS = 15_000;
const TOKEN = "token";
const JOB_IDS = ["order-a", "order-b", "x".repeat(200)];
const DEDUPLICATIONS = [
  { id: "simple" },
  { id: "throttle", ttl: DAY_MS },
  { id: "debounce", ttl: DAY_MS, replace: true, extend: true },
  { id: "replace", replace: true },
];
const LISTS = ["waiting", "prioritized", "active", "delayed", "completed", "failed"];
const VALUES = [0, 7, "text", "", null, false, { a: [1, "ü"] }];
const KEEP_RULES = [true, false, 1, 2, { count: 3 }, { age: 3600, count: 1 }];

/** Redis and Felix gave different answers. */
export class Difference extends Error {
  override readonly name = "Difference";
  readonly code = "difference";
}

export class Program {
  readonly #trace: string[] = [];
  /** The states on Redis, by key. */
  readonly #states = new Map<string, string>();
  /** The names of the jobs that have run, by their first runs. */
  readonly #ran: string[] = [];
  /** The names of the jobs on Redis, by key. */
  readonly #names = new Map<string, string>();
  /** By deduplication id, the number of the last job that took it. */
  readonly #newest = new Map<string, number>();
  /** Difference: after `obliterate`, the `ttl` of a job that a rule had removed still lasts. */
  #deduplications = DEDUPLICATIONS;
  readonly #midnightMs = Math.floor(Date.now() / DAY_MS) * DAY_MS;
  #jobs = 0;

  constructor(
    readonly random: Random,
    readonly sides: readonly [redis: Side, felix: Side],
    /** A connection to Redis. */
    readonly redis: Untyped,
    /** The priorities that jobs may have. */
    readonly priorities: readonly number[],
  ) {}

  /** @throws {Difference} */
  async run(): Promise<void> {
    const steps = [
      ...Array(5).fill(this.#add),
      ...Array(5).fill(this.#take),
      ...Array(6).fill(this.#settle),
      ...Array(6).fill(this.#changeJob),
      ...Array(2).fill(this.#changeQueue),
      ...[this.#read, this.#read, this.#schedule],
    ];
    while (this.#trace.length < STEPS) await this.random.pick(steps).call(this);
    for (const key of [...this.sides[0].held.keys()]) await this.#settle(key);
    await this.#step("resume, without a limit", async ({ queue }) => {
      await queue.removeGlobalConcurrency();
      await queue.resume();
    });
    await this.#step("work", (side) => side.work());
    await this.#same("errors", ({ errors }) => errors);
  }

  #newJob(): { name: string; data: unknown; opts: object } {
    const { random } = this;
    const number = ++this.#jobs;
    const sometimes = (chance: number, opts: object) => random.chance(chance) ? opts : {};
    const backoff = { type: random.pick(["fixed", "exponential"]), delay: HOUR_MS };
    const identity = random.pick([
      ...[{}, {}, { jobId: random.pick(JOB_IDS) }, { jobId: random.pick(JOB_IDS) }],
      { deduplication: random.pick(this.#deduplications) },
    ]);
    const delay = (1 + random.below(4)) * HOUR_MS + number * MINUTE_MS;
    const opts = {
      ...identity,
      ...sometimes("deduplication" in identity ? 0.5 : 0.25, { delay }),
      ...sometimes(0.6, { priority: random.pick(this.priorities) }),
      ...sometimes(0.5, { attempts: 2 + random.below(2), ...sometimes(0.5, { backoff }) }),
      ...sometimes(0.3, { removeOnComplete: random.pick(KEEP_RULES) }),
      ...sometimes(0.3, { removeOnFail: random.pick(KEEP_RULES) }),
      ...sometimes(0.2, { keepLogs: 2 }),
    };
    return { name: `job-${number}`, data: { value: random.pick(VALUES) }, opts };
  }

  #add(): Promise<void> {
    if (this.random.chance(0.25)) {
      const jobs = Array.from({ length: 1 + this.random.below(3) }, () => this.#newJob());
      return this.#step(`addBulk ${JSON.stringify(jobs)}`, async (side) => {
        const added = await side.queue.addBulk(structuredClone(jobs));
        return added.map((job: Untyped) => side.added(job));
      });
    }
    const { name, data, opts } = this.#newJob();
    return this.#step(
      `add ${name} ${JSON.stringify(opts)}`,
      async (side) => side.added(await side.queue.add(name, data, structuredClone(opts))),
    );
  }

  async #take(): Promise<void> {
    if (this.sides[0].held.size === 3) return;
    await this.#step(
      "getNextJob",
      async (side) => side.took(await side.worker.getNextJob(TOKEN, { block: false })),
    );
  }

  async #settle(key = this.random.pick([...this.sides[0].held.keys()])): Promise<void> {
    if (key === undefined) return;
    const [value, reason] = [this.random.pick(VALUES), `reason ${this.#trace.length}`];
    const complete = (job: Untyped) => job.moveToCompleted(value, TOKEN, false);
    const fail = (job: Untyped) => job.moveToFailed(failure(reason, false), TOKEN);
    const [name, call] = this.random.pick(Object.entries({
      moveToCompleted: complete,
      "moveToCompleted, twice,": (job: Untyped) => complete(job).then(() => complete(job)),
      moveToFailed: fail,
      "moveToFailed, after a wrong token,": async (job: Untyped, side: Side) => {
        const refused = await side.outcome(() => job.moveToWait("wrong"));
        await fail(job);
        return { refused };
      },
      "moveToFailed, unrecoverably,": (job: Untyped) =>
        job.moveToFailed(failure(reason, true), TOKEN),
      moveToDelayed: (job: Untyped) => job.moveToDelayed(Date.now() + 2 * HOUR_MS, TOKEN),
      moveToWait: (job: Untyped) => job.moveToWait(TOKEN),
    }));
    await this.#step(`${name} ${key}`, async (side) => {
      const job = side.held.get(key);
      side.held.delete(key);
      return (await call(job, side))?.refused;
    });
  }

  async #changeJob(): Promise<void> {
    const { random } = this;
    const [value, number, keep] = [random.pick(VALUES), this.#trace.length, random.below(2)];
    const resets = {
      resetAttemptsMade: random.chance(0.4),
      resetAttemptsStarted: random.chance(0.4),
    };
    const delay = (1 + random.below(4)) * HOUR_MS + 55 * MINUTE_MS;
    // Each call, with the state in which it succeeds if there is only one.
    const [name, wanted, call] = random.pick<[string, string, (job: Untyped) => unknown]>([
      ["remove", "", (job) => job.remove()],
      [`retry ${JSON.stringify(resets)}`, "failed", (job) => job.retry("failed", resets)],
      ["retry", "failed", (job) => job.retry()],
      ["promote", "delayed", (job) => job.promote()],
      ["changeDelay", "delayed", (job) => job.changeDelay(delay)],
      ["updateData", "", (job) => job.updateData({ value, number })],
      ["updateProgress", "", (job) => job.updateProgress(keep ? number : { number })],
      ["log", "", async (job) => [await job.log(`a ${number}`), await job.log(`b ${number}`)]],
      ["clearLogs", "", (job) => job.clearLogs(keep)],
    ]);
    const fitting = [...this.#states].filter(([, state]) => !wanted || state === wanted);
    const key = random.pick(random.chance(0.85) ? fitting.map(([key]) => key) : this.sides[0].keys);
    if (key === undefined || this.#isRefused(name, key)) return;
    await this.#step(`${name} ${key}`, (side) => call(side.held.get(key) ?? side.job(key)));
    await this.#same(`the state and log of ${key}`, async (side) => {
      const { id } = side.job(key);
      return [
        await side.queue.getJobState(id),
        await side.queue.getJobLogs(id),
        await side.queue.getJobLogs(id, 1, 2, false),
      ];
    });
  }

  /** Whether docs/bullmq.md lists the call as refused. */
  #isRefused(call: string, key: string): boolean {
    if (this.#states.get(key) !== "delayed") return false;
    return this.#ran.includes(this.#names.get(key)!)
      ? call === "changeDelay"
      : call === "log" || call === "updateProgress";
  }

  #changeQueue(): Promise<void> {
    const { random } = this;
    const [limit, grace] = [random.below(3), random.pick([0, 0, 0, DAY_MS])];
    const cleaned = random.pick(["completed", "failed", "delayed", "wait", "prioritized"]);
    const isForced = random.chance(0.3);
    const clean = async (side: Side) =>
      (await side.queue.clean(grace, limit, cleaned)).map((id: string) => side.keyOf(id)).sort();
    const [name, call] = random.pick<[string, (side: Side) => unknown]>([
      ["retryJobs", ({ queue }) => queue.retryJobs()],
      ["promoteJobs", ({ queue }) => queue.promoteJobs()],
      [`drain ${isForced}`, ({ queue }) => queue.drain(isForced)],
      [`clean ${grace} ${limit} ${cleaned}`, clean],
      [`clean ${grace} ${limit} ${cleaned}`, clean],
      ["pause", ({ queue }) => queue.pause()],
      ["resume", ({ queue }) => queue.resume()],
      ["resume", ({ queue }) => queue.resume()],
      // These two resolve to a count of Redis's fields, which is not documented.
      [`setGlobalConcurrency ${limit + 1}`, async ({ queue }) => {
        await queue.setGlobalConcurrency(limit + 1);
      }],
      ["removeGlobalConcurrency", async ({ queue }) => void await queue.removeGlobalConcurrency()],
      [`obliterate ${isForced}`, async ({ queue, held }) => {
        await queue.obliterate({ force: isForced });
        held.clear();
        // Difference: Redis would use its ids again.
        if (queue !== this.sides[0].queue) return;
        await this.redis.set(queue.toKey("id"), this.#jobs);
        this.#deduplications = this.#deduplications.map((each) => ({ ...each, id: `${each.id}+` }));
      }],
    ]);
    return this.#step(name, call);
  }

  async #read(): Promise<void> {
    const { random } = this;
    const state = random.pick([...LISTS, "waiting", "prioritized"]);
    const [start, end, isAscending] = [random.below(3), random.below(5) - 1, random.chance(0.5)];
    await this.#same(`getJobs ${state} ${start} ${end} ${isAscending}`, async (side) => {
      const jobs = await side.queue.getJobs([state], start, end, isAscending);
      return jobs.map(({ id }: Untyped) => side.keyOf(id));
    });
    await this.#same("the settings", async ({ queue }) => [
      await queue.isPaused(),
      await queue.isMaxed(),
      await queue.getGlobalConcurrency(),
      await queue.getCountsPerPriority([0, 3, ...this.priorities]),
    ]);
    await this.#same("the deduplicated jobs", (side) =>
      Promise.all(
        this.#deduplications.map(async ({ id, ttl }) => {
          const key = side.keyOf(await side.queue.getDeduplicationJobId(id));
          // Difference: the answer is unreliable once a job with a `ttl` has been removed.
          return ttl && !this.#states.has(key) ? null : key;
        }),
      ));
  }

  async #schedule(): Promise<void> {
    const { random } = this;
    const id = random.pick(["daily", "report", "sync"]);
    const startDate = this.#midnightMs + (id.length - 2) * DAY_MS + this.#trace.length * 61_001;
    const repeat = {
      ...random.pick<object>([
        { every: HOUR_MS },
        { pattern: "30 4 * * *", tz: "Europe/Berlin" },
        { pattern: "15 0 9 * * 1" },
      ]),
      ...random.chance(0.3) && { limit: 5 },
      ...random.chance(0.3) && { endDate: startDate + 30 * DAY_MS },
      startDate,
    };
    const template = random.pick([undefined, { name: "n", data: { a: 1 }, opts: { attempts: 2 } }]);
    const [isRemoval, isAscending] = [random.chance(0.3), random.chance(0.5)];
    const name = isRemoval ? "removeJobScheduler" : `upsertJobScheduler ${JSON.stringify(repeat)}`;
    this.#trace.push(`${name} ${id}`);
    await this.#same("the schedulers", async ({ scheduled }) => [
      isRemoval
        ? await scheduled.removeJobScheduler(id)
        : (await scheduled.upsertJobScheduler(id, { ...repeat }, template)).name,
      await scheduled.getJobSchedulersCount(),
      listed.plainScheduler(await scheduled.getJobScheduler(id)),
      (await scheduled.getJobSchedulers(0, -1, isAscending)).map(listed.plainScheduler),
      (await scheduled.getJobSchedulers(1, 1, isAscending)).map(listed.plainScheduler),
    ]);
  }

  async #step(name: string, call: (side: Side) => unknown): Promise<void> {
    // Redis orders what happens in one millisecond by ids.
    await sleep(2);
    this.#trace.push(name);
    await this.#same("the result", call);
    const [redis] = this.sides;
    for (const { name } of redis.held.values()) if (!this.#ran.includes(name)) this.#ran.push(name);
    if (name.startsWith("retry")) await listed.retake(redis, this.redis, this.#newest);
    await listed.reorder(redis, this.redis, this.#ran);
    const { lists } = await this.#same("the jobs", async (side) => {
      const [counts, ...lists] = await Promise.all([
        side.queue.getJobCounts(),
        ...LISTS.map((state) => side.queue.getJobs([state], 0, -1, true)),
      ]);
      const entries = LISTS
        .map((state, at) => [state, lists[at].map((job: Untyped) => side.shown(job))]);
      return { counts, lists: Object.fromEntries(entries) };
    });
    const before = new Map(this.#states);
    this.#states.clear();
    for (const [state, jobs] of Object.entries<Untyped[]>(lists)) {
      for (const { key, name, deduplicationId: id } of jobs) {
        this.#newest.set(id, Math.max(this.#newest.get(id) ?? 0, listed.numberOf(name)));
        this.#states.set(key, state);
        this.#names.set(key, name);
      }
    }
    await this.#sameEvents(name, before);
  }

  async #sameEvents(step: string, before: ReadonlyMap<string, string>): Promise<void> {
    const [redis, felix] = this.sides;
    const [[lastId] = []] = await this.redis
      .xrevrange(redis.queue.toKey("events"), "+", "-", "COUNT", 1);
    await poll(() => lastId === undefined || redis.lastEventId === lastId, { everyMs: 1 });
    for (const [key, state] of before) {
      if (this.#states.has(key)) continue;
      for (const event of listed.removalEvents(step, state)) redis.events.push([key, event]);
    }
    const eventsOf = (side: Side) => {
      const byKey: Record<string, JobEvent[]> = {};
      for (const [id, event] of side.events) {
        const key = side.keyOf(id);
        if (!listed.isCompared(event, step, before.has(key) || this.#states.has(key))) continue;
        (byKey[key] ??= []).push(event);
      }
      return byKey;
    };
    const areEqual = () => isDeepStrictEqual(eventsOf(felix), eventsOf(redis));
    // After the deadline, the comparison shows what is missing.
    await poll(areEqual, { everyMs: 1, deadlineMs: EVENTS_MS }).catch(() => {});
    await this.#same("the events", eventsOf);
    for (const { events } of this.sides) events.length = 0;
  }

  /** Asserts that `call` gives the same on both sides, and resolves to that. */
  async #same(what: string, call: (side: Side) => unknown): Promise<Untyped> {
    const [expected, actual] = await Promise.all(this.sides.map((side) => side.outcome(call)));
    if (isDeepStrictEqual(actual, expected)) return expected;
    const steps = this.#trace.join("\n").replaceAll(JOB_IDS[2]!, "xxx");
    throw new Difference(`${steps}\nDifferent: ${what}\n${changes(expected, actual).join("\n")}`);
  }
}

/** The members in which two values differ. */
function changes(redis: Untyped, felix: Untyped, path = ""): string[] {
  if (isDeepStrictEqual(redis, felix)) return [];
  const isAlike = Object(redis) === redis && Object(felix) === felix &&
    redis.length === felix.length && redis.key === felix.key;
  if (!isAlike) {
    const [one, other] = [redis, felix]
      .map((value) => JSON.stringify(value, (_, each) => each?.key ?? each));
    return [`${path}: ${one} on Redis, ${other} on Felix`];
  }
  const at = redis.key === undefined ? path : `${path}(${redis.key})`;
  return Object.keys({ ...redis, ...felix })
    .flatMap((name) => changes(redis[name], felix[name], `${at}.${name}`));
}
