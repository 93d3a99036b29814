// Durations beyond the maximum delay of the runtime's timers.

import { assertEquals } from "@std/assert";
import { timerMs, within } from "./deadline.ts";

Deno.test("timer delays are clamped to the range that the runtime accepts", () => {
  const longest = 2 ** 31 - 1;
  assertEquals([-1, 0, 500, longest, longest + 1, 2 ** 40].map(timerMs), [
    ...[0, 0, 500],
    ...[longest, longest, longest],
  ]);
});

Deno.test("within: a huge timeout returns the result, a zero one returns null", async () => {
  const never = new Promise<string>(() => {});
  assertEquals(await within(0, never), null);
  const soon = new Promise<string>((resolve) => setTimeout(() => resolve("there"), 50));
  assertEquals(await within(2 ** 31 + 5000, soon), "there");
});
