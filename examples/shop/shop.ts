// What the API and the worker share: the shop's data, and its caches, stream and queue.

import type { FelixClient } from "@felix/client";
import { z } from "zod";

const DAY = 86_400_000;

/** Ids become part of a subject, so they contain no dot or wildcard. */
export const Id = z.string().regex(/^[\w-]{1,64}$/);
export const Order = z.object({ id: Id, sku: Id, quantity: z.int().min(1).max(100) });
export type Order = z.infer<typeof Order>;

const Product = z.object({ sku: Id, name: z.string(), priceCents: z.int() });
export type Product = z.infer<typeof Product>;

const Stage = z.enum(["held", "refused", "charged", "shipped"]);
const OrderEvent = z.object({ id: Id, stage: Stage });
export type OrderEvent = z.infer<typeof OrderEvent>;

export type Outcome = "shipped" | "refused";

const PRODUCTS: readonly Product[] = [
  { sku: "lamp", name: "Desk lamp", priceCents: 4200 },
  { sku: "sofa", name: "Sofa", priceCents: 120_000 },
];

/** Stands for a query to the shop's database. */
export function findProduct(sku: string): Promise<Product | undefined> {
  return Promise.resolve(PRODUCTS.find((product) => product.sku === sku));
}

/** The shop's handles. Each is created at its first use, if the token may do that. */
export function openShop(client: FelixClient) {
  return {
    products: client.cache("products", { create: { maxBytes: 50_000_000 }, schema: Product }),
    events: client.stream("order-events", { create: true, schema: OrderEvent }),
    /** Stands for a table of the shop's database. It has no size limit, so nothing is evicted. */
    stages: client.cache("order-stages", { create: true, schema: Stage }),
    checkout: client.queue<Order, Outcome>("checkout", {
      create: { retentionMs: 30 * DAY },
      schema: Order,
    }),
  };
}

export type Shop = ReturnType<typeof openShop>;
