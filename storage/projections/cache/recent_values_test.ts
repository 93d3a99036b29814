// A recent value is returned exactly or not at all, and the latest ones are there.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { Buffer } from "node:buffer";
import { RecentValues, RING_BYTES } from "./recent_values.ts";

Deno.test("a read returns the bytes that its log added at that offset, or nothing", async () => {
  const length = fc.oneof(fc.nat(300), fc.nat(RING_BYTES / 8 + 9000));
  const write = fc.record({ log: fc.nat(2), step: fc.constantFrom(1, 1567, 4096), length });
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 80, size: "max" }), (writes) => {
      const recent = new RecentValues();
      const logs = [0, 1, 2].map(() => ({ number: recent.nextLog(), offset: 0 }));
      const added = writes.map(({ log: index, step, length }, at) => {
        const log = logs[index]!;
        log.offset += step;
        recent.add(log.number, log.offset, new Uint8Array(length).fill(at + 1));
        const found = recent.get(log.number, log.offset);
        assertEquals(found?.length, length > RING_BYTES / 8 ? undefined : length);
        return { ...log, length, byte: at + 1 };
      });
      for (const { number, offset, length, byte } of added) {
        const found = recent.get(number, offset);
        if (found === undefined) continue;
        assertEquals(found.length, length);
        assert(Buffer.compare(found, Buffer.alloc(length, byte)) === 0);
      }
    }),
    { numRuns: 50 },
  );
});

Deno.test("a value that was read stays the same when the ring is overwritten", () => {
  const recent = new RecentValues();
  const log = recent.nextLog();
  recent.add(log, 0, Uint8Array.of(1, 2, 3));
  const read = recent.get(log, 0);
  for (let offset = 1; offset <= 16; offset++) {
    recent.add(log, offset, new Uint8Array(RING_BYTES / 8));
  }
  assertEquals([read, recent.get(log, 0)], [Uint8Array.of(1, 2, 3), undefined]);
});
