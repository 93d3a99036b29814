// One BullMQ application, on Redis or on Felix, and what it can observe. Jobs are known by keys
// that are the same on both sides.

import { poll, sleep } from "../../support/poll.ts";
import { bullmq, type Untyped } from "./library.ts";

const EVENTS = [
  ...["added", "waiting", "delayed", "active", "progress", "completed", "failed", "removed"],
  "retries-exhausted",
];
/** Difference: the events that Felix lacks, or merges. */
const OTHER_EVENTS = ["duplicated", "deduplicated", "cleaned", "paused", "resumed", "drained"];
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** An event of `QueueEvents` about one job. */
export interface JobEvent {
  readonly event: string;
  readonly [member: string]: unknown;
}

/** Delays are whole minutes, so this is the same on both sides. */
function minutesUntil(atMs: number): number {
  return Math.round((atMs - Date.now()) / MINUTE_MS);
}

/** An error whose stack does not depend on its caller. */
export function failure(message: string, isFinal: boolean): Error {
  const error = isFinal ? new bullmq.UnrecoverableError(message) : new Error(message);
  return Object.assign(error, { stack: `Error: ${message}\n    at handler` });
}

/**
 * `message` with keys in place of job ids. A generated id can have a dot anywhere, so only `keys`
 * can tell whether a last dot ends the id or the sentence.
 */
export function withKeys(message: string, keys: ReadonlyMap<string, string>): string {
  return message.replace(
    /(?<=job )\S+/gi,
    (word) => keys.get(word) ?? word.replace(/.+(?=\.$)/, (id) => keys.get(id) ?? id),
  );
}

export class Side implements AsyncDisposable {
  readonly queue: Untyped;
  /** A second queue, for job schedulers. */
  readonly scheduled: Untyped;
  readonly worker: Untyped;
  readonly errors: unknown[] = [];
  /** The events that have not been compared yet, with their jobs' ids. */
  readonly events: [id: string, event: JobEvent][] = [];
  /** The jobs that `worker` holds, by key. */
  readonly held = new Map<string, Untyped>();
  lastEventId: string | undefined;
  readonly #keys = new Map<string, string>();
  readonly #jobs = new Map<string, Untyped>();
  readonly #listener: Untyped;
  readonly #newWorker: (handler: unknown) => Untyped;

  constructor(name: string, connection: object, factory: unknown, workerOpts: object) {
    const opts = { connection };
    const locks = { lockDuration: HOUR_MS, skipStalledCheck: true };
    const watched = (owner: Untyped) => owner.on("error", (e: unknown) => this.errors.push(e));
    this.#newWorker = (handler) =>
      watched(new bullmq.Worker(name, handler, { ...opts, ...locks, ...workerOpts }, factory));
    this.queue = watched(new bullmq.Queue(name, opts, factory));
    this.scheduled = watched(new bullmq.Queue(`${name}-scheduled`, opts, factory));
    this.worker = this.#newWorker(null);
    // Redis would miss the events before its first read.
    const from = factory === bullmq.createRedisBackend && { lastEventId: "0" };
    this.#listener = watched(new bullmq.QueueEvents(name, { ...opts, ...from }, factory));
    for (const event of EVENTS) {
      this.#listener.on(event, ({ jobId, ...members }: Untyped) => {
        if (event === "delayed") members.delay = minutesUntil(members.delay);
        this.events.push([jobId, { event, ...members }]);
      });
    }
    for (const event of [...EVENTS, ...OTHER_EVENTS]) {
      this.#listener.on(event, (...values: string[]) => this.lastEventId = values.at(-1));
    }
  }

  async ready(): Promise<void> {
    for (const owner of this.#owners) await owner.waitUntilReady();
  }

  /** Difference: a generated id is known by the name of the first job that got it. */
  added(job: Untyped): string {
    if (!this.#keys.has(job.id)) this.#keys.set(job.id, job.opts.jobId ?? job.name);
    this.#jobs.set(this.keyOf(job.id), job);
    return this.keyOf(job.id);
  }

  keyOf(id: string): string {
    return this.#keys.get(id) ?? id;
  }

  get keys(): string[] {
    return [...this.#jobs.keys()];
  }

  /** The object that `add` returned, also if its job is gone. */
  job(key: string): Untyped {
    return this.#jobs.get(key);
  }

  /** Notes a job that `worker` has got. */
  took(job: Untyped): object | null {
    const shown = this.shown(job);
    if (job) this.held.set(this.keyOf(job.id), job);
    return shown;
  }

  shown(job: Untyped): object | null {
    if (!job) return null;
    if (job.deduplicationId && !this.#keys.has(job.id) && this.#jobs.has(job.name)) {
      // Difference: a job may get another id when a later one takes its deduplication id.
      this.#keys.set(job.id, job.name);
      this.job(job.name).id = job.id;
    }
    const { name, data, progress, priority, attemptsMade, attemptsStarted, stacktrace } = job;
    const { failedReason, returnvalue, deduplicationId, stalledCounter } = job;
    return {
      ...{ key: this.keyOf(job.id), name, data, progress, priority, attemptsMade, attemptsStarted },
      ...{ failedReason, returnvalue, deduplicationId, stalledCounter },
      // Difference: only the last five errors are kept.
      stacktrace: stacktrace.slice(-5),
      // Difference: a job that was moved back may have no `processedOn`.
      hasTimes: job.finishedOn && job.processedOn <= job.finishedOn,
    };
  }

  /** The result of `call`, or its error with keys in place of ids. */
  async outcome(call: (side: Side) => unknown): Promise<unknown> {
    try {
      return await call(this);
    } catch (error) {
      const { message, code } = error as Untyped;
      const thrown = withKeys(message, this.#keys);
      return { thrown, code: typeof code === "number" ? code : undefined };
    }
  }

  /** Lets a real worker run the jobs that wait; resolves to its runs. */
  async work(): Promise<unknown[]> {
    const runs: unknown[] = [];
    const worker = this.#newWorker(async (job: Untyped) => {
      const run = runs.push(this.shown(job));
      // Redis orders the jobs that end in one millisecond by their ids.
      await sleep(2);
      if (run % 3 === 0) throw failure(`run ${run}`, !job.opts.backoff);
      return { run };
    });
    try {
      const isDone = async () =>
        await this.queue.getJobCountByTypes("waiting", "prioritized", "active") === 0;
      await poll(isDone, { what: "an empty queue" });
    } finally {
      await worker.close();
    }
    return runs;
  }

  get #owners(): Untyped[] {
    return [this.queue, this.scheduled, this.worker, this.#listener];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#owners.map((owner) => owner.close()));
  }
}
