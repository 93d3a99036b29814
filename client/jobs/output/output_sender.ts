// Sends the output of a worker's jobs on one shard (spec/jobs.md §14): one request at a time, for
// all jobs that have something new. An append is repeated for as long as its run lasts.

import { JOB_LIMITS } from "@felix/wire";
import type { OutputWrittenMessage } from "@felix/wire";
import { StaleClaimError } from "../../errors/classes.ts";
import { type Delivery, logField } from "../../groups/settle_request.ts";
import { startTimeout } from "../../internal/timeout.ts";
import { monotonicMs } from "../../runtime/runtime.ts";
import type { CallOptions } from "../../types.ts";
import { pauseAfter, type QueueLink } from "../queue_link.ts";
import { FULL_PAUSE_MS, isBrokerFull } from "../steps/step_store.ts";
import type { Append, OutputSink, SentOutput } from "./output_sink.ts";

const OPERATION = "job.output";
/** The shortest interval between requests, unless a step or job waits for its output. */
const INTERVAL_MS = 100;
/** A request costs by its jobs, so one with many is followed by a longer pause. */
const JOBS_PER_MS = 4;
const REQUEST_BYTES = 1024 * 1024;

/** An append under a claim. */
export interface ClaimedAppend extends Append {
  readonly claim: Delivery;
}

/** Sends appends whose claims have one shard and one log. @throws {FelixError} */
export function sendAppends(
  link: QueueLink,
  appends: readonly ClaimedAppend[],
  options: CallOptions,
): Promise<OutputWrittenMessage> {
  const { shard, logId } = appends[0]!.claim;
  const body = {
    offsets: appends.map(({ claim }) => claim.offset),
    attempts: appends.map(({ claim }) => claim.attempts),
    tokens: appends.map(({ claim }) => claim.token ?? 0),
    positions: appends.map(({ from }) => from.position),
    hashes: appends.map(({ from }) => from.hash),
    data: appends.map(({ data }) => data),
    ...logField(logId),
  };
  return link.pipeline(shard, "deno.output_write", body, options, OPERATION);
}

/** The error for output whose claim the broker has refused. */
export function staleOutput(): StaleClaimError {
  const message = "the output was refused, because the job's claim has ended";
  return new StaleClaimError({ message, operation: OPERATION });
}

export class OutputSender implements OutputSink {
  readonly #link: QueueLink;
  /** The outputs that may have an append. One in flight is here only if it was added since. */
  readonly #dirty = new Set<SentOutput>();
  #isSending = false;
  /** Whether a run waits for one of `#dirty`. */
  #isUrgent = false;
  /** When the next request is due, and before when even an urgent one is not sent. */
  #dueMs = -Infinity;
  #pausedUntilMs = -Infinity;
  #stopTimer: (() => void) | null = null;

  constructor(link: QueueLink) {
    this.#link = link;
  }

  /** Sends the output's changes with the next request, which with `isUrgent` does not wait. */
  add(output: SentOutput, isUrgent: boolean): void {
    const isSooner = isUrgent && !this.#isUrgent;
    this.#dirty.add(output);
    this.#isUrgent ||= isUrgent;
    if (!this.#isSending && (isSooner || this.#stopTimer === null)) this.#plan();
  }

  #plan(): void {
    const dueMs = Math.max(this.#pausedUntilMs, this.#isUrgent ? -Infinity : this.#dueMs);
    this.#stopTimer?.();
    this.#stopTimer = startTimeout(() => void this.#send(), Math.max(0, dueMs - monotonicMs()));
  }

  async #send(): Promise<void> {
    this.#stopTimer = null;
    const batch = this.#takeBatch();
    if (batch.length === 0) return;
    this.#isSending = true;
    this.#dueMs = monotonicMs() + Math.max(INTERVAL_MS, batch.length / JOBS_PER_MS);
    try {
      const { stale, full } = await sendAppends(this.#link, batch, {});
      batch.forEach(({ output, claim }, index) => {
        if (stale.includes(index)) this.#refuse(output, claim, staleOutput());
        else if (!full.includes(index)) output.confirm();
        else startTimeout(() => this.add(output, false), FULL_PAUSE_MS);
      });
    } catch (error) {
      const pauseMs = isBrokerFull(error) ? FULL_PAUSE_MS : pauseAfter(error);
      this.#pausedUntilMs = monotonicMs() + (pauseMs ?? 0);
      for (const { output, claim } of batch) {
        if (pauseMs === null) this.#refuse(output, claim, error);
        else this.add(output, true);
      }
    }
    this.#isSending = false;
    if (this.#dirty.size > 0) this.#plan();
  }

  #takeBatch(): (ClaimedAppend & { readonly output: SentOutput })[] {
    const batch: (ClaimedAppend & { readonly output: SentOutput })[] = [];
    let bytes = 0;
    for (const output of this.#dirty) {
      if (batch.length === JOB_LIMITS.batch || bytes >= REQUEST_BYTES) break;
      const { claim } = output;
      if (batch.length > 0 && claim.logId !== batch[0]!.claim.logId) continue;
      this.#dirty.delete(output);
      const append = output.nextAppend();
      if (append === null) continue;
      batch.push({ output, claim, from: append.from, data: append.data });
      bytes += append.data.length;
    }
    this.#isUrgent = this.#dirty.size > 0;
    return batch;
  }

  /** The worker may have been given the job again, under a new claim. */
  #refuse(output: SentOutput, claim: Delivery, error: unknown): void {
    if (output.claim === claim) output.fail(error);
    else this.add(output, true);
  }
}
