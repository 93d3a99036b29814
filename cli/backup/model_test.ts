// A few sequences of the backup model; `deno task sim backup` runs many.

import { runSequence } from "./testing/model.ts";
import { runMoments } from "./testing/moments.ts";

Deno.test("a backup restores what was acknowledged, or names what it cannot", async (t) => {
  for (let seed = 1; seed <= 25; seed++) await t.step(`seed ${seed}`, () => runSequence(seed));
});

Deno.test("a backup that has an effect has its causes, or says that it may not", async (t) => {
  for (let seed = 1; seed <= 25; seed++) await t.step(`seed ${seed}`, () => runMoments(seed));
});
