// Setting value parsers: accepted and rejected input, and robustness against arbitrary text.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import {
  ADDRESS,
  BOOLEAN,
  BYTES_OR_ZERO,
  choice,
  formatAddress,
  HOST_PORT,
  LOG_FILTER,
  PATH,
  URLS,
} from "./kinds.ts";

Deno.test("numbers and sizes are parsed with separators and units, within bounds", () => {
  const value = (text: string, units: boolean): unknown => {
    const parsed = BYTES_OR_ZERO.parse(text, units);
    return "value" in parsed ? parsed.value : "refused";
  };
  assertEquals(value("1_000", false), 1000);
  assertEquals(value("64KiB", true), 65_536);
  assertEquals(value("1_0 MiB", true), 10_485_760);
  assertEquals(value("1 GiB", true), 2 ** 30);
  for (const text of ["", " 1", "1 ", "+1", "1.5", "0x10", "1e3", "_1", "1_", "1__0", "1 MB"]) {
    assertEquals(value(text, true), "refused", JSON.stringify(text));
  }
  assertEquals(value("2048 GiB", true), "refused");
  assertEquals(value("-1", true), "refused");
});

Deno.test("addresses round-trip through parsing and formatting", () => {
  for (const text of ["0.0.0.0:5000", "127.0.0.1:0", "[::]:65535", "[2001:db8::1]:1"]) {
    const parsed = ADDRESS.parse(text, false);
    assertEquals("value" in parsed && formatAddress(parsed.value!), text);
  }
  for (const text of [":5000", "::1:5000", "[1.2.3.4]:5", "1.2.3:5", "1.2.3.4", "[::g]:5", "a:1"]) {
    assertEquals("problem" in ADDRESS.parse(text, false), true, text);
  }
});

Deno.test("setting parsers never throw, and describe invalid input in one line", async () => {
  const kinds = [BYTES_OR_ZERO, BOOLEAN, ADDRESS, HOST_PORT, PATH, URLS, LOG_FILTER, choice("a")];
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), fc.constantFrom(...kinds), (text, kind) => {
      const parsed = kind.parse(text, true);
      if ("problem" in parsed) assertEquals(parsed.problem.includes("\n"), false);
    }),
  );
});
