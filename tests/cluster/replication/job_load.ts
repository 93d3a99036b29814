// A producer and a worker of jobs with steps, children and a sleep. Records every failed call,
// wrong result and step that ran twice.

import type { HandlerJob, QueueHandle } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { poll } from "../../support/poll.ts";
import type { Connector } from "./load.ts";

const CALLERS = 2;
/** Longer than a claim, so that a job whose delivery was lost still finishes. */
const RESULT_MS = 55_000;

/** Runs a few workflows at a time on the streams `parents` and `children`. */
export class JobLoad {
  readonly failed: string[] = [];
  completed = 0;
  isOver = false;
  readonly done: Promise<void>;
  readonly #ran = new Set<string>();
  readonly #unfinished = new Set<number>();
  #next = 0;

  constructor(readonly cluster: Connector, readonly parents: string, readonly children: string) {
    this.done = this.#run();
  }

  /** Waits until every job that is running now has finished, and `more` in all. */
  async flows(more: number): Promise<void> {
    const running = [...this.#unfinished];
    const wanted = this.completed + more;
    const hasFlown = () =>
      this.completed >= wanted && !running.some((n) => this.#unfinished.has(n));
    await poll(() => this.failed.length > 0 || hasFlown(), {
      deadlineMs: 2 * RESULT_MS,
      what: `more jobs in ${this.parents}`,
    });
  }

  async #run(): Promise<void> {
    await using client = await this.cluster.connect();
    const parents = client.queue<number, number[]>(this.parents);
    const children = client.queue<number, number>(this.children);
    await using _children = children.work(({ data }) => -data, { concurrency: CALLERS });
    await using _parents = parents.work(async (job) => {
      const first = await this.#step(job, "first", job.data + 1);
      const negated = await job.children("negate", children, [first, first + 1]);
      await job.sleep("pause", 100);
      return [...negated, await this.#step(job, "last", job.data)];
    }, { concurrency: CALLERS });
    await Promise.all(Array.from({ length: CALLERS }, () => this.#call(parents)));
  }

  /** The worker never dies, so no step has a reason to run twice. */
  #step(job: HandlerJob<number>, name: string, result: number): Promise<number> {
    return job.step(name, () => {
      const step = `step ${name} of job ${job.data}`;
      if (this.#ran.has(step)) this.failed.push(`${step} ran twice`);
      this.#ran.add(step);
      return result;
    });
  }

  async #call(parents: QueueHandle<number, number[]>): Promise<void> {
    while (!this.isOver) {
      const n = this.#next++;
      this.#unfinished.add(n);
      try {
        const job = await parents.add(n, { id: `job-${n}` });
        const result = `${await job.result({ timeoutMs: RESULT_MS })}`;
        if (result !== `${[-n - 1, -n - 2, n]}`) this.failed.push(`job ${n} returned ${result}`);
        this.completed++;
      } catch (error) {
        if (!(error instanceof FelixError)) throw error;
        this.failed.push(`job ${n}: ${error.code}: ${error.message}`);
      }
      this.#unfinished.delete(n);
    }
  }
}
