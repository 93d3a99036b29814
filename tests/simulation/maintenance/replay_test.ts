// A seed of the maintenance simulation replays exactly.

import { assertEquals } from "@std/assert";
import { runAlone } from "./comparison.ts";
import type { Run } from "./runs.ts";

/** These rows take locks, whose names are random, and are few enough to run twice. */
const RUNS: readonly Run[] = [
  { part: "calls", brokers: 1, only: "CacheHandle." },
  { part: "durations", brokers: 3, only: "with a waiter" },
];

for (const run of RUNS) {
  Deno.test(`a seed of the ${run.part} replays exactly`, async () => {
    const task = { seed: 1, run, output: "none" } as const;
    const first = await runAlone(task);
    assertEquals(first.violations, []);
    assertEquals(await runAlone(task), first);
  });
}
