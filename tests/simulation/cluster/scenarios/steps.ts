// Runs scenarios as the steps of a Deno test.

import { assertEquals } from "@std/assert";
import type { Scenarios } from "../scenario.ts";
import { Simulator } from "../simulator.ts";

/** A test that runs each scenario of the file at `module` as a step. */
export function asSteps(module: string, scenarios: Scenarios) {
  return async (context: Deno.TestContext): Promise<void> => {
    using simulator = new Simulator();
    for (const name of Object.keys(scenarios)) {
      const fn = async () => {
        const { violations } = await simulator.run({ module, name, seed: 1, output: "none" });
        const replay = `Replay: deno task sim cluster --seed 1 --scenario "${name}"`;
        assertEquals(violations, [], [...violations, replay].join("\n"));
      };
      // The steps share one worker thread, which outlives each of them.
      await context.step({ name, fn, sanitizeOps: false, sanitizeResources: false });
    }
  };
}
