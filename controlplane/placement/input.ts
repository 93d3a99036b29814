// What placement plans over and what it answers (spec/controlplane.md §9, §15). Rule: everything
// that a decision needs is here, so that a plan depends on nothing else, not even on the order of
// the lists.

import type {
  Cache,
  Node,
  ReplicaReport,
  ShardAssignment,
  ShardKey,
  Stream,
} from "../model/records.ts";

/** Streams bound to `source` may also be on brokers of `destination` (§9.2). */
export interface RegionBridge {
  readonly source: string;
  readonly destination: string;
}

/** Settings of placement (§15). */
export interface PlacementPolicy {
  readonly heartbeatIntervalMs: number;
  readonly expiryTimeoutMs: number;
  readonly regrantMarginMs: number;
  readonly bridges: readonly RegionBridge[];
  /** Most moves at a time; 0 starts nothing. */
  readonly maxConcurrentMoves: number;
  /** Most moves that one broker sends or receives; 0: no limit. */
  readonly maxMovesPerNode: number;
  /** Most records that a copy may lack when the shard is stopped for it. */
  readonly fenceMaxLagRecords: number;
  /** 0: a move is never given up for its age. */
  readonly moveTimeoutMs: number;
  /** How long a copy is missed before it is replaced; 0: never replaced. */
  readonly restoreAfterMs: number;
  /** How long a restored copy may stand still; 0: until the time-out of moves. */
  readonly restoreStallMs: number;
  /** Promote on a fenced shard only who a fresh report names, as upstream does. */
  readonly promoteRequireReport: boolean;
}

/** The defaults of §15. */
export const DEFAULT_PLACEMENT_POLICY: PlacementPolicy = {
  heartbeatIntervalMs: 5000,
  expiryTimeoutMs: 15_000,
  regrantMarginMs: 3750,
  bridges: [],
  maxConcurrentMoves: 1,
  maxMovesPerNode: 0,
  fenceMaxLagRecords: 1000,
  moveTimeoutMs: 1_800_000,
  restoreAfterMs: 300_000,
  restoreStallMs: 120_000,
  promoteRequireReport: false,
};

/** Where a joining copy stands, and since when (`join_progress.ts`). */
export interface JoinPosition {
  readonly generation: number;
  readonly offset: number;
  readonly since_millis: number;
}

/** Where a shard's log ended at two recent moments (`in_sync.ts`). */
export interface RecentTails {
  readonly generation: number;
  readonly older: { readonly offset: number; readonly atMillis: number };
  readonly newer: RecentTails["older"];
}

/** Everything that a plan depends on. */
export interface PlacementInput {
  readonly streams: readonly Stream[];
  readonly caches: readonly Cache[];
  /**
   * With the newest heartbeat times. They and `nowMillis` must be of one clock that is not set
   * back: now, minus how long the broker has been silent.
   */
  readonly nodes: readonly Node[];
  readonly assignments: readonly ShardAssignment[];
  /** A copy that went with its broker's volume is listed in `halted`, the leader's own too. */
  readonly reports: readonly ReplicaReport[];
  readonly policy: PlacementPolicy;
  readonly paused: boolean;
  /**
   * The feature that brokers have to have before streams, or caches, get more than one copy;
   * absent: none.
   */
  readonly copiesAwait?: { readonly stream?: string; readonly cache?: string };
  /** Whether brokers can hand a shard on; absent: they can. */
  readonly movesLeaders?: boolean;
  readonly nowMillis: number;
  /** Brokers that a broker cannot reach, by the broker that says so in a fresh heartbeat. */
  readonly suspects?: Readonly<Record<string, readonly string[]>>;
  /** Brokers that should not lead, because their clock is wrong or their disk is full. */
  readonly impaired?: ReadonlyMap<string, "clock" | "disk">;
  /** By the text of the shard's key. */
  readonly joinPositions?: ReadonlyMap<string, JoinPosition>;
  /** By the text of the shard's key; for listings only. */
  readonly recentTails?: ReadonlyMap<string, RecentTails>;
}

/** What a step does; the first line writes no move, the last one writes nothing. */
export type StepAction =
  | "place"
  | "stage"
  | "fence"
  | "cut_over"
  | "abandon"
  | "halted"
  | "timed_out"
  | "reseat"
  | "restore"
  | "admit"
  | "seat"
  | "stalled"
  | "cancel"
  | "retake"
  | "discard"
  | "keep"
  | "adopt"
  | "waiting"
  | "unplaceable";

/** What is to be done about one shard. */
export interface PlannedStep {
  readonly key: ShardKey;
  readonly action: StepAction;
  /**
   * What to write; absent when there is nothing to write. Its generation is a forecast: the state
   * machine numbers what it takes.
   */
  readonly assignment?: ShardAssignment;
  /** The generation that was planned from; `null`: the shard had no assignment. */
  readonly expected_generation: number | null;
  /** Why a shard waits or has no place. */
  readonly reason?: string;
}
