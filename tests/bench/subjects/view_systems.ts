// The systems of `bench views`, each with one backlog, and in its fastest mode that keeps a row's
// order. All use TLS. Felix and Redis fsync; JetStream and Kafka do not.

import type { BatchRecord, GroupWorker, StreamHandle } from "@felix/client";
import { sleep } from "../../support/poll.ts";
import { AckPolicy, jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect as connectToNats } from "@nats-io/transport-node";
import { Redis } from "ioredis";
import { provideCertificates } from "../../support/certificates.ts";
import { connectTo } from "../../support/dev_client.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { startKafkaBrokers } from "../copies/kafka_cluster.ts";
import { relayed } from "../distance/relayed.ts";
import { startJetStream, startRedis } from "../load/peer_servers.ts";

export interface Row {
  readonly name: string;
  /**
   * A new group works off the backlog, or only its records of one subject; pages read it; single
   * subjects are loaded from it; or, instead of a backlog, records with ids are published.
   */
  readonly work: "group" | "filter" | "read" | "load" | "ids";
  readonly records: number;
  /** The records have this many subjects, in random order; 0: they have none. */
  readonly subjects: number;
  readonly ordered?: true | "shard";
  readonly roundTripMs?: number;
  /**
   * Each call of the handler takes 2 to 5 ms, and only Felix runs: `orderBy` and `ordered: true`
   * with this concurrency, beside `ordered: "shard"` alone and `consumeBatch`.
   */
  readonly handlers?: number;
}

export interface Setup {
  readonly resources: AsyncDisposableStack;
  readonly row: Row;
  readonly payload: Uint8Array;
  readonly transport: "quic" | "tcp";
  /** Felix's `FELIX_GROUP_ACK_FSYNC`. */
  readonly acks: string;
}

export interface System {
  readonly name: string;
  /** Replaces `countOf(row)`. */
  readonly count?: number;
  /** Resolves once it has done `countOf(row)` of the row's work. Each round has its own `name`. */
  run(name: string): Promise<void>;
}

const KAFKA_VIEW = new URL("../load/KafkaView.java", import.meta.url).pathname;
const BATCH = 1000;
const PUBLISHERS = 256;
const LOADS = 200;
const FILTER = "users.7";

/** The subject of record `at`, by a hash that mixes its bits. */
function subjectOf({ subjects }: Row, at: number): string {
  const once = Math.imul(at ^ at >>> 16, 0x45d9f3b);
  const twice = Math.imul(once ^ once >>> 16, 0x45d9f3b);
  return `users.${((twice ^ twice >>> 16) >>> 0) % (subjects || 1)}`;
}

function* batchesOf(row: Row): Generator<string[]> {
  for (let from = 0; from < row.records && row.work !== "ids"; from += BATCH) {
    yield Array.from({ length: BATCH }, (_, at) => subjectOf(row, from + at));
  }
}

/** The records, or the loads, of one round. */
export function countOf(row: Row): number {
  if (row.work === "load") return LOADS;
  if (row.work !== "filter") return row.records;
  let count = 0;
  for (const batch of batchesOf(row)) count += batch.filter((each) => each === FILTER).length;
  return count;
}

/** Makes `count` calls, `concurrency` at a time. */
async function repeat(count: number, concurrency: number, call: (at: number) => Promise<unknown>) {
  let next = 0;
  await Promise.all(Array.from({ length: concurrency }, async () => {
    while (next < count) await call(next++);
  }));
}

/** The port at which the row's clients reach a server. */
async function portFor({ resources, row }: Setup, port: number): Promise<number> {
  return row.roundTripMs ? await relayed(resources, port, row.roundTripMs) : port;
}

