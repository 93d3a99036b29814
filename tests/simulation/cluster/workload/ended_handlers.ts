// The handler and the `onEnd` of the jobs of `EndedJobs`, on the workers of `JobWorkers`, which
// crash and stall. They note every chunk that they write and every final run, for the verdict.

import type { EndedJob, FelixClient, GroupWorker, HandlerJob, JobEnding } from "@felix/client";
import { sleep } from "../../../support/poll.ts";
import { ENDED } from "../cluster.ts";
import type { Scheduler } from "../scheduler.ts";
import type { WorkerProcess } from "./job_workers.ts";

/** How long a job is parked or busy, unless it is cancelled. */
const LINGER_MS = 4000;
/** How long after its fault a worker may still receive an old delivery. */
const LATE_MS = 1000;
/** The name under which the chunks outside of steps are noted. */
export const OUTSIDE = "";

export interface EndedData {
  readonly name: string;
  /** What the handler does between its steps. */
  readonly kind: "plain" | "parks" | "busy" | "restarts";
  /** Whether the job has restarted. */
  readonly isRestarted?: true;
}

/** Chunks by the name of their step. */
export type Chunks = Record<string, readonly string[]>;

/** The calls of `onEnd` for one ending. */
export interface FinalRun {
  readonly ending: JobEnding<string>;
  readonly data: EndedData;
  /** The idempotency keys that the calls got. */
  readonly keys: Set<string>;
  /** Whether a call has returned. */
  hasReturned: boolean;
  /** Whether the broker has reported the run as completed. */
  isCompleted: boolean;
  /** What the run's step has stored. */
  bill?: number;
}

/** What the workers know of one job. */
export class JobNotes {
  /** Whether a run that reaches its end kills the job. */
  isDoomed = false;
  /** The chunks of every run of the handler or of a step's function, by the step's name. */
  readonly attempts = new Map<string, string[][]>();
  /** The chunks that the stored steps have returned, except those before a restart. */
  readonly stored: Chunks = {};
  /** By the label that a run has returned or thrown at its end, the output that it leaves. */
  readonly outputs = new Map<string, Chunks>();
  /** By `nameOf` their ending. */
  readonly finals = new Map<string, FinalRun>();
}

/** Tells the endings of a job apart. */
export function nameOf({ state, finishedAt }: { state: string; finishedAt?: Date }): string {
  return `${state} at ${finishedAt?.getTime()}`;
}

export class EndedHandlers {
  readonly #scheduler: Scheduler;
  readonly #check: (holds: boolean, problem: string) => void;
  readonly #notes = new Map<string, JobNotes>();
  #serial = 0;

  constructor(scheduler: Scheduler, check: (holds: boolean, problem: string) => void) {
    this.#scheduler = scheduler;
    this.#check = check;
  }

  notesOf(name: string): JobNotes {
    return this.#notes.getOrInsertComputed(name, () => new JobNotes());
  }

