// Numbers stay consecutive across removals, and only present items can be taken.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { NumberedQueue } from "./numbered_queue.ts";

type Step = { readonly push: true } | { readonly take: number } | { readonly all: true };

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 600, arbitrary: fc.constant<Step>({ push: true }) },
  // Take mostly near the front of the queue, where real responses match, and sometimes far off.
  { weight: 500, arbitrary: fc.nat(3).map((take): Step => ({ take })) },
  { weight: 100, arbitrary: fc.integer({ min: -2, max: 3000 }).map((take): Step => ({ take })) },
  { weight: 1, arbitrary: fc.constant<Step>({ all: true }) },
);

Deno.test("a numbered queue behaves like a map keyed by number", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 5000, size: "max" }), (steps) => {
      const queue = new NumberedQueue<string>();
      const model = new Map<number, string>();
      let pushed = 0;
      for (const each of steps) {
        if ("push" in each) {
          assertEquals(queue.next, ++pushed);
          queue.push(`item ${pushed}`);
          model.set(pushed, `item ${pushed}`);
        } else if ("take" in each) {
          const number = (model.keys().next().value ?? pushed) + each.take;
          assertEquals(queue.take(number), model.get(number));
          model.delete(number);
        } else {
          assertEquals(queue.takeAll(), [...model.values()]);
          model.clear();
        }
        assertEquals(queue.size, model.size);
      }
      assertEquals([...queue], [...model.values()]);
    }),
    { numRuns: 50 },
  );
});
