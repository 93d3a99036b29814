// Shard assignments and operator-initiated moves (spec/controlplane.md §6, §9.8).

import { CursorError } from "../errors/classes.ts";
import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";
import type { KeyMapping } from "./streams.ts";
import { filtered, interruptible } from "../internal/iterators.ts";

/** Names a shard. */
export interface ShardKey {
  /** Whether the shard belongs to a stream or a cache. */
  readonly kind: "stream" | "cache";
  /** Tenant of the shard's stream or cache. */
  readonly tenant: string;
  /** Namespace of the shard's stream or cache. */
  readonly namespace: string;
  /** Name of the shard's stream or cache. */
  readonly name: string;
  /** The shard number, starting at 0. */
  readonly shard: number;
}

/** Identifies a shard; defaults to the client's tenant and namespace, and to kind `stream`. */
export type ShardRef =
  & Pick<ShardKey, "name" | "shard">
  & Partial<Omit<ShardKey, "name" | "shard">>;

/** The brokers assigned to a shard. */
export interface ShardAssignment extends ShardKey {
  /** The shard's current leader. */
  readonly leader: string;
  /** The followers; excludes the leader. */
  readonly replicas: readonly string[];
  /** Incremented on every change. */
  readonly generation: bigint;
  /** `draining` means that leadership is being handed over to another broker. */
  readonly state: "assigning" | "active" | "draining";
  /** The future leader, while the shard is being moved. */
  readonly successor?: string;
  /** The broker that is receiving a new replica. */
  readonly joining?: string;
  /** The broker whose replica `joining` replaces. */
  readonly replacing?: string;
  /** Start time of the move, in milliseconds since 1970. */
  readonly moveStartedAtMillis?: number;
  /** The reason for the move. */
  readonly moveReason?: "drain" | "balance" | "operator" | "replace" | "restore";
  /** The follower that an operator chose. Balancing does not copy a pinned shard. */
  readonly pinned?: string;
  /** How the stream's keys are spread over shards; absent for `modulo`. */
  readonly keyMapping?: KeyMapping;
  /** The leader restarted with a data directory that lacks the shard, and refuses to serve it. */
  readonly copyMissing?: true;
  /** Only in `list`: the replicas as the leader last reported them, leader first. */
  readonly copies?: readonly ShardReplicaInfo[];
}

/** The progress of one replica. */
export interface ShardReplicaInfo {
  /** The broker that holds the replica. */
  readonly nodeId: string;
  /** One past the replica's last record on disk; absent if the leader has not contacted it. */
  readonly durableOffset?: bigint;
  /** Why the replica has stopped replicating. */
  readonly halted?: "diverged" | "needs_bootstrap";
}

/** All assignments at one moment. */
export interface ShardSnapshot {
  /** One entry per shard. */
  readonly items: readonly ShardAssignment[];
  /** Sequence number of the next change; pass it to `watch`. */
  readonly nextSeq: bigint;
}

/** A change of an assignment. */
export interface ShardChange {
  /** Sequence number. */
  readonly seq: bigint;
  /** The kind of change. */
  readonly op: "assigned" | "updated" | "unassigned";
  /** The shard whose assignment changed. */
  readonly key: ShardKey;
  /** The assignment after the change; `null` if the shard is unassigned. */
  readonly assignment: ShardAssignment | null;
}

/** The result of an operator's move request. */
export interface MoveStep {
  /**
   * The step taken. `move` returns `stage` (copying began) or `fence` (the handover began);
   * `cancelMove` returns `cancel`, or `retake` if the handover had begun; `abandon` results in
   * `discard`, and `keep` in `keep`.
   */
  readonly step: string;
  /** The shard's assignment after this step. */
  readonly assignment: ShardAssignment;
  /** Set for a dry run, which changes nothing. */
  readonly dryRun?: true;
  /** Number of zones with a replica of the shard before this move step, if brokers have zones. */
  readonly zonesBefore?: number;
  /** Number of zones with a replica of the shard after this move step. */
  readonly zonesAfter?: number;
  /**
   * Set by `Shards.keep`: one past the last record that the surviving replica was known to hold.
   */
  readonly keptBelow?: number;
}

