// The recipes of the guides of 0.4.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.
// deno-lint-ignore-file no-unused-vars -- a recipe shows a result by naming it

import type { HandlerJob } from "@felix/client";
import { socketIoAdapter } from "@felix/client/socket-io";
import { testJob } from "../../../testing.ts";
import {
  DAY,
  type Given,
  handle,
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
  });

  const order = await checkout.add({ total: 42 });
  await order.send("approval", { by: "ada" });
  print(await order.result());
  await client.close();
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

/** docs/queues.md */
export async function request({ client, print }: Given) {
  const mail = client.queue<Mail, Receipt>("mail", { create: true });
  const worker = mail.work((job) => send(job.data));
  await mail.add({ to: "bo" }).then((job) => job.result());
  print(await mail.request({ to: "ada" }, { timeoutMs: 2000 }));
  await worker.stop();
}

/** docs/steps.md */
export async function steps({ client }: Given, order: Order) {
  const orders = client.queue<Order>("orders", { create: { retentionMs: 7 * DAY } });
  orders.work(async (job) => {
    const key = await job.idempotencyKey("charge");
    try {
      const options = { attempts: 4, backoff: { baseMs: 5000 }, timeoutMs: 10_000 };
      await job.step("charge", ({ signal }) => handle(job.data, key, { signal }), options);
    } catch (error) {
      await job.step("release", () => handle(job.data));
      throw error;
    }
    const answer = await job.waitFor<{ ok: boolean }>("approval", { timeoutMs: 3 * DAY });
    if (answer?.ok) await job.step("ship", () => handle(job.data));
  });

  await orders.add(order, { id: "order-7" });
  await orders.job("order-7").send("approval", { ok: true });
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

/** docs/adapters.md */
export async function sockets(
  { client, print }: Given,
  base: Parameters<typeof socketIoAdapter>[0],
) {
  const stream = client.stream("sockets", { create: true });
  const sessions = client.cache("sockets", { create: true });
  await socketIoAdapter(base, stream, { sessions, onError: print });
}

/** docs/cluster.md */
export async function tunnels({ connect }: Given) {
  const ports: Record<string, number> = { "10.0.0.1:5000": 6001, "10.0.0.2:5000": 6002 };
  const client = await connect({
    credentials: "shop.credentials.json",
    addresses: "localhost:6001",
    transport: "tcp",
    mapAddress: ({ host, port }) => `localhost:${ports[`${host}:${port}`]}`,
  });
}
