// Which items of a batch handler's list fail their records.

import { assertEquals, assertThrows } from "@std/assert";
import { outcomesIn } from "./batch_gate.ts";

Deno.test("a rejected outcome is an error, and a result that resembles one is not", () => {
  const reason = new Error("down");
  assertEquals(outcomesIn([{ status: "rejected", reason }, 1], 2), [reason, 1]);
  assertEquals(assertThrows(() => outcomesIn([{ status: "rejected", reason }], 2)), reason);
  const verdict = { status: "rejected", reason: "fraud" };
  for (const results of [[{ ...verdict, id: 7 }], [verdict, { status: "approved" }]]) {
    assertEquals(outcomesIn(results, results.length), results);
  }
});
