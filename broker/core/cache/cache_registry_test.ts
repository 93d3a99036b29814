// Registration of caches, and their common memory.

import { assert, assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { CacheRegistry } from "./cache_registry.ts";
import { CoreError } from "../core_error.ts";

const definition = { tenant: "acme", namespace: "main", cache: "users", shards: 2 };

Deno.test("registering a cache again returns it, unless the shard count differs", () => {
  const registry = new CacheRegistry({ budgetBytes: 10_000 });
  const cache = registry.register(definition);
  assertStrictEquals(registry.register({ ...definition }), cache);
  assertStrictEquals(registry.find("acme", "main", "users"), cache);
  assertEquals(registry.find("acme", "mainusers", ""), undefined);
  const refused = (shards: number): string =>
    assertThrows(() => registry.register({ ...definition, shards }), CoreError).code;
  assertEquals([refused(3), refused(0)], ["definition_changed", "invalid_definition"]);
  assertEquals(registry.list(), [cache]);
});

Deno.test("removing a cache frees its entries' memory and its name", () => {
  const registry = new CacheRegistry({ budgetBytes: 10_000 });
  const cache = registry.register(definition);
  cache.shards[0]!.put("a", new Uint8Array(10), null, 0);
  cache.shards[1]!.put("b", new Uint8Array(10), 5, 0);
  assertStrictEquals(registry.remove("acme", "main", "users"), cache);
  assertEquals([cache.active, registry.memory.bytes], [false, 0]);
  assertEquals(registry.remove("acme", "main", "users"), undefined);
  assert(registry.register({ ...definition, shards: 5 }) !== cache);
});
