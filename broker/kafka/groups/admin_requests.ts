// ListGroups, DescribeGroups and DeleteGroups. A broker lists only the groups that it coordinates;
// clients ask every broker.

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import { KAFKA_GROUPS } from "@felix/service";
import { groupOperations } from "../authorized_operations.ts";
import type { Call } from "../call.ts";
import { allows, allowsOn, shardFor } from "./group_access.ts";

/** Handles ListGroups: the groups of the caller's namespace that it may describe. */
export async function listGroups(
  { statesFilter }: Request<"ListGroups">,
  call: Call,
): Promise<Response<"ListGroups">> {
  const { kafka: { coordinator }, caller } = call;
  const states = new Set(statesFilter.map((state) => state.toLowerCase()));
  const groups = [];
  for (let index = 0; index < KAFKA_GROUPS.shards; index++) {
    const shard = await coordinator.shard(caller.tenant, index);
    if (shard === ErrorCode.NOT_COORDINATOR) continue;
    if (typeof shard === "number") return { errorCode: shard };
    for (const { namespace, name, machine: { state, protocolType } } of shard.groups()) {
      const isWanted = states.size === 0 || states.has(state.toLowerCase());
      if (namespace !== caller.namespace || !isWanted || !allows(call, "group.read", name)) {
        continue;
      }
      groups.push({ groupId: name, protocolType, groupState: state });
    }
  }
  return { groups };
}

/** Handles DescribeGroups. As in Kafka, a group that does not exist is reported as `Dead`. */
export async function describeGroups(
  request: Request<"DescribeGroups">,
  call: Call,
): Promise<Response<"DescribeGroups">> {
  const groups = Array.from(new Set(request.groups), async (groupId) => {
    const shard = await shardFor(call, "group.read", groupId);
    if (typeof shard === "number") return { groupId, errorCode: shard };
    const group = shard.find(call.caller.namespace, groupId);
    return {
      groupId,
      ...group?.machine.describe() ?? { groupState: "Dead" },
      ...request.includeAuthorizedOperations &&
        { authorizedOperations: groupOperations(call, groupId) },
    };
  });
  return { groups: await Promise.all(groups) };
}

/** Handles DeleteGroups: removes empty groups with their offsets. */
export async function deleteGroups(
  { groupsNames }: Request<"DeleteGroups">,
  call: Call,
): Promise<Response<"DeleteGroups">> {
  const results = Array.from(new Set(groupsNames), async (groupId) => {
    return { groupId, errorCode: await deleteGroup(groupId, call) };
  });
  return { results: await Promise.all(results) };
}

async function deleteGroup(name: string, call: Call): Promise<number> {
  const shard = await shardFor(call, "group.manage", name);
  if (typeof shard === "number") return shard;
  const group = shard.find(call.caller.namespace, name);
  if (group === undefined) return await shard.confirm() || ErrorCode.GROUP_ID_NOT_FOUND;
  if (!group.offsets.keys().every((topic) => allowsOn(call, "group.manage", topic, name))) {
    return ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  return group.machine.state === "Empty" ? await shard.delete(group) : ErrorCode.NON_EMPTY_GROUP;
}
