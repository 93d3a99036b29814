// State shared by all consumer groups of one client, and its shutdown order: stop the workers, wait
// for their acks and nacks, then reject new requests.

import { guarded } from "../call/call_guard.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import type { Queries } from "../routing/queries.ts";
import { backgroundTimeout } from "../runtime/runtime.ts";
import { ClaimExtensions } from "./claim_extensions.ts";
import { GroupStreams } from "./group_streams.ts";
import { Polls } from "./polls.ts";
import { RequestSender } from "./request_sender.ts";
import { type ClaimWorker, POLLS_END_MS } from "./worker/worker.ts";
import type { GroupWorker } from "./worker/worker_types.ts";

/** Fraction of a closing client's drain time for which running handlers may continue. */
const TIMEOUT_SHARE = 0.8;

/** State shared by all groups of a client. */
export class Groups {
  readonly context: LeaderContext;
  readonly queries: Queries;
  readonly sender: RequestSender;
  readonly extensions: ClaimExtensions;
  readonly polls: Polls;
  /**
   * The streams that acks, nacks and non-waiting polls share, so that an ack and the next poll go
   * out in one write.
   */
  readonly #streams: GroupStreams;
  readonly #workers = new Set<ClaimWorker>();
  #areWorkersStopped = false;

  constructor(context: LeaderContext, queries: Queries) {
    this.context = context;
    this.queries = queries;
    this.#streams = new GroupStreams(context);
    this.sender = new RequestSender(context, this.#streams);
    this.extensions = new ClaimExtensions(this.sender, this.#streams);
    this.polls = new Polls(context, this.sender, this.#streams);
  }

  /** Refuses a call on a closed client. @throws {ClosedError} */
  checkOpen(operation: string): void {
    if (this.context.core.closed) throw clientClosed(operation);
  }

  /** Like `checkOpen`, for a request that may belong to a pending write. @throws {ClosedError} */
  checkMayAsk(operation: string): void {
    if (!this.context.core.accepted.isWriting) this.checkOpen(operation);
  }

  /** A worker that began during `close()` would lose its client mid-job. @throws {ClosedError} */
  checkMayWork(operation: string): void {
    if (this.#areWorkersStopped) throw clientClosed(operation);
  }

  /** Registers a worker, to be stopped when the client closes. */
  add(worker: ClaimWorker): void {
    this.#workers.add(worker);
  }

  /** Unregisters a worker that has ended. */
  remove(worker: GroupWorker): void {
    this.#workers.delete(worker as ClaimWorker);
  }

  /** Ends stalled and idle streams, and detects overdue polls. */
  sweep(nowMs: number): void {
    this.extensions.sweep();
    this.#streams.sweep(nowMs);
    this.polls.sweep(nowMs);
  }

  /**
   * Abandons the handlers that still run after most of `drainMs`, which leaves time to return their
   * records. Returns a function that cancels this.
   */
  abandonWithin(drainMs: number): () => void {
    return backgroundTimeout(() => this.#cancelWaits(), drainMs * TIMEOUT_SHARE);
  }

  /** Stops all workers; resolves once all their claims are settled. */
  async drained(): Promise<void> {
    await Promise.all([...this.stopWorkers(), this.#pollsEnded()]);
    await this.sender.drained();
  }

  /** Lets the workers take no further records, and returns a promise for each one's end. */
  stopWorkers(): Promise<unknown>[] {
    this.#areWorkersStopped = true;
    return Array.from(this.#workers, (worker) => worker.stop());
  }

  /** Resolves once the broker has ended the abandoned polls, or after a short wait in an outage. */
  async #pollsEnded(): Promise<void> {
    const ended = this.polls.abandoned();
    if (ended === null) return;
    await guarded("close", {}, POLLS_END_MS, (guard) => guard.wait(ended)).catch(() => {});
  }

  /** Rejects further acks and nacks, and stops waiting for handlers. */
  close(): void {
    this.sender.close();
    this.#cancelWaits();
  }

  #cancelWaits(): void {
    for (const worker of this.#workers) worker.cancelWaits();
  }
}
