// Publishes that are written at one offset or not at all. Each has a stream of its own, beside the
// order of the others: who names the offset has seen the answers to what came before.

import type { PublishRefusedMessage } from "@felix/wire";
import type { FailureContext } from "../errors/broker_failure.ts";
import { OffsetMismatchError, ProtocolError } from "../errors/classes.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Route } from "../routing/route.ts";
import type { CallOptions, Offset } from "../types.ts";
import type { PublishResult } from "./publish_options.ts";

/** What is published, and where it has to begin. */
export interface ConditionalPublish {
  /** What errors and hooks call it. */
  readonly operation: string;
  readonly payloads: readonly Uint8Array[];
  readonly shard: number;
  readonly expectedOffset: Offset;
}

/** @throws {OffsetMismatchError} the shard's next offset is another one */
export async function publishIf(
  context: LeaderContext,
  route: Route,
  { operation, payloads, shard, expectedOffset }: ConditionalPublish,
  options: CallOptions,
): Promise<PublishResult> {
  const { answer, broker, attempts } = await askShard(context, route, shard, {
    operation,
    feature: "publishConditional",
    answers: ["publish_ok", "publish_refused"],
    idempotent: false,
    message: (fields) => ({
      type: "publish_if",
      ...fields,
      payloads,
      expected_offset: expectedOffset,
    }),
  }, options);
  if (answer.type === "publish_ok") {
    const offset = answer.offset ?? expectedOffset;
    const count = payloads.length;
    return { offset, count, shard, broker, forwarded: false, attempts, mayBeDuplicated: false };
  }
  throw conditionError(answer, {
    operation,
    resource: `${route.resource}/${shard}`,
    broker,
    attempts,
  });
}

/** The failure of a write that named the shard's next offset. */
export function conditionError(
  { reason, message }: PublishRefusedMessage,
  context: FailureContext,
): OffsetMismatchError | ProtocolError {
  return typeof reason === "object" && "offset_mismatch" in reason
    ? new OffsetMismatchError({ message, ...context, tail: reason.offset_mismatch.tail })
    : new ProtocolError({ message, ...context });
}
