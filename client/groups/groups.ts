// The consumer-group part of one client: what all groups share, and the order in which it ends.
// Workers stop first, then what they settled is waited for, then nothing more is taken.

import { ClosedError } from "../errors/classes.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import type { Queries } from "../routing/queries.ts";
import { backgroundTimeout } from "../runtime/runtime.ts";
import { GroupStreams } from "./group_streams.ts";
import { Polls } from "./polls.ts";
import { Settles } from "./settles.ts";
import type { ClaimWorker } from "./worker/worker.ts";
import type { GroupWorker } from "./worker/worker_types.ts";

/** Part of a client's time to close that handlers may use. */
const PATIENCE = 0.8;

/** What all groups of a client share. */
export class Groups {
  readonly context: LeaderContext;
  readonly queries: Queries;
  readonly settles: Settles;
  readonly polls: Polls;
  /** For settles and for polls that need not wait: an ack and the next poll are one write. */
  readonly #streams: GroupStreams;
  readonly #workers = new Set<ClaimWorker>();

  /** No group yet. */
  constructor(context: LeaderContext, queries: Queries) {
    this.context = context;
    this.queries = queries;
    this.#streams = new GroupStreams(context);
    this.settles = new Settles(context, this.#streams);
    this.polls = new Polls(context, this.settles, this.#streams);
  }

  /** Refuses a call on a closed client. @throws {ClosedError} */
  checkOpen(operation: string): void {
    if (!this.context.core.closed) return;
    throw new ClosedError({ message: "the client is closed", operation });
  }

  /** Stops a worker with the client. */
  add(worker: ClaimWorker): void {
    this.#workers.add(worker);
  }

  /** A worker has ended. */
  remove(worker: GroupWorker): void {
    this.#workers.delete(worker as ClaimWorker);
  }

  /** Ends what is stuck or no longer of use. */
  sweep(nowMs: number): void {
    this.#streams.sweep(nowMs);
    this.polls.sweep(nowMs);
  }

  /**
   * Stops all workers; resolves once everything is settled. Handlers that still run when most of
   * `drainMs` has passed are given up, so that there is time left to give their records back.
   */
  async drained(drainMs: number): Promise<void> {
    const stop = backgroundTimeout(() => this.#hurry(), drainMs * PATIENCE);
    try {
      await Promise.all([...this.#workers].map((worker) => worker.stop()));
      await this.settles.drained();
    } finally {
      stop();
    }
  }

  /** Waits for nobody any longer. */
  close(): void {
    this.settles.close();
    this.#hurry();
  }

  #hurry(): void {
    for (const worker of this.#workers) worker.hurry();
  }
}
