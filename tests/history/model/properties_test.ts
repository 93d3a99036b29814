// Property tests of the checker: a correct broker's history passes, and every mutation is caught by
// the rule that it violates.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { Random } from "../../simulation/random.ts";
import { violationsOf } from "../checker.ts";
import { modelHistory } from "./model.ts";
import { MUTATIONS } from "./mutations.ts";
import { lineOf, parseHistory } from "../text.ts";

const seeds = fc.integer();
const sizes = fc.integer({ min: 0, max: 600 });

Deno.test("a correct broker's history has no violations", async () => {
  await fc.assert(fc.property(seeds, sizes, (seed, size) => {
    assertEquals(violationsOf(modelHistory(new Random(seed), size)), []);
  }));
});

Deno.test("a history round-trips through its text format", async () => {
  await fc.assert(
    fc.property(seeds, sizes, (seed, size) => {
      const history = modelHistory(new Random(seed), size);
      assertEquals(parseHistory(history.map(lineOf).join("\n")), history);
    }),
    { numRuns: 20 },
  );
});

for (const [name, { rule, plant }] of Object.entries(MUTATIONS)) {
  Deno.test(`${rule} detects ${name}`, async () => {
    let planted = 0;
    await fc.assert(
      fc.property(seeds, (seed) => {
        const random = new Random(seed);
        const history = plant(modelHistory(random, 400), random);
        if (history === null) return;
        planted++;
        const violations = violationsOf(history);
        const isFound = violations.some((violation) => violation.rule === rule);
        assert(isFound, violations.map(({ rule, what }) => `${rule} ${what}`).join("\n"));
      }),
      { numRuns: 20 },
    );
    assert(planted > 0, "the mutation applied to no history");
  });
}
