// The simulated runs of one seed. The simulation's worker runs each in a cluster of its own.

import type { Scenario } from "../cluster/scenario.ts";
import { compareCalls } from "./calls/scenario.ts";
import { runDurations } from "./durations/scenario.ts";

export interface Run {
  readonly part: "calls" | "durations" | "control";
  readonly brokers: 1 | 3;
  /** Only the rows whose names contain this text run. */
  readonly only: string;
}

export interface MaintenanceTask {
  readonly seed: number;
  readonly run: Run;
  readonly output: "none" | "logs";
}

/** The defaults of the settings that the simulated brokers otherwise shorten. */
const DEFAULTS = { FELIX_GROUP_MAX_ATTEMPTS: "5", FELIX_DURABLE_SCRUB_INTERVAL_SECONDS: "3600" };

export function maintenanceScenario({ part, brokers, only }: Run): Scenario {
  return {
    profile: { brokers, replicas: brokers },
    settings: { brokers: DEFAULTS },
    run: (cluster) =>
      part === "calls"
        ? compareCalls(cluster, only)
        : runDurations(cluster, only, part === "durations"),
  };
}
