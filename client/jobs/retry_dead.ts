// Retries the dead jobs of a shard in batches. A job that is no longer dead is not counted.

import { JOB_LIMITS } from "@felix/wire";
import { afterWrite, allWrites } from "../call/call.ts";
import { UnsupportedError } from "../errors/classes.ts";
import type { CallOptions } from "../types.ts";
import type { QueueLink } from "./queue_link.ts";

const OPERATION = "queue.retryDead";
/** Maximum concurrent requests to a broker that retries only one job with each. */
const SINGLE_RETRIES = 64;

/** Resolves to the number of jobs that were retried. */
export async function retryDead(
  link: QueueLink,
  shard: number,
  dead: readonly bigint[],
  options: CallOptions,
): Promise<number> {
  let count = 0;
  let at = 0;
  let hasBatches = true;
  const retryNext = async (): Promise<void> => {
    const offsets = dead.slice(at, at + (hasBatches ? JOB_LIMITS.batch : SINGLE_RETRIES));
    try {
      const one = (offset: bigint) => link.redrive({ shard, offset }, options);
      const retried = hasBatches
        ? (await link.ask(shard, "deno.job_retry", { offsets }, options)).offsets
        : (await allWrites(OPERATION, offsets.map(one))).filter(Boolean);
      count += retried.length;
      at += offsets.length;
    } catch (error) {
      if (!hasBatches || !(error instanceof UnsupportedError)) throw error;
      hasBatches = false;
    }
  };
  while (at < dead.length) await (count === 0 ? retryNext() : afterWrite(OPERATION, retryNext()));
  return count;
}
