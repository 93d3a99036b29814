// Checks that the comparison refers to existing rows, and plots losses on the same scale as wins.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { parseCopiesOptions } from "../copies/rows.ts";
import { rows, SMOKE } from "../rows.ts";
import { markdownTable, PAIRINGS, plot } from "./comparison.ts";

Deno.test("every compared workload refers to an existing benchmark row", () => {
  const unknown = PAIRINGS.filter(({ row, ours }) =>
    !(ours === undefined ? rows(SMOKE) : parseCopiesOptions([]).rows).some(({ name }) =>
      name === row
    )
  );
  assertEquals(unknown, []);
});

Deno.test("the benchmark chart draws 2x and 0.5x equally long, and omits missing ratios", () => {
  const comparisons = [2000, null].map((theirs) => {
    return { ...PAIRINGS[0]!, tcp: 4000, quic: 1000, theirs };
  });
  const bars = [...plot(comparisons).matchAll(/M(\d+) \d+H(\d+)/g)];
  assertEquals(bars.map(([, from, to]) => Number(to) - Number(from)), [-80, 80]);
  assertStringIncludes(
    markdownTable(comparisons),
    "| 1,000 | 4,000 | NATS, JavaScript client | 2,000 | 0.50 | 2.00 |",
  );
});
