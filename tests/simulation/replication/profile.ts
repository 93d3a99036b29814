// Named fault profiles. A profile sets the kinds and frequency of faults; the seed picks times and
// targets.

export type Trouble =
  | "kill"
  | "power"
  | "partition"
  | "freeze"
  | "slow_disk"
  | "wipe"
  | "full"
  | "damage"
  | "rot"
  | "resize";

/** The conditions of a run. Times are in milliseconds. */
export interface Profile {
  readonly name: string;
  readonly troubles: readonly Trouble[];
  /** Maximum time between faults. */
  readonly pauseMs: number;
  /** Maximum downtime of a broker. */
  readonly restartMs: number;
  /** Fractions of messages between brokers that are lost and delayed. */
  readonly lost: number;
  readonly late: number;
  /** Maximum delay until a broker learns of an assignment. */
  readonly newsMs: number;
  /** Numbers of brokers and of replicas. */
  readonly brokers: number;
  readonly copies: number;
  /** Initial replication factor, if different: the stream is then patched under load. */
  readonly firstCopies?: number;
  /** Size limit for retention; 0 disables it. */
  readonly keptBytes: number;
  /** If set, clients also write commits, trims and records with headers. */
  readonly hasAllForms?: true;
}

const ROUGH: Profile = {
  name: "lossy",
  troubles: [],
  pauseMs: 1500,
  restartMs: 3000,
  lost: 0.05,
  late: 0.05,
  newsMs: 2,
  brokers: 3,
  copies: 3,
  keptBytes: 0,
};

/** All profiles; by default the seed selects one. */
export const PROFILES: readonly Profile[] = [
  ROUGH,
  { ...ROUGH, name: "kill", troubles: ["kill"] },
  { ...ROUGH, name: "power", troubles: ["power"], pauseMs: 800 },
  { ...ROUGH, name: "flicker", troubles: ["power", "slow_disk"], pauseMs: 400, restartMs: 300 },
  { ...ROUGH, name: "partition", troubles: ["partition"] },
  { ...ROUGH, name: "late news", troubles: ["partition"], lost: 0.2, newsMs: 3000, pauseMs: 700 },
  { ...ROUGH, name: "freeze", troubles: ["freeze"] },
  { ...ROUGH, name: "rivals", troubles: ["partition", "freeze", "power"], pauseMs: 400 },
  { ...ROUGH, name: "disk", troubles: ["slow_disk", "full", "power", "damage"] },
  {
    ...ROUGH,
    name: "retention",
    troubles: ["power", "partition"],
    restartMs: 8000,
    keptBytes: 300,
  },
  { ...ROUGH, name: "forms", troubles: ["power", "partition"], pauseMs: 700, hasAllForms: true },
  { ...ROUGH, name: "spare", troubles: ["kill", "partition"], brokers: 4, restartMs: 8000 },
  { ...ROUGH, name: "pair", troubles: ["power", "partition"], copies: 2 },
  { ...ROUGH, name: "grow", troubles: ["power", "partition"], firstCopies: 1 },
  { ...ROUGH, name: "resize", troubles: ["resize", "power"] },
  { ...ROUGH, name: "wipe", troubles: ["wipe"], pauseMs: 6000 },
  { ...ROUGH, name: "rot", troubles: ["rot"], pauseMs: 6000 },
  { ...ROUGH, name: "wiped_pair", troubles: ["wipe"], pauseMs: 6000, copies: 2 },
  {
    ...ROUGH,
    name: "everything",
    troubles: ["kill", "power", "partition", "freeze", "slow_disk", "full"],
    brokers: 5,
    keptBytes: 3000,
  },
];
