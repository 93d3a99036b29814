// The workflow of one order: charge it, wait for an approval if it is large, and ship it.

import type { HandlerJob, PublishOptions, PublishResult } from "@felix/client";
import { findProduct, type Order, type OrderEvent, type Outcome } from "./shop.ts";

const APPROVAL_ABOVE_CENTS = 100_000;
const APPROVAL_MS = 3 * 86_400_000;
/** A step that fails after its publish runs again. Within this time, its event is stored once. */
const DEDUPE_MS = 3_600_000;

/** The payment provider. Calls with the same `key` charge only once. */
export type Charge = (cents: number, call: { key: string; signal: AbortSignal }) => Promise<string>;

/** What the workflow needs of the event stream, so that a test can stand in for it. */
interface Events {
  publish(event: OrderEvent, options: PublishOptions): Promise<Pick<PublishResult, "offset">>;
}

/** Returns the handler of the queue `checkout`. */
export function checkoutWith(events: Events, charge: Charge) {
  return async (job: HandlerJob<Order>): Promise<Outcome> => {
    const { id, sku, quantity } = job.data;
    const announce = (stage: OrderEvent["stage"]) => {
      const once = { subject: `orders.${id}`, id: stage, dedupeMs: DEDUPE_MS };
      return job.step(`announce ${stage}`, () => events.publish({ id, stage }, once));
    };

    const product = await job.step("look up", () => findProduct(sku));
    const cents = (product?.priceCents ?? 0) * quantity;
    let isAccepted = product !== undefined;
    if (cents > APPROVAL_ABOVE_CENTS) {
      await announce("held");
      isAccepted = await job.waitFor<boolean>("approval", { timeoutMs: APPROVAL_MS }) ?? false;
    }
    if (!isAccepted) {
      await announce("refused");
      return "refused";
    }

    const key = await job.idempotencyKey("charge");
    await job.step("charge", ({ signal }) => charge(cents, { key, signal }));
    await announce("charged");
    const { offset } = await announce("shipped");
    await job.log(`the shipment is event ${offset}`);
    return "shipped";
  };
}
