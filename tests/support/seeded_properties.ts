// fast-check with the tests' seed in place of one from the clock. `deno.json` maps `fast-check` to
// this file.

import { configureGlobal } from "fast-check/unseeded";
import { TEST_SEED } from "./seed.ts";

configureGlobal({ seed: TEST_SEED });

export * as default from "fast-check/unseeded";
