// Shard assignments as the control plane's API returns them (spec/controlplane.md §3, §6). Only the
// fields that a broker uses are declared.

/** One shard of a stream or cache. */
export interface AssignmentKey {
  readonly tenant_id: string;
  readonly namespace: string;
  /** Name of the stream or cache. */
  readonly stream: string;
  readonly shard: number;
  readonly kind: "stream" | "cache";
}

export interface Assignment extends AssignmentKey {
  readonly leader: string;
  readonly replicas: readonly string[];
  readonly generation: number;
  readonly state: "assigning" | "active" | "draining";
  /** The destination of a move in progress. */
  readonly successor?: string;
  /** Whether the successor is a learner, which does not count towards a majority yet. */
  readonly successor_is_learner?: boolean;
  readonly joining?: string;
  /** Whether the joining replica is a learner, which does not count towards a majority yet. */
  readonly joining_is_learner?: boolean;
  /** The last generation whose records an operator chose to abandon. */
  readonly abandoned_generation?: number;
  /** How a key picks its shard; absent: `modulo`. */
  readonly routing?: "modulo" | "jump_hash";
  /** The id of the data directory that holds each replica, by broker. */
  readonly stores?: Readonly<Record<string, string>>;
}

export interface AssignmentChange {
  readonly seq: number;
  readonly op: "assigned" | "updated" | "unassigned";
  readonly key: AssignmentKey;
  /** The shard's new assignment; `null` if it has been unassigned. */
  readonly assignment: Assignment | null;
}

/** A unique string for a shard. Names contain no `/`. */
export function shardText(key: AssignmentKey): string {
  return `${key.tenant_id}/${key.namespace}/${key.stream}/${key.shard}/${key.kind}`;
}
