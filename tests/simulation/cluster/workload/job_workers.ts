// Workers on the default options of `queue.work`, each in a process of its own that may crash, be
// stopped, stall or lose its network. They record every call of their handler, in virtual time.

import type { ClientStatus, FelixClient, GroupWorker, Job } from "@felix/client";
import { ClosedError } from "@felix/client/errors";
import { poll, sleep } from "../../../support/poll.ts";
import { type SimulatedCluster, WORKED } from "../cluster.ts";
import { type Period, type Scheduler, SimulatedProcess } from "../scheduler.ts";

const WORKERS = 3;
const RESTART_MS = 500;
/** Maximum time that a worker needs, after a freeze, to abort the jobs whose claims expired. */
const TICK_MS = 101;

/**
 * Behaviour of a handler. `flaky` throws in its first attempt, `failing` in all. `stuck` runs until
 * its signal fires. `poison` kills its process after `durationMs`.
 */
export type JobKind = "plain" | "flaky" | "failing" | "stuck" | "poison";

/** The data of a job. No two jobs have the same name. */
export interface JobData {
  readonly name: string;
  readonly kind: JobKind;
  readonly durationMs: number;
  readonly padding: string;
}

export interface WorkerProcess {
  readonly process: SimulatedProcess;
  /** Periods in which the process was stalled, partitioned, without a token or dead. */
  readonly faults: Period[];
  worker: GroupWorker | null;
  /** The workers of `JobWorkers.otherQueues` in this process. */
  others: readonly GroupWorker[];
  /** End of the process's current or most recent stall. */
  stalledUntilMs: number;
  stoppedMs: number;
}

/** One call of the handler of any queue. */
export interface HandlerCall {
  /** The text that this handler call returns, or throws as its error's message. */
  readonly label: string;
  readonly job: Pick<Job, "signal">;
  readonly host: WorkerProcess;
  outcome: "running" | "returned" | "threw";
}

/** One call of a handler. Times of events that have not happened are `Infinity`. */
export interface Run extends HandlerCall {
  readonly job: Job<JobData>;
  readonly startMs: number;
  /** When the job's abort signal fired, if the handler listens to it. */
  abortedMs: number;
  /** Whether the job's abort signal fired because its worker was being stopped. */
  wasStopped: boolean;
}

