// Text and JSON output, and splitting input into records.

import { assertEquals, assertRejects } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { asText, lineBatches, repeated, whole } from "../streams/input.ts";
import { bytesMember, duration, jsonLine, printable, table } from "./text.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

Deno.test("a table aligns numbers to the right and names to the left", () => {
  const rows = [["a", "10", "-"], ["longer", "7", "1"]];
  assertEquals(
    table(["NAME", "LAG", "N"], rows),
    "NAME    LAG  N\na        10  -\nlonger    7  1\n",
  );
  assertEquals(table(["NAME", "LAG"], []), "NAME  LAG\n");
});

Deno.test("JSON has large numbers as strings and non-UTF-8 bytes as base64", () => {
  assertEquals(jsonLine({ a: 1n, b: 2n ** 60n }), '{"a":1,"b":"1152921504606846976"}\n');
  assertEquals(bytesMember("payload", bytes("é")), { payload: "é" });
  assertEquals(bytesMember("payload", new Uint8Array([0xff])), { payload_base64: "/w==" });
});

Deno.test("control characters are escaped for a terminal", () => {
  assertEquals(printable(bytes("a\tb\n\x1b[31m\x9b\x7f")), "a\tb\n\\x1b[31m\\x9b\\x7f");
  assertEquals(printable(bytes("a\tb\n"), true), "a\tb\\n");
});

Deno.test("durations are shown in their two largest units", () => {
  assertEquals([12, 1000, 65_000, 7_205_000].map(duration), ["12ms", "1s", "1m 5s", "2h 0m"]);
});

async function batches(...pieces: string[]): Promise<string[][]> {
  const read = lineBatches(
    (async function* () {
      for (const piece of pieces) yield await Promise.resolve(bytes(piece));
    })(),
    true,
  );
  const decoder = new TextDecoder();
  const all = await Array.fromAsync(read);
  return all.map((batch) => batch.map((record) => decoder.decode(record)));
}

Deno.test("input lines that arrive together form one batch", async () => {
  assertEquals(await batches("a\nb\n\nc", "d", "e\nf"), [["a", "b", ""], ["cde"], ["f"]]);
  assertEquals(await batches("a\n"), [["a"]]);
  assertEquals(await batches(), []);
  const long = Array.from({ length: 17 }, () => "x".repeat(2 ** 20));
  await assertRejects(() => batches(...long), InvalidArgumentError, "too long");
  assertEquals((await batches("x\n".repeat(2500))).map(({ length }) => length), [1000, 1000, 500]);
});

Deno.test("CR ends the lines of a text only if it has no LF", async () => {
  assertEquals((await batches("a\rb", "\r\rc")).flat(), ["a", "b", "", "c"]);
  assertEquals((await batches("a\rb\n", "c\rd")).flat(), ["a\rb", "c\rd"]);
  assertEquals(await Array.fromAsync(lineBatches([bytes("a\rb")])), [[bytes("a\rb")]]);
});

Deno.test("repeating a record yields batches that are limited in count and bytes", () => {
  assertEquals([...repeated(bytes("a"), 2500)].map(({ length }) => length), [1000, 1000, 500]);
  assertEquals([...repeated(new Uint8Array(2 ** 21), 2)].map(({ length }) => length), [1, 1]);
});

Deno.test("JSON output escapes terminal controls and keeps its value", () => {
  const text = "é\u009b\u202e\u{e0041}";
  assertEquals(jsonLine(text), '"é\\u009b\\u202e\\udb40\\udc41"\n');
  assertEquals(JSON.parse(jsonLine(text)), text);
});

Deno.test("text becomes UTF-8 with plain line breaks, however it is cut into pieces", async () => {
  const text = "\ufeffZoë\r\n\r😀\r\n\r";
  const utf16 = Uint16Array.from({ length: text.length }, (_, at) => text.charCodeAt(at));
  const littleEndian = new Uint8Array(utf16.buffer);
  const bigEndian = littleEndian.map((_, at) => littleEndian[at ^ 1]!);
  const read = (...pieces: Uint8Array[]) => whole(asText(ReadableStream.from(pieces)));
  for (const bytes of [new TextEncoder().encode(text), littleEndian, bigEndian]) {
    for (let cut = 0; cut <= bytes.length; cut++) {
      const converted = await read(bytes.subarray(0, cut), bytes.subarray(cut));
      assertEquals(converted, new TextEncoder().encode("Zoë\n\r😀\n\r"));
    }
  }
  await assertRejects(() => read(Uint8Array.of(0x5a, 0x6f, 0xeb)), Error, "not text in UTF-8");
});

Deno.test("a table, a line and an input may have 200,000 parts", async () => {
  assertEquals(table(["N"], Array(200_000).fill(["1"])).length, 400_002);
  const pieces = Array(200_000).fill(bytes("x"));
  assertEquals((await Array.fromAsync(lineBatches(pieces)))[0]![0]!.length, 200_000);
  assertEquals((await whole(ReadableStream.from(pieces))).length, 200_000);
});

Deno.test("an input without an end is refused at the limit", async () => {
  const piece = new Uint8Array(2 ** 24);
  const endless = new ReadableStream({ pull: (controller) => controller.enqueue(piece) });
  await assertRejects(() => whole(endless), InvalidArgumentError, "limit of 256.0 MiB");
});
