/**
 * A throwaway broker, and a job that needs none, for tests in Jest, Vitest, `node:test`, Bun or
 * Deno.
 *
 * @example
 * ```ts ignore
 * import { startFelix } from "@felix/client/testing";
 *
 * await using felix = await startFelix();
 * await felix.client.queue("mail", { create: true }).add({ to: "ada" });
 * ```
 * @module
 */

import { configFromEnv, connect } from "@felix/client";
import type { ConnectOptions, FelixClient, HandlerJob, JobCodec } from "@felix/client";
import type { StepContext, StepOptions, WorkflowJob, WorkOptions } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { InvalidArgumentError } from "@felix/client/errors";
import { decodeSteps, encode, encodeStep, JobRunner, JSON_CODEC } from "@felix/client/internal";
import { RunningJob, StoredErrors, WorkerJob } from "@felix/client/internal";
import type { HandlerRun, QueueLink } from "@felix/client/internal";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
// Use `node:path`, because Node loads this file without an import map.
import { join } from "node:path";
import process from "node:process";
import { clearInterval, setInterval, setTimeout } from "node:timers";
import { fileURLToPath } from "node:url";

/** Options of {@link startFelix}. */
export interface TestBrokerOptions {
  /** Path of a catalog file with further streams and caches. */
  readonly catalog?: string;
  /** `FELIX_*` settings of the broker; those of this process are not passed on. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** A running broker with a temporary directory and free ports of its own. */
export interface TestBroker extends AsyncDisposable {
  /** A connected client. */
  readonly client: FelixClient;
  /** An admin client that manages the broker's streams and caches. */
  readonly admin: AdminClient;
  /** Options for `connect`, for further clients. */
  readonly options: ConnectOptions;
  /** Variables that point `connect()` and the `felix` command at this broker. */
  readonly env: { readonly FELIX_DEV_FILE: string };
  /** Closes `client`, stops the broker and removes its data. */
  stop(): Promise<void>;
}

/** The broker did not start; the message has its log. */
export class TestBrokerError extends Error {
  /** Name of the class. */
  override readonly name = "TestBrokerError";
  /** Stable code of this class. */
  readonly code = "broker_not_started";
}

const POLL_MS = 20;
const START_MS = 60_000;
const MAX_LOG_CHARACTERS = 8192;

/** Arguments of this runtime's executable that run `felix dev`. */
function devArguments(): string[] {
  const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));
  const deno = ["run", "--quiet", "--allow-all"];
  if (import.meta.url.endsWith(".ts")) {
    return [...deno, `--config=${here("deno.json")}`, here("broker/dev/dev.ts")];
  }
  return [..."Deno" in globalThis ? [...deno, "--no-config"] : [], here("launcher.js"), "dev"];
}

/**
 * Starts a broker and connects to it. The broker also stops when this process ends.
 * @throws {TestBrokerError}
 */
