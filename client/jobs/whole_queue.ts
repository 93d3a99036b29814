// The calls that concern many jobs on every shard of a queue: holding them all back, and
// cancelling those of one key (spec/jobs.md §4).

import { afterWrite, allWrites } from "../call/call.ts";
import { refuse } from "../internal/arguments.ts";
import { requireKey, toBytes } from "../internal/bytes.ts";
import type { CallOptions } from "../types.ts";
import { cancelOrphans, CHILD_MARKERS } from "./child_requests.ts";
import { textOf } from "./job_content.ts";
import type { QueueLink } from "./queue_link.ts";
import type { CancelAllOptions, JobName } from "./queue_types.ts";

/** The longest hold: 49 days. */
const MAX_HOLD_MS = 2 ** 32 - 1;

/** Lets no shard of a queue deliver a job for `forMs`, unless it is held for longer already. */
export async function holdQueue(
  link: QueueLink,
  forMs: number,
  options: CallOptions,
): Promise<void> {
  if (forMs <= 0) return;
  const for_ms = Math.min(Math.ceil(forMs), MAX_HOLD_MS);
  await link.askAll("deno.queue_hold", { for_ms }, options);
}

/** A key as a request names it. @throws {InvalidArgumentError} */
export function keyBytes(key: JobName | undefined, operation: string): Uint8Array {
  refuse(key === undefined ? "give a key; `drain` cancels the jobs of all keys" : null, operation);
  return toBytes(requireKey(textOf(key, "key", operation)!, "key", operation), operation);
}

/** Cancels the jobs of one key and their children, and resolves to the number of the jobs. */
export async function cancelAll(link: QueueLink, options: CancelAllOptions): Promise<number> {
  const operation = "queue.cancelAll";
  const key = keyBytes(options.key, operation);
  const fields = { key, markers: CHILD_MARKERS, ...options.force && { force: true } };
  const call = { ...options, partOf: { operation, feature: "consumerGroup" } } as const;
  let total = 0;
  const cancelBatch = async (shard: number, after?: string): Promise<string | undefined> => {
    const body = { ...fields, ...after !== undefined && { after } };
    const { count, steps, next } = await link.ask(shard, "deno.job_cancel_key", body, call);
    total += count;
    await afterWrite(operation, cancelOrphans(link.jobs, link.scope.route, steps, options));
    return next;
  };
  const cancelOn = async (shard: number): Promise<void> => {
    let next = await cancelBatch(shard);
    while (next !== undefined) next = await afterWrite(operation, cancelBatch(shard, next));
  };
  // Ask every shard: a Kafka producer, for one, puts a key on another shard than `add` does.
  await allWrites(operation, (await link.shards(options)).map(cancelOn));
  return total;
}
