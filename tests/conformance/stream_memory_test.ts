// The memory of the recent records of durable shards (spec/operations.md).

import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const GAUGE = "felix_stream_memory_bytes";

Deno.test("an idle durable shard frees its recent records within seconds", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  await poll(async () => {
    await client.stream("events").publish("x".repeat(1000));
    return await broker.metric(GAUGE) > 0;
  }, { what: "a record in memory" });
  await poll(async () => await broker.metric(GAUGE) === 0, { deadlineMs: 9000 });
});
