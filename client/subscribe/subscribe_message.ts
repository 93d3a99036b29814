// The `subscribe` request (spec/wire.md §4.5). It is built once per start position and reused by
// every retry and redirect.

import type { SubscribeMessage } from "@felix/wire";
import { serves } from "../config/features.ts";
import type { StartPosition } from "../types.ts";
import type { EventOrigin } from "./event.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import type { ShardOptions } from "./subscribe_options.ts";

/** The request for one shard from `start` on. */
export function subscribeMessage(
  context: LeaderContext,
  origin: EventOrigin,
  start: StartPosition,
  { queueCapacity, end, subjects }: ShardOptions,
): Readonly<SubscribeMessage> {
  const with_ = context.brokers.entry.negotiated;
  // A broker without offsets accepts only a request without `start`, which means "latest".
  const plain = start === "latest" && (with_ === null || !serves(with_, "eventOffsets"));
  const asksQueue = queueCapacity !== undefined && with_ !== null &&
    serves(with_, "subscribeQueue");
  return Object.freeze({
    type: "subscribe",
    tenant_id: origin.tenant,
    namespace: origin.namespace,
    stream: origin.stream,
    ...(plain ? {} : { start: typeof start === "bigint" ? { offset: start } : start }),
    ...(origin.shard === 0 ? {} : { shard: origin.shard }),
    ...(asksQueue ? { queue_capacity: queueCapacity } : {}),
    ...(end === undefined ? {} : { end }),
    ...subjects && { subjects },
  });
}