/** The workers of one queue. */
export class JobWorkers {
  /** Handler calls by job name, in start order. */
  readonly runs = new Map<string, Run[]>();
  readonly hosts: WorkerProcess[] = [];
  /** Whether the handlers of `stuck` jobs return, so that the queue can empty. */
  isDraining = false;
  /** Whether every handler succeeds at once, as after a bug fix. */
  isFixed = false;
  /** Each process also starts a worker of these queues, which then shares its faults. */
  readonly otherQueues: { work(client: FelixClient, host: WorkerProcess): GroupWorker }[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #report: (problem: string) => void;
  readonly #current: WorkerProcess[] = [];

  constructor(cluster: SimulatedCluster, report: (problem: string) => void) {
    this.#cluster = cluster;
    this.#report = report;
    for (let slot = 0; slot < WORKERS; slot++) this.#spawn(slot, 0);
  }

  /** Applies a random fault to one worker, and waits until it has ended. */
  async disturb(): Promise<void> {
    const { scheduler, scheduler: { random }, profile: { claimMs } } = this.#cluster;
    const host = random.pick(this.#current);
    const fault = random.pick(["crash", "stop", "stop", "stall", "cut"] as const);
    if (host.worker === null) return;
    if (fault === "crash") return this.#crash(host);
    if (fault === "stop") return void this.stop(host);
    const durationMs = random.pick([300, 2000, Math.min(1.3 * claimMs, 14_000)]);
    const endMs = this.#nowMs + durationMs;
    scheduler.trace(host.process.name, `${fault} for ${durationMs} ms`);
    host.faults.push({ startMs: this.#nowMs, endMs });
    const drops = (...ends: string[]) => ends.includes(host.process.name);
    if (fault === "cut") scheduler.partitions.add(drops);
    else {
      host.stalledUntilMs = endMs;
      host.process.pause();
    }
    await sleep(durationMs);
    scheduler.partitions.delete(drops);
    host.process.resume();
  }

  /** Replaces a worker as a deploy does; resolves when the old one has stopped. */
  stop(host: WorkerProcess): Promise<void> {
    this.#cluster.scheduler.trace(host.process.name, "stops");
    host.stoppedMs = this.#nowMs;
    this.#replace(host);
    return new Promise((resolve) =>
      host.process.after(0, async () => {
        await Promise.all([host.worker!, ...host.others].map((worker) => worker.stop()));
        host.process.kill();
        resolve();
      })
    );
  }

  close(): void {
    for (const { process } of this.hosts) process.kill();
  }

  get #nowMs(): number {
    return this.#cluster.scheduler.events.now;
  }

  #spawn(slot: number, delayMs: number): void {
    const number = this.hosts.length;
    const address = `198.51.${100 + (number >> 8)}.${number & 255}`;
    const process = new SimulatedProcess(this.#cluster.scheduler, `worker${number}`, address);
    const host: WorkerProcess = {
      process,
      faults: [],
      worker: null,
      others: [],
      stalledUntilMs: -Infinity,
      stoppedMs: Infinity,
    };
    this.hosts.push(this.#current[slot] = host);
    process.after(delayMs, async () => {
      let lacking: { startMs: number; endMs: number } | null = null;
      // Count the time that a worker has no token as a fault of its process: it cannot open a
      // stream to report on its jobs meanwhile.
      const onStatus = ({ state, error }: ClientStatus): void => {
        if (state === "connected" && lacking !== null) {
          [lacking.endMs, lacking] = [this.#nowMs, null];
        }
        if (error?.detail?.reason !== "token_unavailable" || lacking !== null) return;
        host.faults.push(lacking = { startMs: this.#nowMs, endMs: Number.MAX_SAFE_INTEGER });
      };
      const connect = () => this.#cluster.connect({ hooks: { onStatus } });
      const client = await poll(connect, { everyMs: 1000, deadlineMs: Infinity });
      host.worker = client.queue<JobData, string>(WORKED).work((job) => this.#handle(host, job));
      host.others = this.otherQueues.map((queue) => queue.work(client, host));
      await Promise.all([host.worker, ...host.others].map(({ done }) => done)).catch((error) => {
        // Restart a worker that ends with `group_removed`: if a power failure loses the group's
        // state, the worker takes the group for deleted.
        if (error.code !== "group_removed") throw error;
        this.#report(error.message);
        this.#crash(host);
      });
    });
  }

  #replace(host: WorkerProcess): void {
    if (this.#current.includes(host)) this.#spawn(this.#current.indexOf(host), RESTART_MS);
  }

  #crash(host: WorkerProcess): void {
    this.#cluster.scheduler.trace(host.process.name, "crashes");
    host.faults.push({ startMs: this.#nowMs, endMs: Infinity });
    host.process.kill();
    this.#replace(host);
  }

  async #handle(host: WorkerProcess, job: Job<JobData>): Promise<string> {
    // Hang if the process was killed: it still runs the microtasks of its last event, but must do
    // no more work.
    if (host.process.isDead) return await new Promise(() => {});
    const { scheduler } = this.#cluster;
    const { name, kind, durationMs } = job.data;
    const runs = this.runs.getOrInsert(name, []);
    const run: Run = {
      label: `run ${runs.length + 1} of ${name}`,
      job,
      host,
      startMs: this.#nowMs,
      outcome: "running",
      abortedMs: Infinity,
      wasStopped: false,
    };
    scheduler.trace(host.process.name, `${run.label} (${kind} ${job.id}, attempt ${job.attempts})`);
    for (const older of runs) checkOverlap(scheduler, older, run, this.#report);
    runs.push(run);
    if (!this.isFixed) {
      // Cover both cases: a worker watches for cancellation only if the handler reads its signal.
      if (kind === "stuck" || scheduler.random.chance(0.5)) this.#listen(run);
      if (durationMs > 0) await sleep(durationMs);
      while (kind === "stuck" && !this.isDraining && !job.signal.aborted) await sleep(500);
      if (kind === "poison") {
        this.#crash(host);
        await new Promise(() => {});
      }
      if (kind === "failing" || (kind === "flaky" && job.attempts === 1)) {
        run.outcome = "threw";
        throw new Error(run.label);
      }
    }
    run.outcome = "returned";
    return run.label;
  }

  #listen(run: Run): void {
    const { signal } = run.job;
    signal.addEventListener("abort", () => {
      run.abortedMs = this.#nowMs;
      run.wasStopped = signal.reason instanceof ClosedError;
      this.#cluster.scheduler.trace(run.host.process.name, `${run.label}: ${signal.reason}`);
    });
  }
}

/** Reports two calls that run together, unless the signal of the older one has fired. */
export function checkOverlap(
  scheduler: Scheduler,
  older: HandlerCall,
  newer: HandlerCall,
  report: (problem: string) => void,
): void {
  const isRunning = ({ outcome, host }: HandlerCall) =>
    outcome === "running" && !host.process.isDead;
  if (!isRunning(older) || !isRunning(newer)) return;
  const leftMs = older.host.stalledUntilMs + TICK_MS - scheduler.events.now;
  if (leftMs > 0) {
    older.host.process.after(leftMs + 1, () => checkOverlap(scheduler, older, newer, report));
  } else if (!older.job.signal.aborted) {
    report(`${newer.label} overlaps ${older.label}, whose signal has not fired`);
  }
}
