// Final runs and the output of jobs (spec/jobs.md §13, §14).

import type { AboutGroup, WithRequestId } from "./message_fields.ts";

/** Gives each later ending of the group's jobs a final run; answered by `cache_ok`. */
export interface QueueOnEndMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.queue_on_end";
}

/** Appends to the output of claimed jobs; answered by `deno.output_written`. */
export interface OutputWriteMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.output_write";
  /** The jobs; at most 1,024. Each of the next five lists has an item for each job. */
  readonly offsets: readonly bigint[];
  /** The delivery numbers of the claims. */
  readonly attempts: readonly number[];
  /** The tokens of the claims. */
  readonly tokens: readonly number[];
  /** How many bytes each output has so far. */
  readonly positions: readonly number[];
  /** The hashes of those bytes. */
  readonly hashes: readonly number[];
  /** The bytes to append. */
  readonly data: readonly Uint8Array[];
  /** Id of the log that the offsets belong to. A mismatch is `stale_claim`. */
  readonly log_id?: string;
}

/** The outcome of a `deno.output_write`, once it is committed. Jobs are named by their index. */
export interface OutputWrittenMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.output_written";
  /** The jobs whose claim has ended, or whose output differs from what the writer knows. */
  readonly stale: readonly number[];
  /** The jobs for whose bytes the broker has no space at present. */
  readonly full: readonly number[];
}

/** Finds a job for a reader of its output; answered by `deno.job_page`, without details. */
export interface OutputFindMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.output_find";
  /** The job's id, unless `offset` is given. */
  readonly id?: string;
  /** With `id`: tells apart jobs with that id. */
  readonly nonce?: number;
  /** The job's offset. */
  readonly offset?: bigint;
  /** Milliseconds to wait while the job is not in the stream yet. */
  readonly wait_ms: number;
  /** Id of the log that `offset` belongs to. A mismatch is `stale_claim`. */
  readonly log_id?: string;
  /** The `origin` that `offset` was reported with. A mismatch is `stale_claim`. */
  readonly origin?: string;
}

/** Waits until one of the jobs has more output or has ended; answered by `deno.output_page`. */
export interface OutputReadMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.output_read";
  /** The jobs; at most 1,024. */
  readonly offsets: readonly bigint[];
  /** For each job, how many bytes the reader has. */
  readonly positions: readonly number[];
  /** The hashes of those bytes. */
  readonly hashes: readonly number[];
  /** Milliseconds to wait. */
  readonly wait_ms: number;
  /** The `origin` that the jobs were reported with. A mismatch is `stale_claim`. */
  readonly origin?: string;
}

/** What a reader gets of one job's output. */
export interface OutputPart {
  /** The job's index in the request. */
  readonly index: number;
  /** The next bytes. They may end within a frame. */
  readonly data: Uint8Array;
  /** Whether the output does not begin with the reader's bytes, which must then read from 0. */
  readonly reset?: boolean;
  /** Set if nothing follows: how the job has ended, or that it is `unknown`. */
  readonly state?: "completed" | "dead" | "cancelled" | "expired" | "unknown";
}

/** Output of some of the jobs of a `deno.output_read`. */
export interface OutputPageMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.output_page";
  /** The jobs that have something new. */
  readonly parts: readonly OutputPart[];
}
