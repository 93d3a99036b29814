// Jobs that write output and end in every way, each with a reader. Checks that every ending has
// exactly one completed final run and nothing else has any, and that a reader which applies each
// `discard` and reloads with its cursor ends with the chunks of the attempts that counted.

import type { FelixClient, JobHandle, JobInfo, JobOptions, QueueHandle } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { isDeepStrictEqual } from "node:util";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { ENDED, type SimulatedCluster } from "../cluster.ts";
import { type Chunks, type EndedData, EndedHandlers, nameOf } from "./ended_handlers.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const DAY_MS = 86_400_000;
/** The attempt limit is high, so that worker crashes kill only the jobs that have their own. */
const SETTINGS = { attempts: 100, backoff: { baseMs: 100, maxMs: 500 } };
/** A `retry` that takes this long may have been sent twice. */
const SLOW_MS = 1000;
/** The most jobs that are followed at once, which bounds the cost of an outage. */
const MAX_OPEN = 12;

interface Plan {
  readonly kind: EndedData["kind"];
  readonly options?: JobOptions;
  /** Whether the job is added to the paused queue, and so has to wait. */
  readonly waits?: true;
  /** How long after its add the job is cancelled. */
  readonly cancelMs?: number;
  /** How often the job dies, if it is retried. */
  readonly deaths?: number;
  /** Whether the dead job is discarded instead of retried. */
  readonly isDiscarded?: true;
}

const PLANS: readonly Plan[] = [
  { kind: "plain" },
  { kind: "plain", options: { attempts: 1 } },
  { kind: "plain", deaths: 1 },
  { kind: "plain", deaths: 2 },
  { kind: "plain", deaths: 1, isDiscarded: true },
  { kind: "plain", waits: true, cancelMs: 0 },
  { kind: "plain", waits: true, options: { expiresInMs: 50 } },
  { kind: "plain", options: { delayMs: DAY_MS }, cancelMs: 0 },
  { kind: "parks", cancelMs: 2500 },
  { kind: "busy", cancelMs: 300 },
  { kind: "busy", options: { attempts: 1 } },
  { kind: "restarts" },
  { kind: "restarts", deaths: 1 },
];

type Info = JobInfo<EndedData, string>;

/** What a reader has made of a job's output. */
interface Page {
  readonly chunks: { readonly step: string; readonly data: string }[];
  cursor: string | null;
}

/** A job whose `add` succeeded. */
interface Life {
  readonly name: string;
  readonly handle: JobHandle<EndedData, string>;
  /** The job as it was after each ending that must have a final run. */
  readonly endings: Info[];
  /** Whether a repeated `retry` may have hidden a death. */
  mayHaveMoreDeaths: boolean;
}

