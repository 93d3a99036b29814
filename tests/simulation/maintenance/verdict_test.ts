// The comparison of a row that lasts accepts only equal values, on time.

import { assertEquals } from "@std/assert";
import { isSameDuration } from "./verdict.ts";

const at = (atMs: number, value = "a") => JSON.stringify([value, { atMs }]);

Deno.test("a time may be five seconds later, and no earlier", () => {
  const verdicts = [44_000, 45_000, 50_000, 50_001]
    .map((atMs) => isSameDuration("ttlMs", at(atMs), at(45_000)));
  assertEquals(verdicts, [false, true, true, false]);
});

Deno.test("an end may precede a late undisturbed one, but not its due time", () => {
  const due = (atMs: number) => JSON.stringify({ atMs, dueMs: 45_000 });
  const verdicts = [44_999, 45_000].map((atMs) => isSameDuration("ttlMs", due(atMs), due(52_000)));
  assertEquals(verdicts, [false, true]);
});

Deno.test("a rate window of a minute may take ten seconds more", () => {
  const verdicts = [75_000, 75_001]
    .map((atMs) => isSameDuration("rate, of a minute", at(atMs), at(60_000)));
  assertEquals(verdicts, [true, false]);
  assertEquals(isSameDuration("rate, of more than a minute", at(75_000), at(65_000)), false);
});

Deno.test("another value, a missing time or a failure is a difference", () => {
  for (const answer of [at(45_000, "b"), '["a"]', "hangs", "fails with TimeoutError timeout"]) {
    assertEquals(isSameDuration("ttlMs", answer, at(45_000)), false, answer);
  }
});
