// Scripted runs of the simulated cluster. A test file in `scenarios/` exports them as `SCENARIOS`;
// the simulation's worker imports that file again to run one by name.

import type { ClusterSettings } from "../../cluster/replication/timing.ts";
import type { SimulatedCluster } from "./cluster.ts";
import type { Profile } from "./profile.ts";

/** A scenario's overrides of the default cluster (`SCENARIO_PROFILE`) and production settings. */
export interface Setup {
  readonly profile?: Partial<Profile>;
  readonly settings?: ClusterSettings;
  /** Unix time at which the scenario starts. */
  readonly startMs?: number;
  /** Virtual time that the scenario spends on purpose, beyond the usual limit. */
  readonly pausesMs?: number;
}

/** A test script for a simulated cluster that has live brokers and no streams; throws to fail. */
export interface Scenario extends Setup {
  run(cluster: SimulatedCluster): Promise<unknown>;
}

export type Scenarios = Readonly<Record<string, Scenario>>;

export interface ScenarioTask {
  /** URL of the file that exports the scenario. */
  readonly module: string;
  readonly name: string;
  readonly seed: number;
  readonly output: "none" | "logs";
}

export const SCENARIO_PROFILE: Profile = {
  brokers: 3,
  workers: 1,
  replicas: 3,
  consistency: "Quorum",
  fsync: "on_commit",
  segmentBytes: 65_536,
  latencyMs: 2,
  syncMs: 4,
  compactBytes: 0,
  restoreAfterMs: 300_000,
  claimMs: 30_000,
  tokenSeconds: 900,
  kafka: "off",
  distance: "off",
  eraseSeconds: 0,
};

/** The scenarios whose names contain one of the `|`-separated parts of `pattern`. */
export async function findScenarios(pattern: string): Promise<{ module: string; name: string }[]> {
  const directory = new URL("./scenarios/", import.meta.url);
  const found = [];
  for (const file of [...Deno.readDirSync(directory)].map(({ name }) => name).sort()) {
    if (!file.endsWith("_test.ts")) continue;
    const module = new URL(file, directory).href;
    for (const name of Object.keys((await import(module)).SCENARIOS)) {
      if (pattern.split("|").some((part) => name.includes(part))) found.push({ module, name });
    }
  }
  return found;
}
