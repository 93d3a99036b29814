// Passes a batch of claims, with their followers, to one call of the handler of `consumeBatch`
// (spec/client.md §11.2). Rule: in an ordered group, a batch succeeds or fails whole.

import { isError } from "../../internal/realm.ts";
import type { HeldClaim } from "../claim_types.ts";
import { outcomesIn, type Queued, release } from "./batch_gate.ts";
import type { Handler } from "./record_runner.ts";
import type { BatchRecord } from "./worker_types.ts";

/** Calls `handler`, and gives each claim of `batch` its outcome. Never rejects. */
export async function runBatch(
  handler: Handler<BatchRecord[]>,
  batch: readonly Queued[],
): Promise<void> {
  const claims = batch.map(({ held }) => held.claim);
  const records = claims.flatMap((claim) => claim.run?.records ?? claim)
    .sort((one, other) => one.shard - other.shard || Number(one.offset - other.offset));
  const isOrdered = claims.some((claim) => claim.isOrdered);
  for (const { held } of batch) held.sharesFailure = isOrdered && records.length > 1;
  let signal: AbortSignal | undefined;
  const context = {
    get signal() {
      return signal ??= AbortSignal.any(batch.map(({ held }) => held.signal));
    },
  };
  const errors = new Map<HeldClaim | undefined, unknown>();
  try {
    const returned = await handler(records.map(recordOf), context);
    for (const [at, outcome] of outcomesIn(returned, records.length)?.entries() ?? []) {
      if (!isError(outcome)) continue;
      if (isOrdered) throw outcome;
      errors.set(records[at], outcome);
    }
  } catch (error) {
    for (const claim of claims) errors.set(claim, error);
  }
  for (const [at, each] of batch.entries()) {
    // If one claim was lost, the handler may have stopped before the other records.
    if (signal?.aborted && !each.held.isAborted) release(each);
    else if (errors.has(claims[at])) each.settle(Promise.reject(errors.get(claims[at])));
    else each.settle(undefined);
  }
}

/** Leaves out the methods that settle a claim, which would free its lane during the batch. */
function recordOf(claim: HeldClaim): BatchRecord {
  const { shard, offset, attempts, payload, publisher, time, skippedBefore } = claim;
  const { subject, recordKey, headers, producerTime, isNull } = claim;
  return {
    shard,
    offset,
    attempts,
    payload,
    time,
    skippedBefore,
    subject,
    recordKey,
    headers,
    producerTime,
    isNull,
    header: (name) => claim.header(name),
    traced: (run) => claim.traced(run),
    text: () => claim.text(),
    json: () => claim.json(),
    ...publisher !== undefined && { publisher },
  };
}
