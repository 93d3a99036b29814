// Runs a job handler on a group's worker. A job is dead-lettered immediately if another attempt
// would fail in the same way. A job whose handler succeeded is never marked as failed.

import { JOB_LIMITS } from "@felix/wire";
import { ClosedError, TimeoutError } from "../errors/classes.ts";
import type { Claim } from "../groups/claim_types.ts";
import type { WorkerGate } from "../groups/group_handle.ts";
import { describeError } from "../groups/worker/describe_error.ts";
import type { WorkerJob } from "../groups/worker/worker_job.ts";
import type { GroupWorker, Verdict } from "../groups/worker/worker_types.ts";
import { AckWith, isVerdict, Park, redeliveryDelayMs } from "../groups/worker/worker_verdict.ts";
import { startTimeout } from "../internal/timeout.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { ALL_WAKES, ParentWakes } from "./child_requests.ts";
import { checkedData, encode, refuse, whole } from "./job_content.ts";
import { checkBackoff, type ParentPlace } from "./job_meta.ts";
import type { QueueLink } from "./queue_link.ts";
import type { Job, JobBackoff, JobSchema, WorkOptions } from "./queue_types.ts";
import { RunningJob } from "./running_job.ts";

const OPERATION = "queue.work";
/** How long a worker caches the queue's backoff setting, and the timeout for fetching it. */
const BACKOFF = { maxAgeMs: 5000, timeoutMs: 1000 };

/** Key of a worker's option: the back-off of a job if neither it nor its queue has one. */
export const FALLBACK_BACKOFF = Symbol("fallback back-off");

type Options<Data> = WorkOptions<Data> & { readonly [FALLBACK_BACKOFF]?: JobBackoff };

export function work<Data>(
  link: QueueLink,
  schema: JobSchema<Data> | undefined,
  handler: (job: Job<Data>) => unknown,
  options: WorkOptions<Data>,
  gate?: WorkerGate,
): GroupWorker {
  if (typeof handler !== "function") refuse("the handler must be a function", OPERATION);
  const { timeoutMs, ...rest } = options;
  if (timeoutMs !== undefined) whole(timeoutMs, "timeoutMs", 1, JOB_LIMITS.timeMs, OPERATION);
  const runner = new JobRunner(link, schema, handler, options);
  const onError = runner.onError as unknown as () => Verdict;
  return link.group.startWorker(OPERATION, runner.run, { ...rest, onError }, true, gate);
}

class JobRunner<Data> {
  readonly #link: QueueLink;
  readonly #schema: JobSchema<Data> | undefined;
  readonly #handler: (job: Job<Data>) => unknown;
  readonly #options: Options<Data>;
  readonly #wakes: ParentWakes;
  readonly #failures = new WeakMap<Claim, { job: RunningJob<Data>; isPermanent: boolean }>();
  /**
   * The abort reason for jobs that are parked (suspended until a wait ends); shared, because
   * creating a stack trace is expensive.
   */
  readonly #parked = new ClosedError({ message: "the job will run again", operation: OPERATION });
  #queueBackoff = { askedMs: -Infinity, value: Promise.resolve<JobBackoff | undefined>(undefined) };

  constructor(
    link: QueueLink,
    schema: JobSchema<Data> | undefined,
    handler: (job: Job<Data>) => unknown,
    options: WorkOptions<Data>,
  ) {
    this.#link = link;
    this.#schema = schema;
    this.#handler = handler;
    this.#options = options;
    this.#wakes = new ParentWakes(link.jobs);
  }

