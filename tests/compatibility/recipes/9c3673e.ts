// The recipes of the guides of 0.5.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import type { HandlerJob } from "@felix/client";
import { bullmqBackend } from "@felix/client/bullmq";
import { testJob } from "../../../testing.ts";
import { DAY, type Given, handle, type Order } from "./given.ts";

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
export async function lastRecords({ client, print }: Given) {
  const shop = client.stream("shop", { create: true });
  await shop.publish("42", { subject: "orders.eu.7.paid" });
  await shop.publish("no", { subject: "orders.us.8.placed" });
  const history = await shop.read({ subjects: ["orders.us.8.>"], last: 50 });
  print(history.records.length);
}

/** docs/caches.md */
export async function shardedCache({ client, print }: Given) {
  const users = client.cache("users", { create: { shards: 8 } });
  await users.put("user-7", "active", { ttlMs: 60_000 });
  print(await users.getText("user-7"));
}

/** docs/permissions.md */
export async function filterToken({ client }: Given) {
  const allow = ["stream.read,stream.append:filter:chat/rooms.{room}.*"];
  await client.createToken({ subject: "ada", allow, names: { room: "7" } });
}

/** docs/steps.md */
export async function handlerTest({ print }: Given) {
  const handleOrder = (job: HandlerJob<Order>) =>
    job.step("charge", ({ signal }) => handle(job.data, { signal }), { timeoutMs: 10_000 });
  const job = testJob<Order>({ items: ["chair"] }, { steps: { charge: () => "ch_1" } });
  const retryIf = (error: unknown) => !(error instanceof RangeError);
  print(await job.run(handleOrder, { steps: { attempts: 5, retryIf } }));
}

/** docs/serverless.md */
export async function lambda({ client, print }: Given) {
  const mail = client.queue("mail", { create: true });
  const job = await mail.add({ to: "ada" }, { id: "request-7", timeoutMs: 30_000 });
  print(job.id);
}

/** docs/bullmq.md */
export async function bullmq({ client }: Given) {
  await handle(bullmqBackend(client, { create: { retentionMs: 7 * DAY } }));
}
