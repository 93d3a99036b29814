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
