// What the leader of a shard says of its copies (spec/replication.md §17). Pure. Rule: a follower
// is caught up only by what it has answered at this generation.

import type { ShardKey } from "@felix/storage";
import type { AssignedShard } from "./assigned_shard.ts";
import type { LeadState } from "./replica_setup.ts";

/** A copy that cannot go on. */
export interface HaltedReplica {
  readonly node: string;
  readonly reason: "diverged" | "needs_bootstrap";
}

/** How far the copies of a shard are. */
export interface ShardReport {
  readonly shard: ShardKey;
  readonly generation: number;
  readonly caughtUp: readonly string[];
  /** One past the last record that each holds: the leader, and who was reached last. */
  readonly offsets: Readonly<Record<string, number>>;
  /** `null`: this broker is to lead and cannot. */
  readonly leaderOffset: number | null;
  /** Nothing is written any more, and the successor has it all. */
  readonly isDrained: boolean;
  readonly halted: readonly HaltedReplica[];
}

/** The report of a leader. Who takes a shard over needs the logs of its `groups` as well. */
export function reportOf(
  { shard, set, successor }: AssignedShard,
  lead: LeadState,
  groups: { isLevel(node: string): boolean },
): ShardReport {
  const { generation, isDraining, kept, mark, isQuiesced, followers } = lead;
  const needed = set.isQuorum && !isDraining ? mark : kept;
  // Before its first mark a leader cannot tell what was acknowledged; an empty log lacks nothing.
  const isKnown = kept === 0 || needed > 0;
  const reached = followers
    .filter(({ isReached, cursor }) => cursor.halted === null && (isReached || kept === 0))
    .map(({ node, cursor }) => [node, cursor.confirmed] as const);
  const caughtUp = reached.filter(([, held]) => isKnown && held >= needed).map(([node]) => node)
    .filter((node) => !isDraining || groups.isLevel(node));
  return {
    shard,
    generation,
    caughtUp,
    offsets: Object.fromEntries([[set.leader, kept], ...reached]),
    leaderOffset: kept,
    isDrained: isQuiesced && (successor === null || caughtUp.includes(successor)),
    // One that is being asked to begin anew would be given up just before it does.
    halted: followers.flatMap(({ node, cursor: { halted }, endRebuild }) =>
      halted === null || halted === "fenced" || endRebuild ? [] : [{ node, reason: halted }]
    ),
  };
}

/**
 * What two logs of a shard say together, `values` and its `counters`; `null`: they are not led at
 * one generation yet.
 */
export function joinReports(values: ShardReport, counters: ShardReport | null): ShardReport | null {
  if (values.generation !== counters?.generation) return null;
  const lost = [values, counters].find(({ leaderOffset }) => leaderOffset === null);
  if (lost !== undefined) return lost;
  const halted = counters.halted.filter(({ node }) => !values.halted.some((h) => h.node === node));
  return {
    ...values,
    caughtUp: values.caughtUp.filter((node) => counters.caughtUp.includes(node)),
    isDrained: values.isDrained && counters.isDrained,
    halted: [...values.halted, ...halted],
  };
}

/** The report of a leader whose copy does not let it lead: another one has to. */
export function reportOfLost({ shard, set: { generation, leader } }: AssignedShard): ShardReport {
  return {
    shard,
    generation,
    caughtUp: [],
    offsets: {},
    leaderOffset: null,
    isDrained: false,
    halted: [{ node: leader, reason: "needs_bootstrap" }],
  };
}
