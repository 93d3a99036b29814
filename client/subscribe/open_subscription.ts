// Opens a subscription: an event stream that begins with `subscribe` (spec/client.md §7.1).

import type { SubscribeMessage } from "@felix/wire";
import { UnsupportedError } from "../errors/classes.ts";
import { serves } from "../config/features.ts";
import type { FeatureName } from "../config/features.ts";
import type { EventStream } from "../connection/event_router.ts";
import type { Link } from "../connection/connection.ts";
import { openEventStream } from "./open_event_stream.ts";
import type { EventStreamRequest } from "./open_event_stream.ts";
import { checkFiltersServed } from "./subjects.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";

export interface OpenSubscription {
  readonly id: bigint;
  readonly source: EventStream;
  readonly link: Link;
  readonly logId: string;
  readonly startOffset: bigint | null;
  readonly liveOffset: bigint | null;
}

export interface OpenRequest
  extends Omit<EventStreamRequest<"subscribed">, "operation" | "accepted" | "check"> {
  readonly message: Readonly<SubscribeMessage>;
}

/**
 * Opens a subscription.
 * @throws {CursorError} the start offset cannot be read
 * @throws {FelixError} the request was rejected, or no broker could be reached
 */
export async function openSubscription(
  context: LeaderContext,
  request: OpenRequest,
): Promise<OpenSubscription> {
  const { id, source, link, started } = await openEventStream(context, {
    ...request,
    operation: "subscribe",
    accepted: "subscribed",
    check: (link) => checkServed(link, request),
  });
  const { start_offset, live_offset } = started;
  const offsets = { startOffset: start_offset ?? null, liveOffset: live_offset ?? null };
  return { id, source, link, logId: started.log_id ?? "", ...offsets };
}

function checkServed(link: Link, { message, route, shard }: OpenRequest): void {
  const { start = "latest", end } = message;
  const { broker, negotiated: with_ } = link;
  const about = { operation: "subscribe", resource: `${route.resource}/${shard}`, broker };
  checkFiltersServed(link, message, about);
  const need = (feature: FeatureName, lack: string): void => {
    if (with_ === null || serves(with_, feature)) return;
    throw new UnsupportedError({ message: `${broker} ${lack}`, ...about, feature });
  };
  if (start !== "latest") {
    need("eventOffsets", 'does not support offsets: start must be "latest"');
  }
  if (end !== undefined) need("subscribeEnd", "cannot end a subscription at an offset");
}
