// One record in the hands of a worker: its signal, its claim and its settling. Rules: the signal
// fires before another worker can get the record; a handler that saw it fire settles nothing,
// because it may have stopped early; any other outcome is reported until the broker answers.

import { StaleClaimError, UnsupportedError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { backgroundTimeout, monotonicMs } from "../../runtime/runtime.ts";
import type { HeldClaim } from "../claim_types.ts";
import type { ErrorText } from "./describe_error.ts";
import type { AckWith, Settlement } from "./worker_verdict.ts";

/** Milliseconds between two tries to settle a record. */
const SETTLE_AGAIN_MS = 250;
/** A claim with less than this part of its life left is not worth beginning. */
const WORTH_BEGINNING = 0.2;
/** The signal fires this long before the claim lapses: two ticks of the worker. */
const LAPSE_MARGIN_MS = 200;

/**
 * Milliseconds after which a claim is extended for the first time, at most. That tells the broker
 * that the handler has started; older brokers tell in their answer how long they hold a claim.
 */
const FIRST_EXTEND_MS = 500;

/** Where a job is: `acking` its work is done, `returning` it goes back or aside. */
export type JobState = "waiting" | "running" | "acking" | "returning" | "over";

/** One record in the hands of a worker. */
export class WorkerJob {
  /** The newest claim on the record. */
  claim: HeldClaim;
  state: JobState = "waiting";
  /** When it was received, on the monotonic clock. */
  readonly receivedMs: number;
  /** What its handler threw. */
  failure: ErrorText | undefined;
  /** What its ack carries. */
  outcome: AckWith | undefined;
  /** Called after its settle; a stopping worker waits for it. It must not reject. */
  onSettled: ((done: Settlement["kind"] | "stale" | "lapsed") => Promise<void>) | undefined;
  /** The broker has said that the claim no longer stands. */
  isRefused = false;
  /** Made on demand: most handlers never look at their signal. */
  #abort: AbortController | undefined;
  /** Why the signal fires, as soon as there is one. */
  #reason: unknown;
  /** What is asked for. */
  #wantedMs = 0;
  /** What is known to be granted, or taken for it. */
  #lifeMs = 0;
  #extendAtMs = 0;
  #extending = false;
  /** The broker knows that the handler has started. */
  #isConfirmed = false;

  /** A record that was just received, at `nowMs` on the monotonic clock. */
  constructor(claim: HeldClaim, nowMs: number) {
    this.claim = claim;
    this.receivedMs = nowMs;
    this.adopt(claim, nowMs);
  }

  /** Fires when the claim was or may have been lost, or the worker stopped waiting. */
  get signal(): AbortSignal {
    this.#abort ??= new AbortController();
    if (this.#reason !== undefined) this.#abort.abort(this.#reason);
    return this.#abort.signal;
  }

  /** Whether the handler has a signal that has fired. */
  get isAborted(): boolean {
    return this.#abort?.signal.aborted ?? false;
  }

  /** Whether the broker knows workers: it fences settles, and counts only attempts that start. */
  get isFenced(): boolean {
    return this.claim.token !== undefined;
  }

  /** Whether too little of the claim's life is left to begin. */
  isStale(nowMs: number): boolean {
    return this.claim.lapsesMs - nowMs < this.#lifeMs * WORTH_BEGINNING;
  }

  /** Whether the claim is about to lapse, and the signal does not say so yet. */
  isLapsing(nowMs: number): boolean {
    const marginMs = Math.min(LAPSE_MARGIN_MS, this.#lifeMs / 10);
    return this.isFenced && this.#reason === undefined && this.claim.lapsesMs - nowMs < marginMs;
  }

  /** Continues under a new claim on a record that is still in hand. */
  adopt(claim: HeldClaim, nowMs: number): void {
    this.claim = claim;
    this.#wantedMs = this.#lifeMs = claim.lapsesMs - nowMs;
    this.#extendAtMs = nowMs + Math.min(this.#lifeMs / 3, FIRST_EXTEND_MS);
    this.isRefused = this.#isConfirmed = false;
    this.#reason = undefined;
  }

  /** Its handler is about to be called. */
  start(nowMs: number): void {
    this.state = "running";
    if (this.isFenced) this.#extendAtMs = Math.min(this.#extendAtMs, nowMs + FIRST_EXTEND_MS);
  }

  /** Tells the handler to stop. */
  abort(reason: unknown): void {
    this.#reason ??= reason;
    this.#abort?.abort(reason);
  }

  /** Whether `extend` is due. Without `heartbeat` it is only once, to report the start. */
  needsExtension(nowMs: number, heartbeat: boolean): boolean {
    if (this.#extending || nowMs < this.#extendAtMs || this.claim.settled) return false;
    if (this.isRefused || this.isAborted) return false;
    if (this.state === "waiting") return heartbeat;
    return this.state === "running" && (heartbeat || (this.isFenced && !this.#isConfirmed));
  }

  /** Extends the claim if it may have lapsed. @throws {StaleClaimError} another worker has it */
  async renewIfLapsed(): Promise<void> {
    if (this.claim.lapsesMs <= monotonicMs()) await this.claim.extend(Math.max(1, this.#wantedMs));
  }

  /** Extends the claim, or without `heartbeat` leaves it as long as it is. Never rejects. */
  async extend(nowMs: number, heartbeat: boolean): Promise<"extended" | "stale" | "failed"> {
    this.#extending = true;
    const { claim } = this;
    const hasStarted = this.state === "running";
    const wantedMs = heartbeat ? this.#wantedMs : Math.max(1, claim.lapsesMs - nowMs);
    try {
      const grantedMs = await (hasStarted ? claim.extend(wantedMs) : claim.hold(wantedMs));
      if (claim !== this.claim) return "extended";
      if (heartbeat) this.#lifeMs = grantedMs;
      this.#isConfirmed ||= hasStarted;
      const hasStartedSince = this.isFenced && !hasStarted && this.state === "running";
      this.#extendAtMs = nowMs + (hasStartedSince ? 0 : this.#lifeMs / 3);
      // The broker was only unreachable, and the handler has not noticed.
      if (heartbeat && this.state === "running" && !this.isAborted) this.#reason = undefined;
      return "extended";
    } catch (error) {
      // A claim that was replaced meanwhile says nothing about the present one.
      if (claim !== this.claim || claim.settled) return "failed";
      this.#extendAtMs = error instanceof UnsupportedError
        ? Infinity
        : nowMs + Math.min(this.#lifeMs / 10, FIRST_EXTEND_MS);
      return error instanceof StaleClaimError ? "stale" : "failed";
    } finally {
      this.#extending = false;
    }
  }

  /**
   * Settles the record, and answers what was done. It tries until `hasEnded`; with a broker that
   * does not fence settles, only while the claim holds.
   */
  async settle(
    settlement: Settlement,
    hasEnded: () => boolean,
  ): Promise<Settlement["kind"] | "stale" | "lapsed"> {
    for (;;) {
      const { claim } = this;
      try {
        return await this.#settleOnce(settlement);
      } catch (error) {
        if (claim !== this.claim) continue;
        if (error instanceof StaleClaimError) return "stale";
        // A cluster that stores no results yet must not run the job again for that.
        if (this.outcome && (error as FelixError).brokerCode === "feature_not_enabled") {
          this.outcome = undefined;
          continue;
        }
        const again = error instanceof FelixError && (error.retryable || error.outcomeUnknown);
        const hasLapsed = !this.isFenced && claim.lapsesMs - monotonicMs() <= SETTLE_AGAIN_MS;
        if (!again || hasLapsed || hasEnded()) return "lapsed";
        await sleep(SETTLE_AGAIN_MS);
      }
    }
  }

  async #settleOnce(settlement: Settlement): Promise<Settlement["kind"]> {
    const { claim, failure } = this;
    if (settlement.kind === "park") {
      await settlement.send(claim);
      return "park";
    }
    if (settlement.kind === "ack" || settlement.kind === "release") {
      await (settlement.kind === "ack" ? claim.complete(this.outcome) : claim.release());
      return settlement.kind;
    }
    const delayMs = settlement.kind === "nack" ? settlement.delayMs : 0;
    try {
      await claim.fail(settlement.kind === "nack" ? delayMs : null, failure);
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
