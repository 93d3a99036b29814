// Compares `OffsetSet` with a plain `Set` under random operations.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { OffsetSet } from "./offset_set.ts";

Deno.test("an offset set behaves like a plain set under random operations", async () => {
  const offset = fc.nat(40);
  const step = fc.tuple(fc.boolean(), offset, fc.integer({ min: 1, max: 12 }));
  await fc.assert(fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
    const set = new OffsetSet();
    const members = new Set<number>();
    for (const [adds, from, length] of steps) {
      if (adds) set.add(from, from + length);
      else set.delete(from, from + length);
      for (let each = from; each < from + length; each++) {
        if (adds) members.add(each);
        else members.delete(each);
      }
      const sorted = [...members].sort((a, b) => a - b);
      assertEquals([set.size, set.empty, set.first], [sorted.length, !sorted.length, sorted[0]]);
      for (let at = 0; at <= 55; at++) {
        let gap = at;
        while (members.has(gap)) gap++;
        let end = at;
        while (end > 0 && (members.has(end) || !members.has(end - 1))) end--;
        let below = at;
        while (members.has(below)) below--;
        assertEquals(set.nearestGap(at, true), below);
        assertEquals(set.has(at), members.has(at), `has ${at} of ${sorted}`);
        assertEquals(set.gapFrom(at), gap, `gap from ${at} of ${sorted}`);
        assertEquals(set.lastEnd(at), end, `last end before ${at} of ${sorted}`);
        assertEquals(set.sizeBelow(at), sorted.filter((each) => each < at).length);
      }
    }
  }));
});

Deno.test("a million consecutive offsets are stored as one range", () => {
  const set = new OffsetSet();
  for (let offset = 0; offset < 1_000_000; offset++) set.add(offset);
  assertEquals([set.size, set.gapFrom(0)], [1_000_000, 1_000_000]);
});
