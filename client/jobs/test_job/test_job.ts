// `testJob`: runs a handler without a broker, and records its calls.
// Rule: it uses a worker's own step engine, so that a handler takes the path that it would there.

import type { HandlerJob, StepContext, StepOptions, WorkOptions } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { backoffDelay, DEFAULT_BACKOFF, describeError } from "@felix/client/internal";
import { finalHandler, finalOptions } from "@felix/client/internal";
import { encode, JobRunner, RunningJob, SharedTurns, StoredErrors } from "@felix/client/internal";
import type { HandlerRun, WorkerJob } from "@felix/client/internal";
import { createHash } from "node:crypto";
import { clearInterval, setInterval } from "node:timers";
import { MemoryStore, own } from "./memory_store.ts";
import { TestJobError } from "./test_job_types.ts";
import type { RunnableJob, TestCall, TestJobOptions } from "./test_job_types.ts";

/** The default attempts of a job on a broker. */
const ATTEMPTS = 5;
/** After this many runs, a handler is taken to call `retryAfter` without end. */
const MAX_RUNS = 5000;
const KEEP_ALIVE_MS = 60_000;

/** Keeps the process alive until `promise` settles, which the engine's own timers do not. */
function keptAlive<Value>(promise: Promise<Value>): Promise<Value> {
  const timer = setInterval(() => {}, KEEP_ALIVE_MS);
  return promise.finally(() => clearInterval(timer));
}

/** Makes one call of a handler on the engine's job, and records `call`. A restart is `null`. */
type Caller = <Value>(
  call: TestCall | null,
  make: (job: HandlerJob) => Promise<Value>,
  hasTimeout?: boolean,
) => Promise<Value>;

/** The engine's job of one run, and how calls reach it. */
interface Engine {
  readonly real: HandlerJob;
  readonly call: Caller;
}

/** The job that a handler sees: the members and stand-ins of `options`, and calls via `call`. */
function jobWith<Data>(
  data: Data,
  options: TestJobOptions,
  store: MemoryStore,
  { call, real }: Engine,
): HandlerJob<Data> {
  const { id = "0@0", key, name, attempts = 1, isLastAttempt = false, schedule } = options;
  const { signal = new AbortController().signal } = options;
  const { round } = store;
  const job: HandlerJob<Data> = {
    id,
    ref: id,
    data,
    key,
    name,
    attempts,
    isLastAttempt,
    schedule,
    signal,
    get output() {
      return real.output;
    },
    header: (name) => own(options.headers, name),
    step<Value>(
      name: string,
      run: (context: StepContext) => Value | Promise<Value>,
      limits?: StepOptions,
    ) {
      const used = own(options.steps, name) as typeof run | undefined ?? run;
      const make = (job: HandlerJob) => job.step(name, used, limits);
      return call({ kind: "step", name }, make, limits?.timeoutMs !== undefined);
    },
    sleep: (name, value) => call({ kind: "sleep", name, value }, (job) => job.sleep(name, value)),
    restart: (data, how) => call(null, (job) => job.restart(data, how)),
    waitFor: (name: string, limits: { readonly timeoutMs?: number | undefined } = {}) => {
      const value = limits?.timeoutMs;
      if (value === undefined) store.endless.add(name);
      return call({ kind: "waitFor", name, value }, (job) => job.waitFor(name, limits));
    },
    children: (name, _queue, items, fields) =>
      call(
        { kind: "children", name, value: items },
        (job) => job.children(name, store.childQueue(name, items) as never, items, fields as never),
      ),
    retryAfter: (value, how) =>
      call({ kind: "retryAfter", value }, (job) => job.retryAfter(value, how)),
    patched: (name) => {
      const standIn = own(options.steps, name) as (() => boolean) | undefined;
      const make = (job: HandlerJob) => standIn ? job.step(name, standIn) : job.patched(name);
      return call({ kind: "step", name }, make);
    },
    idempotencyKey: (name) =>
      Promise.resolve(
        createHash("sha256").update(`${id} ${name}${round}`).digest("hex").slice(0, 32),
      ),
    progress: (value) => call({ kind: "progress", value }, (job) => job.progress(value)),
    log: (value) => call({ kind: "log", value }, (job) => job.log(value)),
  };
  return job;
}

