// A member's clock follows the majority, and never runs ahead of it after a clock jump.

import { silentLog } from "@felix/service";
import { assertEquals } from "@std/assert";
import { ClusterClock } from "./cluster_clock.ts";

const HOUR_MS = 3_600_000;
const START_MS = 1_800_000_000_000;

function machine(offsetMs = 0) {
  const time = { monotonicMs: 0, offsetMs };
  const wallMs = () => START_MS + time.monotonicMs + time.offsetMs;
  const clock = new ClusterClock(wallMs, () => time.monotonicMs, silentLog);
  clock.start();
  const beat = (answer: number | null | undefined, roundTripMs = 10, agreeing?: number) => {
    time.monotonicMs += 1000;
    const sent = { wallMs: wallMs(), monotonicMs: time.monotonicMs };
    time.monotonicMs += roundTripMs;
    clock.compare(sent, answer, agreeing);
    clock.check();
  };
  /** The clock's state, how far `nowMs` is from the true time, and whether it is trusted. */
  const seen = () => {
    const errorMs = clock.nowMs() - START_MS - time.monotonicMs;
    return [clock.state, errorMs, clock.isTrusted()];
  };
  return { clock, time, beat, seen };
}

Deno.test("a broker ignores a forward jump of its clock, and distrusts it until corrected", () => {
  const { time, beat, seen } = machine();
  beat(0);
  time.offsetMs = HOUR_MS;
  assertEquals(seen(), ["doubted", 0, true]);
  for (let count = 0; count < 3; count++) beat(HOUR_MS);
  assertEquals(seen(), ["wrong", 0, false]);
  beat(null);
  assertEquals(seen(), ["wrong", 0, false]);
  time.offsetMs = 0;
  assertEquals(seen(), ["right", 0, true]);
});

Deno.test("a clock that is wrong from the start is never used for expiry", () => {
  for (const offsetMs of [HOUR_MS, -HOUR_MS]) {
    const { beat, seen } = machine(offsetMs);
    assertEquals(seen()[2], false);
    beat(offsetMs);
    assertEquals(seen(), ["doubted", Math.min(0, offsetMs), true]);
    for (let count = 0; count < 2; count++) beat(offsetMs);
    assertEquals(seen(), ["wrong", 0, false]);
  }
});

Deno.test("a clock jump is accepted if most brokers share it or no comparison is possible", () => {
  for (const answer of [0, undefined]) {
    const { time, beat, seen } = machine();
    time.offsetMs = HOUR_MS;
    beat(HOUR_MS);
    beat(answer);
    assertEquals(seen(), ["right", HOUR_MS, true]);
  }
});

Deno.test("slow or missing heartbeats never mark the clock as wrong", () => {
  const { beat, seen } = machine();
  for (let count = 0; count < 3; count++) beat(-8000, 8000);
  assertEquals(seen(), ["right", 0, true]);
});

Deno.test("among three machines, only another broker's agreement makes a clock trusted", () => {
  for (const canBeOutvoted of [true, false]) {
    const { clock, beat, seen } = machine(HOUR_MS);
    clock.canBeOutvoted = () => canBeOutvoted;
    beat(0, 60_000);
    beat(null);
    beat(0, 10, 1);
    assertEquals([seen()[2], clock.needsComparison], [!canBeOutvoted, canBeOutvoted]);
    beat(HOUR_MS, 10, 2);
    assertEquals(seen(), ["doubted", 0, true]);
  }
});

Deno.test("after a jump back, records get the time before it until the majority agrees", () => {
  const { clock, time, beat } = machine();
  const errorMs = () => clock.stampMs() - START_MS - time.monotonicMs;
  beat(0);
  time.offsetMs = -HOUR_MS;
  assertEquals([errorMs(), clock.state], [0, "doubted"]);
  beat(0);
  assertEquals([errorMs(), clock.state], [-HOUR_MS, "right"]);
});
