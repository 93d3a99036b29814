// Routes with which workers claim jobs and report their outcome (spec/http.md §6.1). The gateway
// stores no claims: the receipt that a worker gets with a job identifies its claim at any broker.

import { storedFieldsOf } from "@felix/client/internal";
import { z } from "zod";
import { AS_TEXT, CONTENT, contentOf, ENCODING, FIELDS, fieldsOf, HEADERS } from "../content.ts";
import { json, NO_CONTENT } from "../reply.ts";
import { query, type Route, route, WAIT_MS, WHOLE } from "../route.ts";
import { GROUP, JOB, queueOf, resultOf } from "./jobs.ts";

const CLAIMS = "/v1/queues/{queue}/claims";
const VISIBILITY_MS = z.int().min(1).default(30_000)
  .describe("Milliseconds from now until the job is delivered again, unless it is settled.");

const ENDING = JOB.pick({
  state: true,
  attempts: true,
  result: true,
  resultError: true,
  error: true,
  errors: true,
  startedAt: true,
  finishedAt: true,
}).meta({ title: "JobEnding", description: "In a final run: how the job has ended." });

const CLAIMED = z.object({
  receipt: z.string().describe("Names this claim in later requests."),
  id: z.string(),
  ...CONTENT,
  ...FIELDS,
  name: z.string().optional(),
  attempts: z.int().describe("This one included."),
  headers: HEADERS,
  visibilityMs: z.int(),
  ending: ENDING.optional(),
}).meta({ title: "ClaimedJob" });

const claim = route({
  id: "claimJobs",
  method: "POST",
  path: CLAIMS,
  summary: "Claim jobs, waiting for the first",
  query: query({ ...GROUP, encoding: ENCODING }),
  body: z.strictObject({
    max: z.int().min(1).max(100).default(1),
    waitMs: WAIT_MS.default(20_000),
    visibilityMs: VISIBILITY_MS,
    ended: z.boolean().default(false)
      .describe("Claims the final runs of jobs that have ended, and turns those on."),
  }).meta({ title: "NewClaim" }),
  responses: { 200: ["The jobs; none if the wait has ended", z.array(CLAIMED)] },
  async handle(call) {
    const signal = call.signal();
    const jobs = await queueOf(call).claim({ ...call.body, signal }).catch((error) => {
      if (!signal.aborted) throw error;
      return [];
    });
    return json(
      200,
      jobs.map((job) => {
        const { receipt, id, data, name, attempts, visibilityMs } = job;
        const fields = { headers: {}, ...fieldsOf(storedFieldsOf(job), call.query.encoding) };
        const content = data === undefined ? { data: null } : contentOf(data, call.query.encoding);
        const ending = job.ending && { ...job.ending, ...resultOf(job.ending.result) };
        return { receipt, id, ...content, ...fields, name, attempts, visibilityMs, ending };
      }),
    );
  },
});

const extend = route({
  id: "extendClaim",
  method: "POST",
  path: `${CLAIMS}/{receipt}/extend`,
  summary: "Extend a claim",
  query: query(GROUP),
  body: z.strictObject({ visibilityMs: VISIBILITY_MS }).meta({ title: "Extension" }),
  responses: {
    200: [
      "The time that was granted",
      z.object({ visibilityMs: z.int() }).meta({ title: "GrantedTime" }),
    ],
  },
  async handle(call) {
    const held = queueOf(call).claimed(call.params["receipt"]!);
    return json(200, { visibilityMs: await held.extend(call.body.visibilityMs) });
  },
});

const report = route({
  id: "reportProgress",
  method: "POST",
  path: `${CLAIMS}/{receipt}/progress`,
  summary: "Store the progress of a claimed job, and add lines to its log",
  withoutKey: "a repeated request adds its lines again",
  query: query(GROUP),
  body: z.strictObject({
    progress: z.unknown().optional().describe("Up to 4,096 characters of JSON."),
    logs: z.array(z.string().meta(AS_TEXT)).max(100).optional().describe(
      "Each is cut at 1,000 characters.",
    ),
  }).meta({ title: "ProgressReport" }),
  responses: { 204: ["Stored; `getJob` returns them", null] },
  async handle(call) {
    await queueOf(call).claimed(call.params["receipt"]!).report(call.body);
    return NO_CONTENT;
  },
});

const complete = route({
  id: "completeJob",
  method: "POST",
  path: `${CLAIMS}/{receipt}/complete`,
  summary: "Complete a claimed job",
  query: query(GROUP),
  body: z.strictObject({ result: z.unknown().optional().describe("Up to 64 KiB of JSON.") })
    .meta({ title: "Completion" }),
  responses: { 204: ["Completed", null] },
  async handle(call) {
    const held = queueOf(call).claimed(call.params["receipt"]!);
    await held.complete(call.body.result as Uint8Array | undefined);
    return NO_CONTENT;
  },
});

const fail = route({
  id: "failJob",
  method: "POST",
  path: `${CLAIMS}/{receipt}/fail`,
  summary: "Fail the attempt of a claimed job",
  query: query(GROUP),
  body: z.strictObject({
    error: z.string().meta(AS_TEXT).default("failed").describe(
      "Stored with the job, up to 4,096 characters.",
    ),
    retry: z.boolean().default(true).describe("`false`: the job is dead at once."),
    delayMs: WHOLE.optional().describe("Default: the back-off of the job or the queue."),
    wholeQueue: z.boolean().optional().describe("Delivers no job of the queue for `delayMs`."),
  }).meta({ title: "JobFailure" }),
  responses: { 204: ["It is retried, or dead after its last attempt", null] },
  async handle(call) {
    const { error, retry, delayMs, wholeQueue = false } = call.body;
    const held = queueOf(call).claimed(call.params["receipt"]!);
    await held.fail(error, { retry, wholeQueue, ...delayMs !== undefined && { delayMs } });
    return NO_CONTENT;
  },
});

/** The routes that workers use to claim and settle jobs. */
export const CLAIM_ROUTES: readonly Route[] = [claim, extend, report, complete, fail];
