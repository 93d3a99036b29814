// Command line of the simulations: Raft by default, or shard replication with `replication`. Runs
// one seed, or many on every core, and prints a failing seed with the command that replays it.
// `--mutants` removes safeguards. `--crashes` simulates two power losses, and each disk fault, at
// every point of every log. `cluster`, `service` and `maintenance` simulate whole brokers, and
// `backup` and `mirror` compare those commands with a model.
// deno-lint-ignore-file no-console -- a command that prints what came of it

import { parseArgs } from "node:util";
import { simulateMany } from "./many_seeds.ts";
import { tryMutants } from "./mutation.ts";
import * as raftProfiles from "./raft/profile.ts";
import * as replicationProfiles from "./replication/profile.ts";
import { SEED_FLAGS, seedsOf } from "./seeds.ts";
import { CRASH_TESTS, MODELS, SUBJECTS } from "./subjects.ts";
import type { Subject } from "./subjects.ts";

if (Deno.args.includes("--help") || Deno.args.includes("-h")) {
  console.log(`Usage: deno task sim [${Object.keys(SUBJECTS).join(" | ")}] [FLAG...]
       deno task sim cluster [FLAG...]   (flags: tests/simulation/cluster/README.md)
       deno task sim service [FLAG...]   (flags: tests/simulation/service/README.md)
       deno task sim maintenance [FLAG...]   (flags: tests/simulation/maintenance/README.md)
       deno task sim ${[...MODELS.keys()].join(" | ")} [--seed N] [--seeds N] [--fail-fast]

  --seed N        the first seed (default 1)
  --seeds N       how many seeds to run (default 200)
  --minutes N     start new seeds for this much real time, and one for each profile at least
  --seconds N     simulated time of each seed
  --profile NAME  run only this kind of faults
  --twice         run each seed twice, and compare the traces
  --mutants       remove one safeguard at a time; the simulation has to fail
  --crashes       simulate two power losses, and each disk fault, at every point of every log`);
  Deno.exit(0);
}

/** Ends the command without a stack trace if `error` is about a flag. */
function refuseFlag(error: unknown): never {
  const isUnknownFlag = error instanceof TypeError && "code" in error;
  if (!(error instanceof RangeError) && !isUnknownFlag) throw error;
  console.error(error.message);
  Deno.exit(2);
}

const OF_CLUSTERS = new Map([
  ["cluster", () => import("./cluster/main.ts")],
  ["service", () => import("./service/main.ts")],
  ["maintenance", () => import("./maintenance/main.ts")],
]);
const load = OF_CLUSTERS.get(Deno.args[0] ?? "");
if (load !== undefined) {
  const { main } = await load();
  Deno.exit(await main(Deno.args.slice(1)).catch(refuseFlag));
}

const model = MODELS.get(Deno.args[0] ?? "");
if (model !== undefined) {
  const { code } = await new Deno.Command(Deno.execPath(), {
    args: ["run", model, ...Deno.args.slice(1)],
    cwd: new URL("../../", import.meta.url),
  }).spawn().status;
  Deno.exit(code);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...SEED_FLAGS,
    seconds: { type: "string", default: "" },
    twice: { type: "boolean", default: false },
    profile: { type: "string" },
    crashes: { type: "boolean", default: false },
    mutants: { type: "boolean", default: false },
  },
});
const subject = (positionals[0] ?? "raft") as Subject;
if (!Object.hasOwn(SUBJECTS, subject) || positionals.length > 1) {
  const names = [...OF_CLUSTERS.keys(), ...MODELS.keys(), ...Object.keys(SUBJECTS)];
  console.error(`What is simulated is one of ${names.join(", ")}`);
  Deno.exit(2);
}
if (values.crashes) {
  const { code } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--parallel", "--no-check", "--allow-read", "--allow-env", "--allow-sys"]
      .concat(CRASH_TESTS),
    cwd: new URL("../../", import.meta.url),
    env: { FELIX_EVERY_CRASH: "1" },
  }).spawn().status;
  Deno.exit(code);
}
if (values.mutants) Deno.exit(await tryMutants(subject, console.log) ? 0 : 1);

const { PROFILES } = subject === "raft" ? raftProfiles : replicationProfiles;
const seeds = await Promise.try(seedsOf, values, 200, PROFILES.length).catch(refuseFlag);
const seconds = Number(values.seconds || (subject === "raft" ? 60 : 20));

const started = performance.now();
const { twice, profile } = values;
const result = await simulateMany({ subject, seeds, seconds, twice, profile });
if (result.failed !== null) {
  console.error(`seed ${result.failed}: ${result.failure}`);
  const only = profile === undefined ? "" : ` --profile ${profile}`;
  const again =
    `deno task sim ${subject} --seed ${result.failed} --seeds 1 --seconds ${seconds}${only}`;
  console.error(`Again: ${again}`);
  Deno.exit(1);
}
const tookSeconds = (performance.now() - started) / 1000;
const { reports } = result;
const count = reports.length;
if (count === 1) console.log(reports[0]);
const sum = (of: "events" | "acknowledged" | "elections") =>
  reports.reduce((total, report) => total + report[of], 0);
const simulated = count * seconds * (twice ? 2 : 1);
console.log(
  `${sum("acknowledged")} operations, ${sum("elections")} elections, ${sum("events")} events; ` +
    `${Math.round(simulated / tookSeconds)} times as fast as real time`,
);
console.log(`${count} seeds passed`);