export async function startFelix(
  { catalog, settings }: TestBrokerOptions = {},
): Promise<TestBroker> {
  const state = await mkdtemp(join(tmpdir(), "felix-test-"));
  const flags = ["--state", state, "--port", "0", "--metrics-port", "0"];
  if (catalog !== undefined) flags.push("--catalog", catalog);
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("FELIX_"));
  const child = spawn(process.execPath, [...devArguments(), ...flags], {
    env: { ...Object.fromEntries(inherited), ...settings, FELIX_STOP_WITH_STDIN: "true" },
    stdio: ["pipe", "ignore", "pipe"],
  });
  let [log, hasEnded] = ["", false];
  const note = (text: unknown) => log = `${log}${text}`.slice(-MAX_LOG_CHARACTERS);
  child.stderr.on("data", note);
  child.stdin.on("error", note);
  const ended = new Promise((resolve) => child.on("error", note).on("close", resolve))
    .then(() => hasEnded = true);
  const stopBroker = async (): Promise<void> => {
    child.stdin.end();
    await ended;
    await rm(state, { recursive: true, force: true });
  };
  try {
    const env = { FELIX_DEV_FILE: join(state, "dev.json") };
    for (const deadline = Date.now() + START_MS; !existsSync(env.FELIX_DEV_FILE);) {
      if (hasEnded || Date.now() > deadline) {
        throw new TestBrokerError(`the test broker did not start: ${log.trim()}`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    const options = configFromEnv(env) as ConnectOptions;
    const client = await connect(options);
    const stop = async (): Promise<void> => {
      await client.close();
      await stopBroker();
    };
    const admin = new AdminClient(options.controlPlane!);
    return { client, admin, options, env, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stopBroker();
    throw error;
  }
}

/** Options of {@link testJob}: members of the job, and what its calls return. */
export interface TestJobOptions
  extends Partial<Pick<HandlerJob, "id" | "key" | "name" | "attempts" | "isLastAttempt">> {
  /** The schedule that added the job. */
  readonly schedule?: HandlerJob["schedule"];
  /** The job's signal; by default it never fires. */
  readonly signal?: AbortSignal;
  /** The job's headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** By name, functions that run in place of steps' own. */
  readonly steps?: Readonly<Record<string, () => unknown>>;
  /** By name, what `waitFor` returns; each is sent once. Any other wait times out. */
  readonly values?: Readonly<Record<string, unknown>>;
  /** By the name of a `children` call, the handler of one child; by default results are empty. */
  readonly children?: Readonly<Record<string, (data: never, index: number) => unknown>>;
  /** The queue's codec, through which results and values pass; default JSON. */
  readonly codec?: JobCodec;
}

/** A call that a handler has made on a {@link TestJob}. */
export interface TestCall {
  /** The method. */
  readonly kind: "step" | "sleep" | "waitFor" | "children" | "retryAfter" | "progress" | "log";
  /** The name of a step or wait. */
  readonly name?: string;
  /** The delay, timeout, items, progress or line that was passed. */
  readonly value?: unknown;
}

/** A job that records its calls. A handler that is called with it runs once, without replay. */
export interface TestJob<Data> extends HandlerJob<Data> {
  /** The calls so far, in order. */
  readonly calls: readonly TestCall[];
}

/** A {@link TestJob} that can also run a handler as a worker does. */
export interface RunnableJob<Data> extends WorkflowJob<Data>, Pick<TestJob<Data>, "calls"> {
  /**
   * Runs `handler` from the top after every wait, restart and failed attempt, with the options of
   * `work`. Resolves to the job's result, or rejects with the error that makes the job dead.
   * @throws {TestJobError} the job has completed without using one of its steps, values or children
   */
  run<Result>(
    handler: (job: WorkflowJob<Data>) => Result | Promise<Result>,
    options?: WorkOptions<Data>,
  ): Promise<Result>;
}

/** A {@link TestJob} has ended its handler, which cannot continue or made an invalid call. */
export class TestJobError extends Error {
  /** Name of the class. */
  override readonly name = "TestJobError";
  /** Creates the error with its stable code. */
  constructor(readonly code: "retry_after" | "invalid_argument", message: string) {
    super(message);
  }
}

/** The default attempts of a job on a broker. */
const ATTEMPTS = 5;
/** After this many runs, a handler is taken to call `retryAfter` without end. */
const MAX_RUNS = 5000;
/** A wait without a timeout ends later than this, which is 300 years. */
const ENDLESS_MS = 1e13;

/** The members that a store reads of the step engine's requests. */
interface StoreRequest {
  readonly type: string;
  readonly steps?: Uint8Array[];
  readonly progress?: Uint8Array;
  readonly load_bytes?: number;
  readonly renews?: boolean;
  readonly name?: string;
  readonly delay_ms?: bigint;
  readonly wakes?: number;
  readonly ids?: string[];
  readonly data?: Uint8Array;
  readonly awaited?: string[];
}

function own<Value>(all: Readonly<Record<string, Value>> | undefined, name: string) {
  return all !== undefined && Object.hasOwn(all, name) ? all[name] : undefined;
}

/**
 * An item as its child receives it. The codec of the children's queue is not known, so `codec`
 * stands in for it, unless the item has something that only another codec could carry.
 */
function childData(codec: JobCodec, item: unknown): unknown {
  const isBeyondJson = (value: unknown): boolean =>
    typeof value === "object" && value !== null &&
    (!/ (?:Object|Array|Date|URL)]/.test(Object.prototype.toString.call(value)) ||
      Object.values(value).some(isBeyondJson));
  try {
    return isBeyondJson(item) ? item : codec.decode(encode(codec, item, "testJob"));
  } catch {
    return item;
  }
}

/** Answers the step engine's requests for one job, as a broker would (spec/jobs.md §8). */
class MemoryStore {
  readonly link: QueueLink;
  attempts: number;
  /** The data of each restart so far. */
  readonly restarts: Uint8Array[] = [];
  /** The names of the `waitFor` calls without a timeout. */
  readonly endless: Set<string> = new Set();
  readonly #options: TestJobOptions;
  readonly #steps: Uint8Array[] = [];
  #progress: Uint8Array | undefined;
  /** When each `waitFor` without an outcome began. */
  readonly #waits = new Map<string, number>();
  /** The values that no earlier round of the job has taken. */
  readonly #values: Map<string, unknown>;
  readonly #children = new Map<string, object>();
  /** Whether a child has ended or a value is ready since the job last waited. */
  #isWoken = false;
  #offsetMs = Date.now() - performance.now();

  constructor(options: TestJobOptions) {
    this.#options = options;
    const { values = {} } = options;
    this.#values = new Map(Object.getOwnPropertyNames(values).map((name) => [name, values[name]]));
    this.attempts = options.attempts ?? 1;
    this.link = this.#linkTo();
  }

  get nowMs(): number {
    return Math.floor(performance.now() + this.#offsetMs);
  }

  /** Moves the clock past a wait, unless a wake-up ends that wait first. */
  skip(delayMs: number, wakes = 0): void {
    const name = [...this.#waits.keys()].find((name) => this.endless.has(name));
    if (name !== undefined && !this.#isWoken && delayMs > ENDLESS_MS) {
      throw new TestJobError("invalid_argument", `the job waits forever: add "${name}" to values`);
    }
    if (wakes === 0 || !this.#isWoken) this.#offsetMs += Math.max(0, delayMs);
    this.#isWoken = false;
  }

  /** Claims the job for one run. */
  claim(payload: Uint8Array, isLast: boolean): WorkerJob {
    const claim = {
      ...{ shard: 0, offset: 0n, attempts: this.attempts, token: 1n, lapsesMs: Infinity, payload },
      ...{ record: { is_last: isLast }, release: () => Promise.resolve() },
    };
    const held = new WorkerJob(claim as never, 0);
    held.start(0);
    return held;
  }

  /** The queue of the children of the call `name`. Each runs when it is added. */
  childQueue(name: string, items: readonly unknown[]) {
    const { codec } = this.link;
    const handler = own(this.#options.children, name);
    const add = async (_: unknown, jobs: { job: { id: string } }[]) => {
      await Promise.all(jobs.map(async ({ job: { id } }) => {
        const ended = { finished_ms: BigInt(this.nowMs) };
        try {
          const at = Number(id.split(".").at(-1));
          const value = await handler?.(childData(codec, items[at]) as never, at);
          const result = value === undefined ? undefined : encode(codec, value, "testJob");
          this.#children.set(id, { ...ended, state: "completed", result });
        } catch (error) {
          const errors = [{ text: (error as Error)?.stack }];
          this.#children.set(id, { ...ended, state: "dead", reason: `${error}`, errors });
        }
      }));
      this.#isWoken = true;
      return jobs.map(() => ({ receipt: { duplicate: false } }));
    };
    return {
      link: () => Promise.resolve(this.#linkTo(add)),
      childJobs: () => Promise.resolve(items.map(() => ({ job: { payload: new Uint8Array(0) } }))),
    };
  }

  /** A link with the members that the step engine uses. */
  #linkTo(add?: unknown): QueueLink {
    const route = { namespace: "default", name: "test", resource: "test" };
    const warn = (message: string) => process.emitWarning(message, "FelixWarning");
    const hooks = { log() {}, warn, optionNames: { check() {} } };
    const core = { hooks, settings: { tracing: false }, random: () => 0.5 };
    const settle = ({ message }: { message(id: bigint): StoreRequest }) =>
      Promise.resolve(this.#answer(message(0n)));
    const checkOpen = () => {
      throw new TestJobError("invalid_argument", "a test job has no broker");
    };
    const context = { core, routes: { route: () => route } };
    const jobs = {
      ...{ add, groups: { settles: { settle }, context, checkOpen } },
      ...{ currentShardCount: () => 1, results: { wait() {} } },
    };
    const ask = (_: number, type: string, body: object) =>
      Promise.resolve(this.#answer({ type, ...body }));
    const codec = this.#options.codec ?? JSON_CODEC;
    return {
      jobs,
      core,
      ask,
      codec,
      scope: { route, group: "workers" },
      group: { stream: "test" },
    } as never;
  }

  #answer({ type, steps = [], progress, ids = [], ...request }: StoreRequest): object {
    if (type === "deno.job_wait") {
      const jobs = ids.map((id) => this.#children.get(id));
      return { ended: [...ids.keys()], jobs, unknown: [] };
    }
    if (type === "deno.job_park") this.skip(Number(request.delay_ms), request.wakes);
    if (type === "deno.job_restart") {
      this.restarts.push(request.data!);
      for (const { kind, name } of decodeSteps(this.#steps)) {
        if (kind === "wait" && !request.awaited!.includes(name)) this.#values.delete(name);
      }
      [this.#steps.length, this.#progress, this.attempts] = [0, undefined, 1];
      this.#waits.clear();
      this.skip(Number(request.delay_ms));
    }
    if (type === "deno.job_time_out") this.#receive(request.name!, true);
    if (type !== "deno.job_save") return { jobs: [], settings: {} };
    const isLoad = request.load_bytes !== undefined;
    if (isLoad) [...this.#waits.keys()].forEach((name) => this.#receive(name, false));
    for (const { kind, name, at } of decodeSteps(steps)) {
      if (kind !== "wait") continue;
      this.#waits.set(name, at);
      this.#isWoken ||= this.#values.get(name) !== undefined;
    }
    this.#steps.push(...steps);
    this.#progress = progress ?? this.#progress;
    if (request.renews) this.attempts = 1;
    const loaded = isLoad &&
      { steps: [...this.#steps], progress: this.#progress, may_restart: true };
    return { now_ms: BigInt(this.nowMs), renewed: request.renews, ...loaded };
  }

  /** Ends the wait `name` with its value, or if it has none and `isOver`, with its timeout. */
  #receive(name: string, isOver: boolean): void {
    const [value, at] = [this.#values.get(name), this.#waits.get(name)];
    if (at === undefined || (value === undefined && !isOver)) return;
    const outcome = value === undefined
      ? { timedOut: true }
      : { data: encode(this.link.codec, value, "testJob") };
    this.#steps.push(encodeStep({ kind: "received", name, at, ...outcome }));
    this.#waits.delete(name);
  }
}

/** Keeps the process alive until `promise` settles, which the engine's own timers do not. */
function keptAlive<Value>(promise: Promise<Value>): Promise<Value> {
  const timer = setInterval(() => {}, START_MS);
  return promise.finally(() => clearInterval(timer));
}

/** Makes one call of a handler on the engine's job, and records `call`. A restart is `null`. */
type Caller = <Value>(
  call: TestCall | null,
  make: (job: WorkflowJob) => Promise<Value>,
  hasTimeout?: boolean,
) => Promise<Value>;

/** The job that a handler sees: the members and stand-ins of `options`, and calls via `call`. */
function jobWith<Data>(data: Data, options: TestJobOptions, store: MemoryStore, call: Caller) {
  const { id = "0@0", key, name, attempts = 1, isLastAttempt = false, schedule } = options;
  const { signal = new AbortController().signal } = options;
  const round = store.restarts.length > 0 ? ` ${store.restarts.length}` : "";
  const job: WorkflowJob<Data> = {
    ...{ id, ref: id, data, key, name, attempts, isLastAttempt, schedule, signal },
    header: (name) => own(options.headers, name),
    step(name: string, run: (context: StepContext) => unknown, limits?: StepOptions) {
      const make = (job: HandlerJob) => job.step(name, own(options.steps, name) ?? run, limits!);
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
  const abort = (): void => (void held.signal, held.abort(signal!.reason));
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  return () => signal?.removeEventListener("abort", abort);
}

/**
 * Makes calls in one run that is never parked, since there is no handler to run again. Once the
 * engine has ended that run, every call rejects with the reason.
 */
function singleRun(options: TestJobOptions, store: MemoryStore, calls: TestCall[]): Caller {
  let isSkipping = false;
  const skipWait = (run: HandlerRun, untilMs: number, wakes: number): void => {
    if (isSkipping) return;
    isSkipping = true;
    const skip = async () => (store.skip(untilMs - store.nowMs, wakes), await run.store.reload());
    skip().finally(() => isSkipping = false)
      .then(() => run.order.check(), (error) => run.interrupt(error));
  };
  const errors = new StoredErrors([], () => {});
  const memory = { link: store.link, errors, maxAttempts: 1, lingersMs: new Map(), skipWait };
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
  return async (call, make, hasTimeout) => {
    if (call !== null) calls.push(call);
    try {
      const made = Promise.race([make(job), reason.then((error) => Promise.reject(error))]);
      return await (hasTimeout ? keptAlive(made) : made);
    } catch (error) {
      const isMisuse = error instanceof InvalidArgumentError && error.operation?.startsWith("job.");
      throw isMisuse ? new TestJobError("invalid_argument", error.message) : error;
    }
  };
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

/** Runs `handler` on a worker's engine until the job is completed or dead. */
async function runToEnd<Data>(
  { data, calls }: { data: Data; calls: TestCall[] },
  options: TestJobOptions,
  handler: (job: WorkflowJob<Data>) => unknown,
  work: WorkOptions<Data>,
): Promise<unknown> {
  const store = new MemoryStore(options);
  const { link, link: { codec } } = store;
  const recorded = new Set<string>();
  let failure: unknown;
  const onError: typeof work.onError = (error, job) => {
    failure = error;
    return work.onError?.(error, job);
  };
  const runner = new JobRunner<Data>(link, undefined, (real) => {
    const counts = new Map<string, number>();
    const job = jobWith(real.data, options, store, (call, make) => {
      if (call === null) return make(real);
      // A replay makes the same calls again, which are recorded only once.
      const key = `${store.restarts.length} ${call.kind} ${
        call.name ?? JSON.stringify(call.value)
      }`;
      const nth = `${counts.set(key, (counts.get(key) ?? 0) + 1).get(key)} ${key}`;
      if (recorded.size < recorded.add(nth).size) calls.push(call);
      return make(real);
    });
    const live = (name: keyof HandlerJob) => [name, { get: () => real[name] }];
    const members = (["attempts", "isLastAttempt", "signal"] as const).map(live);
    return handler(Object.defineProperties(job, Object.fromEntries(members)));
  }, { ...work, onError });
  const payload = encode(codec, data, "testJob");
  const maxAttempts = work.retry?.maxAttempts ?? ATTEMPTS;
  const isLast = () => options.isLastAttempt === true || store.attempts >= maxAttempts;
  for (let runs = 0; runs < MAX_RUNS; runs++) {
    options.signal?.throwIfAborted();
    const held = store.claim(store.restarts.at(-1) ?? payload, isLast());
    const stopFollowing = follow(held, options.signal);
    const { settlement } = await runner.run(held.claim as never, held).finally(stopFollowing) ?? {};
    held.end();
    if (settlement === undefined || settlement.kind === "ack") {
      checkUsed(options, calls);
      const { result, resultError } = settlement?.outcome ?? {};
      if (resultError === undefined) return result && codec.decode(result);
      throw new TestJobError("invalid_argument", `the result is unusable: ${resultError}`);
    }
    if (settlement.kind === "park") await settlement.send(held.claim);
    else if (settlement.kind !== "nack" || isLast()) throw failure;
    else {
      store.skip(settlement.delayMs);
      store.attempts++;
    }
  }
  throw new TestJobError("retry_after", `the job has not ended after ${MAX_RUNS} runs`);
}

/**
 * Makes a job for a unit test of a handler, on a worker's step engine and a store in memory. Waits
 * take no time once no step is running, and end in their order.
 */
export function testJob<Data>(data: Data, options: TestJobOptions = {}): RunnableJob<Data> {
  const [store, calls] = [new MemoryStore(options), [] as TestCall[]];
  return {
    ...jobWith(data, options, store, singleRun(options, store, calls)),
    calls,
    run: (handler, work = {}) =>
      keptAlive(runToEnd({ data, calls }, options, handler, work)) as Promise<never>,
  };
}
