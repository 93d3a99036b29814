// How late an erasure is, against a model that remembers when each removed record was first seen.

import { assert } from "@std/assert";
import fc from "fast-check";
import { DEADLINE_SHARES, Erasure } from "./erasure.ts";

const WITHIN_MS = 160;

Deno.test("an erasure is late from its first sighting, to within one pass", async () => {
  const step = fc.record({ ms: fc.nat(20), removed: fc.nat(2), erased: fc.nat(2) });
  await fc.assert(fc.property(fc.array(step, { maxLength: 200, size: "max" }), (steps) => {
    const erasure = new Erasure(1000 * WITHIN_MS, () => 0);
    /** By offset, when the record was first seen as removed. */
    const seenMs: number[] = [];
    let nowMs = 0;
    let first = 0;
    let wasFarBehind = false;
    for (const { ms, removed, erased } of steps) {
      nowMs += ms;
      first = Math.min(first + erased, seenMs.length);
      for (let count = 0; count < removed; count++) seenMs.push(nowMs);
      const expectedMs = Math.max(0, nowMs - (seenMs[first] ?? nowMs) - WITHIN_MS);
      const overdueMs = erasure.observe(first, seenMs.length, nowMs);
      assert(overdueMs >= expectedMs, "a missed deadline is hidden");
      // Beyond twice the deadline, later sightings share the time of an earlier one.
      wasFarBehind = first < seenMs.length && (wasFarBehind || overdueMs >= WITHIN_MS / 2);
      if (wasFarBehind) continue;
      assert(overdueMs <= expectedMs + DEADLINE_SHARES.pass * WITHIN_MS, "a false alarm");
    }
  }));
});
