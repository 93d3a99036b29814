// A seed's time limits, on a quiet machine and on one that leaves it little CPU.

import { assertEquals } from "@std/assert";
import { type Sample, TimeLimits } from "./time_limits.ts";

const at = (real: number, cpu: number, event: number) => ({
  realMs: real * 1000,
  cpuMs: cpu * 1000,
  event,
});
const judged = (...samples: Sample[]) => {
  const limits = new TimeLimits(at(0, 0, 0), 600_000);
  return samples.map((sample) => limits.judge(sample));
};

Deno.test("a seed that gets little CPU is neither suspected nor stopped", () => {
  assertEquals(
    judged(at(10, 0.1, 1), at(60, 0.6, 1), at(3000, 30, 2)),
    ["running", "running", "running"],
  );
});

Deno.test("the CPU time of other seeds in the process does not stop a seed", () => {
  assertEquals(judged(at(100, 1600, 1)), ["running"]);
});

Deno.test("an event that works for seconds is suspected, until the next one starts", () => {
  assertEquals(judged(at(1, 1, 1), at(3, 3, 1), at(4, 4, 2)), ["running", "suspect", "running"]);
});

Deno.test("a seed is stopped if it works for too long, or hangs", () => {
  assertEquals(judged(at(601, 601, 9)), ["exceeded"]);
  assertEquals(judged(at(1, 1, 1), at(902, 1.5, 1)), ["running", "exceeded"]);
});
