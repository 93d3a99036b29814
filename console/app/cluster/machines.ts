// Groups brokers by machine: the further workers of `node-1` are `node-1.worker-2` and so on.

import type { NodeInfo } from "@felix/client/admin";

/** A broker, and the further workers of its machine. */
export type Machine = NodeInfo & { readonly workers: readonly NodeInfo[] };

/** One entry for each machine. A worker whose first broker is not listed gets its own. */
export function machinesOf(nodes: readonly NodeInfo[]): Machine[] {
  const ids = new Set(nodes.map(({ node }) => node.nodeId));
  const groups = Map.groupBy(nodes, ({ node: { nodeId } }) => {
    const first = /^(node-\d+)\.worker-\d+$/.exec(nodeId)?.[1];
    return first !== undefined && ids.has(first) ? first : nodeId;
  });
  return [...groups].map(([id, own]) => ({
    ...own.find(({ node }) => node.nodeId === id)!,
    workers: own.filter(({ node }) => node.nodeId !== id),
  }));
}
