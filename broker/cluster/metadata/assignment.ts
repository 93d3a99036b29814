// Shards and who serves them, as the control plane's API names them (spec/controlplane.md §3, §6).
// Rule: only what a broker acts on is here; what else an answer holds is ignored.

/** One shard of a stream or cache. */
export interface AssignmentKey {
  readonly tenant_id: string;
  readonly namespace: string;
  /** Name of the stream or cache. */
  readonly stream: string;
  readonly shard: number;
  readonly kind: "stream" | "cache";
}

/** Who serves a shard. */
export interface Assignment extends AssignmentKey {
  readonly leader: string;
  readonly replicas: readonly string[];
  readonly generation: number;
  readonly state: "assigning" | "active" | "draining";
  /** Who is to lead next. */
  readonly successor?: string;
  /** The successor counts for no majority yet. */
  readonly successor_is_learner?: boolean;
  readonly joining?: string;
  /** Nor does the one that joins. */
  readonly joining_is_learner?: boolean;
  /** The last generation whose records an operator gave up. */
  readonly abandoned_generation?: number;
  /** How a key picks its shard; absent: `modulo`. */
  readonly routing?: "modulo" | "jump_hash";
  /** Which data directory holds a copy, by broker. */
  readonly stores?: Readonly<Record<string, string>>;
}

/** One entry of the change feed. */
export interface AssignmentChange {
  readonly seq: number;
  readonly op: "assigned" | "updated" | "unassigned";
  readonly key: AssignmentKey;
  /** `null` when the shard has no broker any more. */
  readonly assignment: Assignment | null;
}

/** One text per shard; names hold no `/`. */
export function shardText(key: AssignmentKey): string {
  return `${key.tenant_id}/${key.namespace}/${key.stream}/${key.shard}/${key.kind}`;
}
