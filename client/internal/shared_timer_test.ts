// Timeouts that share a timer behave like timers of their own.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { sleep } from "../../tests/support/poll.ts";
import { VirtualClock } from "../../tests/support/virtual_clock.ts";
import { sharedTimer } from "./shared_timer.ts";

Deno.test("a shared timeout fires on time, unless it was cancelled before", async () => {
  using _clock = new VirtualClock();
  const ms = fc.integer({ min: 1, max: 40 });
  await fc.assert(fc.property(fc.array(fc.tuple(ms, ms, ms)), async (timeouts) => {
    const start = sharedTimer();
    await Promise.all(timeouts.map(async ([pauseMs, delay, life]) => {
      await sleep(pauseMs);
      const startMs = performance.now();
      const fired: number[] = [];
      const cancel = start(() => fired.push(performance.now() - startMs), 2 * delay);
      await sleep(2 * life + 1);
      cancel();
      cancel();
      await sleep(100);
      assertEquals(fired, delay <= life ? [2 * delay] : []);
    }));
  }));
});

Deno.test("timeouts that are cancelled at once start one timer, and leave none", () => {
  const real = setTimeout;
  let timers = 0;
  const counting = (run: () => void, delayMs: number) => {
    timers++;
    return real(run, delayMs);
  };
  Object.assign(globalThis, { setTimeout: counting });
  const start = sharedTimer();
  const cancels = Array.from({ length: 100 }, () => start(() => {}, 5000));
  Object.assign(globalThis, { setTimeout: real });
  for (const cancel of cancels) cancel();
  assertEquals(timers, 1);
});
