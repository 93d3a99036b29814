// The high watermark: the offset that a majority holds (spec/replication.md §8.2).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { highWatermark, majorityOf } from "./high_watermark.ts";

Deno.test("a majority is more than half", () => {
  assertEquals([1, 2, 3, 4, 5].map(majorityOf), [1, 2, 2, 3, 3]);
});

Deno.test("the high watermark needs a majority of all voters, including silent ones", () => {
  const voters = 3;
  assertEquals(highWatermark({ confirmed: [9, 4, 7], voters, start: 0 }), 7);
  assertEquals(highWatermark({ confirmed: [9], voters, start: 0 }), 0);
  assertEquals(highWatermark({ confirmed: [9], voters: 1, start: 0 }), 9);
});

Deno.test("an old generation's record commits only once a current one does (Raft) [FE6]", () => {
  // The record at 5 came from an older generation: a later leader may still replace it.
  const held = { voters: 5, start: 6 };
  assertEquals(highWatermark({ ...held, confirmed: [6, 6, 6] }), 0);
  assertEquals(highWatermark({ ...held, confirmed: [7, 7, 7] }), 7);
});

Deno.test("a majority always holds everything below the high watermark", async () => {
  const positions = fc.array(fc.nat(20), { minLength: 1, maxLength: 7 });
  await fc.assert(fc.property(positions, fc.nat(3), fc.nat(20), (confirmed, silent, start) => {
    const voters = confirmed.length + silent;
    const watermark = highWatermark({ confirmed, voters, start });
    const holders = confirmed.filter((position) => position >= watermark).length;
    assertEquals(watermark === 0 || holders >= majorityOf(voters) && watermark > start, true);
  }));
});
