// Decides how to settle a record after its handler. Pure: randomness is an argument (spec/client.md
// §11.2, item 4).

import { backoffDelayMs } from "../../call/retry_policy.ts";
import type { Verdict, WorkerRetry } from "./worker_types.ts";
import type { HeldClaim } from "../claim_types.ts";

/** `WorkerRetry` with defaults filled in. */
export type ResolvedRetry = Required<WorkerRetry>;

/** How to settle a claim; `release` returns it without using an attempt. */
export type Settlement =
  | { readonly kind: "ack" | "deadLetter" | "release" }
  | { readonly kind: "nack"; readonly delayMs: number }
  | Park;

/** Returned by a job's handler to end its claim without an outcome and without using an attempt. */
export class Park {
  readonly kind = "park";

  /**
   * `send` sends the request that parks the job (suspends it at the broker), once, under the given
   * claim.
   */
  constructor(readonly send: (claim: HeldClaim) => Promise<unknown>) {}
}

/** A handler's return value: ack the job with `result`, or with why it could not be encoded. */
export class AckWith {
  constructor(readonly result: Uint8Array | undefined, readonly resultError?: string) {}
}

/** Redelivery delay: uniformly random below a bound that doubles with each attempt. */
export function redeliveryDelayMs(retry: ResolvedRetry, attempts: number, random: number): number {
  const policy = { backoffMs: retry.baseMs, maxBackoffMs: retry.maxMs };
  return backoffDelayMs(policy, Math.max(attempts - 1, 0), random);
}

/** Whether a handler's return value is a valid `Verdict`; in JavaScript it can be anything. */
export function isVerdict(result: unknown): result is Verdict {
  return result === "ack" || result === "nack" || result === "deadLetter" ||
    Boolean((result as { nack?: unknown } | null | undefined)?.nack);
}

/** The settlement for a verdict on a record that was delivered `attempts` times. */
export function settlementOf(
  verdict: Verdict,
  retry: ResolvedRetry,
  attempts: number,
  random: number,
): Settlement {
  if (verdict === "ack" || verdict === "deadLetter") return { kind: verdict };
  const delayMs = verdict === "nack"
    ? redeliveryDelayMs(retry, attempts, random)
    : verdict.nack.delayMs;
  return { kind: "nack", delayMs };
}

/** The default verdict for a record whose handler threw. */
export function verdictOfFailure(retry: ResolvedRetry, attempts: number): Verdict {
  return attempts >= retry.maxAttempts ? "deadLetter" : "nack";
}
