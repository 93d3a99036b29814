// Values share buffers without overlapping, and keeping one pins little memory.

import { assertEquals, assertLessOrEqual } from "@std/assert";
import fc from "fast-check";
import { ValueSlab } from "./value_slab.ts";

Deno.test("value slab: copies stay intact, and one pins less than 64 KiB beyond itself", () => {
  fc.assert(fc.property(fc.array(fc.nat(20_000)), (sizes) => {
    const slab = new ValueSlab();
    const copies = sizes.map((size, mark) => slab.copy(new Uint8Array(size).fill(mark)));
    copies.forEach((copy, mark) => {
      assertEquals([copy.length, copy.every((byte) => byte === mark)], [sizes[mark], true]);
      assertLessOrEqual(copy.buffer.byteLength, Math.max(copy.length, 65_536));
    });
  }));
});

Deno.test("value slab: eight values of 4 KiB take one buffer", () => {
  const slab = new ValueSlab();
  const buffers = Array.from({ length: 16 }, () => slab.copy(new Uint8Array(4096)).buffer);
  assertEquals(new Set(buffers).size, 2);
});
