// Runs many sequences of the mirror model, and counts the failures of each rule. With `--seeds 1`
// it prints every step, and with `--fail-fast` it ends at the first failure.
// deno-lint-ignore-file no-console -- a command that prints its results

import { parseArgs } from "node:util";
import { Violation } from "./judge.ts";
import { runSequence } from "./model.ts";

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    seeds: { type: "string", default: "2000" },
    "fail-fast": { type: "boolean" },
  },
});
const first = Number(values.seed);
const count = Number(values.seeds);
const failed = new Map<string, number[]>();
for (let seed = first; seed < first + count; seed++) {
  await runSequence(seed, count === 1 ? console.log : undefined).catch((error) => {
    const rule = error instanceof Violation ? error.rule : String(error);
    if (!failed.has(rule)) {
      console.error(`seed ${seed}:`, error instanceof Violation ? error.message : error);
    }
    failed.set(rule, [...failed.get(rule) ?? [], seed]);
  });
  if (values["fail-fast"] && failed.size > 0) break;
}
for (const [rule, seeds] of failed) {
  console.error(`${seeds.length} × ${rule}: deno task sim mirror --seed ${seeds[0]} --seeds 1`);
}
if (failed.size > 0) Deno.exit(1);
console.log(`${count} seeds passed`);
