// Requested runs start soon, are coalesced and never overlap.

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { Periodic } from "./periodic.ts";

Deno.test("wake-ups coalesce into one run, and a failed run does not stop later ones", async () => {
  let runs = 0;
  let running = 0;
  const failures: unknown[] = [];
  const series = new Periodic(
    async () => {
      assertEquals(++running, 1);
      runs++;
      await Promise.resolve();
      running--;
      if (runs === 1) throw new TypeError("first");
    },
    3_600_000,
    (error) => failures.push(error),
  );
  for (let wakes = 0; wakes < 10; wakes++) series.wake();
  await poll(() => runs === 1);
  series.wake();
  await poll(() => runs === 2);
  await series.stop();
  series.wake();
  assertEquals([runs, failures.length], [2, 1]);
});
