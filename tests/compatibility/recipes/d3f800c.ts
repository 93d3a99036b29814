// Programs that follow the guides of 0.11.0.

import type { HandlerJob } from "@felix/client";
import { testJob } from "@felix/client/testing";
import { z } from "zod";
import {
  DAY,
  type Given,
  type Item,
  type Label,
  type Mail,
  type Order,
  type Receipt,
  send,
} from "./given.ts";

/** README.md */
export async function tour({ connect, print }: Given) {
  const client = await connect();
  const checkout = client.queue<{ total: number }>("checkout", { create: true });

  checkout.work(async (job) => {
    await job.step("charge", () => print("charged", job.data.total));
    await job.sleep("cooling off", 1000);
    const approval = await job.waitFor<{ by: string }>("approval", { timeoutMs: 86_400_000 });
    return approval ? `shipped, approved by ${approval.by}` : "not approved";
  }, { steps: { attempts: 5 } });

  const order = await checkout.add({ total: 42 });
  await order.send("approval", { by: "ada" });
  print(await order.result());
  await client.close();
}

/** docs/streams.md */
export async function streams({ client, print }: Given) {
  const orders = client.stream("orders", { create: true });
  for (const text of ["placed", "paid", "packed", "shipped"]) await orders.publish(text);
  for await (const event of await orders.subscribe({ start: 1n, end: 2n })) {
    print(event.offset, event.text());
  }

  const page = await orders.read({ from: 2n, maxRecords: 100 });
  print(page.records.length, page.next);
  await orders.publish("delivered", { expectedOffset: page.next, logId: page.logId });
}

/** docs/streams.md */
export async function subjects({ client, print }: Given) {
  const shop = client.stream("shop", { create: true });
  await shop.publish("42", { subject: "orders.eu.7.paid" });
  await shop.publish("no", { subject: "orders.us.8.placed" });

  const subjects = ["orders.*.*.paid", "refunds.>"];
  for await (const event of await shop.subscribe({ subjects, start: "earliest" })) {
    print(event.subject);
    break;
  }
  const history = await shop.read({ subjects: ["orders.us.8.>"] });
  print(history.records.length, history.isEnd);

  const questions = await shop.subscribe({ subjects: ["stock.*"] });
  const inbox = `inbox.${crypto.randomUUID()}`;
  const replies = await shop.subscribe({ subjects: [inbox] });
  await shop.publish("", { subject: "stock.chairs", headers: { "reply-to": inbox } });

  const question = await questions.next();
  const subject = question?.header("reply-to");
  if (subject?.startsWith("inbox.")) await shop.publish("12 in Oslo", { subject });
  print((await replies.next({ timeoutMs: 2000 }))?.text());
}

/** docs/streams.md */
export async function lastRecords({ client, print }: Given) {
  const shop = client.stream("shop", { create: true });
  await shop.publish("42", { subject: "orders.eu.7.paid" });
  await shop.publish("no", { subject: "orders.us.8.placed" });
  const history = await shop.read({ subjects: ["orders.us.8.>"], last: 50 });
  print(history.records.length);
}

/** docs/streams.md */
export async function outbox({ client, print }: Given) {
  const signups = client.stream("signups", { create: true });
  const row = { id: 17, subject: "users.ada", payload: "signed up" };
  const once = { id: row.id, subject: row.subject, dedupeMs: 600_000 };
  await signups.publish(row.payload, once);
  const repeated = await signups.publish(row.payload, once);
  print(repeated.offset, repeated.duplicate);

  const [outcome] = await signups.publishMany([row], { dedupeMs: 600_000 });
  print(outcome?.status);
}

/** docs/streams.md */
export async function eventSourcing({ client, print }: Given) {
  const accounts = client.stream("accounts", { create: { shards: 4 } });
  const account = ["accounts.7.>"];
  const loaded = await accounts.read({ subjects: account, last: Infinity });

  const ifUnchanged = { subjects: account, since: loaded.checkpoint };
  const open = () => accounts.publish("0", { key: "7", subject: "accounts.7.opened", ifUnchanged });
  await open();
  print(await open().catch((error) => error.name));
}

