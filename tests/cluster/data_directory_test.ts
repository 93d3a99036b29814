// A broker that starts without its data volume must not serve shards whose records it lacks.

import { assertEquals } from "@std/assert";
import { shardForKey } from "@felix/wire";
import { CONTROL_GROUP, ReplicatedCluster } from "./replication/replicated_cluster.ts";
import { poll } from "../support/poll.ts";

/** One routing key for each of the two shards. */
const KEYS = [0, 1].map((shard) => {
  const bytes = (at: number) => new TextEncoder().encode(`${at}`);
  for (let at = 0;; at++) if (shardForKey(bytes(at), 2, "modulo") === shard) return `${at}`;
});

Deno.test("a broker refuses to serve its shards until its missing volume is back", async () => {
  await using cluster = await ReplicatedCluster.start(CONTROL_GROUP);
  await cluster.requestStream("kept", 2, 1);
  await cluster.knownEverywhere("stream", "kept", 2);
  const broker = cluster.brokers[0]!;
  const data = broker.directory;
  const own = (await cluster.assignments("kept")).findIndex(({ leader }) => leader === "b0");
  const [key, otherKey] = own === 0 ? KEYS : KEYS.toReversed();
  await using client = await cluster.connect();
  const stream = client.stream("kept");
  await stream.publish("before", { key: key! });

  await broker.restart(() => Deno.rename(data, `${data}.away`), "wrong data directory");
  const isKnown = async () => {
    const { items } = await cluster.ask("GET", "/v1/shard-assignments?leader=b0");
    return items.every(({ copy_missing }: { readonly copy_missing?: true }) => copy_missing);
  };
  await poll(isKnown, { what: "the control plane to know" });
  assertEquals(await broker.metric("felix_broker_shards_refused"), 1);
  await stream.publish("elsewhere", { key: otherKey! });

  await broker.restart(async () => {
    await Deno.remove(data, { recursive: true });
    await Deno.rename(`${data}.away`, data);
  });
  const { offset } = await stream.publish("after", { key: key! });
  assertEquals(offset, 1n, "after the earlier records");
});
