// The scanner accepts exactly what `JSON.parse` does, within its limits.

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { checkJson, JsonError, JsonScanner } from "./json_scanner.ts";

const bytesOf = (text: string) => new TextEncoder().encode(text);

function passes(check: () => unknown) {
  try {
    check();
    return true;
  } catch (error) {
    if (!(error instanceof JsonError || error instanceof SyntaxError)) throw error;
    return false;
  }
}

Deno.test("the scanner and JSON.parse accept the same texts", async () => {
  const token = fc.constantFrom(
    ...'[]{}:,"\\ \n\t\0-+.eE019ué',
    ...["true", "false", "null", '"a"', "\\u00e9", "\\u00g9", "\\n", "\\x", '"a":', "1.5"],
  );
  const json = fc.json({ depthSize: "large" });
  const damaged = fc.tuple(json, fc.nat(), fc.nat(2), fc.array(token, { maxLength: 2 })).map(
    ([text, place, removed, added]) => {
      const at = place % (text.length + 1);
      return text.slice(0, at) + added.join("") + text.slice(at + removed);
    },
  );
  const texts = fc.oneof(damaged, fc.array(token, { maxLength: 6 }).map((all) => all.join("")));
  await fc.assert(
    fc.property(texts, (text) => {
      assertEquals(passes(() => checkJson(bytesOf(text))), passes(() => JSON.parse(text)));
    }),
    { numRuns: 10_000 },
  );
});

Deno.test("compact removes the white space between tokens, and nothing else", async () => {
  const values = fc.jsonValue({ depthSize: "large" });
  await fc.assert(fc.property(values, fc.constantFrom("", " ", "\t\r"), (value, indent) => {
    const scanner = new JsonScanner(bytesOf(` ${JSON.stringify(value, null, indent)} `));
    assertEquals(new TextDecoder().decode(scanner.compact()), JSON.stringify(value));
  }));
});

Deno.test("a body has at most 1,000 levels and 262,144 values", () => {
  const nested = (levels: number) => bytesOf("[".repeat(levels) + "]".repeat(levels));
  const flat = (values: number) => bytesOf(`[${Array(values - 1).fill("{}")}]`);
  checkJson(nested(1000));
  checkJson(flat(262_144));
  assertThrows(() => checkJson(nested(1001)), JsonError, "deeper than 1000 levels");
  assertThrows(() => checkJson(flat(262_145)), JsonError, "more than 262144 values");
});
