// The order in which the virtual clock runs timers.

import { assertEquals } from "@std/assert";
import { sleep } from "./poll.ts";
import { VirtualClock } from "./virtual_clock.ts";

Deno.test("timers run by due time, then in order of their start, unless cancelled", async () => {
  using clock = new VirtualClock();
  const timers = Array.from({ length: 500 }, (_, id) => ({ id, delayMs: 1 + id * 37 % 41 }));
  const ran: number[] = [];
  for (const { id, delayMs } of timers) {
    const timer = setTimeout(() => ran.push(id), delayMs);
    if (id % 3 === 0) clearTimeout(timer);
  }
  await sleep(100);
  const expected = timers.filter(({ id }) => id % 3 !== 0).sort((a, b) => a.delayMs - b.delayMs);
  assertEquals(ran, expected.map(({ id }) => id));
  clock.assertNoTimers();
});
