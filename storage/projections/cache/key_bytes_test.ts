// Range checks on encoded keys agree with the same checks on strings.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { isKeyIn, writeKey } from "./key_bytes.ts";

const text = fc.array(fc.constantFrom("\0", "a", "\x7f", "\x80", "é", "\u8080", "\ud83d"), {
  maxLength: 3,
}).map((units) => units.join(""));
const bound = fc.option(text, { nil: undefined });

Deno.test("prefix and range checks on a key's bytes agree with those on the string", async () => {
  await fc.assert(
    fc.property(text, text, bound, bound, (key, start, after, before) => {
      const bytes = new Uint8Array(16).fill(0x61);
      const prefix = start.slice(0, 1);
      const isIn = key.startsWith(prefix) && !(key <= after!) && !(key >= before!);
      assertEquals(isKeyIn(bytes, 2, writeKey(bytes, 2, key), { prefix, after, before }), isIn);
    }),
    { numRuns: 5000 },
  );
});
