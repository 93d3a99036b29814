// A job as its handler sees it (spec/jobs.md §8). Rule: a call that has to wait, such as `sleep`,
// never settles, so no `catch` or `finally` of the handler runs. Once no step is running, the job
// is parked: returned to the broker until the wait ends. Nor does a call settle if its run was
// interrupted or its step cannot be stored, so the handler never compensates for a step that
// another run may finish.

import { JOB_LIMITS, nameProblem } from "@felix/wire";
import { InvalidArgumentError, JobError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { FelixClaim } from "../groups/claim.ts";
import type { WorkerJob } from "../groups/worker/worker_job.ts";
import { isPassing } from "../groups/worker/worker_plan.ts";
import { fromUtf8 } from "../internal/bytes.ts";
import * as known from "../internal/known_options.ts";
import { afterWrites, asyncContext, backgroundTimeout } from "../runtime/runtime.ts";
import type { AsyncContext } from "../runtime/runtime.ts";
import { holdChildren } from "./child_requests.ts";
import { type ChildQueue, MAX_CHILDREN, runChildren } from "./children.ts";
import { encode, milliseconds, refuse } from "./job_content.ts";
import { positionId } from "./job_handle.ts";
import { type JobMeta, META_HEADER, parseMeta } from "./job_meta.ts";
import type { QueueLink } from "./queue_link.ts";
import type * as types from "./queue_types.ts";
import { lineOf, type ProgressEntry, progressOf, type StepEntry } from "./step_format.ts";
import { stepLimit, StepStore } from "./step_store.ts";

/** Delay until a worker starts watching for cancellation, if the handler uses its signal. */
const WATCH_AFTER_MS = 250;

interface Wait {
  readonly untilMs: number;
  /** How many child jobs must finish to end the wait; absent for a `retryAfter`. */
  readonly wakes?: number;
  readonly wholeKey?: boolean;
}

/** The state of one execution (run) of a handler that uses steps; most handlers never do. */
interface Steps {
  readonly store: StepStore;
  readonly names: Set<string>;
  readonly waits: Wait[];
  /** The failed `children` calls, by the error that each has thrown. */
  readonly childFailures: Map<unknown, { readonly name: string; release(): Promise<void> }>;
  readonly reports: Set<Promise<void>>;
  /** Calls in progress, except steps that are blocked on a nested call that has to wait. */
  readonly busy: Set<Call>;
  /** Called when `busy` becomes empty. */
  onIdle?: () => void;
}

/** A step, sleep or other call of a handler; `outer` is the step whose function made the call. */
interface Call {
  readonly outer: Call | undefined;
  /** Whether the step's function has thrown, or a child has failed. */
  hasFailed: boolean;
}

/**
 * Tracks the step whose function is running. Created lazily, because async context tracking slows
 * down promises.
 */
let currentStep: AsyncContext<Call> | undefined;

/** One run of a job's handler. */
export class RunningJob<Data> implements types.Job<Data> {
  readonly id: string;
  data!: Data;
  readonly key: string | undefined;
  readonly name: string | undefined;
  readonly attempts: number;
  readonly schedule: types.Job["schedule"];
  readonly #link: QueueLink;
  readonly #claim: FelixClaim;
  readonly #job: WorkerJob;
  readonly #meta: JobMeta;
  readonly #onHalt: (outcome: unknown) => void;
  #steps: Steps | undefined;
  #abort: AbortController | undefined;
  #stopWatching: (() => void) | undefined;
  /** Set once the run has ended; `reason` is the abort reason if the signal should fire. */
  #end: { readonly reason: unknown } | undefined;

  /**
   * `onHalt` gets a `Park` if the handler has to wait, or the error that ends the run. The
   * handler's promise then never settles.
   */
  constructor(link: QueueLink, job: WorkerJob, onHalt: (outcome: unknown) => void) {
    const claim = job.claim as FelixClaim;
    const { recordKey, record: { job_id, schedule: name, tick_ms, block } } = claim;
    this.#meta = parseMeta(block && claim.header(META_HEADER));
    this.id = job_id ?? positionId(claim.shard, claim.offset);
    this.key = recordKey && fromUtf8(recordKey);
    this.name = this.#meta.name;
    this.attempts = claim.attempts;
    this.schedule = name === undefined ? undefined : { name, at: new Date(Number(tick_ms)) };
    this.#link = link;
    this.#claim = claim;
    this.#job = job;
    this.#onHalt = onHalt;
  }

  get ref(): string {
    return positionId(this.#claim.shard, this.#claim.offset);
  }

  /** The options that the job was added with. */
  get meta(): JobMeta {
    return this.#meta;
  }

  get signal(): AbortSignal {
    if (this.#abort !== undefined) return this.#abort.signal;
    const abort = this.#abort = new AbortController();
    const { signal } = this.#job;
    if (this.#end?.reason !== undefined) abort.abort(this.#end.reason);
    else if (signal.aborted) abort.abort(signal.reason);
    else signal.addEventListener("abort", () => abort.abort(signal.reason));
    if (this.#end === undefined && this.#job.isFenced) {
      this.#stopWatching = backgroundTimeout(() => void this.#watchForCancel(), WATCH_AFTER_MS);
    }
    return abort.signal;
  }

  header(name: string): string | undefined {
    return this.#claim.header(name);
  }

  step<Value>(name: string, run: () => Value | Promise<Value>): Promise<Value> {
    const [operation, { codec }] = ["job.step", this.#link];
    return this.#call(name, "step", async ({ store }, stored, call) => {
      refuse(typeof run === "function" ? null : "a step needs a function", operation);
      const data = stored?.data ?? encodeResult(codec, name, await runStep(call, run));
      if (stored === undefined) await store.save({ kind: "step", name, data });
      // Return the decoded result even if the step has just run, so that every run of the handler
      // sees the same value.
      return { value: (data.length === 0 ? undefined : codec.decode(data)) as Value };
    });
  }

  sleep(name: string, delayMs: number): Promise<void> {
    return this.#call(name, "sleep", async ({ store }, stored) => {
      const untilMs = stored?.until ?? store.nowMs + delayOf(delayMs, "job.sleep");
      if (stored === undefined) await store.save({ kind: "sleep", name, until: untilMs });
      return untilMs > store.nowMs ? { untilMs, wakes: 0 } : { value: undefined };
    });
  }

  children<Input, Result>(
    name: string,
    queue: Pick<types.QueueHandle<unknown, Result, Input>, "add">,
    items: readonly Input[],
    options: types.ChildOptions<Input> = {},
  ): Promise<Result[]> {
    return this.#call(name, "planned", async ({ store, childFailures }, _, call) => {
      const target = queue as unknown as ChildQueue<Input>;
      const isValid = typeof target?.childJobs === "function" && Array.isArray(items);
      refuse(isValid ? null : "children needs a name, a queue and an array", "job.children");
      if (items.length > MAX_CHILDREN) {
        throw stepLimit(`a call has at most ${MAX_CHILDREN} children`);
      }
      if (items.length === 0) return { value: [] };
      const { route: { namespace, name: own }, group } = this.#link.scope;
      const { shard, offset } = this.#claim;
      const place = { namespace, queue: own, group, shard, offset: Number(offset) };
      const link = await store.retrying(() => target.link());
      const parent = { link: this.#link, job: this.#job };
      const jobs = () => target.childJobs(items, options, place);
      const state = await runChildren({ name, parent, store, link, count: items.length, jobs });
      if ("failure" in state) {
        const { failure: { state: why, ...init }, set } = state;
        const error = new JobError(why, { ...init, operation: "job.children" });
        childFailures.set(error, { name, release: () => holdChildren(link, set, null) });
        call.hasFailed = true;
        throw error;
      }
      if (!("results" in state)) return state;
      const decode = (bytes: Uint8Array) =>
        bytes.length === 0 ? undefined : link.codec.decode(bytes);
      return { value: state.results.map(decode) as Result[] };
    });
  }

  retryAfter(delayMs: number, options: { readonly wholeKey?: boolean } = {}): Promise<never> {
    const operation = "job.retryAfter";
    return this.#call<never>(null, "sleep", ({ store }) => {
      this.#link.jobs.groups.context.core.hooks.optionNames
        .check(operation, options, known.RETRY_AFTER);
      const wholeKey = Boolean(options.wholeKey);
      return Promise.resolve({ untilMs: store.nowMs + delayOf(delayMs, operation), wholeKey });
    });
  }

  progress(value: unknown): Promise<void> {
    const progress = progressOf(value, "job.progress");
    return this.#report((entry) => entry.progress = progress);
  }

  log(line: string): Promise<void> {
    const text = lineOf(line);
    return this.#report((entry) =>
      entry.logs.push([this.#steps!.store.nowMs, this.attempts, text])
    );
  }

  /**
   * Whether `error` must dead-letter the job at once, because another attempt would fail too or
   * repeat a step's side effect.
   */
  isFinal(error: unknown): boolean {
    const reason = error instanceof FelixError ? error.detail?.reason : undefined;
    return reason === "step_limit" || reason === "step_result" ||
      this.#failedChildren(error) !== undefined;
  }

  /**
   * Ends this run of the handler, so that no further step starts. Resolves when the running steps
   * have ended, so that a retry does not overlap them; returns `null` if none is running.
   */
  end(): Promise<void> | null {
    if (this.#end !== undefined) return null;
    this.#end = { reason: undefined };
    const steps = this.#steps;
    return steps?.busy.size ? new Promise((resolve) => steps.onIdle = resolve) : null;
  }

  /**
   * Waits for the pending writes after the handler has returned, failed or parked; `null` if it
   * used no steps. With a `reason`, the job's signal fires. Never rejects.
   */
  finish(
    outcome: "returned" | "parked" | { error: unknown },
    reason?: unknown,
  ): Promise<unknown> | null {
    this.#end = { reason };
    this.#stopWatching?.();
    if (reason !== undefined) this.#abort?.abort(reason);
    if (this.#steps === undefined) return null;
    const { store, reports, childFailures } = this.#steps;
    const isCompleted = outcome === "returned" && store.interruption === undefined;
    if (reason !== undefined) store.stop(reason);
    const name = typeof outcome === "object" ? this.#failedChildren(outcome.error) : undefined;
    return Promise.allSettled([
      ...reports,
      name !== undefined && store.save({ kind: "uncaught", name }),
      ...isCompleted ? [...childFailures.values()].map((call) => call.release()) : [],
    ]).then(() => store.idle);
  }

  /** The name of the failed `job.children` call that threw `error` or its `cause`, if any. */
  #failedChildren(error: unknown): string | undefined {
    const failures = this.#steps?.childFailures;
    return (failures?.get(error) ?? failures?.get((error as Error | undefined)?.cause))?.name;
  }

  #useSteps(): Steps {
    return this.#steps ??= {
      store: new StepStore(this.#link, this.#job),
      names: new Set(),
      waits: [],
      childFailures: new Map(),
      reports: new Set(),
      busy: new Set(),
    };
  }

  /**
   * Runs one `step`, `sleep` or similar call that the handler makes. `run` receives the first entry
   * that an earlier run stored under `name`, if any.
   */
  async #call<Value>(
    name: string | null,
    kind: StepEntry["kind"],
    run: (
      steps: Steps,
      stored: StepEntry | undefined,
      call: Call,
    ) => Promise<Wait | { value: Value }>,
  ): Promise<Value> {
    const [steps, operation] = [this.#useSteps(), "job.step"];
    if (name !== null) {
      refuse(nameProblem("a step's name", name), operation);
      refuse(steps.names.has(name) ? `the step name "${name}" is used twice` : null, operation);
      steps.names.add(name);
    }
    const call = { outer: currentStep?.getStore(), hasFailed: false };
    const { store } = steps;
    steps.busy.add(call);
    try {
      // Once this run of the handler has ended, only a step that is still running may make further
      // calls.
      const mayStart = (): boolean =>
        store.interruption === undefined &&
        (this.#end === undefined || steps.busy.has(call.outer!));
      if (mayStart()) await store.load();
      if (mayStart()) {
        const [stored] = name === null ? [] : store.entriesOf(name);
        const isSame = stored === undefined || stored.kind === kind;
        refuse(isSame ? null : `"${name}" was another kind of step before`, operation);
        const state = await run(steps, stored, call);
        if (!("value" in state)) steps.waits.push(state);
        else if (this.#maySettle(call)) return state.value;
      }
      this.#halt(call, store.interruption);
    } catch (error) {
      if (name !== null && kind === "step") steps.names.delete(name);
      const mayBeCaught = call.hasFailed || !isStoreFailure(error);
      if (mayBeCaught && this.#maySettle(call)) throw error;
      this.#halt(call, store.interruption ?? error);
    } finally {
      steps.busy.delete(call);
      if (steps.busy.size === 0) steps.onIdle?.();
      // Do not suspend (park) the job at once: the handler may start another step with this step's
      // result.
      if (steps.busy.size === 0 && steps.waits.length > 0) {
        afterWrites(() => this.#parkIfIdle(steps));
      }
    }
    return await new Promise<never>(() => {});
  }

  /** Whether `call` may return or throw. After the run's end, only one inside a step may. */
  #maySettle({ outer }: Call): boolean {
    if (this.#steps!.store.interruption !== undefined) return false;
    return this.#end === undefined || outer !== undefined;
  }

  /** Leaves `call` unsettled. With an `error`, the run fails once its other steps have ended. */
  #halt(call: Call, error: unknown): void {
    // The steps that enclose the call cannot finish in this run, so stop counting them as running.
    for (let { outer } = call; outer !== undefined; { outer } = outer) {
      this.#steps!.busy.delete(outer);
    }
    if (error === undefined || this.#end !== undefined) return;
    void Promise.resolve(this.end()).then(() => this.#onHalt(error));
  }

  #parkIfIdle({ busy, waits, store }: Steps): void {
    if (busy.size > 0 || this.#end !== undefined) return;
    const retry = waits.find(({ wakes }) => wakes === undefined);
    if (retry !== undefined) {
      return this.#onHalt(store.park(retry.untilMs, { whole_key: retry.wholeKey! }));
    }
    const counts = waits.flatMap(({ wakes }) => wakes || []);
    const wakes = counts.length === 0 ? 0 : Math.min(...counts);
    this.#onHalt(store.park(Math.min(...waits.map(({ untilMs }) => untilMs)), { wakes }));
  }

  #report(change: (entry: ProgressEntry) => void): Promise<void> {
    if (this.#end !== undefined) return Promise.resolve();
    const { store, reports } = this.#useSteps();
    if (store.interruption !== undefined) return Promise.resolve();
    const report = store.report(change).catch((error) => {
      const fields = { queue: this.#link.scope.route.name, id: this.id, reason: String(error) };
      this.#link.jobs.groups.context.core.hooks.log("warn", "progress was not stored", fields);
    }).finally(() => reports.delete(report));
    reports.add(report);
    return report;
  }

  /**
   * Long-polls the job's state to detect a cancellation; claim extensions would reveal it only
   * every few seconds.
   */
  async #watchForCancel(): Promise<void> {
    const { shard, offset } = this.#claim;
    const stop = new AbortController();
    this.#stopWatching = () => stop.abort();
    try {
      while (this.#end === undefined) {
        const job = await this.#link.jobs.results.wait(this.#link, shard, { offset }, stop.signal);
        if (job?.state === "cancelled" && this.#end === undefined) {
          const init = { message: `job ${this.id} was cancelled`, operation: "queue.work" };
          this.#job.abort(new JobError("cancelled", init));
        }
        if (job === undefined || !["active", "waiting", "retrying"].includes(job.state)) return;
      }
    } catch (error) {
      if (this.#end !== undefined || !isPassing(error)) return;
      this.#stopWatching = backgroundTimeout(() => void this.#watchForCancel(), 4 * WATCH_AFTER_MS);
    }
  }
}

async function runStep<Value>(call: Call, run: () => Value | Promise<Value>): Promise<Value> {
  try {
    return await (currentStep ??= asyncContext()).run(call, run);
  } catch (error) {
    call.hasFailed = true;
    throw error;
  }
}

/** Whether the client failed to load or store a call, rather than refused its arguments. */
function isStoreFailure(error: unknown): boolean {
  if (error instanceof InvalidArgumentError) return error.detail?.reason === "step_result";
  return error instanceof FelixError;
}

/** Encodes a step's result. @throws {InvalidArgumentError} with the reason `step_result` */
function encodeResult(codec: types.JobCodec, name: string, value: unknown): Uint8Array {
  try {
    return encode(codec, value, "job.step");
  } catch (cause) {
    const message = `the result of the step "${name}" ${(cause as Error).message}`;
    const detail = { reason: "step_result" };
    throw new InvalidArgumentError({ message, operation: "job.step", detail, cause });
  }
}

/**
 * Validates a delay. A negative one, as computed from a past deadline, becomes 0. @throws
 * {InvalidArgumentError}
 */
function delayOf(delayMs: number, operation: string): number {
  const bounded = Number.isFinite(delayMs)
    ? Math.min(Math.max(delayMs, 0), JOB_LIMITS.timeMs)
    : NaN;
  return Number(milliseconds(bounded, "the delay", operation));
}
