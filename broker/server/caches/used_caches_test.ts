// What a stream remembers of its caches is bounded, and always equals a new lookup.

import { assert, assertEquals, assertLessOrEqual, assertStrictEquals } from "@std/assert";
import fc from "fast-check";
import { ByteWriter, encodeMessage } from "@felix/wire";
import { CacheRegistry } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { QuickCache, QuickRequest } from "./cache_fast_path.ts";
import { keyPermissions } from "./cache_permissions.ts";
import { type CacheAccess, MAX_USED_CACHES, UsedCaches } from "./used_caches.ts";

/** A stream whose token has permissions on one key of each cache, which depend on the catalog. */
function openStream() {
  const caches = new CacheRegistry({ budgetBytes: 1024 * 1024 });
  const context = { settings: { nodeId: null }, catalog: { caches } } as BrokerContext;
  const grants = { allows: () => false, keysOf: (action: string, path: string) => [action + path] };
  const client = { tenant: "t1", grants } as never as ClientInfo;
  const used = new UsedCaches(context, client);
  return {
    used,
    add: (cache: string, namespace = "ns") =>
      caches.register({ tenant: "t1", namespace, cache, shards: 1 }),
    remove: (cache: string, namespace = "ns") => caches.remove("t1", namespace, cache),
    read(cache: string, namespace = "ns") {
      const out = new ByteWriter();
      const scope = { tenant_id: "t1", namespace, cache };
      encodeMessage({ type: "cache_get", ...scope, key: "k", request_id: 1n }, out);
      return used.read(out.written().subarray(12), new QuickRequest());
    },
    assertCurrent(access: CacheAccess, name: string, namespace = "ns") {
      const named = { tenant: "t1", namespace, name };
      assertStrictEquals(access.cache, caches.find("t1", namespace, name));
      assertEquals(access.readable, keyPermissions(context, client.grants, "cache.read", named));
      assertEquals(access.writable, keyPermissions(context, client.grants, "cache.write", named));
    },
  };
}

const namesOf = (length: number) => Array.from({ length }, (_, at) => `cache-${at}`);

Deno.test("a stream's caches and permissions equal a new lookup after any changes", async () => {
  const step = fc.record({
    action: fc.constantFrom("add", "remove", "use", "use", "read", "read"),
    namespace: fc.constantFrom("ns", "other"),
    name: fc.constantFrom("a", "a/b", "b"),
  });
  await fc.assert(fc.property(fc.array(step, { maxLength: 100, size: "max" }), (steps) => {
    const { used, add, remove, read, assertCurrent } = openStream();
    /** The existing caches that were used since the catalog changed. */
    const remembered = new Set<string>();
    const existing = new Set<string>();
    for (const { action, namespace, name } of steps) {
      const path = `${namespace}:${name}`;
      if (action === "add") {
        add(name, namespace);
        if (!existing.has(path)) remembered.clear();
        existing.add(path);
      } else if (action === "remove") {
        remove(name, namespace);
        if (existing.delete(path)) remembered.clear();
      } else if (action === "use") {
        assertCurrent(used.use(namespace, name), name, namespace);
        if (existing.has(path)) remembered.add(path);
        assertEquals(used.size, remembered.size);
      } else {
        const found = read(name, namespace);
        assertEquals(found !== null, remembered.has(path));
        if (found !== null) assertCurrent(found, name, namespace);
      }
    }
  }));
});

Deno.test("100 caches that a stream uses in turn all stay on the fast path", () => {
  const { used, add, read } = openStream();
  const names = namesOf(100);
  for (const name of names) add(name);
  const entries = names.map((name) => used.use("ns", name));
  for (const [at, name] of names.entries()) assertStrictEquals(read(name), entries[at]);
  for (const [at, name] of names.entries()) assertStrictEquals(used.use("ns", name), entries[at]);
});

Deno.test("a stream remembers a bounded number of caches, and always the latest", () => {
  const { used, add, read, assertCurrent } = openStream();
  const names = namesOf(3 * MAX_USED_CACHES);
  for (const name of names) add(name);
  for (const name of names) {
    assertCurrent(used.use("ns", name), name);
    assertLessOrEqual(used.size, MAX_USED_CACHES);
    assert(read(name) !== null);
  }
  assertEquals(names.filter((name) => read(name) !== null).length, used.size);
});

Deno.test("two caches with the same scope hash are never confused", () => {
  const { used, add, read, assertCurrent } = openStream();
  // Only the beginning of a scope is hashed.
  const first = `${"x".repeat(2000)}1`;
  const second = `${"x".repeat(2000)}2`;
  const hashOf = (name: string) => new QuickCache("t1", "ns", name).scopeHash;
  assertEquals(hashOf(first), hashOf(second));
  const names = [first, second, "third"];
  for (const name of names) add(name);
  for (const name of [...names, ...names]) {
    assertCurrent(read(name) ?? used.use("ns", name), name);
  }
});
