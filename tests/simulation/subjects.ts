// The simulations by name.

import type { Report } from "./report.ts";

/** Runs a seed for `seconds` of simulated time; throws when a guarantee is violated. */
export type Simulate = (seed: number, seconds: number, profile?: string) => Promise<Report>;

/** The simulations; each loads only what it needs. */
export const SUBJECTS = {
  raft: async (): Promise<Simulate> => (await import("./raft/simulate.ts")).simulateProfile,
  replication: async (): Promise<Simulate> =>
    (await import("./replication/simulate.ts")).simulateProfile,
} as const;

export type Subject = keyof typeof SUBJECTS;

/** The simulations against a model, by their programs, which need no permissions. */
export const MODELS: ReadonlyMap<string, string> = new Map([
  ["backup", "cli/backup/testing/main.ts"],
  ["mirror", "cli/mirror/testing/main.ts"],
]);

/** The tests that `--crashes` runs in full. Any other run of them tries a sample of the faults. */
export const CRASH_TESTS: readonly string[] = [
  "tests/simulation/storage",
  "tests/simulation/raft/journal_test.ts",
  "broker/catalog/batches_crash_io_test.ts",
  "broker/core/queue/disk_faults_slow_test.ts",
];
