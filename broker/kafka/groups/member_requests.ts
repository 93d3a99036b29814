// The requests with which a consumer finds its coordinator and takes part in a group.

import { ErrorCode } from "@felix/kafka";
import type { ConsumerGroup, Request, Response } from "@felix/kafka";
import { type Call, failure } from "../call.ts";
import { shardOfGroup } from "./coordinator.ts";
import { ensureGroup, groupRefusal, shardFor } from "./group_access.ts";

const GROUP_KEY = 0;
/** The first FindCoordinator version that can ask for several keys. */
const BATCH_VERSION = 4;
const NO_BROKER = { nodeId: -1, host: "", port: -1 };

/** Handles FindCoordinator: a group's coordinator is the leader of the shard that stores it. */
export function findCoordinator(
  { key, keyType, coordinatorKeys }: Request<"FindCoordinator">,
  call: Call,
): Response<"FindCoordinator"> {
  const { kafka: { brokers }, caller, link, version } = call;
  const list = brokers.list(link.localHost);
  const find = (key: string) => {
    if (keyType !== GROUP_KEY) {
      const message = "transactions and share groups are not supported";
      return { ...NO_BROKER, ...failure(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, message) };
    }
    const refusal = groupRefusal(call, "group.read", key);
    if (refusal !== ErrorCode.NONE) {
      return { ...NO_BROKER, ...failure(refusal, "needs a name, and group.consume on a stream") };
    }
    const { leader } = list.placementOf(shardOfGroup(caller, key));
    return leader === undefined
      ? { ...NO_BROKER, ...failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "its shard has no leader") }
      : { nodeId: leader.id, host: leader.host, port: leader.port, errorMessage: null };
  };
  if (version < BATCH_VERSION) return find(key);
  return { coordinators: coordinatorKeys.map((key) => ({ key, ...find(key) })) };
}

/** Handles JoinGroup; resolves when the rebalance is complete. */
export async function joinGroup(
  request: Request<"JoinGroup">,
  call: Call,
): Promise<Response<"JoinGroup">> {
  const { kafka: { broker }, caller, link, version, clientId } = call;
  const { groupId, memberId } = request;
  const refuse = (errorCode: number) => ({ errorCode, protocolName: null, memberId });
  const shard = await shardFor(call, "group.consume", groupId);
  if (typeof shard === "number") return refuse(shard);
  const isNew = memberId === "";
  if (!shard.hasCapacity(isNew)) return refuse(ErrorCode.GROUP_MAX_SIZE_REACHED);
  const group = isNew ? ensureGroup(call, shard, groupId) : shard.find(caller.namespace, groupId);
  if (!group) return refuse(isNew ? ErrorCode.GROUP_MAX_SIZE_REACHED : ErrorCode.UNKNOWN_MEMBER_ID);
  return await new Promise((respond) => {
    const client = { version, clientId, clientHost: `/${link.remoteHost}` };
    group.machine.join(request, client, broker.nowMs(), respond);
    shard.changed(group);
  });
}

/** Handles SyncGroup; resolves when the group leader's assignment is stored. */
export function syncGroup(
  request: Request<"SyncGroup">,
  call: Call,
): Promise<Response<"SyncGroup">> {
  return asMember(request.groupId, call, (machine, nowMs) => {
    return new Promise<Response<"SyncGroup">>((respond) => machine.sync(request, nowMs, respond));
  });
}

/** Handles Heartbeat: restarts the member's session, and reports a rebalance in progress. */
export function heartbeat(
  request: Request<"Heartbeat">,
  call: Call,
): Promise<Response<"Heartbeat">> {
  return asMember(request.groupId, call, (machine, nowMs) => {
    return { errorCode: machine.heartbeat(request, nowMs) };
  });
}

/** Handles LeaveGroup: removes the named members. */
export function leaveGroup(
  request: Request<"LeaveGroup">,
  call: Call,
): Promise<Response<"LeaveGroup">> {
  return asMember(request.groupId, call, (machine, nowMs) => {
    return machine.leave(request, call.version, nowMs);
  }).then((response) => {
    // A request that lists members gets the error of an unknown group for each of them.
    const { errorCode } = response;
    if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID || request.members.length === 0) return response;
    return { members: request.members.map((member) => ({ ...member, errorCode })) };
  });
}

async function asMember<Result>(
  name: string,
  call: Call,
  handle: (machine: ConsumerGroup, nowMs: number) => Result | Promise<Result>,
): Promise<Result | { errorCode: number }> {
  const shard = await shardFor(call, "group.consume", name);
  if (typeof shard === "number") return { errorCode: shard };
  const group = shard.find(call.caller.namespace, name);
  if (group === undefined) return { errorCode: ErrorCode.UNKNOWN_MEMBER_ID };
  const result = handle(group.machine, call.kafka.broker.nowMs());
  shard.changed(group);
  return await result;
}
