// The compatibility level that a command requires of the Raft group (spec/raft.md §9.5). A command
// that an older member would apply differently is not proposed while such a member exists.

import { isHiddenNamespace, splitPermission, workerOf } from "@felix/service";
import { CREATE_ACTIONS_FEATURE } from "@felix/service/internal";
import { namesKeys, namesPrefix, parseObject } from "../auth/rbac_object.ts";
import type { Command } from "./command.ts";
import type { Metadata } from "./metadata.ts";

/** Whether a credential's permissions need level 8, because older members cannot parse them. */
export function hasCreateAction(permissions: readonly string[]): boolean {
  return permissions.some((text) => /^(stream|cache)\.create:/.test(text));
}

/**
 * Whether the group may rise to level 8, after which no member can go back to 0.11.0. The operator
 * accepts that by enabling the fleet feature. A cluster that has never placed a shard is new.
 */
export function mayUseLevel8(state: Metadata): boolean {
  return state.features.has(CREATE_ACTIONS_FEATURE) || state.generations.size === 0;
}

/** Whether `command` stores a credential with `stream.create` or `cache.create`. */
export function storesCreateAction(command: Command): boolean {
  if (command.op === "create_credential") return hasCreateAction(command.permissions);
  if (command.op === "seed_cluster") {
    return command.credentials.some(({ permissions }) => hasCreateAction(permissions));
  }
  return command.op === "restore_entries" &&
    command.entries.some((entry) =>
      entry.type === "credential" && hasCreateAction(entry.permissions)
    );
}

/** The lowest level at which all members apply `command` identically. */
export function levelOf(command: Command): number {
  if (storesCreateAction(command)) return 8;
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
