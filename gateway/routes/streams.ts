// Publishing and paged reads (spec/http.md §5).

import type { FelixEvent, PublishResult, StoredRecord, StreamHandle } from "@felix/client";
import { blocksOf } from "@felix/client/internal";
import { Buffer } from "node:buffer";
import { z } from "zod";
import {
  BINARY_HEADERS,
  CONTENT,
  contentOf,
  ENCODING,
  FIELDS,
  fieldsOf,
  HEADERS,
  headersIn,
  keyIn,
  ONE_CONTENT,
  payloadOf,
} from "../content.ts";
import { eventIdOf } from "../event_id.ts";
import { describe, invalid, Problem, problemReply } from "../problem.ts";
import { json, type Reply } from "../reply.ts";
import { FLAG, integer, query, type Route, route, SUBJECTS, WHOLE } from "../route.ts";

const PATH = "/v1/streams/{stream}/records";
const MAX_RECORDS = 1000;
const MAX_RECORD_BYTES = 8 * 1024 * 1024;
const PAGE_BYTES = 1024 * 1024;
const LOG_ID = z.string().regex(/^[\d.]{1,64}$/).optional();
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });

export const SHARD: z.ZodInt = WHOLE.max(0xffff);
export const LAST: z.ZodOptional<z.ZodInt> = z.int().min(1).max(MAX_RECORDS).optional();

export const RECORD = z.object({
  shard: z.int(),
  offset: z.int().nullable().describe("`null` on a stream in memory."),
  time: z.iso.datetime().optional(),
  ...FIELDS,
  ...CONTENT,
}).meta({ title: "StreamRecord" });

const NEW_RECORD = z.strictObject({
  ...CONTENT,
  key: z.string().min(1).optional().describe(
    "Chooses the shard, and is stored with the record. Any text; `*` is literal.",
  ),
  subject: z.string().optional().describe("A `key` that is checked to be a valid subject."),
  keyBase64: z.base64().min(1).optional().describe("`key` as bytes."),
  headers: HEADERS.optional(),
  headersBase64: BINARY_HEADERS.optional(),
}).meta({ ...ONE_CONTENT, title: "NewRecord" });

const PUBLISHED = z.object({ shard: z.int().nullable(), offset: z.int().nullable() })
  .meta({ title: "PublishedRecord" });

export function recordOf(
  shard: number,
  record: StoredRecord | FelixEvent,
  encoding: z.infer<typeof ENCODING>,
): object {
  const { offset, time, payload } = record;
  return { shard, offset, time, ...fieldsOf(record, encoding), ...contentOf(payload, encoding) };
}

const publish = route({
  id: "publish",
  method: "POST",
  path: PATH,
  summary: "Publish a record, or an array of them",
  query: query({
    shard: integer(SHARD.optional()).describe("Puts all records on this shard, or none."),
    spread: FLAG.describe("Sends records without a key to a random shard instead of shard 0."),
    expectedOffset: integer(WHOLE.optional())
      .describe("Writes only if this is the next offset of `shard`, by default 0."),
    logId: LOG_ID.describe("Of the page that `expectedOffset` is from: 409 in another log."),
  }),
  body: z.union([NEW_RECORD, z.array(NEW_RECORD).min(1).max(MAX_RECORDS)]),
  withoutKey: "add a job instead, or set expectedOffset",
  responses: { 201: ["Committed", z.union([PUBLISHED, z.array(PUBLISHED)])] },
  async handle({ felix, params, query, body, currentRules }) {
    const { shard, spread, expectedOffset, logId } = query;
    if (logId !== undefined && expectedOffset === undefined) {
      throw invalid("logId needs expectedOffset");
    }
    const stream = felix.stream(params["stream"]!);
    const records = [body].flat().map((record) => {
      const key = keyIn(record);
      const headers = headersIn(record);
      const { subject } = record;
      if (subject !== undefined && key) throw invalid('give "subject" or "key", not both');
      return { payload: payloadOf(record), subject, ...key && { key, recordKey: key }, headers };
    });
    // Refuse the whole request if any record is too large. Otherwise a broker would reject only the
    // records that share that record's key, and store the rest.
    if (records.some(({ payload }) => Buffer.byteLength(payload) > MAX_RECORD_BYTES)) {
      throw new Problem(413, "limit_exceeded", "a record is larger than 8 MiB");
    }
    const reply = (places: readonly object[]) =>
      json(201, Array.isArray(body) ? places : places[0]);
    if ((shard ?? expectedOffset) === undefined) {
      // Authorize all records first, because each key's records are sent separately.
      const rules = records.length > 1 ? await currentRules() : null;
      const { namespace = "default" } = query as { namespace?: string };
      const keys = records.map(({ subject, key }) =>
        subject ?? (typeof key === "object" ? utf8.decode(key) : key)
      );
      const refusal = rules?.publishRefusal(namespace, params["stream"]!, keys);
      if (refusal) throw new Problem(403, "forbidden", refusal);
      return await publishByKey(stream, records, spread, reply);
    }
    const condition = expectedOffset === undefined
      ? {}
      : { expectedOffset: BigInt(expectedOffset), logId };
    const first = await stream.publishBatch(records, { shard: shard ?? 0, spread, ...condition });
    return reply(records.map((_, at) => placeOf(first, at)));
  },
});

