// Counters (spec/http.md §7).

import { z } from "zod";
import { Problem } from "../problem.ts";
import { json, NO_CONTENT } from "../reply.ts";
import { query, type Route, route } from "../route.ts";

const PATH = "/v1/caches/{cache}/counters/{key}";
const VALUE = z.object({ value: z.int() }).meta({ title: "Counter" });

const get = route({
  id: "getCounter",
  method: "GET",
  path: PATH,
  summary: "Get a counter",
  query: query({}),
  responses: { 200: ["Its value", VALUE] },
  async handle({ felix, params }) {
    const value = await felix.counters(params["cache"]!).get(params["key"]!);
    if (value === null) throw new Problem(404, "key_not_found", "there is no such counter");
    return json(200, { value });
  },
});

const add = route({
  id: "addToCounter",
  method: "POST",
  path: PATH,
  summary: "Add to a counter",
  withoutKey: "use a cache entry with If-Match instead",
  query: query({}),
  body: z.strictObject({
    delta: z.int().default(1),
    ttlMs: z.int().min(1).optional(),
    sum: z.boolean().optional().describe("With `false`, the add needs no `cache.read`."),
  }).meta({ title: "CounterChange" }),
  responses: { 200: ["Its new value", VALUE], 204: ["It has changed; `sum` was false", null] },
  async handle({ felix, params, body: { delta, ttlMs, sum } }) {
    const options = ttlMs === undefined ? {} : { ttlMs };
    const counters = felix.counters(params["cache"]!);
    if (sum === false) {
      await counters.add(params["key"]!, delta, { ...options, sum });
      return NO_CONTENT;
    }
    const value = await counters.add(params["key"]!, delta, options);
    return json(200, { value });
  },
});

const remove = route({
  id: "deleteCounter",
  method: "DELETE",
  path: PATH,
  summary: "Delete a counter",
  query: query({}),
  responses: { 204: ["It is deleted, or did not exist", null] },
  async handle({ felix, params }) {
    await felix.counters(params["cache"]!).delete(params["key"]!);
    return NO_CONTENT;
  },
});

export const COUNTER_ROUTES: readonly Route[] = [get, add, remove];
