// Property tests of the key table and its value slabs against a `Map`, through growth, shrinking
// and eviction.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { HeldValues, MAX_SLAB_VALUE_BYTES } from "./held_values.ts";
import { KeyTable } from "./key_table.ts";

const STEMS = ["", "a", "é", "\u0080", "\ud800", "😀", "long".repeat(1100)];
const SIZES = [0, 1, 64, 1000, MAX_SLAB_VALUE_BYTES, MAX_SLAB_VALUE_BYTES + 1];

const step = fc.record({
  kind: fc.constantFrom("put", "put", "remove", "evict"),
  stem: fc.constantFrom(...STEMS),
  first: fc.nat(50),
  count: fc.nat(50),
  bytes: fc.constantFrom(...SIZES),
});

Deno.test("a key table behaves like an LRU map", async () => {
  const property = fc.property(fc.array(step, { maxLength: 40, size: "max" }), (steps) => {
    const values = new HeldValues();
    const table: KeyTable = new KeyTable(1, values, (row) => table.remove(row));
    const model = new Map<string, { readonly number: number; readonly bytes: number }>();
    let number = 0;
    for (const { kind, stem, first, count, bytes } of steps) {
      for (let at = first; at < first + count; at++) {
        const key = stem + (at || "");
        if (kind === "put") {
          const row = table.add(key);
          table.drop(row);
          table.set(row, 0, ++number);
          table.hold(row, new Uint8Array(bytes).fill(number), 1);
          model.delete(key);
          model.set(key, { number, bytes });
        } else if (kind === "remove") {
          if (model.delete(key)) table.remove(table.find(key));
          assertEquals(table.find(key), -1);
        } else if (model.delete(model.keys().next().value!)) values.evictOldest();
      }
    }
    assertEquals([table.size, values.costBytes], [model.size, model.size]);
    for (const [key, { number, bytes }] of model) {
      const row = table.find(key);
      const value = table.valueAt(row)!;
      assertEquals([table.keyAt(row), table.get(row, 0), value.length], [key, number, bytes]);
      assert(value.every((byte) => byte === number % 256));
    }
  });
  await fc.assert(property, { numRuns: 50 });
});

Deno.test("mostly empty value buffers are freed, and values read earlier stay intact", () => {
  const values = new HeldValues();
  const add = (_: unknown, at: number): number =>
    values.add(new Uint8Array(100).fill(at), 1, () => {}, at);
  const handles = Array.from({ length: 20_000 }, add);
  const view = values.get(handles[1]!);
  handles.forEach((handle, at) => at % 10 === 0 || values.remove(handle));
  assert(values.slabBytes <= 1.25 * 2000 * 106 + 128 * 1024, `${values.slabBytes} bytes`);
  Array.from({ length: 20_000 }, add);
  assertEquals(view, new Uint8Array(100).fill(1));
  for (let at = 0; at < handles.length; at += 10) {
    assertEquals(values.get(handles[at]!), new Uint8Array(100).fill(at));
  }
});

Deno.test("a key table's `copyRows` result is unaffected by later changes to the table", () => {
  const table = new KeyTable(1, new HeldValues(), () => {});
  table.set(table.add("one"), 0, 1);
  const rows = table.copyRows();
  table.clear();
  table.set(table.add("other"), 0, 2);
  assertEquals([rows.size, rows.keyAt(0), rows.get(0, 0)], [1, "one", 1]);
});
