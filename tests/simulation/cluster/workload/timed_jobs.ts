// Delayed jobs, ids and schedules under faults. The stream has no retention, so its final contents
// show which jobs were appended, how often and when.

import type { Claim, FelixClient, QueueHandle } from "@felix/client";
import { JobError } from "@felix/client/errors";
import type { GroupRecord } from "@felix/wire";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { type SimulatedCluster, TIMED } from "../cluster.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const EVERY_MS = 5000;
/** Maximum time from a timer firing to its record being appended, which may need a new segment. */
const APPEND_MS = 1000;
/** How long job ids are deduplicated: longer than a run plus any clock jump. */
const DEDUPE_MS = 86_400_000;

/** One call of `add`. */
interface Add {
  readonly id: string | undefined;
  /** Unix time before which the job must not be appended to the stream. */
  readonly dueMs: number;
  /** How many times the job may appear in the stream, such as `[0, 1]` if that is uncertain. */
  expected: readonly number[];
}

/** A job's record as found in the stream at the end of the run. */
interface Entered {
  readonly data: string;
  readonly timeMs: number;
  readonly tickMs: number;
}

/** The producers and workers of one queue. */
export class TimedJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #client: FelixClient;
  readonly #queue: QueueHandle<string, string>;
  /** The `add` calls, keyed by the job's data, which is unique. */
  readonly #adds = new Map<string, Add>();
  readonly #handled = new Set<string>();
  #sharedId = 0;

  /** `client` must be connected with record timestamps enabled. */
  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#client = client;
    this.#queue = client.queue(TIMED);
  }

  /** Creates the schedules, and starts a worker on `client`. */
  async start(client: FelixClient): Promise<void> {
    await eventually("no schedule", () => this.#putSchedules().then(() => null));
    this.#work(client);
  }

  /** One random operation. */
  async step(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const delayMs = random.pick([20, 400, 3000, 9000]);
    await random.pick<() => Promise<unknown>>([
      () => Promise.all([this.#add(), this.#add(), this.#add()]),
      () => this.#add(undefined, delayMs),
      () => this.#add(`shared-${Math.floor(this.#sharedId++ / 3)}`, random.pick([0, delayMs])),
      () => this.#cancel(delayMs),
      () => this.#awaitResult(),
      // Set the schedules again, as an application does at every start.
      () => this.#putSchedules(),
    ])().catch(ignoreFailedCall);
  }

  /** Waits until every job has fired and finished, and checks the stream. */
  async finish(): Promise<void> {
    const endMs = this.#cluster.scheduler.wallMs();
    const ticks = await this.#stopSchedules(endMs);
    await eventually("timed jobs do not finish", async () => {
      const { delayed, ...due } = await this.#queue.counts(CALL);
      // Ignore delayed jobs after a clock jump: a leader whose clock was ahead stored due times
      // that are far away.
      const left = { ...due, delayed: this.#cluster.scheduler.hasClockJumped ? 0 : delayed };
      return Object.values(left).some((count) => count > 0) ? JSON.stringify(left) : null;
    });
    const delayed = await Array.fromAsync(this.#queue.jobs("delayed"), ({ data }) => data!);
    const byData = Map.groupBy(await this.#readStream(), ({ data }) => data);
    const ids = new Set<string>();
    for (const [data, { id, dueMs, expected }] of this.#adds) {
      const records = byData.get(data) ?? [];
      const count = records.length || Number(delayed.includes(data));
      this.#check(expected.includes(count), `${data} is there ${count} times, not ${expected}`);
      this.#check(
        records.every(({ timeMs }) => this.#wasDue(dueMs, timeMs)),
        `${data} fired early`,
      );
      if (id === undefined || count === 0) continue;
      this.#check(!ids.has(id), `the id ${id} was accepted twice`);
      ids.add(id);
    }
    for (const [data, { expected }] of this.#adds) {
      const isOwed = !expected.includes(0) && !delayed.includes(data);
      const mayBeLate = this.#cluster.scheduler.hasClockJumped;
      this.#check(!isOwed || mayBeLate || this.#handled.has(data), `${data} was never handled`);
    }
    this.#checkTicks(byData.get("cron") ?? [], null);
    this.#checkTicks(byData.get("every") ?? [], ticks);
  }

  #work(client: FelixClient): void {
    client.queue<string>(TIMED).work(({ data }) => {
      this.#handled.add(data);
      return `result of ${data}`;
    }, { visibilityMs: 5000, retry: { maxAttempts: 1000 } }).done.catch((error) => {
      // Tolerate `group_removed`: to a worker, a journal lost in a power failure looks like a
      // deleted group.
      if (error.code !== "group_removed") throw error;
      this.#check(false, error.message);
      this.#work(client);
    });
  }

  async #putSchedules(): Promise<void> {
    await this.#queue.schedule("every", { everyMs: EVERY_MS, missed: "all" }, "every", CALL);
    await this.#queue.schedule("cron", { cron: "*/3 * * * * *" }, "cron", CALL);
  }

  /** Deletes the schedules once they have caught up; returns the last tick that had to fire. */
  async #stopSchedules(endMs: number): Promise<number> {
    await eventually("a schedule is late", async () => {
      const late = (await this.#queue.schedules(CALL)).find(({ nextAt }) => +nextAt! <= endMs);
      return late === undefined ? null : JSON.stringify(late);
    });
    for (const name of ["every", "cron"]) {
      await eventually("a schedule stays", () => this.#queue.unschedule(name).then(() => null));
    }
    return endMs - endMs % EVERY_MS;
  }

  async #add(id?: string, delayMs = 0) {
    const data = `job-${this.#adds.size}`;
    const isAbsolute = delayMs > 0 && this.#cluster.scheduler.random.chance(0.5);
    const at = this.#cluster.scheduler.wallMs() + delayMs;
    // With a relative delay, expect no particular due time until the add has returned: the delay
    // counts from the leader's clock, which may be wrong.
    const add = { id, dueMs: isAbsolute ? at : 0, expected: [0, 1] };
    this.#adds.set(data, add);
    const job = await this.#queue.add(data, {
      ...CALL,
      ...id !== undefined && { id, dedupeMs: DEDUPE_MS },
      ...isAbsolute ? { at } : { delayMs },
    });
    add.expected = job.duplicate ? [0] : [1];
    if (!this.#cluster.scheduler.hasClockJumped) add.dueMs = at;
    return { job, add, data };
  }

  async #cancel(delayMs: number): Promise<void> {
    const { scheduler } = this.#cluster;
    const { job, add, data } = await this.#add(undefined, delayMs);
    // Accept 0 or 1 records until the cancel returns: if the delayed job was already appended to
    // the stream, cancelling it leaves the record there.
    add.expected = [0, 1];
    const wasHandled = this.#handled.has(data);
    const isCancelled = await job.cancel(CALL);
    if (!isCancelled) add.expected = [1];
    else if (scheduler.wallMs() < add.dueMs && !scheduler.hasClockJumped) add.expected = [0];
    const state = (await job.info(CALL))?.state;
    const mayBeExpired = state === "expired" && scheduler.hasClockJumped;
    this.#check(
      mayBeExpired || isCancelled === (state === "cancelled"),
      `${data} is ${state} after a cancel returned ${isCancelled}; handled: ${wasHandled}`,
    );
  }

  async #awaitResult(): Promise<void> {
    const { job, data } = await this.#add();
    const result = await job.result(CALL).catch((error) => {
      const mayBeExpired = error.code === "job_expired" && this.#cluster.scheduler.hasClockJumped;
      if (error instanceof JobError && !mayBeExpired) return error.code;
      throw error;
    });
    this.#check(result === `result of ${data}`, `the result of ${data} is ${result}`);
  }

  async #readStream(): Promise<Entered[]> {
    const group = this.#client.stream(TIMED).group("audit");
    const records = new Map<bigint, Entered>();
    await eventually("the timed stream cannot be read", async () => {
      for (let claims; (claims = await group.poll({ maxRecords: 1000, waitMs: 0 })).length > 0;) {
        for (const claim of claims as (Claim & { record: GroupRecord })[]) {
          const tickMs = Number(claim.record.tick_ms);
          records.set(claim.offset, { data: claim.json(), timeMs: +claim.time!, tickMs });
        }
        await group.ackAll(claims);
      }
      return (await group.describe()).shards[0]!.lag > 0n ? "records are left" : null;
    });
    return [...records].sort(([one], [other]) => Number(one - other)).map(([, record]) => record);
  }

  /** Checks a schedule's ticks. If `lastMs` is set, no tick up to that time may be missing. */
  #checkTicks(ticks: readonly Entered[], lastMs: number | null): void {
    const isComplete = lastMs !== null && !this.#cluster.scheduler.hasClockJumped;
    ticks.forEach(({ data, tickMs, timeMs }, at) => {
      const gapMs = tickMs - (ticks[at - 1]?.tickMs ?? tickMs - EVERY_MS);
      this.#check(this.#wasDue(tickMs, timeMs), `the tick ${tickMs} of ${data} fired early`);
      this.#check(gapMs > 0, `the tick ${tickMs} of ${data} fired twice or out of order`);
      this.#check(!isComplete || gapMs === EVERY_MS, `ticks before ${tickMs} are missing`);
    });
    this.#check(!isComplete || ticks.at(-1)!.tickMs >= lastMs, "the last ticks are missing");
  }

  /** Whether a job appended at `timeMs` was due, allowing for a clock set back just before. */
  #wasDue(dueMs: number, timeMs: number): boolean {
    return timeMs >= dueMs ||
      this.#cluster.scheduler.clockSteps.some(({ fromMs, toMs }) =>
        fromMs >= dueMs && timeMs >= Math.floor(toMs) && timeMs < toMs + APPEND_MS
      );
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(this.#cluster.scheduler.trace(TIMED, problem).trim());
  }
}
