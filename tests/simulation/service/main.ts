// `deno task sim service`: runs seeds of the service simulation and prints every one that fails.
// README.md in this directory describes the flags.
// deno-lint-ignore-file no-console -- a command that prints its results

import { parseArgs } from "node:util";
import { Simulator } from "../cluster/simulator.ts";
import { isSingleSeed, positiveInteger, SEED_FLAGS, seedsOf } from "../seeds.ts";
import { isKnown } from "./fixed_plans.ts";
import { formatPlan, LONG_EVERY, parsePlan, planOf } from "./plan.ts";

export async function main(args: string[]): Promise<number> {
  const { values } = parseArgs({
    args,
    options: {
      ...SEED_FLAGS,
      plan: { type: "string" },
      jobs: { type: "string", default: `${navigator.hardwareConcurrency}` },
    },
  });
  const isTraced = isSingleSeed(values);
  const seeds = seedsOf(values, isTraced ? 1 : 50, LONG_EVERY);
  const fixed = parsePlan(values.plan ?? "");
  const flags = values.plan === undefined ? "" : ` --plan ${values.plan}`;
  const verdicts = { passed: [] as number[], known: [] as number[], failed: [] as number[] };

  await Promise.all(Array.from({ length: positiveInteger("jobs", values.jobs) }, async () => {
    using simulator = new Simulator();
    for (const seed of seeds) {
      const plan = planOf(seed, fixed);
      const { violations } = await simulator.run({
        seed,
        plan,
        output: isTraced ? "logs" : "none",
      });
      if (violations.length === 0) verdicts.passed.push(seed);
      else if (violations.every((each) => isKnown(plan, each))) verdicts.known.push(seed);
      else verdicts.failed.push(seed);
      if (violations.length === 0 && !isTraced) continue;
      console.log([
        `seed ${seed}: ${formatPlan(plan)}`,
        ...violations.map((each) => `  ${isKnown(plan, each) ? "known" : "FAILED"}: ${each}`),
        `  Replay: deno task sim service --seed ${seed}${flags}\n`,
      ].join("\n"));
    }
  }));

  const { passed, known, failed } = verdicts;
  const count = passed.length + known.length + failed.length;
  const first = Number(values.seed ?? 1);
  const seconds = Math.round(performance.now() / 1000);
  const list = (some: number[]): string => some.sort((one, other) => one - other).join(" ");
  console.log(
    `${passed.length} of ${count} seeds passed (${first} to ${first + count - 1}) in ${seconds} s`,
  );
  if (known.length > 0) console.log(`Known faults: ${list(known)}`);
  if (failed.length > 0) console.log(`Failed: ${list(failed)}`);
  return failed.length === 0 ? 0 : 1;
}
