// What a job's result or failure leads to, for workers and for claims without one (spec/jobs.md
// §7): the stored result, the back-off, and the wake-up of a parent.

import { JOB_LIMITS } from "@felix/wire";
import type { AckOutcome } from "../groups/claim_types.ts";
import { describeError } from "../groups/worker/describe_error.ts";
import { redeliveryDelayMs } from "../groups/worker/worker_verdict.ts";
import type { CallOptions } from "../types.ts";
import { ALL_WAKES, type ParentWakes } from "./child_requests.ts";
import { encode } from "./job_content.ts";
import { checkBackoff, type ParentPlace } from "./job_meta.ts";
import type { QueueLink } from "./queue_link.ts";
import type { JobBackoff, JobCodec } from "./queue_types.ts";

/** The back-off if neither a job, its worker nor its queue has one. */
export const DEFAULT_BACKOFF: JobBackoff = { baseMs: 1000 };

/** Returned in place of a result: the job is completed, and `reason` tells why it has none. */
export class NoResult {
  constructor(readonly reason: string) {}
}

/**
 * Encodes a job's result. One that is too large must not fail a job that has succeeded, so the job
 * is completed without it. @throws {InvalidArgumentError} the codec has thrown
 */
export function resultOf(codec: JobCodec, value: unknown, operation: string): AckOutcome {
  if (value instanceof NoResult) return { result: undefined, resultError: value.reason };
  const result = value === undefined ? undefined : encode(codec, value, operation);
  if ((result?.length ?? 0) <= JOB_LIMITS.resultBytes) return { result };
  return { result: undefined, resultError: "it is larger than 64 KiB" };
}

/** Like `resultOf`, for a handler, which cannot be told that its result cannot be encoded. */
export function handlerResultOf(codec: JobCodec, value: unknown, operation: string): AckOutcome {
  try {
    return resultOf(codec, value, operation);
  } catch (error) {
    const { reason } = describeError((error as Error).cause);
    return { result: undefined, resultError: reason.slice(0, 256).toWellFormed() };
  }
}

/** Fetches a queue's back-off setting. @throws {FelixError} */
export async function backoffOfQueue(
  link: QueueLink,
  shard: number,
  options: CallOptions,
): Promise<JobBackoff | undefined> {
  const { settings } = await link.ask(shard, "deno.queue_describe", {}, options);
  const { backoff_ms: baseMs, max_backoff_ms: maxMs } = settings;
  if ((baseMs ?? maxMs) === undefined) return undefined;
  return { baseMs: baseMs ?? DEFAULT_BACKOFF.baseMs, ...maxMs !== undefined && { maxMs } };
}

/** A random delay after the failed attempt number `attempts`. */
export function backoffDelay({ core }: QueueLink, backoff: JobBackoff, attempts: number): number {
  const retry = { ...checkBackoff(backoff, "job.fail"), maxAttempts: Infinity };
  return redeliveryDelayMs(retry, attempts, core.random());
}

/** Wakes a child's parent if the child has completed or is dead. Never rejects. */
export async function wakeParent(
  link: QueueLink,
  wakes: ParentWakes,
  parent: ParentPlace,
  { shard, offset }: { readonly shard: number; readonly offset: bigint },
  settled: string,
): Promise<void> {
  if (settled === "ack") return await wakes.wake(parent, 1);
  // After a nack, fetch the job: only the broker knows whether that was its last attempt.
  const page = settled !== "nack" ? null : await link
    .ask(shard, "deno.job_get", { offset, wait_ms: 0 }, {}).catch(() => null);
  if (settled === "deadLetter" || page?.jobs[0]?.state === "dead") {
    await wakes.wake(parent, ALL_WAKES);
  }
}
