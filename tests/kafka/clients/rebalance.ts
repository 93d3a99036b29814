// The scenario that every client library runs: produce, and consume in a group that a second member
// joins and leaves. No member fails, so every record must arrive unchanged and once.
//
// A driver's `produce TOPIC FILE` sends each line `KEY,VALUE` with `HEADERS`; an empty value is
// null. Its `consume TOPIC GROUP MEMBER` prints `KEY,VALUE,HEADERS` for each record, with `NULL`
// for null, reports `assigned: PARTITIONS` on standard error, and leaves on SIGTERM.

import { assert, assertEquals } from "@std/assert";
import { type Program, until, type World } from "./world.ts";

const HEADERS = "source=test,trace=1";
const RECORDS_PER_ROUND = 200;

export interface Driver {
  produce(topic: string, file: string): string;
  consume(topic: string, group: string, member: string): string;
}

/** Builds the produce and consume command lines of the test driver program `command`. */
export function driverOf(command: string): Driver {
  return {
    produce: (...args) => `${command} produce ${args.join(" ")}`,
    consume: (...args) => `${command} consume ${args.join(" ")}`,
  };
}

/** kcat, with LZ4, idempotence and eager rebalancing. */
export function kcatDriver(command: string): Driver {
  const kcat = `${command} -F librdkafka.properties -Z`;
  const headers = HEADERS.split(",").map((header) => `-H ${header}`).join(" ");
  return {
    produce: (topic, file) =>
      `${kcat} -P -t ${topic} -K , ${headers} -z lz4 -X enable.idempotence=true -l ${file}`,
    consume: (topic, group) =>
      `${kcat} -G ${group} -X auto.offset.reset=earliest -u -f '%k,%s,%h\\n' ${topic}`,
  };
}

/** Runs the scenario on a new topic `orders`. */
export async function checkRebalance(world: World, driver: Driver): Promise<void> {
  await world.felix("stream create orders --shards 4");
  const expected: string[] = [];
  const members: Program[] = [];
  const join = (name: string) => {
    members.push(world.start(name, driver.consume("orders", "billing", name)));
    return members.at(-1)!;
  };
  const received = () => members.flatMap(({ lines }) => lines);
  const produceAndReceive = async () => {
    const records = Array.from({ length: RECORDS_PER_ROUND }, (_, at) => {
      const number = expected.length + at;
      // Use repetitive values, because clients send a batch uncompressed if compression would not
      // shrink it.
      return { key: `key-${number}`, value: at % 10 === 0 ? "" : `value-${number}-`.repeat(20) };
    });
    await world.write("records", records.map(({ key, value }) => `${key},${value}`));
    expected.push(...records.map(({ key, value }) => `${key},${value || "NULL"},${HEADERS}`));
    await using producer = world.start("producer", driver.produce("orders", "records"));
    assertEquals(await producer.ended(), 0);
    await until(`${expected.length} records`, () => new Set(received()).size >= expected.length);
  };

  await using first = join("first");
  await produceAndReceive();

  await using second = join("second");
  await until("the second member's assignment", () => /assigned: .*\d/.test(second.errors));
  await produceAndReceive();
  assert(first.lines.length > RECORDS_PER_ROUND && second.lines.length > 0, "both have partitions");

  await second.stop();
  await produceAndReceive();
  await first.stop();
  assertEquals(received().sort(), expected.sort());
}
