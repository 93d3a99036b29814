// What the output of a running job and its sender know of each other.

import type { Delivery } from "../../groups/settle_request.ts";
import type { Mark } from "./output_format.ts";

/** The bytes of one append, and the end of the output before them. */
export interface Append {
  readonly from: Mark;
  readonly data: Uint8Array;
}

/** The output of one running job, as its sender sees it. */
export interface SentOutput {
  /** The job's current claim. */
  readonly claim: Delivery;
  /** The append to send; `null` if there is none, or the run is over. */
  nextAppend(): Append | null;
  /** The broker has that append. */
  confirm(): void;
  /** The broker will never take that append. */
  fail(error: unknown): void;
}

/** Sends the appends of outputs; at once if a run waits for them. */
export interface OutputSink {
  add(output: SentOutput, isUrgent: boolean): void;
}
