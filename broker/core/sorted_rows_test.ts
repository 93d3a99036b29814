// `SortedRows` against a sorted array, with chunks so small that every operation crosses them.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { OffsetSet } from "./queue/journal/offset_set.ts";
import { SortedRows } from "./sorted_rows.ts";

type Row = readonly [number, number];
const step = fc.tuple(fc.nat(9), fc.nat(40), fc.nat(3), fc.nat(12));

for (const keyWidth of [1, 2] as const) {
  Deno.test(`rows with ${keyWidth} key columns behave as a sorted array`, async () => {
    const compare = (one: Row, other: Row) =>
      one[0] - other[0] || (keyWidth - 1) * (one[1] - other[1]);
    await fc.assert(fc.property(fc.array(step, { maxLength: 150, size: "max" }), (steps) => {
      const rows = new SortedRows<Row>(2, keyWidth, 4);
      let model: Row[] = [];
      for (const [kind, key, second, skip] of steps) {
        const side = (row: Row) => compare(row, [key, second]);
        if (kind < 7) {
          rows.set([key, second]);
          model = [...model.filter(side), [key, second] as const].sort(compare);
        } else if (kind === 7) {
          assertEquals(rows.delete(key, second), model.find((row) => !side(row)));
          model = model.filter(side);
        } else if (kind === 8) assertEquals(rows.shift(), model.shift());
        else {
          rows.retain((row) => row[0] % 13 !== skip);
          model = model.filter((row) => row[0] % 13 !== skip);
        }
        const after = model.filter((row) => side(row) >= 0);
        const before = model.filter((row) => side(row) <= 0).reverse();
        assertEquals([...rows.from(key, second, false, skip)], after.slice(skip));
        assertEquals([...rows.from(key, second, true, skip)], before.slice(skip));
        assertEquals(
          [rows.size, rows.lowest, rows.rankOf(key, second)],
          [model.length, model[0]?.[0], model.length - after.length],
        );
        if (keyWidth === 2) continue;
        const within = after.filter(([at]) => at < key + skip).map(([at]): Row => [at, at + 1]);
        assertEquals(rows.runs(key, key + skip), OffsetSet.of(within).runs());
        assertEquals(rows.get(skip), model.find(([at]) => at === skip));
      }
    }));
  });
}

Deno.test("a scattered set of offsets stays right while it is emptied from its front", async () => {
  await fc.assert(
    fc.property(fc.iterator(fc.nat(3), { minLength: Infinity }), (choices) => {
      const model = Array.from({ length: 300 }, (_, at) => 2 * at);
      const set = OffsetSet.of(model.map((at) => [at, at + 1]));
      while (model.length > 0) {
        const [offset] = model.splice(choices.next().value! % model.length, 1);
        set.delete(offset!);
        const lastEnd = (model.findLast((at) => at < offset!) ?? -1) + 1;
        assertEquals([set.first, set.size, set.lastEnd(offset!)], [
          model[0],
          model.length,
          lastEnd,
        ]);
        assertEquals([...set.members(0)], model);
        assertEquals([...set.members(Infinity, true)], model.toReversed());
      }
      assertEquals(set.empty, true);
    }),
    { numRuns: 5 },
  );
});
