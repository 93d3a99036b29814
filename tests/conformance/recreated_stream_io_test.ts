// When a stream is recreated with a different shard count, an existing client either behaves like a
// new client or gets an error.

import { FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const IDS = Array.from({ length: 20 }, (_, n) => `job-${n}`);

for (const [before, after] of [[1, 4], [4, 2]] as const) {
  Deno.test(`clients survive a queue recreated from ${before} to ${after} shards`, async () => {
    await using folder = await temporaryFolder();
    const file = `${folder.path}/catalog.json`;
    const write = (...counts: number[]) => {
      const streams = counts.map((shards) => ({ name: "mail", shards, durable: true }));
      const tenants = [{ id: "t1", namespaces: [{ name: "default", streams }] }];
      return Deno.writeTextFile(file, JSON.stringify({ tenants }));
    };
    await write(before);
    await using broker = await DevBroker.start({ durable: true, catalog: file });
    await using producer = await connectTo(broker);
    await using operator = await connectTo(broker);
    await using consumer = await connectTo(broker);
    await using running = await connectTo(broker);
    await using observer = await connectTo(broker, { reconnect: { attempts: 1 } });
    for (const client of [producer, operator, consumer]) await client.queue("mail").counts();
    const oldWorker = running.stream("mail").group("old").consume(() => {}, { waitMs: 200 });
    const ended = oldWorker.done.then(() => "stopped", ({ code }) => code);
    await running.queue("mail").counts();

    for (const counts of [[], [after]]) {
      await write(...counts);
      await broker.reloadCatalog();
      const width = () => observer.stream("mail").routing().then(({ shards }) => shards, () => 0);
      await poll(async () => await width() === (counts[0] ?? 0));
    }

    const jobs = IDS.map((id) => ({ data: id, id }));
    const refusal = await assertRejects(() => producer.queue("mail").add(0), FelixError);
    assertEquals(refusal.code, "stale_width");
    await producer.queue("mail").addMany(jobs);
    const again = await observer.queue("mail").addMany(jobs);
    assertEquals(again.filter(({ duplicate }) => !duplicate), []);
    assertEquals((await operator.queue("mail").counts()).waiting, IDS.length);
    const seen = new Set<unknown>();
    await using _worker = consumer.queue("mail").work(({ data }) => void seen.add(data));
    await poll(() => seen.size === IDS.length);
    // Accept either error: a poll of a removed shard may be refused before the worker notices the
    // new shard count.
    const code = await ended;
    assert(code === "stale_width" || (after < before && code === "invalid_request"), code);
  });
}
