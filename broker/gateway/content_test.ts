// Payloads pass through the JSON of requests and responses unchanged (spec/http.md §4).

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { contentOf, parseBody, payloadOf } from "./content.ts";
import { Problem } from "./problem.ts";
import { stringify } from "./reply.ts";

const bytesOf = (text: string | Uint8Array) =>
  typeof text === "string" ? new TextEncoder().encode(text) : text;
const storedBytes = (body: string) => bytesOf(payloadOf(parseBody(bytesOf(body)) as object));
const stored = (body: string) => new TextDecoder().decode(storedBytes(body));

Deno.test("a number in data is stored as it was written", async () => {
  const number = fc.stringMatching(/^-?(0|[1-9]\d{0,25})(\.\d{1,25})?([eE][-+]?\d{1,3})?$/);
  await fc.assert(
    fc.property(number, (text) => {
      assertEquals(stored(`{"data":${text}}`), text);
      assertEquals(stored(`{"data": {"a": [${text} ]}}`), `{"a":[${text}]}`);
    }),
    { numRuns: 5000 },
  );
});

Deno.test("a job's options are parsed as plain numbers, unlike the numbers in its data", () => {
  const [job] = parseBody(bytesOf('[{"data":1.0,"delayMs":1000.0}]')) as { delayMs: number }[];
  assertEquals(job!.delayMs, 1000);
});

Deno.test("a payload that was read can be republished unchanged", async () => {
  const payload = fc.oneof(fc.uint8Array(), fc.string({ unit: "grapheme" }).map(bytesOf));
  await fc.assert(fc.property(payload, fc.constantFrom("text", "base64"), (bytes, encoding) => {
    assertEquals(storedBytes(stringify(contentOf(bytes, encoding))), bytes);
  }));
});

Deno.test("stored JSON is returned on one line, whatever its depth or precision", () => {
  const deep = `${"[".repeat(100_000)}12345678901234567890${"]".repeat(100_000)}`;
  assertEquals(stringify(contentOf(bytesOf(`\r\n${deep}`), "auto")), `{"data":  ${deep}}`);
  assertThrows(() => stored(`{"data":${deep}}`), Problem);
});

Deno.test("exactly one payload field is required, and text must be well-formed", () => {
  for (const body of ["{}", '{"data":1,"text":"a"}', '{"text":"\\ud800"}', "{"]) {
    assertThrows(() => stored(body), Problem);
  }
  assertEquals(stored('{"data":null}'), "null");
});

Deno.test("a body parses as with JSON.parse, apart from its payloads", async () => {
  const item = fc.dictionary(
    fc.string().filter((name) => name !== "__proto__"),
    fc.jsonValue({ depthSize: "large" }),
  );
  await fc.assert(fc.property(fc.oneof(item, fc.array(item)), fc.nat(2), (body, indent) => {
    fc.pre(![body].flat().some((each) => "data" in each || "result" in each));
    const text = JSON.stringify(body, null, indent);
    assertEquals(parseBody(bytesOf(`\uFEFF${text}`)), JSON.parse(text));
  }));
});

Deno.test("only the values outside of payloads are limited in number", () => {
  const many = `[${Array(300_000).fill("0.25")}]`;
  assertEquals(stored(`{"data":${many}}`), many);
  for (const body of [many, `{"headers":${many}}`, `[${Array(300_000).fill("{}")}]`]) {
    assertEquals(assertThrows(() => stored(body), Problem).status, 413);
  }
});
