// What one measurement is and what it gives: the plain data between the bench and its load process.

import type { Target } from "../cell.ts";

/** Which client, and how it is used. */
export interface QueueUse {
  readonly queue: "felix" | "bullmq" | "pg-boss";
  /** Jobs asked for at once; BullMQ's workers take one by one. */
  readonly batch: number;
  /** The server tells waiting consumers of new jobs; without, they ask at intervals. */
  readonly notify: boolean;
  /** Ours: the next poll leaves with the ack, as in BullMQ, not after its answer. */
  readonly overlaps?: boolean;
}

/** What is measured. */
export type QueueMeasure =
  | { readonly kind: "add" | "delay" | "fire" | "timers" | "handlers"; readonly jobs: number }
  | { readonly kind: "work"; readonly jobs: number; readonly consumers: number }
  | { readonly kind: "latency"; readonly jobs: number };

/** One measurement. */
export interface QueueTask {
  readonly use: QueueUse;
  readonly measure: QueueMeasure;
  readonly target: Target;
}

/** What came out. */
export interface QueueFigures {
  /** Jobs a second. */
  readonly rate: number | null;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** Jobs that were worked on more than once. */
  readonly repeated: number;
}
