// Tests the workflow alone with `testJob`, and the whole shop against a broker from `startFelix`.

import { startFelix, testJob } from "@felix/client/testing";
import { assertEquals } from "@std/assert";
import { apiOf } from "./api.ts";
import { type Charge, checkoutWith } from "./checkout.ts";
import { openShop } from "./shop.ts";
import { trackStages } from "./stages.ts";

const sofa = { id: "order-1", sku: "sofa", quantity: 1 };
const events = { publish: () => Promise.resolve({ offset: 0n }) };

function recordingCharge(charged: number[]): Charge {
  return (cents) => Promise.resolve(`payment-${charged.push(cents)}`);
}

Deno.test("a large order is charged once it is approved", async () => {
  const charged: number[] = [];
  const job = testJob(sofa, { values: { approval: true } });
  assertEquals(await job.run(checkoutWith(events, recordingCharge(charged))), "shipped");
  assertEquals(charged, [120_000]);
});

Deno.test("a large order that nobody approves is refused", async () => {
  const charged: number[] = [];
  assertEquals(await testJob(sofa).run(checkoutWith(events, recordingCharge(charged))), "refused");
  assertEquals(charged, []);
});

Deno.test("an order that is posted twice is charged once", async () => {
  await using felix = await startFelix();
  const shop = openShop(felix.client);
  const api = apiOf(shop);
  const charged: number[] = [];
  const post = {
    method: "POST",
    body: JSON.stringify({ id: "order-2", sku: "lamp", quantity: 2 }),
  };
  assertEquals((await api.request("/orders", post)).status, 202);

  await using _worker = shop.checkout.work(checkoutWith(shop.events, recordingCharge(charged)));
  assertEquals(await shop.checkout.job("order-2").result(), "shipped");
  assertEquals(await (await api.request("/orders", post)).json(), {
    id: "order-2",
    duplicate: true,
  });
  assertEquals(charged, [8400]);

  await using _view = trackStages(shop);
  while (await shop.stages.get("order-2") !== "shipped") {
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  const order = await api.request("/orders/order-2");
  assertEquals(await order.json(), {
    state: "completed",
    stage: "shipped",
    history: ["charged", "shipped"],
  });
});