  readonly run = async (claim: Claim, context: WorkerJob): Promise<AckWith | Park | undefined> => {
    const [link, schema, handler] = [this.#link, this.#schema, this.#handler];
    let park: (park: Park) => void, fail: (error: unknown) => void;
    const job = new RunningJob<Data>(link, context, (outcome) => {
      if (outcome instanceof Park) park(outcome);
      else fail(outcome);
    });
    const { parent, timeoutMs = this.#options.timeoutMs } = job.meta;
    if (parent !== undefined) context.onSettled = (done) => this.#wake(parent, claim, done);
    let isPermanent = true;
    let timedOut: TimeoutError | undefined;
    let stopTimer: (() => void) | undefined;
    try {
      const content = schema === undefined
        ? { data: link.codec.decode(claim.payload) as Data }
        : await checkedData(link.codec, schema, claim.payload, OPERATION);
      isPermanent = "error" in content && content.isPermanent;
      if ("error" in content) throw content.error;
      job.data = content.data;
      const value = await new Promise((resolve, reject) => {
        park = resolve;
        fail = reject;
        if (timeoutMs !== undefined) {
          const init = { message: `the job timed out after ${timeoutMs} ms`, operation: OPERATION };
          const expire = (): void => reject(timedOut = new TimeoutError(timeoutMs, init));
          stopTimer = startTimeout(expire, timeoutMs);
        }
        const { tracing } = link.jobs.groups.context.core.settings;
        const result = tracing ? claim.traced(() => handler(job)) : handler(job);
        const afterSteps = (settle: (outcome: unknown) => void) => (outcome: unknown): void => {
          const running = job.end();
          if (running === null) settle(outcome);
          else void running.then(() => settle(outcome));
        };
        if (typeof (result as PromiseLike<unknown>)?.then !== "function") {
          afterSteps(resolve)(result);
        } else (result as PromiseLike<unknown>).then(afterSteps(resolve), afterSteps(reject));
      });
      const isParked = value instanceof Park;
      const stored = isParked ? job.finish("parked", this.#parked) : job.finish("returned");
      if (stored !== null) await stored;
      return isParked || value === undefined ? value : this.#ackWith(job, value);
    } catch (error) {
      isPermanent ||= job.isFinal(error);
      await job.finish({ error }, timedOut);
      this.#failures.set(claim, { job, isPermanent });
      throw error;
    } finally {
      stopTimer?.();
    }
  };

  readonly onError = async (error: unknown, claim: Claim): Promise<Verdict | undefined> => {
    const { job, job: { id, attempts }, isPermanent } = this.#failures.get(claim)!;
    const { group, jobs: { groups: { context: { core } } } } = this.#link;
    const { reason } = describeError(error);
    core.hooks.log("warn", "job failed", { queue: group.stream, id, attempts, reason });
    const verdict = await this.#options.onError?.(error, job);
    if (isPermanent && !isVerdict(verdict)) return "deadLetter";
    const { baseMs, maxMs, maxAttempts = Infinity } = this.#options.retry ?? {};
    if (isVerdict(verdict) ? verdict !== "nack" : attempts >= maxAttempts) return verdict!;
    const backoff = job.meta.backoff ??
      ((baseMs ?? maxMs) === undefined ? await this.#backoffOfQueue(claim.shard) : undefined) ??
      this.#options[FALLBACK_BACKOFF];
    if (backoff === undefined) return "nack";
    const retry = { ...checkBackoff(backoff, OPERATION), maxAttempts };
    return { nack: { delayMs: redeliveryDelayMs(retry, attempts, core.random()) } };
  };

  #backoffOfQueue(shard: number): Promise<JobBackoff | undefined> {
    const { askedMs, value: before } = this.#queueBackoff;
    if (monotonicMs() - askedMs < BACKOFF.maxAgeMs) return before;
    const options = { timeoutMs: BACKOFF.timeoutMs };
    const value = this.#link.ask(shard, "deno.queue_describe", {}, options).then(
      ({ settings: { backoff_ms: baseMs, max_backoff_ms: maxMs } }) =>
        baseMs === undefined ? undefined : { baseMs, ...maxMs !== undefined && { maxMs } },
      () => before,
    );
    this.#queueBackoff = { askedMs: monotonicMs(), value };
    return value;
  }

  #ackWith({ id }: Job<Data>, value: unknown): AckWith {
    const { codec, group, jobs: { groups: { context: { core: { hooks } } } } } = this.#link;
    let reason = "it is larger than 64 KiB";
    try {
      const result = encode(codec, value, OPERATION);
      if (result.length <= JOB_LIMITS.resultBytes) return new AckWith(result);
    } catch (error) {
      reason = describeError((error as Error).cause).reason.slice(0, 256).toWellFormed();
    }
    hooks.log("warn", "job completed without its result", { queue: group.stream, id, reason });
    return new AckWith(undefined, reason);
  }

  /** Wakes the parent of a child that has completed or was dead-lettered. */
  async #wake(parent: ParentPlace, { shard, offset }: Claim, done: string): Promise<void> {
    if (done === "ack") return await this.#wakes.wake(parent, 1);
    // After a nack, fetch the job: only the broker knows whether that was its last attempt.
    const page = done !== "nack" ? null : await this.#link
      .ask(shard, "deno.job_get", { offset, wait_ms: 0 }, {}).catch(() => null);
    if (done === "deadLetter" || page?.jobs[0]?.state === "dead") {
      await this.#wakes.wake(parent, ALL_WAKES);
    }
  }
}
