// Resolves the topics and partitions that requests name (spec/kafka.md §3, §4). Rule: permission is
// checked before existence.

import { ErrorCode } from "@felix/kafka";
import { STREAM_NAME } from "@felix/service";
import { createHash } from "node:crypto";
import type { Stream } from "../core/mod.ts";
import type { BrokerContext } from "../server/context.ts";
import type { Caller } from "./authentication.ts";
import { type Call, type Failure, failure, pathOf } from "./call.ts";
import { Partition } from "./partition.ts";
import { streamOf } from "./topic_streams.ts";

/** Stands for any permission on a stream or one of its groups. */
export const ANY_ACTION = "any action";

/** Stands for any such permission except `stream.create`, which reveals no settings or sizes. */
export const ANY_BUT_CREATE = "an action other than stream.create";

/** The permission that a request needs on a topic. */
export type TopicAction =
  | "stream.append"
  | "stream.read"
  | "stream.trim"
  | "stream.create"
  | "stream.manage"
  | typeof ANY_ACTION
  | typeof ANY_BUT_CREATE;

/** This broker does not lead the partition. */
export const NOT_LEADER: Failure = failure(
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  "this broker does not lead the partition",
);

/** The failure for a topic id that is unknown, or that the caller may not see. */
export const UNKNOWN_ID: Failure = failure(ErrorCode.UNKNOWN_TOPIC_ID, "there is no such topic");

const ID_BYTES = 16;
const MAX_NAMES = 100_000;
const IDS = new WeakMap<Stream["definition"], Uint8Array>();

export function isTopicName(name: string): boolean {
  return STREAM_NAME.pattern.test(name);
}

/** The refusal of a caller that may not perform `action` on a topic, or of an invalid name. */
export function topicRefusal(caller: Caller, action: TopicAction, name: string): Failure | null {
  if (!isTopicName(name)) {
    return failure(ErrorCode.INVALID_TOPIC_EXCEPTION, `a topic name has ${STREAM_NAME.rule}`);
  }
  const path = pathOf(caller, name);
  if (isAllowed(caller, action, path)) return null;
  return failure(ErrorCode.TOPIC_AUTHORIZATION_FAILED, `needs ${action} on stream:${path}`);
}

function isAllowed({ grants }: Caller, action: TopicAction, path: string): boolean {
  if (action === ANY_ACTION) return grants.sees("stream", path);
  if (action === ANY_BUT_CREATE) return grants.sees("stream", path) && !grants.onlyCreates?.(path);
  return grants.allows(action, `stream:${path}`);
}

/** The topics of a caller's namespace, whatever its permissions. */
export function topicsOf({ catalog }: BrokerContext, { tenant, namespace }: Caller): Stream[] {
  return catalog.streams.list().filter(({ definition }) =>
    definition.tenant === tenant && definition.namespace === namespace && definition.durable &&
    isTopicName(definition.stream)
  );
}

/** A topic on which the caller may perform `action`. */
export function findTopic(
  { kafka, caller }: Call,
  action: TopicAction,
  name: string,
): Stream | Failure {
  return topicRefusal(caller, action, name) ?? streamOf(kafka.broker, caller, name) ??
    failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `there is no durable stream ${name}`);
}

/** Reports an invalid name as a missing topic, as Kafka does in most requests. */
export function asMissing(refusal: Failure): Failure {
  return refusal.errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION
    ? failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, refusal.errorMessage)
    : refusal;
}

/** Looks up a partition that this broker leads, given the result of `findTopic`. */
export function findPartition(
  { kafka: { partitions } }: Call,
  topic: Stream | Failure,
  index: number,
): Partition | Failure {
  if ("errorCode" in topic) return asMissing(topic);
  const shard = topic.shards[index];
  if (shard === undefined) {
    return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `there is no partition ${index}`);
  }
  if (!shard.active || shard.log === null) return NOT_LEADER;
  let partition = partitions.get(shard);
  if (partition === undefined) partitions.set(shard, partition = new Partition(shard, shard.log));
  return partition;
}

/** A topic's id, which changes when it is deleted and created again. */
export function topicId(stream: Stream): Uint8Array {
  let id = IDS.get(stream.definition);
  if (id !== undefined) return id;
  const { tenant, namespace, stream: name, incarnation, creation } = stream.definition;
  const identity = JSON.stringify([tenant, namespace, name, incarnation ?? creation]);
  id = createHash("sha256").update(identity).digest().subarray(0, ID_BYTES);
  IDS.set(stream.definition, id);
  return id;
}

/**
 * Returns a function that finds the name of a topic by its id, if the caller may know of it. It
 * searches the catalog at most once, and only for an id that is not known yet.
 */
export function topicNames({ kafka, caller }: Call): (id: Uint8Array) => string | undefined {
  const { broker, namesById } = kafka;
  let hasSearched = false;
  return (id) => {
    const hex = id.toHex();
    if (!hasSearched && !namesById.has(hex)) {
      hasSearched = true;
      if (namesById.size > MAX_NAMES) namesById.clear();
      for (const stream of topicsOf(broker, caller)) {
        namesById.set(topicId(stream).toHex(), stream.definition.stream);
      }
    }
    const name = namesById.get(hex);
    if (name === undefined || topicRefusal(caller, ANY_ACTION, name) !== null) return undefined;
    const stream = streamOf(broker, caller, name);
    return stream !== undefined && topicId(stream).toHex() === hex ? name : undefined;
  };
}
