// Creating, configuring, counting and pausing a queue (spec/http.md §6.2).

import type { QueueSettings } from "@felix/client";
import { AuthError } from "@felix/client/errors";
import { limitsOf } from "@felix/client/internal";
import { z } from "zod";
import { json, NO_CONTENT } from "../reply.ts";
import { query, type Route, route } from "../route.ts";
import { explainRefusal } from "./control_plane.ts";
import { ensureResource, SHARDS } from "./creation.ts";
import { BACKOFF, GROUP, queueOf } from "./jobs.ts";

const QUEUE = "/v1/queues/{queue}";
const COUNTS = ["delayed", "waiting", "active", "retrying", "parked", "dead"];
const LIMIT = z.int().min(1).optional();
const RATE = z.strictObject({ max: z.int().min(1), perMs: z.int().min(1) }).meta({ title: "Rate" });

const LIMITS = {
  concurrency: LIMIT.describe("Maximum active jobs."),
  keyConcurrency: LIMIT.describe("Maximum started jobs of one key; with 1 they run in order."),
  keySlots: z.enum(["started", "running"]).meta({ title: "KeySlots" }).optional().describe(
    "With `running`, parked and retrying jobs do not count against `keyConcurrency`.",
  ),
  rate: RATE.optional(),
  keyRate: RATE.optional(),
  backoff: BACKOFF.optional(),
  attempts: LIMIT.describe("Deliveries before a job is dead."),
  resultTtlMs: LIMIT.describe("How long the state and result of a finished job are retained."),
  retentionMs: LIMIT.describe("How long finished jobs stay on disk; seven days for a new queue."),
  deadRetentionMs: LIMIT.describe("How long dead jobs are retained."),
};

/** Not `null` in place of a value: generated Go clients send that for every member left unset. */
const RESET = z.array(z.enum(Object.keys(LIMITS)).meta({ title: "QueueLimit" })).optional()
  .describe("Settings that return to their default. For `retentionMs`, it removes the limit.");

const SETTINGS = z.object({ ...LIMITS, paused: z.boolean() }).meta({ title: "QueueSettings" });

function settingsOf({ claims: _, keep: __, ...settings }: QueueSettings): object {
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== null));
}

const put = route({
  id: "putQueue",
  method: "PUT",
  path: QUEUE,
  summary: "Create a queue unless it exists, and change the settings that are given",
  query: query(GROUP),
  body: z.strictObject({ ...LIMITS, reset: RESET, shards: SHARDS }).meta({ title: "QueueChange" }),
  responses: { 200: ["The queue accepts jobs, and has these settings", SETTINGS] },
  async handle({ client, felix, params, query: { group }, body }) {
    const { reset = [], shards, ...given } = body;
    const change = { ...Object.fromEntries(reset.map((name) => [name, null])), ...given };
    // Check the settings first, so that a refused request creates nothing.
    limitsOf(change as object, 0, shards ?? 1);
    if (shards !== undefined) {
      await ensureResource({ client, felix }, "queue", params["queue"]!, shards);
    }
    const queue = client.queue(params["queue"]!, { namespace: felix.name, group, create: true });
    const inForce = await queue.configure(change as object).catch((error) => {
      // A request that changes no setting needs only the permission to read them.
      const isRead = Object.keys(change).length === 0 && error instanceof AuthError;
      if (!isRead) throw error;
      return queue.settings();
    }).catch(explainRefusal);
    return json(200, settingsOf(inForce));
  },
});

const counts = route({
  id: "countJobs",
  method: "GET",
  path: QUEUE,
  summary: "Count unfinished and dead jobs",
  query: query(GROUP),
  responses: {
    200: [
      "Jobs by state",
      z.object(Object.fromEntries(COUNTS.map((state) => [state, z.int()])))
        .meta({ title: "JobCounts" }),
    ],
  },
  async handle(call) {
    const { parked = 0, ...others } = await queueOf(call).counts();
    return json(200, { ...others, parked });
  },
});

const settings = route({
  id: "getQueueSettings",
  method: "GET",
  path: `${QUEUE}/settings`,
  summary: "Get a queue's settings, and whether it is paused",
  query: query(GROUP),
  responses: { 200: ["The settings; one that is absent has its default", SETTINGS] },
  handle: async (call) => json(200, settingsOf(await queueOf(call).settings())),
});

const pause = route({
  id: "pauseQueue",
  method: "POST",
  path: `${QUEUE}/pause`,
  summary: "Stop deliveries to all workers",
  query: query(GROUP),
  responses: { 204: ["No further job starts; jobs can still be added", null] },
  handle: (call) => queueOf(call).pause().then(() => NO_CONTENT),
});

const resume = route({
  id: "resumeQueue",
  method: "POST",
  path: `${QUEUE}/resume`,
  summary: "End a pause",
  query: query(GROUP),
  responses: { 204: ["Jobs are delivered", null] },
  handle: (call) => queueOf(call).resume().then(() => NO_CONTENT),
});

const retryDead = route({
  id: "retryDeadJobs",
  method: "POST",
  path: `${QUEUE}/retry`,
  summary: "Retry every dead job",
  query: query(GROUP),
  responses: { 200: ["Their number", z.object({ count: z.int() }).meta({ title: "Retried" })] },
  handle: async (call) => json(200, { count: await queueOf(call).retryDead() }),
});

/** The routes that act on a whole queue. */
export const QUEUE_ROUTES: readonly Route[] = [put, counts, settings, pause, resume, retryDead];
