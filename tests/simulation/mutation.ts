// Removes each safeguard in turn from a copy of the sources, and checks that the simulation or a
// scenario fails.

import { join } from "@std/path";
import { fileURLToPath } from "node:url";
import { MUTANTS as CLUSTER } from "./cluster/mutants.ts";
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

/**
 * Whether the mutated sources in `folder` fail the scenario tests or, if `profile` is set, a
 * simulation with that profile.
 */
async function isNoticed(
  subject: Subject,
  profile: string | null,
  folder: string,
  seeds = SEEDS,
): Promise<boolean> {
  const selection = subject === "cluster"
    ? ["--fail-fast", "--seeds", `${SCENARIO_SEEDS}`, "--scenario"]
    : ["--seeds", `${seeds}`, "--profile"];
  const args = profile === null
    ? ["test", "--no-check", "--allow-read", PLACES[subject].scenarios]
    : ["run", "--no-check", "--allow-read", "--allow-env", "tests/simulation/main.ts"]
      .concat(subject, selection, profile);
  const command = new Deno.Command(Deno.execPath(), { args, cwd: folder, stderr: "null" });
  const { success, stdout } = await command.output();
  if (subject !== "cluster" || success) return !success;
  const output = new TextDecoder().decode(stdout);
  if (!output.includes("FAILED") || output.includes("SyntaxError")) {
    throw new Error(`the scenario "${profile}" did not run: ${output}`);
  }
  return true;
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
  for (const part of [...workspace, "testing", ...TESTS]) {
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
): Promise<boolean> {
  const { mutants } = PLACES[subject];
  const controls = subject === "cluster"
    ? [mutants.map(({ profile }) => profile).join("|")]
    : [null, "power"];
  // One copy for all mutants, so that Deno transpiles each unchanged file once.
  const folder = await Deno.makeTempDir({ prefix: "felix-mutant-" });
  try {
    await prepare(folder);
    for (const profile of controls) {
      if (!await isNoticed(subject, profile, folder, 10)) continue;
      throw new Error(`${profile ?? "a scenario"} fails without any mutation`);
    }
    let survivors = 0;
    for (const mutant of mutants) {
      using _change = change(subject, mutant, folder);
      const noticed = await isNoticed(subject, mutant.profile, folder);
      if (!noticed) survivors++;
      print(`${noticed ? "killed  " : "SURVIVED"}  ${mutant.name}`);
    }
    print(`${survivors} of ${mutants.length} mutants survived`);
    return survivors === 0;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
