// The recipes of the guides of 0.1.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import { readFileSync } from "node:fs";
import { type Given, handle } from "./given.ts";

/** README.md */
export async function nodeTour({ connect, devFile, print }: Given) {
  const dev = JSON.parse(readFileSync(devFile, "utf8"));
  const client = await connect({
    addresses: dev.alpnBroker,
    tenant: dev.tenant,
    namespace: dev.namespace,
    token: readFileSync(dev.tokenFile, "utf8").trim(),
    tls: { caFile: dev.caFile },
  });

  const events = await client.stream("events").subscribe();
  await client.stream("events").publish("hello");
  print((await events.next())?.text());
  await client.cache("sessions").put("alice", "online");
  print(await client.cache("sessions").getText("alice"));
  await client.close();
}

/** client/README.md */
export async function clientTour({ connect, print }: Given) {
  await using client = await connect({
    addresses: "localhost:5000",
    tenant: "t1",
    token: "…",
    tls: { caFile: "ca.pem" },
  });

  const orders = client.stream("orders");
  await using subscription = await orders.subscribe({ start: "earliest" });
  const { offset } = await orders.publish("hello", { key: "customer-7" });
  for await (const event of subscription) {
    print(event.offset, event.text());
    if (event.offset === offset) break;
  }

  const page = await orders.read({ from: offset ?? 0n, maxRecords: 100 });
  await orders.publish("next", { expectedOffset: page.next });

  const jobs = orders.group("billing");
  const worker = jobs.consume(async (claim) => {
    await handle(claim.text());
  }, { concurrency: 4 });
  await worker.stop();

  for await (const { attempts, reason } of jobs.readDeadLetters()) print(attempts, reason);
  print(await orders.groups());

  const sessions = client.cache("sessions");
  await sessions.put("user-7", "active", { ttlMs: 60_000 });
  print(await sessions.getText("user-7"));

  const seen = await sessions.entry("user-7");
  if (seen !== null) await sessions.putIf("user-7", "away", seen.version);

  const logins = await client.counters("sessions").add("logins", 1);
  print(logins);

  await using watch = await sessions.watch({ prefix: "user-", retained: true });
  for await (const item of watch) {
    if (item.type === "change") print(item.key, item.expired ? "expired" : item.text());
    if (item.type === "stateComplete") break;
  }

  await using mirror = await sessions.mirror({ prefix: "user-" });
  await mirror.ready;
  print(mirror.size, mirror.has("user-7"));
}

/** client/README.md */
export async function pollWithAck({ client }: Given) {
  const jobs = client.stream("orders").group("billing");
  for (let claims = await jobs.poll({ maxRecords: 1 });;) {
    for (const claim of claims) await handle(claim);
    [claims] = await Promise.all([jobs.poll({ maxRecords: 1 }), jobs.ackAll(claims)]);
  }
}

/** client/README.md */
export async function records({ client, print }: Given) {
  const orders = client.stream("orders");
  await orders.publish("paid", { recordKey: "order-7", headers: { source: "shop" } });
  await orders.publish("there", { shard: 2 });
  await orders.publishMany([{ payload: "a", key: "c-1" }, { payload: "b", key: "c-2" }]);

  for await (const event of await orders.subscribe({ shard: 0, end: 100n })) {
    await event.traced(() => handle(event.recordKey, event.header("source"), event.publisher));
  }

  const carts = client.stream("carts");
  await carts.commit("paid", { key: "c-1", changes: { "c-1/status": "paid", "c-1/items": null } });
  print((await carts.state("c-1/status", { key: "c-1" })).text());

  await orders.trim(50n, { expectedOffset: 100n, headers: "snapshot-3" });
  print(await orders.ackDurability());
}
