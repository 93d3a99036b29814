// Kafka's VerifiableProducer and VerifiableConsumer run while servers are killed: alternately the
// leader of a partition and the group's coordinator. Rule: every record is acknowledged, and is
// consumed once, in order, and at the offset of its acknowledgement.

import { assertEquals } from "@std/assert";
import { print } from "../../support/print.ts";
import { toolCommand } from "./tools.ts";
import { type Program, until, type World } from "./world.ts";

const KILLS = 10;
const PARTITIONS = 3;

/** A line of either tool, with the fields of the events that concern one record. */
interface ToolEvent {
  readonly name: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

function eventsOf({ lines }: Program, name: string): ToolEvent[] {
  return lines.filter((line) => line.includes(`"name":"${name}"`)).map((line) => JSON.parse(line));
}

export async function checkKills(world: World, java: string): Promise<void> {
  const tool = (name: string, args: string) => toolCommand(java, name, args);
  await world.run(tool("TopicCommand", `--create --topic ledger --partitions ${PARTITIONS}`));
  await using consumer = world.start(
    "consumer",
    tool("VerifiableConsumer", "--topic ledger --group-id audit --verbose"),
  );
  // VerifiableProducer disables retries, and with them idempotence, so enable both again.
  await world.write("producer.properties", [
    ...await world.read("java.properties"),
    "enable.idempotence=true",
    "retries=2147483647",
  ]);
  await using producer = world.start(
    "producer",
    tool("VerifiableProducer", "--topic ledger --throughput 100 --repeating-keys 30")
      .replace("java.properties", "producer.properties"),
  );
  const acknowledged = () => eventsOf(producer, "producer_send_success");
  const consumed = () => eventsOf(consumer, "record_data");
  const progress = async () => {
    const [records, commits] = [consumed().length, eventsOf(consumer, "offsets_committed").length];
    const newest = acknowledged().length;
    await until("new records from every partition, and a commit", () => {
      const fresh = new Set(acknowledged().slice(newest).map(({ value }) => value));
      const arrived = consumed().slice(records).filter(({ value }) => fresh.has(value));
      return new Set(arrived.map(({ partition }) => partition)).size === PARTITIONS &&
        eventsOf(consumer, "offsets_committed").slice(commits).some(isSuccess);
    });
  };
  const coordinator = async () => {
    const describe = "--describe --group audit --state";
    const state = await world.run(tool("consumer.group.ConsumerGroupCommand", describe));
    return Number(/^audit +127\.0\.0\.(\d):/m.exec(state)![1]);
  };

  await progress();
  for (let kill = 0; kill < KILLS; kill++) {
    const partition = kill % PARTITIONS;
    const [role, server] = kill % 2 === 0
      ? [`the leader of partition ${partition}`, await world.leaderOf("ledger", partition)]
      : ["the coordinator", await coordinator()];
    await world.machines.kill(server);
    const killedMs = performance.now();
    await progress();
    const seconds = ((performance.now() - killedMs) / 1000).toFixed(1);
    print(`killed server ${server}, ${role}: clients continued after ${seconds} s`);
    await world.restart(server);
  }
  await progress();
  await producer.stop();
  assertEquals(eventsOf(producer, "producer_send_error"), []);
  const sent = acknowledged();
  await until(
    "every record",
    () => new Set(consumed().map(({ value }) => value)).size >= sent.length,
  );
  await consumer.stop();

  const received = consumed();
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const recordsOf = (events: readonly ToolEvent[]) =>
      events.filter((event) => event.partition === partition)
        .map(({ offset, value }) => `${value} at ${offset}`);
    assertEquals(recordsOf(received), recordsOf(sent));
  }
  const assignments = eventsOf(consumer, "partitions_assigned").length;
  print(`${sent.length} records; the consumer was assigned partitions ${assignments} time(s)`);
}

function isSuccess(event: object): boolean {
  return "success" in event && event.success === true;
}
