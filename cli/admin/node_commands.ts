// `felix node`: lists the cluster's brokers, and drains and removes them.

import type { Command } from "../command.ts";
import { duration } from "../output/text.ts";
import { doing, listing, showing } from "./command_forms.ts";

export const NODE_COMMANDS: readonly Command[] = [
  listing({
    name: "node list",
    summary: "list the cluster's brokers",
    examples: ["node list"],
    items: "nodes",
    list: (admin) => admin.nodes.list(),
    columns: {
      NODE: ({ node }) => node.nodeId,
      STATE: ({ node }) => node.status.lifecycle,
      ADDRESS: ({ node }) => node.spec.clientAddr ?? node.spec.advertiseAddr,
      REGION: ({ node }) => node.spec.region,
      ZONE: ({ node }) => node.spec.zone,
      HEARTBEAT: ({ placement }) => `${duration(placement.heartbeatAgeMs)} ago`,
      "NO NEW SHARDS": ({ placement }) => placement.reasons.join("; "),
    },
  }),
  showing({
    name: "node show",
    takes: "NODE",
    summary: "show a broker",
    examples: ["node show broker-1"],
    show: (admin, { args }) => admin.nodes.get(args[0]!),
  }),
  doing({
    name: "node drain",
    takes: "NODE",
    summary: "move a broker's shards to others; it serves until they have moved",
    examples: ["node drain broker-1"],
    done: "draining",
    run: (admin, { args }) => admin.nodes.drain(args[0]!),
  }),
  doing({
    name: "node activate",
    takes: "NODE",
    summary: "cancel a broker's drain",
    examples: ["node activate broker-1"],
    done: "activated",
    run: (admin, { args }) => admin.nodes.activate(args[0]!),
  }),
  doing({
    name: "node deregister",
    takes: "NODE",
    summary: "remove a broker from the cluster; drain it first",
    examples: ["node deregister broker-1 --yes"],
    question: ({ args }) => `Remove ${args[0]} from the cluster, even if it still serves shards?`,
    done: "deregistered",
    run: (admin, { args }) => admin.nodes.deregister(args[0]!),
  }),
  doing({
    name: "node adopt",
    takes: "NODE FROM",
    summary: "reassign the shards of FROM to NODE, which now has its data directory",
    examples: ["node adopt broker-4 broker-1 --yes"],
    question: ({ args: [node, from] }) =>
      `Has ${from} stopped permanently, and does ${node} have its data directory unchanged?`,
    done: "adopted",
    async run(admin, { args }) {
      const { adopted, skipped } = await admin.nodes.adopt(args[0]!, args[1]!);
      return `${adopted} of ${adopted + skipped} shards`;
    },
  }),
  doing({
    name: "node delete",
    takes: "NODE",
    summary: "delete a broker that has left the cluster and has no shards",
    examples: ["node delete broker-1"],
    done: "deleted",
    run: (admin, { args }) => admin.nodes.delete(args[0]!),
  }),
];
