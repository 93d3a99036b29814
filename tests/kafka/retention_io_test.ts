// What retention does to topics, against `felix dev --kafka`.

import { ErrorCode } from "@felix/kafka";
import { assertEquals, assertMatch } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { batchOf, KafkaClient } from "./client.ts";

Deno.test("retention takes from Kafka clients only what has expired", async (test) => {
  const env = { FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1" };
  await using broker = await DevBroker.start({ durable: true, launcher: true, kafka: true, env });
  await using felix = await connectTo(broker);
  await using kafka = await KafkaClient.connect(broker.kafka);
  const create = (name: string, config: string, value: string) => {
    const configs = [{ name: config, value }];
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, configs }];
    return kafka.ask("CreateTopics", { topics, timeoutMs: 30_000 });
  };
  const startOf = async (name: string) => (await kafka.offsetAt(name, -2)).offset;

  await test.step("an expired trim record is no lost data, and no lag", async () => {
    await create("quiet", "retention.ms", "2000");
    await kafka.produce("quiet", batchOf(["a", "b", "c"]));
    await felix.stream("quiet").trim(1n, { expectedOffset: 3n });
    await poll(() => felix.stream("quiet").read({ from: 3n }).then(() => false, () => true));
    assertEquals([await startOf("quiet"), (await kafka.offsetAt("quiet")).offset], [3, 3]);
    assertEquals((await kafka.fetch("quiet", 2)).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
    assertEquals((await kafka.fetch("quiet", 3)).errorCode, ErrorCode.NONE);
    await kafka.produce("quiet", batchOf(["d"]));
    assertEquals((await kafka.fetch("quiet", 3)).values, ["d"]);
  });

  await test.step("a queue's retention does not empty a compact topic", async () => {
    for (const policy of ["compact", "delete"]) {
      await create(policy, "cleanup.policy", policy);
      const queue = felix.queue(policy);
      await queue.configure({ retentionMs: 100 });
      await using _worker = queue.work(() => {});
      // On a busy machine the result expires before it is read.
      await (await queue.add("first")).result()
        .catch((error) => assertMatch(error.message, /has finished/));
    }
    await poll(async () => await startOf("delete") > 0);
    assertEquals(await startOf("compact"), 0);
  });
});
