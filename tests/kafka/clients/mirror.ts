// MirrorMaker 2 copies topics, their settings and a group's offsets from Apache Kafka, with the
// configuration that `docs/kafka.md` shows.

import { assertEquals, assertMatch } from "@std/assert";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { KafkaClient, keyedBatchOf } from "../client.ts";
import { startKafka } from "../oracle/servers.ts";
import { toolCommand } from "./tools.ts";
import { until, type World } from "./world.ts";

const TOPICS = {
  orders: { "retention.ms": "864000001", "remote.copy.lag.ms": "0", "segment.ms": "604800000" },
  prices: { "cleanup.policy": "compact" },
};
const VALUES = ["a", "b", "c"];

export async function checkMirror(
  world: World,
  { mirror, tools }: { readonly mirror: string; readonly tools: string },
): Promise<void> {
  await using resources = new AsyncDisposableStack();
  const { address } = await startKafka(resources);
  await using kafka = await KafkaClient.connect(address);
  for (const [name, own] of Object.entries(TOPICS)) {
    const configs = Object.entries(own).map(([name, value]) => ({ name, value }));
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, configs }];
    await kafka.ask("CreateTopics", { topics, timeoutMs: 30_000 });
    for (const value of VALUES) {
      const batch = keyedBatchOf(value, Date.now());
      await until(name, async () => !(await kafka.produce(name, batch)).errorCode);
    }
  }
  await kafka.commit("billing", "orders", VALUES.length);

  const guide = await Deno.readTextFile(new URL("docs/kafka.md", REPOSITORY_ROOT));
  const recipe = /^# mirror.properties\n(.*?)^```/ms.exec(guide)![1]!
    .replace("kafka-1:9092", address).replace("10.0.0.1:9092", world.brokers);
  await world.write("mirror.properties", [
    recipe,
    ...(await world.read("java.properties")).map((line) => `felix.${line}`),
    // The source has one broker, and the check should not wait for a minute.
    ...["offset", "status", "config"].map((name) => `kafka.${name}.storage.replication.factor=1`),
    "offset-syncs.topic.replication.factor=1",
    "emit.checkpoints.interval.seconds=1",
    "sync.group.offsets.interval.seconds=1",
    "offset.flush.interval.ms=1000",
  ]);
  await using _mirror = world.start(
    "mirror",
    `${mirror} -Dorg.slf4j.simpleLogger.defaultLogLevel=warn ` +
      "org.apache.kafka.connect.mirror.MirrorMaker mirror.properties --clusters felix",
  );

  const tool = (name: string, args: string) => world.run(toolCommand(tools, name, args));
  for (const [name, own] of Object.entries(TOPICS)) {
    await until(name, async () => (await world.felix("stream list")).includes(name));
    const read =
      `--topic ${name} --from-beginning --timeout-ms 120000 --max-messages ${VALUES.length}`;
    assertEquals((await tool("consumer.ConsoleConsumer", read)).trim().split("\n"), VALUES);
    const described = await tool("ConfigCommand", `--topic ${name} --describe`);
    const expected = Object.entries(own).map((pair) => pair.join("=")).sort();
    assertEquals(described.match(/(?<=^ +)\S+=\S+/gm)?.sort(), expected);
  }
  await until("the group", async () => (await world.felix("kafka group list")).includes("billing"));
  const group = await tool("consumer.group.ConsumerGroupCommand", "--describe --group billing");
  assertMatch(group, /^billing +orders +0 +[1-9]/m);
}
