// Computes when a job schedule fires (spec/jobs.md §3).

import { Cron, CronPattern } from "croner";
import { GroupRefused, NEVER_MS, type TickRule } from "../core/mod.ts";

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
  const timezone = time_zone ?? "UTC";
  if (!isZone(timezone)) refuse("unknown time zone; use an IANA name such as Europe/Berlin");
  try {
    return cronOf(cron!, timezone).nextRun(new Date(afterMs))?.getTime() ?? NEVER_MS;
  } catch (error) {
    refuse(`invalid cron pattern "${cron}": ${(error as Error).message.replace(/^\w+: /, "")}`);
  }
}

/**
 * Across a daylight-saving change, a pattern that matches every hour follows elapsed time; any
 * other pattern denotes local wall-clock times. The library decides this from the pattern's syntax,
 * so wildcards and steps are expanded to lists.
 */
function cronOf(pattern: string, timezone: string): Cron {
  // This allows a step after a single value, such as `0/15`.
  const options = { timezone, sloppyRanges: true };
  const { second, minute, hour } = new CronPattern(pattern, timezone, options);
  const fields = pattern.trim().split(/\s+/);
  if (fields.length < 5 || hour.every(Boolean)) return new Cron(pattern, options);
  const times = [second, minute, hour].map((set) => set.flatMap((on, at) => on ? [at] : []).join());
  const dates = fields.slice(fields.length === 5 ? 2 : 3);
  return new Cron([...times, ...dates].join(" "), { ...options, fixedTimeRule: "no-wildcard" });
}

function isZone(timeZone: string): boolean {
  try {
    return Boolean(new Intl.DateTimeFormat("en", { timeZone }));
  } catch {
    return false;
  }
}

function refuse(message: string): never {
  throw new GroupRefused("invalid_request", "fatal", message);
}
