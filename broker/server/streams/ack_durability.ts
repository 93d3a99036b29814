// What an ack on a stream is worth at least, as this broker is set up (spec/wire-next.md §5.12).
// Rule: of all its shards the weakest counts; a real ack may be worth more, never less.

import type { AckDurability } from "@felix/wire";
import type { StreamDefinition } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";

/** What the acks of a stream promise. */
export function ackDurability(
  { settings, cluster }: Pick<BrokerContext, "settings" | "cluster">,
  { tenant, namespace, stream: name, shards, durable }: StreamDefinition,
): AckDurability {
  const isCounted = (_: unknown, shard: number): boolean => {
    const copies = cluster?.replicasOf?.({ kind: "stream", tenant, namespace, name, shard });
    return copies?.set.isQuorum === true && copies.set.followers.length > 0;
  };
  const isQuorum = durable && Array.from({ length: shards }, isCounted).every((each) => each);
  return {
    // What a majority has to have is written first, whatever the settings say.
    ack_at: settings.ackOnCommit || isQuorum ? "write" : "enqueue",
    copies: isQuorum ? "quorum" : "leader",
    ...(durable ? { fsync: settings.fsyncMode } : {}),
  };
}
