// Shard placement: plans, moves and replication status (spec/controlplane.md §9.8).

import type { Rest } from "./http/rest.ts";
import type { ShardAssignment, ShardKey } from "./shards.ts";

/** A step that placement would take next. */
export interface PlanEntry extends ShardKey {
  /**
   * The kind of step: `place` (a first assignment), `waiting`, `unplaceable`, or a step of a move
   * (spec/controlplane.md §9).
   */
  readonly action: string;
  /** The shard's assignment once this planned placement step has been taken. */
  readonly assignment?: ShardAssignment;
  /** Human-readable explanation. */
  readonly reason?: string;
}

/** A shard that is being moved or is gaining a replica. */
export interface Move extends ShardKey {
  /** The shard's current leader. */
  readonly leader: string;
  /** The broker that receives the shard or a replica of it. */
  readonly destination?: string;
  /** The broker whose replica is being replaced. */
  readonly replacing?: string;
  /** The current phase of the move. */
  readonly step: "staged" | "fenced" | "replacing" | "restoring";
  /** The reason for the move. */
  readonly reason?: string;
  /** Start time of the move, in milliseconds since 1970. */
  readonly startedAtMillis?: number;
  /** Generation of the assignment. */
  readonly generation: bigint;
  /** Records that the destination still lacks. */
  readonly lagRecords?: bigint;
  /** Whether the destination has all records. */
  readonly caughtUp: boolean;
  /** Whether the old leader has stopped serving the shard. */
  readonly drained: boolean;
}

/** A shard's replication status. */
export interface ShardCopies extends ShardKey {
  /** The leading broker; `null` if there is none. */
  readonly leader: string | null;
  /** Target number of replicas, leader included. */
  readonly desiredReplicas: number;
  /** Current number of replicas. */
  readonly currentReplicas: number;
  /** Whether the shard has too few replicas or an out-of-sync replica. */
  readonly underReplicated: boolean;
  /** Followers that are not known to be in sync. `unreported`: the leader has not reported. */
  readonly outOfSync?: readonly {
    readonly nodeId: string;
    readonly reason: "unreachable" | "lagging" | "unreported";
  }[];
  /** No broker can serve the shard. */
  readonly unavailable?: true;
  /** Replicas that have stopped replicating. */
  readonly halted?: readonly {
    readonly nodeId: string;
    readonly reason: string;
    readonly generation: bigint;
    readonly sinceMillis: number;
  }[];
  /** The broker that is receiving a new replica. */
  readonly restoring?: string;
  /** The fleet feature that must be enabled before the missing replicas are created. */
  readonly awaitsFeature?: string;
  /** A replica that is missing or drained would fill every disk that could take it. */
  readonly awaitsSpace?: true;
  /** With `awaitsSpace`: the total size of the replicas that are missing or drained. */
  readonly awaitedBytes?: number;
  /** The recommended action, if the shard is blocked on brokers that are gone. */
  readonly remedy?: string;
  /** The size of one replica, rounded up to whole MiB; absent until the leader reports it. */
  readonly bytes?: number;
  /** Records appended per second during the last few seconds, if that is known. */
  readonly recordsPerSecond?: number;
}

/** How the replicas of durable shards are spread over the machines. */
export interface Balance {
  /** Whether replicas are being moved. */
  readonly state: "paused" | "moving" | "resting";
  /** What the machines still lack of their shares; 0 if there is no move to make. */
  readonly remainingBytes: number;
  /** What each machine holds, and in `shareBytes` what it would if all disks were equally full. */
  readonly machines: readonly {
    readonly machine: string;
    readonly replicas: number;
    readonly bytes: number;
    readonly shareBytes: number;
  }[];
}

/** The replication status of all shards. */
export interface ReplicationReport {
  /** Number of under-replicated shards. */
  readonly underReplicated: number;
  /** One entry per shard. */
  readonly items: readonly ShardCopies[];
  /** The data on each machine. */
  readonly balance: Balance;
}

/** Placement. Needs `node.view` over the cluster, and `node.manage` to pause it. */
export interface Placement {
  /** The steps that placement would take next; unchanged shards are omitted. */
  plan(): Promise<readonly PlanEntry[]>;
  /** The moves in progress. */
  moves(): Promise<readonly Move[]>;
  /** Replication status; `onlyLacking` limits it to shards that lack a replica or disk space. */
  replication(options?: { onlyLacking?: boolean }): Promise<ReplicationReport>;
  /** Whether automatic moves are paused. */
  isPaused(): Promise<boolean>;
  /** Pauses automatic moves; moves in progress continue. */
  pause(): Promise<void>;
  /** Resumes automatic moves. */
  resume(): Promise<void>;
}

export function placementOver(rest: Rest): Placement {
  return {
    plan: async () => (await rest.get<{ items: PlanEntry[] }>("/v1/placement/plan")).items,
    moves: async () => (await rest.get<{ items: Move[] }>("/v1/shard-moves")).items,
    replication: ({ onlyLacking = false } = {}) =>
      rest.get("/v1/placement/replication", { query: { under_replicated: onlyLacking } }),
    isPaused: async () => (await rest.get<{ paused: boolean }>("/v1/shard-moves")).paused,
    async pause() {
      await rest.change("POST", "/v1/placement/pause");
    },
    async resume() {
      await rest.change("POST", "/v1/placement/resume");
    },
  };
}
