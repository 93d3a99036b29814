// fast-check with the tests' seed in place of one from the clock. `deno.json` maps `fast-check` to
// this file.

import fc from "fast-check/unseeded";
import { TEST_SEED } from "./seed.ts";

fc.configureGlobal({ seed: TEST_SEED });

export { default } from "fast-check/unseeded";
