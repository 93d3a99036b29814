// A stream as server-sent events (spec/http.md §5.1). Rule: an event's id is the position after it
// in every shard, so that any broker can resume without a gap or a duplicate.

import type { ShardedSubscription, StreamHandle } from "@felix/client";
import { z } from "zod";
import { ENCODING } from "../content.ts";
import { checkpointOf, EVENT_ID, eventIdOf } from "../event_id.ts";
import { describe, invalid } from "../problem.ts";
import { stringify } from "../reply.ts";
import { FLAG, integer, query, type Route, route } from "../route.ts";
import { recordOf, SHARD } from "./streams.ts";

const POSITION = new RegExp(`^(?:earliest|latest|${EVENT_ID.source})$`);
/** Limit on events buffered for a slow reader; the rest stay in the log. */
const BUFFER = { maxBytes: 256 * 1024 };

export const EVENTS_ROUTE: Route = route({
  id: "followRecords",
  method: "GET",
  path: "/v1/streams/{stream}/events",
  summary: "Follow a stream as server-sent events",
  isEventStream: true,
  query: query({
    from: z.string().regex(POSITION).default("latest")
      .describe("`earliest`, `latest`, or the id of the last event that was handled."),
    shard: integer(SHARD.optional()).describe("Default: all shards."),
    encoding: ENCODING,
    position: FLAG.describe("Begins with an event `position`, whose id a script can see."),
    lastEventId: z.string().optional().describe("Replaces `from`; polyfills send it."),
    access_token: z.string().optional().describe("The bearer token, for `EventSource`."),
  }),
  headers: { "Last-Event-ID": "Replaces `from` and `lastEventId`." },
  responses: { 200: ["One event for each record, as in a page", "text/event-stream"] },
  async handle({ felix, params, query, namesLogs, header, signal }) {
    const from = header("last-event-id") || query.lastEventId || query.from;
    if (!POSITION.test(from)) throw invalid("the last event id is not the id of an event");
    const subscription = await subscribe(felix.stream(params["stream"]!), query.shard, from);
    return {
      status: 200,
      type: "text/event-stream",
      body: eventsOf(subscription, query, namesLogs, signal()),
    };
  },
});

async function subscribe(
  stream: StreamHandle,
  shard: number | undefined,
  position: string,
): Promise<ShardedSubscription> {
  const options = { shards: shard === undefined ? "all" as const : [shard], buffer: BUFFER };
  if (position === "earliest" || position === "latest") {
    return await stream.subscribeSharded({ ...options, start: position });
  }
  const shards = shard === undefined ? [...Array((await stream.routing()).shards).keys()] : [shard];
  const resume = checkpointOf(position, stream.name, shards);
  return await stream.subscribeSharded({ ...options, resume });
}

async function* eventsOf(
  subscription: ShardedSubscription,
  { encoding, position }: { encoding: z.infer<typeof ENCODING>; position: boolean },
  namesLogs: boolean,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const close = () => void subscription.close();
  const idLine = (): string => {
    const id = eventIdOf(subscription.checkpoint(), subscription.shards, namesLogs);
    return id === null ? "" : `id: ${id}\n`;
  };
  signal.addEventListener("abort", close);
  try {
    if (signal.aborted) return;
    // Send the position first, so that the reader can resume even if it gets no record. A
    // browser shows a script only events with data, but other readers take any data for a record.
    yield `retry: 1000\n${idLine()}${position ? "event: position\ndata: {}\n" : ""}\n`;
    for await (const item of subscription) {
      if (item.type === "shardLost") return yield idLine() + problemEvent(item.error);
      if (item.type !== "event") continue;
      yield `${idLine()}data: ${stringify(recordOf(item.shard, item.event, encoding))}\n\n`;
    }
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}

/** Formats an error as the final event of an event stream. */
export function problemEvent(error: unknown): string {
  return `retry: 1000\nevent: problem\ndata: ${stringify(describe(error))}\n\n`;
}
