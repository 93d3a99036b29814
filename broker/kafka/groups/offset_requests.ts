// OffsetCommit, OffsetFetch and OffsetDelete (spec/kafka.md §7). Rules: a change is answered when a
// majority has it; a fetch returns every commit that was answered before it began.

import { ErrorCode } from "@felix/kafka";
import type { CommittedOffset, Request, Response } from "@felix/kafka";
import type { Stream } from "../../core/mod.ts";
import type { Call } from "../call.ts";
import { belongsTo, incarnationOf, streamOf } from "../topic_streams.ts";
import { allowsOn, ensureGroup, shardFor } from "./group_access.ts";
import type { Group, GroupShard } from "./group_shard.ts";

type Commit = Request<"OffsetCommit">["topics"][number]["partitions"][number];
type Wanted = Request<"OffsetFetch">["topics"];

/** Maximum length of a committed offset's metadata, as Kafka's `offset.metadata.max.bytes`. */
const MAX_METADATA_LENGTH = 4096;
/** The first OffsetFetch version that can ask for several groups. */
const BATCH_VERSION = 8;

/** Handles OffsetCommit: stores each partition's offset. */
export async function offsetCommit(
  request: Request<"OffsetCommit">,
  call: Call,
): Promise<Response<"OffsetCommit">> {
  const shard = await shardFor(call, "group.consume", request.groupId);
  let group: Group | number | undefined;
  const topics = request.topics.map(async ({ name, partitions }) => {
    const errorOf = (each: Commit): number | Promise<number> => {
      if (typeof shard === "number") return shard;
      if (!allowsOn(call, "group.consume", name, request.groupId)) {
        return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      }
      const stream = streamOf(call.kafka.broker, call.caller, name);
      if (!stream?.shards[each.partitionIndex]) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      const { length } = each.committedMetadata ?? "";
      if (length > MAX_METADATA_LENGTH) return ErrorCode.OFFSET_METADATA_TOO_LARGE;
      // Only now, so that a commit without a valid offset creates no group.
      group ??= committingGroup(request, shard, call);
      return typeof group === "number" ? group : commit(call, shard, group, stream, each);
    };
    const answers = partitions.map(async (each) => (
      { partitionIndex: each.partitionIndex, errorCode: await errorOf(each) }
    ));
    return { name, partitions: await Promise.all(answers) };
  });
  return { topics: await Promise.all(topics) };
}

/** The group, if the sender may commit in it; otherwise the error code. */
function committingGroup(
  request: Request<"OffsetCommit">,
  shard: GroupShard,
  call: Call,
): Group | number {
  const { groupId, generationIdOrMemberEpoch: generation, memberId, groupInstanceId } = request;
  const isMember = generation >= 0;
  const group = isMember
    ? shard.find(call.caller.namespace, groupId)
    : ensureGroup(call, shard, groupId);
  if (!group) return isMember ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.GROUP_MAX_SIZE_REACHED;
  const nowMs = call.kafka.broker.nowMs();
  const errorCode = group.machine.checkCommit(generation, memberId, groupInstanceId, nowMs);
  shard.changed(group);
  return errorCode || group;
}

function commit(
  { kafka: { broker } }: Call,
  shard: GroupShard,
  group: Group,
  stream: Stream,
  { partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata }: Commit,
): number | Promise<number> {
  const topic = stream.definition.stream;
  const metadata = committedMetadata ?? "";
  const isNew = !group.offsets.get(topic)?.has(partitionIndex);
  if (!shard.hasCapacity(isNew)) return ErrorCode.INVALID_COMMIT_OFFSET_SIZE;
  return shard.setOffset(group, topic, partitionIndex, {
    offset: committedOffset,
    leaderEpoch: committedLeaderEpoch,
    metadata,
    incarnation: incarnationOf(broker, stream),
    committedAtMs: broker.wallMs(),
  });
}