  /** Starts a worker in the process of `host`. */
  work(client: FelixClient, host: WorkerProcess): GroupWorker {
    return client.queue<EndedData, string>(ENDED).work((job) => this.#handle(host, job), {
      concurrency: 4,
      onError: (error) => error instanceof RangeError ? "deadLetter" : undefined,
      onEnd: (job, ending) => this.#onEnd(host, job, ending),
    });
  }

  async #handle(host: WorkerProcess, job: HandlerJob<EndedData>): Promise<string> {
    await hangIfKilled(host);
    const { random } = this.#scheduler;
    const { name, kind, isRestarted } = job.data;
    const notes = this.notesOf(name);
    const label = `run ${this.#serial++} of ${name}`;
    this.#scheduler.trace(host.process.name, `${label} (${job.id}, attempt ${job.attempts})`);
    // The first chunk is the same in every run, and the second in some.
    const outside = ["head", random.pick(["usual", label]), "tail"];
    notes.attempts.getOrInsert(OUTSIDE, []).push(outside);
    job.output.write(outside[0]);
    job.output.write(outside[1]);
    const [left, right] = await Promise.all([
      this.#step(host, job, "left"),
      this.#step(host, job, "right"),
    ]);
    if (kind === "restarts" && !isRestarted) {
      await this.#step(host, job, "before");
      await job.restart({ name, kind, isRestarted: true });
    }
    if (random.chance(0.15)) throw bare(new Error("flaky"));
    await job.step("lost", () => {
      job.output.write("lost");
      throw bare(new Error("lost"));
    }, { attempts: 1 }).catch(() => {});
    if (kind === "parks") await job.sleep("nap", LINGER_MS);
    for (let ms = 0; kind === "busy" && ms < LINGER_MS; ms += 500) {
      job.signal.throwIfAborted();
      await sleep(500);
    }
    job.output.write(outside[2]);
    notes.outputs.set(label, { [OUTSIDE]: outside, left, right });
    if (notes.isDoomed) throw bare(new RangeError(label));
    return label;
  }

  /** A step that streams a few chunks, and may fail after any of them. */
  async #step(host: WorkerProcess, job: HandlerJob<EndedData>, step: string): Promise<string[]> {
    const { random } = this.#scheduler;
    const { name, kind, isRestarted } = job.data;
    const notes = this.notesOf(name);
    const value = await job.step(step, async ({ attempt }) => {
      await hangIfKilled(host);
      const serial = this.#serial++;
      const own = Array.from({ length: random.below(4) }, (_, at) => `${step} ${serial}.${at}`);
      const chunks = [isRestarted ? `${step} again` : step, ...own];
      const failsAfter = attempt < 3 && random.chance(0.3) ? random.pick(chunks) : null;
      notes.attempts.getOrInsert(step, []).push(chunks);
      async function* model(): AsyncGenerator<string> {
        for (const chunk of chunks) {
          yield chunk;
          await sleep(random.pick([0, 60, 250]));
          if (chunk === failsAfter) throw bare(new Error("the model fails"));
        }
      }
      return await job.output.pipe(model());
    }, { attempts: 5, backoff: { baseMs: 20, maxMs: 20 } });
    if (kind !== "restarts" || isRestarted) notes.stored[step] = value;
    return value;
  }

  async #onEnd(host: WorkerProcess, job: EndedJob<EndedData>, ending: JobEnding<string>) {
    await hangIfKilled(host);
    const { random } = this.#scheduler;
    const { data } = job;
    const what = `the final run of ${data.name}, ${nameOf(ending)},`;
    this.#scheduler.trace(host.process.name, `${what} starts attempt ${job.attempts}`);
    const first: FinalRun = {
      ending,
      data,
      keys: new Set(),
      hasReturned: false,
      isCompleted: false,
    };
    const run = this.notesOf(data.name).finals.getOrInsert(nameOf(ending), first);
    const [before, now] = [run, first].map(({ ending, data }) => JSON.stringify([ending, data]));
    this.#check(before === now, `${what} got ${before}, and then ${now}`);
    // A worker that was cut off or stalled may start a delivery that another one has completed.
    const mayBeLate = host.faults.some(({ endMs }) => endMs + LATE_MS > this.#scheduler.events.now);
    this.#check(!run.isCompleted || mayBeLate, `${what} starts again after it has completed`);
    run.keys.add(await job.idempotencyKey("bill"));
    const bill = await job.step("bill", async () => {
      await hangIfKilled(host);
      this.#check(run.bill === undefined, `${what} ran its stored step again`);
      await sleep(random.pick([0, 0, 400]));
      return this.#serial++;
    });
    run.bill ??= bill;
    this.#check(run.bill === bill, `${what} stored ${run.bill}, and then ${bill}`);
    await sleep(random.pick([0, 0, 400]));
    if (random.chance(0.15)) throw bare(new Error("flaky"));
    run.hasReturned = true;
  }
}

/** Drops an error's stack. Stacks would make up most of the journal, which erasure has to copy. */
function bare(error: Error): Error {
  error.stack = String(error);
  return error;
}

/** A killed process still runs the microtasks of its last event, but must do no more work. */
async function hangIfKilled({ process }: WorkerProcess): Promise<void> {
  if (process.isDead) await new Promise(() => {});
}
