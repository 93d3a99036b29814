// Waiting for any of many jobs in one request (spec/jobs.md §6).

import type { AboutGroup, WithRequestId } from "./message_fields.ts";
import type { JobEntry } from "./messages_job.ts";

/** Waits until one of up to 128 jobs has ended or is unknown; answered by `deno.job_waited`. */
export interface JobWaitMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_wait";
  /** Jobs by offset. The response identifies jobs by their index in `offsets`, then `ids`. */
  readonly offsets: readonly bigint[];
  /** Jobs by their ids. */
  readonly ids: readonly string[];
  /**
   * For each of `ids`, the `nonce` from its receipt, which tells jobs with the same id apart; 0 or
   * absent: the newest job with the id.
   */
  readonly nonces?: readonly number[];
  /** Maximum wait in milliseconds; it also ends when the client finishes its side of the stream. */
  readonly wait_ms: number;
  /** Id of the log that all of `offsets` were added to, as `deno.job_added` reported it. */
  readonly log_id?: string;
  /** The `origin` that all of `offsets` were reported with. A mismatch is `stale_claim`. */
  readonly origin?: string;
}

/** The jobs of a `deno.job_wait` that have ended, up to 1 MiB of results. */
export interface JobWaitedMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.job_waited";
  /** For each entry of `jobs`, the index of that job in the request. */
  readonly ended: readonly number[];
  /** The final states of the jobs that have ended, without payloads. */
  readonly jobs: readonly JobEntry[];
  /** The indexes of jobs that the shard does not know. */
  readonly unknown: readonly number[];
}

/**
 * Waits until one of up to 128 running jobs has more step entries than its worker knows, as it has
 * after a value was sent to it; answered by `deno.job_watched`.
 */
export interface JobWatchMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_watch";
  /** The offsets of the jobs. */
  readonly offsets: readonly bigint[];
  /** For each of `offsets`, how many step entries the worker has loaded or saved. */
  readonly entries: readonly number[];
  /** Maximum wait in milliseconds; it also ends when the client finishes its side of the stream. */
  readonly wait_ms: number;
}

/** The response to `deno.job_watch`. */
export interface JobWatchedMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.job_watched";
  /** For each job of the request, how many step entries it has now. */
  readonly entries: readonly number[];
}
