// The interface that each measured queue implements, and their shared latency loop. Each queue is
// used as its documentation recommends, and timed by the benchmark's clock.

import { sleep } from "../../support/poll.ts";
import { Samples } from "../statistics.ts";
import { type Job, makeJob, type Tally } from "./job.ts";

export interface QueueLoad {
  /**
   * Adds `count` jobs, numbered from `first`, awaiting the ack of each batch. `dueMs` returns the
   * due time (Unix ms) of a delayed job; the pg-boss load ignores it.
   */
  fill(first: number, count: number, dueMs?: (number: number) => number): Promise<void>;
  /**
   * Processes the jobs of `tally` with `consumers` concurrent consumers, then stops them. A worker
   * calls `see` as its handler and awaits the result.
   */
  drain(consumers: number, tally: Tally, see?: (job: Job) => void | Promise<void>): Promise<void>;
  /** Measures the time from add to delivery at a waiting consumer, for `count` jobs in sequence. */
  latency(count: number): Promise<Samples>;
  /** Number of unfinished jobs on the server. */
  left(): Promise<number>;
  close(): Promise<void>;
}

/** Pause after a job, so that the consumer is waiting again before the next. */
const SETTLE_MS = 5;

/** Times the delivery of jobs to the single consumer of a latency run. */
export class Arrivals {
  #expected = -1;
  #arrived: (() => void) | null = null;

  arrived(number: number): void {
    if (number === this.#expected) this.#arrived?.();
  }

  /**
   * Adds `count` jobs with `add`, each after the previous one has arrived and the consumer is
   * waiting again. A random extra pause of up to `spreadMs` avoids syncing with a polling interval.
   */
  async time(
    count: number,
    add: (job: Job) => Promise<unknown>,
    spreadMs = 0,
  ): Promise<Samples> {
    const samples = new Samples(count);
    for (let number = 0; number < count; number++) {
      await sleep(SETTLE_MS + Math.random() * spreadMs);
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#expected = number;
      this.#arrived = resolve;
      const job = makeJob(number);
      const began = performance.now();
      const added = add(job);
      await promise;
      samples.add(performance.now() - began);
      await added;
    }
    return samples;
  }
}
