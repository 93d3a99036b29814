// Which stored ticks a leader corrects (spec/jobs.md §3).

import { assertEquals } from "@std/assert";
import { correctedTick } from "./next_tick.ts";

const DAY = 86_400_000;
const YEAR = 365 * DAY;

Deno.test("a clock that is decades behind a stored tick leaves it alone", () => {
  const jobs = { nextTick: (_: unknown, afterMs: number) => (Math.floor(afterMs / DAY) + 1) * DAY };
  const nextMs = 57 * YEAR;
  const schedule = { rule: {}, lastMs: nextMs - DAY, nextMs };
  const at = (nowMs: number) => correctedTick(jobs as never, schedule as never, nowMs);
  assertEquals([0, 30 * YEAR, 47 * YEAR].map(at), [null, null, 47 * YEAR + DAY]);
});
