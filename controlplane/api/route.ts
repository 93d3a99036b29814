// Declares an API route: its guard, schemas and audit event. The guard runs before validation, so
// an unauthorized caller learns nothing from the response.

import { checkJson, excessIn, JsonError, type SizeSchema } from "@felix/service/internal";
import type { Context } from "@hono/hono";
import { createRoute, z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { Caller } from "../auth/caller.ts";
import type { ApiVariables } from "./api_context.ts";
import { audited } from "./audit.ts";
import type { AuditSource } from "./audit.ts";
import type { AuditEventName } from "./audit_event.ts";
import { ApiError, ErrorBody } from "./errors.ts";

/** Rejects unauthorized callers. @throws {Refused} */
export type Guard<Surroundings> = (
  request: Context<ApiVariables>,
  context: Surroundings,
) => void | Promise<void>;

/** OpenAPI description of a response with a JSON body. */
interface Described<Schema extends z.ZodType> {
  readonly description: string;
  readonly content: { readonly "application/json": { readonly schema: Schema } };
}

type Nothing = z.ZodObject<Record<never, never>>;
type Answers = Readonly<Record<number, Described<z.ZodType>>>;
type Names<Path> = Path extends `${string}{${infer Name}}${infer Rest}` ? Name | Names<Rest>
  : never;
type NamesIn<Path> = z.ZodObject<{ [Name in Names<Path>]: z.ZodString }>;

/** A schema's parsed type; optional members are absent, never `undefined`. */
export type Read<Schema extends z.ZodType> = Exact<z.output<Schema>>;
type Exact<Value> = Value extends object
  ? { readonly [Name in keyof Value]: Exact<Exclude<Value[Name], undefined>> }
  : Value;

/** A deeply read-only response type, so that state records can be returned as is. */
type Shown<Value> = Value extends object ? { readonly [Name in keyof Value]: Shown<Value[Name]> }
  : Value;
type AnswerOf<Given extends Answers> = Given[keyof Given] extends Described<infer Schema>
  ? Shown<z.output<Schema>>
  : never;

/** Declaration of a route, without its handler. */
export interface RouteForm<Surroundings, Path, Query, Body, Given> {
  readonly summary: string;
  readonly description?: string;
  /** If absent, the route is public. */
  readonly guard?: Guard<Surroundings>;
  /** Audit event name; absent on read-only routes. */
  readonly audit?: AuditEventName;
  /** Schema of the path parameters; by default any string. */
  readonly path?: Path;
  readonly query?: Query;
  readonly body?: Body;
  /** The body may be missing. */
  readonly hasOptionalBody?: true;
  /** Success responses by status; the first is the default. If absent, the route answers 204. */
  readonly answers?: Given;
  /** Error responses; default `REFUSALS`. */
  readonly refusals?: Answers;
}

/** A request that passed the guard and the schemas. */
export interface ParsedRequest<
  Path extends z.ZodType,
  Query extends z.ZodType,
  Body extends z.ZodType,
> {
  readonly path: Read<Path>;
  readonly query: Read<Query>;
  readonly body: Read<Body>;
  /** The caller; set only if the route's guard authenticates. */
  readonly caller: Caller;
  /** Lets the handler set another status or audit fields. */
  readonly request: Context<ApiVariables>;
}

export function json<Schema extends z.ZodType>(
  schema: Schema,
  description: string,
): Described<Schema> {
  return { description, content: { "application/json": { schema } } };
}

/** Error responses that any guarded route may return. */
const REFUSALS = {
  400: json(ErrorBody, "The request is malformed"),
  401: json(ErrorBody, "No valid token"),
  403: json(ErrorBody, "The token does not allow it"),
  404: json(ErrorBody, "Not found"),
  409: json(ErrorBody, "Conflicts with the current state"),
  503: json(ErrorBody, "No quorum responded in time; the change may have been applied"),
};

/** Returns a function that adds tagged routes to `app`: `route("GET /v1/...", form, handler)`. */
export function routesOf<Surroundings extends AuditSource>(
  app: OpenAPIHono<ApiVariables>,
  context: Surroundings,
  ...tags: string[]
) {
  return <
    const Place extends string,
    Path extends z.ZodObject = NamesIn<Place>,
    Query extends z.ZodObject = Nothing,
    Body extends z.ZodObject = Nothing,
    Given extends Answers = Record<204, Described<z.ZodVoid>>,
  >(
    place: Place,
    form: RouteForm<Surroundings, Path, Query, Body, Given>,
    answer: (asked: ParsedRequest<Path, Query, Body>) => AnswerOf<Given> | Promise<AnswerOf<Given>>,
  ): void => {
    const [status = 204] = Object.keys(form.answers ?? {}).map(Number);
    app.openapi(describe(place, tags, form, middlewareOf(context, form)), async (request) => {
      const valid = (part: string): object => request.req.valid(part as never) ?? {};
      request.status(status as 200);
      const answered = await answer({
        path: valid("param"),
        query: valid("query"),
        body: valid("json"),
        caller: request.get("caller"),
        request,
      } as ParsedRequest<Path, Query, Body>);
      return (status === 204 ? request.body(null) : request.json(answered)) as never;
    });
  };
}

function middlewareOf<Surroundings extends AuditSource>(
  context: Surroundings,
  { audit, guard, body }: RouteForm<Surroundings, unknown, unknown, z.ZodType, unknown>,
) {
  let sizes: SizeSchema | undefined;
  return [
    ...(audit === undefined ? [] : [audited(context, audit)]),
    async (request: Context<ApiVariables>, next: () => Promise<void>) => {
      request.set("tenant", request.req.param("tenant"));
      await guard?.(request, context);
      if (body !== undefined) {
        sizes ??= z.toJSONSchema(body, { io: "input", unrepresentable: "any" }) as SizeSchema;
        checkBody(new Uint8Array(await request.req.arrayBuffer()), sizes);
      }
      await next();
    },
  ];
}

/** Refuses a body that would take long to parse or to validate. @throws {ApiError} */
function checkBody(body: Uint8Array, sizes: SizeSchema): void {
  if (body.length === 0) return;
  try {
    checkJson(body);
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    const message = `the body is not accepted as JSON: ${error.message}`;
    throw error.isLimit
      ? new ApiError(413, "payload_too_large", message)
      : new ApiError(400, "validation_error", message);
  }
  const excess = excessIn(sizes, JSON.parse(new TextDecoder().decode(body)));
  if (excess !== null) throw new ApiError(400, "validation_error", excess.replace(/^\./, ""));
}

function describe(
  place: string,
  tags: string[],
  form: RouteForm<never, z.ZodObject, z.ZodObject, z.ZodObject, Answers>,
  middleware: ReturnType<typeof middlewareOf>,
) {
  const [method, path] = place.split(" ") as [string, string];
  const { summary, description, guard, query, body, hasOptionalBody, answers, refusals } = form;
  const names = [...path.matchAll(/{(\w+)}/g)].map(([, name]) => [name!, z.string()]);
  const params = form.path ?? (names.length === 0 ? null : z.object(Object.fromEntries(names)));
  const required = hasOptionalBody ? {} : { required: true };
  return createRoute({
    method: method.toLowerCase() as "get",
    path,
    tags,
    summary,
    ...(description === undefined ? {} : { description }),
    ...(guard === undefined ? { security: [] } : {}),
    middleware,
    request: {
      ...(params === null ? {} : { params }),
      ...(query === undefined ? {} : { query }),
      ...(body === undefined
        ? {}
        : { body: { ...required, content: { "application/json": { schema: body } } } }),
    },
    responses: { ...(refusals ?? REFUSALS), ...(answers ?? { 204: { description: "Done" } }) },
  });
}

/** The limit of a list that grows with the cluster, and that only brokers or operators send. */
export const MAX_CLUSTER_ITEMS = 100_000;
