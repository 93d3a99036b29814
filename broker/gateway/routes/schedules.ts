// Schedules, which add a job at fixed times (spec/http.md §6.2).

import { NotFoundError } from "@felix/client/errors";
import { z } from "zod";
import { CONTENT, contentOf, ENCODING, ONE_CONTENT, payloadOf } from "../content.ts";
import { Problem } from "../problem.ts";
import { json, NO_CONTENT } from "../reply.ts";
import { query, type Route, route } from "../route.ts";
import { ADDED, GIVEN_TIME, GROUP, JOB_FIELDS, queueOf, TIME } from "./jobs.ts";

const SCHEDULES = "/v1/queues/{queue}/schedules";

const RULE = {
  cron: z.string().optional().describe("Five fields, or six with seconds first."),
  timeZone: z.string().optional().describe("The IANA zone of `cron`; default UTC."),
  everyMs: z.int().min(100).optional().describe("In place of `cron`."),
  offsetMs: z.int().min(0).optional().describe("Shifts the ticks of `everyMs`."),
  skipIfWaiting: z.boolean().optional().describe("No job while the last one has not started."),
  missed: z.enum(["one", "none", "all"]).optional()
    .meta({ title: "MissedTicks", description: "Ticks to run after an outage; default `one`." }),
  overlap: z.enum(["allow", "skip"]).optional()
    .meta({ title: "Overlap", description: "`skip`: no job while the last one is unfinished." }),
  startAt: GIVEN_TIME,
  endAt: GIVEN_TIME,
  count: z.int().min(1).optional().describe("The schedule ends after this many jobs."),
};

const SCHEDULE = z.object({
  name: z.string(),
  ...RULE,
  ...CONTENT,
  fired: z.int().optional().describe("Jobs added so far, if `count` is set."),
  expiresInMs: z.int().optional().describe("How long after its tick a job expires."),
  nextAt: TIME.describe("Absent if it never fires again."),
}).meta({ title: "Schedule" });

const put = route({
  id: "putSchedule",
  method: "PUT",
  path: `${SCHEDULES}/{name}`,
  summary: "Create or replace a schedule",
  query: query(GROUP),
  body: z.strictObject({ ...RULE, ...CONTENT, ...JOB_FIELDS })
    .meta({ ...ONE_CONTENT, title: "NewSchedule" }),
  responses: { 204: ["Stored; repeating the request does not move its ticks", null] },
  async handle(call) {
    const { cron, timeZone, everyMs, missed, overlap, startAt, endAt, count, ...job } = call.body;
    const { data: _, text: __, base64: ___, offsetMs, skipIfWaiting, ...fields } = job;
    const rule = {
      cron,
      timeZone,
      everyMs,
      missed,
      overlap,
      count,
      offsetMs,
      skipIfWaiting,
      ...startAt && { startAt: new Date(startAt) },
      ...endAt && { endAt: new Date(endAt) },
    };
    await queueOf(call).schedule(call.params["name"]!, rule, payloadOf(job), fields as object);
    return NO_CONTENT;
  },
});

const list = route({
  id: "listSchedules",
  method: "GET",
  readsPayloads: true,
  path: SCHEDULES,
  summary: "List the schedules",
  query: query({ ...GROUP, encoding: ENCODING }),
  responses: { 200: ["All schedules, by name", z.array(SCHEDULE)] },
  async handle(call) {
    const schedules = await queueOf(call).schedules();
    return json(
      200,
      schedules.map(({ data, nextAt, ...rest }) => (
        { ...rest, ...data && contentOf(data, call.query.encoding), nextAt: nextAt ?? undefined }
      )),
    );
  },
});

const remove = route({
  id: "deleteSchedule",
  method: "DELETE",
  path: `${SCHEDULES}/{name}`,
  summary: "Delete a schedule",
  query: query(GROUP),
  responses: { 204: ["It is deleted, or did not exist", null] },
  handle: (call) => queueOf(call).unschedule(call.params["name"]!).then(() => NO_CONTENT),
});

const run = route({
  id: "runSchedule",
  method: "POST",
  path: `${SCHEDULES}/{name}/run`,
  summary: "Add a schedule's job now, without changing its ticks",
  withoutKey: "add a job instead",
  query: query(GROUP),
  responses: { 201: ["Committed", ADDED] },
  async handle(call) {
    const { id, duplicate } = await queueOf(call).runSchedule(call.params["name"]!).catch(
      (error) => {
        const isUnknown = error instanceof NotFoundError && error.detail?.reason === "no_schedule";
        throw isUnknown ? new Problem(404, "schedule_unknown", error.message) : error;
      },
    );
    return json(201, { id, duplicate });
  },
});

export const SCHEDULE_ROUTES: readonly Route[] = [put, list, remove, run];
