// `deno task bench views [ROW...] [--smoke]`: ordered and filtered groups, beside JetStream's
// durable consumers. Both use TLS and fsync. In each round, a new group works off the same backlog.
// The rows of a whole shard also have Kafka's consumer, whose commits are not fsynced.

import { AckPolicy, jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect as connectToNats } from "@nats-io/transport-node";
import { provideCertificates } from "../../support/certificates.ts";
import { connectTo } from "../../support/dev_client.ts";
import { within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { startKafkaBrokers } from "../copies/kafka_cluster.ts";
import { relayed } from "../distance/relayed.ts";
import { startJetStream } from "../load/peer_servers.ts";
import { readCommandLine } from "../runner.ts";
import { median } from "../statistics.ts";

interface Row {
  readonly name: string;
  readonly records: number;
  /** The records have this many subjects in turn; 0: they have none. */
  readonly subjects: number;
  /** Without it, the group reads one subject in any order. */
  readonly ordered?: true | "shard";
  readonly roundTripMs?: number;
  /** How many records JetStream reads, if all would take it minutes. */
  readonly sample?: number;
}

interface System {
  readonly name: string;
  /** The records that it reads in a round. */
  readonly count: number;
  /** Resolves once a new group has received and acknowledged `count` records. */
  consume(group: string, count: number): Promise<void>;
}

const KAFKA_VIEW = new URL("../load/KafkaView.java", import.meta.url).pathname;
const PAYLOAD = new Uint8Array(256);
const BATCH = 1000;
const FILTER = "users.7";

function* batchesOf({ records, subjects }: Row): Generator<string[]> {
  for (let from = 0; from < records; from += BATCH) {
    yield Array.from({ length: BATCH }, (_, at) => `users.${(from + at) % (subjects || 1)}`);
  }
}

function countOf({ ordered, records, subjects }: Row): number {
  return ordered ? records : records / subjects;
}

/** The port at which the row's clients reach a server. */
async function portFor(resources: AsyncDisposableStack, row: Row, port: number): Promise<number> {
  return row.roundTripMs ? await relayed(resources, port, row.roundTripMs) : port;
}

async function felix(resources: AsyncDisposableStack, row: Row, fsync: string): Promise<System> {
  const env = { FELIX_GROUP_ACK_FSYNC: fsync };
  const broker = resources.use(await DevBroker.start({ durable: true, env }));
  const addresses = `127.0.0.1:${await portFor(resources, row, broker.port)}`;
  // The relay carries only TCP.
  const options = row.roundTripMs
    ? { addresses, mapAddress: () => addresses, transport: "tcp" as const }
    : { transport };
  const stream = resources.use(await connectTo(broker, options)).stream("events");
  for (const batch of batchesOf(row)) {
    await stream.publishBatch(
      batch.map((subject) => row.subjects === 0 ? PAYLOAD : { payload: PAYLOAD, subject }),
    );
  }
  const settings = row.ordered ? { ordered: row.ordered } : { subjects: [FILTER] };
  return {
    name: "Felix",
    count: countOf(row),
    async consume(group, count) {
      const all = Promise.withResolvers<void>();
      const member = stream.group(group, settings).consume(() => {
        if (--count === 0) all.resolve();
      });
      await Promise.race([all.promise, member.done]);
      await member.stop();
    },
  };
}

async function nats(resources: AsyncDisposableStack, row: Row): Promise<System[]> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  const open = (port: number) => connectToNats({ servers: `localhost:${port}`, tls: { caFile } });
  {
    // The backlog is stored without an fsync for each record, which would take minutes.
    await using server = await startJetStream(certFile, keyFile, path, false);
    if (server === null) return [];
    const writer = await open(server.port);
    await (await jetstreamManager(writer)).streams.add({ name: "events", subjects: ["users.>"] });
    for (const batch of batchesOf(row)) {
      for (const subject of batch.slice(0, -1)) writer.publish(subject, PAYLOAD);
      await jetstream(writer).publish(batch.at(-1)!, PAYLOAD);
    }
    await writer.close();
  }
  const server = resources.use((await startJetStream(certFile, keyFile, path, true))!);
  const port = await portFor(resources, row, server.port);
  const reader = resources.adopt(await open(port), (each) => each.close());
  const manager = await jetstreamManager(reader);
  const settings = row.ordered ? { max_ack_pending: 1 } : { filter_subject: FILTER };
  return [{
    name: "JetStream",
    count: row.sample ?? countOf(row),
    async consume(durable_name, count) {
      const ack_policy = AckPolicy.Explicit;
      await manager.consumers.add("events", { durable_name, ack_policy, ...settings });
      const consumer = await jetstream(reader).consumers.get("events", durable_name);
      for await (const message of await consumer.consume({ max_messages: 1000 })) {
        if (--count === 0) {
          await message.ackAck();
          break;
        }
        message.ack();
      }
    },
  }];
}

