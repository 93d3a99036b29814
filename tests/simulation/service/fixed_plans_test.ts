// Every fixed plan passes, or fails with exactly its known fault. A seed replays exactly.

import { assert, assertEquals } from "@std/assert";
import { Simulator } from "../cluster/simulator.ts";
import { FIXED_PLANS } from "./fixed_plans.ts";
import { formatPlan, planOf } from "./plan.ts";

Deno.test("the fixed plans of the service simulation", async (context) => {
  using simulator = new Simulator();
  for (const [name, { plan, seed = 1, known }] of Object.entries(FIXED_PLANS)) {
    const fn = async () => {
      const { violations } = await simulator.run({ seed, plan, output: "none" });
      const replay = `Replay: deno task sim service --seed ${seed} --plan ${formatPlan(plan)}`;
      const unknown = violations.filter((each) => !known?.violation.test(each));
      assertEquals(unknown, [], [...unknown, replay].join("\n"));
      assert(!known || violations.length > 0, "The fault is mended: remove `known` from its plan.");
    };
    // The steps share one worker thread, which outlives each of them.
    const step = { fn, sanitizeOps: false, sanitizeResources: false };
    await context.step({ name: known ? `${name} (known to fail)` : name, ...step });
  }
});

Deno.test("a seed of the service simulation replays exactly", async () => {
  using simulator = new Simulator();
  const plan = planOf(3, { disturbance: "crowd", rate: 20, readers: 4, downloadBytes: 100_000 });
  const task = { seed: 3, plan, output: "none" } as const;
  assertEquals(await simulator.run(task), await simulator.run(task));
});
