// Producing, fetching and topics, against `felix dev --kafka`.

import { connect } from "@felix/client";
import { decodeFetched, decodeResponse, encodeBatch, encodeRequest, ErrorCode } from "@felix/kafka";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { batchOf, bytes, KafkaClient, KafkaClosed, text } from "./client.ts";

Deno.test("records and topics work through the Kafka listener", async (test) => {
  await using broker = await DevBroker.start({ durable: true, launcher: true, kafka: true });
  const { tenant, token, caFile } = broker;
  await using felix = await connect({ addresses: broker.broker, tenant, token, tls: { caFile } });
  await using kafka = await KafkaClient.connect(broker.kafka);
  const create = async (name: string, more: object = {}) => {
    const topics = [{ name, numPartitions: 1, replicationFactor: -1, ...more }];
    return (await kafka.ask("CreateTopics", { topics, timeoutMs: 30_000 })).topics[0]!.errorCode;
  };

  await test.step("Kafka and Felix clients see the same records at the same offsets", async () => {
    await create("both");
    const headers = [{ name: bytes("trace"), value: bytes("1") }];
    const records = [{ timestampMs: 1234, key: bytes("k"), value: null, headers }];
    assertEquals((await kafka.produce("both", encodeBatch({ records }))).baseOffset, 0);
    const { offset } = await felix.stream("both").publish("native", { recordKey: "n" });
    assertEquals(offset, 1n);
    const [first, second] = (await kafka.fetch("both", 0, { maxWaitMs: 5000 })).records;
    assertEquals(first, { ...records[0]!, offset: 0 });
    assertEquals([second!.offset, text(second!.key), text(second!.value)], [1, "n", "native"]);
    assert(Math.abs(second!.timestampMs - Date.now()) < 60_000);
    const [read] = (await felix.stream("both").read()).records;
    assertEquals([read!.offset, read!.isNull, Number(read!.producerTime)], [0n, true, 1234]);
  });

  await test.step("a fetch can name its topic by id", async () => {
    const fetchBy = async (topicId: Uint8Array) => {
      const topics = [{ topicId, partitions: [{ fetchOffset: 0, partitionMaxBytes: 1000 }] }];
      const [response] = (await kafka.ask("Fetch", { topics })).responses;
      assertEquals(response!.topicId, topicId);
      const { errorCode, records } = response!.partitions[0]!;
      return errorCode || decodeFetched(records!).map(({ value }) => text(value));
    };
    assertEquals(await fetchBy(new Uint8Array(16).fill(7)), ErrorCode.UNKNOWN_TOPIC_ID);
    await create("by-id");
    await kafka.produce("by-id", batchOf(["found"]));
    const { topics } = await kafka.ask("Metadata", { topics: [{ name: "by-id" }] });
    const { topicId } = topics[0]!;
    assertEquals(await fetchBy(topicId), ["found"]);
    await kafka.ask("DeleteTopics", { topics: [{ name: "by-id" }], timeoutMs: 30_000 });
    assertEquals(await fetchBy(topicId), ErrorCode.UNKNOWN_TOPIC_ID);
  });

  await test.step("a topic cannot ask for more in-sync replicas than a majority", async () => {
    const asking = (value: string) => ({ configs: [{ name: "min.insync.replicas", value }] });
    assertEquals(await create("synced", asking("2")), ErrorCode.INVALID_CONFIG);
    assertEquals(await create("synced", asking("1")), ErrorCode.NONE);
  });

  await test.step("a Kafka record runs as a job, and Kafka clients can read a job", async () => {
    await create("work");
    await kafka.produce("work", batchOf(['{"to":"ada"}']));
    const queue = felix.queue("work");
    await queue.add({ to: "bob" });
    const worked: unknown[] = [];
    await using _worker = queue.work((job) => void worked.push(job.data));
    await poll(() => worked.length === 2);
    assertEquals(worked, [{ to: "ada" }, { to: "bob" }]);
    const { values, records } = await kafka.fetch("work", 1);
    assertEquals(values, ['{"to":"bob"}']);
    assert(records[0]!.headers.every(({ name }) => !text(name)!.startsWith("felix.")));
  });

  await test.step("pipelined batches keep their order, and a retry is stored once", async () => {
    await create("once");
    const { producerId } = await kafka.ask("InitProducerId", { transactionalId: null });
    const send = (baseSequence: number, producerEpoch = 0) =>
      kafka.produce("once", batchOf(["a", "b"], { producerId, producerEpoch, baseSequence }))
        .then(({ errorCode, baseOffset }) => errorCode === 0 ? baseOffset : -errorCode);
    const gap = -ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    assertEquals(await Promise.all([0, 4, 2, 0, 4, 8].map((at) => send(at))), [
      0,
      gap,
      2,
      0,
      4,
      gap,
    ]);
    assertEquals([await send(0, 1), await send(6)], [6, -ErrorCode.INVALID_PRODUCER_EPOCH]);
  });

  await test.step("a recreated topic has a new id, and its producers continue", async () => {
    const { producerId } = await kafka.ask("InitProducerId", { transactionalId: null });
    const send = async (baseSequence: number) => {
      const batch = batchOf([`${baseSequence}`], { producerId, producerEpoch: 0, baseSequence });
      return (await kafka.produce("remade", batch)).errorCode;
    };
    const idOf = async () =>
      (await kafka.ask("Metadata", { topics: [{ name: "remade" }] })).topics[0]!.topicId;
    await create("remade");
    const before = await idOf();
    assertEquals(await send(0), ErrorCode.NONE);
    await kafka.ask("DeleteTopics", { topics: [{ name: "remade" }], timeoutMs: 30_000 });
    assertEquals(await send(1), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    await create("remade");
    assert((await idOf()).toHex() !== before.toHex());
    // The batch that was already on its way does not overtake the failed one.
    assertEquals(await send(2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertEquals([await send(1), await send(2)], [ErrorCode.NONE, ErrorCode.NONE]);
    assertEquals((await kafka.fetch("remade", 0)).values, ["1", "2"]);
  });

  await test.step("a fetch's first partition is served before a prefetched backlog", async () => {
    await create("fair", { numPartitions: 2 });
    await kafka.produce("fair", batchOf(Array(20).fill("x".repeat(600))), 0);
    await kafka.produce("fair", batchOf(["y".repeat(2000)]), 1);
    const counts = async (...wanted: [partition: number, fetchOffset: number][]) => {
      const partitions = wanted.map(([partition, fetchOffset]) => (
        { partition, fetchOffset, partitionMaxBytes: 1000 }
      ));
      const { responses } = await kafka.ask(
        "Fetch",
        { topics: [{ topic: "fair", partitions }] },
        12,
      );
      return responses[0]!.partitions.map(({ records }) => decodeFetched(records!).length);
    };
    assertEquals(await counts([0, 0], [1, 0]), [1, 0]);
    assertEquals(await counts([1, 0], [0, 1]), [1, 1]);
  });

  await test.step("settings that change nothing do not fail a topic's creation", async () => {
    const asking = (value: string) => ({ configs: [{ name: "remote.storage.enable", value }] });
    assertEquals(await create("local", asking("true")), ErrorCode.INVALID_CONFIG);
    assertEquals(await create("local", asking("false")), ErrorCode.NONE);
  });

  await test.step("a fetch can start mid-batch, and always returns a record", async () => {
    await create("paged");
    const values = Array.from({ length: 5000 }, (_, at) => `${at}`.padEnd(300));
    await kafka.produce("paged", batchOf(values));
    for (const from of [7, 4990]) {
      assertEquals((await kafka.fetch("paged", from, { maxBytes: 1 })).values, [values[from]!]);
    }
    const all: unknown[] = [];
    while (all.length < values.length) {
      const page = (await kafka.fetch("paged", all.length, { maxBytes: 100_000 })).values;
      assert(page.length * 300 <= 100_000);
      all.push(...page);
    }
    assertEquals(all, values);
  });

  await test.step("prefetching never gives Kafka wrong or trimmed records", async () => {
    await create("ahead");
    const values = Array.from({ length: 5000 }, (_, at) => `${at}`.padEnd(300));
    await kafka.produce("ahead", batchOf(values));
    const readRecords = () => broker.metric("felix_storage_read_records_total");
    const pageAt = async (from: number, maxBytes = 30_000) => {
      const before = await readRecords();
      const page = await kafka.fetch("ahead", from, { maxBytes });
      assertEquals(page.values, values.slice(from, from + page.values.length));
      const next = from + page.values.length;
      const isAhead = async () => await readRecords() - before > 1.5 * page.values.length;
      await poll(isAhead, { what: "the read of the next page" });
      return next;
    };
    const next = await pageAt(await pageAt(0) + 1);
    const last = await pageAt(next, 3000);
    assert(last > next && last - next < 10);
    await felix.stream("ahead").trim(BigInt(last + 1), { expectedOffset: 5000n });
    const { errorCode } = await kafka.fetch("ahead", last, { maxBytes: 3000 });
    assertEquals(errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
  });

  await test.step("a waiting fetch returns when a record arrives", async () => {
    await create("waited");
    await using reader = await KafkaClient.connect(broker.kafka);
    const fetched = reader.fetch("waited", 0, { maxWaitMs: 600_000 });
    await sleep(100);
    await felix.stream("waited").publish("late");
    assertEquals((await fetched).values, ["late"]);
  });

  await test.step("Kafka's end offset ignores the log entry that a final trim wrote", async () => {
    await create("trimmed");
    await kafka.produce("trimmed", batchOf(["a", "b", "c"]));
    await felix.stream("trimmed").trim(1n, { expectedOffset: 3n });
    const offsets = [-2, -1, 0, Date.now() + 60_000].map((at) => kafka.offsetAt("trimmed", at));
    assertEquals((await Promise.all(offsets)).map(({ offset }) => offset), [1, 3, 1, -1]);
    const fetches = await Promise.all([0, 3, 4, 5].map((at) => kafka.fetch("trimmed", at)));
    const outside = ErrorCode.OFFSET_OUT_OF_RANGE;
    assertEquals(fetches.map(({ errorCode }) => errorCode), [outside, 0, 0, outside]);
    await kafka.produce("trimmed", batchOf(["d"]));
    assertEquals((await kafka.fetch("trimmed", 2)).records.map(({ offset }) => offset), [2, 4]);
  });

  await test.step("records sent with acks=0 just before a close are stored", async () => {
    await create("unacked");
    const topicData = [{
      name: "unacked",
      partitionData: [{ index: 0, records: batchOf(["x".repeat(50_000)]) }],
    }];
    {
      await using hasty = await KafkaClient.connect(broker.kafka);
      const request = encodeRequest("Produce", 9, 1, "", { acks: 0, timeoutMs: 30_000, topicData });
      await Promise.all(Array.from({ length: 2000 }, () => hasty.send(request)));
    }
    await poll(async () => (await kafka.offsetAt("unacked")).offset === 2000);
  });

  await test.step("bad batches and transactions get the matching Kafka error codes", async () => {
    const corrupt = batchOf(["a"]);
    corrupt[corrupt.length - 2]! ^= 1;
    const codeOf = async (...args: Parameters<KafkaClient["produce"]>) =>
      (await kafka.produce(...args)).errorCode;
    assertEquals(await codeOf("both", corrupt), ErrorCode.CORRUPT_MESSAGE);
    for (const size of [9 << 20, 17 << 20]) {
      assertEquals(await codeOf("both", batchOf(["x".repeat(size)])), ErrorCode.MESSAGE_TOO_LARGE);
    }
    assertEquals(await codeOf("both", batchOf(["a"]), 1), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertEquals(await codeOf("a/b", batchOf(["a"])), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertEquals((await kafka.offsetAt("both")).offset, 2);
    const refused = await Promise.all([
      kafka.ask("InitProducerId", { transactionalId: "t" }),
      kafka.ask("FindCoordinator", { key: "t", keyType: 1 }, 3),
    ]);
    for (const { errorCode } of refused) {
      assertEquals(errorCode, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }
  });

  await test.step("an unsupported ApiVersions version gets the supported API list", async () => {
    await using other = await KafkaClient.connect(broker.kafka);
    const newer = await other.exchange(Uint8Array.of(0, 0, 0, 8, 0, 18, 0, 99, 0, 0, 0, 1));
    const { errorCode, apiKeys } = decodeResponse("ApiVersions", 0, newer).body;
    assertEquals([errorCode, apiKeys.length], [ErrorCode.UNSUPPORTED_VERSION, 28]);
    for (
      const request of [[0, 0, 0, 8, 0, 69, 0, 0, 0, 0, 0, 1], [127, 0, 0, 0], [0, 0, 0, 1, 0]]
    ) {
      await using hostile = await KafkaClient.connect(broker.kafka);
      await assertRejects(() => hostile.exchange(Uint8Array.from(request)), KafkaClosed);
    }
  });

  await test.step("DescribeConfigs answers once for a resource named many times", async () => {
    const names = [...Array(50_000).fill("1"), "", "7"];
    const resources = names.map((resourceName) => ({ resourceType: 4, resourceName }));
    const { results } = await kafka.ask("DescribeConfigs", { resources });
    assertEquals(results.map(({ errorCode }) => errorCode), [0, 0, ErrorCode.INVALID_REQUEST]);
  });

  await test.step("topics are created, described and deleted", async () => {
    const configs = (name: string, value: string) => ({ configs: [{ name, value }] });
    assertEquals(
      await create("_state.v1", { numPartitions: 3, ...configs("cleanup.policy", "compact") }),
      0,
    );
    assertEquals(await create("aged", configs("retention.ms", "60000")), 0);
    assertEquals(await create("aged"), ErrorCode.TOPIC_ALREADY_EXISTS);
    assertEquals(await create("x", { numPartitions: 0 }), ErrorCode.INVALID_PARTITIONS);
    assertEquals(await create("x", { replicationFactor: 3 }), ErrorCode.INVALID_REPLICATION_FACTOR);
    assertEquals(
      await create("x", configs("message.timestamp.type", "Never")),
      ErrorCode.INVALID_CONFIG,
    );
    const configurationKeys = ["cleanup.policy", "retention.ms"];
    const resources = ["_state.v1", "aged"].map((resourceName) => ({
      resourceType: 2,
      resourceName,
      configurationKeys,
    }));
    const { results } = await kafka.ask("DescribeConfigs", { resources });
    assertEquals(results.map(({ configs }) => configs.map(({ value }) => value)), [[
      "compact",
      "-1",
    ], ["delete", "60000"]]);
    const describe = async (name: string, allowAutoTopicCreation: boolean) =>
      (await kafka.ask("Metadata", { topics: [{ name }], allowAutoTopicCreation })).topics[0]!;
    const { topicId, partitions } = await describe("_state.v1", false);
    assertEquals(partitions.map(({ leaderId }) => leaderId), [1, 1, 1]);
    const deleted = await kafka.ask("DeleteTopics", {
      topics: [{ name: null, topicId }],
      timeoutMs: 30_000,
    });
    assertEquals(deleted.responses[0]!.errorCode, 0);
    assertEquals(
      (await describe("_state.v1", false)).errorCode,
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    );
    assertEquals((await describe("_state.v1", true)).partitions.length, 1);
  });
});
