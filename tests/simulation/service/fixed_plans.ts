// One plan for each fault that the service simulation has found. The gate runs them all. A plan
// whose fault is known must still fail, so that the list cannot outlive the fault.

import type { Plan } from "./plan.ts";

export interface FixedPlan {
  readonly plan: Plan;
  /** The seed with which the plan met its fault, if not 1. */
  readonly seed?: number;
  /** Set while the fault is not mended. */
  readonly known?: {
    /** Matches the fault's violations. */
    readonly violation: RegExp;
    /** Whether a drawn plan can meet the fault. */
    readonly affects: (plan: Plan) => boolean;
  };
}

const USUAL: Plan = {
  kinds: ["publish"],
  rate: 100,
  keys: 1,
  brokers: 3,
  roundTripMs: 40,
  deadline: 200,
  disturbance: "move",
  lastsMs: 500,
  readers: 16,
  downloadBytes: 4_000_000,
  residentMiB: 200,
  rest: "off",
  addresses: "all",
};

const ALONE: Plan = { ...USUAL, brokers: 1, disturbance: "reset" };
const CROWD: Plan = { ...ALONE, kinds: ["read"], rate: 20, disturbance: "crowd" };
const SLOW_WRITES: Plan = {
  ...ALONE,
  kinds: ["get", "put"],
  keys: 50,
  roundTripMs: 0,
  disturbance: "slowDisk",
  lastsMs: 3000,
};

export const FIXED_PLANS: Readonly<Record<string, FixedPlan>> = {
  "pace: hits of one busy key take one round trip": {
    plan: { ...ALONE, kinds: ["getOrSet"], roundTripMs: 150 },
  },
  "pace: touches of one key do not wait for each other": {
    plan: { ...ALONE, kinds: ["get", "touch"] },
  },
  "pace: puts and touches of a busy key do not wait for each other": {
    plan: { ...ALONE, kinds: ["put", "touch", "get"], rate: 400, deadline: 20 },
  },
  "pace: distant adds build no standing queue": {
    plan: { ...USUAL, kinds: ["add"], rate: 200, roundTripMs: 10 },
  },
  "continuity: a reset fails no read of a key that is being written": {
    plan: { ...ALONE, kinds: ["get", "put"], rate: 400 },
  },
  "recovery: a publisher with a short timeout outlives a restart": {
    plan: { ...ALONE, rate: 400, roundTripMs: 150, deadline: 5, disturbance: "restart" },
  },
  "recovery: touches with a short timeout outlive a crash": {
    plan: {
      ...USUAL,
      kinds: ["touch"],
      rate: 400,
      deadline: 5,
      disturbance: "crash",
      lastsMs: 500,
    },
  },
  "recovery: the reads and touches of a busy key catch up after a gap": {
    plan: { ...ALONE, kinds: ["get", "touch"], rate: 400, disturbance: "gap", lastsMs: 500 },
  },
  "recovery: puts and touches with a short timeout outlive a crash": {
    plan: {
      ...ALONE,
      kinds: ["put", "get", "touch"],
      rate: 400,
      deadline: 5,
      disturbance: "crash",
      lastsMs: 3000,
    },
  },
  "recovery: distant puts and touches with a short timeout outlive a drain": {
    seed: 2,
    plan: {
      ...USUAL,
      kinds: ["put", "touch", "get"],
      rate: 400,
      roundTripMs: 150,
      deadline: 5,
      disturbance: "drain",
    },
  },
  "recovery: a busy counter follows its leader": {
    plan: { ...USUAL, kinds: ["count"], rate: 400 },
  },
  "recovery: a distant producer with a short timeout outlives a drain": {
    plan: {
      ...USUAL,
      kinds: ["producer"],
      rate: 400,
      roundTripMs: 150,
      deadline: 5,
      disturbance: "drain",
    },
  },
  "recovery: distant adds that a crash has lost together back off only once": {
    plan: {
      ...USUAL,
      kinds: ["read", "add"],
      rate: 20,
      keys: 50,
      roundTripMs: 150,
      disturbance: "crash",
    },
  },
  "rest: a machine that returns from a drain comes to rest": {
    plan: { ...USUAL, kinds: ["read"], rate: 20, disturbance: "drain", rest: "none" },
  },
  "order: publishes keep their order in a move": {
    plan: { ...USUAL, rate: 400 },
  },
  "order: publishes with ids keep their order when the leader leaves the only address": {
    plan: { ...USUAL, kinds: ["withId"], addresses: "leader" },
  },
  "isolation: slow downloads delay no small read": {
    plan: CROWD,
  },
  "isolation: slow downloads delay no small read when memory is short": {
    plan: { ...CROWD, residentMiB: 340 },
  },
  "isolation: slow puts delay no get of another key": {
    plan: SLOW_WRITES,
  },
  "isolation: slow counts delay no distant get in a cluster": {
    plan: { ...SLOW_WRITES, kinds: ["get", "count"], brokers: 3, roundTripMs: 40 },
  },
  "rest: leaders stay although one shard makes its disk slow": {
    plan: { ...USUAL, kinds: ["read"], rate: 20, rest: "busyShard" },
  },
  "rest: leaders stay although each shard makes its disk slower": {
    plan: { ...USUAL, kinds: ["read"], rate: 20, rest: "eachShard" },
  },
};

/** Whether a violation in a run of `plan` is that of a known fault. */
export function isKnown(plan: Plan, violation: string): boolean {
  return Object.values(FIXED_PLANS)
    .some(({ known }) => known?.violation.test(violation) && known.affects(plan));
}
