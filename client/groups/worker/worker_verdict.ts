// What becomes of a record after its handler: pure, with chance as an argument
// (spec/client.md §11.2, item 4).

import { backoffDelayMs } from "../../call/retry_policy.ts";
import type { Verdict, WorkerRetry } from "./worker_types.ts";
import type { HeldClaim } from "../claim_types.ts";

/** How failed records come again, with defaults filled in. */
export type ResolvedRetry = Required<WorkerRetry>;

/** What to do with a claim; `release` returns it without using an attempt. */
export type Settlement =
  | { readonly kind: "ack" | "deadLetter" | "release" }
  | { readonly kind: "nack"; readonly delayMs: number }
  | Park;

/** What a job's handler returns to end its claim without an outcome or an attempt. */
export class Park {
  readonly kind = "park";

  /** `send` makes one attempt under the given claim. */
  constructor(readonly send: (claim: HeldClaim) => Promise<unknown>) {}
}

/** What a job's handler returns to ack with a result, or with why it could not be encoded. */
export class AckWith {
  constructor(readonly result: Uint8Array | undefined, readonly resultError?: string) {}
}

/** Milliseconds until a record comes again: uniform below a bound that doubles each time. */
export function redeliveryDelayMs(retry: ResolvedRetry, attempts: number, random: number): number {
  const policy = { backoffMs: retry.baseMs, maxBackoffMs: retry.maxMs };
  return backoffDelayMs(policy, Math.max(attempts - 1, 0), random);
}

/** Whether a handler's result is a verdict: in JavaScript it can be anything. */
export function isVerdict(result: unknown): result is Verdict {
  return result === "ack" || result === "nack" || result === "deadLetter" ||
    Boolean((result as { nack?: unknown } | null | undefined)?.nack);
}

/** What a verdict means for a record that was delivered `attempts` times. */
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

/** What becomes of a record whose handler threw, when nobody decided otherwise. */
export function verdictOfFailure(retry: ResolvedRetry, attempts: number): Verdict {
  return attempts >= retry.maxAttempts ? "deadLetter" : "nack";
}
