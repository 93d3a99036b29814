// Lists this broker's subscriptions in pages (spec/wire.md §4.11). The cursor is a sort key, so a
// subscription that ends between pages causes no other to be skipped.

import type {
  SubscriptionCursor,
  SubscriptionFilter,
  SubscriptionInfo,
  SubscriptionsListInfoMessage,
  SubscriptionsListMessage,
} from "@felix/wire";
import type { BrokerContext } from "../context.ts";

const DEFAULT_LIMIT = 100;
const MAX_LIMIT = 1000;
const ORDER = ["tenant_id", "namespace", "stream", "shard", "subscriber_id"] as const;
const FILTERED = ["tenant_id", "namespace", "stream", "shard", "principal"] as const;

export function listSubscriptions(
  context: BrokerContext,
  { filter, cursor, limit, request_id }: SubscriptionsListMessage,
): SubscriptionsListInfoMessage {
  const isWanted = (each: SubscriptionInfo) =>
    passes(each, filter) && (cursor === undefined || compare(each, cursor) > 0);
  const all = [...context.subscriptions()].filter(isWanted).sort(compare);
  const subscriptions = all.slice(0, Math.min(limit || DEFAULT_LIMIT, MAX_LIMIT));
  const more = all.length > subscriptions.length ? { next_cursor: subscriptions.at(-1)! } : {};
  const node_id = context.cluster?.nodeId ?? "";
  return { type: "subscriptions_list_info", node_id, subscriptions, ...more, request_id };
}

function passes(each: SubscriptionInfo, filter: SubscriptionFilter): boolean {
  return (!filter.dropping || each.dropped > 0n) &&
    FILTERED.every((name) => filter[name] === undefined || filter[name] === each[name]);
}

function compare(one: SubscriptionCursor, other: SubscriptionCursor): number {
  const name = ORDER.find((each) => one[each] !== other[each]);
  return name === undefined ? 0 : one[name] < other[name] ? -1 : 1;
}
