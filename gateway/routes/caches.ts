// Cache entries (spec/http.md §7). A value is the raw body, and its version is the `ETag`.

import type { CacheHandle } from "@felix/client";
import { z } from "zod";
import { invalid, Problem } from "../problem.ts";
import { NO_CONTENT } from "../reply.ts";
import { BYTES, type Call, integer, query, type Route, route } from "../route.ts";

const PATH = "/v1/caches/{cache}/entries/{key}";
const IF_MATCH = { "If-Match": "Only if the entry has this `ETag`, or with `*` any." };

function entryOf({ felix, params }: Call): [cache: CacheHandle, key: string] {
  return [felix.cache(params["cache"]!), params["key"]!];
}

function changed(): Problem {
  return new Problem(412, "precondition_failed", "the entry is not as the condition requires");
}

/** The version that `If-Match` requires; `undefined` without one. @throws {Problem} */
async function requiredVersion(call: Call): Promise<bigint | undefined> {
  const condition = call.header("if-match");
  if (condition === undefined) return undefined;
  const digits = /^"(\d{1,16})"$/.exec(condition)?.[1];
  if (digits !== undefined) return BigInt(digits);
  if (condition !== "*") throw invalid("If-Match must be one ETag, with its quotes, or *");
  const [cache, key] = entryOf(call);
  const entry = await cache.entry(key);
  if (entry === null) throw changed();
  return entry.version;
}

const get = route({
  id: "getEntry",
  method: "GET",
  path: PATH,
  summary: "Get a value and its ETag",
  query: query({}),
  headers: { "If-None-Match": "Responds with 304 if the entry has one of these `ETag`s." },
  responses: { 200: ["The value", "application/octet-stream"], 304: ["Unchanged", null] },
  async handle(call) {
    const [cache, key] = entryOf(call);
    const entry = await cache.entry(key);
    if (entry === null) throw new Problem(404, "key_not_found", "the key has no value");
    const headers = { etag: `"${entry.version}"` };
    const known = call.header("if-none-match");
    if (known === "*" || known?.includes(headers.etag)) return { status: 304, headers };
    return { status: 200, headers, type: "application/octet-stream", body: entry.value };
  },
});

const put = route({
  id: "putEntry",
  method: "PUT",
  path: PATH,
  summary: "Store a value",
  query: query({ ttlMs: integer(z.int().min(1).optional()).describe("Default: no expiry.") }),
  body: BYTES,
  headers: { ...IF_MATCH, "If-None-Match": "With `*`: only if the key has no value." },
  responses: { 204: ["Stored; with a condition, the response has the new `ETag`", null] },
  async handle(call) {
    const [cache, key] = entryOf(call);
    const { body, query: { ttlMs } } = call;
    const options = ttlMs === undefined ? {} : { ttlMs };
    const absent = call.header("if-none-match");
    if (absent !== undefined && (absent !== "*" || call.header("if-match") !== undefined)) {
      throw invalid("If-None-Match of a write must be *, without If-Match");
    }
    const condition = absent === undefined ? await requiredVersion(call) : "absent";
    if (condition === undefined) return cache.put(key, body, options).then(() => NO_CONTENT);
    const version = await cache.putIf(key, body, condition, options);
    if (version === null) throw changed();
    return { status: 204, headers: { etag: `"${version}"` } };
  },
});

const remove = route({
  id: "deleteEntry",
  method: "DELETE",
  path: PATH,
  summary: "Delete a value",
  query: query({}),
  headers: IF_MATCH,
  responses: { 204: ["The key has no value any more", null] },
  async handle(call) {
    const [cache, key] = entryOf(call);
    const version = await requiredVersion(call);
    if (version === undefined) await cache.delete(key);
    else if (!await cache.deleteIf(key, version)) throw changed();
    return NO_CONTENT;
  },
});

export const CACHE_ROUTES: readonly Route[] = [get, put, remove];
