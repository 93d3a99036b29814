// Named fault profiles. A profile sets the frequency of faults; the seed picks times and targets.

import { DEFAULT_TIMING } from "@felix/raft";
import type { Timing } from "@felix/raft";

export type Fault =
  | "partition"
  | "crash"
  | "freeze"
  | "wipe"
  | "membership"
  | "transfer"
  | "slow_disk"
  | "hung_disk";

/** The conditions of a run. Times are in milliseconds. */
export interface Profile {
  readonly name: string;
  /** Fraction of messages that are lost; `doubled` is the fraction duplicated. */
  readonly lost: number;
  readonly doubled: number;
  /** Fraction of messages that are delayed, by at most `latestMs`. */
  readonly late: number;
  readonly latestMs: number;
  readonly faults: readonly Fault[];
  /** Probability that a member loses its disk or freezes just after persisting a vote or ack. */
  readonly struck: number;
  /** Maximum time between faults. */
  readonly pauseMs: number;
  /** Maximum downtime of a crashed process. */
  readonly restartMs: number;
  readonly timing: Timing;
  /** Maximum entries per message. */
  readonly batch: number;
  /** Maximum entries between snapshots; a purge leaves `snapshotKept` entries before a snapshot. */
  readonly snapshotEvery: number;
  readonly snapshotKept: number;
  /** Whether to run the real journal on a simulated disk, which is slower. */
  readonly journals: boolean;
}

const CALM: Profile = {
  name: "calm",
  lost: 0,
  doubled: 0,
  late: 0,
  latestMs: 3000,
  faults: [],
  struck: 0,
  pauseMs: 4000,
  restartMs: 5000,
  timing: DEFAULT_TIMING,
  batch: 4,
  snapshotEvery: 200,
  snapshotKept: 100,
  journals: false,
};

const ROUGH: Profile = { ...CALM, lost: 0.02, doubled: 0.02, late: 0.01 };

/** A fault profile in which members often start elections at once, and crash during them. */
const RIVALS: Profile = {
  ...ROUGH,
  late: 0.2,
  latestMs: 300,
  pauseMs: 500,
  restartMs: 100,
  timing: { heartbeatMs: 60, electionMinMs: 200, electionMaxMs: 260 },
};

/** All profiles; by default the seed selects one. */
export const PROFILES: readonly Profile[] = [
  CALM,
  { ...CALM, name: "lossy", lost: 0.2, doubled: 0.1, late: 0.03 },
  { ...ROUGH, name: "partition", faults: ["partition"], pauseMs: 2000 },
  { ...ROUGH, name: "crash", faults: ["crash"] },
  { ...ROUGH, name: "disk", faults: ["slow_disk", "hung_disk", "crash"], journals: true },
  { ...ROUGH, name: "freeze", faults: ["freeze", "transfer"] },
  { ...ROUGH, name: "membership", faults: ["membership", "crash", "partition"], pauseMs: 1000 },
  {
    ...ROUGH,
    name: "repairs",
    faults: ["membership", "membership", "membership", "transfer", "crash", "slow_disk"],
    pauseMs: 400,
    restartMs: 10_000,
    journals: true,
  },
  { ...ROUGH, name: "wipe", faults: ["wipe", "crash", "freeze"] },
  {
    ...ROUGH,
    name: "snapshots",
    faults: ["crash", "partition", "freeze"],
    snapshotEvery: 20,
    snapshotKept: 5,
    journals: true,
  },
  { ...RIVALS, name: "rivals", faults: ["crash", "partition", "slow_disk"] },
  {
    ...RIVALS,
    name: "forgetful rivals",
    latestMs: 1500,
    lost: 0.1,
    pauseMs: 1000,
    faults: ["partition", "freeze", "transfer", "transfer"],
    struck: 0.3,
  },
  {
    ...RIVALS,
    name: "short leads",
    batch: 1,
    pauseMs: 250,
    restartMs: 400,
    faults: ["crash", "partition"],
  },
  {
    ...ROUGH,
    name: "everything",
    lost: 0.05,
    faults: ["partition", "crash", "freeze", "wipe", "transfer", "slow_disk"],
    snapshotEvery: 50,
    snapshotKept: 20,
  },
];
