// What placement does and would do (spec/controlplane.md §9.8).

import type { Rest } from "./http/rest.ts";
import type { ShardAssignment, ShardKey } from "./shards.ts";

/** A step that placement would take next. */
export interface PlanEntry extends ShardKey {
  /** `place`, `waiting`, `unplaceable` or a step of a move. */
  readonly action: string;
  /** The shard behind that step. */
  readonly assignment?: ShardAssignment;
  /** Why, for people. */
  readonly reason?: string;
}

/** A shard that is being moved, or given another copy. */
export interface Move extends ShardKey {
  /** The broker that serves it. */
  readonly leader: string;
  /** The broker that gets it or a copy of it. */
  readonly destination?: string;
  /** The broker that loses its copy. */
  readonly replacing?: string;
  /** How far it is. */
  readonly step: "staged" | "fenced" | "replacing" | "restoring";
  /** Why it moves. */
  readonly reason?: string;
  /** Milliseconds since 1970. */
  readonly startedAtMillis?: number;
  /** Generation of the assignment. */
  readonly generation: bigint;
  /** Records that the destination still lacks. */
  readonly lagRecords?: bigint;
  /** Whether the destination has everything. */
  readonly caughtUp: boolean;
  /** Whether the old leader has stopped. */
  readonly drained: boolean;
}

/** How many copies a shard has. */
export interface ShardCopies extends ShardKey {
  /** `null`: nobody serves it. */
  readonly leader: string | null;
  /** Copies that it should have, its leader's included. */
  readonly desiredReplicas: number;
  /** Copies that it has. */
  readonly currentReplicas: number;
  /** Whether it has too few, or one that is not in sync. */
  readonly underReplicated: boolean;
  /** Followers that are not known to be in sync. `unreported`: the leader has not reported. */
  readonly outOfSync?: readonly {
    readonly nodeId: string;
    readonly reason: "unreachable" | "lagging" | "unreported";
  }[];
  /** Nobody can serve it. */
  readonly unavailable?: true;
  /** Copies that do not follow any more. */
  readonly halted?: readonly {
    readonly nodeId: string;
    readonly reason: string;
    readonly generation: bigint;
    readonly sinceMillis: number;
  }[];
  /** The broker that is being given a copy. */
  readonly restoring?: string;
  /** More copies are asked for, and made once this feature is enabled. */
  readonly awaitsFeature?: string;
  /** What an operator can do, if the shard waits for brokers that are gone. */
  readonly remedy?: string;
}

/** The copies of all shards. */
export interface ReplicationReport {
  /** How many shards have too few. */
  readonly underReplicated: number;
  /** By shard. */
  readonly items: readonly ShardCopies[];
}

/** Placement. Needs `node.view` over the cluster, and `node.manage` to pause it. */
export interface Placement {
  /** What it would do next; what stays as it is, is left out. */
  plan(): Promise<readonly PlanEntry[]>;
  /** What is being moved. */
  moves(): Promise<readonly Move[]>;
  /** How many copies there are; `onlyLacking` leaves out shards that have enough. */
  replication(options?: { onlyLacking?: boolean }): Promise<ReplicationReport>;
  /** Whether it starts no moves by itself. */
  isPaused(): Promise<boolean>;
  /** Has it start no moves by itself; those under way go on. */
  pause(): Promise<void>;
  /** Has it move shards again. */
  resume(): Promise<void>;
}

/** Placement over `rest`. */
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
