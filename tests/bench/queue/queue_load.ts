// The interface that each measured queue implements, and their shared latency loop. Each queue is
// used as its documentation recommends, and timed by the benchmark's clock.

import { sleep } from "../../support/poll.ts";
import { Samples } from "../statistics.ts";
import { type Job, makeJob, type Tally } from "./job.ts";

/** A connected client of a queue. */
export interface QueueLoad {
  /**
   * Adds `count` jobs from number `first`, awaiting the ack of each bulk. `dueMs` gives the Unix
   * time of each delayed job; not for pg-boss.
   */
  fill(first: number, count: number, dueMs?: (number: number) => number): Promise<void>;
  /**
   * Works through the jobs of `tally` with so many consumers at once, and stops them. A worker
   * calls `see` as its handler, and waits for what that returns.
   */
  drain(consumers: number, tally: Tally, see?: (job: Job) => void | Promise<void>): Promise<void>;
  /** Times `count` jobs, one at a time, from adding each to a waiting consumer's having it. */
  latency(count: number): Promise<Samples>;
  /** Number of unfinished jobs on the server. */
  left(): Promise<number>;
  /** Disconnects. */
  close(): Promise<void>;
}

/** Pause after a job, so that the consumer is waiting again before the next. */
const SETTLE_MS = 5;

/** Jobs on their way to the one consumer of a latency run. */
export class Arrivals {
  #expected = -1;
  #arrived: (() => void) | null = null;

  /** The consumer has this job. */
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
