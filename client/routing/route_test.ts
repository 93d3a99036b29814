// A cache key is routed by its UTF-8 bytes, whatever its length.

import { assertEquals } from "@std/assert";
import { shardForKey } from "@felix/wire";
import { Route } from "./route.ts";

Deno.test("a text key maps to the same shard as its UTF-8 bytes", () => {
  const route = new Route("cache", "ns", "values");
  assertEquals(route.shardOfText("key"), 0);
  for (const shardCount of [1, 7, 1024]) {
    route.shardCount = shardCount;
    for (const key of ["€".repeat(1024), "€".repeat(1025), "key", "", "\ud800", "🔑"]) {
      assertEquals(route.shardOfText(key), shardForKey(new TextEncoder().encode(key), shardCount));
    }
  }
});