/** Interrupts `held` when `signal` fires. Returns a function that stops listening. */
function follow(held: WorkerJob, signal: AbortSignal | undefined): () => void {
  const abort = (): void => {
    void held.signal;
    return held.abort(signal!.reason);
  };
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  return () => signal?.removeEventListener("abort", abort);
}

/**
 * Makes calls in one run that is never parked, since there is no handler to run again. Once the
 * engine has ended that run, every call rejects with the reason.
 */
function singleRun(options: TestJobOptions, store: MemoryStore, calls: TestCall[]): Engine {
  let isSkipping = false;
  const skipWait = (run: HandlerRun, untilMs: number, wakes: number): void => {
    if (isSkipping) return;
    isSkipping = true;
    const skip = async () => {
      store.skip(untilMs - store.nowMs, wakes);
      return await run.store.reload();
    };
    skip().finally(() => isSkipping = false)
      .then(() => run.order.check(), (error) => run.interrupt(error));
  };
  const errors = new StoredErrors([], () => {});
  const { link } = store;
  const retryDelayMs = (_job: unknown, _meta: unknown, attempts: number): Promise<number> =>
    Promise.resolve(backoffDelay(link, DEFAULT_BACKOFF, attempts));
  const lingersMs = new Map();
  const turns = new SharedTurns();
  const memory = { link, errors, turns, maxAttempts: ATTEMPTS, retryDelayMs, lingersMs, skipWait };
  const held = store.claim(new Uint8Array(0), false);
  follow(held, options.signal);
  const job = new RunningJob(memory, held);
  const ended = job.run(() => new Promise(() => {}), undefined, undefined);
  const reason = ended.then((ending) => {
    if (ending.kind === "failed") return ending.error;
    if (ending.kind === "parked" && ending.restarts) {
      return new TestJobError("retry_after", "the job would restart: use `run` to follow it");
    }
    const { value } = calls.findLast(({ kind }) => kind === "retryAfter") ?? {};
    return new TestJobError("retry_after", `the job would run again after ${value} ms`);
  });
  const call: Caller = async (call, make, hasTimeout) => {
    if (call !== null) calls.push(call);
    try {
      const made = Promise.race([make(job), reason.then((error) => Promise.reject(error))]);
      return await (hasTimeout ? keptAlive(made) : made);
    } catch (error) {
      const isMisuse = error instanceof InvalidArgumentError && error.operation?.startsWith("job.");
      throw isMisuse ? new TestJobError("invalid_argument", error.message) : error;
    }
  };
  return { real: job, call };
}

/** Refuses the stand-ins of `options` that none of `calls` has used. @throws {TestJobError} */
function checkUsed(options: TestJobOptions, calls: readonly TestCall[]): void {
  const kinds = [["steps", "step"], ["values", "waitFor"], ["children", "children"]] as const;
  const unused = kinds.flatMap(([option, kind]) =>
    Object.keys(options[option] ?? {})
      .filter((name) => !calls.some((call) => call.kind === kind && call.name === name))
      .map((name) => `"${name}" in ${option}`)
  );
  if (unused.length === 0) return;
  throw new TestJobError("invalid_argument", `no call used ${unused.join(", ")}: rename or remove`);
}

/** How the runs of a handler have ended. */
type Ended =
  | { readonly state: "completed"; readonly result?: Uint8Array; readonly resultError?: string }
  | { readonly state: "dead" | "cancelled"; readonly error: unknown };

/** One job of `run`: its data, its stand-ins, its store and the calls so far. */
interface Trial {
  readonly payload: Uint8Array;
  readonly options: TestJobOptions;
  readonly store: MemoryStore;
  readonly calls: TestCall[];
}

