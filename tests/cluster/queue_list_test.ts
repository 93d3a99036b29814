// Queues in a real cluster: every broker lists all of them, and their gauges count each job once.

import { assertEquals } from "@std/assert";
import { connectToCluster, startDevCluster } from "../support/clusters/dev_cluster.ts";
import { poll } from "../support/poll.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

Deno.test("every broker lists all queues, and metrics count each job only once", async () => {
  await using folder = await temporaryFolder();
  await using dev = await startDevCluster(folder.path);
  {
    await using client = await connectToCluster(dev);
    for (const name of dev.streams) await poll(() => client.stream(name).routing());
    await client.queue("events").add(1);
    await client.queue("ledger").addMany(Array(30).fill({ data: 1 }));
    const wide = client.stream("wide");
    await Promise.all(Array.from({ length: 100 }, (_, at) => wide.publish("x", { key: `k${at}` })));
    await (await wide.group("billing", { shards: 0 }).poll({ maxRecords: 1 }))[0]!.ack();
    assertEquals((await wide.groups()).reduce((sum, { lag }) => sum + lag, 0n), 99n);
  }
  let waiting = 0;
  for (const { addr, metrics } of dev.brokers) {
    await using client = await connectToCluster({ ...dev, broker: addr });
    const listed = (await client.queues()).map(({ name, counts }) => [name, counts.waiting]);
    assertEquals(listed, [["events", 1], ["ledger", 30]]);
    const page = await (await fetch(`${metrics}/metrics`)).text();
    for (const [, value] of page.matchAll(/^felix_queue_jobs\{.*state="waiting"\} (\d+)$/gm)) {
      waiting += Number(value);
    }
  }
  assertEquals(waiting, 31);
  assertEquals(await dev.launcher.stop(), 0);
});