/** Handles OffsetFetch: the offsets of the named partitions, or all that the caller may see. */
export async function offsetFetch(
  request: Request<"OffsetFetch">,
  call: Call,
): Promise<Response<"OffsetFetch">> {
  if (call.version < BATCH_VERSION) return await offsetsOf(request.groupId, request.topics, call);
  // A group that is named twice is answered once, which bounds the response.
  const wanted = new Map(request.groups.map(({ groupId, topics }) => [groupId, topics]));
  const groups = Array.from(wanted, async ([groupId, topics]) => {
    return { groupId, ...await offsetsOf(groupId, topics, call) };
  });
  return { groups: await Promise.all(groups) };
}

async function offsetsOf(name: string, wanted: Wanted, call: Call) {
  const shard = await shardFor(call, "group.read", name);
  const topics = typeof shard === "number" ? [] : readOffsets(shard, name, wanted, call);
  const errorCode = typeof shard === "number" ? shard : await shard.confirm();
  if (errorCode === ErrorCode.NONE) return { errorCode, topics };
  // Version 1 has no top-level error code, so report the error on each partition.
  const failed = call.version > 1 ? [] : wanted!.map(({ name, partitionIndexes }) => {
    return {
      name,
      partitions: partitionIndexes.map((index) => answer(index, undefined, errorCode)),
    };
  });
  return { errorCode, topics: failed };
}

function readOffsets(shard: GroupShard, name: string, wanted: Wanted, call: Call) {
  const { kafka: { broker }, caller } = call;
  const offsets = shard.find(caller.namespace, name)?.offsets;
  const named = new Map<string, Set<number>>();
  for (const { name: topic, partitionIndexes } of wanted ?? []) {
    const indexes = named.get(topic) ?? new Set();
    for (const index of partitionIndexes) indexes.add(index);
    named.set(topic, indexes);
  }
  return [...wanted === null ? offsets ?? [] : named].flatMap(([topic, indexes]) => {
    const isAllowed = allowsOn(call, "group.read", topic, name);
    const stream = streamOf(broker, caller, topic);
    const partitions = [...indexes.keys()].flatMap((index) => {
      const committed = offsets?.get(topic)?.get(index);
      // Return the offset of a requested topic even if this broker does not know the topic yet;
      // otherwise the consumer would reset its position.
      const isValid = isAllowed && committed !== undefined &&
        (stream ? belongsTo(broker, committed, stream) : wanted !== null);
      if (!isValid && wanted === null) return [];
      const errorCode = isAllowed ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      return answer(index, isValid ? committed : undefined, errorCode);
    });
    return partitions.length === 0 ? [] : { name: topic, partitions };
  });
}

function answer(partitionIndex: number, committed: CommittedOffset | undefined, errorCode: number) {
  const { offset = -1, leaderEpoch = -1, metadata = "" } = committed ?? {};
  return {
    partitionIndex,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    metadata,
    errorCode,
  };
}

/** Handles OffsetDelete: removes a group's offsets in topics that no member subscribes to. */
export async function offsetDelete(
  { groupId, topics }: Request<"OffsetDelete">,
  call: Call,
): Promise<Response<"OffsetDelete">> {
  const shard = await shardFor(call, "group.manage", groupId);
  if (typeof shard === "number") return { errorCode: shard };
  const group = shard.find(call.caller.namespace, groupId);
  if (!group) return { errorCode: await shard.confirm() || ErrorCode.GROUP_ID_NOT_FOUND };
  const { state, protocolType } = group.machine;
  if (state !== "Empty" && protocolType !== "consumer") {
    return { errorCode: ErrorCode.NON_EMPTY_GROUP };
  }
  const subscribed = group.machine.subscriptions();
  const writes: Promise<number>[] = [];
  const remove = (topic: string, index: number): number => {
    if (!allowsOn(call, "group.manage", topic, groupId)) {
      return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    }
    if (!streamOf(call.kafka.broker, call.caller, topic)?.shards[index]) {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (subscribed?.has(topic) ?? true) return ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC;
    if (group.offsets.get(topic)?.has(index)) {
      writes.push(shard.setOffset(group, topic, index, null));
    }
    return ErrorCode.NONE;
  };
  const answers = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => (
      { partitionIndex, errorCode: remove(name, partitionIndex) }
    )),
  }));
  // A failed write closes the shard, which `confirm` reports.
  await Promise.all(writes);
  const errorCode = await shard.confirm();
  return errorCode === ErrorCode.NONE ? { topics: answers } : { errorCode };
}