/** The producer and the readers of one queue. */
export class EndedJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  /** What has happened to jobs, such as `cancelled while parked`. */
  readonly seen = new Set<string>();
  readonly handlers: EndedHandlers;
  readonly #cluster: SimulatedCluster;
  readonly #queue: QueueHandle<EndedData, string>;
  readonly #finals: QueueHandle<EndedData, string>;
  readonly #lives: Life[] = [];
  /** The jobs that may still have an ending or a final run. */
  readonly #open = new Set<Life>();
  readonly #stop = new AbortController();
  /** Counts from a random plan, so that short runs cover all plans between them. */
  #added: number;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#queue = client.queue(ENDED);
    this.#finals = client.queue(ENDED, { group: "workers.end" });
    this.handlers = new EndedHandlers(cluster.scheduler, this.#check.bind(this));
    this.#added = cluster.scheduler.random.below(PLANS.length);
  }

  async start(): Promise<void> {
    await eventually("no final runs", async () => {
      await this.#queue.configure({ ...SETTINGS, retentionMs: 2000, resultTtlMs: DAY_MS });
      await this.#queue.claim({ ended: true, waitMs: 0 });
      await this.#finals.configure(SETTINGS);
      return null;
    });
  }

  /** Adds a job with the next plan, and follows it in the background. */
  async step(): Promise<void> {
    if (this.#open.size >= MAX_OPEN) return;
    const plan = PLANS[this.#added % PLANS.length]!;
    const name = `ended-${this.#added++}`;
    this.handlers.notesOf(name).isDoomed = plan.deaths !== undefined;
    if (plan.waits) await this.#queue.pause(CALL).catch(ignoreFailedCall);
    const handle = await this.#queue.add({ name, kind: plan.kind }, { ...CALL, ...plan.options })
      .catch(ignoreFailedCall);
    if (handle !== null) {
      this.#cluster.scheduler.trace(ENDED, `added ${name} (${handle.id}): ${JSON.stringify(plan)}`);
      const life: Life = { name, handle, endings: [], mayHaveMoreDeaths: false };
      this.#lives.push(life);
      this.#open.add(life);
      void this.#follow(life, plan).then(() => this.#awaitFinalRun(life)).catch((error) => {
        if (this.#stop.signal.aborted) return;
        if (!(error instanceof FelixError)) throw error;
        this.#check(false, `the reader of ${name} fails: ${error}`);
      }).finally(() => this.#open.delete(life));
    }
    if (!plan.waits) return;
    await sleep(200);
    await this.#queue.resume(CALL).catch(ignoreFailedCall);
  }

  /** Pauses the final runs for a while, so that faults, retries and discards meet waiting ones. */
  async holdFinalRuns(): Promise<void> {
    await this.#finals.pause(CALL).catch(ignoreFailedCall);
    await sleep(2000);
    await this.#finals.resume(CALL).catch(ignoreFailedCall);
    await sleep(1000);
  }

  /** Waits until every reader has its end and no final run is left, and checks the final runs. */
  async finish(): Promise<void> {
    const { claimMs } = this.#cluster.profile;
    await eventually("jobs or their final runs do not end", async () => {
      // A `pause` that timed out may have arrived after its `resume`.
      for (const queue of [this.#queue, this.#finals]) {
        if ((await queue.settings(CALL)).paused) await queue.resume(CALL);
      }
      if (this.problems.length > 0) return null;
      await this.#cancelLateJobs();
      if (this.#open.size > 0) return `no end of ${[...this.#open].map(({ name }) => name)}`;
      const counts = await this.#finals.counts(CALL);
      const { waiting, active, retrying, parked = 0 } = counts;
      return waiting + active + retrying + parked === 0 ? null : JSON.stringify(counts);
    }, 4 * claimMs).catch((error) => this.#check(false, error.message));
    for (const life of this.#lives) {
      if (!this.#open.has(life)) this.#checkFinalRuns(life);
    }
    this.#stop.abort();
    await this.#expireAll().catch((error) => this.#check(false, error.message));
  }

  /** Shortens the results' time to live, and waits until the last job's output has gone too. */
  async #expireAll(): Promise<void> {
    const last = this.#lives.findLast(({ endings }) => endings.at(-1)?.state === "completed");
    // A job that ended while a clock was ahead is retained for that much longer.
    const isDue = !this.#cluster.scheduler.hasClockJumped && this.problems.length === 0;
    await eventually("output outlasts its result", async () => {
      await this.#queue.configure({ resultTtlMs: 1000 });
      if (last === undefined || !isDue) return null;
      const [first] = await Array.fromAsync(last.handle.output({ follow: false }));
      return first?.type === "end" && first.state === "expired" ? null : last.name;
    });
  }

  /** Cancels the jobs that a leader whose clock was ahead has parked until long after the run. */
  async #cancelLateJobs(): Promise<void> {
    const { scheduler } = this.#cluster;
    if (!scheduler.hasClockJumped) return;
    for await (const { ref, dueAt } of this.#queue.jobs("parked", CALL)) {
      if (+dueAt! > scheduler.wallMs() + 30_000) await this.#queue.job(ref!).cancel(CALL);
    }
  }

  /** Reads a job's output up to each of its endings, and cancels, retries or discards the job. */
  async #follow(life: Life, plan: Plan): Promise<void> {
    const { name, handle, endings } = life;
    const page: Page = { chunks: [], cursor: null };
    if (plan.cancelMs !== undefined) void this.#cancel(life, plan.cancelMs).catch(() => {});
    for (;;) {
      const state = await this.#read(life, page);
      const info = await this.#persist(() => handle.info(CALL));
      if (life.mayHaveMoreDeaths && state === "dead" && info?.state !== "dead") continue;
      this.#check(state === info?.state, `${name} is ${info?.state}, but its reader got ${state}`);
      if (info === null || state !== info.state) return;
      this.#cluster.scheduler.trace(ENDED, `${name} is ${nameOf(info)}: ${info.error}`);
      await this.#checkOutput(life, page, info);
      if (plan.options?.delayMs === undefined) endings.push(info);
      this.seen.add(state === "cancelled" && plan.cancelMs === undefined ? "expired" : state);
      if (state === "completed" && plan.kind === "restarts") this.seen.add("restarted");
      if (state === "completed" && endings.length > 1) this.seen.add("retried");
      if (state !== "dead") return;
      if (plan.isDiscarded) {
        this.seen.add("discarded");
        await this.#persist(() => handle.cancel(CALL));
        return;
      }
      this.handlers.notesOf(name).isDoomed = endings.length < (plan.deaths ?? 0);
      const startMs = performance.now();
      let calls = 0;
      await this.#persist(() => {
        calls++;
        return handle.retry(CALL);
      });
      life.mayHaveMoreDeaths ||= calls > 1 || performance.now() - startMs > SLOW_MS;
    }
  }

  async #cancel({ handle }: Life, afterMs: number): Promise<void> {
    await sleep(afterMs);
    const before = await handle.info(CALL).catch(ignoreFailedCall);
    const isCancelled = await this.#persist(() => handle.cancel({ ...CALL, force: true }));
    if (isCancelled) this.seen.add(`cancelled while ${before?.state}`);
  }

  /** Continues `page` until the next `end`, and returns its state. It reloads now and then. */
  async #read({ name, handle }: Life, page: Page): Promise<string> {
    const { random } = this.#cluster.scheduler;
    for (let job = handle;; job = this.#queue.job(handle.id)) {
      let isReloading = false;
      for await (const item of job.output<string>({ after: page.cursor, signal: this.#signal })) {
        page.cursor = item.cursor;
        if (item.type === "end") return item.state;
        if (item.type === "chunk") page.chunks.push({ step: item.step ?? "", data: item.data });
        else {
          this.#check(item.keep <= page.chunks.length, `a discard of ${name} keeps too much`);
          page.chunks.splice(item.keep);
          this.seen.add("discard");
        }
        isReloading = random.chance(0.1);
        if (isReloading) break;
      }
      if (!isReloading) return "no end";
      await sleep(random.pick([0, 700]));
    }
  }

  async #checkOutput(life: Life, { chunks }: Page, info: Info): Promise<void> {
    const { name } = life;
    const { outputs, attempts, stored } = this.handlers.notesOf(name);
    const read: Chunks = {};
    for (const { step, data } of chunks) read[step] = [...read[step] ?? [], data];
    const what = `the reader of ${name}, which is ${info.state}, has ${JSON.stringify(read)}`;
    const label = info.result ?? /run \d+ of \S+$/.exec(info.error ?? "")?.[0];
    if (label !== undefined || info.state === "completed") {
      const expected = outputs.get(label ?? "");
      this.#check(isDeepStrictEqual(read, expected), `${what}, not ${JSON.stringify(expected)}`);
      return;
    }
    // The job was interrupted, so a step that was not stored may have the start of one attempt.
    for (const [step, own] of Object.entries(read)) {
      const isStart = (all: string[]) => isDeepStrictEqual(all.slice(0, own.length), own);
      const isKnown = attempts.get(step)?.some(isStart) ?? own.join() === "lost";
      this.#check(isKnown, `${what}, which no attempt of "${step}" wrote`);
    }
    if (life.mayHaveMoreDeaths) return;
    for (const [step, own] of Object.entries(stored)) {
      this.#check(isDeepStrictEqual(read[step], own), `${what}, but "${step}" has stored ${own}`);
    }
    const again: Page = { chunks: [], cursor: null };
    await this.#read(life, again);
    const later = JSON.stringify(again.chunks);
    this.#check(isDeepStrictEqual(again.chunks, chunks), `${what}, but a later one has ${later}`);
  }

  #checkFinalRuns({ name, endings, mayHaveMoreDeaths }: Life): void {
    const { finals } = this.handlers.notesOf(name);
    for (const info of endings) {
      const run = finals.get(nameOf(info));
      const what = `${name}, ${nameOf(info)},`;
      this.#check(run?.hasReturned === true, `${what} has no completed final run`);
      if (run === undefined) continue;
      const [given, actual] = [run.ending, info].map(({ result, error }) => `${result}, ${error}`);
      this.#check(given === actual, `${what} has ${actual}, but its final run got ${given}`);
      const isOldData = info.result !== undefined && run.data.kind === "restarts" &&
        !run.data.isRestarted;
      this.#check(!isOldData, `${what} has restarted, but its final run got the first data`);
    }
    for (const [ending, run] of finals) {
      const isKnown = endings.some((info) => nameOf(info) === ending) ||
        (mayHaveMoreDeaths && run.ending.state === "dead");
      this.#check(isKnown, `${name} was never ${ending}, but has a final run for that`);
      this.#check(run.keys.size === 1, `${name}, ${ending}, has ${run.keys.size} idempotency keys`);
    }
    const runs = [...finals.values()];
    const keys = new Set(runs.flatMap((run) => [...run.keys]));
    this.#check(keys.size >= runs.length, `two endings of ${name} share an idempotency key`);
    const bills = new Set(runs.map(({ bill }) => bill));
    this.#check(bills.size === runs.length, `two endings of ${name} share a stored step`);
  }

  /** Waits until the broker reports the final run of a job's last ending as completed. */
  async #awaitFinalRun({ name, endings }: Life): Promise<void> {
    const last = endings.at(-1);
    if (last === undefined) return;
    const info = await this.#persist(async () => {
      const infos = await Array.fromAsync(
        this.#finals.job(last.ref!).follow({ signal: this.#signal }),
      );
      return infos.at(-1);
    });
    const run = this.handlers.notesOf(name).finals.get(nameOf(last));
    this.#check(info?.state === "completed", `the final run of ${name} is ${info?.state}`);
    this.#check(run?.hasReturned === true, `${name}, ${nameOf(last)}, has no completed final run`);
    if (run !== undefined) run.isCompleted = true;
  }

  /** Repeats a call until it is answered. */
  async #persist<Value>(call: () => Promise<Value>): Promise<Value> {
    for (;; await sleep(500)) {
      this.#signal.throwIfAborted();
      const answer = await call().then((value) => ({ value }), ignoreFailedCall);
      if (answer !== null) return answer.value;
    }
  }

  get #signal(): AbortSignal {
    return this.#stop.signal;
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(this.#cluster.scheduler.trace(ENDED, problem).trim());
  }
}
