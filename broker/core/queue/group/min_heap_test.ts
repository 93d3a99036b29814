// Counting the lowest values of a heap, against a plain filter.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { countBelow, push } from "./min_heap.ts";

Deno.test("a heap counts its values below a limit, up to a maximum", async () => {
  await fc.assert(fc.property(fc.array(fc.nat(20)), fc.nat(20), fc.nat(8), (values, limit, max) => {
    const heap: number[] = [];
    for (const value of values) push(heap, value);
    const below = values.filter((value) => value < limit).length;
    assertEquals(countBelow(heap, limit, max), Math.min(below, max));
  }));
});
