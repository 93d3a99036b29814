// Decides how many followers a member of an ordered group asks for with each claim (spec/client.md
// §11.2). Followers that it does not reach are downloaded again, so the number follows what the
// last run has achieved.

import type { WorkerSettings } from "./worker_options.ts";

/** A run starts no further handler after this time, which bounds what a crash repeats. */
export const RUN_MS = 200;
const MAX_FOLLOWERS = 1000;
const GROWTH = 4;

export class RunLength {
  readonly #max: number;
  /** Handlers that run in parallel each get a record, however slow they are. */
  readonly #min: number;
  readonly #isBatch: boolean;
  #followers: number;

  constructor({ takesRuns, batchSize, prefetch, wasHandled, concurrency }: WorkerSettings) {
    const inTurn = takesRuns && prefetch !== 0 ? MAX_FOLLOWERS : 0;
    this.#isBatch = batchSize !== undefined;
    this.#max = batchSize === undefined ? inTurn : batchSize - 1;
    this.#min = wasHandled === undefined ? 0 : concurrency - 1;
    this.#followers = this.#isBatch ? this.#max : 0;
  }

  get followers(): number {
    return this.#followers;
  }

  /** A claim and its followers, `count` records in all, were handled in `tookMs`. */
  succeeded(count: number, tookMs: number): void {
    const fitting = this.#isBatch ? Infinity : Math.floor(count * RUN_MS / tookMs);
    this.#followers = Math.min(
      Math.max(fitting, this.#min),
      GROWTH * (this.#followers + 1),
      this.#max,
    );
  }

  /** A run has ended early, after `count` records. Short batches soon isolate a bad record. */
  cut(count: number): void {
    this.#followers = count - 1;
  }
}
