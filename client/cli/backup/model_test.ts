// A few sequences of the backup model; `deno task sim-backup` runs many.

import { runSequence } from "./testing/model.ts";

Deno.test("a backup restores what was acknowledged, or names what it cannot", async (t) => {
  for (let seed = 1; seed <= 25; seed++) await t.step(`seed ${seed}`, () => runSequence(seed));
});
