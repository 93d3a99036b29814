// Named fault profiles. A profile sets the kinds and frequency of faults; the seed picks times and
// targets.

export type Fault =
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
  readonly faults: readonly Fault[];
  /** Maximum time between faults. */
  readonly pauseMs: number;
  /** Maximum downtime of a broker. */
  readonly restartMs: number;
  /** Fraction of messages between brokers that are lost; `late` is the fraction delayed. */
  readonly lost: number;
  readonly late: number;
  /** Maximum delay until a broker learns of an assignment. */
  readonly newsMs: number;
  /** Number of brokers; `copies` is the replication factor. */
  readonly brokers: number;
  readonly copies: number;
  /** The replication factor to start with; the run changes it to `copies` under load. */
  readonly firstCopies?: number;
  /** Size limit for retention, which the run then keeps changing; 0 disables retention. */
  readonly retentionBytes: number;
  /** If set, clients also write commits, trims and records with headers. */
  readonly hasAllForms?: true;
}

const ROUGH: Profile = {
  name: "lossy",
  faults: [],
  pauseMs: 1500,
  restartMs: 3000,
  lost: 0.05,
  late: 0.05,
  newsMs: 2,
  brokers: 3,
  copies: 3,
  retentionBytes: 0,
};

/** All profiles; by default the seed selects one. */
export const PROFILES: readonly Profile[] = [
  ROUGH,
  { ...ROUGH, name: "kill", faults: ["kill"] },
  { ...ROUGH, name: "power", faults: ["power"], pauseMs: 800 },
  { ...ROUGH, name: "flicker", faults: ["power", "slow_disk"], pauseMs: 400, restartMs: 300 },
  { ...ROUGH, name: "partition", faults: ["partition"] },
  { ...ROUGH, name: "late news", faults: ["partition"], lost: 0.2, newsMs: 3000, pauseMs: 700 },
  { ...ROUGH, name: "freeze", faults: ["freeze"] },
  { ...ROUGH, name: "rivals", faults: ["partition", "freeze", "power"], pauseMs: 400 },
  { ...ROUGH, name: "disk", faults: ["slow_disk", "full", "power", "damage"] },
  {
    ...ROUGH,
    name: "retention",
    faults: ["power", "partition"],
    restartMs: 8000,
    retentionBytes: 300,
  },
  { ...ROUGH, name: "forms", faults: ["power", "partition"], pauseMs: 700, hasAllForms: true },
  { ...ROUGH, name: "spare", faults: ["kill", "partition"], brokers: 4, restartMs: 8000 },
  { ...ROUGH, name: "pair", faults: ["power", "partition"], copies: 2 },
  { ...ROUGH, name: "grow", faults: ["power", "partition"], firstCopies: 1 },
  { ...ROUGH, name: "resize", faults: ["resize", "power"] },
  { ...ROUGH, name: "wipe", faults: ["wipe"], pauseMs: 6000 },
  { ...ROUGH, name: "rot", faults: ["rot"], pauseMs: 6000 },
  { ...ROUGH, name: "wiped_pair", faults: ["wipe"], pauseMs: 6000, copies: 2 },
  {
    ...ROUGH,
    name: "everything",
    faults: ["kill", "power", "partition", "freeze", "slow_disk", "full"],
    brokers: 5,
    retentionBytes: 3000,
  },
];
