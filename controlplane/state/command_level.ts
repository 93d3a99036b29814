// The compatibility level that a command requires of the Raft group (spec/raft.md §9.5). A command
// that an older member would apply differently is not proposed while such a member exists.

import { isHiddenNamespace, splitPermission, workerOf } from "@felix/service";
import { namesKeys, namesPrefix, parseObject } from "../auth/rbac_object.ts";
import type { Command } from "./command.ts";

/** The lowest level at which all members apply `command` identically. */
export function levelOf(command: Command): number {
  if (isForKafka(command)) return 7;
  const policies = [
    ...("policy" in command ? [command.policy] : []),
    ...("policies" in command ? command.policies : []),
  ];
  const texts = [
    ...policies.map(({ object }) => object),
    ...("scopes" in command ? command.scopes : []),
  ];
  const granted = ("permissions" in command ? command.permissions : []).map(splitPermission);
  const objects = [...texts, ...granted.map(([, object]) => object)]
    .flatMap((text) => parseObject(text) ?? []);
  const actions = [...policies.map(({ action }) => action), ...granted.map(([action]) => action)];
  const isNarrow = objects.some(namesPrefix) ||
    actions.some((action) => ["stream.read", "stream.append", "group.read"].includes(action));
  // An older member would place two replicas of a shard on the workers of one machine.
  if (command.op === "register_node" && workerOf(command.node_id) > 1) return 6;
  if (isNarrow || command.op.includes("restore")) return 6;
  if (command.op.endsWith("_credential") || command.op === "seed_cluster") return 5;
  if (command.op === "set_cluster_setting" || command.op === "set_region_bridge") return 5;
  return objects.some(namesKeys) ? 4 : 1;
}

function isForKafka(command: Command): boolean {
  if (command.op === "create_resources") {
    return command.streams.some((stream) => "cleanup_policy" in stream);
  }
  if (command.op !== "begin_restore") return command.op === "provision_kafka";
  const { resource } = command;
  return isHiddenNamespace(resource.namespace) || "cleanup_policy" in resource ||
    "original_incarnation" in resource;
}
