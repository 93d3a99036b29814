// The OpenAPI 3.1 document, made from the routes. Rule: it is written for code generators, so every
// object has a name, every integer has 64 bits, and no schema is a union (spec/http.md §10).

import { z } from "zod";
import { PROBLEM } from "./problem.ts";
import { BYTES, formsOf, type Payload, type Route } from "./route.ts";
import { ROUTES } from "./routes/all.ts";

type Schema = z.core.JSONSchema.JSONSchema;
/** The schemas that have a `title`, by that title. */
type Named = Record<string, Schema>;

const TEXT = { type: "string", minLength: 1 };
const RAW_SCHEMAS = {
  "application/octet-stream": { type: "string", format: "binary" },
  "text/event-stream": { type: "string" },
};
const ALSO_ONE = "One item may also be sent without the array, and is then answered without one.";

/** The document that a broker of this version serves at `/v1/openapi.json`. */
export function openApiDocument(version: string): object {
  const paths: Record<string, Record<string, object>> = {};
  const schemas: Named = {};
  for (const route of ROUTES) {
    (paths[route.path] ??= {})[route.method.toLowerCase()] = operation(route, schemas);
  }
  const schema = schemaOf(PROBLEM.meta({ title: "Problem" }), "input", schemas);
  const content = { "application/problem+json": { schema } };
  return {
    openapi: "3.1.0",
    info: { title: "Felix HTTP API", version },
    security: [{ token: [] }, { credential: [] }],
    paths,
    components: {
      schemas,
      responses: {
        Failure: {
          description: "An error; see `outcome`. Repeat a 429 or 503 after `Retry-After`.",
          content,
        },
      },
      securitySchemes: {
        token: { type: "http", scheme: "bearer" },
        credential: { type: "http", scheme: "basic", description: "`[TENANT/]NAME:SECRET`" },
      },
    },
  };
}

function operation(route: Route, named: Named): object {
  const { id, path, summary, query, body, headers = {}, responses } = route;
  const inQuery = Object.entries(schemaOf(query, "output", named).properties as Named);
  const json = body === undefined || body === BYTES ? null : body;
  return {
    operationId: id,
    summary,
    tags: [path.split("/")[2]],
    parameters: [
      ...path.matchAll(/\{(\w+)\}/g)
        .map(([, name]) => ({ name, in: "path", required: true, schema: TEXT })),
      ...inQuery.map(([name, { description, ...schema }]) => {
        const required = !(query as z.ZodObject).shape[name].safeParse(undefined).success;
        return { name, in: "query", description, required, schema };
      }),
      ...Object.entries(headers)
        .map(([name, description]) => ({ name, in: "header", description, schema: TEXT })),
    ],
    requestBody: body && {
      description: formsOf(body).many === body ? undefined : ALSO_ONE,
      required: json?.safeParse({}).success !== true,
      content: contentOf(json ?? "application/octet-stream", named),
    },
    responses: {
      ...Object.fromEntries(
        Object.entries(responses).map((
          [status, [description, payload]],
        ) => [status, { description, content: contentOf(payload, named) }]),
      ),
      default: { $ref: "#/components/responses/Failure" },
    },
  };
}

function contentOf(payload: Payload, named: Named): object | undefined {
  if (payload === null) return undefined;
  if (typeof payload === "string") return { [payload]: { schema: RAW_SCHEMAS[payload] } };
  return { "application/json": { schema: schemaOf(formsOf(payload).many, "input", named) } };
}

/**
 * Converts to JSON Schema. With `io` set to `input`, non-strict objects allow additional
 * properties, which response schemas need.
 */
function schemaOf(schema: z.ZodType, io: "input" | "output", named: Named): Schema {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io });
  return forGenerators(rest, named);
}

/** Rewrites a schema and its parts, and moves those with a `title` to `named`. */
function forGenerators({ anyOf, propertyNames: _, ...schema }: Schema, named: Named): Schema {
  if (anyOf !== undefined) {
    if ((anyOf[1] as Schema).type !== "null") return { ...schema, anyOf };
    const value = forGenerators(anyOf[0] as Schema, named);
    return { ...schema, ...value, type: [value.type, "null"] } as unknown as Schema;
  }
  if (schema.type === "integer") schema.format = "int64";
  if (schema.format === "base64") schema.format = "byte";
  // Drop what a `format` implies: a long `pattern`, or the bounds of a safe integer.
  if (schema.format !== undefined) delete schema.pattern;
  if (schema.minimum === Number.MIN_SAFE_INTEGER) delete schema.minimum;
  if (schema.maximum === Number.MAX_SAFE_INTEGER) delete schema.maximum;
  if (schema.items !== undefined) schema.items = forGenerators(schema.items as Schema, named);
  schema.properties &&= Object.fromEntries(
    Object.entries(schema.properties as Named)
      .map(([name, member]) => [name, forGenerators(member, named)]),
  );
  if (schema.title === undefined) return schema;
  named[schema.title] = schema;
  return { $ref: `#/components/schemas/${schema.title}` };
}
