// What a job's result or failure leads to, for workers and for claims without one (spec/jobs.md
// §7): the stored result, and the delay of a back-off.

import { JOB_LIMITS } from "@felix/wire";
import type { AckOutcome } from "../groups/claim_types.ts";
import { describeError } from "../groups/worker/describe_error.ts";
import { redeliveryDelayMs } from "../groups/worker/worker_verdict.ts";
import { encode, JSON_CODEC } from "../values/codec.ts";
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

type Warn = (message: string) => void;

/** With the default codec and `warn`, a bigint is stored as decimal text instead of failing. */
function encodeResult(codec: JobCodec, value: unknown, operation: string, warn?: Warn): Uint8Array {
  try {
    return encode(codec, value, operation, warn);
  } catch (error) {
    if (codec !== JSON_CODEC || warn === undefined) throw error;
    const asText = (_: string, each: unknown) => typeof each === "bigint" ? `${each}` : each;
    const bytes = encode(
      { ...codec, encode: (all) => JSON.stringify(all, asText) },
      value,
      operation,
    );
    warn(`${operation}: the bigints of a result are stored as decimal text`);
    return bytes;
  }
}

/**
 * Encodes a job's result. One that is too large must not fail a job that has succeeded, so the job
 * is completed without it. @throws {InvalidArgumentError} the codec has thrown
 */
export function resultOf(
  codec: JobCodec,
  value: unknown,
  operation: string,
  warn?: Warn,
): AckOutcome {
  if (value instanceof NoResult) return { result: undefined, resultError: value.reason };
  const result = value === undefined ? undefined : encodeResult(codec, value, operation, warn);
  if ((result?.length ?? 0) <= JOB_LIMITS.resultBytes) return { result };
  return { result: undefined, resultError: "it is larger than 64 KiB" };
}

/** Like `resultOf`, for a handler, which cannot be told that its result cannot be encoded. */
export function handlerResultOf(
  codec: JobCodec,
  value: unknown,
  operation: string,
  warn?: Warn,
): AckOutcome {
  try {
    return resultOf(codec, value, operation, warn);
  } catch (error) {
    const { reason } = describeError((error as Error).cause);
    return { result: undefined, resultError: reason.slice(0, 256).toWellFormed() };
  }
}

/** A random delay after the failed attempt number `attempts`. */
export function backoffDelay({ core }: QueueLink, backoff: JobBackoff, attempts: number): number {
  const retry = { ...checkBackoff(backoff, "job.fail"), maxAttempts: Infinity };
  return redeliveryDelayMs(retry, attempts, core.random());
}
