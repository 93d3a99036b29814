// A broker that leads a shard again without having stopped serving it.

import { assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { type Committer, CommitUnknownError, StreamRegistry } from "../core/mod.ts";
import { batchOf, replayed, subscribed } from "../core/testing/core_fixture.ts";
import { DEFINITION, openOrders } from "../core/testing/durable_fixture.ts";
import { ServedShards, type ServedShardsOptions } from "./served_shards.ts";

Deno.test("readers get a record that commits after the leadership that wrote it", async () => {
  const log = await openOrders(new SimulatedDisk(), 2 ** 20);
  const streams = new StreamRegistry();
  const stream = streams.register(DEFINITION, [null], () => false);
  const served = new ServedShards({ streams, groups: null } as ServedShardsOptions);
  const ended: Committer = {
    durable: 0,
    whenCommitted: (_, done) => done(new CommitUnknownError("leadership_lost")),
  };
  for (const [text, committer] of [["a", log], ["b", ended], ["c", log]] as const) {
    served.lead({ ...DEFINITION, name: DEFINITION.stream, shard: 0 }, log, committer);
    await new Promise((done) => stream.shards[0]!.stage([batchOf(text)], done));
  }
  assertEquals(await replayed(subscribed(stream.shards[0]!, "earliest")), ["0:a", "1:b", "2:c"]);
});
