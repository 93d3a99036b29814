// Groups brokers by machine: the additional workers of `node-1` are `node-1.worker-2` and so on.

import type { NodeInfo } from "@felix/client/admin";

/** A machine's first broker, with the machine's additional workers. */
export type Machine = NodeInfo & { readonly workers: readonly NodeInfo[] };

/** Groups brokers into machines. A worker whose first broker is not listed is shown on its own. */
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