async function publishByKey(
  stream: StreamHandle,
  records: Parameters<StreamHandle["publishMany"]>[0],
  spread: boolean,
  reply: (places: readonly object[]) => Reply,
): Promise<Reply> {
  // Check every record's subject and headers first, because each key's records are sent separately.
  if (records.length > 1) blocksOf(records, {}, false, "publish");
  const outcomes = await stream.publishMany(records, { spread });
  const results = outcomes.map((each) =>
    each.status === "fulfilled" ? placeOf(each.value, 0) : { error: describe(each.reason) }
  );
  const errors = outcomes.flatMap((each) => each.status === "rejected" ? [each.reason] : []);
  if (errors.length === 0) return reply(results);
  const isUniform = errors.every((error) => error.code === errors[0].code);
  const isRefused = errors.every((error) => describe(error)?.outcome === "refused");
  if (errors.length === records.length && (isUniform || isRefused)) throw errors[0];
  const message = "records with different keys had different outcomes: see results";
  return problemReply(new Problem(504, "outcome_unknown", message), { results })!;
}

function placeOf({ shard, offset }: PublishResult, index: number): object {
  return { shard, offset: offset === null ? null : offset + BigInt(index) };
}

const read = route({
  id: "readRecords",
  method: "GET",
  path: PATH,
  summary: "Read a page of one shard of a durable stream, or its newest records",
  query: query({
    shard: integer(SHARD.optional()).describe(
      "Default: 0, the shard of `subject`, or with `last` all.",
    ),
    from: integer(WHOLE.optional()).describe("First offset; default: the oldest record."),
    logId: LOG_ID.describe("Of the page that `from` is from: 409 in another log."),
    subject: SUBJECTS,
    last: integer(LAST).describe("The newest records, this many, instead of `from` and `limit`."),
    limit: integer(z.int().min(1).max(MAX_RECORDS).default(100)),
    encoding: ENCODING,
  }),
  responses: {
    200: [
      "A page of at most 1 MiB or one record; empty at the end",
      z.object({
        records: z.array(RECORD),
        next: z.int().describe("`from` of the next page; 0 if several shards were read."),
        isEnd: z.boolean().optional()
          .describe(
            "With `subject`, whether the scan has ended; if not, a page can be empty. " +
              "With `last`, whether all records fitted.",
          ),
        logId: z.string().optional().describe("Names the log that the offsets belong to."),
        position: z.string().optional().describe("With `last`: `from` for the events that follow."),
        warning: z.string().optional()
          .describe("Present if the stream has several shards, and only shard 0 was implied."),
      }).meta({ title: "RecordPage" }),
    ],
  },
  async handle({ felix, params, query, namesLogs, signal }) {
    const { shard, from, logId, subject, last, limit, encoding } = query;
    const stream = felix.stream(params["stream"]!);
    const isImplied = (shard ?? last ?? subject) === undefined;
    const warning = isImplied ? impliedShardWarning(stream) : undefined;
    const { records, shard: read = shard ?? 0, checkpoint, ...rest } = await stream.read({
      logId,
      maxBytes: PAGE_BYTES,
      ...last ? { last, signal: signal() } : { maxRecords: limit },
      ...(shard !== undefined || isImplied) && { shard: shard ?? 0 },
      ...from !== undefined && { from: BigInt(from) },
      ...subject && { subjects: subject, signal: signal() },
    });
    return json(200, {
      records: records.map((each) => recordOf(each.shard ?? read, each, encoding)),
      ...rest,
      ...checkpoint &&
        { position: eventIdOf(checkpoint, Object.keys(checkpoint.next).length, namesLogs) },
      warning: await warning,
    });
  },
});

/** What a page of shard 0 leaves out, if anything. Never rejects: the read reports failures. */
async function impliedShardWarning(stream: StreamHandle): Promise<string | undefined> {
  const routing = await stream.routing().catch(() => null);
  if (routing === null || routing.shards === 1) return undefined;
  return `${stream.name} has ${routing.shards} shards, and this page is of shard 0 only: ` +
    "give shard to page through each, or read all shards with last or /events";
}

/** The routes for publishing and reading records; server-sent events are separate. */
export const STREAM_ROUTES: readonly Route[] = [publish, read];
