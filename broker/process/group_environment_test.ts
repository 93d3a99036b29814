// A claim lasts for its full duration, whatever happens to the wall clock.

import { silentLog } from "@felix/service";
import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { groupCounters } from "../core/mod.ts";
import { GroupTracker } from "../core/queue/group/group_tracker.ts";
import { groupEnvironment } from "./group_environment.ts";

const HOUR_MS = 3_600_000;

Deno.test("a one-hour jump of the wall clock neither expires nor extends a claim", async () => {
  const settings = {
    visibilityMs: 300,
    maxVisibilityMs: HOUR_MS,
    maxWaitMs: 0,
    maxAttempts: 5,
    maxInFlight: 10,
  };
  const { nowMs } = groupEnvironment(settings, groupCounters(), silentLog);
  const tracker = new GroupTracker({ ...settings, committed: 0, inheritedBelow: 0, owed: [] });
  const claim = (visibilityMs: number): number[] =>
    tracker.claim({
      nowMs: nowMs(),
      tail: 2,
      max: 1,
      visibilityMs,
      holder: { connection: 1, member: null },
      reclaim: false,
    }).claims.map(({ offset }) => offset);
  const { now } = Date;
  try {
    assertEquals(claim(HOUR_MS / 2), [0]);
    Date.now = () => now() + HOUR_MS;
    assertEquals(claim(50), [1], "an hour ahead ends no claim");
    Date.now = () => now() - HOUR_MS;
    assertEquals(await poll(() => claim(50)[0] ?? null, { what: "the lapse" }), 1);
  } finally {
    Date.now = now;
  }
});
