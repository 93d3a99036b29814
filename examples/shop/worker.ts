// The worker's process. At shutdown it finishes its running steps, and hands their jobs over.

// deno-lint-ignore-file no-console -- the service logs to its output

import { connect } from "@felix/client";
import { type Charge, checkoutWith } from "./checkout.ts";
import { openShop } from "./shop.ts";
import { shutdownRequested } from "./shutdown.ts";
import { trackStages } from "./stages.ts";

/** Stands for the payment provider's API. */
const charge: Charge = (cents, { key }) => {
  console.log(`charged ${cents} cents`);
  return Promise.resolve(`payment-${key}`);
};

await using client = await connect({ clientName: "shop-worker" });
const shutdown = shutdownRequested();
const shop = openShop(client);
const view = trackStages(shop);
const worker = shop.checkout.work(checkoutWith(shop.events, charge), {
  steps: { attempts: 5, timeoutMs: 10_000 },
  onError: (error, job) => console.error(`order ${job.id} has failed:`, error),
});

await Promise.race([shutdown, worker.done, view.done]);
await Promise.all([worker.stop(), view.stop()]);
console.log("the worker has stopped");
