// Tests the state machine of spec/client.md §7.2. A property test checks that every offset is
// counted as delivered, dropped, skipped or duplicate.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { GapDetector } from "./gap_detector.ts";

Deno.test("a subscription's first batch is never a gap, whatever its offset", () => {
  const gaps = new GapDetector();
  assertEquals(gaps.next, null);
  assertEquals(gaps.see(40n, 2, 0n), { duplicates: 0, dropped: 0n });
  assertEquals(gaps.next, 42n);
});

Deno.test("a jump in offsets is a gap, unless the broker reports them as skipped", () => {
  const gaps = new GapDetector();
  gaps.see(0n, 1, 0n);
  assertEquals(gaps.see(3n, 1, 0n).dropped, 2n);
  assertEquals(gaps.see(6n, 1, 2n).dropped, 0n);
  assertEquals(gaps.see(10n, 1, 1n).dropped, 2n);
});

Deno.test("offsets already seen are duplicates, in whole or partial batches", () => {
  const gaps = new GapDetector();
  gaps.see(0n, 10, 0n);
  assertEquals(gaps.see(3n, 4, 0n), { duplicates: 4, dropped: 0n });
  assertEquals(gaps.see(8n, 4, 0n), { duplicates: 2, dropped: 0n });
  assertEquals(gaps.next, 12n);
});

Deno.test("after a resume, offsets below the resume point are duplicates", () => {
  const gaps = new GapDetector();
  gaps.see(0n, 10, 0n);
  gaps.resume(7n);
  assertEquals(gaps.next, 7n);
  assertEquals(gaps.see(5n, 4, 0n), { duplicates: 2, dropped: 0n });
  gaps.resume(20n);
  assertEquals(gaps.see(22n, 1, 0n), { duplicates: 0, dropped: 0n }, "no gap twice");
  gaps.reset();
  assertEquals(gaps.next, null);
});

Deno.test("offsets above 2^53 are counted exactly", () => {
  const gaps = new GapDetector();
  const base = 2n ** 60n + 1n;
  gaps.see(base, 3, 0n);
  assertEquals(gaps.see(base + 4n, 1, 0n).dropped, 1n);
});

Deno.test("every offset is counted as delivered, dropped or skipped", async () => {
  const step = fc.record({
    lost: fc.nat(3),
    skipped: fc.nat(2),
    count: fc.integer({ min: 1, max: 5 }),
    repeat: fc.nat(3),
  });
  await fc.assert(fc.property(fc.array(step, { minLength: 1 }), (steps) => {
    const gaps = new GapDetector();
    gaps.see(0n, 1, 0n);
    let tail = 1n;
    let accounted = 1n;
    for (const { lost, skipped, count, repeat } of steps) {
      const again = BigInt(repeat) < tail ? BigInt(repeat) : tail;
      const repeats = lost === 0 && skipped === 0 ? again : 0n;
      const base = tail + BigInt(lost) + BigInt(skipped) - repeats;
      const total = count + Number(repeats);
      const verdict = gaps.see(base, total, BigInt(skipped));
      assertEquals(verdict.duplicates, Number(repeats));
      accounted += verdict.dropped + BigInt(skipped) + BigInt(total - verdict.duplicates);
      tail = base + BigInt(total);
      assertEquals(accounted, tail);
      assertEquals(gaps.next, tail);
    }
  }));
});
