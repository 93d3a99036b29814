// The members of requests that have a size, found by walking the schemas of the native protocol and
// the OpenAPI documents. The tests of the limits and the page of limits all use these lists.

import { type JsonMember, type JsonShape, limitOf, SCHEMAS } from "@felix/wire/internal";
import { MAX_ITEMS, MAX_STRING_LENGTH } from "@felix/service/internal";
import { REQUESTS, sessionHandlerOf } from "./request_tables.ts";

/** One member of one request. */
export interface Member {
  /** The type of a message, or the method and path of a route. */
  readonly request: string;
  /** Such as `jobs[].id`. */
  readonly path: string;
  readonly kind: "text" | "bytes" | "list" | "map" | "json";
  /** `null` if the schema gives it no limit. */
  readonly max: number | null;
  /** Whether the limit is the default of its kind. */
  readonly isDefault: boolean;
  /** The request as JSON, with this member of `size` characters, bytes or elements. */
  build(size: number): Record<string, unknown>;
}

type Wrap = (value: unknown) => Record<string, unknown>;

/** Requests of a backup that has begun, and those that the session answers without a handler. */
const OTHER_REQUESTS = ["deno.backup_read", "deno.restore_log", "deno.restore_commit", "extension"];

/** The names that make a request reach its handler. */
const NAMES: Readonly<Record<string, string>> = {
  tenant_id: "t1",
  namespace: "default",
  stream: "events",
  cache: "sessions",
};

function sampleOf(shape: JsonShape, name = ""): unknown {
  switch (shape.kind) {
    case "text":
      return NAMES[name] ?? "a";
    case "bytes":
      return name.startsWith("block") ? "" : "YQ==";
    case "list":
      return [sampleOf(shape.of, name)];
    case "object":
      return samplesOf(shape.members);
    case "word":
    case "choice":
      return shape.words.at(-1);
    case "tagged": {
      const [word, members] = Object.entries(shape.variants)[0]!;
      return { [shape.tag]: word, ...samplesOf(members) };
    }
    default:
      return shape.kind === "bool" ? false : name === "shard" ? 0 : 1;
  }
}

function samplesOf(members: readonly JsonMember[]): Record<string, unknown> {
  const needed = members.filter(({ name, presence }) =>
    ["required", "present"].includes(presence) || name === "request_id" || name === "ack"
  );
  return Object.fromEntries(needed.map(({ name, shape }) => [name, sampleOf(shape, name)]));
}

function* inShape(request: string, path: string, shape: JsonShape, wrap: Wrap): Generator<Member> {
  const name = path.split(".").at(-1)!.replace("[]", "");
  const { kind } = shape;
  if (kind === "text" || kind === "bytes" || kind === "list" || kind === "json") {
    const max = limitOf(name, shape);
    const sized = (size: number): unknown =>
      shape.kind === "list"
        ? Array(size).fill(sampleOf(shape.of, name))
        : kind === "bytes"
        ? new Uint8Array(size).toBase64()
        : "a".repeat(size);
    const isDefault = max === limitOf("", shape);
    yield { request, path, kind, max, isDefault, build: (size) => wrap(sized(size)) };
  }
  if (shape.kind === "list") yield* inShape(request, `${path}[]`, shape.of, (one) => wrap([one]));
  const members = shape.kind === "tagged"
    ? Object.values(shape.variants)[0]!
    : "members" in shape
    ? shape.members
    : [];
  for (const { name, shape: inner } of members) {
    const others = kind === "choice" ? {} : sampleOf(shape) as object;
    const place = path === "" ? name : `${path}.${name}`;
    yield* inShape(request, place, inner, (value) => wrap({ ...others, [name]: value }));
  }
}

/** The members of every request of the native protocol. */
export function nativeMembers(): Member[] {
  return [...SCHEMAS.values()]
    .filter(({ type }) =>
      type in REQUESTS || OTHER_REQUESTS.includes(type) || sessionHandlerOf({ type } as never)
    )
    .flatMap(({ type, members }) => [
      ...inShape(
        type,
        "",
        { kind: "object", members },
        (fields) => ({ type, ...fields as object }),
      ),
    ]);
}

// deno-lint-ignore no-explicit-any -- OpenAPI documents are read as they come
type Json = any;

function resolved(document: Json, schema: Json): Json {
  if (schema.$ref === undefined) return schema;
  return document.components.schemas[schema.$ref.split("/").at(-1)];
}

function exampleOf(document: Json, given: Json): unknown {
  const schema = resolved(document, given);
  const [form] = schema.anyOf ?? schema.oneOf ?? schema.allOf ?? [];
  if (form !== undefined) return exampleOf(document, form);
  const fixed = schema.example ?? schema.const ?? schema.enum?.[0];
  if (fixed !== undefined) return fixed;
  const [type] = [schema.type].flat();
  if (type === "array") return [exampleOf(document, schema.items)];
  if (type !== "object") return { string: "aaaa", boolean: true }[type as string] ?? 1;
  const required: string[] = schema.required ?? [];
  return Object.fromEntries(
    required.map((name) => [name, exampleOf(document, schema.properties[name])]),
  );
}

function* inSchema(
  document: Json,
  request: string,
  path: string,
  given: Json,
  wrap: Wrap,
): Generator<Member> {
  const schema = resolved(document, given);
  const forms: Json[] = schema.anyOf ?? schema.oneOf ?? schema.allOf ?? [];
  for (const form of forms) yield* inSchema(document, request, path, form, wrap);
  const [type] = [schema.type].flat();
  const member = (
    kind: Member["kind"],
    stated: number | undefined,
    usual: number | null,
    sized: (size: number) => unknown,
  ): Member => {
    const isDefault = stated === undefined;
    return { request, path, kind, max: stated ?? usual, isDefault, build: (n) => wrap(sized(n)) };
  };
  const text = (size: number) => "a".repeat(size);
  if (type === undefined && forms.length === 0) yield member("json", undefined, null, text);
  if (type === "string" && (schema.enum ?? schema.const) === undefined) {
    yield member("text", schema.maxLength, MAX_STRING_LENGTH, text);
  }
  if (type === "array") {
    const items = (size: number) => Array(size).fill(exampleOf(document, schema.items));
    yield member("list", schema.maxItems, MAX_ITEMS, items);
    yield* inSchema(document, request, `${path}[]`, schema.items, (one) => wrap([one]));
  }
  if (type !== "object") return;
  const within = (name: string) => (value: unknown) =>
    wrap({ ...exampleOf(document, schema) as object, [name]: value });
  for (const [name, inner] of Object.entries(schema.properties ?? {})) {
    yield* inSchema(document, request, path ? `${path}.${name}` : name, inner, within(name));
  }
  const values = schema.additionalProperties;
  if (typeof values !== "object") return;
  const entries = (length: number) =>
    Object.fromEntries(Array.from({ length }, (_, at) => [`n${at}`, exampleOf(document, values)]));
  yield member("map", undefined, MAX_ITEMS, entries);
  yield* inSchema(document, request, `${path}{}`, values, within("a"));
}

/** The members of every JSON body of an OpenAPI document. */
export function bodyMembers(document: Json): Member[] {
  return Object.entries<Json>(document.paths).flatMap(([path, operations]) =>
    Object.entries<Json>(operations).flatMap(([method, { requestBody }]) => {
      const schema = requestBody?.content["application/json"]?.schema;
      const request = `${method.toUpperCase()} ${path}`;
      return schema ? [...inSchema(document, request, "", schema, (body) => body as Json)] : [];
    })
  );
}