/** docs/schemas.md */
export async function typedValues({ client, print }: Given) {
  const Reading = z.object({ device: z.string(), celsius: z.number() });

  const readings = client.stream("readings", { schema: Reading, create: true });
  const latest = client.cache("latest", { schema: Reading, create: true });

  await readings.publish({ device: "d1", celsius: 21 });
  const { records } = await readings.read();
  for (const { data } of records) await latest.put(data.device, data);
  print((await latest.get("d1"))?.celsius);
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

/** docs/streams.md */
export async function batches({ client, print }: Given) {
  const readings = client.stream("meter-readings", { create: true });
  await readings.publishBatch(["17", "18", "21"]);

  const rows: unknown[] = [];
  const sink = readings.group("warehouse", { ordered: "shard" }).consumeBatch((records) => {
    rows.push(...records.map((record) => record.json()));
  }, { size: 500 });

  while (rows.length < 3) await new Promise((done) => setTimeout(done, 10));
  await sink.stop();
  print(rows.join());
}

/** docs/streams.md */
export async function view({ client, print }: Given) {
  const events = client.stream("order-events", { create: { shards: 4 } });
  await events.publish("placed", { subject: "orders.eu.7" });
  await events.publish("paid", { subject: "orders.eu.7" });

  const stages = new Map();
  const views = events.group("views", { ordered: true, subjects: ["orders.eu.>"] });
  const member = views.consume((event) => {
    stages.set(event.subject, event.text());
  });

  await until(() => stages.get("orders.eu.7") === "paid");
  await member.stop();
  print(await views.describe().then(({ ordered }) => ordered));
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

  const page = await users.getOrSet("page-7", () => Promise.resolve("rendered"), { ttlMs: 60_000 });
  print(page.length);

  const counters = client.counters("users");
  print(await counters.add("logins", 1));
  print(await counters.delete("logins"));

  const hits = await counters.addWithExpiry("hits:ada", 1, { ttlMs: 60_000 });
  print(hits.value, hits.remainingMs);

  await using watch = await users.watch({ prefix: "user-", retained: true });
  for await (const item of watch) {
    if (item.type === "change") print(item.key, item.text());
    if (item.type === "stateComplete") break;
  }

  await using mirror = await users.mirror({ prefix: "user-" });
  await mirror.ready;
  print(mirror.size, mirror.has("user-7"));
}

/** docs/caches.md */
export async function touchAndClear({ client, print }: Given) {
  const users = client.cache("users", { create: true });
  await users.put("page:/home", "rendered");
  print(await users.touch("page:/home", { ttlMs: 30_000 }));
  print((await users.entry("page:/home"))!.remainingMs! <= 30_000);
  print(await users.clear({ prefix: "page:" }));
}

/** docs/caches.md */
export async function limitedCache({ client, print }: Given) {
  const pages = client.cache("pages", { create: { maxBytes: 500_000_000 } });
  await pages.put("/home", "rendered");
  const stats = await pages.stats();
  print(stats.entries, stats.hits, stats.misses, stats.evictions);
}

/** docs/caches.md */
export async function locks({ client, print }: Given) {
  const users = client.cache("users", { create: true });
  await users.put("user-7", "active");
  const seen = await users.entry("user-7");
  if (seen !== null) await users.putIf("user-7", "away", seen.version, { logId: seen.logId });
  print(await users.putIf("user-7", "new", "absent"));

  const locks = client.cache("locks", { create: true });
  const outcome = await locks.withLock("invoice-7", async ({ signal, fence }) => {
    await users.put("billed-7", `under lock ${fence}`, { signal });
    return "billed";
  }, { timeoutMs: 5000 });
  print(outcome);

  await using lock = await locks.tryLock("import");
  print(lock !== null, await locks.tryLock("import"));

  async function campaign(lead: (signal: AbortSignal) => Promise<void>, stop: AbortSignal) {
    while (!stop.aborted) {
      try {
        await locks.withLock("leader", ({ signal }) => lead(signal), { signal: stop });
      } catch (error) {
        if (stop.aborted) return;
        print(error);
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }
    }
  }

  const shutdown = new AbortController();
  await campaign(() => Promise.resolve(shutdown.abort()), shutdown.signal);
}

/** docs/queues.md */
export async function jobs({ client, print }: Given) {
  const mail = client.queue<Mail, Receipt>("mail", {
    create: { retentionMs: DAY, deadRetentionMs: 30 * DAY },
  });
  const worker = mail.work(async (job) => await send(job.data), { concurrency: 8 });
  const job = await mail.add({ to: "ada" });
  const receipt = await job.result({ timeoutMs: 30_000 });

  await mail.schedule("digest", { cron: "0 3 * * *", timeZone: "Europe/Berlin" }, { to: "all" });
  await mail.schedule("ping", { everyMs: 60_000 }, { to: "ops" });

  await mail.configure({ keyConcurrency: 1, concurrency: 50, rate: { max: 100, perMs: 1000 } });
  await mail.configure({ keyRate: { max: 10, perMs: 60_000 } });
  await worker.stop();
  print(receipt);
}

/** docs/queues.md */
export async function request({ client, print }: Given) {
  const mail = client.queue<Mail, Receipt>("mail", { create: true });
  const worker = mail.work((job) => send(job.data));
  await mail.add({ to: "bo" }).then((job) => job.result());
  print(await mail.request({ to: "ada" }, { timeoutMs: 2000 }));
  await worker.stop();
}

/** docs/queues.md */
export async function debounce({ client, print }: Given) {
  const mail = client.queue<Mail, string>("mail", { create: true });
  mail.work((job) => send(job.data));
  const debounce = { id: "summary", delayMs: 2000, replace: true };
  await mail.add({ to: "ada" }, debounce);
  const summary = await mail.add({ to: "ada and bob" }, debounce);
  print(await summary.result());
}

/** docs/steps.md */
export async function declined({ client, print }: Given) {
  class Declined extends Error {
    override name = "Declined";
  }
  const payments = client.queue("payments", { create: true });
  payments.work(async (job) => {
    try {
      return await job.step("charge", ({ attempt }) => {
        throw attempt === 1 ? new Error("no network") : new Declined("no funds");
      }, { attempts: 5, timeoutMs: 10_000, retryIf: (error) => !(error instanceof Declined) });
    } catch (error) {
      if (!(error instanceof Declined)) throw error;
      await job.sleep("grace period", 100);
      return `declined: ${error.message}`;
    }
  }, { errors: [Declined] });
  print(await (await payments.add({})).result());
}

/** docs/steps.md */
export async function rerun({ client, print }: Given) {
  let address = "";
  const parcels = client.queue("parcels", { create: true });
  parcels.work(async (job) => {
    const to = await job.step("look up address", () => address);
    if (to === "") throw new Error("no address");
    return `shipped to ${to}`;
  });

  const parcel = await parcels.add({}, { attempts: 1 });
  print(await parcel.result().catch((error) => error.code));
  address = "Oslo";
  await parcel.retry({ rerun: ["look up address"] });
  print(await parcel.result());
}

/** docs/steps.md */
export async function handlerTest({ client, print }: Given) {
  const shipping = client.queue<Item, Label>("shipping");
  const handleOrder = async (job: HandlerJob<Order>) => [
    await job.step("charge", () => "charged"),
    ...await job.children("labels", shipping, job.data.items),
    (await job.waitFor<{ ok: boolean }>("approval", { timeoutMs: DAY }))?.ok,
  ];
  const job = testJob({ items: ["chair"] }, {
    steps: { charge: () => "ch_1" },
    children: { labels: (item) => `label of ${item}` },
    values: { approval: { ok: true } },
  });
  print(...await handleOrder(job));
  print(job.calls.length);
}

/** docs/permissions.md */
export async function userToken({ client, print }: Given) {
  const token = await client.createToken({
    subject: "user-7",
    allow: ["stream.read:room-7", "stream.append:room-7", "cache.read:presence/room-7:*"],
    ttlMs: 600_000,
  });
  print(token.split(".").length);
}

async function until(isDone: () => boolean | Promise<boolean>) {
  while (!await isDone()) await new Promise((done) => setTimeout(done, 20));
}
