// Generates valid and invalid requests from the OpenAPI document, for fuzzing.

import fc from "fast-check";

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: {
    readonly content: Readonly<Record<string, { readonly schema: Schema }>>;
  };
}

/** The parts of the OpenAPI document that the generator uses. */
export interface Description {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

export interface MadeUpRequest {
  readonly method: string;
  readonly path: string;
  /** The request body; `undefined` for none. */
  readonly body: string | undefined;
}

/** Existing, missing and invalid names. */
const NAMES = [
  "t1",
  "ns",
  "a",
  "n1",
  "none",
  "*",
  "..",
  "a/b",
  "%",
  "\u0000",
  "é",
  "x".repeat(300),
];
/** Values for text fields. Includes RBAC objects, which many of those fields expect. */
const TEXTS = [
  ...NAMES,
  "",
  "role:r",
  "p:test",
  "tenant:t1",
  "stream:t1/ns/*",
  "cluster:*",
  "https://idp.example",
  "felix-controlplane",
  "a".repeat(64) + "." + "b".repeat(64),
];
const NUMBERS = [0, 1, 2, -1, 0.5, 1024, 1025, 2 ** 53, 1e300];

/** Generates random requests, valid and invalid, for the routes of an OpenAPI document. */
export function madeUpRequests(description: Description): fc.Arbitrary<MadeUpRequest> {
  const operations = Object.entries(description.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ path, method, operation }))
  );
  return fc.constantFrom(...operations).chain(({ path, method, operation }) => {
    const { parameters = [], requestBody } = operation;
    const names = parameters.filter((each) => each.in === "path").map(({ name }) => name);
    const asked = parameters.filter((each) => each.in === "query").map(({ name }) => name);
    const schema = requestBody?.content["application/json"]?.schema;
    return fc.record({
      method: fc.constant(method.toUpperCase()),
      path: fc.tuple(
        fc.tuple(...names.map((name) => nameOf(name))),
        fc.tuple(...asked.map(queryOf)),
      ).map(([given, query]) => {
        const filled = names.reduce(
          (text, name, at) => text.replace(`{${name}}`, encodeURIComponent(given[at]!)),
          path,
        );
        return `${filled}?${query.filter((part) => part !== "").join("&")}`;
      }),
      body: schema === undefined ? fc.constant(undefined) : bodyOf(description, schema),
    });
  });
}

/** Mostly existing names, so that requests get past the lookup. */
function nameOf(name: string): fc.Arbitrary<string> {
  const existing: Record<string, string> = { tenant: "t1", namespace: "ns", node: "n1" };
  return fc.oneof(
    { weight: 4, arbitrary: fc.constant(existing[name] ?? "a") },
    { weight: 1, arbitrary: fc.constantFrom(...NAMES) },
  );
}

function queryOf(name: string): fc.Arbitrary<string> {
  // Large values would make the request wait for changes that never come.
  const waits = name === "wait_ms" || name === "min_seq";
  const values = waits ? ["0", "x", "-1"] : ["1", "0", "x", "InMyIg", "e30", "true", "a=b", "live"];
  const value = fc.constantFrom(...values).map((text) => `${name}=${encodeURIComponent(text)}`);
  return fc.oneof(fc.constant(""), value, value.map((text) => `${text}&${text}`));
}

function bodyOf(description: Description, schema: Schema): fc.Arbitrary<string | undefined> {
  return fc.oneof(
    { weight: 12, arbitrary: valueOf(description, schema).map((value) => JSON.stringify(value)) },
    { weight: 1, arbitrary: fc.json() },
    { weight: 1, arbitrary: fc.constantFrom("", "{", "[]", "null", '{"__proto__":{}}', undefined) },
  );
}

/** Values that fit a schema, with one now and then that does not. */
function valueOf(description: Description, schema: Schema): fc.Arbitrary<unknown> {
  return fc.oneof(
    { weight: 30, arbitrary: fittingOf(description, schema) },
    { weight: 1, arbitrary: fc.constantFrom<unknown>(null, [], {}, 7, "x", true) },
  );
}

function fittingOf(description: Description, schema: Schema): fc.Arbitrary<unknown> {
  const { $ref, allOf, anyOf, items, properties, required = [] } = schema;
  const inner = (part: Schema): fc.Arbitrary<unknown> => valueOf(description, part);
  if ($ref !== undefined) return inner(description.components.schemas[$ref.split("/").at(-1)!]!);
  if (schema.enum !== undefined) return fc.constantFrom(...schema.enum);
  if (anyOf !== undefined) return fc.oneof(...anyOf.map(inner));
  if (allOf !== undefined) {
    return fc.tuple(...allOf.map((part) => fittingOf(description, part)))
      .map((parts) => Object.assign({}, ...parts));
  }
  if (items !== undefined) return fc.array(inner(items), { maxLength: 3 });
  const types = [schema.type ?? "null"].flat();
  if (types.includes("object")) {
    const members: Record<string, fc.Arbitrary<unknown>> = {};
    for (const [name, part] of Object.entries(properties ?? {})) members[name] = inner(part);
    return fc.record(members, { requiredKeys: [...required] });
  }
  const { pattern, minimum = 0, maximum = 9 } = schema;
  const matching = TEXTS.filter((text) => new RegExp(pattern ?? "", "u").test(text));
  const simple: Record<string, fc.Arbitrary<unknown>> = {
    string: fc.oneof(
      { weight: 9, arbitrary: fc.constantFrom(...matching) },
      { weight: 1, arbitrary: fc.string({ unit: "binary", maxLength: 8 }) },
    ),
    integer: fc.oneof(
      { weight: 9, arbitrary: fc.integer({ min: minimum, max: Math.min(maximum, minimum + 9) }) },
      { weight: 1, arbitrary: fc.constantFrom(...NUMBERS) },
    ),
    number: fc.constantFrom(...NUMBERS),
    boolean: fc.boolean(),
    null: fc.constant(null),
  };
  return fc.oneof(...types.map((type) => simple[type]!));
}