/** Shards. Needs `node.view` over the cluster, and `node.manage` to move them. */
export interface Shards {
  /** Lists the shard assignments of all tenants. */
  list(
    filter?: { leader?: string; name?: string; kind?: "stream" | "cache" },
  ): AsyncIterable<ShardAssignment>;
  /** Returns a consistent snapshot of all assignments. */
  snapshot(): Promise<ShardSnapshot>;
  /**
   * Streams changes from sequence number `since` until `signal` aborts, then rejects with its
   * reason. Each long poll waits up to `waitMs` (default 25 000).
   * @throws {CursorError} changes are no longer available: take another `snapshot()`
   */
  watch(
    since: bigint,
    options?: { waitMs?: number; signal?: AbortSignal },
  ): AsyncIterable<ShardChange>;
  /**
   * Moves a shard's leadership to broker `to`. With `replacing`, moves that follower's replica
   * instead, and pins the shard so that balancing does not undo the move.
   * @throws {AdminError} the code gives the reason
   */
  move(
    shard: ShardRef,
    to: string,
    options?: { dryRun?: boolean; replacing?: string | undefined },
  ): Promise<MoveStep>;
  /**
   * Cancels a move; the shard keeps its leader. If the shard is not moving, removes its pin.
   * @throws {AdminError} `not_moving`
   */
  cancelMove(shard: ShardRef): Promise<MoveStep>;
  /**
   * Resets a shard that has no surviving replica; its records are lost.
   * @throws {AdminError} `not_stranded` if a broker still holds the shard's records
   */
  abandon(shard: ShardRef): Promise<void>;
  /**
   * Recovers a shard from the replica on broker `node` after too many other replicas were lost
   * permanently. Records that only the lost replicas held are lost.
   * @throws {AdminError} `not_stranded` if the shard can be served without this recovery
   */
  keep(shard: ShardRef, node: string): Promise<MoveStep>;
}

const ASSIGNMENTS = "/v1/shard-assignments";
const MOVES = "/v1/shard-moves";

/** Implements `Shards`; `space` is the default namespace. */
export function shardsOver(rest: Rest, space: string): Shards {
  const keyOf = async (shard: ShardRef): Promise<ShardKey> => ({
    ...shard,
    kind: shard.kind ?? "stream",
    tenant: shard.tenant ?? await rest.tenant(),
    namespace: shard.namespace ?? space,
  });
  const change = async (
    method: "POST" | "DELETE",
    base: string,
    shard: ShardRef,
    keep?: string,
  ) => {
    const { kind, tenant, namespace, name, shard: number } = await keyOf(shard);
    const path = pathOf(base, tenant, namespace, name, number);
    return await rest.change<MoveStep>(method, path, { query: { kind, keep } });
  };
  return {
    list: ({ leader, name, kind } = {}) =>
      filtered(
        rest.pages<ShardAssignment>(ASSIGNMENTS, { leader }),
        (each) => (name ?? each.name) === each.name && (kind ?? each.kind) === each.kind,
      ),
    snapshot: () => rest.get(`${ASSIGNMENTS}/snapshot`),
    watch: (since, options = {}) => interruptible((ended) => changes(rest, since, options, ended)),
    async move(shard, destination, { dryRun = false, replacing } = {}) {
      const { tenant, name, ...key } = await keyOf(shard);
      const body = { ...key, tenantId: tenant, stream: name, destination, dryRun, replacing };
      const path = replacing === undefined ? MOVES : "/v1/follower-moves";
      return await rest.change("POST", path, { body });
    },
    cancelMove: (shard) => change("DELETE", MOVES, shard),
    async abandon(shard) {
      await change("POST", "/v1/placement/abandon", shard);
    },
    keep: (shard, node) => change("POST", "/v1/placement/abandon", shard, node),
  };
}

async function* changes(
  rest: Rest,
  since: bigint,
  options: { waitMs?: number; signal?: AbortSignal },
  ended: AbortSignal,
): AsyncGenerator<ShardChange, never, void> {
  const { waitMs = 25_000 } = options;
  const signal = AbortSignal.any([ended, options.signal ?? ended]);
  for (let next = since;;) {
    const query = { since: next, wait_ms: waitMs };
    const { items, nextSeq } = await rest.get<{ items: ShardChange[]; nextSeq: bigint }>(
      `${ASSIGNMENTS}/changes`,
      { query, waitMs, signal },
    );
    const available = items[0]?.seq ?? nextSeq;
    if (available !== next) {
      const message = `change ${next} is not available; the next available one is ${available}`;
      const code = available > next ? "cursor_too_old" : "cursor_in_future";
      const init = { message, operation: "shards.watch", requested: next, available };
      throw new CursorError(code, init);
    }
    yield* items;
    next += BigInt(items.length);
  }
}
