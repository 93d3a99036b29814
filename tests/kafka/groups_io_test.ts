// Groups and committed offsets, against `felix dev --kafka`.

import { ErrorCode } from "@felix/kafka";
import { assertEquals } from "@std/assert";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { batchOf, bytes, KafkaClient, text } from "./client.ts";

const groupId = "billing";
const JOIN = {
  groupId,
  sessionTimeoutMs: 60_000,
  rebalanceTimeoutMs: 60_000,
  protocolType: "consumer",
  protocols: [{ name: "range", metadata: bytes("subscription") }],
};

/** Joins the group as its only member, and syncs an assignment for itself. */
async function join(kafka: KafkaClient, more: object = {}) {
  const { memberId } = await kafka.ask("JoinGroup", { ...JOIN, ...more });
  const { generationId } = await kafka.ask("JoinGroup", { ...JOIN, ...more, memberId });
  const member = { groupId, memberId, generationId };
  await kafka.ask("SyncGroup", {
    ...member,
    assignments: [{ memberId, assignment: bytes("all") }],
  });
  return member;
}

function start(): Promise<DevBroker> {
  return DevBroker.start({ durable: true, launcher: true, kafka: true });
}

Deno.test("a crash loses no Kafka offset, group member or producer sequence", async () => {
  await using broker = await start();
  const batch = batchOf(["a"], { producerId: 5, producerEpoch: 0, baseSequence: 0 });
  await using before = await KafkaClient.connect(broker.kafka);
  await before.produce("events", batch);
  const member = await join(before);
  const own = { memberId: member.memberId, generation: member.generationId };
  assertEquals(await before.commit(groupId, "events", 1, { ...own, metadata: "ü" }), 0);
  await broker.kill();
  await broker.restart();

  await using kafka = await KafkaClient.connect(broker.kafka);
  assertEquals(await kafka.committed(groupId, "events"), {
    errorCode: 0,
    offset: 1,
    metadata: "ü",
  });
  assertEquals((await kafka.ask("Heartbeat", member)).errorCode, 0);
  assertEquals(text((await kafka.ask("SyncGroup", member)).assignment), "all");
  assertEquals((await kafka.produce("events", batch)).baseOffset, 0);
  assertEquals((await kafka.offsetAt("events")).offset, 1);
});

Deno.test("consumer groups work through the Kafka listener", async (test) => {
  await using broker = await start();
  await using kafka = await KafkaClient.connect(broker.kafka);
  const stateOf = async () =>
    (await kafka.ask("DescribeGroups", { groups: [groupId] })).groups[0]!.groupState;
  const remove = async () =>
    (await kafka.ask("DeleteGroups", { groupsNames: [groupId] })).results[0]!.errorCode;

  await test.step("requests that fail create no group", async () => {
    assertEquals(await kafka.commit("none", "missing", 1), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const left = await kafka.ask("LeaveGroup", { groupId: "none", members: [{ memberId: "m" }] });
    assertEquals([left.errorCode, left.members[0]!.errorCode], [0, ErrorCode.UNKNOWN_MEMBER_ID]);
    assertEquals((await kafka.ask("ListGroups", {})).groups, []);
  });

  await test.step("only current members commit offsets, and idle sessions expire", async () => {
    const { memberId, generationId: generation } = await join(kafka, { sessionTimeoutMs: 5000 });
    assertEquals(await kafka.commit(groupId, "events", 9), ErrorCode.UNKNOWN_MEMBER_ID);
    assertEquals(
      await kafka.commit(groupId, "events", 9, { memberId, generation: 0 }),
      ErrorCode.ILLEGAL_GENERATION,
    );
    assertEquals(await kafka.commit(groupId, "events", 9, { memberId, generation }), 0);
    assertEquals(await remove(), ErrorCode.NON_EMPTY_GROUP);
    await poll(async () => await stateOf() === "Empty");
  });

  await test.step("an offset can move backwards, and its metadata size is limited", async () => {
    assertEquals(await kafka.commit(groupId, "events", 3), 0);
    const metadata = "x".repeat(5000);
    assertEquals(
      await kafka.commit(groupId, "events", 4, { metadata }),
      ErrorCode.OFFSET_METADATA_TOO_LARGE,
    );
    assertEquals(await kafka.commit(groupId, "absent", 4), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const { topics } = await kafka.ask("OffsetFetch", { groupId, topics: null }, 7);
    assertEquals(topics.map(({ name, partitions }) => [name, partitions[0]!.committedOffset]), [[
      "events",
      3,
    ]]);
  });

  await test.step("a recreated topic has no committed offsets", async () => {
    const topics = [{ name: "again", numPartitions: 1, replicationFactor: 1 }];
    await kafka.ask("CreateTopics", { topics, timeoutMs: 30_000 });
    assertEquals(await kafka.commit(groupId, "again", 8), 0);
    await kafka.ask("DeleteTopics", { topics, timeoutMs: 30_000 });
    await kafka.ask("CreateTopics", { topics, timeoutMs: 30_000 });
    assertEquals((await kafka.committed(groupId, "again")).offset, -1);
  });

  await test.step("a deleted group loses its offsets", async () => {
    const list = async () => (await kafka.ask("ListGroups", {})).groups.map((each) => each.groupId);
    assertEquals(await list(), [groupId]);
    assertEquals([await remove(), await remove()], [0, ErrorCode.GROUP_ID_NOT_FOUND]);
    assertEquals([await list(), await stateOf()], [[], "Dead"]);
    assertEquals((await kafka.committed(groupId, "events")).offset, -1);
  });

  await test.step("a stopping broker answers the Fetch and JoinGroup calls it holds", async () => {
    await join(kafka);
    await using second = await KafkaClient.connect(broker.kafka);
    await using reader = await KafkaClient.connect(broker.kafka);
    const fetching = reader.fetch("events", 0, { maxWaitMs: 600_000 });
    const joining = second.ask("JoinGroup", JOIN, 3);
    await poll(async () => await stateOf() === "PreparingRebalance");
    assertEquals(await broker.stop(), 0);
    assertEquals([(await fetching).errorCode, (await joining).errorCode], [
      0,
      ErrorCode.NOT_COORDINATOR,
    ]);
  });
});

const MAX_RESERVE_BYTES = 2 ** 40;
const { bavail, bsize } = statfsSync(tmpdir());

Deno.test("Kafka groups can join and commit offsets while the disk is full", {
  // Skip if there is more free space than the largest disk reserve, which must exceed it.
  ignore: bavail * bsize > MAX_RESERVE_BYTES,
}, async () => {
  const env = { FELIX_DURABLE_RESERVE_BYTES: `${MAX_RESERVE_BYTES}` };
  await using broker = await DevBroker.start({ durable: true, launcher: true, kafka: true, env });
  await using kafka = await KafkaClient.connect(broker.kafka);
  const { errorCode } = await kafka.produce("events", batchOf(["a"]));
  assertEquals(errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  const { memberId, generationId: generation } = await join(kafka);
  assertEquals(await kafka.commit(groupId, "events", 0, { memberId, generation }), 0);
});
