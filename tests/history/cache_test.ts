// Register and counter checks: non-linearizable histories fail, linearizable ones pass.

import { add, assertBreaks, assertGood, count, get, put } from "./examples.ts";
import type { Entry } from "./entry.ts";

const unknown = { outcome: "unknown" } as const;

Deno.test("R7: detects a read of an overwritten value", () => {
  assertBreaks("R7", put("a", 0), put("b", 5), get("a", 9));
  assertBreaks("R7", put("a", 0), get(null, 5));
});

Deno.test("R7: detects a stale read after another reader saw the new value", () => {
  const [a, b] = [put("a", 0), put("b", 5, { completedMs: 90 })];
  assertBreaks("R7", a, b, get("b", 10), get("a", 20));
  assertGood(a, b, get("a", 10), get("b", 20));
});

Deno.test("R7: detects reads that return a, then b, then a again after one write of each", () => {
  const writes = [put("a", 0, { completedMs: 90 }), put("b", 0, { completedMs: 90 })];
  assertBreaks("R7", ...writes, get("a", 10), get("b", 20), get("a", 30));
});

Deno.test("R7: allows writes of unknown outcome to apply late or never", () => {
  const late = put("b", 5, unknown);
  assertGood(put("a", 0), late, get("a", 50), get("b", 90));
  assertGood(put("a", 0), late, get("a", 50), put("c", 60), get("c", 90));
  assertGood(put("a", 0), put("b", 5, { completedMs: 50 }), get("a", 6), get("b", 7), get("b", 60));
  assertGood(put("a", 0), put("b", 5), get("a", 9), { kind: "leader only", object: "c" });
});

Deno.test("R5 and R6: detect reads of unwritten, future and refused values", () => {
  assertBreaks("R5", put("a", 0), get("z", 9));
  assertBreaks("R5", put("a", 5), get("a", 0));
  assertBreaks("R5", put("a", 5, { key: "other" }), get("a", 9));
  assertBreaks("R6", put("a", 5, { outcome: "fail" }), get("a", 9));
});

Deno.test("detects a counter with a lost or extra addition", () => {
  assertBreaks("counter", add(0), add(3), count(1, 9));
  assertBreaks("counter", add(0), count(null, 9));
  assertBreaks("counter", add(0), add(3, unknown), count(3, 9));
  assertBreaks("counter", add(0), add(3, { sum: 1 }));
  const many: Entry[] = Array.from({ length: 30 }, (_, at) => add(at));
  assertBreaks("counter", ...many, count(25, 99));
});

Deno.test("detects a counter that decreases or returns one sum twice", () => {
  const adds = [add(0, unknown), add(0, unknown)];
  assertBreaks("counter", ...adds, count(2, 5), count(1, 9));
  assertBreaks("counter", add(0, { sum: 1 }), add(0, { sum: 1 }));
});

Deno.test("a counter increment of unknown outcome may apply at once, late or never", () => {
  assertGood(add(0, { sum: 1 }), add(3, unknown), count(1, 9), count(2, 19));
  assertGood(add(0, { sum: 2 }), add(0, { sum: 1 }), add(0, unknown), count(2, 9));
  assertGood(add(0), count(null, 9), { kind: "leader only", object: "c" });
});
