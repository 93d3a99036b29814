// Payloads are shown without loss, and commands are safe to paste.

import { assertEquals } from "@std/assert";
import { payloadText, percentOf } from "./format.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

Deno.test("JSON is indented without changing numbers or strings", () => {
  const text = payloadText(bytes('{"id":12345678901234567890, "a":["x, {y}\\"",[]]}'), "json");
  assertEquals(
    text,
    '{\n  "id": 12345678901234567890,\n  "a": [\n    "x, {y}\\"",\n    []\n  ]\n}',
  );
  assertEquals(payloadText(bytes("{not json"), "json"), "{not json");
});

Deno.test("a preview of JSON is indented, and one of other text is unchanged", () => {
  assertEquals(payloadText(bytes('{"a":"x, y'), "auto", true), '{\n  "a": "x, y');
  assertEquals(payloadText(bytes("[INFO] a, b"), "auto", true), "[INFO] a, b");
});

Deno.test("invalid UTF-8 is shown as hex, unless truncation split a character", () => {
  const cut = bytes("aé").subarray(0, 2);
  assertEquals([payloadText(cut, "text"), payloadText(cut, "text", true)], ["61 c3", "a"]);
});

Deno.test("progress is a fraction up to 1, and a percentage up to 100", () => {
  assertEquals([0, 0.9, 1, 2, 100].map(percentOf), [0, 90, 100, 2, 100]);
  assertEquals([-1, 101, "1", null].map(percentOf), Array(4).fill(undefined));
});

Deno.test("bytes with control characters are shown as hex, unless text is chosen", () => {
  assertEquals(payloadText(new Uint8Array([0, 0, 0, 1]), "auto"), "00 00 00 01");
  assertEquals(payloadText(new Uint8Array([0, 1]), "text"), "\0\x01");
  assertEquals(payloadText(bytes("a\tb\r\n"), "auto"), "a\tb\r\n");
});
