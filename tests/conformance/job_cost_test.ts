// What job requests cost a quota, and that long lists of dead jobs come in pages.

import { bullmqBackend } from "@felix/client/bullmq";
import { assertEquals, assertLess } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

testInMemory("a request pays for the stored data that it has written again", async () => {
  const env = { FELIX_PRINCIPAL_PUBLISH_BYTES_PER_SEC: "50000" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const [queue, data] = [client.queue("events"), "x".repeat(50_000)];
  const [{ id }, delayed] = [await queue.add({}), await queue.add(data, { delayMs: 1e8 })];
  // deno-lint-ignore no-explicit-any -- BullMQ's interface is not part of the client's types
  const backend: any = bullmqBackend(client)("events", {});
  const calls = {
    send: (at: number) => delayed.send(`part ${at}`, 1),
    updateData: (at: number) => backend.updateData({ id }, at + data),
  };
  for (const [name, call] of Object.entries(calls)) {
    await sleep(5000);
    const startMs = performance.now();
    for (let at = 0; at < 8; at++) await call(at);
    assertLess(5000, performance.now() - startMs, name);
  }
  await backend.close();
});

testInMemory("retryDead reaches more dead jobs than one response names", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const [queue, length] = [client.queue("events"), 10_100];
  await queue.addMany(Array.from({ length }, (_, data) => ({ data, attempts: 1 })));
  const worker = queue.work(() => Promise.reject("down"), { concurrency: 1000, onError() {} });
  await poll(async () => (await queue.counts()).dead === length);
  await worker.stop();
  assertEquals([await queue.retryDead(), (await queue.counts()).waiting], [length, length]);
});
