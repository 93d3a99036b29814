// The durability that an ack on a stream guarantees (spec/wire.md §4.3). This is the minimum
// over the stream's shards; a particular ack may be stronger.

import type { AckDurability } from "@felix/wire";
import type { StreamDefinition } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";

export function ackDurability(
  { settings, cluster }: Pick<BrokerContext, "settings" | "cluster">,
  { tenant, namespace, stream: name, shards, durable }: StreamDefinition,
): AckDurability {
  const isCounted = (_: unknown, shard: number): boolean => {
    const replicas = cluster?.replicasOf?.({ kind: "stream", tenant, namespace, name, shard });
    return replicas?.set.isQuorum === true && replicas.set.followers.length > 0;
  };
  const isQuorum = durable && Array.from({ length: shards }, isCounted).every((each) => each);
  return {
    // A quorum ack always follows the write, regardless of the settings.
    ack_at: settings.ackOnCommit || isQuorum ? "write" : "enqueue",
    copies: isQuorum ? "quorum" : "leader",
    ...(durable ? { fsync: settings.fsyncMode } : {}),
  };
}
