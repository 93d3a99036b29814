// Parents with steps, children and waits, on the workers of `JobWorkers`, which crash and stall.
// Checks that a stored step never runs again, each child is added once, every run sees the value
// that was stored and none that was late, and every parent finishes.

import type { FelixClient, GroupWorker, HandlerJob, JobHandle, QueueHandle } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { FLOWS, type SimulatedCluster } from "../cluster.ts";
import type { WorkerProcess } from "./job_workers.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const DAY_MS = 86_400_000;
/** Attempt limit of the jobs. It is high so that worker crashes never dead-letter one. */
const ATTEMPTS = 100;

/** `endless` children sleep until they are cancelled; a `fragile` child is dead-lettered once. */
type Kind = "plain" | "endless" | "fragile";

interface FlowData {
  readonly name: string;
  readonly kind: Kind;
  /** Number of children; absent if this job is itself a child. */
  readonly children?: number;
}

/** The producer and the handler of one queue, which holds both parents and children. */
export class FlowJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #queue: QueueHandle<FlowData>;
  /**
   * Whether child jobs' results expire before most parents read them. If so, the workload cancels
   * no parent, because repeating a cancel needs those results.
   */
  readonly #hasShortTtl: boolean;
  /**
   * The first result that `job.step` returned, by job name and step; a rerun must return the same.
   */
  readonly #stored = new Map<string, number>();
  /** By parent, whether its wait has its value: as the first to know, sender or run, saw it. */
  readonly #hasValue = new Map<string, boolean>();
  readonly #added = new Set<string>();
  readonly #finished = new Set<string>();
  readonly #broken = new Set<string>();
  #serial = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#queue = client.queue(FLOWS);
    this.#hasShortTtl = cluster.scheduler.random.chance(0.5);
  }

  async start(): Promise<void> {
    const settings = { attempts: ATTEMPTS, resultTtlMs: this.#hasShortTtl ? 500 : DAY_MS };
    await eventually("no settings", () => this.#queue.configure(settings).then(() => null));
  }

  /** Starts a worker in the process of `host`. */
  work(client: FelixClient, host: WorkerProcess): GroupWorker {
    const queue = client.queue<FlowData>(FLOWS);
    return queue.work((job) => this.#handle(queue, host, job), {
      retry: { baseMs: 100, maxMs: 500 },
      onError: (error) => error instanceof RangeError ? "deadLetter" : undefined,
    });
  }

  /** Adds a parent, or cancels one that waits for endless children. */
  async step(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const kind = random.pick(["plain", "plain", "fragile", "endless"] as const);
    if (kind === "endless" && this.#hasShortTtl) return;
    const data = { name: `flow-${this.#serial++}`, kind, children: random.pick([1, 3]) };
    const parent = await this.#queue.add(data, CALL).catch(ignoreFailedCall);
    if (parent === null) return;
    this.#cluster.scheduler.trace(FLOWS, `added ${data.name} (${parent.id})`);
    if (kind !== "endless") this.#added.add(data.name);
    else await this.#cancelIfParked(parent).catch(ignoreFailedCall);
    if (kind === "plain") void this.#send(parent, data.name).catch(ignoreFailedCall);
  }

  /** Waits until no job is left, and checks parents and children. */
  async finish(): Promise<void> {
    const { scheduler, profile: { claimMs } } = this.#cluster;
    const queue = this.#queue;
    let isLate = false;
    let emptyRounds = 0;
    await eventually("parents do not finish", async () => {
      for await (const { ref, data, dueAt } of queue.jobs("parked", CALL)) {
        if (data?.kind === "endless" && data.children) await queue.job(ref!).cancel(CALL);
        // Note a job that is due far in the future because a leader's clock was ahead: the loop
        // must not wait for it.
        else isLate ||= scheduler.hasClockJumped && +dueAt! > scheduler.wallMs() + 60_000;
      }
      // Repeat the cancel of each cancelled parent job: if the first had an unknown outcome, it may
      // not have reached the children.
      for await (const { ref, data } of queue.jobs("cancelled", CALL)) {
        if (data?.children) await queue.job(ref!).cancel(CALL);
      }
      for await (const { ref, data, error } of queue.jobs("dead", CALL)) {
        if (!data?.children) continue;
        this.#check(data.kind === "fragile", `${data.name} is dead: ${error}`);
        await (data.kind === "fragile" && error?.includes("fragile")
          ? queue.job(ref!).retry(CALL)
          : queue.job(ref!).cancel(CALL));
      }
      const { dead: _, ...open } = await queue.counts(CALL);
      const parents = [...this.#added].filter((name) => !this.#finished.has(name));
      emptyRounds = Object.values(open).every((count) => count === 0) ? emptyRounds + 1 : 0;
      const isDone = parents.length === 0 && emptyRounds > 0;
      // Fail if the queue has been empty for five rounds while a parent job is unfinished: it was
      // lost.
      this.#check(isDone || emptyRounds < 5, `acknowledged parents are missing: ${parents}`);
      if (isDone || isLate || this.problems.length > 0) return null;
      await sleep(1000);
      return `${JSON.stringify(open)}, unfinished: ${parents}`;
    }, 8 * claimMs + 60_000).catch((error) => this.#check(false, error.message));
    await eventually("flows cannot be listed", async () => {
      const refs = new Map<string, string>();
      for (const state of ["completed", "cancelled", "expired"] as const) {
        for await (const { ref, data } of queue.jobs(state, CALL)) {
          const isFirst = data === undefined || refs.getOrInsert(data.name, ref!) === ref;
          this.#check(isFirst, `${data?.name} was added twice`);
        }
      }
      return null;
    });
  }

  async #send(parent: JobHandle, name: string): Promise<void> {
    await sleep(this.#cluster.scheduler.random.pick([0, 1000, 2000, 4000]));
    const answer = await parent.send("go", name, CALL);
    // The entries of a job that has finished expire, and a repeated request is then late.
    if (answer !== "late" || !this.#finished.has(name)) this.#sawValue(name, answer !== "late");
  }

  #sawValue(name: string, hasValue: boolean): void {
    const isSame = this.#hasValue.getOrInsert(name, hasValue) === hasValue;
    this.#check(isSame, `the value for ${name} was both stored and late`);
  }

  async #cancelIfParked(parent: JobHandle): Promise<void> {
    await sleep(1000);
    if ((await parent.info(CALL))?.state === "parked") await parent.cancel(CALL);
  }

  async #handle(queue: QueueHandle<FlowData>, host: WorkerProcess, job: HandlerJob<FlowData>) {
    const { scheduler, scheduler: { random } } = this.#cluster;
    const { name, kind, children } = job.data;
    const step = async (part: string): Promise<void> => {
      const key = `${name} ${part}`;
      const value = await job.step(part, async () => {
        // Hang if the process was killed: it still runs the microtasks of its last event, but must
        // do no more work.
        if (host.process.isDead) await new Promise(() => {});
        scheduler.trace(host.process.name, `runs ${key} (${job.id})`);
        this.#check(!this.#stored.has(key), `the stored step ${key} ran again`);
        await sleep(random.pick([0, 0, 50, 700]));
        return this.#serial++;
      });
      const first = this.#stored.getOrInsert(key, value);
      this.#check(first === value, `the step ${key} returned ${first}, then ${value}`);
    };
    await step("first");
    if (random.chance(0.1)) throw new Error("flaky");
    if (children === undefined) {
      if (kind === "endless") await job.sleep("endless", 1000 * DAY_MS);
      if (kind === "fragile" && name.endsWith(".0") && !this.#broken.has(name)) {
        this.#broken.add(name);
        throw new RangeError("fragile");
      }
      return name;
    }
    const names = Array.from({ length: children }, (_, at) => `${name}.${at}`);
    const items = names.map((name) => ({ name, kind }));
    const [results] = await Promise.all([job.children("parts", queue, items), step("beside")]);
    this.#check(`${results}` === `${names}`, `the children of ${name} returned ${results}`);
    void job.progress(0.5);
    if (kind !== "plain") await job.sleep("nap", 800);
    else this.#sawValue(name, await job.waitFor("go", { timeoutMs: 800 }) === name);
    await step("last");
    this.#finished.add(name);
    return name;
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(this.#cluster.scheduler.trace(FLOWS, problem).trim());
  }
}
