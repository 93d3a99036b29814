// What code generators need from the OpenAPI document (spec/http.md §10).

import { assertEquals } from "@std/assert";
import { openApiDocument } from "./openapi.ts";

// deno-lint-ignore no-explicit-any -- the tests read whichever members they expect
type Part = any;

const DOCUMENT: Part = JSON.parse(JSON.stringify(openApiDocument("1.0.0")));

/** The paths of the document's objects for which `isWrong` holds. */
function where(
  isWrong: (part: Part, path: string) => boolean,
  part = DOCUMENT,
  path = "",
): string[] {
  if (typeof part !== "object" || part === null) return [];
  const inner = Object.keys(part).flatMap((name) => where(isWrong, part[name], `${path} ${name}`));
  return isWrong(part, path) ? [path, ...inner] : inner;
}

Deno.test("every integer has 64 bits", () => {
  const isInteger = ({ type }: Part) => [type].flat().includes("integer");
  assertEquals(where((part) => isInteger(part) && part.format !== "int64"), []);
});

Deno.test("every body has a schema", () => {
  assertEquals(where((part, path) => / content \S+$/.test(path) && !part.schema), []);
});

Deno.test("every object with members is a named schema", () => {
  const isNamed = (path: string) => /^ components schemas \w+$/.test(path);
  const hasMembers = ({ properties = {} }: Part) => Object.keys(properties).length > 0;
  assertEquals(where((part, path) => hasMembers(part) && !isNamed(path)), []);
});

Deno.test("no schema is a union", () => {
  assertEquals(where(({ oneOf, anyOf }) => oneOf ?? anyOf), []);
  const { requestBody, responses } = DOCUMENT.paths["/v1/queues/{queue}/jobs"].post;
  for (const { content } of [requestBody, responses[201]]) {
    assertEquals(content["application/json"].schema.type, "array");
  }
});

Deno.test("no request has a member that may be null", () => {
  const isNullable = ({ type }: Part) => Array.isArray(type);
  const isRequest = (part: Part) => part.additionalProperties === false;
  assertEquals(where((part) => isRequest(part) && where(isNullable, part).length > 0), []);
});

Deno.test("a query parameter is required only if it has no default", () => {
  const { parameters } = DOCUMENT.paths["/v1/queues/{queue}/jobs"].get;
  const required = parameters.filter((each: Part) => each.required);
  assertEquals(required.map((each: Part) => each.name), ["queue", "state"]);
});

Deno.test("a time in a request is an optional `date-time`", () => {
  const { NewJob, NewSchedule } = DOCUMENT.components.schemas;
  for (const [schema, name] of [[NewJob, "at"], [NewSchedule, "startAt"], [NewSchedule, "endAt"]]) {
    const { type, format } = schema.properties[name];
    assertEquals([type, format, schema.required], ["string", "date-time", undefined]);
  }
});
