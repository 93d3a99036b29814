// Computes when a job schedule fires (spec/jobs.md §3).

import { Cron, CronPattern } from "croner";
import { GroupRefused, NEVER_MS, type TickRule } from "../core/mod.ts";
import { type TimeZone, timeZoneOf } from "./time_zone.ts";

const MIN_EVERY_MS = 100;
const MAX_EVERY_MS = 2 ** 42;
const MAX_PATTERN_LENGTH = 256;

/** The first tick after `afterMs`, or `NEVER_MS`. @throws {GroupRefused} the rule is invalid */
export function nextTick(rule: TickRule, afterMs: number): number {
  const { cron, time_zone, every_ms, offset_ms = 0 } = rule;
  if ((cron === undefined) === (every_ms === undefined)) {
    refuse("give a cron pattern or an interval");
  }
  if (every_ms !== undefined) {
    if (time_zone !== undefined) refuse("a time zone needs a cron pattern");
    if (every_ms < MIN_EVERY_MS || every_ms > MAX_EVERY_MS) {
      refuse(`the interval must be ${MIN_EVERY_MS} to ${MAX_EVERY_MS} ms`);
    }
    if (offset_ms >= every_ms) refuse("the offset must be less than the interval");
    return (Math.floor((afterMs - offset_ms) / every_ms) + 1) * every_ms + offset_ms;
  }
  if (rule.offset_ms !== undefined) refuse("an offset needs an interval");
  // Reject `:`, because the cron library would also accept a date as a pattern.
  if (cron!.length > MAX_PATTERN_LENGTH || cron!.includes(":")) refuse("not a cron pattern");
  const zone = timeZoneOf(time_zone ?? "UTC");
  if (zone === null) refuse("unknown time zone; use an IANA name such as Europe/Berlin");
  try {
    return nextMatch(cron!, zone, afterMs);
  } catch (error) {
    refuse(`invalid cron pattern "${cron}": ${(error as Error).message.replace(/^\w+: /, "")}`);
  }
}

/**
 * Across a change of the zone's offset, a pattern that matches every hour follows elapsed time. Any
 * other pattern fires once for each local time: at the end of the gap if that time is skipped, and
 * at its first occurrence if it is repeated.
 */
function nextMatch(pattern: string, zone: TimeZone, afterMs: number): number {
  // The library sees local times as if they were UTC. `sloppyRanges` allows a step such as `0/15`.
  const options = { timezone: "UTC", sloppyRanges: true };
  const cron = new Cron(pattern, options);
  const followsElapsedTime = new CronPattern(pattern, "UTC", options).hour.every(Boolean);
  let period = zone(afterMs);
  let localMs = afterMs + period.offsetMs;
  for (;;) {
    if (!followsElapsedTime) localMs = Math.max(localMs, period.localBeforeMs - 1);
    const matchMs = cron.nextRun(new Date(localMs))?.getTime();
    if (matchMs === undefined) return NEVER_MS;
    const tickMs = matchMs - period.offsetMs;
    if (tickMs < period.endMs) return Math.max(tickMs, period.startMs);
    period = zone(period.endMs);
    if (followsElapsedTime) localMs = period.startMs + period.offsetMs - 1;
  }
}

function refuse(message: string): never {
  throw new GroupRefused("invalid_request", "fatal", message);
}
