// Timeouts that share a timer expire as timers of their own would.

import { assertEquals } from "@std/assert";
import { sharedTimers } from "./shared_timers.ts";

/** Shared timers on a clock that the test advances. */
function simulated() {
  const pending = new Set<{ dueMs: number; run(): void }>();
  const world = { nowMs: 0, started: 0, pending };
  const later = sharedTimers((delayMs, run) => {
    const timer = { dueMs: world.nowMs + delayMs, run };
    world.started++;
    pending.add(timer);
    return () => pending.delete(timer);
  }, () => world.nowMs);
  const pass = (ms: number) => {
    for (const end = world.nowMs + ms; world.nowMs < end;) {
      world.nowMs++;
      for (const timer of pending) {
        if (timer.dueMs <= world.nowMs && pending.delete(timer)) timer.run();
      }
    }
  };
  return { world, later, pass };
}

Deno.test("each timeout that is not cancelled runs once, at its own time", () => {
  const { world, later, pass } = simulated();
  const ran: string[] = [];
  const start = (name: string, ms: number) => later(ms, () => ran.push(`${name} ${world.nowMs}`));
  const cancelFirst = start("first", 100);
  pass(10);
  start("second", 100);
  const cancelThird = start("third", 100);
  start("short", 5);
  later(100, () => start("nested", 100));
  cancelFirst();
  cancelThird();
  pass(500);
  assertEquals(ran, ["short 15", "second 110", "nested 210"]);
  assertEquals(world.pending.size, 0);
});

Deno.test("overlapping timeouts share one timer, which ends with the last of them", () => {
  const { world, later, pass } = simulated();
  let cancel = () => {};
  for (let commit = 0; commit < 900; commit++) {
    const cancelEarlier = cancel;
    cancel = later(1000, () => {});
    pass(1);
    cancelEarlier();
  }
  cancel();
  assertEquals([world.started, world.pending.size], [1, 0]);
});
