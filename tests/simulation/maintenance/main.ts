// `deno task sim maintenance`: runs seeds of the comparison and prints every difference.
// README.md in this directory describes the flags.
// deno-lint-ignore-file no-console -- a command that prints its results

import { parseArgs } from "node:util";
import { positiveInteger, SEED_FLAGS, seedsOf } from "../seeds.ts";
import { differencesOf, PARTS } from "./comparison.ts";

export async function main(args: string[]): Promise<number> {
  const { values } = parseArgs({
    args,
    options: {
      ...SEED_FLAGS,
      part: { type: "string", default: "" },
      row: { type: "string", default: "" },
      logs: { type: "boolean", default: false },
      jobs: { type: "string", default: `${navigator.hardwareConcurrency}` },
    },
  });
  const parts = PARTS.filter(({ name }) => name.includes(values.part));
  if (parts.length === 0) {
    throw new RangeError(`--part takes one of ${PARTS.map(({ name }) => name).join(", ")}`);
  }
  const options = { only: values.row, output: values.logs ? "logs" : "none" } as const;
  const tasks = seedsOf(values, 1).flatMap((seed) => parts.map((part) => ({ seed, part })));
  const seeds = new Set<number>();
  const failed = new Set<number>();

  await Promise.all(Array.from({ length: positiveInteger("jobs", values.jobs) }, async () => {
    for (const { seed, part } of tasks) {
      seeds.add(seed);
      const differences = await differencesOf(seed, part, options);
      if (differences.length === 0) continue;
      failed.add(seed);
      const row = values.row === "" ? "" : ` --row "${values.row}"`;
      console.log([
        `seed ${seed}, ${part.name}:`,
        ...differences.map((each) => `  ${each}`),
        `  Replay: deno task sim maintenance --seed ${seed} --part ${part.name}${row} --logs\n`,
      ].join("\n"));
    }
  }));

  const range = `${Math.min(...seeds)} to ${Math.max(...seeds)}`;
  const seconds = Math.round(performance.now() / 1000);
  console.log(
    `${seeds.size - failed.size} of ${seeds.size} seeds passed (${range}) in ${seconds} s`,
  );
  if (failed.size > 0) console.log(`Failed: ${[...failed].join(" ")}`);
  return failed.size === 0 ? 0 : 1;
}
