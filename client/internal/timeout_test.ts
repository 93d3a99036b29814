// Timers that are longer than the runtime's own.

import { assert, assertEquals } from "@std/assert";
import { startTimeout } from "./timeout.ts";

const fired = (delayMs: number, stepMs?: number): Promise<void> =>
  new Promise((resolve) => startTimeout(resolve, delayMs, undefined, stepMs));

Deno.test("a timeout of several weeks does not fire immediately", async () => {
  let ended = 0;
  const stops = [2 ** 31, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER, Infinity].map((delayMs) =>
    startTimeout(() => ended++, delayMs)
  );
  await fired(20);
  for (const stop of stops) stop();
  assertEquals(ended, 0);
});

Deno.test("a long delay is split into short timers and fires once", async () => {
  const startedMs = performance.now();
  await fired(25, 10);
  assert(performance.now() - startedMs >= 24);
  let ended = false;
  const stop = startTimeout(() => ended = true, 15, undefined, 5);
  await fired(7);
  stop();
  await fired(20);
  assertEquals(ended, false);
});
