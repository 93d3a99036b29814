// Stands in for the broker of one test job: it holds the job's entries, values and children.
// Rule: a wait takes no time, because the store's clock jumps to its end.

import type { JobCodec } from "@felix/client";
import { checkedCodec, decodeSteps, encode, encodeSent } from "@felix/client/internal";
import { encodeStep, resultOf, WorkerJob } from "@felix/client/internal";
import { concatenated, FrameReader, nextTurn } from "@felix/client/internal";
import type { QueueLink, SentOutput } from "@felix/client/internal";
import process from "node:process";
import { TestJobError, type TestJobOptions } from "./test_job_types.ts";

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
  readonly positions?: number[];
}

/** The member `name` of `all`, unless it is inherited. */
export function own<Value>(all: Readonly<Record<string, Value>> | undefined, name: string) {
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
export class MemoryStore {
  readonly link: QueueLink;
  attempts: number;
  /** The data of each restart so far. */
  readonly restarts: Uint8Array[] = [];
  /** The names of the `waitFor` calls without a timeout. */
  readonly endless: Set<string> = new Set();
  /** The failed attempts so far, as a broker reports them. */
  readonly errors: object[] = [];
  readonly #options: TestJobOptions;
  /** How the job has ended, if this store is that of its final run. */
  readonly #ending: object | undefined;
  readonly #output: Uint8Array[] = [];
  readonly #codec: JobCodec;
  readonly #steps: Uint8Array[] = [];
  #progress: Uint8Array | undefined;
  /** When each `waitFor` without an outcome began. */
  readonly #waits = new Map<string, number>();
  /** The values that no earlier round of the job has taken. */
  readonly #values: Map<string, unknown>;
  readonly #children = new Map<string, object>();
  /** Whether a child has ended since the job last waited. */
  #isWoken = false;
  #offsetMs = Date.now() - performance.now();

  constructor(options: TestJobOptions, ending?: object) {
    this.#ending = ending;
    this.#options = options;
    this.#codec = checkedCodec(options.codec, "testJob");
    const { values = {} } = options;
    this.#values = new Map(Object.getOwnPropertyNames(values).map((name) => [name, values[name]]));
    this.attempts = options.attempts ?? 1;
    this.link = this.#linkTo();
  }

  get nowMs(): number {
    return Math.floor(performance.now() + this.#offsetMs);
  }

  /** What distinguishes this round's idempotency keys; empty in the first round. */
  get round(): string {
    if (this.#ending !== undefined) return " end";
    return this.restarts.length > 0 ? ` ${this.restarts.length}` : "";
  }

  /** The chunks of the job's output that have not been discarded. */
  get chunks(): unknown[] {
    const frames = new FrameReader();
    const chunks: unknown[] = [];
    frames.add(concatenated(this.#output));
    for (let frame = frames.take(); frame !== null; frame = frames.take()) {
      if ("keep" in frame) chunks.length = frame.keep;
      else chunks.push(this.#codec.decode(frame.data));
    }
    return chunks;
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
      shard: 0,
      offset: 0n,
      attempts: this.attempts,
      lapsesMs: Infinity,
      payload,
      record: { is_last: isLast, has_output: this.#output.length > 0, ending: this.#ending },
      release: () => Promise.resolve(),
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
          const { result, resultError: result_error } = resultOf(codec, value, "testJob");
          this.#children.set(id, { ...ended, state: "completed", result, result_error });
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
    const hooks = { log() {}, warn };
    const core = { hooks, settings: { tracing: false }, random: () => 0.5 };
    const checkOpen = () => {
      throw new TestJobError("invalid_argument", "a test job has no broker");
    };
    const context = { core, routes: { route: () => route } };
    const jobs = {
      add,
      groups: { context, checkOpen },
      currentShardCount: () => 1,
      results: { wait() {} },
    };
    // A broker answers in a later turn, which decides races between calls.
    const ask = (_: number, type: string, body: object) => {
      const answer = this.#answer({ type, ...body });
      return new Promise((resolve) => nextTurn(() => resolve(answer)));
    };
    const codec = this.#codec;
    return {
      jobs,
      core,
      ask,
      pipeline: ask,
      outputSinks: [{ add: (output: SentOutput) => this.#store(output) }],
      askAll: () => Promise.resolve([]),
      codec,
      scope: { route, group: "workers" },
      group: { stream: "test" },
    } as never;
  }

  #store(output: SentOutput): void {
    const append = output.nextAppend();
    if (append === null) return;
    this.#output.push(append.data);
    output.confirm();
  }

  #answer({ type, steps = [], progress, ids = [], ...request }: StoreRequest): object {
    if (type === "deno.job_wait") {
      const jobs = ids.map((id) => this.#children.get(id));
      return { ended: [...ids.keys()], jobs, unknown: [] };
    }
    if (type === "deno.output_read") {
      return { parts: [{ data: concatenated(this.#output).subarray(request.positions![0]) }] };
    }
    if (type === "deno.job_watch") return new Promise(() => {});
    if (type === "deno.job_park") this.skip(Number(request.delay_ms), request.wakes);
    if (type === "deno.job_restart") {
      this.restarts.push(request.data!);
      for (const { kind, name } of decodeSteps(this.#steps)) {
        if (kind === "wait" && !request.awaited!.includes(name)) this.#values.delete(name);
      }
      this.#steps.length = 0;
      this.#output.length = 0;
      this.#progress = undefined;
      this.attempts = 1;
      this.#waits.clear();
      this.skip(Number(request.delay_ms));
    }
    if (type === "deno.job_time_out") this.#timeOut(request.name!);
    if (type !== "deno.job_save") return { jobs: [], settings: {} };
    const isLoad = request.load_bytes !== undefined;
    if (isLoad && this.#steps.length === 0) this.#receiveValues();
    for (const { kind, name, at } of decodeSteps(steps)) {
      if (kind === "wait" && this.#values.get(name) === undefined) this.#waits.set(name, at);
    }
    this.#steps.push(...steps);
    this.#progress = progress ?? this.#progress;
    if (request.renews) this.attempts = 1;
    const loaded = isLoad &&
      { steps: [...this.#steps], progress: this.#progress, may_restart: true };
    return { now_ms: BigInt(this.nowMs), renewed: request.renews, ...loaded };
  }

  /** Stores the values as a broker has those that were sent before the job's start. */
  #receiveValues(): void {
    for (const [name, value] of this.#values) {
      if (value === undefined) continue;
      const data = encodeSent(this.#codec, value, "testJob");
      this.#steps.push(encodeStep({ kind: "received", name, at: this.nowMs, data }));
    }
  }

  #timeOut(name: string): void {
    const at = this.#waits.get(name);
    if (at === undefined) return;
    this.#steps.push(encodeStep({ kind: "received", name, at, timedOut: true }));
    this.#waits.delete(name);
  }
}
