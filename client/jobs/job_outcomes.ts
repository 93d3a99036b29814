// What a job's result or failure leads to, for workers and for claims without one (spec/jobs.md
// §7): the stored result, and the delay of a back-off.

import { JOB_LIMITS } from "@felix/wire";
import type { AckOutcome } from "../groups/claim_types.ts";
import { describeError } from "../groups/worker/describe_error.ts";
import { redeliveryDelayMs } from "../groups/worker/worker_verdict.ts";
import { encode, JSON_CODEC, wholeJson } from "../values/codec.ts";
import { checkBackoff } from "./job_meta.ts";
import type { QueueLink } from "./queue_link.ts";
import type { JobBackoff } from "./queue_types.ts";
import type { JobCodec } from "../values/value_types.ts";

/** The back-off if neither a job, its worker nor its queue has one. */
export const DEFAULT_BACKOFF: JobBackoff = { baseMs: 1000 };

/** Returned in place of a result: the job is completed, and `reason` tells why it has none. */
export class NoResult {
  constructor(readonly reason: string) {}
}

/** The default codec for results, which stores a bigint, such as an offset, as decimal text. */
const RESULT_CODEC: JobCodec = {
  ...JSON_CODEC,
  encode: (value) => wholeJson(value, "result", true) ?? "",
};

/** Encodes a job's result, unless it is too large. @throws {InvalidArgumentError} */
function sizedResultOf(codec: JobCodec, value: unknown, operation: string): AckOutcome {
  const result = value === undefined ? undefined : encode(codec, value, operation);
  if ((result?.length ?? 0) <= JOB_LIMITS.resultBytes) return { result };
  return { result: undefined, resultError: "it is larger than 64 KiB" };
}

/**
 * Encodes a job's result. One that cannot be stored must not fail or repeat a job that has
 * succeeded, so the job is completed without it.
 */
export function resultOf(codec: JobCodec, value: unknown, operation: string): AckOutcome {
  try {
    if (value instanceof NoResult) return { result: undefined, resultError: value.reason };
    return sizedResultOf(codec === JSON_CODEC ? RESULT_CODEC : codec, value, operation);
  } catch (error) {
    const { reason } = describeError((error as Error).cause ?? error);
    return { result: undefined, resultError: reason.slice(0, 256).toWellFormed() };
  }
}

/** A random delay after the failed attempt number `attempts`. */
export function backoffDelay({ core }: QueueLink, backoff: JobBackoff, attempts: number): number {
  const retry = { ...checkBackoff(backoff, "job.fail"), maxAttempts: Infinity };
  return redeliveryDelayMs(retry, attempts, core.random());
}
