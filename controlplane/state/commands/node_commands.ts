// Commands for broker registration and lifecycle (spec/controlplane.md §7). Only a registration
// revives a broker. A broker with assigned shards cannot be deleted. Enabling a fleet feature is
// permanent.

import type { Lifecycle, Node, NodeSpec, ShardAssignment } from "../../model/records.ts";
import type { Moment, NodeCommand } from "../command.ts";
import { markLostReplica } from "../../placement/stored_report.ts";
import { shardKey } from "../metadata.ts";
import type { Metadata } from "../metadata.ts";
import { CommandRefused } from "../command_refused.ts";
import { nextKafkaId } from "./kafka_commands.ts";
import { isStoredOnDisk } from "./shard_commands.ts";
import { checkNodeSpec } from "../node_spec.ts";

/** Transitions allowed by request. `down` is entered on expiry and left by registering. */
const TRANSITIONS: Readonly<Record<Lifecycle, readonly Lifecycle[]>> = {
  live: ["live", "draining", "left"],
  draining: ["draining", "live", "left"],
  down: ["left"],
  left: ["left"],
};

/** Applies a command. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyNode(state: Metadata, command: NodeCommand, moment: Moment): unknown {
  switch (command.op) {
    case "register_node":
      return register(state, command, moment);
    case "patch_node":
      return patch(state, command);
    case "set_node_lifecycle": {
      const node = nodeOf(state, command.node_id);
      const { lifecycle, incarnation } = node.status;
      if ((command.incarnation ?? incarnation) !== incarnation) {
        throw new CommandRefused(
          "conflict",
          `node ${node.node_id} has registered again with a newer incarnation`,
        );
      }
      if (!TRANSITIONS[lifecycle].includes(command.lifecycle)) {
        throw new CommandRefused("conflict", `node ${node.node_id} is ${lifecycle}`);
      }
      return lifecycle === command.lifecycle ? node : withLifecycle(state, node, command.lifecycle);
    }
    case "delete_node":
      return remove(state, nodeOf(state, command.node_id));
    case "expire_nodes":
      return command.nodes.filter(({ node_id, incarnation }) => {
        const node = state.nodes.get(node_id);
        const serves = node !== undefined && isServing(node) &&
          node.status.incarnation === incarnation;
        if (serves) withLifecycle(state, node, "down");
        return serves;
      }).map(({ node_id }) => node_id);
    case "checkpoint_heartbeats":
      for (const { node_id, incarnation, at_millis } of command.beats) {
        const node = state.nodes.get(node_id);
        if (node?.status.incarnation !== incarnation) continue;
        if (node.status.last_heartbeat_at_millis >= at_millis) continue;
        const status = { ...node.status, last_heartbeat_at_millis: at_millis };
        state.nodes.set(node_id, { ...node, status });
      }
      return null;
    case "finalize_fleet_feature":
      return finalize(state, command.feature);
  }
}

/** Whether a broker is live or draining. */
export function isServing({ status: { lifecycle } }: Node): boolean {
  return lifecycle === "live" || lifecycle === "draining";
}

/** The features that all serving brokers support, sorted; empty if none is serving. */
export function supportedFeatures(state: Metadata): string[] {
  const serving = [...state.nodes.values()].filter(isServing);
  const [first, ...others] = serving.map(({ status }) => status.features ?? []);
  return (first ?? []).filter((name) => others.every((features) => features.includes(name)));
}

/** Whether a default feature is enabled, or will be when a new cluster places its first shard. */
export function hasOrWillHave(state: Metadata, feature: string): boolean {
  return state.features.has(feature) ||
    (state.generations.size === 0 && supportedFeatures(state).includes(feature));
}

function nodeOf(state: Metadata, node_id: string): Node {
  const node = state.nodes.get(node_id);
  if (node === undefined) throw new CommandRefused("not_found", `there is no node ${node_id}`);
  return node;
}

function withLifecycle(state: Metadata, node: Node, lifecycle: Lifecycle): Node {
  const changed = { ...node, status: { ...node.status, lifecycle } };
  state.putNode(changed, "updated");
  return changed;
}

function patch(state: Metadata, command: Extract<NodeCommand, { op: "patch_node" }>): Node {
  const { node_id, status, spec } = nodeOf(state, command.node_id);
  const { lifecycle = status.lifecycle } = command;
  const moves = lifecycle !== status.lifecycle;
  const between: readonly Lifecycle[] = ["live", "draining"];
  if (moves && !(between.includes(lifecycle) && between.includes(status.lifecycle))) {
    const rule = "a request can only switch a node between `live` and `draining`";
    throw new CommandRefused("conflict", `node ${node_id} is ${status.lifecycle}; ${rule}`);
  }
  const patched = {
    node_id,
    spec: { ...spec, ...command.patch },
    status: { ...status, lifecycle },
  };
  checkNodeSpec(patched.spec);
  state.putNode(patched, "updated");
  return patched;
}

