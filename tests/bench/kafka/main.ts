// `deno task bench kafka [RECORDS]`: Kafka's own producer and consumer performance tools, against
// three `felix server` and against three Kafka brokers. Both use TLS, and fsync before they
// acknowledge. The first round only warms the servers up. A consumer reads the records of all
// rounds, because a shorter run would mostly measure its own JIT warm-up.

import { inWorld } from "../../kafka/clients/world.ts";
import { print } from "../../support/print.ts";
import { readProc } from "../child.ts";
import { startKafkaBrokers } from "../copies/kafka_cluster.ts";
import { median } from "../statistics.ts";

const RECORDS = Number(Deno.args[0] ?? 1_000_000);
const ROUNDS = 3;
/** Kafka's best settings for throughput. */
const PRODUCER = "acks=all batch.size=262144 linger.ms=5";

const ratio = (ours: number, theirs: number) => (ours / theirs).toFixed(2);

function statusOf(pid: number, field: string): number {
  return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readProc(`/proc/${pid}/status`))![1]);
}

/** Resident MiB of the processes `pids`, counting the pages of their shared executable once. */
function memoryMib(pids: readonly number[]): number {
  const shared = Math.max(...pids.map((pid) => statusOf(pid, "RssFile")));
  return Math.round(pids.reduce((sum, pid) => sum + statusOf(pid, "RssAnon"), shared) / 1024);
}

await using resources = new AsyncDisposableStack();
const kafka = await startKafkaBrokers(resources);
if (kafka === null) throw new Error("this needs Java, and Kafka in .peers/kafka/libs");

await inWorld(async (world) => {
  const address = `127.0.0.1:${kafka.ports[0]}`;
  const trust = ["ssl.truststore.type=PEM", `ssl.truststore.location=${kafka.caFile}`];
  await world.write("kafka.properties", ["security.protocol=SSL", ...trust]);
  const sides = [
    `--bootstrap-server ${world.brokers} --command-config java.properties`,
    `--bootstrap-server ${address} --command-config kafka.properties`,
  ];
  const tool = (name: string, args: string): Promise<string> => {
    const java = kafka.java(`org.apache.kafka.tools.${name}`).map((each) => `'${each}'`);
    return world.run(`'${kafka.command}' ${java.join(" ")} ${args}`);
  };
  const produce = async (side: string): Promise<number> => {
    const load = `--num-records ${RECORDS} --record-size 256 --throughput -1`;
    const output = await tool(
      "ProducerPerformance",
      `${side} ${load} --command-property ${PRODUCER}`,
    );
    return Number(new RegExp(`^${RECORDS} records sent, ([\\d.]+)`, "m").exec(output)![1]);
  };
  const consume = async (side: string): Promise<number> => {
    const output = await tool(
      "ConsumerPerformance",
      `${side} --num-records ${(ROUNDS + 1) * RECORDS} --timeout 60000`,
    );
    // Parse the last column of the tool's output: the rate, excluding the time to join the group.
    return Number(
      output.trim().split("\n").findLast((line) => /^\d{4}-/.test(line))!.split(",").at(-1),
    );
  };
  for (const replicas of [1, 3]) {
    const [felix, peer] = sides.map((side) => `${side} --topic t${replicas}`) as [string, string];
    const shape = `--create --partitions 1 --replication-factor ${replicas}`;
    for (const side of [felix, peer]) {
      await tool("TopicCommand", `${side} ${shape} --config flush.messages=1`);
    }
    for (const [name, run] of Object.entries({ produce, consume })) {
      const rounds: number[][] = [];
      for (let round = 0; round <= ROUNDS; round++) {
        rounds.push([await run(felix), await run(peer)]);
      }
      const [ours, theirs] = [0, 1].map((at) =>
        Math.round(median(rounds.slice(1).map((each) => each[at]))!)
      );
      print(
        `${name}, ${replicas} replicas: Felix ${ours}/s, Kafka ${theirs}/s; ${
          ratio(ours!, theirs!)
        }`,
      );
    }
  }
  const machines = [1, 2, 3].map((id) => {
    const started = world.machines.log(id).matchAll(/started the \w+, pid (\d+)/g);
    const children = Array.from(started, ([, pid]) => Number(pid));
    return [statusOf(children[0]!, "PPid"), ...children];
  });
  const [ours, theirs] = [machines, kafka.brokers.map(({ pid }) => [pid])]
    .map((all) => all.reduce((sum, pids) => sum + memoryMib(pids), 0));
  print(
    `memory of three servers: Felix ${ours} MiB, Kafka ${theirs} MiB; ${ratio(ours!, theirs!)}`,
  );
});
