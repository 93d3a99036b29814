/**
 * A throwaway broker, and a job that needs none, for tests in Jest, Vitest, `node:test`, Bun or
 * Deno.
 *
 * @example
 * ```ts ignore
 * import { startFelix } from "@felix/felix/testing";
 *
 * await using felix = await startFelix();
 * await felix.client.queue("mail", { create: true }).add({ to: "ada" });
 * ```
 * @module
 */

import { configFromEnv, connect } from "@felix/client";
import type { ConnectOptions, FelixClient, HandlerJob, JobCodec } from "@felix/client";
import type { StepContext, StepOptions } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { JobError, TimeoutError } from "@felix/client/errors";
import { AsyncLocalStorage } from "node:async_hooks";
import { Buffer } from "node:buffer";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
// Use `node:path`, because Node loads this file without an import map.
import { join } from "node:path";
import process from "node:process";
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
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
  /** By name, the values that `waitFor` returns. Any other wait times out. */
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

/** A job that runs a handler to its end in one call, and records what it does. */
export interface TestJob<Data> extends HandlerJob<Data> {
  /** The calls so far, in order. */
  readonly calls: readonly TestCall[];
}

/** A {@link TestJob} has ended its handler, which called `retryAfter` or made an invalid call. */
export class TestJobError extends Error {
  /** Name of the class. */
  override readonly name = "TestJobError";
  /** Creates the error with its stable code. */
  constructor(readonly code: "retry_after" | "invalid_argument", message: string) {
    super(message);
  }
}

/** Ends a test job's waits without delay, but in their order, and only while no step is running. */
class TestClock {
  readonly #inStep = new AsyncLocalStorage<{ inner: number }>();
  readonly #steps = new Set<{ inner: number }>();
  readonly #waits: { readonly atMs: number; readonly end: () => void }[] = [];
  #nowMs = 0;
  #isTicking = false;

  async run<Value>(work: () => Value | Promise<Value>): Promise<Value> {
    const step = { inner: 0 };
    this.#steps.add(step);
    try {
      return await this.#inside(() => this.#inStep.run(step, work));
    } finally {
      this.#steps.delete(step);
    }
  }

  async wait(delayMs: number): Promise<void> {
    if (!Number.isFinite(delayMs)) {
      throw new TestJobError("invalid_argument", `a delay is milliseconds, not ${delayMs}`);
    }
    const atMs = this.#nowMs + Math.max(0, delayMs);
    await this.#inside(() => new Promise<void>((end) => this.#waits.push({ atMs, end })));
  }

  /** Runs a call, during which the step that has made it counts as waiting. */
  async #inside<Value>(call: () => Value | Promise<Value>): Promise<Value> {
    const outer = this.#inStep.getStore() ?? { inner: 0 };
    outer.inner++;
    this.#tick();
    try {
      return await call();
    } finally {
      outer.inner--;
      this.#tick();
    }
  }

  #tick(): void {
    if (this.#isTicking) return;
    this.#isTicking = true;
    setImmediate(() => {
      this.#isTicking = false;
      if ([...this.#steps].some(({ inner }) => inner === 0)) return;
      const first = this.#waits.sort((one, other) => one.atMs - other.atMs).shift();
      this.#nowMs = first?.atMs ?? this.#nowMs;
      first?.end();
    });
  }
}

/** Runs a step's function once, within its timeout. */
function limited(run: (context: StepContext) => unknown, context: StepContext, timeoutMs?: number) {
  if (timeoutMs === undefined) return run(context);
  const abort = new AbortController();
  let timer: ReturnType<typeof setTimeout>;
  return new Promise((resolve, reject) => {
    timer = setTimeout(() => {
      const message = `the step timed out after ${timeoutMs} ms`;
      const error = new TimeoutError(timeoutMs, { message, operation: "job.step" });
      reject(error);
      abort.abort(error);
    }, Math.min(timeoutMs, 2 ** 31 - 1));
    context.signal.addEventListener("abort", () => abort.abort(context.signal.reason));
    Promise.resolve(run({ ...context, signal: abort.signal })).then(resolve, reject);
  }).finally(() => clearTimeout(timer));
}

/**
 * Makes a job for a unit test of a handler. Steps run at once, and a step's own attempts have no
 * delay. Waits take no time, but end in their order and lose a race against a step.
 */
export function testJob<Data>(data: Data, options: TestJobOptions = {}): TestJob<Data> {
  const { id = "0@0", key, name, attempts = 1, isLastAttempt = false, schedule, codec } = options;
  const { signal = new AbortController().signal } = options;
  const calls: TestCall[] = [];
  const names = new Set<string>();
  const clock = new TestClock();
  const own = <Value>(all: Readonly<Record<string, Value>> | undefined, name: string) =>
    all !== undefined && Object.hasOwn(all, name) ? all[name] : undefined;
  const stored = (value: unknown): never => {
    if (value === undefined) return value as never;
    if (codec === undefined) return JSON.parse(JSON.stringify(value) ?? "null") as never;
    const bytes = codec.encode(value);
    return codec.decode(Buffer.from(bytes as string)) as never;
  };
  const record = async (call: TestCall): Promise<void> => {
    if (call.name !== undefined && names.size === names.add(call.name).size) {
      throw new TestJobError("invalid_argument", `the step name "${call.name}" is used twice`);
    }
    await calls.push(call);
  };
  return {
    ...{ id, ref: id, data, key, name, attempts, isLastAttempt, schedule, signal, calls },
    header: (name) => own(options.headers, name),
    async step(name: string, run: (context: StepContext) => unknown, limits?: StepOptions) {
      await record({ kind: "step", name });
      const call = (own(options.steps, name) ?? run) as (context?: StepContext) => unknown;
      for (let attempt = 1;; attempt++) {
        const before = new Set(names);
        try {
          const once = () => limits ? limited(call, { attempt, signal }, limits.timeoutMs) : call();
          return stored(await clock.run(once));
        } catch (error) {
          // The function may run again, and with it the calls that it makes.
          for (const each of names) if (!before.has(each)) names.delete(each);
          if (attempt < (limits?.attempts ?? 1) && !(error instanceof TestJobError)) continue;
          names.delete(name);
          throw error;
        }
      }
    },
    sleep: (name, value) => record({ kind: "sleep", name, value }).then(() => clock.wait(value)),
    async waitFor(name, { timeoutMs }) {
      await record({ kind: "waitFor", name, value: timeoutMs });
      const value = own(options.values, name);
      await clock.wait(value === undefined ? timeoutMs : Math.min(0, timeoutMs));
      return stored(value);
    },
    async children(name, _queue, items) {
      await record({ kind: "children", name, value: items });
      const handler = own(options.children, name);
      const child = async (item: unknown, at: number) => {
        try {
          return stored(await handler?.(item as never, at));
        } catch (cause) {
          const message = `child ${at} of "${name}" failed: ${cause}`;
          throw new JobError("dead", { message, operation: "job.children", cause });
        }
      };
      return await clock.run(() => Promise.all(items.map(child)));
    },
    async retryAfter(value) {
      await record({ kind: "retryAfter", value });
      throw new TestJobError("retry_after", `the job would run again after ${value} ms`);
    },
    idempotencyKey: (name) =>
      Promise.resolve(createHash("sha256").update(`${id} ${name}`).digest("hex").slice(0, 32)),
    progress: (value) => record({ kind: "progress", value }),
    log: (value) => record({ kind: "log", value }),
  };
}
