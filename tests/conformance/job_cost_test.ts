// What job requests cost a quota, and that long lists of dead jobs come in pages.

import { bullmqBackend } from "@felix/client/bullmq";
import { JOB_LIMITS } from "@felix/wire";
import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testInMemory } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const CHILD = { source: "children", id: "a", tag: 1, state: "pending", from: ["absent"] };

/** Writes to a table of the job at offset 0. */
// deno-lint-ignore no-explicit-any -- a queue's link is not part of the client's types
async function writeTable(queue: any, fields: object) {
  const body = { table: "t", offset: 0n, changes: [CHILD], ...fields };
  return await (await queue.link()).askFirst("deno.dependency_write", body);
}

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
    dependency: (at: number) => writeTable(queue, { changes: [{ ...CHILD, id: at + data }] }),
  };
  for (const [name, call] of Object.entries(calls)) {
    await sleep(5000);
    const startMs = performance.now();
    for (let at = 0; at < 8; at++) await call(at);
    assertLess(5000, performance.now() - startMs, name);
  }
  await backend.close();
});

testInMemory("a write of dependencies that exceeds a limit stores none of them", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  await queue.add({});
  const value = new Uint8Array(JOB_LIMITS.jobBytes + 1);
  const refused = {
    "a table's name": { table: "t".repeat(257) },
    "change at most": { changes: Array(JOB_LIMITS.batch + 1).fill(CHILD) },
    "id has more than 65535 characters": { changes: [CHILD, { ...CHILD, id: "x".repeat(65_536) }] },
    "value has at most": { changes: [CHILD, { ...CHILD, value }] },
    "no such job": { offset: 1n },
  };
  for (const [text, fields] of Object.entries(refused)) {
    await assertRejects(() => writeTable(queue, fields), Error, text);
  }
  assertEquals((await writeTable(queue, { changes: [] })).counts, []);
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
