// One record in the hands of a worker: runs its handler, keeps its claim alive, settles it. The
// rule: a lost claim aborts the handler's signal and settles nothing, because nobody can tell
// whether a handler that stopped early did the work.

import { StaleClaimError, UnsupportedError } from "../failure/classes.ts";
import { FelixError } from "../failure/felix_error.ts";
import { backgroundTimeout, monotonicMs } from "../runtime/runtime.ts";
import type { HeldClaim } from "./claim_types.ts";
import type { Settlement } from "./worker_verdict.ts";

/** Milliseconds between two tries to settle a record. */
const SETTLE_AGAIN_MS = 250;
/** A claim with less than this part of its life left is not worth beginning. */
const WORTH_BEGINNING = 0.2;

/**
 * Milliseconds after which a claim is extended for the first time, at most. Older brokers tell how
 * long they hold one only in answer to that, and it may be much less than what was asked for.
 */
const FIRST_EXTEND_MS = 500;

/** Where a job is: `acking` its work is done, `returning` it goes back or aside. */
export type JobState = "waiting" | "running" | "acking" | "returning" | "over";

/** One record in the hands of a worker. */
export class WorkerJob {
  /** The newest claim on the record. */
  claim: HeldClaim;
  state: JobState = "waiting";
  /** What its handler threw: the reason, should it become a dead letter. */
  failure: string | undefined;
  /** What its ack carries. */
  result: Uint8Array | undefined;
  /** Made on demand: most handlers never look at their signal. */
  #abort: AbortController | undefined;
  /** What is asked for. */
  #wantedMs = 0;
  /** What is known to be granted, or taken for it. */
  #lifeMs = 0;
  #extendAtMs = 0;
  #extending = false;

  /** A record that was just received, at `nowMs` on the monotonic clock. */
  constructor(claim: HeldClaim, nowMs: number) {
    this.claim = claim;
    this.adopt(claim, nowMs);
  }

  /** Fires when the claim was lost or the worker stopped waiting. */
  get signal(): AbortSignal {
    return (this.#abort ??= new AbortController()).signal;
  }

  get isAborted(): boolean {
    return this.#abort?.signal.aborted ?? false;
  }

  /** Whether too little of the claim's life is left to begin. */
  isStale(nowMs: number): boolean {
    return this.claim.lapsesMs - nowMs < this.#lifeMs * WORTH_BEGINNING;
  }

  /** The same record came again while it is still in hand: goes on under the new claim. */
  adopt(claim: HeldClaim, nowMs: number): void {
    this.claim = claim;
    this.#wantedMs = this.#lifeMs = claim.lapsesMs - nowMs;
    this.#extendAtMs = nowMs + Math.min(this.#lifeMs / 3, FIRST_EXTEND_MS);
  }

  /** Tells the handler to stop. */
  abort(reason: unknown): void {
    (this.#abort ??= new AbortController()).abort(reason);
  }

  /** Extends the claim when a third of what was granted has passed; false when it is lost. */
  async keepAlive(nowMs: number): Promise<boolean> {
    if (this.#extending || nowMs < this.#extendAtMs || this.claim.settled) return true;
    this.#extending = true;
    const { claim } = this;
    try {
      this.#lifeMs = await claim.extend(this.#wantedMs);
      this.#extendAtMs = nowMs + this.#lifeMs / 3;
      return true;
    } catch (error) {
      // A claim that was replaced meanwhile says nothing about the present one.
      const lost = error instanceof StaleClaimError && claim === this.claim && !claim.settled;
      this.#extendAtMs = error instanceof UnsupportedError
        ? Infinity
        : nowMs + Math.min(this.#lifeMs / 10, FIRST_EXTEND_MS);
      return !lost;
    } finally {
      this.#extending = false;
    }
  }

  /** Settles the record, trying for as long as the claim holds; answers what was done. */
  async settle(settlement: Settlement): Promise<Settlement["kind"] | "stale" | "lapsed"> {
    for (;;) {
      try {
        return await this.#settleOnce(settlement);
      } catch (error) {
        if (error instanceof StaleClaimError) return "stale";
        // A cluster that stores no results yet must not run the job again for that.
        if (this.result && (error as FelixError).brokerCode === "feature_not_enabled") {
          this.result = undefined;
          continue;
        }
        const again = error instanceof FelixError && (error.retryable || error.outcomeUnknown);
        const left = this.claim.lapsesMs - monotonicMs();
        if (!again || left <= SETTLE_AGAIN_MS) return "lapsed";
        await sleep(SETTLE_AGAIN_MS);
      }
    }
  }

  async #settleOnce(settlement: Settlement): Promise<Settlement["kind"]> {
    const { claim } = this;
    if (settlement.kind === "ack" || settlement.kind === "release") {
      await (settlement.kind === "ack" ? claim.ack({ result: this.result }) : claim.release());
      return settlement.kind;
    }
    const delayMs = settlement.kind === "nack" ? settlement.delayMs : 0;
    try {
      if (settlement.kind === "deadLetter") await claim.deadLetter({ reason: this.failure });
      else await claim.nack({ delayMs, reason: this.failure });
      return settlement.kind;
    } catch (error) {
      if (!(error instanceof UnsupportedError)) throw error;
    }
    // An older broker: wait here instead of there, and leave dead letters to its own bound.
    const leftMs = claim.lapsesMs - monotonicMs() - SETTLE_AGAIN_MS;
    await sleep(Math.max(0, Math.min(delayMs, leftMs)));
    await claim.nack();
    return "nack";
  }
}

/** The worker keeps the process alive; a claim that is left to lapse does not. */
function sleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => backgroundTimeout(resolve, delayMs));
}
