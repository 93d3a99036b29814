// Rates come from the change between two samples of the same group.

import { assertEquals } from "@std/assert";
import { GroupRates } from "./rates.ts";

Deno.test("a group's per-second rates need two samples, and are never negative", () => {
  const rates = new GroupRates();
  const sample = (finished: number, lag: number, atMs: number) => {
    const group = { stream: "mail", group: "workers", inFlight: 0, deadLetters: 0 };
    const [rated] = rates.of([{ ...group, finished, lag }], atMs);
    return [rated!.addedPerSecond, rated!.finishedPerSecond];
  };
  assertEquals(sample(10, 5, 1000), [null, null]);
  assertEquals(sample(14, 21, 3000), [10, 2]);
  assertEquals(sample(0, 35, 4000), [0, 0]);
});
