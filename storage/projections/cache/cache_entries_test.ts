// How the index of a cache log finds expired entries.

import { assertEquals } from "@std/assert";
import { CacheEntries } from "./cache_entries.ts";
import { CacheEntry } from "./cache_entry.ts";
import { ValueMemory } from "./value_memory.ts";

Deno.test("each expired entry is reported once, even after other entries are removed", () => {
  const entries = new CacheEntries(new ValueMemory(0));
  for (let at = 0; at < 1000; at++) {
    entries.set(new CacheEntry(`${at}`, at, at, at < 500 ? 0 : at, 20));
  }
  for (let at = 0; at < 300; at++) entries.take(`${at}`);
  assertEquals(entries.findExpired(499, 1000), []);
  const found = [900, 900, 900, 999, 999].map((nowMs) => entries.findExpired(nowMs, 250));
  assertEquals(found.map(({ length }) => length), [250, 151, 0, 99, 0]);
  assertEquals(new Set(found.flat().map(({ key }) => key)).size, 500);
  assertEquals(entries.get("700")!.expiresAtMs, 700);
});
