// Counts metadata changes for Prometheus. Only the leader counts, so the sum over all instances is
// the true total.

import type { Lifecycle, Node } from "../model/records.ts";
import type { MetadataStore } from "../store/metadata_store.ts";

export interface ChangeCounts {
  /** A stream, cache, broker or shard assignment was created, changed or removed. */
  changed(kind: ChangeKind, op: string): void;
  registered(outcome: "new" | "restart"): void;
  /** A broker's lifecycle state changed. */
  moved(from: Lifecycle, to: Lifecycle): void;
}

export type ChangeKind = "stream" | "cache" | "node" | "shard_assignment";

const FEEDS = {
  stream: "streamFeed",
  cache: "cacheFeed",
  node: "nodeFeed",
  shard_assignment: "assignmentFeed",
} as const;
const KINDS = Object.keys(FEEDS) as ChangeKind[];

/**
 * Counts changes for the lifetime of the store. If one command makes more changes than a feed
 * retains, the earliest are missed.
 */
export function countChanges(store: MetadataStore, counts: ChangeCounts): void {
  const seen = new Map(KINDS.map((kind) => [kind, store.state[FEEDS[kind]].nextSeq]));
  const known = new Map<string, Node["status"]>();
  for (const { node_id, status } of store.state.nodes.values()) known.set(node_id, status);

  const follow = (id: string): void => {
    const before = known.get(id);
    const now = store.state.nodes.get(id)?.status;
    if (now === undefined) {
      known.delete(id);
      return;
    }
    known.set(id, now);
    if (!store.leads) return;
    if (before === undefined) return counts.registered("new");
    if (now.incarnation > before.incarnation) counts.registered("restart");
    if (now.lifecycle !== before.lifecycle) counts.moved(before.lifecycle, now.lifecycle);
  };

  store.watch(() => {
    for (const kind of KINDS) {
      const feed = store.state[FEEDS[kind]];
      const since = seen.get(kind)!;
      if (feed.nextSeq === since) continue;
      seen.set(kind, feed.nextSeq);
      for (const change of feed.since(since, Infinity).items) {
        if (store.leads) counts.changed(kind, change.op);
        if ("node_id" in change) follow(change.node_id);
      }
    }
  });
}
