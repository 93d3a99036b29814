// Rewrites the metadata of a cluster for the machines that are left (spec/operations.md §16.2).
// Pure. Rules: no shard is reset to empty, and every assignment gets a generation that no replica
// can have seen, even one that is newer than this metadata.

import { machineOf } from "@felix/service";
import type { ShardAssignment } from "../model/records.ts";
import { assign } from "../placement/decision.ts";
import { members } from "../placement/evidence.ts";
import { addCredential } from "../state/commands/credential_commands.ts";
import { bareShardKey, shardKey } from "../state/metadata.ts";
import type { Metadata } from "../state/metadata.ts";
import { removalOf } from "../state/removed_members.ts";
import { applySetting } from "../state/commands/setting_commands.ts";
import { isStoredOnDisk } from "../state/commands/shard_commands.ts";

/**
 * Added to every generation in a recovery. Exceeds the generations that a shard can go through
 * between a backup and the cluster's loss.
 */
export const GENERATION_GAP = 1_000_000;

/** The brokers and members that survive a recovery. */
export interface Survivors {
  /** The broker id of the machine being recovered. */
  readonly node: string;
  /** Id of that broker's data directory; `null` if it has none. */
  readonly storeId: string | null;
  /** Data directory ids of the machine's other workers, by node id. */
  readonly workerStores?: ReadonlyMap<string, string | null>;
  /** The broker's credential, read from its own file, which may be newer than the metadata. */
  readonly credential: { readonly tenant_id: string; readonly secret_hash: string };
  /** Other brokers that still have their data. */
  readonly kept: readonly string[];
  /** Ids of the control-plane members that may never return. */
  readonly removedMembers: readonly number[];
}

/** The outcome of a recovery for one durable shard. */
export interface ShardOutcome {
  /** `TENANT/NAMESPACE/NAME/NUMBER`. */
  readonly shard: string;
  readonly kind: "stream" | "cache";
  /**
   * What survives: the last known `leader`, only a `follower`, only a `partial` replica that was
   * still being built, or nothing (`unavailable`).
   */
  readonly state: "leader" | "follower" | "partial" | "unavailable";
  /** The remaining replicas were last reported to hold the records before this offset. */
  readonly knownOffset?: number;
}

/** The brokers that were removed, and the durable shards. */
export interface MetadataOutcome {
  readonly removedBrokers: readonly string[];
  readonly shards: readonly ShardOutcome[];
}

/** Prefix of the permission that marks a broker's credential; the broker's id follows it. */
const OWN_NODE = "node.manage:node:";

/** The brokers that have registered or have a credential. */
export function knownBrokers(state: Metadata): string[] {
  const named = [...state.credentials.values()].flatMap(({ permissions }) =>
    brokersOf(permissions)
  );
  return [...new Set([...state.nodes.values().map(({ node_id }) => node_id), ...named])].sort();
}

function brokersOf(permissions: readonly string[]): string[] {
  return permissions.filter((text) => text.startsWith(OWN_NODE) && !text.endsWith("*"))
    .map((text) => text.slice(OWN_NODE.length));
}

/** Rewrites the cluster metadata in `state` so that it uses only the surviving machines. */
export function recoverMetadata(
  state: Metadata,
  survivors: Survivors,
  nowMs: number,
): MetadataOutcome {
  const left = [survivors.node, ...survivors.kept];
  const removedBrokers = knownBrokers(state).filter((id) => !left.includes(machineOf(id)));
  for (const [key, generation] of [...state.generations.entries()]) {
    state.generations.set(key, generation + GENERATION_GAP);
  }
  const shards = [...state.assignments.values()]
    .flatMap((assignment) => reassign(state, assignment, survivors) ?? []);
  const inUse = new Set(
    [...state.assignments.values()].flatMap(({ leader, replicas }) => [leader, ...replicas]),
  );
  for (const node of [...state.nodes.values()]) {
    const { node_id, status } = node;
    const isRemoved = removedBrokers.includes(node_id);
    if (isRemoved && !inUse.has(node_id)) {
      state.nodes.delete(node_id);
      state.nodeFeed.add((seq) => ({ seq, op: "deregistered", node_id }));
    } else {
      const lifecycle = isRemoved ? "left" : "down";
      state.putNode({ ...node, status: { ...status, lifecycle } }, "updated");
    }
  }
  for (const [key, { permissions }] of [...state.credentials.entries()]) {
    const brokers = brokersOf(permissions);
    const isOrphaned = brokers.length > 0 && brokers.every((id) => removedBrokers.includes(id));
    // Delete only brokers' credentials. One with any other permission belongs to an operator.
    const isBrokers = permissions.every((text) => /^node\.(manage:node|view):/.test(text));
    if (isOrphaned && isBrokers) state.credentials.delete(key);
  }
  const { node: name, credential } = survivors;
  const permissions = [`${OWN_NODE}${name}`, "node.view:cluster:*"];
  addCredential(state, { ...credential, name, permissions, created_by: "recovery" }, nowMs);
  for (const id of survivors.removedMembers) applySetting(state, removalOf(id));
  return { removedBrokers, shards };
}

function reassign(
  state: Metadata,
  before: ShardAssignment,
  { node, storeId, workerStores, kept }: Survivors,
): ShardOutcome | null {
  const at = shardKey(before);
  const report = state.reports.get(at);
  const isDurable = isStoredOnDisk(state, before);
  if (!isDurable) {
    state.dropAssignment(before);
    return null;
  }
  const hasReplica = (id: string): boolean => {
    const isOwn = machineOf(id) === node;
    const own = id === node ? storeId : workerStores?.get(id) ?? null;
    const now = isOwn ? own : state.nodes.get(id)?.status.store_id;
    return (isOwn || kept.includes(machineOf(id))) && now !== null &&
      (before.stores?.[id] ?? now) === now;
  };
  const voters = members(before).filter(hasReplica);
  const found = voters.length > 0 ? voters : before.replicas.filter(hasReplica);
  const set = found.length > 0 ? found : members(before);
  const generation = state.generations.get(at)!;
  const stores = Object.entries(before.stores ?? {}).filter(([id]) => set.includes(id));
  const isWhole = members(before).every((id) => set.includes(id));
  // `abandoned_generation` makes a returning broker set its replica aside instead of deleting it.
  const abandoned = isWhole ? before.abandoned_generation : generation - 1;
  const assignment: ShardAssignment = {
    ...assign(before, generation - 1, set[0]!, set),
    ...(stores.length === 0 ? {} : { stores: Object.fromEntries(stores) }),
    ...(abandoned === undefined ? {} : { abandoned_generation: abandoned }),
  };
  state.assignments.set(at, assignment);
  state.reports.delete(at);
  const key = bareShardKey(before);
  state.assignmentFeed.add((seq) => ({ seq, op: "updated", key, assignment }));
  const offsets = found.flatMap((id) => report?.offsets[id] ?? []);
  const asVoter = voters.includes(before.leader) ? "leader" : "follower";
  return {
    shard: `${key.tenant_id}/${key.namespace}/${key.stream}/${key.shard}`,
    kind: key.kind,
    state: found.length === 0 ? "unavailable" : voters.length === 0 ? "partial" : asVoter,
    ...(offsets.length === 0 ? {} : { knownOffset: Math.max(...offsets) }),
  };
}
