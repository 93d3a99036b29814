// Batches the acks of a worker into one request per shard and tick (spec/jobs.md §6). If a batch
// fails, the outcome of its acks is unknown and each is resent individually.

import { JOB_LIMITS, type JobAck } from "@felix/wire";
import type { AckOutcome } from "../claim_types.ts";
import { groupFields, type GroupScope } from "../group_scope.ts";
import { type Delivery, logField } from "../settle_request.ts";
import type { RequestSender } from "../request_sender.ts";

/** A batch accepts no more acks once its job results total this many bytes. */
const MAX_RESULT_BYTES = 256 * 1024;

/**
 * Number of microtasks that a batch waits for another ack. It exceeds the number that run between
 * the completions of two handlers that do no I/O.
 */
const QUIET_MICROTASKS = 16;

interface Batch {
  readonly logId: string | undefined;
  readonly acks: JobAck[];
  resultBytes: number;
  /** Resolves to whether all acks of the batch are committed. */
  readonly isDone: Promise<boolean>;
}

export class AckBatches {
  readonly #sender: RequestSender;
  readonly #scope: GroupScope;
  /** The unsent batch of each shard. */
  readonly #open: (Batch | undefined)[] = [];

  constructor(sender: RequestSender, scope: GroupScope) {
    this.#sender = sender;
    this.#scope = scope;
  }

  /** Resolves to whether the ack is known to be committed. */
  add({ shard, offset, attempts, logId, token }: Delivery, outcome?: AckOutcome): Promise<boolean> {
    let batch = this.#open[shard];
    const isFull = batch === undefined || batch.acks.length === JOB_LIMITS.batch ||
      batch.resultBytes >= MAX_RESULT_BYTES;
    if (isFull || batch!.logId !== logId) batch = this.#open[shard] = this.#begin(shard, logId);
    const result = outcome?.result;
    const result_error = outcome?.resultError;
    batch!.acks.push({ offset, attempts, result, result_error, token } as JobAck);
    batch!.resultBytes += (result ?? result_error)?.length ?? 0;
    return batch!.isDone;
  }

  #begin(shard: number, logId: string | undefined): Batch {
    const scope = this.#scope;
    const acks = [] as JobAck[];
    const isDone = whileGrowing(acks).then(() => {
      if (this.#open[shard]?.acks === acks) this.#open[shard] = undefined;
      return this.#sender.ask({
        operation: "group.ack",
        scope,
        shard,
        feature: "consumerGroup",
        answer: "cache_ok",
        message: (request_id) => (
          {
            type: "deno.job_ack",
            ...groupFields(scope, shard),
            ...logField(logId),
            request_id,
            acks,
          }
        ),
      });
    }).then(() => true, () => false);
    return { logId, acks, resultBytes: 0, isDone };
  }
}

/** Resolves once `acks` stops growing, using only microtasks: a timer would delay a lone ack. */
export async function whileGrowing(acks: readonly unknown[]): Promise<void> {
  for (let count = -1; acks.length > count;) {
    count = acks.length;
    for (let turn = 0; turn < QUIET_MICROTASKS; turn++) await undefined;
  }
}
