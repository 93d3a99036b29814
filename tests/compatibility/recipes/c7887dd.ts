// The recipes of the guides of 0.9.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import { z } from "zod";
import type { Given } from "./given.ts";

/** docs/schemas.md */
export async function storedForm({ client, print }: Given) {
  const Form = z.object({
    id: z.string().default(() => crypto.randomUUID()),
    euros: z.number(),
  }).transform(({ id, euros }) => ({ id, cents: Math.round(euros * 100) }));
  const Product = z.object({ id: z.string(), cents: z.number() });

  const products = client.cache("products", { schema: Product, create: true });
  await products.put("mug", Form.parse({ euros: 9.99 }));
  await products.put("cup", (await products.get("mug"))!);
  print((await products.get("cup"))?.cents);
}
