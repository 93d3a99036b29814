// Describes a shard for an operator (spec/wire.md §4.11). Pure. Rule: there is a `reason` exactly
// when the assignment or the replica prevents this broker from serving the shard.

import type { ShardReplica, ShardView } from "@felix/wire";
import type { ReplicaStatus } from "../../replication/mod.ts";
import type { Assignment } from "./assignment.ts";

/** What a broker knows about an assigned shard. */
export interface KnownShard {
  readonly self: string;
  readonly assignment: Assignment;
  /** Whether the shard's records are in this broker's data directory. */
  readonly isHeld: boolean;
  readonly isServed: boolean;
  /** The status of this broker's replica; `null` if it has none. */
  readonly replica: ReplicaStatus | null;
  /** The time left of the broker's lease; 0: it has lapsed. */
  readonly leaseMs: number;
}

type Lead = NonNullable<ReplicaStatus["lead"]>;

/** Builds the fields of a `ShardView` that come from the cluster rather than the catalog. */
export function shardView(known: KnownShard): Partial<ShardView> {
  const { assignment: { leader, replicas, state, successor }, replica, leaseMs } = known;
  const generation = BigInt(known.assignment.generation);
  const next = successor === undefined ? {} : { successor };
  const { lead = null, ends = null } = replica ?? {};
  return {
    ...roleOf(known),
    generation: lead === null ? generation : BigInt(lead.generation),
    assignment: { generation, leader, replicas, draining: state === "draining", ...next },
    lease: { held: leaseMs > 0, remaining_ms: BigInt(Math.ceil(leaseMs)) },
    ...(ends === null ? {} : {
      tail: BigInt(ends.tail),
      committed: BigInt(ends.committed),
      accepted_generation: BigInt(ends.acceptedGeneration),
    }),
    replicas: lead?.followers.map((follower) => replicaOf(follower, lead)) ?? [],
  };
}

function roleOf(known: KnownShard): Partial<ShardView> {
  const { self, assignment: { leader, replicas }, isHeld, isServed, replica, leaseMs } = known;
  const failure = replica?.failure ?? null;
  if (leader !== self) {
    const role = replicas.includes(self) ? "follower" : "none";
    const phase = failure === null ? { phase: "unassigned" } : { phase: "failed", detail: failure };
    return { role, reason: "not_assigned_here", ...phase };
  }
  const role = "leader";
  const detail = isHeld ? failure : "its records are in another data directory";
  if (detail !== null) return { role, phase: "failed", reason: "failed", detail };
  const phase = replica?.phase ?? "opening";
  if (isServed && phase !== "draining") return { role };
  if (phase === "fencing" && replica?.lead && leaseMs === 0) {
    return { role, phase: "active", reason: "lease_lapsed" };
  }
  // Report `opening` for a leader that is active but not serving yet: it is still loading a cache.
  const reason = phase === "active" ? "opening" : phase;
  return { role, phase: reason, reason };
}

function replicaOf(follower: Lead["followers"][number], { kept }: Lead): ShardReplica {
  const { node, isVoter, isReached, cursor: { confirmed, halted } } = follower;
  const lag = Math.max(0, kept - confirmed);
  const moving = isVoter ? "shipping" : "copying";
  return {
    node_id: node,
    role: isVoter ? "follower" : "learner",
    next_offset: BigInt(confirmed),
    lag: BigInt(lag),
    fence: halted !== "fenced" && (isReached || confirmed > 0),
    ...(halted === null
      ? { state: isReached || lag === 0 ? moving : "stalled" }
      : { state: "halted", halted }),
  };
}
