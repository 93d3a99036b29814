// Tests the limit on the number of queues that get their own gauges.

import { assertEquals } from "@std/assert";
import { combineParts } from "./queue_families.ts";

Deno.test("queue metrics sum over shards, and queues beyond the limit share one series", () => {
  const parts = ["c", "a", "b", "a"].map((queue, at) => (
    { queue, group: "workers", state: "dead", value: 10 ** at }
  ));
  assertEquals(combineParts(parts, (one, other) => one + other, 1), [
    { labels: { queue: "other", group: "other", state: "dead" }, value: 101 },
    { labels: { queue: "a", group: "workers", state: "dead" }, value: 1010 },
  ]);
});
