// Builds a leader's report of its replicas (spec/replication.md §17). Pure. Rule: a follower counts
// as caught up only by its responses at this generation.

import type { ShardKey } from "@felix/storage";
import type { AssignedShard } from "./assigned_shard.ts";
import type { Leader } from "./leading/leader.ts";
import type { FollowerState } from "./leading/log_shipper.ts";

/** A halted replica. */
export interface HaltedReplica {
  readonly node: string;
  readonly reason: "diverged" | "needs_bootstrap";
}

/** The progress of a shard's replicas. */
export interface ShardReport {
  readonly shard: ShardKey;
  readonly generation: number;
  readonly caughtUp: readonly string[];
  /** The end offset of the leader, and of each follower that responded to its last request. */
  readonly offsets: Readonly<Record<string, number>>;
  /** `null`: this broker is assigned to lead but cannot. */
  readonly leaderOffset: number | null;
  /** Size of all of the shard's logs on the leader: what a new replica has to copy. */
  readonly leaderBytes?: number;
  /** The sum of the offsets that a move's destination has reached in all logs: its progress. */
  readonly copyPosition?: number;
  /** Whether writes have stopped and the destination of a move, if any, has every record. */
  readonly isDrained: boolean;
  readonly halted: readonly HaltedReplica[];
  /** Present while a replica joins: the control plane's next step then waits for `caughtUp`. */
  readonly isAwaited?: true;
}

/** A report, and whether its shard is a stream's or a cache's. */
export interface ReportedShard {
  readonly kind: "stream" | "cache";
  readonly report: ShardReport;
}

/**
 * Builds a leader's replication report for the control plane, covering all logs of its shard.
 * `isIdle`: no request that the leader has accepted can still append.
 */
export function reportOf(
  { shard, successor, joining }: AssignedShard,
  leader: Leader,
  isIdle: boolean,
): ShardReport {
  const { set, shippers, state } = leader;
  const { generation, isDraining, isQuorum } = set;
  const { kept, followers } = state;
  const halts = new Map<string, HaltedReplica>();
  for (const { node, isVoter, isUnverified } of followers) {
    if (isVoter && isUnverified) halts.set(node, { node, reason: "needs_bootstrap" });
  }
  for (const follower of shippers.flatMap((shipper) => shipper.followers)) {
    const { node } = follower;
    const reason = haltOf(follower);
    if (reason && halts.get(node)?.reason !== "diverged") halts.set(node, { node, reason });
  }
  // Omit a caught-up learner that may have lost data, so that it is not promoted until verified.
  const awaitsProbe = (isUnverified: boolean | undefined, held: number): boolean =>
    isUnverified === true && held >= shippers[0]!.inherited;
  // List a follower only if it has also caught up on the shard's other logs, because the control
  // plane changes the replica set based on these offsets.
  const reached = followers.filter(({ node, isVoter, isReached, isUnverified, cursor }) =>
    !halts.has(node) && (isVoter || !leader.lacksHead(node)) &&
    !awaitsProbe(isUnverified, cursor.confirmed) && cursor.halted === null &&
    (isReached || kept === 0) &&
    shippers.slice(1).every((shipper) => shipper.holds(node, shipper.inherited))
  );
  // A voter without the oldest records must not lead, and is to be copied again. Until then it
  // stores and votes, so its offset still counts towards the majority that a set change needs.
  for (const { node, isVoter } of followers) {
    if (isVoter && leader.lacksHead(node)) halts.set(node, { node, reason: "diverged" });
  }
  const caughtUp = reached.filter(({ node, isVoter }) =>
    !halts.has(node) && shippers.every((shipper) => {
      if (isDraining || (!isQuorum && !isVoter)) return shipper.isInSync(node);
      const { highWatermark, inherited, recentTail } = shipper;
      return shipper.holds(node, isQuorum ? Math.max(highWatermark, inherited) : recentTail);
    })
  ).map(({ node }) => node);
  const offsets = reached.map(({ node, cursor }) => [node, cursor.confirmed] as const);
  const destination = successor ?? joining;
  const copyPosition = shippers.reduce(
    (sum, { followers }) =>
      sum + (followers.find(({ node }) => node === destination)?.cursor.confirmed ?? 0),
    0,
  );
  return {
    shard,
    generation,
    caughtUp,
    offsets: Object.fromEntries([[set.leader, kept], ...offsets]),
    leaderOffset: kept,
    leaderBytes: shippers.reduce((sum, { logBytes }) => sum + logBytes, 0),
    ...destination !== undefined && { copyPosition },
    isDrained: isDraining && isIdle && (successor === null || caughtUp.includes(successor)),
    halted: [...halts.values()],
    ...joining !== undefined && { isAwaited: true },
  };
}

function haltOf(follower: FollowerState): HaltedReplica["reason"] | null {
  const { cursor: { halted }, endRebuild, isQueued, isFailing, isVoter } = follower;
  // Do not report a follower as halted while it is being rebuilt, or the control plane would
  // replace it just before it recovers.
  const isRecovering = endRebuild || (isQueued && !isVoter);
  if (halted !== null && halted !== "fenced" && !isRecovering) return halted;
  return isFailing && isVoter ? "needs_bootstrap" : null;
}

/** The report of an assigned leader whose replica cannot lead, so that another is chosen. */
export function reportOfLost(
  { shard, set: { generation, leader } }: AssignedShard,
  reason: HaltedReplica["reason"] = "needs_bootstrap",
): ShardReport {
  return {
    shard,
    generation,
    caughtUp: [],
    offsets: {},
    leaderOffset: null,
    isDrained: false,
    halted: [{ node: leader, reason }],
  };
}

/**
 * The report with which a restarted leader asks the control plane for a new generation. It includes
 * the log's end offset, unlike the report of a broker that cannot lead at all.
 */
export function reportOfRestart(assigned: AssignedShard, tail: number): ShardReport {
  return { ...reportOfLost(assigned), offsets: { [assigned.set.leader]: tail } };
}
