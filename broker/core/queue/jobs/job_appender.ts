// Appends job records, with their metadata headers (stamps), to a shard. Unlike a publish, an
// append here has no timeout: its caller keeps the job ids locked until the outcome is known. If
// the outcome stays unknown, all further appends fail.

import { StorageError } from "@felix/storage";
import { type CommitFailure, CommitUnknownError } from "../../committer.ts";
import { type RecordBatch, recordBatchOf } from "../../stream/record_batch.ts";
import { Ring } from "../../ring.ts";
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
  first: number;
}

/** Appends jobs to one shard, in call order. */
export class JobAppender {
  readonly #shard: StreamShard;
  readonly #committed: (job: StampedJob, offset: number) => void;
  readonly #queued = new Ring<Append>();
  /**
   * Appends that await their commit, oldest first. This is an array because a `Set` would keep
   * removed ones alive until a full garbage collection.
   */
  readonly #staged: Append[] = [];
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
    return Math.min(this.#staged[0]?.first ?? Infinity, this.#shard.tail);
  }

  /**
   * Appends jobs as one batch. All must have the same publisher.
   * @throws {StorageError | CommitUnknownError}
   */
  append(jobs: readonly StampedJob[]): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#queued.push({ resolve, reject, jobs, first: 0 });
    this.#stageQueued();
    return promise;
  }

  /** Rejects all pending and future appends with `failure`. */
  close(failure: CommitFailure): void {
    this.#failure ??= failure;
    for (const { reject } of this.#staged) reject(failure);
    while (this.#queued.length > 0) this.#queued.shift()!.reject(failure);
  }

  #stageQueued(): void {
    const shard = this.#shard;
    while (this.#queued.length > 0 && shard.active && shard.mayAppend()) {
      const append = this.#queued.shift()!;
      append.first = shard.log!.tail;
      this.#staged.push(append);
      void shard.stage([batchOf(append.jobs)], (failure) => this.#ended(append, failure));
    }
  }

  #ended(append: Append, failure: CommitFailure | null): void {
    if (this.#failure !== null) return;
    if (failure === null) {
      append.jobs.forEach((job, at) => this.#committed(job, append.first + at));
      this.#staged.splice(this.#staged.indexOf(append), 1);
      append.resolve();
    } else if (failure instanceof CommitUnknownError && failure.verdict !== null) {
      failure.verdict.then(() => this.#ended(append, null), (error) => this.close(error));
    } else if (failure instanceof StorageError && this.#shard.log!.tail === append.first) {
      this.#staged.splice(this.#staged.indexOf(append), 1);
      append.reject(failure);
    } else this.close(failure);
  }
}

function batchOf(jobs: readonly StampedJob[]): RecordBatch {
  let maxBytes = 0;
  for (const { body, stamp } of jobs) maxBytes += stampedBytes(body.block, stamp);
  const blocks = new FieldWriter(maxBytes);
  for (const { body, stamp } of jobs) writeStamped(blocks, body.block, stamp);
  const batch = recordBatchOf(jobs.map(({ body }) => body.payload));
  return { ...batch, blocks: blocks.written, publisher: jobs[0]!.body.publisher };
}
