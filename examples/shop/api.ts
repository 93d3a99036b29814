// The shop's HTTP routes. They read the caches and the stream, and leave all work to the queue.

// deno-lint-ignore-file no-console -- the service logs to its output

import { FelixError } from "@felix/client";
import { Hono } from "@hono/hono";
import { HTTPException } from "@hono/hono/http-exception";
import { z } from "zod";
import { findProduct, Id, Order, type Shop } from "./shop.ts";

const PRODUCT_TTL_MS = 60_000;
/** How long after an order has finished a repeated request is still recognized. */
const REPEAT_MS = 86_400_000;
/** A web request waits for Felix long enough for a failover. */
const LIMIT = { timeoutMs: 5000 };
const Approval = z.object({ approved: z.boolean() });

export function apiOf({ products, events, stages, checkout }: Shop): Hono {
  const app = new Hono();

  app.get("/products/:sku", async (c) => {
    const sku = Id.parse(c.req.param("sku"));
    const load = async () => {
      const product = await findProduct(sku);
      if (product === undefined) throw new HTTPException(404, { message: "no such product" });
      return product;
    };
    return c.json(await products.getOrSet(sku, load, { ...LIMIT, ttlMs: PRODUCT_TTL_MS }));
  });

  // The customer chooses the id, so a repeated request places no second order.
  app.post("/orders", async (c) => {
    const order = Order.parse(await c.req.json());
    const { duplicate } = await checkout.add(order, {
      ...LIMIT,
      id: order.id,
      dedupeMs: REPEAT_MS,
    });
    return c.json({ id: order.id, duplicate }, 202);
  });

  app.get("/orders/:id", async (c) => {
    const id = Id.parse(c.req.param("id"));
    const job = await checkout.job(id).info(LIMIT);
    if (job === null) return c.text("no such order", 404);
    const { records } = await events.read({ ...LIMIT, subjects: [`orders.${id}`], last: 10 });
    const stage = await stages.get(id, LIMIT);
    return c.json({ state: job.state, stage, history: records.map(({ data }) => data.stage) });
  });

  app.post("/orders/:id/approval", async (c) => {
    const job = checkout.job(Id.parse(c.req.param("id")));
    const { approved } = Approval.parse(await c.req.json());
    return c.json({ approval: await job.send("approval", approved, LIMIT) });
  });

  app.onError((error, c) => {
    if (error instanceof HTTPException) return error.getResponse();
    if (error instanceof z.ZodError) return c.text(z.prettifyError(error), 400);
    if (error instanceof SyntaxError) return c.text("the body is not JSON", 400);
    if (error instanceof FelixError && error.code === "job_unknown") {
      return c.text("no such order", 404);
    }
    console.error(error);
    return error instanceof FelixError ? c.text("try again", 503) : c.text("server error", 500);
  });

  return app;
}
