// Creating streams and caches (spec/http.md §2.1). Rule: a request that names a shard count
// succeeds only if the stream or cache has that count.

import type { CreatingClient } from "@felix/client/internal";
import { z } from "zod";
import { Problem } from "../problem.ts";
import { json } from "../reply.ts";
import { type Call, query, type Route, route } from "../route.ts";
import { explainRefusal } from "./control_plane.ts";

export const SHARDS: z.ZodOptional<z.ZodInt> = z.int().min(1).max(1024).optional()
  .describe("Shard count, fixed at creation; default 1. 409 if it exists with another.");

const WANTED = z.strictObject({ shards: SHARDS }).meta({ title: "NewResource" });
const FOUND = z.object({ shards: z.int() }).meta({ title: "Resource" });

/** Creates a stream, cache or queue unless it exists, and resolves to its shard count. */
export async function ensureResource(
  { client, felix }: Pick<Call, "client" | "felix">,
  kind: "stream" | "cache" | "queue",
  name: string,
  shards: number | undefined,
): Promise<number> {
  const found = await (client as CreatingClient).ensureResource(kind, felix.name, name, shards)
    .catch(explainRefusal);
  if (shards === undefined || shards === found) return found;
  const message = `${name} exists with ${found} shard(s), not ${shards}, and the count is fixed ` +
    "at creation: leave out shards, or use another name";
  throw new Problem(409, "conflict", message);
}

/** The route that creates a stream or a cache. */
export function creationRoute(kind: "stream" | "cache", id: string): Route {
  return route({
    id,
    method: "PUT",
    path: `/v1/${kind}s/{${kind}}`,
    summary: `Create a ${kind} unless it exists`,
    query: query({}),
    body: WANTED,
    responses: { 200: [`Brokers serve the ${kind}`, FOUND] },
    async handle(call) {
      const shards = await ensureResource(call, kind, call.params[kind]!, call.body.shards);
      return json(200, { shards });
    },
  });
}
