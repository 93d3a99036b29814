// The recipes of the guides of 0.7.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import type { Claim, Job } from "@felix/client";
import type { Given } from "./given.ts";

async function until(isDone: () => boolean | Promise<boolean>) {
  while (!await isDone()) await new Promise((done) => setTimeout(done, 20));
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

/** docs/widening.md */
export async function widerQueue({ client, print }: Given) {
  const oldQueue = client.queue("bills", { create: true });
  const billed = new Set();
  const bill = (job: Job) => void billed.add(job.data);
  const oldWorker = oldQueue.work(bill);

  let queue = oldQueue;
  const adding = (async () => {
    for (let n = 0; n < 200; n++) await queue.add(n, { delayMs: 50 });
  })();
  await until(() => billed.size > 0);

  const newQueue = client.queue("bills-2", { create: { shards: 8 } });
  const newWorker = newQueue.work(bill);
  queue = newQueue;

  await adding;
  await until(async () => Object.values(await oldQueue.counts()).every((count) => count === 0));
  await oldWorker.stop();

  await until(() => billed.size === 200);
  await newWorker.stop();
  print(billed.size);
}

/** docs/widening.md */
export async function widerStream({ client, print }: Given) {
  const oldStream = client.stream("ledger", { create: true });
  const applied: number[] = [];
  const apply = (event: Claim) => void applied.push(Number(event.text()));
  const oldGroup = oldStream.group("balances", { ordered: true });
  const oldMember = oldGroup.consume(apply);

  let stream = oldStream;
  const publishing = (async () => {
    for (let n = 0; n < 200; n++) await stream.publish(`${n}`, { subject: "accounts.7" });
  })();
  await until(() => applied.length > 0);

  const newStream = client.stream("ledger-2", { create: { shards: 8 } });
  stream = newStream;

  await publishing;
  await until(async () => (await oldGroup.describe()).shards.every(({ lag }) => lag === 0n));
  await oldMember.stop();

  const newMember = newStream.group("balances", { ordered: true }).consume(apply);
  await until(() => applied.length >= 200);
  await newMember.stop();
  print(applied.every((n, at) => n === at));
}
