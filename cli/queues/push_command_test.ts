// How `felix push` reads `Retry-After`.

import { assertEquals } from "@std/assert";
import { retryAfterMs } from "./push_command.ts";

Deno.test("Retry-After is seconds or a date, clamped between a second and a day", () => {
  const nowMs = Date.parse("2026-01-01T00:00:00Z");
  const headers = ["30", "0", "999999999", "Thu, 01 Jan 2026 00:02:00 GMT", "-5", "soon 1", null];
  assertEquals(
    headers.map((header) => retryAfterMs(header, nowMs)),
    [30_000, 1000, 86_400_000, 120_000, null, null, null],
  );
});
