// Removes each safeguard in turn from a copy of the sources, and checks that the simulation or a
// scenario fails. Rule: a mutant is killed only by a check that passes without it, not by a crash.

import { join } from "@std/path";
import { fileURLToPath } from "node:url";
import { MUTANTS as BACKUP } from "./backup/mutants.ts";
import { MUTANTS as CLUSTER } from "./cluster/mutants.ts";
import { MUTANTS as MIRROR } from "./mirror/mutants.ts";
import type { Mutant } from "./mutant.ts";
import { MUTANTS as RAFT } from "./raft/mutants.ts";
import { MUTANTS as REPLICATION } from "./replication/mutants.ts";

/** For each simulation, the location of its safeguards and scenario tests. */
export const PLACES = {
  raft: { mutants: RAFT, folder: "raft", scenarios: "raft/scenarios_io_test.ts" },
  replication: {
    mutants: REPLICATION,
    folder: "broker/replication",
    scenarios: "broker/replication/",
  },
  cluster: { mutants: CLUSTER, folder: "broker", scenarios: "tests/simulation/cluster/scenarios" },
  mirror: { mutants: MIRROR, folder: "cli/mirror", scenarios: "cli/mirror/" },
  backup: {
    mutants: BACKUP,
    folder: "cli/backup",
    scenarios: "cli/backup/follow_test.ts",
  },
} as const;

type Subject = keyof typeof PLACES;

const ROOT = new URL("../../", import.meta.url);
/** The test code that the simulations import. */
const TESTS = ["cluster", "conformance", "history", "kafka", "simulation", "support"].map((name) =>
  `tests/${name}`
);
/** The simulation must fail within this many seeds. */
const SEEDS = 2000;
/** Seeds per cluster scenario. With a single seed, any timing change could let a mutant survive. */
const SCENARIO_SEEDS = 3;

/** How a seed, a cluster scenario and a test report a failure: the seed, if any, and the reason. */
const FAILURE = /^(?:seed (\d+): |FAILED (\d+): .*\n +|.* => .*\nerror: )(.*)/m;
/** Reasons which show that the mutated code is broken, and not that a guarantee was violated. */
const CRASH =
  /\b(?:Syntax|Reference|Type|Range)Error\b|NotCapable|Module not found|ran out of time/;

interface Failure {
  readonly seed: number;
  readonly reason: string;
}

/** The failed check in the output of a failed run. Throws if the run has only crashed. */
export function failureIn(output: string): Failure {
  const [, seed, scenarioSeed, reason] = FAILURE.exec(output) ?? [];
  if (reason === undefined || CRASH.test(reason)) throw new Error(`no check failed:\n${output}`);
  return { seed: Number(seed ?? scenarioSeed ?? 1), reason };
}

/** Deno's arguments for `count` seeds with `profile`, or without one for the scenario tests. */
function argumentsOf(subject: Subject, profile: string | null, seed: number, count = 1): string[] {
  const flags = ["--no-check", "--allow-read"];
  if (profile === null) return ["test", ...flags, "--fail-fast", PLACES[subject].scenarios];
  if (subject === "mirror" || subject === "backup") {
    const model = `${PLACES[subject].folder}/testing/main.ts`;
    return ["run", ...flags, model, "--fail-fast", `--seed=${seed}`, `--seeds=${count}`];
  }
  const selection = subject === "cluster" ? ["--fail-fast", "--scenario"] : ["--profile"];
  return ["run", ...flags, "--allow-env", "tests/simulation/main.ts", subject]
    .concat(`--seed=${seed}`, `--seeds=${count}`, selection, profile);
}

/** Runs Deno in `cwd`; resolves to `null` if every check passes. */
async function failureOf(args: string[], cwd: string): Promise<Failure | null> {
  const command = new Deno.Command(Deno.execPath(), { args, cwd, env: { NO_COLOR: "1" } });
  const { success, stdout, stderr } = await command.output();
  const utf8 = new TextDecoder();
  return success ? null : failureIn(utf8.decode(stdout) + utf8.decode(stderr));
}

/** Tries a mutant's own seed, and then all others. */
async function detect(subject: Subject, mutant: Mutant, folder: string): Promise<Failure | null> {
  using _change = change(subject, mutant, folder);
  const { profile, seed = 1 } = mutant;
  const failure = await failureOf(argumentsOf(subject, profile, seed), folder);
  if (failure !== null || profile === null) return failure;
  const count = subject === "cluster" ? SCENARIO_SEEDS : SEEDS;
  return await failureOf(argumentsOf(subject, profile, 1, count), folder);
}

async function copy(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true });
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (isDirectory) await copy(join(from, name), join(to, name));
    else await Deno.copyFile(join(from, name), join(to, name));
  }
}

/** Copies the sources to `folder`. */
async function prepare(folder: string): Promise<void> {
  const root = fileURLToPath(ROOT);
  const { workspace } = JSON.parse(await Deno.readTextFile(join(root, "deno.json")));
  for (const part of [...workspace, ...TESTS]) {
    await copy(join(root, part), join(folder, part));
  }
  for (const file of ["deno.json", "deno.lock", "testing.ts"]) {
    await Deno.copyFile(join(root, file), join(folder, file));
  }
}

/** Applies a mutant until the result is disposed. */
function change(subject: Subject, mutant: Mutant, folder: string): Disposable {
  const { name, file, from, to } = mutant;
  const path = join(folder, PLACES[subject].folder, file);
  const parts = Deno.readTextFileSync(path).split(from);
  if (parts.length !== 2) throw new Error(`${name}: ${file} does not hold its text exactly once`);
  Deno.writeTextFileSync(path, parts.join(to));
  return { [Symbol.dispose]: () => Deno.writeTextFileSync(path, parts.join(from)) };
}

/** Tries every mutant and prints the result; resolves to whether all were detected. */
export async function tryMutants(
  subject: Subject,
  print: (line: string) => void,
  mutants: readonly Mutant[] = PLACES[subject].mutants,
): Promise<boolean> {
  // One copy for all mutants, so that Deno transpiles each unchanged file once.
  const folder = await Deno.makeTempDir({ prefix: "felix-mutant-" });
  try {
    await prepare(folder);
    const passedControls = new Set<string>();
    let survivors = 0;
    for (const mutant of mutants) {
      const failure = await detect(subject, mutant, folder).catch((cause) => {
        throw new Error(`the mutant "${mutant.name}" does not run`, { cause });
      });
      if (failure === null) {
        survivors++;
        print(`SURVIVED  ${mutant.name}`);
        continue;
      }
      const control = argumentsOf(subject, mutant.profile, failure.seed);
      const command = `deno ${control.join(" ")}`;
      if (!passedControls.has(command) && await failureOf(control, folder) !== null) {
        throw new Error(`${command} fails without any mutation`);
      }
      passedControls.add(command);
      print(`killed    ${mutant.name}\n          ${failure.reason}`);
      if (failure.seed !== (mutant.seed ?? 1)) {
        print(`          To save the search, give it \`seed: ${failure.seed}\`.`);
      }
    }
    print(`${survivors} of ${mutants.length} mutants survived`);
    return survivors === 0;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
