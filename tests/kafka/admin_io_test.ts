// What administration tools do to topics, against `felix dev --kafka`. The comparison with Kafka
// covers the errors; this covers what Kafka has no counterpart for.

import { ErrorCode } from "@felix/kafka";
import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { batchOf, KafkaClient, keyedBatchOf } from "./client.ts";

Deno.test("Kafka's administration requests", async (test) => {
  await using broker = await DevBroker.start({ durable: true, launcher: true, kafka: true });
  await using kafka = await KafkaClient.connect(broker.kafka);
  await using reader = await KafkaClient.connect(broker.kafka);
  await reader.login(broker.tenant, await broker.mintToken(["stream.read:stream:t1/default/*"]));
  const create = (name: string) =>
    kafka.ask("CreateTopics", { topics: [{ name, numPartitions: 1, replicationFactor: 1 }] });
  const alter = async (resourceName: string, name: string, value: string | null, as = kafka) => {
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
    const resources = [{ resourceType: 2, resourceName, configs }];
    return (await as.ask("IncrementalAlterConfigs", { resources })).responses[0]!.errorCode;
  };
  const denied = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

  await test.step("a change leaves other configs alone, and needs stream.manage", async () => {
    await create("limited");
    await alter("limited", "retention.ms", "60000");
    await alter("limited", "retention.bytes", "1000000");
    await alter("limited", "max.message.bytes", "100");
    const large = batchOf(["x".repeat(100)]);
    assertEquals((await kafka.produce("limited", large)).errorCode, ErrorCode.MESSAGE_TOO_LARGE);
    assertEquals(await alter("limited", "max.message.bytes", null, reader), denied);
    await alter("limited", "max.message.bytes", null);
    assertEquals((await kafka.produce("limited", large)).errorCode, ErrorCode.NONE);
    const resources = [{ resourceType: 2, resourceName: "limited" }];
    const { configs } = (await kafka.ask("DescribeConfigs", { resources })).results[0]!;
    assertEquals(
      configs.filter(({ configSource }) => configSource === 1).map(({ value }) => value),
      ["1000000", "60000"],
    );
  });

  await test.step("stream.create creates topics, and does nothing else", async () => {
    await using creator = await KafkaClient.connect(broker.kafka);
    const token = await broker.mintToken(["stream.create:stream:t1/default/own*"]);
    await creator.login(broker.tenant, token);
    const createAs = async (name: string) => {
      const topics = [{ name, numPartitions: 1, replicationFactor: 1 }];
      return (await creator.ask("CreateTopics", { topics, timeoutMs: 10_000 })).topics[0]!
        .errorCode;
    };
    assertEquals(await createAs("own"), ErrorCode.NONE);
    assertEquals(await createAs("own"), ErrorCode.TOPIC_ALREADY_EXISTS);
    assertEquals(await createAs("limited"), denied);
    const firstUse = { topics: [{ name: "own-too" }], allowAutoTopicCreation: true };
    assertEquals((await creator.ask("Metadata", firstUse)).topics[0]!.errorCode, ErrorCode.NONE);
    assertEquals(await alter("own", "retention.ms", "1", creator), denied);
    const deleted = await creator.ask("DeleteTopics", { topics: [{ name: "own" }] });
    assertEquals(deleted.responses[0]!.errorCode, denied);
    const resources = [{ resourceType: 2, resourceName: "own" }];
    const described = await creator.ask("DescribeConfigs", { resources });
    assertEquals(described.results[0]!.errorCode, denied);
    const { results } = await creator.ask("DescribeLogDirs", { topics: null });
    assertEquals(results.flatMap(({ topics }) => topics), []);
  });

  await test.step("a list keeps its repeated items, and loses them one at a time", async () => {
    const name = "leader.replication.throttled.replicas";
    const topic = { resourceType: 2, resourceName: "listed" };
    const change = async (configOperation: number, value: string) => {
      const resources = [{ ...topic, configs: [{ name, value, configOperation }] }];
      await kafka.ask("IncrementalAlterConfigs", { resources });
      const { results } = await kafka.ask("DescribeConfigs", { resources: [topic] });
      return results[0]!.configs.find((config) => config.name === name)!.value;
    };
    const [append, subtract] = [2, 3];
    await create("listed");
    await alter("listed", name, "0:1,0:1");
    assertEquals(await change(append, "0:1,0:2,0:2"), "0:1,0:1,0:2");
    assertEquals(await change(subtract, "0:1"), "0:1,0:2");
  });

  await test.step("simultaneous changes of one topic are all kept", async () => {
    await create("shared");
    await using other = await KafkaClient.connect(broker.kafka);
    const pairs = [["retention.bytes", "retention.ms"], ["flush.ms", "segment.ms"]] as const;
    for (const [one, two] of pairs) {
      await Promise.all([alter("shared", one, "1500"), alter("shared", two, "1500", other)]);
    }
    const resources = [{ resourceType: 2, resourceName: "shared" }];
    const { configs } = (await kafka.ask("DescribeConfigs", { resources })).results[0]!;
    assertEquals(
      configs.filter(({ value }) => value === "1500").map(({ name }) => name),
      pairs.flat().sort(),
    );
  });

  await test.step("what is accepted reads back, and limits a producer's records", async () => {
    const wanted = {
      "cleanup.policy": "compact,delete",
      "max.decompressed.message.bytes": "2147483639",
      "message.timestamp.before.max.ms": "3600000",
      "min.insync.replicas": "1",
      "remote.copy.lag.ms": "0",
      "retention.ms": "60001",
    };
    const configs = Object.entries(wanted).map(([name, value]) => ({ name, value }));
    const topics = [{ name: "tuned", numPartitions: 1, replicationFactor: 1, configs }];
    await kafka.ask("CreateTopics", { topics, timeoutMs: 30_000 });
    const own = async () => {
      const resources = [{ resourceType: 2, resourceName: "tuned" }];
      const { configs } = (await kafka.ask("DescribeConfigs", { resources })).results[0]!;
      const set = configs.filter(({ configSource }) => configSource === 1);
      return Object.fromEntries(set.map(({ name, value }) => [name, value]));
    };
    assertEquals(await own(), wanted);
    const produce = async (batch: Uint8Array) => (await kafka.produce("tuned", batch)).errorCode;
    assertEquals(await produce(batchOf(["keyless"])), ErrorCode.INVALID_RECORD);
    assertEquals(await produce(keyedBatchOf("old")), ErrorCode.INVALID_TIMESTAMP);
    assertEquals(await alter("tuned", "cleanup.policy", "compact"), ErrorCode.INVALID_CONFIG);
    assertEquals(await alter("tuned", "segment.bytes", "1"), ErrorCode.INVALID_CONFIG);
    await alter("tuned", "cleanup.policy", "delete");
    await alter("tuned", "message.timestamp.before.max.ms", null);
    assertEquals(await produce(batchOf(["old and keyless"])), ErrorCode.NONE);
    assertEquals((await own())["retention.ms"], "60001");
  });

  await test.step("records keep the timestamp type that they were produced with", async () => {
    await create("timed");
    const reported = [];
    for (const type of ["CreateTime", "LogAppendTime", "LogAppendTime", "CreateTime"]) {
      await alter("timed", "message.timestamp.type", type);
      reported.push((await kafka.produce("timed", batchOf([type]))).logAppendTimeMs);
    }
    const { records } = await kafka.fetch("timed", 0);
    assertEquals(records.map((each) => each.isAppendTime ? each.timestampMs : -1), reported);
    assert(reported[1]! > 0 && reported[2]! > reported[1]!);
    assertEquals((await kafka.offsetAt("timed", reported[2])).offset, 2);
  });

  const deleteRecords = async (name: string, as = kafka) => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, offset: -1 }] }];
    const response = await as.ask("DeleteRecords", { topics, timeoutMs: 30_000 });
    const { errorCode, lowWatermark } = response.topics[0]!.partitions[0]!;
    return [errorCode, lowWatermark];
  };

  await test.step("DeleteRecords needs stream.trim, and spares unfinished jobs", async () => {
    await create("jobs");
    await using felix = await connectTo(broker);
    const queue = felix.queue("jobs");
    await queue.add("first");
    assertEquals(await deleteRecords("jobs", reader), [denied, -1]);
    assertEquals(await deleteRecords("jobs"), [ErrorCode.POLICY_VIOLATION, -1]);
    await using _worker = queue.work(() => {});
    await poll(async () => `${await deleteRecords("jobs")}` === "0,1");
    await kafka.produce("jobs", batchOf(["next"]));
    assertEquals((await kafka.fetch("jobs", 1)).values, ["next"]);
  });

  await test.step("a compact topic keeps its records, and a metric has its size", async () => {
    const configs = [{ name: "cleanup.policy", value: "compact" }];
    const topics = [{ name: "state", numPartitions: 1, replicationFactor: 1, configs }];
    await kafka.ask("CreateTopics", { topics });
    assertEquals(await deleteRecords("state"), [ErrorCode.POLICY_VIOLATION, -1]);
    for (const name of ["state", "limited"]) {
      await kafka.produce(name, keyedBatchOf("x".repeat(2e6)));
    }
    const sizeOf = (name: string) =>
      broker.metric("felix_compact_stream_bytes", `stream="t1/default/${name}"`);
    assert(await sizeOf("state") > 2e6);
    assert(!await sizeOf("limited"));
  });

  await test.step("sizes, operations and offsets follow the caller's permissions", async () => {
    await using narrow = await KafkaClient.connect(broker.kafka);
    const permissions = [
      "stream.read:stream:t1/default/timed",
      "group.manage:group:t1/default/timed/billing",
    ];
    await narrow.login(broker.tenant, await broker.mintToken(permissions));
    const { results } = await narrow.ask("DescribeLogDirs", { topics: null });
    assertEquals(results[0]!.topics.map(({ name }) => name), ["timed"]);
    const { topics } = await narrow.ask("Metadata", {
      topics: null,
      includeTopicAuthorizedOperations: true,
    });
    const [read, describe, describeConfigs] = [1 << 3, 1 << 8, 1 << 10];
    assertEquals(topics[0]!.topicAuthorizedOperations, read | describe | describeConfigs);

    const names = ["timed", "limited"];
    for (const name of names) await kafka.commit("billing", name, 1);
    const request = {
      groupId: "billing",
      topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0 }] })),
    };
    const refused = await reader.ask("OffsetDelete", request);
    assertEquals(refused.errorCode, ErrorCode.GROUP_AUTHORIZATION_FAILED);
    await narrow.ask("OffsetDelete", request);
    const left = await Promise.all(names.map((name) => kafka.committed("billing", name)));
    assertEquals(left.map(({ offset }) => offset), [-1, 1]);
  });
});
