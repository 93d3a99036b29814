// A cache counts as small from its first value until its first large one.

import { assertEquals } from "@std/assert";
import { SmallCaches } from "./small_caches.ts";

Deno.test("a cache is small only if all values that it has returned were", () => {
  const caches = new SmallCaches();
  const seen = [caches.has("a")];
  for (const bytes of [10, 20, 100_000, 10]) {
    caches.note("a", bytes);
    seen.push(caches.has("a"));
  }
  assertEquals(seen, [false, true, true, false, false]);
});
