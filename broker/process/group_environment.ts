// Clocks, timers and logging for consumer groups. Claims use the monotonic clock, so a wall clock
// step neither expires nor extends one.

import type { Logger } from "@felix/service";
import type { GroupCounters, GroupEnvironment, GroupSettings } from "../core/mod.ts";
import { type BrokerClock, SYSTEM_CLOCK } from "../cluster/cluster_clock.ts";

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
