// When a new cluster may place its first shard (spec/controlplane.md §4.2). Until its initial
// brokers have registered, the first of them would get every shard.

import { machineOf } from "@felix/service";
import type { Metadata } from "./metadata.ts";
import { removedMembers } from "./removed_members.ts";

/** How many of the first `initialBrokers` machines have neither registered nor been removed. */
export function awaitedBrokers(state: Metadata, initialBrokers: number): number {
  if (state.generations.size > 0) return 0;
  const machines = new Set([...state.nodes.values()].map(({ node_id }) => machineOf(node_id)));
  const removed = removedMembers(state).filter((id) => id <= initialBrokers);
  return Math.max(0, initialBrokers - removed.length - machines.size);
}
