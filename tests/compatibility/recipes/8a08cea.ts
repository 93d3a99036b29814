// The recipes of the guides of 0.3.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.
// deno-lint-ignore-file no-unused-vars -- a recipe shows a result by naming it

import { AuthError } from "@felix/client/errors";
import type { ClientHooks } from "@felix/client";
import {
  credentials,
  DAY,
  type Given,
  handle,
  type Item,
  type Label,
  type Mail,
  type Order,
  printLabel,
  type Receipt,
  send,
  sendAll,
} from "./given.ts";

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
export function workers({ client }: Given) {
  const mail = client.queue<Mail, Receipt>("mail");
  const webhooks = client.queue<{ url: string }>("webhooks");
  webhooks.work(async (job) => {
    const response = await fetch(job.data.url, { signal: job.signal });
    if (response.status === 429) await job.retryAfter(30_000, { wholeKey: true });
  }, { timeoutMs: 10_000 });
  mail.workBatch((jobs) => sendAll(jobs.map((job) => job.data)), { size: 100, lingerMs: 20 });
}

/** docs/queues.md */
export async function progress({ client, print }: Given) {
  const mail = client.queue<Mail, Receipt>("mail");
  const job = mail.job("id");
  mail.work(async (job) => {
    job.log("rendering");
    job.progress({ sent: 3, of: 10 });
    return await send(job.data);
  });
  for await (const { state, progress, logs } of job.follow()) print(state, progress);

  using events = await mail.events();
  for await (const event of events) print(event);
}

/** docs/steps.md */
export function steps({ client }: Given) {
  const orders = client.queue<Order>("orders", { create: { retentionMs: 7 * DAY } });
  const shipping = client.queue<Item, Label>("shipping", { create: { retentionMs: DAY } });

  shipping.work((job) => printLabel(job.data));
  orders.work(async (job) => {
    const charge = await job.step("charge", () => handle(job.data));
    const labels = await job.children("labels", shipping, job.data.items);
    await job.progress(0.9);
    await job.sleep("follow up", 3 * DAY);
    await job.step("survey", () => handle(job.data));
    return { charge, labels };
  }, { timeoutMs: 60_000 });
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

/** docs/permissions.md */
export async function statusHook({ connect, print }: Given) {
  const hooks: ClientHooks = { onStatus: ({ state, error }) => print(state, error?.message) };
  const client = await connect({ credentials, hooks });
}

/** docs/browser.md */
export async function browser({ connect }: Given) {
  const client = await connect({
    addresses: "wss://felix.example:5000",
    tenant: "acme",
    token: async () => {
      const response = await fetch("/felix-token");
      if (response.status === 401) throw new AuthError("signed out");
      if (!response.ok) throw new Error(`status ${response.status}`);
      return await response.text();
    },
  });
}

/** docs/cluster.md */
export async function tunnels({ connect }: Given) {
  const ports: Record<string, number> = { "10.0.0.1": 6001, "10.0.0.2": 6002, "10.0.0.3": 6003 };
  const client = await connect({
    credentials: "shop.credentials.json",
    addresses: "localhost:6001",
    transport: "tcp",
    mapAddress: ({ host }) => `localhost:${ports[host]}`,
  });
}
