// Timeouts that share a timer expire as timers of their own would.

import { assertEquals } from "@std/assert";
import { SharedTimers } from "./shared_timers.ts";

/** Shared timers on a clock that the test advances. */
function simulated() {
  const pending = new Set<{ dueMs: number; run(): void }>();
  const world = { nowMs: 0, started: 0, pending };
  const timers = new SharedTimers((delayMs, run) => {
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
  return { world, timers, pass };
}

Deno.test("each timeout that is not cancelled runs once, at its own time", () => {
  const { world, timers, pass } = simulated();
  const ran: string[] = [];
  const start = (name: string, ms: number) =>
    timers.later(ms, () => ran.push(`${name} ${world.nowMs}`));
  const cancelFirst = start("first", 100);
  pass(10);
  start("second", 100);
  const cancelThird = start("third", 100);
  start("short", 5);
  timers.later(100, () => start("nested", 100));
  cancelFirst();
  cancelThird();
  pass(500);
  assertEquals(ran, ["short 15", "second 110", "nested 210"]);
  assertEquals(world.pending.size, 0);
});

Deno.test("timeouts that are cancelled in time share one timer, which a shutdown stops", () => {
  const { world, timers, pass } = simulated();
  for (let commit = 0; commit < 900; commit++) {
    const cancel = timers.later(1000, () => {});
    pass(1);
    cancel();
  }
  assertEquals(world.started, 1);
  timers.rest();
  assertEquals(world.pending.size, 0);
});
