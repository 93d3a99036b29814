// The publish queues of one stream: one for each shard and round-robin index.

import { assertEquals } from "@std/assert";
import type { Route } from "../routing/route.ts";
import { StreamScope } from "./stream_scope.ts";

Deno.test("each pair of shard and pooled transport stream gets its own publish queue", () => {
  const route = { namespace: "main", name: "orders", resource: "main/orders" } as Route;
  const scope = new StreamScope<never, string>("acme", route);
  for (const shard of [null, 0, 1, 1023]) {
    for (const turn of [0, 1, 256, 1024]) {
      assertEquals(scope.queue(shard, turn, () => `${shard} ${turn}`), `${shard} ${turn}`);
    }
  }
});
