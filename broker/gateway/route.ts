// Route definitions, which drive both request validation and the OpenAPI document.

import type { FelixClient, NamespaceView } from "@felix/client";
import { excessIn, type SizeSchema } from "@felix/service/internal";
import { z } from "zod";
import { parseBody } from "./content.ts";
import type { Exchange } from "./exchange.ts";
import type { SmallSources } from "./small_sources.ts";
import type { CallerRules } from "./options.ts";
import { invalid } from "./problem.ts";
import { lengthOf, type Reply } from "./reply.ts";

/** Maximum long-poll time; below the 60 s default timeout of proxies. */
const MAX_WAIT_MS = 55_000;

/** An authenticated and validated request. */
export interface Call<Query = unknown, Body = unknown> {
  /** The caller's client, for calls that go to the control plane. */
  readonly client: FelixClient;
  /** The caller's client, in the namespace of the request. */
  readonly felix: NamespaceView;
  /** The decoded parameters of the path. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: Query;
  readonly body: Body;
  /** Admits the reads of a handler whose route lacks `readsPayloads`. */
  readonly exchange: Pick<Exchange, "read">;
  readonly smallSources: SmallSources;
  /** The hosting broker's rules for the token that the caller's client connected with. */
  readonly rules: CallerRules | null;
  /** The hosting broker's rules for the caller's current token, if it has any. */
  currentRules(): Promise<CallerRules | null>;
  /** A header by its lower-case name. */
  header(name: string): string | undefined;
  /** Returns a signal that aborts when the caller disconnects or the broker shuts down. */
  signal(): AbortSignal;
}

/** The body of a response: JSON of this schema, another media type, or none. */
export type Payload = z.ZodType | "application/octet-stream" | "text/event-stream" | null;

/** One operation of the API. */
export interface Route<Query = unknown, Body = unknown> {
  readonly id: string;
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  /** The path template, with parameters in braces. */
  readonly path: string;
  readonly summary: string;
  readonly query: z.ZodType<Query>;
  /** `BYTES`, or the schema of a JSON body; absent if the route takes no body. */
  readonly body?: z.ZodType<Body>;
  /** Descriptions of the request headers that the route reads. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Marks a server-sent events route, which also accepts the token as the `access_token` query
   * parameter, since `EventSource` cannot set headers.
   */
  readonly isEventStream?: true;
  /**
   * Marks a handler that changes nothing, and whose response has an unknown size. It waits for
   * memory, and may be called twice. It holds that memory while it runs, so it must not long-poll.
   */
  readonly readsPayloads?: true;
  /** With `readsPayloads`: the `localBytes` of `readReply`. Default: `null`. */
  expectedBytes?(call: Call<Query, Body>): Promise<number | null> | undefined;
  /** If set, a request with `Idempotency-Key` is refused, with this advice in the error. */
  readonly withoutKey?: string;
  readonly responses: Readonly<Record<number, readonly [description: string, Payload]>>;
  handle(call: Call<Query, Body>): Promise<Reply>;
}

/** Schema of a raw body, which is not parsed. */
export const BYTES: z.ZodType<Uint8Array> = z.instanceof(Uint8Array);

/** Schema of a non-negative integer in a request body, such as a duration or count. */
export const WHOLE: z.ZodInt = z.int().min(0);

/** Schema of a long-poll timeout in milliseconds, at most `MAX_WAIT_MS`. */
export const WAIT_MS: z.ZodInt = WHOLE.max(MAX_WAIT_MS);

/** Schema of a query parameter that is `true` or `false`; default `false`. */
export const FLAG: z.ZodType<boolean> = z.preprocess(
  (text) => text === "true" || (text === "false" ? false : text),
  z.boolean().default(false),
);

/** Schema of subject filters, a query parameter that may be repeated. */
export const SUBJECTS: z.ZodOptional<z.ZodArray<z.ZodString>> = z.array(z.string()).optional()
  .describe("Only records whose key matches one of these filters, such as `orders.*.paid`.");

/** Like `SUBJECTS`, for the condition of a publish. */
export const UNCHANGED_SUBJECTS: typeof SUBJECTS = SUBJECTS.describe(
  "Writes all records to one shard, unless one of these filters has a match there after `since`.",
);

