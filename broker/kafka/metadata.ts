// Metadata and DescribeCluster. Every broker names itself as the controller, since any of them
// handles administration.

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import type { Stream } from "../core/mod.ts";
import { namesOf } from "../server/redirect.ts";
import { clusterOperations, topicOperations } from "./authorized_operations.ts";
import type { BrokerList } from "./brokers.ts";
import { type Call, failure, type Item } from "./call.ts";
import { createOnFirstUse } from "./topic_requests.ts";
import { ANY_ACTION, findTopic, topicId, topicNames, topicRefusal, topicsOf } from "./topics.ts";

type TopicResponse = Item<Response<"Metadata">["topics"]>;

const BROKER_ENDPOINTS = 1;

/** Handles Metadata: the brokers, and the requested topics or all that the caller may see. */
export async function metadata(
  request: Request<"Metadata">,
  call: Call,
): Promise<Response<"Metadata">> {
  const { kafka: { broker, brokers }, caller, link, version } = call;
  const wanted = version === 0 && request.topics?.length === 0 ? null : request.topics;
  const nameOf = topicNames(call);
  const unknownIds = wanted?.filter(({ name, topicId }) => !name && !nameOf(topicId)) ?? [];
  const names = new Set(
    wanted?.flatMap(({ name, topicId }) => name || (nameOf(topicId) ?? [])) ??
      topicsOf(broker, caller).map(({ definition }) => definition.stream)
        .filter((name) => topicRefusal(caller, ANY_ACTION, name) === null),
  );
  const mayCreate = request.allowAutoTopicCreation && broker.settings.kafka.autoCreateTopics;
  const created = mayCreate ? await createOnFirstUse(names, call) : new Set();
  const list = brokers.list(link.localHost);
  const topics = Array.from(names, (name): TopicResponse => {
    const topic = findTopic(call, ANY_ACTION, name);
    if (!("errorCode" in topic)) {
      const described = describeTopic(topic, list);
      if (!request.includeTopicAuthorizedOperations) return described;
      return { ...described, topicAuthorizedOperations: topicOperations(call, name) };
    }
    // Return a retryable error if the topic may exist: it was just created, or this broker is
    // running on cached metadata.
    const mayExist = topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION &&
      (created.has(name) || broker.cluster?.isStale);
    return { name, errorCode: mayExist ? ErrorCode.LEADER_NOT_AVAILABLE : topic.errorCode };
  });
  for (const { name, topicId } of unknownIds) {
    const errorCode = name === null || topicId.some((byte) => byte !== 0)
      ? ErrorCode.UNKNOWN_TOPIC_ID
      : ErrorCode.INVALID_TOPIC_EXCEPTION;
    topics.push({ name: version < 12 ? "" : name, topicId, errorCode });
  }
  return {
    brokers: list.live.map(({ id, host, port, rack }) => ({ nodeId: id, host, port, rack })),
    clusterId: brokers.clusterId,
    controllerId: list.ownId,
    topics,
    ...request.includeClusterAuthorizedOperations &&
      { clusterAuthorizedOperations: clusterOperations(call) },
  };
}

/** Handles DescribeCluster: lists the live brokers. */
export function describeCluster(
  request: Request<"DescribeCluster">,
  call: Call,
): Response<"DescribeCluster"> {
  const { kafka: { brokers }, link } = call;
  if (request.endpointType !== BROKER_ENDPOINTS) {
    return failure(ErrorCode.MISMATCHED_ENDPOINT_TYPE, "only brokers can be described");
  }
  const { live, ownId } = brokers.list(link.localHost);
  return {
    clusterId: brokers.clusterId,
    controllerId: ownId,
    brokers: live.map(({ id, host, port, rack }) => ({ brokerId: id, host, port, rack })),
    ...request.includeClusterAuthorizedOperations &&
      { clusterAuthorizedOperations: clusterOperations(call) },
  };
}

/**
 * Describes a topic's partitions. Only a leader knows which replicas are in sync, so all live
 * replicas are reported as in sync.
 */
function describeTopic(stream: Stream, list: BrokerList): TopicResponse {
  const partitions = stream.shards.map((shard) => {
    const { leader, replicas } = list.placementOf(namesOf(shard));
    const idsOf = (isLive: boolean) =>
      replicas.filter((each) => each.isLive === isLive).map(({ id }) => id);
    return {
      errorCode: leader === undefined ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NONE,
      partitionIndex: shard.index,
      leaderId: leader?.id ?? -1,
      leaderEpoch: -1,
      replicaNodes: replicas.map(({ id }) => id),
      isrNodes: idsOf(true),
      offlineReplicas: idsOf(false),
    };
  });
  return { name: stream.definition.stream, topicId: topicId(stream), partitions };
}