/** Runs a handler on a worker's engine until the job has ended. */
async function runHandler<Data>(
  { payload, options, store, calls }: Trial,
  handler: (job: HandlerJob<Data>, real: HandlerJob<Data>) => unknown,
  work: WorkOptions<Data>,
): Promise<Ended> {
  const recorded = new Set<string>();
  let failure: unknown;
  const onError: typeof work.onError = (error, job) => {
    failure = error;
    const { reason, detail = reason } = describeError(error);
    store.errors.push({ attempt: job.attempts, at_ms: BigInt(store.nowMs), text: detail });
    return work.onError?.(error, job);
  };
  const runner = new JobRunner<Data>(store.link, undefined, (real) => {
    const counts = new Map<string, number>();
    const call: Caller = (call, make) => {
      if (call === null) return make(real);
      // A replay makes the same calls again, which are recorded only once. A pause is no replay.
      const key = `${store.restarts.length} ${call.kind} ${
        call.name ?? JSON.stringify(call.value)
      }`;
      const nth = `${counts.set(key, (counts.get(key) ?? 0) + 1).get(key)} ${key}`;
      if (call.kind === "retryAfter" || recorded.size < recorded.add(nth).size) calls.push(call);
      return make(real);
    };
    const job = jobWith(real.data, options, store, { real, call });
    const live = (name: keyof HandlerJob) => [name, { get: () => real[name] }];
    const members = (["attempts", "isLastAttempt", "signal"] as const).map(live);
    return handler(Object.defineProperties(job, Object.fromEntries(members)), real);
  }, { ...work, onError });
  const maxAttempts = work.retry?.maxAttempts ?? ATTEMPTS;
  const isLast = () => options.isLastAttempt === true || store.attempts >= maxAttempts;
  for (let runs = 0; runs < MAX_RUNS; runs++) {
    if (options.signal?.aborted) return { state: "cancelled", error: options.signal.reason };
    const held = store.claim(store.restarts.at(-1) ?? payload, isLast());
    const stopFollowing = follow(held, options.signal);
    const { settlement } = await runner.run(held.claim as never, held).finally(stopFollowing) ?? {};
    held.end();
    if (settlement === undefined || settlement.kind === "ack") {
      return { state: "completed", ...settlement?.outcome } as Ended;
    }
    if (settlement.kind === "park") await settlement.send(held.claim);
    else if (settlement.kind !== "nack" || isLast()) return { state: "dead", error: failure };
    else {
      store.skip(settlement.delayMs);
      store.attempts++;
    }
  }
  throw new TestJobError("retry_after", `the job has not ended after ${MAX_RUNS} runs`);
}

/** The trial of the final run of a job that has `ended`. */
function finalTrial({ payload, options, store, calls }: Trial, ended: Ended): Trial {
  const outcome = options.signal?.aborted
    ? { state: "cancelled" }
    : ended.state === "completed"
    ? { state: ended.state, result: ended.result, result_error: ended.resultError }
    : { state: ended.state, reason: describeError(ended.error).reason };
  const { attempts, errors, nowMs } = store;
  const ending = { ...outcome, attempts, errors, priority: 0, finished_ms: BigInt(nowMs) };
  const { signal: _signal, attempts: _attempts, isLastAttempt: _isLast, ...shared } = options;
  const finalStore = new MemoryStore(shared, ending);
  return { payload: store.restarts.at(-1) ?? payload, options: shared, store: finalStore, calls };
}

/** Runs `handler` and then the `onEnd` of `work`, and resolves to the job's result. */
async function runToEnd<Data, Result>(
  trial: Trial,
  handler: (job: HandlerJob<Data>) => unknown,
  { onEnd, ...work }: WorkOptions<Data, Result>,
): Promise<unknown> {
  const ended = await runHandler<Data>(trial, (job) => handler(job), work);
  if (onEnd !== undefined) {
    const final = (job: HandlerJob<Data>, real: HandlerJob<Data>) =>
      finalHandler<Data, Result>((_, ending) => onEnd(job, ending))(real);
    const last = await runHandler(finalTrial(trial, ended), final, finalOptions(work));
    if (last.state !== "completed") throw last.error;
  }
  if (ended.state !== "completed") throw ended.error;
  checkUsed(trial.options, trial.calls);
  const { result, resultError } = ended;
  if (resultError === undefined) return result && trial.store.link.codec.decode(result);
  throw new TestJobError("invalid_argument", `the result is unusable: ${resultError}`);
}

/**
 * Makes a job for a unit test of a handler, on a worker's step engine and a store in memory. Waits
 * take no time once no step is running, and end in their order.
 */
export function testJob<Data>(data: Data, options: TestJobOptions = {}): RunnableJob<Data> {
  let store = new MemoryStore(options);
  const calls = [] as TestCall[];
  return {
    ...jobWith(data, options, store, singleRun(options, store, calls)),
    calls,
    get chunks() {
      return store.chunks;
    },
    async run(handler, work = {}) {
      store = new MemoryStore(options);
      const payload = encode(store.link.codec, data, "testJob");
      const ran = runToEnd({ payload, options, store, calls }, handler, work);
      return await keptAlive(ran) as never;
    },
  };
}
