// A few sequences of the mirror model; `deno task sim mirror` runs many.

import { runSequence } from "./testing/model.ts";

Deno.test("a mirror copies each record once, in order, or stops for a true reason", async (t) => {
  for (let seed = 1; seed <= 30; seed++) await t.step(`seed ${seed}`, () => runSequence(seed));
});
