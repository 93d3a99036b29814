// Decides how to settle a record after its handler. Pure: randomness is an argument (spec/client.md
// §11.2, item 4).

import { backoffDelayMs } from "../../call/retry_policy.ts";
import type { Verdict, WorkerRetry } from "./worker_types.ts";
import type { AckOutcome, HeldClaim } from "../claim_types.ts";
import type { ErrorText } from "./describe_error.ts";

/** `WorkerRetry` with defaults filled in. */
export type ResolvedRetry = Required<WorkerRetry>;

/**
 * How to settle a claim. `release` returns it without using an attempt, and so does `park`, whose
 * `send` makes the request once, under the given claim.
 */
export type Settlement =
  | { readonly kind: "ack"; readonly outcome?: AckOutcome }
  | { readonly kind: "release" }
  | { readonly kind: "park"; send(claim: HeldClaim): Promise<unknown> }
  | { readonly kind: "nack"; readonly delayMs: number; readonly failure?: ErrorText }
  | { readonly kind: "deadLetter"; readonly failure?: ErrorText };

/** How a settlement has ended: the broker has taken it or refused it, or it was given up. */
export type Settled = Settlement["kind"] | "stale" | "lapsed";

/** Returned by the runner of a job's handler, which has decided how to settle the job. */
export class RunOutcome {
  /** `afterwards` must not reject; a stopping worker waits for it. */
  constructor(
    readonly settlement: Settlement,
    readonly hasFailed = false,
    readonly afterwards?: (settled: Settled) => Promise<void>,
  ) {}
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
  failure?: ErrorText,
): Settlement {
  if (verdict === "ack") return { kind: verdict };
  if (verdict === "deadLetter") return { kind: verdict, ...failure && { failure } };
  const delayMs = verdict === "nack"
    ? redeliveryDelayMs(retry, attempts, random)
    : verdict.nack.delayMs;
  return { kind: "nack", delayMs, ...failure && { failure } };
}

/** The default verdict for a record whose handler threw. */
export function verdictOfFailure(retry: ResolvedRetry, attempts: number): Verdict {
  return attempts >= retry.maxAttempts ? "deadLetter" : "nack";
}
