// A stream as server-sent events (spec/http.md §5.1). Rule: an event's id is the position after it
// in every shard, so that any broker can resume without a gap or a duplicate.

import type { ShardedSubscription, StreamHandle } from "@felix/client";
import { z } from "zod";
import { ENCODING } from "../content.ts";
import { describe, invalid, Problem } from "../problem.ts";
import { stringify } from "../reply.ts";
import { integer, query, type Route, route } from "../route.ts";
import { recordOf, SHARD } from "./streams.ts";

const POSITION = /^(?:earliest|latest|\d{1,15}(?:\.\d{1,15})*)$/;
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
    access_token: z.string().optional().describe("The bearer token, for `EventSource`."),
  }),
  headers: { "Last-Event-ID": "Replaces `from`." },
  responses: { 200: ["One event for each record, as in a page", "text/event-stream"] },
  async handle({ felix, params, query: { from, shard, encoding }, header, signal }) {
    const position = header("last-event-id") || from;
    if (!POSITION.test(position)) throw invalid("Last-Event-ID is not the id of an event");
    const subscription = await subscribe(felix.stream(params["stream"]!), shard, position);
    return {
      status: 200,
      type: "text/event-stream",
      body: eventsOf(subscription, encoding, signal()),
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
  const offsets = position.split(".");
  const count = shard === undefined ? (await stream.routing()).shards : 1;
  if (offsets.length !== count) {
    const message = `the position is for ${offsets.length} shards, and the request for ${count}`;
    throw new Problem(409, "stale_position", message);
  }
  const next = Object.fromEntries(offsets.map((offset, at) => [shard ?? at, offset]));
  return await stream.subscribeSharded({ ...options, resume: { v: 1, stream: stream.name, next } });
}

async function* eventsOf(
  subscription: ShardedSubscription,
  encoding: z.infer<typeof ENCODING>,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const close = () => void subscription.close();
  const idLine = (): string => {
    const offsets = Object.values(subscription.checkpoint().next);
    return offsets.length === subscription.shards ? `id: ${offsets.join(".")}\n` : "";
  };
  signal.addEventListener("abort", close);
  try {
    if (signal.aborted) return;
    // Send the position first, so that the reader can resume even if it gets no record.
    yield `retry: 1000\n${idLine()}\n`;
    for await (const item of subscription) {
      if (item.type === "shardLost") return yield problemEvent(item.error);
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
