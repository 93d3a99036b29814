// `deno task sim cluster`: runs seeds of the cluster simulation and prints every one that fails.
// README.md in this directory describes the flags.
// deno-lint-ignore-file no-console -- a command that prints its results

import { parseArgs } from "node:util";
import { tryMutants } from "../mutation.ts";
import { isSingleSeed, positiveInteger, SEED_FLAGS, seedsOf } from "../seeds.ts";
import { type FaultName, FAULTS } from "./faults.ts";
import { formatProfile, parseProfile, profileOf } from "./profile.ts";
import { findScenarios } from "./scenario.ts";
import type { Task } from "./simulation.ts";
import { Simulator } from "./simulator.ts";

export async function main(args: string[]): Promise<number> {
  const { values } = parseArgs({
    args,
    options: {
      ...SEED_FLAGS,
      seconds: { type: "string" },
      faults: { type: "string" },
      profile: { type: "string" },
      scenario: { type: "string" },
      jobs: { type: "string", default: `${navigator.hardwareConcurrency}` },
      mutants: { type: "boolean", default: false },
      "fail-fast": { type: "boolean", default: false },
      twice: { type: "boolean", default: false },
      history: { type: "boolean", default: false },
    },
  });
  if (values.mutants) return await tryMutants("cluster", console.log) ? 0 : 1;
  const names = Object.keys(FAULTS);
  const faults = values.faults === "none" ? [] : values.faults?.split(",") ?? names;
  if (!faults.every((name): name is FaultName => names.includes(name))) {
    console.error(`--faults takes none, or some of ${names}`);
    return 2;
  }
  const isTraced = isSingleSeed(values);
  if (values.scenario !== undefined) {
    return await playScenarios(values.scenario, seedsOf(values, 1), isTraced, values["fail-fast"]);
  }
  const seeds = seedsOf(values, isTraced ? 1 : 50);
  const seconds = positiveInteger("seconds", values.seconds ?? "30");
  const jobs = positiveInteger("jobs", values.jobs);
  const profile = parseProfile(values.profile ?? "");
  const output = values.history ? "history" : isTraced ? "logs" : "none";
  const flags = (["seconds", "faults", "profile"] as const)
    .map((name) => values[name] === undefined ? "" : ` --${name} ${values[name]}`).join("");

  const failed: number[] = [];
  const total = { simulatedMs: 0, operations: 0 };
  let count = 0;
  await Promise.all(Array.from({ length: jobs }, async () => {
    using simulator = new Simulator();
    for (const seed of seeds) {
      count++;
      const task: Task = { seed, seconds, faults, profile, output };
      const outcome = await simulator.run(task);
      const violations = [...outcome.violations];
      if (values.twice && (await simulator.run(task)).digest !== outcome.digest) {
        violations.push("the seed does not replay");
      }
      total.simulatedMs += outcome.simulatedMs;
      total.operations += outcome.operations;
      if (violations.length > 0) failed.push(seed);
      else if (!isTraced) continue;
      console.log([
        `seed ${seed}: ${formatProfile(profileOf(seed, profile))} (trace ${outcome.digest})`,
        ...outcome.timeline,
        ...violations.map((violation) => `  FAILED ${seed}: ${violation}`),
        `  Replay: deno task sim cluster --seed ${seed}${flags}\n`,
      ].join("\n"));
    }
  }));
  const first = Number(values.seed ?? 1);
  console.log(
    `${count - failed.length} of ${count} seeds passed (${first} to ${first + count - 1}); ` +
      `${total.operations} operations in ` +
      `${Math.round(total.simulatedMs / 1000)} simulated seconds, ` +
      `${Math.round(performance.now() / 1000)} real seconds`,
  );
  if (failed.length > 0) console.log(`Failed: ${failed.sort((a, b) => a - b).join(" ")}`);
  return failed.length === 0 ? 0 : 1;
}

async function playScenarios(
  pattern: string,
  seeds: Iterable<number>,
  isTraced: boolean,
  failsFast: boolean,
) {
  const scenarios = await findScenarios(pattern);
  if (scenarios.length === 0) {
    console.error(`No scenario has "${pattern}" in its name`);
    return 2;
  }
  using simulator = new Simulator();
  const output = isTraced ? "logs" : "none";
  let code = 0;
  for (const seed of seeds) {
    for (const scenario of scenarios) {
      if (failsFast && code !== 0) return code;
      const { violations } = await simulator.run({ ...scenario, seed, output });
      if (violations.length > 0) code = 1;
      const verdict = violations.length > 0 ? "FAILED" : "passed";
      console.log([`${verdict} ${seed}: ${scenario.name}`, ...violations].join("\n  "));
    }
  }
  return code;
}
