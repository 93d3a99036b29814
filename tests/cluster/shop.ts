// An application for tests of restores: each order is a workflow with a payment, children, a sleep,
// a cache entry and an event, for which a group adds a mail job. Every effect can be checked.

import type { FelixClient, HandlerJob } from "@felix/client";
import { assertEquals } from "@std/assert";
import type { Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";

export const WAIT = { everyMs: 100, deadlineMs: 120_000 };
export const LONG_TIMEOUTS = {
  reconnect: { attempts: 1000, deadlineMs: WAIT.deadlineMs },
  requestTimeoutMs: WAIT.deadlineMs,
};
const QUEUES = ["orders", "shipping", "mail"];
const STREAMS = ["payments", "events"];

/** Creates the shop's queues, streams and cache in `prod`, whose administrator `client` is. */
export async function createShop(machines: Machines, client: FelixClient): Promise<void> {
  const create = { shards: 3, retentionMs: 3_600_000 };
  for (const name of QUEUES) await client.queue(name, { create }).counts();
  for (const name of STREAMS) await machines.felix(`stream create ${name} --shards 3`);
  await machines.felix("cache create status --shards 3");
}

/** Adds the order with this number. */
export async function addOrder(client: FelixClient, number: number): Promise<void> {
  const id = `order-${number}`;
  await client.queue("orders").add(id, { id, attempts: 100 });
}

/** Runs the shop's workers until the result is disposed. */
export function runShop(client: FelixClient): AsyncDisposable {
  const options = { concurrency: 32, visibilityMs: 2000 };
  const publish = async (stream: string, text: string) => {
    await client.stream(stream).publish(JSON.stringify(text), { key: text });
  };
  const workers = new AsyncDisposableStack();
  workers.use(
    client.queue<string>("orders").work(async (job: HandlerJob<string>) => {
      const order = job.data;
      await job.step("charge", () => publish("payments", order));
      await job.children("labels", client.queue("shipping"), [`${order}/a`, `${order}/b`]);
      await job.sleep("cooling off", 100);
      await job.step("status", async () => void await client.cache("status").put(order, "sent"));
      await publish("events", order);
    }, options),
  );
  workers.use(client.queue<string>("shipping").work(({ data }) => put(client, data), options));
  workers.use(client.queue<string>("mail").work(({ data }) => put(client, data), options));
  workers.use(
    client.queue<string>("events", { group: "mailer" }).work(async ({ data }) => {
      await client.queue("mail").add(`${data}/mail`, { attempts: 100 });
    }, options),
  );
  return workers;
}

async function put(client: FelixClient, key: string): Promise<void> {
  await client.cache("status").put(key, "done");
}

async function textsOf(client: FelixClient, name: string): Promise<Set<string>> {
  const texts = new Set<string>();
  for (const shard of [0, 1, 2]) {
    const { records } = await client.stream(name).read({ shard, maxRecords: 10_000 });
    for (const record of records) texts.add(JSON.parse(record.text()));
  }
  return texts;
}

/** Lets the restored workflows end, and checks their effects. Returns how many there are. */
export async function checkShop(client: FelixClient, added: number): Promise<number> {
  const orders = client.queue("orders");
  const all = Array.from({ length: added }, (_, at) => `order-${at}`);
  const infos = await Promise.all(all.map((id) => orders.job(id).info()));
  const restored = all.filter((_, at) => infos[at] !== null);
  assertEquals(restored, all.slice(0, restored.length), "each order was added after the last");
  await using _shop = runShop(client);
  await Promise.all(restored.map((id) => orders.job(id).result({ timeoutMs: WAIT.deadlineMs })));
  for (const stream of STREAMS) assertEquals(await textsOf(client, stream), new Set(restored));
  const keys = restored.flatMap((id) => [id, `${id}/a`, `${id}/b`, `${id}/mail`]);
  await poll(async () => {
    const values = await Promise.all(keys.map((key) => client.cache("status").get(key)));
    assertEquals(keys.filter((_, at) => values[at] === null), []);
    return true;
  }, WAIT);
  return restored.length;
}
