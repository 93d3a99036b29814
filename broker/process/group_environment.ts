// What consumer groups need of the process. Rule: their time is the monotonic clock's, so that a
// step of the wall clock neither ends a claim nor keeps one.

import type { Logger } from "@felix/service";
import type { GroupCounters, GroupEnvironment, GroupSettings } from "../core/mod.ts";
import { type BrokerClock, SYSTEM_CLOCK } from "../cluster/cluster_clock.ts";

/** The surroundings of the groups of one broker. */
export function groupEnvironment(
  settings: GroupSettings,
  counters: GroupCounters,
  log: Logger,
  clock: BrokerClock = SYSTEM_CLOCK,
): Omit<GroupEnvironment, "jobs"> {
  return {
    settings,
    counters,
    nowMs: () => performance.now(),
    wallMs: clock.nowMs,
    isClockTrusted: clock.isTrusted,
    after: (delayMs, run) => {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    warn: (what) => log.warn(what, { code: "storage" }),
  };
}
