// The stored forms of results and sent values, which other releases also read (spec/jobs.md §8).

import { assertEquals, assertThrows } from "@std/assert";
import { encode, JSON_CODEC } from "../../values/codec.ts";
import { encodeSent } from "./sent_value.ts";
import { DATA_FORMS, decodeResult, encodeResult } from "./step_result.ts";

Deno.test("a step that was stored without marks replays as plain data", () => {
  const value = { at: "1970-01-01T00:00:00.000Z", file: { type: "Buffer", data: [1] }, tags: {} };
  const data = encode(JSON_CODEC, value, "test");
  assertEquals(decodeResult(JSON_CODEC, DATA_FORMS, { name: "a", data }), value);
});

Deno.test("only a result that a worker of 0.11.0 would misread has a guard", () => {
  const firstMarkOf = (value: unknown) => encodeResult(JSON_CODEC, DATA_FORMS, value).marks?.[0];
  assertEquals(firstMarkOf({ n: 1 }), undefined);
  assertEquals(firstMarkOf(new Map([["a", 1]])), ["values"]);
  const guard = ["guard", "(this step needs a worker of Felix 0.12.0 or later)"] as const;
  for (const value of [[new Date(0)], new Set(), NaN, new Response()]) {
    assertEquals(firstMarkOf(value), guard);
  }
});

Deno.test("a mark of an unknown type is an error", () => {
  const stored = { name: "a", data: encode(JSON_CODEC, 1, "test"), marks: [["later"] as const] };
  assertThrows(() => decodeResult(JSON_CODEC, DATA_FORMS, stored), RangeError, "newer worker");
});

Deno.test("a sent value is JSON only if that is all of it", () => {
  assertEquals(JSON_CODEC.decode(encodeSent(JSON_CODEC, { ok: true }, "test")), { ok: true });
  assertThrows(() => JSON_CODEC.decode(encodeSent(JSON_CODEC, new Date(0), "test")));
});
