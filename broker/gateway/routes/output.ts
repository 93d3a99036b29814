// A job's output as server-sent events, and the route with which a worker writes it (spec/http.md
// §6.2). Rule: an event's id is the cursor after it, so any broker resumes without a gap or a
// duplicate.

import type { JobHandle, OutputItem } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { isOutputCursor } from "@felix/client/internal";
import { z } from "zod";
import { CONTENT, contentOf, ENCODING, ONE_CONTENT, payloadOf } from "../content.ts";
import { invalid } from "../problem.ts";
import { NO_CONTENT, stringify } from "../reply.ts";
import { integer, query, type Route, route, WHOLE } from "../route.ts";
import { problemEvent } from "./events.ts";
import { GROUP, queueOf, unknownJob } from "./jobs.ts";

/** Ends the id of the event `end`, so that an `EventSource` that reconnects is told to stop. */
const ENDED = ".end";
const MAX_CHUNKS = 1000;

type Encoding = z.infer<typeof ENCODING>;

const follow = route({
  id: "followOutput",
  method: "GET",
  path: "/v1/queues/{queue}/jobs/{id}/output",
  summary: "Follow a job's output as server-sent events",
  isEventStream: true,
  query: query({
    ...GROUP,
    encoding: ENCODING,
    lastEventId: z.string().optional().describe("The id of the last event that was handled."),
    access_token: z.string().optional().describe("The bearer token, for `EventSource`."),
  }),
  headers: { "Last-Event-ID": "Replaces `lastEventId`." },
  responses: {
    200: ["One event for each chunk, and the events `discard` and `end`", "text/event-stream"],
    204: ["The reader has had the event `end`", null],
  },
  async handle(call) {
    const id = call.header("last-event-id") || call.query.lastEventId || undefined;
    const after = id?.endsWith(ENDED) ? id.slice(0, -ENDED.length) : id;
    if (after !== undefined && !isOutputCursor(after)) {
      throw invalid("the last event id is not the id of an event");
    }
    const job = queueOf(call).job(call.params["id"]!);
    const signal = call.signal();
    const reader = job as unknown as { findOutput(ms: 0, signal: AbortSignal): Promise<unknown> };
    if (await reader.findOutput(0, signal) === undefined) unknownJob(job.id);
    if (after !== id) return NO_CONTENT;
    const body = eventsOf(job, after, call.query.encoding, signal);
    return { status: 200, type: "text/event-stream", body };
  },
});

async function* eventsOf(
  job: JobHandle,
  after: string | undefined,
  encoding: Encoding,
  signal: AbortSignal,
): AsyncGenerator<string> {
  yield "retry: 1000\n\n";
  try {
    for await (const item of job.output<Uint8Array>({ after, signal })) {
      yield eventOf(item, encoding);
    }
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof FelixError)) throw error;
    yield problemEvent(error);
  }
}

function eventOf(item: OutputItem<Uint8Array>, encoding: Encoding): string {
  if (item.type === "chunk") {
    const chunk = { ...contentOf(item.data, encoding), step: item.step };
    return `id: ${item.cursor}\ndata: ${stringify(chunk)}\n\n`;
  }
  const { type, cursor, ...rest } = item;
  const id = type === "end" ? cursor + ENDED : cursor;
  return `id: ${id}\nevent: ${type}\ndata: ${stringify(rest)}\n\n`;
}

const write = route({
  id: "writeOutput",
  method: "PUT",
  path: "/v1/queues/{queue}/claims/{receipt}/output",
  summary: "Write chunks of a claimed job's output",
  query: query({
    ...GROUP,
    from: integer(WHOLE).describe("How many chunks come before these. All later ones go."),
  }),
  body: z.array(z.strictObject(CONTENT).meta({ ...ONE_CONTENT, title: "NewChunk" }))
    .max(MAX_CHUNKS),
  responses: { 204: ["Committed", null] },
  async handle(call) {
    const held = queueOf(call).claimed(call.params["receipt"]!);
    await held.writeOutput(call.body.map((chunk) => payloadOf(chunk)), { from: call.query.from });
    return NO_CONTENT;
  },
});

/** The routes that read and write the output of jobs. */
export const OUTPUT_ROUTES: readonly Route[] = [follow, write];