/** Starts a broker with the row's backlog. */
async function backlog(setup: Setup): Promise<StreamHandle> {
  const { resources, row, payload, transport } = setup;
  const env = { FELIX_GROUP_ACK_FSYNC: setup.acks };
  const broker = resources.use(await DevBroker.start({ durable: true, env }));
  const addresses = `127.0.0.1:${await portFor(setup, broker.port)}`;
  // The relay carries only TCP.
  const options = row.roundTripMs
    ? { addresses, mapAddress: () => addresses, transport: "tcp" as const }
    : { transport };
  const stream = resources.use(await connectTo(broker, options)).stream("events");
  for (const batch of batchesOf(row)) {
    await stream.publishBatch(
      batch.map((subject) => row.subjects ? { payload, subject } : payload),
    );
  }
  return stream;
}

/** The ways in which a view with a slow handler keeps each subject in order. */
export async function slowViews(setup: Setup): Promise<System[]> {
  const { records, handlers: concurrency = 0 } = setup.row;
  const stream = await backlog(setup);
  const orderBy = ({ subject = "" }: BatchRecord): string => subject;
  type Start = (name: string, write: (count: number) => Promise<void>) => GroupWorker;
  const byShard = (name: string) => stream.group(name, { ordered: "shard" });
  const starts: Record<string, Start> = {
    "orderBy": (name, write) => byShard(name).consume(() => write(1), { orderBy, concurrency }),
    '"shard"': (name, write) => byShard(name).consume(() => write(1), { concurrency }),
    "true": (name, write) =>
      stream.group(name, { ordered: true }).consume(() => write(1), { concurrency }),
    "consumeBatch": (name, write) => byShard(name).consumeBatch(({ length }) => write(length)),
  };
  return Object.entries(starts).map(([mode, start], at) => {
    // One handler at a time would need minutes for the whole backlog.
    const count = mode === '"shard"' ? Math.min(records, 500) : records;
    const run = async (name: string): Promise<void> => {
      const all = Promise.withResolvers<void>();
      let left = count;
      const member = start(`${name}-${at}`, async (written) => {
        await sleep(2 + 3 * Math.random());
        if ((left -= written) <= 0) all.resolve();
      });
      await Promise.race([all.promise, member.done]);
      await member.stop();
    };
    return { name: mode, count, run };
  });
}

export async function felix(setup: Setup): Promise<System> {
  const { row, payload } = setup;
  const stream = await backlog(setup);
  const count = countOf(row);
  const consume = async (name: string, settings: object): Promise<void> => {
    const all = Promise.withResolvers<void>();
    let left = count;
    const newest = new Map<string | undefined, bigint>();
    const member = stream.group(name, settings).consume(({ subject, offset }) => {
      if (row.ordered === true) {
        if (offset <= (newest.get(subject) ?? -1n)) {
          all.reject(new Error(`${offset} is out of order`));
        }
        newest.set(subject, offset);
      }
      if (--left === 0) all.resolve();
    });
    await Promise.race([all.promise, member.done]);
    await member.stop();
  };
  let loaded = 0;
  const runs: Record<Row["work"], System["run"]> = {
    group: (name) => consume(name, row.ordered ? { ordered: row.ordered } : {}),
    filter: (name) => consume(name, { subjects: [FILTER] }),
    async read() {
      for (let from = 0n; from < count;) from = (await stream.read({ from })).next;
    },
    load: () =>
      repeat(count, 1, () => stream.read({ subjects: [subjectOf(row, loaded++)], last: Infinity })),
    ids: (name) =>
      repeat(count, PUBLISHERS, (at) => {
        const options = { subject: subjectOf(row, at), id: `${name}-${at}`, dedupeMs: 10_000 };
        return stream.publish(payload, options);
      }),
  };
  return { name: "Felix", run: runs[row.work] };
}

