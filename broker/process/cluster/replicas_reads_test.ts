// Paged reads and conditional publishes on a replicated stream see only majority-committed records,
// from the current leader. The brokers communicate in memory.

import { assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import { CommitUnknownError, readPage } from "../../core/mod.ts";
import type { PublishOutcome } from "../../core/mod.ts";
import { batchOf, newPipeline } from "../../core/testing/core_fixture.ts";
import { confirmed } from "../../server/confirmed.ts";
import { Brokers, clockOf, NODES, SHARD } from "./testing/replicas_fixture.ts";
import type { Broker } from "./testing/replicas_fixture.ts";

const ALL = { from: 0, end: Infinity, maxRecords: Infinity, maxBytes: 1 << 20 };
const shardOf = ({ catalog }: Broker) => catalog.streams.find("t1", "ns", "orders")!.shards[0]!;

/** Returns a function that publishes one record if the shard ends at the offset `expected`. */
function publisher() {
  const { pipeline, budget } = newPipeline();
  pipeline.onRunnable = () => queueMicrotask(() => pipeline.pump());
  return (broker: Broker, expected: number) => {
    const { promise, resolve } = Promise.withResolvers<PublishOutcome>();
    const job = { tenant: "t1", shard: shardOf(broker), batch: batchOf("x"), budget, acked: true };
    pipeline.submit({ ...job, condition: { kind: "batch", expected }, settle: resolve }, 0);
    pipeline.pump();
    pipeline.ownPending();
    return promise;
  };
}

/** Reads the offsets and times of all records on a broker, and its end offset. */
async function read(broker: Broker) {
  const shard = shardOf(broker);
  const page = await confirmed(shard, Promise.resolve(readPage(shard, ALL)));
  if (page.kind !== "page") throw new TypeError(page.kind);
  const records = page.records.map(({ offset, timestampMicros }) => [offset, timestampMicros]);
  return [...records, page.next];
}

Deno.test("replicas: conditional publishes and reads stay correct across a failover", async () => {
  const brokers = new Brokers();
  const [a, b] = await Promise.all(NODES.map((node) => brokers.start(node)));
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await poll(() => shardOf(a!).active, { what: "a leader" });
  const publish = publisher();
  const written = (offset: number) => ({ kind: "written", offset, durable: true }) as const;
  const answers = await Promise.all([publish(a!, 0), publish(a!, 0)]);
  assertEquals(answers, [written(0), { kind: "offset_refused", tail: 1 }]);
  assertEquals(await read(a!), [[0, clockOf("a")], 1]);

  brokers.isSilent = true;
  const lost = publish(a!, 1);
  await poll(() => a!.replicas.logOf(SHARD)!.durable === 2, { what: "a record of one copy" });
  // Another broker has become leader, so the old one must not serve a stale read.
  const cutOff = assertRejects(() => read(a!), CommitUnknownError);
  assertEquals((await readPage(shardOf(a!), { ...ALL, from: 2 })).kind, "in_future");
  brokers.isSilent = false;
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  assertEquals(((await cutOff) as CommitUnknownError).code, "leadership_lost");
  assertEquals(await lost, { kind: "unknown", code: "leadership_lost" });

  await poll(() => shardOf(b!).active, { what: "the next leader" });
  const { tail } = b!.replicas.logOf(SHARD)!;
  assertEquals(await publish(b!, tail - 1), { kind: "offset_refused", tail });
  assertEquals(await publish(b!, tail), written(tail));
  const seen = await read(b!);
  assertEquals([seen[0], seen.at(-2), seen.at(-1)], [
    [0, clockOf("a")],
    [tail, clockOf("b")],
    tail + 1,
  ]);
  await brokers.close();
});
