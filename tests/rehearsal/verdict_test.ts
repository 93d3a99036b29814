// Which counts of a rehearsal are regressions.

import { assertEquals } from "@std/assert";
import { regressions, withStoredPeaks } from "./verdict.ts";

const trips = (...counts: number[]) => counts.map((roundTrips) => ({ roundTrips }));

Deno.test("a count is compared with the better release", () => {
  assertEquals(regressions([trips(100, 100, 2)]), ["roundTrips"]);
  assertEquals(regressions([trips(100, 2, 100)]), ["roundTrips"]);
  assertEquals(regressions([trips(4, 100, 2)]), []);
});

Deno.test("one failed call or repeated handler is too many if a release has none", () => {
  const counts = [{ failed: 1, repeated: 1 }, { failed: 0, repeated: 0 }];
  assertEquals(regressions([counts]), ["failed", "repeated"]);
});

Deno.test("a count must be worse in every try", () => {
  assertEquals(regressions([trips(50, 2), trips(3, 2)]), []);
  assertEquals(regressions([trips(50, 2), trips(40, 2)]), ["roundTrips"]);
});

Deno.test("a release that lacks the program, or fails its calls, sets no standard", () => {
  const tested = { failed: 0, storedKb: 3000 };
  assertEquals(regressions([[tested, {}, { failed: 9, storedKb: 0 }]]), []);
});

Deno.test("a release that is measured again keeps its higher peaks, and no other count", () => {
  const measured = { roundTrips: 2, clientMib: 30, serverMib: 250 };
  const stored = { roundTrips: 9, clientMib: 120, serverMib: 200 };
  assertEquals(withStoredPeaks(measured, stored), { ...measured, clientMib: 120 });
  assertEquals(withStoredPeaks(measured, undefined), measured);
});
