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

Deno.test("the keys of many tenants take few writes, and those of deleted tenants go", () => {
  const writes: string[] = [];
  const file = { read: () => writes.at(-1) ?? null, write: (text: string) => writes.push(text) };
  const cache = new MetadataCache(file);
  const keys = { text: "keys", atMs: 0 };
  for (let tenant = 0; tenant < 1000; tenant++) cache.saveKeys(`/${tenant}`, keys);
  cache.retainKeys(new Set(["/999"]));
  cache.flushKeys();
  cache.flushKeys();
  const restarted = new MetadataCache(file);
  assertEquals([writes.length, restarted.keysOf("/0"), restarted.keysOf("/999")], [
    9,
    undefined,
    keys,
  ]);
});
