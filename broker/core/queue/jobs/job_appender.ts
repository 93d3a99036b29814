// Appends job records, with their metadata headers (stamps), to a shard. A client's jobs pass
// through the publish pipeline; jobs that come due were admitted earlier, and go ahead of it. An
// append has no timeout: its caller keeps the job ids locked until the outcome is known. If the
// outcome stays unknown, all further appends fail.

import { StorageError } from "@felix/storage";
import { type CommitFailure, CommitUnknownError, NotReadyError } from "../../committer.ts";
import type { PublishJob, PublishOutcome, WriteSource } from "../../publish/publish_job.ts";
import { RECORD_PREFIX_BYTES, type RecordBatch } from "../../stream/record_batch.ts";
import { Ring } from "../../ring.ts";
import type { AppendDone } from "../../stream/shard_log.ts";
import type { StreamShard } from "../../stream/stream_shard.ts";
import { FieldWriter } from "../journal/fields.ts";
import type { JobBody } from "../journal/job_format.ts";
import { type Stamp, stampedBytes, writeStamped } from "../journal/job_stamp.ts";

/** A job that is ready to be appended to the stream, with its metadata header (stamp). */
export interface StampedJob {
  /** The journal key of the id, producer or schedule entry that appending this job updates. */
  readonly key: string;
  readonly body: JobBody;
  readonly stamp: Stamp;
}

interface Append extends Omit<PromiseWithResolvers<void>, "promise"> {
  readonly jobs: readonly StampedJob[];
  /** The log's tail before the append; `Infinity` while the jobs are queued. */
  first: number;
  isCancelled: boolean;
}

/** Appends jobs to one shard, in call order. */
export class JobAppender {
  readonly #shard: StreamShard;
  readonly #committed: (job: StampedJob, offset: number) => void;
  /** Appends of due jobs that wait for the shard. */
  readonly #queued = new Ring<Append>();
  /**
   * Appends that have no outcome yet. This is an array because a `Set` would keep
   * removed ones alive until a full garbage collection.
   */
  readonly #pending: Append[] = [];
  #failure: CommitFailure | null = null;

  /** `committed` is called for each job before its append resolves. */
  constructor(shard: StreamShard, committed: (job: StampedJob, offset: number) => void) {
    this.#shard = shard;
    this.#committed = committed;
    shard.onJobCapacity = (): void => this.#stageQueued();
  }

  /** The error that has permanently stopped all appends; `null` while appends are possible. */
  get failure(): CommitFailure | null {
    return this.#failure;
  }

  /** Every job below this offset has been passed to the constructor's `committed` callback. */
  get reportedBelow(): number {
    return this.#pending.reduce((below, { first }) => Math.min(below, first), this.#shard.tail);
  }

  /**
   * Appends jobs as one batch. All must have the same publisher. `source` is the connection that
   * adds them; `null` for jobs that have come due.
   * @throws {StorageError | CommitUnknownError | NotReadyError}
   */
  append(jobs: readonly StampedJob[], source: WriteSource | null = null): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    if (source === null) {
      const append = { resolve, reject, jobs, first: Infinity, isCancelled: false };
      this.#pending.push(append);
      this.#queued.push(append);
      this.#stageQueued();
      return promise;
    }
    const append: Append & PublishJob = {
      resolve,
      reject,
      jobs,
      first: Infinity,
      isCancelled: false,
      tenant: this.#shard.stream.definition.tenant,
      shard: this.#shard,
      batch: batchOf(jobs),
      budget: source.budget,
      acked: true,
      deadlineMs: Infinity,
      onAppend: (tail) => append.first = tail,
      settle: (outcome, failure) => this.#settled(append, outcome, failure ?? null),
    };
    this.#pending.push(append);
    source.submit(append);
    return promise;
  }

  /**
   * Appends published records in their turn in the pipeline; see `StreamShard.stage`. `ended` is
   * called when their outcome is final, which after a timeout is later than `done`.
   */
  stage(jobs: readonly StampedJob[], done: AppendDone, ended: () => void): Promise<void> | null {
    const first = this.#shard.log!.tail;
    const append = { resolve: ended, reject: ended, jobs, first, isCancelled: false };
    this.#pending.push(append);
    return this.#shard.stage([batchOf(jobs)], (failure) => {
      this.#ended(append, failure);
      done(failure);
    });
  }

  /** Rejects all pending and future appends with `failure`. */
  close(failure: CommitFailure): void {
    this.#failure ??= failure;
    while (this.#queued.length > 0) this.#queued.shift();
    for (const append of this.#pending) {
      append.isCancelled = true;
      append.reject(failure);
    }
  }

  #stageQueued(): void {
    const shard = this.#shard;
    while (this.#queued.length > 0 && shard.active && shard.mayAppend()) {
      const append = this.#queued.shift()!;
      append.first = shard.log!.tail;
      void shard.stage([batchOf(append.jobs)], (failure) => this.#ended(append, failure));
    }
  }

  #settled(append: Append, outcome: PublishOutcome, failure: CommitFailure | null): void {
    if (outcome.kind === "written") return this.#ended(append, null, outcome.offset);
    if (failure !== null) return this.#ended(append, failure);
    // Refused: the replicas are stalled or full, or the shard or the client is gone.
    const isFull = outcome.kind === "failed";
    this.#remove(append);
    append.reject(isFull ? new StorageError("full", outcome.message) : new NotReadyError());
  }

  #ended(append: Append, failure: CommitFailure | null, offset = append.first): void {
    if (this.#failure !== null) return;
    if (failure === null) {
      append.jobs.forEach((job, at) => this.#committed(job, offset + at));
      this.#remove(append);
      append.resolve();
    } else if (failure instanceof CommitUnknownError && failure.verdict !== null) {
      failure.verdict.then(() => this.#ended(append, null), (error) => this.close(error));
    } else if (failure instanceof StorageError && this.#shard.log!.tail === append.first) {
      this.#remove(append);
      append.reject(failure);
    } else this.close(failure);
  }

  #remove(append: Append): void {
    this.#pending.splice(this.#pending.indexOf(append), 1);
  }
}

function batchOf(jobs: readonly StampedJob[]): RecordBatch {
  const count = jobs.length;
  let maxBytes = 0;
  let payloadBytes = 0;
  for (const { body, stamp } of jobs) {
    maxBytes += stampedBytes(body.block, stamp);
    payloadBytes += body.payload.length;
  }
  const blocks = new FieldWriter(maxBytes);
  const records = new FieldWriter(payloadBytes + RECORD_PREFIX_BYTES * count);
  for (const { body: { block, payload }, stamp } of jobs) {
    writeStamped(blocks, block, stamp);
    records.uint(RECORD_PREFIX_BYTES, payload.length).bytes(payload);
  }
  const { publisher } = jobs[0]!.body;
  return { body: records.written, count, payloadBytes, blocks: blocks.written, publisher };
}