export async function nats(setup: Setup): Promise<System | null> {
  const { resources, row, payload } = setup;
  if (row.work === "load") return null;
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  const server = resources.use(await startJetStream(certFile, keyFile, path, false));
  if (server === null) return null;
  const servers = `localhost:${await portFor(setup, server.port)}`;
  const connection = await connectToNats({ servers, tls: { caFile } });
  resources.defer(() => connection.close());
  const streams = jetstream(connection, { timeout: 60_000 });
  const manager = await jetstreamManager(connection);
  await manager.streams.add({ name: "events", subjects: ["users.>"] });
  for (const batch of batchesOf(row)) {
    for (const subject of batch.slice(0, -1)) connection.publish(subject, payload);
    await streams.publish(batch.at(-1)!, payload);
  }
  const count = countOf(row);
  // With `All`, one ack finishes the earlier records. That keeps order only with one member.
  const ack_policy = row.ordered ? AckPolicy.All : AckPolicy.Explicit;
  const filter = row.work === "filter" ? { filter_subject: FILTER } : {};
  const consume = async (durable_name: string): Promise<void> => {
    const settings = { durable_name, ack_policy, max_ack_pending: 4 * BATCH, ...filter };
    await manager.consumers.add("events", settings);
    const consumer = await streams.consumers.get("events", durable_name);
    let left = count;
    for await (const message of await consumer.consume({ max_messages: BATCH })) {
      if (--left === 0) {
        await message.ackAck();
        return;
      }
      if (!row.ordered || left % BATCH === 0) message.ack();
    }
  };
  const read = async (): Promise<void> => {
    const consumer = await streams.consumers.get("events");
    let left = count;
    for await (const _ of await consumer.consume({ max_messages: BATCH })) if (--left === 0) return;
  };
  const ids = (name: string) =>
    repeat(count, PUBLISHERS, (at) => {
      return streams.publish(subjectOf(row, at), payload, { msgID: `${name}-${at}` });
    });
  return { name: "JetStream", run: { group: consume, filter: consume, read, ids }[row.work] };
}

type Entries = [id: Uint8Array, fields: unknown][];

export async function redis(setup: Setup): Promise<System | null> {
  const { resources, row, payload } = setup;
  if (row.work !== "group" && row.work !== "read") return null;
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const tls = await provideCertificates(path);
  const server = resources.use(await startRedis({ directory: path, fsync: "always" }, tls));
  if (server === null) return null;
  const connection = new Redis({
    host: "127.0.0.1",
    port: await portFor(setup, server.port),
    tls: { ca: await Deno.readTextFile(tls.caFile), servername: "localhost" },
  });
  resources.defer(() => connection.disconnect());
  const text = "x".repeat(payload.length);
  for (const batch of batchesOf(row)) {
    await connection.pipeline(batch.map((subject) => ["xadd", "events", "*", subject, text]))
      .exec();
  }
  const consume = async (name: string): Promise<void> => {
    await connection.xgroup("CREATE", "events", name, "0");
    let acked: Promise<unknown> | undefined;
    // Each read travels with the ack of the one before.
    for (let left = row.records; left > 0;) {
      const from = ["COUNT", BATCH, "STREAMS", "events", ">"];
      const answer = await connection.callBuffer("xreadgroup", "GROUP", name, "one", ...from);
      const entries = (answer as [[unknown, Entries]])[0][1];
      acked = connection.xack("events", name, ...entries.map(([id]) => `${id}`));
      left -= entries.length;
    }
    await acked;
  };
  const read = async (): Promise<void> => {
    for (let from = "-", left = row.records; left > 0;) {
      const entries = await connection.xrangeBuffer("events", from, "+", "COUNT", 4096);
      from = `(${entries.at(-1)![0]}`;
      left -= entries.length;
    }
  };
  return { name: "Redis", run: row.work === "read" ? read : consume };
}

export async function kafka(setup: Setup): Promise<System | null> {
  const { resources, row, payload } = setup;
  if (row.ordered !== "shard") return null;
  const started = await startKafkaBrokers(resources, [0], (port) => portFor(setup, port));
  if (started === null) return null;
  const { command, java, caFile, ports } = started;
  const backlog = [`${row.records}`, `${payload.length}`];
  const args = java(KAFKA_VIEW, `127.0.0.1:${ports[0]}`, caFile, ...backlog);
  const view = resources.use(new Child({ command, args, quiet: true }));
  await view.answer();
  return { name: "Kafka", run: () => view.ask({}) };
}
