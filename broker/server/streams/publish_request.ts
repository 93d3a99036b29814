// One publish in the pipeline, and the refusals for its outcomes. To save an allocation, one object
// is first the pipeline's job and then the answer.

import type { PublishAckOwner } from "@felix/wire";
import type {
  CheckRefusal,
  ConnectionBudget,
  Duplicate,
  ProducerStamp,
  PublishChecks,
  PublishJob,
  PublishOutcome,
  RecordBatch,
  SequenceRefusal,
  StreamShard,
} from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import { RECREATED } from "../log_identity.ts";
import { namesOf, notServed } from "../redirect.ts";
import type { Answer } from "./publish_answer.ts";
import { REFUSAL, streamNotFound } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { submitWrite } from "./write_steps.ts";

/** Receives a request's progress. */
export interface RequestOwner {
  readonly client: { readonly tenant: string };
  readonly budget: ConnectionBudget;
  /** Receives the outcome of a publish from the pipeline, once per request. */
  settled(request: PublishRequest, outcome: PublishOutcome): void;
  /** Called when a publish that was waiting for capacity is admitted. */
  admitted(): void;
}

/** The fields of a publish request that determine how it is answered. */
export interface PublishHead {
  readonly requestId: bigint;
  /** Whether the answer is a binary frame instead of JSON. */
  readonly binary: boolean;
  readonly acked: boolean;
  /** The producer and sequence of an idempotent publish, or the checks of a checked one. */
  readonly condition: ProducerStamp | PublishChecks | null;
}

export class PublishRequest implements PublishJob, Answer {
  refusal: Refusal | null = null;
  offset = -1;
  settled = false;
  writtenBy: PublishAckOwner | null = null;
  duplicates: readonly Duplicate[] | undefined;
  readonly tenant: string;
  readonly budget: ConnectionBudget;
  readonly requestId: bigint;
  readonly binary: boolean;
  readonly acked: boolean;
  readonly condition: ProducerStamp | PublishChecks | null;

  constructor(
    readonly owner: RequestOwner,
    head: PublishHead,
    readonly shard: StreamShard,
    readonly batch: RecordBatch,
    readonly startedMs: number,
  ) {
    this.tenant = owner.client.tenant;
    this.requestId = head.requestId;
    this.binary = head.binary;
    this.acked = head.acked;
    this.condition = head.condition;
    this.budget = owner.budget;
  }

  get isIdempotent(): boolean {
    return this.condition !== null;
  }

  settle(outcome: PublishOutcome): void {
    this.owner.settled(this, outcome);
  }

  onAdmitted(): void {
    this.owner.admitted();
  }
}

/** Submits and runs a publish that no client stream sent, and resolves to its outcome. */
export function submitAlone(
  context: BrokerContext,
  job: Omit<PublishJob, "tenant" | "settle">,
): Promise<PublishOutcome> {
  const { promise, resolve } = Promise.withResolvers<PublishOutcome>();
  const { tenant } = job.shard.stream.definition;
  submitWrite(context, { ...job, tenant, settle: resolve });
  return promise;
}

/** Messages for publishes with an unknown outcome. */
const UNKNOWN_BECAUSE = {
  unacknowledged: "timed out waiting for the publish; its outcome is unknown",
  quorum_timeout: "timed out waiting for a quorum of replicas",
  leadership_lost: "the shard's leader changed; the records may have been written",
} as const;

/** The refusal for an unsuccessful outcome. */
export function refusalOf(
  outcome: Exclude<PublishOutcome, { kind: "written" }>,
  request: Pick<PublishJob, "shard" | "condition">,
  context: BrokerContext,
): Refusal {
  switch (outcome.kind) {
    case "refused":
      if (outcome.code === "not_found") {
        const { tenant, namespace, stream } = request.shard.stream.definition;
        return streamNotFound(tenant, namespace, stream);
      }
      if (outcome.code === "not_served") return notServed(context, namesOf(request.shard));
      if (outcome.code === "moving") {
        const message = "the shard is moving to another broker; nothing was written, try again";
        return { code: "shard_unavailable", message, reason: "moving" };
      }
      if (outcome.code === "stalled") {
        const message = "too few replicas of the shard respond; nothing was written";
        return { code: "shard_unavailable", message, reason: "not_ready" };
      }
      return REFUSAL.queueFull;
    case "unknown":
      return { code: outcome.code, message: UNKNOWN_BECAUSE[outcome.code] };
    case "failed":
      if (outcome.code === "internal") return { code: "internal", message: outcome.message };
      return {
        code: "storage",
        message: outcome.message,
        ...(outcome.unsure ? {} : { retry: "retry" }),
        ...(outcome.reason === undefined ? {} : { reason: outcome.reason }),
      };
    case "sequence_refused":
      return sequenceRefusal(outcome, request.condition as ProducerStamp);
    case "offset_refused": {
      const tail = BigInt(outcome.tail);
      const message = `the shard ends at offset ${tail}; nothing was written`;
      return { code: "invalid_request", message, refused: { offset_mismatch: { tail } } };
    }
    case "check_refused":
      return checkRefusal(outcome);
    case "trim_refused":
      return {
        code: "stream_has_commits",
        message: "a trim would remove state written by commits",
      };
    case "shed":
      return { code: "overloaded", message: "server overloaded" };
  }
}

const MISMATCH_BECAUSE = {
  changed: "the subjects have a record after the checkpoint",
  removed: "records after the checkpoint were removed, so the subjects may have changed",
  diverged: "the shard has lost records that were read before the checkpoint",
} as const;

function checkRefusal(refusal: CheckRefusal): Refusal {
  const { reason, tail } = refusal;
  if (reason === "recreated") return RECREATED;
  if (reason === "id_memory") {
    return { code: "limit_exceeded", retry: "fatal", message: refusal.message, reason };
  }
  if (reason === "interrupted") {
    const message = "a crash or failover kept only the first records of this batch, and its " +
      "subjects may have changed since; read them again";
    return { code: "invalid_request", message, reason: "batch_interrupted" };
  }
  const message = `${MISMATCH_BECAUSE[reason]}; nothing was written, read them again`;
  return { code: "invalid_request", message, refused: { offset_mismatch: { tail: BigInt(tail) } } };
}

function sequenceRefusal(outcome: SequenceRefusal, stamp: ProducerStamp): Refusal {
  const batch = `sequence ${stamp.sequence} of producer ${stamp.producerId}`;
  const code = "invalid_request";
  switch (outcome.reason) {
    case "sequence_gap": {
      const { expected } = outcome;
      const refused = { sequence_gap: { expected } };
      return { code, message: `${batch}: expected ${expected}`, refused };
    }
    case "sequence_reused":
      return { code, message: `${batch} was used for other records`, refused: outcome.reason };
    case "sequence_expired":
      return { code, message: `${batch} is no longer remembered`, refused: outcome.reason };
    case "unknown_producer":
      return { code, message: `${batch}: the producer is not known`, refused: outcome.reason };
  }
}
