// Untrusted text cannot forge a line, move the cursor or hide characters.

import { assertEquals } from "@std/assert";
import { visible } from "./visible_text.ts";

Deno.test("invisible characters are escaped", () => {
  const cases = {
    "a\nb\r\tc": "a\\nb\\r\\tc",
    "\x1b[31m\x00\x7f\x9b": "\\x1b[31m\\x00\\x7f\\x9b",
    "a\u2028b\u2029\x85": "a\\u2028b\\u2029\\x85",
    "\u202egnp.exe\u2066\u061c": "\\u202egnp.exe\\u2066\\u061c",
    "ad\u200bm\u200di\u200cn\ufeff\u00ad\ufe0f": "ad\\u200bm\\u200di\\u200cn\\ufeff\\xad\\ufe0f",
    "x\u{e0041}\u3164": "x\\u{e0041}\\u3164",
    [`x${String.fromCharCode(0xd800)}`]: "x\\ud800",
  };
  for (const [text, shown] of Object.entries(cases)) assertEquals(visible(text), shown);
  assertEquals(visible("a\tb\n\x1b", "\t\n"), "a\tb\n\\x1b");
});

Deno.test("ordinary text of any language stays as it is", () => {
  const ordinary = ["Zoë é \\n", "Ελλάδα Привет", "日本語 한국어", "שלום مرحبا", "می‌خواهم", "क्‍ष"];
  const pictures = ["👨‍👩‍👧", "❤️", "🏳️‍🌈", "👩🏽‍🚀", "1️⃣"];
  for (const text of [...ordinary, ...pictures]) assertEquals(visible(text), text);
});
