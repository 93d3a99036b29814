// The inputs and outputs of the publish pipeline: one job per publish, exactly one outcome per job
// (B10), and the byte budget that the jobs of one connection share.

import type {
  CheckRefusal,
  OffsetRefusal,
  SequenceRefusal,
  TrimRefusal,
  Written,
} from "./sequence_check.ts";
import type { CommitFailure } from "../committer.ts";
import type { PublishCondition } from "./publish_condition.ts";
import type { RecordBatch } from "../stream/record_batch.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

/** The outcome of a publish (spec/semantics.md §3.1, §2.1). */
export type PublishOutcome =
  /** The records were appended and passed to subscribers; `offset` is the first one's offset. */
  | Written
  /** Nothing was appended: capacity was unavailable, or the wait for it timed out. */
  | {
    readonly kind: "refused";
    readonly code: "overloaded";
    readonly reason: "publish_queue_full";
    readonly retryAfterMs: number;
  }
  /** Nothing was appended: the stream has been removed. */
  | { readonly kind: "refused"; readonly code: "not_found" }
  /** Nothing was appended: another broker serves the shard. */
  | { readonly kind: "refused"; readonly code: "not_served" }
  /** Nothing was appended: too few replicas respond, or the shard is moving. */
  | { readonly kind: "refused"; readonly code: "stalled" | "moving" }
  /** Nothing was appended: an idempotent producer's sequence number was rejected. */
  | SequenceRefusal
  /** Nothing was appended: a condition did not hold, or the trim is not allowed. */
  | CheckRefusal
  | OffsetRefusal
  | TrimRefusal
  /** A fire-and-forget publish was dropped for lack of capacity; nothing was appended. */
  | { readonly kind: "shed" }
  /** No result arrived in time. The records may have been appended, or may be later. */
  | {
    readonly kind: "unknown";
    readonly code: "unacknowledged" | "leadership_lost" | "quorum_timeout";
  }
  /** The append failed; nothing was appended. */
  | { readonly kind: "failed"; readonly code: "internal"; readonly message: string }
  /**
   * A storage error. Nothing was appended, unless `unsure` is set: then the fsync failed and the
   * records may be stored.
   */
  | {
    readonly kind: "failed";
    readonly code: "storage";
    readonly message: string;
    readonly unsure: boolean;
    readonly reason?: "disk_full";
  };

/** One publish on its way to one shard. */
export interface PublishJob {
  readonly tenant: string;
  readonly shard: StreamShard;
  /**
   * The records. They may be a view of a read buffer, which must stay valid until `settle` or
   * `PublishPipeline.ownPending` is called.
   */
  readonly batch: RecordBatch;
  /** The budget of the connection that sent the publish. */
  readonly budget: ConnectionBudget;
  /** The condition under which the batch is appended; `null`: none. Requires a non-empty batch. */
  readonly condition?: PublishCondition | null;
  /** Whether the client waits for the outcome. */
  readonly acked: boolean;
  /** Whether the publish was acknowledged on enqueue, so that it can no longer be refused. */
  readonly settled?: boolean;
  /**
   * The caller's own deadline, on the clock of `submit`; `Infinity` if it has none. It replaces the
   * broker's timeouts: a publish that is not appended by then is refused and never will be, and one
   * that is appended has an unknown outcome only after it, or when the leadership is lost.
   */
  readonly deadlineMs?: number;
  /** Set by the submitter if the batch must no longer be appended. */
  readonly isCancelled?: boolean;
  /**
   * Receives the outcome, and the log's error if that caused it. Called exactly once, possibly
   * within `submit` or `pump`.
   */
  settle(outcome: PublishOutcome, failure?: CommitFailure | null): void;
  /** Called before an unconditional batch joins an append to a log that ends at `tail`. */
  onAppend?(tail: number): void;
  /** Called when a job that waited for capacity is queued. */
  onAdmitted?(): void;
}

/** A connection's access to the pipeline, for writes that do not arrive as publish frames. */
export interface WriteSource {
  readonly budget: ConnectionBudget;
  /** Submits a job and runs the pipeline. */
  submit(job: PublishJob): void;
}

/** Bytes of publishes of one connection that are queued or being processed. */
export class ConnectionBudget {
  /** Bytes charged now. */
  used = 0;
  /** Number of this connection's publishes that wait for this budget; maintained by `Admission`. */
  waiting = 0;
  /** The connection is gone. */
  closed = false;

  /** Made by `PublishPipeline.createBudget`. */
  constructor(readonly limitBytes: number) {}
}

/** Bounds and waits of the publish pipeline (spec/operations.md §3.3). */
export interface PipelineSettings {
  /** Multiplied by `queueDepth`, gives the capacity of the publish queue. */
  readonly executors: number;
  /** Queue slots guaranteed to each tenant. */
  readonly queueDepth: number;
  /** Bytes queued or being processed in the whole process. */
  readonly inflightBytes: number;
  /** Bytes queued or being processed for one connection. */
  readonly connectionInflightBytes: number;
  /** Whether fire-and-forget publishes wait for capacity instead of being dropped. */
  readonly ingressWait: boolean;
  /** How long a publish that expects an ack waits for capacity; 0 = it is refused at once. */
  readonly queueWaitMs: number;
  /** How long a queued publish that expects an ack may stay unanswered. */
  readonly ackWaitMs: number;
}
