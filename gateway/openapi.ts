// The OpenAPI 3.1 document, made from the routes.

import { z } from "zod";
import { PROBLEM } from "./problem.ts";
import { BYTES, type Payload, type Route } from "./route.ts";
import { ROUTES } from "./routes/all.ts";

type Schema = z.core.JSONSchema.JSONSchema;

/** The document that a broker of this version serves at `/v1/openapi.json`. */
export function openApiDocument(version: string): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const route of ROUTES) {
    (paths[route.path] ??= {})[route.method.toLowerCase()] = operation(route);
  }
  const content = { "application/problem+json": { schema: schemaOf(PROBLEM, "input") } };
  return {
    openapi: "3.1.0",
    info: { title: "Felix HTTP API", version },
    security: [{ token: [] }, { credential: [] }],
    paths,
    components: {
      responses: { Problem: { description: "An error; see `outcome`", content } },
      securitySchemes: {
        token: { type: "http", scheme: "bearer" },
        credential: { type: "http", scheme: "basic", description: "`[TENANT/]NAME:SECRET`" },
      },
    },
  };
}

function operation({ id, path, summary, query, body, headers = {}, responses }: Route): object {
  const text = { type: "string", minLength: 1 };
  const inQuery = Object.entries(schemaOf(query, "output").properties!) as [string, Schema][];
  const json = body === undefined || body === BYTES ? null : body;
  return {
    operationId: id,
    summary,
    tags: [path.split("/")[2]],
    parameters: [
      ...path.matchAll(/\{(\w+)\}/g)
        .map(([, name]) => ({ name, in: "path", required: true, schema: text })),
      ...inQuery.map(([name, { description, ...schema }]) => (
        { name, in: "query", description, schema }
      )),
      ...Object.entries(headers)
        .map(([name, description]) => ({ name, in: "header", description, schema: text })),
    ],
    requestBody: body && {
      required: json?.safeParse({}).success === false,
      content: contentOf(json ?? "application/octet-stream"),
    },
    responses: {
      ...Object.fromEntries(
        Object.entries(responses).map((
          [status, [description, payload]],
        ) => [status, { description, content: contentOf(payload) }]),
      ),
      default: { $ref: "#/components/responses/Problem" },
    },
  };
}

function contentOf(payload: Payload): object | undefined {
  if (payload === null) return undefined;
  if (typeof payload === "string") return { [payload]: {} };
  return { "application/json": { schema: schemaOf(payload, "input") } };
}

/**
 * Converts to JSON Schema. With `io` set to `input`, non-strict objects allow additional
 * properties, which response schemas need.
 */
function schemaOf(schema: z.ZodType, io: "input" | "output"): Schema {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, {
    io,
    // Drop the long `pattern` that accompanies a `format`; it is redundant.
    override: ({ jsonSchema }) => void (jsonSchema.format && delete jsonSchema.pattern),
  });
  return rest;
}
