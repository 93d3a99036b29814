// Who serves which shard, and how an operator moves one (spec/controlplane.md §6, §9.8).

import { CursorError } from "../errors/classes.ts";
import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";
import type { KeyMapping } from "./streams.ts";

/** Names a shard. */
export interface ShardKey {
  /** Whose shard it is. */
  readonly kind: "stream" | "cache";
  /** Tenant of its stream or cache. */
  readonly tenant: string;
  /** Namespace of its stream or cache. */
  readonly namespace: string;
  /** Its stream or cache. */
  readonly name: string;
  /** Its number, from 0. */
  readonly shard: number;
}

/** Names a shard where the client's tenant and namespace, and `stream`, go without saying. */
export type ShardRef =
  & Pick<ShardKey, "name" | "shard">
  & Partial<Omit<ShardKey, "name" | "shard">>;

/** Who serves a shard. */
export interface ShardAssignment extends ShardKey {
  /** The broker that serves it. */
  readonly leader: string;
  /** The brokers that keep copies, without the leader. */
  readonly replicas: readonly string[];
  /** One more with every change. */
  readonly generation: bigint;
  /** `draining`: it is between two leaders. */
  readonly state: "assigning" | "active" | "draining";
  /** The next leader, while it moves. */
  readonly successor?: string;
  /** A broker that is being given a copy. */
  readonly joining?: string;
  /** The one that loses its copy to it. */
  readonly replacing?: string;
  /** Milliseconds since 1970. */
  readonly moveStartedAtMillis?: number;
  /** Why it moves. */
  readonly moveReason?: "drain" | "balance" | "operator" | "replace" | "restore";
  /** Of a stream whose mapping is not `modulo`. */
  readonly keyMapping?: KeyMapping;
  /** The leader came with another data directory than the one with its copy, and refuses it. */
  readonly copyMissing?: true;
  /** In `list`: each copy as the leader last reported it, its own first. */
  readonly copies?: readonly ShardReplicaInfo[];
}

/** How far a copy of a shard is. */
export interface ShardReplicaInfo {
  /** The broker that keeps it. */
  readonly nodeId: string;
  /** One past its last record on disk. Absent: its leader has not reached it. */
  readonly durableOffset?: bigint;
  /** Why it does not follow any more. */
  readonly halted?: "diverged" | "needs_bootstrap";
}

/** All assignments at one moment. */
export interface ShardSnapshot {
  /** By shard. */
  readonly items: readonly ShardAssignment[];
  /** Number of the next change: where `watch` goes on. */
  readonly nextSeq: bigint;
}

/** A change of an assignment. */
export interface ShardChange {
  /** Its number. */
  readonly seq: bigint;
  /** What happened. */
  readonly op: "assigned" | "updated" | "unassigned";
  /** Which shard. */
  readonly key: ShardKey;
  /** As it is since; `null`: nobody serves it. */
  readonly assignment: ShardAssignment | null;
}

/** What an operator's wish leads to. */
export interface MoveStep {
  /** `stage`, `fence`, `cancel`, `retake`, `discard` or `keep`. */
  readonly step: string;
  /** The shard behind that step. */
  readonly assignment: ShardAssignment;
  /** Nothing was done. */
  readonly dryRun?: true;
  /** How many zones have a copy before it, where brokers have zones. */
  readonly zonesBefore?: number;
  /** And behind it. */
  readonly zonesAfter?: number;
  /** One past the newest record that the kept copy was last known to hold. */
  readonly keptBelow?: number;
}

/** Shards. Needs `node.view` over the cluster, and `node.manage` to move them. */
export interface Shards {
  /** Who serves what, by shard; of all tenants. */
  list(
    filter?: { leader?: string; name?: string; kind?: "stream" | "cache" },
  ): AsyncIterable<ShardAssignment>;
  /** The same as of one moment. */
  snapshot(): Promise<ShardSnapshot>;
  /**
   * Changes from number `since` on, as they come, until `signal` says stop: then it rejects with
   * the signal's reason. One question waits up to `waitMs` (25 000) for an answer.
   * @throws {CursorError} changes in between are gone: take another `snapshot()`
   */
  watch(
    since: bigint,
    options?: { waitMs?: number; signal?: AbortSignal },
  ): AsyncIterable<ShardChange>;
  /** Has broker `to` lead a shard. @throws {AdminError} the code says what is in the way */
  move(shard: ShardRef, to: string, options?: { dryRun?: boolean }): Promise<MoveStep>;
  /** Ends a move: the shard stays where it was. @throws {AdminError} `not_moving` */
  cancelMove(shard: ShardRef): Promise<MoveStep>;
  /**
   * Begins a shard anew whose records nobody holds any more: they are lost.
   * @throws {AdminError} `not_stranded` somebody holds them
   */
  abandon(shard: ShardRef): Promise<void>;
  /**
   * Goes on with the copy that broker `node` has, because too many others are gone for good: what
   * only they had is lost.
   * @throws {AdminError} `not_stranded` the shard can be served without that
   */
  keep(shard: ShardRef, node: string): Promise<MoveStep>;
}

const ASSIGNMENTS = "/v1/shard-assignments";
const MOVES = "/v1/shard-moves";

/** Shards over `rest`, in `space` where nothing else is said. */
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
    async *list({ leader, name, kind } = {}) {
      for await (const each of rest.pages<ShardAssignment>(ASSIGNMENTS, { leader })) {
        const isMeant = (name ?? each.name) === each.name && (kind ?? each.kind) === each.kind;
        if (isMeant) yield each;
      }
    },
    snapshot: () => rest.get(`${ASSIGNMENTS}/snapshot`),
    watch: (since, options = {}) => changes(rest, since, options),
    async move(shard, destination, { dryRun = false } = {}) {
      const { tenant, name, ...key } = await keyOf(shard);
      const body = { ...key, tenantId: tenant, stream: name, destination, dryRun };
      return await rest.change("POST", MOVES, { body });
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
  { waitMs = 25_000, signal }: { waitMs?: number; signal?: AbortSignal },
): AsyncGenerator<ShardChange, never, void> {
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
