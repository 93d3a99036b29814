// Sorted listings of a key table: their results while it changes, and the rows that they visit.

import { assertEquals, assertGreater, assertLess } from "@std/assert";
import fc from "fast-check";
import { HeldValues } from "./held_values.ts";
import type { KeyRange } from "./key_bytes.ts";
import { KeyTable } from "./key_table.ts";

/** Counts every look at a row. */
class CountingTable extends KeyTable {
  work = 0;

  constructor(count = 0) {
    super(1, new HeldValues(), () => {});
    for (let at = 0; at < count; at++) this.add(`key-${at}`);
  }

  override isBefore(row: number, key: string): boolean {
    this.work++;
    return super.isBefore(row, key);
  }

  override keyAt(row: number): string {
    this.work++;
    return super.keyAt(row);
  }

  /** Lists the rows whose column is 0. */
  page(range: KeyRange, limit: number): string[] {
    const keys = this.sortedKeys(range, 0, (row) => ++this.work > 0 && this.get(row, 0) === 0);
    return Iterator.from(keys).take(limit).toArray();
  }

  workOf(run: () => unknown): number {
    this.work = 0;
    run();
    return this.work;
  }
}

Deno.test("a listing equals the sorted keys, whatever came and went between pages", async () => {
  const units = ["\0", "a", "b", "é", "\uD83D", "\uFFFF"];
  const keyOf = (n: number): string => n === 0 ? "" : keyOf((n - 1) / 6 | 0) + units[(n - 1) % 6];
  const step = fc.record({
    kind: fc.constantFrom("add", "add", "add", "remove", "hide"),
    from: fc.nat(1500),
    count: fc.nat(600),
    prefix: fc.oneof(fc.constant(0), fc.nat(12)).map(keyOf),
    after: fc.option(fc.nat(1500).map(keyOf), { nil: undefined }),
    limit: fc.nat(800),
  });
  await fc.assert(fc.property(fc.array(step, { minLength: 12 }), (steps) => {
    const [table, model] = [new CountingTable(), new Set<string>()];
    for (const { kind, from, count, prefix, after, limit } of steps) {
      for (let at = from; at < from + count; at++) {
        const key = keyOf(at);
        if (kind === "remove") table.remove(table.add(key));
        else table.set(table.add(key), 0, kind === "add" ? 0 : 1);
        model[kind === "add" ? "add" : "delete"](key);
      }
      const wanted = [...model].sort()
        .filter((key) => key.startsWith(prefix) && (after === undefined || key > after));
      assertEquals(table.page({ prefix, after }, limit).join(), wanted.slice(0, limit).join());
    }
    table.clear();
    assertEquals(table.page({ prefix: "" }, 1), []);
  }));
});

Deno.test("a page of keys costs about a page, also between writes", () => {
  for (const count of [5000, 50_000]) {
    const table = new CountingTable(count);
    assertLess(table.workOf(() => table.page({ prefix: "" }, 100)), 6 * count);
    const all = table.workOf(() => {
      for (let after: string | undefined = ""; after !== undefined;) {
        table.add(`a-${after}`);
        after = table.page({ prefix: "key-", after }, 100).at(-1);
        if (after !== undefined) table.remove(table.find(after));
      }
    });
    assertLess(all, 35 * count);
    assertEquals(table.workOf(() => table.add("key-3x")), 0);
    assertLess(table.workOf(() => table.page({ prefix: "", after: "key-3" }, 100)), 700);
    assertLess(table.workOf(() => table.page({ prefix: "key-2x" }, 100)), 200);
    for (let at = 0; at < 4 * count; at++) table.add(`key-${at}-more`);
    assertLess(table.workOf(() => table.page({ prefix: "" }, 100)), 5 * table.size);
  }
});

Deno.test("the order of keys is freed when it is idle, or most keys are gone", () => {
  const table = new CountingTable(20_000);
  const workOfPage = (): number => table.workOf(() => table.page({ prefix: "" }, 1));
  workOfPage();
  table.sweepOrder(599_000);
  assertLess(workOfPage(), 200);
  table.sweepOrder(600_000);
  assertGreater(workOfPage(), table.size);
  while (table.size > 4000) table.remove(table.size - 1);
  assertGreater(workOfPage(), table.size);
});
