// A Kafka Streams application with a repartition topic and a state store. Rule: it purges the
// former, and restores the latter exactly after the leader of its changelog was killed.

import { assertEquals } from "@std/assert";
import { DRIVERS } from "./install.ts";
import { toolCommand } from "./tools.ts";
import { type Program, until, type World } from "./world.ts";

const DIGITS = 10;
const NUMBERS = 200;

export async function checkStreams(
  world: World,
  java: { readonly tools: string; readonly streams: string },
): Promise<void> {
  const tool = (name: string, args: string) => world.run(toolCommand(java.tools, name, args));
  const start = (name: string) => world.start(name, `${java.streams} '${DRIVERS}/Count.java'`);
  /** Produces the numbers for the `round`th time, and checks the counts once all are counted. */
  const count = async (application: Program, round: number): Promise<void> => {
    const produced = await tool("VerifiableProducer", `--topic numbers --max-messages ${NUMBERS}`);
    assertEquals(produced.match(/producer_send_success/g)?.length, NUMBERS);
    const counts = () => [
      ...new Map(application.lines.map((line) => line.split(" ").map(Number) as [number, number]))
        .values(),
    ];
    await until("every count", () => counts().reduce((a, b) => a + b, 0) >= round * NUMBERS);
    assertEquals(counts(), Array(DIGITS).fill(round * NUMBERS / DIGITS));
  };

  await tool("TopicCommand", "--create --topic numbers --partitions 2");
  await using first = start("first");
  await count(first, 1);
  await until("the repartition topic to be purged", async () => {
    const starts = await tool("GetOffsetShell", "--topic count-digits-repartition --time earliest");
    return [...starts.matchAll(/:(\d+)$/gm)].reduce((sum, [, at]) => sum + Number(at), 0) >=
      NUMBERS;
  });
  await first.stop();

  await world.machines.kill(await world.leaderOf("count-counts-changelog", 0));
  await using second = start("second");
  await until("leaders on the other servers", async () => {
    const described = await tool("TopicCommand", "--describe --topic numbers");
    return described.match(/Leader: \d+\s+Replicas: \S+\s+Isr: \d+,\d+\s/g)?.length === 2;
  });
  await count(second, 2);
}
