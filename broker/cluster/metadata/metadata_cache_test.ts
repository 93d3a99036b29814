// Which token verification keys are still cached after a restart.

import { assertEquals } from "@std/assert";
import { MetadataCache } from "./metadata_cache.ts";

Deno.test("cached keys keep the time of their last fetch across a restart", () => {
  const written: string[] = [];
  const file = { read: () => written.at(-1) ?? null, write: (text: string) => written.push(text) };
  const memory = new MetadataCache(file);
  for (const atMs of [0, 1000, 86_400_000]) memory.saveKeys("/keys", { text: "same", atMs });
  assertEquals([new MetadataCache(file).keysOf("/keys")?.atMs, written.length], [86_400_000, 2]);
});
