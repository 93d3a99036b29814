// Values share buffers without overlapping, and keeping one pins little memory.

import { assertEquals, assertLessOrEqual } from "@std/assert";
import fc from "fast-check";
import { ValueSlab } from "./value_slab.ts";

Deno.test("value slab: copied values stay intact and share buffers of at most 8 KiB", async () => {
  await fc.assert(fc.property(fc.array(fc.nat(2000)), (sizes) => {
    const slab = new ValueSlab();
    const copies = sizes.map((size, mark) => slab.copy(new Uint8Array(size).fill(mark)));
    copies.forEach((copy, mark) => {
      assertEquals([copy.length, copy.every((byte) => byte === mark)], [sizes[mark], true]);
      assertLessOrEqual(copy.buffer.byteLength, Math.max(copy.length, 8192));
    });
  }));
});

Deno.test("value slab: a value of 1 KiB or more has a buffer of its own", () => {
  const slab = new ValueSlab();
  for (const size of [1024, 4096]) {
    assertEquals(slab.copy(new Uint8Array(size)).buffer.byteLength, size);
  }
});
