// Finished jobs by the time of their end, and reports without a claim (spec/jobs.md §10).

import type { AboutGroup, WithRequestId } from "./message_fields.ts";

/** Counts finished jobs, and names some of them; answered by `deno.job_offsets`. */
export interface JobFinishedMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_finished";
  /** The state of the jobs. */
  readonly state: "completed" | "dead";
  /** How many to name; at most 10,000. */
  readonly limit: number;
  /** How many to pass over first. */
  readonly skip?: number;
  /** Starts with the job that ended last, instead of first. */
  readonly descending?: boolean;
  /** Names only jobs that ended at least this long ago. */
  readonly min_age_ms?: bigint;
}

/** Turns the finished jobs that ended first into cancelled ones; answered by `deno.job_offsets`. */
export interface JobPruneMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_prune";
  /** The state of the jobs. */
  readonly state: "completed" | "dead";
  /** How many to remove; at most 10,000. */
  readonly limit: number;
  /** Spares this many, those that ended last. */
  readonly keep?: number;
  /** The offset of a job in `state`. Those that ended later are spared besides `keep`. */
  readonly as_of?: bigint;
  /** Spares the jobs that ended less than this long ago. */
  readonly min_age_ms?: bigint;
}

/** Turns completed or dead jobs into cancelled ones; answered by `deno.job_offsets`. */
export interface JobRemoveMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_remove";
  /** The jobs; at most 1,024. Those in other states stay as they are. */
  readonly offsets: readonly bigint[];
  /** Id of the log that the offsets belong to. A mismatch is `stale_claim`. */
  readonly log_id?: string;
}

/** Requeues dead jobs with their attempts reset; answered by `deno.job_offsets`. */
export interface JobRetryMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_retry";
  /** The jobs; at most 1,024. Those in other states stay as they are. */
  readonly offsets: readonly bigint[];
}

/** The finished jobs that a request has selected, removed or requeued. */
export interface JobOffsetsMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.job_offsets";
  /** The jobs, in the order in which they were selected. */
  readonly offsets: readonly bigint[];
  /** For a request with a `state`: how many jobs were in it. */
  readonly count?: bigint;
}

/** Replaces a job's progress entry without a claim; answered by `deno.job_reported`. */
export interface JobReportMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.job_report";
  /** Offset of the job's record. */
  readonly offset: bigint;
  /** The `origin` that the job was reported with. A mismatch is `stale_claim`. */
  readonly origin?: string;
  /** The new entry. */
  readonly progress: Uint8Array;
  /** The version of the entry that it replaces; 0 if the job has none. */
  readonly progress_version: bigint;
  /** Replaces the job's step entry of the kind `data`, if the progress is stored. */
  readonly data?: Uint8Array;
}

/** The outcome of a `deno.job_report`. */
export interface JobReportedMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.job_reported";
  /** Whether the job has the new entry; if not, the version was outdated. */
  readonly stored: boolean;
  /** The version of the entry that the job has now. */
  readonly progress_version: bigint;
  /** Unless `stored`: that entry, if there is one. */
  readonly progress?: Uint8Array;
}
