// Generated job handlers, which must behave as if they had never been interrupted.

import { assert } from "@std/assert";
import { runPrograms } from "../programs/run_programs.ts";
import type { Scenarios } from "../scenario.ts";
import { limitVolumes } from "./scene.ts";
import { asSteps } from "./steps.ts";

export const SCENARIOS: Scenarios = {
  "250 generated handlers agree with an interpreter": {
    async run(cluster) {
      const lines = await runPrograms(cluster, 250, "faults");
      assert(lines.length === 0, lines.join("\n"));
    },
  },
  "80 generated handlers repeat nothing at a full disk or full job memory": {
    settings: { brokers: { FELIX_JOB_MEMORY_BYTES: "600000" } },
    async run(cluster) {
      await limitVolumes(cluster);
      const lines = await runPrograms(cluster, 80, "limits");
      assert(lines.length === 0, lines.join("\n"));
    },
  },
};

Deno.test("programs", asSteps(import.meta.url, SCENARIOS));
