// Conditional publishes, written at the expected offset or not at all. Each uses its own stream and
// is not ordered with other publishes; a caller that knows the offset has already received their
// acks.

import type { PublishRefusedMessage } from "@felix/wire";
import type { FailureContext } from "../errors/broker_failure.ts";
import { OffsetMismatchError, ProtocolError } from "../errors/classes.ts";
import { logField } from "../groups/settle_request.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Route } from "../routing/route.ts";
import type { Offset } from "../types.ts";
import type { PublishOptions, PublishResult } from "./publish_options.ts";
import { blocksMember, type RecordBlocks } from "./record_blocks.ts";

/** The records and expected offset of a conditional publish. */
export interface ConditionalPublish {
  /** Operation name in errors and hooks. */
  readonly operation: string;
  readonly payloads: readonly Uint8Array[];
  readonly blocks: RecordBlocks | null;
  readonly shard: number;
  readonly expectedOffset: Offset;
}

/** Publishes at an offset. @throws {OffsetMismatchError} the shard's next offset differs */
export async function publishIf(
  context: LeaderContext,
  route: Route,
  { operation, payloads, blocks, shard, expectedOffset }: ConditionalPublish,
  options: PublishOptions,
): Promise<PublishResult> {
  const member = blocksMember(blocks);
  const { answer, broker, attempts } = await askShard(context, route, shard, {
    operation,
    feature: "publishConditional",
    alsoNeeds: member.blocks === undefined ? [] : ["jsonHeaders"],
    answers: ["publish_ok", "publish_refused"],
    effect: "once",
    message: (fields) => ({
      type: "publish_if",
      ...fields,
      payloads,
      ...member,
      expected_offset: expectedOffset,
      ...logField(options.logId),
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

/** The error for a rejected conditional write. */
export function conditionError(
  { reason, message }: PublishRefusedMessage,
  context: FailureContext,
): OffsetMismatchError | ProtocolError {
  return typeof reason === "object" && "offset_mismatch" in reason
    ? new OffsetMismatchError({ message, ...context, tail: reason.offset_mismatch.tail })
    : new ProtocolError({ message, ...context });
}
