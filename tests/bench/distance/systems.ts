// The systems that the distance benchmark compares. Each is a fresh server that fsyncs before it
// acknowledges, and a client that reaches the server only through the relay.

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { Queue } from "bullmq";
import { connectTo } from "../../support/dev_client.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { makeStream, publishBatch, PULL_RECORDS, SUBJECT } from "../load/jetstream_load.ts";
import { startJetStream, startRedis } from "../load/peer_servers.ts";
import { makeCertificates } from "../session.ts";
import { relayed } from "./relayed.ts";

export interface System {
  /** Stores `count` records as one batch, and waits for the acknowledgement. */
  publish(payload: Uint8Array, count: number): Promise<unknown>;
  /** Reads from the first record on, and yields the size of each. */
  replay(): AsyncIterable<number>;
}

/** Starts a system, which `resources` stops; `null` if it is not installed. */
type Start = (resources: AsyncDisposableStack, roundTripMs: number) => Promise<System | null>;

const PAGE_JOBS = 1024;

export const SYSTEMS: Readonly<Record<string, Start>> = {
  async Felix(resources, roundTripMs) {
    const env = { FELIX_DURABLE_FSYNC_MODE: "on_commit" };
    const broker = resources.use(await DevBroker.start({ durable: true, env }));
    const addresses = `127.0.0.1:${await relayed(resources, broker.port, roundTripMs)}`;
    const options = { addresses, mapAddress: () => addresses, transport: "tcp" } as const;
    const stream = resources.use(await connectTo(broker, options)).stream("events");
    return {
      publish: (payload, count) =>
        stream.publishBatch(Array(count).fill(payload), { ack: "perBatch" }),
      async *replay() {
        for await (const event of await stream.subscribe({ start: "earliest" })) {
          yield event.payload.length;
        }
      },
    };
  },

  async JetStream(resources, roundTripMs) {
    const { path } = resources.use(await temporaryFolder("felix-bench-"));
    const { caFile, certFile, keyFile } = await makeCertificates(path);
    const server = resources.use(await startJetStream(certFile, keyFile, path, true));
    if (server === null) return null;
    const servers = `127.0.0.1:${await relayed(resources, server.port, roundTripMs)}`;
    const connection = await connect({ servers, tls: { caFile } });
    resources.defer(() => connection.close());
    const name = await makeStream(await jetstreamManager(connection), { allow_atomic: true });
    const client = jetstream(connection, { timeout: 60_000 });
    return {
      publish: (payload, count) =>
        count === 1 ? client.publish(SUBJECT, payload) : publishBatch(client, payload, count),
      async *replay() {
        const consumer = await client.consumers.get(name);
        for await (const { data } of await consumer.consume({ max_messages: PULL_RECORDS })) {
          yield data.length;
        }
      },
    };
  },

  async BullMQ(resources, roundTripMs) {
    const { path } = resources.use(await temporaryFolder("felix-bench-"));
    const server = resources.use(await startRedis({ directory: path, fsync: "always" }));
    if (server === null) return null;
    const port = await relayed(resources, server.port, roundTripMs);
    const queue = new Queue<string>("jobs", { connection: { host: "127.0.0.1", port } });
    resources.defer(() => queue.close());
    return {
      publish: ({ length }, count) =>
        queue.addBulk(Array(count).fill({ name: "job", data: "x".repeat(length) })),
      async *replay() {
        for (let first = 0;; first += PAGE_JOBS) {
          const jobs = await queue.getWaiting(first, first + PAGE_JOBS - 1);
          if (jobs.length === 0) return;
          yield* jobs.map(({ data }) => data.length);
        }
      },
    };
  },
};
