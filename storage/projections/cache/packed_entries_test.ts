// Property test of `PackedEntries` against a `Map`.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { CacheEntry } from "./cache_entry.ts";
import { keyHash } from "./key_bytes.ts";
import { PackedEntries } from "./packed_entries.ts";

Deno.test("the compact cache index behaves like a map while it grows and shrinks", async () => {
  const key = fc.oneof(fc.nat(300).map(String), fc.string({ unit: "binary", maxLength: 3 }));
  const keys = fc.array(key, { maxLength: 600, size: "max" });
  await fc.assert(fc.property(keys, keys, (added, removed) => {
    const [packed, model] = [new PackedEntries(), new Map<string, CacheEntry>()];
    const take = (key: string) => {
      const entry = model.get(key);
      assertEquals(packed.take(key), entry);
      assertEquals(entry && packed.withVersion(keyHash(key), entry.version), undefined);
      model.delete(key);
    };
    const check = () => {
      const byOffset = [...packed.all()].sort((one, other) => one.offset - other.offset);
      assertEquals([byOffset, packed.size], [[...model.values()], model.size]);
      for (const [key, entry] of model) {
        assertEquals(packed.get(key), entry);
        assertEquals(packed.withVersion(keyHash(key), entry.version), entry);
      }
    };
    for (const [at, key] of [...added, "\x80".repeat(5000)].entries()) {
      if (at % 2 === 0) take(key);
      const replacedBytes = model.get(key)?.bytes ?? 0;
      model.delete(key);
      model.set(key, new CacheEntry(key, 2 ** 40 + at, at, at % 3, 14 + at));
      assertEquals(packed.set(model.get(key)!), replacedBytes);
    }
    check();
    removed.forEach(take);
    check();
    [...model.keys()].slice(2).forEach(take);
    check();
    packed.reset();
    model.clear();
    check();
  }));
});
