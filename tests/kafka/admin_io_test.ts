// What administration tools do to topics, against `felix dev --kafka`. The comparison with Kafka
// covers the errors; this covers what Kafka has no counterpart for.

import { ErrorCode } from "@felix/kafka";
import { assert, assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { batchOf, KafkaClient } from "./client.ts";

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
      ["60000", "1000000", "delete"],
    );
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
});
