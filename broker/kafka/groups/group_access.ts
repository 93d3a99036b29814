// Resolves the group that a request names: its name, the caller's permission, and its shard.

import { ErrorCode } from "@felix/kafka";
import { mayReadGroup } from "../../auth/grants.ts";
import { type Call, pathOf } from "../call.ts";
import { topicsOf } from "../topics.ts";
import { quotaIdOf, shardOfGroup } from "./coordinator.ts";
import type { Group, GroupShard } from "./group_shard.ts";

/** What a request does with a group. */
export type GroupAction = "group.read" | "group.consume" | "group.manage";

const MAX_NAME_LENGTH = 1024;

/** Whether the caller may perform `action` on the group of one topic. */
export function allowsOn(
  { caller }: Call,
  action: GroupAction,
  topic: string,
  group: string,
): boolean {
  const path = pathOf(caller, topic);
  return action === "group.read"
    ? mayReadGroup(caller.grants, path, group) ||
      caller.grants.allowsGroup("group.manage", path, group)
    : caller.grants.allowsGroup(action, path, group);
}

/**
 * Whether the caller may perform `action` on a group. A Kafka group spans topics, so permission for
 * it on any topic of the namespace suffices.
 */
export function allows(call: Call, action: GroupAction, group: string): boolean {
  const { caller, kafka } = call;
  if (action === "group.consume" && caller.allowedGroup === group) return true;
  // First check the literal topic `*`, which a permission on all topics matches even if no topic
  // exists.
  const isAllowed = allowsOn(call, action, "*", group) ||
    topicsOf(kafka.broker, caller).some(({ definition }) =>
      allowsOn(call, action, definition.stream, group)
    );
  if (isAllowed && action === "group.consume") caller.allowedGroup = group;
  return isAllowed;
}

/** 0 if the name is valid and the action allowed, otherwise the error code. */
export function groupRefusal(call: Call, action: GroupAction, group: string): number {
  if (group === "" || group.length > MAX_NAME_LENGTH) return ErrorCode.INVALID_GROUP_ID;
  return allows(call, action, group) ? ErrorCode.NONE : ErrorCode.GROUP_AUTHORIZATION_FAILED;
}

/** The shard of a group if this broker coordinates it, otherwise the error code. */
export async function shardFor(
  call: Call,
  action: GroupAction,
  group: string,
): Promise<GroupShard | number> {
  const { kafka: { coordinator }, caller } = call;
  return groupRefusal(call, action, group) ||
    await coordinator.shard(caller.tenant, shardOfGroup(caller, group).shard);
}

/** Returns the group, creating it if size limit and quota allow; otherwise `null`. */
export function ensureGroup(
  { kafka, caller }: Call,
  shard: GroupShard,
  name: string,
): Group | null {
  const known = shard.find(caller.namespace, name);
  if (known !== undefined) return known;
  const quota = kafka.broker.quotas?.of(caller.grants);
  if (!shard.hasCapacity(true) || quota?.countGroup(quotaIdOf(caller, name), () => false)) {
    return null;
  }
  return shard.ensure(caller.namespace, name);
}
