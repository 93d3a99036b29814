// The order of a subscription's history (spec/client.md §7.7).

import { assertEquals } from "@std/assert";
import { dueShard, type HistoryOrder } from "./history_order.ts";

Deno.test("only a record that can still arrive is due", () => {
  const order: HistoryOrder = [[2, 9n], [1, 4n], [0, 7n], [0, 3n]];
  const due = (...next: (bigint | undefined)[]) => dueShard(order, (shard) => next[shard]);
  assertEquals([due(0n, 4n, 9n), due(4n, 4n, 9n), order.length], [0, 0, 3]);
  assertEquals(due(8n, undefined, 9n), 2, "shard 1 has stopped");
  assertEquals([due(8n, 4n, 20n), order], [undefined, []], "shard 2 was trimmed");
});
