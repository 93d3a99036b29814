// Property tests and fuzzers try the same inputs in every run, unless `TEST_SEED` differs.

import { assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { repositoryFiles } from "./repository.ts";
import { TEST_SEED } from "./seed.ts";

Deno.test("fast-check takes the tests' seed", async () => {
  const property = fc.property(fc.nat(), () => false);
  await assertRejects(() => fc.assert(property), Error, `seed: ${TEST_SEED},`);
});

Deno.test("no test takes its seed from the clock or by chance", async () => {
  const unseeded = /seed\w* = .*(?:Date\.now|Math\.random|getRandomValues)|fast-check\/unseeded/i;
  const tests = (await repositoryFiles())
    .filter(({ path }) => path.endsWith("_test.ts") && !import.meta.url.endsWith(path));
  assertEquals(tests.filter(({ text }) => unseeded.test(text)).map(({ path }) => path), []);
});
