// The task and result that the queue benchmark exchanges with its load process.

import type { Target } from "../cell.ts";

/** Which queue client a measurement uses, and how. */
export interface QueueUse {
  readonly queue: "felix" | "bullmq" | "pg-boss";
  /** Number of jobs per fetch; BullMQ's workers always fetch one. */
  readonly batch: number;
  /** Whether the server notifies waiting consumers of new jobs; otherwise they poll. */
  readonly notify: boolean;
  /** Felix only: send the next poll with the ack, as BullMQ does, instead of awaiting the ack. */
  readonly overlaps?: boolean;
}

export type QueueMeasure =
  | { readonly kind: "add" | "delay" | "fire" | "timers" | "handlers"; readonly jobs: number }
  | { readonly kind: "work"; readonly jobs: number; readonly consumers: number }
  | { readonly kind: "latency"; readonly jobs: number };

export interface QueueTask {
  readonly use: QueueUse;
  readonly measure: QueueMeasure;
  readonly target: Target;
}

export interface QueueFigures {
  /** Jobs per second. */
  readonly rate: number | null;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** Number of jobs that were processed more than once. */
  readonly repeated: number;
}
