// `deno task bench subjects [ROW...] [--smoke]`: readers that filter by subject, beside NATS and
// its JavaScript client, both with TLS. One process publishes and reads, and counts every delivery.

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect as connectToNats } from "@nats-io/transport-node";
import { provideCertificates } from "../../support/certificates.ts";
import { connectTo } from "../../support/dev_client.ts";
import { within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { startJetStream } from "../load/peer_servers.ts";
import { readCommandLine } from "../runner.ts";
import { median } from "../statistics.ts";

/** One system, ready to publish to and read from subjects `users.N`. */
interface System {
  readonly name: string;
  /** Sends a record to each of the users, without waiting for it to be stored. */
  send(users: readonly number[]): void;
  /** Subscribes to what `send` publishes for one user, or with `*` for all. */
  follow(user: number | "*", onRecord: () => void): Promise<void>;
  /** Stores a record for each of the users. */
  store(users: readonly number[]): Promise<unknown>;
  /** Reads the first `count` stored records of one user. */
  replay(user: number, count: number): Promise<void>;
}

/** Prepares a system, and returns a function that runs one round and counts the deliveries. */
type Prepare = (system: System) => Promise<() => Promise<number>>;

const PAYLOAD = new Uint8Array(128);
const BATCH = 256;
/** Records that are sent and not yet delivered. Neither system drops any below this. */
const WINDOW = 8192;
const subjectOf = (user: number | "*") => `users.${user}`;
const range = (from: number, count: number) => Array.from({ length: count }, (_, at) => from + at);

async function felix(resources: AsyncDisposableStack, transport: "tcp" | "quic"): Promise<System> {
  const streams = [{ name: "live", durable: false }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  const broker = resources.use(await DevBroker.start({ durable: true, catalog }));
  const writer = resources.use(await connectTo(broker, { transport }));
  const reader = resources.use(await connectTo(broker, { transport }));
  const records = (users: readonly number[]) =>
    users.map((user) => ({ payload: PAYLOAD, subject: subjectOf(user) }));
  return {
    name: "Felix",
    send: (users) => void writer.stream("live").publishBatch(records(users)),
    async follow(user, onRecord) {
      const events = await reader.stream("live").subscribe({ subjects: [subjectOf(user)] });
      void (async () => {
        for await (const { payload } of events) if (payload.length > 0) onRecord();
      })();
    },
    store: (users) => writer.stream("events").publishBatch(records(users)),
    async replay(user, count) {
      const options = { subjects: [subjectOf(user)], start: "earliest" } as const;
      for await (const _ of await reader.stream("events").subscribe(options)) {
        if (--count === 0) break;
      }
    },
  };
}

async function nats(resources: AsyncDisposableStack): Promise<System[]> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  const server = resources.use(await startJetStream(certFile, keyFile, path, false));
  if (server === null) return [];
  const open = async () => {
    const options = { servers: `localhost:${server.port}`, tls: { caFile } };
    return resources.adopt(await connectToNats(options), (each) => each.close());
  };
  const [writer, reader] = [await open(), await open()];
  await (await jetstreamManager(writer)).streams.add({ name: "events", subjects: ["stored.>"] });
  const stored = (user: number) => `stored.${subjectOf(user)}`;
  return [{
    name: "NATS",
    send: (users) => users.forEach((user) => writer.publish(subjectOf(user), PAYLOAD)),
    follow(user, onRecord) {
      reader.subscribe(subjectOf(user), {
        callback: (_, { data }) => data.length > 0 ? onRecord() : undefined,
      });
      return reader.flush();
    },
    store(users) {
      for (const user of users.slice(0, -1)) writer.publish(stored(user), PAYLOAD);
      return jetstream(writer).publish(stored(users.at(-1)!), PAYLOAD);
    },
    async replay(user, count) {
      const options = { filter_subjects: stored(user) };
      const consumer = await jetstream(reader).consumers.get("events", options);
      for await (const _ of await consumer.consume({ max_messages: 10_000 })) {
        if (--count === 0) break;
      }
    },
  }];
}

/** The users get records in turn. Each has a subscription, unless one wildcard reads for all. */
const live = (users: number, records: number, isWildcard = false): Prepare => async (system) => {
  let [sent, delivered] = [0, 0];
  let wake = () => {};
  const onRecord = () => void (++delivered % BATCH === 0 && wake());
  if (isWildcard) await system.follow("*", onRecord);
  for (let from = 0; from < users && !isWildcard; from += 100) {
    await Promise.all(range(from, 100).map((user) => system.follow(user, onRecord)));
  }
  const until = async (count: number) => {
    while (delivered < count) await new Promise<void>((resolve) => wake = resolve);
  };
  return async () => {
    for (const end = sent + records; sent < end; await until(sent - WINDOW)) {
      system.send(range(sent, BATCH).map((at) => at % users));
      sent += BATCH;
    }
    await until(sent);
    return records;
  };
};

/** One reader replays one of 100 subjects, which the stored records have in turn. */
const replay = (records: number): Prepare => async (system) => {
  for (let from = 0; from < records; from += 1000) {
    await system.store(range(from, 1000).map((at) => at % 100));
  }
  let user = 0;
  return () => system.replay(user++ % 100, records / 100).then(() => records / 100);
};

const { rows, trials, transport } = readCommandLine(Deno.args, {
  usage: "deno task bench subjects [ROW...] [--rounds N] [--transport quic] [--smoke]",
  rows: (smoke) => [
    { name: "live", prepare: smoke ? live(100, 4 * BATCH) : live(10_000, 1000 * BATCH) },
    { name: "wildcard", prepare: live(10_000, (smoke ? 4 : 1000) * BATCH, true) },
    { name: "replay", prepare: replay(smoke ? 10_000 : 1_000_000) },
  ],
  trials: ["rounds", 5],
  transport: "tcp",
});
print("Records delivered per second. In parentheses: Felix divided by NATS.");
for (const { name, prepare } of rows) {
  await using resources = new AsyncDisposableStack();
  const systems = [await felix(resources, transport), ...await nats(resources)];
  const runs: (() => Promise<number>)[] = [];
  for (const system of systems) runs.push(await prepare(system));
  const rates = systems.map((): number[] => []);
  // The first round warms up.
  for (let round = 0; round <= trials; round++) {
    for (const [at, run] of runs.entries()) {
      const startMs = performance.now();
      const count = await within(run(), `every record from ${systems[at]!.name}`, 120_000);
      if (round > 0) rates[at]!.push(count * 1000 / (performance.now() - startMs));
    }
  }
  const cells = rates.map((own, at) => {
    const ratio = median(own.map((rate, round) => rates[0]![round]! / rate))!.toFixed(2);
    const text = `${systems[at]!.name} ${Math.round(median(own)!).toLocaleString("en")}/s`;
    return at === 0 ? text.padEnd(24) : `${text} (${ratio})`;
  });
  print(name.padEnd(10) + cells.join(""));
}