/** Schema of the names of a job's calls, a query parameter that may be repeated. */
export const CALL_NAMES: z.ZodOptional<z.ZodArray<z.ZodString>> = z.array(
  z.string().min(1).max(128),
)
  .optional().describe("Steps, other calls and values that the job forgets first.");

/** Returns `definition` unchanged; exists so that TypeScript infers its query and body types. */
export function route<Query, Body>(definition: Route<Query, Body>): Route {
  return definition;
}

/** The schema of a query with these parameters, and `namespace`. */
export function query<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.strictObject({
    namespace: z.string().min(1).optional().describe("Default: `default`."),
    ...shape,
  });
}

export function integer<Schema extends z.ZodType>(schema: Schema) {
  return z.preprocess((text) => /^\d{1,16}$/.test(`${text}`) ? Number(text) : text, schema);
}

/** Validates the query of a request. @throws {Problem} */
export function queryOf(
  { query }: Route,
  lists: Readonly<Record<string, string[] | undefined>>,
): object {
  const given: Record<string, unknown> = {};
  for (const name in lists) {
    const schema = (query as unknown as z.ZodObject).shape[name];
    const isList = schema === SUBJECTS || schema === UNCHANGED_SUBJECTS || schema === CALL_NAMES;
    if (!isList && lists[name]!.length > 1) throw invalid(`query.${name}: given more than once`);
    given[name] = isList ? lists[name] : lists[name]![0];
  }
  return checked(query, given, "query") as object;
}

/** Validates the body of a request. @throws {Problem} */
export function bodyOf({ body: schema }: Route, bytes: Uint8Array): unknown {
  if (schema === undefined || schema === BYTES) return bytes;
  const body = parseBody(bytes);
  // If the schema allows one item or an array, validate against the matching branch only, because a
  // union's error says only that no branch matched.
  const { one, many } = formsOf(schema);
  const form = Array.isArray(body) ? many : one;
  const excess = excessIn(sizesOf(form), body);
  if (excess !== null) throw invalid(`body${excess}`);
  if (form === one || (body as unknown[]).length === 0) return checked(form, body, "body");
  // Validation stops at the first faulty item.
  return (body as unknown[]).map((item, at) => checked(one, item, `body.${at}`));
}

const SIZES = new WeakMap<z.ZodType, SizeSchema>();

/** The JSON Schema that states the limits of a body. */
export function sizesOf(schema: z.ZodType): SizeSchema {
  return SIZES.getOrInsertComputed(
    schema,
    () => z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }) as SizeSchema,
  );
}

/** The branches of a union of one item and an array of them; any other schema is both. */
export function formsOf(schema: z.ZodType): { readonly one: z.ZodType; readonly many: z.ZodType } {
  const [one, many] = schema instanceof z.ZodUnion ? schema.options as z.ZodType[] : [];
  return { one: one ?? schema, many: many ?? schema };
}

/** Validates `value`; `part` names it in errors, as `query` or `body`. @throws {Problem} */
function checked<Value>(schema: z.ZodType<Value>, value: unknown, part: string): Value {
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const issue = error.issues[0]!;
  const { path, message } = issue;
  const unknown = issue.code === "unrecognized_keys" ? issue.keys : [];
  const shape = schema instanceof z.ZodObject ? schema.shape : {};
  const hint = unknown.length > 0 && "data" in shape
    ? '; the payload goes in "data"'
    : unknown.includes("key") && shape["subject"] === SUBJECTS
    ? '; to select records by key, give a filter in "subject"'
    : "";
  throw invalid(`${[part, ...path].join(".")}: ${message}`.slice(0, 500) + hint);
}

/**
 * Builds a reply of unknown size once there is memory for it. `localBytes` is what it takes if this
 * broker has the shard, or 0 if that is unknown, and `null` if another may have it.
 * @throws {Problem}
 */
export function readReply(
  { exchange, smallSources, params, query }: Call,
  routeId: string,
  localBytes: number | null,
  read: () => Promise<Reply>,
): Promise<Reply> {
  if (localBytes !== null) return exchange.read(localBytes || null, read, lengthOf);
  const { namespace, limit, last } = query as Partial<Record<string, string | number>>;
  const source = [routeId, namespace, params["stream"] ?? params["queue"], limit, last].join("/");
  const sizeOf = (reply: Reply): number => smallSources.note(source, lengthOf(reply));
  return exchange.read(smallSources.expectedBytes(source), read, sizeOf);
}
