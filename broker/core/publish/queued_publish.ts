// One publish inside the pipeline: its job, its body, its charge and its state. The body is a view
// of a read buffer until it has to outlive the read.

import type { CommitFailure } from "../committer.ts";
import { invariant } from "../core_error.ts";
import type { Lane, QueuedJob } from "./fair_queue.ts";
import type { PublishCondition } from "./publish_condition.ts";
import type { PublishJob, PublishOutcome } from "./publish_job.ts";
import type { RecordBatch } from "../stream/record_batch.ts";

/** The initial state of a publish, before admission has decided on it. */
const ADMITTING = 0;
/** The publish waits for admission. */
export const WAITING = 1;
/** The publish is in its shard's queue. */
export const QUEUED = 2;
/** The publish has left the pipeline. */
export const DONE = 3;

const NO_BYTES = new Uint8Array(0);

/** Estimated bytes for the publisher's name, which a log stores with every record. */
export function publisherBytes({ log }: PublishJob["shard"], batch: RecordBatch): number {
  return log === null ? 0 : batch.count * (batch.publisher?.length ?? 0);
}

export class QueuedPublish implements RecordBatch, QueuedJob {
  body: Uint8Array;
  blocks: Uint8Array | null;
  readonly publisher: string | null;
  readonly count: number;
  readonly payloadBytes: number;
  readonly condition: PublishCondition | null;
  /** The publish's cost in the fair queue: its payload bytes, but at least 1 per record. */
  readonly cost: number;
  /** The size of the body, including the length prefixes, so that empty records are not free. */
  readonly bytes: number;
  state: 0 | 1 | 2 | 3 = ADMITTING;
  /** Whether the outcome has been reported. */
  settled = false;
  /** Whether the broker's timeout has passed, so that only the caller's own deadline is left. */
  isOverdue = false;
  waited = false;
  /** Whether `body` is the pipeline's own copy, rather than a view of the read buffer. */
  owned = false;
  /** When the publish times out, if it expects an ack; `Infinity` = never. */
  deadlineMs: number;
  #isWithdrawn = false;

  /** Wraps a submitted publish (`job`) that will wait in `lane`, its shard's queue. */
  constructor(
    readonly job: PublishJob,
    readonly lane: Lane<QueuedPublish>,
    deadlineMs: number,
  ) {
    const { batch } = job;
    this.body = batch.body;
    this.count = batch.count;
    this.payloadBytes = batch.payloadBytes;
    this.condition = job.condition ?? null;
    this.blocks = batch.blocks ?? null;
    this.publisher = batch.publisher ?? null;
    const besides = (this.blocks?.length ?? 0) + publisherBytes(job.shard, batch);
    this.bytes = batch.body.length + besides;
    this.cost = Math.max(1, batch.payloadBytes + besides, batch.count);
    this.deadlineMs = Math.min(deadlineMs, job.deadlineMs ?? Infinity);
  }

  /** Whether the publish was refused or cancelled while queued, and so must not be appended. */
  get isWithdrawn(): boolean {
    return this.#isWithdrawn || this.job.isCancelled === true;
  }

  withdraw(): void {
    this.#isWithdrawn = true;
  }

  /** Sets the deadline, but not beyond the caller's own. */
  timeOutAt(deadlineMs: number): void {
    this.deadlineMs = Math.min(deadlineMs, this.job.deadlineMs ?? Infinity);
  }

  /** Whether the records have been passed to the log. */
  get isStaged(): boolean {
    return this.body === NO_BYTES;
  }

  /** Whether this publish can share an append with `first`, an unconditional publish. */
  canJoin(first: QueuedPublish): boolean {
    return !this.isWithdrawn && this.count > 0 && this.condition === null &&
      this.publisher === first.publisher &&
      (this.blocks === null) === (first.blocks === null);
  }

  /** Whether the publish waits, unwritten and unanswered, for its shard to finish moving. */
  get isHeldByMove(): boolean {
    const { shard: { log }, settled } = this.job;
    return log !== null && log.moveHoldMs !== null && !settled && !this.isStaged;
  }

  /** Copies the body out of the read buffer. */
  own(): void {
    this.owned = true;
    this.body = this.body.slice();
  }

  /**
   * Frees the records once the log has a copy. From then on the caller's deadline applies. Without
   * one, the publish waits for its commit, which only a replicated shard's quorum timeout ends.
   */
  releaseBody(): void {
    this.owned = true;
    this.body = NO_BYTES;
    this.blocks = null;
    this.deadlineMs = this.job.deadlineMs ?? Infinity;
  }

  /** Marks the publish as done and releases its body. */
  finish(): void {
    this.state = DONE;
    this.body = NO_BYTES;
    this.blocks = null;
  }

  /** Gives the job its outcome, once. */
  settle(outcome: PublishOutcome, failure: CommitFailure | null = null): void {
    invariant(!this.settled, "B10: a job gets one outcome");
    this.settled = true;
    this.job.settle(outcome, failure);
  }
}
