// One run of the simulation, from a seed to a report.

import type { Report } from "../report.ts";
import { PROFILES } from "./profile.ts";
import type { Profile } from "./profile.ts";
import { injectFaults } from "./faults.ts";
import { CALM_END_MS, World } from "./world.ts";

/** Simulates a cluster for `seconds`; throws a `Violation` when a guarantee is violated. */
export function simulate(seed: number, seconds: number, profile?: Profile): Promise<Report> {
  const world = new World(seed, profile ?? PROFILES[seed % PROFILES.length]!);
  injectFaults(world, seconds * 1000 - CALM_END_MS);
  return world.run(seconds);
}

export function simulateProfile(seed: number, seconds: number, profile?: string): Promise<Report> {
  return simulate(seed, seconds, PROFILES.find(({ name }) => name === profile));
}