function register(
  state: Metadata,
  command: Extract<NodeCommand, { op: "register_node" }>,
  { nowMs, level }: Moment,
): Node {
  const { node_id, spec, store_id } = command;
  checkNodeSpec(spec);
  const known = state.nodes.get(node_id);
  const before = known?.status.store_id;
  const isOther = before !== undefined && before !== store_id;
  if (level >= 2 && isOther && store_id !== undefined && isServing(known!)) {
    const why = "serves with another data directory; give each broker an id of its own";
    // Refuse a second broker with the same id. If the first has crashed, a retry succeeds once its
    // registration has expired.
    throw new CommandRefused("still_serving", `node ${node_id} ${why}`);
  }
  checkAddress(state, node_id, spec);
  const features = [...new Set(command.features)].sort();
  const lacking = [...state.features.entries()].map(([name]) => name)
    .filter((name) => !features.includes(name));
  if (lacking.length > 0) {
    throw new CommandRefused(
      "conflict",
      `every node must support the enabled features ${lacking.join(", ")}`,
    );
  }
  const needsId = level >= 7 && spec.kafka_addr !== undefined;
  const kafka_id = known?.status.kafka_id ?? (needsId ? nextKafkaId(state) : undefined);
  const node: Node = {
    node_id,
    spec,
    status: {
      lifecycle: "live",
      last_heartbeat_at_millis: nowMs,
      registered_at_millis: known?.status.registered_at_millis ?? nowMs,
      incarnation: (known?.status.incarnation ?? 0) + 1,
      ...(features.length === 0 ? {} : { features }),
      ...(store_id === undefined ? {} : { store_id }),
      ...(kafka_id === undefined ? {} : { kafka_id }),
    },
  };
  state.putNode(node, known === undefined ? "registered" : "updated");
  if (level >= 2) checkReplicas(state, node_id, before, nowMs);
  else if (isOther) markLost(state, node_id, nowMs);
  return node;
}

/**
 * Marks each replica of a registering broker as lost or present, by whether the broker still has
 * the data directory recorded for it. Assignments from earlier releases record none; `before`, the
 * broker's previous directory, is then assumed.
 */
function checkReplicas(
  state: Metadata,
  node_id: string,
  before: string | undefined,
  nowMs: number,
): void {
  const now = state.nodes.get(node_id)!.status.store_id;
  for (const held of storedShardsOf(state, node_id)) {
    const at = shardKey(held);
    const store = held.stores?.[node_id] ?? before;
    if (store === undefined) continue;
    if (held.stores?.[node_id] === undefined) {
      state.assignments.set(at, { ...held, stores: { ...held.stores, [node_id]: store } });
    }
    const report = state.reports.get(at);
    if (store !== now) state.reports.set(at, markLostReplica(report, held, node_id, nowMs));
    else if (report?.halted[node_id]?.reason === "needs_bootstrap") {
      const { [node_id]: _, ...halted } = report.halted;
      state.reports.set(at, { ...report, halted });
    }
  }
}

function storedShardsOf(state: Metadata, node_id: string): ShardAssignment[] {
  return [...state.assignments.values()].filter((assignment) => {
    const { leader, replicas } = assignment;
    return (leader === node_id || replicas.includes(node_id)) && isStoredOnDisk(state, assignment);
  });
}

/** Marks all of a broker's replicas as lost: it returned without its data. */
function markLost(state: Metadata, node_id: string, nowMs: number): void {
  for (const assignment of storedShardsOf(state, node_id)) {
    const at = shardKey(assignment);
    state.reports.set(at, markLostReplica(state.reports.get(at), assignment, node_id, nowMs));
  }
}

function checkAddress(state: Metadata, node_id: string, { advertise_addr }: NodeSpec): void {
  for (const other of state.nodes.values()) {
    const isTaken = other.node_id !== node_id && other.status.lifecycle !== "left" &&
      other.spec.advertise_addr === advertise_addr;
    if (isTaken) {
      throw new CommandRefused("conflict", `${advertise_addr} is in use by node ${other.node_id}`);
    }
  }
}

function remove(state: Metadata, node: Node): null {
  const { node_id, status: { lifecycle } } = node;
  if (isServing(node)) throw new CommandRefused("conflict", `node ${node_id} is ${lifecycle}`);
  for (const { leader, replicas, stream } of state.assignments.values()) {
    if (leader !== node_id && !replicas.includes(node_id)) continue;
    throw new CommandRefused("conflict", `node ${node_id} has a shard of ${stream}`);
  }
  state.nodes.delete(node_id);
  state.nodeFeed.add((seq) => ({ seq, op: "deregistered", node_id }));
  return null;
}

function finalize(state: Metadata, feature: string): null {
  if (state.features.has(feature)) return null;
  if (!supportedFeatures(state).includes(feature)) {
    const lacking = [...state.nodes.values()].filter((node) =>
      isServing(node) && !node.status.features?.includes(feature)
    ).map(({ node_id }) => node_id).sort();
    const who = lacking.length === 0 ? "no node is serving" : `not on ${lacking.join(", ")}`;
    throw new CommandRefused("conflict", `not every serving node supports ${feature}: ${who}`);
  }
  state.features.set(feature, true);
  state.placementNews++;
  return null;
}
