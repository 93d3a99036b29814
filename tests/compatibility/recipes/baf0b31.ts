// The recipes of the guides of 0.2.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.
// deno-lint-ignore-file no-unused-vars -- a recipe shows a result by naming it

import { type Given, type Mail, type Receipt, send, tenant, token } from "./given.ts";

/** README.md */
export async function tour({ connect, print }: Given) {
  await using client = await connect();

  const orders = client.stream("events");
  await using events = await orders.subscribe();
  await orders.publish("hello");
  print((await events.next())?.text());

  const workers = orders.group("workers");
  const [job] = await workers.poll({ maxRecords: 1 });
  print("job:", job?.text());
  await job?.ack();

  const sessions = client.cache("sessions");
  await sessions.put("alice", "online", { ttlMs: 60_000 });
  print(await sessions.getText("alice"));
}

/** docs/streams.md */
export async function streams({ connect, print }: Given) {
  await using client = await connect();
  const orders = client.stream("orders", { create: true });

  const { offset } = await orders.publish("placed", { key: "customer-7" });
  print(offset);
  await orders.publish("paid", { recordKey: "order-7", headers: { source: "shop" } });
  await orders.publishBatch(["packed", "shipped"]);

  for await (const event of await orders.subscribe({ start: 1n, end: 2n })) {
    print(event.offset, event.text());
  }

  const page = await orders.read({ from: 2n, maxRecords: 100 });
  print(page.records.length, page.next);
  await orders.publish("delivered", { expectedOffset: page.next });

  await using producer = await orders.producer();
  print((await producer.publish("invoiced")).offset);

  const carts = client.stream("carts", { create: true });
  await carts.commit("paid", { key: "c-1", changes: { "c-1/status": "paid", "c-1/items": null } });
  print((await carts.state("c-1/status", { key: "c-1" })).text());

  await orders.trim(2n, { expectedOffset: 6n, headers: "snapshot-3" });
  print((await orders.read()).records[0]?.text());
}

/** docs/caches.md */
export async function caches({ connect, print }: Given) {
  await using client = await connect();
  const users = client.cache("users", { create: true });

  await users.put("user-7", "active", { ttlMs: 60_000 });
  print(await users.getText("user-7"));
  print(await users.get("user-8"));

  const seen = await users.entry("user-7");
  if (seen !== null) await users.putIf("user-7", "away", seen.version);
  print(await users.putIf("user-7", "new", "absent"));

  print(await client.counters("users").add("logins", 1));

  await using watch = await users.watch({ prefix: "user-", retained: true });
  for await (const item of watch) {
    if (item.type === "change") print(item.key, item.text());
    if (item.type === "stateComplete") break;
  }

  await using mirror = await users.mirror({ prefix: "user-" });
  await mirror.ready;
  print(mirror.size, mirror.has("user-7"));
}

/** docs/queues.md */
export async function jobs({ client, print }: Given) {
  const mail = client.queue<Mail, Receipt>("mail", { create: true });
  const worker = mail.work(async (job) => await send(job.data), { concurrency: 8 });
  const job = await mail.add({ to: "ada" });
  const receipt = await job.result({ timeoutMs: 30_000 });

  await mail.schedule("digest", { cron: "0 3 * * *", timeZone: "Europe/Berlin" }, { to: "all" });
  await mail.schedule("ping", { everyMs: 60_000 }, { to: "ops" });

  await mail.configure({ keyConcurrency: 1, concurrency: 50, rate: { max: 100, perMs: 1000 } });
  await worker.stop();
  print(receipt);
}

/** docs/queues.md */
export async function groups({ connect, print }: Given) {
  await using client = await connect();
  const invoices = client.stream("invoices", { create: true });
  await invoices.publishBatch(["first", "second"]);

  const billing = invoices.group("billing");
  let claims = await billing.poll({ maxRecords: 1 });
  print(claims[0]?.text());
  [claims] = await Promise.all([billing.poll({ maxRecords: 1 }), billing.ackAll(claims)]);
  print(claims[0]?.text());
  await billing.ackAll(claims);
  const consumer = billing.consume((claim) => print(claim.text()), { concurrency: 4 });
  await consumer.stop();

  for await (const { attempts, reason } of billing.readDeadLetters()) print(attempts, reason);
  print((await invoices.groups()).length);
}

/** docs/tuning.md */
export async function tuning({ connect, print }: Given) {
  await using client = await connect();
  const clicks = client.stream("clicks", { create: true });

  const acks = await Promise.all(
    Array.from({ length: 256 }, (_, n) => clicks.publish(`click ${n}`)),
  );
  print(acks.length);
}

/** docs/browser.md */
export async function browser({ connect }: Given) {
  const client = await connect({
    addresses: "wss://felix.example:5000",
    tenant: "acme",
    token: async () => await (await fetch("/felix-token")).text(),
  });
}

/** docs/browser.md */
export async function behindProxy({ connect }: Given) {
  const client = await connect({
    addresses: ["wss://app.example/felix/broker-1", "wss://app.example/felix/broker-2"],
    webSocketUrl: ({ host }) => `wss://app.example/felix/${host}`,
    tenant,
    token,
  });
}

/** docs/cluster.md */
export async function withCredentials({ connect }: Given) {
  const client = await connect({ credentials: "shop.credentials.json" });
}
