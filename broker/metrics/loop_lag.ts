// Measures event loop lag as the delay of a coarse timer. The timer fires four times a second and
// never keeps the process alive.

import type { Histogram } from "@felix/service";

const EVERY_MS = 250;

/** Starts recording into `lag`, in seconds; returns a function that stops it. */
export function measureLoopLag(lag: Histogram): () => void {
  let expected = performance.now() + EVERY_MS;
  const timer = setInterval(() => {
    const now = performance.now();
    lag.observe(Math.max(0, now - expected) / 1000);
    expected = now + EVERY_MS;
  }, EVERY_MS);
  Deno.unrefTimer(timer);
  return () => clearInterval(timer);
}
