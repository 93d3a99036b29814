// Ends a stream mirror, and lets the source's readers continue in the target (spec/mirror.md §5).
// It needs only the target's cluster. Rule 9: only a promotion moves a group, and only one that
// has no position in the target, so a repeated promotion does no harm.

import { InvalidArgumentError } from "@felix/client";
import type { FelixError } from "@felix/client";
import { hasCode, type MirrorCluster, type MirrorStream, type Offsets } from "./cluster.ts";
import { translate } from "./search.ts";
import { type Definition, type MirrorState, requireState, updateState } from "./state.ts";

/** Where a group continues in one shard of the target. */
export interface GroupStart {
  readonly group: string;
  readonly shard: number;
  readonly offset: number;
}

export interface Promotion {
  readonly state: MirrorState;
  /** `moved` is false where the group already had a position, which it keeps. */
  readonly groups: readonly (GroupStart & { readonly moved: boolean })[];
  /** The offsets for Kafka's tools to set. */
  readonly kafkaGroups: readonly GroupStart[];
  /** Why groups were not started. */
  readonly refusals: readonly FelixError[];
}

/** Promotes the mirror whose target is `name`. @throws {NotFoundError} */
export async function promote(cluster: MirrorCluster, name: string): Promise<Promotion> {
  const found = await requireState(cluster, name);
  const state = await updateState(cluster.saved, name, (saved) => {
    return { ...saved ?? found, isPromoted: true };
  });
  const target = cluster.stream(name);
  const groups = [];
  const refusals: FelixError[] = [];
  for (const group of state.groups?.groups ?? []) {
    const next = await translated(target, state.definition, group.next, state.groups?.readMs);
    try {
      for (const { shard, offset, moved } of await target.startGroup({ ...group, next })) {
        groups.push({ group: group.name, shard, offset: Number(offset), moved });
      }
    } catch (error) {
      // A group that has other settings in the target must not keep the rest from starting.
      if (!hasCode(error, "invalid_request")) throw error;
      if (error.detail?.reason === "group_settings_differ") {
        // The broker advises an update, after which the group would keep its position.
        error.message = `the group ${group.name} exists with other settings; for it to continue ` +
          "where the source's was, delete it here, and promote again";
      }
      refusals.push(error);
    }
  }
  const kafkaGroups = [];
  for (const group of state.groups?.kafkaGroups ?? []) {
    const readMs = state.groups?.kafkaReadMs ?? undefined;
    const next = await translated(target, state.definition, group.next, readMs);
    for (const [shard, offset] of Object.entries(next)) {
      kafkaGroups.push({ group: group.name, shard: Number(shard), offset });
    }
  }
  return { state, groups, kafkaGroups, refusals };
}

/**
 * Translates a reader's next offsets in the source to those in the target `name`.
 * @throws {NotFoundError} @throws {InvalidArgumentError} the source has no such shard
 */
export async function translateOffsets(
  cluster: MirrorCluster,
  name: string,
  next: Offsets,
): Promise<Offsets> {
  const { definition } = await requireState(cluster, name);
  const { source, sourceShards } = definition;
  const unknown = Object.keys(next).find((shard) => Number(shard) >= sourceShards);
  if (unknown !== undefined) {
    const message = `${source} has no shard ${unknown}: its last is ${sourceShards - 1}`;
    throw new InvalidArgumentError({ message, operation: "mirror" });
  }
  return await translated(cluster.stream(name), definition, next);
}

async function translated(
  target: MirrorStream,
  { shards, sourceShards }: Definition,
  next: Offsets,
  atMs?: number,
): Promise<Offsets> {
  const found: Record<number, number> = {};
  await Promise.all(Array.from({ length: shards }, async (_, shard) => {
    const offset = next[shard % sourceShards];
    if (offset !== undefined) found[shard] = await translate(target.shard(shard), offset, atMs);
  }));
  return found;
}
