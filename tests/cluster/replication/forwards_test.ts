// A client that can reach only one of three brokers keeps publishing through it while the stream's
// leader fails over.

import { assert, assertEquals } from "@std/assert";
import { connect } from "@felix/client";
import type { FelixClient } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { poll } from "../../support/poll.ts";
import type { ClusterBroker } from "./cluster_broker.ts";
import { DEFAULT_TIMING } from "./timing.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

const STREAMS = ["one", "two", "three"];

/** Reads a single-shard stream in order, up to the record `last`. */
async function readAll(client: FelixClient, stream: string, last: string): Promise<string[]> {
  const texts: string[] = [];
  await using subscription = await client.stream(stream).subscribe({ start: "earliest" });
  for await (const event of subscription) {
    texts.push(event.text());
    if (event.text() === last) break;
  }
  return texts;
}

/** Publishes consecutive numbers, one at a time. */
class Publisher {
  readonly acked: string[] = [];
  /** Records with an unknown outcome. */
  readonly unknown = new Set<string>();
  isOver = false;
  readonly done: Promise<void>;

  constructor(client: FelixClient, stream: string) {
    this.done = this.#run(client, stream);
  }

  async flows(): Promise<void> {
    const wanted = this.acked.length + 50;
    const what = "50 more records by way of another broker";
    await poll(() => this.acked.length > wanted, { deadlineMs: 60_000, what });
  }

  async #run(client: FelixClient, stream: string): Promise<void> {
    for (let count = 0; !this.isOver; count++) {
      try {
        await client.stream(stream).publish(`${count}`);
        this.acked.push(`${count}`);
      } catch (error) {
        if (!(error instanceof FelixError)) throw error;
        if (error.outcomeUnknown) this.unknown.add(`${count}`);
      }
    }
  }
}

/** Publishes while `end` stops the leader; returns the number of unknown outcomes. */
async function publishThrough(end: (leader: ClusterBroker) => Promise<unknown>): Promise<number> {
  await using cluster = await ReplicatedCluster.start({
    hasOneEntry: true,
    settings: DEFAULT_TIMING,
  });
  for (const stream of STREAMS) await cluster.createStream(stream);
  const entry = cluster.brokers[0]!;
  const leaders = await Promise.all(STREAMS.map((stream) => cluster.leaderOf(stream)));
  const at = leaders.findIndex((leader) => leader !== entry);
  assert(at >= 0, "shards are spread");
  const stream = STREAMS[at]!;
  const { caFile, ...access } = cluster.access;
  const token = await cluster.clientToken();
  const clientOf = ({ address }: ClusterBroker) =>
    connect({ ...access, addresses: [address], token, serverName: "localhost", tls: { caFile } });
  await using client = await clientOf(entry);
  const publisher = new Publisher(client, stream);
  await publisher.flows();
  await end(leaders[at]!);
  await publisher.flows();
  publisher.isOver = true;
  await publisher.done;
  const { acked, unknown } = publisher;
  await using reader = await clientOf(await cluster.leaderOf(stream));
  const stored = await readAll(reader, stream, acked.at(-1)!);
  assertEquals(stored.filter((text) => !unknown.has(text)), acked);
  assertEquals(new Set(stored).size, stored.length, "nothing is there twice");
  return unknown.size;
}

Deno.test("a client of one broker keeps publishing when the leader is killed", async () => {
  await publishThrough((leader) => leader.kill());
});

Deno.test("forwarded publishes do not fail when the leader shuts down gracefully", async () => {
  assertEquals(await publishThrough((leader) => leader.terminate()), 0);
});
