// What a queue has to do to be measured, and the latency loop that all of them share. Rule: a queue
// is used the way its documentation tells an application to; the clock is the bench's.

import { sleep } from "../../support/poll.ts";
import { Samples } from "../statistics.ts";
import { type Job, makeJob, type Tally } from "./job.ts";

/** A connected client of a queue. */
export interface QueueLoad {
  /**
   * Adds `count` jobs from number `first`, one bulk after the other, each kept by the server.
   * `dueMs` gives the Unix time of each delayed job; not for pg-boss.
   */
  fill(first: number, count: number, dueMs?: (number: number) => number): Promise<void>;
  /**
   * Works through the jobs of `tally` with so many consumers at once, and stops them. A worker
   * calls `see` as its handler, and waits for what that returns.
   */
  drain(consumers: number, tally: Tally, see?: (job: Job) => void | Promise<void>): Promise<void>;
  /** Times `count` jobs, one at a time, from adding each to a waiting consumer's having it. */
  latency(count: number): Promise<Samples>;
  /** Jobs that the server still keeps for a consumer. */
  left(): Promise<number>;
  /** Disconnects. */
  close(): Promise<void>;
}

/** Milliseconds that a consumer has, after a job, to wait for the next one. */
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
   * Adds `count` jobs with `add`, the next when the one before has arrived and a pause is over:
   * long enough for the consumer to wait again, and up to `spreadMs` longer by chance, for queues
   * that are asked at intervals.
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
