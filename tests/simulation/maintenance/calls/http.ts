// The rows of the HTTP API. A route's handler runs on the row's client, as it does in a gateway
// on another broker. The HTTP server itself needs real sockets, so its own shutdown is not here.

import type { FelixClient } from "@felix/client";
import { bodyOf, queryOf } from "../../../../broker/gateway/route.ts";
import { ROUTES } from "../../../../broker/gateway/routes/all.ts";
import { SmallSources } from "../../../../broker/gateway/small_sources.ts";
import { after, call, HOUR_MS, LATER, type Resource, type Row, rowsOn, YEARLY } from "./row.ts";

export const ROUTE_IDS: readonly string[] = ROUTES.map(({ id }) => id);

interface Request {
  readonly params?: Readonly<Record<string, string>>;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

/** Sends a request about the row's stream or cache, and its id as the key, job or name. */
type Send = (routeId: string, request?: Request) => Promise<{ status: number; text: string }>;

function sender(client: FelixClient, resource: string, id: string): Send {
  const own = { stream: resource, queue: resource, cache: resource, key: id, id, name: id };
  return async (routeId, request = {}) => {
    const route = ROUTES.find((route) => route.id === routeId)!;
    const query = Object.entries({ ...resource === "pool" && { group: id }, ...request.query });
    const { status, body = "" } = await route.handle({
      client,
      felix: client.namespace(client.stream(resource).namespace),
      params: { ...own, ...request.params },
      query: queryOf(route, Object.fromEntries(query.map(([name, text]) => [name, [text]]))),
      body: bodyOf(route, new TextEncoder().encode(JSON.stringify(request.body ?? {}))),
      rules: null,
      smallSources: new SmallSources(),
      exchange: { read: (_bytes, read) => read() },
      currentRules: () => Promise.resolve(null),
      header: () => undefined,
      signal: () => new AbortController().signal,
    });
    if (typeof body === "string") return { status, text: body };
    if (body instanceof Uint8Array) return { status, text: new TextDecoder().decode(body) };
    for await (const event of body) if (event.includes("data:")) return { status, text: event };
    return { status, text: "" };
  };
}

/** A request whose whole response must be the same. */
const whole = (routeId: string, request?: Request) => (send: Send) => send(routeId, request);
/** A request whose response has ids or times, so that only its status must be the same. */
const status = (routeId: string, request?: Request) => async (send: Send) =>
  (await send(routeId, request)).status;

const addLater = (send: Send, id: string) => send("addJobs", { body: { data: 1, id, ...LATER } });
const schedule = status("putSchedule", { body: { ...YEARLY, data: 1 } });
const putEntry = status("putEntry", { body: "v" });
const addToCounter = whole("addToCounter");

async function claim(send: Send): Promise<{ id: string; receipt: string }> {
  const { text } = await send("claimJobs", { body: { visibilityMs: HOUR_MS } });
  const [{ id, receipt }] = JSON.parse(text);
  return { id, receipt };
}

async function kill(send: Send): Promise<{ id: string }> {
  const params = await claim(send);
  await send("failJob", { params, body: { error: "bad", retry: false } });
  return params;
}

function withReceipt(routeId: string, body: object) {
  return after(claim, (send, _id, params) => send(routeId, { params, body }));
}

function routesOn(resource: Resource, table: Parameters<typeof rowsOn<Send>>[2]): Row[] {
  return rowsOn(resource, sender, table).map((row) => ({ ...row, name: `HTTP.${row.name}` }));
}

export const HTTP_ROWS: readonly Row[] = [
  ...routesOn("jobs", {
    addJobs: call(status("addJobs", { body: { data: 1 } })),
    cancelJob: after(addLater, status("cancelJob")),
    cancelJobs: after(
      (send, key) => send("addJobs", { body: { data: 1, key, ...LATER } }),
      (send, key) => whole("cancelJobs", { query: { key } })(send),
    ),
    sendValue: after(addLater, whole("sendValue", { body: { data: 1 } })),
    putSchedule: call(schedule),
    deleteSchedule: after(schedule, whole("deleteSchedule")),
    runSchedule: call(status("runSchedule", { params: { name: "yearly" } })),
  }),
  ...routesOn("known", {
    countJobs: call(whole("countJobs")),
    getQueueSettings: call(whole("getQueueSettings")),
    listJobs: call(whole("listJobs", { query: { state: "dead" } })),
    getJob: call(whole("getJob", { params: { id: "done" } })),
    followOutput: call(whole("followOutput", { params: { id: "done" } })),
    listSchedules: call(whole("listSchedules")),
  }),
  ...routesOn("pool", {
    putQueue: call(whole("putQueue", { body: { attempts: 3 } })),
    pauseQueue: call(whole("pauseQueue")),
    resumeQueue: after(whole("pauseQueue"), whole("resumeQueue")),
    claimJobs: call(async (send) => (await claim(send)).id),
    extendClaim: withReceipt("extendClaim", { visibilityMs: 60_000 }),
    reportProgress: withReceipt("reportProgress", { progress: 1 }),
    writeOutput: after(
      claim,
      (send, _id, params) =>
        send("writeOutput", { params, query: { from: "0" }, body: [{ data: "a" }] }),
    ),
    completeJob: withReceipt("completeJob", { result: 1 }),
    failJob: withReceipt("failJob", { error: "bad", ...LATER }),
    retryJob: after(kill, (send, _id, params) => send("retryJob", { params })),
    retryDeadJobs: after(kill, whole("retryDeadJobs")),
  }),
  ...routesOn("log", {
    putStream: call(status("putStream")),
    publish: call(status("publish", { body: { text: "x" } })),
  }),
  ...routesOn("fixed", {
    // Positions are opaque, and name the leader's generation.
    readRecords: call(async (send) => {
      const { text } = await send("readRecords", { query: { shard: "0" } });
      return JSON.parse(text).records;
    }),
    followRecords: call(async (send) => {
      const { text } = await send("followRecords", { query: { from: "earliest", shard: "0" } });
      return text.slice(text.indexOf("data:"));
    }),
  }),
  ...routesOn("cache", {
    putCache: call(status("putCache")),
    putEntry: call(putEntry),
    getEntry: after(putEntry, whole("getEntry")),
    deleteEntry: after(putEntry, status("deleteEntry")),
    touchEntry: after(putEntry, whole("touchEntry", { body: { ttlMs: HOUR_MS } })),
    clearCache: after(putEntry, (send, prefix) => send("clearCache", { body: { prefix } })),
    addToCounter: call(addToCounter),
    getCounter: after(addToCounter, whole("getCounter")),
    deleteCounter: after(addToCounter, whole("deleteCounter")),
  }),
];
