// Describes subscriptions for operators (spec/wire.md §4.11). It is computed on request, so
// delivery pays nothing for it.

import type { SubscriptionInfo } from "@felix/wire";
import type { ClientConnection } from "../connection.ts";
import { EventStream } from "./event_stream.ts";

/** Every stream subscription, in no particular order. Cache watches are excluded. */
export function* subscriptionsOf(
  connections: Iterable<ClientConnection>,
  nowMs: number,
): Generator<SubscriptionInfo> {
  for (const { subscriptions, number, remoteAddress } of connections) {
    for (const [subscription_id, events] of subscriptions) {
      if (!(events instanceof EventStream)) continue;
      const { subscriber, next, sinceMs } = events.status;
      const { tenant, namespace, stream } = subscriber.shard.stream.definition;
      yield {
        tenant_id: tenant,
        namespace,
        stream,
        shard: subscriber.shard.index,
        subscriber_id: BigInt(subscriber.id),
        subscription_id,
        connection: BigInt(number),
        peer: remoteAddress,
        principal: events.client.grants.subject,
        policy: subscriber.policy,
        depth: BigInt(subscriber.queuedEnvelopes),
        capacity: BigInt(subscriber.capacityEnvelopes),
        dropped: BigInt(subscriber.dropped),
        ...(subscriber.taken > 0 && next > 0 ? { position: BigInt(next - 1) } : {}),
        tail: BigInt(subscriber.shard.tail),
        age_ms: BigInt(Math.floor(nowMs - sinceMs)),
      };
    }
  }
}