async function kafka(resources: AsyncDisposableStack, row: Row): Promise<System[]> {
  if (row.ordered !== "shard") return [];
  const started = await startKafkaBrokers(resources, [0], (port) => portFor(resources, row, port));
  if (started === null) return [];
  const { command, java, caFile, ports } = started;
  const backlog = [`${row.records}`, `${PAYLOAD.length}`];
  const args = java(KAFKA_VIEW, `127.0.0.1:${ports[0]}`, caFile, ...backlog);
  const view = resources.use(new Child({ command, args, quiet: true }));
  await view.answer();
  return [{ name: "Kafka", count: row.records, consume: () => view.ask({}) }];
}

const { rows, trials, transport, values } = readCommandLine<Row>(Deno.args, {
  usage: "deno task bench views [ROW...] [--rounds N] [--acks periodic] [--smoke]",
  rows: (smoke) => [
    ...[0, 50].map((roundTripMs): Row => ({
      name: roundTripMs ? `${roundTripMs}ms-shard` : "shard",
      records: smoke ? BATCH : 50_000,
      subjects: 0,
      ordered: "shard",
      roundTripMs,
      sample: smoke ? 10 : roundTripMs ? 100 : 5000,
    })),
    { name: "no-subjects", records: smoke ? BATCH : 3000, subjects: 0, ordered: true },
    { name: "1000-subjects", records: smoke ? BATCH : 20_000, subjects: 1000, ordered: true },
    { name: "filtered", records: smoke ? BATCH : 1_000_000, subjects: 100 },
  ],
  trials: ["rounds", 5],
  transport: "tcp",
  options: { acks: { type: "string" } },
});
print("Records acknowledged per second. In parentheses: Felix divided by the peer.");
for (const row of rows) {
  await using resources = new AsyncDisposableStack();
  const fsync = `${values["acks"] ?? "on_commit"}`;
  const systems = [
    await felix(resources, row, fsync),
    ...await nats(resources, row),
    ...await kafka(resources, row),
  ];
  const rates = systems.map((): number[] => []);
  // The first round warms up.
  for (let round = 0; round <= trials; round++) {
    for (const [at, { name, count, consume }] of systems.entries()) {
      const startMs = performance.now();
      await within(consume(`view${round}`, count), `every record from ${name}`, 120_000);
      if (round > 0) rates[at]!.push(count * 1000 / (performance.now() - startMs));
    }
  }
  const cells = rates.map((own, at) => {
    const ratio = median(own.map((rate, round) => rates[0]![round]! / rate))!.toFixed(2);
    const text = `${systems[at]!.name} ${Math.round(median(own)!).toLocaleString("en")}/s`;
    return at === 0 ? text.padEnd(20) : `${text} (${ratio})`.padEnd(30);
  });
  print(row.name.padEnd(16) + cells.join("").trimEnd());
}
