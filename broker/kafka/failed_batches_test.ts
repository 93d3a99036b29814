// Which batches a failed one holds back.

import { assertEquals } from "@std/assert";
import { FailedBatches } from "./failed_batches.ts";

const at = (first: number) => ({ topic: "t", index: 0, producerId: 7, epoch: 0, first, count: 5 });

Deno.test("only the batches sent right after a failed one would overtake it", () => {
  const failed = new FailedBatches();
  const overtaking = () => [0, 5, 10, 15, 20].filter((first) => failed.overtakes(at(first)));
  failed.add(at(5));
  assertEquals(overtaking(), [10]);
  failed.add(at(10));
  failed.add(at(5));
  assertEquals(overtaking(), [10, 15]);
  for (const other of [{ topic: "u" }, { index: 1 }, { producerId: 8 }, { epoch: 1 }]) {
    assertEquals(failed.overtakes({ ...at(10), ...other }), false);
  }
  failed.clear(at(5));
  assertEquals(overtaking(), []);
});
