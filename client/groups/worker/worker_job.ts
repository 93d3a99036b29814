// One record held by a worker: its abort signal, its claim and its settlement. The signal fires
// before another worker can get the record. A handler whose signal fired may have stopped early, so
// its result is ignored. Any other outcome is resent until the broker responds.

import { WORKER_START_MS } from "@felix/wire/internal";
import { StaleClaimError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { monotonicMs } from "../../runtime/runtime.ts";
import type { HeldClaim } from "../claim_types.ts";
import type { Settled, Settlement } from "./worker_verdict.ts";
import { outlast } from "../../call/call_guard.ts";

/** Delay between attempts to settle a record. */
const SETTLE_AGAIN_MS = 250;
/** A handler starts only if at least this fraction of its claim's duration is left. */
const WORTH_BEGINNING = 0.2;
/** A handler's abort signal fires this long before its claim expires: two ticks of the worker. */
const LAPSE_MARGIN_MS = 200;

/**
 * State of a job. `acking`: its ack is in flight. `returning`: a nack, release or other non-ack
 * request is in flight.
 */
export type JobState = "waiting" | "running" | "acking" | "returning" | "over";

/**
 * What the broker knows of a claim. `unconfirmed`: not that its handler has started. `lapsing`: an
 * extension is overdue, and may still arrive in time. `refused`: it has rejected the claim.
 */
type ClaimState = "unconfirmed" | "confirmed" | "lapsing" | "refused";

export class WorkerJob {
  /** The newest claim on the record. In a run, the record that is being handled. */
  claim: HeldClaim;
  /** Set if it is in an ordered batch with other records, any of which may fail that batch. */
  sharesFailure = false;
  /** When the record was received, on the monotonic clock. */
  readonly receivedMs: number;
  /** Whether the worker is stopping, so that the handler should start no further step. */
  isStopping = false;
  #state: JobState = "waiting";
  #claimState: ClaimState = "unconfirmed";
  /** Controls the handler's abort signal. Created on demand: most handlers never read it. */
  #abort: AbortController | undefined;
  /** The abort reason, stored even if the signal has not been created. */
  #reason: unknown;
  /** Claim duration to request in extensions. */
  #wantedMs = 0;
  /** Claim duration that the broker granted, or an estimate. */
  #lifeMs = 0;
  #extendAtMs = 0;
  #extending = false;

  /** A record that was just received, at `nowMs` on the monotonic clock. */
  constructor(claim: HeldClaim, nowMs: number) {
    this.claim = claim;
    this.receivedMs = nowMs;
    this.adopt(claim, nowMs);
  }

  get state(): JobState {
    return this.#state;
  }

  /** Whether the broker has rejected the claim as stale. */
  get isRefused(): boolean {
    return this.#claimState === "refused";
  }

  /** Fires when the claim was or may have been lost, or the worker stopped waiting. */
  get signal(): AbortSignal {
    this.#abort ??= new AbortController();
    if (this.#reason !== undefined) this.#abort.abort(this.#reason);
    return this.#abort.signal;
  }

  /** Whether the handler's abort signal has been created and has fired. */
  get isAborted(): boolean {
    return this.#abort?.signal.aborted ?? false;
  }

  /**
   * The abort reason, once the handler must not continue. A claim that has merely expired may still
   * be renewed, unless the handler's signal has fired.
   */
  get interruption(): unknown {
    return this.isAborted || this.isRefused || this.state !== "running" ? this.#reason : undefined;
  }

  /**
   * Whether the claim has a fencing token. A broker that issues such tokens rejects stale acks and
   * nacks, and counts only attempts whose handler started.
   */
  get isFenced(): boolean {
    return this.claim.token !== undefined;
  }

  /** Whether the job has expired; the broker cancels it once it is released. */
  hasExpired(nowMs: number): boolean {
    return nowMs >= (this.claim.expiresMs ?? Infinity);
  }

  /** Whether the claim expires too soon for the handler to be worth starting. */
  isStale(nowMs: number): boolean {
    return this.claim.lapsesMs - nowMs < this.#lifeMs * WORTH_BEGINNING;
  }

  /** Aborts a running job whose claim is about to expire. */
  abortIfLapsing(nowMs: number): void {
    if (this.#state !== "running" || !this.isFenced || this.#reason !== undefined) return;
    if (this.claim.lapsesMs - nowMs >= Math.min(LAPSE_MARGIN_MS, this.#lifeMs / 10)) return;
    this.#claimState = "lapsing";
    this.abort(lostClaim("the claim could not be extended in time"));
  }

  /** Aborts a job whose claim the broker has rejected. */
  refuse(): void {
    this.#claimState = "refused";
    this.abort(lostClaim("the claim was lost"));
  }

  /** Switches to a new claim on the same record. */
  adopt(claim: HeldClaim, nowMs: number): void {
    this.claim = claim;
    this.#wantedMs = this.#lifeMs = claim.lapsesMs - nowMs;
    this.#extendAtMs = nowMs + Math.min(this.#lifeMs / 3, WORKER_START_MS);
    this.#claimState = "unconfirmed";
    this.#reason = undefined;
  }

  /** Continues with the next record of the claim's run, if there is one and the claim stands. */
  advance(): boolean {
    if (this.#state !== "running" || this.isRefused) return false;
    const follower = this.claim.run?.advance();
    if (follower === undefined) return false;
    this.claim = follower;
    this.#abort = undefined;
    return true;
  }

  /** Marks the job as running; call it just before the handler starts. */
  start(nowMs: number): void {
    this.#state = "running";
    if (this.isFenced) this.#extendAtMs = Math.min(this.#extendAtMs, nowMs + WORKER_START_MS);
  }

  /** Takes back `start`, because the handler will be called only later. */
  defer(): void {
    this.#state = "waiting";
  }

  beginSettling({ kind }: Settlement): void {
    this.#state = kind === "ack" ? "acking" : "returning";
  }

  /** Marks the job as no longer held by the worker. */
  end(): void {
    this.#state = "over";
  }

  /** Aborts the `AbortSignal` that the handler was given. */
  abort(reason: unknown): void {
    this.#reason ??= reason;
    this.#abort?.abort(reason);
  }

  /** Whether `extend` is due. Without `heartbeat`, it is due only once, to report the start. */
  needsExtension(nowMs: number, heartbeat: boolean): boolean {
    if (this.#extending || nowMs < this.#extendAtMs || this.claim.settled) return false;
    if (this.isRefused || this.isAborted) return false;
    if (this.state === "waiting") return heartbeat;
    if (this.state === "acking") {
      // The ack may be waiting behind an upload.
      const leftMs = this.claim.lapsesMs - nowMs;
      return heartbeat && this.isFenced && leftMs > 0 && leftMs < this.#lifeMs * 2 / 3;
    }
    const mustConfirm = this.isFenced && this.#claimState === "unconfirmed";
    return this.state === "running" && (heartbeat || mustConfirm);
  }

  /** Extends the claim if it may have lapsed. @throws {StaleClaimError} another worker has it */
  async renewIfLapsed(): Promise<void> {
    if (this.claim.lapsesMs <= monotonicMs()) await this.claim.extend(Math.max(1, this.#wantedMs));
  }

  /** Extends the claim; without `heartbeat` its expiry stays the same. Never rejects. */
  async extend(nowMs: number, heartbeat: boolean): Promise<"extended" | "stale" | "failed"> {
    this.#extending = true;
    const { claim } = this;
    const hasStarted = this.state === "running" || this.state === "acking";
    const wantedMs = heartbeat ? this.#wantedMs : Math.max(1, claim.lapsesMs - nowMs);
    try {
      const grantedMs = await (hasStarted ? claim.extend(wantedMs) : claim.hold(wantedMs));
      if (claim !== this.claim) return "extended";
      if (heartbeat) this.#lifeMs = grantedMs;
      // The claim survived a broker outage, so forget an abort that the handler has not seen: it
      // has not read its signal yet.
      const hasSurvived = this.#claimState === "lapsing" && heartbeat &&
        this.state === "running" && !this.isAborted;
      if (hasSurvived) this.#reason = undefined;
      if (hasSurvived || this.#claimState === "unconfirmed") {
        this.#claimState = hasStarted ? "confirmed" : "unconfirmed";
      }
      const hasStartedSince = this.isFenced && !hasStarted && this.#state === "running";
      this.#extendAtMs = nowMs + (hasStartedSince ? 0 : this.#lifeMs / 3);
      return "extended";
    } catch (error) {
      // Ignore the failure if the claim has since been replaced or is being settled: an ack that
      // overtakes the extension makes the broker refuse it.
      const isHeld = this.state === "waiting" || this.state === "running";
      if (claim !== this.claim || claim.settled || !isHeld) return "failed";
      this.#extendAtMs = nowMs + Math.min(this.#lifeMs / 10, WORKER_START_MS);
      return error instanceof StaleClaimError ? "stale" : "failed";
    } finally {
      this.#extending = false;
    }
  }

  /**
   * Sends the record's ack, nack or release, and returns the outcome. Retries until `hasEnded()`;
   * if the claim has no fencing token, only until the claim expires.
   */
  async settle(
    settlement: Settlement,
    hasEnded: () => boolean,
  ): Promise<Settled> {
    let { claim } = this;
    const attempt = () => {
      claim = this.claim;
      return this.#settleOnce(settlement);
    };
    return await outlast<Settled>(null, attempt, (error) => {
      if (claim !== this.claim) return 0;
      if (error instanceof StaleClaimError || !(error instanceof FelixError)) return null;
      // A broker without record headers stores no results: ack without one, not rerun the job.
      const hasResult = settlement.kind === "ack" && settlement.outcome !== undefined;
      if (hasResult && error.brokerCode === "feature_not_enabled") {
        settlement = { kind: "ack" };
        return 0;
      }
      const hasLapsed = !this.isFenced && claim.lapsesMs - monotonicMs() <= SETTLE_AGAIN_MS;
      const again = error.retryable || error.outcomeUnknown;
      return again && !hasLapsed && !hasEnded() ? SETTLE_AGAIN_MS : null;
    }).catch((error) => error instanceof StaleClaimError ? "stale" : "lapsed");
  }

  async #settleOnce(settlement: Settlement): Promise<Settlement["kind"]> {
    const { claim } = this;
    if (settlement.kind === "park") {
      await settlement.send(claim);
      return "park";
    }
    if (settlement.kind === "ack" || settlement.kind === "release") {
      await (settlement.kind === "ack" ? claim.complete(settlement.outcome) : claim.release());
      return settlement.kind;
    }
    await claim.fail(settlement.kind === "nack" ? settlement.delayMs : null, settlement.failure);
    return settlement.kind;
  }
}

function lostClaim(message: string): StaleClaimError {
  return new StaleClaimError({ message, operation: "group.consume" });
}
