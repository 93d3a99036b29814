// Generated job handlers, which must behave as if they had never been interrupted.

import { assert } from "@std/assert";
import { runPrograms } from "../programs/run_programs.ts";
import type { Scenarios } from "../scenario.ts";
import { asSteps } from "./steps.ts";

export const SCENARIOS: Scenarios = {
  "250 generated handlers agree with an interpreter": {
    async run(cluster) {
      const lines = await runPrograms(cluster, 250);
      assert(lines.length === 0, lines.join("\n"));
    },
  },
};

Deno.test("programs", asSteps(import.meta.url, SCENARIOS));
