// Chooses the brokers to which a restore sends each shard (spec/backup.md §4). Pure.

import type { Cache, ShardKey, Stream } from "../model/records.ts";
import { placeFirst } from "./rules/first_placement.ts";
import type { PlacementInput } from "./input.ts";
import { openPass } from "./pass.ts";
import { PlacementRefusal } from "./refusal.ts";

/** A broker that is to hold a replica. */
export interface RestoreTarget {
  readonly node_id: string;
  readonly store_id: string;
  /** The broker's address for clients. */
  readonly addr: string;
}

/**
 * For each shard of a stream or cache that is being restored, the live brokers that placement would
 * give it, the leader first. @throws {PlacementRefusal}
 */
export function planRestore(
  input: PlacementInput,
  { tenant_id, namespace, stream: name, kind }: Omit<ShardKey, "shard">,
): RestoreTarget[][] {
  const isNamed = (names: { tenant_id: string; namespace: string }, own: string): boolean =>
    names.tenant_id === tenant_id && names.namespace === namespace && own === name;
  const released = <Resource extends Stream | Cache>({ restoring: _, ...rest }: Resource) =>
    rest as Resource;
  const pass = openPass({
    ...input,
    streams: input.streams.map((each) => isNamed(each, each.stream) ? released(each) : each),
    caches: input.caches.map((each) => isNamed(each, each.cache) ? released(each) : each),
  });
  const shards = pass.shards.filter(({ key }) => key.kind === kind && isNamed(key, key.stream));
  if (shards.length === 0 || shards[0]!.assignment !== undefined) {
    throw new PlacementRefusal("unknown_shard", `${kind} ${name} is not being restored`);
  }
  const nodes = new Map(input.nodes.map((node) => [node.node_id, node]));
  return shards.map((shard) => {
    const { assignment, reason } = placeFirst(pass, shard);
    if (assignment === undefined) throw new PlacementRefusal("unplaceable", `${name}: ${reason}`);
    pass.fleet.replace(shard, assignment);
    const members = [assignment.leader, ...assignment.replicas];
    return members.filter((id) => pass.fleet.availability(shard, id) === "live").map((node_id) => {
      const { spec: { client_addr: addr }, status: { store_id } } = nodes.get(node_id)!;
      if (addr && store_id !== undefined) return { node_id, store_id, addr };
      throw new PlacementRefusal("no_storage", `${node_id} has no data directory`);
    });
  });
}
